// SPDX-License-Identifier: Apache-2.0
/**
 * A service that sells seats, deduplicates retried requests, and keeps each sale until a feed has it. See README.md.
 */
import type { ClientSession, ClusteredService } from '@aeron/cluster';
import { SbeRouter } from '@aeron/codecs/sbe';
import {
  BatchFlyweight,
  type BuyFlyweight,
  type FetchFlyweight,
  type ReplyFields,
  ReplyFlyweight,
  Result,
  type SaleFields,
  SaleFlyweight,
  SEATS_SCHEMA,
  SoldSeatFlyweight,
} from './generated/index.ts';

/** How long a response is cached. A request's deadline may be at most this far ahead. */
export const DEDUPLICATION_WINDOW_MS = 120_000;
const MAX_BATCH_COUNT = 100;

interface Call {
  readonly session: ClientSession | undefined;
  readonly nowMs: number;
}

export function createService(): ClusteredService {
  const sold = new Set<number>();
  /** By request id, the oldest first. */
  const responses = new Map<bigint, ReplyFields>();
  let outbox: SaleFields[] = [];

  function sell(seat: number): Result {
    if (sold.has(seat)) {
      return Result.TAKEN;
    }
    sold.add(seat);
    outbox.push({ sequence: sold.size, seat });
    return Result.SOLD;
  }

  function buy({ requestId, deadlineMs, seat }: BuyFlyweight, { session, nowMs }: Call): void {
    for (const [id, { timeMs }] of responses) {
      if (timeMs >= nowMs - DEDUPLICATION_WINDOW_MS) {
        break;
      }
      responses.delete(id);
    }
    const timeMs = BigInt(nowMs);
    // When a response is evicted, the deadline of its request has passed. So a late duplicate can't be handled again.
    if (!responses.has(requestId) && deadlineMs >= nowMs && deadlineMs <= nowMs + DEDUPLICATION_WINDOW_MS) {
      responses.set(requestId, { requestId, timeMs, result: sell(seat) });
    }
    session?.send(
      ReplyFlyweight.encode(responses.get(requestId) ?? { requestId, timeMs, result: Result.BAD_DEADLINE }),
    );
  }

  function fetch({ requestId, durableSequence }: FetchFlyweight, { session }: Call): void {
    // A feed that is ahead of this service has sales that the service does not know, and acknowledges nothing.
    if (durableSequence <= sold.size) {
      outbox = outbox.filter(({ sequence }) => sequence > durableSequence);
    }
    const deletedSequence = sold.size - outbox.length;
    const sales = outbox
      .slice(0, MAX_BATCH_COUNT)
      .map((sale) => ({ sequence: sale.sequence, event: SaleFlyweight.encode(sale) }));
    session?.send(BatchFlyweight.encode({ requestId, deletedSequence, sales }));
  }

  const requests = new SbeRouter(SEATS_SCHEMA, { Buy: buy, Fetch: fetch });
  const saved = new SbeRouter(SEATS_SCHEMA, {
    SoldSeat: ({ seat }) => void sold.add(seat),
    Reply: (response) => void responses.set(response.requestId, response.toObject()),
    Sale: (sale) => void outbox.push(sale.toObject()),
  });

  return {
    async onStart(_cluster, snapshot) {
      for await (const { data } of snapshot ?? []) {
        saved.routeStrictly(data);
      }
    },
    onSessionMessage(session, nowMs, buffer, offset, length) {
      requests.route(buffer, offset, length, { session, nowMs });
    },
    onTakeSnapshot: () => [
      ...Array.from(sold, (seat) => SoldSeatFlyweight.encode({ seat })),
      ...Array.from(responses.values(), (response) => ReplyFlyweight.encode(response)),
      ...outbox.map((sale) => SaleFlyweight.encode(sale)),
    ],
  };
}
