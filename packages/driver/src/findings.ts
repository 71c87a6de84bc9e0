// SPDX-License-Identifier: Apache-2.0
/** What `aeron-view` and `aeron-stat --explain` say about a system. Pure, and runs in browsers too. No promise of stability. */
export type * from './findings/driver-state.ts';
export * from './findings/explain.ts';
export * from './findings/finding.ts';
export * from './findings/flows.ts';
export * from './findings/wording.ts';
