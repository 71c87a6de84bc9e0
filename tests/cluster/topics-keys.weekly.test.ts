// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by sim/topics/consumers, cluster/gateway/http and the unit tests of permissions.
/** An operator grants and revokes permissions on a topic server with keys. Each test continues from the one before. */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '@aeron/topics';
import { Child } from '../support/child.ts';
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { LONG_LEADER_TIMEOUTS, useTimeouts } from '../support/timeouts.ts';
import { until } from '../support/until.ts';

/** Only stops a test that hangs. */
const LIMIT_MS = 200_000;
const PACKAGES = join(__dirname, '..', '..', 'packages');
const PROGRAM = join(PACKAGES, 'topics/dist/bin/aeron-topics.js');
const CLUSTER_TOOL = join(PACKAGES, 'cluster/dist/bin/cluster-tool.js');
const KEY_TOOL = join(PACKAGES, 'driver/dist/bin/aeron-key.js');
const ROLES = { node: 'member', shop: 'client', office: 'client', backup: 'replica' };

type Caller = keyof typeof ROLES;

jest.setTimeout(LIMIT_MS);
useTimeouts(LONG_LEADER_TIMEOUTS);

let nodes: ClusterNodes;
let securityPeersFile: string;
const keyOf = (caller: string): string => join(nodes.rootDirectory, `${caller}.key`);

function keyOptionsOf(caller: Caller): string[] {
  return ['--security-key-file', keyOf(caller), '--security-peers-file', securityPeersFile];
}

/** @returns the exit code and the output, with one space between columns. */
async function tool(caller: Caller, words: string): Promise<string> {
  const options = ['--members', nodes.addresses.join(), '--timeout', '100s', ...keyOptionsOf(caller)];
  const { code, stdout, stderr } = await new Child(PROGRAM, [...words.split(' '), ...options]).ended;
  return `${code} ${stdout}${stderr}`.replaceAll(/ +/g, ' ');
}

async function run(program: string, ...args: string[]): Promise<void> {
  expect(await new Child(program, args).ended).toMatchObject({ code: 0 });
}

const connectAs = (caller: Caller) =>
  connect({ members: nodes.addresses, securityKeyFile: keyOf(caller), securityPeersFile, connectTimeoutMs: LIMIT_MS });

beforeAll(async () => {
  nodes = await ClusterNodes.plan({ count: 1, parentDirectory: tmpdir() });
  securityPeersFile = join(nodes.rootDirectory, 'peers.txt');
  for (const [caller, role] of Object.entries(ROLES)) {
    await run(KEY_TOOL, 'new', keyOf(caller), '--role', role, '--peers', securityPeersFile);
  }
  nodes.serveTopics(0, keyOptionsOf('node'));
});

afterAll(() => nodes?.close());

it('a client has no permission until a member grants one', async () => {
  expect(await tool('shop', 'create trips')).toMatch(/^1 .*permission denied.*aeron-topics grant shop /);
  expect(await tool('shop', 'grant shop all *')).toMatch(/^1 .*this call requires operator permissions/);
  expect(await tool('node', 'grant shop create trip*')).toBe('0 CALLER PERMISSIONS TOPICS\nshop create trip*\n');
  expect(await tool('shop', 'create trips')).toMatch(/^0 .*OWNER ACCESS\ntrips .* shop -\n$/);
  expect(await tool('office', 'list --json')).toBe('0 ');
});

it("a backup's key can't publish, whatever it was granted", async () => {
  expect(await tool('node', 'grant backup all *')).toMatch(/^0 /);
  expect(await tool('backup', 'publish trips forged')).toMatch(/^1 .*A replica key is read-only/);
});

it('grants survive a restart, from the snapshot and from the log', async () => {
  await run(CLUSTER_TOOL, nodes.directory(0, 'cluster'), 'snapshot');
  await tool('node', 'grant office publish,read,consume trips');
  await tool('node', 'revoke backup all *');
  await nodes.stop(0);
  nodes.serveTopics(0, keyOptionsOf('node'));
  expect(await tool('node', 'grants')).toBe(
    '0 CALLER PERMISSIONS TOPICS\noffice publish,read,consume trips\nshop create trip*\n',
  );
  expect(await tool('office', 'publish trips one')).toBe('0 published: count=1 lastOffset=0\n');
});

it('revoke ends a loop that runs', async () => {
  await using client = await connectAs('office');
  const loop = (await client.topic('trips')).consume('journal')[Symbol.asyncIterator]();
  await loop.next();
  const next = loop.next().catch((error) => error);
  expect(await tool('node', 'revoke office read trips')).toMatch(/^0 .*\noffice publish,consume trips\n$/);
  expect(await next).toMatchObject({ code: 'FORBIDDEN' });
});

it('remove-caller transfers or deletes what a caller holds', async () => {
  expect(await tool('node', 'callers')).toMatch(/\noffice 0 1 4\.1 KiB .*\nshop 1 0 0 B/);
  expect(await tool('node', 'remove-caller shop')).toMatch(
    /^2 .*other callers have access to a topic owned by the caller being removed/,
  );
  expect(await tool('node', 'remove-caller shop --new-owner office')).toBe(
    '0 transferred to office: topics=1 consumers=0\nrevoked: grants=1\n',
  );
  expect(await tool('office', 'tail trips --end now')).toMatch(/^0 0 .* one\n$/);
  expect(await tool('node', 'remove-caller office --force')).toBe(
    '0 deleted: topics=1 consumers=1\nrevoked: grants=1\n',
  );
  expect(await tool('node', 'list --json')).toBe('0 ');
  expect(await tool('node', 'remove-caller ofice')).toMatch(/warning: the caller had no topic/);
});

it('create warns of a size that the quota of the owner does not allow', async () => {
  expect(await tool('node', 'create huge --max-bytes 1000000g')).toMatch(/warning: publishing will stop/);
});

it("a lone member warns that a backup's key won't do", async () => {
  expect((await nodes.kill(0))?.stderr).not.toContain("does not list this member's key");
  nodes.wipe(0);
  const member = nodes.serveTopics(0, keyOptionsOf('backup'));
  await until(
    () => member.stderr.includes("does not list this member's key with the role member: role=replica"),
    'the warning',
  );
});
