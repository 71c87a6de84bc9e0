// SPDX-License-Identifier: Apache-2.0
/**
 * Resends lost data in datagrams of up to an MTU, directly from the mapped terms. Runs in the sender. The range comes from the network and is
 * not trusted: only data that was sent before, that has not been cleaned, and that starts with the header of the requested frame is resent.
 *
 * @hot
 * @source aeron-driver/NetworkPublication
 */
import {
  computeMaxMessageLength,
  computePosition,
  DATA_HEADER_TERM_ID_OFFSET,
  DATA_HEADER_TERM_OFFSET_OFFSET,
  indexByPosition,
  TermScanner,
} from '@aeron/codecs/internal';
import { type AtomicBuffer, type AtomicCounter, Int64Cell } from '@aeron/core/internal';
import type { DataSenderOptions } from './data-sender.ts';
import type { SenderCounters } from './sender-counters.ts';
import type { StreamOutput } from './stream-output.ts';

export class Resender {
  /** Nothing below this position is resent, because its pages may have been given back. It only grows. */
  readonly start = new Int64Cell();
  readonly #terms: readonly AtomicBuffer[];
  readonly #termLength: number;
  readonly #initialTermId: number;
  readonly #mtuLength: number;
  readonly #senderPosition: AtomicCounter;
  readonly #output: StreamOutput;
  readonly #counters: SenderCounters;
  readonly #scanner = new TermScanner();
  /** Distance behind the sender position within which the log has not been cleaned. */
  readonly #windowLength: number;

  constructor({ log, mtuLength, output, counters, position }: Omit<DataSenderOptions, 'maxSendsPerPass'>) {
    this.#terms = log.terms;
    this.#termLength = log.termLength;
    this.#initialTermId = log.initialTermId;
    this.#senderPosition = position;
    this.#mtuLength = mtuLength;
    this.#output = output;
    this.#counters = counters;
    this.#windowLength = (log.termLength >> 1) + computeMaxMessageLength(log.termLength);
  }

  /** Raises `start` to what is out of reach for every NAK. */
  followSender(sent: Int64Cell): void {
    this.start.value = Math.max(this.start.value, sent.value - this.#windowLength);
  }

  /** @param length within the term. */
  resend(termId: number, termOffset: number, length: number): void {
    const senderPosition = this.#senderPosition.getPlain();
    const position = computePosition(termId, termOffset, this.#termLength, this.#initialTermId);
    const isInWindow =
      position >= this.start.value && position >= senderPosition - this.#windowLength && position < senderPosition;
    if (!isInWindow) {
      return;
    }
    const term = this.#terms[indexByPosition(position, this.#termLength)] as AtomicBuffer;
    const endOffset = termOffset + Math.min(length, senderPosition - position);
    let offset = termOffset;
    while (offset < endOffset && isFrameOf(term, offset, termId)) {
      const available = this.#scanner.scan(term, offset, Math.min(this.#mtuLength, endOffset - offset));
      if (available <= 0) {
        break;
      }
      const padding = this.#scanner.padding;
      if (this.#output.send(term, offset, available) !== available) {
        this.#counters.onShortSend();
        break;
      }
      offset += available + padding;
    }
    if (offset > termOffset) {
      this.#counters.onRetransmit(offset - termOffset);
    }
  }
}

function isFrameOf(term: AtomicBuffer, offset: number, termId: number): boolean {
  return (
    term.getInt32(offset + DATA_HEADER_TERM_OFFSET_OFFSET) === offset &&
    term.getInt32(offset + DATA_HEADER_TERM_ID_OFFSET) === termId
  );
}
