// SPDX-License-Identifier: Apache-2.0
import { assertWithinReserved } from './memory-budget.ts';

const FULL = { reserved: 10, used: 6, ahead: 4, requested: 4 };

it('the parts may fill the reserved memory', () => {
  expect(() => assertWithinReserved(FULL)).not.toThrow();
});

it.each([{ used: 7 }, { ahead: 5 }, { requested: 5 }, { used: -1 }])('%j violates an invariant', (change) => {
  expect(() => assertWithinReserved({ ...FULL, ...change })).toThrow('reserved memory');
});
