// SPDX-License-Identifier: Apache-2.0
/**
 * A publication that outlives its recording. See docs/internals/archive.md#a-recorded-feed.
 *
 * ```text
 *   publish, retain, get acks ─► the recording ends ─► extend it ─► resend the missing data ──┐
 *            ▲                                                                                │
 *            └────────────────────────────────────────────────────────────────────────────────┘
 * ```
 */
import {
  ADMIN_ACTION,
  BACK_PRESSURED,
  type BufferClaim,
  CLOSED,
  checkBatchArguments,
  checkClaim,
  checkMessageAndRange,
  checkPackedMessages,
  type DirectBufferVector,
  type MarkablePublication,
  type MessageBytes,
  MessageEncoder,
  type MessageParts,
  type MessageRange,
  NOT_CONNECTED,
  OfferQueue,
  toVector,
  Waiter,
  type WaitOptions,
} from '@aeron/client/internal';
import { checkMessageRange, checkPayloadLength } from '@aeron/codecs/internal';
import { AeronError, AtomicBuffer } from '@aeron/core/internal';
import type { ArchiveAccess } from '../control/archive-access.ts';
import type { ArchiveWaitOptions } from '../control/archive-operations.ts';
import { AckRequests, type PositionWait } from './ack-requests.ts';
import type { DurabilityLevel } from './await-recorded.ts';
import { type AddedPublication, notRecordedError } from './recorded-publication.ts';
import { RecordingRecovery } from './recording-recovery.ts';
import { NEVER, RecoveringStream } from './recovering-stream.ts';
import { framedLengthOf } from './unacked-messages.ts';

/**
 * A recorded publication that retains each message until the archive acknowledges it. If the recording ends, offers are
 * rejected until the publication has extended the recording, and has resent the lost messages. Each message keeps its
 * position. The publication fails if the archive is unavailable for `reconnectTimeoutNs`, or if the archive is
 * available again but acknowledges nothing for that long.
 */
export class RecoveringPublication {
  readonly channel: string;
  readonly streamId: number;
  /** The maximum message length in bytes. */
  readonly maxMessageLength: number;
  /** The maximum message length that fits one frame, in bytes. Upper limit for `tryClaim`. */
  readonly maxPayloadLength: number;
  /** @internal */
  readonly recordingId: number;

  readonly #stream: RecoveringStream;
  readonly #acks: AckRequests;
  readonly #offerQueue: OfferQueue;
  readonly #textEncoder = new MessageEncoder();
  #isClosed = false;

  /** @internal */
  constructor(
    client: ArchiveAccess,
    initialPublication: AddedPublication,
    maxUnackedBytes: number,
    wait: PositionWait,
  ) {
    const { publication, recording } = initialPublication;
    this.channel = publication.channel;
    this.streamId = publication.streamId;
    this.maxMessageLength = publication.maxMessageLength;
    this.maxPayloadLength = publication.maxPayloadLength;
    this.recordingId = recording.recordingId;
    this.#stream = new RecoveringStream(client, initialPublication, maxUnackedBytes);
    this.#offerQueue = new OfferQueue(this, client.config.platform, client.aeron.waitSchedule.anyEventSource);
    this.#acks = new AckRequests(this.#stream, wait, {
      onProgress: () => recovery.resetDeadline(),
      onAcked: () => (this.#isClosed ? this.close() : this.#offerQueue.retry()),
      onInterrupted: (interrupted, cause) => recovery.interrupt(interrupted, cause),
      failure: () => this.#offerQueue.failure,
    });
    const recovery = new RecordingRecovery(this.#stream, initialPublication, {
      onInterrupted: () => this.#acks.cancelTimer(),
      onResumed: () => {
        void this.#acks.request();
        this.#offerQueue.switchWakeSource(client.aeron.waitSchedule.anyEventSource);
      },
      onFailed: (cause) => this.#fail(cause),
    });
  }

  /** The session id of the stream. It changes each time that the recording is extended. */
  get sessionId(): number {
    return this.#stream.publication.sessionId;
  }

  /** The stream position after all accepted messages. */
  get position(): number {
    return this.#stream.position;
  }

  /** The messages up to this position are durable. With a Java archive, they are only known to be recorded. */
  get ackedPosition(): number {
    return this.#stream.ackedPositions.position;
  }

  /** Whether the stream is being recorded, as far as this client knows. */
  get isConnected(): boolean {
    return this.#stream.isBeingRecorded && this.#stream.publication.isConnected;
  }

  /** Whether the publication was closed, or has failed. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** @internal */
  get hasEnded(): boolean {
    return this.#stream.hasEnded;
  }

  /**
   * Publishes a message, without waiting. Acknowledgements arrive only while the event loop runs, so don't retry in a
   * busy loop.
   *
   * @returns the same as `Publication.offer`. It also returns NOT_CONNECTED while the recording is interrupted, and
   *   BACK_PRESSURED while `maxUnackedBytes` or more are unacknowledged.
   */
  offer(message: MessageBytes | MessageParts): number;
  offer(message: MessageRange, offset: number, length: number): number;
  offer(message: MessageBytes | MessageParts, offset?: number, length?: number): number {
    // The fast path for common argument types skips `checkMessageAndRange`. The publication still checks the range.
    if (this.#offerPrecheckResult() === 0) {
      if (typeof length === 'number' && message instanceof AtomicBuffer) {
        return this.#offerRange(message, offset as number, length);
      }
      if (length === undefined && offset === undefined && message instanceof Uint8Array) {
        return this.#retain(this.#stream.publication.offer(message), message, 0, message.length);
      }
    }
    return this.#offerAnyForm(message, offset, length);
  }

  /**
   * Same as `Publication.offerBatch`. `maxUnackedBytes` is checked before the call, so one batch can exceed it.
   *
   * @returns the number of messages that were published, or a negative result as from `offer`.
   */
  offerBatch(messages: MessageParts, from = 0): number {
    checkBatchArguments(messages, from);
    return (
      this.#offerPrecheckResult() ||
      this.#retainBatch(this.#stream.publication.offerBatch(messages, from), messages, from)
    );
  }

  /** Like `offerBatch`, for messages of the same length that follow each other in one buffer. */
  offerPacked(buffer: AtomicBuffer, offset: number, messageLength: number, count: number): number {
    checkPackedMessages(buffer, offset, messageLength, count);
    const offerError = this.#offerPrecheckResult();
    if (offerError < 0) {
      return offerError;
    }
    const result = this.#stream.publication.offerPacked(buffer, offset, messageLength, count);
    for (let i = 0; i < result; i++) {
      this.#retainNext(buffer, offset + i * messageLength, messageLength);
    }
    return this.#syncPosition(result);
  }

  /** @internal Lets the pending calls of `offerAsync` be published in batches. */
  offerNext(messages: MessageParts, from: number): number {
    return (
      this.#offerPrecheckResult() ||
      this.#retainBatch(this.#stream.publication.offerNext(messages, from), messages, from)
    );
  }

  /** @internal */
  get markable(): MarkablePublication {
    return {
      channel: this.channel,
      streamId: this.streamId,
      clock: this.#stream.client.config.platform.clock,
      tryClaim: (length, claim) => this.tryClaim(length, claim),
      createWaiter: (keepAlive) =>
        new Waiter(this.#stream.client.aeron.waitSchedule.anyEventSource, { eagerPolls: 0, mustPoll: true, keepAlive }),
    };
  }

  /** @internal The stream position after the last batch that `offerNext` published. */
  get endPosition(): number {
    return this.#stream.position;
  }

  /**
   * Same as `Publication.tryClaim`. A claim stays valid while the recording is interrupted, and after `close`. Commit
   * or abort the claim soon, because no later message is recorded or resent until then.
   *
   * @param length in bytes, at most `maxPayloadLength`.
   * @returns the stream position after the message, or a negative result as from `offer`.
   */
  tryClaim(length: number, claim: BufferClaim): number {
    const offerError = this.#offerPrecheckResult();
    checkClaim(claim);
    if (offerError < 0) {
      checkPayloadLength(this, length);
      return offerError;
    }
    return this.#updatePosition(
      this.#stream.claims.tryClaim(this.#stream.publication, this.#stream.position, length, claim),
    );
  }

  /**
   * Same as `Publication.offerAsync`. It also waits while the recording is interrupted.
   *
   * @throws AeronError NOT_RECORDED if the recording can't be continued.
   */
  offerAsync(message: MessageBytes | MessageParts, options?: WaitOptions): Promise<number> {
    return this.#stream.publication.yielder.settleFairly(this.#offerQueue.offer(message, options));
  }

  /**
   * Accepts no more messages, and rejects pending calls of `offerAsync`. The recording ends when the archive has
   * acknowledged all accepted messages. Idempotent.
   */
  close(): void {
    this.#isClosed = true;
    this.#offerQueue.close();
    if (this.#offerQueue.failure !== undefined || this.#stream.ackedPositions.position === this.#stream.position) {
      this.#stream.isBeingRecorded = false;
      this.#acks.cancelTimer();
      this.#stream.publication.close();
      this.#stream.unackedMessages.clear();
      this.#stream.endController.abort();
    } else if (this.#stream.isBeingRecorded && this.#acks.triggerPosition !== NEVER) {
      void this.#acks.request();
    }
  }

  /** Like `close`, for `using`. */
  [Symbol.dispose](): void {
    this.close();
  }

  /** @internal Lets pending offers and acks finish within the close timeout, and then closes the publication. */
  async finish(): Promise<void> {
    await this.#stream.client.aeron.deliveries.until(() => {
      if (this.#offerQueue.isEmpty) {
        this.close();
      }
      return this.hasEnded;
    });
    this.close();
    this.#fail(
      new AeronError(
        'CLOSED',
        'the archive client was closed. Wait until the last position is recorded before closing',
      ),
    );
  }

  /** @internal Waits until a position is acknowledged. The wait continues across interruptions of the recording. */
  awaitPosition(durability: DurabilityLevel, position: number, options: ArchiveWaitOptions): Promise<number> {
    return this.#acks.awaitPosition(durability, position, options);
  }

  /** @returns 0 if a message may be published, and else the negative result of the offer. */
  #offerPrecheckResult(): number {
    if (this.#isClosed || !this.#stream.isBeingRecorded) {
      return this.#isClosed ? CLOSED : NOT_CONNECTED;
    }
    return this.#stream.position - this.#stream.ackedPositions.position < this.#stream.maxUnackedBytes
      ? 0
      : BACK_PRESSURED;
  }

  #offerAnyForm(message: MessageBytes | MessageParts, offset?: number, length?: number): number {
    checkMessageAndRange(message, offset, length);
    const offerError = this.#offerPrecheckResult();
    if (offerError < 0) {
      return offerError;
    }
    if (message instanceof AtomicBuffer) {
      return this.#offerRange(message, offset ?? 0, length ?? message.capacity);
    }
    if (typeof message === 'string' && offset === undefined) {
      const textLength = this.#textEncoder.encode(message);
      return this.#offerRange(this.#textEncoder.buffer, 0, textLength);
    }
    if (Array.isArray(message) && offset === undefined) {
      // The parts are joined only for the retained copy, so a rejected offer copies nothing.
      const parts = message.map(partToBytes);
      const result = this.#stream.publication.offer(parts);
      const joined = Buffer.concat(result > 0 ? parts : []);
      return this.#retain(result, joined, 0, joined.length);
    }
    const bytes = Array.isArray(message)
      ? Buffer.concat(message.map(partToBytes))
      : partToBytes(message as MessageBytes);
    return this.#offerRange(bytes, offset ?? 0, length ?? bytes.length);
  }

  #offerRange(source: AtomicBuffer | Uint8Array, offset: number, length: number): number {
    return this.#retain(this.#stream.publication.offer(source, offset, length), source, offset, length);
  }

  /** Retains a message if its offer succeeded. @returns the result for the application. */
  #retain(result: number, source: AtomicBuffer | Uint8Array, offset: number, length: number): number {
    if (result > 0) {
      this.#stream.unackedMessages.add(source, offset, length, result);
    }
    return this.#updatePosition(result);
  }

  /** Retains `count` messages, starting at index `from`. @returns the result to return to the application. */
  #retainBatch(count: number, messages: MessageParts, from: number): number {
    for (let i = from; i < from + count; i++) {
      const message = messages[i] as MessageParts[number];
      if (message instanceof Uint8Array) {
        this.#retainNext(message, 0, message.length);
      } else {
        // Like `offerBatch`, recognise a vector by its fields rather than its class. Otherwise this could throw for a
        // message that is already published.
        const { buffer, offset, length } = hasVectorFields(message) ? message : toVector(message);
        this.#retainNext(buffer, offset, length);
      }
    }
    return this.#syncPosition(count);
  }

  /** Retains the next message of a batch. There is no padding between them, because a batch never spans two terms. */
  #retainNext(source: AtomicBuffer | Uint8Array, offset: number, length: number): void {
    this.#stream.position += framedLengthOf(length, this.maxPayloadLength);
    this.#stream.unackedMessages.add(source, offset, length, this.#stream.position);
  }

  /** Updates the position after an offer or a claim. @returns the result for the application. */
  #updatePosition(result: number): number {
    if (result < 0) {
      return this.#syncPosition(result);
    }
    this.#stream.position = result;
    if (result > this.#acks.triggerPosition) {
      this.#acks.schedule();
    }
    return result;
  }

  /** Reads the position from the publication, which may have added padding. @returns the result for the application. */
  #syncPosition(result: number): number {
    if (result > 0 || result === ADMIN_ACTION) {
      this.#stream.position = this.#stream.publication.position;
    }
    if (this.#stream.position > this.#acks.triggerPosition) {
      this.#acks.schedule();
    }
    // The inner publication closes if its media driver is gone. For the application, that is only an interruption.
    return result === CLOSED ? NOT_CONNECTED : result;
  }

  #fail(cause: Error): void {
    if (!this.hasEnded) {
      const { ackedPositions, position } = this.#stream;
      const failure = notRecordedError(this.recordingId, ackedPositions.position, position, cause);
      this.#offerQueue.failure = failure;
      this.#stream.abandon(this.#stream.publication, failure);
      this.close();
      this.#stream.client.config.errorHandler(failure);
    }
  }
}

function hasVectorFields(message: MessageParts[number]): message is DirectBufferVector {
  return typeof message === 'object' && 'offset' in message;
}

function partToBytes(part: MessageParts[number]): Uint8Array {
  const { buffer, offset, length } = toVector(part);
  checkMessageRange(buffer, offset, length);
  return (buffer instanceof AtomicBuffer ? buffer.bytes : buffer).subarray(offset, offset + length);
}
