// SPDX-License-Identifier: Apache-2.0

import { AtomicBuffer } from '@aeron/core/internal';
import { SeededRandom } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../tests/support/seed.ts';
import { beginFrame, putFrame } from '../testing/term-frame.ts';
import { StaticDelayGenerator } from './feedback-delay.ts';
import { MAX_FAST_NAKS, MAX_OPEN_GAPS } from './open-gaps.ts';
import { INITIAL_REPAIR_ESTIMATE_NS } from './repair-time.ts';
import { retryDelayNs, WindowLossDetector } from './window-loss-detector.ts';

const TERM_LENGTH = 64 * 1024;
const INITIAL_TERM_ID = 0x7fffffff;
const FRAME = 64;
const DELAY_NS = 100;
const RETRY_NS = 100_000;
const LONG_NS = INITIAL_REPAIR_ESTIMATE_NS;
/** Additional delay of a gap behind an open one, before anything was measured. */
const REORDERING_NS = LONG_NS / 4;

/**
 * An image of one term, and the requested gaps. Offsets and lengths in frames; `!` marks a gap that is requested for
 * the first time.
 */
class Fixture {
  readonly asked: string[] = [];
  readonly term = AtomicBuffer.allocate(TERM_LENGTH);
  room = Number.POSITIVE_INFINITY;
  hwmPosition = 0;
  rebuildPosition = 0;
  reservedPosition = Number.POSITIVE_INFINITY;
  readonly detector = new WindowLossDetector(new StaticDelayGenerator(DELAY_NS, RETRY_NS), {
    request: (...gap) => this.#ask('!', ...gap),
    requestAgain: (...gap) => this.#ask('', ...gap),
  });

  #ask(mark: string, termId: number, termOffset: number, length: number): boolean {
    if (this.room === 0) {
      return false;
    }
    this.room--;
    this.asked.push(`${mark}${termId === INITIAL_TERM_ID ? '' : termId}@${termOffset / FRAME}+${length / FRAME}`);
    return true;
  }

  get #termId(): number {
    return (INITIAL_TERM_ID + Math.floor(this.rebuildPosition / TERM_LENGTH)) | 0;
  }

  receive(...frames: number[]): void {
    for (const frame of frames) {
      putFrame(this.term, this.#termId, frame * FRAME, FRAME);
      this.hwmPosition = Math.max(this.hwmPosition, (frame + 1) * FRAME);
    }
  }

  /** @returns the gaps that this pass requests. */
  pass(nowNs: number): string[] {
    this.asked.length = 0;
    const { rebuildPosition } = this;
    const hwmPosition = Math.min(this.hwmPosition, this.reservedPosition);
    const isScanTruncated = hwmPosition < this.hwmPosition;
    if (rebuildPosition >= hwmPosition) {
      this.detector.onComplete({ ns: nowNs });
    } else {
      const state = { rebuildPosition, hwmPosition, isScanTruncated, initialTermId: INITIAL_TERM_ID };
      const complete = this.detector.scan(this.term, state, { ns: nowNs });
      this.rebuildPosition = Math.max(rebuildPosition, rebuildPosition - (rebuildPosition % TERM_LENGTH) + complete);
    }
    return [...this.asked];
  }

  /**
   * Lets the detector measure the repair time, by default the shortest possible one, and see that frames arrive in
   * order.
   */
  measure(nowNs: number, repairNs = 1): void {
    const from = this.hwmPosition / FRAME;
    for (let i = 0; i < 300; i++) {
      this.receive(from + 2 * i + 1);
      this.pass(nowNs);
      this.pass(nowNs + DELAY_NS);
      this.receive(from + 2 * i);
      this.pass(nowNs + DELAY_NS + repairNs);
    }
    expect(this.rebuildPosition).toBe(this.hwmPosition);
  }
}

/** Every second one of six frames arrives, and the others are requested. @returns the first one, which is missing. */
function askForThree(fixture: Fixture, askedNs: number): number {
  const from = fixture.hwmPosition / FRAME;
  fixture.receive(from + 1, from + 3, from + 5);
  fixture.pass(1_000_000);
  fixture.pass(askedNs);
  return from;
}

describe('window loss detector', () => {
  it('finds no gap in a complete term', () => {
    const fixture = new Fixture();
    fixture.receive(0, 1);
    expect(fixture.pass(0)).toEqual([]);
    expect(fixture.rebuildPosition).toBe(2 * FRAME);
    expect(fixture.detector.hasFoundLoss).toBe(false);
  });

  it('requests the first gap after its delay, and further gaps after the reordering time', () => {
    const fixture = new Fixture();
    fixture.receive(0, 2, 5);
    expect(fixture.pass(0)).toEqual([]);
    expect(fixture.detector.hasFoundLoss).toBe(true);
    fixture.receive(7);
    expect(fixture.pass(DELAY_NS - 1)).toEqual([]);
    expect(fixture.detector.hasFoundLoss).toBe(true);
    expect(fixture.pass(DELAY_NS)).toEqual(['!@1+1']);
    expect(fixture.detector.hasFoundLoss).toBe(false);
    expect(fixture.pass(DELAY_NS + REORDERING_NS - 1)).toEqual([]);
    expect(fixture.pass(DELAY_NS + REORDERING_NS)).toEqual(['!@3+2']);
    expect(fixture.pass(2 * DELAY_NS - 1 + REORDERING_NS)).toEqual(['!@6+1']);
    expect(fixture.rebuildPosition).toBe(FRAME);
  });

  it('requests a gap immediately when it becomes the first', () => {
    const fixture = new Fixture();
    fixture.receive(0, 2, 4);
    fixture.pass(0);
    expect(fixture.pass(DELAY_NS)).toEqual(['!@1+1']);
    fixture.receive(1);
    expect(fixture.pass(DELAY_NS + 1)).toEqual(['!@3+1']);
  });

  it('repeats the NAK for a single gap at growing intervals until it is due', () => {
    const fixture = new Fixture();
    fixture.receive(0, 2);
    fixture.pass(0);
    fixture.pass(DELAY_NS);
    const repeats: number[] = [];
    for (let retries = 1; DELAY_NS + retries * RETRY_NS <= DELAY_NS + LONG_NS; retries++) {
      if (fixture.pass(DELAY_NS + retries * RETRY_NS).join() === '@1+1') {
        repeats.push(retries);
      }
    }
    expect(repeats).toEqual([1, 3, 7, 15, 31, 63, LONG_NS / RETRY_NS]);
  });

  it('repeats no NAK for several gaps before they are due', () => {
    const fixture = new Fixture();
    fixture.receive(0, 2, 4);
    fixture.pass(0);
    expect(fixture.pass(DELAY_NS + REORDERING_NS)).toEqual(['!@1+1', '!@3+1']);
    expect(fixture.pass(DELAY_NS + REORDERING_NS + LONG_NS - 1)).toEqual([]);
    expect(fixture.pass(DELAY_NS + REORDERING_NS + LONG_NS)).toEqual(['@1+1', '@3+1']);
  });

  it("resets the sender's linger if repairs are faster than the linger time", () => {
    const fixture = new Fixture();
    fixture.measure(0);
    const [seenNs, from] = [1_000_000, fixture.hwmPosition / FRAME];
    fixture.receive(from + 1);
    fixture.pass(seenNs);
    const askedNs = seenNs + DELAY_NS;
    expect(fixture.pass(askedNs)).toEqual([`!@${from}+1`]);
    expect(fixture.pass(askedNs + RETRY_NS)).toEqual([`@${from + 1}+0.5`, `@${from}+1`]);
    expect(fixture.pass(askedNs + 2 * RETRY_NS)).toEqual([`@${from}+1`]); // which the sender ignores, if it has it
    expect(fixture.pass(askedNs + 3 * RETRY_NS)).toEqual([`@${from + 1}+0.5`, `@${from}+1`]);
    expect(fixture.pass(askedNs + 3 * RETRY_NS + LONG_NS)).toEqual([`@${from + 1}+0.5`, `@${from}+1`]);
  });

  it("needs a frame after the gap to reset the sender's linger", () => {
    const fixture = new Fixture();
    fixture.measure(0);
    const from = fixture.hwmPosition / FRAME;
    fixture.hwmPosition += FRAME; // as a heartbeat shows that there was more
    fixture.pass(1_000_000);
    expect(fixture.pass(1_000_000 + DELAY_NS)).toEqual([`!@${from}+1`]);
    expect(fixture.pass(1_000_000 + DELAY_NS + RETRY_NS)).toEqual([`@${from}+1`]);
  });

  it('requests skipped data immediately, and the rest of a retransmission when it is due', () => {
    const fixture = new Fixture();
    fixture.measure(0);
    const [from, askedNs] = [fixture.hwmPosition / FRAME, 1_000_000 + DELAY_NS];
    fixture.receive(from + 5);
    fixture.pass(1_000_000);
    expect(fixture.pass(askedNs)).toEqual([`!@${from}+5`]);
    fixture.receive(from + 2);
    expect(fixture.pass(askedNs + 1)).toEqual([`@${from + 5}+0.5`, `@${from}+2`]);
    expect(fixture.detector.hasFoundLoss).toBe(false);
    expect(fixture.pass(askedNs + RETRY_NS)).toEqual([]);
    expect(fixture.pass(askedNs + 1 + RETRY_NS)).toEqual([`@${from + 2}+0.5`, `@${from}+2`, `@${from + 3}+2`]);
    fixture.receive(from, from + 1, from + 3, from + 4);
    fixture.pass(askedNs + 2 + RETRY_NS);
    expect(fixture.rebuildPosition).toBe(fixture.hwmPosition);
  });

  it('repeats a NAK immediately when data of a later NAK has arrived', () => {
    const fixture = new Fixture();
    fixture.measure(0);
    const askedNs = 1_000_000 + DELAY_NS;
    const from = askForThree(fixture, askedNs);
    fixture.receive(from + 2);
    expect(fixture.pass(askedNs + 1)).toEqual([`@${from}+1`]);
    fixture.receive(from + 4);
    expect(fixture.pass(askedNs + 2)).toEqual([]); // the second resend of the first may be in flight
    fixture.receive(from + 7);
    fixture.pass(askedNs + 3);
    expect(fixture.pass(askedNs + 3 + DELAY_NS)).toEqual([`!@${from + 6}+1`]);
    fixture.receive(from + 6);
    expect(fixture.pass(askedNs + 4 + DELAY_NS)).toEqual([`@${from}+1`]);
  });

  it('ignores data that arrives too early to be a retransmission', () => {
    const fixture = new Fixture();
    fixture.measure(0, 1_000_000);
    const askedNs = 2_000_000 + DELAY_NS;
    const from = askForThree(fixture, askedNs);
    fixture.receive(from + 2);
    expect(fixture.pass(askedNs + 249_999)).toEqual([]);
    fixture.receive(from + 4);
    expect(fixture.pass(askedNs + 250_000)).toEqual([`@${from}+1`]);
  });

  it('waits for reordered frames if frames have arrived out of order before', () => {
    const fixture = new Fixture();
    fixture.measure(0);
    const seen = fixture.hwmPosition / FRAME;
    fixture.receive(seen + 1);
    fixture.pass(500_000);
    fixture.receive(seen);
    fixture.pass(500_000 + 1);
    expect(fixture.asked).toEqual([]);
    const askedNs = 1_000_000 + DELAY_NS + RETRY_NS / 4;
    const from = askForThree(fixture, askedNs);
    fixture.receive(from + 2);
    expect(fixture.pass(askedNs + 1)).toEqual([]);
    expect(fixture.pass(askedNs + RETRY_NS / 4)).toEqual([]);
    expect(fixture.pass(askedNs + 1 + RETRY_NS / 4)).toEqual([`@${from}+1`]);
  });

  it('after the maximum number of quick NAKs, repeats only after a timeout', () => {
    const fixture = new Fixture();
    fixture.measure(0);
    const never = fixture.hwmPosition / FRAME;
    let count = 0;
    for (let i = 1; i < 100; i++) {
      const nowNs = 1_000_000 + 10 * i * DELAY_NS;
      fixture.receive(never + 2 * i + 1);
      fixture.pass(nowNs);
      fixture.pass(nowNs + DELAY_NS);
      fixture.receive(never + 2 * i);
      count += fixture.pass(nowNs + DELAY_NS + 1).includes(`@${never}+2`) ? 1 : 0;
    }
    expect(count).toBe(MAX_FAST_NAKS - 1);
  });

  it('waits for the rest of a gap while the retransmission continues', () => {
    const fixture = new Fixture();
    fixture.measure(0);
    const [from, askedNs] = [fixture.hwmPosition / FRAME, 1_000_000 + DELAY_NS];
    fixture.receive(from + 5);
    fixture.pass(1_000_000);
    expect(fixture.pass(askedNs)).toEqual([`!@${from}+5`]);
    fixture.receive(from);
    expect(fixture.pass(askedNs + RETRY_NS - 1)).toEqual([]);
    expect(fixture.pass(askedNs + RETRY_NS)).toEqual([`@${from + 1}+4`]); // repeated, not due
    expect(fixture.pass(askedNs + RETRY_NS + LONG_NS)).toEqual([`@${from + 5}+0.5`, `@${from + 1}+4`]);
  });

  it('tracks a gap that grows at the end as two gaps', () => {
    const fixture = new Fixture();
    fixture.receive(0);
    fixture.hwmPosition = 3 * FRAME;
    fixture.pass(0);
    expect(fixture.pass(DELAY_NS)).toEqual(['!@1+2']);
    fixture.receive(4);
    fixture.pass(2 * DELAY_NS);
    expect(fixture.pass(3 * DELAY_NS + REORDERING_NS)).toEqual(['!@3+1']);
    expect(fixture.rebuildPosition).toBe(FRAME);
  });

  it('does not divide a gap where the reservation ended, because that can be inside a frame', () => {
    const fixture = new Fixture();
    fixture.receive(0);
    fixture.hwmPosition = 6 * FRAME;
    fixture.reservedPosition = 3.5 * FRAME;
    fixture.pass(0);
    expect(fixture.pass(DELAY_NS)).toEqual(['!@1+2.5']);
    fixture.receive(1, 2);
    fixture.reservedPosition = 100 * FRAME;
    fixture.pass(2 * DELAY_NS);
    expect(fixture.pass(2 * LONG_NS)).toEqual(['!@3+3']);
  });

  it('discards gaps behind the subscriber position', () => {
    const fixture = new Fixture();
    fixture.receive(0, 2, 4);
    fixture.pass(0);
    fixture.rebuildPosition = 3 * FRAME;
    expect(fixture.pass(DELAY_NS)).toEqual(['!@3+1']);
    expect(fixture.rebuildPosition).toBe(3 * FRAME);
  });

  it('handles one term at a time, also when term ids wrap', () => {
    const fixture = new Fixture();
    const last = TERM_LENGTH / FRAME - 1;
    fixture.receive(...Array.from({ length: last - 1 }, (_, i) => i));
    fixture.hwmPosition = TERM_LENGTH + 3 * FRAME;
    fixture.pass(0);
    expect(fixture.pass(DELAY_NS)).toEqual([`!@${last - 1}+2`]);
    fixture.term.setMemory(0, TERM_LENGTH, 0);
    fixture.rebuildPosition = TERM_LENGTH;
    fixture.receive(1);
    fixture.pass(1000);
    expect(fixture.pass(1000 + DELAY_NS + REORDERING_NS)).toEqual([`!${-0x80000000}@0+1`, `!${-0x80000000}@2+1`]);
  });

  it('retries rejected NAKs later, in stream order', () => {
    const fixture = new Fixture();
    fixture.receive(0, 2, 4, 6);
    fixture.pass(0);
    fixture.room = 2;
    expect(fixture.pass(DELAY_NS + REORDERING_NS)).toEqual(['!@1+1', '!@3+1']);
    fixture.room = 2;
    expect(fixture.pass(DELAY_NS + REORDERING_NS + 1)).toEqual(['!@5+1']);
  });

  it('tracks a bounded number of gaps, and finds the others later', () => {
    const fixture = new Fixture();
    const count = MAX_OPEN_GAPS + 10;
    fixture.receive(...Array.from({ length: count + 1 }, (_, i) => 2 * i));
    fixture.pass(0);
    const askedNs = DELAY_NS + REORDERING_NS;
    expect(fixture.pass(askedNs)).toHaveLength(MAX_OPEN_GAPS);
    fixture.receive(...Array.from({ length: MAX_OPEN_GAPS }, (_, i) => 2 * i + 1));
    fixture.pass(askedNs + 1);
    expect(fixture.pass(askedNs + 1 + DELAY_NS + REORDERING_NS)).toEqual(
      Array.from({ length: 10 }, (_, i) => `!@${2 * (MAX_OPEN_GAPS + i) + 1}+1`),
    );
  });

  it('merges the parts of a gap if there are too many', () => {
    const fixture = new Fixture();
    fixture.receive(0, 301);
    fixture.pass(0);
    expect(fixture.pass(DELAY_NS)).toEqual(['!@1+300']);
    fixture.receive(...Array.from({ length: 149 }, (_, i) => 2 * i + 2));
    fixture.pass(200);
    const again = fixture.pass(DELAY_NS + 2 * LONG_NS);
    expect(again.slice(0, -1)).toEqual(Array.from({ length: MAX_OPEN_GAPS - 1 }, (_, i) => `@${2 * i + 1}+1`));
    expect(again.at(-1)).toBe(`@${2 * MAX_OPEN_GAPS - 1}+${302 - 2 * MAX_OPEN_GAPS}`);
    fixture.receive(...Array.from({ length: 150 }, (_, i) => 2 * i + 1), 300);
    fixture.pass(DELAY_NS + 2 * LONG_NS + 1);
    expect(fixture.rebuildPosition).toBe(302 * FRAME);
  });

  it('doubles the timeout each time, up to the linger time of the sender, or to four times on a long path', () => {
    const [US, MS] = [1000, 1_000_000];
    expect([0, 1, 2, 9].map((count) => retryDelayNs(count, 100 * US))).toEqual([100 * US, 200 * US, 400 * US, 10 * MS]);
    expect(retryDelayNs(9, 30 * MS)).toBe(30 * MS);
    expect([0, 1, 2, 9].map((count) => retryDelayNs(count, 8 * MS))).toEqual([8 * MS, 10 * MS, 10 * MS, 10 * MS]);
    expect([0, 1, 2, 9].map((count) => retryDelayNs(count, 30 * MS, true))).toEqual([
      30 * MS,
      60 * MS,
      120 * MS,
      120 * MS,
    ]);
  });

  it('does not mistake half-written payload for a frame behind a gap', () => {
    const fixture = new Fixture();
    fixture.receive(0, 4);
    const payload = [FRAME + 32, 3 * FRAME - 32, 3 * FRAME + 32];
    for (const offset of payload) {
      fixture.term.putInt32(offset, 0x7fffffff);
    }
    fixture.pass(0);
    expect(fixture.pass(DELAY_NS)).toEqual(['!@1+3']);
    fixture.receive(1); // the others were lost on the way
    fixture.pass(2 * LONG_NS);
    expect(fixture.rebuildPosition).toBe(2 * FRAME);
    expect(fixture.pass(8 * LONG_NS)).toContain('@2+2');
    fixture.receive(3);
    fixture.pass(9 * LONG_NS);
    expect(fixture.rebuildPosition).toBe(2 * FRAME);
    fixture.receive(2);
    fixture.pass(10 * LONG_NS);
    expect(fixture.rebuildPosition).toBe(5 * FRAME);
  });

  it('requests a gap that was hidden by payload that looks like a frame', () => {
    const fixture = new Fixture();
    fixture.receive(0, 9);
    putFrame(fixture.term, INITIAL_TERM_ID, FRAME + 32, 6 * FRAME); // and frame 2 and what follows seem to be there
    fixture.pass(0);
    fixture.receive(1);
    fixture.pass(DELAY_NS);
    expect(fixture.rebuildPosition).toBe(2 * FRAME);
    fixture.pass(2 * DELAY_NS);
    expect(fixture.pass(3 * LONG_NS)).toContain('@2+7');
  });

  it('never skips a gap while frames are being written', () => {
    const frames = 24;
    for (let seed = seedOf(0); seed < seedOf(200); seed++) {
      const random = new SeededRandom(seed);
      const fixture = new Fixture();
      const { term } = fixture;
      const hasArrived = new Array<boolean>(frames).fill(false);
      const missingOffset = (): number => (hasArrived.includes(false) ? hasArrived.indexOf(false) : frames) * FRAME;
      let nowNs = 0;
      while (hasArrived.includes(false)) {
        const frame = random.nextInt(frames);
        beginFrame(term, INITIAL_TERM_ID, frame * FRAME);
        if (!hasArrived[frame]) {
          // Payload that looks like the length of a frame.
          term.putInt32(frame * FRAME + 32, random.chance(0.5) ? 0x7fffffff : random.nextInt(4 * FRAME));
        }
        for (const isWritten of [false, true]) {
          if (isWritten) {
            fixture.receive(frame);
            hasArrived[frame] = true;
          }
          nowNs += random.nextInt(LONG_NS);
          fixture.pass(nowNs);
          if (fixture.rebuildPosition > missingOffset()) {
            throw new Error(`seed=${seed} rebuildPosition=${fixture.rebuildPosition} missing=${missingOffset()}`);
          }
        }
      }
      fixture.pass(nowNs + 1);
      expect([seed, fixture.rebuildPosition]).toEqual([seed, frames * FRAME]);
    }
  });
});
