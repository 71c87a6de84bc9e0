// SPDX-License-Identifier: Apache-2.0
import { ipcFlowFixture, WINDOW, wholeLogReservation } from '../testing/flow-fixtures.ts';
import { DEFAULT_PUBLICATION_PARAMS, TERM_LENGTH } from '../testing/ipc-log.ts';

const TRIP = WINDOW / 8;

describe('IpcFlow', () => {
  it('does not allow publishing without subscribers', () => {
    const { flow, publisherLimit } = ipcFlowFixture();
    expect(flow.update()).toBe(0);
    expect(publisherLimit.get()).toBe(0);
  });

  it('allows one window ahead of the first subscriber', () => {
    const { flow, publisherLimit, subscribe } = ipcFlowFixture();
    subscribe();
    expect(flow.update()).toBe(1);
    expect(publisherLimit.get()).toBe(WINDOW);
    expect(flow.update()).toBe(0);
  });

  it('moves the limit with the slowest subscriber, in steps of an eighth of the window or more', () => {
    const { log, flow, publisherLimit, subscribe } = ipcFlowFixture();
    const slow = subscribe();
    const fast = subscribe();
    flow.update();
    log.publishToPosition(WINDOW);
    fast.set(WINDOW);
    slow.set(TRIP - 32);
    expect(flow.update()).toBe(0);
    expect(publisherLimit.get()).toBe(WINDOW);
    slow.set(TRIP);
    expect(flow.update()).toBe(1);
    expect(publisherLimit.get()).toBe(WINDOW + TRIP);
  });

  it('updates the position of the publisher', () => {
    const { log, flow, publisherPosition } = ipcFlowFixture();
    log.publishToPosition(4096);
    flow.update();
    expect(publisherPosition.get()).toBe(4096);
  });

  it('starts a new subscriber at the slowest of the others', () => {
    const { log, flow, subscribe } = ipcFlowFixture();
    const first = subscribe();
    const second = subscribe();
    flow.update();
    log.publishToPosition(8192);
    first.set(8192);
    second.set(4096);
    flow.update();
    expect(flow.joinPosition()).toBe(4096);
    flow.removeSubscriber(second);
    expect(flow.joinPosition()).toBe(8192);
  });

  it('starts a subscriber after what the others have read since the last update', () => {
    const { log, flow, subscribe } = ipcFlowFixture();
    const only = subscribe();
    flow.update();
    log.publishToPosition(8192);
    only.set(4096);
    expect(flow.joinPosition()).toBe(4096);
    only.set(8192);
    flow.removeSubscriber(only);
    expect(flow.joinPosition()).toBe(8192);
  });

  it('reduces the limit to the consumed position after the last subscriber, and zeroes the log up to there', () => {
    const { log, flow, publisherLimit, subscribe } = ipcFlowFixture();
    const only = subscribe();
    flow.update();
    log.publishToPosition(8192);
    only.set(4096);
    flow.update();
    flow.removeSubscriber(only);
    expect(flow.update()).toBe(1);
    expect(publisherLimit.get()).toBe(4096);
    expect(flow.joinPosition()).toBe(4096);
    expect(log.isZero(0, 4096)).toBe(true);
    expect(log.isZero(4096, 4096)).toBe(false);
    expect(flow.update()).toBe(0);
    subscribe();
    expect(flow.update()).toBe(1);
    expect(publisherLimit.get()).toBe(4096 + WINDOW);
  });

  it('zeroes exactly what all subscribers have consumed', () => {
    const { log, flow, subscribe } = ipcFlowFixture();
    const only = subscribe();
    flow.update();
    log.publishToPosition(WINDOW);
    only.set(TRIP);
    flow.update();
    expect(log.isZero(0, TRIP)).toBe(true);
    expect(log.frameLengthAt(TRIP)).toBe(1024);
  });

  it('zeroes every term before it is used again', () => {
    const { log, flow, publisherLimit, subscribe } = ipcFlowFixture();
    const only = subscribe();
    flow.update();
    let published = 0;
    let consumed = 0;
    while (published < 7 * TERM_LENGTH) {
      while (published < publisherLimit.get()) {
        const result = log.publish(1024 - 32, 0xab);
        published = result > 0 ? result : published;
      }
      for (; consumed < published; consumed += 1024) {
        expect(log.frameLengthAt(consumed)).toBe(1024);
        only.set(consumed + 1024);
        flow.update();
      }
    }
    // The rest of the window was written before, two terms ago, and must be zeroed.
    for (let position = published; position < publisherLimit.get(); position += 1024) {
      expect(log.isZero(position, 1024)).toBe(true);
    }
  });

  it.each([
    [TERM_LENGTH, true],
    [TERM_LENGTH + 1024, false],
  ])('if the zeroing stays %i bytes behind the subscriber, the window moves: %s', (behindLength, hasWindow) => {
    const { log, flow, publisherLimit, subscribe } = ipcFlowFixture();
    const only = subscribe();
    // One update zeroes at most a term, as it zeroes only a step of a long term.
    const position = TERM_LENGTH + behindLength;
    log.publishToPosition(position);
    only.set(position);
    flow.update();
    expect(publisherLimit.get()).toBe(hasWindow ? position + WINDOW : 0);
  });

  it('needs the log from the slowest subscriber on', () => {
    const { log, flow, subscribe } = ipcFlowFixture();
    log.publishToPosition(8192);
    subscribe().set(4096);
    subscribe().set(8192);
    flow.update();
    expect(flow.neededPosition()).toBe(4096);
  });

  it('expects publishers to overshoot the limit up to the end of its term', () => {
    const { flow, subscribe } = ipcFlowFixture();
    subscribe();
    flow.update();
    expect(flow.maxWritablePosition()).toBe(TERM_LENGTH);
  });

  it('back pressures the publishers while pages ahead of them are released', () => {
    const { flow, publisherLimit, subscribe } = ipcFlowFixture();
    subscribe();
    flow.update();
    const limits: number[] = [];
    const discard = (): boolean => {
      limits.push(publisherLimit.get());
      return true;
    };
    flow.discardAhead({ discard, path: '/log' }, 4096, 8192);
    expect([...limits, publisherLimit.get()]).toEqual([0, WINDOW]);
  });

  it('expects publishers that have overshot the limit to write up to the end of their own term', () => {
    const { log, flow } = ipcFlowFixture();
    log.publishToPosition(TERM_LENGTH + 1024);
    flow.update();
    expect(flow.maxWritablePosition()).toBe(2 * TERM_LENGTH);
  });

  it('releases no pages ahead of a publisher that has moved meanwhile', () => {
    const { log, flow } = ipcFlowFixture();
    let discardCount = 0;
    const discardAhead = () => flow.discardAhead({ discard: () => ++discardCount > 0, path: '/log' }, 4096, 8192);
    log.publishToPosition(4096);
    expect([discardAhead(), discardCount]).toEqual([false, 0]);
    expect([discardAhead(), discardCount]).toEqual([true, 1]);
  });

  it('reports a message that was written into pages while they were released', () => {
    const { log, flow } = ipcFlowFixture();
    const discard = (): boolean => {
      log.publishToPosition(5120);
      return true;
    };
    expect(() => flow.discardAhead({ discard, path: '/log' }, 4096, 8192)).toThrow(
      'while its log buffer pages were being released',
    );
  });

  it('lets the publisher continue after complete messages while all subscribers are resting', () => {
    const { log, flow, publisherLimit } = ipcFlowFixture();
    log.publishToPosition(8192);
    log.claimAndDie(100);
    flow.update(true);
    expect([flow.joinPosition(), publisherLimit.get()]).toEqual([8192, 8192 + WINDOW]);
  });

  it('keeps the limit one frame below the end of the reservation, and follows that end immediately in both directions', () => {
    const reservation = Object.assign(wholeLogReservation(), { extend: () => undefined });
    const { log, flow, publisherLimit, subscribe } = ipcFlowFixture(undefined, reservation);
    const only = subscribe();
    flow.update();
    log.publishToPosition(1024);
    only.set(1024);
    const limits = [WINDOW + 32, 8192, 8192 + 32, WINDOW + 992, WINDOW + 1024].map((limit) => {
      reservation.end = limit + DEFAULT_PUBLICATION_PARAMS.mtuLength;
      flow.update();
      return publisherLimit.get() - limit;
    });
    expect(limits).toEqual([0, 0, 0, 0, 0]);
    reservation.end = 8192 + DEFAULT_PUBLICATION_PARAMS.mtuLength;
    flow.update();
    expect(flow.update()).toBe(0);
  });

  it('opens no window for paused publishers until they are released', () => {
    const { flow, publisherLimit, subscribe } = ipcFlowFixture();
    subscribe();
    flow.setPaused(true);
    flow.update();
    expect(publisherLimit.get()).toBe(0);
    flow.setPaused(false);
    expect(publisherLimit.get()).toBe(WINDOW);
  });

  it('starts at a given position', () => {
    const start = { initialTermId: -2, termId: 3, termOffset: 4096 };
    const { flow, publisherPosition, publisherLimit, subscribe } = ipcFlowFixture(start);
    const position = 5 * TERM_LENGTH + 4096;
    expect([publisherPosition.get(), publisherLimit.get(), flow.consumerPosition]).toEqual([
      position,
      position,
      position,
    ]);
    expect(subscribe().get()).toBe(position);
    flow.update();
    expect(publisherLimit.get()).toBe(position + WINDOW);
  });

  it.each([-1, 33, 4096 + 8, 2 ** 40, 2 ** 62, -(2 ** 40)])(
    'survives a subscriber that writes the position %d',
    (wrong) => {
      const { log, flow, publisherLimit, subscribe } = ipcFlowFixture();
      const honest = subscribe();
      const liar = subscribe();
      flow.update();
      log.publishToPosition(8192);
      liar.set(wrong);
      honest.set(4096);
      for (let i = 0; i < 5; i++) {
        flow.update();
      }
      expect(publisherLimit.get()).toBeLessThanOrEqual(4096 + WINDOW);
      expect(flow.consumerPosition).toBeLessThanOrEqual(8192);
      expect(log.isZero(4096, 4096)).toBe(false);
    },
  );

  it('allows at most one window if the only subscriber writes a wrong position', () => {
    const { log, flow, publisherLimit, subscribe } = ipcFlowFixture();
    const liar = subscribe();
    flow.update();
    log.publishToPosition(8192);
    liar.set(2 ** 40);
    flow.update();
    expect(publisherLimit.get()).toBe(8192 + WINDOW);
    expect(flow.consumerPosition).toBe(8192);
  });

  it('detects when everything is consumed', () => {
    const { log, flow, subscribe } = ipcFlowFixture();
    const [a, b] = [subscribe(), subscribe()];
    log.publishToPosition(4096);
    a.set(4096);
    expect(flow.haveSubscribersReached(4096)).toBe(false);
    b.set(4096);
    expect(flow.haveSubscribersReached(4096)).toBe(true);
  });
});
