// SPDX-License-Identifier: Apache-2.0
/**
 * The settings that decide which clients a member admits, and what those clients may do. All members need the same
 * values. See docs/internals/consensus.md#messages-between-members.
 */
import { joinMessages, type MessageText, withFields } from '@aeron/core/internal';

const AUTHENTICATORS = ['none', 'custom'] as const;
const AUTHORISATIONS = ['ALLOW_BACKUP_AND_STANDBY', 'ALLOW_ALL', 'DENY_ALL', 'custom'] as const;

interface PolicySetting {
  readonly what: string;
  readonly property: string;
  /** The display name of each numeric value, indexed by that value. */
  readonly names?: readonly string[];
}

/**
 * The settings that members compare. Messages between members carry each setting as an int32, in this order. A custom
 * authenticator or authorisation service can't be compared, so members compare only whether one is set.
 */
export const POLICY_SETTINGS = {
  authenticator: { what: 'authenticator', property: 'aeron.cluster.authenticator.supplier', names: AUTHENTICATORS },
  authorisation: {
    what: 'authorisation service',
    property: 'aeron.cluster.authorisation.service.supplier',
    names: AUTHORISATIONS,
  },
  maxSessions: { what: 'session limit', property: 'aeron.cluster.max.sessions' },
  peerMaxSessions: { what: 'per-peer session limit', property: 'aeron.cluster.peer.max.sessions', names: ['unset'] },
} as const satisfies Record<string, PolicySetting>;

export type MemberPolicy = Readonly<Record<keyof typeof POLICY_SETTINGS, number>>;

export const POLICY_NAMES = Object.keys(POLICY_SETTINGS) as readonly (keyof MemberPolicy)[];

interface PolicyInfo {
  readonly hasAuthenticator: boolean;
  /** The name of a built-in authorisation service. Any other string means a custom one. */
  readonly authorisationName: string;
  readonly maxConcurrentSessions: number;
  readonly peerMaxSessions: number | undefined;
}

export function policyOf(info: PolicyInfo): MemberPolicy {
  const builtInIndex = (AUTHORISATIONS as readonly string[]).indexOf(info.authorisationName);
  return {
    authenticator: AUTHENTICATORS.indexOf(info.hasAuthenticator ? 'custom' : 'none'),
    authorisation: builtInIndex < 0 ? AUTHORISATIONS.indexOf('custom') : builtInIndex,
    maxSessions: info.maxConcurrentSessions,
    peerMaxSessions: info.peerMaxSessions ?? 0,
  };
}

/** Describes all differences between two policies, or returns undefined if there are none. */
export function policyDifference(localPolicy: MemberPolicy, peerPolicy: MemberPolicy): MessageText | undefined {
  const differences = POLICY_NAMES.filter((name) => localPolicy[name] !== peerPolicy[name]).map((name) => {
    const { what, property, names = [] }: PolicySetting = POLICY_SETTINGS[name];
    return withFields`a different ${what} (${property}): found=${names[peerPolicy[name]] ?? peerPolicy[name]} own=${names[localPolicy[name]] ?? localPolicy[name]}`;
  });
  return differences.length === 0 ? undefined : joinMessages(differences, ', and ');
}

/** Returns which access checks are enabled. A member stores this, so that a restart can't drop one by accident. */
export function accessChecksOf({
  authenticator,
  authorisation,
}: MemberPolicy): Record<'authenticator' | 'authorisation', boolean> {
  return {
    authenticator: AUTHENTICATORS[authenticator] === 'custom',
    authorisation: ['DENY_ALL', 'custom'].includes(AUTHORISATIONS[authorisation] ?? ''),
  };
}
