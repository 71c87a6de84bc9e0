// SPDX-License-Identifier: Apache-2.0
/** The workloads of `--paired` in which this process makes calls. */
import { connect } from '@aeron/topics';
import { freeAddress } from '../../../../tests/support/ports.ts';
import { topicServer } from '../../contenders/contender.ts';
import type { Load, Measures, Slice } from '../../paired/workloads.ts';
import { nextMessage, summarize, timeCalls } from '../everyday/call-times.ts';
import { type Call, JobEnvironment, onceStarted } from '../everyday/job-environment.ts';
import { OUR_JOBS } from '../everyday/our-jobs.ts';
import { timePacedCalls } from '../tail/paced-calls.ts';
import { lengthOf } from './messages.ts';
import type { RunSlice } from './requests.ts';

const COLD_CALLS_PER_SECOND = 2000;
/** A cluster keeps up once no call takes longer than this. */
const KEEP_UP_MS = 250;

export async function calls(environment: JobEnvironment, started: Promise<Call>): Promise<RunSlice> {
  const call = await started;
  await onceStarted(() => call(nextMessage(32)));
  return async (slice) => {
    const { result, cpuMs, elapsedMs } = await environment.time(() => runLoad(call, slice));
    const { count, p50Us, p99Us } = result;
    return {
      ...('inFlight' in (slice.load as Load) && { callsPerSecond: (1000 * count) / elapsedMs }),
      p50Us,
      p99Us,
      cpuUs: (1000 * cpuMs) / count,
      memoryMiB: environment.total('proportionalBytes') / 2 ** 20,
    };
  };
}

/** Starts a topic server with one member and no data, and publishes as soon as it can. */
export async function firstResponse(): Promise<Measures> {
  const environment = new JobEnvironment();
  const self = await freeAddress();
  const publish = async (): Promise<void> => {
    environment.start(topicServer([`--self=${self}`, `--directory=${environment.disk}`]));
    const client = environment.own(await connect({ members: [self], connectTimeoutMs: 60_000 }));
    await (await client.topic('first')).publish('hello');
  };
  const { elapsedMs, cpuMs } = await environment.closeAfter(environment.time(publish));
  return { firstResponseMs: elapsedMs, cpuUs: 1000 * cpuMs };
}

/** Starts three members of a typed service, and calls them at a fixed rate as soon as they respond. */
export async function coldStart({ size, load, durationMs }: Slice): Promise<Measures> {
  const environment = new JobEnvironment();
  const perSecond = load !== undefined && 'perSecond' in load ? load.perSecond : COLD_CALLS_PER_SECOND;
  const run = async (): Promise<Measures> => {
    const { result: call, elapsedMs } = await environment.time(() => OUR_JOBS.typed(environment));
    const length = (index: number): number => lengthOf(size, index);
    const timesMs = await timePacedCalls(call, { perSecond, length, warmUpMs: 0, durationMs });
    const lastLateIndex = timesMs.findLastIndex((timeMs) => timeMs > KEEP_UP_MS);
    const keepUpMs = elapsedMs + (1000 * (lastLateIndex + 1)) / perSecond + (timesMs[lastLateIndex] ?? 0);
    return { firstResponseMs: elapsedMs, keepUpMs, p99Us: summarize(timesMs).p99Us };
  };
  return await environment.closeAfter(run());
}

async function runLoad(call: Call, { size, load, durationMs }: Slice) {
  const length = (index: number): number => lengthOf(size, index);
  const given = load as Load;
  return 'inFlight' in given
    ? timeCalls(call, given.inFlight, durationMs, length)
    : summarize(await timePacedCalls(call, { perSecond: given.perSecond, length, warmUpMs: 0, durationMs }));
}
