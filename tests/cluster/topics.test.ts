// SPDX-License-Identifier: Apache-2.0
/** `aeron-topics` as an operator uses it, beside applications with their own drivers. */
import { readdirSync, rmSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodePlatform } from '@aeron/core/internal';
import { MachineObserver } from '@aeron/driver/internal-observe';
import { connect, type Topic, type TopicClient } from '@aeron/topics';
import { usedMetrics } from '../monitoring/shipped.ts';
import { Child } from '../support/child.ts';
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { freeAddress } from '../support/ports.ts';
import { LONG_LEADER_TIMEOUTS, useTimeouts } from '../support/timeouts.ts';
import { until } from '../support/until.ts';

/** Only stops a test that hangs. */
const LIMIT_MS = 200_000;
const PACKAGES = join(__dirname, '..', '..', 'packages');
const PROGRAM = join(PACKAGES, 'topics/dist/bin/aeron-topics.js');

jest.setTimeout(LIMIT_MS);
useTimeouts(LONG_LEADER_TIMEOUTS);

let nodes: ClusterNodes;
let self: string;
let health: string;
let client: TopicClient;
let trips: Topic;

async function tool(words: string, input: string | Buffer = ''): Promise<string> {
  const timeout = words.startsWith('restore') ? [] : ['--timeout', '100s'];
  const child = new Child(PROGRAM, ['--members', self, ...timeout, ...words.split(' ')]);
  child.process.stdin?.end(input);
  const { code, stdout, stderr } = await child.ended;
  return `${code} ${stdout}${stderr}`;
}

const rowsOf = (output: string): unknown[] => (output.slice(2).match(/.+/g) ?? []).map((line) => JSON.parse(line));

beforeAll(async () => {
  nodes = await ClusterNodes.plan({ count: 1, parentDirectory: tmpdir() });
  [self, health] = [nodes.addresses[0] as string, await freeAddress()];
  nodes.serveTopics(0, ['--health', health]);
  client = await connect({ members: [self], connectTimeoutMs: LIMIT_MS, errorHandler: () => undefined });
});

afterAll(async () => {
  await client?.close();
  await nodes?.close();
});

it('creates, publishes and tails, as text and as JSON', async () => {
  expect(await tool('create trips --max-age 7d --max-bytes 1g --encoding any')).toMatch(
    /^0 TOPIC.*\ntrips +0 +0 +0 B +7 d +1 GiB/,
  );
  trips = await client.topic('trips', { maxAge: '7d' });
  expect(await tool('publish trips --key k', 'one\ntwo\u001b[2J\n')).toBe('0 published: count=2 lastOffset=1\n');
  expect(rowsOf(await tool('publish trips {"km":3} --typed --id t --json'))).toMatchObject([{ lastOffset: 2 }]);
  await trips.publish(Uint8Array.of(255));
  expect(await tool('tail trips --from 1 --end 2')).toMatch(/^0 1 {2}\d{4}-.*Z {2}key=k {2}two\\u001b\[2J\n$/);
  expect(rowsOf(await tool('tail trips --from 1h --end now --json'))).toMatchObject([
    { offset: 0, key: 'k', value: 'one' },
    { offset: 1 },
    { id: 't', value: { km: 3 } },
    { value: { base64: '/w==' } },
  ]);
});

it('publishes lines of UTF-8, and stops at the first line in another encoding', async () => {
  await tool('create names');
  const input = Buffer.concat([Buffer.from('\ufeffzoë\r\n'), Buffer.from('renée\r\nann\r\n', 'latin1')]);
  expect(await tool('publish names', input)).toMatch(/^2 .*file=stdin:2.*Lines published: 1/);
  expect(rowsOf(await tool('tail names --from 0 --end now --json'))).toMatchObject([{ value: 'zoë' }]);
  expect(await tool('delete names')).toMatch(/^0 /);
});

it('rejects bad input with one clear line @weekly', async () => {
  const cases = {
    'tail typo': /^1 .*topic not found: topic=typo/,
    'create trips --max-age 7': /^2 .*'7' is invalid/,
    'create trips --max-bytes lots': /^2 .*maxBytes=lots/,
    'publish trips x --max-age 1s': /^2 .*unknown option for command publish: option=--max-age/,
    'reset trips': /^2 .*Expected: reset <topic> <consumer> <position>/,
    'reset trips nobody yesterday': /^2 .*position=yesterday/,
  };
  for (const [words, problem] of Object.entries(cases)) {
    const output = await tool(words);
    expect([output, output]).toEqual([
      expect.stringMatching(problem),
      expect.stringMatching(/^\d [^\n]+\n(Run with --help.*\n)?$/),
    ]);
  }
});

it('a client that gets no response from any member reports that it has no key @weekly', async () => {
  const nobody = await freeAddress();
  await expect(connect({ members: [nobody], connectTimeoutMs: '8s', messageTimeoutNs: '8s' })).rejects.toThrow(
    new RegExp(`^no response from any member: members=${nobody}\\. .* This client has no key`),
  );
});

it('shows lag and dead letters in the tool, the metrics and the view, and redrives the dead letters', async () => {
  const stop = new AbortController();
  const seen: number[] = [];
  const working = trips.work('billing', { maxDeliveries: 1, signal: stop.signal }, ({ offset }) => {
    if (seen.push(offset) === 1) {
      throw new Error('no funds');
    }
  });
  for await (const _ of trips.consume('journal')) {
    break;
  }
  let text = '';
  const lines = [
    /^aeron_service_consumer_lag_messages\{topic="trips",consumer="journal"\} 4$/m,
    /^aeron_service_consumer_lag_seconds\{topic="trips",consumer="journal"\} [1-9]\d{0,2}(\.\d+)?$/m,
    /^aeron_service_consumer_dead_letters\{topic="trips",consumer="billing"\} 1$/m,
    /^aeron_service_topic_messages_total\{topic="trips"\} 4$/m,
  ];
  const hasLines = async (): Promise<boolean> => {
    text = await (await fetch(`http://${health}/metrics`)).text();
    return lines.every((line) => line.test(text));
  };
  await until(hasLines, () => text, LIMIT_MS / 2);
  const elsewhere = [
    ...['aeron_archive_up', 'aeron_archive_ready'], // of aeron-archive
    ...['aeron_cluster_follower_lag_bytes', 'aeron_cluster_follower_last_contact_seconds'], // only on a leader
    'aeron_backup_success_timestamp_seconds', // of the cron job of the guide
    'aeron_subject_subscriber_dropped_messages_total', // of a subject publisher's driver
    'aeron_service_errors_total', // appears with the first failed call
  ];
  const isMissing = (name: string): boolean => !elsewhere.includes(name) && !new RegExp(`^${name}[ {]`, 'm').test(text);
  await until(
    async () => (await hasLines()) && !usedMetrics().some(isMissing),
    () => `the metrics of the alert rules and the dashboard: missing=${usedMetrics().filter(isMissing)}`,
    LIMIT_MS / 2,
  );
  const observer = new MachineObserver(nodePlatform(), [nodes.directory(0, 'driver')]);
  expect(observer.sample()[0]?.members[0]?.consumers).toContainEqual(
    expect.objectContaining({ topic: 'trips', name: 'journal', lagMessages: 4, deadLetterCount: null }),
  );
  expect(await tool('lag')).toMatch(
    /\ntrips +billing +shared +\d .* 1 +\w+ +-\ntrips +journal +exclusive +4 .* no instance +-\n$/,
  );
  expect(await tool('dead trips billing')).toMatch(/^0 0 .*aeron-error=no funds {2}one\n$/);
  expect(await tool('redrive trips billing')).toBe('0 dead letters redriven to billing: 1\n');
  await until(() => seen.length === 5, 'the dead letter', LIMIT_MS / 2);
  expect([seen.at(-1), await tool('dead trips billing')]).toEqual([0, '0 ']);
  expect(rowsOf(await tool('reset trips journal 3 --json'))).toMatchObject([{ offset: 3, lagMessages: 1 }]);
  stop.abort();
  await working;
});

it('reports why a consumer is stuck, and unblocks it @weekly', async () => {
  const hooks = await client.topic('hooks');
  let failureCount = 0;
  const working = hooks
    .work('sender', { backoff: '1h', onError: () => undefined }, () =>
      Promise.reject(new Error(`503 no. ${++failureCount}`)),
    )
    .catch((error) => error.code);
  const untilRetrying = (count: number) =>
    until(
      async () => failureCount === count && (await hooks.consumers())[0]?.retryingCount === 1,
      'a retry',
      LIMIT_MS / 2,
    );
  await hooks.publish('secret', { key: 'shop-7' });
  await untilRetrying(1);
  const output = await tool('why hooks');
  expect(output).toMatch(/^0 topic=hooks consumer=sender lag=1 .*: retrying\n/);
  expect(output).toMatch(/\n +0 +shop-7 .* retry +1 +in [\d.]+ (h|min) +.*503 no\. 1\n$/);
  const [, instance, host, pid] = /\n +(\d+) +(\S+) +(\d+) +0 +connected\n/.exec(output) ?? [];
  expect([host, Number(pid)]).toEqual([hostname().slice(0, 64), process.pid]);
  expect(await tool('retry hooks sender')).toBe('0 messages now due: 1\n');
  await untilRetrying(2);
  expect(await tool('skip hooks sender 0')).toBe('0 skipped: consumer=sender offset=0\n');
  expect(await tool('why hooks')).toBe('0 no consumer has pending messages\n');
  expect(await tool(`evict hooks sender ${instance}`)).toMatch(/^0 evicted/);
  expect(await working).toBe('FENCED');
  await hooks.delete();
});

it('a trace goes from the producer into the worker', async () => {
  const { stdout, stderr } = await new Child(join(__dirname, 'programs', 'traced-topics.mjs'), [self]).ended;
  expect(stdout || stderr).toBe('[["request",null],["charge","process traced"],["process traced","request"]]\n');
});

it('a standby that joins and a restored backup have the messages and the consumers @weekly', async () => {
  const clusterTool = async (...args: string[]): Promise<void> =>
    expect(await new Child(PROGRAM, ['cluster-tool', ...args]).ended).toMatchObject({ code: 0 });
  await clusterTool(nodes.directory(0, 'cluster'), 'snapshot');
  await trips.publish('after the snapshot');
  const messages = await tool('tail trips --end now --json');
  const standbyId = await nodes.planNode();
  const standby = nodes.addresses[standbyId] as string;
  await clusterTool(nodes.directory(0, 'cluster'), 'add-member', standby, 'standby');
  nodes.serveTopics(standbyId, ['--join', self, '--standby']);
  expect(await tool(`tail trips --from start --end 5 --json --standby --members ${standby}`)).toBe(messages);

  await using copy = await ClusterNodes.plan({ count: 1, parentDirectory: tmpdir() });
  const [other] = copy.addresses;
  const backup = join(nodes.rootDirectory, 'backup');
  expect(await tool(`backup ${backup}`)).toMatch(/^0 .*backup is complete/s);
  await clusterTool(backup, 'verify-backup', '@aeron/topics');
  expect(await tool(`restore ${backup} --directory ${copy.directory(0)} --members ${other}`)).toMatch(/^0 /);
  const sessionId = client.cluster.session?.clusterSessionId;
  const files = join(copy.directory(0, 'cluster'), 'service-files', '0');
  for (const name of readdirSync(files)) {
    rmSync(join(files, name));
  }
  const repaired = await new Child(PROGRAM, ['repair', backup, '--directory', copy.directory(0)]).ended;
  expect(repaired).toMatchObject({ code: 0, stdout: expect.stringMatching(/^repaired: .*corruptBytes=0/s) });
  copy.serveTopics(0);
  expect(await tool(`tail trips --end now --json --members ${other}`)).toBe(messages);
  expect(rowsOf(await tool(`lag trips --json --members ${other}`))).toMatchObject([{ offset: 4 }, { offset: 3 }]);
  expect(client.cluster.session?.clusterSessionId).toBe(sessionId); // the copy leaves the clients of the original alone
});
