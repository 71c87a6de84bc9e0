#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/**
 * The archive as an executable. It starts a media driver in the same process, or uses a driver that is already running.
 * It runs until it receives a signal, or until an authorised termination request stops the driver.
 *
 * @source aeron-archive/ArchivingMediaDriver, aeron-archive/Archive
 */
import { ConfigurationError, joinSettings, preferArenas, resolveSettings, withFields } from '@aeron/core/internal';
import { type ProgramContext, runProgram } from '@aeron/core/internal-program';
import { driverSettings } from '@aeron/driver/internal';
import { HEALTH_OPTION, healthSettings, serveDriverProbes } from '@aeron/driver/internal-health';
import { archiveSettings } from '../config/archive-config.ts';
import { ArchivingMediaDriver, launcherSettings } from '../launcher/archiving-media-driver.ts';
import { Archive } from '../server/archive.ts';

const settings = joinSettings(launcherSettings, healthSettings, archiveSettings);

/** The running archive, with or without a media driver. */
interface RunningArchive {
  readonly archive: Archive;
  readonly closed: Promise<void>;
  close(): Promise<void>;
}

void runProgram({
  name: 'aeron-archive',
  description:
    'Aeron archive: records streams to disk and replays them. It runs a media driver in the same process, unless configured to use ' +
    'a running driver.',
  settings,
  options: { existingDriver: '-e, --existing-driver', ...HEALTH_OPTION },
  otherSettings: [driverSettings],
  listsProperties: true,
  presets: new URL('../../presets/', import.meta.url),
  examples: [
    'aeron-archive -Daeron.archive.dir=/data/archive',
    'aeron-archive -Daeron.archive.control.channel=aeron:udp?endpoint=archive-host:8010',
    'aeron-archive --existing-driver -Daeron.dir=/dev/shm/aeron',
  ],
  isServer: true,
  logsEvents: () => true,
  onlyLogs: true,
  run: async (context) => {
    preferArenas(); // avoids a GC pause whenever a large log buffer is allocated
    const server = await launch(context);
    if (server === undefined) {
      return undefined;
    }
    const { archiveDirectoryName, aeronDirectoryName, controlChannelEnabled, controlChannel } = server.archive.config;
    const { archiveId } = server.archive;
    const health = await serveDriverProbes(context.resolve().health, context.logger, aeronDirectoryName, {
      archiveId,
      archiveDirectoryName,
    }).catch(async (error) => {
      await server.close();
      throw error;
    });
    const channel = controlChannelEnabled ? withFields` controlChannel=${controlChannel}` : '';
    context.programLogger.log(
      'STARTED',
      withFields`Archive is ready: directory=${archiveDirectoryName} aeronDirectory=${aeronDirectoryName}${channel}`,
    );
    await Promise.race([server.closed, waitForAbort(context.signal)]);
    await health?.close();
    await server.close();
    return undefined;
  },
});

/** @returns undefined if a signal aborted the launch. */
async function launch(context: ProgramContext<typeof settings>): Promise<RunningArchive | undefined> {
  const { existingDriver, threadingMode } = context.resolve();
  rejectInvokerMode('aeron.archive.threading.mode', threadingMode);
  const { sources, signal, logger } = context;
  try {
    if (existingDriver) {
      const archive = await Archive.launch({ ...sources, signal, logger });
      return { archive, closed: archive.closed, close: () => archive.close() };
    }
    rejectInvokerMode('aeron.threading.mode', resolveSettings(driverSettings, sources).threadingMode);
    // Run the driver on the main thread, which has nothing else to do. An additional thread would cost another heap.
    return await ArchivingMediaDriver.launch({ ...sources, signal, logger, driver: { callingThread: 'owner' } });
  } catch (error) {
    if (signal.aborted) {
      return undefined;
    }
    throw error;
  }
}

/** @throws ConfigurationError for the mode INVOKER, because nothing in this process would call the invoker. */
function rejectInvokerMode(property: string, threadingMode: string): void {
  if (threadingMode === 'INVOKER') {
    throw new ConfigurationError(
      `${property}=INVOKER requires an embedding application that polls the archive itself. To run the archive as its own process, use SHARED`,
    );
  }
}

function waitForAbort(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    signal.addEventListener('abort', () => resolve(), { once: true });
    if (signal.aborted) {
      resolve();
    }
  });
}
