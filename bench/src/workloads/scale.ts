// SPDX-License-Identifier: Apache-2.0
/** Durations and repetitions of measurements. */

export interface Scale {
  readonly rounds: number;
  readonly warmUpMs: number;
  readonly windowMs: number;
  /** Number of messages for measurements of costs, and also for the warm-up. */
  readonly costMessages: number;
  readonly warmUpPings: number;
  readonly pings: number;
  /** How long an idle driver runs before the measurement, and how long the measurement takes. */
  readonly settleMs: number;
  readonly idleMs: number;
  /** What an archive records for the warm-up, and again for the measurement. Three terms touch the whole log. */
  readonly recordedBytes: number;
  /** Memory that is written and freed before each measurement. */
  readonly touchedBytes: number;
}

export const FULL: Scale = {
  rounds: 3,
  warmUpMs: 1_500,
  windowMs: 1_500,
  costMessages: 5_000_000,
  warmUpPings: 100_000,
  pings: 300_000,
  settleMs: 12_000,
  idleMs: 8_000,
  recordedBytes: 192 * 1024 ** 2,
  touchedBytes: 2 * 1024 ** 3,
};

export const QUICK: Scale = {
  rounds: 1,
  warmUpMs: 600,
  windowMs: 600,
  costMessages: 2_000_000,
  warmUpPings: 20_000,
  pings: 50_000,
  settleMs: 2_000,
  idleMs: 4_000,
  recordedBytes: 192 * 1024 ** 2,
  touchedBytes: 0,
};
