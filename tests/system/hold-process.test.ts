// SPDX-License-Identifier: Apache-2.0
/** Checks whether a driver keeps the process of its application alive. It does unless `unref` was called. */
import { onStage } from '../support/stage.ts';
import { until } from '../support/until.ts';
import { variants } from '../support/variants.ts';

jest.setTimeout(90_000);

const MODES = [
  ['SHARED', '-'],
  ['SHARED', 'guest'],
  ['SHARED', 'owner'],
  ['SHARED_NETWORK', '-'],
  ['DEDICATED', '-'],
  ['DEDICATED', 'guest'],
] as const;
/** Much longer than a program needs to exit if nothing keeps it alive. */
const STAY_MS = 300;

describe.each(
  variants(MODES, ([mode, thread]) =>
    mode === 'SHARED' ? thread !== 'owner' : mode === 'DEDICATED' && thread === '-',
  ),
)('a driver in mode %s, calling thread %s', (threadingMode, callingThread) => {
  it('lets the process exit after unref, and keeps it alive after ref', async () => {
    await onStage(async (stage) => {
      const start = (calls: string) =>
        stage.startProgram('hold.mjs', stage.newDirectory(), threadingMode, callingThread, calls);
      const [released, held] = [start('ref,unref'), start('unref,ref')];
      expect(await released.ended).toEqual({ code: 0, signal: null, stdout: 'launched\n', stderr: '' });
      await until(() => held.stdout === 'launched\n', 'the program that stays');
      await new Promise((resolve) => setTimeout(resolve, STAY_MS));
      expect(held.isRunning).toBe(true);
    });
  });
});
