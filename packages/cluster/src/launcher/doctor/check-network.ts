// SPDX-License-Identifier: Apache-2.0
/** Checks the endpoints of the members from this machine's point of view. It sends nothing to them. */
import type { Platform, SocketAddress } from '@aeron/core/internal';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import type { MemberAddress } from './check-security.ts';
import type { Finding } from './finding.ts';

const PURPOSES = ['ingress', 'consensus', 'log', 'catchup', 'archive'] as const;
const MAX_PORT = 65_535;

interface Endpoint {
  readonly isOwn: boolean;
  readonly purpose: (typeof PURPOSES)[number];
  readonly memberId: number;
  readonly host: string;
  readonly port: number;
}

type ResolvedEndpoint = Endpoint & SocketAddress;

export interface NetworkFindings {
  readonly findings: readonly Finding[];
  /** The consensus endpoints of the other members, as far as they resolve. */
  readonly others: readonly MemberAddress[];
}

export async function checkNetwork(config: ConsensusModuleConfig, platform: Platform): Promise<NetworkFindings> {
  const endpoints = endpointsOf(config);
  const hosts = new Set(endpoints.map(({ host }) => host));
  const lookups = new Map([...hosts].map((host) => [host, platform.names.lookup(host)]));
  await waitUntil(platform, () => [...lookups.values()].every(({ state }) => state !== 'pending'));
  const resolved = endpoints.flatMap((endpoint) => {
    const addresses = lookups.get(endpoint.host)?.addresses ?? [];
    const address = addresses.find(({ family }) => family === 'IPv4') ?? addresses[0];
    return address === undefined ? [] : [{ ...endpoint, ...address }];
  });
  const local = new Set(platform.datagrams.interfaces().map(({ address }) => address));
  const isLocal = ({ address }: ResolvedEndpoint): boolean => local.has(address) || isLoopback(address);
  const names = [...hosts].map((host) => {
    const isOwn = endpoints.some((each) => each.host === host && each.isOwn);
    const found = resolved.find((each) => each.host === host);
    return found === undefined ? unknownName(host, isOwn) : knownName(found, isOwn && !isLocal(found));
  });
  const isOneMachine = resolved.length === endpoints.length && resolved.every(isLocal);
  const ports = checkPortNumbers(resolved);
  const own = resolved.filter((each) => each.isOwn && isLocal(each));
  const findings = [
    ...names,
    checkLoopback(resolved, isOneMachine),
    ...(ports.length > 0 ? ports : await checkBinding(own, platform)),
  ];
  const others = resolved
    .filter(({ isOwn, purpose, port }) => !isOwn && purpose === 'consensus' && port > 0 && port <= MAX_PORT)
    .map(({ memberId, family, address, port }) => ({ memberId, address: { family, address, port } }));
  return { findings, others };
}

function endpointsOf({ members, clusterMemberId }: ConsensusModuleConfig): Endpoint[] {
  return members.flatMap((member) =>
    PURPOSES.map((purpose) => {
      const text = member[`${purpose}Endpoint`];
      const colon = text.lastIndexOf(':');
      const host = text.slice(0, colon).replace(/^\[|\]$/g, '');
      return {
        isOwn: member.id === clusterMemberId,
        purpose,
        memberId: member.id,
        host,
        port: Number(text.slice(colon + 1)),
      };
    }),
  );
}

function unknownName(host: string, isOwn: boolean): Finding {
  const consequence = isOwn ? "This member can't bind its endpoints." : 'The node starts anyway and keeps trying.';
  return { level: isOwn ? 'error' : 'warning', check: 'names', text: `${host} does not resolve. ${consequence}` };
}

function knownName({ host, address }: ResolvedEndpoint, isMisplaced: boolean): Finding {
  if (address === '0.0.0.0' || address === '::') {
    return {
      level: 'error',
      check: 'names',
      text: `${host} is a wildcard. List an address that the others can send to.`,
    };
  }
  if (isMisplaced) {
    const text = `${host} is ${address}, which is not an address of this machine. Check aeron.cluster.member.id.`;
    return { level: 'error', check: 'names', text };
  }
  return { level: 'ok', check: 'names', text: `${host} is ${address}` };
}

function checkLoopback(endpoints: readonly ResolvedEndpoint[], isOneMachine: boolean): Finding {
  const hosts = [...new Set(endpoints.filter(({ address }) => isLoopback(address)).map(({ host }) => host))].join();
  if (hosts === '') {
    return { level: 'ok', check: 'loopback', text: 'no endpoint is on loopback' };
  }
  return isOneMachine
    ? {
        level: 'warning',
        check: 'loopback',
        text: `${hosts} is loopback. Only this machine or container can reach the cluster.`,
      }
    : {
        level: 'error',
        check: 'loopback',
        text: `${hosts} is loopback, but other members are elsewhere. Check the list of members and /etc/hosts.`,
      };
}

function checkPortNumbers(endpoints: readonly ResolvedEndpoint[]): Finding[] {
  return endpoints.flatMap((endpoint): Finding[] => {
    const { address, port, purpose } = endpoint;
    if (port > MAX_PORT || (port === 0 && purpose !== 'catchup')) {
      return [{ level: 'error', check: 'ports', text: `${describe(endpoint)} needs a port from 1 to ${MAX_PORT}` }];
    }
    const first = endpoints.find((other) => other.address === address && other.port === port) ?? endpoint;
    return port === 0 || first === endpoint
      ? []
      : [{ level: 'error', check: 'ports', text: `${describe(endpoint)} is also ${describe(first)}` }];
  });
}

async function checkBinding(endpoints: readonly ResolvedEndpoint[], platform: Platform): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const endpoint of endpoints) {
    const { address, family, port } = endpoint;
    const socket = platform.datagrams.open({ bind: { address, family, port } });
    await waitUntil(platform, () => socket.state !== 'opening');
    if (socket.error !== undefined) {
      const text = `${describe(endpoint)} can't be bound: ${socket.error.message}. Does the node run already?`;
      findings.push({ level: 'error', check: 'ports', text });
    }
    socket.close();
  }
  return findings.length > 0 || endpoints.length === 0
    ? findings
    : [{ level: 'ok', check: 'ports', text: `UDP ports ${endpoints.map(({ port }) => port).join()} are free` }];
}

function describe({ purpose, memberId, host, port }: Endpoint): string {
  return `the ${purpose} endpoint of member ${memberId} (${host}:${port})`;
}

function isLoopback(address: string): boolean {
  return address.startsWith('127.') || address === '::1';
}

async function waitUntil({ scheduler }: Platform, condition: () => boolean): Promise<void> {
  while (!condition()) {
    await new Promise<void>((resolve) => scheduler.after(1, resolve, true));
  }
}
