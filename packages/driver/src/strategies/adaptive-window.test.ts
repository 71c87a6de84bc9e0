// SPDX-License-Identifier: Apache-2.0
import { AdaptiveWindow } from './adaptive-window.ts';

const MS = 1_000_000;
const KIB = 1024;
const INITIAL = 128 * KIB;
const MAX = 4096 * KIB;
const quiet = { consumptionPosition: 0, rebuildPosition: 0, lastStatusMessagePosition: 0, hasFoundLoss: false };

interface Path {
  readonly rttNs: number;
  readonly bytesPerNs: number;
  readonly socketBufferLength?: number;
  readonly isLost?: (round: number) => boolean;
}

/** A sender fills each window, and the subscribers keep up. @returns the window after each round trip. */
function windowsOn({ rttNs, bytesPerNs, socketBufferLength = MAX, isLost = () => false }: Path): number[] {
  const control = new AdaptiveWindow({ initialWindowLength: INITIAL, maxWindowLength: MAX, socketBufferLength });
  let position = 0;
  return Array.from({ length: 1000 }, (_, round) => {
    const nowNs = round * rttNs;
    position += Math.min(control.windowLength, bytesPerNs * rttNs);
    if (control.shouldMeasureRtt(nowNs)) {
      control.onRttMeasurement(rttNs, nowNs);
    }
    const progress = { consumptionPosition: position, rebuildPosition: position, hasFoundLoss: isLost(round) };
    control.onTrackRebuild({ ...quiet, ...progress }, nowNs);
    return control.windowLength;
  });
}

it('a backlog widens the window by what has arrived, so that no more than the window is ever in flight', () => {
  const control = new AdaptiveWindow({ initialWindowLength: 4096, maxWindowLength: 20_000, socketBufferLength: 4096 });
  const windows = [0, 1023, 1024, 10_000, 19_000, 500].map((unreadLength) => {
    control.onTrackRebuild({ ...quiet, consumptionPosition: 2 ** 40, rebuildPosition: 2 ** 40 + unreadLength }, 0);
    return control.windowLength;
  });
  expect(windows).toEqual([4096, 4096, 5120, 13_312, 20_000, 4096]);
});

it('grows with the throughput of a short path, but only within the socket buffer', () => {
  const path = { rttNs: MS / 20, bytesPerNs: 0.2 };
  expect(windowsOn(path).at(-1)).toBeGreaterThan(1024 * KIB);
  expect(Math.max(...windowsOn({ ...path, socketBufferLength: 208 * KIB }))).toBeLessThanOrEqual(228 * KIB);
  expect(Math.max(...windowsOn({ ...path, bytesPerNs: 0.001 }))).toBe(INITIAL);
});

it('grows by what a long path carries, even with a small socket buffer', () => {
  const length = windowsOn({ rttNs: 20 * MS, bytesPerNs: 0.05, socketBufferLength: 208 * KIB }).at(-1);
  expect(length).toBeGreaterThan(1_000_000);
  expect(length).toBeLessThanOrEqual(208 * KIB + 2_000_000);
});

it('drops half of its growth at a loss, and all of it under constant loss', () => {
  const path = { rttNs: 20 * MS, bytesPerNs: 0.05 };
  const windows = windowsOn({ ...path, isLost: (round) => round === 100 });
  expect(windows[103]).toBeLessThan(0.6 * (windows[99] as number));
  expect(windows.at(-1)).toBe(windows[99]);
  expect(windowsOn({ ...path, isLost: (round) => round > 100 }).at(-1)).toBe(INITIAL);
});

it('measures no round trip while the stream is idle', () => {
  const control = new AdaptiveWindow({ initialWindowLength: INITIAL, maxWindowLength: MAX, socketBufferLength: MAX });
  const asks = [0, 100, 200].map((ms) => control.onTrackRebuild(quiet, ms * MS) || control.shouldMeasureRtt(ms * MS));
  expect(asks).not.toContain(true);
});
