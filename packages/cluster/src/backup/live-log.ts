// SPDX-License-Identifier: Apache-2.0
/**
 * The running copy of the log: the member's archive replays up to the commit position, and the local archive records
 * that.
 */

import { replayFields, settled, stopReplay } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import { addSubscription } from '@aeron/client/internal';
import { ChannelUri } from '@aeron/codecs/internal';
import { AeronError, isAeronError, type Task, until } from '@aeron/core/internal';
import { Recording } from '../recordings/recording.ts';
import type { BackupDependencies } from './backup-dependencies.ts';
import type { RecordedLog } from './resume-position.ts';

export class LiveLog {
  /** The id in the local archive. Undefined until the first copy has begun. */
  recordingId: number | undefined;
  readonly #dependencies: BackupDependencies;
  readonly #archive: ArchiveSession;
  readonly #undo: (() => void)[] = [];
  #recording: Recording | undefined;
  #failure: Error | undefined;
  readonly #follower = {
    onLaterError: (error: Error): void => {
      this.#failure ??= error;
    },
  };

  constructor(dependencies: BackupDependencies, archive: ArchiveSession) {
    this.#dependencies = dependencies;
    this.#archive = archive;
    this.recordingId = dependencies.recordingLog.terms.at(-1)?.recordingId;
  }

  /** @param position undefined for the start of the source. @returns the local recording id. */
  *start(source: RecordedLog, position: number | undefined, commitCounterId: number): Task<number> {
    const { aeron, config, enter, platform } = this.#dependencies;
    // A new session id keeps the data of earlier replays out, also those of an earlier process.
    const sessionId = (platform.clock.epochMs() + aeron.nextCorrelationId()) | 0;
    enter('LIVE_LOG_RECORD');
    const { channel, recording } = yield* this.#record(sessionId);
    enter('LIVE_LOG_REPLAY');
    const fields = replayFields(source.recordingId, channel, config.logStreamId, {
      position,
      boundingLimitCounterId: commitCounterId,
    });
    const replay = source.archive.request('BoundedReplayRequest', fields, this.#follower);
    this.#undo.push(() => stopReplay(source.archive, replay));
    yield* settled('START_REPLAY', replay);
    this.recordingId = yield* recording.started();
    this.poll();
    return this.recordingId;
  }

  /** Reports the progress. @throws AeronError if the copy has ended. */
  poll(): void {
    const { counters, emit } = this.#dependencies;
    if (this.#failure !== undefined) {
      throw this.#failure;
    }
    if (this.#recording === undefined) {
      return;
    }
    const { failure: cause, position } = this.#recording;
    if (cause !== undefined) {
      const text = 'the member has stopped sending the log: it is down or in an election';
      throw isAeronError(cause, 'CLUSTER') ? new AeronError('CLUSTER', text, { category: 'WARN' }) : cause;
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

  /**
   * Opens a subscription to learn the port. The archive then shares its socket by a tag.
   *
   * @returns the channel to replay to.
   */
  *#record(sessionId: number): Task<{ readonly channel: string; readonly recording: Recording }> {
    const { aeron, config, platform } = this.#dependencies;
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
      const source = { channel: uri.toString(), streamId: config.logStreamId, sourceLocation: 'REMOTE' } as const;
      const recording = new Recording(this.#archive, source, recordingId);
      this.#recording = recording;
      this.#undo.push(() => recording.stop());
      yield* recording.subscribed();
      const target = ChannelUri.parse(resolved);
      target.remove('tags');
      return { channel: target.toString(), recording };
    } finally {
      pending.cancel();
    }
  }
}
