// SPDX-License-Identifier: Apache-2.0
/** Decides which rules apply. A member that lacks them stops, because other rules would rewrite history. */
import { AgentTerminationError } from '@aeron/core';
import { fingerprintOf, migrationFingerprintOf, type Rules, versionsOf } from '../definition/rules.ts';
import type { Announce } from '../wire/envelope.ts';

/** The version that a member announces. */
export interface NextVersion {
  readonly fromVersion: number;
  readonly version: number;
  /** The fingerprint of the handlers. For an upgrade, `+` and that of the migration follow. */
  readonly code: string;
}

/** A new cluster begins at the newest version. @returns undefined if this code has nothing newer. */
export function nextVersion(newest: Rules, fromVersion: number): NextVersion | undefined {
  const next = fromVersion === 0 ? newest : versionsOf(newest).find(({ version }) => version > fromVersion);
  return next && { fromVersion, version: next.version, code: codeOf(next, fromVersion > 0).join('+') };
}

/** An upgrade needs the same announcement from all members. */
export function isAgreed(latest: Announce, all: readonly Announce[]): boolean {
  const agreeing = all.filter((other) => other.every((field, index) => index === 1 || field === latest[index]));
  return agreeing.length >= latest[2];
}

/**
 * Finds the rules that the log or a snapshot asks for.
 *
 * @throws AgentTerminationError that says what to do.
 */
export function requireRules(newest: Rules, version: number, code: string, logPosition: number): Rules {
  const known = versionsOf(newest);
  const rules = known.find((each) => each.version === version);
  const facts = `version=${version} knownVersions=${known.map((each) => each.version).join()} logPosition=${logPosition}`;
  if (rules === undefined) {
    const advice =
      version > newest.version
        ? 'Deploy the newer code: a version that has begun cannot be rolled back'
        : 'Deploy code that still has this version, and drop it only when all members have a snapshot of a later one';
    throw new AgentTerminationError(`this member lacks the rules of a version in its log: ${facts}. ${advice}`);
  }
  const logged = code.split('+');
  const own = codeOf(rules, logged.length > 1);
  const changed = logged.filter((each, index) => each !== own[index] && !rules.sameRulesAs.includes(each));
  if (changed.length > 0) {
    throw new AgentTerminationError(
      `the code has changed under an unchanged version: ${facts} loggedCode=${code} ownCode=${own.join('+')}. ` +
        'Restore the code, and make the change in a new version with upgrade(). ' +
        `If it behaves the same, add sameRulesAs: ['${changed.join("', '")}'] to this version`,
    );
  }
  return rules;
}

function codeOf(rules: Rules, isUpgrade: boolean): string[] {
  return isUpgrade ? [fingerprintOf(rules), migrationFingerprintOf(rules)] : [fingerprintOf(rules)];
}
