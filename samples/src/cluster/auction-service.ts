// SPDX-License-Identifier: Apache-2.0
/**
 * An auction that survives the loss of a machine. The highest bid wins if nobody outbids it in time. Run it on three
 * nodes on this machine:
 *
 *     npx --no-install aeron-cluster dev --nodes 3 samples/dist/auction-service.js
 *
 * @source aeron-samples/tutorial.cluster.BasicAuctionClusteredService
 */
import type { ClientSession, Cluster, ClusteredService, SnapshotMessages } from '@aeron/cluster';
import type { AtomicBuffer } from '@aeron/core';
import type { AuctionEvent, Bid } from './auction-messages.ts';

const AUCTION_END_TIMER = 1;
const MAX_NAME_LENGTH = 100;
const TIME_TO_OUTBID_MS = 5000;

class AuctionService implements ClusteredService {
  #cluster: Cluster | undefined;
  #highest: Bid | undefined;

  /** After a restart, the state comes from the last snapshot. The later messages are then replayed. */
  async onStart(cluster: Cluster, snapshot: SnapshotMessages | undefined): Promise<void> {
    this.#cluster = cluster;
    for await (const message of snapshot ?? []) {
      this.#highest = parseBid(message.text());
      if (this.#highest === undefined) {
        throw new Error(`the snapshot has an unknown message: ${message.text()}`);
      }
    }
  }

  onSessionOpen(session: ClientSession): void {
    session.send(encode({ event: 'welcome', highest: this.#highest }));
  }

  onSessionMessage(
    session: ClientSession | undefined,
    timestamp: number,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ): void {
    const bid = parseBid(Buffer.from(buffer.subarray(offset, length)).toString());
    if (bid === undefined) {
      session?.send(encode({ event: 'not a bid', highest: this.#highest }));
      return;
    }
    if (bid.price <= (this.#highest?.price ?? 0)) {
      session?.send(encode({ event: 'too low', highest: this.#highest }));
      return;
    }
    this.#highest = bid;
    this.#broadcast({ event: 'bid', highest: bid });
    // The message timestamp is the same on all members, unlike a local clock. A timer with the same id is rescheduled.
    this.#cluster?.scheduleTimer(AUCTION_END_TIMER, timestamp + TIME_TO_OUTBID_MS);
  }

  onTimerEvent(): void {
    this.#broadcast({ event: 'sold', highest: this.#highest });
    this.#highest = undefined;
  }

  onTakeSnapshot(): readonly string[] {
    return this.#highest === undefined ? [] : [JSON.stringify(this.#highest)];
  }

  /** All members do this. Only the leader's messages reach the clients. */
  #broadcast(news: AuctionEvent): void {
    for (const session of this.#cluster?.sessions ?? []) {
      session.send(encode(news));
    }
  }
}

/** Never throws. An error would leave the client without a response. */
function parseBid(text: string): Bid | undefined {
  try {
    const { bidder, price } = JSON.parse(text);
    return typeof bidder === 'string' && bidder.length <= MAX_NAME_LENGTH && Number.isSafeInteger(price)
      ? { bidder, price }
      : undefined;
  } catch {
    return undefined;
  }
}

function encode(news: AuctionEvent): string {
  return JSON.stringify(news);
}

export function createService(): ClusteredService {
  return new AuctionService();
}
