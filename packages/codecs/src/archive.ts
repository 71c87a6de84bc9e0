// SPDX-License-Identifier: Apache-2.0
/**
 * The entry point for the archive's messages and files, apart from `internal`, so that only who needs them loads them.
 */
export * from './archive/generated/index.ts';
