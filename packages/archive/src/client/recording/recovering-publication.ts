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
  delay,
  type ExclusivePublication,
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
import {
  AeronError,
  AtomicBuffer,
  isAeronError,
  NS_PER_MS,
  toError,
  toMilliseconds,
  withFields,
} from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import type { ArchiveAccess } from '../control/archive-access.ts';
import type { ArchiveWaitOptions } from '../control/archive-operations.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import { type DurabilityLevel, highestDurabilityLevel, positionTimeoutError } from './await-recorded.ts';
import { OpenClaims } from './open-claims.ts';
import {
  type AddedPublication,
  addExtendingPublication,
  awaitRecordingStopped,
  notRecordedError,
  withoutPublicationParameters,
} from './recorded-publication.ts';
import { AckedPositions, findConflict, type InterruptedStream, PADDED_CLAIM_MESSAGE } from './recovery-rules.ts';
import { framedLengthOf, UnackedMessages } from './unacked-messages.ts';

/**
 * Each ack costs the archive a disk sync. So an ack is requested only at this interval, or when `ACK_TRIGGER_FRACTION`
 * of `maxUnackedBytes` has been published.
 */
const ACK_INTERVAL_MS = 500;
const ACK_TRIGGER_FRACTION = 1 / 4;
const RETRY_DELAY_MS = 200;
const NEVER = Number.POSITIVE_INFINITY;

/** Waits for a recorded position. Fails if a different publication has extended the recording. */
export type PositionWait = (
  durability: DurabilityLevel,
  position: number,
  options: ArchiveWaitOptions & { readonly publication: ExclusivePublication },
) => Promise<number>;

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

  readonly #client: ArchiveAccess;
  readonly #waitForPosition: PositionWait;
  readonly #maxUnackedBytes: number;
  readonly #unackedMessages: UnackedMessages;
  readonly #claims: OpenClaims;
  readonly #offerQueue: OfferQueue;
  readonly #textEncoder = new MessageEncoder();
  readonly #ackedPositions: AckedPositions;
  readonly #sessionIds: Set<number>;
  readonly #previousRecordingState: InterruptedStream['previous'];
  /** Aborted when the publication fails, or when it is closed and all its messages are acknowledged. */
  readonly #endController = new AbortController();
  #publication: ExclusivePublication;
  /** Whether `#publication` is being recorded, and has caught up with `#position`. */
  #isBeingRecorded = true;
  #position: number;
  /** The archive's recording subscription for the most recently recorded publication. */
  #lastSubscription: { readonly sessionId: number; readonly subscriptionId: number } | undefined;
  /** An offer that ends beyond this position calls `#scheduleAckRequest`. NEVER while an ack request is pending. */
  #ackTriggerPosition: number;
  #ackTimer: unknown;
  #recoveryDeadlineNs = NEVER;
  /** The control session for which `#recoveryDeadlineNs` was set; undefined if there was none. */
  #deadlineSession: ArchiveSession | undefined;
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
    this.#client = client;
    this.recordingId = recording.recordingId;
    this.#waitForPosition = wait;
    this.#maxUnackedBytes = maxUnackedBytes;
    this.#unackedMessages = new UnackedMessages(recording.position);
    this.#claims = new OpenClaims(this.#unackedMessages);
    this.#offerQueue = new OfferQueue(this, client.config.platform, client.aeron.waitSchedule.anyEventSource);
    this.#sessionIds = new Set([publication.sessionId]);
    this.#previousRecordingState = {
      sessionId: initialPublication.previousSessionId,
      stopPosition: recording.position,
    };
    this.#publication = publication;
    this.#ackedPositions = new AckedPositions(recording.position);
    this.#position = this.#ackTriggerPosition = recording.position;
    this.#watchRecording(initialPublication);
  }

  /** The session id of the stream. It changes each time that the recording is extended. */
  get sessionId(): number {
    return this.#publication.sessionId;
  }

  /** The stream position after all accepted messages. */
  get position(): number {
    return this.#position;
  }

  /** The messages up to this position are durable. With a Java archive, they are only known to be recorded. */
  get ackedPosition(): number {
    return this.#ackedPositions.position;
  }

  /** Whether the stream is being recorded, as far as this client knows. */
  get isConnected(): boolean {
    return this.#isBeingRecorded && this.#publication.isConnected;
  }

  /** Whether the publication was closed, or has failed. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** @internal */
  get hasEnded(): boolean {
    return this.#endController.signal.aborted;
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
        return this.#retain(this.#publication.offer(message), message, 0, message.length);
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
      this.#offerPrecheckResult() || this.#retainBatch(this.#publication.offerBatch(messages, from), messages, from)
    );
  }

  /** Like `offerBatch`, for messages of the same length that follow each other in one buffer. */
  offerPacked(buffer: AtomicBuffer, offset: number, messageLength: number, count: number): number {
    checkPackedMessages(buffer, offset, messageLength, count);
    const offerError = this.#offerPrecheckResult();
    if (offerError < 0) {
      return offerError;
    }
    const result = this.#publication.offerPacked(buffer, offset, messageLength, count);
    for (let i = 0; i < result; i++) {
      this.#retainNext(buffer, offset + i * messageLength, messageLength);
    }
    return this.#syncPosition(result);
  }

  /** @internal Lets the pending calls of `offerAsync` be published in batches. */
  offerNext(messages: MessageParts, from: number): number {
    return (
      this.#offerPrecheckResult() || this.#retainBatch(this.#publication.offerNext(messages, from), messages, from)
    );
  }

  /** @internal */
  get markable(): MarkablePublication {
    return {
      channel: this.channel,
      streamId: this.streamId,
      clock: this.#client.config.platform.clock,
      tryClaim: (length, claim) => this.tryClaim(length, claim),
      createWaiter: (keepAlive) =>
        new Waiter(this.#client.aeron.waitSchedule.anyEventSource, { eagerPolls: 0, mustPoll: true, keepAlive }),
    };
  }

  /** @internal The stream position after the last batch that `offerNext` published. */
  get endPosition(): number {
    return this.#position;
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
    return this.#updatePosition(this.#claims.tryClaim(this.#publication, this.#position, length, claim));
  }

  /**
   * Same as `Publication.offerAsync`. It also waits while the recording is interrupted.
   *
   * @throws AeronError NOT_RECORDED if the recording can't be continued.
   */
  offerAsync(message: MessageBytes | MessageParts, options?: WaitOptions): Promise<number> {
    return this.#publication.yielder.settleFairly(this.#offerQueue.offer(message, options));
  }

  /**
   * Accepts no more messages, and rejects pending calls of `offerAsync`. The recording ends when the archive has
   * acknowledged all accepted messages. Idempotent.
   */
  close(): void {
    this.#isClosed = true;
    this.#offerQueue.close();
    if (this.#offerQueue.failure !== undefined || this.#ackedPositions.position === this.#position) {
      this.#isBeingRecorded = false;
      this.#cancelTimer();
      this.#publication.close();
      this.#unackedMessages.clear();
      this.#endController.abort();
    } else if (this.#isBeingRecorded && this.#ackTriggerPosition !== NEVER) {
      void this.#requestAck();
    }
  }

  /** Like `close`, for `using`. */
  [Symbol.dispose](): void {
    this.close();
  }

  /** @internal Lets pending offers and acks finish within the close timeout, and then closes the publication. */
  async finish(): Promise<void> {
    await this.#client.aeron.deliveries.until(() => {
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
  async awaitPosition(durability: DurabilityLevel, position: number, options: ArchiveWaitOptions): Promise<number> {
    const deadlineNs = this.#nowNs + (toMilliseconds('timeoutMs', options.timeoutMs) ?? NEVER) * NS_PER_MS;
    const limits = () => ({ signal: options.signal, timeoutMs: Math.max(deadlineNs - this.#nowNs, 0) / NS_PER_MS });
    const isAcknowledged = (): boolean => position <= this.#ackedPositions.settled[durability];
    const canContinue = (): true | undefined => this.#isBeingRecorded || this.hasEnded || isAcknowledged() || undefined;
    options.signal?.throwIfAborted();
    for (;;) {
      while (!canContinue()) {
        await this.#client.until(canContinue, limits(), () =>
          positionTimeoutError(durability, this.recordingId, position, options),
        );
      }
      if (isAcknowledged()) {
        return this.#ackedPositions.settled[durability];
      }
      if (this.#offerQueue.failure !== undefined) {
        throw this.#offerQueue.failure;
      }
      const publication = this.#publication;
      const { hasEnded } = this;
      try {
        return await this.#awaitAck(publication, durability, position, limits());
      } catch (error) {
        if (isAcknowledged()) {
          return this.#ackedPositions.settled[durability];
        }
        const shouldGiveUp = hasEnded || options.signal?.aborted || this.#nowNs >= deadlineNs;
        const isArchiveGone = isAeronError(error, 'ARCHIVE_DISCONNECTED') || isAeronError(error, 'TIMEOUT');
        if (shouldGiveUp || !(isArchiveGone || publication.isClosed)) {
          throw error;
        }
        this.#interrupt(publication, toError(error));
      }
    }
  }

  get #nowNs(): number {
    return this.#client.config.platform.clock.nanoTime();
  }

  /** @returns 0 if a message may be published, and else the negative result of the offer. */
  #offerPrecheckResult(): number {
    if (this.#isClosed || !this.#isBeingRecorded) {
      return this.#isClosed ? CLOSED : NOT_CONNECTED;
    }
    return this.#position - this.#ackedPositions.position < this.#maxUnackedBytes ? 0 : BACK_PRESSURED;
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
      const result = this.#publication.offer(parts);
      const joined = Buffer.concat(result > 0 ? parts : []);
      return this.#retain(result, joined, 0, joined.length);
    }
    const bytes = Array.isArray(message)
      ? Buffer.concat(message.map(partToBytes))
      : partToBytes(message as MessageBytes);
    return this.#offerRange(bytes, offset ?? 0, length ?? bytes.length);
  }

  #offerRange(source: AtomicBuffer | Uint8Array, offset: number, length: number): number {
    return this.#retain(this.#publication.offer(source, offset, length), source, offset, length);
  }

  /** Retains a message if its offer succeeded. @returns the result for the application. */
  #retain(result: number, source: AtomicBuffer | Uint8Array, offset: number, length: number): number {
    if (result > 0) {
      this.#unackedMessages.add(source, offset, length, result);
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
    this.#position += framedLengthOf(length, this.maxPayloadLength);
    this.#unackedMessages.add(source, offset, length, this.#position);
  }

  /** Updates the position after an offer or a claim. @returns the result for the application. */
  #updatePosition(result: number): number {
    if (result < 0) {
      return this.#syncPosition(result);
    }
    this.#position = result;
    if (result > this.#ackTriggerPosition) {
      this.#scheduleAckRequest();
    }
    return result;
  }

  /** Reads the position from the publication, which may have added padding. @returns the result for the application. */
  #syncPosition(result: number): number {
    if (result > 0 || result === ADMIN_ACTION) {
      this.#position = this.#publication.position;
    }
    if (this.#position > this.#ackTriggerPosition) {
      this.#scheduleAckRequest();
    }
    // The inner publication closes if its media driver is gone. For the application, that is only an interruption.
    return result === CLOSED ? NOT_CONNECTED : result;
  }

  /** The position beyond which an ack is requested immediately, without waiting for the interval. */
  get #immediateAckPosition(): number {
    return this.#ackedPositions.position + Math.ceil(this.#maxUnackedBytes * ACK_TRIGGER_FRACTION);
  }

  #scheduleAckRequest(): void {
    const immediateAckPosition = this.#immediateAckPosition;
    if (this.#position === this.#ackedPositions.position) {
      this.#ackTriggerPosition = this.#position;
    } else if (this.#position > immediateAckPosition || this.#ackTimer !== undefined) {
      void this.#requestAck();
    } else {
      const { scheduler } = this.#client.config.platform;
      this.#ackTriggerPosition = immediateAckPosition;
      this.#ackTimer = scheduler.after(ACK_INTERVAL_MS, () => void this.#requestAck(), true);
    }
  }

  #cancelTimer(): void {
    if (this.#ackTimer !== undefined) {
      this.#client.config.platform.scheduler.cancel(this.#ackTimer);
      this.#ackTimer = undefined;
    }
  }

  async #requestAck(): Promise<void> {
    const publication = this.#publication;
    const { session } = this.#client;
    const durability = highestDurabilityLevel(session);
    this.#cancelTimer();
    this.#ackTriggerPosition = NEVER;
    try {
      // Request an ack only up to `#immediateAckPosition`, so that an archive that lags behind a fast stream still
      // syncs and responds.
      const position = Math.min(this.#position, this.#immediateAckPosition);
      await this.#awaitAck(publication, durability, position, { signal: this.#endController.signal });
      if (!publication.isClosed) {
        this.#onAcked();
      }
    } catch (error) {
      if (durability === highestDurabilityLevel(session) || publication.isClosed) {
        this.#interrupt(publication, toError(error));
      } else {
        // This archive turned out not to report durable positions, so retry with `lastSubscription`.
        await this.#requestAck();
      }
    }
  }

  async #awaitAck(
    publication: ExclusivePublication,
    durability: DurabilityLevel,
    position: number,
    options: ArchiveWaitOptions,
  ): Promise<number> {
    const ackedPosition = await this.#waitForPosition(durability, position, { ...options, publication });
    if (ackedPosition > this.#claims.unsentPosition) {
      const error = new AeronError(
        'ARCHIVE',
        withFields`${PADDED_CLAIM_MESSAGE}: position=${this.#claims.unsentPosition}`,
      );
      this.#interrupt(publication, error);
      throw error;
    }
    const response = {
      durability,
      position: ackedPosition,
      strongestLevel: highestDurabilityLevel(this.#client.session),
    };
    if (this.#ackedPositions.onAck({ ...response, isInterrupted: publication.isClosed })) {
      this.#recoveryDeadlineNs = NEVER;
      this.#unackedMessages.release(ackedPosition);
    }
    return ackedPosition;
  }

  #onAcked(): void {
    this.#scheduleAckRequest();
    if (this.#isClosed) {
      this.close();
    } else {
      this.#offerQueue.retry();
    }
  }

  #watchRecording({ publication, recording, ended }: AddedPublication): void {
    this.#lastSubscription = { sessionId: publication.sessionId, subscriptionId: recording.subscriptionId };
    void ended.then(({ cause }) => this.#interrupt(publication, cause));
  }

  #interrupt(publication: ExclusivePublication, cause: Error): void {
    this.#abandon(publication, cause);
    if (publication === this.#publication && this.#isBeingRecorded) {
      this.#isBeingRecorded = false;
      this.#cancelTimer();
      void this.#resume(cause);
      const text = withFields`recording was interrupted, so offers are blocked until the client has resumed it automatically: recordingId=${this.recordingId}: ${cause.message}`;
      this.#client.config.errorHandler(new AeronError('RECORDING_INTERRUPTED', text, { cause }));
    }
  }

  #abandon(publication: ExclusivePublication, cause: Error): void {
    // Revoke the publication. After a normal close, the driver would pad the uncommitted claim and keep sending.
    if (this.#claims.hasOpenClaims) {
      publication.revokeOnClose();
    }
    publication.fail(cause);
  }

  /** Returns the time left for recovery. The timeout restarts on each disconnect and reconnect. */
  #remainingRecoveryMs(): number {
    const { config, session } = this.#client;
    if (this.#recoveryDeadlineNs === NEVER || session !== this.#deadlineSession) {
      this.#deadlineSession = session;
      this.#recoveryDeadlineNs = this.#nowNs + config.settings.reconnectTimeoutNs;
    }
    return Math.max(this.#recoveryDeadlineNs - this.#nowNs, 0) / NS_PER_MS;
  }

  async #resume(cause: Error): Promise<void> {
    const { config } = this.#client;
    let problem = cause;
    while (!this.hasEnded && !isNonRetryable(problem) && !config.aeron?.isClosed && this.#remainingRecoveryMs() > 0) {
      try {
        await delay(config.platform.scheduler, RETRY_DELAY_MS, this.#endController.signal);
        return await this.#extend();
      } catch (error) {
        // If the request only timed out at the recovery deadline, keep the previous error, which is more informative.
        problem = isAeronError(error, 'TIMEOUT') && this.#remainingRecoveryMs() === 0 ? problem : toError(error);
        this.#publication.fail(problem);
      }
    }
    this.#fail(problem);
  }

  async #extend(): Promise<void> {
    const client = this.#client;
    const { signal } = this.#endController;
    await client.awaitSession({ signal, timeoutMs: this.#remainingRecoveryMs() });
    if (this.#claims.hasOpenClaims) {
      const problem =
        'a buffer claim (tryClaim) was neither committed nor aborted, so the messages after it cannot be resent';
      throw new AeronError('ARCHIVE', withFields`${problem}: claimPosition=${this.#claims.unsentPosition}`);
    }
    await this.#stopPreviousRecording();
    const descriptor = await awaitRecordingStopped(client, this.recordingId, {
      signal,
      timeoutMs: this.#remainingRecoveryMs(),
    });
    const conflict = findConflict(this.#interruptedStream, descriptor);
    if (conflict !== undefined) {
      const isSameRecording = descriptor.initialTermId === this.#publication.initialTermId;
      this.#ackedPositions.onDataLostAfter(isSameRecording ? descriptor.stopPosition : -1);
      return this.#fail(new AeronError('ARCHIVE', withFields`${conflict}: stopPosition=${descriptor.stopPosition}`));
    }
    this.#claims.clearLatePosition();
    const onAdded = (publication: ExclusivePublication): void => {
      this.#publication = publication;
      this.#sessionIds.add(publication.sessionId);
    };
    const channel = withoutPublicationParameters(this.channel);
    const added = await addExtendingPublication(client, descriptor, { channel, signal, onAdded });
    this.#watchRecording(added);
    const { publication } = added;
    const task = this.#unackedMessages.resend(publication, this.#position);
    const createClosedError = (): Error =>
      publication.failure ?? new AeronError('CLOSED', 'lost the connection to the media driver');
    await client.until(
      () => publication.isClosed || task.next().done || undefined,
      { timeoutMs: NEVER },
      createClosedError,
    );
    if (publication.isClosed) {
      throw createClosedError();
    }
    this.#isBeingRecorded = true;
    void this.#requestAck();
    this.#offerQueue.switchWakeSource(client.aeron.waitSchedule.anyEventSource);
  }

  /** Stops the old recording if it is still active, because a stalled archive may have missed the end of stream. */
  async #stopPreviousRecording(): Promise<void> {
    const limits = { signal: this.#endController.signal, timeoutMs: this.#remainingRecoveryMs() };
    const { sessionId, stopPosition = 0 } = (await this.#client.listRecording(this.recordingId, limits)) ?? {};
    const lastSubscription = this.#lastSubscription;
    if (lastSubscription !== undefined && sessionId === lastSubscription.sessionId && stopPosition < 0) {
      await this.#client.tryStopRecording(lastSubscription.subscriptionId, limits).catch((error) => {
        // Ignore the archive's rejection, because the recording also ends when its image times out.
        if (!(error instanceof ArchiveError)) {
          throw error;
        }
      });
    }
  }

  get #interruptedStream(): InterruptedStream {
    return {
      initialTermId: this.#publication.initialTermId,
      sessionIds: this.#sessionIds,
      previous: this.#previousRecordingState,
      retainedPosition: this.#unackedMessages.startPosition,
      latePosition: this.#claims.latePosition,
      position: this.#position,
    };
  }

  #fail(cause: Error): void {
    if (!this.hasEnded) {
      const failure = notRecordedError(this.recordingId, this.#ackedPositions.position, this.#position, cause);
      this.#offerQueue.failure = failure;
      this.#abandon(this.#publication, failure);
      this.close();
      this.#client.config.errorHandler(failure);
    }
  }
}

function isNonRetryable(error: Error): boolean {
  return error instanceof ArchiveError && ['UNKNOWN_RECORDING', 'UNAUTHORISED_ACTION'].includes(error.errorCode);
}

function hasVectorFields(message: MessageParts[number]): message is DirectBufferVector {
  return typeof message === 'object' && 'offset' in message;
}

function partToBytes(part: MessageParts[number]): Uint8Array {
  const { buffer, offset, length } = toVector(part);
  checkMessageRange(buffer, offset, length);
  return (buffer instanceof AtomicBuffer ? buffer.bytes : buffer).subarray(offset, offset + length);
}
