// SPDX-License-Identifier: Apache-2.0
/** Requests in the order of their calls. Unlike in a Set, finding the first one costs the same after many removals. */
import type { PendingCall } from '@aeron/client/internal';
import type { ClusterMessage } from '../egress/egress-stream.ts';

/** Names the request that a message answers. Keys are compared as in a `Map`, so `1`, `1n` and `'1'` differ. */
export type RequestKey = number | bigint | string;

export interface PendingRequest extends PendingCall {
  /** Bytes, or an item of a list that the envelope packs. */
  readonly message: unknown;
  /** For an item, the upper bound of its packed length. 0 for bytes. */
  readonly itemLength: number;
  readonly match: RequestKey | ((message: ClusterMessage) => boolean);
  readonly isRepeatable: boolean;
  readonly isQuery: boolean;
  readonly onSent?: (() => void) | undefined;
  readonly timeoutMs: number;
  resolve(answer: unknown): void;
  /** The number of times that the service closed the session while this was the oldest unanswered request. */
  closeCount: number;
  /** When a query was last sent. */
  sentAtNs: number;
  list: RequestList | undefined;
  previous: PendingRequest | undefined;
  next: PendingRequest | undefined;
}

export class RequestList {
  first: PendingRequest | undefined;
  size = 0;
  #last: PendingRequest | undefined;

  /** Moves the request to the end of this list. */
  push(request: PendingRequest): void {
    request.list?.remove(request);
    request.list = this;
    request.previous = this.#last;
    if (this.#last === undefined) {
      this.first = request;
    } else {
      this.#last.next = request;
    }
    this.#last = request;
    this.size++;
  }

  remove(request: PendingRequest): void {
    const { previous, next } = request;
    if (previous === undefined) {
      this.first = next;
    } else {
      previous.next = next;
    }
    if (next === undefined) {
      this.#last = previous;
    } else {
      next.previous = previous;
    }
    request.list = undefined;
    request.previous = undefined;
    request.next = undefined;
    this.size--;
  }
}
