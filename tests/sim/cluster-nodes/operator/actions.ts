// SPDX-License-Identifier: Apache-2.0
/**
 * What the operator does to a healthy cluster, on purpose or by mistake. Two documented cases stay outside: a disk that
 * is rolled back while no other member can detect it, and an initial member with an empty disk that reaches no other
 * member.
 */
import type { FileCopy } from '@aeron/cluster/testing';
import { VAULT } from '../backup/backup-fixture.ts';
import type { MemberMachine } from './machine.ts';
import type { MembershipOperator } from './operator.ts';

const MAX_MEMBERS = 4;

export interface Image {
  readonly machine: MemberMachine;
  readonly files: readonly FileCopy[];
  readonly incarnationId: string | undefined;
  readonly voterCount: number;
}

export interface ActionContext {
  readonly operator: MembershipOperator;
  readonly images: Image[];
}

interface Action {
  /** Its share of the random choice; 0 where it is not possible. */
  weight(fixture: ActionContext): number;
  run(fixture: ActionContext): Promise<unknown>;
}

const hasSpareVoter = ({ operator }: ActionContext): boolean => operator.voters.length >= 3;
const anyMember = ({ operator }: ActionContext): MemberMachine => operator.cluster.random.pick(operator.members);
/** The first machine has the settings of an initial member, which are the most dangerous ones. */
const likelyInitialMember = (fixture: ActionContext): MemberMachine =>
  fixture.operator.cluster.random.chance(0.5) ? (fixture.operator.members[0] as MemberMachine) : anyMember(fixture);

/**
 * The only voter of an old incarnation would serve it again. The command that has ended that incarnation has warned of
 * this.
 */
function usableImages({ images, operator }: ActionContext): Image[] {
  return images.filter(
    ({ incarnationId, machine, voterCount }) =>
      operator.members.includes(machine) && (incarnationId === operator.writeChecker.incarnationId || voterCount > 1),
  );
}

export const ACTIONS: Readonly<Record<string, Action>> = {
  'adds members': {
    weight: ({ operator: { members, voters } }) => (members.length >= MAX_MEMBERS ? 0 : voters.length < 3 ? 12 : 1),
    async run({ operator }) {
      const { random } = operator.cluster;
      do {
        const machine = operator.spareMachine();
        operator.standbys[operator.voters.length >= 3 && random.chance(0.5) ? 'add' : 'delete'](machine);
        await interrupt(operator, [
          'add-member',
          machine.address,
          ...(operator.standbys.has(machine) ? ['standby'] : []),
        ]);
        operator.members.push(machine);
        await operator.join(machine);
        await operator.recover();
      } while (operator.members.length < 3 && random.chance(0.9));
    },
  },
  'removes a member': {
    weight: (fixture) => (fixture.operator.members.length === MAX_MEMBERS ? 4 : hasSpareVoter(fixture) ? 1 : 0),
    async run(fixture) {
      const { operator } = fixture;
      const machine = likelyInitialMember(fixture);
      await interrupt(operator, ['remove-member', machine.address]);
      await operator.cluster.poll(async () => {
        const other = operator.members.find((each) => each !== machine) as MemberMachine;
        const { isDone, text } = await other.tool(['remove-member', machine.address]);
        return isDone || text.includes('no such member');
      });
      machine.node.kill();
      operator.members = operator.members.filter((each) => each !== machine);
    },
  },
  'asks for a move': {
    weight: (fixture) => (hasSpareVoter(fixture) ? 1 : 0),
    async run({ operator }) {
      const machine = operator.cluster.random.pick(operator.members.filter((each) => each !== operator.leader));
      await interrupt(operator, ['move-member', machine.address, machine.nextAddress()], 1);
    },
  },
  'gives a member a new address': {
    weight: () => 1,
    async run(fixture) {
      await readdress([anyMember(fixture)]);
    },
  },
  'gives all members new addresses': {
    weight: () => 1,
    run: ({ operator }) => readdress(operator.members),
  },
  'takes a backup': {
    weight: ({ operator }) => (operator.backups.length === 0 ? 5 : 1),
    async run({ operator }) {
      if (operator.cluster.random.chance(0.4)) {
        await operator.cluster.snapshot();
      }
      await operator.backUp();
    },
  },
  'wipes a disk': {
    weight: (fixture) => (hasSpareVoter(fixture) ? 2 : 0),
    async run(fixture) {
      const { addresses, cluster } = fixture.operator;
      const machine = likelyInitialMember(fixture);
      machine.node.wipeDisk();
      if (cluster.random.chance(0.4)) {
        Object.assign(machine, { peers: cluster.random.chance(0.5) ? addresses : addresses.toReversed(), join: [] });
      }
      machine.start();
    },
  },
  'rolls a machine back': {
    weight: (fixture) => (hasSpareVoter(fixture) && usableImages(fixture).length > 0 ? 3 : 0),
    async run(fixture) {
      const { files, machine } = fixture.operator.cluster.random.pick(usableImages(fixture));
      machine.rollBack(files);
      machine.start();
    },
  },
  'rolls all machines back between two backups': {
    weight: () => 1,
    run: ({ operator }) => rollBackBetweenBackups(operator),
  },
  'restores one member of a running cluster': {
    weight: (fixture) => (hasSpareVoter(fixture) && fixture.operator.backups.length > 0 ? 3 : 0),
    async run(fixture) {
      const { operator } = fixture;
      const { random } = operator.cluster;
      const machine = likelyInitialMember(fixture);
      const named = random.chance(0.25) ? [machine.address] : [];
      await operator.restore(machine, random.pick(operator.backups), named, killTime(operator));
      machine.start();
    },
  },
  'forces one member of a running cluster': {
    weight: (fixture) => (hasSpareVoter(fixture) ? 1 : 0),
    async run(fixture) {
      const machine = anyMember(fixture);
      await fixture.operator.force(machine);
      machine.start();
    },
  },
  'restores the cluster': {
    weight: ({ operator }) => (operator.backups.length > 0 ? 4 : 0),
    run: ({ operator }) => restoreCluster(operator),
  },
  'loses a majority': {
    weight: ({ operator }) => (operator.voters.length > 1 ? 1 : 0),
    async run(fixture) {
      const { operator } = fixture;
      const survivor = anyMember(fixture);
      const others = operator.members.filter((each) => each !== survivor);
      if (hasSpareVoter(fixture) && !operator.standbys.has(survivor) && operator.cluster.random.chance(0.5)) {
        await startEmptyMajority(operator, survivor, others);
      }
      // The operator may forget to stop a member that has survived too.
      operator.abandon(others.slice(operator.voters.length >= 3 && operator.cluster.random.chance(0.4) ? 1 : 0));
      operator.goal = { type: 'force', survivor };
      await operator.force(survivor);
      operator.standbys.delete(survivor);
      survivor.start();
    },
  },
};

/** The survivor has missed a write, and the others come back with empty disks. They must not serve without it. */
async function startEmptyMajority(
  operator: MembershipOperator,
  survivor: MemberMachine,
  others: readonly MemberMachine[],
): Promise<void> {
  operator.count('starts a majority with empty disks');
  await survivor.node.stop();
  await operator.watch(1000);
  await operator.write();
  others.map(({ node }) => node.wipeDisk());
  survivor.start();
  await operator.cluster.until(() => survivor.node.electionState === 'CANVASS');
  others.map((machine) => machine.start());
  await operator.watch(8000);
}

/** The cluster loses a term without writes. The backup may have lost the log with which it would compare. */
async function rollBackBetweenBackups(operator: MembershipOperator): Promise<void> {
  const { cluster, members } = operator;
  const directory = `/scheduled-${cluster.nowMs}`;
  await Promise.all(members.map(({ node }) => node.stop()));
  const images = new Map(members.map((machine) => [machine, structuredClone(machine.image())]));
  members.forEach((machine) => void machine.start());
  await cluster.until(() => operator.leader !== undefined && members.every(({ node }) => node.isReady));
  await operator.tryBackUp(directory);
  images.forEach((image, machine) => void machine.rollBack(image));
  members.forEach((machine) => void machine.start());
  await operator.recover();
  const { files } = cluster.world.platform(VAULT);
  if (cluster.random.chance(0.5)) {
    files.deleteTree(`${directory}/archive`);
  }
  const { isDone, text } = await operator.tryBackUp(directory, { keepLast: 1 });
  if (isDone || files.kind(`${directory}/points/00000001.point`) !== 'file') {
    throw new Error(`a backup has not noticed that all disks went back: ${text}`);
  }
}

async function readdress(machines: readonly MemberMachine[]): Promise<void> {
  await Promise.all(machines.map(({ node }) => node.stop()));
  for (const machine of machines) {
    machine.moveTo(machine.nextAddress());
    machine.start();
  }
}

/** With this probability it runs a command, and soon kills the tool, or partitions and kills the leader too. */
async function interrupt(operator: MembershipOperator, words: readonly string[], probability = 0.3): Promise<void> {
  const { cluster, leader } = operator;
  if (leader === undefined || !cluster.random.chance(probability)) {
    return;
  }
  operator.count('interrupts a change');
  const { changeTermId } = leader.configuration ?? {};
  const running = leader.tool(words, 50 + cluster.random.nextInt(600));
  let isOver = false;
  void running.then(() => {
    isOver = true;
  });
  if (operator.voters.length >= 3 && cluster.random.chance(0.6)) {
    await cluster.until(() => isOver || leader.configuration?.changeTermId !== changeTermId);
    cluster.partition(leader.node);
    await cluster.advance(100);
    leader.node.kill();
    cluster.heal();
    await operator.watch(3000);
    leader.start();
  }
  await running;
  await operator.watch(600);
}

/** Now and then, the time after which a restore is killed. */
function killTime({ cluster: { random } }: MembershipOperator): number | undefined {
  return random.chance(0.15) ? 1 + random.nextInt(100) : undefined;
}

/** The members keep their old settings. The backup may be older than any change of the members. */
async function restoreCluster(operator: MembershipOperator): Promise<void> {
  const { cluster, members } = operator;
  const { random } = cluster;
  const backup = random.pick(operator.backups);
  const way = random.pick(['all', 'all', 'some', 'one by one', 'elsewhere'] as const);
  operator.count(`restores ${way}`);
  operator.goal = { type: 'restore', backup, attemptCount: 0 };
  if (way !== 'one by one') {
    operator.abandon(members);
  }
  for (const machine of way === 'elsewhere' ? members : []) {
    machine.moveTo(machine.nextAddress());
  }
  const named = way === 'elsewhere' && random.chance(0.5) ? operator.addresses : [];
  const skipped = way === 'some' && members.length > 1 ? random.pick(members) : undefined;
  for (const machine of members.filter((each) => each !== skipped)) {
    await operator.restore(machine, backup, named, killTime(operator));
    operator.held.delete(machine);
    machine.start();
    await operator.watch(random.pick([0, 0, 400, way === 'one by one' ? 2000 : 1000]));
  }
}
