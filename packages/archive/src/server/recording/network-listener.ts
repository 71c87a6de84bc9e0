// SPDX-License-Identifier: Apache-2.0
/**
 * The second subscription of a request whose publisher may be local or remote. A spy reads the local publishers. While
 * there is none, this one listens on the channel's endpoint, which otherwise stays free for another subscriber.
 */
import type { Image, Subscription } from '@aeron/client';
import { addSubscription, type PendingResource } from '@aeron/client/internal';
import { Backoff, toError, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';

/** The driver announces a spy's images just after the spy itself. */
const START_DELAY_NS = 20e6;

export class NetworkListener {
  readonly #dependencies: ConductorDependencies;
  readonly #onImage: (image: Image) => void;
  readonly #backoffNs = new Backoff(1e9, 4e9);
  #pending: PendingResource<Subscription> | undefined;
  #startNs: number | undefined;
  #hasSeenLocalPublisher = false;
  #hasFailed = false;

  constructor(dependencies: ConductorDependencies, onImage: (image: Image) => void) {
    this.#dependencies = dependencies;
    this.#onImage = onImage;
  }

  /** @param hasRemotePublisher whether one of this subscription's images is recorded, or is about to be. */
  poll(nowNs: number, spy: Subscription, hasRemotePublisher: () => boolean): void {
    const { aeron, onError } = this.#dependencies;
    if (spy.imageCount > 0) {
      this.#hasSeenLocalPublisher = true;
      if (this.#pending !== undefined && !hasRemotePublisher()) {
        this.close();
      }
      return;
    }
    this.#startNs ??= nowNs + START_DELAY_NS;
    // The endpoint of a local publisher is usually on another machine, and then no attempt can succeed.
    if (nowNs < this.#startNs || (this.#hasFailed && this.#hasSeenLocalPublisher)) {
      return;
    }
    try {
      this.#pending ??= addSubscription(aeron, spy.channel.replace('aeron-spy:', ''), spy.streamId, {
        availableImageHandler: this.#onImage,
        unavailableImageHandler: null,
      });
      if (this.#pending.poll(nowNs) !== undefined) {
        this.#hasFailed = false;
      }
    } catch (error) {
      if (!this.#hasFailed) {
        const text = withFields`cannot listen for a remote publisher, so only a local one can be recorded: channel=${spy.channel}: ${toError(error).message}`;
        onError(new ArchiveError('GENERIC', text, { category: 'WARN' }));
      }
      this.close();
      this.#hasFailed = true;
      this.#startNs = nowNs + this.#backoffNs.next();
    }
  }

  close(): void {
    this.#pending?.cancel();
    this.#pending = undefined;
  }
}
