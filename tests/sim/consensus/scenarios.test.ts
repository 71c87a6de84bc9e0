// SPDX-License-Identifier: Apache-2.0
/**
 * The hard cases of replicated logs, step by step. The checks of the cluster run all the time; here is what they can't
 * know.
 */
import { SETTINGS } from './consensus-fixture.ts';
import { ScriptedCluster } from './scripted-cluster.ts';

/** Longer than a leader may be unreachable, several times. */
const LONG_MS = 3000;

describe("Raft's figure 8: an entry of an old term is on a majority, and yet not committed", () => {
  it('is not applied, so the leader of a later term may replace it', () => {
    const cluster = new ScriptedCluster(5);
    cluster.elect(0, 1, 2, 3, 4);
    cluster.untilCaughtUp();

    // Term 0: the leader writes an entry that only member 1 gets.
    cluster.partition([0, 1], [2, 3, 4]);
    const old = cluster.write(0);
    cluster.until('the old entry at member 1', () => cluster.has(0, old) && cluster.has(1, old));
    cluster.kill(0);

    // Member 4 is elected, and dies when it alone has stored its term.
    cluster.preferredLeaderId = 4;
    cluster.until('the election of member 4', () => cluster.member(4).rules.role === 'LEADER');
    cluster.kill(4);

    // Member 1 is elected next. Members 2 and 3 copy the old entry and report it, but receive nothing more: they don't
    // store the term.
    cluster.partition([1, 2, 3]);
    cluster.preferredLeaderId = 1;
    cluster.until('a copy of the old entry at members 2 and 3', () => cluster.has(2, old) && cluster.has(3, old));
    cluster.network.cut(1, 2);
    cluster.network.cut(1, 3);
    cluster.run(400);
    expect(cluster.member(1).rules.role).toBe('LEADER');
    expect(cluster.isApplied(old)).toBe(false);
    cluster.kill(1);

    // Member 4 comes back. Its log is shorter, but of a later term: it wins, and the old entry is gone from a majority.
    cluster.network.heal();
    cluster.start(4);
    cluster.elect(4, 2, 3);
    expect([2, 3, 4].some((memberId) => cluster.has(memberId, old))).toBe(false);
    cluster.reunite();
    expect(cluster.isApplied(old)).toBe(false);
  });

  it('is committed as soon as a majority has stored the new term, and then survives its leader', () => {
    const cluster = new ScriptedCluster(5);
    cluster.elect(0, 1, 2, 3, 4);
    cluster.partition([0, 1], [2], [3], [4]);
    const old = cluster.write(0);
    cluster.until('the old entry at member 1', () => cluster.has(0, old) && cluster.has(1, old));
    expect(cluster.isApplied(old)).toBe(false);
    cluster.kill(0);

    // Member 1 leads the next term. Members 2 and 3 copy the old entry, but at first that means nothing.
    cluster.partition([1, 2, 3], [4]);
    cluster.preferredLeaderId = 1;
    cluster.until('a copy of the old entry at members 2 and 3', () => cluster.has(2, old) && cluster.has(3, old));
    expect(cluster.isApplied(old)).toBe(false);
    cluster.until('the old entry in use', () => cluster.isApplied(old));

    // Any next leader has it.
    cluster.kill(1);
    cluster.reunite();
    expect(cluster.isApplied(old)).toBe(true);
  });
});

it('does not count the longer log of a returning leader as a copy of the new one', () => {
  const cluster = new ScriptedCluster(3);
  cluster.elect(2, 0, 1);
  cluster.partition([0, 1], [2]);
  const lost = [1, 2, 3, 4, 5].map(() => cluster.write(2));
  cluster.until('entries that only member 2 has', () => lost.every((entry) => cluster.has(2, entry)));
  cluster.kill(2);

  cluster.elect(1, 0);
  cluster.partition([0], [1, 2]);
  const entry = cluster.write(1);
  cluster.until('an entry that only member 1 has', () => cluster.has(1, entry));

  // Member 2 reports how long its log is. It must discard its own entries before its position means anything.
  cluster.start(2);
  cluster.until('a response of member 2', () => cluster.isApplied(entry));
  expect(cluster.has(2, entry)).toBe(true);
  expect(lost.some((each) => cluster.has(2, each))).toBe(false);

  cluster.kill(1);
  cluster.network.heal();
  cluster.elect(2, 0);
  expect(cluster.has(0, entry)).toBe(true);
  cluster.reunite();
});

it('does not support an earlier leader after a vote for a later one', () => {
  const cluster = new ScriptedCluster(3);
  const leadershipTermId = cluster.elect(0, 1, 2);
  cluster.untilCaughtUp();

  // The clock of the leader is slow, so it believes in its followers for longer than they believe in it.
  cluster.clockRates[0] = 0.1;
  cluster.partition([0], [1, 2]);
  cluster.preferredLeaderId = 2;
  cluster.until('the election of member 2', () => cluster.member(2).rules.role === 'LEADER');
  expect(cluster.member(1).rules.electionState).toBe('FOLLOWER_BALLOT');

  // Before member 1 learns of the new leader it receives from the old one. With its help that one could commit what the
  // new one doesn't have.
  cluster.partition([0, 1], [2]);
  const entry = cluster.write(0);
  for (let count = 0; count < 100; count++) {
    cluster.run(10);
    const { electionState, leadershipTermId: termId } = cluster.member(1).rules;
    expect(electionState === 'CLOSED' && termId === leadershipTermId).toBe(false);
  }
  expect(cluster.isApplied(entry) && cluster.leaders.length > 1).toBe(false);
  cluster.reunite();
});

describe('partial partitions', () => {
  it('do not disturb a leader that a majority can reach', () => {
    const cluster = new ScriptedCluster(3);
    const leadershipTermId = cluster.elect(0, 1, 2);
    cluster.network.cut(0, 1);
    cluster.run(LONG_MS);
    expect(cluster.member(1).rules.electionState).toBe('CANVASS');
    expect(cluster.member(0).rules).toMatchObject({ isAppending: true, leadershipTermId });

    const entry = cluster.write(0);
    cluster.until('the entry in use', () => cluster.isApplied(entry));
    cluster.reunite();
    expect(cluster.member(0).rules.leadershipTermId).toBe(leadershipTermId);
  });

  it('end the leadership of a member that no member can reach, though all receive from it', () => {
    const cluster = new ScriptedCluster(3);
    cluster.elect(0, 1, 2);
    cluster.network.cut(1, 0);
    cluster.network.cut(2, 0);
    cluster.preferredLeaderId = 1;
    const entry = cluster.write(0);
    cluster.until('another leader', () => cluster.leaders.some(({ memberId }) => memberId !== 0));
    expect(cluster.member(0).rules.isAppending).toBe(false);
    cluster.reunite();
    // It was on all disks, so the next leader had to keep it.
    expect(cluster.isApplied(entry)).toBe(true);
  });

  it('a bridged partition keeps one leader', () => {
    const cluster = new ScriptedCluster(5);
    cluster.elect(0, 1, 2, 3, 4);
    // 0 and 1 - 2 - 3 and 4: only member 2 reaches all members.
    for (const left of [0, 1]) {
      for (const right of [3, 4]) {
        cluster.network.cut(left, right);
        cluster.network.cut(right, left);
      }
    }
    cluster.run(LONG_MS);
    cluster.until('a leader', () => cluster.leaders.length > 0);
    const leader = cluster.leaders.at(-1)?.memberId ?? 0;
    const entry = cluster.write(leader);
    cluster.until('the entry in use', () => cluster.isApplied(entry));
    cluster.reunite();
  });
});

describe('a snapshot', () => {
  it('continues while a new leader is elected, and counts', () => {
    const cluster = new ScriptedCluster(3);
    cluster.elect(0, 1, 2);
    for (const { service } of cluster.processes) {
      service.failedSnapshotRate = 0;
      service.snapshotMaxMs = 1;
    }
    cluster.write(0);
    cluster.member(0).control = 'SNAPSHOT';
    for (const memberId of [1, 2]) {
      cluster.member(memberId).slownessMaxMs = 2000;
    }
    cluster.until('a snapshot in progress', () =>
      [1, 2].every((memberId) => cluster.member(memberId).rules.moduleState === 'SNAPSHOT'),
    );
    for (const process of cluster.processes) {
      process.slownessMaxMs = 5;
    }
    cluster.kill(0);
    cluster.preferredLeaderId = 1;
    cluster.until('an election during the snapshot', () =>
      cluster.processes.some(({ rules }) => rules.electionState !== 'CLOSED' && rules.moduleState === 'SNAPSHOT'),
    );
    cluster.until('a new leader', () => cluster.leaders.length === 1);
    expect(cluster.processes.map(({ rules }) => rules.moduleState)).toEqual(['ACTIVE', 'ACTIVE']);
    const positions = [1, 2].map((memberId) =>
      cluster.disks[memberId]?.recoveryEntries().find(({ type }) => type === 'SNAPSHOT'),
    );
    expect(positions[0]?.logPosition).toBeGreaterThan(0);
    expect(positions[1]).toEqual(positions[0]);
    cluster.reunite();
  });

  it('that takes longer than a leader may be unreachable costs no election', () => {
    const cluster = new ScriptedCluster(3);
    const leadershipTermId = cluster.elect(0, 1, 2);
    for (const process of cluster.processes) {
      process.slownessMaxMs = 2 * LONG_MS;
    }
    cluster.member(0).control = 'SNAPSHOT';
    cluster.run(LONG_MS);
    cluster.until('the end of the snapshot', () => cluster.leaders.length === 1);
    expect(cluster.member(0).rules.leadershipTermId).toBe(leadershipTermId);
    cluster.reunite();
  });
});

it('needs one election when the services of the new leader take long to join', () => {
  const cluster = new ScriptedCluster(3, { settings: { serviceJoinTimeoutMs: 10_000 } });
  const leadershipTermId = cluster.elect(0, 1, 2);
  cluster.kill(0);
  for (const process of cluster.processes) {
    process.slownessMaxMs = LONG_MS;
  }
  cluster.preferredLeaderId = 1;
  cluster.runUntil(() => cluster.leaders.length === 1, 10 * LONG_MS, 'a leader');
  expect(cluster.leaders[0]?.rules.leadershipTermId).toBe(leadershipTermId + 1);
});

it('lets another member lead when the log of the leader fails', () => {
  const cluster = new ScriptedCluster(3);
  cluster.elect(0, 1, 2);
  cluster.member(0).handle({ type: 'logFailed', reason: 'the port is taken', isEndOfStream: false });
  const failedMs = cluster.nowMs;
  cluster.until('another leader', () => cluster.leaders.some(({ memberId }) => memberId !== 0));
  // Without waiting until the old one has been unreachable for long.
  expect(cluster.nowMs - failedMs).toBeLessThan(SETTINGS.leaderHeartbeatTimeoutMs);
  cluster.reunite();
});

it('follows a new leader with a service that is far behind', () => {
  const cluster = new ScriptedCluster(3);
  cluster.elect(0, 1, 2);
  cluster.member(2).service.speed = 0;
  for (let count = 0; count < 200; count++) {
    cluster.write(0);
  }
  cluster.run(LONG_MS);
  cluster.kill(0);
  cluster.member(2).service.speed = 1;
  cluster.elect(1, 2);
  cluster.reunite();
});

it('restarts from its snapshots after all members have stopped', () => {
  const cluster = new ScriptedCluster(3);
  cluster.elect(0, 1, 2);
  for (const { service } of cluster.processes) {
    service.failedSnapshotRate = 0;
  }
  const entry = cluster.write(0);
  cluster.member(0).control = 'SHUTDOWN';
  cluster.until('the end of all members', () => cluster.processes.length === 0);
  cluster.reunite();
  for (const { service } of cluster.processes) {
    expect(service.state.value).toBe(entry.content.type === 'operation' ? entry.content.operation.value : -1);
  }
});
