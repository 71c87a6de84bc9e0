// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by browser/streams for the page, and cluster/topics for the data of the view.
/** The page beside two topic servers that have the same cluster id, and a topic of the same name. */
import { tmpdir } from 'node:os';
import { connect, type TopicClient } from '@aeron/topics';
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { LONG_LEADER_TIMEOUTS, useTimeouts } from '../support/timeouts.ts';
import { Viewer } from './support/viewer.ts';

const SECRET = 'confidential';

useTimeouts(LONG_LEADER_TIMEOUTS);

const cleanUps: (() => unknown)[] = [];
const driverDirectories: string[] = [];

async function serve(): Promise<TopicClient> {
  const nodes = await ClusterNodes.plan({ count: 1, parentDirectory: tmpdir() });
  cleanUps.unshift(() => nodes.close());
  nodes.serveTopics(0);
  driverDirectories.push(nodes.directory(0, 'driver'));
  const client = await connect({ members: nodes.addresses, connectTimeoutMs: 90_000, errorHandler: () => undefined });
  cleanUps.unshift(() => client.close());
  return client;
}

afterAll(async () => {
  for (const cleanUp of cleanUps) {
    await cleanUp();
  }
});

it('shows why consumers wait, for each cluster, and leads with the one that is stuck', async () => {
  const viewer = await Viewer.launch();
  cleanUps.unshift(() => viewer.close());
  const [shop, bank] = [await serve(), await serve()];
  const [hooks, others] = [await shop.topic('hooks'), await bank.topic('hooks')];
  const stop = new AbortController();
  const { signal } = stop;
  await hooks.publish(SECRET, { key: `${SECRET}-key` });
  for await (const _ of hooks.consume('journal')) {
    break;
  }
  const workers = [
    hooks.work('sender', { backoff: '1h', signal }, ({ offset }) => {
      if (offset === 0) {
        throw new Error(`${SECRET} error`);
      }
    }),
    others.work('audit', { signal }, () => undefined),
  ];
  const publishing = setInterval(() => void hooks.publish(SECRET).catch(() => undefined), 100);
  cleanUps.unshift(() => {
    clearInterval(publishing);
    stop.abort();
    return Promise.allSettled(workers);
  });

  await viewer.open(...driverDirectories);
  const { page, findings } = viewer;
  await viewer.sees(
    /^\d+ problems? (\d+ notices? )?critical The consumer journal .* stuck: no instance is running/,
    findings,
  );
  await viewer.press(/^Show: The consumer journal/);
  const cardOf = (title: string, { cluster }: TopicClient) =>
    page.getByRole('region', { name: `${title}Cluster 0 (${cluster.incarnationId})`, exact: true });
  const card = cardOf('Topics of ', shop);
  await viewer.sees(
    /hooks journal stuck no instance is running.* hooks sender \w+ 1 message waiting for a retry 1 /,
    card,
  );
  await viewer.sees(/Published to hooks [1-9][\d.]*\/s Done journal 0\/s sender [1-9][\d.]*\/s/, card);
  await card.getByRole('img', { name: /^Lag in messages over time, at most [1-9]/ }).waitFor();
  await viewer.sees(/Dead letters hooks audit up to date – 1 0\/s 0 – 0 Published/, cardOf('Topics of ', bank));
  await viewer.screenshot('topics', 8000);
  expect(await findings.textContent()).not.toContain('consumer sender');
  const response = await page.waitForResponse((response) => response.request().resourceType() === 'fetch');
  expect(await response.text()).toContain('"name":"sender"');
  expect(await response.text()).not.toContain(SECRET);

  await viewer.press(/^Clusters/);
  for (const client of [shop, bank]) {
    await viewer.sees(/Member 0 leads/, cardOf('', client));
    expect(await cardOf('', client).getByRole('article').count()).toBe(1);
  }
  expect(viewer.complaints).toEqual([]);
});
