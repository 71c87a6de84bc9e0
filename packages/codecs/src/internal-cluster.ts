// SPDX-License-Identifier: Apache-2.0
/**
 * The entry point for the cluster's messages and files. It is separate from `internal`, so that only code that needs
 * them loads them.
 */
export * from './cluster/generated/index.ts';
