// SPDX-License-Identifier: Apache-2.0
/** The crashes of agent-crash.test.ts, in a driver that has its own process. */
import { createSocket } from 'node:dgram';
import { Aeron } from '@aeron/client';
import { CELLS, FEW_MODES, provoke, STREAM, suppliersModule } from '../support/agent-crashes.ts';
import { freePort } from '../support/ports.ts';
import { stopDriver, withFixture } from '../support/system-fixture.ts';
import { runTool } from '../support/tools.ts';
import { until } from '../support/until.ts';
import { variants } from '../support/variants.ts';

jest.setTimeout(60_000);

describe('aeronmd', () => {
  it.each([
    ...variants(CELLS, (_, index) => index === 0).map((cell) => ({ ...cell, way: 'throws' as const })),
    ...FEW_MODES.map((threadingMode) => ({ threadingMode, agent: 'conductor', way: 'forgets a rejection' }) as const),
  ])('with threading mode $threadingMode whose agent $agent $way', async ({ threadingMode, agent, way }) => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      const driver = await fixture.startDriver(directory, {
        'aeron.threading.mode': threadingMode,
        'aeron.driver.suppliers.module': suppliersModule(fixture.directory, agent, way),
        'aeron.term.buffer.length': '64k',
        'aeron.dir.delete.on.shutdown': 'false',
      });
      const aeron = await Aeron.connect({ aeronDirectoryName: directory, errorHandler: () => undefined });
      const channel = `aeron:udp?endpoint=127.0.0.1:${await freePort()}`;
      await aeron.addSubscription(channel, STREAM);
      provoke(aeron, agent, channel);
      expect(await driver.ended).toMatchObject({
        code: 1,
        signal: null,
        stderr: expect.stringContaining('crashed on purpose'),
      });
      await until(() => aeron.isClosed, 'the end of the client');
      await expect(Aeron.connect({ aeronDirectoryName: directory, driverTimeoutMs: 100 })).rejects.toMatchObject({
        message: expect.stringContaining('the driver was shut down'),
      });
      const { stdout } = await runTool('error-stat', directory);
      expect(stdout).toMatch(/\n1 observations from [^\n]*\nError: crashed on purpose\n/);
      await stopDriver(await fixture.startDriver(directory)); // the next driver can start
    });
  });

  it.each(FEW_MODES)('with threading mode %s whose name resolver has no free port @weekly', async (threadingMode) => {
    await withFixture(async (fixture) => {
      const port = await freePort();
      const holder = createSocket('udp4');
      await new Promise<void>((resolve) => holder.bind(port, '127.0.0.1', resolve));
      const directory = fixture.newDirectory();
      const { code, stderr } = await fixture.launchDriver(directory, {
        'aeron.threading.mode': threadingMode,
        'aeron.driver.resolver.name': 'mine',
        'aeron.driver.resolver.interface': `127.0.0.1:${port}`,
        'aeron.dir.delete.on.shutdown': 'false',
      }).ended;
      holder.close();
      expect([code, stderr]).toEqual([
        1,
        expect.stringMatching(/TERMINATED: failed to open the name resolver socket.*EADDRINUSE/),
      ]);
      expect((await runTool('error-stat', directory)).stdout).toContain('failed to open the name resolver socket');
    });
  });
});
