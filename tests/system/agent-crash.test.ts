// SPDX-License-Identifier: Apache-2.0
/**
 * Crashes each agent of a driver in each threading mode. The crash must be reported, the rest of the driver must shut
 * down, its clients must notice immediately, and the next driver must be able to start.
 */

import { createSocket } from 'node:dgram';
import { existsSync } from 'node:fs';
import { Aeron } from '@aeron/client';
import { testLogger } from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';
import { CELLS, type CrashMode, provoke, STREAM, suppliersModule } from '../support/agent-crashes.ts';
import { freePort } from '../support/ports.ts';
import { SystemFixture } from '../support/system-fixture.ts';
import { LONG_TIMEOUT_MS } from '../support/timeouts.ts';
import { until } from '../support/until.ts';
import { variants } from '../support/variants.ts';

jest.setTimeout(60_000);

/** Whether the port is free. */
async function isPortFree(port: number): Promise<boolean> {
  const socket = createSocket('udp4');
  const isFree = await new Promise<boolean>((resolve) => {
    socket.once('error', () => resolve(false));
    socket.bind({ port, address: '127.0.0.1', exclusive: true }, () => resolve(true));
  });
  socket.close();
  return isFree;
}

describe('an embedded driver', () => {
  let fixture: SystemFixture;
  beforeAll(() => {
    fixture = new SystemFixture();
  });
  afterAll(() => fixture.close());

  const MODES = ['ends its thread', 'throws'] as const satisfies readonly CrashMode[];
  const crashes = CELLS.flatMap((cell) => MODES.map((way) => ({ ...cell, way })));
  // Each cell once, and the crash kinds in rotation.
  it.each(variants(crashes, (_, index) => [0, 3].includes(index % 4)))(
    'with threading mode $threadingMode whose agent $agent $way',
    async ({ threadingMode, agent, way }) => {
      const errors: Error[] = [];
      const notices: string[] = [];
      const driver = await MediaDriver.launch({
        aeronDirectoryName: fixture.newDirectory(),
        threadingMode,
        suppliersModule: suppliersModule(fixture.directory, agent, way),
        dirDeleteOnShutdown: true,
        publicationTermBufferLength: '64k',
        errorHandler: (error) => errors.push(error),
        logger: testLogger((text) => notices.push(text)),
      });
      const reason = way === 'throws' ? /crashed on purpose/ : /exited unexpectedly.*exitCode=7/;
      const failure = driver.closed.catch((error: unknown) => error);
      const clientErrors: Error[] = [];
      const aeron = await Aeron.connect({
        aeronDirectoryName: driver.aeronDirectoryName,
        errorHandler: (error) => clientErrors.push(error),
      });
      const port = await freePort();
      const channel = `aeron:udp?endpoint=127.0.0.1:${port}`;
      await aeron.addSubscription(channel, STREAM);
      expect(await isPortFree(port)).toBe(false);
      provoke(aeron, agent, channel);
      expect(await failure).toMatchObject({ message: expect.stringMatching(reason) });
      expect(errors.map(({ message }) => message)).toContainEqual(expect.stringMatching(reason));
      expect(notices.join()).toMatch(/media driver failed/);
      const endedMs = Date.now();
      await until(() => aeron.isClosed, 'the end of the client');
      expect(Date.now() - endedMs).toBeLessThan(LONG_TIMEOUT_MS / 2); // not by the driver timeout
      expect(clientErrors.map(({ message }) => message)).toContainEqual(expect.stringContaining('has been shutdown'));
      expect(existsSync(driver.aeronDirectoryName)).toBe(false);
      expect(await isPortFree(port)).toBe(true);
      expect(driver.isClosed).toBe(true);
      await driver.close().catch(() => undefined); // closing again has no effect
    },
  );

  it.each(variants(['SHARED_NETWORK', 'DEDICATED'] as const, (mode) => mode === 'DEDICATED'))(
    'with threading mode %s whose conductor hangs while the driver closes @weekly',
    async (threadingMode) => {
      const path = suppliersModule(fixture.createDirectory(), 'conductor', 'hangs');
      const driver = await MediaDriver.launch({
        aeronDirectoryName: fixture.newDirectory(),
        threadingMode,
        suppliersModule: path,
        dirDeleteOnShutdown: true,
        publicationTermBufferLength: '64k',
        errorHandler: () => undefined,
        logger: testLogger(),
      });
      const { aeronDirectoryName } = driver;
      const aeron = await Aeron.connect({ aeronDirectoryName, errorHandler: () => undefined });
      const port = await freePort();
      const channel = `aeron:udp?endpoint=127.0.0.1:${port}`;
      await aeron.addSubscription(channel, STREAM);
      provoke(aeron, 'conductor', channel);
      await until(() => existsSync(`${path}.hangs`), 'the conductor to hang');
      await expect(driver.close()).rejects.toThrow('server thread did not exit in time');
      await until(() => aeron.isClosed, 'the end of the client');
      expect(existsSync(aeronDirectoryName)).toBe(false);
      expect(await isPortFree(port)).toBe(true);
    },
  );
});

describe('a driver that the application invokes', () => {
  it('shuts down with the reason when an agent fails', async () => {
    const port = await freePort();
    const holder = createSocket('udp4');
    await new Promise<void>((resolve) => holder.bind(port, '127.0.0.1', resolve));
    const errors: Error[] = [];
    const driver = await MediaDriver.launchEmbedded({
      threadingMode: 'INVOKER',
      resolverName: 'mine',
      resolverInterface: `127.0.0.1:${port}`,
      errorHandler: (error) => errors.push(error),
    });
    const failure = driver.closed.catch((error: unknown) => error);
    await until(() => driver.invoker.invoke() === 0 && driver.invoker.isClosed, 'the end');
    holder.close();
    expect(await failure).toMatchObject({
      code: 'TERMINATED',
      message: expect.stringContaining('failed to open the name resolver socket'),
    });
    expect(errors).toContainEqual(await failure);
    expect(existsSync(driver.aeronDirectoryName)).toBe(false);
  });
});
