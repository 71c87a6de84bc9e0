// SPDX-License-Identifier: Apache-2.0
/**
 * The subscribers of one stream with the counters of their positions, and the untethered ones among them, which the stream may leave behind.
 * Conductor only.
 */

import type { AtomicCounter } from '@aeron/core/internal';
import { closeEach } from '../all-or-nothing.ts';
import type { Subscribable, SubscriptionLink } from '../registry/subscription-link.ts';
import { combinedTimeouts, type UntetheredTimeouts } from '../rules/untethered-timeouts.ts';
import { notifyAvailable, notifyUnavailable } from './link-subscriptions.ts';
import type { StreamDependencies } from './stream-dependencies.ts';
import type { SubscribedFlow } from './subscribed-flow.ts';
import { UntetheredSubscriptions } from './untethered-subscriptions.ts';

/** @source aeron-driver/Subscribable */
export class StreamSubscribers {
  readonly #stream: Subscribable;
  readonly #flow: SubscribedFlow;
  readonly #dependencies: StreamDependencies;
  readonly #timeouts: UntetheredTimeouts;
  readonly #untethered: UntetheredSubscriptions<SubscriptionLink, AtomicCounter>;
  /** Includes resting subscribers, which flow control ignores. */
  readonly #positions = new Set<AtomicCounter>();

  /** @param timeouts apply to untethered subscriptions whose URI does not set them. */
  constructor(
    stream: Subscribable,
    flow: SubscribedFlow,
    timeouts: UntetheredTimeouts,
    dependencies: StreamDependencies,
  ) {
    this.#stream = stream;
    this.#flow = flow;
    this.#dependencies = dependencies;
    this.#timeouts = timeouts;
    this.#untethered = new UntetheredSubscriptions({
      notifyUnavailable: (link) => notifyUnavailable(stream, link, dependencies),
      stopFlowControl: (position) => flow.removeSubscriber(position),
      release: (link, position) => this.#release(link, position),
      rejoin: (link, position) => this.#rejoin(link, position),
      onStateChange: ({ registrationId: subscriptionId }, oldState, newState) => {
        const { events } = dependencies;
        const { streamId, sessionId } = stream;
        if (events.isOn.UNTETHERED_SUBSCRIPTION_STATE_CHANGE) {
          const values = { oldState, newState, subscriptionId, streamId, sessionId };
          events.log('UNTETHERED_SUBSCRIPTION_STATE_CHANGE', values);
        }
      },
    });
  }

  /** Whether there are no subscribers, not even resting ones. */
  get isEmpty(): boolean {
    return this.#positions.size === 0;
  }

  add(link: SubscriptionLink, position: AtomicCounter): void {
    this.#positions.add(position);
    this.#flow.addSubscriber(position);
    const timeouts = combinedTimeouts(link.params.ownUntethered, this.#timeouts);
    this.#untethered.add(link, position, timeouts, this.#dependencies.clock.nanoTime());
    this.#dependencies.tickWithin(this.#untethered.checkIntervalNs);
  }

  /** Frees the counter of the position. */
  remove(link: SubscriptionLink, position: AtomicCounter): void {
    this.#untethered.remove(link);
    this.#close(position);
  }

  /**
   * Untethered subscribers that stay in the last quarter of the window are left behind. The window ends at the fastest subscriber. If all
   * of them are untethered, it ends where the stream does, so that they can't block it together. Call it at each tick.
   */
  checkUntethered(nowNs: number): void {
    if (this.#untethered.count === 0) {
      return;
    }
    const { windowLength, consumerPosition, endPosition } = this.#flow;
    const windowEnd = this.#untethered.count === this.#positions.size ? endPosition : consumerPosition;
    this.#untethered.check(windowEnd - windowLength + Math.floor(windowLength / 4), nowNs);
    this.#dependencies.tickWithin(this.#untethered.checkIntervalNs);
  }

  /** Replaces `checkUntethered` while the stream drains. */
  checkUntetheredDraining(nowNs: number): void {
    this.#untethered.checkDraining(nowNs);
  }

  /** Removes all subscribers and frees their counters. */
  closeAll(): void {
    this.#untethered.clear();
    for (const position of [...this.#positions]) {
      this.#close(position);
    }
  }

  #release(link: SubscriptionLink, position: AtomicCounter): void {
    link.unlink(this.#stream);
    this.#close(position);
  }

  #rejoin(link: SubscriptionLink, position: AtomicCounter): void {
    position.set(this.#flow.joinPosition());
    this.#flow.addSubscriber(position);
    notifyAvailable(position, this.#stream, link, this.#dependencies);
  }

  #close(position: AtomicCounter): void {
    this.#flow.removeSubscriber(position);
    this.#positions.delete(position);
    closeEach([position], this.#dependencies.onError);
  }
}
