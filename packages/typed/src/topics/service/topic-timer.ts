// SPDX-License-Identifier: Apache-2.0
/** The timed work of topics: delayed messages, retention by age, and the leases and retries of shared consumers. */

import { deadlineOf } from '@aeron/cluster/internal';
import { pickRoundRobin } from '../../machine/caller-quotas.ts';
import type { SharedConsumer, Topic } from '../store/topic.ts';
import type { Topics } from '../store/topics.ts';
import { SharedWork } from './shared-work.ts';
import type { TopicDependencies } from './topic-host.ts';

/** The id of the single timer that all topics share. The ids of the handlers' timers start at 1. */
export const TOPICS_TIMER_ID = 0;
/** Deadlines that are closer together than this are handled in one log entry. */
const TIMER_INTERVAL_MS = 10;
/** The maximum number of jobs per log entry. It is small, because each job may cost the leader a disk read. */
const MAX_JOBS_PER_ENTRY = 32;
const MAX_DUE_LENGTH_PER_ENTRY = 512 * 1024;

/** Runs the due jobs, earliest first and round-robin by owner. Each gets an equal share of the entry's work budget. */
export function onTopicsTimer({ executor: { entryContext, rules }, state }: TopicDependencies): void {
  const { topics } = state;
  if ((topics.scalars.timeAheadUntilMs ?? Number.POSITIVE_INFINITY) <= entryContext.nowMs) {
    topics.setTimeAhead(0, entryContext.nowMs);
  }
  topics.wakeAt(topics.scalars.timeAheadUntilMs);
  const jobs = jobsOf(topics);
  const due = jobs.filter((job) => dueMsOf(job) <= entryContext.nowMs).sort((a, b) => dueMsOf(a) - dueMsOf(b));
  const selectedJobs = pickRoundRobin(due, MAX_JOBS_PER_ENTRY);
  topics.scalars.topicTimerMs = null;
  topics.ownerUsage.expireDeleted(({ untilMs }) => untilMs <= entryContext.nowMs);
  for (const job of selectedJobs) {
    if (job.kind === 'shared') {
      new SharedWork({ state, entryContext, rules }, job, 1 / selectedJobs.length).expire();
    } else {
      topics.appendDue(job, entryContext, MAX_DUE_LENGTH_PER_ENTRY / selectedJobs.length);
      topics.expire(job, entryContext.nowMs);
    }
  }
  for (const { dueMs } of [...jobs, topics.ownerUsage]) {
    topics.wakeAt(dueMs);
  }
}

/** Schedules the timer that all topics share for the earliest deadline. Call it at the end of each log entry. */
export function setTopicsTimer({ cluster, executor, replies, state: { topics } }: TopicDependencies): void {
  if (topics.wakeAtMs === Number.POSITIVE_INFINITY) {
    return;
  }
  const { scalars } = topics;
  const dueMs = Math.max(topics.wakeAtMs, executor.entryContext.nowMs + TIMER_INTERVAL_MS);
  topics.wakeAtMs = Number.POSITIVE_INFINITY;
  if (scalars.topicTimerMs === null || dueMs < scalars.topicTimerMs) {
    scalars.topicTimerMs = dueMs;
    replies.request(() => cluster.scheduleTimer(TOPICS_TIMER_ID, deadlineOf(cluster, dueMs)));
  }
}

/** The topics and shared consumers that have a deadline. */
function jobsOf({ all }: Topics): (Topic | SharedConsumer)[] {
  const jobs: (Topic | SharedConsumer)[] = [];
  for (const topic of all.values()) {
    if (topic.dueMs !== null) {
      jobs.push(topic);
    }
    for (const consumer of topic.consumers.values()) {
      if (consumer.kind === 'shared' && consumer.dueMs !== null) {
        jobs.push(consumer);
      }
    }
  }
  return jobs;
}

function dueMsOf({ dueMs }: Topic | SharedConsumer): number {
  return dueMs ?? Number.POSITIVE_INFINITY;
}
