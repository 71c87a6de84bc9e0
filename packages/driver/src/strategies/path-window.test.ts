// SPDX-License-Identifier: Apache-2.0
import { SENDER_CONTROLS_FLAG, SENDER_PACES_FLAG } from '../channels/rtt-timestamp.ts';
import { type PathProgress, PathWindow, type PathWindowOptions } from './path-window.ts';

const MS = 1_000_000;
const KIB = 1024;
const INITIAL = 128 * KIB;
const MAX = 4096 * KIB;
const START = 2 ** 40;
const QUIET: PathProgress = {
  consumptionPosition: START,
  rebuildPosition: START,
  arrivedPosition: START,
  lastStatusMessagePosition: START,
  hasFoundLoss: false,
  deliveredLength: 0,
  lostLength: 0,
  senderFlags: SENDER_PACES_FLAG,
  wantedWindowLength: 0,
};

function newWindow(options: Partial<PathWindowOptions> = {}) {
  return new PathWindow({
    mtuLength: 1408,
    initialWindowLength: INITIAL,
    maxWindowLength: MAX,
    socketBufferLength: MAX,
    isGroup: false,
    isWindowSet: false,
    isGrowthSet: false,
    ...options,
  });
}

/** A sender fills the window on a path of 30 ms. @returns what the receiver sent in the third second. */
function feedbackOn(window: PathWindow, bytesPerMs: number, isSenderPacing = true, durationMs = 3000) {
  const counts = { statusMessages: 0, rttRequests: 0 };
  const senderFlags = isSenderPacing ? SENDER_PACES_FLAG : 0;
  let [position, lastStatusMessagePosition] = [START, START];
  window.onRttMeasurement(30 * MS, 0);
  for (let nowNs = 0; nowNs < durationMs * MS; nowNs += MS / 10) {
    const rttMs = Math.max(30, window.windowLength / bytesPerMs);
    const deliveredLength = Math.round(window.windowLength / rttMs / 10);
    position += deliveredLength;
    const positions = { consumptionPosition: position, arrivedPosition: position, lastStatusMessagePosition };
    const { windowLength } = window;
    const isForced = window.onTrackRebuild({ ...QUIET, ...positions, deliveredLength, senderFlags }, nowNs);
    if (isForced || windowLength !== window.windowLength) {
      lastStatusMessagePosition = position;
      counts.statusMessages += nowNs >= 2000 * MS ? 1 : 0;
    }
    if (window.shouldMeasureRtt(nowNs)) {
      window.onRttMeasurement(rttMs * MS, nowNs);
      counts.rttRequests += nowNs >= 2000 * MS ? 1 : 0;
    }
  }
  return counts;
}

it('data that has arrived widens the window, whether it is unread or waits behind a gap', () => {
  const window = newWindow({ initialWindowLength: 4096, maxWindowLength: 20_000 });
  const windows = [0, 1023, 1024, 15_500, 16_000, 18_000, 9000, 8500, 0].map((length) => {
    window.onTrackRebuild({ ...QUIET, arrivedPosition: START + length }, 0);
    return window.windowLength;
  });
  expect(windows).toEqual([4096, 4096, 5120, 19_596, 20_000, 20_000, 13_096, 13_096, 4096]);
});

it('holds four frames on the slowest link, and what the socket buffer holds on the fastest', () => {
  const [slow, fast] = [newWindow(), newWindow({ socketBufferLength: 256 * KIB })];
  feedbackOn(slow, 100, true, 30_000);
  feedbackOn(fast, 50_000);
  expect(slow.windowLength).toBeGreaterThanOrEqual(4 * 1408);
  expect(fast.windowLength / KIB).toBeCloseTo((1.5 * 30 * 50_000) / KIB + 256, -2);
});

it('a light stream reports each quarter of its window', () => {
  const window = newWindow();
  const reportsAt = (length: number) =>
    window.onTrackRebuild({ ...QUIET, consumptionPosition: START + length, arrivedPosition: START + length }, 0);
  expect([reportsAt(INITIAL / 4 - 32), reportsAt(INITIAL / 4)]).toEqual([false, true]);
});

it('a stream that its window limits reports each millisecond, but not for each frame', () => {
  expect(feedbackOn(newWindow(), 12_500)).toEqual({ statusMessages: 1000, rttRequests: 100 });
  expect(feedbackOn(newWindow(), 1250).statusMessages).toBeCloseTo(1_250_000 / (2 * 1408), -2);
});

it('a receiver in a group sends less feedback', () => {
  const fast = feedbackOn(newWindow({ isGroup: true }), 12_500);
  expect(fast.statusMessages).toBeCloseTo(8000 / 52, -1);
  expect(fast.rttRequests).toBe(20);
  const slow = newWindow({ isGroup: true });
  expect(feedbackOn(slow, 250).statusMessages).toBeLessThan(32);
  expect(slow.windowLength).toBeGreaterThanOrEqual(32 * KIB);
});

it.each([
  [{ isGroup: true }, false, false],
  [{ isGroup: true }, true, true],
  [{ isGroup: true, isGrowthSet: true }, false, true],
  [{ isGroup: false }, false, true],
])('with %j and isSenderPacing=%j, growth beyond the window of Java Aeron is %j', (options, isPacing, grows) => {
  const window = newWindow(options);
  feedbackOn(window, 12_500, isPacing);
  expect(window.windowLength > INITIAL).toBe(grows);
});

it.each([
  [{}, 1000 * KIB, 1000 * KIB],
  [{}, KIB, 64 * KIB],
  [{}, -1, INITIAL],
  [{ isWindowSet: true }, KIB, INITIAL],
  [{ socketBufferLength: 200 * KIB }, 2 ** 30, 200 * KIB + 2 * 30 * 1000],
])('with %j, a sender in control that wants %i bytes gets %i', (options, wantedWindowLength, expected) => {
  const window = newWindow(options);
  window.onRttMeasurement(30 * MS, 0);
  for (let i = 1; i <= 10; i++) {
    const progress = { deliveredLength: 40_000, senderFlags: SENDER_CONTROLS_FLAG, wantedWindowLength };
    window.onTrackRebuild({ ...QUIET, ...progress }, i * 40 * MS);
  }
  expect(window.windowLength).toBeCloseTo(expected, -1);
});

it('a window that the user has set never shrinks', () => {
  const [set, unset] = [newWindow({ isWindowSet: true }), newWindow()];
  feedbackOn(set, 1250);
  feedbackOn(unset, 1250);
  expect(set.windowLength).toBeGreaterThanOrEqual(INITIAL);
  expect(unset.windowLength).toBeLessThan(0.6 * INITIAL);
});

it('an idle stream returns to exactly its initial window', () => {
  const window = newWindow();
  feedbackOn(window, 12_500);
  for (let nowNs = 3000 * MS; nowNs < 15_000 * MS; nowNs += 100 * MS) {
    window.onTrackRebuild(QUIET, nowNs);
  }
  expect(window.windowLength).toBe(INITIAL);
});

it('measures the round trip at most every 10 ms', () => {
  const window = newWindow();
  const asks = [0, 9, 10].map((nowMs) => {
    window.onTrackRebuild({ ...QUIET, deliveredLength: INITIAL }, nowMs * MS);
    return window.shouldMeasureRtt(nowMs * MS);
  });
  expect(asks).toEqual([true, false, true]);
});

it('measures the round trip before data can queue, and then only while data arrives', () => {
  const window = newWindow();
  const asks = [0, 0, INITIAL / 4 - 1, 1, 0].map((deliveredLength, i) => {
    window.onTrackRebuild({ ...QUIET, deliveredLength }, i * 100 * MS);
    return window.shouldMeasureRtt(i * 100 * MS);
  });
  expect(asks).toEqual([true, false, false, true, false]);
});
