// SPDX-License-Identifier: Apache-2.0
/** A media driver of either implementation, in its own directory. */

import { rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { MediaDriver } from '@aeron/driver';
import { Child } from '../../support/child.ts';
import { servingPid } from '../../support/driver-view.ts';
import { environmentOf, LONG_TIMEOUTS } from '../../support/timeouts.ts';
import { freshDirectory } from './driver-directories.ts';
import { JavaPeer } from './java-peer.ts';
import { eventually } from './wait.ts';

export type DriverKind = 'node' | 'aeronmd' | 'java';

export interface InteropDriver {
  readonly directory: string;
  /** Stops the driver; its directory is gone then. */
  close(): Promise<void>;
  /** Kills its process. */
  kill(): Promise<void>;
}

export async function startDriver(
  kind: DriverKind,
  aeronVersion: string,
  settings: Readonly<Record<string, string>> = {},
  directory: string = freshDirectory(),
): Promise<InteropDriver> {
  switch (kind) {
    case 'node':
      return startEmbedded(directory, settings);
    case 'aeronmd':
      return startDaemon(directory, settings);
    default:
      return startJava(directory, settings, aeronVersion);
  }
}

async function startEmbedded(directory: string, properties: Readonly<Record<string, string>>): Promise<InteropDriver> {
  const driver = await MediaDriver.launch({
    aeronDirectoryName: directory,
    dirDeleteOnShutdown: true,
    properties: { 'aeron.threading.mode': 'SHARED', ...properties },
    environment: { ...process.env, ...environmentOf(properties) },
  });
  const invoking = driver.config.threadingMode === 'INVOKER' ? startInvoking(driver) : undefined;
  const close = async (): Promise<void> => {
    invoking?.stop();
    await driver.close();
  };
  return { directory, close, kill: close };
}

/** Runs the driver's duty cycles once per event loop iteration. */
function startInvoking({ invoker }: MediaDriver): { stop(): void } {
  let immediate = setImmediate(turn);
  function turn(): void {
    invoker.invoke();
    immediate = setImmediate(turn);
  }
  return { stop: () => clearImmediate(immediate) };
}

async function startDaemon(directory: string, settings: Readonly<Record<string, string>>): Promise<InteropDriver> {
  const require = createRequire(import.meta.url);
  const script = join(dirname(require.resolve('@aeron/driver/package.json')), 'dist', 'bin', 'aeronmd.js');
  const all = {
    'aeron.dir': directory,
    'aeron.dir.delete.on.shutdown': 'true',
    'aeron.threading.mode': 'SHARED',
    ...settings,
  };
  const options = Object.entries(all).flatMap(([name, value]) => ['-D', `${name}=${value}`]);
  const child = new Child(script, options, { stdio: ['ignore', 'ignore', 'inherit'] });
  await eventually('aeronmd serves', () => {
    if (child.process.exitCode !== null) {
      throw new Error(`aeronmd exited with status ${child.process.exitCode}`);
    }
    return servingPid(directory) === child.pid;
  });
  return {
    directory,
    close: async () => {
      await child.kill('SIGTERM');
    },
    kill: async () => {
      await child.kill();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

async function startJava(
  directory: string,
  settings: Readonly<Record<string, string>>,
  aeronVersion: string,
): Promise<InteropDriver> {
  const peer = await JavaPeer.start(aeronVersion);
  await peer.call(
    'driver',
    directory,
    settings['aeron.threading.mode'] ?? 'SHARED',
    ...Object.entries({ ...LONG_TIMEOUTS, ...settings }).map(([name, value]) => `${name}=${value}`),
  );
  return {
    directory,
    close: async () => {
      if (peer.process.hasExited) {
        return; // killed before
      }
      await peer.call('stop-driver');
      await peer.stop();
    },
    kill: async () => {
      await peer.kill();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
