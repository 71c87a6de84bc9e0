// SPDX-License-Identifier: Apache-2.0
/** The media driver and archive that the backup commands embed. */
import { ArchivingMediaDriver } from '@aeron/archive';
import { AeronArchive } from '@aeron/archive/low-level';
import { randomAeronDirectory } from '@aeron/codecs/internal';
import type { Logger } from '@aeron/core';
import { type LogCode, loggerFromSink, withoutErrorMessages } from '@aeron/core/internal';
import { SYNC_DEFAULTS } from '../launcher/node-defaults.ts';
import type { ClusterToolContext } from './tool-context.ts';

/**
 * The timeouts are long because all components share one thread. With short timeouts, a slow disk or service would make
 * the driver treat its clients as dead.
 */
const DEFAULT_PROPERTIES = {
  ...SYNC_DEFAULTS,
  'aeron.term.buffer.sparse.file': 'true',
  'aeron.client.liveness.timeout': '600s',
  'aeron.driver.timeout': '600000',
  'aeron.publication.unblock.timeout': '700s',
};

/** Returns a unique path for temporary files. */
export function scratchDirectoryOf(context: ClusterToolContext): string {
  const { clock, files, host } = context.platform;
  const name = `cluster-tool-${host.pid}-${Math.floor(clock.nanoTime())}`;
  return files.canonical(`${context.settings.scratchDirectoryName ?? host.temporaryDirectory}/${name}`);
}

export function embeddedDriverOptions(context: ClusterToolContext) {
  const { platform, print } = context;
  return {
    platform,
    // If the command is killed, a later driver recognises the leftover directory by its name, and deletes it.
    aeronDirectoryName: randomAeronDirectory(platform.host),
    properties: { ...DEFAULT_PROPERTIES, ...context.properties },
    errorHandler: (error: Error): void => print(error.message),
  };
}

export async function withEmbeddedArchive<Result>(
  context: ClusterToolContext,
  archiveDirectoryName: string,
  action: (archive: AeronArchive, aeronDirectoryName: string) => Promise<Result>,
): Promise<Result> {
  const { platform, print } = context;
  const { aeronDirectoryName, errorHandler, properties } = embeddedDriverOptions(context);
  const common = { platform, threadingMode: 'SHARED', callingThread: 'cooperative' } as const;
  const server = await ArchivingMediaDriver.launch({
    errorHandler,
    properties,
    // Ignores environment variables, because on a member's machine they specify that member's ports and directories.
    environment: {},
    driver: { ...common, aeronDirectoryName, dirDeleteOnShutdown: true, logger: toolLogger(print) },
    archive: { ...common, archiveDirectoryName, controlChannelEnabled: false, logger: toolLogger(print) },
  });
  let archive: AeronArchive | undefined;
  try {
    archive = await AeronArchive.connect({
      platform,
      errorHandler,
      aeronDirectoryName,
      controlRequestChannel: 'aeron:ipc',
      controlResponseChannel: 'aeron:ipc',
      controlRequestStreamId: server.archive.config.localControlStreamId,
    });
    return await action(archive, aeronDirectoryName);
  } finally {
    await archive?.close();
    await server.close();
  }
}

/** Log codes that a tool does not print. They are routine when a service replays an entire log without clients. */
const UNPRINTED_CODES: readonly LogCode[] = [
  'STARTED',
  'STOPPED',
  'WAITING',
  'PROBLEM_RESOLVED',
  'RECORDING_STARTED',
  'RECORDING_FINISHED',
  'RECORDING_CHANGED',
  'SERVICE_LAGGING',
  'PAUSES',
  'BACKUP_STATE',
  'LONG_PAUSE',
];

/** Returns a logger that prints the log messages of a tool's embedded servers to the tool's output. */
export function toolLogger(print: (line: string) => void): Logger {
  return withoutErrorMessages(loggerFromSink(({ code, message }) => UNPRINTED_CODES.includes(code) || print(message)));
}
