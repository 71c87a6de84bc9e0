// SPDX-License-Identifier: Apache-2.0
import type { ChaosMachine } from './machine.ts';

/**
 * The errors that the faults of a round may cause. With one member partitioned and the disk of another one full, no
 * majority has its reserve (docs/internals/recovery.md#low-disk-space). After each round, calls must succeed again.
 */
export const FAULT_CODES: readonly string[] = ['TIMEOUT', 'DISK_FULL'];

/** A service with its clients, and the check of what they have seen. */
export interface Workload {
  /** The arguments of Node that run a member. It serves health requests at HEALTH_PORT. */
  program(machine: ChaosMachine): readonly string[];
  /** The arguments for the next version. In the second half of the run, one member gets them in each round. */
  upgradedProgram?(machine: ChaosMachine): readonly string[];
  /** Backs the healthy cluster up, stops it, and restores all machines. It is called once, in the middle of the run. */
  restore?(): Promise<void>;
  /** Starts the clients. */
  start(): Promise<void>;
  /** The number of completed calls so far. */
  readonly responseCount: number;
  /** Stops the clients. The cluster is healthy by then. @throws Error if a guarantee was broken. */
  verify(): Promise<void>;
}
