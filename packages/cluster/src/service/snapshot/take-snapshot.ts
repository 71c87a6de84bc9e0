// SPDX-License-Identifier: Apache-2.0
/**
 * Writes the snapshot of a service: an entry for each client session, and then the messages of the service.
 *
 * @source aeron-cluster/ServiceSnapshotTaker
 */

import type { ArchiveSession } from '@aeron/archive/low-level';
import type { ExclusivePublication, MessageBytes, MessageParts } from '@aeron/client';
import { type Clock, settledPromise, type Task } from '@aeron/core/internal';
import { type SnapshotEntry, type SnapshotWriter, writeSnapshot } from '../../recordings/snapshot-format.ts';
import type { LogState } from '../log-state.ts';
import type { ClientSession } from '../sessions/client-session.ts';
import type { SnapshotSequence } from './snapshot-contents.ts';

/** Messages that are written in a duty cycle. */
const MESSAGES_PER_STEP = 64;
/** The bytes that are written in a duty cycle. During a background snapshot, log entries wait for that long. */
const LENGTH_PER_STEP = 256 * 1024;
/** Ends the step earlier if the service is slow to produce them, as it is until V8 has compiled that code. */
const STEP_NS = 500_000;

/** The content of a snapshot, and its destination. */
export interface SnapshotSource {
  readonly channel: string;
  readonly streamId: number;
  readonly state: Pick<LogState, 'logPosition' | 'leadershipTermId' | 'timeUnit'>;
  readonly appVersion: number;
  readonly sessions: Iterable<ClientSession>;
  readonly contents: (recordingId: number) => SnapshotSequence;
  /** Sees each message of the service before it is written. */
  readonly onMessage: (message: MessageBytes | MessageParts) => void;
  /** Called for each message, so that the thread does not idle between them. */
  readonly onWritten: () => void;
}

/** @returns the id of the recording, which is complete. @throws Error if the snapshot failed, whatever the reason. */
export function takeSnapshot(archive: ArchiveSession, source: SnapshotSource): Task<number> {
  const { logPosition, leadershipTermId, timeUnit = 'MILLIS' } = source.state;
  return writeSnapshot(archive, {
    ...source,
    owner: 'service',
    leadershipTermId,
    logPosition,
    timeUnit,
    entries: Array.from(
      source.sessions,
      ({ id, responseStreamId, responseChannel, encodedPrincipal }): SnapshotEntry => [
        'ClientSession',
        { clusterSessionId: id, responseStreamId, responseChannel, encodedPrincipal },
      ],
    ),
    writeBody: (writer) =>
      new BodyWriter(writer, source.onWritten, archive.config.platform.clock).contents(
        source.contents(writer.recording.recordingId),
        source.onMessage,
      ),
  });
}

/** Writes the messages of the service in short steps. */
class BodyWriter {
  readonly #writer: SnapshotWriter;
  readonly #publication: ExclusivePublication;
  readonly #onWritten: () => void;
  readonly #clock: Clock;
  #stepEndNs = 0;
  #count = 0;
  #stepPosition = 0;

  constructor(writer: SnapshotWriter, onWritten: () => void, clock: Clock) {
    this.#writer = writer;
    this.#publication = writer.publication;
    this.#onWritten = onWritten;
    this.#clock = clock;
  }

  *contents(contents: SnapshotSequence, onMessage: SnapshotSource['onMessage']): Task<void> {
    if (Symbol.iterator in contents) {
      for (const message of contents) {
        onMessage(message);
        yield* this.#write(message);
      }
      return;
    }
    const iterator = contents[Symbol.asyncIterator]();
    for (;;) {
      const { done, value } = yield* settledPromise('AWAIT_SERVICE', this.#writeSome(iterator, onMessage));
      if (done) {
        return;
      }
      yield* this.#write(value);
    }
  }

  /**
   * Each wait of the task costs a turn of the event loop, which is too much for a single message.
   *
   * @returns the first result that is not written.
   */
  async #writeSome<Part extends MessageBytes | MessageParts>(
    iterator: AsyncIterator<Part>,
    onMessage: SnapshotSource['onMessage'],
  ): Promise<IteratorResult<Part>> {
    const endPosition = this.#publication.position + LENGTH_PER_STEP;
    for (;;) {
      const next = await iterator.next();
      if (next.done) {
        return next;
      }
      onMessage(next.value);
      if (this.#publication.position >= endPosition || this.#publication.offer(next.value) < 0) {
        return next;
      }
    }
  }

  *#write(message: MessageBytes | MessageParts): Task<void> {
    const isFull =
      ++this.#count % MESSAGES_PER_STEP === 0 || this.#publication.position - this.#stepPosition >= LENGTH_PER_STEP;
    if (isFull || this.#clock.nanoTime() >= this.#stepEndNs) {
      this.#stepPosition = this.#publication.position;
      yield 'WRITE'; // lets the member send its heartbeats
      this.#stepEndNs = this.#clock.nanoTime() + STEP_NS;
    }
    yield* this.#writer.write(message);
    this.#onWritten();
  }
}
