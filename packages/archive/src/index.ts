// SPDX-License-Identifier: Apache-2.0
/**
 * Aeron Archive for Node: it records streams and replays them. The classes in the style of Java Aeron are in
 * `./low-level`.
 *
 * An application that is only a client loads less if it imports `./client`.
 *
 * @packageDocumentation
 */

export type { Checksum } from './checksum/checksum.ts';
export * from './client.ts';
export type { ArchiveConfig } from './config/archive-config.ts';
export { ArchiveDirectory, type DirectoryReplayOptions, type RecordedMessage } from './directory/archive-directory.ts';
export { ArchivingMediaDriver, type ArchivingMediaDriverOptions } from './launcher/archiving-media-driver.ts';
export { Archive } from './server/archive.ts';
export type { ArchiveDependencies, ArchiveOptions } from './server/archive-options.ts';
