// SPDX-License-Identifier: Apache-2.0
import { SendWindow } from './send-window.ts';

const MS = 1e6;
const BATCH_LENGTH = 16 * 1024;

/** In each turn, the responses to the previous turn arrive together. @returns the bytes sent in the last turn. */
function sendInTurns(window: SendWindow, turnCount: number, turnMs: number, maxBytes: number): number {
  let sentBytes = 0;
  for (let nowNs = 0; nowNs < turnCount * turnMs * MS; nowNs += turnMs * MS) {
    while (window.hasPings) {
      window.onPong(nowNs);
    }
    for (sentBytes = 0; window.isOpen && sentBytes < maxBytes; sentBytes += BATCH_LENGTH) {
      window.onSent(BATCH_LENGTH, nowNs, false);
    }
  }
  return sentBytes;
}

it('reaches 20 MB/s within a second, although each turn of an event loop takes 100 ms', () => {
  const window = new SendWindow();
  // The path is short, as an idle moment has shown.
  window.onSent(12, 0, true);
  window.onPong(0);
  expect(sendInTurns(window, 10, 100, 2e6)).toBeGreaterThanOrEqual(2e6);
});

it('stays at a few turns of what was sent', () => {
  const window = new SendWindow();
  sendInTurns(window, 100, 100, 4 * BATCH_LENGTH);
  expect(window.length).toBeLessThan(16 * BATCH_LENGTH);
});
