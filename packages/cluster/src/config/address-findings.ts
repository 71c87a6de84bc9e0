// SPDX-License-Identifier: Apache-2.0
/** Checks of a cluster's addresses, which `config doctor` and each startup run. The functions do no I/O. */
import { isLoopback, type MessageText, PORT_MAX, type SocketAddress, withFields } from '@aeron/core/internal';
import type { ClusterMember } from './cluster-members.ts';

const ENDPOINT_PURPOSES = ['ingress', 'consensus', 'log', 'catchup', 'archive'] as const;

export interface Endpoint {
  readonly isOwn: boolean;
  readonly purpose: (typeof ENDPOINT_PURPOSES)[number];
  /** Undefined for a backup, and for a member known only by its address. */
  readonly memberId: number | undefined;
  readonly host: string;
  readonly port: number;
}

export type ResolvedEndpoint = Endpoint & SocketAddress;

/** The endpoints, with the results of resolving them on this machine. */
export interface AddressView {
  readonly endpoints: readonly Endpoint[];
  readonly resolved: readonly ResolvedEndpoint[];
  readonly isLocal: (endpoint: ResolvedEndpoint) => boolean;
}

export interface AddressFinding {
  readonly level: 'ok' | 'warning' | 'error';
  readonly check: 'names' | 'loopback' | 'ports';
  readonly text: MessageText;
}

export function endpointsOf(members: readonly ClusterMember[], ownId: number): Endpoint[] {
  return members.flatMap((member) =>
    ENDPOINT_PURPOSES.map((purpose) =>
      parseEndpoint(member[`${purpose}Endpoint`], purpose, member.id === ownId, member.id),
    ),
  );
}

/** Parses an endpoint of the form `host:port`. */
export function parseEndpoint(text: string, purpose: Endpoint['purpose'], isOwn: boolean, memberId?: number): Endpoint {
  const colon = text.lastIndexOf(':');
  const host = text.slice(0, colon).replace(/^\[|\]$/g, '');
  return { isOwn, purpose, memberId, host, port: Number(text.slice(colon + 1)) };
}

/** Checks name resolution, and returns one finding per host. */
export function checkNames({ endpoints, resolved, isLocal }: AddressView): AddressFinding[] {
  return [...new Set(endpoints.map(({ host }) => host))].map((host) => {
    const isOwn = endpoints.some((each) => each.host === host && each.isOwn);
    const found = resolved.find((each) => each.host === host);
    return found === undefined
      ? unresolvedNameFinding(host, isOwn)
      : checkResolvedName(found, isOwn && !isLocal(found));
  });
}

function unresolvedNameFinding(host: string, isOwn: boolean): AddressFinding {
  const consequence = isOwn ? 'This member cannot bind its endpoints.' : 'The node starts anyway and keeps retrying.';
  return { level: isOwn ? 'error' : 'warning', check: 'names', text: `${host} does not resolve. ${consequence}` };
}

function checkResolvedName({ host, address, memberId }: ResolvedEndpoint, isOwnButNotLocal: boolean): AddressFinding {
  if (isWildcard(address)) {
    const text = `${host} is a wildcard address. List an address that the other members can send to.`;
    return { level: 'error', check: 'names', text };
  }
  if (isOwnButNotLocal) {
    const setting = memberId === undefined ? 'aeron.cluster.backup.catchup.endpoint' : 'aeron.cluster.member.id';
    const text = `${host} is ${address}, which is not an address of this machine. Check ${setting}.`;
    return { level: 'error', check: 'names', text };
  }
  return { level: 'ok', check: 'names', text: `${host} is ${address}` };
}

export function isWildcard(address: string): boolean {
  return address === '0.0.0.0' || address === '::';
}

/** Checks for loopback endpoints in a multi-machine cluster. An unresolved name counts as another machine. */
export function checkLoopback({ endpoints, resolved, isLocal }: AddressView): AddressFinding {
  const loopbacks = resolved.filter(({ address }) => isLoopback(address));
  const hosts = [...new Set(loopbacks.map(({ host }) => host))].join();
  if (hosts === '') {
    return { level: 'ok', check: 'loopback', text: 'no endpoint is on loopback' };
  }
  if (resolved.length === endpoints.length && resolved.every(isLocal)) {
    const text = `${hosts} is loopback. Only this machine or container can reach the cluster.`;
    return { level: 'warning', check: 'loopback', text };
  }
  const details = withFields`host=${hosts} address=${[...new Set(loopbacks.map(({ address }) => address))].join()}`;
  const advice = loopbacks.every(({ host }) => isLoopback(host))
    ? 'Use a name or an address that the other machines can reach.'
    : "In this machine's /etc/hosts, map the name to the address that the other machines use.";
  const text = withFields`${hosts} is loopback, but other members are on other machines, which cannot reach a loopback address: ${details}. ${advice}`;
  return { level: 'error', check: 'loopback', text };
}

export function checkPortNumbers(endpoints: readonly ResolvedEndpoint[]): AddressFinding[] {
  return endpoints.flatMap((endpoint): AddressFinding[] => {
    const { address, port, purpose } = endpoint;
    if (port > PORT_MAX || (port === 0 && purpose !== 'catchup')) {
      const text = `${describeEndpoint(endpoint)} needs a port from 1 to ${PORT_MAX}`;
      return [{ level: 'error', check: 'ports', text }];
    }
    const first = endpoints.find((other) => other.address === address && other.port === port) ?? endpoint;
    return port === 0 || first === endpoint
      ? []
      : [
          {
            level: 'error',
            check: 'ports',
            text: `${describeEndpoint(endpoint)} conflicts with ${describeEndpoint(first)}`,
          },
        ];
  });
}

export function describeEndpoint({ purpose, memberId, host, port }: Endpoint): string {
  return `the ${purpose} endpoint of member ${memberId} (${host}:${port})`;
}
