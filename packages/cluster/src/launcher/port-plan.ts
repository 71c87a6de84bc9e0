// SPDX-License-Identifier: Apache-2.0
/**
 * The ports of the members of a cluster, so that nobody has to choose them: base + 100 × member id + offset.
 *
 * @source aeron-samples/ClusterConfig
 */
import type { ClusterMember } from '../config/cluster-members.ts';

export const DEFAULT_BASE_PORT = 9000;

const PORTS_PER_MEMBER = 100;

/** Offsets of a member's ports from its first port. */
const PORT_OFFSETS = {
  archiveEndpoint: 1,
  ingressEndpoint: 2,
  consensusEndpoint: 3,
  logEndpoint: 4,
  catchupEndpoint: 5,
} as const;

/** @param hosts name or address of each member, by its id. They may be the same. */
export function planMembers(hosts: readonly string[], basePort = DEFAULT_BASE_PORT): readonly ClusterMember[] {
  return hosts.map((host, id) => {
    const endpoint = (name: keyof typeof PORT_OFFSETS): string =>
      `${host}:${basePort + PORTS_PER_MEMBER * id + PORT_OFFSETS[name]}`;
    return {
      id,
      ingressEndpoint: endpoint('ingressEndpoint'),
      consensusEndpoint: endpoint('consensusEndpoint'),
      logEndpoint: endpoint('logEndpoint'),
      catchupEndpoint: endpoint('catchupEndpoint'),
      archiveEndpoint: endpoint('archiveEndpoint'),
      archiveResponseEndpoint: '',
      egressResponseEndpoint: '',
    };
  });
}
