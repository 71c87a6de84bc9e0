// SPDX-License-Identifier: Apache-2.0
/** The entry point for sister packages; no promise of stability. */

export { OwnedDirectory } from './cnc/owned-directory.ts';
export * from './config/driver-config.ts';
export { platformOptions } from './config/platform-options.ts';
export * from './index.ts';
export { inspectKeys, type KeyInspection } from './security/inspect-keys.ts';
