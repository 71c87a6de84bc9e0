// SPDX-License-Identifier: Apache-2.0
/**
 * What `restore` and `force-new-cluster` share: both name the members that are to begin a new history with the data in
 * a directory. The members do that at their next start, unless they hear the old cluster. See ADR 216.
 */
import { addressOf, memberWith } from '../config/cluster-members.ts';
import type { MemberConfiguration } from '../consensus/addresses.ts';
import { quorumSize } from '../consensus/quorum.ts';
import type { MemberFiles } from '../files/member-files.ts';
import type { ClusterToolCall } from './tool-call.ts';

export interface NewHistory {
  /** See `HistoryOrigin`. */
  readonly sourceId: number;
  readonly configuration: MemberConfiguration;
  /** The log is known to be committed up to here. */
  readonly logPosition: number;
  /** No member has an address of the old cluster. So this may be a copy that runs beside it. */
  readonly isElsewhere?: boolean;
}

/** It is one change of the record. @param editLog see `MemberFiles.change`. */
export function prepareHistory(
  { platform }: ClusterToolCall,
  files: MemberFiles,
  { configuration, isElsewhere, logPosition, sourceId }: NewHistory,
  editLog?: () => void,
): void {
  // Configurations are ordered by their terms, and the log of a backup may end before the term of its members.
  files.propose(configuration.termId, 0, platform.clock.epochMs());
  const forgotten = { historyId: undefined, stranger: undefined, repairCause: undefined, isRejoining: false };
  const origin = { sourceId, founderDiskIds: [], ...(isElsewhere && { copiedPosition: logPosition }) };
  files.change({ ...forgotten, origin, configuration }, editLog);
}

export function describeHistory(
  { print }: ClusterToolCall,
  { configuration, isElsewhere, logPosition }: NewHistory,
): void {
  const addresses = configuration.members.flatMap((each) => (each.role === 'voter' ? addressOf(memberWith(each)) : []));
  const start =
    addresses.length === 1
      ? 'when its only voter starts'
      : `when ${quorumSize(addresses.length)} of its ${addresses.length} voters run with this backup`;
  print(`A new history begins ${start}: voters=${addresses.join(' ')}`);
  print(
    `Calls that were answered after logPosition=${logPosition} may be lost. Calls that were never answered may take effect.`,
  );
  print('Consumers that have read lost events get HISTORY_CHANGED.');
  const stop = isElsewhere ? 'If this cluster is to replace the old one, stop' : 'Stop';
  print(
    `${stop} all members of the old history first, and never start their directories again: they could go on serving.`,
  );
}
