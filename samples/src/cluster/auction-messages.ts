// SPDX-License-Identifier: Apache-2.0
/** What the auction and its clients send each other, as JSON. */

export interface Bid {
  readonly bidder: string;
  readonly price: number;
}

export interface AuctionEvent {
  readonly event: 'welcome' | 'bid' | 'too low' | 'not a bid' | 'sold';
  /** Undefined if nobody has bid yet. */
  readonly highest: Bid | undefined;
}
