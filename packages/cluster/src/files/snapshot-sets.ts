// SPDX-License-Identifier: Apache-2.0
/** Rules that choose snapshots among the entries of a recording log. */
import { CONSENSUS_MODULE_ID, type RecordingLogEntry } from './recording-log-entry.ts';

/** The snapshots of one position: first that of the consensus module, then those of the services by id. */
export type SnapshotEntries = readonly [RecordingLogEntry, ...RecordingLogEntry[]];

/** The complete and valid sets, oldest first. */
export function snapshotSets(
  entries: readonly RecordingLogEntry[],
  serviceCount: number,
  type: 'SNAPSHOT' | 'STANDBY_SNAPSHOT' = 'SNAPSHOT',
): SnapshotEntries[] {
  const snapshots = entries.filter((entry) => entry.isValid && entry.type === type);
  return snapshots
    .filter(({ serviceId }) => serviceId === CONSENSUS_MODULE_ID)
    .map((module): SnapshotEntries => {
      const others = snapshots.filter((entry) => isSameSet(entry, module));
      const services = Array.from({ length: serviceCount }, (_, id) =>
        others.findLast(({ serviceId }) => serviceId === id),
      );
      return [module, ...services.filter((entry) => entry !== undefined)];
    })
    .filter(({ length }) => length === serviceCount + 1)
    .sort(([a], [b]) => a.logPosition - b.logPosition);
}

/**
 * The newest valid set, for tools that don't know the number of services. The module's entry is written last, so it
 * completes its set.
 */
export function latestSnapshots(entries: readonly RecordingLogEntry[]): SnapshotEntries | undefined {
  const snapshots = entries.filter(({ type }) => type === 'SNAPSHOT');
  const module = snapshots.findLast(({ isValid, serviceId }) => isValid && serviceId === CONSENSUS_MODULE_ID);
  const ids = snapshots
    .filter((entry) => module !== undefined && isSameSet(entry, module))
    .map(({ serviceId }) => serviceId);
  return snapshotSets(snapshots, Math.max(CONSENSUS_MODULE_ID, ...ids) + 1).at(-1);
}

/** Selects the set for a backup query: the newest one up to the position, otherwise the oldest one. */
export function snapshotsForQuery(
  entries: readonly RecordingLogEntry[],
  serviceCount: number,
  logPosition: number,
): readonly RecordingLogEntry[] {
  const sets = snapshotSets(entries, serviceCount);
  return sets.findLast(([module]) => module.logPosition <= logPosition) ?? sets[0] ?? [];
}

/**
 * The newest set of each standby, if it is newer than the local ones. They are sorted in the order in which to try
 * them.
 */
export function standbyCandidates(entries: readonly RecordingLogEntry[], serviceCount: number): SnapshotEntries[] {
  const localPosition = snapshotSets(entries, serviceCount).at(-1)?.[0].logPosition ?? -1;
  const newest = new Map(
    snapshotSets(entries, serviceCount, 'STANDBY_SNAPSHOT').map((set) => [set[0].archiveEndpoint, set]),
  );
  return [...newest.values()]
    .filter(([module]) => module.logPosition > localPosition)
    .sort(([a], [b]) => b.logPosition - a.logPosition || (a.archiveEndpoint < b.archiveEndpoint ? -1 : 1));
}

function isSameSet(a: RecordingLogEntry, b: RecordingLogEntry): boolean {
  return (
    a.logPosition === b.logPosition &&
    a.leadershipTermId === b.leadershipTermId &&
    a.archiveEndpoint === b.archiveEndpoint
  );
}
