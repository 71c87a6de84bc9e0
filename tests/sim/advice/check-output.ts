// SPDX-License-Identifier: Apache-2.0
/**
 * Evaluates what members and clients have printed in a random run, against the faults of that run. See
 * docs/internals/testing.md#testing-advice.
 */
import { FIXES } from '@aeron/cluster/consensus/start-rejections';
import type { AeronErrorCode } from '@aeron/core';
import { type Claim, claimsOf } from './parse-trace.ts';

type Conditions = Readonly<Partial<Record<AeronErrorCode | 'NONE', (claim: Claim) => boolean>>>;

const LOSSY_FIXES = ['FORCE', 'RESTORE', 'LIST_MEMBERS', 'SALVAGE', 'BOOTSTRAP'] as const;

const isLost = (claim: Claim): boolean => claim.has(['loss']);
const isKeyMissing = (claim: Claim): boolean => claim.has(['keys']);
/** For a code that reports a symptom, and states no cause. */
const hasAnyFault = (claim: Claim): boolean => claim.hasAnyFault;

/** Whether something keeps the messages of a host from the member that makes the claim. */
function isSilent(claim: Claim, host: string): boolean {
  return claim.has(['down', 'slow', 'network', 'keys'], host) || claim.has(['slow', 'network', 'keys'], claim.host);
}

/** These claims lead an operator to change data or keys. Load, attackers and settings never make them true. */
const SEVERE: Conditions = {
  MAJORITY_LOST: (claim) => isLost(claim) && claim.namesOnly('lostIds=', (host) => claim.has(['corruption'], host)),
  NO_INTACT_COPY: isLost,
  RESTORE_MISMATCH: isLost,
  SECURITY_KEY_MISMATCH: isKeyMissing,
  SECURITY_UNKNOWN_KEY: isKeyMissing,
};

const ALL: Conditions = {
  ...SEVERE,
  WAITING_FOR_MEMBERS: (claim) => claim.namesOnly('memberIds=', (host) => isSilent(claim, host)),
  WAITING_FOR_RESTORE: (claim) => claim.namesOnly('(?:unreachable|member)Ids=', (host) => isSilent(claim, host)),
  // Followers talk only to their leader, so one broken link can make all of them unreachable.
  QUORUM_UNREACHABLE: (claim) =>
    claim.namesOnly('unreachableIds=', (host) => isSilent(claim, host)) ||
    (claim.text.includes('may follow a leader') && claim.has(['network', 'keys', 'slow'])),
  NO_LEADER: (claim) =>
    !claim.text.includes('unreachableIds=')
      ? claim.hasAnyFault
      : claim.namesOnly('unreachableIds=', (host) => isSilent(claim, host)),
  LARGE_DATAGRAMS_DROPPED: (claim) => claim.has(['network']) && claim.text.includes('Heavy packet loss'),
  // The possible causes that the message lists must include a true one.
  SECURITY_NO_RESPONSE: (claim) =>
    (claim.has(['down']) && /not running|be down/.test(claim.text)) ||
    (claim.has(['slow']) && /slow/.test(claim.text)) ||
    (claim.has(['network']) && /network/.test(claim.text)) ||
    (claim.has(['keys']) && /peers file/.test(claim.text)),
  SECURITY_REJECTED: isKeyMissing,
  ARCHIVE: (claim) => (claim.text.includes('corrupt') ? claim.has(['corruption'], claim.host) : claim.hasAnyFault),
  REPAIR_NEEDED: (claim) => claim.has(['corruption'], claim.host),
  DATA_DISCARDED: (claim) => claim.has(['corruption', 'space'], claim.host),
  CLUSTER_CLOCK: (claim) =>
    claim.namesOnly(
      'of member ',
      (host) =>
        claim.has(['clock'], host) ||
        (claim.text.includes('messages are delayed in the network') && isSilent(claim, host)),
    ),
  STORAGE_SPACE: (claim) => claim.has(['space']),
  SERVICE_STALLED: (claim) => claim.has(['slow'], claim.host),
  ARCHIVE_STALLED: (claim) => claim.has(['slow'], claim.host),
  SERVICE_LAGGING: (claim) => claim.has(['slow', 'down'], claim.host),
  LOG_STALLED: (claim) => (claim.text.includes('its archive') ? claim.has(['slow'], claim.host) : claim.hasAnyFault),
  MEMBER_FAILING: (claim) => claim.has(['bug'], claim.host),
  NONE: (claim) => claim.has(['bug'], claim.host),
  MEMBER_UNREACHABLE: (claim) => claim.namesOnly('peerId=', (host) => isSilent(claim, host)) || claim.has(['bug']),
  FILE_CORRUPT: (claim) => claim.has(['corruption'], claim.host),
  PREVIOUS_RUN_ERRORS: (claim) => claim.has(['down', 'corruption'], claim.host),
  LONG_PAUSE: (claim) => claim.has(['slow'], claim.host),
  CLUSTER_ELECTION: hasAnyFault,
  COPY_FAILED: hasAnyFault,
  QUORUM_LAGGING: hasAnyFault,
  SUBSCRIBER_BLOCKING: hasAnyFault,
  TIMEOUT: hasAnyFault,
};

/**
 * @param scope `all` evaluates each claim, and rejects a code without a condition. It needs a trace that has each
 * fault.
 * @returns a line for each false claim, and for each advice that discards data although waiting would be enough.
 */
export function outcomesOf(trace: readonly string[], scope: 'all' | 'grave'): string[] {
  return claimsOf(trace).flatMap((claim) => {
    const { atMs, code, host, text } = claim;
    const condition = (scope === 'all' ? ALL : SEVERE)[code as AeronErrorCode];
    const details = `code=${code} host=${host} atMs=${Math.round(atMs)}: ${text}`;
    if (!isLost(claim) && LOSSY_FIXES.some((fix) => text.includes(FIXES[fix]))) {
      return `harmful advice: ${details}`;
    }
    if (condition === undefined) {
      return scope === 'all' ? `no condition: ${details}` : [];
    }
    return condition(claim) ? [] : `false claim: ${details}`;
  });
}

/** @throws if there is an assessment. */
export function expectNoAssessment(outcomes: readonly string[]): void {
  if (outcomes.length > 0) {
    throw new Error(`the product has misled its operator:\n${outcomes.join('\n')}`);
  }
}
