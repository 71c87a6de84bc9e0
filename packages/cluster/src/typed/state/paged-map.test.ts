// SPDX-License-Identifier: Apache-2.0
import { SeededRandom } from '@aeron/core/testing';
import { PagedMap } from './paged-map.ts';

const rowsOf = (pages: readonly ReadonlyMap<number, number>[]) => pages.flatMap((page) => [...page]).join(' ');

it('is like a Map, and what it has shared never changes', () => {
  const random = new SeededRandom(1);
  const [paged, plain] = [new PagedMap<number, number>(), new Map<number, number>()];
  const shared: (readonly [ReadonlyMap<number, number>[], string])[] = [];
  for (let round = 0; round < 12; round++) {
    for (let step = 0; step < 4000; step++) {
      const key = random.nextInt(1500);
      if (random.chance(round % 3 === 2 ? 0.95 : 0.2)) {
        expect(paged.delete(key)).toBe(plain.delete(key));
      } else {
        paged.set(key, step);
        plain.set(key, step);
      }
    }
    expect([paged.size, [...paged].join(' ')]).toEqual([plain.size, rowsOf([plain])]);
    shared.push([paged.share(), rowsOf([plain])]);
  }
  expect(shared.map(([pages]) => rowsOf(pages))).toEqual(shared.map(([, rows]) => rows));
});

it('copies only the page that changes, and drops empty ones', () => {
  const paged = new PagedMap<number, number>();
  for (let key = 0; key < 10_000; key++) {
    paged.set(key, 0);
    paged.delete(key - 2000);
  }
  const before = paged.share();
  paged.set(9000, 1);
  expect(before).toHaveLength(9);
  expect(paged.share().filter((page) => !before.includes(page))).toHaveLength(1);
});
