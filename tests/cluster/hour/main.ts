// SPDX-License-Identifier: Apache-2.0
/**
 * An hour like production: three topic servers with keys and default settings, a client over UDP and a thin one,
 * workers that fail and crash, retention, backups and restarts. `verdict.ts` judges the run. It needs Linux.
 *
 *     npm run hour -- [MINUTES]
 *
 * A shorter run has each kind of event too, but its figures may not level off. The plot, its points and all
 * printed lines go to `.build/hour`.
 */
import { strictEqual } from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { connect } from '@aeron/topics';
import { processFootprint } from '../../../bench/src/contenders/footprint.ts';
import { Child } from '../../support/child.ts';
import { freeAddress } from '../../support/ports.ts';
import { until } from '../../support/until.ts';
import { plot } from './plot.ts';
import type { Report } from './program.ts';
import { alarmingLines, type Line, type Point, pausesOf, type Restart, trendsOf } from './verdict.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const OUTPUT = join(ROOT, '.build', 'hour');
const PROGRAMS = {
  'aeron-topics': join(ROOT, 'packages/topics/dist/bin/aeron-topics.js'),
  'cluster-tool': join(ROOT, 'packages/cluster/dist/bin/cluster-tool.js'),
  'aeron-key': join(ROOT, 'packages/driver/dist/bin/aeron-key.js'),
};
const MIB = 2 ** 20;
const SLOW_MS = 250;
const SAMPLES_PER_MINUTE = 4;
/** The time between two backups, and between two crashes of a worker. */
const CHORE_MINUTES = 5;
/** A restart hides a leak. So this member is never restarted, and it leads most of the time. */
const STEADY_ID = 0;
/** Each third of the hour has the same restarts, so that the thirds can be compared. */
const RESTARTS_MINUTES = 20;
const RESTARTS = [
  { id: 1, isLeader: false, isKill: false },
  { id: 2, isLeader: true, isKill: false },
  { id: 1, isLeader: true, isKill: true },
] as const;

const minutes = Number(process.argv[2] ?? 60);
if (!(minutes >= 1 && Number.isFinite(minutes))) {
  throw new Error(`the run must last a minute or more: minutes=${process.argv[2]}`);
}
const choreCount = Math.ceil(minutes / CHORE_MINUTES);
const directory = mkdtempSync(join(tmpdir(), 'aeron-hour-'));
const peers = [await freeAddress(), await freeAddress(), await freeAddress()];
const securityPeersFile = join(directory, 'peers.txt');
const keyOf = (name: string): string => join(directory, `${name}.key`);
const running = new Set<Child>();
const points: Point[] = [];
const lines: Line[] = [];
const restarts: Restart[] = [];
let startMs = performance.now();
const minuteNow = (): number => (performance.now() - startMs) / 60_000;

rmSync(OUTPUT, { recursive: true, force: true });
mkdirSync(OUTPUT, { recursive: true });
process.on('SIGINT', () => process.exit(1)).on('SIGTERM', () => process.exit(1));
process.on('exit', () => {
  for (const child of running) {
    child.signal('SIGKILL');
  }
  writeFileSync(join(OUTPUT, 'hour.svg'), plot(points, restarts));
  console.log(`The plot and the printed lines are in ${OUTPUT}.`);
});

for (const [role, names] of Object.entries({ member: ['m0', 'm1', 'm2'], client: ['shop'], replica: ['backup'] })) {
  await run('aeron-key', 'new', ...names.map(keyOf), `--role=${role}`, `--peers=${securityPeersFile}`);
}
const token = (await run('aeron-key', 'token', keyOf('shop'), '--expires=30d')).trim();
const WAYS = {
  udp: { peers, securityKeyFile: keyOf('shop'), securityPeersFile },
  // The first gateway is one that gets restarted.
  thin: { url: peers.map((peer) => `http://${peer}`).reverse(), token },
};
const members = peers.map((_, id) => serve(id));
const operator = await connect({
  peers,
  securityKeyFile: keyOf('m0'),
  securityPeersFile,
  errorHandler: (error) => note('operator', error.message),
});
const orders = await operator.topic('orders', { maxAge: '5m' });
await operator.topic('invoices', { maxAge: '5m', maxBytes: '1m' });
await operator.admin.grant('shop', ['publish', 'read', 'consume'], '*');
await lead(STEADY_ID);
const shops = (['udp', 'thin'] as const).map((way) => ({ name: `${way} client`, child: startProgram('shop', way) }));
let worker = startProgram('worker', 'udp');
await until(async () => (await orders.consumers()).length === shops.length + 1, 'the programs run');

startMs = performance.now();
await Promise.all([
  repeat(SAMPLES_PER_MINUTE * minutes, sample),
  repeat(Math.ceil(minutes / RESTARTS_MINUTES) * RESTARTS.length, (index) =>
    restart(RESTARTS[index % RESTARTS.length] as (typeof RESTARTS)[number]),
  ),
  repeat(choreCount, () => run('aeron-topics', 'backup', `${directory}/backup`, '--keep-within=8m', ...as('backup'))),
  repeat(choreCount, async (index) => {
    await stop(worker, 'SIGKILL');
    worker = startProgram('worker', index % 2 === 0 ? 'thin' : 'udp');
  }),
]);
await requireAllOrders();
await operator.close();
await Promise.all([worker, ...shops.map(({ child }) => child)].map((child) => stop(child, 'end of input')));
const isHealthy = judge();
await Promise.all(members.map((member) => stop(member, 'SIGTERM')));
rmSync(directory, { recursive: true });
process.exit(isHealthy ? 0 : 1);

/** Spreads `count` calls of `action` evenly over the run. */
async function repeat(count: number, action: (index: number) => Promise<unknown>): Promise<void> {
  for (let index = 0; index < count; index++) {
    await delay(Math.max(0, ((index + 0.5) * minutes) / count - minuteNow()) * 60_000);
    await action(index);
  }
}

function note(name: string, text: string): void {
  lines.push({ name, minute: minuteNow(), text });
  log(`[${name}] ${text}`);
}

function log(text: string): void {
  appendFileSync(join(OUTPUT, 'lines.txt'), `${minuteNow().toFixed(2)} ${text}\n`);
}

function listen(name: string, output: Readable | null): void {
  createInterface({ input: output as Readable }).on('line', (text) => note(name, text));
}

function as(name: string): string[] {
  return [`--peers=${peers}`, `--security-key-file=${keyOf(name)}`, `--security-peers-file=${securityPeersFile}`];
}

/** @returns the output of a command that has succeeded. */
async function run(program: keyof typeof PROGRAMS, ...args: string[]): Promise<string> {
  const child = new Child(PROGRAMS[program], args);
  listen(program, child.process.stderr);
  const { code, stdout, stderr } = await child.ended;
  strictEqual(code, 0, `a command has failed: ${program} ${args.join(' ')}\n${stdout}${stderr}`);
  return stdout;
}

/** The run fails if the process ends before `stop`. */
function supervise(name: string, child: Child): Child {
  running.add(child);
  listen(name, child.process.stderr);
  void child.ended.then(({ stderr }) => {
    if (running.has(child)) {
      throw new Error(`a process has ended by itself: name=${name}\n${stderr}`);
    }
  });
  return child;
}

async function stop(child: Child, how: 'SIGTERM' | 'SIGKILL' | 'end of input'): Promise<void> {
  running.delete(child);
  if (how === 'end of input') {
    child.process.stdin?.end();
  } else {
    child.signal(how);
  }
  const { code, stderr } = await child.ended;
  strictEqual(code, how === 'SIGKILL' ? null : 0, `a process has failed at its end: status=${code}\n${stderr}`);
}

function serve(id: number): Child {
  const options = [`--self=${peers[id]}`, `--gateway=${peers[id]}`, `--directory=${directory}/${id}`, ...as(`m${id}`)];
  const child = new Child(PROGRAMS['aeron-topics'], ['serve', ...options]);
  listen(`member ${id}`, child.process.stdout);
  return supervise(`member ${id}`, child);
}

function startProgram(role: 'shop' | 'worker', way: keyof typeof WAYS): Child {
  const path = join(import.meta.dirname, 'program.ts');
  const child = new Child(path, [role, way, JSON.stringify(WAYS[way])], { execArgv: process.execArgv });
  return supervise(`${way} ${role}`, child);
}

async function lead(id: number): Promise<void> {
  await until(async () => (await operator.cluster.members()).every(({ isInStep }) => isInStep), 'all are in step');
  const leaderId = operator.cluster.session?.leaderMemberId;
  if (leaderId !== id) {
    await run('cluster-tool', `${directory}/${leaderId}/cluster`, 'transfer-leadership', String(id));
  }
}

async function restart({ id, isLeader, isKill }: (typeof RESTARTS)[number]): Promise<void> {
  if (isLeader) {
    await lead(id);
    await delay(minutes * 500);
  }
  restarts.push({ name: `member ${id}`, minute: minuteNow(), isKill });
  log(`the operator restarts member ${id}: isLeader=${isLeader} isKill=${isKill}`);
  await stop(members[id] as Child, isKill ? 'SIGKILL' : 'SIGTERM');
  const member = serve(id);
  members[id] = member;
  await until(() => member.stdout.includes('is running'), `member ${id} runs`);
  await delay(minutes * 500);
  await lead(STEADY_ID);
}

async function reportOf({ process: shop }: Child, line: 'report' | 'stop'): Promise<Report> {
  shop.stdin?.write(`${line}\n`);
  return JSON.parse(String(await once(shop.stdout as Readable, 'data')));
}

async function sample(): Promise<void> {
  const minute = minuteNow();
  const add = (measure: Point['measure'], name: string, value: number): void => {
    points.push({ measure, name, minute, value });
    appendFileSync(join(OUTPUT, 'points.tsv'), `${minute.toFixed(2)}\t${measure}\t${name}\t${value.toFixed(1)}\n`);
  };
  for (const { name, child } of [...members.map((child, id) => ({ name: `member ${id}`, child })), ...shops]) {
    if (running.has(child)) {
      const { privateBytes, proportionalBytes } = processFootprint(child.pid);
      add('memory', name, privateBytes / MIB);
      add('resident', name, proportionalBytes / MIB);
      add('descriptors', name, readdirSync(`/proc/${child.pid}/fd`).length);
    }
  }
  for (const folder of [...peers.keys(), 'backup']) {
    // du also prints its sum if a file vanishes while it counts.
    const [mebibytes] = spawnSync('du', ['-sm', `${directory}/${folder}`], { encoding: 'utf8' }).stdout.split('\t');
    add('disk', folder === 'backup' ? folder : `member ${folder}`, Number(mebibytes));
  }
  for (const { name, child } of shops) {
    const { p99Ms, longestMs } = await reportOf(child, 'report');
    add('p99', name, p99Ms);
    if (longestMs > SLOW_MS) {
      log(`a publish of the ${name} was slow: longestMs=${Math.round(longestMs)}`);
    }
  }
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
  for (const { text, hasLevelled } of trends) {
    console.log(`${hasLevelled ? 'level' : 'GROWS'} ${text}`);
  }
  for (const { name, minute, text } of alarming) {
    console.log(`ALARMING at minute ${minute.toFixed(2)}: [${name}] ${text}`);
  }
  const pauses = pausesOf(lines, minutes);
  console.log(`${pauses.areRare ? 'rare' : 'FREQUENT'} pauses: count=${pauses.count}`);
  console.log(`printed lines: count=${lines.length} alarming=${alarming.length}`);
  return alarming.length === 0 && pauses.areRare && trends.every(({ hasLevelled }) => hasLevelled);
}
