// SPDX-License-Identifier: Apache-2.0
/**
 * Flow control of a network publication between publisher and sender: the publisher may be one window ahead of the
 * slowest consumer. The consumers are the sender and the spies. One term of data behind the consumers is not zeroed, so
 * that the sender can retransmit that data. Runs in every duty cycle of the conductor.
 *
 *     cleaned ┐   for retransmits        slowest spy   sender        limit = slowest + window
 *     ────────┴──────────────────────────────┼──────────┼──────────────┼────▶ position
 *
 * @hot
 */
import { type AtomicCounter, Int64Cell } from '@aeron/core/internal';
import type { SharedPublicationState } from '../shared/shared-publication-state.ts';
import { PublisherFlow, type PublisherFlowFields } from './publisher-flow.ts';

/** The fraction of recent traffic to reserve ahead. It can be small, because the sender wakes the conductor. */
const LOOKAHEAD_FRACTION = 1 / 8;

export interface PublicationFlowFields extends PublisherFlowFields {
  /** The `snd-pos` counter, which the sender writes. */
  readonly senderPosition: AtomicCounter;
  readonly state: SharedPublicationState;
  readonly spiesSimulateConnection?: boolean;
}

/** @source aeron-driver/NetworkPublication (updatePublisherPositionAndLimit) */
export class PublicationFlow extends PublisherFlow {
  private readonly senderPosition: AtomicCounter;
  private readonly state: SharedPublicationState;
  private readonly spiesSimulateConnection: boolean;
  /** The last seen position of the sender. */
  private readonly sentPosition = new Int64Cell();
  private maxSpyPosition: number;
  private departedSpyPosition = 0;

  constructor(fields: PublicationFlowFields) {
    super(fields, LOOKAHEAD_FRACTION);
    const start = this.producers.value;
    this.senderPosition = fields.senderPosition;
    this.state = fields.state;
    this.spiesSimulateConnection = fields.spiesSimulateConnection ?? false;
    this.sentPosition.value = start;
    this.maxSpyPosition = start;
    fields.state.maxSpyPosition = start;
  }

  /** The position of the sender. */
  override get consumerPosition(): number {
    return this.senderPosition.get();
  }

  /** The position that spies must keep up with: the sender's if the stream has receivers, else the publisher's. */
  override get endPosition(): number {
    return this.state.hasEnoughReceivers ? this.senderPosition.get() : this.producers.value;
  }

  /**
   * A new spy starts at the sender, or where an earlier spy stopped, unless a present one is still before that. If the
   * sender only follows the spies, it may not have caught up with them yet.
   */
  override joinPosition(): number {
    const position = this.sampleJoinPosition(this.departedSpyPosition);
    const followsSpies = this.spiesSimulateConnection && !this.state.hasEnoughReceivers;
    const limit = followsSpies ? position : Math.max(this.departedSpyPosition, this.departedPosition);
    return Math.max(this.senderPosition.get(), Math.min(position, limit));
  }

  override neededPosition(): number {
    return this.neededPositionCappedAt(this.state.resendStartPosition);
  }

  override update(hasConsumers: boolean): number {
    const hasPublished = this.samplePublisher();
    const hasSent = this.senderPosition.getInto(this.sentPosition);
    const sentPosition = this.sentPosition.value;
    // Spies do not wake the conductor, so a publication with spies never counts as idle.
    this.hasMoved = hasPublished || hasSent || this.hasSubscribers;
    if (this.departedPosition > 0) {
      this.departedSpyPosition = Math.max(this.departedSpyPosition, this.takeDepartedPosition());
    }
    if (!hasConsumers) {
      return this.lowerLimit();
    }
    this.slowest = sentPosition;
    if (this.hasSubscribers) {
      this.fastest = Math.max(sentPosition, this.departedSpyPosition);
      this.scanSubscribers();
      this.updateMaxSpyPosition();
    }
    const window = this.reserveWindow();
    const newLimit = this.slowest + window;
    if (newLimit <= this.limit.value && !this.hasCleaningBacklog) {
      return 0;
    }
    this.cleanBehind(this.termLength);
    if (newLimit > this.limit.value && this.isWindowClean()) {
      this.setWindow(window);
    }
    return 1;
  }

  /** @cold */
  override addSubscriber(position: AtomicCounter): void {
    super.addSubscriber(position);
    this.state.hasSpies = true;
  }

  /** @cold */
  override removeSubscriber(position: AtomicCounter): void {
    super.removeSubscriber(position);
    this.state.hasSpies = this.hasSubscribers;
  }

  /** Shares the fastest spy's position with the sender, whose position follows it if spies simulate a connection. */
  private updateMaxSpyPosition(): void {
    // Cap the spy position at the last sampled publisher position. The next duty cycle picks up further progress.
    const fastest = Math.min(this.fastest, this.producers.value);
    if (fastest > this.maxSpyPosition) {
      this.maxSpyPosition = fastest;
      this.state.maxSpyPosition = fastest;
    }
  }

  /** Lowers the publisher limit when there are no receivers, so that no data is written that is never received. */
  private lowerLimit(): number {
    const sentPosition = this.sentPosition.value;
    if (this.limit.value <= sentPosition) {
      return 0;
    }
    this.slowest = sentPosition;
    this.setWindow(0);
    this.cleanBehind(this.termLength);
    return 1;
  }

  /** Whether the log is zeroed far enough for the publisher to write a full window. Terms are zeroed start to end. */
  private isWindowClean(): boolean {
    const firstDirtyTerm = Math.floor(this.cleaner.position / this.termLength);
    const termsAheadOfCleaner = Math.floor((this.slowest + this.windowLength) / this.termLength) - firstDirtyTerm;
    return termsAheadOfCleaner < 2 || (termsAheadOfCleaner === 2 && this.cleaner.position % this.termLength !== 0);
  }
}
