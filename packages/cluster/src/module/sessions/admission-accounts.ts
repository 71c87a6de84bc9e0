// SPDX-License-Identifier: Apache-2.0
/** What admission remembers about each caller and each session. */
import { CallerAccount, SessionAccount } from './fair-scheduler.ts';

/** Each byte of an invalid request in the log adds this many bytes to the debt of its caller. */
const INVALID_BYTE_WEIGHT = 16;
const PENALTY_DECAY_BYTES = 16 * 1024;
const MAX_PENALTY_BYTES = 64 * 1024 * 1024;
/**
 * The least debt that a caller has after a rejection. It keeps the caller's messages under validation for some seconds.
 */
const REJECTION_PENALTY_BYTES = 64 * 1024;

/**
 * A caller runs into debt when it sends invalid requests. While it has debt, its messages are validated before they
 * enter the log. It pays the debt off by sending valid messages, or by waiting.
 */
export class AdmissionCaller extends CallerAccount {
  readonly identity: string;
  penaltyBytes = 0;
  /** Whether an invalid request of this caller has reached the log since the last review. */
  #hasNewPenalty = false;

  constructor(identity: string) {
    super();
    this.identity = identity;
  }

  /** Adds debt, when a service has found `length` bytes of invalid requests of this caller in the log. */
  onInvalidRequests(length: number): void {
    this.#hasNewPenalty ||= length > 0;
    this.penaltyBytes = Math.min(this.penaltyBytes + INVALID_BYTE_WEIGHT * Math.max(length, 0), MAX_PENALTY_BYTES);
  }

  /** Call it when validation has kept a message of this caller out of the log. */
  onRejected(): void {
    this.penaltyBytes = Math.max(this.penaltyBytes, REJECTION_PENALTY_BYTES);
  }

  /** Reduces the debt, when a message of this caller has entered the log. */
  onAppended(length: number): void {
    this.penaltyBytes = Math.max(this.penaltyBytes - length, 0);
  }

  /** Call it once a second. It forgives some debt, but only if the caller has stopped sending invalid requests. */
  review(): void {
    this.penaltyBytes = Math.max(this.penaltyBytes - (this.#hasNewPenalty ? 0 : PENALTY_DECAY_BYTES), 0);
    this.#hasNewPenalty = false;
  }
}

/**
 * The admission account of a session. Its fields describe the session's next message, which the ingress delivers
 * repeatedly until admission has taken it.
 */
export class AdmissionSession extends SessionAccount {
  declare readonly caller: AdmissionCaller;
  /** It is `early` during an early validation, and `doubtful` if that has not accepted the message. */
  validation: 'none' | 'early' | 'unverified' | 'pending' | 'accepted' | 'rejected' = 'none';
  /** The query that asks the service about the message, while a validation is pending. */
  validationQueryId = 0;
  /**
   * If the message is a batch that is being split: the number of calls that remain, and the offset of the first
   * remaining call.
   */
  remainingCount = 0;
  remainingOffset = 0;
  /** Whether the disks were full when admission began to handle the message. */
  isAtFullDisk = false;
}
