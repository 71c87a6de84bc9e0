#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/**
 * The media driver as a standalone process. It runs until it receives a signal or a permitted termination request. The
 * process does nothing else, so the agents have the main thread to themselves.
 *
 * @source aeron-driver/aeronmd
 */
import {
  COMMIT,
  EXIT_FAILURE,
  joinSettings,
  preferArenas,
  toError,
  VERSION,
  VERSION_PARTS,
} from '@aeron/core/internal';
import { runProgram } from '@aeron/core/internal-program';
import { driverSettings } from '../config/driver-config.ts';
import { serveDriverProbes } from '../health/driver-health.ts';
import { HEALTH_OPTION, healthSettings } from '../health/health-endpoint.ts';
import { MediaDriver } from '../launch/media-driver.ts';

const [major, minor, patch] = VERSION_PARTS;

void runProgram({
  name: 'aeronmd',
  description: 'Aeron media driver',
  settings: joinSettings(driverSettings, healthSettings),
  options: HEALTH_OPTION,
  listsProperties: true,
  presets: new URL('../../presets/', import.meta.url),
  versionText: `aeronmd <${VERSION}> major ${major} minor ${minor} patch ${patch} git ${COMMIT}`,
  isServer: true,
  logsEvents: () => true,
  onlyLogs: true,
  run: async ({ sources, resolve, signal, logger }) => {
    preferArenas(); // otherwise mapping a large log buffer would trigger a garbage collection that stalls all streams
    const shutdown = Promise.withResolvers<undefined>();
    const shutDownGracefully = (): void => shutdown.resolve(undefined);
    signal.addEventListener('abort', shutDownGracefully);
    const driver = await MediaDriver.launch({
      ...sources,
      logger,
      callingThread: 'owner',
      onTerminationRequested: shutDownGracefully,
    });
    // After an uncaught exception the driver's state is unknown, so close the driver as failed.
    process.on('uncaughtException', (thrown: unknown) => {
      // The rejection is ignored here, because `driver.closed` rejects with the same error.
      driver.fail(toError(thrown)).catch(() => undefined);
    });
    const health = await serveDriverProbes(resolve().health, logger, driver.aeronDirectoryName).catch(async (error) => {
      await driver.close();
      throw error;
    });
    const exitCode = await Promise.race([shutdown.promise, driver.closed.then(() => EXIT_FAILURE)]);
    await health?.close();
    await driver.close();
    return exitCode;
  },
});
