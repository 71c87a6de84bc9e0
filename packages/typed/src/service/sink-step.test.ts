// SPDX-License-Identifier: Apache-2.0
/** A command that carries the step of a consumer. See docs/internals/typed-services.md#consumers. */
import { defineService } from '@aeron/service-protocol/definition/service-definition';
import { table } from '@aeron/service-protocol/definition/shape';
import type { SinkStep } from '@aeron/service-protocol/wire/envelope';
import type { Acquired } from '@aeron/service-protocol/wire/topic-values';
import * as v from 'valibot';
import { codeOf, MEMBER, TestService } from './fixtures/test-service.ts';
import { valid } from './fixtures/valid-inputs.ts';

const definition = defineService({
  version: 1,
  topics: true,
  state: { rows: table<{ word: string }, number>().index('word', ['word'], { unique: true }) },
  errors: { NO: v.void() },
})
  .command('add', v.string(), ({ state, fail }, word) => {
    state.rows.set(state.rows.size, { word });
    return word === 'fail' ? fail('NO') : word === 'throw' ? JSON.parse('') : null;
  })
  .allowInput('add', (_, word) => word !== 'forbidden');

function start() {
  const service = new TestService(definition);
  const [member, ann] = [service.connect(MEMBER), service.connect('ann')];
  member.call(...valid('aeron.create'));
  for (let count = 0; count < 5; count++) {
    member.call(...valid('aeron.publish'));
  }
  member.call(...valid('aeron.grant', { caller: 'ann', permissions: ['read', 'consume'] }));
  const { epoch } = ann.call<Acquired>(...valid('aeron.acquire'));
  const stepAt = (from: number): SinkStep => ({ topic: 'orders', consumer: 'billing', epoch, from, to: from + 1 });
  const stepped = (word: unknown, from: number, changes = {}) =>
    ann.command('add', word, { step: { ...stepAt(from), ...changes } });
  const progress = () => [
    service.state.topics.get('orders').consumers.get('billing')?.offset,
    service.state.tables.view(['rows']).rows?.size,
  ];
  return { service, member, ann, stepAt, stepped, progress };
}

it('runs only for the next message, and moves the consumer in the same entry', () => {
  const { ann, stepped, progress } = start();
  const codes = [stepped('a', 0), stepped('b', 0), stepped('c', 2), stepped('d', 1)].map((each) =>
    codeOf(ann.log(each).outcome),
  );
  expect([codes, progress()]).toEqual([
    ['ok', 'OUT_OF_ORDER', 'OUT_OF_ORDER', 'ok'],
    [2, 2],
  ]);
});

it.each([
  ['fail', 'NO', 2],
  ['a', 'NOT_UNIQUE', 2],
  ['throw', 'HANDLER_FAILED', 1],
  ['forbidden', 'FORBIDDEN', 1],
  [7, 'INVALID_INPUT', 1],
])('the input %s gets %s, and leaves the consumer at %d', (word, code, offset) => {
  const { ann, stepped, progress } = start();
  ann.log(stepped('a', 0));
  expect([codeOf(ann.log(stepped(word, 1)).outcome), progress()]).toEqual([code, [offset, 1]]);
});

it('needs the permissions and the epoch of the consumer, also before the log', () => {
  const { service, ann, stepAt, stepped, progress } = start();
  const bob = service.connect('bob');
  const attempts = [
    [bob, bob.command('add', 'a', { step: stepAt(0) }), 'FORBIDDEN'],
    [ann, stepped('forbidden', 0), 'FORBIDDEN'],
    [ann, stepped('a', 0, { epoch: 1 }), 'FENCED'],
    [ann, stepped('a', 0, { to: 6 }), 'INVALID_INPUT'],
    [ann, stepped('a', 0, { to: 0 }), 'INVALID_MESSAGE'],
    [ann, stepped('a', 0, { extra: 1 }), 'INVALID_MESSAGE'],
    [ann, ann.command(...valid('aeron.dropConsumer'), { step: stepAt(0) }), 'INVALID_INPUT'],
  ] as const;
  for (const [client, message, code] of attempts) {
    expect([client.validate(message), client.log(message)]).toMatchObject([
      { passes: false, outcome: { code } },
      { isInvalid: true, outcome: { code } },
    ]);
  }
  expect(progress()).toEqual([0, 0]);
});

it('passes validation while earlier steps are in flight, but not at a full disk', () => {
  const { ann, stepped } = start();
  expect(ann.validate(stepped('a', 3)).passes).toBe(true);
  expect(codeOf(ann.validate(stepped('a', 0), { isDiskFull: true }).outcome)).toBe('DISK_FULL');
});
