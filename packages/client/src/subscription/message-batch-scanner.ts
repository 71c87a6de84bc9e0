// SPDX-License-Identifier: Apache-2.0
/**
 * Lets a handler of `Image.pollBatched` also consume the small messages that follow the current message, if they start
 * with the same bytes. So a reader decodes and checks that common prefix only once.
 *
 * @hot
 */
import { DATA_HEADER_BLOCK_LENGTH, DATA_HEADER_TERM_ID_OFFSET, FRAME_ALIGNMENT } from '@aeron/codecs/internal';
import { loadInt32Acquire } from '@aeron/core/internal';
import type { Header } from './header.ts';

/** The second int32 in the header of an unfragmented message: version 0, BEGIN and END flags, type DATA. */
export const WHOLE_MESSAGE = 0x0001c000;
export const TERM_ID_WORD = DATA_HEADER_TERM_ID_OFFSET >> 2;
/** The maximum number of messages in a batch. */
export const MAX_BATCH_MESSAGES = 256;

const ALIGNMENT_MASK = FRAME_ALIGNMENT - 1;

export class MessageBatchScanner {
  /**
   * The offsets (in `header.buffer`) and the lengths of the messages that `scan` found. Do not read a length from its
   * frame again, because a publisher could have changed it in shared memory.
   */
  readonly offsets = new Int32Array(MAX_BATCH_MESSAGES + 1);
  readonly lengths = new Int32Array(MAX_BATCH_MESSAGES);
  readonly #prefixLength: number;
  readonly #maxLength: number;

  /**
   * @param prefixLength the number of leading bytes that must be equal; a multiple of 8.
   * @param maxLength a larger message ends the batch.
   * @cold
   */
  constructor(prefixLength: number, maxLength: number) {
    this.#prefixLength = prefixLength;
    this.#maxLength = maxLength;
  }

  /**
   * Finds the batch of messages that follows the handler's message. If that message was reassembled from fragments, the
   * batch is empty.
   *
   * @param length the length of the handler's message, at least the length of the prefix.
   * @returns the number of messages in the batch, excluding the handler's.
   */
  scan(header: Header, length: number, maxCount = MAX_BATCH_MESSAGES): number {
    const { buffer, offset, batchLimitOffset } = header;
    const { int32: words, bigInt64: longs, capacity } = buffer;
    const first = offset >> 2;
    const prefixStart = (offset + DATA_HEADER_BLOCK_LENGTH) >> 3;
    const prefixCount = this.#prefixLength >> 3;
    const countLimit = words[first + 1] === WHOLE_MESSAGE ? Math.min(maxCount, MAX_BATCH_MESSAGES) : 0;
    let frameOffset = (offset + DATA_HEADER_BLOCK_LENGTH + length + ALIGNMENT_MASK) & ~ALIGNMENT_MASK;
    let count = 0;
    while (count < countLimit && frameOffset < batchLimitOffset) {
      const word = frameOffset >> 2;
      const nextLength = loadInt32Acquire(words, word) - DATA_HEADER_BLOCK_LENGTH;
      const nextOffset = frameOffset + DATA_HEADER_BLOCK_LENGTH;
      if (nextLength < this.#prefixLength || nextLength > this.#maxLength || nextLength > capacity - nextOffset) {
        break;
      }
      let equalCount = 0;
      while (equalCount < prefixCount && longs[(nextOffset >> 3) + equalCount] === longs[prefixStart + equalCount]) {
        equalCount++;
      }
      if (
        equalCount < prefixCount ||
        words[word + 1] !== WHOLE_MESSAGE ||
        words[word + TERM_ID_WORD] !== words[first + TERM_ID_WORD]
      ) {
        break;
      }
      this.offsets[count] = nextOffset;
      this.lengths[count++] = nextLength;
      frameOffset = (nextOffset + nextLength + ALIGNMENT_MASK) & ~ALIGNMENT_MASK;
    }
    this.offsets[count] = frameOffset + DATA_HEADER_BLOCK_LENGTH;
    return count;
  }

  /** Marks the first `count` messages of the last scan as read. The handler must not return ABORT afterwards. */
  consume(header: Header, count: number): void {
    header.consumedBatchLength = (this.offsets[count] as number) - (this.offsets[0] as number);
  }
}
