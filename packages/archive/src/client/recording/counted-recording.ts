// SPDX-License-Identifier: Apache-2.0
/**
 * The waiters for one active recording of an archive that uses the same media driver. They share one read of its
 * counter, and the recorder wakes them.
 */
import { type PendingCall, PendingCalls } from '@aeron/client/internal';
import { counterTopic, NS_PER_MS, type Watch } from '@aeron/core/internal';
import type { ArchiveAccess } from '../archive-access.ts';
import type { ArchiveWaitOptions } from '../archive-operations.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import { RecordingPos } from '../recording-pos.ts';
import { notRecordedInTime, queryRecorded } from './await-recorded.ts';

interface Waiter extends PendingCall {
  readonly position: number;
  readonly options: ArchiveWaitOptions;
  /** Whether it is still in the sorted list. */
  isListed: boolean;
  resolve(position: number | Promise<number>): void;
}

export class CountedRecording {
  readonly #client: ArchiveAccess;
  readonly #session: ArchiveSession;
  readonly #recordingId: number;
  readonly #counterId: number;
  readonly #watch: Watch;
  readonly #pending: PendingCalls<Waiter>;
  /** Sorted by position. */
  readonly #waiters: Waiter[] = [];

  constructor(client: ArchiveAccess, session: ArchiveSession, recordingId: number, counterId: number) {
    const { waits, countersReader } = session.aeron;
    this.#client = client;
    this.#session = session;
    this.#recordingId = recordingId;
    this.#counterId = counterId;
    this.#watch = waits.anything.watch(counterTopic(waits.file, countersReader, counterId), 'on-demand');
    const { clock, scheduler } = client.config.platform;
    const timeoutError = ({ position, options }: Waiter) => notRecordedInTime(recordingId, position, options);
    const onRemoved = (waiter: Waiter): void => {
      const index = waiter.isListed ? this.#waiters.indexOf(waiter) : -1;
      if (index >= 0) {
        this.#waiters.splice(index, 1);
      }
    };
    this.#pending = new PendingCalls({ clock, scheduler, timeoutError, onRemoved });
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
      const waiter: Waiter = { key: resolve, position, options, deadlineNs, signal, isListed: true, resolve, reject };
      const waiters = this.#waiters;
      let index = waiters.length;
      for (; index > 0 && (waiters[index - 1] as Waiter).position > position; index--) {
        waiters[index] = waiters[index - 1] as Waiter;
      }
      waiters[index] = waiter;
      this.#pending.add(waiter);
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
      waiter.isListed = false;
      this.#pending.take(waiter.key)?.resolve(recorded);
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
    for (const { key, position, options, deadlineNs, resolve } of this.#waiters.splice(0)) {
      const timeoutMs = Math.max(Math.ceil((deadlineNs - nowNs) / NS_PER_MS), 0);
      const rest = Number.isFinite(timeoutMs) ? { ...options, timeoutMs } : options;
      this.#pending.take(key);
      resolve(queryRecorded(this.#client, this.#recordingId, position, rest, this.#session));
    }
  }
}
