// SPDX-License-Identifier: Apache-2.0
import type { TableKey } from '@aeron/service-protocol/definition/shape';
import { Entry, Index, OrderedMap } from './ordered-map.ts';

const SPECIAL_KEYS: TableKey[] = [Number.NaN, 1n, '1', '', Number.NEGATIVE_INFINITY];
const scatter = (index: number): number => Math.imul(index + 1, 0x9e3779b1);
const keyOf = (index: number): TableKey => SPECIAL_KEYS[index] ?? (index % 2 ? scatter(index) : `k${scatter(index)}`);
const rowOf = (index: number) => ({ group: index % 11 === 0 ? null : scatter(index) % 50 });

function newMap(): OrderedMap<TableKey, unknown> {
  const map = new OrderedMap<TableKey, unknown>();
  map.indexes.set('group', new Index({ fields: ['-group'], isUnique: false }));
  return map;
}

function contentsOf(map: OrderedMap<TableKey, unknown>, keyCount: number): string {
  const ordersOf = (entries: Iterable<Entry | undefined> = []) => Array.from(entries, (entry) => entry?.order);
  const found = Array.from({ length: keyCount }, (_, index) => map.find(keyOf(index)));
  return [map.size, map.heapBytes, ...[map, map.indexes.get('group')?.follow(), found].map(ordersOf)].join('\n');
}

it.each([0, 1, 128, 129, 33_000])('a map that loads %i entries behaves as one that sets them', (count) => {
  const [loaded, expected] = [newMap(), newMap()];
  const entries = Array.from({ length: count }, (_, index) => new Entry(keyOf(index), rowOf(index), index, 3));
  for (const { key, value } of entries) {
    expected.set(key, value, 3);
  }
  const stepCount = [...loaded.load(entries)].length;
  const [copy, before] = [loaded.copy(), contentsOf(expected, count)];
  expect(contentsOf(loaded, count) === before).toBe(true);
  expect(stepCount).toBeGreaterThan(count / 5000);

  for (const map of [loaded, expected]) {
    for (let index = 0; index < count + 300; index += 1 + (index >> 9)) {
      map.delete(keyOf(index >> 1));
      map.set(keyOf(index), rowOf(index + 1), 5);
    }
  }
  expect(contentsOf(loaded, count + 300) === contentsOf(expected, count + 300)).toBe(true);
  expect(contentsOf(copy, count) === before).toBe(true);
});
