// SPDX-License-Identifier: Apache-2.0
import type { DiskQuery, DiskReport, ReportedSnapshot } from '../../consensus/messages.ts';
import { completeSets } from '../../consensus/plan-recovery.ts';
import type { LogDependencies } from '../log/log-dependencies.ts';
import type { MemberLinks } from '../members/member-links.ts';

/** The limit keeps a report with ten services within one message at the shortest term length. */
const NEWEST_SETS = 10;

/** Tells another member what this one has. If the archive fails there is no answer, and the other one asks again. */
export function reportDisk(
  dependencies: LogDependencies,
  links: MemberLinks,
  query: DiskQuery,
  status: Pick<DiskReport, 'hasReferencePeer' | 'isRejoining'>,
): void {
  const { archive, config, memberFiles, onError, recording, recordingLog } = dependencies;
  const send = (logStartPosition: number): void =>
    links.send(query.memberId, {
      type: 'DiskReport',
      correlationId: query.correlationId,
      memberId: config.clusterMemberId,
      candidateTermId: Math.max(memberFiles.candidateTermId, recordingLog.terms.at(-1)?.leadershipTermId ?? -1),
      logStartPosition,
      logLeadershipTermId: recordingLog.terms.at(-1)?.leadershipTermId ?? -1,
      logPosition: recording.position,
      snapshots: usableSnapshots(dependencies, logStartPosition),
      ...recording.format,
      ...status,
    });
  // Only the archive knows whether somebody has purged the log by hand.
  const { recordingId } = recording;
  archive.request(
    'StartPositionRequest',
    { recordingId },
    { onDone: ({ error, relevantId }) => (error === undefined ? send(relevantId) : onError(error)) },
  );
}

/** The oldest set from which the log goes on, and the newest ones. */
function usableSnapshots(
  { config, recording, recordingLog }: LogDependencies,
  logStartPosition: number,
): ReportedSnapshot[] {
  const valid = recordingLog.entries.filter(({ type, isValid }) => type === 'SNAPSHOT' && isValid);
  return completeSets(valid, config.serviceCount)
    .filter(({ logPosition }) => logPosition >= logStartPosition && logPosition <= recording.position)
    .filter((_, index, sets) => index === 0 || index >= sets.length - NEWEST_SETS)
    .flatMap(({ moduleRecordingId, serviceRecordingIds }) => [...serviceRecordingIds, moduleRecordingId])
    .flatMap((id) => valid.filter(({ recordingId }) => recordingId === id));
}
