// SPDX-License-Identifier: Apache-2.0
/** One job as an ordinary program does it: default settings, `await`, and no spinning. It starts its own servers. */
import { integer, text } from './arguments.ts';
import { timeCalls } from './everyday/call-times.ts';
import { floorJob, runFloorMember } from './everyday/floor.ts';
import { type Call, JobEnvironment, onceStarted } from './everyday/job-environment.ts';
import { NATS_JOBS, respondByNats } from './everyday/nats-jobs.ts';
import { OUR_JOBS, respond, serveEcho } from './everyday/our-jobs.ts';

const PAUSE_MS = 20;
const RESPONDERS = { ours: respond, typed: serveEcho, nats: respondByNats, floor: runFloorMember };

if (text('role') === 'responder') {
  await RESPONDERS[text('system') as keyof typeof RESPONDERS]();
} else {
  const environment = new JobEnvironment();
  await environment.closeAfter(measure(environment));
}

function startJob(environment: JobEnvironment, system: string, job: keyof typeof OUR_JOBS): Promise<Call> {
  return system === 'floor' ? floorJob(environment) : (system === 'ours' ? OUR_JOBS : NATS_JOBS)[job](environment);
}

async function measure(environment: JobEnvironment): Promise<void> {
  const windowMs = integer('windowMs');
  const call = await startJob(environment, text('system'), text('job') as keyof typeof OUR_JOBS);
  await onceStarted(() => call(Buffer.alloc(32, 255)));
  await timeCalls(call, 20, 3 * integer('warmUpMs'));
  const single = (await timeCalls(call, 1, windowMs)).p50Us;
  const rate = (await timeCalls(call, 1000, windowMs)).perSecond / 1000;
  const cpuMs = environment.total('cpuMs');
  const paced = (await timeCalls(call, 1, 2 * windowMs, PAUSE_MS)).p50Us;
  const [memory, heap] = [
    environment.total('proportionalBytes') / 2 ** 20,
    environment.total('privateBytes') / 2 ** 20,
  ];
  // Some seconds after a load, V8 compacts each heap once. That would be half of the CPU time of a short window.
  const pacedMs = Math.max(integer('pacedMs'), 2 * windowMs);
  await timeCalls(call, 1, pacedMs - 2 * windowMs, PAUSE_MS);
  const cpu = (100 * (environment.total('cpuMs') - cpuMs)) / pacedMs;
  console.log(JSON.stringify({ single, paced, cpu, rate, memory, heap }));
}
