// SPDX-License-Identifier: Apache-2.0
/** The negative results of an offer. They have the same values as in Java Aeron. */

/** No subscriber is connected. */
export const NOT_CONNECTED = -1;
/** Flow control does not allow publishing, because a subscriber is too far behind. Retry later. */
export const BACK_PRESSURED = -2;
/** The log rotated to the next term. Retry immediately. */
export const ADMIN_ACTION = -3;
/** The publication is closed. */
export const CLOSED = -4;
/** The stream has reached its maximum position, so nothing more can be published to it. */
export const MAX_POSITION_EXCEEDED = -5;
