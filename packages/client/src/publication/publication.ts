// SPDX-License-Identifier: Apache-2.0
/**
 * The base class of concurrent and exclusive publications: properties, lifecycle, `offer` overloads and destinations.
 * This class converts a message into a range of bytes or a list of parts, which the subclasses append.
 *
 * Only the thread that connected the client may use a publication. After `close` every offer returns CLOSED and touches
 * no memory.
 */

import {
  bindPublisherLimit,
  checkedPartsLength,
  checkMessageRange,
  closeWindow,
  connectionAdvice,
  isConnected,
  LOG_METADATA_WAIT_QUEUES_OFFSET,
  type LogBuffers,
  logWaitQueue,
  PublicationLog,
  PublisherLimit,
  positionAfterClaim,
  positionBitsToShift,
  putLostPublisherPosition,
  type ReservedValueSupplier,
  USE_SLOW_PATH,
} from '@aeron/codecs/internal';
import { AtomicBuffer, counterOffset } from '@aeron/core';
import {
  type Clock,
  checkOptions,
  type EventLoopYielder,
  Expect,
  NO_WAIT_QUEUE,
  throwInvalidArgument,
  WAIT_OPTIONS,
  WAIT_QUEUE_FLAGS,
  type WaitQueue,
  type Watch,
  withFields,
} from '@aeron/core/internal';
import { closedError } from '../waiting/client-guard.ts';
import type { DestinationChange, ResourceConductor, WaitOptions } from '../waiting/resource-conductor.ts';
import { WakeSource } from '../waiting/wait-schedule.ts';
import { Waiter, waitFor } from '../waiting/waiter.ts';
import type { BufferClaim } from './buffer-claim.ts';
import { DirectBufferVector } from './direct-buffer-vector.ts';
import { MessageEncoder } from './message-encoder.ts';
import type { MessageBytes, MessageParts, MessageRange } from './message-parts.ts';
import {
  checkBatchArguments,
  checkPackedMessages,
  isValidMessage,
  throwInvalidMessage,
  toVector,
  toVectors,
} from './message-parts.ts';
import { OFFER_OPTIONS, type OfferOptions, OfferQueue } from './offer-queue.ts';
import {
  ADMIN_ACTION,
  BACK_PRESSURED,
  CLOSED,
  errorString,
  MAX_POSITION_EXCEEDED,
  NOT_CONNECTED,
  offerAdvice,
} from './offer-result.ts';

/** Waits until offered messages have reached their receivers. Implemented in conductor/delivery-tracker.ts. */
export interface DeliveryConductor {
  readonly ended: Promise<unknown> | undefined;
  flush(publication: Publication, options: WaitOptions): Promise<void>;
  awaitOffers(publication: Publication): Promise<void> | undefined;
}

/** The client operations that a publication uses. */
export interface PublicationConductor extends ResourceConductor {
  readonly deliveries: DeliveryConductor;
  /**
   * Closes a publication: calls `closeLocally` and sends REMOVE_PUBLICATION without waiting for the response. A no-op
   * when it is already closed.
   *
   * @throws AeronError REENTRANT_CALL inside an image, counter or close callback.
   */
  releasePublication(publication: Publication): void;
}

/** What a writable stream needs to publish its markers. See api/writer-markers.ts. */
export interface MarkablePublication {
  readonly channel: string;
  readonly streamId: number;
  readonly clock: Clock;
  tryClaim(length: number, claim: BufferClaim): number;
  /** Creates a waiter that is woken when a rejected claim may succeed. */
  createWaiter(keepAlive: boolean): Waiter;
}

/** The parameters of a new publication. */
export interface PublicationParameters {
  readonly conductor: PublicationConductor;
  readonly channel: string;
  readonly streamId: number;
  readonly sessionId: number;
  /** The values of all counters. */
  readonly counterValues: AtomicBuffer;
  readonly positionLimitId: number;
  readonly channelStatusId: number;
  readonly logBuffers: LogBuffers;
  readonly originalRegistrationId: number;
  readonly registrationId: number;
}

const CLOSED_CHANNEL_STATUS = -1;

/** Publishes messages to a stream: a channel and a stream id. @source aeron-client/Publication */
export abstract class Publication {
  /** The result of an offer while no subscriber is connected. */
  static get NOT_CONNECTED(): typeof NOT_CONNECTED {
    return NOT_CONNECTED;
  }

  /** The result of an offer while a subscriber is too far behind. */
  static get BACK_PRESSURED(): typeof BACK_PRESSURED {
    return BACK_PRESSURED;
  }

  /** The result of an offer that reached the end of a term. Retry the offer. */
  static get ADMIN_ACTION(): typeof ADMIN_ACTION {
    return ADMIN_ACTION;
  }

  /** The result of an offer to a closed publication. */
  static get CLOSED(): typeof CLOSED {
    return CLOSED;
  }

  /** The result of an offer to a stream that has reached its maximum position. */
  static get MAX_POSITION_EXCEEDED(): typeof MAX_POSITION_EXCEEDED {
    return MAX_POSITION_EXCEEDED;
  }

  /** Returns the name of a negative result of an offer. */
  static errorString(position: number): string {
    return errorString(position);
  }

  readonly channel: string;
  readonly streamId: number;
  readonly sessionId: number;
  readonly initialTermId: number;
  /** Length of one term in bytes. */
  readonly termBufferLength: number;
  /** log2 of the term length. */
  readonly positionBitsToShift: number;
  /** Last possible position of the stream: the term length times 2^31. */
  readonly maxPossiblePosition: number;
  /** Maximum message length in bytes: the minimum of 1/8 of the term length and 16 MiB. */
  readonly maxMessageLength: number;
  /** Maximum length of a message that fits in one frame, in bytes. Upper limit for `tryClaim`. */
  readonly maxPayloadLength: number;
  /** Registration id of the publication that created the log. A client's publications to one stream share a log. */
  readonly originalRegistrationId: number;
  readonly registrationId: number;
  /** Id of the counter with the status of the channel endpoint. */
  readonly channelStatusId: number;
  /** Id of the counter with the flow-control limit. */
  readonly positionLimitId: number;
  /** The mapped log, for use by the conductor. @internal */
  readonly logBuffers: LogBuffers;

  /** @internal The position at which the publication was closed. */
  closedPosition = 0;
  /** @internal The last reason that a receiver gave for rejecting the stream. */
  rejection: string | undefined;
  /** @internal */
  readonly yielder: EventLoopYielder;

  /** @internal */
  protected readonly conductor: PublicationConductor;
  /** @internal */
  protected readonly log: PublicationLog;
  /** @internal */
  protected readonly counterValues: AtomicBuffer;
  /** @internal */
  protected readonly positionLimitOffset: number;
  /** @internal */
  protected readonly limit: PublisherLimit;
  /** @internal */
  protected readonly dataWaitQueue: WaitQueue = NO_WAIT_QUEUE;
  /** Wakes this client when the publisher limit advances. Each back-pressured offer enables it again. @internal */
  protected readonly windowWatch: Watch;
  /** @internal */
  protected closed = false;
  /** @internal */
  protected shouldRevokeOnClose = false;

  readonly #encoders = [new MessageEncoder(), new MessageEncoder()] as const;
  readonly #twoPartVectors: readonly [DirectBufferVector, DirectBufferVector] = [
    new DirectBufferVector(),
    new DirectBufferVector(),
  ];
  readonly #offerQueue: OfferQueue;
  /** @internal */
  readonly windowWakeSource: WakeSource;

  /** For the conductor. Applications call `Aeron.addPublication`. @internal */
  constructor(parameters: PublicationParameters) {
    const log = new PublicationLog(parameters.logBuffers);
    this.channel = parameters.channel;
    this.streamId = parameters.streamId;
    this.sessionId = parameters.sessionId;
    this.initialTermId = log.initialTermId;
    this.termBufferLength = log.termLength;
    this.positionBitsToShift = positionBitsToShift(log.termLength);
    this.maxPossiblePosition = log.maxPossiblePosition;
    this.maxMessageLength = log.maxMessageLength;
    this.maxPayloadLength = log.maxPayloadLength;
    this.originalRegistrationId = parameters.originalRegistrationId;
    this.registrationId = parameters.registrationId;
    this.channelStatusId = parameters.channelStatusId;
    this.positionLimitId = parameters.positionLimitId;
    this.logBuffers = parameters.logBuffers;
    this.conductor = parameters.conductor;
    this.log = log;
    this.counterValues = parameters.counterValues;
    this.positionLimitOffset = counterOffset(parameters.positionLimitId);
    this.counterValues.boundsCheck(this.positionLimitOffset, 8);
    bindPublisherLimit(log, this.counterValues, this.positionLimitOffset);
    const { waitSchedule: waits } = parameters.conductor;
    this.yielder = waits.yielder;
    this.dataWaitQueue = logWaitQueue(waits.file, log.metadata, 'data');
    this.limit = new PublisherLimit(log, logWaitQueue(waits.file, log.metadata, 'consumed'));
    this.windowWakeSource = new WakeSource(waits);
    this.windowWatch = waits.watch(
      logWaitQueue(waits.file, log.metadata, 'window'),
      'on-demand',
      this.windowWakeSource,
    );
    this.#offerQueue = new OfferQueue(this, parameters.conductor, this.windowWakeSource);
  }

  /** Current position of the stream in bytes: the end of what was published or claimed. CLOSED after `close`. */
  abstract get position(): number;

  /** `position` as a bigint. */
  get positionBigInt(): bigint {
    return BigInt(this.position);
  }

  /** Number of bytes that flow control still allows to be published. CLOSED after `close`. */
  abstract get availableWindow(): number;

  /**
   * Claims space for a message, which the application then writes in place and commits.
   *
   * @param length in bytes, at most `maxPayloadLength`. It is validated even if the publication is closed.
   * @returns the stream position after the message, or a negative code.
   * @throws AeronError INVALID_ARGUMENT for a length out of bounds.
   */
  abstract tryClaim(length: number, claim: BufferClaim): number;

  /**
   * The fast path for small messages: see codecs/logbuffer/short-message.ts.
   *
   * @param offset the caller's unvalidated argument, which might not be a number.
   * @returns the same as `offerRange`, or USE_SLOW_PATH if the message needs the slow path. Then nothing has changed.
   * @internal
   */
  protected abstract offerShort(source: AtomicBuffer, offset: unknown, length: number): number;

  /** Like `offerShort`, but the message is an entire `Uint8Array`. @internal */
  protected abstract offerArray(source: Uint8Array): number;

  /**
   * Appends a range of bytes as one message.
   * @returns APPENDED, or a negative code. After APPENDED, the log's `endTermId` and `endOffset` give the position.
   * @internal
   */
  protected abstract offerRange(
    source: AtomicBuffer | Uint8Array,
    offset: number,
    length: number,
    supplier: ReservedValueSupplier | undefined,
  ): number;

  /**
   * Appends several parts as one message.
   * @returns APPENDED, or a negative code. After APPENDED, the log's `endTermId` and `endOffset` give the position.
   * @internal
   */
  protected abstract offerVectors(
    vectors: readonly DirectBufferVector[],
    length: number,
    supplier: ReservedValueSupplier | undefined,
  ): number;

  /** Appends a batch. Returns the number of appended messages, USE_SLOW_PATH, or a negative code. @internal */
  protected abstract appendBatch(messages: readonly unknown[], from: number): number;

  /** Appends contiguous messages of equal length. Returns the same results as `appendBatch`. @internal */
  protected abstract appendPacked(source: AtomicBuffer, offset: number, length: number, count: number): number;

  /** Whether the publication was closed, by the application or together with the client. */
  get isClosed(): boolean {
    return this.closed;
  }

  /** Whether this publication created the log. */
  get isOriginal(): boolean {
    return this.originalRegistrationId === this.registrationId;
  }

  /** Whether at least one subscriber is connected. */
  get isConnected(): boolean {
    return !this.closed && isConnected(this.log.metadata);
  }

  /** Stream position up to which flow control allows publishing, in bytes. CLOSED after `close`. */
  get positionLimit(): number {
    return this.closed ? CLOSED : this.counterValues.getRoundedInt64Volatile(this.positionLimitOffset);
  }

  /** Whether the driver could not reserve enough memory for this stream's log buffer. @internal */
  get isMemoryStarved(): boolean {
    return !this.closed && this.limit.reservation.isStarved;
  }

  /** Status of the channel endpoint: -1 errored, 0 initializing, 1 active, 2 closing. -1 after `close`. */
  get channelStatus(): number {
    return this.closed ? CLOSED_CHANNEL_STATUS : this.conductor.channelStatus(this.channelStatusId);
  }

  /** Local addresses of the channel endpoint, as `ip:port`. */
  get localSocketAddresses(): string[] {
    return this.closed ? [] : this.conductor.localSocketAddresses(this.channelStatusId);
  }

  /** For the conductor: whether closing revokes the publication. @internal */
  get isRevokeRequested(): boolean {
    return this.shouldRevokeOnClose;
  }

  /**
   * Publishes a message, without waiting. The message is a string, bytes, a range of bytes, two ranges, or an array of
   * parts that are sent as one message: `offer([header, body])`.
   *
   * @param message strings are sent as UTF-8. Reuse {@link DirectBufferVector} objects for parts to avoid allocations.
   * @returns the stream position after the message, or a negative result: NOT_CONNECTED, BACK_PRESSURED, ADMIN_ACTION,
   * CLOSED or MAX_POSITION_EXCEEDED. `isRetryable` tells whether the same offer can succeed later.
   * @throws AeronError INVALID_ARGUMENT for a range outside its buffer, and for a message longer than
   * `maxMessageLength`. As in Java Aeron, these checks only happen when flow control allows publishing; parts are
   * always checked.
   */
  offer(message: MessageBytes, supplier?: ReservedValueSupplier): number;
  offer(message: MessageRange, offset: number, length: number, supplier?: ReservedValueSupplier): number;
  offer(
    first: MessageRange,
    firstOffset: number,
    firstLength: number,
    second: MessageRange,
    secondOffset: number,
    secondLength: number,
    supplier?: ReservedValueSupplier,
  ): number;
  offer(parts: MessageParts, supplier?: ReservedValueSupplier): number;
  /** This overload accepts every message type that `offerAsync` accepts. */
  offer(message: MessageBytes | MessageParts, supplier?: ReservedValueSupplier): number;
  offer(
    message: MessageBytes | MessageParts,
    offset?: number | ReservedValueSupplier,
    length?: number,
    second?: MessageRange | ReservedValueSupplier,
    secondOffset?: number,
    secondLength?: number,
    supplier?: ReservedValueSupplier,
  ): number {
    const { log } = this;
    let result = USE_SLOW_PATH;
    if (typeof length === 'number') {
      if (second === undefined && secondOffset === undefined && message instanceof AtomicBuffer) {
        result = this.offerShort(message, offset, length);
      }
    } else if (offset === undefined && message instanceof Uint8Array) {
      result = this.offerArray(message);
    }
    if (result === USE_SLOW_PATH) {
      result = this.#offerSlowPath(message, offset, length, second, secondOffset, secondLength, supplier) | 0;
    }
    // Checks for waiting consumers here rather than in `signal`, because V8 inlines only a limited amount of code into
    // the caller's loop.
    if (((log.metadataWords[LOG_METADATA_WAIT_QUEUES_OFFSET >> 2] as number) & WAIT_QUEUE_FLAGS) !== 0) {
      this.signalIfPublished(result);
    }
    // This is `positionAfterClaim`, inlined by hand. If a call returns a number above 2^31, V8 allocates it on the
    // heap. `offer` itself is small enough for V8 to inline, so its result is not allocated. The `| 0` above tells the
    // compiler that `result` is always an integer, which needs no allocation either.
    return result < 0 ? result : ((log.endTermId - log.initialTermId) | 0) * log.termLength + log.endOffset;
  }

  /**
   * Publishes several messages, without waiting. They are copied and committed together, which is faster than
   * individual offers. Subscribers still receive them as separate messages.
   *
   * @param messages Buffers and {@link DirectBufferVector} objects are committed together; other forms are offered one
   *   by one. Each may be up to `maxMessageLength` bytes.
   * @param from index of the first message to publish.
   * @returns the number of messages that were published. It is less than requested when flow control does not allow
   *   more; retry later from the next message. A negative result, as from `offer`, when none was published.
   * @throws AeronError INVALID_ARGUMENT when the first message is invalid. `offer` describes the checks.
   */
  offerBatch(messages: MessageParts, from = 0): number {
    checkBatchArguments(messages, from);
    let next = from;
    while (next < messages.length) {
      if (next > from && !isValidMessage(messages[next], this.maxMessageLength)) {
        break; // Return the count so far; the caller's next call throws the error.
      }
      const result = this.offerNext(messages, next);
      if (result < 0) {
        return next > from ? next - from : result;
      }
      next += result;
    }
    return next - from;
  }

  /**
   * Like `offerBatch`, for messages of the same length that are contiguous in one buffer. It needs no object per
   * message, and is fastest if `offset` and `messageLength` are multiples of 8.
   *
   * @param offset of the first message, in bytes.
   * @returns the number of messages that were published, at most `count`. A negative result, as from `offer`, when none
   * was published.
   * @throws AeronError INVALID_ARGUMENT when the messages are not inside the buffer, or longer than `maxMessageLength`.
   */
  offerPacked(buffer: AtomicBuffer, offset: number, messageLength: number, count: number): number {
    checkPackedMessages(buffer, offset, messageLength, count);
    let published = 0;
    while (published < count) {
      const next = offset + published * messageLength;
      let result = this.appendPacked(buffer, next, messageLength, count - published);
      if (result === USE_SLOW_PATH) {
        // On success this returns APPENDED, which is 1, so it also serves as the count of messages.
        result = this.offerRange(buffer, next, messageLength, undefined);
      }
      if (result < 0) {
        return published > 0 ? published : result;
      }
      this.dataWaitQueue.signal();
      published += result;
    }
    return published;
  }

  /** Publishes as many messages from index `from` as fit in one commit. Returns a count or negative code. @internal */
  offerNext(messages: MessageParts, from: number): number {
    return this.signalIfPublished(this.#appendNext(messages, from));
  }

  /** Wakes the consumers if something was published. @returns `result`. @internal */
  protected signalIfPublished(result: number): number {
    if (result > 0) {
      this.dataWaitQueue.signal();
    }
    return result;
  }

  #appendNext(messages: MessageParts, from: number): number {
    const result = this.appendBatch(messages, from);
    if (result !== USE_SLOW_PATH) {
      return result;
    }
    // A successful single offer returns APPENDED, which is 1, so it also serves as the count of messages.
    const message = messages[from] as MessageParts[number];
    if (typeof message === 'string') {
      return this.#offerText(message, undefined);
    }
    const { buffer, offset, length } = toVector(message);
    return this.offerRange(buffer, offset, length, undefined);
  }

  /** Stream position after the last message that this object published. @internal */
  get endPosition(): number {
    return positionAfterClaim(this.log);
  }

  /**
   * Publishes a message. Waits while no subscriber is connected or flow control does not allow it. Messages are
   * published in call order. The call takes the bytes, so you can reuse the buffer at once.
   *
   * @returns the stream position after the message.
   * @throws AeronError CLOSED, MAX_POSITION_EXCEEDED, or TIMEOUT after `timeoutMs`; the signal's reason when it aborts.
   */
  offerAsync(message: MessageBytes | MessageParts, options?: OfferOptions): Promise<number> {
    return this.yielder.settleFairly(this.#offerQueue.offer(message, options, OFFER_OPTIONS));
  }

  /** Whether an `offerAsync` call is waiting. If so, a plain `offer` would publish out of order. @internal */
  get hasPendingOffers(): boolean {
    return !this.#offerQueue.isEmpty;
  }

  /** Waits until a subscriber is connected. @throws AeronError CLOSED, TIMEOUT; the signal's reason when it aborts. */
  async waitForSubscriber(options: WaitOptions = {}): Promise<void> {
    checkOptions('options', options, WAIT_OPTIONS);
    const what = withFields`a subscriber: channel=${this.channel} streamId=${this.streamId}`;
    const advice = offerAdvice(NOT_CONNECTED) + connectionAdvice(this.channel, 'publication');
    const probe = (): true | undefined => {
      this.#ensureOpen();
      this.windowWatch.requestArm();
      // Also wait for the first position limit, which the driver sets just after connecting. Until then, an offer would
      // be back-pressured.
      return this.isConnected && this.positionLimit > 0 ? true : undefined;
    };
    await waitFor(this.conductor, { wakeSource: this.windowWakeSource, what, advice }, probe, options);
  }

  /**
   * Waits until all messages offered so far have reached the connected receivers, including the messages of pending
   * `offerAsync` calls. The subscribers need not have read them. Over IPC, a message has arrived as soon as it is
   * published. With a Java or C driver, the wait ends once the driver has sent the messages.
   *
   * @param options without `timeoutMs`, the wait times out when the stream makes no progress for `driverTimeoutMs`.
   * @throws AeronError NOT_DELIVERED after the timeout, or if a receiver became unreachable before it acknowledged a
   * message, even long before this call; CLOSED; the signal's reason.
   */
  flush(options: WaitOptions = {}): Promise<void> {
    return this.yielder.settleFairly(this.conductor.deliveries.flush(this, options));
  }

  /** @internal Returns a function that tells whether the offers that are pending now have all settled. */
  markPendingOffers(): () => boolean {
    return this.#offerQueue.mark();
  }

  /** @internal */
  get markable(): MarkablePublication {
    return {
      channel: this.channel,
      streamId: this.streamId,
      clock: this.conductor.clock,
      tryClaim: (length, claim) => this.tryClaim(length, claim),
      createWaiter: (keepAlive) => new Waiter(this.windowWakeSource, { eagerPolls: 0, keepAlive }),
    };
  }

  /** @internal */
  wakeSender(): void {
    this.dataWaitQueue.signal();
  }

  /**
   * Closes the publication immediately, and rejects pending calls of `offerAsync`. Other publications of this client to
   * the same stream stay open. Idempotent.
   *
   * Messages that are already published are still delivered. The process stays alive until they are delivered, and the
   * client's `close` also waits. If the delivery has failed, or takes longer than `closeTimeoutNs`, the error handler
   * receives NOT_DELIVERED.
   */
  close(): void {
    if (!this.closed) {
      this.conductor.releasePublication(this);
    }
  }

  /** @internal The error that was passed to `fail`, if any. */
  get failure(): Error | undefined {
    return this.#offerQueue.failure;
  }

  /** Closes the publication without waiting for its receivers. Pending calls fail with `reason`. @internal */
  fail(reason: Error): void {
    if (!this.closed) {
      this.#offerQueue.failure = reason;
      this.close();
    }
  }

  /**
   * Adds a destination. The publication's channel must have `control-mode=manual`.
   *
   * @returns the id of the destination.
   * @throws RegistrationError when the driver rejects the command; DriverTimeoutError; AeronError CLOSED; the signal's
   * reason.
   */
  addDestination(channel: string, options?: WaitOptions): Promise<number> {
    return this.yielder.settleFairly(
      this.#changeDestination(['ADD_DESTINATION', this.originalRegistrationId, channel], options),
    );
  }

  /**
   * Removes a destination by its channel, or by the id that `addDestination` returned. If the driver is `aeronmd`, no
   * message that is offered afterwards reaches that destination.
   *
   * @throws the errors of `addDestination`.
   */
  async removeDestination(destination: string | number | bigint, options?: WaitOptions): Promise<void> {
    await this.yielder.settleFairly(
      this.#changeDestination(['REMOVE_DESTINATION', this.originalRegistrationId, destination], options),
    );
  }

  /**
   * Like `addDestination`, but without waiting for the driver.
   *
   * @returns the id of the destination, which can also be passed to `aeron.isCommandActive`.
   */
  asyncAddDestination(channel: string): number {
    this.#ensureOpen();
    return this.conductor.asyncChangeDestination(['ADD_DESTINATION', this.originalRegistrationId, channel]);
  }

  /** Like `removeDestination`, but does not wait. @returns the correlation id, for `aeron.isCommandActive`. */
  asyncRemoveDestination(destination: string | number | bigint): number {
    this.#ensureOpen();
    return this.conductor.asyncChangeDestination(['REMOVE_DESTINATION', this.originalRegistrationId, destination]);
  }

  /** Tells the subscribers that the process is failing, although it will close its client. @internal */
  markLost(): void {
    putLostPublisherPosition(this.log.metadata, this.position + 1);
  }

  /** For the conductor: marks the publication as closed and rejects pending offers. @internal */
  closeLocally(): void {
    this.closedPosition = this.closed ? this.closedPosition : this.position;
    this.closed = true;
    closeWindow(this.log); // `closeWindow` disables the fast path, which does not check `closed`.
    this.#offerQueue.close();
    this.windowWatch.close();
    this.windowWakeSource.notify();
  }

  /** Same as `close`, for `using`. */
  [Symbol.dispose](): void {
    this.close();
  }

  /** For `await using`. Waits for pending offers, closes the publication, and then waits for the delivery. */
  async [Symbol.asyncDispose](): Promise<void> {
    const { deliveries } = this.conductor;
    await deliveries.awaitOffers(this);
    this.close();
    await deliveries.ended;
  }

  /** A description for logs: ids, position and state. */
  toString(): string {
    return (
      `${this.constructor.name}{registrationId=${this.registrationId} ` +
      `originalRegistrationId=${this.originalRegistrationId} isClosed=${this.closed} isConnected=${this.isConnected} ` +
      `initialTermId=${this.initialTermId} termBufferLength=${this.termBufferLength} sessionId=${this.sessionId} ` +
      `streamId=${this.streamId} channel=${this.channel} position=${this.position}}`
    );
  }

  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }

  #offerSlowPath(
    message: MessageBytes | MessageParts,
    offset: number | ReservedValueSupplier | undefined,
    length: number | undefined,
    second: MessageRange | ReservedValueSupplier | undefined,
    secondOffset: number | undefined,
    secondLength: number | undefined,
    supplier: ReservedValueSupplier | undefined,
  ): number {
    if (length === undefined && typeof offset !== 'number') {
      return this.#offerWithoutRange(message, checkedSupplier(offset));
    }
    const bytes = this.#bytesOf('message', message, this.#encoders[0]);
    if (secondOffset === undefined && secondLength === undefined) {
      checkMessageRange(bytes, offset as number, length as number);
      return this.offerRange(bytes, offset as number, length as number, checkedSupplier(second));
    }
    this.#twoPartVectors[0].reset(bytes, offset as number, length as number);
    this.#twoPartVectors[1].reset(
      this.#bytesOf('second', second, this.#encoders[1]),
      secondOffset as number,
      secondLength as number,
    );
    const validSupplier = checkedSupplier(supplier);
    return this.closed
      ? CLOSED
      : this.offerVectors(
          this.#twoPartVectors,
          this.#twoPartVectors[0].length + this.#twoPartVectors[1].length,
          validSupplier,
        );
  }

  #offerWithoutRange(message: MessageBytes | MessageParts, supplier: ReservedValueSupplier | undefined): number {
    if (typeof message === 'string') {
      return this.#offerText(message, supplier);
    }
    if (Array.isArray(message)) {
      return this.#offerParts(message, supplier);
    }
    const bytes = this.#bytesOf('message', message, this.#encoders[0]);
    return this.offerRange(bytes, 0, bytes instanceof AtomicBuffer ? bytes.capacity : bytes.length, supplier);
  }

  #offerText(message: string, supplier: ReservedValueSupplier | undefined): number {
    const length = this.#encoders[0].encode(message);
    const { buffer } = this.#encoders[0]; // Read the buffer only now, because `encode` may have replaced it.
    const result = supplier === undefined ? this.offerShort(buffer, 0, length) : USE_SLOW_PATH;
    return result === USE_SLOW_PATH ? this.offerRange(buffer, 0, length, supplier) : result;
  }

  #offerParts(parts: MessageParts, supplier: ReservedValueSupplier | undefined): number {
    const vectors = toVectors(parts);
    const totalLength = checkedPartsLength(vectors);
    return this.closed ? CLOSED : this.offerVectors(vectors, totalLength, supplier);
  }

  #bytesOf(name: 'message' | 'second', source: unknown, encoder: MessageEncoder): AtomicBuffer | Uint8Array {
    if (source instanceof Uint8Array || source instanceof AtomicBuffer) {
      return source;
    }
    return source instanceof DataView ? encoder.bytesOf(source) : throwInvalidMessage(name, source);
  }

  async #changeDestination(change: DestinationChange, options?: WaitOptions): Promise<number> {
    this.#ensureOpen();
    return await this.conductor.changeDestination(change, options);
  }

  #ensureOpen(): void {
    if (this.closed) {
      throw (
        this.failure ??
        closedError(
          withFields`publication is closed: registrationId=${this.registrationId}`,
          this.conductor.closeReason,
        )
      );
    }
  }
}

function checkedSupplier(supplier: unknown): ReservedValueSupplier | undefined {
  return supplier === undefined || typeof supplier === 'function'
    ? (supplier as ReservedValueSupplier | undefined)
    : throwInvalidArgument('supplier', supplier, Expect.function);
}
