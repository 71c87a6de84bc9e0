// SPDX-License-Identifier: Apache-2.0
import { CLUSTER_SCHEMA } from '@aeron/codecs/internal-cluster';
import { SbeRouter } from '@aeron/codecs/sbe';
import { MessageWriter } from './message-writer.ts';
import { routeRequest } from './route-request.ts';

const NONE = new Uint8Array(0);
const ADMIN = { leadershipTermId: 1, clusterSessionId: 2, correlationId: 3, requestType: 0, payload: NONE } as const;
const QUERY = {
  correlationId: 3,
  responseStreamId: 4,
  version: 5,
  logPosition: 6,
  responseChannel: 'aeron:ipc',
  encodedCredentials: NONE,
};

/** @returns the fields that arrive if the message lacks its last bytes. */
function receive(name: 'AdminRequest' | 'BackupQuery', fields: object, missingLength: number): unknown[] {
  const writer = new MessageWriter();
  const length = writer.encode(name, fields as never) - missingLength;
  writer.buffer.bytes.fill(0xff, length); // what follows a message is not part of it
  const received: unknown[] = [];
  const keep = (message: { toObject(): object }): void => void received.push(message.toObject());
  routeRequest(
    new SbeRouter(CLUSTER_SCHEMA, { AdminRequest: keep, BackupQuery: keep }),
    writer.buffer,
    0,
    length,
    undefined,
  );
  return received;
}

it.each([
  ['AdminRequest', ADMIN, 'payload'],
  ['BackupQuery', QUERY, 'encodedCredentials'],
] as const)('accepts %s without its last field, but not with a part of it', (name, fields, last) => {
  expect([...receive(name, fields, 0), ...receive(name, fields, 4)]).toEqual([fields, fields]);
  for (const missingLength of [1, 3, 5, 8]) {
    expect(() => receive(name, fields, missingLength)).toThrow(`invalid ${name}`);
  }
  expect(() => receive(name, { ...fields, [last]: new Uint8Array(8) }, 4)).toThrow(`invalid ${name}`);
});
