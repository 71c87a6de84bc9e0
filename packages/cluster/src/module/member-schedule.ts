// SPDX-License-Identifier: Apache-2.0
/**
 * Decides when the parts of an active member run. Each source of inputs is a job. After any of them has worked, the
 * member advances in the same pass. A member that is in the middle of something, such as an election, polls all of
 * them.
 */
import type { CycleTime, Job } from '@aeron/core/internal';

/** The interval at which the rules get a tick. */
export const RULES_TICK_NS = 1_000_000;
/** An event of the driver is one step of a handshake. The next steps must not wait for a long park each. */
const ALERT_NS = 100_000_000;
/** The stages of the schedule. Before them come the client's conductor, and the signals of images. */
const INPUT_STAGE = 1;
const ADVANCE_STAGE = 2;

export class MemberSchedule {
  /** Does what follows from the inputs. */
  readonly advanceJob: Job;
  /** Whether all work of the member wakes a job, apart from heartbeats and timeouts. */
  isSteady = false;
  readonly #now: CycleTime;
  readonly #slowJob: Job;
  readonly #inputJobs: Job[] = [];
  #tickJob: Job | undefined;
  #nextTickNs = 0;
  #alertUntilNs = 0;

  /** @param slowJob does the work that is needed only every few milliseconds. The other jobs join its schedule. */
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

  /** Calls `onTick` each millisecond. @param slackNs by how much a tick of a steady member may be late. */
  startTicks(onTick: () => number, slackNs: number): void {
    const doWork = ({ ns: nowNs }: CycleTime): number => {
      const isDue = nowNs >= this.#nextTickNs;
      if (isDue) {
        this.#nextTickNs = nowNs + RULES_TICK_NS;
      }
      job.wakeAt(this.#nextTickNs, this.isSteady ? slackNs : 0);
      this.advanceJob.wake(); // a step without effects may have changed the state
      return isDue ? onTick() : 0;
    };
    const job = this.#slowJob.schedule.add({ doWork }, { stage: INPUT_STAGE, repeats: false });
    this.#tickJob = job;
  }

  /** Looks at all inputs in this pass or the next. @param isAlert whether the member goes on polling for a while. */
  wake(isAlert = false): void {
    for (const job of this.#inputJobs) {
      job.wake();
    }
    this.advanceJob.wake();
    if (isAlert) {
      this.#alertUntilNs = this.#now.ns + ALERT_NS;
    }
  }

  /** Call it whenever the member has advanced. @param isSettled whether no part of the member needs to be polled. */
  planNextPass(isSettled: boolean): void {
    const wasSteady = this.isSteady;
    this.isSteady = isSettled && this.#now.ns >= this.#alertUntilNs;
    // Once more afterwards, because the change may have opened an input that was visited earlier in this pass.
    if (!this.isSteady || !wasSteady) {
      for (const job of this.#inputJobs) {
        job.poll();
      }
      this.#tickJob?.poll();
      this.#slowJob.poll();
    }
  }
}
