// SPDX-License-Identifier: Apache-2.0
/** The state that admission control keeps for each caller and each session. */
import { CallerAccount, SessionAccount } from './fair-scheduler.ts';

/** Each byte of an invalid request in the log adds this many bytes to the caller's penalty. */
const PENALTY_PER_INVALID_BYTE = 16;
const PENALTY_DECAY_BYTES = 16 * 1024;
const MAX_PENALTY_BYTES = 64 * 1024 * 1024;
/** The minimum penalty after a rejection. It ensures that the caller's messages are validated for several seconds. */
const REJECTION_PENALTY_BYTES = 64 * 1024;

/**
 * A caller incurs a penalty when it sends invalid requests. While it has a penalty, its messages are validated before
 * they enter the log. The penalty decreases as the caller sends valid messages, or over time.
 */
export class AdmissionCaller extends CallerAccount {
  readonly identity: string;
  penaltyBytes = 0;
  /** Whether an invalid request from this caller has entered the log since the last call of `review`. */
  #hasNewPenalty = false;

  constructor(identity: string) {
    super();
    this.identity = identity;
  }

  /** Increases the penalty when a service finds `length` bytes of this caller's invalid requests in the log. */
  onInvalidRequests(length: number): void {
    this.#hasNewPenalty ||= length > 0;
    this.penaltyBytes = Math.min(this.penaltyBytes + PENALTY_PER_INVALID_BYTE * Math.max(length, 0), MAX_PENALTY_BYTES);
  }

  /** Must be called when validation rejects a message from this caller before it enters the log. */
  onRejected(): void {
    this.penaltyBytes = Math.max(this.penaltyBytes, REJECTION_PENALTY_BYTES);
  }

  /** Reduces the penalty when a message from this caller enters the log. */
  onAppended(length: number): void {
    this.penaltyBytes = Math.max(this.penaltyBytes - length, 0);
  }

  /** Decays the penalty, unless the caller is still sending invalid requests. Call it once a second. */
  review(): void {
    this.penaltyBytes = Math.max(this.penaltyBytes - (this.#hasNewPenalty ? 0 : PENALTY_DECAY_BYTES), 0);
    this.#hasNewPenalty = false;
  }
}

/**
 * The admission account of a session. Its fields describe the session's next message, which the ingress delivers
 * repeatedly until admission accepts it.
 */
export class AdmissionSession extends SessionAccount {
  declare readonly caller: AdmissionCaller;
  /**
   * The state of the message's validation. `early` means that a pre-check against possibly stale state is running.
   * `unverified` means that the pre-check did not accept the message, so a full validation must follow.
   */
  validation: 'none' | 'early' | 'unverified' | 'pending' | 'accepted' | 'rejected' = 'none';
  /** The id of the query that asks the service to validate the message, while that validation is pending. */
  validationQueryId = 0;
  /** For a batch that is being split: the number of calls not yet appended, and the offset of the first of them. */
  remainingCount = 0;
  nextCallOffset = 0;
  /** Whether the disks were full when admission started to handle the message. */
  wasDiskFullAtStart = false;
}
