// SPDX-License-Identifier: Apache-2.0
/** What admission remembers about each caller and each session. */
import { CallerAccount, SessionAccount } from './turns.ts';

/** Each byte of an invalid request in the log adds this many bytes to the debt of its caller. */
const INVALID_BYTE_WEIGHT = 16;
const FORGIVEN_BYTES_PER_REVIEW = 16 * 1024;
const MAX_DEBT_BYTES = 64 * 1024 * 1024;
/**
 * The least debt that a caller has after a rejection. It keeps the caller's messages under validation for some seconds.
 */
const REJECTION_DEBT_BYTES = 64 * 1024;

/**
 * A caller runs into debt when it sends invalid requests. While it has debt, its messages are validated before they
 * enter the log. It pays the debt off by sending valid messages, or by waiting.
 */
export class Caller extends CallerAccount {
  readonly identity: string;
  debtBytes = 0;
  /** Whether an invalid request of this caller has reached the log since the last review. */
  #hasNewDebt = false;

  constructor(identity: string) {
    super();
    this.identity = identity;
  }

  /** Adds debt, when a service has found `length` bytes of invalid requests of this caller in the log. */
  onInvalidRequests(length: number): void {
    this.#hasNewDebt ||= length > 0;
    this.debtBytes = Math.min(this.debtBytes + INVALID_BYTE_WEIGHT * Math.max(length, 0), MAX_DEBT_BYTES);
  }

  /** Call it when validation has kept a message of this caller out of the log. */
  onRejected(): void {
    this.debtBytes = Math.max(this.debtBytes, REJECTION_DEBT_BYTES);
  }

  /** Reduces the debt, when a message of this caller has entered the log. */
  onAppended(length: number): void {
    this.debtBytes = Math.max(this.debtBytes - length, 0);
  }

  /** Call it once a second. It forgives some debt, but only if the caller has stopped sending invalid requests. */
  review(): void {
    this.debtBytes = Math.max(this.debtBytes - (this.#hasNewDebt ? 0 : FORGIVEN_BYTES_PER_REVIEW), 0);
    this.#hasNewDebt = false;
  }
}

/**
 * The admission account of a session. Its fields describe the session's next message, which the ingress delivers
 * repeatedly until admission has taken it.
 */
export class Session extends SessionAccount {
  declare readonly caller: Caller;
  /** It is `early` during an early validation, and `doubtful` if that has not accepted the message. */
  validation: 'none' | 'early' | 'doubtful' | 'pending' | 'accepted' | 'rejected' = 'none';
  /** The query that asks the service about the message, while a validation is pending. */
  validationQueryId = 0;
  /**
   * If the message is a batch that is being split: the number of calls that remain, and the offset of the first
   * remaining call.
   */
  restCount = 0;
  restOffset = 0;
  /** Whether the disks were full when admission began to handle the message. */
  isAtFullDisk = false;
}
