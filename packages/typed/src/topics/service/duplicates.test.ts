// SPDX-License-Identifier: Apache-2.0
/** A repeated id is judged by what its caller passed, whichever release sent or stored the first message. */
import { ANNOUNCE, decodeRecord, encodeRecord, requestFields } from '@aeron/service-protocol/internal';
import { defineService } from '@aeron/thin-client';
import { encodeMessage } from '@aeron/thin-client/internal';
import * as v from 'valibot';
import { MEMBER, MEMBER_SECRET, TestService } from '../../service/fixtures/test-service.ts';
import { NO_VERSION } from '../../service/versions.ts';

let timeMs = 0;
const Trip = v.object({ km: v.number(), createdMs: v.optional(v.number(), () => ++timeMs) });
const service = defineService({ version: 1, topics: true });

const current = (value: object, key?: string) => encodeMessage(Trip, value, { id: 'a', key });
/** The record of a client before 0.5.0, which lacks the hidden header. */
const old = (value: object) => encodeRecord(decodeRecord(current(value), 0));
/** A gateway has no schema. */
const http = (value: object) => encodeMessage(v.any(), value, { id: 'a' });

class Ride {
  km = 1;
  createdMs = 7;
}

it.each([
  ['the same input', 4, current({ km: 1 }), current({ km: 1 }), false],
  ['other stripped fields', 4, current({ km: 1, note: 1 }), current({ km: 1, note: 2 }), false],
  ['another order of fields', 4, current({ km: 1, createdMs: 7 }), current({ createdMs: 7, km: 1 }), false],
  ['an instance of a class', 4, current(new Ride()), current(new Ride()), false],
  ['the same input over HTTP', 4, current({ km: 1 }), http({ km: 1 }), false],
  ['the same input after HTTP', 4, http({ km: 1 }), current({ km: 1 }), false],
  ['another input', 4, current({ km: 1 }), current({ km: 2 }), true],
  ['another key', 4, current({ km: 1 }), current({ km: 1 }, 'k'), true],
  ['another input after a complete one', 4, current({ km: 1, createdMs: 7 }), current({ km: 2 }), true],
  ['the same input after the level rose', 3, current({ km: 1 }), current({ km: 1 }), false],
  ['the same input after the client was upgraded', 4, old({ km: 1 }), current({ km: 1 }), false],
  ['another complete input after an upgrade', 3, old({ km: 1 }), current({ km: 2, createdMs: 7 }), true],
  ['the same value from an old client', 4, current({ km: 1, createdMs: 7 }), old({ km: 1, createdMs: 7 }), false],
  ['another value from an old client', 4, current({ km: 1 }), old({ km: 2 }), true],
])('an id is repeated with %s', (_, featureLevel, first, second, differs) => {
  const member = new TestService(service, { featureLevel });
  const client = member.connect(MEMBER);
  client.call('aeron.create', { topic: 'trips', settings: {} });
  client.call('aeron.publish', { topic: 'trips', records: first });
  const announcement = { ...NO_VERSION, memberId: 0, voterIds: [0], featureLevel: 4 };
  client.log(requestFields({ type: ANNOUNCE, announcement, secret: MEMBER_SECRET }));
  expect(client.call('aeron.publish', { topic: 'trips', records: second })).toEqual([
    1,
    differs ? [0, 0, true] : [0, 0],
  ]);
});

it('level 3 still compares the stored values', () => {
  const client = new TestService(service, { featureLevel: 3 }).connect(MEMBER);
  client.call('aeron.create', { topic: 'trips', settings: {} });
  const records = Buffer.concat([current({ km: 1 }), current({ km: 1 })]);
  expect(client.call('aeron.publish', { topic: 'trips', records })).toEqual([0, [1, 0, true]]);
});

it('readers do not see the hash', () => {
  expect(decodeRecord(encodeMessage(Trip, { km: 1 }, { id: 'a', headers: { b: 'c' } }), 0).headers).toEqual({ b: 'c' });
});
