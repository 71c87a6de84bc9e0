// SPDX-License-Identifier: Apache-2.0
/**
 * `npm run chaos`: a cluster of real processes with default settings, under random faults of network, processes and
 * disks. After each round, all members must become ready and clients must get responses. Needs Linux, root, iproute2,
 * nftables and Go.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { SeededRandom } from '@aeron/core/internal-testing';
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { ExchangeWorkload } from './exchange-workload.ts';
import { type FaultContext, MACHINE_FAULTS, NETWORK_FAULTS } from './faults.ts';
import { GatewaysWorkload } from './gateways-workload.ts';
import { LedgerWorkload } from './ledger-workload.ts';
import { ListsWorkload } from './lists-workload.ts';
import { ChaosMachine, createNetwork, timed } from './machine.ts';
import { TopicsWorkload } from './topics-workload.ts';
import type { Workload } from './workload.ts';

const RECOVERY_LIMIT_MS = 90_000;
const NEEDED_PROGRAMS = ['unshare', 'ip', 'nft', 'mkfs.ext4', 'go'];
const WORKLOADS: Readonly<Record<string, new (machines: readonly ChaosMachine[], directory: string) => Workload>> = {
  lists: ListsWorkload,
  ledger: LedgerWorkload,
  exchange: ExchangeWorkload,
  topics: TopicsWorkload,
  gateways: GatewaysWorkload,
};

const { values } = parseArgs({
  options: {
    workload: { type: 'string', default: 'lists' },
    minutes: { type: 'string', default: '5' },
    members: { type: 'string', default: '3' },
    /** Chooses the faults, but not their timing. */
    seed: { type: 'string', default: String(Date.now() % 1_000_000) },
    faults: { type: 'string', default: Object.keys(MACHINE_FAULTS).join() },
  },
});
const options = {
  minutes: atLeast(0.1, 'minutes'),
  members: atLeast(3, 'members'),
  seed: atLeast(0, 'seed'),
  faults: values.faults.split(','),
};
if (!options.faults.every((name) => name in MACHINE_FAULTS)) {
  throw new Error(`unknown fault: faults=${values.faults} known=${Object.keys(MACHINE_FAULTS)}`);
}
const ChosenWorkload = WORKLOADS[values.workload] ?? unknownWorkload();

const runDirectory = process.env['CHAOS_DIRECTORY'];
if (runDirectory === undefined) {
  runInNamespaces();
} else {
  await run(runDirectory);
  process.exit(0);
}

/** Starts this program again in separate namespaces, so that no process, mount or datagram gets out. */
function runInNamespaces(): void {
  const needed = values.workload === 'gateways' ? [...NEEDED_PROGRAMS, 'nginx'] : NEEDED_PROGRAMS;
  const missing = needed.filter((program) => spawnSync('which', [program]).status !== 0);
  if (missing.length > 0 || process.getuid?.() !== 0) {
    console.error(`The chaos run needs Linux, root and some programs: missing=[${missing}]`);
    process.exit(2);
  }
  const directory = mkdtempSync(join(tmpdir(), 'aeron-chaos-'));
  execFileSync('go', ['build', '-buildvcs=false', '-o', join(directory, 'porcupine')], {
    cwd: join(import.meta.dirname, 'porcupine'),
  });
  const again = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const { status } = spawnSync('unshare', ['--net', '--mount', '--pid', '--mount-proc', '--kill-child', ...again], {
    stdio: 'inherit',
    env: { ...process.env, CHAOS_DIRECTORY: directory },
  });
  if (status === 0) {
    rmSync(directory, { recursive: true });
    console.log('1 passed, 0 failed');
  } else {
    console.log(`The output of the members and their disks are in ${directory}\n0 passed, 1 failed`);
    process.exitCode = 1;
  }
}

async function run(directory: string): Promise<void> {
  console.log(`chaos: seed=${options.seed} members=${options.members} directory=${directory}`);
  createNetwork();
  const random = new SeededRandom(options.seed);
  const nodes = await ClusterNodes.plan({ count: options.members });
  const machines = nodes.memberIds.map((id) => new ChaosMachine(id, directory, nodes));
  const workload = new ChosenWorkload(machines, directory);
  for (const machine of machines) {
    machine.program = workload.program(machine);
  }
  let leader = await recover(machines, () => true);
  await workload.start();
  const endMs = performance.now() + options.minutes * 60_000;
  let roundCount = 0;
  const outdated = workload.upgradedProgram === undefined ? [] : [...machines];
  let isRestoreDue = workload.restore !== undefined;
  for (; performance.now() < endMs || outdated.length > 0 || isRestoreDue; roundCount++) {
    await delay(random.nextBetween(500, 3000));
    if (performance.now() > endMs - options.minutes * 30_000) {
      await upgrade(outdated.shift(), workload);
      if (isRestoreDue) {
        isRestoreDue = false;
        console.log(timed('backup and restore'));
        await workload.restore?.();
        leader = await recover(machines, () => true);
      }
    }
    if (random.chance(0.5)) {
      await strike(NETWORK_FAULTS, Object.keys(NETWORK_FAULTS), faultContext(machines, leader, random));
    }
    await strike(MACHINE_FAULTS, options.faults, faultContext(machines, leader, random));
    const { responseCount } = workload;
    leader = await recover(machines, () => workload.responseCount > responseCount + 10);
  }
  await workload.verify();
  console.log(
    `rounds=${roundCount} responses=${workload.responseCount} exits=${machines.map(({ exitCount }) => exitCount)}`,
  );
}

/** The faults of the round follow while the member starts. */
async function upgrade(machine: ChaosMachine | undefined, workload: Workload): Promise<void> {
  if (machine !== undefined && workload.upgradedProgram !== undefined) {
    console.log(timed(`upgrade: machine=${machine.name}`));
    machine.program = workload.upgradedProgram(machine);
    await machine.stop('SIGTERM');
    machine.start();
  }
}

function faultContext(machines: readonly ChaosMachine[], leader: ChaosMachine, random: SeededRandom): FaultContext {
  const victim = random.pick([leader, random.pick(machines.filter((machine) => machine !== leader))]);
  const others = machines.filter((machine) => machine !== victim);
  return { machines, leader, victim, others, random, linger: () => delay(random.nextBetween(100, 7000)) };
}

async function strike(faults: typeof MACHINE_FAULTS, names: readonly string[], fixture: FaultContext): Promise<void> {
  const name = fixture.random.pick(names);
  console.log(timed(`${name}: victim=${fixture.victim.name} leader=${fixture.leader.name}`));
  await faults[name]?.(fixture);
  await fixture.linger();
}

/** Ends all faults. @returns the leader. @throws Error unless all members are ready and serve within the limit. */
async function recover(machines: readonly ChaosMachine[], isServing: () => boolean): Promise<ChaosMachine> {
  for (const machine of machines) {
    machine.healNetwork();
    machine.start();
  }
  for (const startMs = performance.now(); ; await delay(250)) {
    const healths = await Promise.all(machines.map((machine) => machine.health()));
    const [leader, second] = machines.filter(({ id }) => healths[id]?.role === 'LEADER');
    const waitedMs = Math.round(performance.now() - startMs);
    if (leader !== undefined && second === undefined && healths.every(({ isReady }) => isReady) && isServing()) {
      console.log(timed(`  all are ready: waitedMs=${waitedMs}`));
      return leader;
    }
    if (waitedMs > RECOVERY_LIMIT_MS) {
      throw new Error(`the cluster has not recovered: isServing=${isServing()} healths=${JSON.stringify(healths)}`);
    }
  }
}

function unknownWorkload(): never {
  throw new Error(`unknown workload: workload=${values.workload} known=${Object.keys(WORKLOADS)}`);
}

function atLeast(minimum: number, name: keyof typeof values): number {
  if (!(Number(values[name]) >= minimum)) {
    throw new Error(`not a number from ${minimum} on: ${name}=${values[name]}`);
  }
  return Number(values[name]);
}
