// SPDX-License-Identifier: Apache-2.0
/**
 * A session's pending requests, which are sent in order and fail on timeout. Only one listing request, such as
 * `listRecordings`, is in flight at a time. A back pressured request stays at the head of the queue.
 */
import { errorString, isRetryable } from '@aeron/client';
import { type PendingCall, PendingCalls, RETRY_SOON } from '@aeron/client/internal';
import { offerAdvice } from '@aeron/client/low-level';
import { AeronError, type Clock, isAeronError, NS_PER_MS, Queue, withFields } from '@aeron/core/internal';
import type { ArchiveRequest } from './archive-request.ts';

export interface QueuedArchiveRequest {
  readonly request: ArchiveRequest<unknown>;
  /** Offers the request once. @returns the result of `Publication.offer`. */
  readonly offer: () => number;
  readonly timeoutNs: number;
  /** For a listing request, the number of descriptors that may still arrive. Undefined for other requests. */
  remainingCount: number | undefined;
}

interface Entry extends QueuedArchiveRequest, PendingCall {
  attemptCount: number;
  isSent: boolean;
}

export class ArchiveRequestQueue {
  readonly #clock: Pick<Clock, 'nanoTime'>;
  readonly #maxAttempts: number;
  /** Keyed by correlation id. */
  readonly #entries: PendingCalls<Entry>;
  readonly #unsentEntries = new Queue<Entry>();
  /** Listings that wait for `#activeListing` to finish. They are sent before any request in `#unsentEntries`. */
  readonly #deferredListings = new Queue<Entry>();
  /** The listing request that was sent and has not finished yet. */
  #activeListing: Entry | undefined;

  /** @param maxAttempts the number of offers after which a request fails. */
  constructor(clock: Pick<Clock, 'nanoTime'>, maxAttempts: number) {
    this.#clock = clock;
    this.#maxAttempts = maxAttempts;
    const onRemoved = (entry: Entry): void => {
      this.#activeListing = entry === this.#activeListing ? undefined : this.#activeListing;
    };
    this.#entries = new PendingCalls({ clock, timeoutError, onRemoved });
  }

  get count(): number {
    return this.#entries.size;
  }

  /** The time by which `send` or `expire` must be called even if nothing wakes the thread. */
  get nextPollNs(): number {
    return this.#nextToSend() === undefined ? this.#entries.nextDeadlineNs : RETRY_SOON;
  }

  add(pending: QueuedArchiveRequest): void {
    const deadlineNs = this.#clock.nanoTime() + pending.timeoutNs;
    const { request, offer, timeoutNs, remainingCount } = pending;
    const key = request.correlationId;
    const reject = (error: AeronError): void => request.fail(error);
    const entry = {
      key,
      reject,
      request,
      offer,
      timeoutNs,
      remainingCount,
      deadlineNs,
      attemptCount: 0,
      isSent: false,
    };
    this.#entries.add(entry);
    this.#unsentEntries.push(entry);
  }

  /** Finds the pending request with this correlation id. */
  find(correlationId: number | bigint): QueuedArchiveRequest | undefined {
    return this.#entries.get(correlationId);
  }

  /** Restarts the timeout of a listing request, after one of its descriptors has arrived. */
  extendDeadline(correlationId: number | bigint): void {
    const entry = this.#entries.get(correlationId);
    if (entry !== undefined) {
      entry.deadlineNs = this.#clock.nanoTime() + entry.timeoutNs;
    }
  }

  /** Removes a request, so that its response is ignored. */
  remove(correlationId: number | bigint): void {
    this.#entries.take(correlationId);
  }

  /** Sends the queued requests. @returns the number of requests sent. */
  send(): number {
    let sentCount = 0;
    for (let entry = this.#nextToSend(); entry !== undefined && this.#trySend(entry); entry = this.#nextToSend()) {
      sentCount++;
    }
    return sentCount;
  }

  expire(): void {
    this.#entries.expire();
  }

  failAll(reason: (request: ArchiveRequest<unknown>) => AeronError): void {
    this.#entries.failAll(({ request }) => reason(request));
  }

  #nextToSend(): Entry | undefined {
    const listing = this.#firstUnsent(this.#deferredListings);
    if (this.#activeListing === undefined && listing !== undefined) {
      return listing;
    }
    let entry = this.#firstUnsent(this.#unsentEntries);
    while (this.#activeListing !== undefined && entry?.remainingCount !== undefined) {
      this.#unsentEntries.shift();
      this.#deferredListings.push(entry);
      entry = this.#firstUnsent(this.#unsentEntries);
    }
    return entry;
  }

  /** Drops the requests at the front that were sent or have ended. */
  #firstUnsent(queue: Queue<Entry>): Entry | undefined {
    let entry = queue.at(0);
    while (entry !== undefined && (entry.isSent || this.#entries.get(entry.key) !== entry)) {
      queue.shift();
      entry = queue.at(0);
    }
    return entry;
  }

  /** Offers a request. @returns false if it must be retried, which blocks the later requests. */
  #trySend(entry: Entry): boolean {
    let result: number;
    try {
      result = entry.offer();
    } catch (error) {
      // Fail only this request, which may just be too long. Throwing would abort the poll for all other requests too.
      this.#entries.fail(entry, isAeronError(error) ? error : new AeronError('AERON', String(error), { cause: error }));
      return true;
    }
    if (result > 0) {
      entry.isSent = true;
      this.#activeListing = entry.remainingCount === undefined ? this.#activeListing : entry;
      return true;
    }
    entry.attemptCount++;
    if (isRetryable(result) && entry.attemptCount < this.#maxAttempts) {
      return false;
    }
    const { operation } = entry.request;
    this.#entries.fail(
      entry,
      new AeronError('ARCHIVE_DISCONNECTED', `${operation} not sent: ${errorString(result)}: ${offerAdvice(result)}`),
    );
    return true;
  }
}

function timeoutError({ request, timeoutNs, isSent }: Entry): AeronError {
  const details = withFields`correlationId=${request.correlationId} timeoutMs=${Math.round(timeoutNs / NS_PER_MS)}`;
  const problem = isSent
    ? 'no response from the archive. The archive has stopped, is overloaded, or can no longer reach this client'
    : 'failed to send the request. The archive is overloaded or not running';
  return new AeronError('TIMEOUT', withFields`${request.operation}: ${problem}: ${details}`);
}
