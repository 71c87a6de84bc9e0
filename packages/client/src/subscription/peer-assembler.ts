// SPDX-License-Identifier: Apache-2.0
/**
 * Assembles the requests of clients for an archive or a cluster, in bounded memory. When the buffers of an identity reach their limit,
 * its messages are completed one after the other, and its other images wait. So an honest client is only slowed down.
 *
 * @hot
 */
import { computeMaxMessageLength, DATA_HEADER_BEGIN_FLAG, type Ledger, UNFRAGMENTED } from '@aeron/codecs/internal';
import type { AtomicBuffer, ErrorHandler } from '@aeron/core';
import { beginMessage, continueMessage } from './assembly.ts';
import { BufferBuilder } from './buffer-builder.ts';
import { ControlledAction } from './controlled-action.ts';
import type { ControlledFragmentHandler } from './handlers.ts';
import type { Header } from './header.ts';
import type { Image } from './image.ts';

export class PeerAssembler {
  readonly #delegate: ControlledFragmentHandler;
  readonly #ledger: Ledger;
  readonly #onError: ErrorHandler;
  readonly #builders = new Map<Image, BufferBuilder>();
  /** By identity: the one image that may complete its message beyond the limit. */
  readonly #overdrawn = new Map<string, Image>();

  /**
   * @param ledger counts the capacity of the buffers.
   */
  constructor(delegate: ControlledFragmentHandler, ledger: Ledger, onError: ErrorHandler) {
    this.#delegate = delegate;
    this.#ledger = ledger;
    this.#onError = onError;
  }

  /** Pass this function to `controlledPoll`. */
  readonly onFragment: ControlledFragmentHandler = (buffer, offset, length, header) =>
    (header.flags & UNFRAGMENTED) === UNFRAGMENTED
      ? this.#delegate(buffer, offset, length, header)
      : this.#onPart(buffer, offset, length, header);

  /** Frees the buffer of an image. Call it when the image has ended. @cold */
  free(image: Image): void {
    this.#ledger.release(image.identity, this.#builders.get(image)?.capacity ?? 0);
    this.#builders.delete(image);
    if (this.#overdrawn.get(image.identity) === image) {
      this.#overdrawn.delete(image.identity);
    }
  }

  #onPart(buffer: AtomicBuffer, offset: number, length: number, header: Header): ControlledAction {
    const image = header.context as Image;
    const isFirst = (header.flags & DATA_HEADER_BEGIN_FLAG) !== 0;
    const builder = this.#builders.get(image) ?? (isFirst ? this.#add(image) : undefined);
    if (builder === undefined) {
      return ControlledAction.CONTINUE;
    }
    const { limit, capacity } = builder;
    const required = (isFirst ? 0 : limit) + length;
    if (required > computeMaxMessageLength(image.termBufferLength)) {
      this.#refuse(image);
      return ControlledAction.CONTINUE;
    }
    if (required > capacity && !this.#mayGrow(image, required - capacity)) {
      return ControlledAction.ABORT;
    }
    if (isFirst) {
      beginMessage(builder, buffer, offset, length, header);
    }
    const isComplete = !isFirst && continueMessage(builder, buffer, offset, length, header);
    if (builder.capacity !== capacity) {
      this.#ledger.take(image.identity, builder.capacity - capacity);
    }
    return isComplete ? this.#deliver(builder, limit, header) : ControlledAction.CONTINUE;
  }

  /** @param limit of the builder before the last fragment. */
  #deliver(builder: BufferBuilder, limit: number, header: Header): ControlledAction {
    const action = this.#delegate(builder.buffer, 0, builder.limit, builder.completeHeader(header));
    const image = header.context as Image;
    if (action === ControlledAction.ABORT) {
      builder.limit = limit;
    } else if (
      this.#overdrawn.get(image.identity) === image ||
      this.#ledger.heldBy(image.identity) > this.#ledger.each / 2
    ) {
      this.free(image);
    } else {
      builder.reset();
    }
    return action;
  }

  /** @cold */
  #add(image: Image): BufferBuilder {
    const builder = new BufferBuilder();
    this.#builders.set(image, builder);
    return builder;
  }

  /** @cold */
  #mayGrow(image: Image, length: number): boolean {
    const { identity } = image;
    const ledger = this.#ledger;
    const overdrawn = this.#overdrawn.get(identity);
    if (overdrawn === image || ledger.heldBy(identity) + length <= ledger.each) {
      return true;
    }
    if (overdrawn === undefined) {
      ledger.count();
      this.#overdrawn.set(identity, image);
    }
    return overdrawn === undefined;
  }

  /** No publication can send such a message. @cold */
  #refuse(image: Image): void {
    this.free(image);
    this.#ledger.count();
    const facts = `maxMessageLength=${computeMaxMessageLength(image.termBufferLength)} identity=${image.identity}`;
    image.reject(`a message is longer than its term length allows: ${facts}`).catch(this.#onError);
  }
}
