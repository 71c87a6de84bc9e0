// SPDX-License-Identifier: Apache-2.0
/** Reports the health of `aeronmd` and `aeron-archive`. An archive keeps its counters in its driver's CnC file. */
import { ARCHIVE_COUNTERS, RECORDING_FAILURE_PREFIX, readArchiveId } from '@aeron/codecs/internal';
import type { AtomicBuffer, CountersReader, Logger } from '@aeron/core';
import { readCounters, threadModule } from '@aeron/core/internal';
import { stuckAgents } from '../observe/heartbeats.ts';
import { type HealthEndpoint, serveProbes } from './health-endpoint.ts';
import { gaugeLines, type Health, type HealthTarget, unhealthy, withProblems } from './health-reader.ts';

const HEALTHY = { isHealthy: true, isReady: true } as const;
const LOW_STORAGE_WARNING =
  'the disk is almost full, so the archive cannot start recordings (aeron.archive.low.storage.space.threshold)';

interface ArchiveInfo {
  readonly archiveId: bigint;
  readonly archiveDirectoryName: string;
}

/**
 * Starts the health endpoint. Does nothing if `endpoint` is undefined.
 *
 * @param archive omitted if the process runs only a driver.
 * @throws the errors of `serveProbes`.
 */
export async function serveDriverProbes(
  endpoint: string | undefined,
  logger: Logger,
  aeronDirectoryName: string,
  archive?: ArchiveInfo,
): Promise<HealthEndpoint | undefined> {
  const module = threadModule('health-thread', '../bin', import.meta.url);
  return endpoint === undefined
    ? undefined
    : serveProbes({ endpoint, aeronDirectoryName, info: archive }, module, driverHealthTarget, logger);
}

export function driverHealthTarget(archive: ArchiveInfo | undefined): HealthTarget {
  if (archive === undefined) {
    return {
      directories: [],
      healthOf: () => HEALTHY,
      // Add `aeron_up` only while the driver is down, because the metrics of a running driver already include that
      // metric.
      metricLines: ({ isHealthy }) =>
        isHealthy ? [] : gaugeLines('aeron_up', '1 if the driver is running, 0 if not.', 0),
    };
  }
  return {
    directories: [archive.archiveDirectoryName],
    healthOf: (counters, nowMs) => archiveHealth(counters, archive.archiveId, nowMs),
    metricLines: ({ isHealthy, isReady }) => [
      ...gaugeLines('aeron_archive_up', '1 if the archive is running.', isHealthy),
      ...gaugeLines('aeron_archive_ready', "1 if the archive's threads and disk are making progress.", isReady),
    ],
  };
}

function archiveHealth(counters: CountersReader, archiveId: bigint, nowMs: number): Health {
  const { HEARTBEAT, STORAGE_LOW } = ARCHIVE_COUNTERS;
  const belongsToArchive = (key: AtomicBuffer): boolean => readArchiveId(key) === archiveId;
  const storageStates = readCounters(counters, STORAGE_LOW.typeId, (id) =>
    belongsToArchive(counters.getCounterKey(id))
      ? { isLow: counters.getRoundedCounterValue(id) === 1, label: counters.getCounterLabel(id) }
      : undefined,
  );
  // No counters means that the archive has stopped, because the driver then frees them.
  if (storageStates.length === 0) {
    return unhealthy('the archive is not running');
  }
  const [failure] = storageStates.flatMap(({ label }) => label.split(RECORDING_FAILURE_PREFIX)[1] ?? []);
  const warning = storageStates.some(({ isLow }) => isLow)
    ? LOW_STORAGE_WARNING
    : failure && `a recording failed, and no recording has started since then: ${failure}`;
  const health: Health = warning ? { ...HEALTHY, warning } : HEALTHY;
  return withProblems(health, stuckAgents(counters, HEARTBEAT.typeId, nowMs, belongsToArchive));
}
