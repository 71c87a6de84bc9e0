// SPDX-License-Identifier: Apache-2.0
/** Checks whether a driver keeps the process of its application alive. It does unless `unref` was called. */
import { join } from 'node:path';
import { Aeron } from '@aeron/client';
import { PROGRAMS, withFixture } from '../support/system-fixture.ts';
import { until } from '../support/until.ts';
import { variants } from '../support/variants.ts';

jest.setTimeout(90_000);

const MODES = [
  ['SHARED', '-'],
  ['SHARED', 'cooperative'],
  ['SHARED', 'owner'],
  ['SHARED_NETWORK', '-'],
  ['DEDICATED', '-'],
  ['DEDICATED', 'cooperative'],
] as const;
/** Much longer than a program needs to exit if nothing keeps it alive. */
const STAY_MS = 300;

describe.each(
  variants(MODES, ([mode, thread]) =>
    mode === 'SHARED' ? thread === 'cooperative' : mode === 'DEDICATED' && thread === '-',
  ),
)('a driver in mode %s, calling thread %s', (threadingMode, callingThread) => {
  it('lets the process exit after unref, and keeps it alive after ref', async () => {
    await withFixture(async (fixture) => {
      const start = (calls: string) =>
        fixture.startProgram('hold.mjs', fixture.newDirectory(), threadingMode, callingThread, calls);
      const [released, held] = [start('ref,unref'), start('unref,ref')];
      expect(await released.ended).toEqual({ code: 0, signal: null, stdout: 'launched\n', stderr: '' });
      await until(() => held.stdout === 'launched\n', 'the program that stays');
      await new Promise((resolve) => setTimeout(resolve, STAY_MS));
      expect(held.isRunning).toBe(true);
    });
  });
});

// A process that exits ends its threads wherever they are, and koffi aborts the process if that happens while it binds
// a function.
it.each(variants(['SHARED', 'DEDICATED'], (mode) => mode === 'DEDICATED'))(
  'the threads of a driver bind all native calls before they are ready: %s',
  async (mode) => {
    await withFixture(async (fixture) => {
      const aeronDirectoryName = fixture.newDirectory();
      const env = { ...process.env, NODE_OPTIONS: `--require=${join(PROGRAMS, 'late-binding.cjs')}` };
      const program = fixture.start(join(PROGRAMS, 'hold.mjs'), [aeronDirectoryName, mode, '-', 'ref'], { env });
      await until(() => program.stdout === 'launched\n', 'the launch');
      await using aeron = await Aeron.connect({ aeronDirectoryName });
      const subscription = await aeron.addSubscription('aeron:ipc', 1);
      await (await aeron.addPublication('aeron:ipc', 1)).offerAsync('one');
      await subscription.messages().next();
      expect(program.stderr).toBe('');
    });
  },
);
