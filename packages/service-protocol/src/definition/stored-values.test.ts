// SPDX-License-Identifier: Apache-2.0
import * as v from 'valibot';
import type { Schema } from './shape.ts';
import { storedInputOf, storedValueOf } from './stored-values.ts';

const MAX_LENGTH = 10_000;
let idCount = 0;
const Order = v.object({ cents: v.number(), id: v.optional(v.string(), () => `id${++idCount}`) });
const Parsed = v.pipe(v.string(), v.transform(Number));
const after = <Input>(schema: v.GenericSchema<Input>, change: (input: Input) => unknown) =>
  v.pipe(schema, v.transform(change));

class Box {
  readonly #content: unknown;

  constructor(content: unknown) {
    this.#content = content;
  }

  get content(): unknown {
    return this.#content;
  }
}

describe('the value of a message', () => {
  it('has the defaults, and lacks the stripped fields at each depth', () => {
    const given = { orders: [{ cents: 1, password: 'x' }], session: new Map() };
    const stored = storedValueOf(v.object({ orders: v.array(Order) }), given, MAX_LENGTH);
    expect(stored).toEqual({ orders: [{ cents: 1, id: `id${idCount}` }] });
  });

  it.each<[string, Schema, unknown, unknown]>([
    ['trims', v.pipe(v.string(), v.trim()), ' a ', 'a'],
    ['makes a date', after(v.union([v.string(), v.date()]), (each) => new Date(each)), '1970', new Date(0)],
    [
      'only validates',
      v.tuple([v.nan(), v.instance(Uint8Array)]),
      [Number.NaN, Uint8Array.of(1)],
      [Number.NaN, Uint8Array.of(1)],
    ],
  ])('is the output of a schema that %s', (_, schema, given, stored) => {
    expect(storedValueOf(schema, given, MAX_LENGTH)).toEqual(stored);
  });

  it.each<[string, Schema, unknown]>([
    ['rejects its output', Parsed, '1'],
    ['changes a number again', v.object({ cents: after(v.number(), (euros) => 100 * euros) }), { cents: 1 }],
    ['changes a date again', after(v.date(), (date) => new Date(date.getTime() + 1)), new Date(0)],
    ['changes bytes again', after(v.instance(Uint8Array), (bytes) => bytes.map((each) => each + 1)), Uint8Array.of(1)],
    ['lengthens a list', after(v.array(v.number()), (list) => [...list, 0]), []],
    ['renames', after(v.object({ a: v.optional(v.number()) }), ({ a }) => ({ b: a })), { a: 1 }],
  ])('is rejected if its schema %s', (_, schema, given) => {
    expect(() => storedValueOf(schema, given, MAX_LENGTH)).toThrow('the schema transforms the value');
  });

  it('is rejected if its schema makes an instance of a class', () => {
    const schema = after(v.unknown(), (each) => new Box(each));
    expect(() => storedValueOf(schema, 1, MAX_LENGTH)).toThrow('type=Box');
  });
});

describe('the input of a command', () => {
  it('has the defaults, unless an idempotency key needs the same input each time', () => {
    expect(storedInputOf(Order, { cents: 1, password: 'x' }, 'input')).toEqual({ cents: 1, id: `id${idCount}` });
    expect(storedInputOf(Order, { cents: 1, password: 'x' }, 'input', true)).toEqual({ cents: 1 });
  });

  it.each<[string, Schema, unknown, unknown]>([
    ['parses', v.array(v.object({ n: Parsed })), [{ n: '1', password: 'x' }], [{ n: '1' }]],
    ['renames', after(v.object({ a: v.optional(v.number()) }), ({ a }) => ({ b: a })), { a: 1, c: 2 }, { a: 1 }],
    [
      'passes a part on',
      v.object({ n: Parsed, more: v.unknown() }),
      { n: '1', more: { a: 1 }, b: 2 },
      { n: '1', more: { a: 1 } },
    ],
    ['counts the fields', after(v.any(), (each) => Object.keys(each).length), { a: 1 }, { a: 1 }],
    ['asks for a field', after(v.any(), (each) => 'a' in each), { a: 1, b: 2 }, { a: 1 }],
    ['hides it in an instance', after(v.unknown(), (each) => new Box(each)), { a: 1 }, { a: 1 }],
  ])('keeps what a schema needs that %s', (_, schema, given, stored) => {
    const before = JSON.stringify(given);
    expect(storedInputOf(schema, given, 'input')).toEqual(stored);
    expect(JSON.stringify(given)).toBe(before);
  });
});
