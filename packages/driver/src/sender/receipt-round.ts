// SPDX-License-Identifier: Apache-2.0
/**
 * Determines whether the receivers of a stream have received it up to a position. Status messages alone do not show
 * this, because they report what was consumed, in steps of a quarter of the window. So the sender probes with a
 * heartbeat and an RTT request. See docs/internals/transport.md#delivery-at-close.
 *
 * This implementation's receivers respond to a probe with a status message that covers all received data.
 *
 * Java and C receivers only reply to the RTT request. But the heartbeat makes them send a NAK if anything is missing.
 * Therefore `NAK_FREE_REPLY_COUNT` replies without a NAK count as a receipt.
 */
import { type LogBuffers, producerPosition, Receipts } from '@aeron/codecs/internal';
import { type AtomicCounter, Backoff, type CycleTime, Queue } from '@aeron/core/internal';
import type { SharedPublicationState } from '../shared/shared-publication-state.ts';
import type { ReceiverReport } from '../strategies/flow-control.ts';
import type { MultiDestination } from './multi-destination.ts';
import { RECEIVER_TIMEOUT_NS, type ReceiverLiveness } from './receiver-liveness.ts';
import type { Heartbeats } from './stream-frames.ts';
import type { StreamOutput } from './stream-output.ts';

const FIRST_PROBE_INTERVAL_NS = 500_000;
const MAX_PROBE_INTERVAL_NS = 10_000_000;
/**
 * If a receiver sends this many RTT replies and no NAK, the receiver counts as having received the data. Exchanging
 * this many replies takes longer than a Java or C receiver needs to send a NAK and to repeat it.
 */
const NAK_FREE_REPLY_COUNT = 25;

/** How many timed-out receivers are remembered in case they return. */
const MAX_LOST_RECEIVERS = 64;

/** A receiver that timed out before it had acknowledged all published data. */
interface LostReceiver {
  readonly idLow: number;
  readonly idHigh: number;
  /** If the receiver returns at or before this position, it has skipped nothing. A new image would start later. */
  readonly maxResumePosition: number;
  readonly publishedPosition: number;
}

interface ProbedReceiver {
  readonly idLow: number;
  readonly idHigh: number;
  /**
   * Whether the receiver's window covers the position that is being confirmed. A receiver ignores heartbeats far beyond
   * its window, so while this is false, the absence of NAKs proves nothing.
   */
  isInWindow: boolean;
  nakFreeReplyCount: number;
  /** The time of the first probe that the receiver has not responded to. */
  inactiveSinceNs: number;
}

export interface ReceiptRequestsOptions {
  readonly log: LogBuffers;
  readonly state: SharedPublicationState;
  readonly position: AtomicCounter;
  readonly output: StreamOutput;
  readonly liveness: ReceiverLiveness;
  readonly heartbeats: Heartbeats;
}

/**
 * Serves receipt requests, with which publishers ask whether the receivers have all data. Publishers write the requests
 * into the log metadata. One round of probing serves all requests that were made before the round started.
 */
export class ReceiptRequests {
  /** The current round of probing. NAKs and RTT replies must be passed to this object. */
  round: ReceiptRound | undefined;
  readonly #options: ReceiptRequestsOptions;
  readonly #receipts: Receipts;
  /** The number of requests that have been served, including those of the current round. */
  #servedRequestCount = 0;
  readonly #lostReceivers = new Queue<LostReceiver>();
  /** The abandoned position, apart from that of `#lostReceivers`. */
  #finalAbandonedPosition = 0;

  constructor(options: ReceiptRequestsOptions) {
    this.#options = options;
    this.#receipts = new Receipts(options.log.metadata);
    this.#receipts.open(options.position.get());
    options.liveness.onTimeout = (idLow, idHigh, position) => this.#onReceiverTimeout(idLow, idHigh, position);
  }

  /** Whether a publisher is waiting for a receipt. Each run of the stream's job reads this, so it must not allocate. */
  get isPending(): boolean {
    return this.round !== undefined || this.#receipts.requestCount !== this.#servedRequestCount;
  }

  get isDeliveredAtClose(): boolean {
    return this.#receipts.isDeliveredAtClose;
  }

  /** Starts or advances a round of probing. Call this method while `isPending` is true. */
  poll(now: CycleTime): void {
    const { log, state, position, output, liveness, heartbeats } = this.#options;
    if (this.round === undefined) {
      this.#servedRequestCount = this.#receipts.requestCount;
      const publisherPosition = producerPosition(log.metadata, log.termLength, log.initialTermId);
      this.round = new ReceiptRound(publisherPosition, liveness, output.endpoint.destinations);
    }
    const { round } = this;
    if (round.poll(now.ns, position.getPlain())) {
      heartbeats.sendProbe();
    }
    if (round.isFinished) {
      if (round.hasLostReceiver) {
        this.#abandon(round.position);
      } else {
        this.#receipts.acknowledge(round.position, true);
      }
      state.completedReceiptCount = this.#servedRequestCount;
      this.round = undefined;
    }
  }

  onStatusMessage(report: ReceiverReport): void {
    this.round?.onStatusMessage(report);
    if (this.#lostReceivers.length > 0) {
      this.#checkReturn(report);
    }
  }

  /** Records the loss even if no publisher is waiting, because one may ask later. */
  #onReceiverTimeout(idLow: number, idHigh: number, reportedPosition: number): void {
    const { log, position, output } = this.#options;
    const publishedPosition = producerPosition(log.metadata, log.termLength, log.initialTermId);
    if (
      Math.max(reportedPosition, this.#receipts.ackedPosition) < publishedPosition &&
      !output.endpoint.destinations?.wasRemoved(idLow, idHigh)
    ) {
      const maxResumePosition = Math.max(reportedPosition, position.getPlain() - 1);
      this.#lostReceivers.push({ idLow, idHigh, maxResumePosition, publishedPosition });
      const forgotten = this.#lostReceivers.length > MAX_LOST_RECEIVERS ? this.#lostReceivers.shift() : undefined;
      this.#abandon(forgotten?.publishedPosition ?? 0);
    }
  }

  /** A lost receiver that returns with its old image gets the missing data by retransmission. */
  #checkReturn(report: ReceiverReport): void {
    for (let i = 0; i < this.#lostReceivers.length; i++) {
      const { idLow, idHigh, maxResumePosition, publishedPosition } = this.#lostReceivers.at(i) as LostReceiver;
      if (idLow === report.receiverIdLow && idHigh === report.receiverIdHigh) {
        this.#lostReceivers.removeAt(i);
        this.#abandon(report.isEndOfStream || report.position > maxResumePosition ? publishedPosition : 0);
        return;
      }
    }
  }

  /** Abandons the stream up to `position` for good, and publishes the resulting abandoned position. */
  #abandon(position: number): void {
    this.#finalAbandonedPosition = Math.max(this.#finalAbandonedPosition, position);
    const lostPosition = this.#lostReceivers.at(-1)?.publishedPosition ?? 0;
    this.#receipts.acknowledge(Math.max(this.#finalAbandonedPosition, lostPosition), false);
  }

  /** Tells publishers not to wait for receipts when they close, because the sender would no longer respond. */
  close(): void {
    this.#receipts.isDeliveredAtClose = false;
  }
}

class ReceiptRound {
  readonly position: number;
  /** Whether a receiver has timed out or failed before it acknowledged the data. */
  hasLostReceiver = false;
  readonly #liveness: ReceiverLiveness;
  readonly #destinations: MultiDestination | undefined;
  /** The receivers that have not acknowledged the data yet. Those that connect during the round are not probed. */
  #pendingReceivers: ProbedReceiver[];
  #nextProbeNs = Number.NEGATIVE_INFINITY;
  readonly #probeBackoff = new Backoff(FIRST_PROBE_INTERVAL_NS, MAX_PROBE_INTERVAL_NS);

  constructor(position: number, liveness: ReceiverLiveness, destinations: MultiDestination | undefined) {
    this.#destinations = destinations;
    this.position = position;
    this.#liveness = liveness;
    this.#pendingReceivers = liveness
      .ids()
      .map((id) => ({ ...id, isInWindow: false, nakFreeReplyCount: 0, inactiveSinceNs: Number.POSITIVE_INFINITY }));
  }

  get isFinished(): boolean {
    return this.#pendingReceivers.length === 0;
  }

  /** Drops the receivers that were removed or timed out. @returns whether to send a probe now. */
  poll(nowNs: number, sentPosition: number): boolean {
    if (nowNs < this.#nextProbeNs) {
      return false;
    }
    this.#pendingReceivers = this.#pendingReceivers.filter(
      ({ idLow, idHigh }) => !this.#destinations?.wasRemoved(idLow, idHigh),
    );
    const liveReceivers = this.#pendingReceivers.filter(({ idLow, idHigh }) => this.#liveness.contains(idLow, idHigh));
    this.hasLostReceiver ||= liveReceivers.length < this.#pendingReceivers.length;
    this.#pendingReceivers = liveReceivers;
    this.#nextProbeNs = nowNs + this.#probeBackoff.next();
    if (sentPosition < this.position) {
      return false;
    }
    for (const receiver of liveReceivers) {
      receiver.inactiveSinceNs = Math.min(receiver.inactiveSinceNs, nowNs);
    }
    return !this.isFinished;
  }

  /**
   * Stops waiting for a receiver that has reached the position, or that announces end of stream. In the second case the
   * receiver either has all the data, or has unsubscribed.
   */
  onStatusMessage({ receiverIdLow, receiverIdHigh, position, windowLength, isEndOfStream }: ReceiverReport): void {
    const receiver = this.#find(receiverIdLow, receiverIdHigh);
    if (receiver !== undefined) {
      receiver.isInWindow ||= position + windowLength >= this.position;
      receiver.nakFreeReplyCount = receiver.isInWindow ? receiver.nakFreeReplyCount : 0;
      this.hasLostReceiver ||=
        isEndOfStream && position < this.position && this.#nextProbeNs - receiver.inactiveSinceNs > RECEIVER_TIMEOUT_NS;
      this.#removeIf(isEndOfStream || position >= this.position, receiver);
    }
  }

  onRttReply(idLow: number, idHigh: number): void {
    const receiver = this.#find(idLow, idHigh);
    if (receiver !== undefined) {
      receiver.inactiveSinceNs = Number.POSITIVE_INFINITY;
      this.#removeIf(++receiver.nakFreeReplyCount >= NAK_FREE_REPLY_COUNT && receiver.isInWindow, receiver);
    }
  }

  /** Restarts the count of replies for all receivers, because a NAK does not identify which receiver sent it. */
  onNak(): void {
    for (const receiver of this.#pendingReceivers) {
      receiver.nakFreeReplyCount = 0;
    }
  }

  #find(idLow: number, idHigh: number): ProbedReceiver | undefined {
    return this.#pendingReceivers.find((receiver) => receiver.idLow === idLow && receiver.idHigh === idHigh);
  }

  #removeIf(hasConfirmed: boolean, receiver: ProbedReceiver): void {
    if (hasConfirmed) {
      this.#pendingReceivers.splice(this.#pendingReceivers.indexOf(receiver), 1);
    }
  }
}
