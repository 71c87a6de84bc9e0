// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import type { Table } from '../definition/shape.ts';
import { readSections } from './sections.ts';
import { ServiceState } from './service-state.ts';

const rowsOf = <Row>(state: ServiceState) => state.tables.view(['rows'])['rows'] as unknown as Table<Row>;

function commit(state: ServiceState, change: () => unknown): void {
  state.tables.begin();
  change();
  state.tables.commit();
}

async function load(pieces: Iterable<Uint8Array>): Promise<ServiceState> {
  async function* messages() {
    for (const data of pieces) {
      yield { data };
    }
  }
  return new ServiceState(await readSections(messages()));
}

describe('a table', () => {
  it('has the same rows in the same order after an undo', () => {
    const changes = fc.array(fc.tuple(fc.constantFrom('a', 'b', 'c', 'd'), fc.option(fc.nat())));
    fc.assert(
      fc.property(fc.array(fc.tuple(changes, fc.boolean())), (transactions) => {
        const state = new ServiceState();
        const rows = rowsOf<number>(state);
        for (const [steps, commits] of transactions) {
          const before = [...rows];
          const model = new Map(before);
          state.tables.begin();
          for (const [key, row] of steps) {
            for (const target of [rows, model]) {
              void (row === null ? target.delete(key) : target.set(key, row));
            }
            expect([rows.size, rows.has(key), rows.get(key)]).toEqual([model.size, model.has(key), model.get(key)]);
          }
          state.tables[commits ? 'commit' : 'rollBack']();
          expect(commits ? new Map(rows) : [...rows]).toEqual(commits ? model : before);
        }
      }),
      { numRuns: 50 },
    );
  });

  it('changes only by set and delete, within a command', () => {
    const state = new ServiceState();
    const rows = rowsOf<{ list: number[]; bytes: Uint8Array }>(state);
    const row = { list: [1], bytes: Buffer.of(1) };
    commit(state, () => rows.set('a', row));
    row.list.push(2);
    row.bytes.fill(2);
    rows.get('a')?.bytes.fill(3);
    expect(() => (rows.get('a')?.list as number[] | undefined)?.push(3)).toThrow('not extensible');
    expect(() => rows.delete('a')).toThrow('only while a command');
    expect(rows.get('a')).toEqual({ list: [1], bytes: Uint8Array.of(1) });
  });
});

describe('a snapshot', () => {
  function filled(): ServiceState {
    const state = new ServiceState();
    commit(state, () => {
      for (let i = 0; i < 500; i++) {
        rowsOf(state).set(
          `key ${i}`,
          i % 100 === 0 ? { long: new Uint8Array(7900 + 100 * i).fill(i) } : { n: BigInt(i) },
        );
      }
    });
    state.callers.add(7, 42);
    state.callers.store(state.callers.onCommand(7, 42, 3) as never, 4, { outcome: [null, 'kept'], length: 20 });
    state.keys.add('key', { outcome: [null], length: 0, callHash: -1, timeMs: 5 });
    state.events.append([40, 7, 'first', 1], 200);
    state.events.append([40, 8, 'second', 2, null], 200);
    state.events.advance('journal', 2);
    state.timers.set(1, ['expire', 'id']);
    return state;
  }

  it('holds the state of its beginning, whatever changes while it is written', async () => {
    const state = filled();
    const pieces: Uint8Array[] = [];
    for (const piece of state.snapshot()) {
      pieces.push(piece);
      commit(state, () => {
        rowsOf(state).delete(`key ${500 - pieces.length}`);
        rowsOf(state).set('key 450', pieces.length);
      });
      state.events.append([40, 9, 'later', 3], 200);
      state.callers.onCommand(7, 42, 5);
      void state.snapshot()[Symbol.iterator]().next(); // uses the encoder
    }
    const loaded = await load(pieces);
    expect(Math.max(...pieces.map(({ length }) => length))).toBeLessThan(8192);
    expect([...rowsOf(loaded)]).toEqual([...rowsOf(filled())]);
    expect(Object.isFrozen(rowsOf(loaded).get('key 1'))).toBe(true);
    expect([loaded.events.read(1, 100), loaded.keys.length]).toEqual([
      [null, [[1, filled().events.fingerprintAt(2), 'second', 2, null]]],
      filled().keys.length,
    ]);
    expect(Buffer.concat([...loaded.snapshot()]).equals(Buffer.concat([...filled().snapshot()]))).toBe(true);
  });

  it('is refused if it is cut off, or of another service', async () => {
    await expect(load([...filled().snapshot()].slice(0, -1))).rejects.toThrow(
      expect.objectContaining({ code: 'SNAPSHOT_UNUSABLE', message: expect.stringContaining('ends early') }),
    );
    await expect(load([Buffer.from('42')])).rejects.toThrow(
      expect.objectContaining({
        code: 'SNAPSHOT_UNUSABLE',
        message: expect.stringContaining('not that of a typed service'),
      }),
    );
  });
});

it('a caller keeps only the answers that it may lack', () => {
  const { callers } = new ServiceState();
  callers.add(1, 42);
  for (let id = 0; id < 1000; id++) {
    callers.store(callers.onCommand(1, 42, id - 2) as never, id, { outcome: [null], length: 100 });
    callers.trim(5000);
  }
  expect([...(callers.onCommand(1, 42, 0)?.answers.keys() ?? [])]).toEqual([997, 998, 999]);
  expect(callers.onCommand(1, 42, Number.MAX_SAFE_INTEGER)?.answers.size).toBe(0);
});
