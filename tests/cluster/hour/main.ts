// SPDX-License-Identifier: Apache-2.0
/**
 * An hour like production: three topic servers with keys and default settings, a client over UDP and a thin one,
 * workers that fail and crash, retention, backups and restarts. `health-check.ts` evaluates the run. It needs Linux.
 *
 *     npm run hour -- [--minutes 60]
 *
 * A shorter run has each kind of event too, but its figures may not level off. `.build/hour` gets a plot of the
 * figures, its points, and all lines that the processes print.
 */
import { strictEqual } from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { connect } from '@aeron/topics';
import { Child } from '../../support/child.ts';
import { descriptorCount, processFootprint } from '../../support/proc.ts';
import { until } from '../../support/until.ts';
import { alarmingLines, type Point, pausesOf, type Restart, trendsOf } from './health-check.ts';
import { plot } from './plot.ts';
import type { Report } from './shop-program.ts';
import { givenMinutes, OUTPUT, ROOT, SoakRun } from './soak-run.ts';

const PROGRAMS = {
  'aeron-topics': join(ROOT, 'packages/topics/dist/bin/aeron-topics.js'),
  'cluster-tool': join(ROOT, 'packages/cluster/dist/bin/cluster-tool.js'),
  'aeron-key': join(ROOT, 'packages/driver/dist/bin/aeron-key.js'),
};
const MIB = 2 ** 20;
const SLOW_MS = 250;
const SAMPLES_PER_MINUTE = 4;
/** The time between two backups, and between two crashes of a worker. */
const TASK_INTERVAL_MINUTES = 5;
/** A restart hides a leak. So this member is never restarted, and it leads most of the time. */
const STEADY_ID = 0;
/** Each third of the hour has the same restarts, so that the thirds can be compared. */
const RESTARTS_MINUTES = 20;
const RESTARTS = [
  { id: 1, isLeader: false, isKill: false },
  { id: 2, isLeader: true, isKill: false },
  { id: 1, isLeader: true, isKill: true },
] as const;

const minutes = givenMinutes();
if (minutes < 1) {
  throw new Error(`the run must last a minute or more: minutes=${minutes}`);
}
const taskCount = Math.ceil(minutes / TASK_INTERVAL_MINUTES);
const soakRun = await SoakRun.plan();
const { nodes, lines } = soakRun;
const { rootDirectory: directory, addresses: peers } = nodes;
const securityPeersFile = join(directory, 'peers.txt');
const keyOf = (name: string): string => join(directory, `${name}.key`);
const points: Point[] = [];
const restarts: Restart[] = [];

process.on('exit', () => writeFileSync(join(OUTPUT, 'hour.svg'), plot(points, restarts)));

for (const [role, names] of Object.entries({ member: ['m0', 'm1', 'm2'], client: ['shop'], replica: ['backup'] })) {
  await run('aeron-key', 'new', ...names.map(keyOf), `--role=${role}`, `--peers=${securityPeersFile}`);
}
const token = (await run('aeron-key', 'token', keyOf('shop'), '--expires=30d')).trim();
const MODES = {
  udp: { members: peers, securityKeyFile: keyOf('shop'), securityPeersFile },
  // The first gateway is one that gets restarted.
  thin: { url: peers.map((peer) => `http://${peer}`).reverse(), token },
};
// A client that comes before the members warns that they do not respond.
await Promise.all(nodes.memberIds.map(serve));
const operator = await connect({
  members: peers,
  securityKeyFile: keyOf('m0'),
  securityPeersFile,
  errorHandler: (error) => soakRun.note('operator', error.message),
});
const orders = await operator.topic('orders', { maxAge: '5m' });
await operator.topic('invoices', { maxAge: '5m', maxBytes: '1m' });
await operator.admin.grant('shop', ['publish', 'read', 'consume'], '*');
await lead(STEADY_ID);
const shops = (['udp', 'thin'] as const).map((way) => ({ name: `${way} client`, child: startProgram('shop', way) }));
let worker = startProgram('worker', 'udp');
await until(async () => (await orders.consumers()).length === shops.length + 1, 'the programs run');

soakRun.restartClock();
await Promise.all([
  repeat(SAMPLES_PER_MINUTE * minutes, sample),
  repeat(Math.ceil(minutes / RESTARTS_MINUTES) * RESTARTS.length, (index) =>
    restart(RESTARTS[index % RESTARTS.length] as (typeof RESTARTS)[number]),
  ),
  repeat(taskCount, backUp),
  repeat(taskCount, async (index) => {
    await soakRun.stop(worker, 'SIGKILL');
    worker = startProgram('worker', index % 2 === 0 ? 'thin' : 'udp');
  }),
]);
await requireAllOrders();
await operator.close();
await Promise.all([worker, ...shops.map(({ child }) => child)].map((child) => soakRun.stop(child, 'end of input')));
const isHealthy = judge();
await Promise.all(nodes.memberIds.map((id) => soakRun.stopMember(id, 'SIGTERM')));
await nodes.close();
process.exit(isHealthy ? 0 : 1);

/** Spreads `count` calls of `action` evenly over the run. */
async function repeat(count: number, action: (index: number) => Promise<unknown>): Promise<void> {
  for (let index = 0; index < count; index++) {
    await delay(Math.max(0, ((index + 0.5) * minutes) / count - soakRun.minute) * 60_000);
    await action(index);
  }
}

function keyOptionsOf(name: string): string[] {
  return [`--security-key-file=${keyOf(name)}`, `--security-peers-file=${securityPeersFile}`];
}

function backUp(): Promise<string> {
  const options = ['--keep-within=8m', `--members=${peers}`, ...keyOptionsOf('backup')];
  return run('aeron-topics', 'backup', `${directory}/backup`, ...options);
}

/** @returns the output of a command that has succeeded. */
async function run(program: keyof typeof PROGRAMS, ...args: string[]): Promise<string> {
  const child = new Child(PROGRAMS[program], args);
  soakRun.listen(program, child.process.stderr);
  const { code, stdout, stderr } = await child.ended;
  strictEqual(code, 0, `a command has failed: ${program} ${args.join(' ')}\n${stdout}${stderr}`);
  return stdout;
}

async function serve(id: number): Promise<void> {
  nodes.serveTopics(id, [`--gateway=${peers[id]}`, ...keyOptionsOf(`m${id}`)]);
  const member = soakRun.superviseMember(id);
  await until(() => member.stdout.includes('is running'), `member ${id} runs`);
}

function startProgram(role: 'shop' | 'worker', way: keyof typeof MODES): Child {
  const path = join(import.meta.dirname, 'shop-program.ts');
  const child = new Child(path, [role, way, JSON.stringify(MODES[way])], { execArgv: process.execArgv });
  return soakRun.supervise(`${way} ${role}`, child);
}

async function lead(id: number): Promise<void> {
  await until(async () => (await operator.cluster.members()).every(({ isInSync }) => isInSync), 'all are in step');
  const leaderId = operator.cluster.session?.leaderMemberId;
  if (leaderId !== id) {
    await run('cluster-tool', nodes.directory(leaderId as number, 'cluster'), 'transfer-leadership', String(id));
  }
}

async function restart({ id, isLeader, isKill }: (typeof RESTARTS)[number]): Promise<void> {
  if (isLeader) {
    await lead(id);
    await delay(minutes * 500);
  }
  restarts.push({ name: `member ${id}`, minute: soakRun.minute, isKill });
  soakRun.log(`the operator restarts member ${id}: isLeader=${isLeader} isKill=${isKill}`);
  await soakRun.stopMember(id, isKill ? 'SIGKILL' : 'SIGTERM');
  await serve(id);
  await delay(minutes * 500);
  await lead(STEADY_ID);
}

async function reportOf({ process: shop }: Child, line: 'report' | 'stop'): Promise<Report> {
  shop.stdin?.write(`${line}\n`);
  return JSON.parse(String(await once(shop.stdout as Readable, 'data')));
}

async function sample(): Promise<void> {
  const minute = soakRun.minute;
  const add = (measure: Point['measure'], name: string, value: number): void => {
    points.push({ measure, name, minute, value });
    appendFileSync(join(OUTPUT, 'points.tsv'), `${minute.toFixed(2)}\t${measure}\t${name}\t${value.toFixed(1)}\n`);
  };
  const members = nodes.runningIds.map((id) => ({ name: `member ${id}`, child: nodes.node(id) }));
  for (const { name, child } of [...members, ...shops]) {
    const { privateBytes, proportionalBytes } = processFootprint(child.pid);
    const youngBytes = soakRun.youngGenerationBytes(child);
    add('memory', name, (privateBytes - youngBytes) / MIB);
    add('resident', name, (proportionalBytes - youngBytes) / MIB);
    add('young', name, youngBytes / MIB);
    const isRestarted = RESTARTS.some(({ id }) => name === `member ${id}`);
    add(isRestarted ? 'restartedDescriptors' : 'descriptors', name, descriptorCount(child.pid));
  }
  for (const id of nodes.memberIds) {
    add('disk', `member ${id}`, diskMiB(nodes.directory(id)));
  }
  add('disk', 'backup', diskMiB(join(directory, 'backup')));
  for (const { name, child } of shops) {
    const { p99Ms, longestMs } = await reportOf(child, 'report');
    add('p99', name, p99Ms);
    if (longestMs > SLOW_MS) {
      soakRun.log(`a publish of the ${name} was slow: longestMs=${Math.round(longestMs)}`);
    }
  }
}

function diskMiB(directory: string): number {
  // du also prints its sum if a file vanishes while it counts.
  return Number(spawnSync('du', ['-sm', directory], { encoding: 'utf8' }).stdout.split('\t')[0]);
}

/** Each confirmed order is stored once, and has become either one invoice or one dead letter. */
async function requireAllOrders(): Promise<void> {
  const stopShops = () => Promise.all(shops.map(({ child }) => reportOf(child, 'stop')));
  await stopShops();
  const isDone = async () =>
    (await delay(1000, true)) && (await orders.consumers()).every((one) => one.lagMessages === 0);
  await until(isDone, 'the consumers have handled all orders', 180_000);
  const confirmedCount = (await stopShops()).reduce((sum, report) => sum + report.confirmedCount, 0);
  const topics = await operator.topics();
  const countOf = (topic: string): number => topics.find(({ name }) => name === topic)?.nextOffset ?? Number.NaN;
  const [invoiceCount, deadCount] = [countOf('invoices'), countOf('orders/billing/dead')];
  console.log(`confirmed=${confirmedCount} stored=${countOf('orders')} invoices=${invoiceCount} dead=${deadCount}`);
  strictEqual(countOf('orders'), confirmedCount);
  strictEqual(invoiceCount + deadCount, confirmedCount);
}

function judge(): boolean {
  const trends = trendsOf(points, minutes);
  const alarming = alarmingLines(lines, restarts);
  for (const { text, isStable } of trends) {
    console.log(`${isStable ? 'level' : 'GROWS'} ${text}`);
  }
  for (const { name, minute, text } of alarming) {
    console.log(`ALARMING at minute ${minute.toFixed(2)}: [${name}] ${text}`);
  }
  const pauses = pausesOf(lines, minutes);
  console.log(`${pauses.areRare ? 'rare' : 'FREQUENT'} pauses: count=${pauses.count}`);
  console.log(`printed lines: count=${lines.length} alarming=${alarming.length}`);
  return alarming.length === 0 && pauses.areRare && trends.every(({ isStable }) => isStable);
}
