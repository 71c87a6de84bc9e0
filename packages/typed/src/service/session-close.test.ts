// SPDX-License-Identifier: Apache-2.0
import { defineService } from '@aeron/thin-client';
import { ServiceState } from '../state/service-state.ts';
import { memoryFiles } from '../topics/store/fixtures/memory-files.ts';
import { MEMBER, TestService } from './fixtures/test-service.ts';
import { valid } from './fixtures/valid-inputs.ts';

const definition = defineService({ version: 1, topics: true });

/** Each holder has the name of one consumer, and a worker of another. The spare waits for all of them. */
function start() {
  const service = new TestService(definition);
  const spare = service.connect(MEMBER);
  spare.call(...valid('aeron.create'));
  const holders = [0, 1, 2].map((instance) => {
    const holder = service.connect(MEMBER);
    const [single, worker] = [{ consumer: `single${instance}` }, { consumer: `shared${instance}`, instance }];
    holder.call(...valid('aeron.acquire', single));
    spare.call(...valid('aeron.join', worker));
    holder.call(...valid('aeron.take', worker)); // this moves the worker to the holder's session
    spare.attempt(...valid('aeron.await', { ...single, reader: instance }));
    spare.attempt(...valid('aeron.receive', { ...worker, reader: 10 + instance }));
    return holder;
  });
  return { service, spare, holders };
}

it('the end of a session responds to the callers that wait for its consumers, and checks no other consumer', () => {
  const { service, spare, holders } = start();
  const seen = new Set<string>();
  for (const consumer of service.state.topics.get('orders').consumers.values()) {
    const { kind, name } = consumer;
    Object.defineProperty(consumer, 'kind', { get: () => seen.add(name) && kind });
  }
  holders[1]?.close();
  expect([...seen].sort()).toEqual(['shared1', 'single1']);
  expect(spare.lateResponses).toMatchObject([
    { outcome: { code: null } },
    { outcome: { result: { isUnknown: true } } },
  ]);
  seen.clear();
  spare.close();
  expect([...seen]).toEqual([]);
});

it('the end of a session has the same effect on a member that has loaded a snapshot', async () => {
  const { service, spare, holders } = start();
  const chunksOf = (state: ServiceState) => Array.from(state.snapshot(), (chunk) => ({ data: Buffer.from(chunk) }));
  holders[0]?.call(...valid('aeron.acquire', { consumer: 'single2' }));
  spare.call(...valid('aeron.dropConsumer', { consumer: 'shared1' }));
  const loaded = new ServiceState(memoryFiles(service.files));
  await loaded.load(chunksOf(service.state), () => definition.rules);
  for (const [index, count] of [0, 3, 1, 1].entries()) {
    expect([service.state, loaded].map((state) => state.onSessionClose(index + 1).length)).toEqual([count, count]);
    expect(chunksOf(loaded)).toEqual(chunksOf(service.state));
  }
});
