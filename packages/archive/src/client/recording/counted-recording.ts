// SPDX-License-Identifier: Apache-2.0
/**
 * The waiters for one active recording of an archive that uses the same media driver. They share one read of its
 * counter, and the recorder wakes them.
 */
import { DeadlineTimer, onAbort } from '@aeron/client/internal';
import { counterTopic, NS_PER_MS, type Watch } from '@aeron/core/internal';
import type { ArchiveAccess } from '../archive-access.ts';
import type { ArchiveWaitOptions } from '../archive-operations.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import { RecordingPos } from '../recording-pos.ts';
import { notRecordedInTime, queryRecorded } from './await-recorded.ts';

interface Waiter {
  readonly position: number;
  readonly options: ArchiveWaitOptions;
  readonly deadlineNs: number;
  readonly removeAbortListener: (() => void) | undefined;
  resolve(position: number | Promise<number>): void;
  reject(reason: unknown): void;
}

export class CountedRecording {
  readonly #client: ArchiveAccess;
  readonly #session: ArchiveSession;
  readonly #recordingId: number;
  readonly #counterId: number;
  readonly #watch: Watch;
  readonly #deadlines: DeadlineTimer;
  /** Sorted by position. */
  #waiters: Waiter[] = [];

  constructor(client: ArchiveAccess, session: ArchiveSession, recordingId: number, counterId: number) {
    const { poller, countersReader } = session.aeron;
    this.#client = client;
    this.#session = session;
    this.#recordingId = recordingId;
    this.#counterId = counterId;
    this.#watch = poller.anything.watch(counterTopic(poller.file, countersReader, counterId), 'on-demand');
    this.#deadlines = new DeadlineTimer(client.config.platform, (nowNs) => this.#expire(nowNs));
  }

  get isAwaited(): boolean {
    return this.#waiters.length > 0;
  }

  /** @returns the recorded position, at least `position`. */
  wait(position: number, options: ArchiveWaitOptions): Promise<number> {
    return new Promise((resolve, reject) => {
      const { signal, timeoutMs } = options;
      signal?.throwIfAborted();
      const { clock } = this.#client.config.platform;
      const deadlineNs = timeoutMs === undefined ? Number.POSITIVE_INFINITY : clock.nanoTime() + timeoutMs * NS_PER_MS;
      const removeAbortListener = signal && onAbort(signal, () => this.#fail(waiter, signal.reason));
      const waiter: Waiter = { position, options, deadlineNs, removeAbortListener, resolve, reject };
      const waiters = this.#waiters;
      let index = waiters.length;
      for (; index > 0 && (waiters[index - 1] as Waiter).position > position; index--) {
        waiters[index] = waiters[index - 1] as Waiter;
      }
      waiters[index] = waiter;
      this.#deadlines.cover(deadlineNs);
    });
  }

  /** @returns how many waits have ended; undefined if the counter or the session is gone. Then call `close`. */
  poll(): number | undefined {
    const { aeron } = this.#session;
    if (aeron.isClosed || this.#client.session !== this.#session) {
      return undefined;
    }
    const recorded = aeron.countersReader.getCounterValue(this.#counterId);
    // The counter may have been reused while it was read.
    if (!RecordingPos.isActive(aeron.countersReader, this.#counterId, this.#recordingId)) {
      return undefined;
    }
    let count = 0;
    for (let waiter = this.#waiters[0]; waiter && waiter.position <= recorded; waiter = this.#waiters[++count]) {
      waiter.removeAbortListener?.();
      waiter.resolve(recorded);
    }
    this.#waiters.splice(0, count);
    if (this.isAwaited) {
      this.#watch.want();
    }
    return count;
  }

  /** Pending waits continue by querying the archive. */
  close(): void {
    const nowNs = this.#client.config.platform.clock.nanoTime();
    this.#watch.close();
    this.#deadlines.clear();
    for (const { position, options, deadlineNs, removeAbortListener, resolve } of this.#waiters.splice(0)) {
      const timeoutMs = Math.max(Math.ceil((deadlineNs - nowNs) / NS_PER_MS), 0);
      const rest = Number.isFinite(timeoutMs) ? { ...options, timeoutMs } : options;
      removeAbortListener?.();
      resolve(queryRecorded(this.#client, this.#recordingId, position, rest, this.#session));
    }
  }

  #expire(nowNs: number): void {
    this.poll();
    for (const waiter of this.#waiters) {
      if (nowNs >= waiter.deadlineNs) {
        this.#fail(waiter, notRecordedInTime(this.#recordingId, waiter.position, waiter.options));
      } else {
        this.#deadlines.cover(waiter.deadlineNs);
      }
    }
  }

  #fail(waiter: Waiter, reason: unknown): void {
    this.#waiters = this.#waiters.filter((other) => other !== waiter);
    waiter.removeAbortListener?.();
    waiter.reject(reason);
  }
}
