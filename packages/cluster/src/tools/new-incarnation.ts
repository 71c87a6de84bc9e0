// SPDX-License-Identifier: Apache-2.0
/**
 * Helpers for `restore`, `force-new-cluster` and `salvage`, which record the members of a new incarnation. Those
 * members start the incarnation at their next startup, unless the old cluster contacts them. See
 * docs/internals/recovery.md#incarnations.
 */
import { withFields } from '@aeron/core/internal';
import { addressOf, memberFromEndpoints } from '../config/cluster-members.ts';
import type { MemberConfiguration } from '../consensus/addresses.ts';
import { quorumSize } from '../consensus/quorum.ts';
import type { MemberFiles } from '../files/member-files.ts';
import { type MemberRecord, randomId } from '../files/member-record.ts';
import type { NewTerm } from '../files/recording-log.ts';
import type { RecordingLogEntry } from '../files/recording-log-entry.ts';
import type { ClusterToolContext } from './tool-context.ts';

export interface NewIncarnation {
  /** Identifies the data from which the incarnation starts. See `IncarnationOrigin`. */
  readonly sourceId: number;
  readonly configuration: MemberConfiguration;
  /** The position up to which the log is known to be committed. */
  readonly logPosition: number;
  /** True if every member has an address that the old cluster did not use. Both clusters may then run side by side. */
  readonly hasNewAddresses?: boolean;
}

/** Returns an incarnation with a single member: the one that the given member record belongs to. */
export function singleMemberIncarnation(
  { platform }: ClusterToolContext,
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

/** Stores the new incarnation in the member record. `editLog` and `changes` are applied in the same atomic update. */
export function prepareIncarnation(
  { platform }: ClusterToolContext,
  files: MemberFiles,
  { configuration, hasNewAddresses, logPosition, sourceId }: NewIncarnation,
  editLog?: () => void,
  changes: Parameters<MemberFiles['change']>[0] = {},
): void {
  // Raises the member's term to the configuration's term, because a backup's log may end before that term.
  files.propose(configuration.termId, 0, platform.clock.epochMs());
  const clearedFields = {
    incarnationId: undefined,
    foreignMemberAddress: undefined,
    repairCause: undefined,
    isRejoining: false,
  };
  const origin = { sourceId, initialDiskIds: [], ...(hasNewAddresses && { copiedPosition: logPosition }) };
  files.change({ ...clearedFields, ...changes, origin, configuration }, editLog);
}

/** Replaces all recording log entries. The last argument has the recording ids: first the log, then the snapshots. */
export function replaceEntries(
  { recordingLog }: MemberFiles,
  snapshots: readonly Omit<RecordingLogEntry, 'type' | 'isValid' | 'archiveEndpoint' | 'recordingId'>[],
  terms: readonly Omit<NewTerm, 'recordingId'>[],
  [logRecordingId = -1, ...snapshotIds]: readonly number[],
): void {
  recordingLog.truncate(Number.NEGATIVE_INFINITY, 0);
  // Appends the consensus module's snapshot last, because its entry completes a snapshot set.
  for (const [index, snapshot] of [...snapshots.entries()].reverse()) {
    const { leadershipTermId, termBaseLogPosition, logPosition, timestamp, serviceId } = snapshot;
    const fields = { leadershipTermId, termBaseLogPosition, logPosition, timestamp, serviceId };
    recordingLog.appendSnapshot({ ...fields, recordingId: snapshotIds[index] ?? -1 });
  }
  for (const term of terms) {
    recordingLog.storeTerm({ ...term, recordingId: logRecordingId });
  }
}

export function describeIncarnation(
  { print }: ClusterToolContext,
  { configuration, hasNewAddresses, logPosition }: NewIncarnation,
  canHaveTypedService = true,
): void {
  const addresses = configuration.members.flatMap((each) =>
    each.role === 'voter' ? addressOf(memberFromEndpoints(each)) : [],
  );
  const startCondition =
    addresses.length === 1
      ? 'when its only voter starts'
      : `when ${quorumSize(addresses.length)} of its ${addresses.length} voters have started from this backup`;
  print(withFields`A new incarnation starts ${startCondition}: voters=${addresses.join(' ')}`);
  print(
    withFields`Calls acknowledged after logPosition=${logPosition} may be lost. Calls that were never acknowledged may take effect.`,
  );
  if (canHaveTypedService) {
    print('In a typed service, a consumer gets INCARNATION_CHANGED if it had already read any of the lost events.');
  }
  const stopInstruction = hasNewAddresses ? 'If this cluster is to replace the old one, stop' : 'Stop';
  print(
    `${stopInstruction} all members of the old incarnation first. Never start them from their old directories again, because they could continue to serve clients.`,
  );
}
