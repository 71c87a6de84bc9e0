// SPDX-License-Identifier: Apache-2.0

import { SeededRandom } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../tests/support/seed.ts';
import { StaticWindowCongestionControl } from '../strategies/congestion-control.ts';
import { FRAME, ImageFlowFixture, TERM_ID, WINDOW } from '../testing/flow-fixtures.ts';
import { TERM_LENGTH } from '../testing/ipc-log.ts';

describe('ImageFlow', () => {
  it('is never idle while a subscriber is behind', () => {
    const fixture = new ImageFlowFixture();
    const { flow } = fixture;
    const position = fixture.subscribe();
    flow.update({ ns: 0 });
    flow.update({ ns: 0 });
    expect(flow.hasMoved).toBe(false);
    fixture.receive(0);
    for (let i = 0; i < 3; i++) {
      flow.update({ ns: 0 });
      expect(flow.hasMoved).toBe(true);
    }
    position.set(FRAME);
    flow.update({ ns: 0 });
    flow.update({ ns: 0 });
    expect(flow.hasMoved).toBe(false);
  });

  it('starts at the join position', () => {
    const join = TERM_LENGTH + 2 * FRAME;
    const fixture = new ImageFlowFixture(join);
    const position = fixture.subscribe();
    expect([fixture.hwm.get(), fixture.rebuild.get(), position.get()]).toEqual([join, join, join]);
    expect(fixture.flow.isComplete).toBe(true);
    fixture.receive(join);
    expect(fixture.flow.isComplete).toBe(false);
    fixture.flow.update({ ns: 0 });
    expect(fixture.flow.isComplete).toBe(true);
    expect(fixture.flow.isDrained()).toBe(false);
    position.set(join + FRAME);
    expect(fixture.flow.isDrained()).toBe(true);
  });

  it('continues while all subscribers are resting', () => {
    const fixture = new ImageFlowFixture();
    fixture.receive(0);
    expect(fixture.flow.update({ ns: 0 })).toBe(0);
    expect(fixture.rebuild.get()).toBe(1024);
    expect(fixture.scheduled.change).toBe(0);
  });

  it('continues in the next term with the next update', () => {
    const fixture = new ImageFlowFixture(TERM_LENGTH - FRAME);
    fixture.subscribe();
    fixture.receive(TERM_LENGTH - FRAME);
    fixture.receive(TERM_LENGTH);
    fixture.flow.update({ ns: 0 });
    expect(fixture.rebuild.get()).toBe(TERM_LENGTH);
    fixture.flow.update({ ns: 1 });
    expect(fixture.rebuild.get()).toBe(TERM_LENGTH + FRAME);
  });

  it('expects packets up to half a term ahead, however small the window is', () => {
    const { flow } = new ImageFlowFixture(0, new StaticWindowCongestionControl(4 * FRAME));
    expect(flow.maxWritablePosition()).toBe(TERM_LENGTH / 2);
  });

  it('reports a gap with its term id', () => {
    const fixture = new ImageFlowFixture(TERM_LENGTH);
    fixture.subscribe();
    fixture.receive(TERM_LENGTH + 3 * FRAME);
    fixture.flow.update({ ns: 0 });
    expect(fixture.gaps).toEqual([[TERM_ID + 1, 0, 3 * FRAME]]);
  });

  it('schedules a status message when the window changes, and when congestion control forces one', () => {
    let windowLength = WINDOW;
    let isForced = false;
    const rtts: number[] = [];
    const congestionControl = {
      name: 'test',
      initialWindowLength: WINDOW,
      maxWindowLength: WINDOW,
      get windowLength() {
        return windowLength;
      },
      onTrackRebuild: () => isForced,
      onRttMeasurement: (rttNs: number) => {
        rtts.push(rttNs);
      },
      shouldMeasureRtt: (nowNs: number): boolean => nowNs === 5,
    };
    const fixture = new ImageFlowFixture(0, congestionControl);
    fixture.subscribe();
    expect(fixture.flow.update({ ns: 0 })).toBe(0);
    windowLength = WINDOW / 2;
    expect(fixture.flow.update({ ns: 1 })).toBe(1);
    expect(fixture.scheduled).toEqual({ position: 0, windowLength: WINDOW / 2, change: 1 });
    expect(fixture.flow.windowLength).toBe(WINDOW / 2);
    expect(fixture.flow.update({ ns: 2 })).toBe(0);
    isForced = true;
    expect(fixture.flow.update({ ns: 3 })).toBe(1);
    fixture.state.onRtt(1234);
    fixture.flow.update({ ns: 4 });
    fixture.flow.update({ ns: 4 });
    expect(rtts).toEqual([1234]);
    expect(fixture.state.rttRequestCount).toBe(0);
    fixture.flow.update({ ns: 5 });
    expect(fixture.state.rttRequestCount).toBe(1);
  });

  it('starts a new subscriber at the slowest one, but not before the last status message', () => {
    const fixture = new ImageFlowFixture();
    const first = fixture.subscribe();
    for (let position = 0; position < WINDOW; position += FRAME) {
      fixture.receive(position);
    }
    first.set(WINDOW / 2);
    fixture.flow.update({ ns: 0 });
    expect(fixture.flow.joinPosition()).toBe(WINDOW / 2);
    first.set(-77); // an invalid position
    expect(fixture.flow.joinPosition()).toBe(WINDOW / 2);
    fixture.flow.removeSubscriber(first);
    expect(fixture.flow.joinPosition()).toBe(WINDOW);
  });

  it.each([1, 2, 3, 4])('zeroes every term before it is used again, but no unread data (seed %d)', (seed) => {
    const random = new SeededRandom(seedOf(seed));
    const fixture = new ImageFlowFixture();
    const subscribers = [fixture.subscribe(), fixture.subscribe()];
    const missing: number[] = [];
    let highest = 0;
    for (let i = 0; i < 2000; i++) {
      fixture.flow.update({ ns: i });
      const { position: announced, windowLength } = fixture.scheduled;
      const limit = announced + (windowLength || WINDOW);
      for (let n = random.nextInt(20); n > 0 && highest + FRAME <= limit; n--) {
        fixture.expectFrame(highest, 0);
        if (random.chance(0.1)) {
          missing.push(highest);
        } else {
          fixture.receive(highest);
        }
        highest += FRAME;
      }
      if (random.chance(0.5)) {
        const found = missing.shift();
        if (found !== undefined) {
          fixture.receive(found);
        }
      }
      const complete = fixture.rebuild.get();
      for (const subscriber of subscribers) {
        const position = subscriber.get();
        for (let at = position; at < complete; at += FRAME) {
          fixture.expectFrame(at, FRAME);
        }
        subscriber.set(position + random.nextInt((complete - position) / FRAME + 1) * FRAME);
      }
    }
    expect(highest).toBeGreaterThan(10 * TERM_LENGTH);
  });
});
