// SPDX-License-Identifier: Apache-2.0
/** The rules for planned leadership transfers and for members with new disks. */
import { ScriptedCluster } from './scripted-cluster.ts';

/** As in production: a leadership transfer must not depend on short timeouts. */
const DEFAULTS = {
  electionTimeoutMs: 1000,
  electionStatusIntervalMs: 100,
  leaderHeartbeatTimeoutMs: 10_000,
  leaderHeartbeatIntervalMs: 200,
  logCopyTimeoutMs: 10_000,
};

function started(...args: ConstructorParameters<typeof ScriptedCluster>): ScriptedCluster {
  const cluster = new ScriptedCluster(...args);
  cluster.elect(0, ...cluster.memberIds.slice(1));
  cluster.untilCaughtUp();
  cluster.preferredLeaderId = undefined;
  return cluster;
}

/** @returns for how long no member accepted requests. */
function transferLeadership(cluster: ScriptedCluster, from: number, to: number): number {
  const startMs = cluster.nowMs;
  const entry = cluster.write(from);
  cluster.member(from).transferLeadership(to);
  cluster.until('a leader', () => cluster.leaders.length > 0);
  expect([cluster.leaders[0]?.memberId, cluster.isApplied(entry)]).toEqual([to, true]);
  return cluster.nowMs - startMs;
}

describe('a leadership transfer', () => {
  it('takes less than 500 ms under load, 1000 times', () => {
    const cluster = started(3, { settings: DEFAULTS });
    cluster.network.delayMaxMs = 15;
    let longestMs = 0;
    for (let round = 0; round < 1000; round++) {
      const leaderId = round % 3;
      for (let step = 0; step < 5; step++) {
        cluster.write(leaderId);
        cluster.step();
      }
      longestMs = Math.max(longestMs, transferLeadership(cluster, leaderId, (leaderId + 1) % 3));
      cluster.untilCaughtUp();
    }
    expect(longestMs).toBeLessThan(500);
  });

  it('does not wait for a member that is down', () => {
    const cluster = started(3, { settings: DEFAULTS });
    cluster.kill(1);
    expect(transferLeadership(cluster, 0, 2)).toBeLessThan(500);
  });

  it('is abandoned if the transferee does not catch up', () => {
    const cluster = started(3, { settings: DEFAULTS });
    const termId = cluster.member(0).rules.leadershipTermId;
    cluster.kill(1);
    cluster.write(0);
    cluster.member(0).transferLeadership(1);
    expect(cluster.leaders).toHaveLength(0);
    expect(cluster.elect(0, 2)).toBe(termId);
  });

  it('ends in a normal election if the transferee dies', () => {
    const cluster = started(3);
    cluster.member(0).transferLeadership(1);
    cluster.until('the end of the term', () => cluster.member(0).rules.role !== 'LEADER');
    cluster.kill(1);
    expect(cluster.elect(2, 0)).toBeGreaterThan(0);
  });
});

it.each([3, 5])('%d members on a slow network replace each dead leader with one ballot', (memberCount) => {
  const cluster = started(memberCount, { settings: { ...DEFAULTS, minLeaderTimeoutMs: 1500 } });
  cluster.network.delayMaxMs = 80;
  for (let termId = 1; termId <= 30; termId++) {
    cluster.kill(cluster.leaders[0]?.memberId ?? -1);
    cluster.runUntil(() => cluster.leaders.length > 0, 3000, 'a leader');
    expect(cluster.leaders[0]?.rules.leadershipTermId).toBe(termId);
    cluster.reunite();
  }
});

it('keeps a leader that commits nothing because its followers are replaying their logs', () => {
  const cluster = started(3);
  for (const memberId of [1, 2]) {
    cluster.kill(memberId);
    cluster.start(memberId);
    cluster.member(memberId).service.speed = 0;
  }
  const entry = cluster.write(0);
  cluster.run(3000);
  expect(cluster.isApplied(entry)).toBe(false);
  expect(cluster.member(0).rules).toMatchObject({ isAppending: true, leadershipTermId: 0 });
});

describe('a member with a new disk', () => {
  /** Only members 0 and 1 have the entry. */
  function commitWithout2(cluster: ScriptedCluster) {
    cluster.partition([0, 1]);
    const entry = cluster.write(0);
    cluster.until('the commit', () => cluster.isApplied(entry));
    return entry;
  }

  it.each([false, true])(
    'does not elect a member that is missing entries that it once acknowledged: restarts=%s',
    (restarts) => {
      const cluster = started(3);
      const entry = commitWithout2(cluster);
      cluster.replaceDisk(1);
      cluster.partition([0, 1], [1, 2]);
      cluster.until('its start', () => cluster.processOf(1) !== undefined);
      cluster.kill(0);
      if (restarts) {
        cluster.kill(1);
        cluster.start(1);
      }
      cluster.run(5000);
      expect(cluster.leaders).toHaveLength(0);
      cluster.reunite();
      expect(cluster.has(2, entry)).toBe(true);
    },
  );

  it('does not follow a leader that it has voted out', () => {
    const cluster = started(3);
    cluster.member(0).stalledUntilMs = Number.POSITIVE_INFINITY;
    cluster.partition([1, 2]);
    cluster.elect(2, 1);
    cluster.replaceDisk(1);
    cluster.partition([0, 1], [1, 2]);
    cluster.until('its start', () => cluster.processOf(1) !== undefined);
    cluster.partition([0, 1]);
    cluster.member(0).stalledUntilMs = 0;
    const entry = cluster.write(0);
    cluster.run(5000);
    expect(cluster.isApplied(entry)).toBe(false);
  });

  it('rejoins five members while one of them is down', () => {
    const cluster = started(5);
    cluster.kill(4);
    cluster.replaceDisk(1);
    expect(cluster.elect(0, 1, 2, 3)).toBe(0);
  });
});

it('in a failover, the lowest id wins among equal logs, without a second ballot', () => {
  const cluster = started(3, { settings: { ...DEFAULTS, minLeaderTimeoutMs: 1000 } });
  const { leadershipTermId } = cluster.member(0).rules;
  cluster.run(500);
  cluster.kill(0); // the others draw the same random delay, which alone would split the vote
  cluster.until('a leader', () => cluster.leaders.length > 0);
  expect([cluster.leaders[0]?.memberId, cluster.leaders[0]?.rules.leadershipTermId]).toEqual([1, leadershipTermId + 1]);
});
