// SPDX-License-Identifier: Apache-2.0
/**
 * Assemblers of fragmented messages. Subscriptions and single images each have two: one for `poll`, and one for
 * `controlledPoll`.
 *
 * @hot
 */

import { DATA_HEADER_BEGIN_FLAG, UNFRAGMENTED } from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core';
import { checkArgument, checkSynchronous, Expect } from '@aeron/core/internal';
import { beginMessage, continueMessage } from './assembly.ts';
import { BufferBuilder, MAX_CAPACITY } from './buffer-builder.ts';
import { ControlledAction, type ControlledFragmentHandler, type FragmentHandler } from './handlers.ts';
import type { Header } from './header.ts';
import { SessionBuilders } from './session-builders.ts';

/**
 * Assembles fragmented messages. Pass `onFragment` to `poll`; the delegate then receives the reassembled messages.
 *
 * @source aeron-client/FragmentAssembler
 */
export class FragmentAssembler {
  /** The handler that receives the reassembled messages. */
  readonly delegate: FragmentHandler;
  /** Pass this function to `poll`. It is bound to the assembler. */
  readonly onFragment: FragmentHandler;
  readonly #builders: SessionBuilders;

  /**
   * @param delegate receives the reassembled messages.
   * @param initialBufferLength initial size of the buffer for each session, in bytes. It grows as needed.
   */
  constructor(delegate: FragmentHandler, initialBufferLength = 0) {
    checkAssemblerArguments(delegate, initialBufferLength);
    this.delegate = delegate;
    this.#builders = new SessionBuilders(initialBufferLength);
    this.onFragment = (buffer, offset, length, header) => this.#onFragment(buffer, offset, length, header);
  }

  /** Frees the buffer of a session that has ended. @returns false if it had none. */
  freeSessionBuffer(sessionId: number): boolean {
    checkArgument('sessionId', sessionId, Expect.int32);
    return this.#builders.remove(sessionId);
  }

  /** Frees the buffers of all sessions and drops their incomplete messages. */
  clear(): void {
    this.#builders.clear();
  }

  #onFragment(buffer: AtomicBuffer, offset: number, length: number, header: Header): void {
    const flags = header.flags;
    if ((flags & UNFRAGMENTED) === UNFRAGMENTED) {
      this.delegate(buffer, offset, length, header);
      return;
    }
    if ((flags & DATA_HEADER_BEGIN_FLAG) !== 0) {
      beginMessage(this.#builders.findOrCreate(header), buffer, offset, length, header);
      return;
    }
    const builder = this.#builders.find(header.sessionId);
    if (builder !== undefined && continueMessage(builder, buffer, offset, length, header)) {
      this.delegate(builder.buffer, 0, builder.limit, builder.completeHeader(header));
      builder.reset();
    }
  }
}

/** Like {@link FragmentAssembler}, for `controlledPoll`. @source aeron-client/ControlledFragmentAssembler */
export class ControlledFragmentAssembler {
  /** The handler that receives the reassembled messages. */
  readonly delegate: ControlledFragmentHandler;
  /** Pass this function to `controlledPoll`. It is bound to the assembler. */
  readonly onFragment: ControlledFragmentHandler;
  readonly #builders: SessionBuilders;

  /**
   * @param delegate receives the reassembled messages.
   * @param initialBufferLength initial size of the buffer for each session, in bytes. It grows as needed.
   */
  constructor(delegate: ControlledFragmentHandler, initialBufferLength = 0) {
    checkAssemblerArguments(delegate, initialBufferLength);
    this.delegate = delegate;
    this.#builders = new SessionBuilders(initialBufferLength);
    this.onFragment = (buffer, offset, length, header) => this.#onFragment(buffer, offset, length, header);
  }

  /** Frees the buffer of a session that has ended. @returns false if it had none. */
  freeSessionBuffer(sessionId: number): boolean {
    checkArgument('sessionId', sessionId, Expect.int32);
    return this.#builders.remove(sessionId);
  }

  /** Frees the buffers of all sessions and drops their incomplete messages. */
  clear(): void {
    this.#builders.clear();
  }

  #onFragment(buffer: AtomicBuffer, offset: number, length: number, header: Header): ControlledAction {
    const flags = header.flags;
    if ((flags & UNFRAGMENTED) === UNFRAGMENTED) {
      return this.delegate(buffer, offset, length, header);
    }
    if ((flags & DATA_HEADER_BEGIN_FLAG) !== 0) {
      beginMessage(this.#builders.findOrCreate(header), buffer, offset, length, header);
      return ControlledAction.CONTINUE;
    }
    const builder = this.#builders.find(header.sessionId);
    if (builder === undefined) {
      return ControlledAction.CONTINUE;
    }
    const limit = builder.limit;
    if (!continueMessage(builder, buffer, offset, length, header)) {
      return ControlledAction.CONTINUE;
    }
    const action = this.delegate(builder.buffer, 0, builder.limit, builder.completeHeader(header));
    if (action === ControlledAction.ABORT) {
      builder.limit = limit;
    } else {
      builder.reset();
    }
    return action;
  }
}

/** Like {@link FragmentAssembler}, for the fragments of one image. @source aeron-client/ImageFragmentAssembler */
export class ImageFragmentAssembler {
  /** The handler that receives the reassembled messages. */
  readonly delegate: FragmentHandler;
  /** Pass this function to `Image.poll`. It is bound to the assembler. */
  readonly onFragment: FragmentHandler;
  readonly #builder: BufferBuilder;

  /**
   * @param delegate receives the reassembled messages.
   * @param initialBufferLength initial size of the buffer in bytes. It grows as needed.
   */
  constructor(delegate: FragmentHandler, initialBufferLength = 0) {
    checkAssemblerArguments(delegate, initialBufferLength);
    this.delegate = delegate;
    this.#builder = new BufferBuilder(initialBufferLength);
    this.onFragment = (buffer, offset, length, header) => this.#onFragment(buffer, offset, length, header);
  }

  /** Drops an incomplete message and frees its memory. */
  clear(): void {
    this.#builder.reset();
    this.#builder.compact();
  }

  #onFragment(buffer: AtomicBuffer, offset: number, length: number, header: Header): void {
    const flags = header.flags;
    if ((flags & UNFRAGMENTED) === UNFRAGMENTED) {
      this.delegate(buffer, offset, length, header);
      return;
    }
    if ((flags & DATA_HEADER_BEGIN_FLAG) !== 0) {
      beginMessage(this.#builder, buffer, offset, length, header);
      return;
    }
    const builder = this.#builder;
    if (continueMessage(builder, buffer, offset, length, header)) {
      this.delegate(builder.buffer, 0, builder.limit, builder.completeHeader(header));
      builder.reset();
    }
  }
}

/**
 * Like {@link ControlledFragmentAssembler}, for the fragments of one image.
 *
 * @source aeron-client/ImageControlledFragmentAssembler
 */
export class ImageControlledFragmentAssembler {
  /** The handler that receives the reassembled messages. */
  readonly delegate: ControlledFragmentHandler;
  /** Pass this function to `Image.controlledPoll`. It is bound to the assembler. */
  readonly onFragment: ControlledFragmentHandler;
  readonly #builder: BufferBuilder;

  /**
   * @param delegate receives the reassembled messages.
   * @param initialBufferLength initial size of the buffer in bytes. It grows as needed.
   */
  constructor(delegate: ControlledFragmentHandler, initialBufferLength = 0) {
    checkAssemblerArguments(delegate, initialBufferLength);
    this.delegate = delegate;
    this.#builder = new BufferBuilder(initialBufferLength);
    this.onFragment = (buffer, offset, length, header) => this.#onFragment(buffer, offset, length, header);
  }

  /** Drops an incomplete message and frees its memory. */
  clear(): void {
    this.#builder.reset();
    this.#builder.compact();
  }

  #onFragment(buffer: AtomicBuffer, offset: number, length: number, header: Header): ControlledAction {
    const flags = header.flags;
    if ((flags & UNFRAGMENTED) === UNFRAGMENTED) {
      return this.delegate(buffer, offset, length, header);
    }
    if ((flags & DATA_HEADER_BEGIN_FLAG) !== 0) {
      beginMessage(this.#builder, buffer, offset, length, header);
      return ControlledAction.CONTINUE;
    }
    const builder = this.#builder;
    const limit = builder.limit;
    if (!continueMessage(builder, buffer, offset, length, header)) {
      return ControlledAction.CONTINUE;
    }
    const action = this.delegate(builder.buffer, 0, builder.limit, builder.completeHeader(header));
    if (action === ControlledAction.ABORT) {
      builder.limit = limit;
    } else {
      builder.reset();
    }
    return action;
  }
}

/** @cold */
function checkAssemblerArguments(delegate: unknown, initialBufferLength: number): void {
  checkArgument('delegate', delegate, Expect.function);
  checkSynchronous('delegate', delegate);
  checkArgument('initialBufferLength', initialBufferLength, Expect.integer(0, MAX_CAPACITY));
}
