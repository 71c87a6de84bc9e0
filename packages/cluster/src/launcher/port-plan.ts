// SPDX-License-Identifier: Apache-2.0
/**
 * The ports of the members of a cluster, so that the user need not choose them: base + 100 × member id + offset.
 *
 * @source aeron-samples/ClusterConfig
 */

import { ConfigurationError } from '@aeron/core';
import { withFields } from '@aeron/core/internal';
import {
  boundEndpoints,
  type ClusterMember,
  DERIVED_PORT_COUNT,
  memberFromAddress,
} from '../config/cluster-members.ts';

export const DEFAULT_BASE_PORT = 9000;

const PORTS_PER_MEMBER = 100;

/** Assigns ports to the members. @param hosts each member's host, by id. Hosts may repeat. */
export function planMembers(hosts: readonly string[], basePort = DEFAULT_BASE_PORT): readonly ClusterMember[] {
  return hosts.map((host, id) => memberFromAddress(id, `${host}:${basePort + PORTS_PER_MEMBER * id}`));
}

// The default member address of a typed service.

export const DEFAULT_ADDRESS = `localhost:${DEFAULT_BASE_PORT}`;

/** Whether `peer` is one `host:port` address instead of an endpoint list. That address is also its reply endpoint. */
export function isSingleAddress(peer: string): boolean {
  return !String(peer).includes(',');
}

/** Builds a client's `replyEndpoints` setting. Undefined if no member has a reply endpoint. */
export function replyEndpointsOf(addresses: readonly string[]): string | undefined {
  return addresses.flatMap((peer, id) => (isSingleAddress(peer) ? [`${id}=${peer}`] : [])).join() || undefined;
}

/**
 * Builds the members of a cluster from their addresses.
 *
 * @param addresses `host:port` of each member, indexed by member id. A member uses that port and the five above it.
 * @throws ConfigurationError.
 */
export function parseMemberAddresses(addresses: readonly string[]): ClusterMember[] {
  if (!Array.isArray(addresses) || addresses.length === 0) {
    throw new ConfigurationError(
      withFields`members must be an array with the address of each member: members=${addresses}`,
    );
  }
  const members = addresses.map((peer, id) => memberFromAddress(id, String(peer)));
  const endpoints = [...members.flatMap(boundEndpoints), ...addresses.filter(isSingleAddress)];
  if (new Set(endpoints).size < endpoints.length) {
    throw new ConfigurationError(
      withFields`member ports overlap: each member needs its own port and the ${DERIVED_PORT_COUNT} ports above it: members=${addresses.join()}`,
    );
  }
  return members;
}
