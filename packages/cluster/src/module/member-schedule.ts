// SPDX-License-Identifier: Apache-2.0
/**
 * Decides when the parts of an active member run. Each source of inputs is a job. When one of these jobs did work, the
 * member acts on the inputs in the same pass over the jobs. During a multi-step operation, such as an election, the
 * member polls all jobs instead of waiting for them to be woken.
 */
import type { CycleTime, Job } from '@aeron/core/internal';

/** The interval at which the consensus rules get a tick. */
export const RULES_TICK_NS = 1_000_000;
/** How long the member busy-polls after a driver event, so that sleeping does not delay a handshake's next steps. */
const BUSY_POLL_NS = 100_000_000;
/** The stages in which the member's jobs run. The Aeron client's conductor and image wake-ups run earlier. */
const INPUT_STAGE = 1;
const ADVANCE_STAGE = 2;

export class MemberSchedule {
  /** The job that acts on the inputs after the input jobs have run. For example, it appends or reads log entries. */
  readonly advanceJob: Job;
  /** Whether the member may stop polling. It may if all new work, except heartbeats and timeouts, will wake a job. */
  canIdle = false;
  readonly #now: CycleTime;
  readonly #slowJob: Job;
  readonly #inputJobs: Job[] = [];
  #tickJob: Job | undefined;
  #nextTickNs = 0;
  #busyPollUntilNs = 0;

  /** @param slowJob the job for periodic work. The other jobs are added to its schedule. */
  constructor(slowJob: Job, advance: () => number) {
    const { schedule } = slowJob;
    this.#now = schedule.now;
    this.#slowJob = slowJob;
    this.advanceJob = schedule.add({ doWork: advance }, { stage: ADVANCE_STAGE, repeats: false });
  }

  /** Adds a source of inputs. @returns the job that the source must wake when it has work. */
  addInput(poll: () => number, { repeats }: { readonly repeats: boolean }): Job {
    const doWork = (): number => {
      const workCount = poll();
      if (workCount > 0) {
        this.advanceJob.wake();
      }
      return workCount;
    };
    const job = this.#slowJob.schedule.add({ doWork }, { stage: INPUT_STAGE, repeats });
    this.#inputJobs.push(job);
    return job;
  }

  /** Calls `onTick` each millisecond. @param slackNs how late a tick may be while `canIdle` is true. */
  startTicks(onTick: () => number, slackNs: number): void {
    const doWork = ({ ns: nowNs }: CycleTime): number => {
      const isDue = nowNs >= this.#nextTickNs;
      if (isDue) {
        this.#nextTickNs = nowNs + RULES_TICK_NS;
      }
      job.wakeAt(this.#nextTickNs, this.canIdle ? slackNs : 0);
      this.advanceJob.wake(); // a tick can change the state of the consensus rules even if it has no effects
      return isDue ? onTick() : 0;
    };
    const job = this.#slowJob.schedule.add({ doWork }, { stage: INPUT_STAGE, repeats: false });
    this.#tickJob = job;
  }

  /** Wakes all input jobs. @param isBusyPolling whether to keep polling for `BUSY_POLL_NS`. */
  wake(isBusyPolling = false): void {
    for (const job of this.#inputJobs) {
      job.wake();
    }
    this.advanceJob.wake();
    if (isBusyPolling) {
      this.#busyPollUntilNs = this.#now.ns + BUSY_POLL_NS;
    }
  }

  /**
   * Decides whether the next pass polls all jobs. @param isIdleAndStable whether no part of the member needs polling.
   */
  planNextPass(isIdleAndStable: boolean): void {
    const wasIdleAllowed = this.canIdle;
    this.canIdle = isIdleAndStable && this.#now.ns >= this.#busyPollUntilNs;
    // Poll once more after becoming idle: the state change may have unblocked an input whose job already ran in this
    // pass.
    if (!this.canIdle || !wasIdleAllowed) {
      for (const job of this.#inputJobs) {
        job.poll();
      }
      this.#tickJob?.poll();
      this.#slowJob.poll();
    }
  }
}
