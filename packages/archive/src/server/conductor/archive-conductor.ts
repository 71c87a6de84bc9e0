// SPDX-License-Identifier: Apache-2.0
/**
 * The agent that serves the clients of the archive. It only schedules, in this order:
 *
 *     Aeron client ─▶ replies of recorder and replayer ─▶ requests of clients ─▶ sessions
 *
 * Work that takes longer than one cycle is a session. The conductor runs all sessions alike, and does not depend on
 * what they do.
 *
 * @source aeron-archive/ArchiveConductor
 */
import { type Agent, AgentTerminationError } from '@aeron/core';
import type { AgentInbox, AgentQueues, DutyCycleTracker, ThreadUse } from '@aeron/core/internal';
import type { RecorderReply } from '../../recorder/recorder-commands.ts';
import type { ReplayerReply } from '../../replayer/replayer-commands.ts';
import type { ControlSessions } from '../control/control-sessions.ts';
import type { ServerOperations } from '../server-operations.ts';
import { cycleTracker } from '../status/cycle-tracker.ts';
import type { ArchiveQueueContents } from '../threads/archive-agents.ts';
import { conductorThreadName } from '../threads/thread-names.ts';

/** The interval at which the Aeron client is invoked. */
const TICK_NS = 1_000_000;
/** The interval at which the activity timestamp of the mark file is updated. */
const ACTIVITY_INTERVAL_NS = 1_000_000_000;
/**
 * A conductor that found no work skips its duty cycles for this time, in SHARED mode. Otherwise it would delay each
 * write of the recorder. A busy recorder extends the pause: see `BUSY_CYCLE_NS` in recorder.ts.
 */
const IDLE_PAUSE_NS = 50_000;
const REPLIES_PER_CYCLE = 100;

export class ArchiveConductor implements Agent {
  readonly roleName: string;
  /** Whether its last cycle found no work, and it leaves the thread to recorder and replayer. */
  isPausing = false;
  readonly #archive: ServerOperations;
  readonly #controlSessions: ControlSessions;
  readonly #recorderReplies: AgentInbox<RecorderReply>;
  readonly #replayerReplies: AgentInbox<ReplayerReply>;
  readonly #dutyCycle: DutyCycleTracker;
  readonly #onRecorderReply = (reply: RecorderReply): void => this.#archive.recordings.onReply(reply);
  readonly #onReplayerReply = (reply: ReplayerReply): void => this.#archive.replays.onReply(reply);
  readonly #idlePauseNs: number;
  #pauseDeadlineNs = Number.NEGATIVE_INFINITY;
  #changeCount: number | undefined;
  #tickDeadlineNs = Number.NEGATIVE_INFINITY;
  #activityDeadlineNs = Number.NEGATIVE_INFINITY;

  constructor(
    archive: ServerOperations,
    controlSessions: ControlSessions,
    queues: Pick<AgentQueues<ArchiveQueueContents>, 'inbox'>,
    threadUse: ThreadUse | undefined,
  ) {
    const { config, counters, aeron } = archive.dependencies;
    this.roleName = conductorThreadName(config);
    this.#idlePauseNs = threadUse === 'owner' && config.threadingMode === 'SHARED' ? IDLE_PAUSE_NS : 0;
    this.#archive = archive;
    this.#controlSessions = controlSessions;
    this.#recorderReplies = queues.inbox('from-recorder');
    this.#replayerReplies = queues.inbox('from-replayer');
    this.#dutyCycle = cycleTracker(aeron.countersReader, counters.cycles.conductor, config.conductorCycleThresholdNs);
  }

  get isDormant(): boolean {
    const { sessions, recorder, replayer } = this.#archive.dependencies;
    return sessions.areDormant && !recorder.hasUnsent && !replayer.hasUnsent;
  }

  hasPendingWork(): boolean {
    const { platform, aeron } = this.#archive.dependencies;
    return (
      !this.#recorderReplies.isEmpty ||
      !this.#replayerReplies.isEmpty ||
      platform.clock.nanoTime() > this.#activityDeadlineNs ||
      aeron.conductorAgentInvoker?.agent.hasPendingWork?.() !== false
    );
  }

  onStart(): void {
    this.onResume();
  }

  onResume(): void {
    this.#dutyCycle.update(this.#archive.dependencies.platform.clock.nanoTime());
  }

  /** @throws AgentTerminationError when the archive has lost its media driver. */
  doWork(): number {
    const { platform, aeron, sessions, recorder, replayer } = this.#archive.dependencies;
    const nowNs = platform.clock.nanoTime();
    const changeCount = aeron.poller.agentWatches?.changeCount;
    const hasNews =
      changeCount !== this.#changeCount || !this.#recorderReplies.isEmpty || !this.#replayerReplies.isEmpty;
    if (nowNs < this.#pauseDeadlineNs && !hasNews) {
      return 0;
    }
    this.#changeCount = changeCount;
    this.#dutyCycle.measureAndUpdate(nowNs);
    let workCount = nowNs > this.#tickDeadlineNs || aeron.hasDriverEvents ? this.#onTick(nowNs) : 0;
    workCount += recorder.flush() + replayer.flush();
    workCount += this.#takeReplies();
    workCount += this.#controlSessions.poll();
    workCount += sessions.doWork(nowNs);
    this.#controlSessions.announceStorageSpace(nowNs); // not in the tick: a long park may come before the next one
    this.isPausing = workCount === 0 && this.#idlePauseNs > 0;
    this.#pauseDeadlineNs = this.isPausing ? nowNs + this.#idlePauseNs : nowNs;
    return workCount;
  }

  /** Recorder and replayer close first, so they have reported where their recordings and replays ended. */
  onClose(): void {
    while (this.#takeReplies() > 0) {
      // more than one cycle takes
    }
    this.#archive.dependencies.sessions.closeAll();
  }

  #takeReplies(): number {
    return (
      this.#recorderReplies.drain(this.#onRecorderReply, REPLIES_PER_CYCLE) +
      this.#replayerReplies.drain(this.#onReplayerReply, REPLIES_PER_CYCLE)
    );
  }

  #onTick(nowNs: number): number {
    const { dependencies, recordings, replays } = this.#archive;
    const { aeron, events, counters, markFile, platform } = dependencies;
    this.#tickDeadlineNs = nowNs + TICK_NS;
    events.refresh();
    const workCount = aeron.conductorAgentInvoker?.invoke() ?? 0;
    if (aeron.isClosed) {
      throw new AgentTerminationError('archive has lost its media driver: the Aeron client is closed');
    }
    counters.controlSessions.set(this.#controlSessions.count);
    counters.recordingSessions.set(recordings.activeCount);
    counters.replaySessions.set(replays.activeCount);
    if (nowNs > this.#activityDeadlineNs) {
      this.#activityDeadlineNs = nowNs + ACTIVITY_INTERVAL_NS;
      markFile.updateActivity(platform.clock.epochMs());
    }
    return workCount;
  }
}
