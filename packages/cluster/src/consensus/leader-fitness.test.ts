// SPDX-License-Identifier: Apache-2.0
import { DiskLatencyTracker } from './roles.ts';

const BURST_LENGTH = 1000;
const OWN_MS = 2000;

it.each([
  [50, true],
  [OWN_MS, false],
])(
  'others that get only a part of each burst, and record it in %i ms, win the race: %s',
  (othersMs, isLeaderSlower) => {
    const race = new DiskLatencyTracker();
    for (let burst = 1; burst <= 6; burst++) {
      const [nowMs, endPosition] = [burst * OWN_MS, burst * BURST_LENGTH];
      race.onAppended(nowMs, endPosition);
      race.onRecorded(nowMs + othersMs, endPosition - BURST_LENGTH, endPosition - 32);
      race.onRecorded(nowMs + OWN_MS, endPosition, endPosition - 32);
    }
    expect(race.isLeaderSlower).toBe(isLeaderSlower);
  },
);
