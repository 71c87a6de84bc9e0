// SPDX-License-Identifier: Apache-2.0
/** `dump`: prints recordings with their data. */

import {
  computeTermOffsetFromPosition,
  DATA_HEADER_BEGIN_FLAG,
  DATA_HEADER_BLOCK_LENGTH,
  DATA_HEADER_END_FLAG,
  DATA_HEADER_FLAGS_OFFSET,
} from '@aeron/codecs/internal';
import { ARCHIVE_SCHEMA } from '@aeron/codecs/internal-archive';
import { checkArgument, Expect, hexDump, printable } from '@aeron/core/internal';
import { FrameCursor } from '../storage/frame-cursor.ts';
import { NULL_POSITION, type RecordingDescriptor } from '../storage/recording-descriptor.ts';
import { type EntryInfo, readCatalog } from './catalog-view.ts';
import { descriptorInfo, descriptorText, printArchive, stateName } from './describe.ts';
import { type ArchiveToolContext, checkToolContext, segmentStoreOf } from './tool-context.ts';

/** The largest int64, which Java Aeron prints when there is no limit. */
const NO_LIMIT_TEXT = '9223372036854775807';

/**
 * Prints each recording with its frames.
 *
 * @param limit the number of frames of each recording to print before asking whether to continue. If it is left out,
 * all frames are printed.
 * @throws AeronError INVALID_ARGUMENT if `limit` is less than 1.
 */
export async function dump(context: ArchiveToolContext, limit?: number): Promise<void> {
  checkToolContext(context);
  checkArgument('limit', limit, Expect.optional(Expect.limit(1)));
  const frameLimit = limit ?? Number.POSITIVE_INFINITY;
  printArchive(context);
  context.print(`\nDumping up to ${limit ?? NO_LIMIT_TEXT} fragments per recording`, { limit: limit ?? null });
  const { recordings, entries } = readCatalog(context);
  for (const recording of recordings) {
    printHeading(context, recording, entries.get(recording.recordingId) as EntryInfo);
    await dumpRecording(context, recording, frameLimit);
  }
}

async function dumpRecording(
  context: ArchiveToolContext,
  recording: RecordingDescriptor,
  frameLimit: number,
): Promise<void> {
  const { recordingId, startPosition, stopPosition } = recording;
  const streamLength = streamLengthOf(recording);
  if (streamLength === 0) {
    context.print('Recording is empty');
    return;
  }
  const end = stopPosition === NULL_POSITION ? Number.MAX_SAFE_INTEGER : stopPosition;
  const frame = new FrameCursor(segmentStoreOf(context), recording, startPosition);

  let count = 0;
  while (frame.endPosition < end && frame.next()) {
    printFrame(context, recordingId, frame, computeTermOffsetFromPosition(frame.position, recording.termBufferLength));
    await context.drain?.();
    count++;
    if (count % frameLimit === 0) {
      if (streamLength !== NULL_POSITION) {
        const remaining = end - frame.endPosition;
        context.print(`${remaining} bytes of (from ${streamLength}) remaining in recording id ${recordingId}`);
      }
      if (!(await context.promptToContinue(`Specified frame limit ${frameLimit} reached. Continue? (y/n)`))) {
        break;
      }
    }
  }
  if (frame.problem !== undefined) {
    context.print(`Frame at position [${frame.position}] cannot be read: ${frame.problem}`);
  }
  frame.close();
}

/** The recorded length in bytes; -1 while the recording is active. */
function streamLengthOf({ startPosition, stopPosition }: RecordingDescriptor): number {
  return stopPosition === NULL_POSITION ? NULL_POSITION : stopPosition - startPosition;
}

function printHeading(context: ArchiveToolContext, recording: RecordingDescriptor, entry: EntryInfo): void {
  const state = stateName(recording.state);
  const ids = `sbeTemplateId=21|sbeSchemaId=${ARCHIVE_SCHEMA.id}|sbeSchemaVersion=${ARCHIVE_SCHEMA.version}|sbeBlockLength=32`;
  const lines = [
    '',
    '',
    `Recording ${recording.recordingId}`,
    `  channel: ${printable(recording.strippedChannel)}`,
    `  streamId: ${recording.streamId}`,
    `  stream length: ${streamLengthOf(recording)}`,
    `[RecordingDescriptorHeader](${ids}):length=${entry.length}|state=${state}|checksum=${entry.checksum}|reserved=0`,
    descriptorText(recording),
  ];
  context.print(lines.join('\n'), descriptorInfo(recording));
}

function printFrame({ print }: ArchiveToolContext, recordingId: number, frame: FrameCursor, termOffset: number): void {
  const { buffer, offset, frameLength, isPadding, position } = frame;
  const length = frameLength - DATA_HEADER_BLOCK_LENGTH;
  const head = `\nFrame at position [${position}] data at offset [${termOffset + DATA_HEADER_BLOCK_LENGTH}] with length = ${length}\n`;
  const info = { recordingId, position, length, isPadding };
  if (isPadding || !frame.isComplete) {
    print(`${head}${isPadding ? 'PADDING FRAME' : 'The data is missing.'}`, { ...info, base64: null });
    return;
  }
  const flags = buffer.getUint8(offset + DATA_HEADER_FLAGS_OFFSET);
  const isBegin = (flags & DATA_HEADER_BEGIN_FLAG) !== 0;
  const isEnd = (flags & DATA_HEADER_END_FLAG) !== 0;
  const fragment =
    isBegin && isEnd ? '' : `Fragmented frame. ${isBegin ? 'BEGIN_FRAGMENT' : ''}${isEnd ? 'END_FRAGMENT' : ''}\n`;
  const data = buffer.subarray(offset + DATA_HEADER_BLOCK_LENGTH, length);
  const base64 = Buffer.from(data).toString('base64');
  print(`${head}${fragment}${hexDump(data)}`, { ...info, isBegin, isEnd, base64 });
}
