// SPDX-License-Identifier: Apache-2.0
/**
 * Reads single messages from a subscription. A message that is returned as a view of the log, without copying, counts
 * as read only when the next one is requested or reading stops. Until then the publisher cannot overwrite the message's
 * bytes.
 *
 * Each subscription has one reader. It keeps the fragments of incomplete messages, so reading can stop and continue at
 * any point.
 */
import { alignFrame, DATA_HEADER_BEGIN_FLAG, DATA_HEADER_BLOCK_LENGTH, UNFRAGMENTED } from '@aeron/codecs/internal';
import { AeronError, type AtomicBuffer } from '@aeron/core';
import type { WakeSource } from '../waiting/wait-schedule.ts';
import { beginMessage, continueMessage } from './assembly.ts';
import { BufferBuilder } from './buffer-builder.ts';
import type { Header } from './header.ts';
import type { Image } from './image.ts';
import { copyMessage, Message } from './message.ts';

/** The part of a subscription that an iteration uses. */
export interface IteratedSubscription {
  readonly images: readonly Image[];
  readonly wakeSource: WakeSource;
  readonly isClosed: boolean;
  readonly lag: number;
}

/** The part of a subscription that the reader uses. */
export interface MessageSource {
  readonly images: readonly Image[];
}

export interface ReadMode {
  /** Whether messages are copies, which the application may keep. */
  readonly copy: boolean;
  /** Whether fragments are assembled. If not, each fragment is a message. */
  readonly assemble: boolean;
  /** The maximum number of fragments per `read` call. Also the most that are read from one image in a row. */
  readonly fragmentLimit: number;
}

/** Number of fragments that one image may add to a batch before the reader moves to the next image. */
const MAX_FRAGMENTS_PER_IMAGE = 64;

export class MessageReader {
  /** Number of fragments that the last `read` consumed. 0 means that nothing was available. */
  fragmentsRead = 0;
  readonly #source: MessageSource;
  readonly #builders = new WeakMap<Image, BufferBuilder>();
  #imageIndex = 0;
  #fragmentsReadFromImage = 0;
  #lastViewImage: Image | undefined;
  #lastViewEndPosition = 0;
  #owner: object | undefined;
  #batch: Message[] = [];
  readonly #addToBatch = (buffer: AtomicBuffer, offset: number, length: number, header: Header): void => {
    const message =
      (header.flags & UNFRAGMENTED) === UNFRAGMENTED
        ? copyMessage(buffer, offset, length, header)
        : this.#assemble(offset, length, header, true);
    if (message !== undefined) {
      this.#batch.push(message);
    }
  };

  constructor(source: MessageSource) {
    this.#source = source;
  }

  /** Allows only one iterator, as two would invalidate each other's uncopied messages. @throws AeronError AERON. */
  acquire(owner: object): void {
    if (this.#owner !== undefined && this.#owner !== owner) {
      throw new AeronError('AERON', 'the subscription already has an active iterator: close that iterator first');
    }
    this.#owner = owner;
  }

  /** Releases the reader and counts the last message as read. */
  releaseReader(owner: object): void {
    if (this.#owner === owner) {
      this.#owner = undefined;
      this.#markLastViewRead();
    }
  }

  /** Reads the next message and counts the previous one as read. @returns undefined when no message is complete. */
  read(mode: ReadMode): Message | undefined {
    const header =
      this.#fragmentsReadFromImage < mode.fragmentLimit && !mode.copy
        ? this.#lastViewImage?.advanceToMessage(this.#lastViewEndPosition)
        : undefined;
    if (header === undefined) {
      return this.#readAnyImage(mode);
    }
    // The fast path: return the same image's next message, without copying it.
    const { buffer, offset } = header;
    const length = (buffer.int32[offset >> 2] as number) - DATA_HEADER_BLOCK_LENGTH;
    const position = this.#lastViewEndPosition + alignFrame(length + DATA_HEADER_BLOCK_LENGTH);
    this.#lastViewEndPosition = position;
    this.#fragmentsReadFromImage++;
    this.fragmentsRead = 1;
    return new Message(buffer.view, offset + DATA_HEADER_BLOCK_LENGTH, length, header, position);
  }

  #readAnyImage(mode: ReadMode): Message | undefined {
    this.#markLastViewRead();
    this.fragmentsRead = 0;
    const { images } = this.#source;
    let emptyImageCount = 0;
    while (emptyImageCount < images.length && this.fragmentsRead < mode.fragmentLimit) {
      if (this.#imageIndex >= images.length || this.#fragmentsReadFromImage >= mode.fragmentLimit) {
        this.#advanceImage(images.length);
      }
      const image = images[this.#imageIndex] as Image;
      const header = image.peekFrame();
      if (header === undefined) {
        emptyImageCount++;
        this.#advanceImage(images.length);
        continue;
      }
      emptyImageCount = 0;
      this.#fragmentsReadFromImage++;
      this.fragmentsRead++;
      const message = this.#consumeFrame(image, header, mode);
      if (message !== undefined) {
        return message;
      }
    }
    return undefined;
  }

  /** Reads up to `limit` available messages, as copies. */
  readBatch(limit: number): Message[] {
    const batch = this.#batch;
    const { images } = this.#source;
    const fragmentLimit = Math.max(limit, MAX_FRAGMENTS_PER_IMAGE);
    let fragmentsRead = 0;
    let emptyImageCount = 0;
    while (emptyImageCount < images.length && batch.length < limit && fragmentsRead < fragmentLimit) {
      this.#advanceImage(images.length);
      const image = images[this.#imageIndex] as Image;
      const count = image.poll(this.#addToBatch, Math.min(limit - batch.length, MAX_FRAGMENTS_PER_IMAGE));
      emptyImageCount = count === 0 ? emptyImageCount + 1 : 0;
      fragmentsRead += count;
    }
    this.fragmentsRead = fragmentsRead;
    this.#batch = [];
    return batch;
  }

  #consumeFrame(image: Image, header: Header, mode: ReadMode): Message | undefined {
    const offset = header.offset + DATA_HEADER_BLOCK_LENGTH;
    const length = header.frameLength - DATA_HEADER_BLOCK_LENGTH;
    const message =
      !mode.assemble || (header.flags & UNFRAGMENTED) === UNFRAGMENTED
        ? createMessage(header.buffer, offset, length, header, mode.copy)
        : this.#assemble(offset, length, header, mode.copy);
    if (message === undefined) {
      image.advanceTo(header.position);
    } else {
      this.#markRead(image, message.position, mode.copy);
    }
    return message;
  }

  /** Adds a fragment to the message of its image. @returns the message if it is complete. */
  #assemble(offset: number, length: number, header: Header, isCopy: boolean): Message | undefined {
    const builder = this.#builderOf(header.context as Image);
    if ((header.flags & DATA_HEADER_BEGIN_FLAG) !== 0) {
      beginMessage(builder, header.buffer, offset, length, header);
    } else if (continueMessage(builder, header.buffer, offset, length, header)) {
      const message = createMessage(builder.buffer, 0, builder.limit, builder.completeHeader(header), isCopy);
      builder.reset();
      return message;
    }
    return undefined;
  }

  /** Marks a copied message as read now. A view of the log is marked as read only by the next `read` call. */
  #markRead(image: Image, position: number, isCopy: boolean): void {
    if (isCopy) {
      image.advanceTo(position);
    } else {
      this.#lastViewImage = image;
      this.#lastViewEndPosition = position;
    }
  }

  #markLastViewRead(): void {
    this.#lastViewImage?.advanceTo(this.#lastViewEndPosition);
    this.#lastViewImage = undefined;
  }

  #advanceImage(imageCount: number): void {
    this.#imageIndex = this.#imageIndex + 1 < imageCount ? this.#imageIndex + 1 : 0;
    this.#fragmentsReadFromImage = 0;
  }

  #builderOf(image: Image): BufferBuilder {
    let builder = this.#builders.get(image);
    if (builder === undefined) {
      builder = new BufferBuilder();
      this.#builders.set(image, builder);
    }
    return builder;
  }
}

function createMessage(buffer: AtomicBuffer, offset: number, length: number, header: Header, isCopy: boolean): Message {
  return isCopy
    ? copyMessage(buffer, offset, length, header)
    : new Message(buffer.view, offset, length, header, header.position);
}
