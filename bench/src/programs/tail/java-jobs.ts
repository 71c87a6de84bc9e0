// SPDX-License-Identifier: Apache-2.0
/** The jobs of the tail with Java Aeron alone: its drivers, archive and members, and a Java program that calls. */
import { existsSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Contender, ProgramArguments } from '../../contenders/contender.ts';
import { freeEndpoint, startMembers } from '../everyday/our-jobs.ts';
import type { JobSite } from '../everyday/site.ts';
import type { Pace, PacedCalls } from './paced-calls.ts';

const POLL_MS = 50;
const DEFAULT_CONTROL_STREAM_ID = 10;
/** Ours sync by default. */
const SYNCED = { 'aeron.archive.file.sync.level': 1, 'aeron.archive.catalog.file.sync.level': 1 };

/** Each starts its servers. @returns the arguments that the calling program needs. */
const JOBS = {
  async udp(site: JobSite, java: Contender): Promise<ProgramArguments> {
    const [requests, responses] = [await freeEndpoint(), await freeEndpoint()];
    const directory = site.startDriver('far', java);
    site.start(java.program('tail', { job: 'respond', directory, requests, responses }, {}));
    return { requests, responses };
  },
  async archive(site: JobSite, java: Contender, directory: string): Promise<ProgramArguments> {
    const args = { directory, archive: `${site.disk}/archive`, controlStream: DEFAULT_CONTROL_STREAM_ID };
    site.start(java.program('archive', args, {}));
    return {};
  },
  cluster: async (site: JobSite, java: Contender): Promise<ProgramArguments> => ({
    ingress: await startMembers(site, java, SYNCED),
  }),
};

/** The Java program writes a file when its calls begin, and another with their times when they have ended. */
export async function startJavaCalls(site: JobSite, java: Contender, job: string, pace: Pace): Promise<PacedCalls> {
  const directory = site.startDriver('near', java);
  const [startFile, timesFile] = [`${site.memory}/start`, `${site.memory}/times`];
  const args = await JOBS[job as keyof typeof JOBS](site, java, directory);
  const program = site.start(java.program('tail', { job, directory, startFile, timesFile, ...pace, ...args }, {}));
  const numbersIn = async (path: string): Promise<Float64Array> => {
    while (!existsSync(path)) {
      if (program.hasEnded) {
        throw new Error(program.complaint());
      }
      await sleep(POLL_MS);
    }
    return new Float64Array(new Uint8Array(readFileSync(path)).buffer);
  };
  const [epochMs = Number.NaN] = await numbersIn(startFile);
  return { startMs: epochMs - Date.now() + performance.now(), timesMs: numbersIn(timesFile) };
}
