// SPDX-License-Identifier: Apache-2.0
/**
 * The entry point for the archive's messages and files. It is separate from `internal`, so that only code that needs
 * them loads them.
 */
export * from './archive/generated/index.ts';
