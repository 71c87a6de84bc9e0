// SPDX-License-Identifier: Apache-2.0
/**
 * The requests of a session that are not done yet. Sends them in order, listings one at a time, and gives up those that take too
 * long. A request that the archive can't take at the moment stays first in line.
 */
import { errorString, isRetryable, offerAdvice } from '@aeron/client';
import { AeronError, type Clock, NS_PER_MS } from '@aeron/core/internal';
import type { ArchiveRequest } from './archive-request.ts';

export interface PendingRequest {
  readonly request: ArchiveRequest<unknown>;
  /** Offers the request once. @returns the result of the publication. */
  readonly offer: () => number;
  readonly timeoutNs: number;
  /** How many descriptors a listing may still receive; undefined for other requests. */
  remainingCount: number | undefined;
}

interface Entry extends PendingRequest {
  deadlineNs: number;
  attemptCount: number;
  isSent: boolean;
}

export class PendingRequests {
  readonly #clock: Clock;
  readonly #maxAttempts: number;
  /** In the order in which they were made. */
  readonly #entries = new Map<number | bigint, Entry>();

  /** @param maxAttempts how often a request is offered before it fails. */
  constructor(clock: Clock, maxAttempts: number) {
    this.#clock = clock;
    this.#maxAttempts = maxAttempts;
  }

  get count(): number {
    return this.#entries.size;
  }

  add(pending: PendingRequest): void {
    const deadlineNs = this.#clock.nanoTime() + pending.timeoutNs;
    this.#entries.set(pending.request.correlationId, { ...pending, deadlineNs, attemptCount: 0, isSent: false });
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
    this.#entries.delete(correlationId);
  }

  /** Sends what waits to be sent. @returns how many requests were sent. */
  send(): number {
    let sentCount = 0;
    let isListing = [...this.#entries.values()].some((entry) => entry.isSent && entry.remainingCount !== undefined);
    for (const entry of [...this.#entries.values()]) {
      const mustWait = isListing && entry.remainingCount !== undefined;
      if (entry.isSent || mustWait) {
        continue;
      }
      if (!this.#offer(entry)) {
        break;
      }
      sentCount++;
      isListing ||= entry.remainingCount !== undefined;
    }
    return sentCount;
  }

  /** Fails the requests whose time is over. */
  expire(): void {
    const nowNs = this.#clock.nanoTime();
    for (const entry of [...this.#entries.values()]) {
      if (nowNs >= entry.deadlineNs) {
        this.#fail(entry, timeoutError(entry));
      }
    }
  }

  failAll(reason: (request: ArchiveRequest<unknown>) => AeronError): void {
    for (const entry of [...this.#entries.values()]) {
      this.#fail(entry, reason(entry.request));
    }
  }

  /** @returns false if the requests behind this one have to wait. */
  #offer(entry: Entry): boolean {
    const result = entry.offer();
    if (result > 0) {
      entry.isSent = true;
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
    this.#entries.delete(request.correlationId);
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
