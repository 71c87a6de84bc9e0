// SPDX-License-Identifier: Apache-2.0
/** The running copy of the log: the member's archive replays up to the commit position, and the local archive records that. */
import { type ArchiveRequest, type ArchiveSession, RecordingPos } from '@aeron/archive';
import { addSubscription, replayFields, settled, stopReplay, type Task, until } from '@aeron/archive/internal';
import { NULL_COUNTER_ID } from '@aeron/client';
import { SourceLocation } from '@aeron/codecs/archive';
import { ChannelUri } from '@aeron/codecs/internal';
import { AeronError } from '@aeron/core/internal';
import type { BackupContext } from './backup-context.ts';
import type { RecordedLog } from './resume-position.ts';

export class LiveLog {
  /** In the local archive. Undefined until the first copy has begun. */
  recordingId: number | undefined;
  readonly #context: BackupContext;
  readonly #archive: ArchiveSession;
  readonly #undo: (() => void)[] = [];
  #counterId: number = NULL_COUNTER_ID;
  #failure: Error | undefined;
  readonly #follower = {
    onLaterError: (error: Error): void => {
      this.#failure ??= error;
    },
  };

  constructor(context: BackupContext, archive: ArchiveSession) {
    this.#context = context;
    this.#archive = archive;
    this.recordingId = context.recordingLog.terms.at(-1)?.recordingId;
  }

  /** @param position undefined for the start of the source. @returns the local recording id. */
  *start(source: RecordedLog, position: number | undefined, commitCounterId: number): Task<number> {
    const { aeron, config, enter, platform } = this.#context;
    // A new session id keeps the data of earlier replays out, also those of an earlier process.
    const sessionId = (platform.clock.epochMs() + aeron.nextCorrelationId()) | 0;
    enter('LIVE_LOG_RECORD');
    const channel = yield* this.#record(sessionId);
    enter('LIVE_LOG_REPLAY');
    const fields = replayFields(source.recordingId, channel, config.logStreamId, {
      position,
      boundingLimitCounterId: commitCounterId,
    });
    const replay = source.archive.request('BoundedReplayRequest', fields, this.#follower);
    this.#undo.push(() => stopReplay(source.archive, replay));
    yield* settled('START_REPLAY', replay);
    this.#counterId = yield* until('AWAIT_LOG', () => {
      const counterId = RecordingPos.findCounterIdBySession(aeron.countersReader, sessionId, this.#archive.archiveId);
      return counterId === NULL_COUNTER_ID ? undefined : counterId;
    });
    this.recordingId = RecordingPos.getRecordingId(aeron.countersReader, this.#counterId);
    this.poll();
    return this.recordingId;
  }

  /** Shows the progress. @throws AeronError if the copy has ended. */
  poll(): void {
    const { aeron, counters, emit } = this.#context;
    if (this.#failure !== undefined) {
      throw this.#failure;
    }
    if (this.#counterId === NULL_COUNTER_ID || this.recordingId === undefined) {
      return;
    }
    const position = aeron.countersReader.getCounterValue(this.#counterId);
    if (!RecordingPos.isActive(aeron.countersReader, this.#counterId, this.recordingId)) {
      throw new AeronError('CLUSTER', 'the member has stopped sending the log: it is down or in an election', {
        category: 'WARN',
      });
    }
    if (position > counters.logPosition.get()) {
      counters.logPosition.set(position);
      emit('liveLogProgress', position);
    }
  }

  close(): void {
    for (const undo of this.#undo.splice(0)) {
      undo();
    }
  }

  /** A subscription of our own finds out the port. The archive then shares its socket by a tag. @returns the channel to replay to. */
  *#record(sessionId: number): Task<string> {
    const { aeron, config, platform } = this.#context;
    const { recordingId } = this;
    const uri = ChannelUri.parse(config.catchupChannel);
    const hasFreePort = uri.get('endpoint')?.endsWith(':0') === true;
    uri.put('session-id', String(sessionId));
    if (hasFreePort) {
      uri.put('tags', `${aeron.nextCorrelationId()},${aeron.nextCorrelationId()}`);
    }
    const pending = addSubscription(aeron, uri.toString(), config.logStreamId);
    try {
      const resolved = yield* until('RESOLVE_PORT', () =>
        pending.poll(platform.clock.nanoTime())?.tryResolveChannelEndpointPort(),
      );
      if (hasFreePort) {
        uri.remove('endpoint');
      }
      const fields = {
        channel: uri.toString(),
        streamId: config.logStreamId,
        sourceLocation: SourceLocation.REMOTE,
        autoStop: true,
      };
      const request =
        recordingId === undefined
          ? this.#archive.request('StartRecordingRequest2', fields, this.#follower)
          : this.#archive.request('ExtendRecordingRequest2', { ...fields, recordingId }, this.#follower);
      this.#undo.push(() => this.#stopRecording(request));
      yield* settled('RECORD_LOG', request);
      const target = ChannelUri.parse(resolved);
      target.remove('tags');
      return target.toString();
    } finally {
      pending.cancel();
    }
  }

  #stopRecording(request: ArchiveRequest): void {
    if (!request.isDone) {
      request.onDone = () => this.#stopRecording(request);
    } else if (request.error === undefined && this.#archive.state === 'CONNECTED') {
      this.#archive.abandon(request);
      this.#archive.request('StopRecordingSubscriptionRequest', { subscriptionId: request.relevantId });
    }
  }
}
