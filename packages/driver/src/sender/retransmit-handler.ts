// SPDX-License-Identifier: Apache-2.0
/**
 * Responds to NAKs with retransmissions, after an optional delay. After a retransmission, NAKs for the same data are
 * ignored for a while, because those NAKs were sent before the retransmission arrived. Runs in the sender.
 *
 * Each retransmission in progress is an "action". A unicast stream has one action, which each new NAK replaces. A
 * stream to a group has a limited number of actions. If all are in use, a NAK is counted and dropped, and the receiver
 * repeats the NAK.
 */
import type { CycleTime } from '@aeron/core/internal';
import type { FlowControl } from '../strategies/flow-control.ts';

const INACTIVE = 0;
const DELAYED = 1;
const LINGERING = 2;

interface RetransmitAction {
  state: typeof INACTIVE | typeof DELAYED | typeof LINGERING;
  termId: number;
  termOffset: number;
  length: number;
  expiryNs: number;
}

export interface RetransmitOptions {
  readonly delayNs: number;
  readonly lingerNs: number;
  /** The maximum number of concurrent retransmissions of a stream to a group. */
  readonly maxResend: number;
  readonly hasGroupSemantics: boolean;
  readonly onOverflow: () => void;
}

export type Resend = (termId: number, termOffset: number, length: number) => void;

/** The range of a NAK, validated by the caller. */
export interface NakRange {
  readonly termId: number;
  readonly termOffset: number;
  readonly length: number;
}

/** @source aeron-driver/RetransmitHandler */
export class RetransmitHandler {
  readonly #actions: RetransmitAction[];
  readonly #options: RetransmitOptions;
  #activeCount = 0;

  constructor(options: RetransmitOptions) {
    this.#options = options;
    this.#actions = Array.from({ length: options.hasGroupSemantics ? options.maxResend : 1 }, () => ({
      state: INACTIVE,
      termId: 0,
      termOffset: 0,
      length: 0,
      expiryNs: 0,
    }));
  }

  /** Whether any retransmission is waiting for its delay, or was just sent and still suppresses duplicate NAKs. */
  get isActive(): boolean {
    return this.#activeCount > 0;
  }

  onNak(nak: NakRange, termLength: number, flowControl: FlowControl, resend: Resend, now: CycleTime): void {
    if (nak.length === 0) {
      return;
    }
    const action = this.#actionFor(nak);
    if (action === undefined) {
      return;
    }
    action.termId = nak.termId;
    action.termOffset = nak.termOffset;
    action.length = flowControl.maxRetransmissionLength(nak.termOffset, nak.length, termLength);
    if (this.#options.delayNs === 0) {
      this.#resend(action, resend, now);
    } else {
      this.#activate(action, DELAYED, now.ns + this.#options.delayNs);
    }
  }

  processTimeouts(resend: Resend, now: CycleTime): void {
    if (this.#activeCount === 0) {
      return;
    }
    for (const action of this.#actions) {
      if (action.state === INACTIVE || action.expiryNs >= now.ns) {
        continue;
      }
      if (action.state === DELAYED) {
        this.#resend(action, resend, now);
      } else {
        this.#deactivate(action);
      }
    }
  }

  /**
   * Returns the retransmit action to use for a NAK. Returns undefined if an active action already covers the start of
   * the requested range, or if no action is available.
   */
  #actionFor(nak: NakRange): RetransmitAction | undefined {
    let freeAction: RetransmitAction | undefined;
    for (const action of this.#actions) {
      if (action.state === INACTIVE) {
        freeAction ??= action;
        continue;
      }
      const isCoveredByAction =
        action.termId === nak.termId &&
        nak.termOffset >= action.termOffset &&
        nak.termOffset < action.termOffset + action.length;
      if (isCoveredByAction) {
        return undefined;
      }
      if (!this.#options.hasGroupSemantics) {
        freeAction = action;
      }
    }
    if (freeAction === undefined) {
      this.#options.onOverflow();
    }
    return freeAction;
  }

  #resend(action: RetransmitAction, resend: Resend, now: CycleTime): void {
    resend(action.termId, action.termOffset, action.length);
    this.#activate(action, LINGERING, now.ns + this.#options.lingerNs);
  }

  #activate(action: RetransmitAction, state: typeof DELAYED | typeof LINGERING, expiryNs: number): void {
    this.#activeCount += action.state === INACTIVE ? 1 : 0;
    action.state = state;
    action.expiryNs = expiryNs;
  }

  #deactivate(action: RetransmitAction): void {
    action.state = INACTIVE;
    this.#activeCount--;
  }
}
