// SPDX-License-Identifier: Apache-2.0
import { SeededRandom } from '@aeron/core/testing';
import type { ReportedSnapshot } from './messages.ts';
import { type PeerDisk, planRejoin } from './plan-rejoin.ts';
import { coveredPosition, planRetention } from './plan-retention.ts';

const SETTINGS = {
  memberIds: [0, 1, 2],
  electionTimeoutMs: 1000,
  leaderHeartbeatTimeoutMs: 10_000,
};
const KEEP_COUNT = 2;

/** The position of a snapshot is the hour in which it was taken. */
class Disk implements PeerDisk {
  readonly candidateTermId = 0;
  readonly isRejoining = false;
  logStartPosition = 0;
  logPosition = 0;
  positions: readonly number[] = [];

  get snapshots(): ReportedSnapshot[] {
    return this.positions.map((logPosition) => ({ logPosition }) as ReportedSnapshot);
  }

  purge(others: readonly Disk[]): void {
    const plan = planRetention(this.positions, KEEP_COUNT, coveredPosition(others), this.logStartPosition);
    this.positions = plan.keptPositions;
    this.logStartPosition = plan.logStartPosition;
  }

  replace(disks: readonly Disk[]): void {
    const plan = planRejoin(SETTINGS, { disks, waitedMs: 0, leadershipTermId: 0, hasReferenceMember: false });
    this.logPosition = plan?.logPosition ?? Number.NaN;
    this.logStartPosition = this.logPosition;
    this.positions = this.logPosition === 0 ? [] : [this.logPosition];
  }
}

it.each([
  { covered: 40, start: 0, keptPositions: [30, 40], logStartPosition: 30 },
  { covered: 25, start: 0, keptPositions: [20, 30, 40], logStartPosition: 20 },
  { covered: 0, start: 0, keptPositions: [30, 40], logStartPosition: 0 },
  { covered: 0, start: 8, keptPositions: [10, 30, 40], logStartPosition: 8 },
])(
  'keeps $keptPositions if the others have reached $covered and the log begins at $start',
  ({ covered, start, ...plan }) => {
    expect(planRetention([10, 20, 30, 40], KEEP_COUNT, covered, start)).toEqual(plan);
  },
);

it.each([
  { positions: [10], keepCount: 2, logStartPosition: 0 },
  { positions: [10, 20], keepCount: 3, logStartPosition: 0 },
  { positions: [10, 20], keepCount: 2, logStartPosition: 10 },
  { positions: [10], keepCount: 1, logStartPosition: 10 },
])(
  'keeps the log from $logStartPosition if $keepCount sets are wanted and $positions exist',
  ({ positions, keepCount, logStartPosition }) => {
    expect(planRetention(positions, keepCount, 40, 0)).toEqual({ keptPositions: positions, logStartPosition });
  },
);

it('lets every member follow every other one, through a month of lagging members and new disks', () => {
  const random = new SeededRandom(1);
  const disks = [new Disk(), new Disk(), new Disk()];
  for (let hour = 1; hour <= 720; hour++) {
    for (const disk of disks) {
      const others = disks.filter((other) => other !== disk);
      if (random.chance(0.05)) {
        disk.replace(others);
      } else if (random.chance(0.7)) {
        disk.logPosition = hour;
        disk.positions = [...disk.positions, hour];
        disk.purge(others);
      }
      expect(Math.max(...disks.map((each) => each.logStartPosition))).toBeLessThanOrEqual(
        Math.min(...disks.map((each) => each.logPosition)),
      );
      expect(disk.positions.length).toBeLessThanOrEqual(KEEP_COUNT + 1);
      expect(hour - disk.logStartPosition).toBeLessThan(48);
    }
  }
});
