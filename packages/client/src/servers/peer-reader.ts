// SPDX-License-Identifier: Apache-2.0
/**
 * Reads the requests that peers send to an archive or a cluster. Peers are read round-robin. All images with the same
 * identity count as one peer, so a peer gets no larger share by opening more streams
 * (docs/internals/transport.md#limits-for-peers). If the thread has the idle strategy `wake`, an image is read only
 * after it has signalled new frames.
 *
 * @hot
 */
import {
  computeMaxMessageLength,
  DATA_HEADER_BEGIN_FLAG,
  isTrusted,
  type PeerQuotas,
  UNFRAGMENTED,
} from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core';
import { type ErrorHandler, Int64Cell, type Job } from '@aeron/core/internal';
import { beginMessage, continueMessage } from '../subscription/assembly.ts';
import { BufferBuilder } from '../subscription/buffer-builder.ts';
import { ControlledAction, type ControlledFragmentHandler } from '../subscription/handlers.ts';
import type { Header } from '../subscription/header.ts';
import type { Image } from '../subscription/image.ts';
import type { Subscription } from '../subscription/subscription.ts';

/** An idle peer with more images than this may be skipped briefly, because polling all its images is expensive. */
const IDLE_SKIP_IMAGE_THRESHOLD = 16;
/** The time for which an idle peer is skipped, for each of its images. About 25 times the cost of an empty poll. */
const SKIP_PER_IMAGE_NS = 5000;
const MAX_SKIP_NS = 1_000_000;
/** For this long after its last request, a peer counts as active. */
const ACTIVE_PERIOD_NS = 2_000_000;

interface Peer {
  /** The peer's images that may have unread frames. */
  readonly images: Image[];
  /** The index of the image that is read first the next time the peer is polled. */
  nextIndex: number;
  readonly skipUntilNs: Int64Cell;
}

export class PeerReader {
  readonly #assembler: PeerAssembler;
  /**
   * Polls this reader; see `registerJob`. Undefined if the thread gets no wake-ups: each poll then reads all images.
   */
  #job: Job | undefined;
  /** For each image, the job that is woken when the image has new frames. */
  readonly #signalJobsByImage = new Map<Image, Job>();
  /** The last seen image list. The subscription replaces the array on any change, so identity comparison suffices. */
  #images: readonly Image[] = [];
  #peersByIdentity = new Map<string, Peer>();
  /** The peers that may have unread frames. */
  #peersWithUnread: Peer[] = [];
  #nextIndex = 0;
  #lastSender: Peer | undefined;
  readonly #lastSenderActiveUntilNs = new Int64Cell();

  /**
   * @param handler receives reassembled messages.
   * @param assemblyQuotas the quotas that limit the memory for incomplete messages.
   */
  constructor(handler: ControlledFragmentHandler, assemblyQuotas: PeerQuotas, onError: ErrorHandler) {
    this.#assembler = new PeerAssembler(handler, assemblyQuotas, onError);
  }

  /**
   * Makes the subscription wake the job that polls this reader. The job keeps being run while unread frames remain.
   *
   * @param job the polling job. Its stage in the schedule must be above 0.
   * @cold
   */
  registerJob(job: Job, subscription: Subscription): void {
    subscription.wakeSource.registerJob(job);
    this.#job = job.schedule.watches?.isWoken === true ? job : undefined;
    this.#groupImagesByPeer(subscription.images);
  }

  /** Releases all images. Call it when the subscription closes. @cold */
  close(): void {
    this.#groupImagesByPeer([]);
  }

  /**
   * Reads fragments from the peers round-robin. Use one reader for each subscription.
   *
   * @param nowNs the current time. If it is given, an idle peer that has many images is skipped briefly while another
   *   peer is sending.
   * @returns the number of fragments read.
   */
  poll({ images }: { readonly images: readonly Image[] }, fragmentLimit: number, nowNs?: number): number {
    if (images !== this.#images) {
      this.#groupImagesByPeer(images);
    }
    const peers = this.#peersWithUnread;
    const start = this.#nextIndex < peers.length ? this.#nextIndex : 0;
    let count = 0;
    for (let i = 0; i < peers.length && count < fragmentLimit; i++) {
      const index = start + i < peers.length ? start + i : start + i - peers.length;
      const peer = peers[index] as Peer;
      if (nowNs !== undefined && nowNs < peer.skipUntilNs.value) {
        continue;
      }
      const peerFragmentCount = this.#pollPeer(peer, fragmentLimit - count);
      if (nowNs !== undefined) {
        this.#recordActivity(peer, peerFragmentCount, nowNs);
      }
      if (count === 0 && peerFragmentCount > 0) {
        this.#nextIndex = index + 1;
      }
      count += peerFragmentCount;
    }
    if (this.#job !== undefined && this.#pruneAndCheckUnread()) {
      if (count > 0) {
        this.#job.wake();
      } else {
        this.#job.poll(); // Frames are left, but the handler accepts none at the moment. Retry soon.
      }
    }
    return count;
  }

  /** Removes drained images and peers from the poll lists. Returns whether any image still has unread frames. */
  #pruneAndCheckUnread(): boolean {
    const peers = this.#peersWithUnread;
    for (let i = peers.length - 1; i >= 0; i--) {
      const { images } = peers[i] as Peer;
      for (let k = images.length - 1; k >= 0; k--) {
        if (!(images[k] as Image).hasUnread) {
          removeAt(images, k);
        }
      }
      if (images.length === 0) {
        removeAt(peers, i);
      }
    }
    return peers.length > 0;
  }

  #recordActivity(peer: Peer, fragmentCount: number, nowNs: number): void {
    if (fragmentCount > 0) {
      this.#lastSender = peer;
      this.#lastSenderActiveUntilNs.value = nowNs + ACTIVE_PERIOD_NS;
    } else if (
      peer.images.length > IDLE_SKIP_IMAGE_THRESHOLD &&
      peer !== this.#lastSender &&
      nowNs < this.#lastSenderActiveUntilNs.value
    ) {
      peer.skipUntilNs.value = nowNs + Math.min(peer.images.length * SKIP_PER_IMAGE_NS, MAX_SKIP_NS);
    }
  }

  /** Reads a peer's images round-robin. The first image that yields fragments is read last in the next round. */
  #pollPeer(peer: Peer, fragmentLimit: number): number {
    const { images } = peer;
    const { onFragment } = this.#assembler;
    const start = peer.nextIndex < images.length ? peer.nextIndex : 0;
    let count = 0;
    for (let i = 0; i < images.length && count < fragmentLimit; i++) {
      const index = start + i < images.length ? start + i : start + i - images.length;
      const imageFragmentCount = (images[index] as Image).pollBatched(onFragment, fragmentLimit - count);
      if (count === 0 && imageFragmentCount > 0) {
        peer.nextIndex = index + 1;
      }
      count += imageFragmentCount;
    }
    return count;
  }

  /** @cold */
  #groupImagesByPeer(images: readonly Image[]): void {
    for (const image of this.#images.filter(({ isClosed }) => isClosed)) {
      this.#assembler.remove(image);
    }
    const peers = new Map<string, Peer>();
    const imagesWithUnread = new Set(this.#peersWithUnread.flatMap((peer) => peer.images));
    for (const image of images) {
      const { identity } = image;
      const peer = peers.get(identity) ?? {
        images: [],
        nextIndex: this.#peersByIdentity.get(identity)?.nextIndex ?? 0,
        skipUntilNs: new Int64Cell(),
      };
      if (imagesWithUnread.has(image) || !this.#signalJobsByImage.has(image)) {
        peer.images.push(image);
      }
      peers.set(identity, peer);
    }
    this.#images = images;
    this.#lastSender = undefined;
    this.#lastSenderActiveUntilNs.value = Number.NEGATIVE_INFINITY;
    this.#peersByIdentity = peers;
    this.#peersWithUnread = [...peers.values()].filter((peer) => peer.images.length > 0);
    this.#updateSignalJobs(new Set(images));
  }

  /** @cold */
  #updateSignalJobs(images: ReadonlySet<Image>): void {
    for (const [image, listener] of this.#signalJobsByImage) {
      if (!images.has(image)) {
        this.#signalJobsByImage.delete(image);
        listener.close();
      }
    }
    const job = this.#job;
    for (const image of images) {
      if (job !== undefined && !image.isClosed && !this.#signalJobsByImage.has(image)) {
        const listener = job.schedule.add({ doWork: () => this.#onSignal(image, job) });
        image.dataWatch.close();
        image.dataWatch = listener.watch(image.dataWaitQueue);
        this.#signalJobsByImage.set(image, listener);
      }
    }
  }

  #onSignal(image: Image, job: Job): number {
    if (image.hasUnread) {
      const peer = this.#peersByIdentity.get(image.identity) as Peer;
      if (!peer.images.includes(image) && peer.images.push(image) === 1) {
        this.#peersWithUnread.push(peer);
      }
      job.wake();
    }
    return 0;
  }
}

// Reassembles the fragmented requests that clients send to an archive or a cluster, in bounded memory. When a peer
// reaches its memory limit, only one of its images may complete a message at a time, and the others wait. So a
// well-behaved client is only slowed down.
//
// When the total limit for all peers is reached, the peer that uses the most memory has an image rejected. If images
// waited at that limit too, a few peers that never finish their messages could block all large messages.

class PeerAssembler {
  readonly #delegate: ControlledFragmentHandler;
  readonly #quotas: PeerQuotas;
  readonly #onError: ErrorHandler;
  readonly #builders = new Map<Image, BufferBuilder>();
  /** For each peer identity, the one image that may exceed the peer's memory limit to complete its message. */
  readonly #overLimitImages = new Map<string, Image>();
  /** The rejected images. One of their messages was dropped, so their later messages must not be delivered. */
  readonly #rejectedImages = new Set<Image>();

  /** @param quotas the per-peer limits on the capacity of the assembly buffers. */
  constructor(delegate: ControlledFragmentHandler, quotas: PeerQuotas, onError: ErrorHandler) {
    this.#delegate = delegate;
    this.#quotas = quotas;
    this.#onError = onError;
  }

  /** Pass this function to `pollBatched`. */
  readonly onFragment: ControlledFragmentHandler = (buffer, offset, length, header) => {
    if (this.#rejectedImages.size > 0 && this.#rejectedImages.has(header.context as Image)) {
      return ControlledAction.CONTINUE;
    }
    return (header.flags & UNFRAGMENTED) === UNFRAGMENTED
      ? this.#delegate(buffer, offset, length, header)
      : this.#appendFragment(buffer, offset, length, header);
  };

  /** Frees the state of a closed image. @cold */
  remove(image: Image): void {
    this.#freeBuilder(image);
    this.#rejectedImages.delete(image);
  }

  /** @cold */
  #freeBuilder(image: Image): void {
    this.#quotas.release(image.identity, this.#builders.get(image)?.capacity ?? 0);
    this.#builders.delete(image);
    if (this.#overLimitImages.get(image.identity) === image) {
      this.#overLimitImages.delete(image.identity);
    }
  }

  #appendFragment(buffer: AtomicBuffer, offset: number, length: number, header: Header): ControlledAction {
    const image = header.context as Image;
    const isFirst = (header.flags & DATA_HEADER_BEGIN_FLAG) !== 0;
    const builder = this.#builders.get(image) ?? (isFirst ? this.#addBuilder(image) : undefined);
    if (builder === undefined) {
      return ControlledAction.CONTINUE;
    }
    const { limit, capacity } = builder;
    const requiredCapacity = (isFirst ? 0 : limit) + length;
    if (requiredCapacity > computeMaxMessageLength(image.termBufferLength)) {
      this.#rejectOversized(image);
      return ControlledAction.CONTINUE;
    }
    if (requiredCapacity > capacity && !this.#tryAllowGrowth(image, requiredCapacity - capacity)) {
      return ControlledAction.ABORT;
    }
    if (isFirst) {
      beginMessage(builder, buffer, offset, length, header);
    }
    const isComplete = !isFirst && continueMessage(builder, buffer, offset, length, header);
    if (builder.capacity !== capacity) {
      this.#quotas.forceAcquire(image.identity, builder.capacity - capacity);
    }
    const action = isComplete ? this.#deliver(builder, limit, header) : ControlledAction.CONTINUE;
    if (builder.capacity !== capacity && this.#quotas.total > this.#quotas.allPeers) {
      this.#reclaimMemory();
    }
    return action;
  }

  /**
   * Passes a complete message to the delegate. If the delegate returns ABORT, the builder is truncated to `limit`,
   * which removes the last fragment.
   */
  #deliver(builder: BufferBuilder, limit: number, header: Header): ControlledAction {
    const action = this.#delegate(builder.buffer, 0, builder.limit, builder.completeHeader(header));
    const image = header.context as Image;
    if (action === ControlledAction.ABORT) {
      builder.limit = limit;
    } else if (
      this.#overLimitImages.get(image.identity) === image ||
      this.#quotas.usedBy(image.identity) > this.#quotas.perPeer / 2
    ) {
      this.#freeBuilder(image);
    } else {
      builder.reset();
    }
    return action;
  }

  /** @cold */
  #addBuilder(image: Image): BufferBuilder {
    const builder = new BufferBuilder();
    this.#builders.set(image, builder);
    return builder;
  }

  /** @cold */
  #tryAllowGrowth(image: Image, length: number): boolean {
    const { identity } = image;
    const quotas = this.#quotas;
    const overLimitImage = this.#overLimitImages.get(identity);
    if (overLimitImage === image || quotas.usedBy(identity) + length <= quotas.perPeer) {
      return true;
    }
    if (overLimitImage === undefined) {
      quotas.countRejection();
      this.#overLimitImages.set(identity, image);
    }
    return overLimitImage === undefined;
  }

  /** Rejects an image whose message is longer than any publication can send. @cold */
  #rejectOversized(image: Image): void {
    const maxLength = computeMaxMessageLength(image.termBufferLength);
    this.#reject(
      image,
      `message exceeds the maximum message length for its stream's term length: maxMessageLength=${maxLength}`,
    );
  }

  /**
   * Frees empty buffers, and then rejects images until memory usage is within the limit. It starts with the largest
   * buffer of the peer that uses the most memory. @cold
   */
  #reclaimMemory(): void {
    const quotas = this.#quotas;
    for (const [image, { limit, nextTermOffset }] of this.#builders) {
      if (limit === 0 && nextTermOffset < 0) {
        this.#freeBuilder(image);
      }
    }
    let untrustedBuilders = [...this.#builders].filter(([{ identity }]) => !isTrusted(identity));
    while (untrustedBuilders.reduce((sum, [, { capacity }]) => sum + capacity, 0) > quotas.allPeers) {
      const [image] = untrustedBuilders.reduce((largest, each) => {
        const difference = quotas.usedBy(each[0].identity) - quotas.usedBy(largest[0].identity);
        return (difference || each[1].capacity - largest[1].capacity) > 0 ? each : largest;
      });
      this.#reject(
        image,
        `memory limit exceeded for partially assembled messages of all peers combined: limit=${quotas.allPeers}`,
      );
      untrustedBuilders = untrustedBuilders.filter(([other]) => other !== image);
    }
  }

  /** @cold */
  #reject(image: Image, problem: string): void {
    this.#freeBuilder(image);
    this.#rejectedImages.add(image);
    this.#quotas.countRejection();
    image.reject(`${problem} identity=${image.identity}`).catch(this.#onError);
  }
}

/** Removes an item in place, keeping the order. `splice` would allocate, and `copyWithin` is slow. */
function removeAt<Item>(items: Item[], index: number): void {
  for (let i = index + 1; i < items.length; i++) {
    items[i - 1] = items[i] as Item;
  }
  items.pop();
}
