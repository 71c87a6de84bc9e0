// SPDX-License-Identifier: Apache-2.0
/**
 * Reports the health of the programs `aeronmd` and `aeron-archive`. An archive keeps its counters in the CnC file of
 * its driver.
 */
import { ARCHIVE_COUNTERS, readArchiveId } from '@aeron/codecs/internal';
import type { CountersReader, Logger } from '@aeron/core';
import { readCounters, threadModule } from '@aeron/core/internal';
import { answerProbes, type HealthEndpoint } from './health-endpoint.ts';
import { gaugeLines, type HealthSubject, unhealthy } from './health-reader.ts';

const HEALTHY = { isHealthy: true, isReady: true } as const;

interface ArchiveInfo {
  readonly archiveId: bigint;
  readonly archiveDirectoryName: string;
}

/**
 * Starts the health endpoint. Does nothing if `endpoint` is undefined.
 *
 * @param archive omitted if the process runs only a driver.
 * @throws as `answerProbes`.
 */
export async function answerDriverProbes(
  endpoint: string | undefined,
  logger: Logger,
  aeronDirectoryName: string,
  archive?: ArchiveInfo,
): Promise<HealthEndpoint | undefined> {
  const module = threadModule('health-thread', '../bin', import.meta.url);
  return endpoint === undefined
    ? undefined
    : answerProbes({ endpoint, aeronDirectoryName, info: archive }, module, driverSubject, logger);
}

export function driverSubject(archive: ArchiveInfo | undefined): HealthSubject {
  if (archive === undefined) {
    return {
      directories: [],
      healthOf: () => HEALTHY,
      // Add `aeron_up` only while the driver is down, because the metrics of a running driver already include it.
      metricLines: ({ isHealthy }) =>
        isHealthy ? [] : gaugeLines('aeron_up', '1 if the driver is running, 0 if not.', 0),
    };
  }
  return {
    directories: [archive.archiveDirectoryName],
    healthOf: (counters) => (hasArchive(counters, archive.archiveId) ? HEALTHY : unhealthy('the archive does not run')),
    metricLines: ({ isHealthy }) => gaugeLines('aeron_archive_up', '1 if the archive runs.', isHealthy),
  };
}

/**
 * Whether the archive runs, judged by whether its counters exist. The driver frees them when the archive has ended, or
 * when the archive's conductor has been stuck for longer than the client timeout.
 */
function hasArchive(counters: CountersReader, archiveId: bigint): boolean {
  const { typeId } = ARCHIVE_COUNTERS.CONTROL_SESSIONS;
  return readCounters(counters, typeId, (id) => readArchiveId(counters.getCounterKey(id))).includes(archiveId);
}
