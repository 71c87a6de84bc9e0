// SPDX-License-Identifier: Apache-2.0
/**
 * Calls of workers that come at a bad time, or that the client of this package never makes. See
 * docs/internals/typed-services.md#workers.
 */
import { defineService } from '@aeron/service-protocol/definition/service-definition';
import { encodeRecord } from '@aeron/service-protocol/wire/records';
import type { Received } from '@aeron/service-protocol/wire/work-values';
import { Deliveries } from '../topics/store/deliveries.ts';
import { sharedConsumerOf } from '../topics/store/topic.ts';
import { codeOf, MEMBER, TestService } from './fixtures/test-service.ts';
import { valid } from './fixtures/valid-inputs.ts';

const recordOf = (key: string | undefined, isPacked = false): Buffer =>
  encodeRecord({ key, id: undefined, headers: {}, value: Uint8Array.of(1), isPacked });

/** A worker has a lease for one message of each key, and has not fetched it. */
function start(keys: readonly string[]) {
  const service = new TestService(defineService({ version: 1, topics: true }));
  const member = service.connect(MEMBER);
  const take = (fields: object = {}) =>
    member.call(...valid('aeron.take', { concurrency: 9, keyBatchLength: 9, ...fields }));
  const receive = (received = 0) => member.call<Received>(...valid('aeron.receive', { received })).leased;
  member.call(...valid('aeron.create'));
  member.call(...valid('aeron.join'));
  member.call(...valid('aeron.publish', { records: Buffer.concat(keys.map((key) => recordOf(key))) }));
  take();
  const consumer = sharedConsumerOf(service.state.topics.get('orders'), 'billing');
  const [lease = 0] = consumer.deliveries.workers.leases.keys();
  return { service, member, consumer, lease, take, receive };
}

it('a worker that stops leaves the same state on a member that has loaded a snapshot', () => {
  const [live, loaded] = [false, true].map((isLoaded) => {
    const { consumer, lease, take } = start(['a', 'b', 'c']);
    take({ failed: [{ lease, id: 0, reason: 'lost', error: '', next: null }] });
    if (isLoaded) {
      const deliveries = new Deliveries(1, structuredClone(consumer.deliveries.stored()));
      [...consumer.deliveries.table.frozen()].forEach((row) => void deliveries.table.load(row));
      Object.assign(consumer, { deliveries });
    }
    take({ isStopping: true });
    return [...consumer.deliveries.table.frozen()];
  });
  expect(loaded).toEqual(live);
});

it('a batch that is fetched after a reset does not lose its order', () => {
  const { member, lease, take, receive } = start(['a', 'a', 'a']);
  member.call(...valid('aeron.reset', { from: 'start' }));
  expect(receive()).toMatchObject({ follows: [], unread: [0, 1, 2] });
  take({ received: lease, released: [{ lease, ids: [0, 1, 2] }] });
  expect(receive(lease)).toMatchObject({ offsets: [0, 1, 2], follows: [-1, 0, 1] });
});

it('the outputs of a message cannot give a topic two encodings', () => {
  const { service, member, lease } = start(['a']);
  member.call(...valid('aeron.create', { topic: 'out' }));
  const outputs = [true, false].map((isPacked) => ({ topic: 'out', records: recordOf(undefined, isPacked) }));
  const code = codeOf(member.attempt(...valid('aeron.finish', { lease, outputs })));
  expect([code, service.state.topics.get('out').log.nextOffset]).toEqual(['INVALID_INPUT', 0]);
});
