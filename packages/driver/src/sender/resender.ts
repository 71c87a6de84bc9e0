// SPDX-License-Identifier: Apache-2.0
/**
 * Resends lost data in datagrams of up to an MTU, directly from the mapped terms. Runs in the sender. The requested
 * range comes from the network and is not trusted. Data is resent only if it was sent before, has not been cleaned, and
 * starts with the header of the requested frame.
 *
 * Some network paths silently drop large datagrams (an MTU black hole). So a range that is requested repeatedly is
 * resent in small datagrams. A frame that is too large for a small datagram is sent alone. If that frame never arrives,
 * the error log reports the problem.
 *
 * @hot
 * @source aeron-driver/NetworkPublication
 */
import {
  computePosition,
  DATA_HEADER_TERM_ID_OFFSET,
  DATA_HEADER_TERM_OFFSET_OFFSET,
  indexByPosition,
  resendWindowLength,
  TermScanner,
} from '@aeron/codecs/internal';
import { type AtomicBuffer, type AtomicCounter, type CycleTime, Int64Cell } from '@aeron/core/internal';
import { largeDatagramsWarning, PATH_WARNING_INTERVAL_NS, SMALL_DATAGRAM_BYTES } from '../channels/path-problems.ts';
import type { SenderConfig } from '../config/agent-configs.ts';
import type { ConductorOutbox } from '../shared/driver-queues.ts';
import { GROUP_RESEND_MARGIN_BYTES, type SharedPublicationState } from '../shared/shared-publication-state.ts';
import type { DriverEvents } from '../status/driver-events.ts';
import type { FlowControl } from '../strategies/flow-control.ts';
import { MAX_OPEN_GAPS } from '../strategies/open-gaps.ts';
import type { ConnectionSetup } from './connection-setup.ts';
import type { DataSenderOptions } from './data-sender.ts';
import { PacedOutput, type PacedOutputOptions } from './paced-output.ts';
import type { ReceiverLiveness } from './receiver-liveness.ts';
import { type NakRange, type Resend, RetransmitHandler } from './retransmit-handler.ts';
import type { SenderCounters } from './sender-counters.ts';
import type { StreamOutput } from './stream-output.ts';

/** After this many retransmissions, a range is resent in small datagrams. Ordinary loss rarely needs this many. */
const MAX_FULL_SIZE_RESENDS = 3;
/**
 * A range counts as stuck once it has been requested for this long. A receiver that gets no packets times out after 10
 * s, so a NAK after that time shows that heartbeats reach the receiver, but the data does not.
 */
const RANGE_STUCK_AFTER_NS = 11_000_000_000;
/** A range counts as repaired if no receiver has requested it in this time. */
const RANGE_REPAIRED_AFTER_NS = 2_000_000_000;

/** How often the sender tells the conductor the lowest position that may still need to be resent. */
const RESEND_START_INTERVAL_NS = 50_000_000;

export interface LossRepairOptions
  extends Omit<DataSenderOptions, 'maxSendsPerPass'>,
    Omit<PacedOutputOptions, 'resender' | 'flowControl'> {
  readonly state: SharedPublicationState;
  readonly config: SenderConfig;
  readonly events: DriverEvents;
  readonly flowControl: FlowControl;
  readonly liveness: ReceiverLiveness;
  readonly setup: ConnectionSetup;
  readonly naksReceived: AtomicCounter;
  readonly outbox: ConductorOutbox;
}

/** Handles one stream's NAKs, and tells the conductor from which position to retain the log for retransmissions. */
export class LossRepair {
  readonly paced: PacedOutput;
  readonly #options: LossRepairOptions;
  readonly #retransmits: RetransmitHandler;
  readonly #resender: Resender;
  readonly #resend: Resend;
  readonly #neededPosition = new Int64Cell();
  #resendStartDeadlineNs = Number.NEGATIVE_INFINITY;
  /**
   * One requested range is monitored, to detect that its retransmissions never arrive. These fields hold the range's
   * start, the time of its last NAK, and the time after which a further NAK marks the range as stuck.
   */
  #watchedTermId = 0;
  #watchedTermOffset = 0;
  readonly #lastWatchedNakNs = new Int64Cell();
  readonly #stuckAtNs = new Int64Cell();

  constructor(options: LossRepairOptions) {
    const { spec, config, counters, events } = options;
    const resender = new Resender(options);
    this.#options = options;
    this.#resender = resender;
    this.paced = new PacedOutput({ ...options, resender });
    this.#resend = (termId, termOffset, length) => {
      if (events.isOn.RESEND) {
        this.#logResend(termId, termOffset, length);
      }
      this.paced.resend(termId, termOffset, length, options.job.schedule.now);
    };
    this.#retransmits = new RetransmitHandler({
      delayNs: config.retransmitUnicastDelayNs,
      lingerNs: config.retransmitUnicastLingerNs,
      maxResend: spec.maxResend,
      hasGroupSemantics: spec.isMulticastSemantics,
      onOverflow: () => counters.onRetransmitOverflow(),
    });
  }

  onNak(range: NakRange, sourceAddress: string, now: CycleTime): void {
    this.#options.naksReceived.incrementRelease();
    this.paced.onNak(sourceAddress);
    this.resend(range, now);
    this.#watchForStuckRange(range, now);
  }

  resend(range: NakRange, now: CycleTime): void {
    const { log, flowControl } = this.#options;
    this.#retransmits.processTimeouts(this.#resend, now);
    this.#retransmits.onNak(range, log.termLength, flowControl, this.#resend, now);
  }

  #watchForStuckRange({ termId, termOffset }: NakRange, now: CycleTime): void {
    if (this.#stuckAtNs.value === 0 || now.ns - this.#lastWatchedNakNs.value > RANGE_REPAIRED_AFTER_NS) {
      this.#watchedTermId = termId;
      this.#watchedTermOffset = termOffset;
      this.#stuckAtNs.value = now.ns + RANGE_STUCK_AFTER_NS;
    }
    if (termId === this.#watchedTermId && termOffset === this.#watchedTermOffset) {
      this.#lastWatchedNakNs.value = now.ns;
      if (now.ns > this.#stuckAtNs.value) {
        this.#stuckAtNs.value = now.ns + PATH_WARNING_INTERVAL_NS;
        this.#reportStuck();
      }
    }
  }

  /** @cold */
  #reportStuck(): void {
    const { spec, log, liveness, output, outbox } = this.#options;
    const length = this.#resender.firstDatagramLength(this.#watchedTermId, this.#watchedTermOffset);
    const start = computePosition(this.#watchedTermId, this.#watchedTermOffset, log.termLength, log.initialTermId);
    const slowest = this.#neededPosition;
    slowest.value = Number.POSITIVE_INFINITY;
    liveness.clampToSlowest(slowest, this.#resender.start);
    // Warn only if the slowest receiver would accept the range: a receiver discards data that ends more than half a
    // term ahead of its subscribers. If no live receiver is behind the range, the position of the NAK's sender is
    // unknown.
    const wouldReceiverAccept = slowest.value <= start && start + length <= slowest.value + log.termLength / 2;
    // On a congested path, the range may only have waited for its turn.
    if (length > SMALL_DATAGRAM_BYTES && wouldReceiverAccept && this.#resender.wasResentOften(start)) {
      outbox.onError(largeDatagramsWarning(spec, length, output.endpoint.channel.uri));
    }
  }

  /** Sends the delayed retransmissions that are due. @returns whether to poll again in the next duty cycle. */
  poll(now: CycleTime): boolean {
    // The end of a linger time matters only to the next NAK.
    const isActive = this.#retransmits.isActive && this.#options.config.retransmitUnicastDelayNs > 0;
    if (isActive) {
      this.#retransmits.processTimeouts(this.#resend, now);
    }
    if (now.ns > this.#resendStartDeadlineNs) {
      this.#publishResendStart(now);
    }
    return isActive;
  }

  #publishResendStart(now: CycleTime): void {
    const { spec, state, position, liveness, setup } = this.#options;
    const { start } = this.#resender;
    const neededPosition = this.#neededPosition;
    this.#resendStartDeadlineNs = now.ns + RESEND_START_INTERVAL_NS;
    position.getInto(neededPosition);
    this.#resender.followSender(neededPosition);
    neededPosition.value -= spec.isMulticastSemantics ? GROUP_RESEND_MARGIN_BYTES : 0;
    liveness.clampToSlowest(neededPosition, start);
    setup.clampToSetupPosition(neededPosition, now);
    start.value = Math.max(start.value, neededPosition.value);
    state.putResendStart(start);
  }

  /** @cold */
  #logResend(termId: number, termOffset: number, resendLength: number): void {
    const { spec, output, events } = this.#options;
    const { sessionId, streamId } = spec;
    const channel = output.endpoint.channel.uri;
    events.log('RESEND', { sessionId, streamId, termId, termOffset, resendLength, channel });
  }
}

class Resender {
  /** Nothing below this position is resent, because the pages there may have been released. The position only grows. */
  readonly start = new Int64Cell();
  readonly #terms: readonly AtomicBuffer[];
  readonly #termLength: number;
  readonly #initialTermId: number;
  readonly #mtuLength: number;
  readonly #senderPosition: AtomicCounter;
  readonly #output: StreamOutput;
  readonly #counters: SenderCounters;
  readonly #scanner = new TermScanner();
  /** How far behind the sender position data can be resent. The log is not yet cleaned within this distance. */
  readonly #resendWindowLength: number;
  /** The start positions (low 32 bits) of the most recently resent ranges, and how many times each was resent. */
  readonly #rangeStarts = new Int32Array(MAX_OPEN_GAPS);
  readonly #resendCounts = new Uint8Array(MAX_OPEN_GAPS);
  #nextIndex = 0;

  constructor({ log, mtuLength, output, counters, position }: Omit<DataSenderOptions, 'maxSendsPerPass'>) {
    this.#terms = log.terms;
    this.#termLength = log.termLength;
    this.#initialTermId = log.initialTermId;
    this.#senderPosition = position;
    this.#mtuLength = mtuLength;
    this.#output = output;
    this.#counters = counters;
    this.#resendWindowLength = resendWindowLength(log.termLength);
  }

  /** Raises `start` to at most `#resendWindowLength` behind the sender position, because older data is never resent. */
  followSender(sent: Int64Cell): void {
    this.start.value = Math.max(this.start.value, sent.value - this.#resendWindowLength);
  }

  /**
   * Resends a range, which must end within the term. It stops after the datagram that exhausts the budget.
   *
   * @returns the length of the resent part.
   */
  resend(termId: number, termOffset: number, length: number, budget: number): number {
    const senderPosition = this.#senderPosition.getPlain();
    const position = computePosition(termId, termOffset, this.#termLength, this.#initialTermId);
    if (
      position < this.start.value ||
      position < senderPosition - this.#resendWindowLength ||
      position >= senderPosition
    ) {
      return 0;
    }
    const term = this.#terms[indexByPosition(position, this.#termLength)] as AtomicBuffer;
    const endOffset = termOffset + Math.min(length, senderPosition - position);
    const index = this.#rangeStarts.indexOf(position | 0);
    const useSmallDatagrams = this.wasResentOften(position | 0);
    const { destinations } = this.#output;
    let offset = termOffset;
    while (offset < endOffset && offset - termOffset < budget && hasExpectedFrameHeader(term, offset, termId)) {
      const available = this.#scan(term, offset, Math.min(this.#mtuLength, endOffset - offset), useSmallDatagrams);
      if (available <= 0) {
        break;
      }
      const padding = this.#scanner.padding;
      if (destinations !== undefined) {
        destinations.resendEnd.value = position + offset - termOffset + available;
      }
      if (this.#output.send(term, offset, available) !== available) {
        this.#counters.onShortSend();
        break;
      }
      offset += available + padding;
    }
    if (offset > termOffset) {
      this.#counters.onRetransmit(offset - termOffset);
      this.#countRetransmission(index, position | 0);
    }
    return offset - termOffset;
  }

  wasResentOften(position: number): boolean {
    const index = this.#rangeStarts.indexOf(position | 0);
    return index >= 0 && this.#resendCounts[index] === MAX_FULL_SIZE_RESENDS;
  }

  /** The length of the smallest datagram that starts at this position; 0 if it can't be resent. @cold */
  firstDatagramLength(termId: number, termOffset: number): number {
    const position = computePosition(termId, termOffset, this.#termLength, this.#initialTermId);
    if (position < this.start.value || position >= this.#senderPosition.getPlain()) {
      return 0;
    }
    const term = this.#terms[indexByPosition(position, this.#termLength)] as AtomicBuffer;
    const maxLength = Math.min(this.#mtuLength, this.#termLength - termOffset);
    return hasExpectedFrameHeader(term, termOffset, termId) ? this.#scan(term, termOffset, maxLength, true) : 0;
  }

  #scan(term: AtomicBuffer, offset: number, maxLength: number, useSmallDatagrams: boolean): number {
    const available = this.#scanner.scan(
      term,
      offset,
      useSmallDatagrams ? Math.min(maxLength, SMALL_DATAGRAM_BYTES) : maxLength,
    );
    return available < 0 && -available <= maxLength ? this.#scanner.scan(term, offset, -available) : available;
  }

  /**
   * Counts one retransmission of a range. @param index the range's index in `#rangeStarts`, or -1 if the range is new.
   */
  #countRetransmission(index: number, start: number): void {
    if (index >= 0) {
      this.#resendCounts[index] = Math.min((this.#resendCounts[index] as number) + 1, MAX_FULL_SIZE_RESENDS);
    } else {
      this.#rangeStarts[this.#nextIndex] = start;
      this.#resendCounts[this.#nextIndex] = 1;
      this.#nextIndex = (this.#nextIndex + 1) % MAX_OPEN_GAPS;
    }
  }
}

function hasExpectedFrameHeader(term: AtomicBuffer, offset: number, termId: number): boolean {
  return (
    term.getInt32(offset + DATA_HEADER_TERM_OFFSET_OFFSET) === offset &&
    term.getInt32(offset + DATA_HEADER_TERM_ID_OFFSET) === termId
  );
}
