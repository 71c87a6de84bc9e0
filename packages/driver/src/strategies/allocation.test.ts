// SPDX-License-Identifier: Apache-2.0
import { AtomicBuffer } from '@aeron/core/internal';
import { allocationPerCall } from '@aeron/core/testing/allocation';
import { putFrame } from '../testing/term-frame.ts';
import { StaticDelayGenerator } from './feedback-delay.ts';
import { WindowLossDetector } from './window-loss-detector.ts';

const TERM_LENGTH = 64 * 1024;
const FRAME = 64;
const RETRY_NS = 100_000;

describe('window loss detector', () => {
  it('allocates nothing for losses and repairs', () => {
    const term = AtomicBuffer.allocate(TERM_LENGTH);
    const state = { rebuildPosition: 0, hwmPosition: 0, initialTermId: 0 };
    let requested = 0;
    const ask = () => {
      requested++;
      return true;
    };
    const detector = new WindowLossDetector(new StaticDelayGenerator(0, RETRY_NS), { request: ask, requestAgain: ask });
    const now = { ns: 0 };
    let pass = 0;
    // Eight passes in each term: gaps of three frames are seen, requested, repaired in the middle, requested again,
    // repaired.
    const scan = () => {
      const step = pass % 8;
      state.rebuildPosition = ((pass >> 3) % 4096) * TERM_LENGTH;
      state.hwmPosition = state.rebuildPosition + 64 * FRAME;
      for (let i = 0; i < 64; i++) {
        const isMissing = i % 5 < 3 && (step < 3 || (step < 7 && i % 5 !== 1));
        putFrame(term, (pass >> 3) % 4096, i * FRAME, isMissing ? 0 : FRAME);
      }
      now.ns += 3_000_000;
      pass = (pass + 1) | 0;
      detector.scan(term, state, now);
    };
    // The time may be boxed when it is passed to a function: numbers of 16 bytes.
    expect(allocationPerCall(scan, 20_000)).toBeLessThan(56);
    expect(requested).toBeGreaterThan((3 * pass) / 2);
  });
});
