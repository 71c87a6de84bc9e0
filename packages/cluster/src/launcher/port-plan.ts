// SPDX-License-Identifier: Apache-2.0
/**
 * The ports of the members of a cluster, so that nobody has to choose them: base + 100 × member id + offset.
 *
 * @source aeron-samples/ClusterConfig
 */
import { type ClusterMember, memberAt } from '../config/cluster-members.ts';

export const DEFAULT_BASE_PORT = 9000;

const PORTS_PER_MEMBER = 100;

/** @param hosts name or address of each member, by its id. They may be the same. */
export function planMembers(hosts: readonly string[], basePort = DEFAULT_BASE_PORT): readonly ClusterMember[] {
  return hosts.map((host, id) => memberAt(id, `${host}:${basePort + PORTS_PER_MEMBER * id}`));
}
