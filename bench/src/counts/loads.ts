// SPDX-License-Identifier: Apache-2.0
/** The calls whose instructions are counted. A change here needs a new baseline. */

export type CallKind = 'raw' | 'lone' | 'typed' | 'publish';

export interface Load {
  readonly length: number;
  /**
   * The calls that start together, and the time between such batches. They decide how many calls share a duty cycle, a
   * datagram and a sync.
   */
  readonly batchSize: number;
  readonly intervalMs: number;
  /** In virtual time, which has one duty cycle of each busy agent in each millisecond. */
  readonly warmUpMs: number;
  readonly windowMs: number;
}

export const LOADS: Readonly<Record<CallKind, Load>> = {
  raw: { length: 32, batchSize: 20, intervalMs: 1, warmUpMs: 1800, windowMs: 200 },
  lone: { length: 32, batchSize: 1, intervalMs: 10, warmUpMs: 18_000, windowMs: 2000 },
  typed: { length: 2048, batchSize: 3, intervalMs: 1, warmUpMs: 1800, windowMs: 200 },
  publish: { length: 16_384, batchSize: 1, intervalMs: 1, warmUpMs: 1800, windowMs: 200 },
};

/** The number of calls that start within `durationMs`. */
export function callCountIn({ batchSize, intervalMs }: Load, durationMs: number): number {
  return (batchSize * durationMs) / intervalMs;
}
