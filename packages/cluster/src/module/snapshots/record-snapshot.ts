// SPDX-License-Identifier: Apache-2.0
/** Writes a snapshot as a recording of its own. */

import type { ArchiveSession } from '@aeron/archive/low-level';
import { type ExclusivePublication, errorString, isRetryable } from '@aeron/client';
import { addPublication } from '@aeron/client/internal';
import { AeronError, type Task, until } from '@aeron/core/internal';
import { type ClusterMessageFields, type ClusterMessageName, MessageWriter } from '../../message-writer.ts';
import { type Recording, recordPublication } from '../../recordings/recording.ts';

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
    const recording = yield* recordPublication(archive, publication);
    yield* write((name, fields, payload) => offered(recording, offerOf(publication, name, fields, payload)));
    for (const bytes of trailing) {
      yield* offered(recording, () => publication.offer(bytes));
    }
    yield* recording.reached(publication.position);
    return recording.recordingId;
  } finally {
    pending.cancel(); // the recording ends with it
  }
}

function offerOf<Name extends ClusterMessageName>(
  publication: ExclusivePublication,
  name: Name,
  fields: ClusterMessageFields<Name>,
  payload: Uint8Array | undefined,
): () => number {
  const writer = new MessageWriter();
  const length = writer.encode(name, fields);
  return () =>
    payload === undefined
      ? publication.offer(writer.buffer, 0, length)
      : publication.offer(writer.buffer, 0, length, payload, 0, payload.length);
}

function* offered(recording: Recording, offer: () => number): Task<void> {
  yield* until('WRITE_SNAPSHOT', () => {
    recording.check();
    const result = offer();
    if (result < 0 && !isRetryable(result)) {
      throw new AeronError('SNAPSHOT_FAILED', `the snapshot can't be written: result=${errorString(result)}`);
    }
    return result > 0 || undefined;
  });
}
