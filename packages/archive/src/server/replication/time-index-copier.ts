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
import { segmentBasePosition } from '../../common/segment-files.ts';
import { decodeTimeEntries, UNKNOWN_TIME } from '../../common/time-entries.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import { coarseTimeFileName, readTimeFile } from '../../storage/time-file.ts';
import { TimeIndexWriter } from '../../storage/time-index-writer.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import { requireRecording } from '../rules/recording-rules.ts';

/** The interval at which the source is asked for the times of new data. Readers of the copy wait for them. */
const POLL_INTERVAL_NS = 20_000_000;

interface ReplicatedRecording {
  readonly srcRecordingId: number;
  readonly dstRecordingId: number;
  /** Returns the position up to which the destination recording is written. */
  readonly position: () => number;
  readonly onFailure: () => void;
}

export class TimeIndexCopier {
  readonly #dependencies: ConductorDependencies;
  readonly #source: ArchiveSession;
  readonly #copy: ReplicatedRecording;
  /** The position of the last entry in the local time index. */
  #indexedPosition: number;
  #request: ArchiveRequest<Uint8Array> | undefined;
  /** The position of the copy when the request was sent. */
  #requestedPosition = 0;
  #nextPollNs = 0;
  #hasFailed = false;

  private constructor(dependencies: ConductorDependencies, source: ArchiveSession, copy: ReplicatedRecording) {
    this.#dependencies = dependencies;
    this.#source = source;
    this.#copy = copy;
    this.#indexedPosition = lastIndexedPosition(dependencies, this.#recording, copy.position());
  }

  get #recording(): RecordingDescriptor {
    return requireRecording(this.#dependencies.catalog, this.#copy.dstRecordingId);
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
    const recordingId = copy.srcRecordingId;
    const request = source.request('ReadTimesRequest', { recordingId, position: Number.MAX_SAFE_INTEGER });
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
    if (this.#hasFailed || nowNs < this.#nextPollNs || this.#indexedPosition >= this.#copy.position()) {
      return true;
    }
    if (this.#request === undefined) {
      this.#requestedPosition = this.#copy.position();
      this.#request = this.#source.request('ReadTimesRequest', {
        recordingId: this.#copy.srcRecordingId,
        position: this.#indexedPosition,
      });
    }
    const request = this.#request;
    if (request.isDone) {
      this.#request = undefined;
      const hasMore = this.#append(request) && this.#indexedPosition < this.#requestedPosition;
      this.#nextPollNs = hasMore ? 0 : nowNs + POLL_INTERVAL_NS;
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
      const entries = decodeTimeEntries(bytes, position, copiedPosition());
      const writer = new TimeIndexWriter(store, this.#recording, position);
      try {
        const knownEntries = entries.filter(({ timeMs }) => timeMs !== UNKNOWN_TIME);
        if (knownEntries.length > 0) {
          writer.resume();
          writer.addCopied(knownEntries);
        }
      } finally {
        writer.close();
      }
      this.#indexedPosition = entries.at(-1)?.position ?? position;
    } catch (thrown) {
      this.#hasFailed = true;
      this.#copy.onFailure();
      const details = withFields`recordingId=${dstRecordingId} position=${position}: ${toError(thrown).message}`;
      const text = withFields`copying the time index failed, so later messages get the time at which they are copied: ${details}`;
      onError(new ArchiveError('GENERIC', text, { category: 'WARN' }));
    }
    return this.#indexedPosition > position;
  }
}

/** The position of the last entry up to `endPosition`, or the start of the recording if there is none. */
function lastIndexedPosition(
  { store }: ConductorDependencies,
  recording: RecordingDescriptor,
  endPosition: number,
): number {
  const { recordingId, startPosition, segmentFileLength } = recording;
  const lastIn = (path: string) => readTimeFile(store.files, path, endPosition, 0).before?.position;
  const position = Math.max(startPosition, lastIn(`${store.directory}/${coarseTimeFileName(recordingId)}`) ?? 0);
  let base = segmentBasePosition(recording, endPosition);
  for (; base + segmentFileLength > position; base -= segmentFileLength) {
    const lastPosition = lastIn(store.timeFilePathOf(recordingId, base));
    if (lastPosition !== undefined) {
      return Math.max(position, lastPosition);
    }
  }
  return position;
}
