// SPDX-License-Identifier: Apache-2.0
import type { AeronArchive } from '@aeron/archive/low-level';
import { ControlledAction, ImageControlledFragmentAssembler } from '@aeron/client';
import { AeronError, type AtomicBuffer, toError } from '@aeron/core/internal';
import { type ClusterToolCall, waitFor } from './tool-call.ts';

const FRAGMENT_LIMIT = 100_000;

/**
 * Reads all messages of a stopped recording. `onMessage` also gets the position at which the message ends.
 *
 * @throws AeronError ARCHIVE if the recording is missing or can't be read to its end; what `onMessage` throws.
 */
export async function readRecording(
  call: ClusterToolCall,
  archive: AeronArchive,
  recordingId: number,
  onMessage: (buffer: AtomicBuffer, offset: number, length: number, position: number) => void,
): Promise<void> {
  const stopPosition = await archive.getStopPosition(recordingId);
  if (stopPosition === (await archive.getStartPosition(recordingId))) {
    return;
  }
  const replay = await archive.replay(recordingId, call.settings.replayChannel, call.settings.replayStreamId, {}, call);
  const { image } = replay;
  let failure: Error | undefined;
  const assembler = new ImageControlledFragmentAssembler((buffer, offset, length, header) => {
    try {
      onMessage(buffer, offset, length, header.position);
      return ControlledAction.CONTINUE;
    } catch (error) {
      failure = toError(error);
      return ControlledAction.ABORT;
    }
  });
  try {
    await waitFor(call, Number.POSITIVE_INFINITY, () => {
      image.controlledPoll(assembler.onFragment, FRAGMENT_LIMIT);
      return failure ?? (image.position >= stopPosition || image.isClosed || image.isEndOfStream || undefined);
    });
    if (image.position !== stopPosition) {
      const facts = `recordingId=${recordingId} position=${image.position} stopPosition=${stopPosition}`;
      throw new AeronError(
        'ARCHIVE',
        `the recording is damaged: ${facts}: ${failure?.message ?? 'its replay ended early'}`,
      );
    }
  } finally {
    replay.close();
  }
}
