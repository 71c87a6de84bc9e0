// SPDX-License-Identifier: Apache-2.0
/** Reads the driver directory and error log in the mark file of an archive, consensus module or service container. */

import { wrapMarkHeader } from '@aeron/codecs/internal';
import { ARCHIVE_MARK_SCHEMA, MarkFileHeaderFlyweight as ArchiveMark } from '@aeron/codecs/internal-archive';
import { CLUSTER_MARK_SCHEMA, MarkFileHeaderFlyweight as ClusterMark } from '@aeron/codecs/internal-cluster';
import type { Files } from '@aeron/core/internal';
import type { LoggedError } from './driver-state.ts';
import { copyUsedPart, ifReadable, readFileRange, withFile } from './file-copies.ts';
import { ERROR_LOG_LENGTH_MAX, readErrors } from './read-errors.ts';

const MARK_HEADER_LENGTH = 8192;

export interface MarkFileInfo {
  readonly directory: string;
  readonly driverDirectory: string;
  readonly errors: readonly LoggedError[];
  readonly archiveId?: string;
  /** The Unix time of the archive's last heartbeat. Zero or negative after a graceful shutdown. */
  readonly activityTimestampMs?: number;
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
      const paths = { directory: parentDirectoryOf(path), driverDirectory: files.canonical(header.aeronDirectory) };
      if (header instanceof ArchiveMark) {
        const archive = { archiveId: String(header.archiveIdExact), activityTimestampMs: header.activityTimestamp };
        return { ...paths, ...archive, errors: readErrors(log, 'archive', nowMs) };
      }
      const { clusterId, memberId, serviceId } = header;
      return path.endsWith('cluster-mark.dat')
        ? { ...paths, errors: readErrors(log, 'cluster node', nowMs), member: { clusterId, memberId } }
        : { ...paths, errors: readErrors(log, `service ${serviceId}`, nowMs) };
    }),
  );
}

export function parentDirectoryOf(path: string): string {
  return path.replace(/[/\\][^/\\]*$/, '');
}
