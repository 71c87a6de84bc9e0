// SPDX-License-Identifier: Apache-2.0
/** Reads the driver directory and error log in the mark file of an archive, consensus module or service container. */

import { wrapMarkHeader } from '@aeron/codecs/internal';
import { ARCHIVE_MARK_SCHEMA, MarkFileHeaderFlyweight as ArchiveMark } from '@aeron/codecs/internal-archive';
import {
  CLUSTER_MARK_SCHEMA,
  ClusterComponentType,
  MarkFileHeaderFlyweight as ClusterMark,
} from '@aeron/codecs/internal-cluster';
import type { Files } from '@aeron/core/internal';
import type { LoggedError } from './driver-state.ts';
import { copyUsedPart, ifReadable, readFileRange, withFile } from './file-copies.ts';
import { STUCK_AFTER_MS } from './heartbeats.ts';
import { ERROR_LOG_LENGTH_MAX, readErrors } from './read-errors.ts';

const MARK_HEADER_LENGTH = 8192;

export interface MarkFileInfo {
  readonly path: string;
  readonly directory: string;
  readonly driverDirectory: string;
  readonly errors: readonly LoggedError[];
  readonly archiveId?: string;
  readonly pid: number;
  readonly startMs: number;
  /** The Unix time of the server's last heartbeat. Zero or negative after a graceful shutdown. */
  readonly activityTimestampMs: number;
  /** Undefined while the server sends heartbeats. A server that hangs looks like one that crashed. */
  readonly stop: 'shut down' | 'crashed' | undefined;
  readonly member?: { readonly clusterId: number; readonly memberId: number };
}

/** Reads a mark file. @returns undefined if the file is missing or invalid. */
export function readMarkFileInfo(files: Files, path: string, nowMs: number): MarkFileInfo | undefined {
  return ifReadable(() =>
    withFile(files, path, (file) => {
      const header = path.endsWith('archive-mark.dat') ? new ArchiveMark() : new ClusterMark();
      const { id } = header instanceof ArchiveMark ? ARCHIVE_MARK_SCHEMA : CLUSTER_MARK_SCHEMA;
      wrapMarkHeader(header, id, readFileRange(file, 0, MARK_HEADER_LENGTH));
      if (header.validate(MARK_HEADER_LENGTH) !== undefined || header.aeronDirectory === '') {
        return undefined;
      }
      const log = copyUsedPart(file, MARK_HEADER_LENGTH, Math.min(header.errorBufferLength, ERROR_LOG_LENGTH_MAX));
      const { aeronDirectory, activityTimestamp, pid } = header;
      const common = {
        path,
        directory: parentDirectoryOf(path),
        driverDirectory: ifReadable(() => files.canonical(aeronDirectory)) ?? aeronDirectory,
        pid,
        startMs: header.startTimestamp,
        activityTimestampMs: activityTimestamp,
        stop: stopOf(activityTimestamp, nowMs),
      };
      if (header instanceof ArchiveMark) {
        return { ...common, archiveId: String(header.archiveIdExact), errors: readErrors(log, 'archive', nowMs) };
      }
      const { clusterId, componentType, memberId, serviceId } = header;
      const isMember = componentType === ClusterComponentType.CONSENSUS_MODULE;
      return path.endsWith('cluster-mark.dat')
        ? {
            ...common,
            errors: readErrors(log, 'cluster node', nowMs),
            ...(isMember && { member: { clusterId, memberId } }),
          }
        : { ...common, errors: readErrors(log, `service ${serviceId}`, nowMs) };
    }),
  );
}

function stopOf(heartbeatMs: number, nowMs: number): MarkFileInfo['stop'] {
  if (heartbeatMs <= 0) {
    return 'shut down';
  }
  return nowMs - heartbeatMs > STUCK_AFTER_MS ? 'crashed' : undefined;
}

export function parentDirectoryOf(path: string): string {
  return path.replace(/[/\\][^/\\]*$/, '');
}
