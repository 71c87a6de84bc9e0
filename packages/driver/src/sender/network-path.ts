// SPDX-License-Identifier: Apache-2.0
/**
 * A path is all that the sender sends to one remote host. Its streams share one pacer, and take turns while that holds
 * them back. Runs in the sender. See docs/internals/transport.md#congestion-control.
 *
 * @hot
 */
import { type CycleTime, isLoopback, type Job, NS_PER_MS, NS_PER_SECOND, Queue } from '@aeron/core/internal';
import { SiblingPaths } from '../strategies/loss-limit.ts';
import { FRAME_LENGTH, Pacer } from './pacer.ts';
import { PathReporter } from './path-reporter.ts';
import { type SenderShared, SenderStage } from './sender-shared.ts';
import type { StreamLoss } from './stream-loss.ts';

/** The thread sleeps for this part of the round trip between two batches, within the following bounds. */
const BATCHES_PER_ROUND_TRIP = 16;
const MAX_BATCH_INTERVAL_NS = 2 * NS_PER_MS;
/** A stream that sends little may overdraw the pacer by this much, instead of waiting for its turn. */
const MAX_OVERDRAFT_LENGTH = 3 * FRAME_LENGTH;

const LOSS_FREE_LENGTH = 32 * FRAME_LENGTH;
const NO_LOSS = { sentLength: 1, lostLength: 0 };

export interface PathUser {
  /** Sends up to `length` bytes, or only a probe if it is not positive. Calls `wait` again if more is left. */
  takeTurn(length: number, now: CycleTime): void;
}

export class NetworkPath {
  readonly key: string;
  readonly pacer: Pacer;
  userCount = 0;
  readonly #waiting = new Queue<PathUser>();
  readonly #job: Job;
  readonly #reporter: PathReporter;
  /** The time up to which the reporter knows that streams have waited. */
  #reportedNs = 0;
  /** Until this time, a stream that the path holds back is known to have no loss. */
  #lossFreeUntilNs = 0;

  /** @cold */
  constructor(key: string, shared: SenderShared, siblings: SiblingPaths) {
    this.pacer = new Pacer(siblings);
    this.key = key;
    this.#reporter = new PathReporter(key, this.pacer, shared);
    this.#job = shared.schedule.add(this, { stage: SenderStage.PUBLICATIONS, repeats: false, startsIdle: true });
  }

  get waitingCount(): number {
    return this.#waiting.length;
  }

  /** How much a stream may send without waiting. @param isLight whether it has used less than its share. */
  allowance(isLight: boolean, now: CycleTime): number {
    const isContended = this.#waiting.length > 0;
    const length = this.pacer.allowance(now, isContended);
    if (!isContended && length > 0) {
      return length;
    }
    return isLight && length > -MAX_OVERDRAFT_LENGTH ? FRAME_LENGTH : 0;
  }

  wait(user: PathUser): void {
    this.#waiting.push(user);
    if (!this.pacer.model.hasBacklog) {
      this.#setBusy(true);
      this.#reportedNs = this.#job.schedule.now.ns;
      this.#job.wake();
    }
  }

  /** @param loss undefined if the stream has no recent measurement. */
  onReply(stamp: number, loss: StreamLoss | undefined, now: CycleTime): void {
    const wasFull = this.pacer.room <= 0;
    // If one stream loses much and another nothing, the cause is a receiver, and the others need not slow down.
    const isOwnLoss = loss !== undefined && now.ns < this.#lossFreeUntilNs && 4 * loss.lostLength > loss.sentLength;
    this.pacer.onReply(stamp, isOwnLoss ? NO_LOSS : loss, now);
    if (loss !== undefined && loss.lossFreeLength > LOSS_FREE_LENGTH && this.#waiting.length > 1) {
      this.#lossFreeUntilNs = now.ns + this.pacer.model.rttNs;
    }
    if (this.#waiting.length > 0 && (wasFull || this.pacer.deadlineNs < now.ns)) {
      this.#job.wake();
    }
  }

  doWork(now: CycleTime): number {
    const { pacer } = this;
    const waiting = this.#waiting;
    const { sentLength } = pacer;
    if (waiting.length > 0) {
      this.#reporter.onBusy(Math.min(now.ns - this.#reportedNs, NS_PER_SECOND) | 0);
      this.#reportedNs = now.ns;
    }
    for (let count = waiting.length; count > 0; count--) {
      const length = pacer.allowance(now, true);
      if (length <= 0 && now.ns < pacer.deadlineNs) {
        break;
      }
      // A batch costs much less than its datagrams would, so a turn is not divided further than in two.
      waiting
        .shift()
        ?.takeTurn(waiting.length === 0 ? length : Math.min(length, Math.max(length >> 1, 8 * FRAME_LENGTH)), now);
    }
    if (waiting.length > 0 && pacer.allowance(now, true) > 0) {
      this.#job.wake();
    } else if (waiting.length > 0) {
      const intervalNs = Math.min(pacer.model.minRttNs / BATCHES_PER_ROUND_TRIP, MAX_BATCH_INTERVAL_NS);
      this.#job.wakeAt(Math.ceil(Math.max(pacer.deadlineNs, now.ns + intervalNs)));
    }
    this.#setBusy(waiting.length > 0);
    return pacer.sentLength === sentLength ? 0 : 1;
  }

  /** @returns whether that was the last user. @cold */
  leave(user: PathUser): boolean {
    this.#waiting.retain((other) => other !== user);
    if (--this.userCount === 0) {
      this.#job.close();
      this.#reporter.close();
      this.#setBusy(false);
      this.pacer.model.lossLimit.set();
    }
    return this.userCount === 0;
  }

  #setBusy(isBusy: boolean): void {
    this.pacer.model.lossLimit.siblings.busyCount += Number(isBusy) - Number(this.pacer.model.hasBacklog);
    this.pacer.model.hasBacklog = isBusy;
  }
}

/** The paths of one sender. */
export class NetworkPaths {
  readonly #byKey = new Map<string, NetworkPath>();
  readonly #shared: SenderShared;
  readonly #siblings = new SiblingPaths();

  /** @cold */
  constructor(shared: SenderShared) {
    this.#shared = shared;
  }

  /**
   * @param name the host's address, or another name for a path that no other stream shares.
   * @param tos datagrams of another type of service may meet another queue.
   * @returns undefined for loopback, which has no link to protect.
   * @cold
   */
  join(name: string, tos: number | undefined): NetworkPath | undefined {
    if (isLoopback(name)) {
      return undefined;
    }
    const key = tos ? `${name} so-tos=${tos}` : name;
    const path = this.#byKey.getOrInsertComputed(key, () => new NetworkPath(key, this.#shared, this.#siblings));
    path.userCount++;
    return path;
  }

  /** @cold */
  leave(path: NetworkPath, user: PathUser): void {
    if (path.leave(user)) {
      this.#byKey.delete(path.key);
    }
  }
}
