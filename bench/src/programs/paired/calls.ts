// SPDX-License-Identifier: Apache-2.0
/** The workloads of `--paired` in which this process makes calls. */
import type { Load, Slice } from '../../paired/workloads.ts';
import { nextMessage, summarize, timeCalls } from '../everyday/call-times.ts';
import { type Call, type JobEnvironment, onceStarted } from '../everyday/job-environment.ts';
import { timePacedCalls } from '../tail/paced-calls.ts';
import { lengthOf } from './messages.ts';
import type { RunSlice } from './requests.ts';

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

async function runLoad(call: Call, { size, load, durationMs }: Slice) {
  const length = (index: number): number => lengthOf(size, index);
  const given = load as Load;
  return 'inFlight' in given
    ? timeCalls(call, given.inFlight, durationMs, length)
    : summarize(await timePacedCalls(call, { perSecond: given.perSecond, length, warmUpMs: 0, durationMs }));
}
