// SPDX-License-Identifier: Apache-2.0
/**
 * The rule for age-based deletion. A machine can't distinguish a long downtime from a skewed clock, so in both cases
 * deletion is delayed. That gives the time service or an operator the chance to correct the clock.
 */

/** A gap between two observations of the clock counts as a large clock step if it is longer than this. */
export const LARGE_STEP_MS = 86_400_000;
/** After a large clock step, age-based deletion is suspended for this long. */
export const DELETION_DELAY_MS = 3_600_000;
