// SPDX-License-Identifier: Apache-2.0
import { execFileSync, spawnSync } from 'node:child_process';
import v8 from 'node:v8';
import { enableEarlyOptimisation } from './v8-options.ts';

const FUNCTION_COUNT = 400;

/** Switches between two sets of options, while V8 optimises new functions in its background threads. */
const SWITCHING_PROGRAM = `
  const sets = JSON.parse(process.argv[1]);
  for (let number = 0; number < ${FUNCTION_COUNT}; number++) {
    const callee = 'function g(a) { return (a * 3 + ' + number + ') % 7 + (a >> 2) + (a & 5) + (a | 9) + a % 11 + a % 13 }';
    const caller = new Function(callee + ' return (a) => g(a) + g(a + 1) + g(a + 2)')();
    for (let call = 0; call < 3000; call++) {
      caller(call);
      if (call % 50 === 0) v8.setFlagsFromString(sets[(call / 50) % 2].join(' '));
    }
  }`;

it('V8 survives it if the options of early optimisation change while it compiles', () => {
  const options: string[] = [];
  const spy = jest.spyOn(v8, 'setFlagsFromString').mockImplementation((option) => void options.push(option));
  enableEarlyOptimisation();
  spy.mockRestore();
  const help = execFileSync(process.execPath, ['--v8-options'], { encoding: 'utf8' });
  const defaults = options.map((option) => new RegExp(`default: (${option.split('=')[0]}=\\d+)`).exec(help)?.[1]);
  expect(defaults).not.toContain(undefined);
  const sets = JSON.stringify([options, defaults]);
  const { status, stderr } = spawnSync(process.execPath, ['-e', SWITCHING_PROGRAM, sets], { encoding: 'utf8' });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
});
