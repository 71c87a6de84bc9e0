// SPDX-License-Identifier: Apache-2.0
/**
 * Looks for pauses. Three members run with their default settings, so with syncs, automatic snapshots and retention.
 * One client sends commands with idempotency keys at a fixed rate, and other clients come and go. Each call is timed
 * from when it was due. The report lists the calls above the limit, with the lines that the members have printed around
 * them.
 *
 * It fails if a call or a process fails. Slow calls do not fail it, because a busy machine causes them too.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@aeron/typed';
import { Child } from '../../support/child.ts';
import { LongRun, SETTINGS } from './long-run.ts';
import { soakService } from './soak-service.ts';
import type { Line } from './verdict.ts';

const ROW_COUNT = 100_000;
const CALLS_PER_TIMER = 10;
const WARM_UP_MS = 10_000;
/** A member prints the line about a pause some time after its end. */
const LINE_DELAY_MS = 600;

/** Calls above the limit that have overlapped. */
interface SlowPeriod {
  fromMs: number;
  toMs: number;
  count: number;
  longestMs: number;
}

const { minutes, rate, length, limitMs } = SETTINGS;
const { execArgv } = process;
const longRun = await LongRun.plan();
const { nodes } = longRun;
const peers = nodes.addresses;
const properties = { 'aeron.cluster.leadership.transfer.on.signal': 'false' }; // all members end
for (const id of nodes.memberIds) {
  nodes.serve(id, join(import.meta.dirname, 'soak-member.ts'), { peers, properties }, { execArgv });
  longRun.superviseMember(id);
}
try {
  await soak();
} catch (error) {
  console.error(longRun.lines.map(({ name, text }) => `[${name}] ${text}`).join('\n'));
  throw error;
}
for (const id of nodes.memberIds) {
  await longRun.stopMember(id, 'end of input');
}
await nodes.close();

async function soak(): Promise<void> {
  await using client = await connect(soakService, { peers });
  const visitors = new Child(join(import.meta.dirname, 'soak-visitors.ts'), peers, { execArgv });
  longRun.supervise('visitors', visitors);
  const padding = new Uint8Array(length);
  let index = 0;
  const call = (): Promise<unknown> => {
    const input = { id: ++index % ROW_COUNT, expires: index % CALLS_PER_TIMER === 0, padding };
    return client.put(input, { idempotencyKey: `key-${index}` });
  };
  await callAtRate(call, WARM_UP_MS);
  console.log(`the cluster is warm, and the run begins: minutes=${minutes} rate=${rate} length=${length}`);
  const earlierLineCount = longRun.lines.length;
  longRun.restartClock();
  const timesMs = await callAtRate(call, minutes * 60_000);
  await sleep(LINE_DELAY_MS);
  report(timesMs, longRun.lines.slice(earlierLineCount));
  await longRun.stop(visitors, 'end of input');
}

/** It also notes the pauses of this process, which delay calls too. @returns the duration of each call. */
async function callAtRate(call: () => Promise<unknown>, durationMs: number): Promise<Float64Array> {
  const timesMs = new Float64Array(Math.ceil((rate * durationMs) / 1000));
  const startMs = performance.now();
  let failure: { readonly error: unknown } | undefined;
  let endedCount = 0;
  for (let sentCount = 0; endedCount < timesMs.length; ) {
    for (; sentCount < Math.min(timesMs.length, ((performance.now() - startMs) * rate) / 1000); sentCount++) {
      const index = sentCount;
      call().then(
        () => {
          timesMs[index] = performance.now() - startMs - (index * 1000) / rate;
          endedCount++;
        },
        (error: unknown) => {
          failure ??= { error };
        },
      );
    }
    const sleptAtMs = performance.now();
    await sleep(1);
    const atMs = performance.now();
    if (atMs - sleptAtMs > limitMs / 2) {
      longRun.note('client', `the timed client has paused for ${Math.round(atMs - sleptAtMs)} ms`);
    }
    if (failure !== undefined) {
      throw failure.error;
    }
  }
  return timesMs;
}

function slowPeriods(timesMs: Float64Array): SlowPeriod[] {
  const periods: SlowPeriod[] = [];
  for (const [index, timeMs] of timesMs.entries()) {
    const fromMs = (index * 1000) / rate;
    const last = periods.at(-1);
    if (timeMs > limitMs && last !== undefined && fromMs <= last.toMs) {
      last.toMs = Math.max(last.toMs, fromMs + timeMs);
      last.longestMs = Math.max(last.longestMs, timeMs);
      last.count++;
    } else if (timeMs > limitMs) {
      periods.push({ fromMs, toMs: fromMs + timeMs, count: 1, longestMs: timeMs });
    }
  }
  return periods;
}

function report(timesMs: Float64Array, printed: readonly Line[]): void {
  const lines = printed.map(({ name, minute, text }) => ({ atMs: minute * 60_000, text: `[${name}] ${text}` }));
  const periods = slowPeriods(timesMs);
  const seconds = (ms: number): string => `${(ms / 1000).toFixed(2)} s`;
  for (const { fromMs, toMs, count, longestMs } of periods) {
    console.log(
      `${seconds(fromMs)} to ${seconds(toMs)}: slow calls: count=${count} longestMs=${Math.round(longestMs)}`,
    );
    const near = lines.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs + LINE_DELAY_MS);
    for (const text of near.length === 0 ? ['no process has printed a line'] : near.map(({ text }) => text)) {
      console.log(`    ${text}`);
    }
  }
  const sorted = timesMs.toSorted();
  const at = (share: number): string => (sorted[Math.ceil(share * sorted.length) - 1] ?? 0).toFixed(1);
  const countOf = (part: string): number => lines.filter(({ text }) => text.includes(part)).length;
  const slowCount = periods.reduce((sum, { count }) => sum + count, 0);
  console.log(
    `calls: count=${sorted.length} p50Ms=${at(0.5)} p99Ms=${at(0.99)} p999Ms=${at(0.999)} longestMs=${at(1)}`,
  );
  console.log(`above ${limitMs} ms: callCount=${slowCount} periodCount=${periods.length}`);
  console.log(`lines of all processes: pauseCount=${countOf(' has paused ')} retentionCount=${countOf('retention ')}`);
}
