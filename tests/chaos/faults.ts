// SPDX-License-Identifier: Apache-2.0
/** The faults of a chaos run. Afterwards the run heals the network and starts all stopped members. */
import { execFile } from 'node:child_process';
import {
  closeSync,
  existsSync,
  openSync,
  readdirSync,
  readSync,
  rmSync,
  statfsSync,
  statSync,
  truncateSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { SeededRandom } from '@aeron/core/internal-testing';
import { type ChaosMachine, shell, timed } from './machine.ts';

export const CLUSTER_PROGRAMS = join(import.meta.dirname, '..', '..', 'packages', 'cluster', 'dist', 'bin');
const INGRESS_PORT = 9002;
const CHANGE_LIMIT_MS = 90_000;
const KILLS_DURING_START = 4;
const CORRUPT_RANGE_LENGTH = 32 * 1024 * 1024;

export interface FaultContext {
  readonly machines: readonly ChaosMachine[];
  readonly leader: ChaosMachine;
  /** The leader in half of the rounds. */
  readonly victim: ChaosMachine;
  /** All machines but the victim. */
  readonly others: readonly ChaosMachine[];
  readonly random: SeededRandom;
  /** Waits for a random time of a few seconds. */
  readonly linger: () => Promise<void>;
}

type Fault = (fixture: FaultContext) => unknown;

/** These last until the end of the round, so they overlap with another fault. */
export const NETWORK_FAULTS: Readonly<Record<string, Fault>> = {
  isolate: ({ victim, others }) => others.map((other) => disconnect(victim, other)),
  bridge: ({ victim, others, random }) => disconnect(victim, random.pick(others)),
  deaf: ({ victim }) => victim.drop(''),
  loss: ({ machines, random }) =>
    machines.map((machine) => machine.drop(`numgen random mod 100 < ${random.pick([5, 30])}`)),
  blackHole: ({ victim, others }) => others.map((other) => other.drop(`ip saddr ${victim.address} ip length > 600`)),
};

export const MACHINE_FAULTS: Readonly<Record<string, Fault>> = {
  none: () => undefined,
  kill: ({ victim }) => victim.stop(),
  stop: ({ victim }) => victim.stop('SIGTERM'),
  killDuringStart: async ({ victim, random }) => {
    for (let count = 0; count < KILLS_DURING_START; count++) {
      await victim.stop();
      victim.start();
      await delay(random.nextBetween(300, 2500));
    }
    await victim.stop();
  },
  killAll: ({ machines }) => Promise.all(machines.map((machine) => machine.stop())),
  powerCut: ({ victim, leader }) => Promise.all([victim.cutPower(), leader.stop()]),
  blackout: ({ machines }) => Promise.all(machines.map((machine) => machine.cutPower())),
  pause: async ({ victim, linger }) => {
    victim.signal('SIGSTOP');
    await linger();
    victim.signal('SIGCONT');
  },
  stalledDisk: async ({ victim, linger }) => {
    shell(`fsfreeze --freeze ${victim.disk}`);
    await linger();
    shell(`fsfreeze --unfreeze ${victim.disk}`);
  },
  fullDisk: async ({ victim, linger }) => {
    const { bavail, bsize } = statfsSync(victim.disk);
    shell(`fallocate -l ${bavail * bsize} ${victim.disk}/filler || true`); // it fails when the disk is full
    await linger();
    rmSync(`${victim.disk}/filler`);
  },
  wipe: async ({ victim }) => {
    await victim.stop();
    rmSync(victim.dataDirectory, { recursive: true });
  },
  flipBit: (fixture) => corrupt(fixture, flipBit),
  cutFile: (fixture) => corrupt(fixture, (path, offset) => truncateSync(path, fixture.random.pick([0, offset]))),
  deleteFile: (fixture) => corrupt(fixture, (path) => rmSync(path)),
  olderCopy: async (fixture) => {
    const copy = `${fixture.victim.disk}.older`;
    await corrupt(fixture, async (path) => {
      shell(`cp --sparse=always ${path} ${copy}`);
      fixture.victim.start();
      await fixture.linger();
      await fixture.victim.stop();
      if (existsSync(path)) {
        shell(`cp --sparse=always ${copy} ${path}`);
      }
    });
  },
  // A network fault may prevent it.
  snapshot: ({ leader }) => runTool(leader, 'snapshot'),
  replace,
};

/** Removes the victim, maybe while a member is killed. Then it joins with an empty disk, under a new id. */
async function replace({ machines, others, random, victim }: FaultContext): Promise<void> {
  const remove = () => runTool(random.pick(others), 'remove-member', `${victim.address}:${INGRESS_PORT}`);
  const disturb = async (): Promise<void> => {
    await delay(random.nextBetween(0, 1500));
    if (random.chance(0.5)) {
      await random.pick(machines).stop();
      await delay(random.nextBetween(0, 3000));
    }
    for (const machine of machines) {
      machine.healNetwork();
      machine.start();
    }
  };
  await Promise.all([remove(), disturb()]);
  // The removal of a member that is gone already is an error.
  const isGone = async (): Promise<boolean> =>
    (await runTool(random.pick(others), 'list-members'))?.includes(`${victim.address}:${INGRESS_PORT}`) === false;
  await repeat('the removal', async () => (await remove()) !== undefined || (await isGone()));
  await victim.stop();
  rmSync(victim.dataDirectory, { recursive: true });
  victim.environment['AERON_CLUSTER_JOIN'] = others.map(({ address }) => `${address}:${INGRESS_PORT}`).join();
  victim.start();
  await disturb();
  // The next round may corrupt a disk, which may happen only to a minority of the voters.
  await repeat('the promotion', async () => {
    const voters = (await runTool(victim, 'list-members'))?.split('passiveMembers')[0];
    return voters?.includes(`${victim.address}:${INGRESS_PORT}`) === true;
  });
}

async function repeat(what: string, attempt: () => Promise<boolean>): Promise<void> {
  for (const endMs = performance.now() + CHANGE_LIMIT_MS; !(await attempt()); await delay(500)) {
    if (performance.now() > endMs) {
      throw new Error(`timed out waiting for ${what}`);
    }
  }
}

/** @returns the output; undefined if the command has failed. */
function runTool({ dataDirectory }: ChaosMachine, ...args: string[]): Promise<string | undefined> {
  const command = [join(CLUSTER_PROGRAMS, 'cluster-tool.js'), `${dataDirectory}/cluster`, ...args];
  return new Promise((resolve) =>
    execFile(process.execPath, command, { timeout: 20_000 }, (error, output) => resolve(error ? undefined : output)),
  );
}

function disconnect(one: ChaosMachine, other: ChaosMachine): void {
  one.drop(`ip saddr ${other.address}`);
  other.drop(`ip saddr ${one.address}`);
}

/** Stops the victim, and chooses one of its files and an offset in the used part of it. */
async function corrupt(
  { victim, random }: FaultContext,
  change: (path: string, offset: number) => unknown,
): Promise<void> {
  await victim.stop(random.pick(['SIGKILL', 'SIGTERM'] as const));
  const paths = readdirSync(victim.dataDirectory, { recursive: true, encoding: 'utf8' })
    .map((name) => join(victim.dataDirectory, name))
    .filter((each) => statSync(each).isFile());
  // The few files of a service would seldom be hit among all the others.
  const ofService = paths.filter((each) => each.includes('/service-files/'));
  const path = random.pick((ofService.length > 0 && random.chance(0.6) ? ofService : paths).sort());
  const bytes = Buffer.alloc(Math.min(statSync(path).size, CORRUPT_RANGE_LENGTH));
  const descriptor = openSync(path, 'r');
  readSync(descriptor, bytes);
  closeSync(descriptor);
  const offset = random.nextBetween(
    0,
    Math.max(
      0,
      bytes.findLastIndex((byte) => byte !== 0),
    ),
  );
  console.log(timed(`  path=${path.slice(victim.dataDirectory.length + 1)} offset=${offset}`));
  await change(path, offset);
}

function flipBit(path: string, offset: number): void {
  const byte = Buffer.alloc(1);
  const descriptor = openSync(path, 'r+');
  readSync(descriptor, byte, 0, 1, offset);
  writeSync(descriptor, Uint8Array.of(byte.readUint8() ^ (1 << (offset % 7))), 0, 1, offset);
  closeSync(descriptor);
}
