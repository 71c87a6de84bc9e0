// SPDX-License-Identifier: Apache-2.0
/**
 * The entry point for the archive's messages and files. It is separate from `internal`, so that these codecs are loaded
 * only where they are needed.
 */
export * from './archive/generated/index.ts';
