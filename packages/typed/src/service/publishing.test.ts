// SPDX-License-Identifier: Apache-2.0
/**
 * Handlers that publish (docs/internals/typed-services.md#consumers), and what a service stores of the values that it
 * checks (docs/internals/typed-services.md#validation).
 */

import { DISK_LEVEL_TIMER_IDS, DISK_LOW, DISK_OK } from '@aeron/cluster/consensus/disk-levels';
import { schemaHashOf } from '@aeron/service-protocol/definition/rules';
import { defineService } from '@aeron/service-protocol/definition/service-definition';
import { table } from '@aeron/service-protocol/definition/shape';
import { bufferOf } from '@aeron/service-protocol/wire/bytes';
import { decode } from '@aeron/service-protocol/wire/encoding';
import { decodeRecord } from '@aeron/service-protocol/wire/records';
import { READ_RESULT } from '@aeron/service-protocol/wire/results';
import type { OpenedTopic } from '@aeron/service-protocol/wire/topic-values';
import * as v from 'valibot';
import { codeOf, MEMBER, TestService, textOf } from './fixtures/test-service.ts';
import { messageFor, valid } from './fixtures/valid-inputs.ts';

const Order = v.object({ id: v.string(), at: v.optional(v.date(), () => new Date(5)) });
const definition = defineService({
  version: 1,
  topics: true,
  state: { orders: table<{ at: Date }>().index('at', ['at']) },
  events: { placed: Order },
  publishes: { orders: Order, raw: 'bytes' },
})
  .timer('remind', Order, ({ publish }, order) => publish('orders', order))
  .timer('sweep', v.string(), ({ state }, id) => void state.orders.delete(id))
  .command('place', Order, ({ state, publish }, order) => {
    state.orders.set(order.id, order);
    publish('orders', { ...order, password: 'secret' } as typeof order, { key: order.id, headers: { a: 'b' } });
    return order.id === 'throw' ? JSON.parse('') : null;
  })
  .command('plan', v.string(), ({ after, emit }, id) => {
    emit('placed', { id, password: 'secret' } as never);
    return [after(1).remind({ id, password: 'secret' } as never), after(1).sweep('a')];
  })
  .command('cancel', v.string(), ({ state, publish }, id) => {
    state.orders.delete(id);
    publish('raw', id);
  })
  .command('fill', v.number(), ({ publish }, length) => publish('orders', { id: 'x'.repeat(length) }))
  .command('misuse', v.array(v.any()), ({ publish }, args) => publish(...(args as ['raw', string])))
  .command('tamper', v.string(), ({ state }, id) => void state.orders.get(id)?.at.setTime(99))
  .command('since', v.date(), ({ state }, gte) => [...state.orders.range('at', [], { gte })]);

function start() {
  const service = new TestService(definition);
  const [member, ann] = [service.connect(MEMBER), service.connect('ann')];
  const recordsOf = (topic = 'orders') =>
    READ_RESULT.unpack(member.call(...valid('aeron.read', { topic }))).batches.map(({ records }) =>
      decodeRecord(bufferOf(records), 0),
    );
  const count = () => service.state.topics.get('orders').log.nextOffset;
  return { service, member, ann, recordsOf, count };
}

describe('a handler that publishes', () => {
  it('stores what the schema gives, with its other effects or not at all', () => {
    const { ann, recordsOf } = start();
    expect(['a', 'throw'].map((id) => codeOf(ann.attempt('place', { id })))).toEqual(['ok', 'HANDLER_FAILED']);
    expect(recordsOf().map(({ key, headers, value }) => [key, headers, decode(value)])).toEqual([
      ['a', { a: 'b' }, { id: 'a', at: new Date(5) }],
    ]);
    ann.call('cancel', 'a');
    expect(recordsOf('raw')).toMatchObject([{ value: Buffer.from('a'), isPacked: false }]);
  });

  it.each([
    [['other', 'x'], 'topic is not declared'],
    [['orders', { id: 1 }], 'invalid value'],
    [['raw', 'x', { id: 'i' }], 'unknown option: id='],
    [['raw', 'x', { headers: { 'aeron-error': '' } }], 'reserved'],
  ])('fails with the arguments %j', (args, problem) => {
    expect(textOf(start().ann.attempt('misuse', args))).toContain(problem);
  });

  it('uses the quota of its caller, and a rejection leaves the idempotency key unused', () => {
    const { service, member, ann } = start();
    const limit = (limitBytes: number) =>
      member.log(messageFor(member, 'setLimit', { name: 'topicDiskBytes', limitBytes }));
    const cursor = () => codeOf(ann.log(ann.command('place', { id: 'a' }, { idempotencyKey: 'k' })).outcome);
    limit(100_000);
    ann.call('fill', 100_000);
    expect([cursor(), codeOf(service.connect('bob').attempt('place', { id: 'b' }))]).toEqual(['LIMIT_REACHED', 'ok']);
    expect(service.state.tables.view(['orders']).orders?.size).toBe(1);
    limit(1_000_000);
    expect(cursor()).toBe('ok');
  });

  it('waits as a timer while its topic is full, and blocks no other timer', () => {
    const { service, member, ann, count } = start();
    ann.call('place', { id: 'a' });
    member.call(...valid('aeron.configure', { settings: { maxBytes: 2 ** 20, keepUnread: true } }));
    member.call(...valid('aeron.acquire'));
    const codes = [1, 2, 3, 4].map(() => codeOf(ann.attempt('fill', 400_000)));
    const [remind = 0, sweep = 0] = ann.call<number[]>('plan', 'b');
    service.requests.onTimer(remind);
    service.requests.onTimer(sweep);
    expect([codes.at(-1), count(), service.state.timers.size]).toEqual(['LIMIT_REACHED', 4, 1]);
    member.call(...valid('aeron.dropConsumer'));
    service.requests.onTimer(remind);
    expect([count(), service.state.timers.size]).toEqual([5, 0]);
  });

  it('is rejected at a low disk although it frees a row, and waits there as a timer', () => {
    const { service, ann, count } = start();
    ann.call('place', { id: 'a' });
    const [remind = 0] = ann.call<number[]>('plan', 'b');
    service.requests.onTimer(DISK_LEVEL_TIMER_IDS[DISK_LOW]);
    const cancel = ann.command('cancel', 'a');
    const outcomes = [ann.validate(cancel, { isDiskFull: true }).outcome, ann.log(cancel).outcome];
    service.requests.onTimer(remind);
    expect([outcomes.map(codeOf), count()]).toEqual([['DISK_FULL', 'DISK_FULL'], 1]);
    service.requests.onTimer(DISK_LEVEL_TIMER_IDS[DISK_OK]);
    service.requests.onTimer(remind);
    expect(count()).toBe(2);
  });
});

describe('the topic of a service', () => {
  it('is closed to clients, keeps its encoding, and is there again after a deletion', () => {
    const { member, ann, count } = start();
    const configure = (encoding: string) =>
      codeOf(member.attempt(...valid('aeron.configure', { settings: { encoding } })));
    ann.call('place', { id: 'a' });
    expect([codeOf(ann.attempt(...valid('aeron.read'))), configure('bytes'), configure('any')]).toEqual([
      'FORBIDDEN',
      'INVALID_INPUT',
      'ok',
    ]);
    member.call(...valid('aeron.delete'));
    expect(member.call<OpenedTopic>(...valid('aeron.topic')).info).toMatchObject({ nextOffset: 0, encoding: 'values' });
    ann.call('place', { id: 'b' });
    expect(count()).toBe(1);
  });

  it('is checked in the definition, and is a part of its schema hash', () => {
    const define = (options: object) => () => defineService({ version: 1, topics: true, ...options });
    expect(define({ topics: false, publishes: { a: 'bytes' } })).toThrow('needs topics: true');
    expect(define({ publishes: { $events: 'bytes' } })).toThrow('topic=$events');
    expect(define({ publishes: { a: 'text' } })).toThrow('expected a Standard Schema');
    const hashes = [{}, { a: 'bytes' }, { a: Order }].map((publishes) => schemaHashOf(define({ publishes })().rules));
    expect(new Set(hashes).size).toBe(3);
  });
});

it('neither a timer nor an event keeps a field that its schema strips', () => {
  const { service, ann, recordsOf } = start();
  ann.call('plan', 'a');
  expect(Buffer.concat([...service.state.snapshot()]).includes('password')).toBe(false);
  expect(recordsOf('$events').map(({ value }) => decode(value))).toEqual([
    { name: 'placed', data: { id: 'a', at: new Date(5) } },
  ]);
});

it('a row can have a date, by which an index sorts, and which no handler can change', () => {
  const { ann } = start();
  for (const [id, timeMs] of Object.entries({ a: 3, b: 1, c: 2, d: 2 })) {
    ann.call('place', { id, at: new Date(timeMs) });
  }
  ann.call('tamper', 'c');
  const rows = ann.call<[string, { at: Date }][]>('since', new Date(2));
  expect(rows.map(([id, { at }]) => `${id}${at.getTime()}`)).toEqual(['c2', 'd2', 'a3']);
});
