// SPDX-License-Identifier: Apache-2.0
/**
 * Orders the newest messages of several publishers, for a subscription with `latest=true`. The images take turns. But
 * a value that another one may have replaced is read first, so that the reader never goes back to it.
 */
import { KeptRange } from '@aeron/codecs/internal';
import { Queue } from '@aeron/core/internal';
import type { Image } from './image.ts';
import { LatestMessageReader } from './latest-message.ts';
import type { Message } from './message.ts';

/** Limits the memory of a subscription that is not read while publishers come and go. The oldest value is skipped. */
const MAX_KEPT_BYTES = 64 * 1024 * 1024;
/** What a short message may retain: its image, and its share of a block. */
const KEPT_OVERHEAD_BYTES = 16 * 1024;

export class LatestMessages {
  /** Whether the last `read` lost a message to the driver. A newer one may be available at once. */
  wasOverrun = false;
  readonly #readers = new WeakMap<Image, LatestMessageReader>();
  readonly #deliveringImages = new WeakSet<Image>();
  readonly #kept = new Queue<Message>();
  #keptBytes = 0;
  #index = 0;

  read(images: readonly Image[]): Message | undefined {
    this.wasOverrun = false;
    for (let i = 0; i < images.length && this.#kept.length === 0; i++) {
      this.#index = (this.#index + 1) % images.length;
      this.#keepNewest(images[this.#index] as Image, images);
    }
    return this.#take();
  }

  /** Copies the last message of a closed image, if the driver still has it. @returns how far the image was read. */
  keepLast(image: Image, images: readonly Image[]): number {
    if (!image.isPublicationRevoked && !image.wasRejected && new KeptRange(image.logBuffers.metadata).isSupported) {
      this.#keepNewest(image, images);
    }
    return Math.max(this.#readers.get(image)?.position ?? 0, image.position);
  }

  #keepNewest(image: Image, images: readonly Image[]): void {
    const message = this.#readImage(image);
    if (message === undefined) {
      return;
    }
    // The others are read after this image, so that they show all that happened before its message. An older publisher
    // may have died unnoticed, so it also precedes the first message of a newer one.
    const isFirst = !this.#deliveringImages.has(image);
    let isOlder = true;
    for (const other of images) {
      isOlder &&= other !== image;
      // An ended publisher precedes a running one, unless it is the newer one and has delivered nothing yet.
      const isReplaced = hasEnded(other) && (isOlder || (!hasEnded(image) && this.#deliveringImages.has(other)));
      if (isReplaced || (isOlder && isFirst)) {
        this.#keep(this.#readImage(other));
      }
    }
    this.#keep(message);
  }

  #readImage(image: Image): Message | undefined {
    const reader = this.#readers.get(image) ?? new LatestMessageReader(image);
    this.#readers.set(image, reader);
    const message = reader.read();
    this.wasOverrun ||= reader.wasOverrun;
    return message;
  }

  #keep(message: Message | undefined): void {
    if (message !== undefined) {
      this.#deliveringImages.add(message.image);
      this.#kept.push(message);
      this.#keptBytes += message.length + KEPT_OVERHEAD_BYTES;
      while (this.#keptBytes > MAX_KEPT_BYTES) {
        this.#take();
      }
    }
  }

  #take(): Message | undefined {
    const message = this.#kept.length === 0 ? undefined : this.#kept.shift();
    this.#keptBytes -= message === undefined ? 0 : message.length + KEPT_OVERHEAD_BYTES;
    return message;
  }
}

function hasEnded(image: Image): boolean {
  return image.isClosed || Number.isSafeInteger(image.endOfStreamPosition);
}
