// SPDX-License-Identifier: Apache-2.0
/**
 * Applies retention limits once, in small steps, so that the conductor is not blocked. It deletes by the same
 * operations as a client, so data that is being recorded or replayed stays.
 */
import { toError } from '@aeron/core/internal';
import {
  planRetention,
  type RetainedRecording,
  type RetentionCut,
  type RetentionLimits,
  retainedRecording,
} from '../../storage/retention-plan.ts';
import type { ServerOperations } from '../server-operations.ts';
import type { DeletionClient } from './segment-deletion.ts';

/** No client waits for these deletions. Their errors are reported to the operator anyway. */
const NOBODY: DeletionClient = { fail: () => undefined, signal: () => undefined };

export interface RetentionRules extends RetentionLimits {
  /** Undefined: all streams. */
  readonly streamIds: readonly number[] | undefined;
  readonly isDryRun: boolean;
}

export interface RetentionOutcome extends RetentionCut {
  readonly isDeleted: boolean;
  /** The reason why the archive could not delete it. */
  readonly problem?: string;
}

/** Yields after each step: an outcome, or undefined if the step had none. */
export type RetentionPass = Generator<RetentionOutcome | undefined, undefined>;

export function* retentionPass(archive: ServerOperations, rules: RetentionRules): RetentionPass {
  const { catalog } = archive.dependencies;
  const { segmentTimes } = archive;
  // Both at the same moment: a recording that has grown since its segments were listed would lose the new ones, too.
  const segments = segmentTimes.list();
  const descriptors = [...catalog.matching()].filter(({ streamId }) => rules.streamIds?.includes(streamId) !== false);
  const recordings = new Map<number, RetainedRecording>();
  for (const descriptor of descriptors) {
    const { recordingId, startPosition } = descriptor;
    const modifiedMs = (basePosition: number): number => segmentTimes.writtenMs(recordingId, basePosition);
    if (catalog.find(recordingId)?.startPosition === startPosition) {
      recordings.set(recordingId, retainedRecording(descriptor, segments.get(recordingId), modifiedMs));
    }
    yield;
  }
  for (const cut of planRetention([...recordings.values()], rules, segmentTimes.nowMs)) {
    // It may have been extended or changed since it was looked at.
    if (recordings.get(cut.recordingId)?.descriptor.stopPosition === catalog.find(cut.recordingId)?.stopPosition) {
      yield rules.isDryRun ? { ...cut, isDeleted: false } : carryOut(archive, cut);
    }
  }
}

function carryOut({ segments }: ServerOperations, cut: RetentionCut): RetentionOutcome {
  try {
    if (cut.newStartPosition === undefined) {
      segments.purge(NOBODY, cut.recordingId);
    } else {
      segments.purgeSegments(NOBODY, cut.recordingId, cut.newStartPosition);
    }
    return { ...cut, isDeleted: true };
  } catch (error) {
    return { ...cut, isDeleted: false, problem: toError(error).message };
  }
}
