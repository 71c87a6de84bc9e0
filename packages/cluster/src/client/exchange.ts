// SPDX-License-Identifier: Apache-2.0
/** A request to the cluster and its answer. */
import { BACK_PRESSURED, type MessageBytes, type MessageParts } from '@aeron/client';
import { AeronError } from '@aeron/core/internal';
import type { ClusterMessage } from './cluster-message.ts';

/** A session with the leader of a cluster. */
export interface ClusterSessionFacts {
  readonly clusterSessionId: number;
  readonly leadershipTermId: number;
  readonly leaderMemberId: number;
}

interface Sender {
  readonly session: ClusterSessionFacts | undefined;
  offer(message: MessageBytes | MessageParts): number;
}

/** Keeps requests in order: once one is refused, those behind it wait for the next round. */
export class OrderedSender implements Sender {
  isBlocked = false;
  readonly #sender: Sender;

  constructor(sender: Sender) {
    this.#sender = sender;
  }

  get session(): ClusterSessionFacts | undefined {
    return this.#sender.session;
  }

  offer(message: MessageBytes | MessageParts): number {
    const result = this.isBlocked ? BACK_PRESSURED : this.#sender.offer(message);
    this.isBlocked = result < 0;
    return result;
  }
}

export class Exchange {
  readonly #sender: Sender;
  readonly #message: MessageBytes | MessageParts;
  readonly #isAnswer: (message: ClusterMessage) => boolean;
  readonly #isRepeatable: boolean;
  /** Where the message was sent to. */
  #session: ClusterSessionFacts | undefined;
  #answer: ClusterMessage | undefined;
  #failure: { readonly error: unknown } | undefined;

  constructor(
    sender: Sender,
    message: MessageBytes | MessageParts,
    isAnswer: (message: ClusterMessage) => boolean,
    isRepeatable: boolean,
  ) {
    this.#sender = sender;
    this.#message = message;
    this.#isAnswer = isAnswer;
    this.#isRepeatable = isRepeatable;
  }

  onMessage(message: ClusterMessage): void {
    try {
      if (this.#answer === undefined && this.#isAnswer(message)) {
        this.#answer = message;
      }
    } catch (error) {
      this.#failure = { error };
    }
  }

  /** Sends the message if it has to be sent. @returns the answer, once it is there. @throws AeronError CLUSTER_SESSION_LOST; what `isAnswer` throws. */
  poll(): ClusterMessage | undefined {
    if (this.#failure !== undefined) {
      throw this.#failure.error;
    }
    if (this.#answer !== undefined) {
      return this.#answer;
    }
    const { session } = this.#sender;
    const isSameSession = this.#session?.clusterSessionId === session?.clusterSessionId;
    if (this.#session !== undefined && !this.#isRepeatable) {
      if (!isSameSession) {
        throw new AeronError('CLUSTER_SESSION_LOST', 'the session was lost before the answer of the cluster came');
      }
      return undefined;
    }
    const isSent = isSameSession && this.#session?.leadershipTermId === session?.leadershipTermId;
    if (session !== undefined && !isSent && this.#sender.offer(this.#message) > 0) {
      this.#session = session;
    }
    return undefined;
  }
}
