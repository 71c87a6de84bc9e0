// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the request of a response by the requests' match functions. Aeron's cluster protocol has no correlation id, and
 * a function may accept the response to another request. Six rules keep such a response from the wrong caller:
 *
 * 1. A function without a parameter, such as `() => true`, can't tell responses apart. So its request is sent alone.
 * 2. A request that was abandoned after it was sent keeps its place, and consumes its late response.
 * 3. A message that several requests accept belongs to the oldest only if the service skipped none of them. So the
 *    response is unconfirmed until each of them has one.
 * 4. An abandoned request that never gets a response would consume that of the next. So if the functions are known to
 *    be ambiguous, the next request is sent in a new session.
 * 5. A request that was resent in the same session may get a response for each attempt. So a later request that could
 *    accept the extra response is sent in a new session.
 * 6. The service may also respond to a one-way message. So a later request as in rule 1 is sent in a new session.
 */

import { AeronError } from '../values/aeron-error.ts';
import { requireSyncResult } from '../values/callback-results.ts';
import { Queue } from '../values/queue.ts';
import { type QueuedRequest, RequestList } from './queued-request.ts';

/** How many later requests are also tried against a response. The limit keeps the time per response constant. */
const MAX_RIVALS = 64;
/** With this many abandoned requests, the session is replaced, because each message is tried against all of them. */
const MAX_ABANDONED = 1024;

interface MatcherOwner<Incoming> {
  /** Both methods must ignore a request that has already completed. */
  resolve(request: QueuedRequest, message: Incoming): void;
  fail(request: QueuedRequest, error: unknown): void;
}

export class PredicateMatcher<Incoming> {
  readonly #owner: MatcherOwner<Incoming>;
  /** The sent requests that have no response, including the abandoned ones. */
  readonly #sent = new RequestList();
  readonly #abandoned = new Set<QueuedRequest>();
  /** The pending requests that have an unconfirmed response. */
  readonly #unconfirmed = new Map<QueuedRequest, Incoming>();
  /** For a request in `#sent`, the earlier requests whose responses its own response confirms. */
  readonly #dependents = new Map<QueuedRequest, QueuedRequest[]>();
  /** The latest responses to retries in this session. Each shows what an extra response would look like. */
  readonly #retryResponses = new Queue<Incoming>();
  /** The last request with a parameterless function that was sent. */
  #lastBlind: QueuedRequest | undefined;
  /** Whether two requests have ever accepted the same message. */
  #isAmbiguous = false;
  #hasSentOneWayMessage = false;

  constructor(owner: MatcherOwner<Incoming>) {
    this.#owner = owner;
  }

  get hasAbandoned(): boolean {
    return this.#abandoned.size > 0;
  }

  isUnconfirmed(request: QueuedRequest): boolean {
    return this.#unconfirmed.has(request);
  }

  /** Whether `next` may be sent only after earlier requests have completed. */
  mustWait(next: QueuedRequest): boolean {
    if (typeof next.match !== 'function') {
      return false;
    }
    const isBlindPending = this.#lastBlind?.list === this.#sent && !this.#abandoned.has(this.#lastBlind);
    const needsSessionAlone = isBlind(next) || isBlindPending;
    // Further requests could keep a response unconfirmed forever.
    return this.#unconfirmed.size > 0 || (needsSessionAlone && this.#sent.size > this.#abandoned.size);
  }

  needsNewSession(next: QueuedRequest): boolean {
    if (this.#hasSentOneWayMessage && isBlind(next)) {
      return true;
    }
    if (typeof next.match !== 'function' || (this.#abandoned.size === 0 && this.#retryResponses.length === 0)) {
      return false;
    }
    return (
      isBlind(next) ||
      this.#isAmbiguous ||
      this.#lastBlind?.list === this.#sent ||
      this.#abandoned.size >= MAX_ABANDONED ||
      [...this.#retryResponses].some((response) => acceptsForeignResponse(next, response))
    );
  }

  onSent(request: QueuedRequest): void {
    this.#sent.push(request);
    if (isBlind(request)) {
      this.#lastBlind = request;
    }
  }

  onOneWayMessageSent(): void {
    this.#hasSentOneWayMessage = true;
  }

  /** Call it when a request has completed, with or without a response. */
  onRemoved(request: QueuedRequest): void {
    this.#unconfirmed.delete(request);
    if (request.list === this.#sent) {
      this.#abandoned.add(request);
    }
  }

  /** Call it when responses may have been lost, because counting them then confirms nothing. */
  discardUnconfirmed(): void {
    this.#unconfirmed.clear();
    this.#dependents.clear();
  }

  onSessionLost(): void {
    for (const request of this.#abandoned) {
      this.#sent.remove(request);
    }
    this.#abandoned.clear();
    this.#retryResponses.clear();
    this.#hasSentOneWayMessage = false;
  }

  /** @returns the sequence number of the request that accepted the message, or infinity if none did. */
  onMessage(message: Incoming, isFromEarlierTerm: boolean): number {
    const request = this.#find(this.#sent.first, message, Number.POSITIVE_INFINITY);
    // A retry gets its own response. If it took this one, its own would go to the next request.
    if (request === undefined || (request.isRetry && isFromEarlierTerm)) {
      return Number.POSITIVE_INFINITY;
    }
    if (request.isRetry && this.#retryResponses.push(message) > MAX_RIVALS) {
      this.#retryResponses.shift();
    }
    const rival = this.#find(request.next, message, MAX_RIVALS);
    const matched = this.#dependents.get(request) ?? [];
    this.#dependents.delete(request);
    this.#sent.remove(request);
    if (!this.#abandoned.delete(request)) {
      matched.push(request);
      this.#unconfirmed.set(request, message);
    }
    if (rival === undefined) {
      for (const each of matched.filter((candidate) => this.#unconfirmed.has(candidate))) {
        this.#owner.resolve(each, this.#unconfirmed.get(each) as Incoming);
      }
    } else {
      this.#isAmbiguous = true;
      this.#dependents.set(rival, this.#dependents.get(rival)?.concat(matched) ?? matched);
      if (request.isQuery && !rival.isQuery) {
        // A command can overtake a query, so the order of the responses says nothing.
        for (const each of [...matched, rival]) {
          this.#owner.fail(each, ambiguousQueryError());
        }
      }
    }
    return request.sequence;
  }

  /** Returns the first of `limit` requests that accepts the message. A function can't unlink a request from `#sent`. */
  #find(first: QueuedRequest | undefined, message: Incoming, limit: number): QueuedRequest | undefined {
    for (let request = first, count = 0; request !== undefined && count < limit; request = request.next, count++) {
      try {
        if (typeof request.match === 'function' && requireSyncResult('match', request.match(message as never))) {
          return request;
        }
      } catch (error) {
        // A function that is tried as a rival need not understand the response to another request.
        if (limit !== MAX_RIVALS) {
          this.#owner.fail(request, error);
        }
      }
    }
    return undefined;
  }
}

function isBlind({ match }: QueuedRequest): boolean {
  return typeof match === 'function' && match.length === 0;
}

function acceptsForeignResponse({ match }: QueuedRequest, response: unknown): boolean {
  try {
    return typeof match === 'function' && requireSyncResult('match', match(response as never));
  } catch {
    return false; // a function need not understand the response to another request
  }
}

function ambiguousQueryError(): AeronError {
  return new AeronError(
    'INVALID_ARGUMENT',
    'the match functions of a query and of a later request accept the same response, and the request may have been applied. Put an id in each message, and match by that id',
  );
}
