// SPDX-License-Identifier: Apache-2.0
/**
 * What a seed chooses before its run. Each run has only some kinds of fault, so that these coincide often (Groce et
 * al., "Swarm Testing", ISSTA 2012). A setting that is not named here has the default that ships.
 */
import { SeededRandom } from '@aeron/core/internal-testing';
import { ACCIDENT_KINDS, type AccidentKind } from './accidents.ts';
import { FAULT_KINDS, type FaultKind } from './faults.ts';

export const SYNC_LEVEL = 'aeron.archive.file.sync.level';
export const RETENTION = 'aeron.cluster.retention.snapshots';
const RETENTION_INTERVAL = 'aeron.cluster.retention.interval';

export interface Plan {
  readonly nodes: number;
  readonly serviceCount: number;
  readonly clientCount: number;
  /** Time of one duty cycle. */
  readonly stepMs: number;
  /** The same while only heartbeats and single messages travel. */
  readonly idleStepMs: number;
  /** One way. */
  readonly delayMs: number;
  readonly syncMs: number;
  /** Messages that each client tries to send per step while the load is on. */
  readonly messagesPerStep: number;
  readonly messageLengths: readonly number[];
  /** Probability of a snapshot before a fault. */
  readonly snapshotRate: number;
  /** Probability that a fault waits for a change of state, if one can be expected. */
  readonly triggerRate: number;
  /** Time before the first fault. Some work in the background happens only once in a minute. */
  readonly uptimeMs: number;
  /**
   * Time before a round, if the cluster is healthy. In the first second after an election a member syncs and checks its
   * files.
   */
  readonly restMs: number;
  /** Snapshots before the first fault, each after some load. Retention gets time to act on them. */
  readonly earlySnapshotCount: number;
  readonly roundCount: number;
  readonly faults: readonly FaultKind[];
  /** Comes before the faults. */
  readonly accident?: AccidentKind | undefined;
  readonly hasHostileClient?: boolean;
  /** Whether each round that can survive the loss of a member starts to replace one. */
  readonly replacesMembers?: boolean;
  /** The memory limit of each member's container. */
  readonly memoryLimitMiB?: number | undefined;
  readonly properties: Readonly<Record<string, string | undefined>>;
}

/** The kit shortens terms and segments, so that a run crosses many of their borders. This undoes it. */
const SHIPPED_LENGTHS = {
  'aeron.term.buffer.length': undefined,
  'aeron.ipc.term.buffer.length': undefined,
  'aeron.counters.buffer.length': undefined,
  'aeron.archive.segment.file.length': undefined,
  'aeron.archive.low.storage.space.threshold': undefined,
  'aeron.cluster.log.channel': undefined,
};

/** The shortest that are possible. */
const SHORTEST_LENGTHS = {
  'aeron.ipc.term.buffer.length': '64k',
  'aeron.archive.segment.file.length': '64k',
  'aeron.cluster.log.channel': 'aeron:udp?term-length=64k',
};

const SHORT_LOADS = [
  { messagesPerStep: 1, messageLengths: [16] },
  { messagesPerStep: 1, messageLengths: [16, 16, 100, 1500] },
  { messagesPerStep: 4, messageLengths: [16, 500] },
];
/** These fill a segment within a few bursts. */
const LONG_LOADS = [
  { messagesPerStep: 1, messageLengths: [16, 100, 7000] },
  // More than the windows take: the clients hit back pressure.
  { messagesPerStep: 4, messageLengths: [7000] },
];

export function choosePlan(seed: number): Plan {
  const random = new SeededRandom(-seed);
  const plan = chooseFaults(random, seed);
  const kinds = ACCIDENT_KINDS.filter((kind) => plan.nodes > 1 || kind.endsWith('clock'));
  const chosen = random.chance(0.3) ? withAccident(plan, random.pick(kinds)) : plan;
  // The limits for that client are too low for the shipped lengths.
  const hasHostileClient = random.chance(0.2) && !('aeron.term.buffer.length' in plan.properties);
  return {
    ...chosen,
    hasHostileClient,
    replacesMembers: random.chance(0.3) && plan.nodes > 1,
    memoryLimitMiB: random.chance(0.3) ? random.pick([192, 512, 2048]) : undefined,
  };
}

export function withAccident(plan: Plan, accident: AccidentKind): Plan {
  if (accident !== 'stays-away') {
    return { ...plan, accident };
  }
  const properties = { ...plan.properties, ...SHORTEST_LENGTHS, [RETENTION]: '1', [RETENTION_INTERVAL]: '200ms' };
  return { ...plan, ...LONG_LOADS[0], accident, properties };
}

function chooseFaults(random: SeededRandom, seed: number): Plan {
  const nodes = random.pick([1, 3, 3, 3, 3, 3, 3, 3, 3, 5]);
  const settings = random.chance(0.6) ? chooseSettings(random) : {};
  const faults = random.shuffle([...FAULT_KINDS]).slice(0, random.pick([2, 3, 4, 6, FAULT_KINDS.length]));
  // Retention has work only if there are snapshots, and whole segments before them.
  const isPurging = RETENTION in settings;
  return {
    nodes,
    serviceCount: random.pick([1, 1, 1, 1, 2]),
    clientCount: random.pick([1, 1, 2]),
    stepMs: random.pick(nodes === 5 ? [4, 8] : [1, 2, 4, 4, 4, 8, 8, 8, 8, 8, 8, 8]),
    delayMs: random.pick([0.05, 0.05, 1, 3, 10, 25]),
    syncMs: random.pick([1, 1, 5, 20]),
    ...random.pick(isPurging ? LONG_LOADS : [...SHORT_LOADS, ...SHORT_LOADS, ...LONG_LOADS]),
    snapshotRate: isPurging ? 0.8 : random.pick([0, 0.3, 0.8]),
    triggerRate: random.pick([0, 0.5, 0.9]),
    roundCount: random.pick([1, 1, 1, 1, 1, 1, 2, 2, 2, 4]),
    // The sync level matters only if the power fails.
    faults: SYNC_LEVEL in settings ? [...faults, ...faults.map(() => 'blackout' as const)] : faults,
    uptimeMs: random.chance(0.05) ? random.nextBetween(50_000, 62_000) : 0,
    restMs: SYNC_LEVEL in settings || random.chance(0.3) ? 1100 : 0,
    idleStepMs: seed % 16 === 0 ? 1 : 40,
    properties: {
      ...(random.chance(0.03) ? SHIPPED_LENGTHS : random.chance(isPurging ? 0.8 : 0.3) && SHORTEST_LENGTHS),
      ...settings,
    },
    earlySnapshotCount: random.pick(isPurging ? [0, 1, 1, 2] : [0, 0, 0, 1]),
  };
}

function chooseSettings(random: SeededRandom): Plan['properties'] {
  return {
    ...(random.chance(0.3) && { [SYNC_LEVEL]: random.pick(['0', '0', '0', '2']) }),
    ...(random.chance(0.3) && { 'aeron.cluster.timer.service.supplier': random.pick(['wheel', 'heap']) }),
    ...(random.chance(0.2) && { 'aeron.cluster.snapshot.log.bytes': '256k' }),
    ...(random.chance(0.5) && {
      [RETENTION]: random.pick(['1', '1', '2']),
      [RETENTION_INTERVAL]: '200ms',
    }),
    ...(random.chance(0.3) && {
      'aeron.cluster.leader.heartbeat.timeout': '2s',
      'aeron.cluster.startup.canvass.timeout': '4s',
      'aeron.cluster.election.timeout': '500ms',
    }),
  };
}
