// SPDX-License-Identifier: Apache-2.0
/** Calls at a fixed rate with Java Aeron alone: three members, a driver, and a Java program that calls. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Contender } from '../../contenders/contender.ts';
import type { JobEnvironment } from '../everyday/job-environment.ts';
import { startMembers } from '../everyday/our-jobs.ts';
import { CALL_LENGTH } from './offered-rates.ts';

const POLL_MS = 50;
/** This implementation's members sync by default. */
const SYNCED = { 'aeron.archive.file.sync.level': 1, 'aeron.archive.catalog.file.sync.level': 1 };

/** @returns a function that calls at a rate, and returns the latency of each call in ms. */
export async function startJavaCalls(environment: JobEnvironment, java: Contender) {
  const directory = environment.startDriver('near', java);
  const timesFile = `${environment.memory}/times`;
  const ingress = await startMembers(environment, java, SYNCED);
  const program = environment.start(java.program('tail', { directory, timesFile, ingress, length: CALL_LENGTH }, {}));
  return async (perSecond: number, durationMs: number): Promise<Float64Array> => {
    rmSync(timesFile, { force: true });
    program.writeLine(`${perSecond} ${Math.round(durationMs)}`);
    while (!existsSync(timesFile)) {
      if (program.hasEnded) {
        throw new Error(program.errorOutput());
      }
      await sleep(POLL_MS);
    }
    return new Float64Array(new Uint8Array(readFileSync(timesFile)).buffer);
  };
}
