// SPDX-License-Identifier: Apache-2.0
/**
 * Reads the requests that peers send to an archive or a cluster. Identities take turns, and the images of one identity share its turn.
 * So a peer gains nothing by opening more streams. See ADR 199.
 *
 * @hot
 */
import type { Ledger } from '@aeron/codecs/internal';
import { type ErrorHandler, Int64Cell } from '@aeron/core/internal';
import type { ControlledFragmentHandler } from './handlers.ts';
import type { Image } from './image.ts';
import { PeerAssembler } from './peer-assembler.ts';

/** A peer with no more images than this never rests. */
const FEW_IMAGES = 16;
/** About 25 times what it costs to find an image empty. */
const REST_PER_IMAGE_NS = 5000;
const MAX_REST_NS = 1_000_000;
/** For this long after its last request, a peer counts as sending. */
const SENDING_NS = 2_000_000;

interface Peer {
  readonly images: Image[];
  /** The image that is read first in its next turn. */
  nextIndex: number;
  readonly restEnd: Int64Cell;
}

export class PeerReader {
  /** Whether the last poll has left out a peer. Then the caller must poll again soon, even if nothing wakes it. */
  hasSkipped = false;
  readonly #assembler: PeerAssembler;
  /** The subscription replaces this array whenever an image comes or goes. */
  #images: readonly Image[] = [];
  #peersByIdentity = new Map<string, Peer>();
  #peers: Peer[] = [];
  #nextIndex = 0;
  #sender: Peer | undefined;
  readonly #sendingEnd = new Int64Cell();

  /**
   * @param handler gets whole messages.
   * @param assembly limits the memory for incomplete messages.
   */
  constructor(handler: ControlledFragmentHandler, assembly: Ledger, onError: ErrorHandler) {
    this.#assembler = new PeerAssembler(handler, assembly, onError);
  }

  /**
   * Use one reader for each subscription.
   *
   * @param nowNs if it is given, a peer whose many images were all empty rests for a moment while another peer is sending.
   * @returns the number of fragments read.
   */
  poll({ images }: { readonly images: readonly Image[] }, fragmentLimit: number, nowNs?: number): number {
    if (images !== this.#images) {
      this.#regroup(images);
    }
    const peers = this.#peers;
    const start = this.#nextIndex < peers.length ? this.#nextIndex : 0;
    let count = 0;
    this.hasSkipped = false;
    for (let i = 0; i < peers.length && count < fragmentLimit; i++) {
      const index = start + i < peers.length ? start + i : start + i - peers.length;
      const peer = peers[index] as Peer;
      if (nowNs !== undefined && nowNs < peer.restEnd.value) {
        this.hasSkipped = true;
        continue;
      }
      const peerCount = this.#pollPeer(peer, fragmentLimit - count);
      if (nowNs !== undefined) {
        this.#note(peer, peerCount, nowNs);
      }
      if (count === 0 && peerCount > 0) {
        this.#nextIndex = index + 1;
      }
      count += peerCount;
    }
    return count;
  }

  #note(peer: Peer, fragmentCount: number, nowNs: number): void {
    if (fragmentCount > 0) {
      this.#sender = peer;
      this.#sendingEnd.value = nowNs + SENDING_NS;
    } else if (peer.images.length > FEW_IMAGES && peer !== this.#sender && nowNs < this.#sendingEnd.value) {
      peer.restEnd.value = nowNs + Math.min(peer.images.length * REST_PER_IMAGE_NS, MAX_REST_NS);
    }
  }

  /** As above, whoever was served first comes last in the next poll. */
  #pollPeer(peer: Peer, fragmentLimit: number): number {
    const { images } = peer;
    const { onFragment } = this.#assembler;
    const start = peer.nextIndex < images.length ? peer.nextIndex : 0;
    let count = 0;
    for (let i = 0; i < images.length && count < fragmentLimit; i++) {
      const index = start + i < images.length ? start + i : start + i - images.length;
      const imageCount = (images[index] as Image).controlledPoll(onFragment, fragmentLimit - count);
      if (count === 0 && imageCount > 0) {
        peer.nextIndex = index + 1;
      }
      count += imageCount;
    }
    return count;
  }

  /** @cold */
  #regroup(images: readonly Image[]): void {
    for (const image of this.#images.filter(({ isClosed }) => isClosed)) {
      this.#assembler.free(image);
    }
    const peers = new Map<string, Peer>();
    for (const image of images) {
      const { identity } = image;
      const peer = peers.get(identity) ?? {
        images: [],
        nextIndex: this.#peersByIdentity.get(identity)?.nextIndex ?? 0,
        restEnd: new Int64Cell(),
      };
      peer.images.push(image);
      peers.set(identity, peer);
    }
    this.#images = images;
    this.#sender = undefined;
    this.#sendingEnd.value = Number.NEGATIVE_INFINITY;
    this.#peersByIdentity = peers;
    this.#peers = [...peers.values()];
  }
}
