// SPDX-License-Identifier: Apache-2.0
/**
 * A subscription to a stream. Polls read its images round-robin. The list of images is replaced, never modified, so a
 * running poll keeps its list.
 *
 * Only the thread that connected the client may use a subscription.
 *
 * @hot
 */

import { ChannelUri, connectionAdvice, NO_CHANNEL_STATUS_ID, uriFlag } from '@aeron/codecs/internal';
import { AeronError } from '@aeron/core';
import { checkArgument, checkOptions, Expect, WAIT_OPTIONS, withFields } from '@aeron/core/internal';
import { checkPollArguments } from '../waiting/arguments.ts';
import { closedError } from '../waiting/client-guard.ts';
import type { DestinationChange, ImageConductor, WaitOptions } from '../waiting/resource-conductor.ts';
import { WakeSource } from '../waiting/wait-schedule.ts';
import { type EventWaitOptions, waitFor } from '../waiting/waiter.ts';
import type { BlockHandler, ControlledFragmentHandler, FragmentHandler, RawBlockHandler } from './handlers.ts';
import type { Image } from './image.ts';
import { throwNotPollable } from './image-state.ts';
import type { Message } from './message.ts';
import {
  BATCHES_OPTIONS,
  type BatchesOptions,
  MessageIterator,
  type MessagesOptions,
  messageBatches,
} from './message-iterator.ts';
import { MessageReader } from './message-reader.ts';
import { Polling, type PollingOptions } from './polling.ts';
import { StreamGaps } from './stream-gaps.ts';

/** Called when a subscription has a new image. Client calls inside the handler fail with REENTRANT_CALL. */
export type AvailableImageHandler = (image: Image) => void;

/** Called when an image was closed. Its properties still return their last values. */
export type UnavailableImageHandler = (image: Image) => void;

/** The client operations that a subscription uses. */
export interface SubscriptionConductor extends ImageConductor {
  /**
   * Closes a subscription: calls `closeLocally`, calls the unavailable-image handler for each image, and sends
   * REMOVE_SUBSCRIPTION without waiting for the response. A no-op when it is already closed.
   *
   * @throws AeronError REENTRANT_CALL inside an image, counter or close callback.
   */
  releaseSubscription(subscription: Subscription): void;
}

/** The parameters of a new subscription. */
export interface SubscriptionParameters {
  readonly conductor: SubscriptionConductor;
  readonly channel: string;
  readonly streamId: number;
  readonly registrationId: number;
  readonly availableImageHandler: AvailableImageHandler | undefined;
  readonly unavailableImageHandler: UnavailableImageHandler | undefined;
}

const NO_IMAGES: readonly Image[] = [];
const CHANNEL_STATUS_ACTIVE = 1;
const WILDCARD_PORT = ':0';
const NO_IMAGE_ADVICE =
  'no publisher is connected. Check that a publication uses the same channel and stream id, that its driver is running, and that no firewall blocks the traffic';

/**
 * Receives the messages of a stream from all its publishers. Each publisher is an {@link Image}.
 *
 * @source aeron-client/Subscription
 */
export class Subscription {
  readonly channel: string;
  readonly streamId: number;
  /** The id that identifies this subscription to the driver. */
  readonly registrationId: number;
  readonly availableImageHandler: AvailableImageHandler | undefined;
  readonly unavailableImageHandler: UnavailableImageHandler | undefined;
  /** @internal Notified when there may be something new to read. */
  readonly wakeSource: WakeSource;

  /** @internal */
  readonly isLatest: boolean;
  /** With `latest=true`: a loop gets every message that the driver still has. @internal */
  skipsOnlyIfOverrun = false;
  readonly #conductor: SubscriptionConductor;
  #images: readonly Image[] = NO_IMAGES;
  /** A poll starts after the first image that had fragments in the last one, so idle images give nobody more turns. */
  #roundRobinIndex = 0;
  #isClosed = false;
  #channelStatusId = NO_CHANNEL_STATUS_ID;
  readonly #gaps = new StreamGaps();
  #lazyReader: MessageReader | undefined;
  #resolvedEndpoint: string | undefined;
  #resolvedChannel: string | undefined;

  /** @internal */
  constructor(parameters: SubscriptionParameters) {
    this.#conductor = parameters.conductor;
    this.wakeSource = new WakeSource(parameters.conductor.waitSchedule);
    this.channel = parameters.channel;
    this.isLatest = this.channel.includes('latest') && uriFlag(ChannelUri.parse(this.channel), 'latest', false);
    this.streamId = parameters.streamId;
    this.registrationId = parameters.registrationId;
    this.availableImageHandler = parameters.availableImageHandler;
    this.unavailableImageHandler = parameters.unavailableImageHandler;
  }

  /** Whether the subscription was closed, by the application or together with the client. Polls then return 0. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Whether at least one publisher is connected. @cold */
  get isConnected(): boolean {
    return this.#images.some((image) => !image.isClosed);
  }

  /** Whether the subscription has no images. */
  get hasNoImages(): boolean {
    return this.#images.length === 0;
  }

  /** Number of images, that is, of publishers. */
  get imageCount(): number {
    return this.#images.length;
  }

  /** The current images. The returned list never changes. */
  get images(): readonly Image[] {
    return this.#images;
  }

  /** The image of a publication, by its session id. @cold */
  imageBySessionId(sessionId: number): Image | undefined {
    checkArgument('sessionId', sessionId, Expect.int32);
    return this.#images.find((image) => image.sessionId === sessionId);
  }

  /** Returns the image at an index. @throws AeronError INVALID_ARGUMENT if there is none. @cold */
  imageAtIndex(index: number): Image {
    checkArgument('index', index, Expect.nonNegativeInteger);
    const image = this.#images[index];
    if (image === undefined) {
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`no image at this index: index=${index} imageCount=${this.imageCount}`,
      );
    }
    return image;
  }

  /** Calls `consumer` for each current image, in the order in which they arrived. @cold */
  forEachImage(consumer: (image: Image) => void): void {
    checkArgument('consumer', consumer, Expect.function);
    for (const image of this.#images) {
      consumer(image);
    }
  }

  /**
   * Passes up to `fragmentLimit` new fragments to `handler`. The images that have fragments take turns to be first.
   *
   * @returns the number of fragments; 0 when there are none or the subscription is closed.
   */
  poll(handler: FragmentHandler, fragmentLimit: number): number {
    checkPollArguments(handler, 'fragmentLimit', fragmentLimit);
    const images = this.#images;
    const length = images.length;
    const startIndex = this.#roundRobinIndex < length ? this.#roundRobinIndex : 0;
    let fragmentsRead = 0;
    // Use one loop that wraps around, not two, so that V8 has to inline `Image.poll` only once. Its inlining budget is
    // limited.
    for (let i = startIndex; i < startIndex + length && fragmentsRead < fragmentLimit; i++) {
      const index = i < length ? i : i - length;
      this.#roundRobinIndex = fragmentsRead === 0 ? index + 1 : this.#roundRobinIndex;
      fragmentsRead += (images[index] as Image).poll(handler, fragmentLimit - fragmentsRead);
    }
    return fragmentsRead;
  }

  /** Like `poll`, but with a handler that controls the poll. BREAK and ABORT only end the poll of the current image. */
  controlledPoll(handler: ControlledFragmentHandler, fragmentLimit: number): number {
    checkPollArguments(handler, 'fragmentLimit', fragmentLimit);
    const images = this.#images;
    const length = images.length;
    const startIndex = this.#roundRobinIndex < length ? this.#roundRobinIndex : 0;
    let fragmentsRead = 0;
    for (let i = startIndex; i < startIndex + length && fragmentsRead < fragmentLimit; i++) {
      const index = i < length ? i : i - length;
      this.#roundRobinIndex = fragmentsRead === 0 ? index + 1 : this.#roundRobinIndex;
      fragmentsRead += (images[index] as Image).controlledPoll(handler, fragmentLimit - fragmentsRead);
    }
    return fragmentsRead;
  }

  /** Reads one block of each image: see `Image.blockPoll`. @returns the number of bytes read. */
  blockPoll(handler: BlockHandler, blockLengthLimit: number): number {
    checkPollArguments(handler, 'blockLengthLimit', blockLengthLimit);
    const images = this.#images;
    let bytesConsumed = 0;
    for (let i = 0; i < images.length; i++) {
      bytesConsumed += (images[i] as Image).blockPoll(handler, blockLengthLimit);
    }
    return bytesConsumed;
  }

  /** Reads one block of each image: see `Image.rawPoll`. @returns the number of bytes read. */
  rawPoll(handler: RawBlockHandler, blockLengthLimit: number): number {
    checkPollArguments(handler, 'blockLengthLimit', blockLengthLimit);
    const images = this.#images;
    let bytesConsumed = 0;
    for (let i = 0; i < images.length; i++) {
      bytesConsumed += (images[i] as Image).rawPoll(handler, blockLengthLimit);
    }
    return bytesConsumed;
  }

  /**
   * Iterates the messages of all images with `for await`. The iteration ends when the application closes the
   * subscription or the client. If the client fails, for example because its driver is lost, the iteration rejects with
   * that error. Messages that were not yielded stay unread, and the next iteration or poll continues with them. Only
   * one iteration can be active.
   *
   * You may keep the messages. If messages were lost, the iteration rejects with STREAM_GAP, unless the channel has
   * `tether=false` or `reliable=false`. The next iteration continues after the gap.
   *
   * @param options see {@link MessagesOptions}.
   * @example
   * ```ts
   * for await (const message of subscription.messages({ signal })) {
   *   console.log(message.text());
   * }
   * ```
   * @cold
   */
  messages(options?: MessagesOptions): MessageIterator {
    return new MessageIterator(this, this.#conductor, this.#reader, options);
  }

  /**
   * Like `messages`, but yields the available messages in arrays of at most `maxMessages`. With many small messages,
   * this is faster than `messages`.
   *
   * @throws AeronError STREAM_GAP; the signal's reason; or the client's fatal error, such as DriverTimeoutError.
   * @example
   * ```ts
   * for await (const batch of subscription.batches()) {
   *   for (const message of batch) {
   *     console.log(message.text());
   *   }
   * }
   * ```
   * @cold
   */
  batches(options: BatchesOptions = {}): AsyncGenerator<Message[], undefined> {
    checkOptions('options', options, BATCHES_OPTIONS);
    return messageBatches(this, this.#conductor, this.#reader, options);
  }

  /** Same as `messages()`, for `for await (const message of subscription)`. */
  [Symbol.asyncIterator](): AsyncIterator<Message, undefined> {
    return this.messages();
  }

  /**
   * Polls from the event loop until stopped. The handler receives whole messages, which are valid only during the
   * call. If messages were lost, the client's error handler receives STREAM_GAP, and polling continues.
   *
   * @param options see {@link PollingOptions}.
   * @cold
   */
  startPolling(handler: FragmentHandler, options?: PollingOptions): Polling {
    this.#checkOpen();
    if (this.isLatest) {
      throwNotPollable(this);
    }
    return new Polling(this, this.#conductor, this.#reader, this.#gaps, handler, options);
  }

  /**
   * Waits until at least one publisher is connected.
   *
   * @throws AeronError CLOSED, TIMEOUT; the signal's reason when it aborts.
   * @cold
   */
  async waitForConnection(options?: EventWaitOptions): Promise<void> {
    checkOptions('options', options, WAIT_OPTIONS);
    await this.waitForImage(options);
  }

  /**
   * Waits for an open image.
   *
   * @param options with `sessionId`, waits for the image of this publication.
   * @throws AeronError CLOSED, TIMEOUT; the signal's reason when it aborts.
   * @cold
   */
  async waitForImage(options: EventWaitOptions & { readonly sessionId?: number } = {}): Promise<Image> {
    checkOptions('options', options, { ...WAIT_OPTIONS, sessionId: Expect.int32 });
    const { sessionId } = options;
    const what = withFields`an image: channel=${this.channel} streamId=${this.streamId} sessionId=${sessionId ?? 'any'}`;
    const isMatch = (image: Image): boolean =>
      !image.isClosed && (sessionId === undefined || image.sessionId === sessionId);
    const probe = (): Image | undefined => {
      this.#checkOpen();
      return this.#images.find(isMatch);
    };
    return await waitFor(
      this.#conductor,
      { wakeSource: this.wakeSource, what, advice: NO_IMAGE_ADVICE + connectionAdvice(this.channel, 'subscription') },
      probe,
      options,
    );
  }

  /** The number of bytes that were published but not read yet, summed over all images. @cold */
  get lag(): number {
    return this.#images.reduce((sum, image) => sum + image.lag, 0);
  }

  /** Closes the subscription and its images immediately, without waiting for the driver. Idempotent. */
  close(): void {
    if (!this.#isClosed) {
      this.#conductor.releaseSubscription(this);
    }
  }

  /** Same as `close`, for `using`. */
  [Symbol.dispose](): void {
    this.close();
  }

  /** Same as `close`, for `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }

  /** Id of the counter with the status of the channel endpoint. -1 for IPC and spy subscriptions, which have none. */
  get channelStatusId(): number {
    return this.#channelStatusId;
  }

  /** Status of the channel endpoint: -1 errored, 0 initializing, 1 active, 2 closing. -1 when closed. */
  get channelStatus(): number {
    return this.#isClosed ? NO_CHANNEL_STATUS_ID : this.#conductor.channelStatus(this.#channelStatusId);
  }

  /** Local addresses of the channel endpoint, as `ip:port`. Empty until the channel is active. @cold */
  get localSocketAddresses(): string[] {
    return this.channelStatus === CHANNEL_STATUS_ACTIVE
      ? this.#conductor.localSocketAddresses(this.#channelStatusId)
      : [];
  }

  /** The first of `localSocketAddresses`, or undefined while there is none. Cached once it is known. */
  get resolvedEndpoint(): string | undefined {
    this.#resolvedEndpoint ??= this.localSocketAddresses[0];
    return this.#resolvedEndpoint;
  }

  /**
   * Replaces a wildcard port (`endpoint=host:0`) in the channel with the port that was bound, so that publishers can
   * use the channel.
   *
   * @returns the channel, unchanged if it has no wildcard port; undefined until the port is known.
   */
  tryResolveChannelEndpointPort(): string | undefined {
    this.#resolvedChannel ??= this.#resolveChannel();
    return this.#resolvedChannel;
  }

  /**
   * Adds a destination. The subscription's channel must have `control-mode=manual`.
   *
   * @returns the registration id of the destination.
   * @throws RegistrationError when the driver rejects the command; DriverTimeoutError; AeronError CLOSED; the signal's
   * reason.
   * @cold
   */
  async addDestination(channel: string, options?: WaitOptions): Promise<number> {
    return await this.#conductor.waitSchedule.yielder.settleFairly(
      this.#changeDestination(['ADD_RCV_DESTINATION', this.registrationId, channel], options),
    );
  }

  /**
   * Removes a destination by its channel.
   *
   * @throws the errors of `addDestination`.
   * @cold
   */
  async removeDestination(channel: string, options?: WaitOptions): Promise<void> {
    await this.#conductor.waitSchedule.yielder.settleFairly(
      this.#changeDestination(['REMOVE_RCV_DESTINATION', this.registrationId, channel], options),
    );
  }

  /**
   * Like `addDestination`, but without waiting for the driver.
   *
   * @returns the correlation id, for `aeron.isCommandActive`.
   * @cold
   */
  asyncAddDestination(channel: string): number {
    this.#checkOpen();
    return this.#conductor.asyncChangeDestination(['ADD_RCV_DESTINATION', this.registrationId, channel]);
  }

  /**
   * Like `removeDestination`, but without waiting for the driver.
   *
   * @returns the correlation id, for `aeron.isCommandActive`.
   * @cold
   */
  asyncRemoveDestination(channel: string): number {
    this.#checkOpen();
    return this.#conductor.asyncChangeDestination(['REMOVE_RCV_DESTINATION', this.registrationId, channel]);
  }

  /** @internal */
  onReady(channelStatusId: number): void {
    this.#channelStatusId = channelStatusId;
  }

  /** Reports no STREAM_GAP, for a protocol that handles gaps itself. @internal @cold */
  acceptGaps(): void {
    this.#gaps.areAccepted = true;
  }

  /** @internal @cold */
  addImage(image: Image): void {
    this.#images = [...this.#images, image];
    this.#gaps.onImageAdded(image);
    this.wakeSource.notify();
  }

  /** @internal @cold */
  removeImage(correlationId: number): Image | undefined {
    const removed = this.#images.find((image) => image.correlationId === correlationId);
    if (removed !== undefined) {
      removed.closeLocally();
      const reader = this.isLatest ? this.#reader : this.#lazyReader;
      const deliveredPosition = reader?.removeImage(removed) ?? removed.position;
      this.#images = this.#images.filter((image) => image !== removed);
      this.#gaps.onImageRemoved(removed, deliveredPosition);
      reader?.onImageRemoved?.(removed, deliveredPosition);
      this.wakeSource.notify();
    }
    return removed;
  }

  /** @internal @cold */
  closeLocally(): readonly Image[] {
    const images = this.#images;
    this.#lazyReader?.beforeClose();
    this.#isClosed = true;
    this.#images = NO_IMAGES;
    for (const image of images) {
      image.closeLocally();
    }
    this.wakeSource.notify();
    this.#conductor.waitSchedule.anyEventSource.notify();
    return images;
  }

  /** A description for logs: ids and state. @cold */
  toString(): string {
    return (
      `Subscription{registrationId=${this.registrationId} isClosed=${this.#isClosed} isConnected=${this.isConnected} ` +
      `streamId=${this.streamId} channel=${this.channel} imageCount=${this.imageCount}}`
    );
  }

  /** @internal Text for `console.log`. */
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }

  /** @cold */
  get #reader(): MessageReader {
    this.#lazyReader ??= new MessageReader(this, this.#gaps);
    return this.#lazyReader;
  }

  #resolveChannel(): string | undefined {
    const uri = ChannelUri.parse(this.channel);
    const endpoint = uri.get('endpoint');
    if (endpoint === undefined || !endpoint.endsWith(WILDCARD_PORT) || uri.get('control-mode') === 'manual') {
      return this.channel;
    }
    const resolvedEndpoint = this.resolvedEndpoint;
    if (resolvedEndpoint === undefined) {
      return undefined;
    }
    uri.replaceEndpointWildcardPort(resolvedEndpoint);
    return uri.toString();
  }

  /** @cold */
  async #changeDestination(change: DestinationChange, options?: WaitOptions): Promise<number> {
    this.#checkOpen();
    return await this.#conductor.changeDestination(change, options);
  }

  /** @cold */
  #checkOpen(): void {
    if (this.#isClosed) {
      throw closedError(
        withFields`subscription is closed: registrationId=${this.registrationId}`,
        this.#conductor.closeReason,
      );
    }
  }
}
