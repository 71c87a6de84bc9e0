// SPDX-License-Identifier: Apache-2.0
/**
 * For tests: a file-backed log buffer of an exclusive publication, with one publisher and one subscriber. This class
 * also does the driver's work: it raises the publisher limit, and zeroes the data that was read. The content of each
 * message is derived from its index, so tests can check it.
 */

import {
  alignFrame,
  appendPaddingExclusive,
  computeTermIdFromPosition,
  computeTermOffsetFromPosition,
  DATA_HEADER_BLOCK_LENGTH,
  DATA_HEADER_FLAGS_OFFSET,
  exclusivePosition,
  frameLengthVolatile,
  indexByPosition,
  initExclusiveWriter,
  isPaddingFrame,
  type LogBuffers,
  LogBufferType,
  PublicationLog,
  putEndOfStreamPosition,
  putIsConnected,
  TermCleaner,
} from '@aeron/codecs/internal';
import { appendMessageExclusive } from '@aeron/codecs/testing/append';
import { createLog } from '@aeron/codecs/testing/test-log';
import type { AtomicBuffer, CounterReference, CountersManager, FileMapper } from '@aeron/core/internal';
import type { SeededRandom } from '@aeron/core/internal-testing';

export const TEST_TERM_LENGTH = 64 * 1024;
const PAGE_SIZE = 4096;

/** The log buffer parameters that the recorder and the replayer never read. */
const UNUSED_LOG_PARAMETERS = {
  publicationWindowLength: 0,
  receiverWindowLength: 0,
  socketSndbufLength: 0,
  osDefaultSocketSndbufLength: 0,
  osMaxSocketSndbufLength: 0,
  socketRcvbufLength: 0,
  osDefaultSocketRcvbufLength: 0,
  osMaxSocketRcvbufLength: 0,
  maxResend: 0,
  entityTag: 0n,
  responseCorrelationId: 0,
  lingerTimeoutNs: 0,
  untetheredWindowLimitTimeoutNs: 0,
  untetheredLingerTimeoutNs: 0,
  untetheredRestingTimeoutNs: 0,
  group: false,
  isResponse: false,
  rejoin: false,
  reliable: true,
  sparse: true,
  signalEos: true,
  spiesSimulateConnection: false,
  tether: true,
} as const;

export interface TestStreamOptions {
  readonly logFile: string;
  readonly sessionId: number;
  readonly streamId?: number;
  /** Stream position at which the log begins. */
  readonly position?: number;
  readonly initialTermId?: number;
  readonly termLength?: number;
  readonly mtuLength?: number;
}

/** A frame as publisher and subscriber see it. */
export interface SentFrame {
  readonly position: number;
  /** The frame's aligned length in the term. */
  readonly length: number;
  readonly isPadding: boolean;
  readonly flags: number;
  readonly payload: string;
}

export class TestStream {
  readonly logFile: string;
  readonly termLength: number;
  readonly sessionId: number;
  readonly streamId: number;
  readonly initialTermId: number;
  /** The counter that holds the position of the only subscriber. */
  readonly subscriberPosition: CounterReference;
  readonly publicationLimitId: number;
  readonly #buffers: LogBuffers;
  readonly #log: PublicationLog;
  readonly #counters: CountersManager;
  readonly #cleaner: TermCleaner;
  #messageCount = 0;

  constructor(mapper: FileMapper, counters: CountersManager, options: TestStreamOptions) {
    const { logFile, sessionId, streamId = 1001, position = 0, initialTermId = 7 } = options;
    const { termLength = TEST_TERM_LENGTH, mtuLength = 1408 } = options;
    this.logFile = logFile;
    this.termLength = termLength;
    this.sessionId = sessionId;
    this.streamId = streamId;
    this.initialTermId = initialTermId;
    this.#counters = counters;
    this.#buffers = createLog(mapper, logFile, {
      type: LogBufferType.EXCLUSIVE_PUBLICATION,
      sessionId,
      streamId,
      correlationId: sessionId,
      initialTermId,
      termId: computeTermIdFromPosition(position, termLength, initialTermId),
      termOffset: computeTermOffsetFromPosition(position, termLength),
      termLength,
      mtuLength,
      pageSize: PAGE_SIZE,
      ...UNUSED_LOG_PARAMETERS,
    });
    this.#cleaner = new TermCleaner('publication', this.#buffers.terms, position);
    this.#log = new PublicationLog(this.#buffers);
    initExclusiveWriter(this.#log);
    putIsConnected(this.#buffers.metadata, true);
    this.subscriberPosition = newTestCounter(counters, position);
    this.publicationLimitId = newTestCounter(counters, position).counterId;
    this.doDriverWork();
  }

  /** The end position of what the publisher has appended through this object. */
  get position(): number {
    return exclusivePosition(this.#log);
  }

  get consumedPosition(): number {
    return this.#counters.getCounterValue(this.subscriberPosition.counterId);
  }

  set isConnected(isConnected: boolean) {
    putIsConnected(this.#buffers.metadata, isConnected);
  }

  /** Publishes a message of `length` bytes. @returns its frames; none if the publisher limit is reached. */
  offer(length: number): readonly SentFrame[] {
    return this.offerBytes(new Uint8Array(length).map((_, index) => (this.#messageCount + index) % 251));
  }

  /** Like `offer`, but publishes the given bytes. */
  offerBytes(message: Uint8Array): readonly SentFrame[] {
    return this.#append(() => appendMessageExclusive(this.#log, message, 0, message.length, undefined));
  }

  /** Publishes padding of `length` bytes, its header included. */
  pad(length: number): readonly SentFrame[] {
    return this.#append(() => appendPaddingExclusive(this.#log, length - DATA_HEADER_BLOCK_LENGTH));
  }

  /** Publishes messages of varied lengths until at least `length` bytes are sent, or the publisher limit is reached. */
  offerMany(length: number, random: SeededRandom): readonly SentFrame[] {
    const frames: SentFrame[] = [];
    const end = this.position + length;
    while (this.position < end) {
      const sent = this.offer(random.pick([0, 1, 20, 100, 1000, 1376, 1377, 5000]));
      if (sent.length === 0) {
        break;
      }
      frames.push(...sent);
    }
    return frames;
  }

  /** Marks the end of the stream at the current position, as if the publisher had closed. */
  endStream(): void {
    putEndOfStreamPosition(this.#buffers.metadata, this.position);
  }

  /** Reads all available frames as the subscriber, and advances its position. */
  consume(): readonly SentFrame[] {
    const { counterId } = this.subscriberPosition;
    const frames = this.#framesFrom(this.#counters.getCounterValue(counterId));
    const last = frames.at(-1);
    if (last !== undefined) {
      this.#counters.setCounterValue(counterId, last.position + last.length);
    }
    this.doDriverWork();
    return frames;
  }

  /** Zeroes the data that the subscriber has read, and sets the publisher limit half a term past its position. */
  doDriverWork(): void {
    const consumed = this.#counters.getCounterValue(this.subscriberPosition.counterId);
    while (this.#cleaner.position < consumed) {
      this.#cleaner.clean(consumed - this.#cleaner.position);
    }
    this.#counters.setCounterValue(this.publicationLimitId, consumed + this.termLength / 2);
  }

  close(): void {
    this.#buffers.close();
    this.#counters.free(this.subscriberPosition.counterId);
    this.#counters.free(this.publicationLimitId);
  }

  #append(append: () => number): readonly SentFrame[] {
    const start = this.position;
    if (start >= this.#counters.getCounterValue(this.publicationLimitId)) {
      return [];
    }
    while (append() < 0) {
      // The term was full and is now padded. Retry in the next term.
    }
    this.#messageCount++;
    return this.#framesFrom(start);
  }

  #framesFrom(start: number): readonly SentFrame[] {
    const frames: SentFrame[] = [];
    for (let position = start; ;) {
      const term = this.#buffers.terms[indexByPosition(position, this.termLength)] as AtomicBuffer;
      const offset = computeTermOffsetFromPosition(position, this.termLength);
      const frameLength = frameLengthVolatile(term, offset);
      if (frameLength <= 0) {
        return frames;
      }
      const isPadding = isPaddingFrame(term, offset);
      const payloadLength = isPadding ? 0 : frameLength - DATA_HEADER_BLOCK_LENGTH;
      const payload = Buffer.from(term.subarray(offset + DATA_HEADER_BLOCK_LENGTH, payloadLength)).toString('latin1');
      frames.push({
        position,
        length: alignFrame(frameLength),
        isPadding,
        flags: term.getUint8(offset + DATA_HEADER_FLAGS_OFFSET),
        payload,
      });
      position += alignFrame(frameLength);
    }
  }
}

let nextRegistrationId = 1000;

/** Allocates a counter as a driver does for a client. */
export function newTestCounter(counters: CountersManager, value: number): CounterReference {
  const counterId = counters.allocate('test');
  const registrationId = nextRegistrationId++;
  counters.setCounterRegistrationId(counterId, registrationId);
  counters.setCounterValue(counterId, value);
  return { counterId, registrationId };
}
