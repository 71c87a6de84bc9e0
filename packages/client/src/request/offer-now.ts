// SPDX-License-Identifier: Apache-2.0
/** The fast path of requests and responses: no promise and no closure while flow control allows to publish. */
import type { AwaitableMessage } from '../publication/offer-queue.ts';
import type { Publication } from '../publication/publication.ts';

let currentValue = 0n;
const supplyCurrentValue = (): bigint => currentValue;

/** @returns false if the message must go through `offerAsync`. @throws as `offer`. */
export function offerNow(publication: Publication, message: AwaitableMessage, reservedValue: bigint): boolean {
  currentValue = reservedValue;
  return !publication.hasPendingOffers && publication.offer(message, supplyCurrentValue) >= 0;
}
