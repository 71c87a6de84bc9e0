// SPDX-License-Identifier: Apache-2.0
/** The media driver and archive that the backup commands run for themselves. */
import { ArchivingMediaDriver } from '@aeron/archive';
import { AeronArchive } from '@aeron/archive/low-level';
import { defaultAeronDirectory } from '@aeron/codecs/internal';
import type { ClusterToolCall } from './tool-call.ts';

/** All parts share one thread, so a slow disk or service must not look like a dead client. */
const DEFAULTS = {
  'aeron.archive.protect.recordings': 'true',
  'aeron.term.buffer.sparse.file': 'true',
  'aeron.client.liveness.timeout': '600s',
  'aeron.publication.unblock.timeout': '700s',
};

/** Returns the directory of the backup's recordings. */
export function backupArchiveDirectory({ directory, platform, settings }: ClusterToolCall): string {
  return platform.files.canonical(settings.archiveDirectoryName ?? `${directory}/archive`);
}

export function uniqueName({ platform }: ClusterToolCall): string {
  return `cluster-tool-${platform.host.pid}-${Math.floor(platform.clock.nanoTime())}`;
}

export async function withOwnArchive<Result>(
  call: ClusterToolCall,
  archiveDirectoryName: string,
  act: (archive: AeronArchive, aeronDirectoryName: string) => Promise<Result>,
): Promise<Result> {
  const { platform, print } = call;
  const aeronDirectoryName = `${defaultAeronDirectory(platform.host)}-${uniqueName(call)}`;
  const errorHandler = (error: Error): void => print(error.message);
  const common = { platform, threadingMode: 'SHARED', callingThread: 'guest' } as const;
  const server = await ArchivingMediaDriver.launch({
    errorHandler,
    properties: { ...DEFAULTS, ...call.properties },
    environment: {}, // on the machine of a member it has the ports and directories of that member
    driver: { ...common, aeronDirectoryName, dirDeleteOnShutdown: true, notice: (_stream, text) => print(text) },
    archive: { ...common, archiveDirectoryName, controlChannelEnabled: false, notice: print },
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
    return await act(archive, aeronDirectoryName);
  } finally {
    await archive?.close();
    await server.close();
  }
}
