// SPDX-License-Identifier: Apache-2.0
/**
 * However a program or a worker thread exits, its shared memory, ports and locks are gone immediately, or with the next
 * start.
 */
import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { freePorts } from '../support/ports.ts';
import { describeOnLinux, STARTS, type Start } from '../support/starts.ts';
import { type SystemFixture, withFixture } from '../support/system-fixture.ts';
import { until } from '../support/until.ts';
import { variants } from '../support/variants.ts';

jest.setTimeout(180_000);

/** How the process must exit, as it would without Aeron, and whether it can still delete its files. */
const ENDINGS = {
  SIGINT: { end: { signal: 'SIGINT' }, deletes: false },
  SIGTERM: { end: { signal: 'SIGTERM' }, deletes: false },
  SIGKILL: { end: { signal: 'SIGKILL' }, deletes: false },
  terminate: { end: { code: 0 }, deletes: false },
  return: { end: { code: 0 }, deletes: true },
  throw: { end: { code: 1 }, deletes: true },
  exit: { end: { code: 3 }, deletes: true },
} as const;
type Ending = keyof typeof ENDINGS;

/** @returns the directories of the drivers that the program has used. */
async function run(fixture: SystemFixture, start: Start, ending: Ending, place: readonly string[]): Promise<string[]> {
  const program = fixture.startProgram('exit-without-close.mjs', start, ending, ...place);
  await until(
    () => program.stdout.includes('\n') || !program.isRunning,
    () => `the start: ${program.stderr}`,
  );
  const { end } = ENDINGS[ending];
  if ('signal' in end) {
    program.signal(end.signal);
  }
  const { stdout, stderr, ...ended } = await program.ended;
  expect({ ending, ...ended, problem: stdout === '' ? stderr : '' }).toMatchObject({ ending, ...end, problem: '' });
  const [held, left] = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { files: string[]; listeners: string[] });
  expect(held?.listeners).toEqual([]);
  expect(left?.files).toEqual(ending === 'terminate' ? [] : undefined);
  return (held?.files ?? []).filter((path) => path.endsWith('/cnc.dat')).map(dirname);
}

describeOnLinux('an application that does not close', () => {
  it.each(variants(STARTS, (start) => start === 'MediaDriver.launchEmbedded' || start === 'serve and connect'))(
    '%s',
    async (start) => {
      const isCheap = start === 'MediaDriver.launchEmbedded';
      const endings = variants(
        Object.keys(ENDINGS) as Ending[],
        (each) => ['SIGKILL', 'terminate'].includes(each) || (isCheap && each === 'exit'),
      );
      await withFixture(async (fixture) => {
        // Each run is the next start of the one before, with the same directory and port.
        const place = [fixture.createDirectory(), String(await freePorts())];
        let before: string[] = [];
        // Only a media driver has `unref`. The others keep their process alive.
        for (const ending of endings.filter((each) => each !== 'return' || start.startsWith('MediaDriver'))) {
          const used = await run(fixture, start, ending, place);
          const gone = [...before.filter((path) => !used.includes(path)), ...(ENDINGS[ending].deletes ? used : [])];
          expect(used).not.toEqual([]);
          expect({ ending, left: gone.filter((path) => existsSync(path)) }).toEqual({ ending, left: [] });
          before = used;
        }
      });
    },
  );
});
