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
export const UNFRAGMENTED_HEADER_WORD = 0x0001c000;
export const TERM_ID_WORD_INDEX = DATA_HEADER_TERM_ID_OFFSET >> 2;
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
  readonly #maxMessageLength: number;

  /**
   * @param prefixLength the number of leading bytes that must be equal; a multiple of 8.
   * @param maxLength a larger message ends the batch.
   * @cold
   */
  constructor(prefixLength: number, maxLength: number) {
    this.#prefixLength = prefixLength;
    this.#maxMessageLength = maxLength;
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
    const firstWordIndex = offset >> 2;
    const prefixStart = (offset + DATA_HEADER_BLOCK_LENGTH) >> 3;
    const prefixInt64Count = this.#prefixLength >> 3;
    const countLimit =
      words[firstWordIndex + 1] === UNFRAGMENTED_HEADER_WORD ? Math.min(maxCount, MAX_BATCH_MESSAGES) : 0;
    let frameOffset = (offset + DATA_HEADER_BLOCK_LENGTH + length + ALIGNMENT_MASK) & ~ALIGNMENT_MASK;
    let count = 0;
    while (count < countLimit && frameOffset < batchLimitOffset) {
      const wordIndex = frameOffset >> 2;
      const nextLength = loadInt32Acquire(words, wordIndex) - DATA_HEADER_BLOCK_LENGTH;
      const nextOffset = frameOffset + DATA_HEADER_BLOCK_LENGTH;
      if (
        nextLength < this.#prefixLength ||
        nextLength > this.#maxMessageLength ||
        nextLength > capacity - nextOffset
      ) {
        break;
      }
      let matchingInt64Count = 0;
      while (
        matchingInt64Count < prefixInt64Count &&
        longs[(nextOffset >> 3) + matchingInt64Count] === longs[prefixStart + matchingInt64Count]
      ) {
        matchingInt64Count++;
      }
      if (
        matchingInt64Count < prefixInt64Count ||
        words[wordIndex + 1] !== UNFRAGMENTED_HEADER_WORD ||
        words[wordIndex + TERM_ID_WORD_INDEX] !== words[firstWordIndex + TERM_ID_WORD_INDEX]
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
