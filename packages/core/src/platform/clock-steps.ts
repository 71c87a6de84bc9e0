// SPDX-License-Identifier: Apache-2.0
/**
 * Protects age-based deletion from clock jumps. A machine can't tell a long downtime from a wrong clock, so deletion is
 * delayed in both cases. That gives NTP or an operator time to correct the clock.
 */

/** If two consecutive clock readings differ by more than this, the difference counts as a large clock step. */
export const LARGE_CLOCK_STEP_MS = 86_400_000;
/** After a large clock step, age-based deletion is suspended for this long. */
export const DELETION_DELAY_MS = 3_600_000;
