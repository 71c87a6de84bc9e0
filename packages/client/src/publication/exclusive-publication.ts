// SPDX-License-Identifier: Apache-2.0
/**
 * A publication with its own session. This object is the only writer of the log: it tracks the tail position locally,
 * so an offer needs no atomic read-modify-write. See codecs/logbuffer/exclusive-append.ts.
 *
 * @hot
 */
import {
  appendBlockExclusive,
  appendPaddingExclusive,
  backPressureStatus,
  checkMessageRange,
  checkPayloadLength,
  closeWindow,
  DATA_HEADER_BLOCK_LENGTH,
  exclusivePosition,
  initExclusiveWriter,
  openWindow,
  Prefaulter,
  prepareBlockExclusive,
  throwInvalidLength,
  tryAppendArrayExclusive,
  tryAppendBatchExclusive,
  tryAppendFrameExclusive,
  tryAppendMessageExclusive,
  tryAppendPackedExclusive,
  tryAppendPartsExclusive,
  tryAppendShortExclusive,
  tryAppendShortPartsExclusive,
  tryClaimFrameExclusive,
  tryClaimShortExclusive,
  USE_SLOW_PATH,
} from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core';
import { checkArgument, Expect } from '@aeron/core/internal';
import { type BufferClaim, checkClaim } from './buffer-claim.ts';
import type { DirectBufferVector } from './direct-buffer-vector.ts';
import type { ReservedValueSupplier } from './message-parts.ts';
import { checkAtomicBuffer } from './message-parts.ts';
import { CLOSED, MAX_POSITION_EXCEEDED } from './offer-result.ts';
import { Publication, type PublicationParameters } from './publication.ts';

/**
 * A publication with its own session and a single writer. Offers cost less than with a {@link ConcurrentPublication}.
 *
 * @source aeron-client/ExclusivePublication
 */
export class ExclusivePublication extends Publication {
  readonly #prefaulter = new Prefaulter(this.log.terms, this.conductor.waitSchedule.platform.clock);

  /** For the conductor: applications call `Aeron.addExclusivePublication`. @internal */
  constructor(parameters: PublicationParameters) {
    super(parameters);
    initExclusiveWriter(this.log);
  }

  override get position(): number {
    return this.closed ? CLOSED : exclusivePosition(this.log);
  }

  override get availableWindow(): number {
    return this.closed ? CLOSED : this.positionLimit - exclusivePosition(this.log);
  }

  /** The bytes that the largest message occupies in the log, including headers. Also the limit for `appendPadding`. */
  get maxFramedLength(): number {
    return this.log.maxFramedLength;
  }

  /** The id of the current term. A message that does not fit in the rest of this term goes into the next term. */
  get termId(): number {
    return this.log.termId;
  }

  /** Offset of the next message in the current term, in bytes. */
  get termOffset(): number {
    return this.log.termOffset;
  }

  /** Makes `close` revoke the publication: subscribers then discard their unread messages. */
  revokeOnClose(): void {
    this.shouldRevokeOnClose = true;
  }

  /** Closes the publication immediately. Subscribers discard their unread messages. */
  revoke(): void {
    if (!this.closed) {
      this.shouldRevokeOnClose = true;
      this.close();
    }
  }

  override tryClaim(length: number, claim: BufferClaim): number {
    const { log } = this;
    const result = this.#tryClaim(length, claim) | 0;
    // The position is computed inline and with `| 0`, so that V8 allocates no heap number. See `Publication.offer`.
    return result < 0 ? result : ((log.endTermId - log.initialTermId) | 0) * log.termLength + log.endOffset;
  }

  /**
   * Appends a padding frame, which subscribers skip.
   *
   * @param length in bytes without the header, at most `maxFramedLength`.
   * @returns the stream position after it, or a negative code.
   */
  appendPadding(length: number): number {
    checkArgument('length', length, Expect.nonNegativeInteger);
    if (length > this.log.maxFramedLength) {
      throwInvalidLength('padding exceeds maxFramedLength', length, this.log.maxFramedLength);
    }
    const limitResult = this.#checkLimit(length, this.log.maxFramedLength);
    return limitResult < 0 ? limitResult : this.signalIfPublished(appendPaddingExclusive(this.log, length));
  }

  /**
   * Appends complete frames with their headers, for example a block from a recording of the same stream.
   *
   * @param length in bytes. The block must end with a whole frame and fit into the rest of the term.
   * @returns the stream position after the block, or a negative code.
   * @throws AeronError INVALID_ARGUMENT when the block does not fit, or its first frame does not continue this stream.
   */
  offerBlock(buffer: AtomicBuffer, offset: number, length: number): number {
    checkAtomicBuffer(buffer);
    checkMessageRange(buffer, offset, length);
    const { log } = this;
    if (this.closed) {
      return CLOSED;
    }
    prepareBlockExclusive(log);
    if (exclusivePosition(log) >= log.maxPossiblePosition) {
      return MAX_POSITION_EXCEEDED;
    }
    const limitResult = this.#checkLimit(length, log.termLength);
    return limitResult < 0 ? limitResult : this.signalIfPublished(appendBlockExclusive(log, buffer, offset, length));
  }

  /** @internal */
  protected override offerShort(source: AtomicBuffer, offset: unknown, length: number): number {
    return tryAppendShortExclusive(this.log, source, offset as number, length);
  }

  /** @internal */
  protected override offerArray(source: Uint8Array): number {
    return tryAppendArrayExclusive(this.log, source);
  }

  /** @internal */
  protected override offerRange(
    source: AtomicBuffer | Uint8Array,
    offset: number,
    length: number,
    supplier: ReservedValueSupplier | undefined,
  ): number {
    const { log } = this;
    const result = supplier === undefined ? tryAppendFrameExclusive(log, source, offset, length) : USE_SLOW_PATH;
    if (result !== USE_SLOW_PATH) {
      return result;
    }
    const limitResult = this.#checkLimit(length);
    return limitResult < 0 ? limitResult : tryAppendMessageExclusive(log, source, offset, length, supplier);
  }

  /** @internal */
  protected override offerVectors(
    vectors: readonly DirectBufferVector[],
    length: number,
    supplier: ReservedValueSupplier | undefined,
  ): number {
    const { log } = this;
    const result = supplier === undefined ? tryAppendShortPartsExclusive(log, vectors, length) : USE_SLOW_PATH;
    if (result !== USE_SLOW_PATH) {
      return result;
    }
    const limitResult = this.#checkLimit(length);
    return limitResult < 0 ? limitResult : tryAppendPartsExclusive(log, vectors, length, supplier);
  }

  /** @internal */
  protected override appendPacked(source: AtomicBuffer, offset: number, length: number, count: number): number {
    return tryAppendPackedExclusive(this.log, source, offset, length, count);
  }

  /** @internal */
  protected override appendBatch(messages: readonly unknown[], from: number): number {
    return tryAppendBatchExclusive(this.log, messages, from);
  }

  #tryClaim(length: number, claim: BufferClaim): number {
    checkClaim(claim);
    const { log } = this;
    checkPayloadLength(log, length);
    let result = tryClaimShortExclusive(log, length);
    if (result === USE_SLOW_PATH) {
      const limitResult = this.#checkLimit(length);
      if (limitResult < 0) {
        return limitResult;
      }
      result = tryClaimFrameExclusive(log, length);
    }
    if (result > 0) {
      claim.waitQueue = this.dataWaitQueue;
      claim.wrap(log.termBuffer, log.frameOffset, length + DATA_HEADER_BLOCK_LENGTH);
    }
    return result;
  }

  /** Reads the flow-control limit. @returns 0 if a message may be appended, else the negative result of the offer. */
  #checkLimit(length: number, maxLength = this.log.maxMessageLength): number {
    if (this.closed) {
      return CLOSED;
    }
    // The limit needs no memory ordering. It only decides whether the later stores happen, and a CPU never makes a
    // conditional store visible before it has evaluated the condition.
    this.counterValues.getRoundedInt64Into(this.positionLimitOffset, this.limit.value);
    const { log } = this;
    closeWindow(log);
    // The position is computed inline, because V8 would allocate it on the heap if a call returned it.
    const position = log.termBeginPosition + log.termOffset;
    this.limit.position[0] = position;
    if (this.limit.admits(length, maxLength)) {
      this.#prefaulter.advance(this.limit.position, this.limit.value);
      openWindow(log, this.limit.value, this.#prefaulter.nextAdvancePosition);
      return 0;
    }
    this.windowWatch.requestArm();
    return backPressureStatus(log, position, length);
  }
}
