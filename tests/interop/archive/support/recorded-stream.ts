// SPDX-License-Identifier: Apache-2.0
/** A publication that is recorded while messages are sent. */
import { ChannelUri } from '@aeron/codecs';
import type { MessageSequence } from '../../support/interop-client.ts';
import { eventually } from '../../support/wait.ts';
import type { ArchiveUser } from './archive-users.ts';

export const TERM_LENGTH = 65_536;
/** That of the archives in archives.ts. */
export const SEGMENT_LENGTH = 131_072;
export const CHANNEL = `aeron:ipc?term-length=${TERM_LENGTH}`;

/** Of a message of {@link SEGMENT_OF_MESSAGES}: payload and header, aligned. */
export const FRAME_LENGTH = 1056;

/** Messages of one length that fill a little more than a segment. */
export const SEGMENT_OF_MESSAGES: MessageSequence = { first: 0, count: 140, minLength: 1000, maxLength: 1000, seed: 5 };

export interface RecordedStream {
  readonly recordingId: number;
  readonly sessionId: number;
  /** Where the recording ends. */
  readonly position: number;
}

/**
 * Records a sequence of messages and stops.
 *
 * @param channel that of the publication.
 */
export async function recordStream(
  { client, archive }: ArchiveUser,
  streamId: number,
  run: MessageSequence,
  channel: string = CHANNEL,
): Promise<RecordedStream> {
  const sessionId = await archive.addRecordedExclusivePublication('recorded', channel, streamId);
  await client.awaitConnected('recorded');
  const { counterId, recordingId } = await eventuallyCounter(archive, sessionId);
  expect(counterId).toBeGreaterThanOrEqual(0);
  await client.publish('recorded', run);
  const { position } = await client.describe('recorded');
  await eventually('recorded', async () => (await archive.getRecordingPosition(recordingId)) === position);
  await archive.stopRecordingPublication('recorded');
  await eventually('stopped', async () => (await archive.getStopPosition(recordingId)) === position);
  await client.closePublication('recorded');
  return { recordingId, sessionId, position };
}

/**
 * Appends a sequence of messages to a recording that has stopped, and stops.
 *
 * @returns where the recording ends.
 */
export async function extendStream(
  { client, archive }: ArchiveUser,
  recordingId: number,
  run: MessageSequence,
): Promise<number> {
  const [descriptor] = await archive.listRecording(recordingId);
  if (descriptor === undefined) {
    throw new Error(`no such recording: ${recordingId}`);
  }
  const { stopPosition, initialTermId, streamId } = descriptor;
  const uri = ChannelUri.parse(CHANNEL);
  uri.initialPosition(stopPosition, initialTermId, TERM_LENGTH);
  await archive.extendRecording(recordingId, CHANNEL, streamId, 'LOCAL');
  await client.addExclusivePublication('extended', uri.toString(), streamId);
  await client.awaitConnected('extended');
  await client.publish('extended', run);
  const { position } = await client.describe('extended');
  await eventually('recorded', async () => (await archive.getRecordingPosition(recordingId)) === position);
  await archive.stopRecording(CHANNEL, streamId);
  await eventually('stopped', async () => (await archive.getStopPosition(recordingId)) === position);
  await client.closePublication('extended');
  return position;
}

async function eventuallyCounter(archive: ArchiveUser['archive'], sessionId: number) {
  await eventually('a counter', async () => (await archive.recordingCounter(sessionId)).counterId >= 0);
  return archive.recordingCounter(sessionId);
}
