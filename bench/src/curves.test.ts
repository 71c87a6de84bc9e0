// SPDX-License-Identifier: Apache-2.0
import { cliffsOf } from './curves.ts';

it('a cliff is a step that is more than three times slower', () => {
  const points = [
    [1, 90],
    [3, 30],
    [10, 3],
    [30, 100],
  ] as const;
  expect(cliffsOf({ way: 'any', axis: 'streams', points })).toEqual(['streams from 3 to 10: 10.0 times slower']);
});
