// SPDX-License-Identifier: Apache-2.0
/** A problem in plain words. */

/** The most urgent comes first. */
export const SEVERITIES = ['critical', 'warning', 'notice'] as const;
export type Severity = (typeof SEVERITIES)[number];

/** A condition must last this long. Shorter ones are part of normal operation. */
export const LASTING_MS = 2000;
/** An event is reported for this long. */
export const RECENT_MS = 30_000;

export interface Diagnosis {
  /** Stable, for programs. */
  readonly code: string;
  readonly severity: Severity;
  readonly text: string;
  readonly advice: string;
}

export interface Finding extends Diagnosis {
  readonly driverId: string;
  /** Present if it is about one stream. */
  readonly flowKey?: string;
}
