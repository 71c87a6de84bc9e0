// SPDX-License-Identifier: Apache-2.0
/** `verify-backup`: the real services load the snapshot and apply the log, on a scratch copy of the backup. */
import type { AeronArchive } from '@aeron/archive/low-level';
import { isAeronError } from '@aeron/core/internal';
import { ClusteredServiceContainer } from '../../service/service-container.ts';
import { type ClusterToolCall, fail, SUCCESS } from '../tool-call.ts';
import { copyBackup } from './copy-backup.ts';
import { type BackupContents, contentsText, inspectBackup } from './inspect-backup.ts';
import { uniqueName, withOwnArchive } from './own-archive.ts';
import { replayToServices } from './replay-to-services.ts';

export async function verifyBackup(call: ClusterToolCall, serviceModules: readonly string[]): Promise<number> {
  const { files, host } = call.platform;
  const scratch = files.canonical(
    `${call.settings.scratchDirectoryName ?? host.temporaryDirectory}/${uniqueName(call)}`,
  );
  try {
    const entries = await copyBackup(call, `${scratch}/archive`);
    return await withOwnArchive(call, `${scratch}/archive`, async (archive, aeronDirectoryName) => {
      const contents = await inspectBackup(call, archive, entries);
      if (serviceModules.length === 0) {
        call.print(`backup is readable: ${contentsText(contents)}; name the modules of your services to replay it`);
        return SUCCESS;
      }
      const serviceCount = contents.latest === undefined ? serviceModules.length : contents.latest.length - 1;
      if (serviceCount !== serviceModules.length) {
        return fail(
          call,
          `name one module for each service: serviceCount=${serviceCount} modules=${serviceModules.length}`,
        );
      }
      await runServices(call, { archive, aeronDirectoryName, scratch }, contents, serviceModules);
      call.print(`backup is verified: ${contentsText(contents)} services=${serviceCount}`);
      return SUCCESS;
    });
  } catch (error) {
    if (isAeronError(error)) {
      return fail(call, `backup is not verified: ${error.message}`);
    }
    throw error;
  } finally {
    files.deleteTree(scratch);
  }
}

async function runServices(
  call: ClusterToolCall,
  node: { readonly archive: AeronArchive; readonly aeronDirectoryName: string; readonly scratch: string },
  contents: BackupContents,
  serviceModules: readonly string[],
): Promise<void> {
  const { platform, properties } = call;
  const failure = new AbortController();
  const containers: ClusteredServiceContainer[] = [];
  try {
    for (const [serviceId, path] of serviceModules.entries()) {
      const container = await ClusteredServiceContainer.launch({
        platform,
        properties,
        serviceId,
        environment: {},
        serviceModule: platform.files.canonical(path),
        appVersion: contents.appVersion,
        aeronDirectoryName: node.aeronDirectoryName,
        clusterDirectoryName: node.scratch,
        markFileDirectoryName: node.scratch,
        errorHandler: (error) =>
          isAeronError(error) && error.category === 'WARN' ? call.print(error.message) : failure.abort(error),
        notice: call.print,
      });
      container.closed.catch((error) => failure.abort(error));
      containers.push(container);
    }
    const signal = AbortSignal.any([call.signal, failure.signal]);
    await replayToServices({ ...call, signal }, node.archive, contents, containers);
    signal.throwIfAborted();
  } finally {
    await Promise.allSettled(containers.map((container) => container.close()));
  }
}
