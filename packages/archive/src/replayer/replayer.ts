// SPDX-License-Identifier: Apache-2.0
/**
 * The agent that sends recordings to publications. An error ends only the replay in which it happens.
 *
 * @source aeron-archive/ArchiveConductor.Replayer, aeron-archive/SessionWorker
 */
import { DATA_HEADER_BLOCK_LENGTH } from '@aeron/codecs/internal';
import {
  type Agent,
  type AgentInbox,
  type AgentOutbox,
  AtomicBuffer,
  type ErrorHandler,
  toError,
} from '@aeron/core/internal';
import { createChecksum } from '../checksum/checksum.ts';
import type { ArchiveFailure } from '../recorder/recorder-commands.ts';
import type { ArchiveConfig } from '../server/config/archive-config.ts';
import type { ReplayDependencies } from './replay-dependencies.ts';
import { ReplaySession } from './replay-session.ts';
import type { ReplayerCommand, ReplayerReply, StartReplayCommand } from './replayer-commands.ts';

const COMMANDS_PER_CYCLE = 10;

/** The dependencies that the replayer's thread provides. */
export interface ReplayerDependencies extends Omit<ReplayDependencies, 'header' | 'checksum'> {
  readonly config: ReplayDependencies['config'] & Pick<ArchiveConfig, 'replayChecksum'>;
}

/** The queues between the replayer and the conductor. */
export interface ReplayerQueues {
  readonly commands: AgentInbox<ReplayerCommand>;
  readonly replies: AgentOutbox<ReplayerReply>;
}

export class Replayer implements Agent {
  readonly roleName = 'archive-replayer';
  readonly #dependencies: ReplayDependencies;
  readonly #queues: ReplayerQueues;
  readonly #onError: ErrorHandler;
  readonly #sessions = new Map<bigint, ReplaySession>();
  readonly #onCommand = (command: ReplayerCommand): void => this.#execute(command);

  /** @param onError takes errors that concern no client. */
  constructor(dependencies: ReplayerDependencies, queues: ReplayerQueues, onError: ErrorHandler) {
    const { replayChecksum } = dependencies.config;
    this.#dependencies = {
      ...dependencies,
      header: AtomicBuffer.allocate(DATA_HEADER_BLOCK_LENGTH),
      checksum: replayChecksum && createChecksum(replayChecksum),
    };
    this.#queues = queues;
    this.#onError = onError;
  }

  get isDormant(): boolean {
    for (const { state } of this.#sessions.values()) {
      if (state !== 'REPLAYING') {
        return false;
      }
    }
    return true;
  }

  get hasSessions(): boolean {
    return this.#sessions.size > 0;
  }

  hasPendingWork(): boolean {
    return !this.#queues.commands.isEmpty;
  }

  doWork(): number {
    this.#queues.replies.flush();
    let workCount = this.#queues.commands.drain(this.#onCommand, COMMANDS_PER_CYCLE);
    for (const session of this.#sessions.values()) {
      workCount += this.#replay(session);
    }
    this.#dependencies.fileIo?.publish();
    return workCount;
  }

  onClose(): void {
    for (const session of this.#sessions.values()) {
      this.#end(session);
    }
  }

  #execute(command: ReplayerCommand): void {
    if (command.type === 'startReplay') {
      this.#start(command);
    } else if (command.type === 'stopReplay') {
      const session = this.#sessions.get(command.replaySessionId);
      if (session !== undefined) {
        this.#end(session);
      }
    } else {
      for (const session of this.#sessions.values()) {
        session.onRecordingChanged(command);
      }
    }
  }

  #start(command: StartReplayCommand): void {
    const { replaySessionId, replayPosition: position } = command;
    try {
      this.#sessions.set(replaySessionId, new ReplaySession(command, this.#dependencies));
    } catch (error) {
      const failure = { code: 'GENERIC', message: toError(error).message } as const;
      this.#queues.replies.send({
        type: 'replayEnded',
        replaySessionId,
        position,
        isComplete: false,
        error: failure,
      });
    }
  }

  #replay(session: ReplaySession): number {
    try {
      const { state } = session;
      const workCount = session.doWork();
      if (state === 'OPENING' && session.state === 'CONNECTING') {
        this.#queues.replies.send({ type: 'replayStarted', replaySessionId: session.replaySessionId });
      }
      if (session.state === 'ENDED') {
        this.#end(session, session.failure);
      }
      return workCount;
    } catch (error) {
      this.#end(session, { code: 'GENERIC', message: toError(error).message });
      return 1;
    }
  }

  #end(session: ReplaySession, error?: ArchiveFailure): void {
    const { replaySessionId, position, isComplete } = session;
    this.#sessions.delete(replaySessionId);
    try {
      session.close();
    } catch (closeError) {
      this.#onError(toError(closeError));
    }
    const reply = { type: 'replayEnded', replaySessionId, position, isComplete } as const;
    this.#queues.replies.send(error === undefined ? reply : { ...reply, error });
  }
}
