// SPDX-License-Identifier: Apache-2.0
/**
 * Publishes without a pause to three members of `aeron-topics serve`, and measures windows of that time: the first, one
 * after the warm-up, and the one after a kill of the leader.
 */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { connect } from '@aeron/topics';
import { processFootprint } from '../contenders/footprint.ts';
import { integer, text } from './arguments.ts';
import { Site } from './everyday/site.ts';

const MIB = 1024 ** 2;
const peers = text('peers').split(',');
const windowMs = integer('windowMs');
const message = Buffer.alloc(integer('length'), 1);
const properties: Record<string, string> = JSON.parse(text('properties'));
const site = new Site();
let count = 0;
let isPublishing = true;

await site.closeAfter(measureAll());

async function measureAll(): Promise<void> {
  const settings = Object.entries(properties).map(([name, value]) => `-D${name}=${value}`);
  const pids = peers.map((self, id) => {
    const args = ['serve', '--self', self, '--peers', peers.join(), '--directory', `${site.disk}/${id}`, ...settings];
    return site.start({ command: process.execPath, args: [text('server'), ...args], endsBySignal: true }).pid;
  });
  const client = site.own(await connect({ peers, properties }));
  const topic = await client.topic('phases', { maxBytes: '1g' });
  const loops = Array.from({ length: integer('inFlight') }, async () => {
    for (; isPublishing; count++) {
      await topic.publish(message);
    }
  });
  const warmTime = sleep(integer('warmUpMs'));
  const cold = await measure('cold', pids);
  await warmTime;
  const warm = await measure('warm', pids);
  let failover = {};
  if (text('hasFailover') === 'true') {
    const leader = pids[client.cluster.session?.leaderMemberId ?? 0] as number;
    process.kill(leader, 'SIGKILL');
    failover = await measure(
      'failover',
      pids.filter((pid) => pid !== leader),
    );
  }
  isPublishing = false;
  await Promise.all(loops);
  console.log(JSON.stringify({ ...cold, ...warm, ...failover }));
}

async function measure(phase: string, pids: readonly number[]): Promise<Record<string, number>> {
  const cpuMs = (): number => pids.reduce((sum, pid) => sum + processFootprint(pid).cpuMs, 0);
  const before = { ms: performance.now(), count, cpuMs: cpuMs(), written: pids.map(writtenLengthOf) };
  const [systemCallCount] = await Promise.all([countSystemCalls(pids), sleep(windowMs)]);
  const messageCount = count - before.count;
  const written = pids.map((pid, index) => writtenLengthOf(pid) - (before.written[index] as number));
  return {
    [`${phase}.rate`]: (1000 * messageCount) / (performance.now() - before.ms),
    [`${phase}.cpuUs`]: (1000 * (cpuMs() - before.cpuMs)) / messageCount,
    [`${phase}.systemCalls`]: systemCallCount / pids.length / ((messageCount * message.length) / MIB),
    [`${phase}.keptUp`]: Math.min(...written) / Math.max(...written),
  };
}

function writtenLengthOf(pid: number): number {
  return Number(/^wchar: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))?.[1]);
}

/** @returns NaN without `perf`, or without the right to use it. */
function countSystemCalls(pids: readonly number[]): Promise<number> {
  const args = ['stat', '-x,', '-e', 'raw_syscalls:sys_enter', '-p', pids.join(), '--', 'sleep', `${windowMs / 1000}`];
  return promisify(execFile)('perf', args).then(
    ({ stderr }) => Number.parseInt(stderr, 10),
    () => Number.NaN,
  );
}
