// SPDX-License-Identifier: Apache-2.0
import { variants } from '../../support/variants.ts';
import { CASES, tryAdvice } from './start-failures.ts';

const cases = CASES.filter(({ size }) => size === 1);
const few = variants(cases, ({ name }) => name === 'NO_LOG');

it.each(few)('a single server works after $name and $step', tryAdvice);
