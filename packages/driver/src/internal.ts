// SPDX-License-Identifier: Apache-2.0
/** The entry point for sibling packages; not a stable API. It does not load the driver's agents. */

export { type HostAndPort, parseHostAndPort } from './channels/address-resolution.ts';
export * from './config/driver-config.ts';
export { platformOptions } from './config/driver-config.ts';
export { securitySettings } from './config/security-settings.ts';
export { inspectKeys, type KeyInspection } from './resources/inspect-keys.ts';
export { OwnedDirectory, removeIfAbandoned } from './shared/owned-directory.ts';
