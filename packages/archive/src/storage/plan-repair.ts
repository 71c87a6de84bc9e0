// SPDX-License-Identifier: Apache-2.0
/**
 * Decides what remains of a recording after a crash, from the facts that recording-end.ts has gathered. It touches no
 * file. The first matching rule of `END_ROWS` decides where the recording ends. For a protected recording, each
 * matching rule of `CORRUPTION_ROWS` adds to the recorded corruption. See docs/internals/archive.md#repair-at-startup.
 *
 * Everything before the durable position was synced, so each fault there is corruption. A fault after that position is
 * harmless only if it looks like an unfinished write (a torn tail). Any other fault is corruption too, because the
 * stored sync marker may be older than the last commit.
 */
import { assert } from '@aeron/core/internal';
import { segmentBasePosition } from '../common/segment-files.ts';
import { mergeCorruption } from './catalog-rules.ts';
import type { Corruption } from './commit-file.ts';
import { NULL_POSITION } from './recording-descriptor.ts';
import {
  type CommonInspection,
  MAX_STARTUP_SYNC_BYTES,
  type ProtectedInspection,
  type RecordingInspection,
  type UnprotectedInspection,
} from './recording-end.ts';
import { FAILED_SYNC_BOOT, UNKNOWN_BOOT } from './recovery-mark.ts';
import type { VerifiedRange } from './verify-frames.ts';

/** The `generation` that a new recording has after its commit file was restored from the catalog. */
const RESTORED_FIRST_GENERATION = 2;

const wasActive = ({ descriptor }: CommonInspection): boolean => descriptor.stopPosition === NULL_POSITION;

/** The rules for where a recording ends. Each returns the stop position, or undefined if it does not apply. */
const END_ROWS = {
  ACTIVE: (info) => (wasActive(info) ? info.intactPosition : undefined),
  // The stop position in the catalog reached the disk, but the last frames did not.
  TAIL_LOST: (info) => {
    const endsBeforeStopPosition = info.intactPosition < info.descriptor.stopPosition;
    return endsBeforeStopPosition && info.mayHaveMissingBlocks && info.isTailTorn ? info.intactPosition : undefined;
  },
  STOPPED: ({ descriptor }) => descriptor.stopPosition,
} satisfies Record<string, (info: RecordingInspection) => number | undefined>;

/** Each rule detects one kind of corruption. If two match at one position, the first rule's reason is reported. */
const CORRUPTION_ROWS = {
  FILES_OUTDATED: ({ laterFramePosition: position }) =>
    position === undefined
      ? undefined
      : { position, end: 'unknown', reason: 'the catalog or the commit file is older than the segment files' },
  ACKED_DATA_CORRUPT: ({ lastAcked, isDurablePositionExact }) =>
    lastAcked && findCorruption(lastAcked, isDurablePositionExact ? 'corrupt' : 'unknown'),
  TAIL_CORRUPT: (info) =>
    info.isTailTorn || info.lastAcked?.problem !== undefined
      ? undefined
      : findCorruption(info.tail, wasActive(info) ? 'unknown' : 'corrupt'),
  COMMIT_FILE_LOST: (info) =>
    wasActive(info) && isCommitFileLost(info)
      ? { position: info.tail.position, end: 'unknown', reason: 'the commit file is corrupt or stale' }
      : undefined,
  SEGMENT_SHORT: ({ shortSegment }) =>
    shortSegment && findCorruption(shortSegment.range, shortSegment.isLast ? 'corrupt' : 'intact'),
} satisfies Record<string, (info: ProtectedInspection) => Corruption | undefined>;

interface RecordingEndState {
  readonly row: keyof typeof END_ROWS;
  readonly stopPosition: number;
}

export interface RepairPlan extends RecordingEndState {
  readonly corruption: Corruption | undefined;
}

export interface UnprotectedPlan extends RepairPlan {
  /** The data from here to the stop position is rewritten and synced, because the killed archive never synced it. */
  readonly rewritePosition: number | undefined;
  /** Whether the catalog may record, after the repair, that the whole recording is durable. */
  readonly isDurable: boolean;
  /** Whether the segment files may have data after the stop position. */
  readonly mayHaveTrailingData: boolean;
}

export interface ProtectedPlan extends RepairPlan {
  readonly corruptionRows: readonly (keyof typeof CORRUPTION_ROWS)[];
}

export function planUnprotectedRepair(info: UnprotectedInspection): UnprotectedPlan {
  const { descriptor, mark, mayHaveMissingBlocks, lastSegmentPosition } = info;
  const end = decideStopPosition(info);
  const { stopPosition } = end;
  assertNoDataLoss(info, end, mark?.durablePosition ?? 0);
  const fault = { position: info.intactPosition, problem: info.isTailTorn ? undefined : info.fault };
  const isWithinRecording = wasActive(info) || fault.position < stopPosition;
  const corruption = isWithinRecording ? findCorruption(fault, wasActive(info) ? 'unknown' : 'corrupt') : undefined;
  const mayHaveTrailingData =
    wasActive(info) || mayHaveMissingBlocks || lastSegmentPosition > segmentBasePosition(descriptor, stopPosition);
  return { ...end, ...planSync(info, stopPosition), mayHaveTrailingData, corruption };
}

export function planProtectedRepair(info: ProtectedInspection): ProtectedPlan {
  const end = decideStopPosition(info);
  const corruptionRows: (keyof typeof CORRUPTION_ROWS)[] = [];
  let corruption: Corruption | undefined;
  for (const [row, find] of Object.entries(CORRUPTION_ROWS)) {
    const found = find(info);
    if (found !== undefined) {
      corruptionRows.push(row as keyof typeof CORRUPTION_ROWS);
      corruption = mergeCorruption(corruption, found);
    }
  }
  assertNoDataLoss(info, end, info.durablePosition);
  assert(
    (info.laterFramePosition ?? end.stopPosition) === end.stopPosition,
    'a repair must start its search for later frames at the stop position of the recording',
  );
  const hasCorruptFrame =
    info.lastAcked?.problem !== undefined || (info.tail.problem !== undefined && !info.isTailTorn);
  assert(
    !hasCorruptFrame || corruption !== undefined,
    'a repair must report every defect except a torn tail as corruption',
  );
  return { ...end, corruptionRows, corruption };
}

function decideStopPosition(info: RecordingInspection): RecordingEndState {
  for (const [row, find] of Object.entries(END_ROWS)) {
    const stopPosition = find(info);
    if (stopPosition !== undefined) {
      return { row, stopPosition } as RecordingEndState;
    }
  }
  assert(false, 'no repair rule matched the recording, although the last rule must always match');
}

/**
 * Asserts that a repair neither truncates acknowledged data nor makes a stopped recording longer. Old or corrupt files
 * can claim a position beyond the end of a stopped recording. In that case the whole recording must remain.
 */
function assertNoDataLoss(
  info: CommonInspection,
  { row, stopPosition }: RecordingEndState,
  durablePosition: number,
): void {
  const oldStopPosition = wasActive(info) ? Number.POSITIVE_INFINITY : info.descriptor.stopPosition;
  const text = `row=${row} stopPosition=${stopPosition} oldStopPosition=${oldStopPosition} durablePosition=${durablePosition}`;
  assert(
    stopPosition >= Math.min(durablePosition, oldStopPosition),
    `a repair must not truncate acknowledged data: ${text}`,
  );
  assert(stopPosition <= oldStopPosition, `a repair must not lengthen a stopped recording: ${text}`);
}

function planSync({ descriptor, mark, boot }: UnprotectedInspection, stopPosition: number) {
  if (mark === undefined || ![boot, UNKNOWN_BOOT, FAILED_SYNC_BOOT].includes(mark.boot)) {
    // No rewrite is needed without a recovery mark. None is needed after a reboot either, because then the data was
    // read from the disk and is durable.
    return { rewritePosition: undefined, isDurable: mark !== undefined };
  }
  const from = Math.max(descriptor.startPosition, mark.durablePosition);
  const canSkipRewrite = mark.boot === boot && (from >= stopPosition || stopPosition - from > MAX_STARTUP_SYNC_BYTES);
  return { rewritePosition: canSkipRewrite ? undefined : from, isDurable: !canSkipRewrite };
}

function isCommitFileLost(info: ProtectedInspection): boolean {
  const { descriptor, generation, syncMarker, commitFileGeneration, lastAcked, tail } = info;
  // After a crash, a new recording may have no commit file yet. Nothing is lost, because it has no frames either.
  const hadCommitFile = generation > RESTORED_FIRST_GENERATION || tail.position > descriptor.startPosition;
  return (
    syncMarker === 'corrupt' ||
    (hadCommitFile && (syncMarker === 'blank' || commitFileGeneration === 0)) ||
    Math.max((lastAcked ?? tail).lastEpoch, tail.lastEpoch) > commitFileGeneration
  );
}

function findCorruption(
  { position, problem }: Pick<VerifiedRange, 'position' | 'problem'>,
  end: Corruption['end'],
): Corruption | undefined {
  return problem === undefined ? undefined : { position, end, reason: problem };
}
