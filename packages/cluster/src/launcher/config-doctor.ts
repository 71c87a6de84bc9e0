// SPDX-License-Identifier: Apache-2.0
/** `aeron-cluster config doctor`: finds errors in the settings of a node before it starts. It changes nothing. */

import { ChannelUri, checkListening, cncFilePath, mapCncFile } from '@aeron/codecs/internal';
import {
  distinctErrors,
  isAeronError,
  type Platform,
  PORT_MAX,
  parseSize,
  plainText,
  type SocketAddress,
} from '@aeron/core/internal';
import {
  cncFileLength,
  type DriverConfig,
  inspectKeys,
  type KeyInspection,
  resolveDriverConfig,
} from '@aeron/driver/internal';
import { AddressCheck, memberEndpoints, portFindings } from '../config/address-check.ts';
import { checkLoopback, checkNames, describeEndpoint, type ResolvedEndpoint } from '../config/address-findings.ts';
import { type ConsensusModuleConfig, resolveConsensusModuleConfig } from '../config/consensus-module-config.ts';
import { listeningChannels } from '../config/listening-channels.ts';

type Values = Readonly<Record<string, string | undefined>>;

export async function checkConfig(
  sources: { readonly properties: Values; readonly environment: Values },
  platform: Platform,
): Promise<Finding[]> {
  try {
    const config = resolveConsensusModuleConfig(sources, platform);
    const driver = resolveDriverConfig(sources, platform);
    const { findings, others } = await checkNetwork(config, platform);
    return [
      checkMemberCount(config),
      ...findings,
      ...(await checkSecurity({ config, driver }, others, platform)),
      checkSharedMemory(config, driver, platform),
    ];
  } catch (error) {
    if (!isAeronError(error)) {
      throw error;
    }
    return [{ level: 'error', check: 'settings', text: error.message }];
  }
}

export function formatFinding({ level, check, text }: Finding): string {
  return `${level.padEnd('warning'.length)} ${check}: ${text}`;
}

function checkMemberCount({ members: { length }, clusterMemberId, join }: ConsensusModuleConfig): Finding {
  if (join.length > 0) {
    return { level: 'ok', check: 'settings', text: `this member joins the cluster at ${join}` };
  }
  return length % 2 === 0
    ? {
        level: 'warning',
        check: 'settings',
        text: `${length} members tolerate no more failures than ${length - 1} members would. Use an odd number of members`,
      }
    : { level: 'ok', check: 'settings', text: `this is member ${clusterMemberId} of ${length}` };
}

// Checks the endpoints of the members from this machine's point of view. It sends nothing to them.

export interface NetworkFindings {
  readonly findings: readonly Finding[];
  /** The resolved consensus endpoints of the other members. */
  readonly others: readonly MemberAddress[];
}

async function checkNetwork(config: ConsensusModuleConfig, platform: Platform): Promise<NetworkFindings> {
  const check = new AddressCheck(memberEndpoints(config), platform);
  await waitUntil(platform, () => !check.isPending);
  const view = check.view();
  const ports = portFindings(view);
  const ownEndpoints = view.resolved.filter((each) => each.isOwn && view.isLocal(each));
  const findings = [
    ...checkNames(view),
    checkLoopback(view),
    ...(ports.length > 0 ? ports : await checkPortsAreFree(ownEndpoints, platform)),
  ].map((finding) => ({ ...finding, text: plainText(finding.text) }));
  const others = view.resolved.flatMap(({ isOwn, purpose, memberId, family, address, port }) =>
    !isOwn && purpose === 'consensus' && memberId !== undefined && port > 0 && port <= PORT_MAX
      ? [{ memberId, address: { family, address, port } }]
      : [],
  );
  return { findings, others };
}

async function checkPortsAreFree(endpoints: readonly ResolvedEndpoint[], platform: Platform): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const endpoint of endpoints) {
    const { address, family, port } = endpoint;
    const socket = platform.datagrams.open({ bind: { address, family, port } });
    await waitUntil(platform, () => socket.state !== 'opening');
    if (socket.error !== undefined) {
      const text = `${describeEndpoint(endpoint)} cannot be bound: ${socket.error.message}. Is the node already running?`;
      findings.push({ level: 'error', check: 'ports', text });
    }
    socket.close();
  }
  return findings.length > 0 || endpoints.length === 0
    ? findings
    : [{ level: 'ok', check: 'ports', text: `UDP ports ${endpoints.map(({ port }) => port).join()} are free` }];
}

async function waitUntil({ scheduler }: Platform, condition: () => boolean): Promise<void> {
  while (!condition()) {
    await new Promise<void>((resolve) => scheduler.after(1, resolve, true));
  }
}

// Checks the keys of a node, and tries a handshake with each other member.

const MEMBER_CHANNELS = [
  'consensusChannel',
  'logChannel',
  'followerCatchupChannel',
  'replicationChannel',
  'leaderArchiveControlChannel',
] as const;
const MAX_LOGGED_PROBLEMS = 5;
const MAX_PROBLEM_AGE_MS = 600_000;

export interface MemberAddress {
  readonly memberId: number;
  readonly address: SocketAddress;
}

async function checkSecurity(
  { config, driver }: { readonly config: ConsensusModuleConfig; readonly driver: DriverConfig },
  others: readonly MemberAddress[],
  platform: Platform,
): Promise<Finding[]> {
  const loggedFindings = loggedProblems(driver, platform);
  try {
    const keys = inspectKeys(driver, platform);
    const { trustNetwork } = config;
    checkListening('a cluster member', listeningChannels(config), { hasKeys: keys !== undefined, trustNetwork });
    if (keys === undefined) {
      return [
        finding('ok', 'this node has no keys: its UDP traffic is neither encrypted nor authenticated'),
        ...loggedFindings,
      ];
    }
    const responses = await Promise.all(others.map((other) => tryHandshake(keys, other)));
    return [checkKeys(keys, config), ...checkChannels(config), ...responses, ...loggedFindings];
  } catch (error) {
    if (!isAeronError(error, 'CONFIGURATION')) {
      throw error;
    }
    return [finding('error', error.message)];
  }
}

function checkKeys(
  { fingerprint, role, memberCount, replicaCount, clientCount }: KeyInspection,
  config: ConsensusModuleConfig,
): Finding {
  if (role !== 'member' && !(role === 'replica' && config.isStandby) && config.members.length > 1) {
    const text = `this node's own peers file does not list this node's key (${fingerprint}) as a member. Check that the peers file on every other member lists that key as a member.`;
    return finding('warning', text);
  }
  return memberCount < config.members.length && config.members.length > 1
    ? finding('warning', `this node's peers file has keys for ${memberCount} of ${config.members.length} members`)
    : finding(
        'ok',
        `this node has the key ${fingerprint}. It trusts members=${memberCount} replicas=${replicaCount} clients=${clientCount}`,
      );
}

function checkChannels(config: ConsensusModuleConfig): Finding[] {
  return MEMBER_CHANNELS.flatMap((name) => {
    const security = ChannelUri.parse(config[name]).get('security', 'members');
    return security === 'members'
      ? []
      : [finding('warning', `${name} has security=${security}. Hosts that are not members can use this channel.`)];
  });
}

async function tryHandshake(keys: KeyInspection, { memberId, address }: MemberAddress): Promise<Finding> {
  const peer = await keys.keyAt(address);
  return peer === undefined
    ? finding(
        'warning',
        `member ${memberId} did not respond to a handshake. Either that member is not running or has no keys, or the peers file here or on that member ` +
          "is missing the other side's key. Run config doctor on that member.",
      )
    : finding('ok', `member ${memberId} responded with key ${peer}, and trusts this node`);
}

/** Collects recent security problems from the driver's error log, the only place that says why a peer was rejected. */
function loggedProblems({ aeronDirectoryName }: DriverConfig, platform: Platform): Finding[] {
  const findings: Finding[] = [];
  try {
    const cnc = mapCncFile(platform, cncFilePath(aeronDirectoryName), { access: 'read-only' });
    for (const { lastObservationMs, text } of distinctErrors(cnc.errorLog)) {
      const ageMs = platform.clock.epochMs() - lastObservationMs;
      const problem = /\[SECURITY\w*\]: (?:WARN - )?(.*)/.exec(text)?.[1];
      if (problem !== undefined && ageMs < MAX_PROBLEM_AGE_MS) {
        findings.push(finding('warning', `${Math.round(ageMs / 1000)} s ago the driver logged: ${problem}`));
      }
    }
    cnc.close();
  } catch (error) {
    // No driver has run in the directory, or its files can't be read. The other checks do not need them.
    if (!isAeronError(error)) {
      throw error;
    }
  }
  return findings.slice(-MAX_LOGGED_PROBLEMS);
}

function finding(level: Finding['level'], text: string): Finding {
  return { level, check: 'security', text };
}

// Estimates the shared memory of a node, and compares it with what is free.

const MIB = 2 ** 20;
const TERMS_PER_STREAM = 3;

function checkSharedMemory(config: ConsensusModuleConfig, driver: DriverConfig, { files, host }: Platform): Finding {
  const freeBytes = files.usableSpace(driver.aeronDirectoryName);
  const limit = files.memoryLimit(driver.aeronDirectoryName);
  const lengthOf = (channel: string): number => logBufferLength(channel, driver);
  const peerCount = config.members.length - 1;
  const archiveClientCount = config.serviceCount + 1;
  const controlBytes =
    peerCount * lengthOf(config.consensusChannel) +
    lengthOf(config.controlChannel) +
    archiveClientCount * lengthOf(config.archiveControlChannel);
  const needed = cncFileLength(driver) + lengthOf(config.logChannel) + 2 * controlBytes;
  // Peak usage also includes temporary streams. An election adds the lingering old log, the member's replay of its own
  // log, and the leader's replay to each follower. A snapshot adds streams to write it and to read it back.
  const peak =
    needed + (2 + peerCount) * lengthOf(config.logChannel) + 2 * archiveClientCount * lengthOf(config.snapshotChannel);
  const lengths = {
    ...(limit && { memoryLimit: limit.limitBytes }),
    free: freeBytes,
    needed,
    peak,
    perClient: 2 * lengthOf(config.ingressChannel),
  };
  const sizes = Object.entries(lengths).map(([name, length]) => `${name}=${Math.ceil(length / MIB)}m`);
  const details = `${sizes.join(' ')} directory=${driver.aeronDirectoryName}`;
  // If log buffers are sparse and their pages can be freed, the driver can fit its memory use to what is available.
  const canShrink = driver.termBufferSparseFile && host.canFreePages;
  const minBytes = cncFileLength(driver) + 2 * controlBytes;
  if (freeBytes >= (canShrink ? minBytes : peak)) {
    return { level: 'ok', check: 'shared memory', text: details };
  }
  const isLimitLower = limit !== undefined && limit.freeBytes <= freeBytes;
  const advice = `Raise ${isLimitLower ? 'the memory limit' : 'shm_size'}, or reduce the term length in aeron.cluster.log.channel and aeron.ipc.term.buffer.length.`;
  return freeBytes < needed
    ? {
        level: 'error',
        check: 'shared memory',
        text: `insufficient to run the node: ${details}. ${advice}`,
      }
    : {
        level: 'warning',
        check: 'shared memory',
        text: `elections and snapshots may run out of shared memory: ${details}. ${advice}`,
      };
}

function logBufferLength(channel: string, driver: DriverConfig): number {
  const uri = ChannelUri.parse(channel);
  const termLength = parseSize(uri.get('term-length') ?? '');
  const defaultLength = uri.isIpc ? driver.ipcTermBufferLength : driver.publicationTermBufferLength;
  return TERMS_PER_STREAM * (termLength ?? defaultLength) + driver.filePageSize;
}

/** One result of `config doctor`. With an error, the node can't work. With a warning, it may still work. */
export interface Finding {
  readonly level: 'ok' | 'warning' | 'error';
  readonly check: 'settings' | 'names' | 'loopback' | 'ports' | 'security' | 'shared memory';
  /** The finding, and what to do about it. */
  readonly text: string;
}
