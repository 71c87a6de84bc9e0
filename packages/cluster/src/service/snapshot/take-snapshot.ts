// SPDX-License-Identifier: Apache-2.0
/**
 * Writes a snapshot to a new recording of the archive:
 *
 *     begin marker │ one message for each client session │ end marker │ messages of the service
 *
 * @source aeron-cluster/ServiceSnapshotTaker
 */

import type { ArchiveSession } from '@aeron/archive/low-level';
import {
  type ExclusivePublication,
  errorString,
  isRetryable,
  type MessageBytes,
  type MessageParts,
} from '@aeron/client';
import { addPublication } from '@aeron/client/internal';
import { ClientSessionFlyweight, ClusterTimeUnit, SnapshotMark, SnapshotMarkerFlyweight } from '@aeron/codecs/cluster';
import { AeronError, AtomicBuffer, type Clock, settledPromise, type Task, until } from '@aeron/core/internal';
import { type Recording, recordPublication } from '../../recordings/recording.ts';
import type { LogState } from '../log-state.ts';
import type { ClientSession } from '../sessions/client-session.ts';
import type { SnapshotSequence } from './snapshot-contents.ts';

/** Type of a snapshot with the state of a service. */
export const SERVICE_SNAPSHOT_TYPE_ID = 2;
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
export function* takeSnapshot(archive: ArchiveSession, source: SnapshotSource): Task<number> {
  const { aeron, config } = archive;
  const pending = addPublication(aeron, source.channel, source.streamId);
  try {
    const publication = yield* until('ADD_PUBLICATION', () => pending.poll(config.platform.clock.nanoTime()));
    const recording = yield* recordPublication(archive, publication);
    const writer = new SnapshotWriter(publication, recording, source.onWritten, config.platform.clock);
    yield* writer.mark('BEGIN', source);
    for (const session of source.sessions) {
      yield* writer.session(session);
    }
    yield* writer.mark('END', source);
    yield* writer.contents(source.contents(recording.recordingId), source.onMessage);
    yield* recording.reached(publication.position);
    return recording.recordingId;
  } finally {
    pending.cancel();
  }
}

class SnapshotWriter {
  readonly #publication: ExclusivePublication;
  readonly #recording: Recording;
  readonly #onWritten: () => void;
  readonly #clock: Clock;
  #stepEndNs = 0;
  #count = 0;
  #stepPosition = 0;

  constructor(publication: ExclusivePublication, recording: Recording, onWritten: () => void, clock: Clock) {
    this.#clock = clock;
    this.#onWritten = onWritten;
    this.#publication = publication;
    this.#recording = recording;
  }

  *mark(mark: keyof typeof SnapshotMark, { state, appVersion }: SnapshotSource): Task<void> {
    const { logPosition, leadershipTermId, timeUnit = 'MILLIS' } = state;
    const buffer = AtomicBuffer.allocate(SnapshotMarkerFlyweight.computeLength());
    new SnapshotMarkerFlyweight().wrapAndApplyHeader(buffer, 0).set({
      typeId: SERVICE_SNAPSHOT_TYPE_ID,
      logPosition,
      leadershipTermId,
      index: 0,
      mark: SnapshotMark[mark],
      timeUnit: ClusterTimeUnit[timeUnit],
      appVersion,
    });
    yield* this.#write(buffer);
  }

  *session({ id, responseStreamId, responseChannel, encodedPrincipal }: ClientSession): Task<void> {
    const length = ClientSessionFlyweight.computeLength(responseChannel.length, encodedPrincipal.length);
    const buffer = AtomicBuffer.allocate(length);
    new ClientSessionFlyweight()
      .wrapAndApplyHeader(buffer, 0)
      .set({ clusterSessionId: id, responseStreamId, responseChannel, encodedPrincipal });
    yield* this.#write(buffer);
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
    yield* until('WRITE', () => {
      const result = this.#publication.offer(message);
      if (result < 0 && !isRetryable(result)) {
        throw new AeronError('SNAPSHOT_FAILED', `the snapshot can't be written: result=${errorString(result)}`);
      }
      if (result < 0) {
        this.#recording.check();
      }
      return result > 0 || undefined;
    });
    this.#onWritten();
  }
}
