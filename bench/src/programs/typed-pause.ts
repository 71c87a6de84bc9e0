// SPDX-License-Identifier: Apache-2.0
/** Fills a typed service with accounts. Then it calls one command after the other, while the members take snapshots. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@aeron/typed';
import { integer, text } from './arguments.ts';
import { Snapshots } from './snapshots.ts';
import { accounts } from './typed-service.ts';

const ACCOUNT_COUNT = 1_000_000;
const ACCOUNTS_PER_CALL = 1000;
const SNAPSHOT_COUNT = 2;

await using client = await connect(accounts, { members: text('peers').split(',') });
const snapshots = new Snapshots(
  text('data')
    .split(',')
    .map((data) => `${data}/cluster`),
);
for (let first = 0; first < ACCOUNT_COUNT; first += ACCOUNTS_PER_CALL) {
  await client.open({ first, count: ACCOUNTS_PER_CALL });
}
await maxCallMs(sleep(integer('warmUpMs')));
const pauses: number[] = [];
while (pauses.length < SNAPSHOT_COUNT) {
  pauses.push(await maxCallMs(snapshots.take(await snapshots.findLeader())));
}
console.log(JSON.stringify({ pauseMs: Math.max(...pauses) }));

async function maxCallMs(work: Promise<unknown>): Promise<number> {
  let isOver = false;
  let longestMs = 0;
  const ended = work.finally(() => {
    isOver = true;
  });
  const call = async (): Promise<void> => {
    while (!isOver) {
      const startMs = performance.now();
      await client.deposit(`account-${Math.floor(Math.random() * ACCOUNT_COUNT)}`);
      longestMs = Math.max(longestMs, performance.now() - startMs);
    }
  };
  await Promise.all([ended, call()]);
  return longestMs;
}
