// SPDX-License-Identifier: Apache-2.0
/**
 * The only writer of frames into the terms of an image. It writes a frame only where nothing was written before, so a
 * validated frame never changes. See docs/internals/transport.md#immutable-frames. Runs in the receiver.
 *
 * @hot
 * @source aeron-client/TermRebuilder
 */
import {
  alignFrame,
  computePosition,
  DATA_HEADER_FRAME_LENGTH_OFFSET,
  fillGap,
  indexByTerm,
  indexByTermCount,
  insertFrames,
} from '@aeron/codecs/internal';
import { type AtomicBuffer, Int64Cell } from '@aeron/core/internal';
import type { MappedLog } from '../resources/mapped-log.ts';
import type { ReceiverImageSpec } from '../shared/agent-commands.ts';
import type { ArrivalCounts } from '../shared/shared-image-state.ts';
import { MissingRanges } from './missing-ranges.ts';
import type { ReceivedDatagram } from './received-datagram.ts';

export class ImageWriter implements ArrivalCounts {
  deliveredLength = 0;
  /** The position of the last status message. Nothing is written below this position. */
  readonly floor = new Int64Cell();
  readonly #log: MappedLog;
  readonly #termLength: number;
  readonly #initialTermId: number;
  readonly #missingRanges: MissingRanges;
  readonly #position = new Int64Cell();

  constructor(log: MappedLog, { activeTermId, termOffset, termLength, initialTermId }: ReceiverImageSpec) {
    this.#log = log;
    this.#termLength = termLength;
    this.#initialTermId = initialTermId;
    this.floor.value = computePosition(activeTermId, termOffset, termLength, initialTermId);
    this.#missingRanges = new MissingRanges(this.floor.value);
  }

  get arrivedLength(): number {
    return this.#missingRanges.arrivedLength;
  }

  /**
   * Inserts the frames of a validated packet, and skips those that overlap existing data.
   *
   * @param termBytes the number of term bytes that the packet covers, including padding that is not transmitted.
   */
  insert(datagram: ReceivedDatagram, termCount: number, termOffset: number, termBytes: number): void {
    const term = this.#log.terms[indexByTermCount(termCount)];
    if (term === undefined) {
      return;
    }
    this.#position.value = termCount * this.#termLength + termOffset;
    if (this.#missingRanges.tryAppend(this.#position, termBytes)) {
      this.#write(term, termOffset, datagram.buffer, datagram.offset, datagram.length);
    } else {
      this.#insertOutOfOrder(term, termOffset, datagram, termBytes);
    }
  }

  /** Fills a gap of an unreliable stream with padding. @returns false if some of the missing data has since arrived. */
  tryPad(termId: number, termOffset: number, length: number): boolean {
    const { terms, metadata } = this.#log;
    const term = terms[indexByTerm(this.#initialTermId, termId)];
    this.#position.value = ((termId - this.#initialTermId) | 0) * this.#termLength + termOffset;
    this.#missingRanges.discardBelow(this.floor);
    if (term === undefined || !this.#missingRanges.tryFill(this.#position, length)) {
      return false;
    }
    fillGap(metadata, term, termId, termOffset, length);
    return true;
  }

  #write(term: AtomicBuffer, termOffset: number, source: AtomicBuffer, offset: number, length: number): void {
    insertFrames(term, termOffset, source, offset, length);
    this.deliveredLength = (this.deliveredLength + length) | 0;
  }

  #insertOutOfOrder(term: AtomicBuffer, termOffset: number, datagram: ReceivedDatagram, termBytes: number): void {
    const { buffer, offset, length } = datagram;
    const missing = this.#missingRanges;
    const position = this.#position;
    missing.discardBelow(this.floor);
    if (missing.tryFill(position, termBytes)) {
      this.#write(term, termOffset, buffer, offset, length);
    } else if (missing.overlaps(position, termBytes)) {
      // A retransmission, or another destination's packet, can have different frame boundaries from the original.
      for (let frameOffset = 0; frameOffset < length;) {
        const alignedLength = alignFrame(
          buffer.view.getInt32(offset + frameOffset + DATA_HEADER_FRAME_LENGTH_OFFSET, true),
        );
        if (missing.tryFill(position, alignedLength)) {
          this.#write(
            term,
            termOffset + frameOffset,
            buffer,
            offset + frameOffset,
            Math.min(alignedLength, length - frameOffset),
          );
        }
        position.value += alignedLength;
        frameOffset += alignedLength;
      }
    }
  }
}
