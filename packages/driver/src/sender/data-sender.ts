// SPDX-License-Identifier: Apache-2.0
/**
 * Sends committed frames directly from the mapped terms, up to the sender limit. Runs in each pass of the sender.
 *
 *     sender position ─▶ whole frames, at most a datagram each ─▶ a batch of datagrams ─▶ … ─▶ new sender position
 *                        up to maxSendsPerPass batches, or until the limit, a frame not committed, or a short send;
 *                        at most what fits into a receive buffer of the default length
 *
 * A batch is the number of datagrams that the transport sends with one call.
 *
 * @hot
 * @source aeron-driver/NetworkPublication
 */
import {
  computeTermOffsetFromPosition,
  indexByPosition,
  type LogBuffers,
  MAX_UDP_PAYLOAD_LENGTH,
  nextPartitionIndex,
} from '@aeron/codecs/internal';
import { type AtomicBuffer, type AtomicCounter, type CycleTime, Int64Cell } from '@aeron/core/internal';
import type { PathMtu } from './path-mtu.ts';
import type { SenderCounters } from './sender-counters.ts';
import type { StreamOutput } from './stream-output.ts';
import { TermBatch } from './term-batch.ts';

/** The maximum number of bytes that one `send` call handles, so that lengths fit into an int32. */
const MAX_WINDOW_LENGTH = 0x40000000;
/** Limits a batch of long datagrams, so that one stream does not delay the others for long. */
const MAX_BATCH_LENGTH = 2 * MAX_UDP_PAYLOAD_LENGTH;

export interface DataSenderOptions {
  readonly log: Pick<LogBuffers, 'terms' | 'termLength' | 'initialTermId'>;
  readonly mtuLength: number;
  /** The maximum number of datagram batches per publication and duty cycle. A batch is one call of `sendBatch`. */
  readonly maxSendsPerPass: number;
  readonly output: StreamOutput;
  readonly counters: SenderCounters;
  /**
   * `snd-pos` and `snd-lmt`. This class reads them itself, as passing a position above 2^31 to a function allocates.
   */
  readonly position: AtomicCounter;
  readonly limit: AtomicCounter;
  /** The counter `snd-bpe`. */
  readonly backPressureEvents: AtomicCounter;
}

export class DataSender {
  /** Whether the last `send` call sent all published data. */
  isDrained = false;
  readonly #terms: readonly AtomicBuffer[];
  readonly #termLength: number;
  readonly #mtuLength: number;
  readonly #maxSendsPerPass: number;
  readonly #output: StreamOutput;
  readonly #counters: SenderCounters;
  readonly #position: AtomicCounter;
  readonly #limit: AtomicCounter;
  readonly #backPressureEvents: AtomicCounter;
  readonly #batch: TermBatch;
  readonly #path: PathMtu | undefined;
  readonly #scratchCell = new Int64Cell();
  /** The next frame's term buffer. Set only if the last `send` found no more data, and did not stop at a term's end. */
  #nextFrameTerm: AtomicBuffer | undefined = undefined;
  #nextFrameOffset = 0;
  /** Whether data was sent since the last back-pressure event, so that each stall counts once. */
  #hasSentSinceBackPressure = false;

  /** @param path undefined if datagrams must not exceed the MTU. */
  constructor(options: DataSenderOptions, path: PathMtu | undefined) {
    this.#path = path;
    this.#terms = options.log.terms;
    this.#termLength = options.log.termLength;
    this.#mtuLength = options.mtuLength;
    this.#maxSendsPerPass = options.maxSendsPerPass;
    this.#output = options.output;
    this.#batch = new TermBatch(options.output.maxBatchSize);
    this.#counters = options.counters;
    this.#position = options.position;
    this.#limit = options.limit;
    this.#backPressureEvents = options.backPressureEvents;
  }

  /** Whether no new data has been published since the last `send`. This assumes that only `send` moves the position. */
  get isWaitingForData(): boolean {
    return this.#nextFrameTerm !== undefined && this.#nextFrameTerm.getInt32(this.#nextFrameOffset) <= 0;
  }

  /**
   * Sends data and moves the sender position past it and any padding.
   *
   * @param budget the bytes that the pacer allows. They are rounded up to a frame.
   * @returns the bytes sent, including headers.
   */
  send(now: CycleTime, budget = MAX_WINDOW_LENGTH): number {
    const termLength = this.#termLength;
    const cell = this.#scratchCell;
    this.#position.getInto(cell);
    const position = cell.value;
    this.#limit.getInto(cell);
    const window = Math.min(Math.max(cell.value - position, 0), MAX_WINDOW_LENGTH) | 0;
    let termOffset = computeTermOffsetFromPosition(position, termLength);
    let partitionIndex = indexByPosition(position, termLength);
    let length = 0; // the length of the sent data plus trailing padding
    let bytesSent = 0;
    let isBackPressured = false;
    const batch = this.#batch;
    const maxBurstLength = Math.min(this.#output.burstLength, budget > 0 ? budget + this.#mtuLength : 0);
    this.#nextFrameTerm = undefined;
    for (let i = this.#maxSendsPerPass; i > 0; i--) {
      if (length >= window) {
        isBackPressured = true;
        break;
      }
      if (maxBurstLength - length < this.#mtuLength) {
        break;
      }
      if (termOffset === termLength) {
        termOffset = 0;
        partitionIndex = nextPartitionIndex(partitionIndex);
      }
      const term = this.#terms[partitionIndex] as AtomicBuffer;
      const maxLength = Math.min(window - length, maxBurstLength - length, MAX_BATCH_LENGTH);
      const count = this.#collect(term, termOffset, maxLength, now);
      isBackPressured = batch.isBackPressured && maxLength === window - length;
      if (count === 0) {
        this.#nextFrameTerm = isBackPressured || termOffset === termLength ? undefined : term;
        this.#nextFrameOffset = termOffset;
        break;
      }
      const sentCount = this.#output.sendBatch(term, termOffset, batch);
      const sentLength = batch.lengthOf(sentCount);
      const advanceLength = sentLength + (sentCount === count ? batch.padding : 0);
      bytesSent += sentLength;
      length += advanceLength;
      termOffset += advanceLength;
      if (sentCount !== count) {
        this.#counters.onShortSend();
        this.#path?.onShortSend(now);
        break;
      }
      if (isBackPressured) {
        break;
      }
    }
    if (length > 0) {
      this.#position.addRelease(length);
    }
    this.isDrained = this.#nextFrameTerm !== undefined;
    if (bytesSent > 0) {
      this.#output.wireLength = (this.#output.wireLength + bytesSent) | 0;
      this.#path?.padding?.onSent(bytesSent, now);
      this.#hasSentSinceBackPressure = true;
    } else if (isBackPressured && this.#hasSentSinceBackPressure) {
      this.#countBackPressure();
    }
    return bytesSent;
  }

  /** Fills the batch. @returns the number of datagrams. */
  #collect(term: AtomicBuffer, termOffset: number, maxLength: number, now: CycleTime): number {
    const batch = this.#batch;
    const path = this.#path;
    batch.collect(term, termOffset, maxLength, path?.datagramLength ?? this.#mtuLength);
    if (path !== undefined && batch.length > this.#mtuLength && path.onBacklog(batch.length, now)) {
      batch.collect(term, termOffset, maxLength, path.datagramLength);
    }
    path?.pad(term, termOffset, batch);
    return batch.count;
  }

  /** Counts a back-pressure event if the window is too small to send. A stall counts once, until data is sent again. */
  #countBackPressure(): void {
    this.#hasSentSinceBackPressure = false;
    this.#backPressureEvents.incrementRelease();
    this.#counters.senderFlowControlLimits.incrementRelease();
  }
}
