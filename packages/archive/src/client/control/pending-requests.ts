// SPDX-License-Identifier: Apache-2.0
/**
 * The requests of a session that are not done yet. Sends them in order, listings one at a time, and fails those that
 * time out. A request that the archive can't take at the moment stays first in line. A poll does not visit the requests
 * that wait for their response.
 */
import { errorString, isRetryable, offerAdvice } from '@aeron/client';
import { AeronError, type Clock, NS_PER_MS } from '@aeron/core/internal';
import { RETRY_SOON } from '../polling.ts';
import type { ArchiveRequest } from './archive-request.ts';

export interface PendingRequest {
  readonly request: ArchiveRequest<unknown>;
  /** Offers the request once. @returns the result of the publication. */
  readonly offer: () => number;
  readonly timeoutNs: number;
  /** The number of descriptors that a listing may still receive; undefined for other requests. */
  remainingCount: number | undefined;
}

interface Entry extends PendingRequest {
  deadlineNs: number;
  attemptCount: number;
  isSent: boolean;
}

export class PendingRequests {
  readonly #clock: Pick<Clock, 'nanoTime'>;
  readonly #maxAttempts: number;
  /** The requests, oldest first. */
  readonly #entries = new Map<number | bigint, Entry>();
  readonly #unsent = new Set<Entry>();
  /** Listings that wait for the end of `#listing`. They are older than all in `#unsent`. */
  readonly #heldListings = new Set<Entry>();
  /** The listing that the archive is working on. */
  #listing: Entry | undefined;
  /** No request expires before this time. */
  #nextDeadlineNs = Number.POSITIVE_INFINITY;

  /** @param maxAttempts the number of offers after which a request fails. */
  constructor(clock: Pick<Clock, 'nanoTime'>, maxAttempts: number) {
    this.#clock = clock;
    this.#maxAttempts = maxAttempts;
  }

  get count(): number {
    return this.#entries.size;
  }

  /** The time at which `send` or `expire` has work that no wake-up announces. */
  get nextPollNs(): number {
    if (this.#unsent.size > 0 || (this.#heldListings.size > 0 && this.#listing === undefined)) {
      return RETRY_SOON;
    }
    return this.#entries.size === 0 ? Number.POSITIVE_INFINITY : this.#nextDeadlineNs;
  }

  add(pending: PendingRequest): void {
    const deadlineNs = this.#clock.nanoTime() + pending.timeoutNs;
    const { request, offer, timeoutNs, remainingCount } = pending;
    const entry = { request, offer, timeoutNs, remainingCount, deadlineNs, attemptCount: 0, isSent: false };
    this.#entries.set(request.correlationId, entry);
    this.#unsent.add(entry);
    this.#nextDeadlineNs = Math.min(this.#nextDeadlineNs, deadlineNs);
  }

  /** The request that a message of the archive answers, if any. */
  find(correlationId: number | bigint): PendingRequest | undefined {
    return this.#entries.get(correlationId);
  }

  /** Gives a listing that makes progress its whole timeout again. */
  extendDeadline(correlationId: number | bigint): void {
    const entry = this.#entries.get(correlationId);
    if (entry !== undefined) {
      entry.deadlineNs = this.#clock.nanoTime() + entry.timeoutNs;
    }
  }

  /** Forgets a request, so that its response is ignored. */
  remove(correlationId: number | bigint): void {
    const entry = this.#entries.get(correlationId);
    if (entry !== undefined) {
      this.#entries.delete(correlationId);
      this.#dequeue(entry);
      this.#listing = entry === this.#listing ? undefined : this.#listing;
    }
  }

  /** Sends the queued requests. @returns the number of requests sent. */
  send(): number {
    let sentCount = 0;
    for (let entry = this.#nextToSend(); entry !== undefined && this.#offer(entry); entry = this.#nextToSend()) {
      sentCount++;
    }
    return sentCount;
  }

  /** Fails the requests that have timed out. */
  expire(): void {
    if (this.#entries.size === 0 || this.#clock.nanoTime() < this.#nextDeadlineNs) {
      return;
    }
    const nowNs = this.#clock.nanoTime();
    for (const entry of [...this.#entries.values()]) {
      if (nowNs >= entry.deadlineNs) {
        this.#fail(entry, timeoutError(entry));
      }
    }
    this.#nextDeadlineNs = Number.POSITIVE_INFINITY;
    for (const { deadlineNs } of this.#entries.values()) {
      this.#nextDeadlineNs = Math.min(this.#nextDeadlineNs, deadlineNs);
    }
  }

  failAll(reason: (request: ArchiveRequest<unknown>) => AeronError): void {
    for (const entry of [...this.#entries.values()]) {
      this.#fail(entry, reason(entry.request));
    }
  }

  #nextToSend(): Entry | undefined {
    if (this.#listing === undefined && this.#heldListings.size > 0) {
      return this.#heldListings.values().next().value;
    }
    while (this.#unsent.size > 0) {
      const entry = this.#unsent.values().next().value as Entry;
      if (this.#listing === undefined || entry.remainingCount === undefined) {
        return entry;
      }
      this.#unsent.delete(entry);
      this.#heldListings.add(entry);
    }
    return undefined;
  }

  #dequeue(entry: Entry): void {
    this.#unsent.delete(entry);
    this.#heldListings.delete(entry);
  }

  /** @returns false if the requests after this one have to wait. */
  #offer(entry: Entry): boolean {
    const result = entry.offer();
    if (result > 0) {
      entry.isSent = true;
      this.#dequeue(entry);
      this.#listing = entry.remainingCount === undefined ? this.#listing : entry;
      return true;
    }
    entry.attemptCount++;
    if (isRetryable(result) && entry.attemptCount < this.#maxAttempts) {
      return false;
    }
    const { operation } = entry.request;
    this.#fail(
      entry,
      new AeronError('ARCHIVE_DISCONNECTED', `${operation} not sent: ${errorString(result)}: ${offerAdvice(result)}`),
    );
    return true;
  }

  #fail({ request }: Entry, error: AeronError): void {
    this.remove(request.correlationId);
    request.fail(error);
  }
}

function timeoutError({ request, timeoutNs, isSent }: Entry): AeronError {
  const facts = `correlationId=${request.correlationId} timeoutMs=${timeoutNs / NS_PER_MS}`;
  const problem = isSent
    ? 'the archive did not respond. It is overloaded, or can no longer reach this client'
    : 'the archive did not take the request. It is overloaded or not running';
  return new AeronError('TIMEOUT', `${request.operation}: ${problem}: ${facts}`);
}
