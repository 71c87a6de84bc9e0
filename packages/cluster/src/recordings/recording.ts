// SPDX-License-Identifier: Apache-2.0
/** A stream that the local archive records for the cluster: the log, its backup, or a snapshot. */

import type { SourceLocationName } from '@aeron/archive';
import { awaitDone } from '@aeron/archive/internal';
import { type ArchiveRequest, type ArchiveSession, RecordingPos } from '@aeron/archive/low-level';
import type { ExclusivePublication } from '@aeron/client';
import { NULL_COUNTER_ID, NULL_VALUE } from '@aeron/client/low-level';
import { ChannelUri } from '@aeron/codecs/internal';
import { SourceLocation } from '@aeron/codecs/internal-archive';
import { AeronError, ignoreErrorCode, type Task, until, withFields } from '@aeron/core/internal';

/** The stream to record. */
export interface RecordingSource {
  readonly channel: string;
  readonly streamId: number;
  readonly sourceLocation: SourceLocationName;
}

/** A recording in the local archive. It stops automatically when its stream ends. */
export class Recording {
  readonly #archive: ArchiveSession;
  readonly #startRequest: ArchiveRequest;
  #stopRequest: ArchiveRequest | undefined;
  #recordingId: number = NULL_VALUE;
  #counterId: number = NULL_COUNTER_ID;
  #position: number = NULL_VALUE;
  #asyncError: Error | undefined;
  #hasStopped = false;

  /** Asks the archive to start a new recording, or to extend the recording `recordingId`. */
  constructor(archive: ArchiveSession, { channel, streamId, sourceLocation }: RecordingSource, recordingId?: number) {
    const fields = { channel, streamId, sourceLocation: SourceLocation[sourceLocation], autoStop: true };
    const listener: Parameters<ArchiveSession['request']>[2] = {
      onSignal: (event) => {
        this.#recordingId = event.recordingId;
        if (event.signal === 'STOP') {
          this.#hasStopped = true;
          archive.abandon(this.#startRequest);
        }
      },
      onAsyncError: (error) => {
        this.#asyncError ??= error;
      },
    };
    this.#archive = archive;
    this.#startRequest =
      recordingId === undefined
        ? archive.request('StartRecordingRequest2', fields, listener)
        : archive.request('ExtendRecordingRequest2', { ...fields, recordingId }, listener);
  }

  /** The id of the recording. Valid after `started()` has completed. */
  get recordingId(): number {
    return this.#recordingId;
  }

  /** The recorded position, or -1 until `started()` has completed. */
  get position(): number {
    if (this.#counterId !== NULL_COUNTER_ID) {
      const position = this.#archive.aeron.countersReader.getRoundedCounterValue(this.#counterId);
      // Use the value only if the recording is still active after the read, because the counter may have been reused.
      if (position > this.#position && this.#isActive) {
        this.#position = position;
      }
    }
    return this.#position;
  }

  /** The reason why the archive stopped recording, or undefined if it has not stopped. */
  get failure(): Error | undefined {
    const hasStopped = this.#hasStopped || (this.#counterId !== NULL_COUNTER_ID && !this.#isActive);
    if (this.#asyncError === undefined && hasStopped) {
      return new AeronError(
        'RECORDING_STOPPED',
        withFields`recording stopped unexpectedly: recordingId=${this.#recordingId}`,
      );
    }
    return this.#asyncError;
  }

  check(): void {
    const { failure } = this;
    if (failure !== undefined) {
      throw failure;
    }
  }

  /** Completes when the archive has subscribed to the stream. */
  *subscribed(): Task<void> {
    yield* awaitDone('START_RECORDING', this.#startRequest);
  }

  /** Completes when the archive receives the stream. @returns the recording id. */
  *started(): Task<number> {
    const { aeron, archiveId } = this.#archive;
    yield* this.subscribed();
    this.#counterId = yield* until('AWAIT_RECORDING', () => {
      this.check();
      const counterId = RecordingPos.findCounterIdByRecording(aeron.countersReader, this.#recordingId, archiveId);
      return counterId === NULL_COUNTER_ID ? undefined : counterId;
    });
    return this.#recordingId;
  }

  /** Completes when the archive has recorded up to the position. */
  *reached(position: number): Task<void> {
    while (this.position < position) {
      this.check();
      yield 'AWAIT_RECORDED';
    }
  }

  /** Asks the archive to stop recording. If the start request is pending, it waits for that first. Idempotent. */
  stop(): void {
    const request = this.#startRequest;
    if (!request.isDone) {
      request.onDone = () => this.stop();
      return;
    }
    this.#archive.abandon(request);
    if (request.error === undefined) {
      const subscriptionId = request.relevantId;
      this.#stopRequest ??= this.#archive.request('StopRecordingSubscriptionRequest', { subscriptionId });
    }
  }

  /** Stops the recording. Completes when the archive has unsubscribed from the stream. */
  *stopped(): Task<void> {
    yield* until('START_RECORDING', () => this.#startRequest.isDone || undefined);
    this.stop();
    if (this.#stopRequest !== undefined) {
      yield* ignoreErrorCode('ARCHIVE', awaitDone('STOP_RECORDING', this.#stopRequest)); // it may have stopped already
    }
  }

  /** The id of the counter that holds the recorded position; undefined once the recording has stopped. */
  get counterId(): number | undefined {
    return this.#hasStopped ? undefined : this.#counterId;
  }

  get #isActive(): boolean {
    return RecordingPos.isActive(this.#archive.aeron.countersReader, this.#counterId, this.#recordingId);
  }
}

/** Starts a new recording of a local publication. The task completes once the archive is receiving the stream. */
export function* recordPublication(archive: ArchiveSession, publication: ExclusivePublication): Task<Recording> {
  const channel = ChannelUri.addSessionId(publication.channel, publication.sessionId);
  const recording = new Recording(archive, { channel, streamId: publication.streamId, sourceLocation: 'LOCAL' });
  yield* recording.started();
  return recording;
}
