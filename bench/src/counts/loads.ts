// SPDX-License-Identifier: Apache-2.0
/** The calls whose instructions are counted. A change here needs a new baseline. */

export type CallKind = 'raw' | 'typed' | 'publish';

export interface Load {
  readonly length: number;
  /** It decides how many calls share a duty cycle, a datagram and a sync. It is near that of the timed workloads. */
  readonly callsPerMs: number;
  /** In virtual time, which has one duty cycle of each busy agent in each millisecond. */
  readonly warmUpMs: number;
  readonly windowMs: number;
}

export const LOADS: Readonly<Record<CallKind, Load>> = {
  raw: { length: 32, callsPerMs: 20, warmUpMs: 1800, windowMs: 200 },
  typed: { length: 2048, callsPerMs: 3, warmUpMs: 1800, windowMs: 200 },
  publish: { length: 16_384, callsPerMs: 1, warmUpMs: 1800, windowMs: 200 },
};
