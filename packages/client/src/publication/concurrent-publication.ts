// SPDX-License-Identifier: Apache-2.0
/**
 * A publication that can share its stream with other publications, including those of other clients and processes.
 * Writers claim space by an atomic addition to the tail of the active term: see codecs/logbuffer/concurrent-append.ts.
 *
 * @hot
 */
import {
  backPressureStatus,
  checkPayloadLength,
  closeWindow,
  DATA_HEADER_BLOCK_LENGTH,
  openWindow,
  Prefaulter,
  producerPosition,
  seekTail,
  tryAppendArray,
  tryAppendBatch,
  tryAppendFrame,
  tryAppendMessage,
  tryAppendPacked,
  tryAppendParts,
  tryAppendShort,
  tryAppendShortParts,
  tryClaimFrame,
  tryClaimShort,
  USE_SLOW_PATH,
} from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core';
import { type BufferClaim, checkClaim } from './buffer-claim.ts';
import type { DirectBufferVector } from './direct-buffer-vector.ts';
import type { ReservedValueSupplier } from './message-parts.ts';
import { CLOSED } from './offer-result.ts';
import { Publication } from './publication.ts';

/**
 * A publication that can share its stream with other publications, including those of other processes.
 *
 * @source aeron-client/ConcurrentPublication
 */
export class ConcurrentPublication extends Publication {
  readonly #prefaulter = new Prefaulter(this.log.terms, this.conductor.waitSchedule.platform.clock);

  override get position(): number {
    const { log } = this;
    return this.closed ? CLOSED : producerPosition(log.metadata, log.termLength, log.initialTermId);
  }

  override get availableWindow(): number {
    return this.closed ? CLOSED : this.positionLimit - this.position;
  }

  override tryClaim(length: number, claim: BufferClaim): number {
    const { log } = this;
    const result = this.#tryClaim(length, claim) | 0;
    // The position is computed inline and with `| 0`, so that V8 allocates no heap number. See `Publication.offer`.
    return result < 0 ? result : ((log.endTermId - log.initialTermId) | 0) * log.termLength + log.endOffset;
  }

  /** @internal */
  protected override offerShort(source: AtomicBuffer, offset: unknown, length: number): number {
    return tryAppendShort(this.log, source, offset as number, length);
  }

  /** @internal */
  protected override offerArray(source: Uint8Array): number {
    return tryAppendArray(this.log, source);
  }

  /** @internal */
  protected override offerRange(
    source: AtomicBuffer | Uint8Array,
    offset: number,
    length: number,
    supplier: ReservedValueSupplier | undefined,
  ): number {
    const { log } = this;
    const result = supplier === undefined ? tryAppendFrame(log, source, offset, length) : USE_SLOW_PATH;
    if (result !== USE_SLOW_PATH) {
      return result;
    }
    const limitResult = this.#checkLimit(length);
    return limitResult < 0 ? limitResult : tryAppendMessage(log, source, offset, length, supplier);
  }

  /** @internal */
  protected override offerVectors(
    vectors: readonly DirectBufferVector[],
    length: number,
    supplier: ReservedValueSupplier | undefined,
  ): number {
    const { log } = this;
    const result = supplier === undefined ? tryAppendShortParts(log, vectors, length) : USE_SLOW_PATH;
    if (result !== USE_SLOW_PATH) {
      return result;
    }
    const limitResult = this.#checkLimit(length);
    return limitResult < 0 ? limitResult : tryAppendParts(log, vectors, length, supplier);
  }

  /** @internal */
  protected override appendPacked(source: AtomicBuffer, offset: number, length: number, count: number): number {
    return tryAppendPacked(this.log, source, offset, length, count);
  }

  /** @internal */
  protected override appendBatch(messages: readonly unknown[], from: number): number {
    return tryAppendBatch(this.log, messages, from);
  }

  #tryClaim(length: number, claim: BufferClaim): number {
    checkClaim(claim);
    const { log } = this;
    checkPayloadLength(log, length);
    let result = tryClaimShort(log, length);
    if (result === USE_SLOW_PATH) {
      const limitResult = this.#checkLimit(length);
      if (limitResult < 0) {
        return limitResult;
      }
      result = tryClaimFrame(log, length);
    }
    if (result > 0) {
      claim.waitQueue = this.dataWaitQueue;
      claim.wrap(log.termBuffer, log.frameOffset, length + DATA_HEADER_BLOCK_LENGTH);
    }
    return result;
  }

  /** Reads the flow-control limit. @returns 0 if a message may be appended, else the negative result of the offer. */
  #checkLimit(length: number): number {
    if (this.closed) {
      return CLOSED;
    }
    // The limit needs no memory ordering. It only decides whether the later stores happen, and a CPU never makes a
    // conditional store visible before it has evaluated the condition.
    this.counterValues.getRoundedInt64Into(this.positionLimitOffset, this.limit.value);
    const { log } = this;
    closeWindow(log);
    const result = seekTail(log);
    // The position is computed inline, because V8 would allocate it on the heap if a call returned it.
    const position = ((log.termId - log.initialTermId) | 0) * log.termLength + log.tailOffset;
    if (result < 0) {
      return result;
    }
    this.limit.position[0] = position;
    if (this.limit.admits(length, log.maxMessageLength)) {
      this.#prefaulter.advance(this.limit.position, this.limit.value);
      openWindow(log, this.limit.value, this.#prefaulter.nextAdvancePosition);
      return 0;
    }
    this.windowWatch.requestArm();
    return backPressureStatus(log, position, length);
  }
}
