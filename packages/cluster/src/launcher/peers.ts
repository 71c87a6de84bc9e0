// SPDX-License-Identifier: Apache-2.0
/** The members of a typed service, from one address each. */
import { ConfigurationError } from '@aeron/core';
import type { ClusterMember } from '../config/cluster-members.ts';
import { DEFAULT_BASE_PORT, planMembers } from './port-plan.ts';

export const DEFAULT_ADDRESS = `localhost:${DEFAULT_BASE_PORT}`;
const ADDRESS = /^(\[[0-9a-fA-F:.]+\]|[^:,|\s]+):(\d{1,5})$/;
const PORT_COUNT = 5;
const MAX_PORT = 65_535;

/**
 * @param peers `host:port` of each member, by its id. It uses the five ports above that one.
 * @throws ConfigurationError.
 */
export function membersOf(peers: readonly string[]): ClusterMember[] {
  if (!Array.isArray(peers) || peers.length === 0) {
    throw new ConfigurationError(`peers must be an array with the address of each member: peers=${peers}`);
  }
  const addresses = peers.map((peer) => {
    const [, host, port] = ADDRESS.exec(peer) ?? [];
    if (host === undefined || Number(port) + PORT_COUNT > MAX_PORT) {
      throw new ConfigurationError(`expected host:port with a port up to ${MAX_PORT - PORT_COUNT}: address=${peer}`);
    }
    return { host, port: Number(port) };
  });
  return addresses.map(({ host, port }, id) => {
    if (addresses.slice(0, id).some((other) => other.host === host && Math.abs(other.port - port) < PORT_COUNT)) {
      throw new ConfigurationError(`each member needs the ${PORT_COUNT} ports above its own: peers=${peers.join()}`);
    }
    return { ...(planMembers([host], port)[0] as ClusterMember), id };
  });
}
