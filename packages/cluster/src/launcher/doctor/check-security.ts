// SPDX-License-Identifier: Apache-2.0
/** Checks the keys of a node, and tries a handshake with each other member. */
import { ChannelUri, cncFilePath, mapCncFile } from '@aeron/codecs/internal';
import { isAeronError, type Platform, readErrorLog, type SocketAddress } from '@aeron/core/internal';
import { type DriverConfig, inspectKeys, type KeyInspection } from '@aeron/driver/internal';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import type { Finding } from './finding.ts';

const MEMBER_CHANNELS = [
  'consensusChannel',
  'logChannel',
  'followerCatchupChannel',
  'replicationChannel',
  'leaderArchiveControlChannel',
] as const;
const LOGGED_MAX = 5;
const RECENT_MS = 600_000;

export interface MemberAddress {
  readonly memberId: number;
  readonly address: SocketAddress;
}

/** @param others the consensus endpoints of the other members. */
export async function checkSecurity(
  { config, driver }: { readonly config: ConsensusModuleConfig; readonly driver: DriverConfig },
  others: readonly MemberAddress[],
  platform: Platform,
): Promise<Finding[]> {
  const logged = loggedProblems(driver, platform);
  try {
    const keys = inspectKeys(driver, platform);
    if (keys === undefined) {
      return [found('ok', 'this node has no keys: its UDP traffic is neither encrypted nor authenticated'), ...logged];
    }
    const answers = await Promise.all(others.map((other) => tryHandshake(keys, other)));
    return [checkKeys(keys, config), ...checkChannels(config), ...answers, ...logged];
  } catch (error) {
    if (!isAeronError(error, 'CONFIGURATION')) {
      throw error;
    }
    return [found('error', error.message)];
  }
}

function checkKeys(
  { fingerprint, role, memberCount, clientCount }: KeyInspection,
  config: ConsensusModuleConfig,
): Finding {
  if (role !== 'member' && config.members.length > 1) {
    const text = `the peers file does not list the key of this node (${fingerprint}) as a member. The files of the other members must.`;
    return found('warning', text);
  }
  return memberCount < config.members.length && config.members.length > 1
    ? found('warning', `the peers file has keys for ${memberCount} of ${config.members.length} members`)
    : found('ok', `this node has the key ${fingerprint}. It trusts members=${memberCount} clients=${clientCount}`);
}

function checkChannels(config: ConsensusModuleConfig): Finding[] {
  return MEMBER_CHANNELS.flatMap((name) => {
    const security = ChannelUri.parse(config[name]).get('security', 'members');
    return security === 'members'
      ? []
      : [found('warning', `${name} has security=${security}. Non-members can use it.`)];
  });
}

async function tryHandshake(keys: KeyInspection, { memberId, address }: MemberAddress): Promise<Finding> {
  const peer = await keys.keyAt(address);
  return peer === undefined
    ? found(
        'warning',
        `member ${memberId} does not answer a handshake. It does not run, it has no keys, or one of the two peers files ` +
          'lacks the key of the other member. Run config doctor there.',
      )
    : found('ok', `member ${memberId} answers with the key ${peer}, and trusts this node`);
}

/** A driver can't tell a stranger why it is refused. It writes that to its own error log. */
function loggedProblems({ aeronDirectoryName }: DriverConfig, platform: Platform): Finding[] {
  const findings: Finding[] = [];
  try {
    const cnc = mapCncFile(platform, cncFilePath(aeronDirectoryName), { access: 'read-only' });
    readErrorLog(cnc.errorLog, (_count, _firstMs, lastMs, text) => {
      const ageMs = platform.clock.epochMs() - lastMs;
      const problem = /\[SECURITY\]: (?:WARN - )?(.*)/.exec(text)?.[1];
      if (problem !== undefined && ageMs < RECENT_MS) {
        findings.push(found('warning', `${Math.round(ageMs / 1000)} s ago the driver has logged: ${problem}`));
      }
    });
    cnc.close();
  } catch (error) {
    // No driver has run in the directory, or its files can't be read. The other checks do not need them.
    if (!isAeronError(error)) {
      throw error;
    }
  }
  return findings.slice(-LOGGED_MAX);
}

function found(level: Finding['level'], text: string): Finding {
  return { level, check: 'security', text };
}
