// SPDX-License-Identifier: Apache-2.0
/** Writes a snapshot as a recording of its own. */
import { type ArchiveSession, RecordingPos } from '@aeron/archive';
import { addPublication, settled, type Task, until } from '@aeron/archive/internal';
import { type ExclusivePublication, isRetryable, NULL_COUNTER_ID, ReadableCounter } from '@aeron/client';
import { SourceLocation } from '@aeron/codecs/archive';
import { ChannelUri } from '@aeron/codecs/internal';
import { AeronError } from '@aeron/core/internal';
import { type ClusterMessageFields, type ClusterMessageName, MessageWriter } from '../message-writer.ts';

export interface SnapshotTarget {
  readonly channel: string;
  readonly streamId: number;
}

/** Appends one message of the snapshot. */
export type WriteMessage = <Name extends ClusterMessageName>(
  name: Name,
  fields: ClusterMessageFields<Name>,
  /** Follows the message. */
  payload?: Uint8Array,
) => Task<void>;

/**
 * Ends when everything is recorded.
 *
 * @param write writes the messages.
 * @param trailing messages of an extension, which follow as they are.
 * @returns the recording.
 */
export function* recordSnapshot(
  archive: ArchiveSession,
  { channel, streamId }: SnapshotTarget,
  write: (message: WriteMessage) => Task<void>,
  trailing: Iterable<Uint8Array> = [],
): Task<number> {
  const { aeron, config } = archive;
  const pending = addPublication(aeron, channel, streamId);
  try {
    const publication = yield* until('ADD_SNAPSHOT_PUBLICATION', () => pending.poll(config.platform.clock.nanoTime()));
    const counter = yield* startRecording(archive, publication);
    const recordingId = RecordingPos.getRecordingId(aeron.countersReader, counter.counterId);
    yield* write((name, fields, payload) => offerMessage(publication, name, fields, payload));
    for (const bytes of trailing) {
      yield* offered(() => publication.offer(bytes));
    }
    const { position } = publication;
    yield* until('AWAIT_SNAPSHOT', () => {
      if (!RecordingPos.isActive(aeron.countersReader, counter.counterId, recordingId)) {
        throw new AeronError('AERON', `the recording of the snapshot has stopped: recordingId=${recordingId}`);
      }
      return counter.get() >= position || undefined;
    });
    return recordingId;
  } finally {
    pending.cancel(); // the recording ends with it
  }
}

function* startRecording(archive: ArchiveSession, publication: ExclusivePublication): Task<ReadableCounter> {
  const { sessionId, streamId } = publication;
  const channel = ChannelUri.addSessionId(publication.channel, sessionId);
  const fields = { channel, streamId, sourceLocation: SourceLocation.LOCAL, autoStop: true };
  yield* settled('RECORD_SNAPSHOT', archive.request('StartRecordingRequest2', fields));
  const counters = archive.aeron.countersReader;
  const counterId = yield* until('RECORD_SNAPSHOT', () => {
    const id = RecordingPos.findCounterIdBySession(counters, sessionId, archive.archiveId);
    return id === NULL_COUNTER_ID ? undefined : id;
  });
  return new ReadableCounter(counters, counterId);
}

function* offerMessage<Name extends ClusterMessageName>(
  publication: ExclusivePublication,
  name: Name,
  fields: ClusterMessageFields<Name>,
  payload: Uint8Array | undefined,
): Task<void> {
  const writer = new MessageWriter();
  const length = writer.encode(name, fields);
  yield* offered(() =>
    payload === undefined
      ? publication.offer(writer.buffer, 0, length)
      : publication.offer(writer.buffer, 0, length, payload, 0, payload.length),
  );
}

function* offered(offer: () => number): Task<void> {
  yield* until('WRITE_SNAPSHOT', () => {
    const result = offer();
    if (result < 0 && !isRetryable(result)) {
      throw new AeronError('AERON', `the snapshot can't be written: result=${result}`);
    }
    return result > 0 || undefined;
  });
}
