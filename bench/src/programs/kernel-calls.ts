// SPDX-License-Identifier: Apache-2.0
/**
 * Counts the kernel work of three real members for a typed call of 2 KiB. The calls are made one after the other,
 * because strace slows the members down, and concurrent calls would then share more of their work.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Subprocess } from '../../../tests/support/child.ts';
import { LOADS } from '../counts/loads.ts';
import { systemCallsIn } from '../counts/system-calls.ts';
import { JobEnvironment } from './everyday/job-environment.ts';
import { OUR_JOBS } from './everyday/our-jobs.ts';

const WARM_UP_COUNT = 1000;
const CALL_COUNT = 300;

const environment = new JobEnvironment();
console.log(JSON.stringify(await environment.closeAfter(measure())));

async function measure(): Promise<Record<string, number>> {
  const call = await OUR_JOBS.typed(environment);
  const message = Buffer.alloc(LOADS.typed.length);
  const makeCalls = async (count: number): Promise<void> => {
    for (let left = count; left > 0; left--) {
      await call(message);
    }
  };
  await makeCalls(WARM_UP_COUNT);

  // strace stops a thread at each system call, which counts as a wake-up. So wake-ups are counted first, without it.
  const earlierWakeUps = wakeUpCount();
  await makeCalls(CALL_COUNT);
  const wakeUps = wakeUpCount() - earlierWakeUps;
  const systemCalls = await traced(() => makeCalls(CALL_COUNT));
  return Object.fromEntries(
    Object.entries({ ...systemCalls, wakeUps }).map(([name, count]) => [name, count / CALL_COUNT]),
  );
}

/** A thread that has voluntarily yielded its core runs again only when it is woken. */
function wakeUpCount(): number {
  return environment.pids
    .flatMap((pid) =>
      readdirSync(`/proc/${pid}/task`).map((id) => readFileSync(`/proc/${pid}/task/${id}/status`, 'utf8')),
    )
    .reduce((sum, status) => sum + Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(status)?.[1]), 0);
}

/** @throws Error if strace may not attach to the members, which on many machines needs root. */
async function traced(run: () => Promise<void>): Promise<Record<string, number>> {
  const path = join(environment.memory, 'summary');
  const options = ['--follow-forks', '--summary-only', '--summary-columns=name,calls', `--output=${path}`];
  const strace = new Subprocess('strace', [...options, ...environment.pids.map((pid) => `--attach=${pid}`)]);
  try {
    await Promise.all(environment.pids.map((pid) => strace.untilPrinted(new RegExp(`Process ${pid} attached`))));
    await run();
  } finally {
    await strace.kill('SIGINT');
  }
  return systemCallsIn(readFileSync(path, 'utf8'));
}
