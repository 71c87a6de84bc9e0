// SPDX-License-Identifier: Apache-2.0
/** The one record from which all published figures come, and the conditions for publishing it. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Values } from '../contenders/program.ts';
import { sustainedRateOf } from '../programs/tail/offered-rates.ts';

export const RECORD_PATH = 'bench/results/headlines.json';
export const MIN_ROUNDS = 5;

/** What must be the same for all measurements of a record. */
export interface Origin {
  readonly commit: string;
  /** Whether the working tree differed from that commit. */
  readonly isDirty: boolean;
  readonly isQuick: boolean;
  readonly machine: string;
  /** Of Node and of the peers. */
  readonly versions: string;
}

/** One job in one round. */
export interface Measurement extends Origin {
  readonly round: number;
  readonly job: string;
  readonly date: string;
  /** Undefined if the job failed. */
  readonly values: Values | undefined;
}

export function readRecord(root: string): Measurement[] {
  const path = join(root, RECORD_PATH);
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : [];
}

/** Writes one line for each measurement. */
export function writeRecord(root: string, record: readonly Measurement[]): void {
  const path = join(root, RECORD_PATH);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `[\n${record.map((each) => JSON.stringify(each)).join(',\n')}\n]\n`);
}

/** @throws Error unless all are from the same clean commit, machine and versions. */
export function checkOrigins(origins: readonly Origin[]): void {
  if (origins.some(({ isDirty }) => isDirty)) {
    throw new Error('a record must be measured in a working tree without uncommitted changes');
  }
  for (const name of ['commit', 'machine', 'versions', 'isQuick'] as const) {
    const all = new Set(origins.map((origin) => origin[name]));
    if (all.size > 1) {
      throw new Error(
        `the measurements of a record differ in their origin: ${name}=${[...all].join(' and ')}. Delete ${RECORD_PATH}, and measure again`,
      );
    }
  }
}

/** @returns one value for each round, in their order. @throws Error if a round is missing. */
export function roundsOf(record: readonly Measurement[], job: string, name: string): number[] {
  const length = Math.max(MIN_ROUNDS, ...record.map(({ round }) => round));
  return Array.from({ length }, (_, index) => {
    const values = valuesOf(record, job, index + 1);
    const value = values !== undefined && name === 'sustainedRate' ? sustainedRateOf(values) : values?.[name];
    if (typeof value !== 'number') {
      throw new Error(
        `each figure needs ${length} rounds; \`npm run bench -- --headlines --record\` adds the missing ones: ` +
          `job=${job} value=${name} round=${index + 1}`,
      );
    }
    return value;
  });
}

export function valuesOf(record: readonly Measurement[], job: string, round: number): Values | undefined {
  return record.find((each) => each.job === job && each.round === round && each.values !== undefined)?.values;
}
