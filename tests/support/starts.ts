// SPDX-License-Identifier: Apache-2.0
/** The rows of tests/system/programs/starts.mjs, and what the tests of their endings share. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { freeAddress } from './ports.ts';
import { describeUnless, NOT_LINUX } from './skips.ts';
import { PROGRAMS, type Stage } from './stage.ts';
import { environmentOf } from './timeouts.ts';
import { until } from './until.ts';

export const STARTS = [
  'MediaDriver.launch',
  'MediaDriver.launchEmbedded',
  'ArchivingMediaDriver.launch',
  'ArchivingMediaDriver.launchEmbedded',
  'serve',
  'serve and connect',
] as const;
export type Start = (typeof STARTS)[number];

/** The program reads /proc. */
export const describeOnLinux = describeUnless(NOT_LINUX);

/** Stops a program for `pauseMs`, then blocks its main thread as long. It must go on working. */
export async function expectToSurvivePauses(
  stage: Stage,
  start: Start,
  pauseMs: number,
  properties = {},
): Promise<void> {
  const args = [start, 'pause', stage.newFolder(), String(await freePorts()), String(pauseMs)];
  const env = { ...process.env, ...environmentOf(properties), START_PROPERTIES: JSON.stringify(properties) };
  const program = stage.start(join(PROGRAMS, 'ending.mjs'), args, { env });
  await until(
    () => !program.isRunning || / T /.test(readFileSync(`/proc/${program.pid}/stat`, 'utf8')),
    () => `the stop: ${program.stderr}`,
  );
  await new Promise((resolve) => setTimeout(resolve, pauseMs));
  program.signal('SIGCONT');
  expect(await program.ended).toMatchObject({ code: 0, stderr: expect.not.stringMatching(/error|wall clock/i) });
}

/** Searches take turns, because two at once would never find ports in a row. */
let search: Promise<string> = Promise.resolve('');

/** @returns a port that suits every start, also a member. */
export async function freePorts(): Promise<number> {
  search = search.then(freeAddress);
  return Number((await search).split(':')[1]) + 1;
}
