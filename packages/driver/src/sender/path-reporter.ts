// SPDX-License-Identifier: Apache-2.0
/** Gives the conductor the values for the counters of one path, while it holds streams back. Runs in the sender. */
import { type CycleTime, type Job, NS_PER_SECOND } from '@aeron/core/internal';
import { PathLimit } from '../channels/path-limit.ts';
import type { Pacer } from './pacer.ts';
import { type SenderShared, SenderStage } from './sender-shared.ts';

const MAX_QUIET_REPORTS = 10;

export class PathReporter {
  readonly #name: string;
  readonly #pacer: Pacer;
  readonly #outbox: SenderShared['outbox'];
  readonly #job: Job;
  /** The totals at the last report. Undefined until streams have to wait. */
  #last: { ns: number; sentLength: number; lostLength: number } | undefined = undefined;
  #busyNs = 0;
  /** The reports since the path last limited its streams. A short wait alone creates no counters. */
  #quietCount = MAX_QUIET_REPORTS;

  constructor(name: string, pacer: Pacer, { schedule, outbox }: SenderShared) {
    this.#name = name;
    this.#pacer = pacer;
    this.#outbox = outbox;
    this.#job = schedule.add(this, { stage: SenderStage.COMMANDS, startsIdle: true });
  }

  /** Called with the time for which streams have just waited. */
  onBusy(durationNs: number): void {
    this.#busyNs += durationNs;
    if (this.#last === undefined) {
      this.#begin(this.#job.schedule.now);
    }
  }

  doWork(now: CycleTime): number {
    const last = this.#last;
    if (last === undefined || now.ns < last.ns + NS_PER_SECOND) {
      return 0;
    }
    const { model, sentLength, lostLength } = this.#pacer;
    const [sent, lost] = [sentLength - last.sentLength, lostLength - last.lostLength];
    const isLimited = 2 * this.#busyNs > now.ns - last.ns;
    const cause = model.pacedBytesPerNs < model.lossLimit.bytesPerNs ? PathLimit.LINK : PathLimit.LOSS;
    const values = {
      PATH_RATE: Math.round((Math.max(sent - lost, 0) * NS_PER_SECOND) / (now.ns - last.ns)),
      PATH_RTT: model.rttNs,
      PATH_LOSS_PERCENT: Math.round((100 * lost) / Math.max(sent, lost, 1)),
      PATH_LIMIT: isLimited ? cause : PathLimit.ENDS,
    };
    this.#quietCount = isLimited ? 0 : this.#quietCount + 1;
    this.#busyNs = 0;
    if (this.#quietCount > MAX_QUIET_REPORTS) {
      this.#end();
    } else {
      this.#outbox.offer({ kind: 'path-report', name: this.#name, values });
      this.#begin(now);
    }
    return 0;
  }

  close(): void {
    this.#job.close();
    this.#end();
  }

  #begin({ ns }: CycleTime): void {
    this.#last = { ns, sentLength: this.#pacer.sentLength, lostLength: this.#pacer.lostLength };
    this.#job.wakeAt(ns + NS_PER_SECOND);
  }

  #end(): void {
    if (this.#last !== undefined) {
      this.#outbox.send({ kind: 'path-report', name: this.#name, values: undefined });
    }
    this.#last = undefined;
    this.#quietCount = MAX_QUIET_REPORTS;
  }
}
