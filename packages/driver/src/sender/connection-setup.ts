// SPDX-License-Identifier: Apache-2.0
/**
 * Sets up the connections of one stream. It sends SETUP frames until a receiver has sent a status message, and whenever
 * a receiver requests one. While a receiver joins, the sender position is held near the position in the SETUP. Runs in
 * the sender.
 *
 * @hot
 * @source aeron-driver/NetworkPublication
 */
import { isTrusted } from '@aeron/codecs/internal';
import { type AtomicCounter, Backoff, type CycleTime, type Int64Cell } from '@aeron/core/internal';
import type { SenderPublicationSpec } from '../shared/agent-commands.ts';
import type { SharedPublicationState } from '../shared/shared-publication-state.ts';
import type { StreamReceivers } from './receiver-liveness.ts';
import type { SenderCounters } from './sender-counters.ts';
import type { StreamFrames } from './stream-frames.ts';
import type { StreamOutput } from './stream-output.ts';

/** Minimum interval between two SETUP frames. */
const SETUP_INTERVAL_NS = 100_000_000;
/** The maximum backoff between SETUP frames to an unresponsive address that an untrusted peer specified. */
const MAX_SETUP_BACKOFF_NS = 1_600_000_000;
/**
 * While spies simulate a connection, the sender position follows the fastest spy. When a receiver is about to join, the
 * sender position stops following the spy for this long.
 */
const JOIN_TIMEOUT_NS = 3 * SETUP_INTERVAL_NS;
/**
 * A new destination gets SETUP frames at this short interval for `FAST_SETUP_DURATION_NS`, because a destination is
 * often added just before its receiver starts to listen.
 */
const FAST_SETUP_INTERVAL_NS = 10_000_000;
const FAST_SETUP_DURATION_NS = 500_000_000;

export interface ConnectionSetupOptions {
  readonly spec: SenderPublicationSpec;
  readonly state: SharedPublicationState;
  readonly position: AtomicCounter;
  readonly output: StreamOutput;
  readonly frames: StreamFrames;
  readonly receivers: StreamReceivers;
  readonly counters: SenderCounters;
  readonly connectionTimeoutNs: number;
}

/** Sends the SETUP frames of one stream. An "unsolicited" SETUP is one that no receiver requested. */
export class ConnectionSetup {
  /** Whether a receiver has ever sent a status message. */
  hasConnected = false;
  /** Whether a receiver has requested a SETUP. It stays true until a SETUP is sent while a receiver is connected. */
  isSetupRequested = false;
  /** No SETUP is sent until this time. */
  suppressedUntilNs = Number.NEGATIVE_INFINITY;
  /** The time of the next SETUP to new destinations. Infinity if there are no new destinations. */
  nextFastSetupNs = Number.POSITIVE_INFINITY;
  readonly #output: StreamOutput;
  readonly #spec: SenderPublicationSpec;
  readonly #state: SharedPublicationState;
  readonly #position: AtomicCounter;
  readonly #frames: StreamFrames;
  readonly #receivers: StreamReceivers;
  readonly #counters: SenderCounters;
  readonly #connectionTimeoutNs: number;
  readonly #isForUntrustedPeer: boolean;
  readonly #backoff = new Backoff(SETUP_INTERVAL_NS, MAX_SETUP_BACKOFF_NS);
  /** The current interval between unsolicited SETUP frames. Used only if an untrusted peer chose the destination. */
  #setupBackoffNs = 0;
  /** The time and stream position of the last unsolicited SETUP sent while no receiver was known to be joining. */
  #unsolicitedSetupNs = Number.NEGATIVE_INFINITY;
  #unsolicitedSetupPosition = 0;
  /**
   * Until this time, the sender position does not follow the spies. A receiver joins at the position in the SETUP. If
   * the sender moved more than half a term beyond that position, the sender would reject the receiver's status
   * messages, and the receiver would get no data.
   */
  #joinDeadlineNs = Number.NEGATIVE_INFINITY;
  /** The position in a recent SETUP. Data from there on must be kept, even before the first status message. */
  #setupPosition = 0;
  #setupResponseDeadlineNs = Number.NEGATIVE_INFINITY;
  #nextRejectionReportNs = Number.NEGATIVE_INFINITY;
  #fastSetupEndNs = 0;
  #fastSetupPosition = 0;

  constructor(options: ConnectionSetupOptions) {
    const { spec } = options;
    this.#output = options.output;
    this.#spec = spec;
    this.#state = options.state;
    this.#position = options.position;
    this.#frames = options.frames;
    this.#receivers = options.receivers;
    this.#counters = options.counters;
    this.#connectionTimeoutNs = options.connectionTimeoutNs;
    this.#isForUntrustedPeer = spec.owner !== undefined && !isTrusted(spec.owner);
  }

  /** Whether the connection setup has no work that needs polling in every duty cycle. */
  get isIdle(): boolean {
    return (
      (this.hasConnected || this.#isForUntrustedPeer) && !this.isSetupRequested && !this.#spec.spiesSimulateConnection
    );
  }

  /** Sends a SETUP if one is due. Once the stream has connected, it is needed only while `isSetupRequested` is true. */
  poll(now: CycleTime): void {
    if (this.isSetupRequested || (!this.hasConnected && this.#maySendUnsolicited(now))) {
      this.#sendIfDue(now);
    }
  }

  /**
   * Starts to send SETUP frames to a new destination. Does nothing if spies simulate a connection, because such a
   * stream must not be delayed for a receiver that may never join. Also does nothing for a stream to an untrusted peer.
   */
  onDestinationAdded(now: CycleTime): void {
    if (!this.#isForUntrustedPeer && !this.#spec.spiesSimulateConnection) {
      this.nextFastSetupNs = now.ns;
      this.#fastSetupEndNs = now.ns + FAST_SETUP_DURATION_NS;
      this.#fastSetupPosition = this.#position.getPlain();
    }
  }

  /**
   * Sends a SETUP to new destinations until data flows. Once data flows, this is not needed, because a receiver that
   * gets data of an unknown stream requests a SETUP. See docs/internals/consensus.md#leadership-transfer.
   *
   * @cold
   */
  sendFastSetup(now: CycleTime): void {
    const position = this.#position.getPlain();
    const hasFastSetupEnded =
      now.ns > this.#fastSetupEndNs || position !== this.#fastSetupPosition || this.#state.isEndOfStream;
    const { endpoint } = this.#output;
    const addresses = hasFastSetupEnded ? [] : (endpoint.destinations?.unresponsiveAddresses() ?? []);
    this.nextFastSetupNs = addresses.length === 0 ? Number.POSITIVE_INFINITY : now.ns + FAST_SETUP_INTERVAL_NS;
    if (addresses.length > 0) {
      endpoint.retryHandshakesNow(addresses);
      this.#sendSetup(position, now);
    }
  }

  /**
   * Called when a receiver is about to join. The sender then stops following the spies for a short time. That happens
   * at most once per connection timeout, so that a receiver that keeps requesting a SETUP but never joins can't stall
   * the stream permanently.
   */
  expectReceiver(now: CycleTime): void {
    if (!this.#receivers.hasReceivers && now.ns > this.#joinDeadlineNs + this.#connectionTimeoutNs) {
      this.#joinDeadlineNs = now.ns + JOIN_TIMEOUT_NS;
    }
  }

  onSetupRequested(now: CycleTime): void {
    this.expectReceiver(now);
    this.isSetupRequested = true;
  }

  onStatusMessage(): void {
    if (!this.#spec.isMulticastSemantics) {
      this.#setupResponseDeadlineNs = Number.NEGATIVE_INFINITY;
    }
    this.hasConnected = true;
    this.#joinDeadlineNs = Number.NEGATIVE_INFINITY;
  }

  /**
   * Whether to report a receiver's rejection of the SETUP. Each resent SETUP causes another error frame, so at
   * most one rejection is reported per connection timeout.
   */
  takeRejection(now: CycleTime): boolean {
    const isDue = !this.hasConnected && now.ns >= this.#nextRejectionReportNs;
    if (isDue) {
      this.#nextRejectionReportNs = now.ns + this.#connectionTimeoutNs;
    }
    return isDue;
  }

  /** Lowers `position` to the position of a recent SETUP, if a receiver may still respond to that SETUP. */
  clampToSetupPosition(position: Int64Cell, now: CycleTime): void {
    if (now.ns <= this.#setupResponseDeadlineNs) {
      position.value = Math.min(position.value, this.#setupPosition);
    }
  }

  /**
   * Whether the fastest spy determines the sender position. In that state, a SETUP would be out of date before its
   * receiver had responded. So the sender sends heartbeats instead. The heartbeats make a receiver request a SETUP, and
   * the sender then waits for that receiver to join.
   */
  followsSpies(now: CycleTime): boolean {
    return (
      this.#spec.spiesSimulateConnection &&
      !this.#receivers.hasReceivers &&
      this.#state.hasSpies &&
      now.ns > this.#joinDeadlineNs
    );
  }

  /**
   * Moves the sender position to the position of the fastest spy. There is one exception while a receiver may still
   * respond to the last SETUP: the sender position does not follow a spy that is more than a quarter of a term beyond
   * the position in that SETUP.
   */
  followSpies(now: CycleTime): void {
    const spyPosition = this.#state.maxSpyPosition;
    const isSpyTooFarAhead =
      now.ns < this.#unsolicitedSetupNs + JOIN_TIMEOUT_NS &&
      spyPosition > this.#unsolicitedSetupPosition + (this.#spec.termLength >> 2);
    if (!isSpyTooFarAhead) {
      this.#position.proposeMaxRelease(spyPosition);
    }
  }

  /**
   * Whether an unsolicited SETUP may be sent. While `followsSpies` is true, only the first such SETUP is sent. That
   * SETUP lets a receiver that is already listening get the stream from its start.
   */
  #maySendUnsolicited(now: CycleTime): boolean {
    return this.#unsolicitedSetupNs === Number.NEGATIVE_INFINITY || !this.followsSpies(now);
  }

  #sendIfDue(now: CycleTime): void {
    if (now.ns <= this.suppressedUntilNs || (!this.isSetupRequested && !this.#tryAcquireUnsolicited(now))) {
      return;
    }
    this.suppressedUntilNs = now.ns + SETUP_INTERVAL_NS;
    if (this.isSetupRequested) {
      this.#receivers.onSetupSent();
    }
    const position = this.#position.getPlain();
    if (!this.isSetupRequested && now.ns > this.#joinDeadlineNs) {
      this.#unsolicitedSetupNs = now.ns;
      this.#unsolicitedSetupPosition = position;
    }
    this.#sendSetup(position, now);
    // Keep sending SETUP frames until a receiver is connected.
    if (this.#receivers.hasReceivers) {
      this.isSetupRequested = false;
    }
  }

  #sendSetup(position: number, now: CycleTime): void {
    if (now.ns > this.#setupResponseDeadlineNs) {
      this.#setupPosition = position;
    }
    this.#setupResponseDeadlineNs = now.ns + this.#connectionTimeoutNs;
    // Try twice, because an ICMP "port unreachable" for any stream makes the next send on a connected socket fail.
    if (!this.#frames.sendSetup() && !this.#frames.sendSetup()) {
      this.#counters.onShortSend();
    }
  }

  /**
   * Whether an unsolicited SETUP is due. If a peer specified the address, SETUPs use backoff, because the address
   * may belong to a third party. This prevents an amplification attack on that party.
   */
  #tryAcquireUnsolicited(now: CycleTime): boolean {
    if (!this.#isForUntrustedPeer) {
      return true;
    }
    const lastSetupNs = this.suppressedUntilNs - SETUP_INTERVAL_NS;
    if (this.#state.isEndOfStream || now.ns - lastSetupNs <= this.#setupBackoffNs) {
      return false;
    }
    const intervalNs = this.#backoff.next();
    if (intervalNs === MAX_SETUP_BACKOFF_NS && this.#setupBackoffNs < intervalNs) {
      this.#counters.unsolicitedSetupsThrottled.increment();
    }
    this.#setupBackoffNs = intervalNs;
    return true;
  }
}
