// SPDX-License-Identifier: Apache-2.0
/**
 * The errors with which a member refuses to start or to serve, their causes, and what they offer. See
 * docs/internals/testing.md#testing-advice.
 */
import { ExclusivePublication, MAX_POSITION_EXCEEDED } from '@aeron/client';
import { NO_INCARNATION } from '@aeron/cluster/consensus/plan-rejoin';
import { REJECTIONS } from '@aeron/cluster/consensus/start-rejections';
import { MemberFiles } from '@aeron/cluster/files/member-files';
import { MemberMachine } from '../cluster-nodes/operator/machine.ts';
import { range } from '../topics/fixture.ts';
import { type AdviceFixture, COUNTS, PLACES, withAdviceFixture } from './fixture.ts';
import { APP_VERSION, ELSEWHERE, follow, RESTORE, type Step, stepsIn } from './steps.ts';

const SERVICE_FILES = '/data/cluster/service-files/0';
const LOG = '/data/archive/0-262144.rec';
const LOG_STREAM_ID = 100;
const CORRUPT_OFFSET = COUNTS.all - 2;
const GARBAGE = Buffer.from('garbage');
const NEEDS_BACKUP: readonly Step[] = ['RESTORE', 'LIST_MEMBERS', 'REPAIR_FILE', 'REPAIR_TOPIC'];

interface Cause {
  /** The numbers of members with which it is tried. */
  readonly sizes: readonly number[];
  readonly needsBackup?: true;
  /** How many messages `salvage` must keep; by default those before the corrupt one. */
  readonly salvagedCount?: number;
  /** @param machine a follower, or the only member. @returns the error, if a client gets it. */
  provoke(site: AdviceFixture, machine: MemberMachine, step: Step): Promise<unknown>;
}

interface StartFailure extends Cause {
  /** A part of the message. */
  readonly says: string;
  /** All that the message offers. */
  readonly steps: readonly Step[];
}

const REJECTION_CAUSES: Record<keyof typeof REJECTIONS, Cause> = {
  REMOVED: { sizes: [3], provoke: (site, machine) => remove(site, machine).then(() => machine.start()) },
  IS_BACKUP: {
    sizes: [1, 3],
    provoke: (site, machine) => editRecords(site, [machine], { backedUpConfiguration: machine.configuration }),
  },
  RESTORE_INCOMPLETE: {
    sizes: [1, 3],
    needsBackup: true,
    provoke: (site, machine, step) =>
      site.restart(step === 'RESTORE_AGAIN' ? site.members : [machine], async (each) => {
        const { node } = each;
        const { syncMs } = node.host.disk.faults;
        node.wipeDisk();
        if (each !== machine) {
          return await site.shell(each, RESTORE);
        }
        node.disk.slowSyncs(Number.POSITIVE_INFINITY);
        await site.tryShell(machine, RESTORE, 100);
        node.host.disk.faults.syncMs = syncMs;
        return expect((await site.tryShell(machine, RESTORE)).text).toMatch(/was interrupted.*To finish the restore/);
      }),
  },
  NOT_IN_BACKUP: {
    sizes: [3],
    needsBackup: true,
    provoke(site, machine) {
      machine.moveTo(machine.nextAddress());
      return restoreOne(site, machine);
    },
  },
  OTHER_OWNER: { sizes: [3], provoke: takeLeadersDisk },
  NOT_IN_DIRECTORY: {
    sizes: [3],
    provoke(site, machine) {
      const old = machine.configuration as NonNullable<MemberMachine['configuration']>;
      const members = old.members.filter(({ id }) => id !== machine.node.id);
      return editRecords(site, [machine], { memberId: undefined, configuration: { ...old, changeTermId: 0, members } });
    },
  },
  FEWER_MEMBERS: {
    sizes: [3],
    provoke(site, machine) {
      machine.peers = site.addresses.slice(0, 2);
      return editRecords(site, site.members, { incarnationId: NO_INCARNATION }); // as in a cluster with Java members
    },
  },
  OWN_CLUSTER: {
    sizes: [1],
    async provoke(site, machine, step) {
      const initialMember = step === 'JOIN' ? addMachine(site) : machine;
      initialMember.start();
      await site.cluster.until(() => initialMember.node.isReady);
      initialMember.join = [initialMember === machine ? machine.nextAddress() : machine.address];
      await site.restart([initialMember]);
    },
  },
  CLAIMED: {
    sizes: [3],
    provoke(site, machine) {
      machine.peers = [machine.address];
      return empty(site, [machine]);
    },
  },
  CLUSTER_RUNNING: { sizes: [3], needsBackup: true, provoke: restoreOne },
  NOT_LISTED: { sizes: [3], provoke: (site, machine) => remove(site, machine).then(() => empty(site, [machine])) },
  MOVED: {
    sizes: [3],
    provoke: (site, machine) =>
      site.restart([machine], () => onLeader(site, `move-member ${machine.address} ${machine.nextAddress()}`)),
  },
  NO_SOURCE: { sizes: [1], provoke: corruptLogs },
  NO_LOG: {
    sizes: [1],
    async provoke(site, machine, step) {
      if (step !== 'SALVAGE') {
        return await moveAway(site, machine, PLACES.ARCHIVE_DIR);
      }
      machine.node.kill();
      machine.node.disk.addBadSector(LOG, corruptionLocation(machine));
      machine.start();
    },
  },
  OTHER_LOG: {
    sizes: [1],
    async provoke(site, machine) {
      const { files } = site.cluster.world.platform(machine.name);
      await site.stop();
      files.rename(PLACES.CLUSTER_DIR, '/data/kept');
      await moveAway(site, machine, PLACES.ARCHIVE_DIR);
      await site.cluster.settle();
      await site.restart([machine], () => {
        files.deleteTree(PLACES.CLUSTER_DIR);
        files.rename('/data/kept', PLACES.CLUSTER_DIR);
      });
    },
  },
};

const OTHER_FAILURES = {
  ALL_CORRUPT: {
    says: 'no member is known to have an intact copy',
    steps: ['SALVAGE', 'RESTORE'],
    sizes: [3],
    provoke: corruptLogs,
  },
  MAJORITY_LOST: {
    says: 'a majority of the voters have empty directories',
    steps: ['FORCE', 'RESTORE'],
    sizes: [3],
    provoke: (site, machine) => empty(site, site.others(machine)),
  },
  MAJORITY_ROLLED_BACK: {
    says: 'may hold the last copy',
    steps: ['MOVE_AWAY'],
    sizes: [3],
    async provoke(site, machine) {
      const others = site.others(machine);
      const images = new Map(others.map((each) => [each, structuredClone(each.image())]));
      await site.publish('lost');
      await site.cluster.settle();
      await site.stop();
      await site.restart(others, (each) => each.rollBack(images.get(each) ?? []));
      await site.cluster.awaitLeader();
      machine.start();
    },
  },
  RESTORED_ALONE: {
    says: 'too many of the running voters were not restored from the same backup',
    steps: ['RESTORE', 'LIST_MEMBERS'],
    sizes: [3],
    async provoke(site, machine) {
      await site.stop();
      await restoreOne(site, machine);
      await empty(site, site.others(machine));
    },
  },
  ALL_MOVED: {
    says: 'If all members have new addresses',
    steps: ['LIST_NEW_ADDRESSES'],
    sizes: [3],
    provoke: (site) =>
      site.restart(site.members, (each) => {
        each.moveTo(each.nextAddress());
        each.peers = [each.address];
      }),
  },
  OLD_JOIN: {
    says: 'ignores a member that is not listed in aeron.cluster.join',
    steps: ['UPDATE_JOIN'],
    sizes: [3],
    provoke(site, machine) {
      machine.join = [site.leader.nextAddress()];
      return empty(site, [machine]);
    },
  },
  GUESSED_ID: {
    says: 'its configured member id may be wrong',
    steps: ['JOIN'],
    sizes: [3],
    async provoke(site, machine) {
      await site.restart(site.members, ({ node }) =>
        Object.assign(node.properties, { 'aeron.cluster.members.check': 'ids' }),
      );
      await site.stop([machine]);
      await site.cluster.awaitLeader();
      machine.peers = site.addresses
        .with(site.leader.node.id, machine.address)
        .with(machine.node.id, site.leader.address);
      await empty(site, [machine]);
    },
  },
  NOT_ADDED: {
    says: 'On a member, first run',
    steps: ['ADD_MEMBER'],
    sizes: [1],
    provoke: async (site, { address }) => Object.assign(addMachine(site), { join: [address] }).start(),
  },
  NO_STANDBY: {
    says: 'it is configured as a standby',
    steps: ['UNSET_STANDBY', 'ADD_STANDBY'],
    sizes: [1],
    async provoke(site, { address }) {
      const added = Object.assign(addMachine(site, true), { join: [address] });
      await onLeader(site, `add-member ${added.address}`);
      added.start();
    },
  },
  RECORD_LOST: {
    says: 'no copy of the member record is intact',
    steps: ['TRUST_FILES', 'RESTORE'],
    sizes: [1],
    provoke: (site) => site.restart(site.members, (each) => corrupt(each, /member-state/)),
  },
  ALL_RECORDS_LOST: {
    says: 'no member is known to have an intact copy',
    salvagedCount: COUNTS.all,
    steps: ['SALVAGE', 'RESTORE'],
    sizes: [3],
    provoke: (site) => site.restart(site.members, (each) => corrupt(each, /member-state/)),
  },
  OTHER_INCARNATION: {
    says: 'it belongs to another cluster',
    steps: ['OWN_DIRECTORIES'],
    sizes: [3],
    async provoke(site, machine) {
      await editRecords(site, [machine], { incarnationId: 7 });
      await site.cluster.until(() => `${machine.node.errors}`.includes('another cluster'));
    },
  },
  FILES_MISSING: {
    says: 'ALL files of a service',
    steps: ['PUT_BACK'],
    sizes: [1],
    provoke: (site, machine) => moveAway(site, machine, SERVICE_FILES).then(() => site.cluster.settle()),
  },
  FILE_CORRUPT: {
    says: 'is still corrupt',
    steps: ['REPAIR_FILE'],
    sizes: [1, 3],
    provoke: (site) => readCorrupt(site).then(() => undefined),
  },
  MESSAGES_CORRUPT: {
    says: 'messages are corrupt',
    steps: ['REPAIR_TOPIC', 'ACCEPT_LOSS'],
    sizes: [1, 3],
    provoke: readCorrupt,
  },
  TOPICS_FULL: {
    says: 'name=topicDiskBytes',
    steps: ['SET_LIMIT'],
    sizes: [1, 3],
    async provoke(site) {
      await site.shell(site.leader, 'aeron-typed CLUSTER_DIR set-limit topicDiskBytes 128k');
      return await site.publish('rejected').catch((error) => error);
    },
  },
  IDS_FULL: {
    says: 'name=keyMemoryBytes',
    steps: ['SET_LIMIT'],
    sizes: [1],
    async provoke(site) {
      await site.shell(site.leader, 'aeron-typed CLUSTER_DIR set-limit keyMemoryBytes 64k');
      await using client = await site.connect();
      const topic = await client.topic('other');
      const results = await Promise.allSettled(range(2000).map((id) => topic.publish('', { id: `${id}` })));
      return results.find((result) => result.status === 'rejected')?.reason;
    },
  },
  SMALL_HEAP: {
    says: 'can run out of heap',
    steps: ['LOWER_LIMIT'],
    sizes: [1],
    provoke: (site) => site.shell(site.leader, 'aeron-typed CLUSTER_DIR set-limit tableMemoryBytes 8g'),
  },
  LOG_VERSION: {
    says: 'rejects entries from a different minor version',
    steps: ['UPGRADE'],
    sizes: [1],
    provoke: upgradeOne,
  },
  PEER_VERSION: {
    says: 'a different minor app version',
    steps: ['UPGRADE_ALL'],
    sizes: [3],
    provoke: upgradeOne,
  },
  LOG_FULL: { says: 'the log reached its maximum position', steps: ['NEW_LOG'], sizes: [1, 3], provoke: fillLog },
} satisfies Record<string, StartFailure>;

export type FaultName = keyof typeof REJECTIONS | keyof typeof OTHER_FAILURES;

const FAULTS: Readonly<Record<string, StartFailure>> = {
  ...Object.fromEntries(
    Object.entries(REJECTIONS).map(([code, { fixes }]) => [
      code,
      { ...REJECTION_CAUSES[code as keyof typeof REJECTIONS], says: `rejection=${code}`, steps: fixes },
    ]),
  ),
  ...OTHER_FAILURES,
};

/** Each error with each step that it offers. The only member of a cluster has no other to join. */
export const CASES = Object.entries(FAULTS).flatMap(([name, { sizes, steps }]) =>
  sizes.flatMap((size) =>
    steps.filter((step) => step !== 'JOIN' || size === sizes.at(-1)).map((step) => ({ name, size, step })),
  ),
);

export function tryAdvice({ name, size, step }: (typeof CASES)[number]): Promise<unknown> {
  const { needsBackup, provoke, salvagedCount = CORRUPT_OFFSET, says, steps } = FAULTS[name] as StartFailure;
  return withAdviceFixture(size, needsBackup ?? NEEDS_BACKUP.includes(step), async (site) => {
    const [victim = site.leader] = site.others(site.leader);
    const rejection = await provoke(site, victim, step);
    const textOf = ({ node }: MemberMachine): string | undefined =>
      (rejection instanceof Error ? [rejection] : [node.failure, ...node.errors])
        .map((error) => error?.message)
        .find((text) => text?.includes(says));
    await site.cluster.until(() => site.members.some(textOf));
    const machine = [victim, ...site.members].find(textOf) as MemberMachine;
    const text = textOf(machine) as string;
    expect([text, stepsIn(text).sort()]).toEqual([text, steps.toSorted()]);
    await follow(step, site, machine, text);
    await site.expectService();
    if (step === 'SALVAGE') {
      expect(site.promised).toHaveLength(salvagedCount);
    }
  });
}

function onLeader(site: AdviceFixture, words: string): Promise<string> {
  return site.shell(site.leader, `cluster-tool CLUSTER_DIR ${words}`);
}

async function remove(site: AdviceFixture, { address, node }: MemberMachine): Promise<void> {
  await onLeader(site, `remove-member ${address}`);
  await site.cluster.until(() => !node.isRunning);
}

function addMachine({ cluster, members }: AdviceFixture, standby = false): MemberMachine {
  const machine = new MemberMachine(cluster, cluster.addNode({ standby }));
  members.push(machine);
  return machine;
}

function empty(site: AdviceFixture, machines: readonly MemberMachine[]): Promise<void> {
  return site.restart(machines, ({ node }) => node.wipeDisk());
}

function takeLeadersDisk(site: AdviceFixture, machine: MemberMachine): Promise<void> {
  return site.restart([machine], () => machine.rollBack(structuredClone(site.leader.image())));
}

function restoreOne(site: AdviceFixture, machine: MemberMachine): Promise<void> {
  machine.node.wipeDisk();
  return site.restart([machine], () => site.shell(machine, RESTORE));
}

/** For states that only another cluster, a Java member or a `ClusterBackup` leaves behind. */
function editRecords(
  site: AdviceFixture,
  machines: readonly MemberMachine[],
  changes: Parameters<MemberFiles['change']>[0],
) {
  return site.restart(machines, ({ name }) => {
    const files = new MemberFiles(site.cluster.world.platform(name), PLACES.CLUSTER_DIR, {
      canRepair: false,
      onError() {},
    });
    files.change(changes);
    files.close();
  });
}

function corrupt({ node: { disk } }: MemberMachine, pattern: RegExp): void {
  for (const path of disk.files().filter((each) => pattern.test(each))) {
    disk.overwrite(path, 0, Buffer.alloc(1024, GARBAGE));
  }
}

/** It is in the middle of a message. */
function corruptionLocation({ node: { disk } }: MemberMachine): number {
  return Buffer.from(disk.copy(LOG).data).indexOf(`<message ${CORRUPT_OFFSET}>`) + 2000;
}

function corruptLogs(site: AdviceFixture): Promise<void> {
  return site.restart(site.members, (each) => each.node.disk.overwrite(LOG, corruptionLocation(each), GARBAGE));
}

function moveAway(site: AdviceFixture, machine: MemberMachine, path: string): Promise<void> {
  return site.restart([machine], ({ name }) => site.cluster.world.platform(name).files.rename(path, ELSEWHERE));
}

function readCorrupt(site: AdviceFixture): Promise<unknown> {
  site.members.map(({ node }) => node.disk.flipBit(`${SERVICE_FILES}/topic-2-0.seg.dat`, 10_000));
  return site.read().catch((error) => error);
}

function upgradeOne(site: AdviceFixture, machine: MemberMachine): Promise<void> {
  return site.restart([machine], ({ node }) => Object.assign(node.properties, { [APP_VERSION]: String(1 << 8) }));
}

/** A real log ends after 2^31 terms. */
async function fillLog(site: AdviceFixture): Promise<void> {
  const { node } = site.leader;
  const { tryClaim } = ExclusivePublication.prototype;
  const spy = jest.spyOn(ExclusivePublication.prototype, 'tryClaim').mockImplementation(function (
    this: ExclusivePublication,
    ...args
  ) {
    return this.streamId === LOG_STREAM_ID ? MAX_POSITION_EXCEEDED : tryClaim.apply(this, args);
  });
  site.cluster.requestSnapshot();
  await site.cluster
    .until(() => `${node.errors} ${node.failure}`.includes('maximum position'))
    .finally(() => spy.mockRestore());
  site.members.map((each) => each.node.kill());
}
