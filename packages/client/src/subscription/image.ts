// SPDX-License-Identifier: Apache-2.0
/**
 * The stream of one publisher as a subscription receives it. Polls read frames from the three terms of the log in
 * order, and publish the subscriber position with one release store per poll.
 *
 * Only one thread may use an image. It never reads outside its term: an invalid frame length stops the image with an
 * error.
 *
 * @hot
 */
import {
  alignFrame,
  computeMaxPossiblePosition,
  computeTermIdFromPosition,
  computeTermOffsetFromPosition,
  DATA_HEADER_BLOCK_LENGTH,
  DATA_HEADER_RESERVED_VALUE_OFFSET,
  DATA_HEADER_TERM_ID_OFFSET,
  DATA_HEADER_TYPE_OFFSET,
  FRAME_ALIGNMENT,
  indexByPosition,
  PADDING_FRAME_TYPE,
  scanTermBlock,
  WRITER_DONE_MARKER,
  WRITER_OPEN_MARKER,
} from '@aeron/codecs/internal';
import { AtomicBuffer, type ErrorHandler } from '@aeron/core';
import {
  checkArgument,
  Expect,
  fenceBeforeAcquire,
  loadInt32Acquire,
  storeInt32Release,
  toError,
} from '@aeron/core/internal';
import { checkPollArguments } from '../waiting/arguments.ts';
import type { BlockHandler, ControlledFragmentHandler, FragmentHandler, RawBlockHandler } from './handlers.ts';
import { ControlledAction } from './handlers.ts';
import { Header } from './header.ts';
import {
  corruptFrameError,
  corruptPositionError,
  type ImageParameters,
  ImageState,
  throwNotPollable,
} from './image-state.ts';
import { TERM_ID_WORD_INDEX, UNFRAGMENTED_HEADER_WORD } from './message-batch-scanner.ts';

const ALIGNMENT_MASK = FRAME_ALIGNMENT - 1;
/** The frame type is in the upper 16 bits of the header's second int32. The lower bits hold the version and flags. */
const TYPE_SHIFT = 16;
const LIMIT_POSITION_TYPE = Expect.either(Expect.limit(0), Expect.bigint64);
const NOTHING_READABLE = -1;
const EMPTY_BUFFER = AtomicBuffer.allocate(0);
const PLACEHOLDER_HEADER = new Header(0, 0);
/** Values for the header's second int32: that of a middle fragment, and the flag that marks a last fragment. */
const MIDDLE_FRAGMENT_WORD = 0x00010000;
const END_FRAGMENT_FLAG = 0x00004000;
/** Limits the memory that a publisher can occupy with markers. */
const MAX_OPEN_WRITERS = 1024;
const TWO_POW_32 = 4294967296;

/** The stream of one publisher as a subscription receives it. @source aeron-client/Image */
export class Image extends ImageState {
  readonly #errorHandler: ErrorHandler;
  readonly #terms: readonly AtomicBuffer[];
  readonly #header: Header = PLACEHOLDER_HEADER;
  #termBuffer: AtomicBuffer = EMPTY_BUFFER;
  /** The start position of the term in `#termBuffer`. It is initialised to -0.5 so that V8 stores it as a double. */
  #termBeginPosition = -0.5;
  /** `#termBeginPosition` as two int32 words. All positions inside a term have the same high word. */
  #termBeginLow = 0;
  #termBeginHigh = 0;
  /**
   * The current term id. A frame with another id is ignored, because the publisher has overwritten the term. This can
   * happen to an untethered subscriber.
   */
  #termId = 0;
  /** The term length while the image is readable. 0 before the first poll, and after the image closes or is corrupt. */
  #readableLength = 0;
  #isReadable = true;
  /** The writable streams whose start `peekFrame` has passed, but not their end. */
  #openWriterIds: Set<number> | undefined;

  /** @internal */
  constructor(parameters: ImageParameters) {
    super(parameters);
    const { terms } = parameters.logBuffers;
    this.#errorHandler = parameters.subscriberErrorHandler;
    this.#terms = terms;
    this.#header = new Header(this.initialTermId, this.positionBitsToShift, this);
  }

  /**
   * Passes up to `fragmentLimit` new fragments of the current term to `handler`.
   *
   * @returns the number of fragments; 0 when there are none or the image is closed.
   */
  poll(handler: FragmentHandler, fragmentLimit: number): number {
    checkPollArguments(handler, 'fragmentLimit', fragmentLimit);
    return this.#readFragments(handler, this.termBufferLength, fragmentLimit);
  }

  /** Like `poll`, but stops before the first frame that starts at or after `limitPosition`. */
  boundedPoll(handler: FragmentHandler, limitPosition: number | bigint, fragmentLimit: number): number {
    checkPollArguments(handler, 'fragmentLimit', fragmentLimit);
    return this.#readFragments(handler, this.#offsetLimit(limitPosition), fragmentLimit);
  }

  /** Like `poll`, but with a handler that controls the poll: see {@link ControlledAction}. */
  controlledPoll(handler: ControlledFragmentHandler, fragmentLimit: number): number {
    checkPollArguments(handler, 'fragmentLimit', fragmentLimit);
    return this.#readControlled(handler, this.termBufferLength, fragmentLimit, false);
  }

  /** Like `controlledPoll`, but stops before the first frame that starts at or after `limitPosition`. */
  boundedControlledPoll(
    handler: ControlledFragmentHandler,
    limitPosition: number | bigint,
    fragmentLimit: number,
  ): number {
    checkPollArguments(handler, 'fragmentLimit', fragmentLimit);
    return this.#readControlled(handler, this.#offsetLimit(limitPosition), fragmentLimit, false);
  }

  /**
   * Like `boundedControlledPoll`, but adjacent fragments of a message are passed in one call, as a batch. The last
   * fragment of a message is passed separately. A batch counts as one fragment, and its length is the sum of its
   * payload lengths. Only an assembler can read such a batch. For an unfragmented message, the handler may also consume
   * the following messages with a `MessageBatchScanner`.
   *
   * @internal
   */
  pollBatched(handler: ControlledFragmentHandler, fragmentLimit: number, limitPosition?: number): number {
    const offsetLimit = limitPosition === undefined ? this.termBufferLength : this.#offsetLimit(limitPosition);
    return this.#readControlled(handler, offsetLimit, fragmentLimit, true);
  }

  /**
   * Passes the new frames of the current term to `handler` as one block with their headers, up to `blockLengthLimit`
   * bytes. A padding frame is always passed as a separate block. If the first frame is longer than the limit, nothing
   * is read.
   *
   * @returns the number of bytes read.
   */
  blockPoll(handler: BlockHandler, blockLengthLimit: number): number {
    checkPollArguments(handler, 'blockLengthLimit', blockLengthLimit);
    const offset = this.#firstUnreadOffset();
    const length = offset < 0 ? 0 : this.#blockLength(offset, blockLengthLimit);
    if (length > 0) {
      const termBuffer = this.#termBuffer;
      const endPosition = this.#termBeginPosition + offset + length;
      try {
        handler(termBuffer, offset, length, this.sessionId, termBuffer.getInt32(offset + DATA_HEADER_TERM_ID_OFFSET));
      } catch (error) {
        this.#onError(error);
      } finally {
        this.#storePosition(endPosition);
      }
    }
    return length;
  }

  /** Like `blockPoll`, but also passes the location of the block in the log file. @returns the number of bytes read. */
  rawPoll(handler: RawBlockHandler, blockLengthLimit: number): number {
    checkPollArguments(handler, 'blockLengthLimit', blockLengthLimit);
    const offset = this.#firstUnreadOffset();
    const length = offset < 0 ? 0 : this.#blockLength(offset, blockLengthLimit);
    if (length > 0) {
      const termBuffer = this.#termBuffer;
      const endPosition = this.#termBeginPosition + offset + length;
      const fileOffset = indexByPosition(endPosition - 1, this.termBufferLength) * this.termBufferLength + offset;
      const termId = termBuffer.getInt32(offset + DATA_HEADER_TERM_ID_OFFSET);
      try {
        handler(this.logBuffers.path, fileOffset, termBuffer, offset, length, this.sessionId, termId);
      } catch (error) {
        this.#onError(error);
      } finally {
        this.#storePosition(endPosition);
      }
    }
    return length;
  }

  /**
   * Finds the next unread data frame and skips padding before it. The frame stays valid until
   * `advanceTo(header.position)`, so a reader can keep it after this call returns.
   *
   * @internal
   */
  peekFrame(): Header | undefined {
    for (;;) {
      const offset = this.#firstUnreadOffset();
      if (offset < 0) {
        return undefined;
      }
      const termBuffer = this.#termBuffer;
      const frameLength = this.#frameLengthAt(offset);
      if (frameLength <= 0) {
        return undefined;
      }
      if (termBuffer.getUint16(offset + DATA_HEADER_TYPE_OFFSET) !== PADDING_FRAME_TYPE) {
        this.#header.offset = offset;
        return this.#header;
      }
      this.#readWriterMarker(offset);
      this.#storePosition(this.#termBeginPosition + offset + alignFrame(frameLength));
    }
  }

  /** Whether a writable stream has started on this image, and has not finished. @internal */
  get hasOpenWriter(): boolean {
    return this.#openWriterIds !== undefined && this.#openWriterIds.size > 0;
  }

  /** @cold */
  #readWriterMarker(paddingOffset: number): void {
    const writerId = this.#termBuffer.getInt32(paddingOffset + DATA_HEADER_RESERVED_VALUE_OFFSET);
    const kind = this.#termBuffer.getInt32(paddingOffset + DATA_HEADER_RESERVED_VALUE_OFFSET + 4);
    if (kind === WRITER_DONE_MARKER) {
      this.#openWriterIds?.delete(writerId);
    } else if (kind === WRITER_OPEN_MARKER) {
      this.#openWriterIds ??= new Set();
      if (this.#openWriterIds.size < MAX_OPEN_WRITERS) {
        this.#openWriterIds.add(writerId);
      }
    }
  }

  /**
   * Finds consecutive unfragmented messages from `offset` on, which occupy at most `maxLength` bytes.
   *
   * @returns their number. `frameLengths` receives their frame lengths.
   * @internal
   */
  scanMessages(offset: number, maxLength: number, maxCount: number, frameLengths: Int32Array): number {
    const words = this.#termBuffer.int32;
    const limit = Math.min(offset + maxLength, this.#readableLength) & ~ALIGNMENT_MASK;
    let count = 0;
    for (let frameOffset = offset; count < maxCount && frameOffset < limit; count++) {
      const frameLength = loadInt32Acquire(words, frameOffset >> 2);
      if (
        !(frameLength >= DATA_HEADER_BLOCK_LENGTH && frameLength <= limit - frameOffset) ||
        words[(frameOffset >> 2) + 1] !== UNFRAGMENTED_HEADER_WORD ||
        words[(frameOffset >> 2) + TERM_ID_WORD_INDEX] !== this.#termId
      ) {
        break;
      }
      frameLengths[count] = frameLength;
      frameOffset += alignFrame(frameLength);
    }
    return count;
  }

  /**
   * Measures the message whose first fragment is at `offset`.
   *
   * @returns the bytes from there to the end of its last fragment, without alignment. 0 if the message is incomplete,
   *   or if its fragments have irregular lengths.
   * @internal
   */
  fragmentedLengthAt(offset: number, frameLength: number): number {
    const words = this.#termBuffer.int32;
    if (frameLength <= DATA_HEADER_BLOCK_LENGTH || (frameLength & ALIGNMENT_MASK) !== 0) {
      return 0;
    }
    const lastOffset = offset + this.#countBatchFragments(offset, frameLength, this.#readableLength) * frameLength;
    const lastLength = lastOffset < this.#readableLength ? loadInt32Acquire(words, lastOffset >> 2) : 0;
    return lastLength >= DATA_HEADER_BLOCK_LENGTH &&
      lastLength <= Math.min(frameLength, this.#readableLength - lastOffset) &&
      words[(lastOffset >> 2) + 1] === (MIDDLE_FRAGMENT_WORD | END_FRAGMENT_FLAG) &&
      words[(lastOffset >> 2) + TERM_ID_WORD_INDEX] === this.#termId
      ? lastOffset + lastLength - offset
      : 0;
  }

  /**
   * Whether the frames that were just copied from `offset` on were intact. The driver does not wait for an untethered
   * or timed-out subscriber. It clears a term in ascending order, so the first header shows whether it has begun.
   *
   * @internal
   */
  isStillReadable(offset: number): boolean {
    fenceBeforeAcquire();
    return this.#frameLengthAt(offset) > 0;
  }

  /** The stream position of an offset in the term of the last frame. @internal */
  positionAt(offset: number): number {
    return this.#termBeginPosition + offset;
  }

  /** Marks a range of a term as read. @returns false, and changes nothing, unless reading is at its start. @internal */
  advanceFrom(termId: number, offset: number, endOffset: number): boolean {
    if (this.#firstUnreadOffset() !== offset || this.#termId !== termId) {
      return false;
    }
    this.#storePositionInTerm(termId, endOffset);
    return true;
  }

  /**
   * The fast path of `advanceTo` and `peekFrame`, for a reader that goes from one message to the next.
   *
   * @returns the frame at `position` if it is an unfragmented message in the current term. Otherwise undefined, and
   *   nothing has changed.
   * @internal
   */
  advanceToMessage(position: number): Header | undefined {
    const unreadOffset = this.#firstUnreadOffset();
    const offsetInTerm = position - this.#termBeginPosition;
    if (unreadOffset < 0 || offsetInTerm <= unreadOffset || offsetInTerm >= this.#readableLength) {
      return undefined;
    }
    const offset = offsetInTerm | 0;
    const words = this.#termBuffer.int32;
    const frameLength = loadInt32Acquire(words, offset >> 2);
    if (
      frameLength < DATA_HEADER_BLOCK_LENGTH ||
      frameLength > this.#readableLength - offset ||
      words[(offset >> 2) + 1] !== UNFRAGMENTED_HEADER_WORD ||
      ((offset ^ unreadOffset) & this.wakeUpPositionMask) !== 0 ||
      words[(offset >> 2) + TERM_ID_WORD_INDEX] !== this.#termId
    ) {
      return undefined;
    }
    storeInt32Release(this.counterValues.int32, this.counterOffset >> 2, (this.#termBeginLow + offset) | 0);
    this.#header.offset = offset;
    return this.#header;
  }

  /** Marks everything before `position` as read. Never moves backwards. @internal */
  advanceTo(position: number): void {
    const unreadOffset = this.#firstUnreadOffset();
    const offset = position - this.#termBeginPosition;
    if (unreadOffset >= 0 && offset > unreadOffset && offset < this.#readableLength) {
      this.#storePositionInTerm(this.#termId, offset | 0);
    } else if (!this.closed && position > this.position) {
      this.#storePosition(position);
    }
  }

  /** Like `advanceTo`, for a reader that does not use the polls. @internal */
  skipTo(position: number): void {
    if (position > this.position) {
      this.#storePosition(position);
    }
  }

  /** @internal */
  override closeLocally(): void {
    super.closeLocally();
    this.#endReading();
  }

  #readFragments(handler: FragmentHandler, offsetLimit: number, fragmentLimit: number): number {
    const initialOffset = this.#firstUnreadOffset() | 0;
    if (initialOffset < 0) {
      return 0;
    }
    // Cache fields in locals, or they would be reloaded after each handler call.
    const termBuffer = this.#termBuffer;
    const words = termBuffer.int32;
    const termId = this.#termId;
    const header = this.#header;
    const headerLength = DATA_HEADER_BLOCK_LENGTH;
    let offset = initialOffset;
    let fragmentsRead = 0;
    try {
      while (fragmentsRead < fragmentLimit && offset < offsetLimit && offset < this.#readableLength) {
        const frameOffset = offset;
        const frameLength = loadInt32Acquire(words, frameOffset >> 2);
        if (!(frameLength > 0)) {
          break; // No frame has been written here yet, or the log has been unmapped.
        }
        if (frameLength < headerLength || frameLength > this.#readableLength - frameOffset) {
          this.#throwCorruptFrame(frameOffset, frameLength);
        }
        if (words[(frameOffset >> 2) + TERM_ID_WORD_INDEX] !== termId) {
          break;
        }
        offset = frameOffset + alignFrame(frameLength);
        if ((words[(frameOffset >> 2) + 1] as number) >>> TYPE_SHIFT !== PADDING_FRAME_TYPE) {
          fragmentsRead++;
          header.offset = frameOffset;
          handler(termBuffer, frameOffset + headerLength, frameLength - headerLength, header);
        }
      }
    } catch (error) {
      this.#onError(error);
    } finally {
      // Update the subscriber position even if the error handler throws, so that no fragment is delivered twice.
      if (offset > initialOffset) {
        this.#storePositionInTerm(termId, offset);
      }
    }
    return fragmentsRead;
  }

  #readControlled(
    handler: ControlledFragmentHandler,
    offsetLimit: number,
    fragmentLimit: number,
    isBatched: boolean,
  ): number {
    let committedOffset = this.#firstUnreadOffset() | 0;
    if (committedOffset < 0) {
      return 0;
    }
    const termBuffer = this.#termBuffer;
    const words = termBuffer.int32;
    const termId = this.#termId;
    const header = this.#header;
    const headerLength = DATA_HEADER_BLOCK_LENGTH;
    header.batchLimitOffset = isBatched ? Math.max(offsetLimit, 0) | 0 : 0;
    let offset = committedOffset;
    let fragmentsRead = 0;
    try {
      while (fragmentsRead < fragmentLimit && offset < offsetLimit && offset < this.#readableLength) {
        const frameOffset = offset;
        const frameLength = loadInt32Acquire(words, frameOffset >> 2);
        if (!(frameLength > 0)) {
          break;
        }
        if (frameLength < headerLength || frameLength > this.#readableLength - frameOffset) {
          this.#throwCorruptFrame(frameOffset, frameLength);
        }
        if (words[(frameOffset >> 2) + TERM_ID_WORD_INDEX] !== termId) {
          break;
        }
        offset = frameOffset + alignFrame(frameLength);
        if ((words[(frameOffset >> 2) + 1] as number) >>> TYPE_SHIFT === PADDING_FRAME_TYPE) {
          continue;
        }
        fragmentsRead++;
        header.offset = frameOffset;
        let length = frameLength - headerLength;
        if (isBatched) {
          const isLast = ((words[(frameOffset >> 2) + 1] as number) & END_FRAGMENT_FLAG) !== 0;
          const count = isLast ? 1 : this.#countBatchFragments(frameOffset, frameLength, offsetLimit);
          header.batchFragmentLength = count === 1 ? 0 : length;
          header.fragmentedFrameLength = count === 1 ? -1 : count * frameLength;
          offset += (count - 1) * frameLength;
          length *= count;
        }
        const action = handler(termBuffer, frameOffset + headerLength, length, header);
        if (isBatched) {
          offset += header.consumedBatchLength;
          header.consumedBatchLength = 0;
        }
        if (action === ControlledAction.COMMIT) {
          committedOffset = offset;
          this.#storePositionInTerm(termId, offset);
        } else if (action === ControlledAction.BREAK) {
          break;
        } else if (action === ControlledAction.ABORT) {
          fragmentsRead--;
          offset = frameOffset;
          break;
        }
      }
    } catch (error) {
      this.#onError(error);
    } finally {
      offset += header.consumedBatchLength; // the handler may have thrown after it consumed a batch
      header.consumedBatchLength = 0;
      header.batchLimitOffset = 0;
      header.batchFragmentLength = 0;
      header.fragmentedFrameLength = -1;
      if (offset > committedOffset) {
        this.#storePositionInTerm(termId, offset);
      }
    }
    return fragmentsRead;
  }

  /**
   * Counts the fragments of a batch, starting with the fragment at `frameOffset`. They all have the same length, follow
   * each other without a gap, and do not end the message.
   */
  #countBatchFragments(frameOffset: number, frameLength: number, offsetLimit: number): number {
    const words = this.#termBuffer.int32;
    const limit = Math.min(offsetLimit, this.#readableLength - frameLength + 1);
    let count = 1;
    if (frameLength > DATA_HEADER_BLOCK_LENGTH && (frameLength & ALIGNMENT_MASK) === 0) {
      for (
        let nextFrameOffset = frameOffset + frameLength;
        nextFrameOffset < limit;
        nextFrameOffset += frameLength, count++
      ) {
        if (
          loadInt32Acquire(words, nextFrameOffset >> 2) !== frameLength ||
          words[(nextFrameOffset >> 2) + 1] !== MIDDLE_FRAGMENT_WORD ||
          words[(nextFrameOffset >> 2) + TERM_ID_WORD_INDEX] !== this.#termId
        ) {
          break;
        }
      }
    }
    return count;
  }

  /** Offset of the next frame in `#termBuffer`; negative when nothing may be read. */
  #firstUnreadOffset(): number {
    const words = this.counterValues.int32;
    const wordIndex = this.counterOffset >> 2;
    const offset = ((words[wordIndex] as number) - this.#termBeginLow) | 0;
    if (
      words[wordIndex + 1] === this.#termBeginHigh &&
      offset >= 0 &&
      offset < this.#readableLength &&
      (offset & ALIGNMENT_MASK) === 0
    ) {
      return offset;
    }
    return this.#isReadable
      ? this.#enterTerm(this.counterValues.getRoundedInt64(this.counterOffset))
      : NOTHING_READABLE;
  }

  #enterTerm(position: number): number {
    if (this.subscription.isLatest === true) {
      throwNotPollable(this.subscription);
    }
    const maxPosition = computeMaxPossiblePosition(this.termBufferLength);
    if (position === maxPosition) {
      return NOTHING_READABLE; // The stream reached its maximum position, so there is no next term.
    }
    const isInRange = position >= 0 && position < maxPosition;
    if (!isInRange || (position & ALIGNMENT_MASK) !== 0) {
      return this.#stopWithError(corruptPositionError(this, position));
    }
    const offset = computeTermOffsetFromPosition(position, this.termBufferLength);
    const termBeginPosition = position - offset;
    this.#termBeginPosition = termBeginPosition;
    this.#termBeginLow = termBeginPosition | 0;
    this.#termBeginHigh = Math.floor(termBeginPosition / TWO_POW_32) | 0;
    this.#termBuffer = this.#terms[indexByPosition(position, this.termBufferLength)] as AtomicBuffer;
    this.#termId = computeTermIdFromPosition(position, this.termBufferLength, this.initialTermId);
    this.#header.buffer = this.#termBuffer;
    this.#readableLength = this.termBufferLength;
    return offset;
  }

  /** Term offset at which a bounded poll stops; negative when nothing may be read. */
  #offsetLimit(limitPosition: number | bigint): number {
    if (!Number.isSafeInteger(limitPosition)) {
      checkArgument('limitPosition', limitPosition, LIMIT_POSITION_TYPE);
    }
    // Positions are multiples of 32, so the conversion is exact far beyond 2^53.
    const limit = typeof limitPosition === 'number' ? limitPosition : Number(limitPosition);
    return this.#firstUnreadOffset() < 0
      ? NOTHING_READABLE
      : Math.min(limit - this.#termBeginPosition, this.termBufferLength);
  }

  #blockLength(offset: number, blockLengthLimit: number): number {
    const limitOffset = Math.min(offset + blockLengthLimit, this.termBufferLength);
    return this.#frameLengthAt(offset) > 0 ? scanTermBlock(this.#termBuffer, offset, limitOffset) - offset : 0;
  }

  /** @internal Whether a poll would find a frame. */
  get hasUnread(): boolean {
    const offset = this.#firstUnreadOffset();
    return offset >= 0 && this.#frameLengthAt(offset) > 0;
  }

  /** Length of the frame at `offset`; 0 or less when there is none. An invalid length stops the image. */
  #frameLengthAt(offset: number): number {
    const frameLength = this.#termBuffer.getInt32Volatile(offset);
    if (frameLength > 0 && (frameLength < DATA_HEADER_BLOCK_LENGTH || frameLength > this.termBufferLength - offset)) {
      return this.#stopWithError(corruptFrameError(this, offset, frameLength));
    }
    return this.#termBuffer.int32[(offset >> 2) + TERM_ID_WORD_INDEX] === this.#termId ? frameLength : 0;
  }

  #storePosition(position: number): void {
    if (this.closed) {
      return;
    }
    const changedBits = (this.counterValues.int32[this.counterOffset >> 2] as number) ^ position;
    this.counterValues.putInt64Release(this.counterOffset, position);
    if ((changedBits & this.wakeUpPositionMask) !== 0) {
      this.consumedWaitQueue.signal();
    }
    if ((changedBits & -this.termBufferLength) !== 0) {
      // The position has entered a new term, which may have data, so wake the readers. A poll that only skipped the
      // padding at the end of a term returns 0, and its caller would otherwise go to sleep.
      this.dataWaitQueue.signal();
    }
  }

  /** Takes a term id and an offset, because passing a 64-bit subscriber position could allocate a heap number. */
  #storePositionInTerm(termId: number, offset: number): void {
    const words = this.counterValues.int32;
    const wordIndex = this.counterOffset >> 2;
    const lowWord = (this.#termBeginLow + offset) | 0;
    // Within one term, only the low word of the position changes. The term must be checked, because the handler may
    // have polled this image re-entrantly and advanced it to another term.
    if (
      termId === this.#termId &&
      offset < this.#readableLength &&
      words[wordIndex + 1] === this.#termBeginHigh &&
      (((words[wordIndex] as number) ^ lowWord) & this.wakeUpPositionMask) === 0
    ) {
      storeInt32Release(words, wordIndex, lowWord);
    } else {
      this.#storePosition(((termId - this.initialTermId) >>> 0) * this.termBufferLength + offset);
    }
  }

  #throwCorruptFrame(termOffset: number, frameLength: number): never {
    this.#endReading();
    throw corruptFrameError(this, termOffset, frameLength);
  }

  /** @cold */
  #stopWithError(error: Error): number {
    this.#endReading();
    this.#errorHandler(error);
    return NOTHING_READABLE;
  }

  #endReading(): void {
    this.#isReadable = false;
    this.#readableLength = 0;
  }

  /** @cold */
  #onError(error: unknown): void {
    this.#errorHandler(toError(error));
  }
}
