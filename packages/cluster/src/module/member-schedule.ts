// SPDX-License-Identifier: Apache-2.0
/**
 * Decides when the parts of an active member run. Each source of inputs is a job. When one of these jobs did work, the
 * member advances in the same pass. A member that is in the middle of something, such as an election, polls all jobs
 * instead of waiting for them to be woken.
 */
import type { CycleTime, Job } from '@aeron/core/internal';

/** The interval at which the consensus rules get a tick. */
export const RULES_TICK_NS = 1_000_000;
/**
 * How long the member keeps polling after an driver event. Such an event is one step of a handshake, and each following
 * step would be slow if the thread slept for long in between.
 */
const BUSY_POLL_NS = 100_000_000;
/** The member's stages in the schedule. The client's conductor and the signals of images run in an earlier stage. */
const INPUT_STAGE = 1;
const ADVANCE_STAGE = 2;

export class MemberSchedule {
  /** The job that advances the member after the input jobs have run. */
  readonly advanceJob: Job;
  /**
   * Whether the member can stop polling. It can if any new work would wake a job, apart from heartbeats and timeouts.
   */
  canIdle = false;
  readonly #now: CycleTime;
  readonly #slowJob: Job;
  readonly #inputJobs: Job[] = [];
  #tickJob: Job | undefined;
  #nextTickNs = 0;
  #busyPollUntilNs = 0;

  /**
   * @param slowJob the job for the work that is needed only every few milliseconds. The other jobs are added to the
   * same schedule.
   */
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

  /**
   * Runs all input jobs in this pass or the next. @param isBusyPolling whether the member keeps polling for
   * `BUSY_POLL_NS`.
   */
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
   * Decides whether the next pass polls all jobs. Call it whenever the member advances.
   *
   * @param isSettled true if no part of the member needs to be polled.
   */
  planNextPass(isSettled: boolean): void {
    const couldIdle = this.canIdle;
    this.canIdle = isSettled && this.#now.ns >= this.#busyPollUntilNs;
    // A member that has just become steady polls once more. The change may have enabled an input whose job had already
    // run in this pass.
    if (!this.canIdle || !couldIdle) {
      for (const job of this.#inputJobs) {
        job.poll();
      }
      this.#tickJob?.poll();
      this.#slowJob.poll();
    }
  }
}
