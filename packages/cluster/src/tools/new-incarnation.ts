// SPDX-License-Identifier: Apache-2.0
/**
 * What `restore`, `force-new-cluster` and `salvage` share: they name the members that are to begin a new incarnation
 * with the data in a directory. The members do that at their next start, unless they hear the old cluster. See ADR 216.
 */
import { addressOf, memberWith } from '../config/cluster-members.ts';
import type { MemberConfiguration } from '../consensus/addresses.ts';
import { quorumSize } from '../consensus/quorum.ts';
import type { MemberFiles } from '../files/member-files.ts';
import { type MemberRecord, randomId } from '../files/member-record.ts';
import type { NewTerm } from '../files/recording-log.ts';
import type { RecordingLogEntry } from '../files/recording-log-entry.ts';
import type { ClusterToolCall } from './tool-call.ts';

export interface NewIncarnation {
  /** See `IncarnationOrigin`. */
  readonly sourceId: number;
  readonly configuration: MemberConfiguration;
  /** The log is known to be committed up to here. */
  readonly logPosition: number;
  /** No member has an address of the old cluster. So this may be a copy that runs beside it. */
  readonly isElsewhere?: boolean;
}

/** An incarnation whose only member is the one of the record. */
export function incarnationOfOne(
  { platform }: ClusterToolCall,
  { configuration, latestTermId, memberId, vote }: MemberRecord & { readonly configuration: MemberConfiguration },
  logPosition: number,
): NewIncarnation {
  const termId = Math.max(vote.candidateTermId, latestTermId, configuration.termId);
  const members = configuration.members.flatMap((each) =>
    each.id === memberId ? { ...each, role: 'voter' as const } : [],
  );
  return {
    sourceId: randomId(platform.host),
    configuration: { ...configuration, termId, changeTermId: termId, members },
    logPosition,
  };
}

/** It is one change of the record. @param editLog and `changes`: see `MemberFiles.change`. */
export function prepareIncarnation(
  { platform }: ClusterToolCall,
  files: MemberFiles,
  { configuration, isElsewhere, logPosition, sourceId }: NewIncarnation,
  editLog?: () => void,
  changes: Parameters<MemberFiles['change']>[0] = {},
): void {
  // Configurations are ordered by their terms, and the log of a backup may end before the term of its members.
  files.propose(configuration.termId, 0, platform.clock.epochMs());
  const forgotten = { incarnationId: undefined, stranger: undefined, repairCause: undefined, isRejoining: false };
  const origin = { sourceId, initialDiskIds: [], ...(isElsewhere && { copiedPosition: logPosition }) };
  files.change({ ...forgotten, ...changes, origin, configuration }, editLog);
}

/** @param recordingIds that of the log, and then those of the snapshots. */
export function replaceEntries(
  { recordingLog }: MemberFiles,
  snapshots: readonly Omit<RecordingLogEntry, 'type' | 'isValid' | 'archiveEndpoint' | 'recordingId'>[],
  terms: readonly Omit<NewTerm, 'recordingId'>[],
  [logId = -1, ...snapshotIds]: readonly number[],
): void {
  recordingLog.truncate(Number.NEGATIVE_INFINITY, 0);
  // The module's entry comes last, and completes the set.
  for (const [index, snapshot] of [...snapshots.entries()].reverse()) {
    const { leadershipTermId, termBaseLogPosition, logPosition, timestamp, serviceId } = snapshot;
    const recordingId = snapshotIds[index] ?? -1;
    recordingLog.appendSnapshot({
      leadershipTermId,
      termBaseLogPosition,
      logPosition,
      timestamp,
      serviceId,
      recordingId,
    });
  }
  for (const term of terms) {
    recordingLog.storeTerm({ ...term, recordingId: logId });
  }
}

export function describeIncarnation(
  { print }: ClusterToolCall,
  { configuration, isElsewhere, logPosition }: NewIncarnation,
): void {
  const addresses = configuration.members.flatMap((each) => (each.role === 'voter' ? addressOf(memberWith(each)) : []));
  const start =
    addresses.length === 1
      ? 'when its only voter starts'
      : `when ${quorumSize(addresses.length)} of its ${addresses.length} voters run with this backup`;
  print(`A new incarnation begins ${start}: voters=${addresses.join(' ')}`);
  print(
    `Calls that were answered after logPosition=${logPosition} may be lost. Calls that were never answered may take effect.`,
  );
  print('Consumers that have read lost events get INCARNATION_CHANGED.');
  const stop = isElsewhere ? 'If this cluster is to replace the old one, stop' : 'Stop';
  print(
    `${stop} all members of the old incarnation first, and never start their directories again: they could go on serving.`,
  );
}
