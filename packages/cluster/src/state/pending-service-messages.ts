// SPDX-License-Identifier: Apache-2.0
/**
 * Messages that one service sends to the cluster. The service runs on every member, so each member gets every message;
 * the leader appends its own copy to the log, and the others drop theirs when they read it.
 *
 * Each member numbers the messages by counting them. That works only if the service sends the same messages on all
 * members. `missingCount` shows whether it sent fewer on this member.
 *
 * @source aeron-cluster/PendingServiceMessageTracker
 */
import { AeronError, joinMessages, Queue, withFields } from '@aeron/core/internal';

export interface PendingServiceMessage {
  /**
   * The id of the message, which is negative. Bit 63 is set, bits 56 to 62 hold the service id, and the lower bits
   * count the messages of that service.
   */
  readonly clusterSessionId: bigint;
  readonly payload: Uint8Array;
}

/** State of the queue in a snapshot. */
export interface PendingServiceMessagesState {
  readonly nextServiceSessionId: bigint;
  /** Id of the last message that is in the log. */
  readonly logServiceSessionId: bigint;
  readonly messages: readonly PendingServiceMessage[];
}

/** The maximum number of messages of one service that a leader appends in one call of `append`. */
const MAX_APPENDS_PER_CALL = 20;
const SERVICE_ID_SHIFT = 56n;
const SERVICE_ID_MASK = 0x7fn;

interface QueuedMessage extends PendingServiceMessage {
  /** The end position of the message's log entry, if this member has appended it. */
  logPosition: number | undefined;
}

export class PendingServiceMessages {
  readonly serviceId: number;
  #nextId: bigint;
  #lastLoggedId: bigint;
  #queue = new Queue<QueuedMessage>();
  /** The number of messages at the head of the queue that this leader has appended. */
  #appendedCount = 0;

  constructor(serviceId: number) {
    this.serviceId = serviceId;
    this.#lastLoggedId = BigInt.asIntN(64, (1n << 63n) | (BigInt(serviceId) << SERVICE_ID_SHIFT));
    this.#nextId = this.#lastLoggedId + 1n;
  }

  /**
   * The number of messages in the log that the local service has not sent. If it is above 0 after the service has
   * caught up, the service has diverged.
   */
  get missingCount(): number {
    return Math.max(0, Number(this.#lastLoggedId + 1n - this.#nextId));
  }

  /** The number of messages that this service has ever put into the log. */
  get loggedCount(): number {
    return Number(BigInt.asUintN(Number(SERVICE_ID_SHIFT), this.#lastLoggedId));
  }

  /** Advances the next message id as if the local service had sent the missing messages. */
  skipMissing(): void {
    this.#nextId += BigInt(this.missingCount);
  }

  /** Called when the service sends a message. Copies the payload, unless the log already has the message. */
  enqueue(payload: Uint8Array): void {
    const clusterSessionId = this.#nextId++;
    if (clusterSessionId > this.#lastLoggedId) {
      this.#queue.push({ clusterSessionId, payload: payload.slice(), logPosition: undefined });
    }
  }

  /**
   * On the leader: appends messages that are not in the log yet.
   *
   * @param append appends one message. It returns the end position of the entry, or undefined if the log is back
   * pressured.
   * @returns the number of messages appended.
   */
  append(append: (message: PendingServiceMessage) => number | undefined): number {
    const end = Math.min(this.#queue.length, this.#appendedCount + MAX_APPENDS_PER_CALL);
    let count = 0;
    while (this.#appendedCount + count < end) {
      const message = this.#queue.at(this.#appendedCount + count) as QueuedMessage;
      message.logPosition = append(message);
      if (message.logPosition === undefined) {
        break;
      }
      count++;
    }
    this.#appendedCount += count;
    return count;
  }

  /** On the leader: drops the messages that are committed. */
  onCommit(commitPosition: number): void {
    let count = 0;
    while (count < this.#appendedCount && (this.#queue.at(count)?.logPosition ?? Infinity) <= commitPosition) {
      count++;
    }
    if (count > 0) {
      this.#lastLoggedId = (this.#queue.at(count - 1) as QueuedMessage).clusterSessionId;
      this.#queue.take(count);
      this.#appendedCount -= count;
    }
  }

  /** Called when a member that is not the leader reads a message of this service in the log. */
  onLogged(clusterSessionId: bigint): void {
    this.#lastLoggedId = clusterSessionId;
    this.#queue.take(this.#queue.countWhile((message) => message.clusterSessionId <= clusterSessionId));
  }

  /**
   * Like `onLogged`, but finds the message by its end position. A former leader needs it if it reads only the last
   * fragments of an entry that it appended itself.
   */
  onRemainingLogged(logPosition: number): void {
    const first = this.#queue.at(0);
    if (first?.logPosition === logPosition) {
      this.onLogged(first.clusterSessionId);
    }
  }

  /** Called when the leadership ends. The next leader must append all uncommitted messages again. */
  rollBack(commitPosition: number): void {
    this.onCommit(commitPosition);
    this.#appendedCount = 0;
  }

  /** Returns the state for a snapshot. It is the same on all members whose services have applied the same log. */
  snapshot(): PendingServiceMessagesState {
    const messages = Array.from(this.#queue, ({ clusterSessionId, payload }) => ({ clusterSessionId, payload }));
    // Skips the ids of logged messages that the local service did not send, so that the snapshot has no gap.
    const nextServiceSessionId = this.#nextId > this.#lastLoggedId ? this.#nextId : this.#lastLoggedId + 1n;
    return { nextServiceSessionId, logServiceSessionId: this.#lastLoggedId, messages };
  }

  /**
   * Loads the state from a snapshot.
   * @throws AeronError if the ids have gaps, which means that the snapshot comes from a member whose service had
   * diverged.
   */
  load({ logServiceSessionId, messages, nextServiceSessionId }: PendingServiceMessagesState): void {
    const ids = [...messages.map(({ clusterSessionId }) => clusterSessionId), nextServiceSessionId];
    const gapIndex = ids.findIndex((id, index) => id !== logServiceSessionId + BigInt(index + 1));
    if (gapIndex !== -1) {
      throw new AeronError(
        'SNAPSHOT_UNUSABLE',
        joinMessages([
          withFields`pending service messages are missing from the snapshot: serviceId=${this.serviceId}`,
          withFields`expected=${logServiceSessionId + BigInt(gapIndex + 1)} found=${ids[gapIndex]}. Start from another member's snapshot.`,
        ]),
        { category: 'FATAL' },
      );
    }
    this.#nextId = nextServiceSessionId;
    this.#lastLoggedId = logServiceSessionId;
    this.#queue = new Queue(
      messages.map(({ clusterSessionId, payload }) => ({
        clusterSessionId,
        payload: payload.slice(),
        logPosition: undefined,
      })),
    );
    this.#appendedCount = 0;
  }
}

/** Extracts the service id from the id of a logged message. */
export function serviceIdOf(clusterSessionId: bigint): number {
  return Number((clusterSessionId >> SERVICE_ID_SHIFT) & SERVICE_ID_MASK);
}
