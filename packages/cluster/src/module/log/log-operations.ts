// SPDX-License-Identifier: Apache-2.0
/**
 * The long-running effects of the consensus rules, one task each. At most one runs; beginning another ends it.
 *
 * | operation | ends with |
 * | --- | --- |
 * | closeLog | logClosed |
 * | openLogPublication | logPublicationOpened |
 * | replicateLog | replicationEnded |
 * | replayLog | replayEnded |
 * | joinLogAsLeader, joinLogAsFollower | logJoined, liveLogMissed |
 * | appendTermEvent | termEventAppended |
 */

import { openReplay } from '@aeron/archive/internal';
import { ChannelUri } from '@aeron/codecs/internal';
import { AeronError, AgentTerminationError, type Task, toError, until } from '@aeron/core/internal';
import type { CloseLog, Effect, ReplayLog } from '../../consensus/effects.ts';
import type { Input, LogClosed, ReplayEnded } from '../../consensus/inputs.ts';
import { joinLogAsFollower, replicateLog } from './follower-log.ts';
import { joinServices } from './join-services.ts';
import { appendTermEvent, joinLogAsLeader, openLogPublication } from './leader-log.ts';
import type { LogDependencies } from './log-dependencies.ts';

const OPERATIONS = {
  closeLog,
  openLogPublication,
  replicateLog,
  replayLog,
  joinLogAsLeader,
  joinLogAsFollower,
  appendTermEvent,
} as const satisfies {
  readonly [Type in Effect['type']]?: (dependencies: LogDependencies, effect: never) => Task<Input>;
};

export type LogOperation = Extract<Effect, { readonly type: keyof typeof OPERATIONS }>;

export class LogOperations {
  readonly #dependencies: LogDependencies;
  #task: Task<Input> | undefined;
  #type: LogOperation['type'] | undefined;

  constructor(dependencies: LogDependencies) {
    this.#dependencies = dependencies;
  }

  begin(effect: LogOperation): void {
    this.cancel();
    const operation = OPERATIONS[effect.type] as (dependencies: LogDependencies, effect: LogOperation) => Task<Input>;
    this.#type = effect.type;
    this.#task = operation(this.#dependencies, effect);
  }

  /** Ends the running operation without a result. */
  cancel(): void {
    const task = this.#task;
    this.#task = undefined;
    task?.return(undefined as never);
  }

  /**
   * One step.
   *
   * @returns the end of the operation; undefined until then.
   * @throws AgentTerminationError if the log can't be closed: then it is unknown what is on disk, and the member must
   * end.
   */
  poll(): Input | undefined {
    const task = this.#task;
    if (task === undefined) {
      return undefined;
    }
    try {
      const { done, value } = task.next();
      if (done !== true) {
        return undefined;
      }
      this.#task = undefined;
      return value;
    } catch (error) {
      this.#task = undefined;
      if (this.#type === 'closeLog') {
        throw new AgentTerminationError(`the log can't be closed: ${toError(error).message}`, { cause: error });
      }
      this.#dependencies.onError(toError(error));
      return { type: 'logFailed', reason: toError(error).message, isEndOfStream: false };
    }
  }
}

/** Stops all writes to the recording, and truncates what the next leader lacks. */
function* closeLog(dependencies: LogDependencies, effect: CloseLog): Task<LogClosed> {
  const { catchupReplays, publisher, reader, recording, recordingLog, rollBack, streams } = dependencies;
  const { commitPosition, truncatePosition, truncateTermId } = effect;
  rollBack(commitPosition);
  catchupReplays.stopAll();
  publisher.publication = undefined;
  reader.image = undefined;
  streams.publication?.close();
  streams.destinations.closeAll();
  streams.subscription?.close();
  streams.publication = undefined;
  streams.subscription = undefined;
  yield* recording.stop();
  if (truncatePosition >= 0) {
    yield* recording.truncate(truncatePosition);
    recordingLog.truncate(truncateTermId, truncatePosition);
  }
  return { type: 'logClosed', appendPosition: recording.position };
}

/** Module and services read the same replay. The agent polls the reader as it does with the log of a leader. */
function* replayLog(dependencies: LogDependencies, { position, stopPosition }: ReplayLog): Task<ReplayEnded> {
  const { archive, config, reader, recording } = dependencies;
  const { replayChannel, replayStreamId } = config;
  const replay = yield* openReplay(archive, {
    recordingId: recording.recordingId,
    replayChannel,
    replayStreamId,
    params: { position, length: stopPosition - position },
  });
  try {
    const { image } = replay;
    yield* joinServices(dependencies, {
      channel: ChannelUri.addSessionId(replayChannel, image.sessionId),
      streamId: replayStreamId,
      sessionId: image.sessionId,
      position,
      maxPosition: stopPosition,
      isStartup: true,
      role: 'FOLLOWER',
    });
    reader.image = image;
    yield* until('REPLAY_LOG', () => {
      if (image.isClosed && image.position < stopPosition) {
        const facts = `position=${image.position} stopPosition=${stopPosition}`;
        throw new AeronError('CLUSTER', `the replay of the log has ended too early: ${facts}`);
      }
      return image.position >= stopPosition || undefined;
    });
    return { type: 'replayEnded', position: stopPosition };
  } finally {
    reader.image = undefined;
    replay.close();
  }
}
