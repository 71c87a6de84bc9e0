// SPDX-License-Identifier: Apache-2.0
import { CASES, tryAdvice } from './start-failures.ts';

it.each(CASES.filter(({ size }) => size > 1))('three members work after $name and $step', tryAdvice);
