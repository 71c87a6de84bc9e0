// SPDX-License-Identifier: Apache-2.0
/**
 * Closes the ingress streams that have no session. Each stream reserves shared memory, so idle streams could keep new
 * clients out. See docs/internals/consensus.md#client-sessions.
 */
import type { Image } from '@aeron/client';
import { isTrusted } from '@aeron/codecs/internal';
import { NS_PER_MS, toError } from '@aeron/core/internal';
import { mayBeOwner } from '../../state/session-owner.ts';
import type { ClientDependencies } from '../base/session-dependencies.ts';
import type { ConnectingClients } from './connecting-clients.ts';
import type { OpenClients } from './open-clients.ts';
import type { Readers } from './readers.ts';

/** This must exceed a Java client's connect attempt, which opens streams to all members but uses one at a time. */
const UNUSED_STREAM_TIMEOUT_NS = 10e9;
const REVIEW_INTERVAL_NS = 1e9;
const UNUSED_STREAM_REASON = `the stream has no cluster session, so the client must reconnect: timeoutMs=${UNUSED_STREAM_TIMEOUT_NS / NS_PER_MS}`;

interface StreamUsage {
  /** The time at which the image is rejected as unused. Infinity once it has been rejected. */
  deadlineNs: number;
  position: number;
}

export class UnusedStreams {
  readonly #dependencies: ClientDependencies;
  readonly #openClients: OpenClients;
  readonly #connectingClients: ConnectingClients;
  readonly #readers: Readers;
  readonly #usageByImage = new WeakMap<Image, StreamUsage>();
  readonly #requestingImages = new WeakSet<Image>();
  #nextReviewNs = Number.NEGATIVE_INFINITY;

  constructor(dependencies: ClientDependencies, open: OpenClients, connecting: ConnectingClients, readers: Readers) {
    this.#dependencies = dependencies;
    this.#openClients = open;
    this.#connectingClients = connecting;
    this.#readers = readers;
  }

  /** Restarts the timeout of an image that requested a session, or asked to join the cluster. */
  onRequest(image: Image): void {
    this.#requestingImages.add(image);
  }

  review(nowNs: number, ingress: { readonly images: readonly Image[] }): void {
    if (nowNs < this.#nextReviewNs) {
      return;
    }
    this.#nextReviewNs = nowNs + REVIEW_INTERVAL_NS;
    const readers = this.#readers;
    const sessionSets = [this.#openClients, this.#connectingClients, readers.open, readers.connecting];
    const usedImageIds = new Set(sessionSets.flatMap(({ imageIds }) => imageIds));
    // A follower has no sessions, so any message counts as use. Clients send keep-alives to followers, and on a
    // multi-destination channel they send all their messages to them.
    const doMessagesCountAsUse = this.#dependencies.view.role !== 'LEADER' && !readers.isServing;
    const unboundSessions = this.#openClients.unboundSessions;
    for (const image of ingress.images) {
      const usage = this.#usageByImage.get(image) ?? {
        deadlineNs: nowNs + UNUSED_STREAM_TIMEOUT_NS,
        position: image.position,
      };
      this.#usageByImage.set(image, usage);
      if (usage.deadlineNs === Number.POSITIVE_INFINITY || isTrusted(image.identity)) {
        continue;
      }
      const hasMessages = doMessagesCountAsUse && image.position !== usage.position;
      usage.position = image.position;
      if (this.#requestingImages.delete(image) || hasMessages || usedImageIds.has(image.correlationId)) {
        usage.deadlineNs = nowNs + UNUSED_STREAM_TIMEOUT_NS;
      } else if (nowNs >= usage.deadlineNs && !unboundSessions.some((session) => mayBeOwner(session, image.identity))) {
        this.#rejectIfFullyRead(image, usage);
      }
    }
  }

  /** Keeps an image with unread messages, as they may include a connect request delayed by load or a full disk. */
  #rejectIfFullyRead(image: Image, usage: StreamUsage): void {
    if (!image.isClosed && !image.hasUnread) {
      usage.deadlineNs = Number.POSITIVE_INFINITY;
      image.reject(UNUSED_STREAM_REASON).catch((error) => {
        if (!image.isClosed) {
          this.#dependencies.warn(image.identity, () => toError(error));
        }
      });
    }
  }
}
