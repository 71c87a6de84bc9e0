// SPDX-License-Identifier: Apache-2.0
/**
 * What a seed chooses before its run. Each run has only some kinds of fault, so that these meet each other often
 * (Groce et al., "Swarm Testing", ISSTA 2012). A setting that is not named here has the default that ships.
 */
import { SeededRandom } from '@aeron/core/testing';
import { FAULT_KINDS, type FaultKind } from './faults.ts';

export const SYNC_LEVEL = 'aeron.archive.file.sync.level';

export interface Plan {
  readonly nodes: number;
  readonly serviceCount: number;
  readonly clientCount: number;
  /** Time of one duty cycle. */
  readonly stepMs: number;
  /** The same while only heartbeats and single messages travel. */
  readonly calmStepMs: number;
  /** One way. */
  readonly delayMs: number;
  readonly syncMs: number;
  /** Messages that each client tries to send per step while the load is on. */
  readonly messagesPerStep: number;
  readonly messageLengths: readonly number[];
  /** Probability of a snapshot before a fault. */
  readonly snapshotRate: number;
  /** Time before the first fault. Some work in the background happens only once in a minute. */
  readonly uptimeMs: number;
  readonly roundCount: number;
  readonly faults: readonly FaultKind[];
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

const LOADS = [
  { messagesPerStep: 1, messageLengths: [16] },
  { messagesPerStep: 1, messageLengths: [16, 16, 100, 1500] },
  { messagesPerStep: 1, messageLengths: [16, 100, 7000] },
  { messagesPerStep: 4, messageLengths: [16, 500] },
  // More than the windows take: the clients meet back pressure.
  { messagesPerStep: 4, messageLengths: [7000] },
];

export function choosePlan(seed: number): Plan {
  const random = new SeededRandom(-seed);
  const nodes = random.pick([1, 3, 3, 3, 3, 3, 3, 5]);
  const settings = random.chance(0.6) ? chooseSettings(random) : {};
  const faults = random.shuffle([...FAULT_KINDS]).slice(0, random.pick([2, 3, 4, 6, FAULT_KINDS.length]));
  return {
    nodes,
    serviceCount: random.pick([1, 1, 1, 1, 2]),
    clientCount: random.pick([1, 1, 2]),
    stepMs: random.pick(nodes === 5 ? [4, 8] : [1, 2, 4, 4, 8, 8, 8, 8]),
    delayMs: random.pick([0.05, 0.05, 1, 3, 10, 25]),
    syncMs: random.pick([1, 1, 5, 20]),
    ...random.pick(LOADS),
    snapshotRate: random.pick([0, 0.3, 0.8]),
    roundCount: random.nextBetween(2, 4),
    // The sync level matters only if the power fails.
    faults: SYNC_LEVEL in settings ? [...faults, 'blackout'] : faults,
    uptimeMs: random.chance(0.05) ? random.nextBetween(50_000, 62_000) : 0,
    calmStepMs: seed % 8 === 0 ? 1 : 40,
    properties: {
      ...(random.chance(0.03) && SHIPPED_LENGTHS),
      ...settings,
    },
  };
}

function chooseSettings(random: SeededRandom): Plan['properties'] {
  return {
    ...(random.chance(0.3) && { [SYNC_LEVEL]: random.pick(['0', '0', '0', '2']) }),
    ...(random.chance(0.3) && { 'aeron.cluster.timer.service.supplier': random.pick(['wheel', 'heap']) }),
    ...(random.chance(0.2) && { 'aeron.cluster.snapshot.log.length': '256k' }),
    ...(random.chance(0.6) && {
      'aeron.cluster.retention.snapshots': random.pick(['1', '2']),
      'aeron.cluster.retention.interval': '200ms',
    }),
    ...(random.chance(0.3) && {
      'aeron.cluster.leader.heartbeat.timeout': '2s',
      'aeron.cluster.startup.canvass.timeout': '4s',
      'aeron.cluster.election.timeout': '500ms',
    }),
  };
}
