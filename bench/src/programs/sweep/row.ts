// SPDX-License-Identifier: Apache-2.0
/** What the rows of the sweep have in common. */
import type { JobEnvironment } from '../everyday/job-environment.ts';

export interface RowInfo {
  /** The usual size. */
  readonly size: number;
  readonly unit: string;
  /** Whether the size is that of the surroundings, so that the cost of the job should not grow at all. */
  readonly isConstant?: boolean;
}

/** The timed part of a row. It adds the CPU time of the commands that it runs to `children`. */
export type Job = (children: { cpuMs: number }) => unknown;

export interface Row<Fixture> extends RowInfo {
  prepare(fixture: Fixture, size: number): Job | Promise<Job>;
}

/** Rows that share their servers. */
export interface Group {
  readonly rows: Readonly<Record<string, RowInfo>>;
  open(environment: JobEnvironment): Promise<(key: string, size: number) => Job | Promise<Job>>;
}

export function group<Fixture>(
  open: (environment: JobEnvironment) => Promise<Fixture>,
  rows: Readonly<Record<string, Row<Fixture>>>,
): Group {
  return {
    rows,
    async open(environment) {
      const fixture = await open(environment);
      return (key, size) => (rows[key] as Row<Fixture>).prepare(fixture, size);
    },
  };
}

/** A row that needs no preparation. */
export function row<Fixture>(
  size: number,
  unit: string,
  job: (fixture: Fixture, size: number) => unknown,
): Row<Fixture> {
  return { size, unit, prepare: (fixture, actualSize) => () => job(fixture, actualSize) };
}

let lastId = 1000;

/** For the ids of streams and the names of topics, which no two rounds may share. */
export function nextId(): number {
  return ++lastId;
}

export function times<Item>(count: number, create: (index: number) => Item): Item[] {
  return Array.from({ length: count }, (_, index) => create(index));
}

/** Starts all calls before the first one has finished. */
export function atOnce<Result>(count: number, call: (index: number) => Promise<Result>): Promise<Result[]> {
  return Promise.all(times(count, call));
}

export async function inTurn(count: number, call: (index: number) => unknown): Promise<void> {
  for (let index = 0; index < count; index++) {
    await call(index);
  }
}

/** Reads `count` items. @throws Error if there are fewer. */
export async function read<Item>(
  items: AsyncIterable<Item>,
  count: number,
  countOf: (item: Item) => number = () => 1,
): Promise<void> {
  let readCount = 0;
  for await (const item of items) {
    readCount += countOf(item);
    if (readCount >= count) {
      return;
    }
  }
  throw new Error(`too few items: count=${readCount} expected=${count}`);
}
