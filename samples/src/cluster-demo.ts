// SPDX-License-Identifier: Apache-2.0
/**
 * Shows that a cluster survives the loss of its leader: starts three nodes, counts through them, kills the leader
 * half-way, and checks that every number was counted once. Then it corrupts the log of the killed node, and the node
 * repairs it. `npm start -- cluster` runs it. The exit code is 1 if a number is missing or duplicated.
 */
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { AeronView } from '@aeron/view';
import { count } from './cluster-demo/count.ts';
import { LocalCluster } from './cluster-demo/local-cluster.ts';
import { parseOptions } from './options/parse-options.ts';
import { connect } from './support/connect.ts';
import { connectCluster } from './support/connect-cluster.ts';
import { runProgram } from './support/program.ts';

const SERVICE = fileURLToPath(new URL('./counting-service.js', import.meta.url));

await runProgram('cluster-demo', async (interruption) => {
  const options = parseOptions({
    name: 'cluster-demo',
    description: 'Runs a counter on a cluster of three nodes on this machine, kills the leader, and corrupts its log.',
    options: ['messages'],
    defaults: {
      'aeron.sample.messages': '10000',
      'aeron.sample.embeddedMediaDriver': 'true',
      'aeron.cluster.message.timeout': '30s',
    },
  });
  const { properties, settings } = options;
  const total = settings.messages;
  const startMs = performance.now();

  console.log('Starting three nodes. Each is a process with a copy of the counting service.');
  await using cluster = await LocalCluster.start(SERVICE, properties);
  await using view = await AeronView.launch({ directories: [cluster.directory] });
  console.log(`Watch them live at ${view.url} (they run as long as you watch)`);
  const stopping = AbortSignal.any([interruption, cluster.failed]);
  await cluster.awaitOutput(/member \d+ leads/, stopping);
  console.log(`They elected a leader after ${seconds(performance.now() - startMs)}.`);

  await using session = await connect(options, stopping);
  const { ingressEndpoints } = cluster;
  await using client = await connectCluster(session, { ...options, settings: { ...settings, ingressEndpoints } });
  console.log(`Counting to ${total}. A number is counted once a majority of the nodes has it.`);
  let leader = 0;
  const { counted, duplicates, repeated, outageMs } = await count(client, {
    total,
    signal: session.stopping,
    onHalf: () => {
      leader = client.session?.leaderMemberId ?? 0;
      console.log(
        `Half of them are acknowledged. Killing the leader, member ${leader}: kill -9 ${cluster.kill(leader)}`,
      );
    },
  });

  console.log(`The outage lasted ${seconds(outageMs)}. The others missed its heartbeats and elected a new leader.`);
  console.log(`The client resent ${repeated} numbers, because the leader died before it acknowledged them.`);
  const isIntact = counted === total && duplicates === 0;
  console.log(
    isIntact
      ? `Nothing was lost, and nothing was duplicated: ${counted} of ${total} numbers are counted.`
      : `FAILED: ${counted} of ${total} numbers are counted, and ${duplicates} messages were duplicated.`,
  );
  process.exitCode = isIntact ? 0 : 1;

  console.log(`Flipping one bit in the log of member ${leader}, and restarting it.`);
  const corruptMs = performance.now();
  await cluster.corruptAndRestart(leader);
  console.log(`It does not vote, because ${await cluster.awaitOutput(/the log is corrupt: .*/, stopping)}`);
  await cluster.awaitOutput(/repair complete/, stopping);
  console.log(`It repaired its log from the others after ${seconds(performance.now() - corruptMs)}.`);
  while (view.isWatched && !stopping.aborted) {
    await setTimeout(200);
  }
});

function seconds(durationMs: number): string {
  return `${(durationMs / 1000).toFixed(1)} s`;
}
