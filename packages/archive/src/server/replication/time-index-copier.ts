// SPDX-License-Identifier: Apache-2.0
/**
 * Copies the time index of a source recording to its copy, so that a point in time selects the same messages in both. A
 * Java archive has no time index. If the source is a Java archive, the copy's index holds the times at which the copied
 * data arrived. See docs/internals/archive.md#readers-and-copies.
 */
import { type Task, toError, until, withFields } from '@aeron/core/internal';
import type { ArchiveRequest } from '../../client/control/archive-request.ts';
import type { ArchiveSession } from '../../client/control/archive-session.ts';
import { ArchiveError } from '../../common/archive-error.ts';
import { appendTimeIndexEntries, lastIndexedPosition } from '../../storage/time-index.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';

/** The interval at which the source is asked for new entries. The source adds an entry once a second. */
const POLL_INTERVAL_NS = 1e9;

interface ReplicatedRecording {
  readonly srcRecordingId: number;
  readonly dstRecordingId: number;
  /** Returns the position up to which the destination recording is written. */
  readonly position: () => number;
}

export class TimeIndexCopier {
  readonly #dependencies: ConductorDependencies;
  readonly #source: ArchiveSession;
  readonly #copy: ReplicatedRecording;
  /** The position of the last entry in the local time index. */
  #indexedPosition: number;
  #request: ArchiveRequest<Uint8Array> | undefined;
  #nextPollNs = 0;
  #hasFailed = false;

  private constructor(dependencies: ConductorDependencies, source: ArchiveSession, copy: ReplicatedRecording) {
    this.#dependencies = dependencies;
    this.#source = source;
    this.#copy = copy;
    this.#indexedPosition = lastIndexedPosition(dependencies.store, copy.dstRecordingId, copy.position());
  }

  /**
   * Creates a copier if the source archive has a time index. To detect that, it sends a `ReadTimesRequest` followed by
   * an `ArchiveIdRequest`. An archive that does not know the first request ignores it, and responds only to the second.
   *
   * @returns undefined if the source has no time index.
   */
  static *open<State extends string>(
    dependencies: ConductorDependencies,
    source: ArchiveSession,
    copy: ReplicatedRecording,
    state: State,
  ): Task<TimeIndexCopier | undefined, State> {
    const request = source.request('ReadTimesRequest', {
      recordingId: copy.srcRecordingId,
      position: Number.MAX_SAFE_INTEGER,
    });
    const idRequest = source.request('ArchiveIdRequest', {});
    yield* until(state, () => idRequest.isDone || undefined);
    source.abandon(request);
    return request.isDone && request.error === undefined ? new TimeIndexCopier(dependencies, source, copy) : undefined;
  }

  /**
   * Copies new index entries from the source. An error stops the index copy but not the replication, because the data
   * matters more than its time index.
   *
   * @returns whether the local index is up to date as of the last request.
   */
  poll(): boolean {
    const nowNs = this.#dependencies.platform.clock.nanoTime();
    if (this.#hasFailed || nowNs < this.#nextPollNs) {
      return true;
    }
    this.#request ??= this.#source.request('ReadTimesRequest', {
      recordingId: this.#copy.srcRecordingId,
      position: this.#indexedPosition,
    });
    const request = this.#request;
    if (request.isDone) {
      this.#request = undefined;
      this.#nextPollNs = this.#append(request) ? 0 : nowNs + POLL_INTERVAL_NS;
    }
    return false;
  }

  /** Copies the index entries for all data copied so far. */
  *finish<State extends string>(state: State): Task<void, State> {
    yield* until(state, () => this.poll() || undefined);
    this.#nextPollNs = 0;
    yield* until(state, () => this.poll() || undefined);
  }

  /** Appends the entries of a response to the local index. @returns whether any entry was new. */
  #append({ error, descriptors: [bytes = new Uint8Array(0)] }: ArchiveRequest<Uint8Array>): boolean {
    const { store, onError } = this.#dependencies;
    const { dstRecordingId, position: copiedPosition } = this.#copy;
    const position = this.#indexedPosition;
    try {
      if (error !== undefined) {
        throw error;
      }
      this.#indexedPosition = appendTimeIndexEntries(store, dstRecordingId, bytes, {
        position,
        endPosition: copiedPosition(),
      });
    } catch (thrown) {
      this.#hasFailed = true;
      const details = withFields`recordingId=${dstRecordingId} position=${position}: ${toError(thrown).message}`;
      const text = withFields`copying the time index failed, so the replicated recording has no time index beyond this position. The next replication copies the rest of the index: ${details}`;
      onError(new ArchiveError('GENERIC', text, { category: 'WARN' }));
    }
    return this.#indexedPosition > position;
  }
}
