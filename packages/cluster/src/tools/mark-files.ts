// SPDX-License-Identifier: Apache-2.0
/** Reads the mark files of a cluster directory, and keeps tools from replacing the files of a running node. */

import { markHeaderProblem, wrapMarkHeader } from '@aeron/codecs/internal';
import {
  CLUSTER_MARK_SCHEMA,
  type MarkFileHeaderFields,
  MarkFileHeaderFlyweight,
} from '@aeron/codecs/internal-cluster';
import { AeronError, AtomicBuffer, findMarkDirectory, lockUnusedMarkFile, withFields } from '@aeron/core/internal';
import { CLUSTER_PROTOCOL_VERSION } from '../config/versions.ts';
import { type ClusterComponent, clusterMarkFileName, existingLayout } from '../files/cluster-mark-file.ts';
import { RECORDING_LOG_NAME } from '../files/recording-log.ts';
import { type ClusterToolContext, limitMs, waitFor } from './tool-context.ts';

/** A running node updates its mark file's activity timestamp every second, so an older one means a missed update. */
const ACTIVITY_TIMEOUT_MS = 1500;

/** Java Aeron's message for a missing mark file. */
export const NO_MARK_FILE_MESSAGE = 'cluster-mark.dat does not exist.';

export interface MarkInfo {
  readonly path: string;
  readonly header: MarkFileHeaderFields;
  readonly errorLog: AtomicBuffer;
}

/** Waits up to `timeoutNs`. @returns whether a consensus module or backup has ever run in the directory. */
export async function awaitMarkFile(context: ClusterToolContext): Promise<boolean> {
  const { files } = context.platform;
  const exists = (): boolean => files.kind(markPath(context)) === 'file' && files.length(markPath(context)) > 0;
  const isReady = (): boolean => {
    const buffer = new AtomicBuffer(files.read(markPath(context)));
    return buffer.getInt32(existingLayout(buffer).version) !== 0;
  };
  await waitFor(context, limitMs(context, 0), () => (exists() && isReady()) || undefined);
  return exists();
}

/** Resolves the cluster directory. The user may have given the member's data directory instead. */
export function clusterDirectoryOf(context: ClusterToolContext): string {
  const hasMarkFile = (directory: string) =>
    context.platform.files.kind(markPath({ ...context, directory })) === 'file';
  return clusterDirectoryCandidates(context.directory).find(hasMarkFile) ?? context.directory;
}

/** `serve` and `aeron-cluster node` keep the cluster directory in a subdirectory of the member's data directory. */
export function clusterDirectoryCandidates(directory: string): string[] {
  return [directory, `${directory}/cluster`, `${directory}/aeron-cluster`];
}

/** By default reads the module's or backup's mark file. @throws AeronError FILE_ACCESS if it is missing or corrupt. */
export function readMark(context: ClusterToolContext, path = markPath(context)): MarkInfo {
  const buffer = new AtomicBuffer(context.platform.files.read(path));
  const message = wrapMarkHeader(new MarkFileHeaderFlyweight(), CLUSTER_MARK_SCHEMA.id, buffer);
  const problem = markHeaderProblem(message, CLUSTER_PROTOCOL_VERSION);
  if (problem !== undefined) {
    throw new AeronError('FILE_ACCESS', withFields`cannot read the mark file: path=${path} ${problem}`);
  }
  const header = message.toObject();
  const errorLogLength = Math.min(header.errorBufferLength, buffer.capacity - header.headerLength);
  return { path, header, errorLog: buffer.slice(header.headerLength, Math.max(0, errorLogLength)) };
}

/** The mark files of the services, by service id. */
export function readServiceMarkFiles(context: ClusterToolContext, module: MarkInfo | undefined): MarkInfo[] {
  const { files } = context.platform;
  const servicesDir = module?.header.servicesClusterDir ?? '';
  const directory = servicesDir !== '' && files.kind(servicesDir) === 'directory' ? servicesDir : context.directory;
  const ids = files
    .list(directory)
    .flatMap((name) => /^cluster-mark-service-(\d+)\.(?:dat|lnk)$/.exec(name)?.[1] ?? []);
  return [...new Set(ids)].map((id) => readMark(context, markPath({ ...context, directory }, 'CONTAINER', Number(id))));
}

/**
 * Returns the services' directory that the mark file names, unless it is another cluster directory. That means the tool
 * is running on a copy, so it returns the copy's directory to avoid modifying the original.
 */
export async function servicesDirectory(context: ClusterToolContext): Promise<string> {
  const { files } = context.platform;
  const servicesDir = (await awaitMarkFile(context)) ? readMark(context).header.servicesClusterDir : '';
  const isSeparateServicesDir =
    servicesDir !== '' &&
    files.kind(servicesDir) === 'directory' &&
    files.kind(`${servicesDir}/${RECORDING_LOG_NAME}`) === 'none';
  return isSeparateServicesDir ? servicesDir : context.directory;
}

/** Whether no node uses the directory. */
export function isStopped(context: ClusterToolContext): boolean {
  const unlock = lockUnusedMarkFile(context.platform, markPath(context), existingLayout);
  unlock?.();
  return unlock !== undefined;
}

/**
 * Whether the node's process has exited. This check is faster than `isStopped`, which takes 10 s for a Java node. But
 * it can mistake a paused node in another container for an exited one, so never rely on it before modifying files.
 */
export function hasExited(context: ClusterToolContext, { pid }: MarkFileHeaderFields): boolean {
  const { clock, host } = context.platform;
  return (
    isStopped(context) ||
    (!host.isProcessAlive(pid) && clock.epochMs() - readMark(context).header.activityTimestamp > ACTIVITY_TIMEOUT_MS)
  );
}

/** Locks the directory, and runs an action. @throws AeronError ACTIVE_MARK_FILE if a node is running there. */
export async function whileStopped<Result>(
  context: ClusterToolContext,
  action: () => Result | Promise<Result>,
): Promise<Result> {
  const unlock = lockUnusedMarkFile(context.platform, markPath(context), existingLayout);
  if (unlock === undefined) {
    throw new AeronError(
      'ACTIVE_MARK_FILE',
      withFields`a member or backup is running in this directory: path=${context.directory}; stop it first`,
    );
  }
  try {
    return await action();
  } finally {
    unlock();
  }
}

function markPath(
  { platform, directory }: ClusterToolContext,
  component: ClusterComponent = 'CONSENSUS_MODULE',
  serviceId = -1,
): string {
  const link = `${directory}/${clusterMarkFileName(component, serviceId, 'lnk')}`;
  return `${findMarkDirectory(platform.files, link, directory)}/${clusterMarkFileName(component, serviceId, 'dat')}`;
}
