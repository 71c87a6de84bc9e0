// SPDX-License-Identifier: Apache-2.0
import { Liveness } from './liveness.ts';

const NEVER = undefined;

it.each<[string, (second: number) => number | undefined, { isProxied?: true; isPaused?: true }, number | undefined]>([
  ['a dead machine', () => 1, {}, 11],
  ['a dead machine with many unread responses', () => 1, { isPaused: true }, 11],
  ['a dead machine behind a tunnel that acknowledges some responses', (second) => second >> 2, {}, 11],
  ['a dead machine behind a proxy that acknowledges many', (second) => second, { isProxied: true }, 11],
  ['a blocked client, of whose keep-alives some are lost', (second) => Math.floor(0.7 * second), {}, NEVER],
  ['a blocked client whose machine dies', (second) => Math.min(second, 60), {}, 66],
  ['a client whose pings are not read', (second) => second >> 1, { isProxied: true, isPaused: true }, NEVER],
  ['a silent client, where segments are not counted', () => undefined, {}, 11],
  ['a client whose pings are not read, where segments are not counted', () => undefined, { isPaused: true }, NEVER],
])('evaluates %s', (_, segmentsAt, { isProxied = false, isPaused = false }, deadSecond) => {
  let second = 1;
  const ping = jest.fn();
  const liveness = new Liveness({ isProxied, isPaused: () => isPaused, segmentCount: () => segmentsAt(second), ping });
  while (second < 300 && liveness.check()) {
    second++;
  }
  expect([second < 300 ? second : NEVER, ping.mock.calls.length]).toEqual([deadSecond, 1]);
});

it('does not count data that was buffered during a pause as activity', () => {
  let isPaused = true;
  const liveness = new Liveness({ isProxied: false, isPaused: () => isPaused, segmentCount: () => 1, ping: jest.fn() });
  Array.from({ length: 9 }, () => liveness.check());
  isPaused = false;
  liveness.onData();
  expect([liveness.check(), liveness.check()]).toEqual([true, false]);
});
