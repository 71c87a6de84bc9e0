// SPDX-License-Identifier: Apache-2.0
/** A table gives the same rows as an array that is filtered and sorted. */
import type { Bounds, TableKey } from '@aeron/service-protocol/internal';
import * as fc from 'fast-check';
import library from 'sorted-btree';
import { WorkMeter } from '../machine/budgets.ts';
import { isSortable } from './ordered-map.ts';
import { TableStore } from './tables.ts';

type Row = { readonly a?: unknown; readonly b?: unknown };
type Change = { readonly key: TableKey; readonly row: Row | undefined };

/** The values of each type, in ascending order. A row has fresh copies, so the model compares their places. */
const VALUES: Readonly<Record<string, () => readonly unknown[]>> = {
  number: () => [-1.5, 0, 2, 10],
  bigint: () => [-1n, 2n, 10n, 2n ** 70n],
  string: () => ['', '10', '2', 'é'],
  boolean: () => [false, true],
  date: () => [-5, 0, 1, 1e12].map((ms) => new Date(ms)),
  bytes: () => [[], [2], [2, 0], [10]].map((bytes) => Uint8Array.from(bytes)),
};
const FIELDS = { up: ['a', 'b'], down: ['-a', '-b'], mixed: ['a', '-b'] };

function open(featureLevel: number, isUnique: boolean) {
  const store = new TableStore(new WorkMeter(), { featureLevel });
  const specs = Object.entries(FIELDS).map(([name, fields]) => [name, { fields, isUnique }] as const);
  store.declare(new Map([['rows', new Map(specs)]]));
  store.begin();
  return { store, table: store.view(['rows'])['rows'] as NonNullable<ReturnType<TableStore['view']>[string]> };
}

describe.each(Object.keys(VALUES))('an index of the type %s', (type) => {
  const valuesOf = VALUES[type] as () => readonly unknown[];
  const place = fc.nat(valuesOf().length - 1);
  const field = fc.oneof({ weight: 4, arbitrary: place }, fc.constantFrom(null, undefined));
  const change = fc.record({
    key: fc.constantFrom<TableKey>('1', 'x', 1, 2, 1n, 2n, Number.NaN),
    row: fc.option(fc.record({ a: field, b: field }), { nil: undefined }),
  });
  const side = (names: string[]) =>
    fc
      .option(fc.tuple(fc.constantFrom(...names), place), { nil: undefined, freq: 2 })
      .map((pair) => (pair ? [pair] : []));
  const scan = fc.record({
    index: fc.constantFrom(...(Object.keys(FIELDS) as (keyof typeof FIELDS)[])),
    prefix: fc.array(fc.option(place), { maxLength: 2 }),
    limits: fc.tuple(side(['gt', 'gte']), side(['lt', 'lte'])).map((sides) => sides.flat()),
    reverse: fc.boolean(),
    /** The changes after each visit. */
    during: fc.array(fc.array(change, { maxLength: 3 })),
  });
  const real = (at: unknown) => (typeof at === 'number' ? valuesOf()[at] : at);
  const realRow = (row: Row) => ({ a: real(row.a), b: real(row.b) });

  it('gives the rows of the model, also while they change', async () => {
    const changes = fc.array(change, { maxLength: 20, size: 'max' });
    const property = fc.property(fc.boolean(), changes, fc.array(scan), (isUnique, initial, scans) => {
      const { table } = open(3, isUnique);
      const model = new Map<TableKey, Row>();
      const apply = ({ key, row }: Change): void => {
        if (row === undefined) {
          expect(table.delete(key)).toBe(model.delete(key));
          return;
        }
        const isTaken = [...model].some(([other, { a, b }]) => !Object.is(other, key) && a === row.a && b === row.b);
        if (isUnique && isTaken && row.a != null && row.b != null) {
          expect(() => table.set(key, realRow(row))).toThrow();
        } else {
          table.set(key, realRow(row));
          model.set(key, row);
        }
      };
      initial.forEach(apply);
      for (const { index, prefix, limits: anyLimits, reverse, during } of scans) {
        const limits = prefix.length === 2 ? [] : anyLimits;
        const matches = (row: Row | undefined): row is Row => {
          const fields = [row?.a ?? null, row?.b ?? null];
          const next = fields[prefix.length] as number | null;
          const holds = ([name, at]: [string, number]) =>
            next !== null && { gt: next > at, gte: next >= at, lt: next < at, lte: next <= at }[name];
          return row !== undefined && prefix.every((at, i) => fields[i] === at) && limits.every(holds);
        };
        const rankOf = (row: Row) =>
          FIELDS[index].reduce((rank, text) => {
            const at = row[text.at(-1) as 'a'] as number | null | undefined;
            return 100 * rank + (at == null ? 20 : text.startsWith('-') ? -at : at);
          }, 0);
        const sorted = [...model].filter(([, row]) => matches(row)).sort(([, x], [, y]) => rankOf(x) - rankOf(y));
        const bounds = { ...Object.fromEntries(limits.map(([name, at]) => [name, real(at)])), reverse };
        const visits = table.range(index, prefix.map(real), bounds);
        const pending = [...during];
        for (const [key] of reverse ? sorted.reverse() : sorted) {
          const row = model.get(key);
          if (matches(row)) {
            expect(visits.next().value).toEqual([key, realRow(row)]);
            pending.shift()?.forEach(apply);
          }
        }
        expect([...visits]).toEqual([]);
        expect([...table.keys()]).toEqual([...model.keys()]);
      }
    });
    await fc.assert(property, { numRuns: 150 });
  });
});

function keysOf(featureLevel: number, rows: Row[], prefix: unknown[], bounds?: Bounds<unknown>) {
  const { table } = open(featureLevel, false);
  rows.forEach((row, key) => void table.set(key, row));
  return [...table.range('up', prefix, bounds)].map(([key]) => key);
}

it.each([
  [2, 100],
  [3, 60],
])('at level %i, raising each of many prices below 100 by 10 turns 50 into %i', (featureLevel, price) => {
  const { table } = open(featureLevel, false);
  for (let key = 0; key < 500; key++) {
    table.set(key, { a: 50, b: 0 });
  }
  for (const [key, row] of table.range('up', [], { lt: 100 })) {
    table.set(key, { a: Number((row as Row).a) + 10, b: 0 });
  }
  expect(new Set(Array.from(table.values(), (row) => (row as Row).a))).toEqual(new Set([price]));
});

it('before level 3, a range omits a row with null or bytes, and a unique index ignores bytes', () => {
  const rows = [{ a: 1, b: null }, { a: 1, b: Uint8Array.of(1) }, { a: 1, b: 2 }, { b: 2 }];
  const ranges = (level: number) => [[], [1], [null]].map((prefix) => keysOf(level, rows, prefix));
  expect(ranges(2)).toEqual([[2], [2], []]);
  expect(ranges(3)).toEqual([[2, 1, 0, 3], [2, 1, 0], [3]]);
  const { store, table } = open(2, true);
  const set = (key: string) => table.set(key, { a: Uint8Array.of(1), b: 1 });
  ['x', 'y'].forEach(set);
  Object.assign(store.scalars, { featureLevel: 3 });
  ['x', 'y'].forEach(set);
  expect(() => set('z')).toThrow();
});

it('an undefined prefix matches no row, and a unique index rejects a field that it cannot compare', () => {
  expect(keysOf(3, [{ b: 1 }], [undefined])).toHaveLength(0);
  expect(keysOf(3, [{ a: [1], b: 1 }], [])).toEqual([0]);
  open(2, true).table.set('x', { a: [1], b: 1 });
  expect(() => open(3, true).table.set('x', { a: [1], b: 1 })).toThrow(
    expect.objectContaining({ code: 'INVALID_ARGUMENT' }),
  );
});

it('an index puts dates before bytes, and a function where null is', () => {
  const values = [() => 1, Uint8Array.of(2), new Date(2), Uint8Array.of(1), new Date(1), null];
  const rows = values.map((a) => ({ a, b: 0 }));
  expect(keysOf(3, rows.slice(1), [])).toEqual([3, 1, 2, 0, 4]);
  expect(keysOf(3, rows.slice(1, 5).reverse(), [])).toEqual([0, 2, 1, 3]);
  expect(values.map(isSortable)).toEqual([false, true, true, true, true, false]);
});

it('a field may hold values of several types', () => {
  const rows = ['1', Uint8Array.of(1), 1, new Date(1), true].map((a) => ({ a, b: 0 }));
  expect([keysOf(3, rows, []), keysOf(3, rows.toReversed(), [])]).toEqual([
    [4, 2, 3, 1, 0],
    [0, 2, 1, 3, 4],
  ]);
});

it('a change copies the index only while a range is open', () => {
  const { table } = open(3, false);
  table.set(0, { a: 0, b: 0 });
  const BTree = (library as { default?: unknown }).default ?? library;
  const clone = jest.spyOn((BTree as { prototype: { clone(): unknown } }).prototype, 'clone');
  try {
    const counts = [() => [...table.range('up')], () => table.first('up'), () => table.range('up').next()].map(
      (read, index) => {
        read();
        table.set(0, { a: index + 1, b: 0 });
        return clone.mock.calls.length;
      },
    );
    expect(counts).toEqual([0, 0, 1]);
  } finally {
    clone.mockRestore();
  }
});
