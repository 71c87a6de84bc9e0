// SPDX-License-Identifier: Apache-2.0
/**
 * The files that a release wrote (docs/internals/testing.md#released-data). They are written and read on simulated
 * disks, which have the same files as real ones, and a clock that we can set.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path/posix';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import type { SimulatedWorld } from '@aeron/core/internal-testing';

/** Each file as its length, and its bytes in Base64 without the zeros at the end. */
export type Files = Record<string, readonly [length: number, bytes: string]>;

export interface Stored {
  readonly filesByHost: Readonly<Record<string, Files>>;
  /** The time at which the writing ended. */
  readonly atMs: number;
  /** What the release itself read from its data. */
  readonly content: unknown;
}

export interface Fixture {
  write(): Promise<Stored>;
  /** Opens the data with the current code. @throws if any content is missing or differs. */
  check(stored: Stored): Promise<void>;
}

/** It has a directory for each release, which is named after its commit. */
export const DATA_DIRECTORY = 'tests/sim/released/data';
/** Lists the files that must never change, in the format of `sha256sum`. */
export const SUMS_PATH = `${DATA_DIRECTORY}/SHA256SUMS`;
/** It has the public names of only the newest release. */
export const NAMES_DIRECTORY = 'tools/api/released';

/** The mark files of a killed process are stale by then. */
export const PAUSE_MS = 60_000;

export function filesOf(world: SimulatedWorld, host: string, directory = '/data'): Files {
  const { disk } = world.host(host);
  return Object.fromEntries(
    disk.filesBelow(directory).map((path) => {
      const file = disk.file('read', path);
      const data = Buffer.from(file.readData());
      return [path, [file.length, data.toString('base64', 0, data.findLastIndex(Boolean) + 1)]];
    }),
  );
}

export function plant(world: SimulatedWorld, host: string, files: Files = {}): void {
  for (const [path, [length, bytes]] of Object.entries(files)) {
    world.platform(host).files.createDirectories(dirname(path));
    world.host(host).disk.putDurableFile(path, Buffer.from(bytes, 'base64'), length);
  }
}

export function bytesOf(files: Files | undefined, path: string): Buffer {
  const [length, bytes] = files?.[path] ?? [0, ''];
  return Buffer.concat([Buffer.from(bytes, 'base64')], length);
}

export function save(path: string, value: unknown): void {
  writeFileSync(path, brotliCompressSync(JSON.stringify(value)), { flag: 'wx' });
}

export function load<Value = Stored>(path: string): Value {
  return JSON.parse(brotliDecompressSync(readFileSync(path)).toString());
}

/** Collects up to `count` items. */
export async function collect<Item, Result>(
  items: AsyncIterable<Item>,
  map: (item: Item) => Result,
  count = Number.POSITIVE_INFINITY,
): Promise<Result[]> {
  const results: Result[] = [];
  for await (const item of items) {
    if (results.push(map(item)) === count) {
      break;
    }
  }
  return results;
}

export const range = (count: number, first = 0): number[] => Array.from({ length: count }, (_, at) => first + at);

/** Gives a value the form in which it is stored. */
export function asJson(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value, (_key, each) => (typeof each === 'bigint' ? `${each}n` : each)));
}
