// SPDX-License-Identifier: Apache-2.0
/**
 * `for await` over a subscription. The iterator is pull-based: it reads a message when the loop asks for it. Other
 * messages stay unread in the log, so flow control limits the publisher and memory stays bounded.
 *
 * While messages are available, the iterator delivers them for about a millisecond, and then lets the event loop run
 * other work.
 */
import { AeronError } from '@aeron/core';
import {
  checkOptions,
  Expect,
  ExpectObject,
  type IdleStrategy,
  type OptionKinds,
  onAbort,
  Queue,
  withFields,
} from '@aeron/core/internal';
import type { ResourceConductor } from '../waiting/resource-conductor.ts';
import { Waiter } from '../waiting/waiter.ts';
import type { Image } from './image.ts';
import type { Message } from './message.ts';
import type { IteratedSubscription, MessageReader, ReadMode } from './message-reader.ts';

const DEFAULT_FRAGMENT_LIMIT = 64;

/** Options of an iteration. */
export interface MessagesOptions {
  /** Default true: you may keep each message. If false, a message is valid only until the next one is requested. */
  readonly copy?: boolean;
  /** Assembles fragmented messages. If false, each fragment is yielded separately. Default true. */
  readonly assemble?: boolean;
  /** Maximum number of fragments to read from one image before moving to the next. Default 64. */
  readonly fragmentLimit?: number;
  /** Ends the iteration, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /**
   * Ends the iteration when all publishers have ended their streams and everything was read. The iteration rejects with
   * IMAGE_LOST if a publisher dies, disconnects, revokes its stream, or leaves a writable stream unfinished.
   * By default the iteration waits for new publishers and ends when the subscription or the client closes.
   */
  readonly endOnDisconnect?: boolean;
  /**
   * How to wait for messages. By default the iterator sleeps until it is woken. If a Java or C process takes part in
   * the stream, the iterator polls instead.
   */
  readonly idleStrategy?: IdleStrategy;
}

export const MESSAGES_OPTIONS: OptionKinds<MessagesOptions> = {
  copy: Expect.boolean,
  assemble: Expect.boolean,
  fragmentLimit: Expect.limit(1),
  signal: Expect.signal,
  endOnDisconnect: Expect.boolean,
  idleStrategy: ExpectObject.idleStrategy,
};

interface Request {
  readonly resolve: (result: IteratorResult<Message, undefined>) => void;
  readonly reject: (reason: unknown) => void;
}

const DONE: IteratorResult<Message, undefined> = { done: true, value: undefined };

/**
 * The iteration that has reported the end of an image. The image stays for a while, and must not end a later iteration,
 * which waits for the next publisher.
 */
const endReporters = new WeakMap<Image, MessageIterator>();

/** The iterator that `Subscription.messages` returns. A subscription can have only one active iteration. */
export class MessageIterator implements AsyncIterableIterator<Message, undefined> {
  readonly #subscription: IteratedSubscription;
  readonly #conductor: ResourceConductor;
  readonly #reader: MessageReader;
  readonly #readMode: ReadMode;
  readonly #waiter: Waiter;
  readonly #signal: AbortSignal | undefined;
  readonly #shouldEndOnDisconnect: boolean;
  readonly #onScheduled = (): void => this.#resolvePendingCalls();
  /** Pending calls of `next`, in order. Usually none or one. */
  readonly #pendingNextCalls = new Queue<Request>();
  #removeAbortListener: () => void = () => undefined;
  #hasStarted = false;
  #isDone = false;
  /** For `endOnDisconnect`: whether an image was removed during the iteration, and the first that was incomplete. */
  #wasImageRemoved = false;
  #lostImage: Image | undefined;
  #hasReachedEnd = false;
  #writtenRemovedImage: Image | undefined;
  #failure: { readonly reason: unknown } | undefined;

  /** @internal */
  constructor(
    subscription: IteratedSubscription,
    conductor: ResourceConductor,
    reader: MessageReader,
    options: MessagesOptions = {},
  ) {
    checkOptions('options', options, MESSAGES_OPTIONS);
    const fragmentLimit = options.fragmentLimit ?? DEFAULT_FRAGMENT_LIMIT;
    this.#subscription = subscription;
    this.#conductor = conductor;
    this.#reader = reader;
    this.#readMode = { copy: options.copy ?? true, assemble: options.assemble ?? true, fragmentLimit };
    this.#waiter = new Waiter(subscription.wakeSource, { idleStrategy: options.idleStrategy });
    this.#signal = options.signal;
    this.#shouldEndOnDisconnect = options.endOnDisconnect ?? false;
  }

  /** Number of bytes that are available in the log and were not yielded yet. */
  get lag(): number {
    return this.#subscription.lag;
  }

  /** Whether the iteration has ended because all publishers ended their streams. @internal */
  get hasReachedEnd(): boolean {
    return this.#hasReachedEnd;
  }

  /** @internal An image to which a frame was written. Even an empty writable stream writes its markers. */
  get writtenImage(): Image | undefined {
    return this.#writtenRemovedImage ?? this.#ownImages.find(isWritten);
  }

  /**
   * Waits for the next message. Several calls may be pending; they are resolved in order.
   *
   * @returns the message, or `done` at the end of the iteration.
   * @throws AeronError STREAM_GAP if messages were lost; the signal's reason; the error of a failed read.
   */
  next(): Promise<IteratorResult<Message, undefined>> {
    if (!this.#hasStarted || this.#isDone) {
      return this.#nextAtStartOrEnd();
    }
    const message = this.#readSync();
    if (message !== undefined) {
      return Promise.resolve({ value: message, done: false });
    }
    return this.#enqueueNext();
  }

  /** Ends the iteration. The last yielded message counts as read; the following ones stay unread. It never rejects. */
  async return(): Promise<IteratorResult<Message, undefined>> {
    this.#failure = undefined;
    this.#finishAndSettlePending();
    return DONE;
  }

  /** Ends the iteration as `return` does. @throws the given error. */
  async throw(error: unknown): Promise<IteratorResult<Message, undefined>> {
    this.#finishAndSettlePending();
    throw error;
  }

  /** Returns this iterator, so that `for await` can use it. */
  [Symbol.asyncIterator](): this {
    return this;
  }

  /** Same as `return`, for `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#finishAndSettlePending();
  }

  /**
   * Handles the first `next` call, and calls after the iteration has ended. These calls periodically yield to the event
   * loop, so that many short iterations cannot block it.
   */
  #nextAtStartOrEnd(): Promise<IteratorResult<Message, undefined>> {
    if (!this.#hasStarted) {
      this.#start();
    }
    return this.#conductor.waitSchedule.yielder.settleFairly(this.#enqueueNext());
  }

  #start(): void {
    this.#hasStarted = true;
    try {
      this.#signal?.throwIfAborted();
      this.#reader.acquire(this);
      this.#reader.onImageRemoved = this.#shouldEndOnDisconnect ? this.#onImageRemoved.bind(this) : undefined;
      this.#removeAbortListener = onAbort(this.#signal, () => this.#fail(this.#signal?.reason));
    } catch (error) {
      this.#fail(error);
    }
  }

  /** Queues a `next` call. It is a separate method, because a closure in `next` would make every call allocate. */
  #enqueueNext(): Promise<IteratorResult<Message, undefined>> {
    return new Promise((resolve, reject) => {
      this.#pendingNextCalls.push({ resolve, reject });
      if (!this.#waiter.isScheduled) {
        this.#resolvePendingCalls();
      }
    });
  }

  /** The fast path: a message is available and no other call of `next` is pending. */
  #readSync(): Message | undefined {
    const { isTimeSliceExpired, isScheduled } = this.#waiter;
    if (
      isTimeSliceExpired ||
      isScheduled ||
      this.#isDone ||
      this.#pendingNextCalls.length > 0 ||
      this.#isSourceClosed()
    ) {
      return undefined;
    }
    try {
      const message = this.#reader.read(this.#readMode);
      if (message !== undefined) {
        this.#waiter.recordWork(this.#reader.fragmentsRead);
      }
      return message;
    } catch (error) {
      this.#fail(error);
      return undefined;
    }
  }

  /** Resolves pending `next()` calls while messages are available and the time slice has not expired. */
  #resolvePendingCalls(): void {
    try {
      while (this.#pendingNextCalls.length > 0) {
        if (this.#isDone || this.#isSourceClosed()) {
          const reason = this.#isDone ? undefined : this.#conductor.closeReason;
          this.#failure ??= reason && { reason };
          this.#finishAndSettlePending();
        } else if (!this.#tryResolveFirst()) {
          return;
        }
      }
    } catch (error) {
      this.#fail(error);
    }
  }

  /** Tries to resolve the oldest pending `next()` call. @returns whether to continue in this event loop iteration. */
  #tryResolveFirst(): boolean {
    if (this.#waiter.isTimeSliceExpired) {
      this.#waiter.yieldToEventLoop(this.#onScheduled);
      return false;
    }
    const message = this.#reader.read(this.#readMode);
    const { fragmentsRead } = this.#reader;
    if (fragmentsRead > 0) {
      this.#waiter.recordWork(fragmentsRead);
      if (message !== undefined) {
        this.#pendingNextCalls.shift()?.resolve({ value: message, done: false });
      }
      return true;
    }
    if (this.#haveAllPublishersEnded()) {
      this.#hasReachedEnd = true;
      this.#finishAndSettlePending();
      return false;
    }
    return this.#waiter.onIdle(this.#onScheduled);
  }

  #isSourceClosed(): boolean {
    return this.#subscription.isClosed || this.#conductor.isClosed;
  }

  get #ownImages(): Image[] {
    return this.#subscription.images.filter((image) => this.#isOwn(image));
  }

  #isOwn(image: Image): boolean {
    return (endReporters.get(image) ?? this) === this;
  }

  #onImageRemoved(image: Image, deliveredPosition: number): void {
    if (!this.#isOwn(image)) {
      return;
    }
    this.#wasImageRemoved = true;
    this.#writtenRemovedImage ??= isWritten(image) ? image : undefined;
    if (deliveredPosition < image.endOfStreamPosition || isCutShort(image)) {
      this.#lostImage ??= image;
    }
  }

  /** Whether all publishers ended their streams. @throws AeronError IMAGE_LOST if one disconnected without doing so. */
  #haveAllPublishersEnded(): boolean {
    if (!this.#shouldEndOnDisconnect) {
      return false;
    }
    const images = this.#ownImages;
    const lostImage = this.#lostImage ?? images.find((image) => image.isEndOfStream && isCutShort(image));
    if (lostImage !== undefined) {
      endReporters.set(lostImage, this);
      const details = withFields`sessionId=${lostImage.sessionId} position=${lostImage.position} source=${lostImage.sourceIdentity}`;
      throw new AeronError(
        'IMAGE_LOST',
        withFields`publisher lost before the end of its stream, so its last messages may be missing: ${details}`,
      );
    }
    const haveEnded = (this.#wasImageRemoved || images.length > 0) && images.every((image) => image.isEndOfStream);
    for (const image of haveEnded ? images : []) {
      endReporters.set(image, this);
    }
    return haveEnded;
  }

  #finishAndSettlePending(): void {
    this.#releaseResources();
    const failure = this.#failure;
    this.#failure = undefined;
    for (const { resolve, reject } of this.#pendingNextCalls.take()) {
      if (failure === undefined) {
        resolve(DONE);
      } else {
        reject(failure.reason);
      }
    }
  }

  /** Rejects the pending `next()` calls. If none is pending, the following call rejects. */
  #fail(reason: unknown): void {
    this.#failure = { reason };
    if (this.#pendingNextCalls.length > 0) {
      this.#finishAndSettlePending();
    } else {
      this.#releaseResources();
    }
  }

  #releaseResources(): void {
    this.#isDone = true;
    this.#waiter.cancel();
    this.#removeAbortListener();
    this.#reader.releaseReader(this);
  }
}

/** Whether the publisher meant to send more than its stream contains. */
function isCutShort(image: Image): boolean {
  return image.isPublicationRevoked || image.hasOpenWriter || (image.hasLostPublisher && !image.hasFinishedWriter);
}

// The default batch size of `batches()`, which amortises the cost of awaiting over many small messages.

const DEFAULT_MAX_MESSAGES = 256;

/** Options of an iteration over batches. */
export interface BatchesOptions {
  /** Maximum number of messages in a batch. Default 256. */
  readonly maxMessages?: number;
  /** Ends the iteration, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal;
}

export const BATCHES_OPTIONS: OptionKinds<BatchesOptions> = { maxMessages: Expect.limit(1), signal: Expect.signal };

/** @internal For `Subscription.batches`. */
export async function* messageBatches(
  subscription: IteratedSubscription,
  conductor: ResourceConductor,
  reader: MessageReader,
  { maxMessages = DEFAULT_MAX_MESSAGES, signal }: BatchesOptions,
): AsyncGenerator<Message[], undefined> {
  const owner = {};
  const waiter = new Waiter(subscription.wakeSource);
  reader.acquire(owner);
  const removeListener = onAbort(signal, () => waiter.wake());
  try {
    await conductor.waitSchedule.yielder.yieldIfDue();
    while (!subscription.isClosed && !conductor.isClosed) {
      signal?.throwIfAborted();
      const batch = reader.readBatch(maxMessages);
      const { fragmentsRead } = reader;
      if (batch.length > 0) {
        yield batch;
      }
      await waiter.untilNextPoll(fragmentsRead);
    }
    if (conductor.closeReason !== undefined) {
      throw conductor.closeReason;
    }
  } finally {
    waiter.cancel();
    removeListener();
    reader.releaseReader(owner);
  }
}

function isWritten({ position, joinPosition }: Image): boolean {
  return position > joinPosition;
}
