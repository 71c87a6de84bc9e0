// SPDX-License-Identifier: Apache-2.0
/** No message of archive or cluster rounds a 64-bit value that a peer chooses. */
import { AtomicBuffer } from '@aeron/core';
import { ARCHIVE_SCHEMA } from './archive/generated/index.ts';
import { CLUSTER_SCHEMA } from './cluster/generated/index.ts';

const CHOSEN = ['correlationId', 'deadline', 'replayToken', 'replaySessionId', 'channelTagId', 'subscriptionTagId'];
/** Only our own members and tools send these, with ids of 32 bits or from the driver's counter. */
const OWN_MESSAGES = [
  'LogStateQuery',
  'LogStateReport',
  'TransferLeadershipRequest',
  'PurgeRequest',
  'OperatorResponse',
];

const fields = [ARCHIVE_SCHEMA, CLUSTER_SCHEMA]
  .flatMap(({ messages }) => Object.entries(messages))
  .filter(([name]) => !OWN_MESSAGES.includes(name))
  .flatMap(([name, { Flyweight }]) =>
    CHOSEN.filter((field) => field in Flyweight.prototype).map((field) => ({ name, field, Flyweight })),
  );

it.each([2n ** 53n + 1n, -(2n ** 53n) - 1n, 2n ** 63n - 1n, 1n - 2n ** 63n])('keeps %s', (value) => {
  const rounded = fields.filter(({ field, Flyweight }) => {
    const message = new Flyweight().wrapAndApplyHeader(AtomicBuffer.allocate(256), 0);
    message[field] = value;
    return (message[`${field}Exact`] ?? message[field]) !== value;
  });
  expect(rounded.map(({ name, field }) => `${name}.${field}`)).toEqual([]);
  expect(new Set(fields.map(({ field }) => field))).toEqual(new Set(CHOSEN));
});
