// SPDX-License-Identifier: Apache-2.0
import { BlockedLogDetector, type LogCapacity } from './blocked-log.ts';

const OPEN: LogCapacity = { position: 64, availableWindow: 1, isMemoryStarved: false };
const UNREAD = { ...OPEN, availableWindow: 0 };
const SHORT = { ...OPEN, isMemoryStarved: true };

it.each([
  ['has room', [OPEN, OPEN, OPEN], undefined],
  ['is not read', [UNREAD, UNREAD, UNREAD], 'are not reading the log'],
  ['has no memory', [SHORT, SHORT, SHORT], 'no shared memory'],
  ['has only just become full', [OPEN, UNREAD, UNREAD], undefined],
  ['moves with little memory', [SHORT, SHORT, { ...SHORT, position: 128 }], undefined],
  ['has ended with the leadership', [UNREAD, UNREAD, undefined], undefined],
])('a log that %s', (_, logs, reason) => {
  const watch = new BlockedLogDetector(2);
  const reasons = logs.map((log, nowNs) => watch.poll(log, nowNs));
  expect(reasons).toEqual([undefined, undefined, reason && expect.stringContaining(reason)]);
});
