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
  Schedule,
  toError,
} from '@aeron/core/internal';
import type { ArchiveFailure } from '../recorder/recorder-commands.ts';
import type { ReplayDependencies } from './replay-dependencies.ts';
import { ReplaySession } from './replay-session.ts';
import type { ReplayerCommand, ReplayerReply, StartReplayCommand } from './replayer-commands.ts';

const COMMANDS_PER_CYCLE = 10;
/** The poll interval of an idle replay, because lost or stalled subscribers cause no wake-up. */
const IDLE_POLL_INTERVAL_NS = 100_000_000;

/** The dependencies that the replayer's thread provides. */
export interface ReplayerDependencies extends Omit<ReplayDependencies, 'header'> {
  /** An empty schedule for the replayer's jobs. By default the replayer creates a schedule that polls. */
  readonly schedule?: Schedule;
}

/** The queues between the replayer and the conductor. */
export interface ReplayerQueues {
  readonly commands: AgentInbox<ReplayerCommand>;
  readonly replies: AgentOutbox<ReplayerReply>;
}

export class Replayer implements Agent {
  readonly roleName = 'archive-replayer';
  readonly schedule: Schedule;
  readonly #dependencies: ReplayDependencies;
  readonly #queues: ReplayerQueues;
  readonly #onError: ErrorHandler;
  readonly #sessions = new Map<bigint, ReplaySession>();
  readonly #onCommand = (command: ReplayerCommand): void => this.#execute(command);

  /** @param onError receives the errors that are not reported to a client. */
  constructor(dependencies: ReplayerDependencies, queues: ReplayerQueues, onError: ErrorHandler) {
    this.#dependencies = { ...dependencies, header: AtomicBuffer.allocate(DATA_HEADER_BLOCK_LENGTH) };
    this.#queues = queues;
    this.#onError = onError;
    this.schedule = dependencies.schedule ?? new Schedule(dependencies);
    const commandJob = this.schedule.add({ doWork: () => this.#takeCommands() });
    queues.commands.registerJob(commandJob);
    queues.replies.registerRetryJob(commandJob);
  }

  get hasSessions(): boolean {
    return this.#sessions.size > 0;
  }

  doWork(): number {
    return this.schedule.doWork();
  }

  onClose(): void {
    for (const session of this.#sessions.values()) {
      this.#endSession(session);
    }
  }

  #takeCommands(): number {
    const { commands, replies } = this.#queues;
    replies.flush();
    return commands.drain(this.#onCommand, COMMANDS_PER_CYCLE);
  }

  #execute(command: ReplayerCommand): void {
    if (command.type === 'startReplay') {
      this.#start(command);
    } else if (command.type === 'stopReplay') {
      const session = this.#sessions.get(command.replaySessionId);
      if (session !== undefined) {
        this.#endSession(session);
      }
    } else {
      for (const session of this.#sessions.values()) {
        session.onRecordingChanged(command);
        session.job.wake();
      }
    }
  }

  #start(command: StartReplayCommand): void {
    const { replaySessionId, replayPosition: position } = command;
    let session: ReplaySession;
    const job = this.schedule.add({ doWork: ({ ns }) => this.#replay(session, ns) }, { stage: 1, needsWakeUps: true });
    try {
      session = new ReplaySession(command, this.#dependencies, job);
      this.#sessions.set(replaySessionId, session);
    } catch (thrown) {
      job.close();
      const error = { code: 'GENERIC', message: toError(thrown).message } as const;
      this.#queues.replies.send({ type: 'replayEnded', replaySessionId, position, isComplete: false, error });
    }
  }

  #replay(session: ReplaySession, nowNs: number): number {
    try {
      const { state } = session;
      const workCount = session.doWork();
      if (state === 'OPENING' && session.state === 'CONNECTING') {
        this.#queues.replies.send({ type: 'replayStarted', replaySessionId: session.replaySessionId });
      }
      if (session.state === 'ENDED') {
        this.#endSession(session, session.failure);
      } else if (session.state !== 'REPLAYING') {
        session.job.poll();
      } else if (session.job.deadlineNs === Number.POSITIVE_INFINITY) {
        session.job.wakeAt(nowNs + 1, IDLE_POLL_INTERVAL_NS);
      }
      this.#dependencies.fileIo?.publish();
      return workCount;
    } catch (error) {
      this.#endSession(session, { code: 'GENERIC', message: toError(error).message });
      return 1;
    }
  }

  #endSession(session: ReplaySession, error?: ArchiveFailure): void {
    const { replaySessionId, position, isComplete } = session;
    this.#sessions.delete(replaySessionId);
    session.job.close();
    try {
      session.close();
    } catch (closeError) {
      this.#onError(toError(closeError));
    }
    const reply = { type: 'replayEnded', replaySessionId, position, isComplete } as const;
    this.#queues.replies.send(error === undefined ? reply : { ...reply, error });
  }
}
