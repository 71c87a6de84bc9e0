// SPDX-License-Identifier: Apache-2.0
/**
 * Flow control of a network publication between publisher and sender: the publisher may be one window ahead of the
 * slowest consumer. The consumers are the sender and the spies. One term behind them is not zeroed, so that the sender
 * can retransmit it. Runs in every duty cycle of the conductor.
 *
 *     cleaned ┐   for retransmits        slowest spy   sender        limit = slowest + window
 *     ────────┴──────────────────────────────┼──────────┼──────────────┼────▶ position
 *
 * @hot
 */
import { type AtomicCounter, Int64Cell } from '@aeron/core/internal';
import type { SharedPublicationState } from '../shared/shared-publication-state.ts';
import { type LogQuota, MIN_WINDOW_LENGTH } from './peer-budgets.ts';
import { PublisherFlow, type PublisherFlowFields } from './publisher-flow.ts';

/** The most by which a quota is ahead of the publisher. An idle stream keeps that much booked. */
const MAX_LEAD_LENGTH = 2 * 1024 * 1024;

export interface PublicationFlowFields extends PublisherFlowFields {
  /** Writer: sender. */
  readonly senderPosition: AtomicCounter;
  readonly state: SharedPublicationState;
  readonly quota?: LogQuota | undefined;
}

/** @source aeron-driver/NetworkPublication (updatePublisherPositionAndLimit) */
export class PublicationFlow extends PublisherFlow {
  private readonly senderPosition: AtomicCounter;
  private readonly state: SharedPublicationState;
  /** The last seen position of the sender. */
  private readonly sent = new Int64Cell();
  private maxSpyPosition: number;
  private readonly quota: LogQuota | undefined;
  /** How far the quota should be ahead of the publisher. */
  private leadLength: number;

  constructor(fields: PublicationFlowFields) {
    super(fields);
    const start = this.producers.value;
    this.senderPosition = fields.senderPosition;
    this.state = fields.state;
    this.quota = fields.quota;
    this.quota?.begin(start);
    this.leadLength = Math.min(fields.windowLength, MIN_WINDOW_LENGTH);
    this.sent.value = start;
    this.maxSpyPosition = start;
    fields.state.maxSpyPosition = start;
  }

  /** The position of the sender. */
  override get consumerPosition(): number {
    return this.senderPosition.get();
  }

  /** The spies of a stream with receivers only have to keep up with the sender. */
  override get endPosition(): number {
    return this.state.isReceived ? this.senderPosition.get() : this.producers.value;
  }

  override joinPosition(): number {
    return this.senderPosition.get();
  }

  override neededPosition(): number {
    return this.slowestBelow(this.state.resendStartPosition);
  }

  override update(hasConsumers: boolean): number {
    const hasPublished = this.samplePublisher();
    const hasSent = this.senderPosition.getInto(this.sent);
    const sent = this.sent.value;
    // Spies do not wake the conductor, so a publication with spies never counts as idle.
    this.hasMoved = hasPublished || hasSent || this.hasSubscribers;
    if (!hasConsumers) {
      return this.pullLimitBack();
    }
    this.slowest = sent;
    if (this.hasSubscribers) {
      this.fastest = sent;
      this.scanSubscribers();
      this.updateMaxSpyPosition();
    }
    const window = this.quota === undefined ? this.windowLength : this.windowWithinQuota(this.quota);
    const newLimit = this.slowest + window;
    if (newLimit <= this.limit.value) {
      return 0;
    }
    this.cleanBehind(this.termLength);
    if (this.isWindowClean()) {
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

  private windowWithinQuota(quota: LogQuota): number {
    if (this.producers.value + this.leadLength > quota.end) {
      this.extendQuota(quota);
    }
    return this.slowest + this.windowLength <= quota.end ? this.windowLength : (quota.end - this.slowest) | 0;
  }

  /** @cold */
  private extendQuota(quota: LogQuota): void {
    const published = this.producers.value;
    const minLength = Math.min(this.windowLength, MIN_WINDOW_LENGTH);
    quota.extend(published + minLength, published + this.leadLength, Number.POSITIVE_INFINITY);
    this.leadLength = Math.min(Math.max(minLength, quota.length >>> 2), MAX_LEAD_LENGTH, this.windowLength);
  }

  /** The sender follows this position if spies simulate a connection. */
  private updateMaxSpyPosition(): void {
    // Spies may have moved on since the publisher was sampled. The next duty cycle sees that.
    const fastest = Math.min(this.fastest, this.producers.value);
    if (fastest > this.maxSpyPosition) {
      this.maxSpyPosition = fastest;
      this.state.maxSpyPosition = fastest;
    }
  }

  /** Without receivers the publisher must not write what nobody will get. */
  private pullLimitBack(): number {
    const sent = this.sent.value;
    if (this.limit.value <= sent) {
      return 0;
    }
    this.slowest = sent;
    this.setWindow(0);
    this.cleanBehind(this.termLength);
    return 1;
  }

  /**
   * Whether everything that the publisher may write in a whole window is zeroed. Terms are zeroed from start to end.
   */
  private isWindowClean(): boolean {
    const dirtyTerm = Math.floor(this.cleaner.position / this.termLength);
    const gap = Math.floor((this.slowest + this.windowLength) / this.termLength) - dirtyTerm;
    return gap < 2 || (gap === 2 && this.cleaner.position % this.termLength !== 0);
  }
}
