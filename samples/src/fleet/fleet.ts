// SPDX-License-Identifier: Apache-2.0
/**
 * A fleet of taxis. Vehicles publish their trips, a journal keeps each trip once in SQLite, and workers share the
 * billing. The lines that use Aeron are marked. All others are application logic. See docs/guides/topics.
 */
import { setTimeout } from 'node:timers/promises';
import type { Topic, TopicCalls } from '@aeron/thin-client';
import Database from 'libsql';
import { Trip } from './trip.ts';

const CENTS_PER_KM = 180;

export type Trips = Topic<Trip, Trip>;

export function openTrips(client: TopicCalls): Promise<Trips> {
  return client.topic('trips', { schema: Trip, maxAge: '7d', maxBytes: '10g' }); // Aeron
}

/** A restarted vehicle sends its trips again. The topic deduplicates them by id. */
export async function drive(trips: Trips, vehicle: string, tripCount: number, pauseMs: number): Promise<void> {
  for (let number = 0; number < tripCount; number++) {
    // One passenger of the first taxi has closed their account.
    const account = vehicle === 'taxi-1' && number === 7 ? 'closed' : `account-${number % 20}`;
    const trip = { id: `${vehicle}/${number}`, vehicle, km: 1 + (number % 9), account };
    await trips.publish(trip, { id: trip.id, key: vehicle }); // Aeron
    await setTimeout(pauseMs);
  }
}

export function openDatabase(path: string): Database.Database {
  const database = new Database(path);
  database.exec(`PRAGMA busy_timeout = 10000; PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;
    CREATE TABLE IF NOT EXISTS journal (offset INTEGER PRIMARY KEY, checkpoint, id, vehicle, km, account);
    CREATE TABLE IF NOT EXISTS invoices (id PRIMARY KEY, account, cents)`);
  return database;
}

/**
 * Each row has its checkpoint, so the journal gets each trip exactly once. Its key fences off an instance that was
 * replaced.
 */
export async function keepJournal(trips: Trips, database: Database.Database, signal: AbortSignal): Promise<void> {
  const insert = database.prepare(
    'INSERT OR IGNORE INTO journal VALUES (:offset, :checkpoint, :id, :vehicle, :km, :account)',
  );
  const last = database.prepare('SELECT checkpoint FROM journal ORDER BY offset DESC LIMIT 1').pluck();
  const journal = trips.consume('journal', { checkpoint: () => last.all()[0] as string | undefined, signal }); // Aeron
  for await (const { offset, checkpoint, value } of journal) {
    // Aeron
    insert.run({ offset, checkpoint, ...value });
  }
}

/** Any number of processes can run this. A trip can be delivered twice, so its id is the key of the invoice. */
export function bill(trips: Trips, database: Database.Database, signal: AbortSignal): Promise<void> {
  const insert = database.prepare('INSERT OR IGNORE INTO invoices VALUES (:id, :account, :cents)');
  const charge = ({ id, account, km }: Trip): void => {
    if (account === 'closed') {
      throw new Error(`the account of trip ${id} is closed`);
    }
    insert.run({ id, account, cents: CENTS_PER_KM * km });
  };
  return trips.work('billing', { maxDeliveries: 3, backoff: '200ms', signal }, ({ value }) => charge(value)); // Aeron
}
