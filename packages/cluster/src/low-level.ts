// SPDX-License-Identifier: Apache-2.0
/**
 * The layer below `ClusterClient`, with Java Aeron's classes. It does nothing unless it is polled. It is for code that
 * is ported from Java, and for applications with their own duty cycle. Most applications start with `ClusterClient` in
 * the main entry.
 *
 * @packageDocumentation
 */

export { AeronCluster, type AeronClusterState } from './client/aeron-cluster.ts';
export { AsyncConnect, CONNECT_STEPS, type ConnectStep, type OpenedSession } from './client/async-connect.ts';
export { resolveClusterClientOptions } from './client/cluster-client-options.ts';
export { AdminResponseCode, EventCode } from './client/egress-codes.ts';
export type { EgressListener } from './client/egress-stream.ts';
