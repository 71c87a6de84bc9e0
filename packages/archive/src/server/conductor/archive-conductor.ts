// SPDX-License-Identifier: Apache-2.0
/**
 * The agent that serves the clients of the archive. It only schedules, in this order:
 *
 *     Aeron client ─▶ replies of recorder and replayer ─▶ requests of clients ─▶ sessions
 *
 * Work that takes longer than one cycle is a session. The conductor runs all sessions alike, and does not depend on
 * what they do. It is idle while all of them are dormant. Recording and replaying do not involve the conductor.
 *
 * @source aeron-archive/ArchiveConductor
 */
import { type Agent, AgentTerminationError, isAeronError } from '@aeron/core';
import {
  type AgentInbox,
  type AgentQueues,
  AtomicCounter,
  type Job,
  Schedule,
  type ThreadSharing,
  withFields,
} from '@aeron/core/internal';
import { maxParkNs } from '../../config/idle-strategies.ts';
import { conductorThreadName } from '../../config/thread-names.ts';
import type { RecorderReply } from '../../recorder/recorder-commands.ts';
import type { ReplayerReply } from '../../replayer/replayer-commands.ts';
import { HEARTBEAT_INTERVAL_NS, Heartbeat, StallReporter } from '../base/heartbeat.ts';
import { cycleTracker } from '../base/server-counters.ts';
import type { ArchiveQueueContents } from './archive-agents.ts';
import type { ControlSessions } from './control-sessions.ts';
import { hasRetention } from './retention.ts';
import type { ServerOperations } from './server-operations.ts';

/** The interval at which the conductor polls its Aeron client and updates its counters. */
const TICK_NS = 1_000_000;
const REPLIES_PER_CYCLE = 100;

/** Whether the conductor has terminated because its Aeron client closed. */
export function isDriverLoss(error: unknown): boolean {
  return isAeronError(error, 'TERMINATED') && error.fields['lostDriver'] !== undefined;
}

export class ArchiveConductor implements Agent {
  readonly roleName: string;
  readonly schedule: Schedule;
  /** Whether the last duty cycle found no work, so that a recorder in the same thread may run for longer. */
  isIdle = false;
  readonly #job: Job;
  readonly #heartbeat: Heartbeat;
  readonly #stallReporters: readonly StallReporter[];
  readonly #archive: ServerOperations;
  readonly #controlSessions: ControlSessions;
  readonly #recorderReplies: AgentInbox<RecorderReply>;
  readonly #replayerReplies: AgentInbox<ReplayerReply>;
  readonly #onRecorderReply = (reply: RecorderReply): void => {
    const { recordings, segmentTimes, dependencies } = this.#archive;
    recordings.onReply(reply);
    // Only retention passes drop the times of deleted segments, so an archive without limits would leak them.
    if (
      reply.type === 'recordingStopped' &&
      (hasRetention(dependencies.config) || dependencies.diskLimits.length > 0)
    ) {
      segmentTimes.onStopped(dependencies.catalog.find(reply.recordingId), reply);
    }
  };
  readonly #onReplayerReply = (reply: ReplayerReply): void => this.#archive.replays.onReply(reply);
  readonly #ownsThread: boolean;
  readonly #maxTickDelayNs: number;
  #nextTickNs = Number.NEGATIVE_INFINITY;
  #nextHeartbeatNs = Number.NEGATIVE_INFINITY;

  constructor(
    archive: ServerOperations,
    controlSessions: ControlSessions,
    queues: Pick<AgentQueues<ArchiveQueueContents>, 'inbox'>,
    threadSharing: ThreadSharing | undefined,
  ) {
    const { config, counters, aeron, platform, sessions, recorder, replayer, logger } = archive.dependencies;
    this.roleName = conductorThreadName(config);
    this.#ownsThread = threadSharing === 'owner' && config.threadingMode === 'SHARED';
    this.#maxTickDelayNs = maxParkNs(aeron.waitSchedule.file !== undefined);
    this.#archive = archive;
    this.#controlSessions = controlSessions;
    this.#recorderReplies = queues.inbox('from-recorder');
    this.#replayerReplies = queues.inbox('from-replayer');
    this.#heartbeat = new Heartbeat(platform, aeron.countersReader, counters.cycles.conductor.heartbeat);
    this.#stallReporters = Object.entries(counters.cycles).map(
      ([name, { heartbeat }]) =>
        new StallReporter(name, new AtomicCounter(aeron.countersReader.valuesBuffer, heartbeat), logger),
    );
    const tracker = cycleTracker(aeron.countersReader, counters.cycles.conductor, config.conductorCycleThresholdNs);
    this.schedule = new Schedule(platform, { tracker });
    const job = this.schedule.add({ doWork: ({ ns }) => this.#runCycle(ns) }, { stage: 1, needsWakeUps: true });
    this.#job = job;
    sessions.job = job;
    aeron.waitSchedule.anyEventSource.registerJob(job);
    controlSessions.registerJob(job);
    this.#recorderReplies.registerJob(job);
    this.#replayerReplies.registerJob(job);
    recorder.registerRetryJob(job);
    replayer.registerRetryJob(job);
  }

  /** @throws AgentTerminationError when the archive has lost its media driver. */
  doWork(): number {
    return this.schedule.doWork();
  }

  /** Drains the replies, which have the final positions of recordings and replays, and closes all sessions. */
  onClose(): void {
    this.#heartbeat.close();
    while (this.#drainReplies() > 0) {
      // one call handles only a limited number of replies
    }
    this.#archive.dependencies.sessions.closeAll();
  }

  #runCycle(nowNs: number): number {
    const { aeron, sessions, recorder, replayer } = this.#archive.dependencies;
    let workCount = nowNs >= this.#nextTickNs || aeron.hasDriverEvents ? this.#onTick(nowNs) : 0;
    workCount += recorder.flush() + replayer.flush();
    workCount += this.#drainReplies();
    workCount += this.#controlSessions.poll();
    workCount += sessions.doWork(nowNs);
    // This is not in `#onTick`, because the thread may park for a long time before the next tick.
    this.#controlSessions.announceStorageSpace(nowNs);
    this.isIdle = workCount === 0 && this.#ownsThread;
    if (sessions.areAllDormant) {
      this.#job.wakeAt(this.#nextTickNs, this.#maxTickDelayNs);
    } else {
      this.#job.poll();
    }
    return workCount;
  }

  #drainReplies(): number {
    return (
      this.#recorderReplies.drain(this.#onRecorderReply, REPLIES_PER_CYCLE) +
      this.#replayerReplies.drain(this.#onReplayerReply, REPLIES_PER_CYCLE)
    );
  }

  #onTick(nowNs: number): number {
    const { dependencies, recordings, replays } = this.#archive;
    const { aeron, events, counters, markFile, platform } = dependencies;
    this.#nextTickNs = nowNs + TICK_NS;
    events.refresh();
    const workCount = aeron.drainDriverEvents();
    if (aeron.isClosed) {
      throw new AgentTerminationError(
        withFields`the archive lost its media driver connection: lostDriver=${aeron.aeronDirectory}`,
      );
    }
    counters.controlSessions.set(this.#controlSessions.count);
    counters.recordingSessions.set(recordings.activeCount);
    counters.replaySessions.set(replays.activeCount);
    if (nowNs > this.#nextHeartbeatNs) {
      this.#nextHeartbeatNs = nowNs + HEARTBEAT_INTERVAL_NS;
      this.#heartbeat.beat(nowNs);
      for (const reporter of this.#stallReporters) {
        reporter.check();
      }
      counters.storageLow.set(Number(recordings.storageSpace?.isLow === true));
      markFile.updateActivity(platform.clock.epochMs());
    }
    return workCount;
  }
}
