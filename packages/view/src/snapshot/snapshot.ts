// SPDX-License-Identifier: Apache-2.0
/** Everything that the page shows. The server sends this data, and a snapshot file stores the same data. */
import { type DriverState, isUp, type MemberState } from '@aeron/driver/internal-findings';

export const SNAPSHOT_FORMAT = 'aeron-view/1';

/** The two selectable time ranges of the plots: five minutes and one hour. */
export const FIVE_MINUTES_MS = 300_000;
export const HOUR_MS = 3_600_000;

export const PHASES = ['leader', 'follower', 'election', 'down'] as const;
export type Phase = (typeof PHASES)[number];

export interface TimelineSpan {
  readonly clusterId: number;
  readonly clusterKey: string;
  readonly memberId: number | null;
  readonly termId: number;
  readonly phase: Phase;
  readonly fromMs: number;
  readonly toMs: number;
}

export interface Plots {
  readonly timesMs: readonly number[];
  /** Each series has one value for each entry of `timesMs`. */
  readonly series: readonly { readonly name: string; readonly values: readonly (number | null)[] }[];
}

/** Something that happened. It stays visible after its finding has gone. */
export interface RecentEvent {
  readonly timeMs: number;
  /** It contains only ids and quantities, so a public bug report can keep it. */
  readonly text: string;
  /** The names of the recordings that it concerns. */
  readonly names: readonly string[];
  /** The machine and directory of the driver. */
  readonly place: string;
}

export interface Snapshot {
  readonly format: typeof SNAPSHOT_FORMAT;
  readonly timeMs: number;
  readonly drivers: readonly DriverState[];
  readonly unreachable: readonly { readonly machine: string; readonly problem: string }[];
  readonly plots: Plots;
  readonly timeline: readonly TimelineSpan[];
  /** The events of the last hour, the latest first. */
  readonly events: readonly RecentEvent[];
}

/** How many stopped recordings of each archive a response has, unless all were requested. */
const LATEST_RECORDING_COUNT = 50;

/** Leaves out the older stopped recordings, of which an archive can have tens of thousands. */
export function withLatestRecordings(driver: DriverState): DriverState {
  const archives = driver.archives.map((archive) => {
    const activeCount = archive.recordings.filter(({ recorded }) => recorded !== null).length;
    const recordings = archive.recordings.slice(0, activeCount + LATEST_RECORDING_COUNT);
    return {
      ...archive,
      recordings,
      omittedCount: archive.omittedCount + archive.recordings.length - recordings.length,
    };
  });
  return { ...driver, archives };
}

export function phaseOf(driver: DriverState, member: MemberState): Phase {
  if (!isUp({ driver, member })) {
    return 'down';
  }
  if (member.electionState !== 'CLOSED') {
    return 'election';
  }
  return member.role === 'LEADER' ? 'leader' : 'follower';
}
