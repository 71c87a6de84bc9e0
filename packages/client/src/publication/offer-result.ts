// SPDX-License-Identifier: Apache-2.0
/**
 * The negative results of `offer`, `tryClaim` and similar calls. On success, these calls return a stream position.
 * Back-pressure is a normal result, never an exception.
 */
import {
  ADMIN_ACTION,
  BACK_PRESSURED,
  CLOSED,
  MAX_POSITION,
  MAX_POSITION_EXCEEDED,
  NOT_CONNECTED,
} from '@aeron/codecs/internal';
import { throwInvalidArgument } from '@aeron/core/internal';

export { ADMIN_ACTION, BACK_PRESSURED, CLOSED, MAX_POSITION_EXCEEDED, NOT_CONNECTED };

interface OfferResultRow {
  readonly code: number;
  readonly name: string;
  readonly isRetryable: boolean;
  /** Cause of the result, and how to fix it. */
  readonly advice: string;
}

/** All negative results of an offer. */
export const OFFER_RESULTS: readonly OfferResultRow[] = [
  {
    code: NOT_CONNECTED,
    name: 'NOT_CONNECTED',
    isRetryable: true,
    advice:
      'no subscriber is connected. Check that a subscription uses the same channel and stream id, that its driver is running, and that no firewall blocks the traffic',
  },
  {
    code: BACK_PRESSURED,
    name: 'BACK_PRESSURED',
    isRetryable: true,
    advice:
      'the usual cause is a subscriber that polls too slowly or not at all. To find the slow subscriber, run backlog-stat on the receiving machine',
  },
  {
    code: ADMIN_ACTION,
    name: 'ADMIN_ACTION',
    isRetryable: true,
    advice: 'the log buffer rotated to its next term (section), which is routine. Offer the message again',
  },
  {
    code: CLOSED,
    name: 'CLOSED',
    isRetryable: false,
    advice: 'the publication or its client was closed. Add a new publication',
  },
  {
    code: MAX_POSITION_EXCEEDED,
    name: 'MAX_POSITION_EXCEEDED',
    isRetryable: false,
    advice:
      'the stream reached its maximum position (total bytes). Add a new publication. To raise the limit, give it a larger term length',
  },
];

/** Explains a negative result of an offer, and what to do about it. */
export function offerAdvice(result: number): string {
  return OFFER_RESULTS.find(({ code }) => code === result)?.advice ?? 'unknown result';
}

/**
 * Name of the result of an offer: `NONE` for a position, `UNKNOWN` for a number that is not a known result.
 *
 * @source aeron-client/Publication
 */
export function errorString(position: number): string {
  return position >= 0 ? 'NONE' : (OFFER_RESULTS.find(({ code }) => code === position)?.name ?? 'UNKNOWN');
}

/**
 * Whether a failed offer can succeed if it is retried later. This is true for NOT_CONNECTED, BACK_PRESSURED and
 * ADMIN_ACTION. Returns false for a stream position, which means that the offer succeeded.
 */
export function isRetryable(position: number): boolean {
  checkOfferResult('position', position);
  return position === BACK_PRESSURED || position === ADMIN_ACTION || position === NOT_CONNECTED;
}

/** Throws INVALID_ARGUMENT unless `result` is an offer result. This catches passing the promise from `offerAsync`. */
export function checkOfferResult(name: string, result: number): void {
  if (!(Number.isInteger(result) && result >= MAX_POSITION_EXCEEDED && result <= MAX_POSITION)) {
    throwInvalidArgument(name, result, { expected: 'the result of an offer' });
  }
}
