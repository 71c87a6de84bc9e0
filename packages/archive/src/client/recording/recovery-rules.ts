// SPDX-License-Identifier: Apache-2.0
/** Tracks the archive's acknowledged positions, and decides if a recovering publication may extend its recording. */
import type { RecordingDescriptor } from '../control/recording-descriptor.ts';
import type { DurabilityLevel } from './await-recorded.ts';

export const PADDED_CLAIM_MESSAGE =
  'the media driver replaced an uncommitted buffer claim (tryClaim) with padding because the publisher stalled';

/** The archive's acknowledgement that a recording has reached a position. */
interface AckResult {
  readonly durability: DurabilityLevel;
  readonly position: number;
  /** The strongest durability level that this archive acknowledges. */
  readonly strongestLevel: DurabilityLevel;
  /** Whether the publication that sent the request was abandoned in the meantime. */
  readonly isInterrupted: boolean;
}

export class AckedPositions {
  /** All messages up to this position have reached the strongest durability level that the archive supports. */
  position: number;
  /** The highest permanently acknowledged position per durability level. A wait for it resolves without a request. */
  settled: Record<DurabilityLevel, number> = { recorded: -1, durable: -1 };

  constructor(startPosition: number) {
    this.position = startPosition;
  }

  /**
   * Records an ack, and returns whether its messages can be released. A power failure can undo an ack at the level
   * `recorded`. Such an ack is therefore ignored, unless the archive does not support `durable` and the recording was
   * not interrupted.
   */
  onAck({ durability, position, strongestLevel, isInterrupted }: AckResult): boolean {
    const canReleaseMessages = !isInterrupted && durability === strongestLevel;
    if (canReleaseMessages || durability === 'durable') {
      this.position = Math.max(this.position, position);
      this.settled[durability] = Math.max(this.settled[durability], position);
      this.settled.recorded = Math.max(this.settled.recorded, position);
    }
    return canReleaseMessages;
  }

  /** Lowers the acknowledged positions after the archive truncated or lost data. */
  onDataLostAfter(position: number): void {
    const { recorded, durable } = this.settled;
    this.settled = { recorded: Math.min(recorded, position), durable: Math.min(durable, position) };
  }
}

/** The state of an interrupted publication's stream. */
export interface InterruptedStream {
  readonly initialTermId: number;
  /** All session ids that the publication has used. After a power failure, the catalog may hold an older one. */
  readonly sessionIds: ReadonlySet<number>;
  /** The recording's session id and stop position before this publication extended the recording. */
  readonly previous: { readonly sessionId: number | undefined; readonly stopPosition: number };
  /** The position of the oldest message that the publication still buffers for resending. */
  readonly retainedPosition: number;
  /** The start position of the first `tryClaim` message that was committed after its log buffer was closed. */
  readonly latePosition: number;
  /** The end position of the last message that the publication accepted. */
  readonly position: number;
}

/** @returns why the buffered messages can't be appended to the stopped recording, or undefined if they can. */
export function findConflict(
  stream: InterruptedStream,
  { initialTermId, sessionId, stopPosition }: Pick<RecordingDescriptor, 'initialTermId' | 'sessionId' | 'stopPosition'>,
): string | undefined {
  if (initialTermId !== stream.initialTermId) {
    return 'the archive reassigned the recording id to another recording';
  }
  if (stopPosition < stream.retainedPosition) {
    return 'the archive lost messages that the publication no longer buffers, so they cannot be resent';
  }
  if (stopPosition > stream.latePosition && stream.sessionIds.has(sessionId)) {
    return PADDED_CLAIM_MESSAGE;
  }
  const endsWithOurMessages = stream.sessionIds.has(sessionId) && stopPosition <= stream.position;
  const isUnchanged = sessionId === stream.previous.sessionId && stopPosition === stream.previous.stopPosition;
  return endsWithOurMessages || isUnchanged ? undefined : 'another publication extended the recording';
}
