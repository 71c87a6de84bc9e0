// SPDX-License-Identifier: Apache-2.0
/** One measurement of `--headlines`. A job starts its own servers, and may measure several figures on them. */
import type { Values } from '../contenders/program.ts';
import type { JavaPrograms } from '../java/maven.ts';

export interface Durations {
  readonly warmUpMs: number;
  readonly windowMs: number;
  readonly warmUpPings: number;
  readonly pings: number;
  /** What an archive records for the warm-up, and again for the measurement. Three terms touch the whole log. */
  readonly recordedBytes: number;
  /** Memory that is written and freed before each measurement. */
  readonly touchedBytes: number;
  readonly replicatedWarmUpMs: number;
  readonly replicatedWindowMs: number;
  /** For each offered rate. */
  readonly pacedMs: number;
  /** The turns of each side in a paired workload. */
  readonly pairedRounds: number;
}

export interface Job {
  readonly id: string;
  run(durations: Durations, java: JavaPrograms, root: string): Promise<Values>;
}
