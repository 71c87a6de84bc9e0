// SPDX-License-Identifier: Apache-2.0
/** Decides which version of the service applies. A member without it stops, as other code would give another state. */

import type { Cluster } from '@aeron/cluster';
import { AgentTerminationError, ConfigurationError } from '@aeron/core';
import { type MessageText, printable, withFields } from '@aeron/core/internal';
import {
  type Announcement,
  NO_RULES,
  type Rules,
  schemaHashDifferences,
  schemaHashOf,
  versionsOf,
} from '@aeron/service-protocol/internal';
import { earlierSchemaHashOf } from '../machine/earlier-entries.ts';
import type { Chunks } from '../machine/sections.ts';
import type { ServiceState } from '../state/service-state.ts';

/** The version and the feature level that a member announces. Each is 0 if the member's code has no newer one. */
export interface NextVersion {
  readonly fromVersion: number;
  readonly version: number;
  readonly schemaHash: string;
  readonly needsActivation: boolean;
  readonly featureLevel: number;
}

/** A member whose code was rolled back announces this value, which withdraws its previous announcement. */
export const NO_VERSION: NextVersion = {
  fromVersion: 0,
  version: 0,
  schemaHash: 'none',
  needsActivation: false,
  featureLevel: 0,
};

/** Returns what this member should announce; undefined if its code has nothing newer that can be activated. */
export function nextVersion(newest: Rules, { supportedLevels, scalars }: ServiceState): NextVersion | undefined {
  const { version: fromVersion, failedVersion, isFeatureLevelHeld } = scalars;
  const featureLevel =
    isFeatureLevelHeld || supportedLevels.newestLevel <= scalars.featureLevel ? 0 : supportedLevels.newestLevel;
  const next = versionsOf(newest).find(({ version }) => version > fromVersion);
  if (next === undefined || next.version <= failedVersion) {
    return featureLevel === 0 ? undefined : { ...NO_VERSION, featureLevel };
  }
  const { version, needsActivation } = next;
  return { fromVersion, version, schemaHash: schemaHashOf(next), needsActivation, featureLevel };
}

/** Reports code whose newest version can never start, because it builds on one whose migration has failed. */
export function reportBlockedVersion(newest: Rules, { scalars }: ServiceState, { context }: Cluster): void {
  const next = versionsOf(newest).find(({ version }) => version > scalars.version);
  if (next !== undefined && next !== newest && next.version <= scalars.failedVersion) {
    const details = withFields`version=${newest.version} failedVersion=${next.version}`;
    const text = withFields`a service version builds on one whose migration failed, so it never starts: ${details}. Replace the failed version with a fixed one that has a higher number`;
    context.onError(new ConfigurationError(text));
  }
}

/** Returns the announcements that contain a service version, and omits those that contain only a feature level. */
export function announcedVersions({ announcements }: ServiceState): Announcement[] {
  const all = Array.from(announcements.values(), ({ announcement }) => announcement);
  return all.filter(({ version }) => version !== NO_VERSION.version);
}

/** The highest feature level that all voters announced; 0 if any voter announced no level or a different voter list. */
export function agreedFeatureLevel({ voterIds }: Announcement, all: readonly Announcement[]): number {
  const matching = all.filter((other) => other.voterIds.join() === voterIds.join());
  const levels = voterIds.map((id) => matching.find(({ memberId }) => memberId === id)?.featureLevel ?? 0);
  return levels.length === 0 ? 0 : Math.min(...levels);
}

/** Whether all voters listed in `latest` made the same announcement, as an upgrade requires. Standbys don't count. */
export function isAnnouncedByAllVoters(latest: Announcement, all: readonly Announcement[]): boolean {
  const contentOf = ({ voterIds, fromVersion, version, schemaHash, needsActivation }: Announcement): string =>
    JSON.stringify([voterIds, fromVersion, version, schemaHash, needsActivation]);
  return latest.voterIds.every((id) =>
    all.some((other) => other.memberId === id && contentOf(other) === contentOf(latest)),
  );
}

/**
 * Loads a snapshot, and checks that the code declares everything that the snapshot contains. The schema hash covers the
 * names of commands, timers, unique indexes and topics. Tables are checked separately, by name, so that the code may
 * drop an empty table.
 *
 * @throws AgentTerminationError with advice for the operator.
 */
export async function loadState(state: ServiceState, snapshot: Chunks, newest: Rules, cluster: Cluster): Promise<void> {
  let rules = NO_RULES;
  await state.load(snapshot, ({ version, schemaHash }) => {
    rules = requireRules(newest, version, schemaHash, cluster);
    return rules;
  });
  const undeclared = state.tables.namesWithRows().filter((name) => !rules.tables.has(name));
  if (undeclared.length > 0) {
    const details = withFields`tables=${printable(undeclared.join())} version=${rules.version} declaredTables=${[...rules.tables.keys()].join() || 'none'}`;
    rejectCodeChange(
      cluster,
      withFields`the snapshot contains rows in tables that the deployed service version does not declare: ${details}`,
      'Restore these tables in the definition. To rename or drop a table, move or delete its rows in a new version with upgrade()',
    );
  }
}

/** @throws AgentTerminationError unless the member accepts changed code, as it does during development. */
function rejectCodeChange({ context }: Cluster, change: MessageText, advice: string): void {
  if (!context.config.acceptsChangedCode) {
    throw new AgentTerminationError(withFields`${change}. ${advice}`);
  }
  context.logger.log(
    'CODE_CHANGED',
    withFields`${change}. The member continues only because aeron.cluster.accept.changed.code is set`,
  );
}

/** Finds the rules for the version that the log or a snapshot requires. @throws AgentTerminationError. */
export function requireRules(newest: Rules, version: number, schemaHash: string, cluster: Cluster): Rules {
  const { logPosition } = cluster;
  const knownVersions = versionsOf(newest);
  const rules = knownVersions.find((each) => each.version === version);
  const details = withFields`version=${version} knownVersions=${knownVersions.map((each) => each.version).join()} logPosition=${logPosition}`;
  if (rules === undefined) {
    const advice =
      version > newest.version
        ? 'Deploy the newer code, because an activated version cannot be rolled back'
        : 'Deploy code that still has this version. Remove the version from the code only when all members have a snapshot from a later version';
    throw new AgentTerminationError(
      withFields`this member is missing the code for a service version that its log uses: ${details}. ${advice}`,
    );
  }
  const ownHashes = [schemaHashOf(rules), earlierSchemaHashOf(rules)];
  if (!ownHashes.includes(schemaHash)) {
    const change = withFields`the ${schemaHashDifferences(rules, schemaHash, ownHashes).join(' and ')} of this service version changed after it was activated: ${details}`;
    rejectCodeChange(
      cluster,
      change,
      'Restore the earlier definitions, and make the change in a new version with upgrade()',
    );
  }
  return rules;
}
