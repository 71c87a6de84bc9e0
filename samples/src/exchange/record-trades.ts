// SPDX-License-Identifier: Apache-2.0
/** A downstream consumer: a table in SQLite with one row for each trade. */
import type { ClientOf } from '@aeron/typed';
import Database from 'libsql';
import type { v2 } from './exchange.ts';

/**
 * Each row has its checkpoint, so the table gets each trade exactly once, even if this process is killed. The consumer
 * name makes the cluster retain the trades while the process is down.
 */
export async function recordTrades(exchange: ClientOf<typeof v2>, path = 'trades.db'): Promise<void> {
  const database = new Database(path);
  database.exec(`PRAGMA journal_mode = WAL; CREATE TABLE IF NOT EXISTS trades
    (position INTEGER PRIMARY KEY, checkpoint, timeMs, symbol, price, quantity, bidId, askId)`);
  const insert = database.prepare(
    'INSERT INTO trades VALUES (:position, :checkpoint, :timeMs, :symbol, :price, :quantity, :bidId, :askId)',
  );
  const last = database.prepare('SELECT checkpoint FROM trades ORDER BY position DESC LIMIT 1').pluck();
  console.log(`recording trades: path=${path}`);
  const trades = exchange.events.consume('sqlite', {
    only: ['trade'],
    checkpoint: () => last.all()[0] as string | undefined,
  });
  for await (const { offset, checkpoint, timeMs, data } of trades) {
    insert.run({ position: offset, checkpoint, timeMs, ...data });
  }
}
