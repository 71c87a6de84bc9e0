// SPDX-License-Identifier: Apache-2.0
/** One job as an ordinary program does it: default settings, `await`, and no spinning. It starts its own servers. */
import { integer, text } from './arguments.ts';
import { timeCalls } from './everyday/call-times.ts';
import { NATS_JOBS, respondByNats } from './everyday/nats-jobs.ts';
import { OUR_JOBS, respond } from './everyday/our-jobs.ts';
import { onceStarted, Site } from './everyday/site.ts';

const PAUSE_MS = 20;
const isOurs = text('system') === 'ours';

if (text('role') === 'responder') {
  await (isOurs ? respond() : respondByNats());
} else {
  const site = new Site();
  await measure(site).finally(() => site.close());
}

async function measure(site: Site): Promise<void> {
  const windowMs = integer('windowMs');
  const call = await (isOurs ? OUR_JOBS : NATS_JOBS)[text('job') as keyof typeof OUR_JOBS](site);
  await onceStarted(() => call(Buffer.alloc(32, 255)));
  await timeCalls(call, 20, 3 * integer('warmUpMs'));
  const single = (await timeCalls(call, 1, windowMs)).p50Us;
  const rate = (await timeCalls(call, 1000, windowMs)).perSecond / 1000;
  const cpuMs = site.total('cpuMs');
  const paced = (await timeCalls(call, 1, 2 * windowMs, PAUSE_MS)).p50Us;
  const [memory, heap] = [site.total('residentBytes') / 2 ** 20, site.total('privateBytes') / 2 ** 20];
  // Some seconds after a load, V8 compacts each heap once. That would be half of the CPU time of a short window.
  const pacedMs = Math.max(integer('pacedMs'), 2 * windowMs);
  await timeCalls(call, 1, pacedMs - 2 * windowMs, PAUSE_MS);
  const cpu = (100 * (site.total('cpuMs') - cpuMs)) / pacedMs;
  console.log(JSON.stringify({ single, paced, cpu, rate, memory, heap }));
}
