// SPDX-License-Identifier: Apache-2.0
/**
 * Simulated packet loss, for tests and for debugging a deployment. An endpoint with a generator consults the generator
 * for every datagram that it is about to send or has received, and drops the ones that the generator selects. A
 * generator belongs to one direction of one endpoint. Runs in the sender or the receiver.
 *
 * @source aeron-driver/LossGenerator
 */
import { DATA_HEADER_BLOCK_LENGTH, DataHeaderFlyweight, FrameType } from '@aeron/codecs/internal';
import { AeronError, type AtomicBuffer, checkArgument, Expect, withFields } from '@aeron/core/internal';

/** Selects the datagrams to drop. */
export interface LossGenerator {
  /**
   * Decides whether to drop a datagram.
   *
   * @param buffer holds the datagram at `offset`; valid during the call.
   * @param length of the datagram in bytes, at least a frame header. A received datagram has passed `isFrameValid`.
   * @param address numeric address of the sender or the destination; empty if several destinations get the datagram.
   * @returns true to drop the datagram.
   */
  shouldDropFrame(buffer: AtomicBuffer, offset: number, length: number, address: string, port: number): boolean;
}

/** The generators of one endpoint. A direction without a generator has no loss. */
export interface EndpointLoss {
  readonly data: LossGenerator | undefined;
  readonly control: LossGenerator | undefined;
}

export const NO_LOSS_GENERATORS: EndpointLoss = { data: undefined, control: undefined };

/** Set the loss seed to this value to get a random seed. */
export const RANDOM_SEED = -1;
/** Maximum number of streams that one generator tracks. Further streams have no loss. */
export const MAX_TRACKED_STREAMS = 4096;

/** Drops each datagram with the same probability. @source aeron-driver/RandomLossGenerator */
export class RandomLossGenerator implements LossGenerator {
  readonly #lossRate: number;
  #state: number;

  /**
   * Creates the generator. @throws AeronError INVALID_ARGUMENT for a rate out of range.
   *
   * @param lossRate probability from 0 to 1.
   * @param seed the same seed gives the same losses. If the setting is `RANDOM_SEED`, the caller must pass a random
   *   number instead.
   */
  constructor(lossRate: number, seed: number) {
    checkArgument('lossRate', lossRate, Expect.number(0, 1));
    checkArgument('seed', seed, Expect.safeInteger);
    this.#lossRate = lossRate;
    this.#state = Math.trunc(seed) | 0;
  }

  shouldDropFrame(): boolean {
    // This is the splitmix32 generator. It has one word of state, and is random enough to simulate loss.
    this.#state = (this.#state + 0x9e3779b9) | 0;
    let mixed = Math.imul(this.#state ^ (this.#state >>> 16), 0x21f0aaad);
    mixed = Math.imul(mixed ^ (mixed >>> 15), 0x735a2d97);
    return ((mixed ^ (mixed >>> 15)) >>> 0) / 4294967296 < this.#lossRate;
  }
}

/**
 * Drops the first transmission of each datagram that overlaps a given range of one term. Retransmissions are not
 * dropped.
 *
 * @source aeron-driver/FixedLossGenerator
 */
export class FixedLossGenerator implements LossGenerator {
  readonly #loss: FirstTransmissionLoss;

  /** `termOffset` and `length` give the range to drop, in bytes within the term. */
  constructor(termId: number, termOffset: number, length: number) {
    checkArgument('termId', termId, Expect.int32);
    checkArgument('termOffset', termOffset, Expect.nonNegativeInteger);
    checkArgument('length', length, Expect.nonNegativeInteger);
    this.#loss = new FirstTransmissionLoss(termId, (start, end) => end > termOffset && start < termOffset + length);
  }

  shouldDropFrame(buffer: AtomicBuffer, offset: number, length: number): boolean {
    return this.#loss.shouldDropFrame(buffer, offset, length);
  }
}

/**
 * Creates `totalGaps` gaps in one term. Each gap is `gapLength` bytes long, and starts at a non-zero multiple of
 * `gapRadix`. Only the first transmission of the data is dropped, not retransmissions.
 *
 * @source aeron-driver/MultiGapLossGenerator
 */
export class MultiGapLossGenerator implements LossGenerator {
  readonly #loss: FirstTransmissionLoss;

  /**
   * @param gapRadix distance between gaps in bytes, rounded up to a power of two.
   * @throws AeronError INVALID_ARGUMENT if a gap is not shorter than that distance.
   */
  constructor(termId: number, gapRadix: number, gapLength: number, totalGaps: number) {
    checkArgument('termId', termId, Expect.int32);
    checkArgument('gapRadix', gapRadix, Expect.nonNegativeInteger);
    checkArgument('gapLength', gapLength, Expect.nonNegativeInteger);
    checkArgument('totalGaps', totalGaps, Expect.nonNegativeInteger);
    const radix = 2 ** Math.ceil(Math.log2(Math.max(1, gapRadix)));
    if (!(gapLength < radix)) {
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`gapLength must be less than gapRadix: gapLength=${gapLength} gapRadix=${radix}`,
      );
    }
    this.#loss = new FirstTransmissionLoss(termId, (start, end) => {
      const gapOffset = start - (start % radix);
      const startsInGap = gapOffset > 0 && start < gapOffset + Math.max(1, gapLength);
      return start <= totalGaps * radix + gapLength && (startsInGap || end > gapOffset + radix);
    });
  }

  shouldDropFrame(buffer: AtomicBuffer, offset: number, length: number): boolean {
    return this.#loss.shouldDropFrame(buffer, offset, length);
  }
}

/**
 * Whether the datagram is a data or padding frame of this term. Heartbeats do not count: if a heartbeat were recorded
 * as dropped, the data that follows the heartbeat would look like a retransmission.
 */
function isDataOfTerm(header: DataHeaderFlyweight, length: number, termId: number): boolean {
  const type = length < DATA_HEADER_BLOCK_LENGTH ? FrameType.EXT : header.type;
  const isData = (type === FrameType.DATA || type === FrameType.PAD) && header.frameLength > 0;
  return isData && header.termId === termId;
}

/** Drops the first transmission of the selected ranges of one term. */
class FirstTransmissionLoss {
  readonly #header = new DataHeaderFlyweight();
  readonly #termId: number;
  readonly #isSelected: (start: number, end: number) => boolean;
  /** For each stream and session, the end of the range whose first transmission was dropped. */
  readonly #endBySessionByStream = new Map<number, Map<number, number>>();
  #count = 0;

  constructor(termId: number, isSelected: (start: number, end: number) => boolean) {
    this.#termId = termId;
    this.#isSelected = isSelected;
  }

  shouldDropFrame(buffer: AtomicBuffer, offset: number, length: number): boolean {
    const header = this.#header.wrap(buffer, offset);
    if (
      !isDataOfTerm(header, length, this.#termId) ||
      !this.#isSelected(header.termOffset, header.termOffset + length)
    ) {
      return false;
    }
    const { streamId, sessionId, termOffset } = header;
    const droppedEnd = this.#endBySessionByStream.get(streamId)?.get(sessionId);
    if (droppedEnd === undefined && this.#count >= MAX_TRACKED_STREAMS) {
      return false;
    }
    if (droppedEnd !== undefined && droppedEnd > termOffset) {
      return false;
    }

    this.#count += droppedEnd === undefined ? 1 : 0;
    this.#endBySessionByStream.getOrInsert(streamId, new Map()).set(sessionId, termOffset + length);
    return true;
  }
}
