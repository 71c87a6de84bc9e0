// SPDX-License-Identifier: Apache-2.0
/** The diagnostics of `aeron-view` and `aeron-stat --explain`. Pure, and also runs in browsers. Not a stable API. */
export * from './observe/clusters.ts';
export type * from './observe/driver-state.ts';
export { bySeverity, MIN_REPORTED_DURATION_MS, worstSeverityOf } from './observe/driver-state.ts';
export { factsOf, problemCodeOf } from './observe/error-record.ts';
export { explain } from './observe/explain.ts';
export * from './observe/flows.ts';
export * from './observe/format.ts';
export * from './observe/stream-purpose.ts';
