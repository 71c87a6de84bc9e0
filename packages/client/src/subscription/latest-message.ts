// SPDX-License-Identifier: Apache-2.0
/**
 * Reads only the newest message of an image, for a subscription with `latest=true`. The driver may clear the log at any
 * time. So nothing that is read is trusted, until the driver's kept range confirms it afterwards.
 */
import {
  alignFrame,
  DATA_HEADER_BLOCK_LENGTH,
  indexByPosition,
  KeptRange,
  NewestMessageScanner,
} from '@aeron/codecs/internal';
import { AeronError, type AtomicBuffer } from '@aeron/core';
import { copyFragment, withFields } from '@aeron/core/internal';
import { Header } from './header.ts';
import type { Image } from './image.ts';
import { Message } from './message.ts';
import { allocateCopy } from './message-copies.ts';

/** @throws AeronError INVALID_ARGUMENT if the image's driver would wait for a subscription with `latest=true`. */
export function requireKeptRange(image: Image): KeptRange {
  const { logBuffers, subscription } = image;
  const range = new KeptRange(logBuffers.metadata);
  if (!range.isSupported) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`this media driver waits for every subscriber: channel=${subscription.channel}. Use aeronmd of this release`,
    );
  }
  return range;
}

export class LatestMessageReader {
  /** Whether the last `read` lost its message to the driver. A newer one may be available at once. */
  wasOverrun = false;
  readonly #image: Image;
  readonly #range: KeptRange;
  readonly #header: Header;
  readonly #scanner: NewestMessageScanner;
  /** The end of the last message that was returned, and the padding that the scanner had passed before it. */
  #deliveredEnd: number;
  #deliveredPaddingLength = 0;
  #position: number;

  constructor(image: Image) {
    this.#image = image;
    this.#range = requireKeptRange(image);
    this.#header = new Header(image.initialTermId, image.positionBitsToShift, image);
    this.#deliveredEnd = this.#position = image.position;
    this.#scanner = new NewestMessageScanner(image.logBuffers, image.position);
  }

  /** No message that ends here or earlier is left to read. Unlike the image's position, it also moves after closing. */
  get position(): number {
    return this.#position;
  }

  /** @returns undefined if no message is newer than the last one. */
  read(): Message | undefined {
    const scanner = this.#scanner;
    const { termBufferLength, subscription } = this.#image;
    const wantsNext = subscription.skipsOnlyIfOverrun;
    const { newestPosition } = this.#range;
    // A short distance is scanned, because it may be only padding, which does not count as skipped.
    const wantedScanLength = wantsNext ? termBufferLength : termBufferLength / 4;
    const maxScanLength = this.#range.includes(scanner.boundary) ? wantedScanLength : 0;
    if (newestPosition > scanner.boundary + maxScanLength) {
      scanner.restartAt(newestPosition);
    }
    const start = scanner.boundary;
    // The driver keeps the log from the subscriber position on, if it can.
    this.#image.skipTo(start);
    // The limit ends the scan if the publisher is as fast as the scanner. A limit of 1 scans one frame.
    let from: number;
    do {
      from = scanner.position;
      scanner.scan(from + (wantsNext ? 1 : termBufferLength));
    } while (wantsNext && scanner.position > from && scanner.newestEnd <= start);
    const message = scanner.newestEnd > start ? this.#copyNewest() : undefined;
    if (!this.#range.includes(start)) {
      scanner.restartAt(start);
      this.wasOverrun = this.#range.newestPosition > start;
      return undefined;
    }
    this.wasOverrun = false;
    if (message !== undefined) {
      const paddingLength = scanner.paddingLengthBeforeNewest - this.#deliveredPaddingLength;
      message.markSkipped(Math.max(scanner.newestStart - this.#deliveredEnd - paddingLength, 0));
      this.#deliveredEnd = scanner.newestEnd;
      this.#deliveredPaddingLength = scanner.paddingLengthBeforeNewest;
    }
    this.#position = scanner.boundary;
    this.#image.skipTo(scanner.boundary);
    return message;
  }

  #copyNewest(): Message {
    const { newestStart, newestEnd } = this.#scanner;
    const { terms, termLength } = this.#image.logBuffers;
    const term = terms[indexByPosition(newestStart, termLength)] as AtomicBuffer;
    const firstOffset = newestStart % termLength;
    const endOffset = Math.min(firstOffset + newestEnd - newestStart, termLength);
    const { buffer, offset } = allocateCopy(endOffset - firstOffset - DATA_HEADER_BLOCK_LENGTH);
    let length = 0;
    for (let frameOffset = firstOffset; frameOffset < endOffset;) {
      const frameLength = term.getInt32(frameOffset);
      if (frameLength < DATA_HEADER_BLOCK_LENGTH || frameLength > endOffset - frameOffset) {
        break;
      }
      const payloadLength = frameLength - DATA_HEADER_BLOCK_LENGTH;
      copyFragment(buffer, offset + length, term, frameOffset + DATA_HEADER_BLOCK_LENGTH, payloadLength);
      length += payloadLength;
      frameOffset += alignFrame(frameLength);
    }
    this.#header.buffer = term;
    this.#header.offset = firstOffset;
    return new Message(buffer.view, offset, length, this.#header, newestEnd);
  }
}
