// SPDX-License-Identifier: Apache-2.0

import { FRAME, ipcFlowFixture } from '../testing/flow-fixtures.ts';
import { TERM_LENGTH } from '../testing/ipc-log.ts';
import { KEEP_PAGES_NS, LogMemoryManager } from './log-memory.ts';
import type { LogReservation } from './log-reservation.ts';

const PAGE = 4096;
const RING = 3 * TERM_LENGTH;
const SECOND = 1e9;

/** An IPC stream whose log records which pages hold memory. */
function stream({ isSparse = true, hasHoles = true, reservation = undefined as object | undefined } = {}) {
  const { log, flow, publisherLimit, subscribe } = ipcFlowFixture();
  const { terms, termLength, length } = log.mapped;
  const [subscriber, counter] = [subscribe(), log.newCounter()];
  const pages = new Set<number>();
  const errors: Error[] = [];
  const hooks: { onDiscard?: () => void; onDiscardAhead?: () => void; onWait?: () => void } = {};
  const discard = (start: number, end: number): boolean => {
    hooks.onDiscard?.();
    for (let at = start; hasHoles && at < end; at += PAGE) {
      pages.delete(at % RING);
      terms[Math.floor(at / termLength) % 3]?.setMemory(at % termLength, PAGE, 0);
    }
    return hasHoles;
  };
  const memories = new LogMemoryManager(PAGE);
  const discardAhead = (start: number, end: number) => {
    hooks.onDiscardAhead?.();
    return flow.discardAhead({ discard, path: '/log' }, start, end);
  };
  const hold = (isHeld: boolean) => flow.setPaused(isHeld);
  const onError = (error: Error) => void errors.push(error);
  memories.add(
    {
      log: { terms, termLength, length, discard },
      use: flow,
      isSparse,
      reservation: reservation as LogReservation | undefined,
      counter,
      discardAhead,
      pausePublishers: hold,
      onError,
    },
    0,
  );
  let nowNs = 0;
  const tick = (durationNs = SECOND): void => {
    nowNs += durationNs;
    memories.onTick();
    while (memories.isWorking) {
      if (memories.doWork({ ns: nowNs }) === 0 && memories.isWorking) {
        hooks.onWait?.();
        nowNs += SECOND / 1000;
      }
    }
  };
  const publish = (bytes: number, isRead = true): void => {
    for (let i = 0; i < bytes / FRAME; i++) {
      flow.update(true);
      const end = log.publish(FRAME - 32);
      // The first attempt in a term only rotates the log.
      const start = (end > 0 ? end : log.publish(FRAME - 32)) - FRAME;
      pages.add((start % RING) - (start % PAGE));
      subscriber.set(isRead ? start + FRAME : subscriber.get());
    }
    flow.update(true);
  };
  const held = () => ({ real: pages.size * PAGE, shown: counter.get() - (length - RING) });
  return { log, flow, terms, subscriber, publisherLimit, memories, errors, hooks, tick, publish, held };
}

describe('the memory of a log', () => {
  it('follows the backlog of a slow stream, and keeps what is unread', () => {
    const { terms, tick, publish, held } = stream();
    publish(4 * PAGE);
    publish(2 * PAGE, false);
    tick();
    expect(held()).toEqual({ real: 2 * PAGE, shown: 2 * PAGE });
    expect(terms[0]?.getInt32(4 * PAGE)).toBe(FRAME);
  });

  it('is kept between the bursts of a fast stream, and is then released, except for a margin', () => {
    const { tick, publish, held } = stream();
    for (let burst = 0; burst < 2; burst++) {
      publish(9 * 1024 * 1024);
      tick();
      tick(KEEP_PAGES_NS - SECOND);
      expect(held()).toEqual({ real: RING, shown: RING });
    }
    tick();
    expect(held()).toEqual({ real: TERM_LENGTH / 4, shown: TERM_LENGTH / 4 });
    publish(TERM_LENGTH / 2);
    tick();
    expect(held()).toEqual({ real: 0, shown: 0 });
  });

  it('is released right after a burst if the budget has little room', () => {
    const reservation = { mustReleasePages: false, mayKeepUnusedPages: false, reconcile: () => undefined };
    const { tick, publish, held } = stream({ reservation });
    publish(9 * 1024 * 1024);
    tick();
    expect(held().real).toBe(RING);
    tick();
    expect(held().real).toBe(TERM_LENGTH / 4);
  });

  it('is released ahead of the publishers only while they are paused', () => {
    const { tick, publish, hooks, publisherLimit } = stream();
    publish(RING);
    tick();
    tick(KEEP_PAGES_NS - SECOND);
    const limit = publisherLimit.get();
    const limits: number[] = [];
    hooks.onDiscard = () => limits.push(publisherLimit.get());
    tick();
    expect(limits).toEqual([RING, limit, limit]);
    expect(publisherLimit.get()).toBe(limit);
  });

  it('waits for a message that had passed the limit, and keeps it', () => {
    const { log, flow, terms, subscriber, tick, publish, hooks, errors, publisherLimit } = stream();
    publish(RING + FRAME);
    tick();
    tick(KEEP_PAGES_NS - SECOND);
    const limits: number[] = [];
    hooks.onWait = () => {
      limits.push(publisherLimit.get());
      if (limits.length === 3) {
        log.simulateCrashAfterClaim(TERM_LENGTH / 2);
        terms[0]?.putInt32(TERM_LENGTH / 2, 42);
        subscriber.set(RING + FRAME);
        flow.update(true);
      }
    };
    tick();
    expect(limits.slice(0, 3)).toEqual([RING + FRAME, RING + FRAME, RING + FRAME]);
    expect({ errors, word: terms[0]?.getInt32(TERM_LENGTH / 2) }).toEqual({ errors: [], word: 42 });
    expect(publisherLimit.get()).toBeGreaterThan(RING + FRAME);
  });

  it('stays if a publisher has written into it since the range was chosen', () => {
    const { log, terms, tick, publish, hooks, errors } = stream();
    publish(RING + FRAME);
    tick();
    tick(KEEP_PAGES_NS - SECOND);
    hooks.onDiscardAhead = jest.fn().mockImplementationOnce(() => {
      log.simulateCrashAfterClaim(TERM_LENGTH / 2);
      terms[0]?.putInt32(TERM_LENGTH / 2, 42);
    });
    tick();
    expect({ errors, word: terms[0]?.getInt32(TERM_LENGTH / 2) }).toEqual({ errors: [], word: 42 });
  });

  it('is released at a later tick if a publisher has moved since the range was chosen', () => {
    const { log, tick, publish, hooks, held } = stream();
    publish(RING + FRAME);
    tick();
    tick(KEEP_PAGES_NS - SECOND);
    hooks.onDiscardAhead = jest.fn().mockImplementationOnce(() => log.simulateCrashAfterClaim(FRAME));
    tick();
    tick();
    expect(held().real).toBe(TERM_LENGTH / 4 + PAGE);
  });

  it('reports a message that has got past the margin meanwhile', () => {
    const { log, tick, publish, hooks, errors } = stream();
    publish(RING + FRAME);
    tick();
    tick(KEEP_PAGES_NS - SECOND);
    hooks.onDiscard = () => log.simulateCrashAfterClaim(TERM_LENGTH / 2);
    tick();
    expect(errors).toMatchObject([{ code: 'LOG_BUFFER_CORRUPT' }]);
  });

  it.each([{ isSparse: false }, { hasHoles: false }])(
    'is kept entirely, and is cleaned by zeros, with %j',
    (options) => {
      const { terms, tick, publish, held } = stream(options);
      for (let i = 0; i < 3; i++) {
        publish(TERM_LENGTH);
        tick();
      }
      expect(held()).toEqual({ real: RING, shown: RING });
      expect(terms[0]?.bytes.every((byte) => byte === 0)).toBe(true);
    },
  );
});
