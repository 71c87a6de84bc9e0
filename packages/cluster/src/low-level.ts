// SPDX-License-Identifier: Apache-2.0
/**
 * The layer below `ClusterClient`, with the classes of the reference. It does nothing unless it is polled. It is for
 * code that is ported from Java, and for programs with their own duty cycle. Applications begin with `ClusterClient` in
 * the main entry.
 *
 * @packageDocumentation
 */

export { AeronCluster, type AeronClusterState } from './client/aeron-cluster.ts';
export { resolveClusterClientOptions } from './client/config/cluster-client-options.ts';
export { AsyncConnect, type OpenedSession } from './client/connect/async-connect.ts';
export { CONNECT_STEPS, type ConnectStep } from './client/connect/connect-steps.ts';
export type { EgressListener } from './client/egress/egress-listener.ts';
