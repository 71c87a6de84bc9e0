// SPDX-License-Identifier: Apache-2.0
/** A file with the results of a run. A run can have several parts, which share one file. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Scale } from '../workloads/scale.ts';
import type { Machine } from './machine.ts';
import { Samples, type SamplesData } from './samples.ts';

export interface RunInfo {
  readonly date: string;
  readonly machine: Machine;
  readonly scale: Scale;
  /** Version of Java Aeron, or the reason why it was not measured. */
  readonly java: string;
}

interface ResultsFile extends RunInfo {
  readonly samples: SamplesData;
}

export interface Results {
  readonly info: RunInfo;
  readonly samples: Samples;
}

export function readResults(path: string): Results {
  const { samples, ...info } = JSON.parse(readFileSync(path, 'utf8')) as ResultsFile;
  return { info, samples: Samples.from(samples) };
}

export function writeResults(path: string, { info, samples }: Results): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${JSON.stringify({ ...info, samples: rounded(samples.toJSON()) }, null, 1)}\n`);
}

/** Adds measurements to the file, next to those of other parts of the run. */
export function mergeResults(path: string, results: Results): void {
  if (!existsSync(path)) {
    writeResults(path, results);
    return;
  }
  const { info, samples } = readResults(path);
  samples.replaceWith(results.samples);
  writeResults(path, { info, samples });
}

const DIGITS = 5;

function rounded(data: SamplesData): SamplesData {
  return JSON.parse(
    JSON.stringify(data, (_key, value: unknown) =>
      typeof value === 'number' ? Number(value.toPrecision(DIGITS)) : value,
    ),
  ) as SamplesData;
}
