// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the timers of a service. While disk space is low, the timers that need space are postponed, and keep their
 * order. See docs/internals/recovery.md#low-disk-space.
 */
import {
  DISK_LEVEL_TIMER_IDS,
  DISK_OK,
  type DiskLevel,
  deadlineOf,
  TIME_AHEAD_TIMER_ID,
} from '@aeron/cluster/internal';
import { nameOf, type TraceContext, traceOf } from '@aeron/service-protocol/internal';
import type { Execution } from '../machine/budgets.ts';
import { onTopicsTimer, TOPICS_TIMER_ID } from '../topics/service/topic-timer.ts';
import type { RequestDependencies } from './executor.ts';

/** The id of the internal timer that runs the next postponed timers. */
const RESUME_TIMER_ID = -1;
/**
 * How many postponed timers run per log entry. It is small, so that the leader can report low disk space again before
 * the timers use up the disk reserve.
 */
const MAX_RESUMED_TIMERS_PER_ENTRY = 8;
/** The base retry delay for a timer whose topic is full. It grows by 1 ms per timer, to avoid flooding the log. */
const TOPIC_FULL_RETRY_MS = 1000;

type TimerRunner = (name: string, input: unknown, trace: TraceContext | undefined) => Execution;

export function onTimerEvent(dependencies: RequestDependencies, timerId: number, run: TimerRunner): void {
  const { postponedTimers, scalars, timers } = dependencies.state;
  const level = DISK_LEVEL_TIMER_IDS.indexOf(timerId);
  if (level >= 0) {
    setDiskLevel(dependencies, level as DiskLevel);
  } else if (timerId <= TIME_AHEAD_TIMER_ID) {
    dependencies.state.topics.setTimeAhead(TIME_AHEAD_TIMER_ID - timerId, dependencies.executor.nowMs);
  } else if (timerId === TOPICS_TIMER_ID) {
    onTopicsTimer(dependencies);
  } else if (scalars.diskLevel === DISK_OK && postponedTimers.size > 0) {
    if (timers.find(timerId) !== undefined) {
      postponedTimers.add(timerId);
    }
    runPostponedTimers(dependencies, timerId === RESUME_TIMER_ID ? MAX_RESUMED_TIMERS_PER_ENTRY : 1, run);
  } else {
    runOrPostpone(dependencies, timerId, run);
  }
}

export function setDiskLevel(dependencies: RequestDependencies, level: DiskLevel): void {
  dependencies.state.scalars.diskLevel = level;
  scheduleResume(dependencies);
}

function scheduleResume({ cluster, executor, replies, state }: RequestDependencies): void {
  if (state.scalars.diskLevel === DISK_OK && state.postponedTimers.size > 0) {
    replies.request(() => cluster.scheduleTimer(RESUME_TIMER_ID, deadlineOf(cluster, executor.nowMs)));
  }
}

function runPostponedTimers(dependencies: RequestDependencies, maxCount: number, run: TimerRunner): void {
  const { postponedTimers, work } = dependencies.state;
  const workEnd = work.total + dependencies.executor.rules.limits.maxWork;
  let count = 0;
  for (const timerId of postponedTimers) {
    postponedTimers.delete(timerId);
    runOrPostpone(dependencies, timerId, run);
    if (++count === maxCount || work.total >= workEnd) {
      break;
    }
  }
  scheduleResume(dependencies);
}

function runOrPostpone(dependencies: RequestDependencies, timerId: number, run: TimerRunner): void {
  const { cluster, executor, replies, state } = dependencies;
  const heapBytes = state.timers.find(timerId)?.heapBytes ?? 0;
  const timer = state.timers.delete(timerId);
  if (timer === undefined) {
    return;
  }
  const name = nameOf(timer[0]);
  const execution = run(name, timer[1], traceOf(timer[0]));
  if (execution.outcome.code === 'DISK_FULL') {
    state.timers.set(timerId, timer, heapBytes);
    state.postponedTimers.add(timerId);
  } else if (execution.waitsForCapacity) {
    // Reschedule the timer rather than add it to `postponedTimers`, where one full topic would block all the others.
    const deadline = deadlineOf(cluster, executor.nowMs + TOPIC_FULL_RETRY_MS + state.timers.size);
    state.timers.set(timerId, timer, heapBytes);
    replies.request(() => cluster.scheduleTimer(timerId, deadline));
  } else {
    replies.recordAnyError(execution, `the timer ${name} was dropped`);
  }
}
