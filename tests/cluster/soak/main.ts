// SPDX-License-Identifier: Apache-2.0
/**
 * Looks for pauses. Three members run with their default settings, so with syncs, automatic snapshots and retention.
 * One client sends commands with idempotency keys at a fixed rate, and other clients come and go. Each call is timed
 * from when it was due. The report lists the calls above the limit, with the lines that the members have printed around
 * them.
 *
 *     npm run soak -- [--minutes 10] [--rate 1000] [--length 2048] [--limit-ms 100]
 *
 * It fails if a call or a process fails. Slow calls do not fail it, because a busy machine causes them too.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { connect, serve } from '@aeron/typed';
import { freeAddress } from '../../support/ports.ts';
import { soakService } from './service.ts';

const MEMBER_COUNT = 3;
const ROW_COUNT = 100_000;
const CALLS_PER_TIMER = 10;
const WARM_UP_MS = 10_000;
const VISIT_INTERVAL_MS = 2000;
const CALLS_PER_VISIT = 5;
/** A member prints the line about a pause some time after its end. */
const LINE_DELAY_MS = 600;

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '10' },
    rate: { type: 'string', default: '1000' },
    length: { type: 'string', default: '2048' },
    'limit-ms': { type: 'string', default: '100' },
    // The program starts itself with these.
    role: { type: 'string' },
    peers: { type: 'string', default: '' },
    self: { type: 'string', default: '' },
    directory: { type: 'string', default: '' },
  },
});

interface Line {
  readonly atMs: number;
  readonly text: string;
}

/** Calls above the limit that have overlapped. */
interface SlowPeriod {
  fromMs: number;
  toMs: number;
  count: number;
  longestMs: number;
}

if (values.role === 'member') {
  const { self, directory } = values;
  const properties = { 'aeron.cluster.leadership.transfer.on.signal': 'false' }; // all members end
  const member = await serve(soakService, { self, peers: values.peers.split(','), directory, properties });
  await once(process.stdin.resume(), 'end');
  await member.close();
} else if (values.role === 'visitors') {
  await visit(values.peers.split(','));
} else {
  await soak();
}

function positive(name: 'minutes' | 'rate' | 'length' | 'limit-ms'): number {
  const value = Number(values[name]);
  if (!(value > 0 && Number.isFinite(value))) {
    throw new Error(`expected a number above 0: --${name}=${values[name]}`);
  }
  return value;
}

/** They have a process of their own, so that their starts do not delay the timed client. */
async function visit(peers: readonly string[]): Promise<void> {
  process.stdin.resume();
  while (!process.stdin.readableEnded) {
    await sleep(VISIT_INTERVAL_MS);
    await using client = await connect(soakService, { peers });
    for (let id = 0; id < CALLS_PER_VISIT; id++) {
      await client.put({ id, expires: false, padding: new Uint8Array(0) });
    }
  }
}

async function soak(): Promise<void> {
  const [minutes, rate, length, limitMs] = [
    positive('minutes'),
    positive('rate'),
    positive('length'),
    positive('limit-ms'),
  ];
  const directory = mkdtempSync(join(tmpdir(), 'aeron-soak-'));
  const peers: string[] = [];
  while (peers.length < MEMBER_COUNT) {
    peers.push(await freeAddress());
  }
  const lines: Line[] = [];
  const start = (name: string, ...args: string[]) => {
    const all = [...process.execArgv, fileURLToPath(import.meta.url), '--peers', peers.join(), ...args];
    const child = spawn(process.execPath, all, { stdio: ['pipe', 'inherit', 'pipe'] });
    createInterface({ input: child.stderr }).on('line', (text) =>
      lines.push({ atMs: performance.now(), text: `[${name}] ${text}` }),
    );
    return { name, child, ended: once(child, 'close') };
  };
  const processes = peers.map((self, id) =>
    start(String(id), '--role', 'member', '--self', self, '--directory', join(directory, String(id))),
  );
  try {
    await using client = await connect(soakService, { peers });
    processes.unshift(start('visitors', '--role', 'visitors'));
    const padding = new Uint8Array(length);
    let index = 0;
    const call = (): Promise<unknown> => {
      const input = { id: ++index % ROW_COUNT, expires: index % CALLS_PER_TIMER === 0, padding };
      return client.put(input, { idempotencyKey: `key-${index}` });
    };
    await callAtRate(call, rate, WARM_UP_MS, lines);
    console.log(`the cluster is warm, and the run begins: minutes=${minutes} rate=${rate} length=${length}`);
    const startMs = performance.now();
    const timesMs = await callAtRate(call, rate, minutes * 60_000, lines);
    await sleep(LINE_DELAY_MS);
    report({ timesMs, rate, limitMs, lines: lines.map(({ atMs, text }) => ({ atMs: atMs - startMs, text })) });
  } catch (error) {
    console.error(lines.map(({ text }) => text).join('\n'));
    throw error;
  } finally {
    for (const { name, child, ended } of processes) {
      child.stdin.end();
      const [status, signal] = await ended;
      if (status !== 0) {
        const own = lines.filter(({ text }) => text.startsWith(`[${name}]`)).map(({ text }) => text);
        console.error(`a process has failed: name=${name} status=${status ?? signal}\n${own.join('\n')}`);
        process.exitCode = 1;
      }
    }
    rmSync(directory, { recursive: true, force: true });
  }
}

/** @param lines gets the pauses of this process, which delay calls too. @returns the duration of each call. */
async function callAtRate(
  call: () => Promise<unknown>,
  rate: number,
  durationMs: number,
  lines: Line[],
): Promise<Float64Array> {
  const timesMs = new Float64Array(Math.ceil((rate * durationMs) / 1000));
  const startMs = performance.now();
  let failure: { readonly error: unknown } | undefined;
  const interrupt = (signal: string): void => {
    failure ??= { error: new Error(`the run was interrupted: signal=${signal} endedCount=${endedCount}`) };
  };
  process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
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
    if (atMs - sleptAtMs > positive('limit-ms') / 2) {
      lines.push({ atMs, text: `[client] the timed client has paused for ${Math.round(atMs - sleptAtMs)} ms` });
    }
    if (failure !== undefined) {
      throw failure.error;
    }
  }
  process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
  return timesMs;
}

function slowPeriods(timesMs: Float64Array, rate: number, limitMs: number): SlowPeriod[] {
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

function report(run: { timesMs: Float64Array; rate: number; limitMs: number; lines: readonly Line[] }): void {
  const { timesMs, rate, limitMs, lines } = run;
  const periods = slowPeriods(timesMs, rate, limitMs);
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
  const countOf = (part: string): number => lines.filter(({ atMs, text }) => atMs >= 0 && text.includes(part)).length;
  const slowCount = periods.reduce((sum, { count }) => sum + count, 0);
  console.log(
    `calls: count=${sorted.length} p50Ms=${at(0.5)} p99Ms=${at(0.99)} p999Ms=${at(0.999)} longestMs=${at(1)}`,
  );
  console.log(`above ${limitMs} ms: callCount=${slowCount} periodCount=${periods.length}`);
  console.log(`lines of all processes: pauseCount=${countOf(' has paused ')} retentionCount=${countOf('retention ')}`);
}
