// SPDX-License-Identifier: Apache-2.0
/**
 * Requests that wait for their answers. They are sent in the order of the calls, and one answer settles one of them.
 */
import type { MessageBytes, MessageParts } from '@aeron/client';
import { RequestIndex } from '@aeron/client/internal';
import { AeronError, type Clock, type ErrorHandler, NS_PER_MS, toError } from '@aeron/core/internal';
import type { ClusterMessage } from '../egress/egress-stream.ts';
import { AbortGroups } from './abort-groups.ts';
import { type PendingRequest, type RequestKey, RequestList } from './request-list.ts';

/** Limits the repetitions of a request that makes the service close the session. */
const CLOSE_LIMIT = 3;
/** The pause between two scans for expired requests, per pending request. It bounds the CPU time of the scans. */
const SWEEP_PAUSE_NS = 1000;

interface RequestPort {
  readonly clock: Clock;
  readonly keyOf: ((message: ClusterMessage) => RequestKey | undefined) | undefined;
  readonly onError: ErrorHandler;
  offer(message: MessageBytes | MessageParts, isQuery: boolean): number;
  /** Describes why answers don't arrive, as the end of an error text. Empty if the cause is unknown. */
  obstacle(): string;
}

type RequestLimits = Pick<PendingRequest, 'signal' | 'timeoutMs' | 'isRepeatable' | 'isQuery' | 'onSent'>;

export class PendingRequests {
  /** No request expires before this time. */
  nextDeadlineNs = Number.POSITIVE_INFINITY;
  readonly #port: RequestPort;
  readonly #unsent = new RequestList();
  readonly #sentWithKey = new RequestList();
  readonly #sentWithPredicate = new RequestList();
  readonly #byKey = new RequestIndex<RequestKey, PendingRequest>();
  readonly #signals = new AbortGroups<PendingRequest>((request, reason) => this.#fail(request, reason));
  #sequence = 0;

  constructor(port: RequestPort) {
    this.#port = port;
  }

  get size(): number {
    return this.#unsent.size + this.#sentWithKey.size + this.#sentWithPredicate.size;
  }

  add(
    message: PendingRequest['message'],
    match: PendingRequest['match'],
    { signal, timeoutMs, isRepeatable, isQuery, onSent }: RequestLimits,
  ): Promise<ClusterMessage> {
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      if (!(timeoutMs >= 0)) {
        throw new AeronError('INVALID_ARGUMENT', `expected a timeout of 0 or more: timeoutMs=${timeoutMs}`);
      }
      const deadlineNs = this.#port.clock.nanoTime() + timeoutMs * NS_PER_MS;
      const request: PendingRequest = {
        sequence: this.#sequence++,
        message,
        match,
        isRepeatable,
        isQuery,
        onSent,
        timeoutMs,
        deadlineNs,
        signal,
        resolve,
        reject,
        closeCount: 0,
        list: undefined,
        previous: undefined,
        next: undefined,
      };
      if (typeof match !== 'function') {
        this.#checkKey(match);
        this.#byKey.add(match, request);
      }
      if (signal !== undefined) {
        this.#signals.add(signal, request);
      }
      this.nextDeadlineNs = Math.min(this.nextDeadlineNs, deadlineNs);
      this.#unsent.push(request);
      if (this.#unsent.size === 1) {
        this.#send();
      }
    });
  }

  /** Whether a request has not been taken yet. */
  get hasUnsent(): boolean {
    return this.#unsent.size > 0;
  }

  /** Sends what waits, and fails what has expired. @returns how many requests were sent. */
  poll(): number {
    const nowNs = this.#port.clock.nanoTime();
    if (nowNs >= this.nextDeadlineNs) {
      this.#expire(nowNs);
    }
    return this.#send();
  }

  onMessage(message: ClusterMessage): void {
    const request = this.#findByKey(message) ?? this.#findByPredicate(message);
    if (request !== undefined) {
      this.#remove(request);
      request.resolve(message);
    }
  }

  /** Queues the repeatable requests again, in front of later ones. */
  repeat(): void {
    for (const request of this.#inOrder()) {
      if (request.isRepeatable || request.list === this.#unsent) {
        this.#unsent.push(request);
      }
    }
  }

  onSessionLost(cause: Error, isClosedByService: boolean): void {
    const lost = (text: string) => new AeronError('CLUSTER_SESSION_LOST', `${text}: ${cause.message}`, { cause });
    const sent = this.#inOrder().filter(({ list }) => list !== this.#unsent);
    const [oldest] = sent;
    if (isClosedByService && oldest !== undefined && ++oldest.closeCount === CLOSE_LIMIT) {
      const advice = "the leader's error log tells if the answer is too long for the egress channel";
      this.#fail(oldest, lost(`the service has closed ${CLOSE_LIMIT} sessions instead of answering (${advice})`));
    }
    for (const request of sent.filter(({ isRepeatable }) => !isRepeatable)) {
      this.#fail(request, lost('the session was lost before the answer of the cluster came'));
    }
    this.repeat();
  }

  failAll(reason: Error): void {
    for (const request of this.#all()) {
      this.#fail(request, reason);
    }
  }

  #checkKey(key: RequestKey): void {
    if (typeof key !== 'number' && typeof key !== 'string' && typeof key !== 'bigint') {
      throw new AeronError('INVALID_ARGUMENT', `expected a key, or a function that finds the answer: match=${key}`);
    }
    if (this.#port.keyOf === undefined) {
      throw new AeronError('INVALID_ARGUMENT', `a request by key needs the option keyOf of connect: key=${key}`);
    }
    if (this.#byKey.has(key)) {
      throw new AeronError('INVALID_ARGUMENT', `another request with this key is pending: key=${key}`);
    }
  }

  #send(): number {
    let count = 0;
    for (let request = this.#unsent.first; request !== undefined; request = this.#unsent.first) {
      try {
        if (this.#port.offer(request.message, request.isQuery) < 0) {
          break;
        }
        (typeof request.match === 'function' ? this.#sentWithPredicate : this.#sentWithKey).push(request);
        count++;
        request.onSent?.();
      } catch (error) {
        this.#fail(request, error);
      }
    }
    return count;
  }

  #findByKey(message: ClusterMessage): PendingRequest | undefined {
    try {
      const key = this.#byKey.size === 0 ? undefined : this.#port.keyOf?.(message);
      return key === undefined ? undefined : this.#byKey.get(key);
    } catch (error) {
      this.#port.onError(toError(error));
      return undefined;
    }
  }

  #findByPredicate(message: ClusterMessage): PendingRequest | undefined {
    let request = this.#sentWithPredicate.first;
    while (request !== undefined) {
      const { match, next } = request;
      try {
        if (typeof match === 'function' && match(message)) {
          return request;
        }
      } catch (error) {
        this.#fail(request, error);
      }
      // A predicate can abort other requests.
      request = next === undefined || next.list !== undefined ? next : this.#sentWithPredicate.first;
    }
    return undefined;
  }

  #expire(nowNs: number): void {
    let earliestNs = Number.POSITIVE_INFINITY;
    for (const request of this.#all()) {
      if (request.deadlineNs <= nowNs) {
        const facts = `timeoutMs=${request.timeoutMs}${this.#port.obstacle()}`;
        this.#fail(request, new AeronError('TIMEOUT', `timed out waiting for the answer of the cluster: ${facts}`));
      } else {
        earliestNs = Math.min(earliestNs, request.deadlineNs);
      }
    }
    this.nextDeadlineNs = Math.max(earliestNs, nowNs + this.size * SWEEP_PAUSE_NS);
  }

  #all(): PendingRequest[] {
    return [...this.#sentWithKey, ...this.#sentWithPredicate, ...this.#unsent];
  }

  #inOrder(): PendingRequest[] {
    return this.#all().sort((a, b) => a.sequence - b.sequence);
  }

  #fail(request: PendingRequest, reason: unknown): void {
    this.#remove(request);
    request.reject(reason);
  }

  #remove(request: PendingRequest): void {
    const { list, match, signal } = request;
    list?.remove(request);
    if (typeof match !== 'function') {
      this.#byKey.delete(match);
    }
    if (signal !== undefined) {
      this.#signals.remove(signal, request);
    }
  }
}
