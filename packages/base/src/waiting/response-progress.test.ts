// SPDX-License-Identifier: Apache-2.0
import { ResponseProgress } from './response-progress.ts';

it('counts only the responses to earlier requests as progress', () => {
  const progress = new ResponseProgress();
  progress.recordResponse(1e9, 1);
  progress.recordResponse(2e9, 5);
  progress.recordResponse(3e9, 9);
  expect([1, 2, 6, 10].map((sequence) => progress.lastProgressNs(sequence))).toEqual([-Infinity, 1e9, 2e9, 3e9]);
  progress.recordResponse(4e9, 3);
  expect([2, 4, 10].map((sequence) => progress.lastProgressNs(sequence))).toEqual([1e9, 4e9, 4e9]);
});

it('does not let a stream of later responses keep a lost request alive', () => {
  const progress = new ResponseProgress();
  progress.recordResponse(0, 0);
  for (let sequence = 2; sequence < 1000; sequence++) {
    progress.recordResponse(sequence * 1e7, sequence);
  }
  expect(progress.lastProgressNs(1)).toBeLessThan(1e8);
});
