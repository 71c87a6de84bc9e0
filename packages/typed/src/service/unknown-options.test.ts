// SPDX-License-Identifier: Apache-2.0
/** Neither a definition nor a handler ignores an option that it does not know. */
import { defineService } from '@aeron/service-protocol/definition/service-definition';
import { table } from '@aeron/service-protocol/definition/shape';
import * as v from 'valibot';
import { TestService, textOf } from './fixtures/test-service.ts';
import { createTypedService } from './typed-service.ts';

const orders = table<{ at: number }>();
const definition = defineService({
  version: 1,
  topics: true,
  state: { orders: orders.index('at', ['at']) },
  events: { placed: v.string() },
  publishes: { raw: 'bytes' },
})
  .command('emit', v.any(), ({ emit }, options) => emit('placed', 'a', options))
  .command('publish', v.any(), ({ publish }, options) => publish('raw', 'a', options))
  .command('range', v.any(), ({ state }, bounds) => [...state.orders.range('at', [], bounds)])
  .command('first', v.any(), ({ state }, bounds) => state.orders.first('at', [], bounds));

it.each([
  ['unknown option: limit=', () => defineService({ version: 1, limit: {} } as never)],
  ['unknown option: migrate=', () => defineService({ version: 1, migrate: () => undefined } as never)],
  ['unknown option: migration=', () => definition.upgrade({ version: 2, migration: () => undefined } as never)],
  ['unknown option: isUnique=', () => orders.index('at', ['at'], { isUnique: true } as never)],
  ['options=true', () => orders.index('at', ['at'], true as never)],
  ['unique="true"', () => orders.index('at', ['at'], { unique: 'true' } as never)],
  ['unknown option: credentials=', () => createTypedService(definition, { credentials: 'a' } as never)],
])('a declaration is rejected with %s', (text, declare) => {
  expect(declare).toThrow(expect.objectContaining({ code: 'CONFIGURATION', message: expect.stringContaining(text) }));
});

it.each(['emit', 'publish', 'range', 'first'])(
  'a handler fails if it gives %s options that it would ignore',
  (name) => {
    const client = new TestService(definition).connect('ann');
    expect(client.attempt(name, {})).toMatchObject({ code: null });
    expect(textOf(client.attempt(name, { from: 'a' }))).toContain('unknown option: from=');
    expect(textOf(client.attempt(name, 'a'))).toContain('options="a"');
  },
);
