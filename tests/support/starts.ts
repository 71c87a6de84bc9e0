// SPDX-License-Identifier: Apache-2.0
/** The rows of tests/system/programs/starts.mjs, and what the tests of their endings share. */

import { join } from 'node:path';
import { freePorts } from './ports.ts';
import { isStopped } from './proc.ts';
import { describeUnless, NOT_LINUX } from './skips.ts';
import { PROGRAMS, type SystemFixture } from './system-fixture.ts';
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

/** Stops a program for `pauseMs`, then blocks its main thread as long. It must keep working. */
export async function expectToSurvivePauses(
  fixture: SystemFixture,
  start: Start,
  pauseMs: number,
  properties = {},
): Promise<void> {
  const args = [start, 'pause', fixture.createDirectory(), String(await freePorts()), String(pauseMs)];
  const env = { ...process.env, ...environmentOf(properties), START_PROPERTIES: JSON.stringify(properties) };
  const program = fixture.start(join(PROGRAMS, 'exit-without-close.mjs'), args, { env });
  await until(
    () => !program.isRunning || isStopped(program.pid),
    () => `the stop: ${program.stderr}`,
  );
  await new Promise((resolve) => setTimeout(resolve, pauseMs));
  program.signal('SIGCONT');
  expect(await program.ended).toMatchObject({ code: 0, stderr: expect.not.stringMatching(/error|wall clock/i) });
}
