// SPDX-License-Identifier: Apache-2.0
/** The memory of a log follows its backlog, with default settings. */
import { DRIVER_COUNTERS } from '@aeron/codecs';
import { heldByLogs } from '../support/held-memory.ts';
import { freePort } from '../support/ports.ts';
import { itUnless, NOT_LINUX } from '../support/skips.ts';
import { withFixture } from '../support/system-fixture.ts';
import { until } from '../support/until.ts';
import { variants } from '../support/variants.ts';

jest.setTimeout(120_000);

const MIB = 1024 * 1024;
const DEFAULTS = { 'aeron.timer.interval': '@null', 'aeron.ipc.term.buffer.length': '@null' };
const onLinux = itUnless(NOT_LINUX);

onLinux.each(variants(['DEDICATED', 'SHARED'], (mode) => mode === 'DEDICATED'))(
  'streams that have filled their logs hold at most 1 MiB each when they rest, and then go on: %s',
  async (mode) => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      await fixture.startDriver(directory, { ...DEFAULTS, 'aeron.threading.mode': mode });
      const programs = [
        fixture.startProgram('streams.mjs', directory, 'aeron:ipc', '1', '160000'),
        fixture.startProgram(
          'streams.mjs',
          directory,
          `aeron:udp?endpoint=127.0.0.1:${await freePort()}`,
          '1',
          '40000',
        ),
      ];
      const untilDone = (text: string) =>
        until(
          () => programs.every(({ stdout }) => stdout === text),
          () => `the messages: ${programs.map(({ stderr }) => stderr)}`,
        );
      await untilDone('done\n');
      const view = fixture.view(directory);
      const shown = () => view.counters().filter(({ typeId }) => typeId === DRIVER_COUNTERS.LOG_MEMORY.typeId);
      await until(
        () => Math.max(...heldByLogs(directory), ...shown().map(({ value }) => value)) <= MIB,
        () => `small logs: ${heldByLogs(directory)}`,
      );
      expect([heldByLogs(directory).length, shown().length]).toEqual([3, 3]);
      for (const program of programs) {
        program.signal('SIGUSR2');
      }
      await untilDone('done\ndone\n');
      expect(view.system('ERRORS')).toBe(0);
    });
  },
);
