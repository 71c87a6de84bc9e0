// SPDX-License-Identifier: Apache-2.0
import type { ReadMessage } from './messages.ts';
import { type Read, ReadBarrier, ReadRules } from './read-barrier.ts';
import type { Role } from './states.ts';

it('needs a quorum for a heartbeat that was sent after the read arrived', () => {
  const barrier = new ReadBarrier([1, 2, 3, 4]);
  const earlier = barrier.beginRound();
  const read = barrier.nextRound;
  for (const memberId of [1, 2, 3, 4]) {
    barrier.onAcknowledged(memberId, earlier);
  }
  expect(barrier.isConfirmed(read)).toBe(false);
  barrier.beginRound();
  const later = barrier.beginRound();
  barrier.onAcknowledged(1, read);
  barrier.onAcknowledged(1, later);
  expect(barrier.isConfirmed(read)).toBe(false);
  barrier.onAcknowledged(2, read);
  expect([barrier.isConfirmed(read), barrier.isConfirmed(later)]).toEqual([true, false]);
});

it('ignores unknown peers, and rounds that were not sent', () => {
  const barrier = new ReadBarrier([1, 2]);
  barrier.onAcknowledged(1, 1);
  barrier.onAcknowledged(7, barrier.beginRound());
  expect(barrier.isConfirmed(1)).toBe(false);
});

it('keeps a confirmation when an older acknowledgement arrives late', () => {
  const barrier = new ReadBarrier([1, 2]);
  const [earlier, later] = [barrier.beginRound(), barrier.beginRound()];
  barrier.onAcknowledged(1, later);
  barrier.onAcknowledged(1, earlier);
  expect(barrier.isConfirmed(later)).toBe(true);
});

it('confirms immediately for a single member', () => {
  const barrier = new ReadBarrier([]);
  expect(barrier.isConfirmed(barrier.beginRound())).toBe(true);
});

describe('the rules for reads', () => {
  /** Member 0 of three, in term 5. */
  function member(role: Role) {
    const view = { role, leaderMemberId: role === 'LEADER' ? 0 : 1, leadershipTermId: 5, commitPosition: 100 };
    const sent: ReadMessage[] = [];
    const settings = { memberId: 0, electionStatusIntervalMs: 100 };
    const rules = new ReadRules(settings, Object.assign(view, { voters: { otherIds: [1, 2] } }), (_, message) =>
      sent.push(message),
    );
    return {
      view,
      sent,
      rules,
      add: (logPosition: number, length = 1) => rules.add({ logPosition, payload: new Uint8Array(length) }),
      ack: (round: number, leadershipTermId = 5) =>
        rules.onMessage({ type: 'ReadHeartbeatAck', leadershipTermId, round, memberId: 1 }),
      /** @returns the positions of the released reads. */
      poll(nowMs = 0): number[] {
        const released: Read[] = [];
        rules.poll(
          nowMs,
          (read) => released.push(read) > 0,
          () => false,
        );
        return released.map(({ logPosition }) => logPosition);
      },
    };
  }

  it('release a read after its quorum, and after the commit of all that came before it', () => {
    const { view, add, ack, poll } = member('LEADER');
    add(100);
    add(200);
    expect(poll()).toEqual([]);
    add(200);
    ack(1);
    expect(poll()).toEqual([100]);
    view.commitPosition = 200;
    expect(poll()).toEqual([200]);
    ack(2);
    expect(poll()).toEqual([200]);
  });

  it('repeat a lost heartbeat after the interval', () => {
    const { sent, add, poll } = member('LEADER');
    add(100);
    const counts = [0, 99, 100].map((nowMs) => poll(nowMs).length + sent.splice(0).length);
    expect(counts).toEqual([2, 0, 2]);
  });

  it.each([{ role: 'FOLLOWER' as const }, { leadershipTermId: 6 }])('drop confirmed reads after %j', (change) => {
    const { view, rules, add, ack, poll } = member('LEADER');
    add(100);
    poll();
    ack(1);
    Object.assign(view, change);
    expect([poll(), rules.isIdle]).toEqual([[], true]);
  });

  it('count no acknowledgement of another term of the same leader', () => {
    const { view, add, ack, poll } = member('LEADER');
    add(50);
    poll();
    view.leadershipTermId = 7;
    add(100);
    poll();
    ack(1);
    ack(1, 8);
    expect(poll()).toEqual([]);
    ack(1, 7);
    expect(poll()).toEqual([100]);
  });

  it.each<[Role, number, number, number]>([
    ['FOLLOWER', 1, 5, 1],
    ['FOLLOWER', 2, 5, 0],
    ['FOLLOWER', 1, 4, 0],
    ['FOLLOWER', 1, 6, 0],
    ['CANDIDATE', 1, 5, 0],
  ])(
    'let a %s of member 1 respond to member %i in term %i with %i messages',
    (role, memberId, leadershipTermId, count) => {
      const { rules, sent } = member(role);
      rules.onMessage({ type: 'ReadHeartbeat', leadershipTermId, round: 3, memberId });
      expect(sent).toEqual(Array(count).fill({ type: 'ReadHeartbeatAck', leadershipTermId, round: 3, memberId: 0 }));
    },
  );

  it('bound the bytes that wait', () => {
    const { rules, add, ack, poll } = member('LEADER');
    add(100, 1024 * 1024);
    poll();
    expect(rules.hasCapacity).toBe(false);
    ack(1);
    expect([poll(), rules.hasCapacity]).toEqual([[100], true]);
  });
});
