// SPDX-License-Identifier: Apache-2.0
/** One run of `npm run bench -- --tail`: an everyday job at a fixed rate, with snapshots if it has a cluster. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Contender, javaContender } from '../contenders/contender.ts';
import { integer, text } from './arguments.ts';
import { nextMessage, timeCalls } from './everyday/call-times.ts';
import { floorJob } from './everyday/floor.ts';
import { NATS_JOBS } from './everyday/nats-jobs.ts';
import { OUR_JOBS } from './everyday/our-jobs.ts';
import { type Call, JobSite, onceStarted } from './everyday/site.ts';
import { startJavaCalls } from './tail/java-jobs.ts';
import { type Pace, type PacedCalls, startPacedCalls } from './tail/paced-calls.ts';
import { Snapshots } from './tail/snapshots.ts';
import { figuresOf, type Span } from './tail/tail-figures.ts';

const MIN_SNAPSHOT_COUNT = 3;
/**
 * At 10 MB/s our members take a snapshot by themselves after 12.6 s. These come sooner, so the time of each is known.
 */
const MAX_SNAPSHOT_INTERVAL_MS = 12_000;
/** The calls that have piled up, and the deletion of the old log, belong to the snapshot. */
const AFTERMATH_MS = 1000;
const WARM_UP_CALLERS = 20;
/** The last part of the warm-up. */
const PACED_WARM_UP_MS = 1000;

const pace: Pace = {
  perSecond: integer('perSecond'),
  length: integer('length'),
  warmUpMs: integer('warmUpMs'),
  durationMs: integer('durationMs'),
};
const site = new JobSite();
// The exit ends the servers too. They would stay if the benchmark had to kill this program.
setTimeout(() => {
  console.error(`the run has not ended in time: limitMs=${integer('limitMs')}`);
  process.exit(1);
}, integer('limitMs')).unref();
await site.closeAfter(measure());

async function measure(): Promise<void> {
  const call = text('system') === 'java' ? undefined : await startJob();
  const calls =
    call === undefined
      ? await startJavaCalls(site, java(), text('job'), pace)
      : startPacedCalls(call, { ...pace, warmUpMs: PACED_WARM_UP_MS });
  const [timesMs, snapshots] = await Promise.all([calls.timesMs, takeSnapshots(calls)]);
  // With Java, this process only watches.
  const memory = site.total('proportionalBytes', call !== undefined) / 2 ** 20;
  const closedLoops = call !== undefined && integer('windowMs') > 0 && (await timeClosedLoops(call));
  const figures = figuresOf(timesMs, pace.perSecond, snapshots);
  console.log(JSON.stringify({ ...figures, values: { ...figures.values, memory, ...closedLoops } }));
}

function java(): Contender {
  return javaContender(JSON.parse(text('java'))) as Contender;
}

async function startJob(): Promise<Call> {
  const job = text('job') as keyof typeof OUR_JOBS;
  const starts = {
    ours: () => OUR_JOBS[job](site, { rowCount: integer('rowCount') }),
    nats: () => NATS_JOBS[job](site),
    floor: () => floorJob(site),
  };
  const call = await starts[text('system') as keyof typeof starts]();
  await onceStarted(() => call(nextMessage(pace.length)));
  // Callers that await their answers leave no backlog. At a fixed rate, that of V8's first seconds would last into the
  // run.
  await timeCalls(call, WARM_UP_CALLERS, pace.warmUpMs - PACED_WARM_UP_MS, 0, pace.length);
  if (site.clusterDirectories.length > 0) {
    // Members take a snapshot after each 128 MiB of log. This one restarts that count, so none comes unasked in the
    // run.
    const snapshots = new Snapshots(site.clusterDirectories);
    await snapshots.take(await snapshots.findLeader());
  }
  return call;
}

/** They come last, so that the memory is that of the fixed rate. */
async function timeClosedLoops(call: Call): Promise<{ single: number; rate: number }> {
  const windowMs = integer('windowMs');
  const single = (await timeCalls(call, 1, windowMs)).p50Us;
  await timeCalls(call, 1000, windowMs / 2);
  return { single, rate: (await timeCalls(call, 1000, windowMs)).perSecond / 1000 };
}

/** Each begins in the middle of its part of the run, or when the one before has ended. */
async function takeSnapshots({ startMs }: PacedCalls): Promise<Span[]> {
  if (site.clusterDirectories.length === 0) {
    return [];
  }
  const snapshots = new Snapshots(site.clusterDirectories);
  const leader = await snapshots.findLeader();
  const count = Math.max(MIN_SNAPSHOT_COUNT, Math.ceil(pace.durationMs / MAX_SNAPSHOT_INTERVAL_MS));
  const elapsedMs = (): number => performance.now() - startMs;
  const spans: Span[] = [];
  while (spans.length < count && elapsedMs() < pace.durationMs) {
    await sleep(Math.max(0, ((spans.length + 0.5) * pace.durationMs) / count - elapsedMs()));
    const fromMs = elapsedMs();
    await snapshots.take(leader);
    spans.push([fromMs, elapsedMs() + AFTERMATH_MS]);
  }
  return spans;
}
