// SPDX-License-Identifier: Apache-2.0
/**
 * Flow control of an IPC publication: the publisher may be one window ahead of its slowest subscriber. Runs in every
 * duty cycle of the conductor.
 *
 *     cleaned ┐          slowest         fastest        limit = slowest + window
 *     ────────┴──────────────┼──────────────┼────────────┼────▶ position
 *
 * @hot
 */
import { PublisherFlow, type PublisherFlowFields } from './publisher-flow.ts';

/** Reserves ahead 100% of the last measuring period's traffic, as IPC can advance without waking the conductor. */
const LOOKAHEAD_FRACTION = 1;

/** @source aeron-driver/IpcPublication (updatePublisherPositionAndLimit) */
export class IpcFlow extends PublisherFlow {
  /** The smallest step by which the publisher limit moves. Moving it less often saves cache misses in the publisher. */
  private readonly tripGain: number;
  private tripLimit = 0;
  private consumedPosition = 0;

  constructor(fields: PublisherFlowFields) {
    super(fields, LOOKAHEAD_FRACTION);
    this.tripGain = fields.windowLength >> 3;
    this.consumedPosition = this.producers.value;
  }

  override get endPosition(): number {
    return this.producers.value;
  }

  /** The furthest position that any subscriber has reached. */
  override get consumerPosition(): number {
    return this.consumedPosition;
  }

  /**
   * Reads the subscriber positions and returns the new `consumerPosition`. Replaces `update` once the publication is
   * inactive.
   */
  sampleConsumerPosition(publisherPosition: number): number {
    this.slowest = publisherPosition;
    this.fastest = this.consumedPosition;
    this.scanSubscribers();
    this.consumedPosition = Math.min(this.fastest, publisherPosition);
    return this.consumedPosition;
  }

  /** Advances the publisher limit. `hasConsumers` includes resting subscribers, which cause no back pressure. */
  override update(hasConsumers = false): number {
    this.hasMoved = this.samplePublisher();
    const publisherPosition = this.producers.value;
    if (this.departedPosition > 0) {
      this.consumedPosition = Math.max(this.consumedPosition, this.takeDepartedPosition());
    }
    if (this.hasSubscribers) {
      this.slowest = publisherPosition;
      this.fastest = this.consumedPosition;
      this.scanSubscribers();
      // Subscribers may have passed `publisherPosition` since it was read. The next duty cycle picks up that progress.
      this.consumedPosition = Math.min(this.fastest, publisherPosition);
    } else if (hasConsumers) {
      this.consumedPosition = this.skipMessages(this.consumedPosition);
      this.slowest = this.consumedPosition;
    } else {
      return this.lowerLimit();
    }
    const window = this.reserveWindow();
    const newLimit = this.slowest + window;
    if (window < this.windowLength) {
      // The memory reservation has reduced the window, so apply every increase of the publisher limit, even one below
      // `tripGain`.
      this.tripLimit = this.limit.value + 1;
    }
    if (newLimit < this.tripLimit && !this.hasCleaningBacklog) {
      return 0;
    }
    this.cleanBehind(this.proxy === undefined ? 0 : Math.max(this.slowest - this.proxy.keptPosition, 0));
    if (this.slowest - this.cleaner.position <= this.termLength) {
      this.setWindow(window);
      this.tripLimit = newLimit + (window < this.windowLength ? 1 : this.tripGain);
    }
    return 1;
  }

  /** A new subscriber starts at the position of the slowest subscriber. */
  override joinPosition(): number {
    return this.sampleJoinPosition(this.consumedPosition);
  }

  override neededPosition(): number {
    return this.neededPositionCappedAt(this.consumedPosition);
  }

  /** Lowers the publisher limit when there are no subscribers, so the publisher can't write data that nobody reads. */
  private lowerLimit(): number {
    const position = this.consumedPosition;
    if (this.limit.value <= position) {
      return 0;
    }
    this.tripLimit = position;
    this.slowest = position;
    this.setWindow(0);
    this.cleanBehind(0);
    return 1;
  }
}
