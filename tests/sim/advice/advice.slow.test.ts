// SPDX-License-Identifier: Apache-2.0
import { CASES, tryAdvice } from './troubles.ts';

it.each(CASES.filter(({ size }) => size === 1))('a single server works after $name and $step', tryAdvice);
