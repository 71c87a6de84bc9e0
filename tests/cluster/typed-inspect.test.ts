// SPDX-License-Identifier: Apache-2.0
/** Metrics, logs, traces, `inspect` and `compare`, on one member that runs meanwhile. */
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Child } from '../support/child.ts';
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { freeAddress } from '../support/ports.ts';
import { until } from '../support/until.ts';

/** Only stops a test that hangs. */
const LIMIT_MS = 200_000;
const TOOL = join(__dirname, '../../packages/typed/dist/bin/aeron-typed.js');
const LONG_NOTE = 'x'.repeat(20_000);

jest.setTimeout(LIMIT_MS);

let nodes: ClusterNodes;
let member: Child;
let directory: string;
let health: string;
let deployed: string;
let changed: string;

function moduleOf(name: string, expression: string): string {
  const path = join(nodes.rootDirectory, `${name}.mjs`);
  const shop = pathToFileURL(join(__dirname, 'programs', 'shop.mjs'));
  writeFileSync(path, `import { shopWith } from '${shop}';\nexport const shop = ${expression};\n`);
  return path;
}

async function call(...request: unknown[]): Promise<{ outcome: unknown; spans: unknown[] }> {
  const outcomes = () => member.stdout.match(/(?<=^outcome ).*\n/gm) ?? [];
  const { length } = outcomes();
  member.process.stdin?.write(`${JSON.stringify(request)}\n`);
  await nodes.until(() => outcomes().length > length, 'the outcome of a call', LIMIT_MS / 2);
  return JSON.parse(outcomes()[length] as string);
}

async function tool(...args: string[]): Promise<[code: number | null, output: string]> {
  const { code, stdout, stderr } = await new Child(TOOL, args).ended;
  return [code, stdout + stderr];
}

async function backUp(): Promise<void> {
  const [, consensus] = nodes.endpoints[0] as [string, string];
  expect((await tool(join(nodes.rootDirectory, 'backup'), 'backup', consensus))[0]).toBe(0);
}

async function records(place: string, ...args: string[]): Promise<Record<string, unknown>[]> {
  const [code, output] = await tool(place, 'inspect', deployed, ...args, '--json');
  expect([code, output]).toEqual([0, output]);
  return output.match(/.+/g)?.map((line) => JSON.parse(line)) ?? [];
}

beforeAll(async () => {
  nodes = await ClusterNodes.plan({ count: 1, parentDirectory: tmpdir(), environment: { SHOP_LOG: 'info' } });
  directory = nodes.directory(0);
  health = await freeAddress();
  member = nodes.serve(0, join(__dirname, 'programs', 'shop-member.mjs'), { health });
  deployed = moduleOf('deployed', 'shopWith(10)');
  changed = moduleOf('changed', 'shopWith(11)');
});

afterAll(() => nodes.close());

it('handlers log, and a trace goes from the client into them', async () => {
  expect(await call('buy', { item: 'tea', count: 8 }, { idempotencyKey: 'k' })).toEqual({
    outcome: 8,
    spans: [
      ['count', 'buy'],
      ['buy', 'client'],
      ['client', null],
    ],
  });
  expect((await call('ticket', 'tea')).spans).toContainEqual(['ticket', 'client']);
  await until(
    () => /"msg":"buying"[\s\S]*"msg":"asking"/.test(member.stdout),
    () => member.stdout,
  );
});

it('the metrics have the role, calls, errors, durations and the lag of consumers', async () => {
  await call('events', { name: 'journal' });
  await backUp(); // a later point starts with the snapshot, and compare then needs both
  expect((await tool(join(directory, 'cluster'), 'snapshot'))[0]).toBe(0);
  await call('buy', { item: 'tea', count: 8 }, { idempotencyKey: 'k' });
  await call('buy', { item: 'rum', count: 1, note: LONG_NOTE });
  expect((await call('buy', { item: 'tea', count: 3 })).outcome).toBe('SOLD_OUT');
  await call('closeSoon', 'rum');
  let text = '';
  await until(
    async () => {
      text = await (await fetch(`http://${health}/metrics`)).text();
      return text.includes('aeron_service_rows{table="tickets"} 1') && text.includes('calls_total{name="close"} 1');
    },
    () => text,
  );
  expect(text.split('\n')).toEqual(
    expect.arrayContaining([
      'aeron_cluster_role{cluster_id="0",role="LEADER"} 1',
      expect.stringMatching(/^aeron_cluster_commit_position_bytes\{cluster_id="0"\} \d{5}$/),
      'aeron_cluster_rejected_messages_total{cluster_id="0"} 0',
      'aeron_service_calls_total{name="buy"} 4',
      'aeron_service_errors_total{name="buy",code="SOLD_OUT"} 1',
      'aeron_service_call_seconds_bucket{name="buy",le="+Inf"} 4',
      expect.stringMatching(/^aeron_service_call_seconds_sum\{name="buy"\} \d{1,2}\.\d+$/),
      'aeron_service_consumer_lag_messages{topic="$events",consumer="journal"} 2',
      'aeron_service_used{name="consumerNames"} 1',
      expect.stringMatching(/^aeron_bytes_sent_total \d+$/),
    ]),
  );
});

it('inspect shows the calls of a running member, and its tables at any position', async () => {
  const calls = await records(directory, 'calls');
  expect(calls).toMatchObject([
    { command: 'buy', caller: '', input: { count: 8 }, result: 8, idempotencyKey: 'k' },
    { command: 'buy', result: 8, isDuplicate: true },
    { command: 'buy', input: { note: LONG_NOTE }, result: 1 },
    { command: 'buy', error: { code: 'SOLD_OUT', data: 2 } },
    { command: 'closeSoon' },
    { timer: 'close', input: 'rum' },
  ]);
  const position = String(calls[2]?.logPosition);
  expect(await records(directory, 'calls', 'buy', '--from', position)).toEqual([calls[3]]);
  expect(await records(directory, 'tables', '--to', position)).toMatchObject([{ rowCounts: { sold: 2, tickets: 2 } }]);
  // The tool does not trace, and must draw the same random number as the member, which does.
  const row = { lucky: (await call('ticket', 'tea')).outcome, serial: '1152921504606846976', code: 'AQID' };
  expect(await records(directory, 'tables', 'tickets', '--to', String(calls[0]?.logPosition))).toEqual([
    { table: 'tickets', key: 'tea', row },
  ]);
  expect(await tool(directory, 'inspect', changed, 'tables', '--to', String(calls[3]?.logPosition))).toEqual([
    1,
    expect.stringContaining('not the code'),
  ]);
});

it('the logs of handlers go to standard error, and a reader that leaves stops the tool @weekly', async () => {
  const scratch = join(nodes.rootDirectory, 'scratch');
  const args = [directory, 'inspect', deployed, 'calls', '--json', '--scratch-dir', scratch];
  const start = () => new Child(TOOL, args, { env: { ...process.env, SHOP_LOG: 'info' } });
  const { code, stdout, stderr } = await start().ended;
  expect([code, stdout.match(/.+/g)?.length, stdout.includes('buying')]).toEqual([0, 6, false]);
  expect(stderr).toContain('"msg":"buying"');

  const unread = start();
  unread.process.stdout?.destroy();
  unread.process.stderr?.destroy();
  expect(await unread.ended).toMatchObject({ code: 0 });
  expect(readdirSync(scratch)).toEqual([]);
});

it('compare fails if there is nothing to compare @weekly', async () => {
  expect(await tool(directory, 'compare', deployed, '--to', '0')).toEqual([1, expect.stringContaining('no calls')]);
});

it('a replay records no spans if the module of the service sets up tracing @weekly', async () => {
  const tracing = pathToFileURL(join(__dirname, 'programs', 'console-tracing.mjs'));
  const traced = moduleOf('traced', `shopWith(10);\nimport '${tracing}'`);
  expect(await tool(directory, 'compare', traced)).toEqual([0, expect.stringMatching(/^no difference: .*\n$/)]);
});

it('compare names the first difference in a backup, and tries new migrations', async () => {
  const backup = join(nodes.rootDirectory, 'backup');
  await backUp();
  expect(await tool(backup, 'compare', changed, deployed)).toEqual([
    1,
    expect.stringMatching(/deployed: .*"count":3\} error=SOLD_OUT 2\n.*result=11\n.*table=sold key="tea"/),
  ]);
  const upgrades = moduleOf(
    'upgrades',
    `shopWith(10).upgrade({ version: 2 }).upgrade({ version: 3, migrate: ({ previous }) => previous.sold.get('gin').x })`,
  );
  expect(await tool(backup, 'compare', upgrades, deployed)).toEqual([
    1,
    expect.stringMatching(
      /^no difference: calls=7 .*\nthe migration succeeded: version=2 .*\naeron-typed: CLUSTER: the migration fails.*version=3/,
    ),
  ]);
});

it('compare works with one module and with permissions, and a corrupt backup is rejected @weekly', async () => {
  const backup = join(nodes.rootDirectory, 'backup');
  expect(await tool(backup, 'compare', changed)).toEqual([1, expect.stringContaining('contain no recorded results')]);
  expect(await tool(directory, 'compare', changed)).toEqual([1, expect.stringContaining('a different result')]);
  // The module also exports the link before the permission, under a name that comes first.
  const whole = `shop.allow('consumers', () => false).allow('admin', () => false)`;
  const closed = moduleOf('closed', `shopWith(10, false);\nexport const whole = ${whole}`);
  expect(await tool(backup, 'compare', closed, deployed)).toEqual([
    1,
    expect.stringMatching(/new: .*aeron.acquire .*error=FORBIDDEN/),
  ]);
  expect(await tool(directory, 'compare', deployed)).toEqual([0, expect.stringMatching(/^no difference: calls=7 /)]);

  expect(await tool(nodes.rootDirectory, 'compare', deployed)).toEqual([
    2,
    expect.stringContaining('expected the directory'),
  ]);

  const corrupt = join(nodes.rootDirectory, 'corrupt');
  cpSync(backup, corrupt, { recursive: true });
  for (const name of readdirSync(join(corrupt, 'archive')).filter((each) => each.endsWith('.part'))) {
    const path = join(corrupt, 'archive', name);
    const bytes = readFileSync(path);
    const index = bytes.indexOf(LONG_NOTE.slice(0, 100));
    if (index >= 0) {
      writeFileSync(path, bytes.fill('y', index, index + 1));
    }
  }
  expect(await tool(corrupt, 'inspect', deployed, 'calls')).toEqual([
    1,
    expect.stringContaining('checksum does not match'),
  ]);
});
