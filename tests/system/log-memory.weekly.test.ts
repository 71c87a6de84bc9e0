// SPDX-License-Identifier: Apache-2.0
/** Many slow streams need little memory, with default settings. */

import { heldByLogs } from '../support/held-memory.ts';
import { itUnless, NOT_LINUX } from '../support/skips.ts';
import { withFixture } from '../support/system-fixture.ts';
import { useShippedTimeouts } from '../support/timeouts.ts';
import { until } from '../support/until.ts';

useShippedTimeouts();

jest.setTimeout(600_000);

const MIB = 1024 * 1024;
const DEFAULTS = {
  'aeron.timer.interval': '@null',
  'aeron.ipc.term.buffer.length': '@null',
};
/** The CnC file and the loss report are reserved in full. */
const FIXED_LENGTH = 48 * MIB;

itUnless(NOT_LINUX)('2,000 IPC streams that have each carried 256 KiB fit into 256 MiB of shared memory', async () => {
  await withFixture(async (fixture) => {
    const directory = fixture.newDirectory();
    await fixture.startDriver(directory, DEFAULTS);
    const program = fixture.startProgram('streams.mjs', directory, 'aeron:ipc', '2000', '200');
    await new Promise((resolve) => program.process.stdout?.once('data', resolve).once('end', resolve));
    expect(program.stderr).toBe('');
    const total = () => heldByLogs(directory).reduce((sum, length) => sum + length, FIXED_LENGTH);
    await until(
      () => total() <= 256 * MIB,
      () => `small logs: total=${total()}`,
    );
  });
});
