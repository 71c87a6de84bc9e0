// SPDX-License-Identifier: Apache-2.0
/**
 * The entry point for the cluster's messages and files. It is separate from `internal`, so that these codecs are loaded
 * only where they are needed.
 */
export * from './cluster/generated/index.ts';
