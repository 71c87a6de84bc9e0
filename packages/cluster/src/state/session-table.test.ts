// SPDX-License-Identifier: Apache-2.0

import type { SessionIdentity } from './session-owner.ts';
import { newSessionSecret, replacedSession, withReplacedSession } from './session-owner.ts';
import { SessionTable } from './session-table.ts';

const LIMITS = { maxConcurrentSessions: 2, sessionTimeoutMs: 1000 };
const session = (clusterSessionId: number, openedLogPosition: number) => ({
  clusterSessionId,
  correlationId: 100 + clusterSessionId,
  responseStreamId: 102,
  responseChannel: 'aeron:udp?endpoint=localhost:0',
  openedLogPosition,
});

describe('client sessions', () => {
  it('are closed after inactivity, and the close is requested until the entry is appended', () => {
    const sessions = new SessionTable(LIMITS);
    sessions.onOpened(session(1, 96), 0);
    sessions.onOpened(session(2, 192), 0);
    sessions.onActivity(2, 900);
    expect(sessions.closing(1000)).toEqual([]);
    expect(sessions.closing(1001).map(({ clusterSessionId }) => clusterSessionId)).toEqual([1]);
    expect(sessions.isOpen(1)).toBe(false);
    expect(sessions.closing(1002)).toMatchObject([{ clusterSessionId: 1, closeReason: 'TIMEOUT' }]);
    sessions.onClosed(1, 288);
    expect(sessions.closing(1003)).toEqual([]);
  });

  it('are restored when the entry that closed them was not committed, and are removed when the entry that opened them was not', () => {
    const sessions = new SessionTable(LIMITS);
    sessions.onOpened(session(1, 96), 0);
    sessions.close(1, 'CLIENT_ACTION');
    sessions.onClosed(1, 192);
    sessions.onOpened(session(2, 288), 0);
    expect(sessions.rollBack(96).map(({ clusterSessionId }) => clusterSessionId)).toEqual([2]);
    expect([...sessions]).toMatchObject([{ clusterSessionId: 1, closeReason: 'CLIENT_ACTION' }]);
  });

  it('are remembered for a while after they close', () => {
    const sessions = new SessionTable(LIMITS);
    sessions.onOpened(session(1, 96), 0);
    expect(sessions.findRecentlyClosed(1)).toBeUndefined();
    sessions.onClosed(1, 192);
    expect(sessions.findRecentlyClosed(1)).toMatchObject({ responseStreamId: 102 });
    sessions.rollBack(96);
    expect(sessions.findRecentlyClosed(1)).toBeUndefined();
    for (let id = 1; id <= 1001; id++) {
      sessions.onOpened(session(id, 200), 0);
      sessions.onClosed(id, 300);
    }
    expect(sessions.findRecentlyClosed(1)).toBeUndefined();
    expect(sessions.findRecentlyClosed(2)).toBeDefined();
  });

  it('leave space for a client that replaces its own session', () => {
    const sessions = new SessionTable(LIMITS);
    sessions.onOpened({ ...session(1, 96), correlationId: newSessionSecret({ randomInt32: () => 7 }) }, 0);
    expect(sessions.hasCapacity(0)).toBe(true);
    expect(sessions.hasCapacity(1)).toBe(false);
    expect(sessions.hasCapacity(1, 1)).toBe(true);
    expect(sessions.hasCapacity(1, 9)).toBe(false);
    const old = sessions.get(1) as SessionIdentity;
    expect(replacedSession(withReplacedSession('name=trader', old), sessions)).toBe(old);
    expect(replacedSession(withReplacedSession('', { ...old, correlationId: 999 }), sessions)).toBeUndefined();
    expect(replacedSession('name=trader', sessions)).toBeUndefined();
  });

  it('cannot be replaced by naming a correlation id that is easy to guess', () => {
    const sessions = new SessionTable(LIMITS);
    sessions.onOpened(session(1, 96), 0);
    expect(replacedSession(withReplacedSession('', session(1, 96)), sessions)).toBeUndefined();
  });

  it('are closed when the whole cluster was down', () => {
    const sessions = new SessionTable(LIMITS);
    sessions.onOpened(session(1, 96), 0);
    sessions.refresh(5000, false);
    expect(sessions.closing(5001)).toEqual([]);
    sessions.refresh(9000, true);
    expect(sessions.closing(9001)).toMatchObject([{ closeReason: 'TIMEOUT' }]);
  });

  it('have the same snapshot on the leader and on a follower', () => {
    const leader = new SessionTable(LIMITS);
    const follower = new SessionTable(LIMITS);
    leader.takeId(); // rejected
    for (const [id, position] of [
      [leader.takeId(), 96],
      [leader.takeId(), 192],
    ] as const) {
      leader.onOpened(session(id, position), 0);
      follower.onOpened(session(id, position), 7);
    }
    leader.takeId(); // still being authenticated
    leader.closing(5000); // inactive, as only the leader knows
    leader.close(3, 'SERVICE_ACTION');
    follower.close(2, 'SERVICE_ACTION');
    leader.onClosed(2, 288);
    follower.onClosed(2, 288);
    expect(leader.snapshot(288)).toEqual(follower.snapshot(288));
    expect(leader.snapshot(288)).toMatchObject({ nextSessionId: 4, sessions: [{ clusterSessionId: 3 }] });
    const restarted = new SessionTable(LIMITS);
    restarted.load(leader.snapshot(288), 0);
    expect(restarted.snapshot(288)).toEqual(leader.snapshot(288));
    expect(restarted.takeId()).toBe(4);
  });
});

it('keeps the sessions of a snapshot through an election, also in a log that starts afresh', () => {
  const sessions = new SessionTable({ maxConcurrentSessions: 1, sessionTimeoutMs: 1000 });
  const session = {
    clusterSessionId: 1,
    correlationId: 1,
    responseStreamId: 1,
    responseChannel: '',
    openedLogPosition: 640,
  };
  sessions.load({ nextSessionId: 2, sessions: [{ ...session, closeReason: undefined, lastActivityMs: -1 }] }, 0, 0);
  expect(sessions.rollBack(0)).toEqual([]);
});
