// SPDX-License-Identifier: Apache-2.0
/** One measurement of `--headlines`. A job starts its own servers, and may measure several figures on them. */
import type { Values } from '../contenders/program.ts';
import type { JavaPrograms } from '../java/maven.ts';
import type { Scale } from '../workloads/scale.ts';

export interface Durations extends Scale {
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
