// SPDX-License-Identifier: Apache-2.0
/** One job as an ordinary program does it: default settings, `await`, and no spinning. It starts its own servers. */
import { integer, text } from './arguments.ts';
import { timeCalls } from './everyday/call-times.ts';
import { floorJob, runFloorMember } from './everyday/floor.ts';
import { NATS_JOBS, respondByNats } from './everyday/nats-jobs.ts';
import { OUR_JOBS, respond, serveEcho } from './everyday/our-jobs.ts';
import { type Call, JobSite, onceStarted } from './everyday/site.ts';

const PAUSE_MS = 20;
const RESPONDERS = { ours: respond, typed: serveEcho, nats: respondByNats, floor: runFloorMember };

if (text('role') === 'responder') {
  await RESPONDERS[text('system') as keyof typeof RESPONDERS]();
} else {
  const site = new JobSite();
  await site.closeAfter(measure(site));
}

function startJob(site: JobSite, system: string, job: keyof typeof OUR_JOBS): Promise<Call> {
  return system === 'floor' ? floorJob(site) : (system === 'ours' ? OUR_JOBS : NATS_JOBS)[job](site);
}

async function measure(site: JobSite): Promise<void> {
  const windowMs = integer('windowMs');
  const call = await startJob(site, text('system'), text('job') as keyof typeof OUR_JOBS);
  await onceStarted(() => call(Buffer.alloc(32, 255)));
  await timeCalls(call, 20, 3 * integer('warmUpMs'));
  const single = (await timeCalls(call, 1, windowMs)).p50Us;
  const rate = (await timeCalls(call, 1000, windowMs)).perSecond / 1000;
  const cpuMs = site.total('cpuMs');
  const paced = (await timeCalls(call, 1, 2 * windowMs, PAUSE_MS)).p50Us;
  const [memory, heap] = [site.total('proportionalBytes') / 2 ** 20, site.total('privateBytes') / 2 ** 20];
  // Some seconds after a load, V8 compacts each heap once. That would be half of the CPU time of a short window.
  const pacedMs = Math.max(integer('pacedMs'), 2 * windowMs);
  await timeCalls(call, 1, pacedMs - 2 * windowMs, PAUSE_MS);
  const cpu = (100 * (site.total('cpuMs') - cpuMs)) / pacedMs;
  console.log(JSON.stringify({ single, paced, cpu, rate, memory, heap }));
}
