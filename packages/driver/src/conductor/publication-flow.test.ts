// SPDX-License-Identifier: Apache-2.0

import { SeededRandom } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../tests/support/seed.ts';
import { FRAME, publicationFlowFixture, WINDOW } from '../testing/flow-fixtures.ts';
import { type IpcLog, TERM_LENGTH } from '../testing/ipc-log.ts';

/** Called too often for `expect`. */
function expectFrame(log: IpcLog, position: number, length: number): void {
  const found = log.frameLengthAt(position);
  if (found !== length) {
    throw new Error(`unexpected frame: position=${position} length=${found} expected=${length}`);
  }
}

describe('PublicationFlow', () => {
  it('starts at the position of the log', () => {
    const { flow, publisherPosition, publisherLimit, senderPosition } = publicationFlowFixture({
      initialTermId: 5,
      termId: 6,
      termOffset: 96,
    });
    const start = TERM_LENGTH + 96;
    senderPosition.set(start);
    expect([publisherPosition.get(), publisherLimit.get(), flow.joinPosition()]).toEqual([start, start, start]);
    expect(flow.update(true)).toBe(1);
    expect(publisherLimit.get()).toBe(start + WINDOW);
  });

  it('does not zero the last term behind the slowest consumer', () => {
    const { log, flow, senderPosition, publisherLimit } = publicationFlowFixture();
    let sent = 0;
    while (sent < TERM_LENGTH + 4 * FRAME) {
      flow.update(true);
      log.publishToPosition(sent + FRAME);
      sent += FRAME;
      senderPosition.set(sent);
    }
    flow.update(true);
    expect(publisherLimit.get()).toBe(sent + WINDOW);
    expect(log.isZero(0, 4 * FRAME)).toBe(true);
    expect(log.frameLengthAt(4 * FRAME)).toBe(FRAME);
  });

  it('needs what may be resent, and what a spy has not read', () => {
    const { log, flow, senderPosition, state } = publicationFlowFixture();
    log.publishToPosition(8 * FRAME);
    senderPosition.set(8 * FRAME);
    state.putResendStart({ value: 4 * FRAME });
    flow.update(true);
    expect(flow.neededPosition()).toBe(4 * FRAME);
    const spy = log.newCounter();
    spy.set(FRAME);
    flow.addSubscriber(spy);
    expect(flow.neededPosition()).toBe(FRAME);
  });

  it('does not move the limit until the zeroing has caught up', () => {
    const { log, flow, senderPosition, publisherLimit } = publicationFlowFixture();
    const sent = 3 * TERM_LENGTH - FRAME;
    log.publishToPosition(sent);
    senderPosition.set(sent);
    flow.update(true);
    expect(publisherLimit.get()).toBe(0);
    flow.update(true);
    expect(publisherLimit.get()).toBe(sent + WINDOW);
  });

  it('does not move the limit while the zeroing is more than two terms behind it', () => {
    const { flow, senderPosition, publisherLimit } = publicationFlowFixture();
    flow.onDiscarded(0, FRAME);
    senderPosition.set(TERM_LENGTH + 2 * FRAME);
    flow.update(false);
    // Zeroing stops at the end of a term, so only a short step can leave it inside one that is this far behind.
    Object.assign(flow, { cleanBehind: () => undefined });
    senderPosition.set(3 * TERM_LENGTH);
    flow.update(true);
    expect(publisherLimit.get()).toBe(0);
  });

  it('zeroes a long term in steps, also when nothing else moves, and asks to be polled until a step is left', () => {
    const [termLength, stepLength] = [16 * 1024 ** 2, 4 * 1024 ** 2];
    const { log, flow, senderPosition } = publicationFlowFixture(
      { initialTermId: 0, termId: 3, termOffset: 0 },
      termLength,
    );
    const [term] = log.mapped.terms;
    const ends = [1, 2, 3, 4].map((count) => count * stepLength - 4);
    for (const end of ends) {
      term?.putInt32(end, 1);
    }
    senderPosition.set(4 * termLength + 3 * stepLength);
    const step = () => [flow.update(true), flow.needsPolling, ends.filter((end) => term?.getInt32(end) === 0).length];
    expect([step(), step(), step(), step()]).toEqual([
      [1, true, 1],
      [1, true, 2],
      [1, false, 3],
      [0, false, 3],
    ]);
  });

  it('counts as moving if the publisher or the sender has moved, or if it has a spy', () => {
    const { log, flow, senderPosition } = publicationFlowFixture();
    const changes = [
      () => undefined,
      () => log.publishToPosition(FRAME),
      () => senderPosition.set(FRAME),
      () => undefined,
      () => flow.addSubscriber(log.newCounter()),
    ];
    const moves = changes.map((change) => {
      change();
      flow.update(true);
      return flow.hasMoved;
    });
    expect(moves).toEqual([false, true, true, false, true]);
  });

  it('ignores a spy after its removal', () => {
    const { log, flow, senderPosition, publisherLimit, state } = publicationFlowFixture();
    const [slow, fast] = [log.newCounter(), log.newCounter()];
    flow.addSubscriber(slow);
    flow.addSubscriber(fast);
    log.publishToPosition(8 * FRAME);
    senderPosition.set(8 * FRAME);
    fast.set(6 * FRAME);
    slow.set(2 * FRAME);
    flow.update(true);
    expect(publisherLimit.get()).toBe(2 * FRAME + WINDOW);
    expect(state.maxSpyPosition).toBe(8 * FRAME);
    expect(flow.haveSubscribersReached(2 * FRAME)).toBe(true);
    expect(flow.haveSubscribersReached(3 * FRAME)).toBe(false);
    flow.removeSubscriber(slow);
    flow.removeSubscriber(slow); // ignored
    expect(state.hasSpies).toBe(true);
    flow.update(true);
    expect(publisherLimit.get()).toBe(6 * FRAME + WINDOW);
    flow.removeSubscriber(fast);
    expect(state.hasSpies).toBe(false);
  });

  it('gives the sender the last position of a spy that leaves beside a slower one', () => {
    const { log, flow, state } = publicationFlowFixture();
    const [slow, fast] = [log.newCounter(), log.newCounter()];
    flow.addSubscriber(slow);
    flow.addSubscriber(fast);
    log.publishToPosition(8 * FRAME);
    fast.set(6 * FRAME);
    flow.removeSubscriber(fast);
    flow.update(true);
    expect(state.maxSpyPosition).toBe(6 * FRAME);
  });

  it.each([
    [true, 6 * FRAME],
    [false, 0],
  ])('starts a spy at a present one only if the sender will follow that: ssc=%s', (ssc, expected) => {
    const { log, flow } = publicationFlowFixture(undefined, TERM_LENGTH, ssc);
    const spy = log.newCounter();
    flow.addSubscriber(spy);
    log.publishToPosition(8 * FRAME);
    spy.set(6 * FRAME);
    expect(flow.joinPosition()).toBe(expected);
  });

  it('reduces the limit only if it is ahead of the sender', () => {
    const { flow, senderPosition, publisherLimit } = publicationFlowFixture();
    expect(flow.update(false)).toBe(0);
    flow.update(true);
    senderPosition.set(4 * FRAME);
    expect(flow.update(false)).toBe(1);
    expect(publisherLimit.get()).toBe(4 * FRAME);
    expect(flow.update(false)).toBe(0);
  });

  it.each([1, 2, 3, 4])('never lets the publisher write to memory that is not zeroed (seed %d)', (seed) => {
    const random = new SeededRandom(seedOf(seed));
    const { log, flow, senderPosition, publisherLimit } = publicationFlowFixture();
    const spies = [log.newCounter(), log.newCounter()];
    for (const spy of spies) {
      flow.addSubscriber(spy);
    }
    let published = 0;
    let sent = 0;
    let isConnected = true;
    for (let i = 0; i < 1500; i++) {
      flow.update(isConnected);
      const limit = publisherLimit.get();
      for (let position = published; position < limit; position += FRAME) {
        expectFrame(log, position, 0);
      }
      const target = Math.min(limit, published + random.nextInt(40) * FRAME);
      if (target > published) {
        log.publishToPosition(target);
        published = target;
      }
      if (random.chance(0.7)) {
        sent += random.nextInt((published - sent) / FRAME + 1) * FRAME;
        senderPosition.set(sent);
      }
      for (const spy of spies) {
        const behind = (published - spy.get()) / FRAME;
        spy.set(spy.get() + (random.chance(0.8) ? random.nextInt(behind + 1) * FRAME : 0));
      }
      const kept = Math.max(0, sent - TERM_LENGTH);
      expectFrame(log, kept, published > 0 ? FRAME : 0);
      isConnected = random.chance(0.95);
    }
    expect(published).toBeGreaterThan(10 * TERM_LENGTH);
  });
});
