// SPDX-License-Identifier: Apache-2.0
/**
 * The recovery steps that errors offer. Each follows its instructions, with the command or the path of the printed
 * message.
 */
import { FIXES, type Fix } from '@aeron/cluster/consensus/start-rejections';
import type { MemberMachine } from '../cluster-nodes/operator/machine.ts';
import { range } from '../topics/fixture.ts';
import { type AdviceFixture, COUNTS, PLACES } from './fixture.ts';

export const APP_VERSION = 'aeron.cluster.app.version';
export const RESTORE = 'cluster-tool BACKUP_DIR restore CLUSTER_DIR ARCHIVE_DIR';
/** Where a mistake has put what belongs into `/data`. */
export const ELSEWHERE = '/data/elsewhere';

/** The words by which each step is found in a message. */
const WORDS = {
  ...FIXES,
  ADD_MEMBER: 'On a member, first run',
  UNSET_STANDBY: 'unset aeron.cluster.standby',
  ADD_STANDBY: 'Remove this member, and add it again as a standby',
  TRUST_FILES: 'To continue from the remaining files',
  MOVE_AWAY: 'move the directories away',
  PUT_BACK: 'stop this member now, and put the directory back',
  REPAIR_FILE: 'To repair the file from a backup',
  REPAIR_TOPIC: 'Restore the messages from a backup',
  ACCEPT_LOSS: 'If no backup has them, run',
  SET_LIMIT: 'raise the limit with',
  LOWER_LIMIT: 'lower the limits with',
  UPGRADE: 'roll back to the version that wrote the log',
  UPGRADE_ALL: 'to upgrade, start all members on the old version',
  NEW_LOG: 'To start a new log',
} satisfies Record<Fix, string> & Record<string, string>;

export type Step = keyof typeof WORDS;

interface Advice {
  readonly site: AdviceFixture;
  /** The member that has printed the message. */
  readonly machine: MemberMachine;
  readonly text: string;
  /** The first command line from the words of the step on. */
  readonly command: string;
}

const COMMAND_LINE = /(cluster-tool|aeron-typed|aeron-topics) .*?(?=[.,;:] |"|$)/m;

export const stepsIn = (text: string): Step[] =>
  (Object.keys(WORDS) as Step[]).filter((step) => text.includes(WORDS[step]));

export function follow(step: Step, site: AdviceFixture, machine: MemberMachine, text: string): Promise<unknown> {
  const [command = ''] = COMMAND_LINE.exec(text.slice(text.indexOf(WORDS[step]))) ?? [];
  return STEPS[step]({ site, machine, text, command });
}

const STEPS: Record<Step, (advice: Advice) => Promise<unknown>> = {
  async JOIN({ site, machine, command }) {
    machine.node.wipeDisk();
    await site.cluster.awaitLeader();
    if (!(await site.shell(site.leader, 'cluster-tool CLUSTER_DIR members')).includes(machine.address)) {
      await site.shell(site.leader, command.replace('ADDRESS', machine.address));
    }
    machine.join = [site.leader.address];
    machine.start();
    const votes = (): boolean => machine.configuration?.members.every(({ role }) => role === 'voter') === true;
    await site.cluster.until(() => (machine.node.isReady && votes()) || !machine.node.isRunning);
  },
  ADD_MEMBER: ({ site, machine, command }) => site.restart([machine], () => site.shell(site.leader, command)),
  UNSET_STANDBY: ({ site, machine }) =>
    site.restart([machine], ({ node }) => delete node.properties['aeron.cluster.standby']),
  ADD_STANDBY: ({ site, machine }) =>
    site.restart([machine], async ({ address }) => {
      await site.shell(site.leader, `cluster-tool CLUSTER_DIR remove-member ${address}`);
      await site.shell(site.leader, `cluster-tool CLUSTER_DIR add-member ${address} standby`);
    }),
  RESTORE: restore,
  RESTORE_AGAIN({ site, machine }) {
    site.promised = range(COUNTS.backup);
    return site.restart([machine], ({ name }) => {
      const { files } = site.cluster.world.platform(name);
      [PLACES.CLUSTER_DIR, PLACES.ARCHIVE_DIR].map((path) => files.deleteTree(path));
      return site.shell(machine, RESTORE);
    });
  },
  LIST_MEMBERS(advice) {
    advice.site.members.map((each) => Object.assign(each, { peers: advice.site.addresses }));
    return restore(advice);
  },
  async FORCE({ site, command }) {
    const positionOf = ({ record }: MemberMachine): number => record?.commitPosition ?? 0;
    await site.stop();
    const [survivor] = site.members.toSorted((a, b) => positionOf(b) - positionOf(a)) as [MemberMachine];
    await goOnFrom(site, survivor, await site.shell(survivor, command));
  },
  async SALVAGE({ site, machine, command }) {
    await site.stop();
    const [, cost = 'no cost'] = /(discarded: .*)/.exec(await site.shell(machine, `${command} --dry-run`)) ?? [];
    const printed = await site.shell(machine, command);
    expect(printed).toContain(cost);
    if (!cost.includes('nothing')) {
      site.keepUpTo(Number(/retained: .*logPosition=(\d+)/.exec(printed)?.[1]));
    }
    await goOnFrom(site, machine, printed);
  },
  BOOTSTRAP({ site }) {
    site.promised = [];
    site.members.map((each) => Object.assign(each, { peers: site.addresses }));
    return site.restart(site.members, ({ node }) => node.wipeDisk());
  },
  OWN_DIRECTORIES: ({ site, machine }) => site.restart([machine], ({ node }) => node.wipeDisk()),
  MOVE_AWAY: (advice) => STEPS.OWN_DIRECTORIES(advice),
  OWN_ARCHIVE: (advice) => putBack(advice, '/data/archive'),
  PUT_BACK: (advice) => putBack(advice, detailOf('path', advice.text)),
  OWN_ADDRESS: ({ site, machine, text }) => site.restart([machine], () => machine.moveTo(detailOf('address', text))),
  UNSET_JOIN: ({ site, machine }) => site.restart([machine], () => Object.assign(machine, { join: [] })),
  UPDATE_JOIN: ({ site, machine }) => site.restart([machine], () => Object.assign(machine, { join: site.addresses })),
  LIST_INITIAL_MEMBERS: ({ site, machine }) =>
    site.restart([machine], () => Object.assign(machine, { peers: site.addresses })),
  LIST_NEW_ADDRESSES: ({ site }) =>
    site.restart(site.members, (each) => Object.assign(each, { peers: site.addresses })),
  TRUST_FILES({ site, machine, text }) {
    const paths = /and then delete (.*?)\. /.exec(text)?.[1]?.split(' and ') ?? [];
    return site.restart([machine], ({ node }) => paths.map((path) => node.disk.delete(path)));
  },
  REPAIR_FILE: repair,
  REPAIR_TOPIC: repair,
  async ACCEPT_LOSS({ site, machine, command }) {
    for (const [, first, last] of (await site.shell(machine, command)).matchAll(/offsets=(\d+)\.\.(\d+)/g)) {
      site.promised = site.promised.filter((offset) => offset < Number(first) || offset > Number(last));
    }
  },
  SET_LIMIT: ({ site, machine, command }) => site.shell(machine, command.replace('SIZE', '64m')),
  LOWER_LIMIT: ({ site, machine, command }) =>
    site.shell(machine, command.replace('NAME SIZE', 'tableMemoryBytes 64m')),
  UPGRADE: upgrade,
  UPGRADE_ALL: upgrade,
  NEW_LOG({ site, command }) {
    site.promised = range(COUNTS.snapshot);
    return site.restart(site.members, (each) => site.shell(each, command));
  },
};

function detailOf(name: string, text: string): string {
  return new RegExp(`\\b${name}=(\\S+?)\\.? `).exec(text)?.[1] ?? '';
}

function restore({ site, command }: Advice): Promise<void> {
  site.promised = range(COUNTS.backup);
  return site.restart(site.members, (each) => {
    each.node.wipeDisk();
    return site.shell(each, command.replace('ADDRESSES', site.addresses.join(' ')));
  });
}

/**
 * @param printed by the command that has made the survivor the only member. It must explain how the others come back.
 */
async function goOnFrom(site: AdviceFixture, survivor: MemberMachine, printed: string): Promise<void> {
  survivor.start();
  for (const each of site.others(survivor)) {
    expect(stepsIn(printed)).toEqual(['JOIN']);
    await follow('JOIN', site, each, printed);
  }
}

function putBack({ site, machine }: Advice, path: string): Promise<void> {
  return site.restart([machine], () => {
    const { files } = site.cluster.world.platform(machine.name);
    files.deleteTree(path);
    files.rename(ELSEWHERE, path);
  });
}

async function repair({ site, machine, command }: Advice): Promise<void> {
  const [, seconds] = /within about (\d+) s/.exec(await site.shell(machine, command)) ?? [];
  await site.cluster.advance(site.members.length > 1 ? 1000 * Number(seconds) : 0);
}

async function upgrade({ site, command }: Advice): Promise<void> {
  const upgraded = site.members.filter(({ node }) => APP_VERSION in node.properties);
  const version = upgraded[0]?.node.properties[APP_VERSION];
  await site.restart(upgraded, ({ node }) => delete node.properties[APP_VERSION]);
  await site.cluster.settle();
  await site.shell(site.leader, command);
  await site.cluster.until(() => site.members.every(({ node }) => !node.isRunning));
  await site.restart(site.members, ({ node }) => Object.assign(node.properties, { [APP_VERSION]: version }));
}
