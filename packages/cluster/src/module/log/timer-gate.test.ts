// SPDX-License-Identifier: Apache-2.0
import { TimerGate } from './timer-gate.ts';

const MS = 1e6;

function pausedGate() {
  const requests: number[] = [];
  const gate = new TimerGate((position) => requests.push(position));
  expect(gate.admits(0, 100, 32, 64)).toBe(false);
  gate.endPass(0, 100, 100);
  return { gate, requests };
}

it('pauses the log, and asks once for each end of the log, until the services have reached it', () => {
  const { gate, requests } = pausedGate();
  expect([gate.admits(MS, 101, 32, 64), gate.admits(MS, 101, 64, 96), gate.isPausing]).toEqual([false, false, true]);
  expect([gate.admits(2 * MS, 102, 96, 96), requests]).toEqual([true, [64, 96]]);
});

it('admits all timers that were due in one pause, and then lets the log run four times as long', () => {
  const { gate } = pausedGate();
  gate.admits(2 * MS, 102, 64, 64);
  gate.batchEnd = 640;
  gate.endPass(2 * MS, 102, 102);
  expect([gate.admits(3 * MS, 103, 64, 640), gate.isPausing]).toEqual([true, true]);
  gate.endPass(3 * MS, 103, 103);
  expect([gate.admits(14 * MS, 114, 64, 700), gate.isPausing]).toEqual([false, false]);
  expect([gate.admits(15 * MS, 115, 64, 700), gate.isPausing]).toEqual([false, true]);
});

it('ends the pause if the timer was moved meanwhile, and delays the next one by at most 100 ms', () => {
  const { gate } = pausedGate();
  gate.endPass(1000 * MS, 1100, 5000);
  expect(gate.isPausing).toBe(false);
  expect([gate.admits(1100 * MS, 1200, 64, 96), gate.isPausing]).toEqual([false, true]);
});

it('lets the log run until a timer is due, and asks the services nothing that it knows', () => {
  const requestPosition = jest.fn();
  const gate = new TimerGate(requestPosition);
  expect([gate.isPausing, gate.admits(0, 100, 64, 64), requestPosition.mock.calls]).toEqual([false, true, []]);
});

it('admits a timer during the run if the services have applied everything, and pauses the log for it', () => {
  const { gate, requests } = pausedGate();
  gate.close(10 * MS);
  expect([gate.admits(11 * MS, 111, 64, 96), gate.isPausing, requests]).toEqual([false, false, [64]]);
  expect([gate.admits(12 * MS, 112, 96, 96), gate.isPausing]).toEqual([true, true]);
});

it('ends the pause although more timers have become due during it', () => {
  const { gate } = pausedGate();
  gate.admits(MS, 101, 64, 64);
  gate.batchEnd = 128;
  gate.admits(2 * MS, 102, 64, 128);
  gate.endPass(2 * MS, 102, 102);
  expect([gate.isPausing, gate.batchEnd]).toEqual([false, -1]);
});

it('waits for the services again if another entry has followed the last event', () => {
  const { gate, requests } = pausedGate();
  gate.admits(MS, 101, 64, 64);
  gate.batchEnd = 128;
  expect([gate.admits(2 * MS, 102, 64, 192), gate.isPausing, requests]).toEqual([false, true, [64, 192]]);
});

it('measures the run from the length of the last pause alone', () => {
  const gate = new TimerGate(() => undefined);
  gate.admits(1000 * MS, 100, 32, 64);
  gate.close(1001 * MS);
  gate.close(1004 * MS);
  gate.admits(1005 * MS, 105, 32, 64);
  expect(gate.isPausing).toBe(true);
});
