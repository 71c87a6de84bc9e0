// SPDX-License-Identifier: Apache-2.0
/**
 * The rule for deletions by age. A machine can't tell a long downtime from a wrong clock, so after either it gives its
 * time service, or a person, the time to correct the clock.
 */

/** Time that passes unobserved counts as a step of the clock if it is longer than this. */
export const LARGE_STEP_MS = 86_400_000;
/** Nothing is deleted by age for this long after a large step. */
export const DELETION_DELAY_MS = 3_600_000;
