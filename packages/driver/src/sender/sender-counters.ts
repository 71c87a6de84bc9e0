// SPDX-License-Identifier: Apache-2.0
/**
 * The system counters that the sender updates. They are accessed by id, so any thread can use them. Counters that other
 * agents also update use an atomic add. The rest use a plain add and a release store.
 *
 * @hot
 */

import { SystemCounterId, type SystemCounterName } from '@aeron/codecs/internal';
import { type AtomicBuffer, AtomicCounter } from '@aeron/core/internal';
import { limitCounter } from '../status/system-counters.ts';

/** @source aeron-driver/SystemCounters */
export class SenderCounters {
  readonly bytesSent: AtomicCounter;
  readonly heartbeatsSent: AtomicCounter;
  readonly naksReceived: AtomicCounter;
  readonly statusMessagesReceived: AtomicCounter;
  readonly statusMessagesRejected: AtomicCounter;
  readonly errorFramesReceived: AtomicCounter;
  readonly senderFlowControlLimits: AtomicCounter;
  readonly maxCycleTime: AtomicCounter;
  readonly cycleTimeThresholdExceeded: AtomicCounter;
  readonly conductorProxyFails: AtomicCounter;
  readonly resolutionChanges: AtomicCounter;
  readonly unsolicitedSetupsThrottled: AtomicCounter;
  /** Counts the sends that a socket did not fully accept. After one, the sender polls the control sockets at once. */
  shortSendCount = 0;
  /** The bytes of data and heartbeats sent in the current pass. */
  bytesSentInPass = 0;
  publicationCount = 0;
  /** The total bytes retransmitted since the sender started. Used to limit the retransmissions in one pass. */
  retransmittedLength = 0;
  readonly #shortSends: AtomicCounter;
  readonly #invalidPackets: AtomicCounter;
  readonly #retransmitsSent: AtomicCounter;
  readonly #retransmittedBytes: AtomicCounter;
  readonly #retransmitOverflow: AtomicCounter;

  constructor(values: AtomicBuffer) {
    const counter = (name: SystemCounterName): AtomicCounter => new AtomicCounter(values, SystemCounterId[name]);
    this.bytesSent = counter('BYTES_SENT');
    this.heartbeatsSent = counter('HEARTBEATS_SENT');
    this.naksReceived = counter('NAK_MESSAGES_RECEIVED');
    this.statusMessagesReceived = counter('STATUS_MESSAGES_RECEIVED');
    this.statusMessagesRejected = counter('STATUS_MESSAGES_REJECTED');
    this.errorFramesReceived = counter('ERROR_FRAMES_RECEIVED');
    this.senderFlowControlLimits = counter('SENDER_FLOW_CONTROL_LIMITS');
    this.maxCycleTime = counter('SENDER_MAX_CYCLE_TIME');
    this.cycleTimeThresholdExceeded = counter('SENDER_CYCLE_TIME_THRESHOLD_EXCEEDED');
    this.conductorProxyFails = counter('CONDUCTOR_PROXY_FAILS');
    this.resolutionChanges = counter('RESOLUTION_CHANGES');
    this.unsolicitedSetupsThrottled = limitCounter(values, 'UNSOLICITED_SETUPS');
    this.#shortSends = counter('SHORT_SENDS');
    this.#invalidPackets = counter('INVALID_PACKETS');
    this.#retransmitsSent = counter('RETRANSMITS_SENT');
    this.#retransmittedBytes = counter('RETRANSMITTED_BYTES');
    this.#retransmitOverflow = counter('RETRANSMIT_OVERFLOW');
  }

  onShortSend(): void {
    this.shortSendCount++;
    this.#shortSends.increment();
  }

  onInvalidPacket(): void {
    this.#invalidPackets.increment();
  }

  onRetransmit(length: number): void {
    this.retransmittedLength += length;
    this.#retransmitsSent.incrementRelease();
    this.#retransmittedBytes.getAndAddRelease(length);
  }

  onRetransmitOverflow(): void {
    this.#retransmitOverflow.increment();
  }
}
