// SPDX-License-Identifier: Apache-2.0
/**
 * Subscriptions and publications as Node streams and web streams.
 *
 * Readable streams are pull-based, so a slow consumer back-pressures the publisher. A write completes when the log
 * accepts the chunk. A chunk that exceeds the maximum message length is sent as several messages.
 */

import { Readable, Writable } from 'node:stream';
import { ReadableStream, WritableStream } from 'node:stream/web';
import { AeronError } from '@aeron/core';
import {
  checkArgument,
  checkOptions,
  type Duration,
  type EventLoopYielder,
  Expect,
  ExpectObject,
  onAbort,
  toMilliseconds,
  WAIT_OPTIONS,
  withFields,
} from '@aeron/core/internal';
import { keepMessage } from '../publication/keep-message.ts';
import type { MarkablePublication } from '../publication/publication.ts';
import type { Message } from '../subscription/message.ts';
import type { MessageIterator, MessagesOptions } from '../subscription/message-iterator.ts';
import { MESSAGES_OPTIONS } from '../subscription/message-iterator.ts';
import type { Subscription } from '../subscription/subscription.ts';
import { Transfer } from './transfer.ts';
import { keepingWaitingChunks, takeChunk } from './waiting-chunks.ts';
import { WriterMarkers } from './writer-markers.ts';

/** Options of a readable stream. */
export interface ReadableOptions extends Omit<MessagesOptions, 'copy'> {
  /** Delivers {@link Message} objects. By default each chunk holds the bytes of one message. */
  readonly objectMode?: boolean;
  /** The bytes, or messages in object mode, to read ahead. Default 0, because a destroyed stream discards them. */
  readonly highWaterMark?: number;
  /** Closes the subscription when the stream ends or is destroyed. Default false. */
  readonly autoClose?: boolean;
}

const STREAM_OPTIONS = { highWaterMark: Expect.nonNegativeInteger, autoClose: Expect.boolean };

/**
 * Creates a Node stream of the messages of a subscription. The stream ends when the subscription closes. With
 * `endOnDisconnect`, it ends only when the publishers have finished. In byte mode, it fails with IMAGE_LOST unless
 * it has got the bytes of one writer, from their start to their end.
 * Lost messages, an abort signal and a client failure destroy the stream with their error.
 */
export function readable(subscription: Subscription, options: ReadableOptions = {}): Readable {
  const { objectMode, highWaterMark, next, close } = openChunks(subscription, options);
  return new Readable({
    objectMode,
    highWaterMark,
    read(): void {
      next().then(
        (chunk) => this.push(chunk ?? null),
        (error: unknown) => this.destroy(error as Error),
      );
    },
    destroy(error, callback): void {
      close().then(
        () => callback(error),
        (failure: unknown) => callback(error ?? (failure as Error)),
      );
    },
  });
}

/** Creates a web stream of the messages of a subscription. Like {@link readable}, but it buffers nothing by default. */
export function readableStream(
  subscription: Subscription,
  options: ReadableOptions & { readonly objectMode: true },
): ReadableStream<Message>;
export function readableStream(subscription: Subscription, options?: ReadableOptions): ReadableStream<Uint8Array>;
export function readableStream(
  subscription: Subscription,
  options: ReadableOptions = {},
): ReadableStream<Uint8Array> | ReadableStream<Message> {
  const { objectMode, highWaterMark, next, close } = openChunks(subscription, options);
  return new ReadableStream<Uint8Array | Message>(
    {
      async pull(controller): Promise<void> {
        const chunk = await next().catch(async (error) => {
          await close(); // an errored stream is not cancelled
          throw error;
        });
        if (chunk === undefined) {
          controller.close();
          await close();
        } else {
          controller.enqueue(chunk);
        }
      },
      cancel: close,
    },
    { highWaterMark, size: (chunk) => (objectMode ? 1 : (chunk as Uint8Array).byteLength) },
  ) as ReadableStream<Uint8Array>;
}

/** Checks the arguments of a readable stream, and starts to read the subscription. */
function openChunks(subscription: Subscription, options: ReadableOptions) {
  const { copy: _, ...messagesOptionKinds } = MESSAGES_OPTIONS;
  checkArgument('subscription', subscription, ExpectObject.subscription);
  checkOptions('options', options, { ...messagesOptionKinds, ...STREAM_OPTIONS, objectMode: Expect.boolean });
  const { objectMode = false, highWaterMark = 0, autoClose = false, ...messagesOptions } = options;
  const iterator = subscription.messages(messagesOptions);
  const transfer = options.endOnDisconnect && !objectMode ? new Transfer() : undefined;
  const close = async (): Promise<void> => {
    await iterator.return();
    if (autoClose) {
      subscription.close();
    }
  };
  return { objectMode, highWaterMark, next: () => nextChunk(iterator, subscription, options, transfer), close };
}

/** The next chunk. Empty messages are skipped in byte streams, which can't represent them. */
async function nextChunk(
  iterator: MessageIterator,
  subscription: Subscription,
  { objectMode, endOnDisconnect }: ReadableOptions,
  transfer: Transfer | undefined,
): Promise<Message | Buffer | undefined> {
  for (;;) {
    const result = await iterator.next();
    if (result.done) {
      const details = withFields`channel=${subscription.channel} streamId=${subscription.streamId}`;
      if (iterator.hasReachedEnd && iterator.writtenImage === undefined) {
        throw new AeronError(
          'IMAGE_LOST',
          withFields`publisher closed or crashed before it wrote anything: ${details}`,
        );
      }
      if (endOnDisconnect && subscription.isClosed && !iterator.hasReachedEnd) {
        throw new AeronError('CLOSED', withFields`subscription was closed before the end of the stream: ${details}`);
      }
      transfer?.checkEnd(iterator.writtenImage);
      return undefined;
    }
    if (objectMode) {
      return result.value;
    }
    if (result.value.data.length > 0) {
      transfer?.check(result.value.image);
      return result.value.data;
    }
  }
}

/** The members of a publication that `writable` and `writableStream` use. */
export interface WritablePublication {
  readonly channel: string;
  readonly streamId: number;
  /** Maximum message length in bytes. */
  readonly maxMessageLength: number;
  /** Publishes a message without waiting. @returns the position after the message, or a negative result. */
  offer(message: Uint8Array, offset: number, length: number): number;
  /** Publishes the message once flow control allows it. @throws any error, which then destroys the stream. */
  offerAsync(message: Uint8Array, options?: { signal?: AbortSignal; timeoutMs?: number }): Promise<number>;
  /**
   * Waits until the receivers have received all published messages. The writable stream does not finish until this
   * resolves.
   *
   * @throws the errors of `offerAsync`.
   */
  flush?(options?: { signal?: AbortSignal; timeoutMs?: number }): Promise<void>;
  /** @internal */
  readonly yielder?: EventLoopYielder;
  /** @internal */
  readonly markable?: MarkablePublication;
  /** Closes the publication. If `autoClose` is set, it is called when the writable stream ends. */
  close(): unknown;
}

/** Options of a writable stream. */
export interface WritableOptions {
  /** Maximum time that a write waits for a subscriber and for flow control. Default: no timeout. */
  readonly timeoutMs?: Duration;
  /** Destroys the stream with the signal's reason, even while a write is pending. */
  readonly signal?: AbortSignal;
  /** How many bytes the stream may buffer in addition to the chunk being written. Defaults to Node's default. */
  readonly highWaterMark?: number;
  /** Closes the publication when the stream has ended or was destroyed. Default false. */
  readonly autoClose?: boolean;
}

/** Creates a Node stream that publishes each non-empty chunk. Strings are sent in the encoding given to `write`. */
export function writable(publication: WritablePublication, options: WritableOptions = {}): Writable {
  const writer = new ChunkWriter(publication, options);
  const { highWaterMark, signal } = options;
  const handleAbort = (): void => {
    stream.destroy(signal?.reason);
  };
  const stream = new KeepingWritable({
    ...(highWaterMark === undefined ? {} : { highWaterMark }),
    write(chunk: Uint8Array, _encoding, callback): void {
      try {
        // Completing at once lets the next chunk pass without a copy.
        const pending = writer.write(chunk);
        if (pending !== undefined) {
          pending.then(() => callback(), callback);
          return;
        }
      } catch (error) {
        callback(error as Error);
        return;
      }
      callback();
    },
    final(callback): void {
      writer.end().then(() => callback(), callback);
    },
    destroy(error, callback): void {
      removeListener();
      writer.abort(error);
      callback(error);
    },
  });
  const removeListener = onAbort(signal, handleAbort);
  if (signal?.aborted) {
    handleAbort();
  }
  return stream;
}

/** Creates a web stream that publishes each chunk. See {@link writable}. */
export function writableStream(
  publication: WritablePublication,
  options: WritableOptions = {},
): WritableStream<Uint8Array> {
  const writer = new ChunkWriter(publication, options);
  const { highWaterMark, signal } = options;
  let removeListener: () => void;
  const stream = new WritableStream<Uint8Array>(
    {
      start(controller): void {
        const handleAbort = (): void => {
          writer.abort(signal?.reason);
          controller.error(signal?.reason);
        };
        if (signal?.aborted) {
          handleAbort();
        }
        removeListener = onAbort(signal, handleAbort);
        // The controller's signal fires as soon as the stream is aborted. The `abort` callback below runs only after
        // the current write finishes.
        const controllerSignal = (controller as unknown as { readonly signal: AbortSignal }).signal;
        onAbort(controllerSignal, () => {
          removeListener();
          writer.abort(controllerSignal.reason);
        });
      },
      async write(chunk): Promise<void> {
        try {
          await writer.write(takeChunk(chunk));
        } catch (error) {
          removeListener();
          throw error;
        }
      },
      close: () => writer.end().finally(removeListener),
      abort: (reason) => writer.abort(reason),
    },
    highWaterMark === undefined ? { highWaterMark: 1 } : { highWaterMark, size: (chunk) => chunk.byteLength },
  );
  return keepingWaitingChunks(stream);
}

/** Node queues a chunk by reference while an earlier write is pending. This stream queues a copy. */
class KeepingWritable extends Writable {
  override write(chunk: unknown, encoding?: unknown, callback?: unknown): boolean {
    return super.write(this.#keepIfWaiting(chunk), encoding as BufferEncoding, callback as () => void);
  }

  override end(chunk?: unknown, encoding?: unknown, callback?: unknown): this {
    return super.end(this.#keepIfWaiting(chunk), encoding as BufferEncoding, callback as () => void);
  }

  #keepIfWaiting(chunk: unknown): unknown {
    return (this.writableLength > 0 || this.writableCorked > 0) && ArrayBuffer.isView(chunk)
      ? keepMessage(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.byteLength))
      : chunk;
  }
}

class ChunkWriter {
  readonly #publication: WritablePublication;
  readonly #shouldClosePublication: boolean;
  readonly #markers: WriterMarkers | undefined;
  readonly #abortController = new AbortController();
  readonly #waitOptions: { signal: AbortSignal; timeoutMs?: number };

  constructor(publication: WritablePublication, options: WritableOptions) {
    checkArgument('publication', publication, Expect.object('a publication', 'offer', 'offerAsync'));
    checkOptions('options', options, { ...WAIT_OPTIONS, ...STREAM_OPTIONS });
    const { autoClose = false } = options;
    const timeoutMs = toMilliseconds('timeoutMs', options.timeoutMs);
    this.#publication = publication;
    this.#shouldClosePublication = autoClose;
    this.#waitOptions = { signal: this.#abortController.signal, ...(timeoutMs === undefined ? {} : { timeoutMs }) };
    this.#markers = publication.markable && new WriterMarkers(publication.markable);
  }

  /** @returns a promise, unless the log has accepted all of `chunk` and the next one may follow at once. */
  write(chunk: Uint8Array, isKept = false): Promise<void> | undefined {
    const { maxMessageLength } = this.#publication;
    for (let offset = 0; offset < chunk.length; offset += maxMessageLength) {
      this.#abortController.signal.throwIfAborted();
      const length = Math.min(maxMessageLength, chunk.length - offset);
      const marked = this.#markers?.beforeMessage(length, this.#waitOptions);
      // Try a plain offer first, which usually succeeds and allocates nothing.
      if (marked !== undefined || this.#publication.offer(chunk, offset, length) < 0) {
        const rest = chunk.subarray(offset);
        return this.#writeLater(isKept ? rest : (keepMessage(rest) as Uint8Array), length, marked);
      }
    }
    // An empty chunk must not leave a write pending, which `writableLength` would not show.
    return chunk.length > 0 || isKept ? this.#publication.yielder?.yieldIfDue() : undefined;
  }

  async #writeLater(rest: Uint8Array, length: number, marked: Promise<unknown> | undefined): Promise<void> {
    await marked;
    await this.#publication.offerAsync(rest.subarray(0, length), this.#waitOptions);
    await this.write(rest.subarray(length), true);
  }

  async end(): Promise<void> {
    try {
      await this.#markers?.finish(this.#waitOptions);
      await this.#publication.flush?.(this.#waitOptions);
    } finally {
      this.close();
    }
  }

  close(): void {
    if (this.#shouldClosePublication) {
      this.#publication.close();
    }
  }

  /** Cancels the pending write and rejects all later ones. */
  abort(reason: unknown): void {
    const { channel, streamId } = this.#publication;
    this.#markers?.abort();
    this.#abortController.abort(
      reason ?? new AeronError('CLOSED', withFields`stream was closed: channel=${channel} streamId=${streamId}`),
    );
    this.close();
  }
}
