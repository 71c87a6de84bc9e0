// SPDX-License-Identifier: Apache-2.0
/** Requests in the order of their calls. Unlike in a Set, finding the first one costs the same after many removals. */
import type { MessageBytes, MessageParts } from '@aeron/client';
import type { ClusterMessage } from '../egress/egress-stream.ts';

/** Names the request that a message answers. Keys are compared as in a `Map`, so `1`, `1n` and `'1'` differ. */
export type RequestKey = number | bigint | string;

export interface PendingRequest {
  readonly sequence: number;
  readonly message: MessageBytes | MessageParts;
  readonly match: RequestKey | ((message: ClusterMessage) => boolean);
  readonly isRepeatable: boolean;
  readonly isQuery: boolean;
  readonly onSent?: (() => void) | undefined;
  readonly timeoutMs: number;
  readonly deadlineNs: number;
  readonly signal: AbortSignal | undefined;
  readonly resolve: (answer: ClusterMessage) => void;
  readonly reject: (reason: unknown) => void;
  /** The number of times that the service closed the session while this was the oldest unanswered request. */
  closeCount: number;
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

  *[Symbol.iterator](): Generator<PendingRequest, void> {
    for (let request = this.first; request !== undefined; request = request.next) {
      yield request;
    }
  }
}
