// SPDX-License-Identifier: Apache-2.0
/** The default script of a simulation: clients send messages, and faults start and end at random. */

import type { MessageBytes } from '@aeron/client';
import { checkOptions, type Duration, Expect, type OptionKinds, toMilliseconds } from '@aeron/core/internal';
import type { SeededRandom } from '@aeron/core/internal-testing';
import type { ClusterClient } from '../../client/cluster-client.ts';
import type { SimulatedNode } from './simulated-node.ts';

/** The subset of `SimulatedCluster` that fault injection and load generation use. */
interface ClusterUnderTest {
  readonly nodes: readonly SimulatedNode[];
  readonly leader: SimulatedNode | undefined;
  readonly random: SeededRandom;
  readonly nowMs: number;
  connect(): Promise<ClusterClient>;
  inject(fault: FaultName, victim: SimulatedNode): Promise<void>;
  advance(durationMs: number): Promise<void>;
  until(condition: () => boolean, limitMs?: number): Promise<void>;
  requestSnapshot(): boolean;
  snapshot(): Promise<void>;
  partitionOneWay(from: SimulatedNode | 'clients', to: SimulatedNode | 'clients'): void;
  partition(...group: readonly SimulatedNode[]): void;
  degradeNetwork(rate: number): void;
  heal(): void;
  recover(): Promise<void>;
}

/** The faults that a random run can inject. */
export type FaultName =
  'kill' | 'stop' | 'move' | 'power' | 'blackout' | 'partition' | 'one-way' | 'loss' | 'pause' | 'slow-service';

/** Options for the client load and the faults of a simulation with random faults. */
export interface FaultOptions {
  /**
   * Returns the next message for a client to send. `index` counts the calls of this function. If the option is omitted,
   * clients connect but send nothing.
   */
  readonly message?: (random: SeededRandom, index: number) => MessageBytes;
  /** Number of clients; default 2. */
  readonly clients?: number;
  /** The virtual time during which new faults are injected; default 15 s. */
  readonly durationMs?: Duration;
  /** The faults to choose from; default all. */
  readonly faults?: readonly FaultName[];
}

export const FAULTS: Readonly<Record<FaultName, (cluster: ClusterUnderTest, victim: SimulatedNode) => unknown>> = {
  kill: (_, victim) => victim.kill(),
  stop: (_, victim) => victim.stop(),
  move: (_, victim) => victim.move(),
  power: (_, victim) => victim.losePower(),
  blackout: ({ nodes }) => nodes.map((node) => node.losePower()),
  partition: (cluster, victim) =>
    cluster.partition(...cluster.nodes.filter((node) => node === victim || cluster.random.chance(0.2))),
  'one-way': (cluster, victim) => {
    const isInboundBlocked = cluster.random.chance(0.5);
    for (const other of cluster.nodes.filter((node) => node !== victim && cluster.random.chance(0.8))) {
      cluster.partitionOneWay(isInboundBlocked ? other : victim, isInboundBlocked ? victim : other);
    }
  },
  loss: (cluster) => cluster.degradeNetwork(cluster.random.pick([0.02, 0.1, 0.3])),
  pause: (_, victim) => victim.pause(),
  'slow-service': (_, victim) => victim.pause('service'),
};

export const EXPECT_FAULT_NAME = Expect.oneOf(...Object.keys(FAULTS));
export const FAULT_OPTIONS: OptionKinds<FaultOptions> = {
  message: Expect.function,
  clients: Expect.nonNegativeInteger,
  durationMs: Expect.duration,
  faults: Expect.listOf(EXPECT_FAULT_NAME),
};

export const DEFAULT_DURATION_MS = 15_000;
const MAX_FAULT_DURATION_MS = 3500;
const MAX_FAULT_FREE_MS = 2500;
const MAX_SEND_PAUSE_MS = 100;
const FAULT_FREE_LOAD_MS = 500;

/**
 * @param concurrently a task that runs during the faults, once the clients are connected. The final checks wait for
 *   this task to finish.
 */
export async function runFaults(
  cluster: ClusterUnderTest,
  options: FaultOptions,
  concurrently?: () => Promise<void>,
): Promise<void> {
  checkOptions('options', options, FAULT_OPTIONS);
  const {
    message,
    clients: clientCount = 2,
    durationMs = DEFAULT_DURATION_MS,
    faults = Object.keys(FAULTS) as FaultName[],
  } = options;
  const clients = await Promise.all(Array.from({ length: clientCount }, () => cluster.connect()));
  let isOver = false;
  const runRounds = async (): Promise<void> => {
    for (const endMs = cluster.nowMs + toMilliseconds('durationMs', durationMs); cluster.nowMs < endMs;) {
      await runRound(cluster, faults);
    }
  };
  const degradeNetwork = async (): Promise<void> => {
    await (concurrently === undefined ? runRounds() : Promise.all([runRounds(), concurrently()]));
    await cluster.recover();
    await restartFromSnapshot(cluster);
    await cluster.until(() => clients.every((client) => client.isConnected));
    await cluster.advance(FAULT_FREE_LOAD_MS);
    isOver = true;
  };
  await Promise.all([degradeNetwork(), message && sendRandomMessages(cluster, clients, message, () => isOver)]);
  await cluster.snapshot();
}

/** Runs a fault-free period, injects one or two faults, and heals them without waiting for recovery. */
async function runRound(cluster: ClusterUnderTest, faults: readonly FaultName[]): Promise<void> {
  const { random, nodes } = cluster;
  await cluster.advance(random.nextBetween(1, MAX_FAULT_FREE_MS));
  if (random.chance(0.4) && cluster.requestSnapshot()) {
    await cluster.advance(random.nextInt(200));
  }
  const faultCount = faults.length === 0 ? 0 : random.nextBetween(1, 2);
  for (let i = 0; i < faultCount; i++) {
    const victim = (random.chance(0.5) ? cluster.leader : undefined) ?? random.pick(nodes);
    await FAULTS[random.pick(faults)](cluster, victim);
    await cluster.advance(random.nextInt(MAX_FAULT_DURATION_MS / faultCount));
  }
  cluster.heal();
  for (const node of nodes) {
    node.resume();
    node.start();
  }
}

/** Restarts one follower from a new snapshot, so that any state missing from the snapshot causes a divergence. */
async function restartFromSnapshot(cluster: ClusterUnderTest): Promise<void> {
  await cluster.advance(FAULT_FREE_LOAD_MS);
  await cluster.snapshot();
  cluster.nodes.find(({ role }) => role === 'FOLLOWER')?.kill();
  await cluster.recover();
}

async function sendRandomMessages(
  cluster: ClusterUnderTest,
  clients: readonly ClusterClient[],
  message: NonNullable<FaultOptions['message']>,
  isOver: () => boolean,
): Promise<void> {
  const random = cluster.random.fork();
  for (let index = 0; !isOver(); await cluster.advance(random.nextInt(MAX_SEND_PAUSE_MS))) {
    for (const client of clients.filter(({ isConnected }) => isConnected && random.chance(0.5))) {
      client.offer(message(random, index++));
    }
  }
}
