// SPDX-License-Identifier: Apache-2.0
/**
 * Parses and formats a cluster's member list, which users write like this:
 *
 * 0,host0:9002,host0:9003,host0:9004,host0:9005,host0:9001|1,host1:9102,…
 *
 * @source aeron-cluster/ClusterMember
 */

import { ConfigurationError } from '@aeron/core';
import { withFields } from '@aeron/core/internal';

/** The id and the endpoints of one member. Each endpoint is `host:port`. */
export interface ClusterMember {
  readonly id: number;
  /** The endpoint to which clients send. */
  readonly ingressEndpoint: string;
  /** The endpoint to which other members send. */
  readonly consensusEndpoint: string;
  /** The endpoint to which the leader sends the log. */
  readonly logEndpoint: string;
  /** The endpoint to which the leader replays the entries that this member missed. Port 0 selects a free port. */
  readonly catchupEndpoint: string;
  /** The endpoint at which the archive accepts clients. */
  readonly archiveEndpoint: string;
  /** The control endpoint from which the archive sends responses. Empty if not configured. */
  readonly archiveResponseEndpoint: string;
  /** The control endpoint from which the member sends egress. Empty if not configured. */
  readonly egressResponseEndpoint: string;
}

const MEMBER_FORMAT = 'id,ingress,consensus,log,catchup,archive[,archiveResponse[,egressResponse]]';
const MIN_MEMBER_FIELDS = 6;
const MAX_MEMBER_FIELDS = 8;
const ENDPOINT_PATTERN = /^(\[[0-9a-fA-F:.%]+\]|[^:,|\s]+):(\d{1,5})$/;
/** A member with the address `host:port` also uses this many consecutive UDP ports after `port`. */
export const DERIVED_PORT_COUNT = 5;
const MAX_PORT = 65_535;
const IPV4 = /^((25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(\.(?!$)|$)){4}$/;
const IPV6 = /^\[([0-9a-f]{0,4}:){2,7}[0-9a-f.]{0,15}(%\w+)?\]$/i;
const HOST_NAME = /^\w[\w.-]{0,252}$/;
const WILDCARD_OR_MULTICAST = /^((0|22[4-9]|2[3-5]\d)\.[\d.]+|\[[0:]+\]|\[ff[0-9a-f]{2}:.*)$/i;

/** @throws ConfigurationError that names the member and what is wrong with it. */
export function parseClusterMembers(text: string): readonly ClusterMember[] {
  const members = text
    .split('|')
    .filter((part) => part.trim() !== '')
    .map(parseMember);
  const ids = new Set(members.map(({ id }) => id));
  if (members.length === 0 || ids.size !== members.length) {
    const problem = members.length === 0 ? 'no members' : 'two members with the same id';
    throw new ConfigurationError(withFields`${problem}: clusterMembers=${text}`);
  }
  return Object.freeze(members.sort((a, b) => a.id - b.id));
}

/** The inverse of `parseClusterMembers`. */
export function formatClusterMembers(members: readonly ClusterMember[]): string {
  return members
    .map((member) => {
      const { id, ingressEndpoint, consensusEndpoint, logEndpoint, catchupEndpoint, archiveEndpoint } = member;
      const optional = [member.archiveResponseEndpoint, member.egressResponseEndpoint];
      while (optional.at(-1) === '') {
        optional.pop();
      }
      return [
        id,
        ingressEndpoint,
        consensusEndpoint,
        logEndpoint,
        catchupEndpoint,
        archiveEndpoint,
        ...optional,
      ].join();
    })
    .join('|');
}

/** The endpoints of a member without its id, as in `aeron.cluster.member.endpoints`. */
export function formatEndpoints(member: ClusterMember): string {
  return formatClusterMembers([member]).replace(/^\d+,/, '');
}

/** The inverse of `formatEndpoints`. @throws ConfigurationError. */
export function memberFromEndpoints({
  id,
  endpoints,
}: {
  readonly id: number;
  readonly endpoints: string;
}): ClusterMember {
  return parseMember(`${id},${endpoints}`);
}

/**
 * Builds a member from its id and its address.
 *
 * @param address either `host:port`, in which case the member's endpoints use the next five ports, or the list of all
 * its endpoints.
 * @throws ConfigurationError.
 */
export function memberFromAddress(id: number, address: string): ClusterMember {
  if (address.includes(',')) {
    return memberFromEndpoints({ id, endpoints: address });
  }
  const [, host, port] = ENDPOINT_PATTERN.exec(address) ?? [];
  if (host === undefined || Number(port) + DERIVED_PORT_COUNT > MAX_PORT) {
    throw new ConfigurationError(
      withFields`expected host:port with a port up to ${MAX_PORT - DERIVED_PORT_COUNT}: address=${address}`,
    );
  }
  // The order is ingress, consensus, log, catch-up, archive.
  return memberFromEndpoints({
    id,
    endpoints: [2, 3, 4, 5, 1].map((offset) => `${host}:${Number(port) + offset}`).join(),
  });
}

/** The inverse of `memberFromAddress`. */
export function addressOf(member: ClusterMember): string {
  const endpoints = formatEndpoints(member);
  const [, host, port] = ENDPOINT_PATTERN.exec(member.archiveEndpoint) ?? [];
  const address = `${host}:${Number(port) - 1}`;
  const isInRange = Number(port) >= 1 && Number(port) - 1 + DERIVED_PORT_COUNT <= MAX_PORT;
  return isInRange && formatEndpoints(memberFromAddress(member.id, address)) === endpoints ? address : endpoints;
}

/** The endpoints with a fixed port that this member binds, and that no other member can therefore use. */
export function boundEndpoints(member: ClusterMember): string[] {
  return formatEndpoints(member)
    .split(',')
    .filter((endpoint) => endpoint !== '' && !endpoint.endsWith(':0'));
}

/** Returns why other machines can't send to this endpoint, or undefined if it looks valid. It does no DNS lookup. */
export function endpointProblem(endpoint: string): string | undefined {
  const [, host = '', port = ''] = ENDPOINT_PATTERN.exec(endpoint) ?? [];
  if (!/^[1-9]/.test(port) || Number(port) > MAX_PORT) {
    return `expected host:port with a port from 1 to ${MAX_PORT}`;
  }
  if (!(/^[\d.]+$/.test(host) ? IPV4 : host.startsWith('[') ? IPV6 : HOST_NAME).test(host)) {
    return 'the host is neither an IP address nor a name of up to 253 letters, digits, dots and hyphens';
  }
  return WILDCARD_OR_MULTICAST.test(host)
    ? 'a wildcard or multicast address does not identify a single host'
    : undefined;
}

/** Formats the list by which clients find the leader: `0=host0:9002,1=host1:9102`. */
export function formatIngressEndpoints(members: readonly ClusterMember[]): string {
  return members.map(({ id, ingressEndpoint }) => `${id}=${ingressEndpoint}`).join();
}

function parseMember(text: string): ClusterMember {
  const [id = '', ...endpoints] = text.split(',').map((part) => part.trim());
  const hasValidFieldCount = endpoints.length + 1 >= MIN_MEMBER_FIELDS && endpoints.length + 1 <= MAX_MEMBER_FIELDS;
  const invalidEndpoint = endpoints.find(
    (endpoint, i) => !(ENDPOINT_PATTERN.test(endpoint) || (endpoint === '' && i + 1 >= MIN_MEMBER_FIELDS)),
  );
  if (!/^\d+$/.test(id) || !hasValidFieldCount || invalidEndpoint !== undefined) {
    const problem =
      invalidEndpoint === undefined
        ? `expected ${MEMBER_FORMAT}`
        : `not an endpoint of the form host:port: ${invalidEndpoint}`;
    throw new ConfigurationError(`invalid member in clusterMembers: ${text}: ${problem}`);
  }
  const [ingress = '', consensus = '', log = '', catchup = '', archive = '', archiveResponse = '', egress = ''] =
    endpoints;
  return Object.freeze({
    id: Number(id),
    ingressEndpoint: ingress,
    consensusEndpoint: consensus,
    logEndpoint: log,
    catchupEndpoint: catchup,
    archiveEndpoint: archive,
    archiveResponseEndpoint: archiveResponse,
    egressResponseEndpoint: egress,
  });
}
