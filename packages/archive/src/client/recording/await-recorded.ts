// SPDX-License-Identifier: Apache-2.0
/**
 * Waits until a position is recorded, or is durable (would survive a power failure). Concurrent waits on one
 * recording share their requests, or its position counter. See docs/internals/archive.md#syncs.
 */

import { delay, type PendingCall, PendingCalls } from '@aeron/client/internal';
import { NULL_VALUE } from '@aeron/client/low-level';
import {
  AeronError,
  Backoff,
  counterWaitQueue,
  type MessageText,
  NS_PER_MS,
  NULL_COUNTER_ID,
  Queue,
  toMilliseconds,
  type Watch,
  withFields,
} from '@aeron/core/internal';
import { type PositionReport, TRUNCATED_MESSAGE } from '../../common/position-report.ts';
import type { ArchiveAccess } from '../control/archive-access.ts';
import type { ArchiveWaitOptions } from '../control/archive-operations.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import { RecordingPos } from './recording-pos.ts';

/** An archive responds to `AwaitPositionRequest` within about a second, even if the position has not been reached. */
const MAX_LONG_POLL_MS = 1200;
/** The initial retry delay when the archive reports a position that is below the awaited one. */
const INITIAL_BACKOFF_MS = 1;
const MAX_BACKOFF_MS = 50;

/** An archive's response about a position. A Java archive reports only `position` and `stopPosition`. */
export type PositionAck = Pick<PositionReport, 'position' | 'stopPosition'> & Partial<PositionReport>;

export type DurabilityLevel = 'recorded' | 'durable';

interface Waiter extends PendingCall {
  readonly position: number;
  readonly options: ArchiveWaitOptions;
  /** The `truncationCount` in the first response to this wait. If it changes, the recording was truncated. */
  truncationCount: number | undefined;
  resolve(ack: number | PositionAck): void;
}

/** For each session, whether its archive supports `AwaitPositionRequest`. */
const supportsAwaitBySession = new WeakMap<ArchiveSession, boolean>();

/** The highest durability level that an archive supports. Assumed to be `durable` until a probe shows otherwise. */
export function highestDurabilityLevel(session: ArchiveSession | undefined): DurabilityLevel {
  return session !== undefined && supportsAwaitBySession.get(session) === false ? 'recorded' : 'durable';
}

export function positionTimeoutError(
  durability: DurabilityLevel,
  recordingId: number,
  position: number,
  options: ArchiveWaitOptions,
): AeronError {
  const details = withFields`recordingId=${recordingId} position=${position} timeoutMs=${options.timeoutMs}`;
  return new AeronError('TIMEOUT', withFields`the position was not ${durability} in time: ${details}`);
}

/** The waits of one recording, session and `DurabilityLevel`. Without a counter to watch, they query the archive. */
export class PositionWaits {
  readonly #client: ArchiveAccess;
  readonly #recordingId: number;
  readonly #durability: DurabilityLevel;
  readonly #onIdle: () => void;
  readonly #waiters: PendingCalls<Waiter>;
  /** The positions of the pending requests, oldest first. Each is lower than the one before it. */
  readonly #pendingPositions: number[] = [];
  /** Cancels the requests when no caller waits any more, so that they don't keep the process alive. */
  readonly #idleAbortController = new AbortController();
  #session: ArchiveSession | undefined;
  readonly #backoffMs = new Backoff(INITIAL_BACKOFF_MS, MAX_BACKOFF_MS);
  #counter: { readonly id: number; readonly watch: Watch } | undefined;
  /** The waits for the counter, by position. Failed ones stay until they are reached, or outnumber the others. */
  readonly #sortedWaiters = new Queue<Waiter>();

  /** If `session` is undefined, uses the next session that opens. Do not reuse this object after `onIdle` is called. */
  constructor(
    client: ArchiveAccess,
    session: ArchiveSession | undefined,
    recordingId: number,
    durability: DurabilityLevel,
    onIdle: () => void,
  ) {
    this.#client = client;
    this.#session = session;
    this.#recordingId = recordingId;
    this.#durability = durability;
    this.#onIdle = onIdle;
    const { clock, scheduler } = client.config.platform;
    const timeoutError = ({ position, options }: Waiter) =>
      positionTimeoutError(durability, recordingId, position, options);
    this.#waiters = new PendingCalls({ clock, scheduler, timeoutError, onRemoved: () => this.#onRemoved() });
    if (durability === 'recorded' && session?.aeron.isClosed === false && !client.isClosed && session.sharesDriver) {
      const { waitSchedule, countersReader } = session.aeron;
      const id = RecordingPos.findCounterIdByRecording(countersReader, recordingId, session.archiveId);
      if (id !== NULL_COUNTER_ID) {
        const queue = counterWaitQueue(waitSchedule.file, countersReader, id);
        this.#counter = { id, watch: waitSchedule.anyEventSource.watch(queue, 'on-demand') };
      }
    }
  }

  get isWatching(): boolean {
    return this.#counter !== undefined;
  }

  get isAwaited(): boolean {
    return this.#waiters.size > 0;
  }

  /** `options.signal` must not be aborted. @returns the counter's value, or the archive's response. */
  wait(position: number, options: ArchiveWaitOptions): Promise<number | PositionAck> {
    return new Promise((resolve, reject) => {
      const { signal, timeoutMs = Number.POSITIVE_INFINITY } = options;
      const { clock } = this.#client.config.platform;
      const deadlineNs = clock.nanoTime() + toMilliseconds('timeoutMs', timeoutMs) * NS_PER_MS;
      const waiter = {
        key: resolve,
        position,
        options,
        deadlineNs,
        signal,
        truncationCount: undefined,
        resolve,
        reject,
      };
      this.#waiters.add(waiter);
      if (this.#counter === undefined) {
        return this.#requestPosition(position);
      }
      let index = this.#sortedWaiters.length;
      while (index > 0 && (this.#sortedWaiters.at(index - 1) as Waiter).position > position) {
        index--;
      }
      this.#sortedWaiters.insert(index, waiter);
    });
  }

  /** Resolves the waits that the counter has reached. @returns the work count. */
  pollCounter(): number {
    const counter = this.#counter;
    const { aeron } = this.#session as ArchiveSession;
    const isUsable = counter !== undefined && !aeron.isClosed && this.#client.session === this.#session;
    const position = isUsable ? aeron.countersReader.getRoundedCounterValue(counter.id) : 0;
    // After reading the value, check that the counter was not freed and reused in the meantime.
    if (!isUsable || !RecordingPos.isActive(aeron.countersReader, counter.id, this.#recordingId)) {
      this.stopWatching();
      return 1;
    }
    let count = 0;
    for (; (this.#sortedWaiters.at(0)?.position ?? Number.POSITIVE_INFINITY) <= position; count++) {
      this.#waiters.take(this.#sortedWaiters.shift()?.key)?.resolve(position);
    }
    if (this.isAwaited) {
      counter.watch.requestArm();
    }
    return count;
  }

  /** The pending waits continue with queries. */
  stopWatching(): void {
    this.#counter?.watch.close();
    this.#counter = undefined;
    this.#onRemoved();
    this.#requestLowestPosition();
  }

  #onRemoved(): void {
    if (this.#sortedWaiters.length > 2 * this.#waiters.size) {
      this.#sortedWaiters.retain(({ key }) => this.#waiters.get(key) !== undefined);
    }
    if (this.#waiters.size === 0 && this.#counter === undefined) {
      this.#onIdle();
      if (this.#pendingPositions.length > 0) {
        this.#idleAbortController.abort();
      }
    }
  }

  #requestLowestPosition(): void {
    this.#requestPosition(this.#waiters.all().reduce((lowest, { position }) => Math.min(lowest, position), Infinity));
  }

  /**
   * Sends a request for a position, unless a request for the same or a lower position is pending. In that case, the
   * pending request's response triggers the next request.
   */
  #requestPosition(position: number): void {
    if (position < (this.#pendingPositions.at(-1) ?? Number.POSITIVE_INFINITY)) {
      void this.#sendRequest(position);
    }
  }

  /** The response settles only the waits that started before the request, because it may be stale for later ones. */
  async #sendRequest(position: number): Promise<void> {
    const waiters = this.#waiters.all();
    const outcome = await this.#trackAsPending(position, this.#query(position));
    const waiterCountBefore = this.#waiters.size;
    for (const waiter of waiters) {
      this.#settle(waiter, outcome);
    }
    if (waiterCountBefore > 0 && this.#waiters.size === waiterCountBefore) {
      await this.#trackAsPending(
        position,
        delay(this.#client.config.platform.scheduler, this.#backoffMs.next(), this.#idleAbortController.signal),
      );
    } else {
      this.#backoffMs.reset();
    }
    this.#requestLowestPosition();
  }

  async #trackAsPending<T>(position: number, step: Promise<T>): Promise<PromiseSettledResult<T>> {
    this.#pendingPositions.push(position);
    const [outcome] = await Promise.allSettled([step]);
    this.#pendingPositions.splice(this.#pendingPositions.indexOf(position), 1);
    return outcome;
  }

  #settle(waiter: Waiter, outcome: PromiseSettledResult<PositionAck>): void {
    const problem = this.#findWaitError(waiter, outcome);
    if (problem !== undefined) {
      this.#waiters.fail(waiter, problem);
    } else if (outcome.status === 'fulfilled' && outcome.value.position >= waiter.position) {
      this.#waiters.take(waiter.key)?.resolve(outcome.value);
    }
  }

  #findWaitError(waiter: Waiter, outcome: PromiseSettledResult<PositionAck>): unknown {
    const details = (): MessageText => withFields`recordingId=${this.#recordingId} position=${waiter.position}`;
    // Fail if the session is lost, because a restarted archive may have different data at the same position.
    if (this.#isSessionLost) {
      const advice =
        'call extendRecording, then resend the messages that come after the position of the publication that it returns. The autoRecover option does both automatically';
      const text = withFields`lost the connection to the archive, so the message may be lost: ${details()}; ${advice}`;
      return new AeronError('ARCHIVE_DISCONNECTED', text);
    }
    if (outcome.status === 'rejected') {
      return outcome.reason;
    }
    const { stopPosition, truncationCount } = outcome.value;
    waiter.truncationCount ??= truncationCount;
    if (waiter.truncationCount !== truncationCount) {
      return new AeronError('ARCHIVE', withFields`${TRUNCATED_MESSAGE}: ${details()}`);
    }
    if (stopPosition !== NULL_VALUE && stopPosition < waiter.position) {
      const problem = withFields`the recording stopped before this position: stopPosition=${stopPosition} ${details()}`;
      return new AeronError('ARCHIVE', withFields`${problem}; call extendRecording to continue the recording`);
    }
    return undefined;
  }

  get #isSessionLost(): boolean {
    this.#session ??= this.#client.session;
    return this.#session !== this.#client.session && !this.#client.isClosed;
  }

  async #query(position: number): Promise<PositionAck> {
    const client = this.#client;
    const recordingId = this.#recordingId;
    const { signal } = this.#idleAbortController;
    if (this.#isSessionLost) {
      throw new AeronError('ARCHIVE_DISCONNECTED', 'lost the connection to the archive');
    }
    if ((this.#session && supportsAwaitBySession.get(this.#session)) ?? (await this.#probeAwaitSupport())) {
      const timeoutMs = MAX_LONG_POLL_MS + client.config.settings.messageTimeoutNs / NS_PER_MS;
      const isDurable = this.#durability === 'durable';
      const fields = { recordingId, position: Math.min(position, Number.MAX_SAFE_INTEGER), isDurable };
      return (await client.request('AwaitPositionRequest', fields, { signal, timeoutMs }))
        .descriptors[0] as PositionReport;
    }
    if (this.#durability === 'durable') {
      throw new AeronError('ARCHIVE', 'this request is only supported by an @aeron/archive server: awaitDurable');
    }
    const stopPosition = await client.getStopPosition(recordingId, { signal });
    const isActive = stopPosition === NULL_VALUE;
    return {
      position: isActive ? await client.getRecordingPosition(recordingId, { signal }) : stopPosition,
      stopPosition,
    };
  }

  /**
   * Tests whether the archive supports `AwaitPositionRequest`. If not, the archive ignores that request, so the
   * response to the `ArchiveIdRequest` that follows arrives first.
   */
  async #probeAwaitSupport(): Promise<boolean> {
    const client = this.#client;
    const probeAbortController = new AbortController();
    const signal = AbortSignal.any([probeAbortController.signal, this.#idleAbortController.signal]);
    const fields = { recordingId: this.#recordingId, position: 0, isDurable: false };
    try {
      const isSupported = await Promise.race([
        client.request('AwaitPositionRequest', fields, { signal }).then(() => true),
        client.request('ArchiveIdRequest', {}, { signal }).then(() => false),
      ]);
      if (!this.#isSessionLost && this.#session !== undefined) {
        supportsAwaitBySession.set(this.#session, isSupported);
      }
      return isSupported;
    } finally {
      probeAbortController.abort();
    }
  }
}

/** Retries `query` with exponential backoff until it returns a value, or until `timeoutMs` if that is set. */
export async function queryUntil<T>(
  { config }: ArchiveAccess,
  query: (remainingMs: number) => Promise<T | undefined>,
  { signal, timeoutMs = Number.POSITIVE_INFINITY }: ArchiveWaitOptions,
  timeoutError: () => Error,
): Promise<T> {
  const { clock, scheduler } = config.platform;
  const deadlineNs = clock.nanoTime() + toMilliseconds('timeoutMs', timeoutMs) * NS_PER_MS;
  for (const backoffMs = new Backoff(INITIAL_BACKOFF_MS, MAX_BACKOFF_MS); ;) {
    signal?.throwIfAborted();
    const response = await query(Math.max(deadlineNs - clock.nanoTime(), 0) / NS_PER_MS);
    if (response !== undefined) {
      return response;
    }
    if (clock.nanoTime() >= deadlineNs) {
      throw timeoutError();
    }
    await delay(scheduler, backoffMs.next(), signal);
  }
}
