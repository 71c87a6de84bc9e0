// SPDX-License-Identifier: Apache-2.0
import { BlockedLogWatch, type LogRoom } from './blocked-log.ts';

const OPEN: LogRoom = { position: 64, availableWindow: 1, isShortOfMemory: false };
const UNREAD = { ...OPEN, availableWindow: 0 };
const SHORT = { ...OPEN, isShortOfMemory: true };

it.each([
  ['has room', [OPEN, OPEN, OPEN], undefined],
  ['is not read', [UNREAD, UNREAD, UNREAD], 'do not read it'],
  ['has no memory', [SHORT, SHORT, SHORT], 'no shared memory'],
  ['has only just become full', [OPEN, UNREAD, UNREAD], undefined],
  ['moves with little memory', [SHORT, SHORT, { ...SHORT, position: 128 }], undefined],
  ['has ended with the leadership', [UNREAD, UNREAD, undefined], undefined],
])('a log that %s', (_, logs, reason) => {
  const watch = new BlockedLogWatch(2);
  const reasons = logs.map((log, nowNs) => watch.poll(log, nowNs));
  expect(reasons).toEqual([undefined, undefined, reason && expect.stringContaining(reason)]);
});
