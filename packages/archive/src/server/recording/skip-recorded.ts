// SPDX-License-Identifier: Apache-2.0
/** A subscription joins at the slowest subscriber, which may be behind what the archive has recorded. */
import type { Image } from '@aeron/client';
import { ControlledAction } from '@aeron/client/low-level';
import { DATA_HEADER_BLOCK_LENGTH, DATA_HEADER_END_FLAG, DATA_HEADER_FLAGS_OFFSET } from '@aeron/codecs/internal';
import { type AtomicBuffer, toError } from '@aeron/core/internal';
import { FrameCursor } from '../../storage/frame-cursor.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import type { SegmentStore } from '../../storage/segment-store.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';

/** Consumes the messages of a new image that earlier recordings have. @returns the position after them. */
export function skipRecorded({ catalog, store, onError }: ConductorDependencies, image: Image): number {
  const { sessionId, initialTermId, joinPosition, subscription } = image;
  const filter = { streamId: subscription.streamId, sessionId };
  const overlapping: RecordingDescriptor[] = [];
  let previous = catalog.findLast(filter);
  while (previous?.initialTermId === initialTermId && previous.stopPosition > joinPosition) {
    overlapping.unshift(previous);
    previous = catalog.findLast({ ...filter, beforeRecordingId: previous.recordingId });
  }
  try {
    for (const recording of overlapping) {
      if (image.position >= recording.startPosition) {
        skipEqualFrames(store, recording, image, lastMessageEnd(store, recording, image.position));
      }
    }
  } catch (error) {
    onError(toError(error)); // An unreadable file of another recording must not prevent this one.
  }
  return Math.max(image.position, joinPosition);
}

/** A recording can stop within a message. The next one then needs all of that message. */
function lastMessageEnd(store: SegmentStore, recording: RecordingDescriptor, from: number): number {
  using frame = new FrameCursor(store, recording, from);
  let end = from;
  while (frame.endPosition < recording.stopPosition && frame.next()) {
    const flags = frame.buffer.getUint8(frame.offset + DATA_HEADER_FLAGS_OFFSET);
    end = frame.isPadding || (flags & DATA_HEADER_END_FLAG) !== 0 ? frame.endPosition : end;
  }
  return end;
}

/** The bytes are compared, because a channel can give a new publication the ids and positions of an old one. */
function skipEqualFrames(store: SegmentStore, recording: RecordingDescriptor, image: Image, end: number): void {
  using frame = new FrameCursor(store, recording, image.position);
  let isEqual = true;
  const compare = (buffer: AtomicBuffer, offset: number, length: number) => {
    isEqual = false;
    try {
      let hasFrame = frame.next();
      while (hasFrame && frame.isPadding) {
        hasFrame = frame.next();
      }
      if (hasFrame && frame.isComplete && frame.frameLength === DATA_HEADER_BLOCK_LENGTH + length) {
        const stored = frame.buffer.subarray(frame.offset + DATA_HEADER_BLOCK_LENGTH, length);
        isEqual = Buffer.compare(stored, buffer.subarray(offset, length)) === 0;
      }
    } catch {
      // A poll consumes the frame of a handler that throws. It is better to record that frame again.
    }
    return isEqual ? ControlledAction.CONTINUE : ControlledAction.ABORT;
  };
  // Each poll reads one term at most.
  for (let position = -1; isEqual && image.position > position;) {
    position = image.position;
    image.boundedControlledPoll(compare, end, image.termBufferLength);
  }
}
