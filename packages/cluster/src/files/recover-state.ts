// SPDX-License-Identifier: Apache-2.0
/** Decides from the files of a cluster directory what the member has promised. See ADR 105. */
import { judgeRecordingLog, lastTermId, plausibleEntries } from './judge-recording-log.ts';
import { decodeNodeState, NO_VOTE, NODE_STATE_FILE_NAME, type Vote } from './node-state-file.ts';
import { RECORDING_LOG_NAME } from './recording-log.ts';
import { EMPTY_STATE, type MemberState, STATE_COPY_NAMES } from './state-copy.ts';

export interface FoundFiles {
  /** One for each copy that exists; undefined if it is not intact. */
  readonly copies: readonly (MemberState | undefined)[];
  /** A missing file counts as empty. */
  readonly recordingLog: Uint8Array;
  readonly nodeState: Uint8Array;
}

export interface RecoveredFiles {
  readonly state: MemberState;
  /** The files that contradict `state`. */
  readonly damagedNames: readonly string[];
  /** The member may have promised more than `state` says. */
  readonly isLost: boolean;
}

export function recoverState(found: FoundFiles, nowMs: number): RecoveredFiles {
  const intact = found.copies.filter((copy) => copy !== undefined).sort((a, b) => b.sequence - a.sequence);
  const [known] = intact;
  if (known === undefined) {
    return withoutCopy(found, nowMs);
  }
  const verdict = judgeRecordingLog(found.recordingLog, known);
  const vote = decodeNodeState(found.nodeState);
  const hasVoted = vote !== undefined && isLaterVote(vote, known.vote);
  const damagedNames = [
    ...(verdict === 'damaged' || verdict === 'lost' ? [RECORDING_LOG_NAME] : []),
    ...(hasVoted || vote?.candidateTermId === known.vote.candidateTermId ? [] : [NODE_STATE_FILE_NAME]),
  ];
  const state = {
    ...known,
    ...(hasVoted && { vote }),
    ...(verdict === 'edited' && { recordingLog: found.recordingLog }),
    ...(verdict === 'continued' && adoptLog(found.recordingLog)),
  };
  // One copy is from before the loss of the directory. Each has counted its sequence from 0, so either may be the old one.
  if (intact.some(({ createdMs }) => createdMs !== known.createdMs)) {
    return { state, damagedNames: STATE_COPY_NAMES, isLost: true };
  }
  // A crash tears only one file. So a single copy that nothing confirms may be an old one.
  return { state, damagedNames, isLost: verdict === 'lost' || (intact.length === 1 && damagedNames.length > 0) };
}

/** The directory is new, or comes from the reference, a backup or an earlier release. */
function withoutCopy({ copies, nodeState, recordingLog }: FoundFiles, nowMs: number): RecoveredFiles {
  const vote = decodeNodeState(nodeState);
  const isPlausible = plausibleEntries(recordingLog) !== undefined;
  const isMissing = recordingLog.length === 0 && (vote?.logPosition ?? 0) > 0;
  const damagedNames = [
    ...(copies.length > 0 ? STATE_COPY_NAMES : []),
    ...(isPlausible ? [] : [RECORDING_LOG_NAME]),
    ...(vote === undefined ? [NODE_STATE_FILE_NAME] : []),
  ];
  const isLost = damagedNames.length > 0;
  const state = {
    ...EMPTY_STATE,
    createdMs: nowMs,
    ...(isPlausible && adoptLog(recordingLog)),
    vote: isLost ? NO_VOTE : (vote ?? NO_VOTE),
    isRejoining: isMissing,
  };
  return { state, damagedNames, isLost };
}

function adoptLog(recordingLog: Uint8Array): Partial<MemberState> {
  return { recordingLog, latestTermId: lastTermId(plausibleEntries(recordingLog) ?? []), durablePosition: 0 };
}

/** A flipped bit changes only one of the two fields. */
function isLaterVote(vote: Vote, known: Vote): boolean {
  return vote.candidateTermId > known.candidateTermId && vote.timestamp !== known.timestamp;
}
