// SPDX-License-Identifier: Apache-2.0
/**
 * Mistakes of operators that have made a second cluster, or have terminated a healthy member. The random runs mix them.
 */
import { FIXES } from '@aeron/cluster/consensus/start-rejections';
import { simulate } from '@aeron/cluster/testing';
import { hasReported } from '../counter-service.ts';
import type { MemberMachine } from './machine.ts';
import { type Backup, MembershipOperator } from './operator.ts';
import { createWriteList } from './writes.ts';

type Three = [MemberMachine, MemberMachine, MemberMachine];

const MAX_SESSIONS = 'aeron.cluster.max.sessions';

function run(nodes: number, script: (operator: MembershipOperator) => Promise<void>): Promise<unknown> {
  const options = { service: createWriteList, nodes, stepMs: 16, allowsNodeFailures: true, checksDeterminism: false };
  return simulate(options, async (cluster) => {
    const operator = new MembershipOperator(cluster);
    cluster.permitLoss(); // the write checker knows which losses were announced
    cluster.setIdleStep(48);
    await operator.recover();
    await script(operator);
  });
}

async function grow(operator: MembershipOperator): Promise<Three> {
  while (operator.members.length < 3) {
    const machine = operator.spareMachine();
    operator.members.push(machine);
    await operator.join(machine);
    await operator.recover();
  }
  return operator.members as Three;
}

/** Starts a member, and waits for its exit. It must not serve meanwhile. */
async function rejectionOf({ cluster }: MembershipOperator, machine: MemberMachine): Promise<string | undefined> {
  const { node } = machine;
  machine.start();
  await cluster.until(() => !node.isRunning || node.role !== undefined);
  return /rejection=(\w+)/.exec(node.failure?.message ?? '')?.[1];
}

async function untilReady({ cluster }: MembershipOperator, ...machines: MemberMachine[]): Promise<void> {
  machines.map((machine) => machine.start());
  await cluster.until(() => machines.every(({ node }) => node.isReady));
}

it('a cluster that has grown is restored with its old settings, and serves only with a majority', () =>
  run(1, async (operator) => {
    const { cluster, writeChecker } = operator;
    const [a, b, c] = await grow(operator);
    const { incarnationId } = writeChecker;
    await operator.backUp();
    const [backup] = operator.backups as [Backup];
    operator.abandon([a, b, c]);
    await operator.restore(b, backup, []);
    b.start();
    expect(await rejectionOf(operator, a)).toBe('CLAIMED'); // the initial member was not restored
    await cluster.until(() => hasReported(b.node, 'was restored and is waiting'));
    expect(cluster.leader).toBeUndefined();

    await operator.restore(a, backup, []);
    await untilReady(operator, a, b);
    expect([await operator.write(), writeChecker.incarnationId === incarnationId]).toEqual([true, false]);
    await operator.restore(c, backup, []);
    await untilReady(operator, c);
    await cluster.until(() => c.node.service.writes.length >= writeChecker.completed.length);

    // Other addresses need the command that names them.
    operator.abandon([a, b, c]);
    a.moveTo(a.nextAddress());
    await operator.restore(a, backup, []);
    expect(await rejectionOf(operator, a)).toBe('NOT_IN_BACKUP');
    const { faults } = a.node.host.disk;
    const { syncMs } = faults;
    faults.syncMs = Number.POSITIVE_INFINITY; // so the kill comes in the middle
    await operator.restore(a, backup, [a.address], 100);
    faults.syncMs = syncMs;
    expect(await rejectionOf(operator, a)).toBe('RESTORE_INCOMPLETE');
    await operator.restore(a, backup, [a.address]);
    await untilReady(operator, a);
    expect(await operator.write()).toBe(true);
  }));

it('an initial member never serves beside the cluster that has grown from it', () =>
  run(1, async (operator) => {
    const { cluster } = operator;
    await operator.backUp();
    const image = operator.members[0]?.image() ?? [];
    const [a, b, c] = await grow(operator);
    await operator.backUp();
    for (const backup of operator.backups) {
      await operator.restore(a, backup, []);
      expect(await rejectionOf(operator, a)).toBe('CLUSTER_RUNNING');
    }
    operator.writeChecker.forbidLoss();

    a.node.wipeDisk();
    a.peers = [b, c, a].map(({ address }) => address);
    expect(await rejectionOf(operator, a)).toBe('NOT_LISTED');

    a.peers = [a.address];
    a.rollBack(image);
    a.start();
    await cluster.until(() => a.node.role !== undefined);
    expect([a.node.role, hasReported(a.node, 'was rolled back')]).toEqual(['FOLLOWER', true]);
    await operator.recover();

    await operator.force(a);
    expect(await rejectionOf(operator, a)).toBe('CLUSTER_RUNNING');
    cluster.partition(a.node);
    expect(await rejectionOf(operator, a)).toBe('CLUSTER_RUNNING');
  }));

it('members that have all moved together report that they need the member addresses', () =>
  run(3, async (operator) => {
    for (const machine of operator.members) {
      machine.node.kill();
      machine.moveTo(machine.nextAddress());
      machine.peers = [machine.address];
    }
    operator.members.map((machine) => machine.start());
    await operator.cluster.until(() =>
      operator.members.every(({ node }) => hasReported(node, FIXES.LIST_NEW_ADDRESSES)),
    );
    await operator.recover();
  }));

it('a move that was undone terminates no member when its leader comes back', () =>
  run(3, async (operator) => {
    const { cluster, members } = operator;
    const leader = operator.leader as MemberMachine;
    const [moved, third] = members.filter((each) => each !== leader) as [MemberMachine, MemberMachine];
    const running = leader.tool(['move-member', moved.address, 'elsewhere:9000']);
    await cluster.until(() => leader.configuration?.changeTermId !== -1);
    cluster.partition(leader.node);
    leader.node.kill();
    await running;
    await cluster.awaitLeader();
    expect(third.configuration?.changeTermId).toBe(-1);
    cluster.heal();
    third.node.kill();
    leader.start();
    // A follower ends its election a step before its leader does.
    await cluster.until(() => !moved.node.isRunning || (leader.node.isReady && operator.leader !== undefined));
    expect([moved.node.isRunning, await operator.write()]).toEqual([true, true]);
  }));

it('a majority with empty disks does not continue with what a lagging member has', () =>
  run(3, async (operator) => {
    const { cluster, members } = operator;
    const [lagging, ...wiped] = members as Three;
    await lagging.node.stop();
    await cluster.poll(() => operator.write());
    wiped.map(({ node }) => node.wipeDisk());
    members.map((machine) => machine.start());
    await cluster.until(
      () => cluster.leader !== undefined || wiped.every(({ node }) => hasReported(node, FIXES.FORCE)),
    );
    expect(cluster.leader).toBeUndefined();
  }));

it('a second empty disk does not continue with what a lagging member has while the first is still catching up', () =>
  run(3, async (operator) => {
    const { cluster, members } = operator;
    const [lagging, first, second] = members as Three;
    await lagging.node.stop();
    await cluster.poll(() => operator.write());
    await second.node.stop();
    first.node.wipeDisk();
    first.node.crashOnElectionState('CANVASS', 'kill');
    members.map((machine) => machine.start());
    await cluster.until(() => !first.node.isRunning);
    second.node.wipeDisk();
    members.map((machine) => machine.start());
    await cluster.until(() => cluster.leader !== undefined || hasReported(second.node, FIXES.FORCE));
    await operator.write();
    expect(cluster.leader).toBeUndefined();
  }));

it('restored members start as soon as their settings agree', () =>
  run(3, async (operator) => {
    const { cluster, members } = operator;
    const [a, b] = members as Three;
    await operator.backUp();
    operator.abandon(members);
    for (const machine of [a, b]) {
      await operator.restore(machine, operator.backups[0] as Backup, []);
    }
    b.node.properties[MAX_SESSIONS] = '2000';
    [a, b].map((machine) => machine.start());
    await cluster.until(() => [a, b].every(({ node }) => hasReported(node, 'a different session limit')));
    await Promise.all([a, b].map(({ node }) => node.stop()));
    a.node.properties[MAX_SESSIONS] = '2000';
    [a, b].map((machine) => machine.start());
    await cluster.until(() => [a, b].every(({ node }) => node.isReady || !node.isRunning));
    expect([a.node.failure?.message, await operator.write()]).toEqual([undefined, true]);
  }));
