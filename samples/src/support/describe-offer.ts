// SPDX-License-Identifier: Apache-2.0
/** Describes the result of an offer with the messages of the Java samples. */
import { ADMIN_ACTION, BACK_PRESSURED, CLOSED, MAX_POSITION_EXCEEDED, NOT_CONNECTED } from '@aeron/client';

const FAILURES: Readonly<Record<number, string>> = {
  [BACK_PRESSURED]: 'Offer failed due to back pressure',
  [NOT_CONNECTED]: 'Offer failed because publisher is not connected to a subscriber',
  [ADMIN_ACTION]: 'Offer failed because of an administration action in the system',
  [CLOSED]: 'Offer failed because publication is closed',
  [MAX_POSITION_EXCEEDED]: 'Offer failed due to publication reaching its max position',
};

/** @param success message for a successful offer. */
export function describeOffer(result: number, success: string): string {
  return FAILURES[result] ?? success;
}
