// SPDX-License-Identifier: Apache-2.0
/** What a recovering publication counts as acknowledged, and which recording it may continue. */
import type { RecordingDescriptor } from '../control/recording-descriptor.ts';
import type { DurabilityLevel } from './await-recorded.ts';

export const PADDED_CLAIM = 'the media driver replaced a claim with padding because the publisher stalled';

/** An archive's response to a wait for a position. */
interface AckResult {
  readonly stage: DurabilityLevel;
  readonly position: number;
  /** The strongest durability level that this archive acknowledges. */
  readonly strongestStage: DurabilityLevel;
  /** Whether the publication that sent the request was abandoned in the meantime. */
  readonly isInterrupted: boolean;
}

export class AckedPositions {
  /** The messages up to here have reached the strongest durability level. */
  position: number;
  /** The highest positions that the archive acknowledged permanently. A wait for them needs no archive. */
  settled: Record<DurabilityLevel, number> = { recorded: -1, durable: -1 };

  constructor(startPosition: number) {
    this.position = startPosition;
  }

  /**
   * A power failure can undo what is only recorded. So that level counts only if the archive supports no stronger one,
   * and has not been lost since.
   *
   * @returns whether the messages up to the position need no longer be retained.
   */
  onAck({ stage, position, strongestStage, isInterrupted }: AckResult): boolean {
    const isCurrent = !isInterrupted && stage === strongestStage;
    if (isCurrent || stage === 'durable') {
      this.position = Math.max(this.position, position);
      this.settled[stage] = Math.max(this.settled[stage], position);
      this.settled.recorded = Math.max(this.settled.recorded, position);
    }
    return isCurrent;
  }

  /** Data that the archive truncated or lost is the only exception to the rule that an acknowledgement is final. */
  onLostAfter(position: number): void {
    const { recorded, durable } = this.settled;
    this.settled = { recorded: Math.min(recorded, position), durable: Math.min(durable, position) };
  }
}

/** What an interrupted publication knows of its stream. */
export interface InterruptedStream {
  readonly initialTermId: number;
  /** The sessions of the publication. After a power failure, the catalog can name an earlier one. */
  readonly sessionIds: ReadonlySet<number>;
  /** The end of the recording before the publication. Data of that session beyond it comes from a restore. */
  readonly previous: { readonly sessionId: number | undefined; readonly stopPosition: number };
  /** The start of the retained messages. */
  readonly retainedPosition: number;
  /** The start of the first claim that was committed when its log was gone. */
  readonly latePosition: number;
  /** The end of all accepted messages. */
  readonly position: number;
}

/** @returns why the retained messages don't continue the stopped recording, or undefined if they do. */
export function findConflict(
  own: InterruptedStream,
  { initialTermId, sessionId, stopPosition }: Pick<RecordingDescriptor, 'initialTermId' | 'sessionId' | 'stopPosition'>,
): string | undefined {
  if (initialTermId !== own.initialTermId) {
    return 'the archive reassigned the id to another recording';
  }
  if (stopPosition < own.retainedPosition) {
    return 'the archive lost messages that the publication no longer buffers';
  }
  if (stopPosition > own.latePosition && own.sessionIds.has(sessionId)) {
    return PADDED_CLAIM;
  }
  const isOwn = own.sessionIds.has(sessionId) && stopPosition <= own.position;
  const isUnchanged = sessionId === own.previous.sessionId && stopPosition === own.previous.stopPosition;
  return isOwn || isUnchanged ? undefined : 'another publication extended the recording';
}
