// SPDX-License-Identifier: Apache-2.0
/**
 * The state of an image: its publisher, how far it was read, whether it has ended. After the image closes, its
 * properties return their saved final values, because the log may be unmapped.
 */
import {
  activeTransportCount,
  alignFrame,
  computeTermIdFromPosition,
  consumedSignalIntervalBytes,
  DATA_HEADER_BLOCK_LENGTH,
  DATA_HEADER_TERM_ID_OFFSET,
  endOfStreamPosition,
  frameLengthVolatile,
  type Identity,
  identityOfImage,
  indexByPosition,
  isImageLog,
  isPublicationRevoked,
  type LogBuffers,
  logWaitQueue,
  lostPublisherPosition,
  PARTITION_COUNT,
  positionBitsToShift,
  producerPosition,
} from '@aeron/codecs/internal';
import { AeronError, AtomicBuffer, type ErrorHandler } from '@aeron/core';
import {
  COUNTER_LENGTH,
  counterOffset,
  INT64_MAX_AS_NUMBER,
  joinMessages,
  type WaitQueue,
  type Watch,
  withFields,
} from '@aeron/core/internal';
import type { ImageConductor, WaitOptions } from '../waiting/resource-conductor.ts';
import type { WakeSource } from '../waiting/wait-schedule.ts';
import type { BufferBuilder } from './buffer-builder.ts';

/** The `Subscription` that an image belongs to, without the methods that read messages. */
export interface ImageSubscription {
  /** The id that identifies the subscription to the driver. */
  readonly registrationId: number;
  /** The channel URI with which the subscription was added. */
  readonly channel: string;
  /** The stream within the channel. */
  readonly streamId: number;
  /** @internal */
  readonly skipsOnlyIfOverrun?: boolean;
  /** The number of images that the subscription has. */
  readonly imageCount: number;
  /** Whether the subscription has an image that is not closed. */
  readonly isConnected: boolean;
  /** Whether the subscription was closed. */
  readonly isClosed: boolean;
  /** @internal Notified when there may be something new to read. */
  readonly wakeSource: WakeSource;
  /** @internal Whether the channel has `latest=true`. */
  readonly isLatest?: boolean;
  /** Closes the subscription and all its images. */
  close(): void;
}

/** The parameters of a new image. */
export interface ImageParameters {
  readonly subscription: ImageSubscription;
  readonly conductor: ImageConductor;
  readonly sessionId: number;
  /** The values of all counters. */
  readonly counterValues: AtomicBuffer;
  readonly subscriberPositionId: number;
  /** The log, which stays mapped for the linger time after the image becomes unavailable. */
  readonly logBuffers: LogBuffers;
  /** Receives the errors that fragment handlers throw. If it throws, the poll throws. */
  readonly subscriberErrorHandler: ErrorHandler;
  readonly sourceIdentity: string;
  readonly correlationId: number;
}

const SPY_PREFIX = 'aeron-spy:';
const EMPTY_BUFFER = AtomicBuffer.allocate(0);

// The base of `ImageTerm`, `ImageCursor` and `Image`, which each add one job.
// The fields used in polls have initial values, so that V8 knows their types.
export abstract class ImageState {
  readonly subscription: ImageSubscription;
  readonly sessionId: number;
  /** The id that identifies this image to the driver. */
  readonly correlationId: number;
  /** Address of the publisher as `ip:port`, or `aeron:ipc`. */
  readonly sourceIdentity: string;
  /**
   * The identity of the publisher. For a remote publisher, it is the name of its security key, or its address if it has
   * no key. For a local publisher, it identifies the client.
   */
  readonly identity: Identity;
  /** Stream position at which this subscription started reading. */
  readonly joinPosition: number;
  readonly initialTermId: number = 0;
  readonly termBufferLength: number = 0;
  /** log2 of the term length. */
  readonly positionBitsToShift: number = 0;
  readonly mtuLength: number;
  /** Id of the counter with the subscriber position. */
  readonly subscriberPositionId: number;
  /** @internal The mapped log, for use by the conductor. */
  readonly logBuffers: LogBuffers;
  /** @internal Wakes this client when the image has new data. An agent that watches the image itself may close it. */
  dataWatch: Watch;

  /** @internal Whether the application has called `reject`. */
  wasRejected = false;
  /** @internal The memory in which each assembler joins the fragments of this image. */
  builders: WeakMap<object, BufferBuilder> | undefined;

  /** @internal */
  readonly dataWaitQueue: WaitQueue;
  /** @internal */
  protected readonly consumedWaitQueue: WaitQueue;
  /** To limit wake-ups, a poll wakes the driver only if these high bits of the subscriber position change. @internal */
  protected readonly wakeUpPositionMask: number = 0;
  /** @internal */
  protected readonly counterValues: AtomicBuffer = EMPTY_BUFFER;
  /** Offset of the subscriber position in `counterValues`, in bytes. @internal */
  protected readonly counterOffset: number = 0;
  /** @internal */
  protected closed = false;
  readonly #conductor: ImageConductor;
  #finalPosition = 0;
  #finalEndOfStreamPosition = INT64_MAX_AS_NUMBER;
  #wasRevoked = false;
  #hadLostPublisher = false;

  /** @internal */
  constructor(parameters: ImageParameters) {
    const { logBuffers } = parameters;
    this.subscription = parameters.subscription;
    this.sessionId = parameters.sessionId;
    this.correlationId = parameters.correlationId;
    this.sourceIdentity = parameters.sourceIdentity;
    this.identity = identityOfImage(logBuffers.metadata, this.sourceIdentity, this.correlationId);
    this.subscriberPositionId = parameters.subscriberPositionId;
    this.logBuffers = logBuffers;
    this.initialTermId = logBuffers.initialTermId;
    this.termBufferLength = logBuffers.termLength;
    this.positionBitsToShift = positionBitsToShift(logBuffers.termLength);
    this.mtuLength = logBuffers.mtuLength;
    this.#conductor = parameters.conductor;
    this.counterValues = parameters.counterValues;
    this.counterOffset = counterOffset(parameters.subscriberPositionId);
    this.counterValues.boundsCheck(this.counterOffset, COUNTER_LENGTH);
    this.joinPosition = this.counterValues.getRoundedInt64Volatile(this.counterOffset);
    const { waitSchedule } = parameters.conductor;
    this.dataWaitQueue = logWaitQueue(waitSchedule.file, logBuffers.metadata, 'data');
    this.consumedWaitQueue = logWaitQueue(waitSchedule.file, logBuffers.metadata, 'consumed');
    this.wakeUpPositionMask =
      waitSchedule.file === undefined ? 0 : -consumedSignalIntervalBytes(logBuffers.metadata) | 0;
    this.dataWatch = waitSchedule.watch(this.dataWaitQueue, 'persistent', this.subscription.wakeSource);
  }

  /** Whether the image is unavailable, or its subscription or client was closed. Polls then return 0. */
  get isClosed(): boolean {
    return this.closed;
  }

  /** Stream position up to which this subscription has read. After closing, the last position. */
  get position(): number {
    return this.closed ? this.#finalPosition : this.counterValues.getRoundedInt64(this.counterOffset);
  }

  /** `position` as a bigint. */
  get positionBigInt(): bigint {
    return BigInt(this.position);
  }

  /** Whether the stream has ended and everything was read. */
  get isEndOfStream(): boolean {
    return this.position >= this.endOfStreamPosition;
  }

  /** Stream position at which the stream ends. 2^63 while the publication is open. */
  get endOfStreamPosition(): number {
    return this.closed ? this.#finalEndOfStreamPosition : endOfStreamPosition(this.logBuffers.metadata);
  }

  /** Number of transports that deliver this stream. 0 when closed. */
  get activeTransportCount(): number {
    return this.closed ? 0 : activeTransportCount(this.logBuffers.metadata);
  }

  /** Whether the publisher has revoked the publication, so that the rest of the stream is dropped. */
  get isPublicationRevoked(): boolean {
    return this.closed ? this.#wasRevoked : isPublicationRevoked(this.logBuffers.metadata);
  }

  /** @internal Whether a publisher of this image has died without closing. */
  get hasLostPublisher(): boolean {
    return this.closed ? this.#hadLostPublisher : this.joinPosition < lostPublisherPosition(this.logBuffers.metadata);
  }

  /** The number of unread bytes, including those that are claimed but not committed yet. 0 if the image is closed. */
  get lag(): number {
    return this.closed ? 0 : lagAt(this.logBuffers, this.position);
  }

  /** Path of the log file, for `rawPoll`. */
  get filePath(): string {
    return this.logBuffers.path;
  }

  /**
   * Rejects the image: the driver stops it at the current position and reports `reason` to the publisher.
   *
   * @throws AeronError AERON for a spy, CLOSED when the image is closed.
   */
  async reject(reason: string, options?: WaitOptions): Promise<void> {
    const { channel } = this.subscription;
    if (channel.startsWith(SPY_PREFIX)) {
      throw new AeronError(
        'AERON',
        withFields`a spy subscription cannot reject an image (the stream of a publisher): channel=${channel} sessionId=${this.sessionId}`,
      );
    }
    if (this.closed) {
      throw new AeronError('CLOSED', withFields`image is closed: correlationId=${this.correlationId}`);
    }
    this.wasRejected = true;
    await this.#conductor.rejectImage(this.correlationId, this.position, reason, options);
  }

  /** @internal Saves the final property values, and stops all use of the log. */
  closeLocally(): void {
    if (this.closed) {
      return;
    }
    const { metadata } = this.logBuffers;
    this.#finalPosition = this.counterValues.getRoundedInt64Volatile(this.counterOffset);
    this.#finalEndOfStreamPosition = endOfStreamPosition(metadata);
    this.#hadLostPublisher = this.hasLostPublisher;
    this.#wasRevoked = isPublicationRevoked(metadata);
    this.dataWatch.close();
    this.builders = undefined;
    this.closed = true;
  }

  /** The identity and state of the image, for logs. */
  toString(): string {
    return (
      `Image{correlationId=${this.correlationId} sessionId=${this.sessionId} isClosed=${this.closed} ` +
      `isEndOfStream=${this.isEndOfStream} position=${this.position} joinPosition=${this.joinPosition} ` +
      `initialTermId=${this.initialTermId} termLength=${this.termBufferLength} sourceIdentity=${this.sourceIdentity}}`
    );
  }

  /** @internal Text for `console.log`. */
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }
}

/**
 * The number of bytes after `position` that can be read now, or as soon as their writers commit them.
 *
 * For a publication on this machine, the log's tail gives the result. The log of an image that is received over the
 * network has no tail, so its frames are scanned up to the first gap.
 */
function lagAt(logBuffers: LogBuffers, position: number): number {
  const { metadata, termLength, initialTermId } = logBuffers;
  if (isImageLog(metadata)) {
    return contiguousEndPosition(logBuffers, position) - position;
  }
  return Math.max(0, producerPosition(metadata, termLength, initialTermId) - position);
}

function contiguousEndPosition(logBuffers: LogBuffers, position: number): number {
  const { terms, termLength, initialTermId } = logBuffers;
  const limit = position + (PARTITION_COUNT - 1) * termLength;
  let end = position;
  while (end < limit) {
    const termBuffer = terms[indexByPosition(end, termLength)] as AtomicBuffer;
    const offset = end & (termLength - 1);
    const frameLength = frameLengthVolatile(termBuffer, offset);
    const termId = termBuffer.getInt32(offset + DATA_HEADER_TERM_ID_OFFSET);
    const isCurrentTerm = termId === computeTermIdFromPosition(end, termLength, initialTermId);
    if (frameLength < DATA_HEADER_BLOCK_LENGTH || frameLength > termLength - offset || !isCurrentTerm) {
      break;
    }
    end += alignFrame(frameLength);
  }
  return end;
}

/** The image properties that are included in corruption errors. */
export interface ImageErrorInfo {
  readonly sessionId: number;
  readonly subscriberPositionId: number;
  readonly termBufferLength: number;
  readonly filePath: string;
}

/** Creates the error for a frame that is shorter than its header, or longer than the rest of its term. */
export function corruptFrameError(image: ImageErrorInfo, termOffset: number, frameLength: number): AeronError {
  return new AeronError(
    'LOG_BUFFER_CORRUPT',
    joinMessages([
      withFields`frame length out of range, so the stream of this publisher is no longer readable: frameLength=${frameLength} termOffset=${termOffset}`,
      withFields`termLength=${image.termBufferLength} sessionId=${image.sessionId} file=${image.filePath}`,
    ]),
  );
}

/** Creates the error for a subscriber position that is negative, too large for the stream, or not frame-aligned. */
export function corruptPositionError(image: ImageErrorInfo, position: number): AeronError {
  return new AeronError(
    'LOG_BUFFER_CORRUPT',
    joinMessages([
      withFields`invalid subscriber position, so the stream of this publisher is no longer readable: position=${position}`,
      withFields`counterId=${image.subscriberPositionId} sessionId=${image.sessionId}`,
    ]),
  );
}

/** A handler would see the log itself, which the driver may clear at any time for such a subscription. */
export function throwNotPollable({ channel }: ImageSubscription): never {
  throw new AeronError(
    'INVALID_ARGUMENT',
    withFields`a subscription with latest=true cannot be polled: channel=${channel}. Use messages() or batches()`,
  );
}
