// SPDX-License-Identifier: Apache-2.0
/** Fills a typed service with accounts. Then it calls one command after the other, while the members take snapshots. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ClusterTool } from '@aeron/cluster';
import { connect } from '@aeron/cluster/typed';
import { integer, text } from './arguments.ts';
import { accounts } from './typed-service.ts';

const ACCOUNT_COUNT = 1_000_000;
const ACCOUNTS_PER_CALL = 1000;
const SNAPSHOT_COUNT = 2;
const POLL_MS = 200;
/** One for the service, and one for the consensus module. */
const ENTRIES_PER_SNAPSHOT = 2;

await using client = await connect(accounts, { peers: text('peers').split(',') });
const tools = text('data')
  .split(',')
  .map((data) => new ClusterTool(`${data}/cluster`, { print: console.error, timeoutNs: '100s' }));
for (let first = 0; first < ACCOUNT_COUNT; first += ACCOUNTS_PER_CALL) {
  await client.open({ first, count: ACCOUNTS_PER_CALL });
}
await longestCallMs(sleep(integer('warmUpMs')));
const pauses: number[] = [];
while (pauses.length < SNAPSHOT_COUNT) {
  pauses.push(await longestCallMs(takeSnapshot()));
}
console.log(JSON.stringify({ pauseMs: Math.max(...pauses) }));

async function longestCallMs(work: Promise<unknown>): Promise<number> {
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

/** Ends when all members have stored it. */
async function takeSnapshot(): Promise<void> {
  const leader = tools[client.cluster.session?.leaderMemberId ?? -1] as ClusterTool;
  const last = Math.max(0, ...leader.recordingLog().map(({ logPosition }) => logPosition));
  if ((await leader.run('snapshot')) !== 0) {
    throw new Error('the leader takes no snapshot');
  }
  const hasStored = (tool: ClusterTool): boolean =>
    tool.recordingLog().filter(({ type, logPosition }) => type === 'SNAPSHOT' && logPosition > last).length >=
    ENTRIES_PER_SNAPSHOT;
  while (!tools.every(hasStored)) {
    await sleep(POLL_MS);
  }
}
