// SPDX-License-Identifier: Apache-2.0
/** Reads the messages of a recording by replaying it. The caller must poll the archive session. */
import type { Replay } from '@aeron/archive';
import { openReplay } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import {
  ControlledAction,
  type ControlledFragmentHandler,
  ImageControlledFragmentAssembler,
} from '@aeron/client/low-level';
import { AeronError, type AtomicBuffer, type Task, toError, withFields } from '@aeron/core/internal';

const FRAGMENT_LIMIT = 4096;

/** A recording, and the stream on which it is replayed. */
export interface ReplaySource {
  readonly recordingId: number;
  readonly replayChannel: string;
  readonly replayStreamId: number;
}

export interface RecordingRange extends ReplaySource {
  readonly startPosition: number;
  readonly stopPosition: number;
}

/** Receives a reassembled message, and the position at which it ends. @returns true to stop reading. */
export type OnMessage = (buffer: AtomicBuffer, offset: number, length: number, position: number) => boolean;

/** Replays a range, and passes its messages to `onMessage`. See `readReplay`. */
export function* readRecording(archive: ArchiveSession, range: RecordingRange, onMessage: OnMessage): Task<number> {
  if (range.startPosition >= range.stopPosition) {
    return 0;
  }
  const replay = yield* openRangeReplay(archive, range);
  try {
    return yield* readReplay(replay, range, onMessage);
  } finally {
    replay.close();
  }
}

/** Opens a replay of the range, which must not be empty. */
export function openRangeReplay(archive: ArchiveSession, range: RecordingRange): Task<Replay> {
  const { recordingId, replayChannel, replayStreamId, startPosition: position, stopPosition } = range;
  const params = { position, length: stopPosition - position };
  return openReplay(archive, { recordingId, replayChannel, replayStreamId, params });
}

/**
 * Reads until `onMessage` returns true, or to the end of the range. Without `onMessage` the fragments are skipped.
 *
 * @returns the number of fragments.
 * @throws AeronError ARCHIVE if the replay ends early; any error from `onMessage`.
 */
export function* readReplay({ image }: Replay, range: RecordingRange, onMessage?: OnMessage): Task<number> {
  let isDone = false;
  let failure: Error | undefined;
  const onFragment: ControlledFragmentHandler =
    onMessage === undefined
      ? () => ControlledAction.CONTINUE
      : new ImageControlledFragmentAssembler((buffer, offset, length, header) => {
          try {
            isDone = onMessage(buffer, offset, length, header.position);
          } catch (error) {
            // Rethrown below, because an error thrown here would go to the Aeron client's error handler.
            failure = toError(error);
            isDone = true;
          }
          return isDone ? ControlledAction.BREAK : ControlledAction.CONTINUE;
        }).onFragment;
  const { recordingId, stopPosition } = range;
  let fragmentCount = 0;
  for (;;) {
    const { position } = image;
    fragmentCount += image.controlledPoll(onFragment, FRAGMENT_LIMIT);
    if (failure !== undefined) {
      throw failure;
    }
    if (isDone || image.position >= stopPosition) {
      return fragmentCount;
    }
    if (image.position === position && (image.isClosed || image.isEndOfStream)) {
      const details = withFields`recordingId=${recordingId} position=${position} stopPosition=${stopPosition}`;
      throw new AeronError('ARCHIVE', withFields`replay ended early: ${details}`);
    }
    yield 'READ_RECORDING';
  }
}
