// SPDX-License-Identifier: Apache-2.0
/** Defaults that differ when the parts of a node share a process. The user's settings take precedence. */

import { archiveSettings, clusterRetentionProblem } from '@aeron/archive/internal';
import { ConfigurationError, checkNoNewerFiles, type Files, resolveSettings } from '@aeron/core/internal';
import { channelSettings } from '../config/channel-settings.ts';
import { directorySettings } from '../config/directory-settings.ts';
import { containerSettings } from '../service/container-settings.ts';

/** The settings of all parts of a node. */
export interface NodeSources {
  readonly properties: Readonly<Record<string, string | undefined>>;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/**
 * The number of archive segments in the disk reserve: two for the log, one for the consensus module's snapshot, and one
 * for the service's snapshot.
 */
const RESERVED_SEGMENTS = 4;

/** The defaults that bound disk usage and restart time. Used only if all services are known to take snapshots. */
export const SNAPSHOT_DEFAULTS = {
  'aeron.cluster.snapshot.log.bytes': '128m',
  'aeron.cluster.snapshot.interval': '3600s',
  'aeron.cluster.snapshot.replay.time': '4s',
  'aeron.cluster.retention.snapshots': '2',
} as const;

export const SYNC_DEFAULTS = { 'aeron.archive.file.sync.level': '1' } as const;

export function withDefaults(sources: NodeSources, defaults: NodeSources['properties']): NodeSources {
  return { environment: sources.environment, properties: { ...defaults, ...sources.properties } };
}

/** Adds the defaults for a node that runs its own archive. Both the launcher and the test kit use this function. */
export function withNodeDefaults(sources: NodeSources): NodeSources {
  rejectArchiveRetention(sources);
  return withStorageReserve(withDefaults(sources, SYNC_DEFAULTS));
}

function rejectArchiveRetention(sources: NodeSources): void {
  const { logStreamId, snapshotStreamId } = resolveSettings(channelSettings, sources);
  const streamIds = [logStreamId, snapshotStreamId, resolveSettings(containerSettings, sources).snapshotStreamId];
  const problem = clusterRetentionProblem(resolveSettings(archiveSettings, sources), streamIds);
  if (problem !== undefined) {
    throw new ConfigurationError(problem);
  }
}

/**
 * Sets the default disk reserve higher than the archive's low storage threshold. The leader then stops appending while
 * the archive still accepts the recordings that elections and snapshots need.
 */
function withStorageReserve(sources: NodeSources): NodeSources {
  const { archiveDirectoryName, lowStorageSpaceThreshold, segmentFileLength } = resolveSettings(
    archiveSettings,
    sources,
  );
  return withDefaults(sources, {
    'aeron.cluster.storage.dir': archiveDirectoryName,
    'aeron.cluster.storage.reserve.bytes': String(lowStorageSpaceThreshold + RESERVED_SEGMENTS * segmentFileLength),
  });
}

/**
 * Checks, before any component starts, that no directory of the node has files of a newer format. Each component also
 * checks its own directory, but by then the earlier components have already written to theirs.
 *
 * @throws AeronError FORMAT_TOO_NEW.
 */
export function rejectNewerFileFormats(files: Files, sources: NodeSources): void {
  checkNoNewerFiles(files, files.canonical(resolveSettings(directorySettings, sources).clusterDirectoryName));
  checkNoNewerFiles(files, files.canonical(resolveSettings(archiveSettings, sources).archiveDirectoryName));
}
