// SPDX-License-Identifier: Apache-2.0
/** The kinds of fault, as a table. */
import { ClusterTool } from '@aeron/cluster';
import type { FaultName, SimulatedCluster, SimulatedNode } from '@aeron/cluster/testing';
import { ChannelUri } from '@aeron/codecs/internal';
import type { SeededRandom } from '@aeron/core/internal-testing';
import type { FileCorrupter } from './file-corrupter.ts';

interface Target {
  readonly cluster: SimulatedCluster;
  readonly random: SeededRandom;
  readonly corrupter: FileCorrupter;
  readonly node: SimulatedNode;
}

export interface Fault {
  begin(target: Target): unknown;
  /** The other members must serve while this fault lasts, if it is the only one. */
  readonly isMasked?: true;
  /** The process may exit with an error. It must work after a restart. */
  readonly mayEndNode?: true;
  /** Only a minority may suffer this until it is repaired. */
  readonly isCorruption?: true;
  /** At sync level 0 the end of the log may be lost. */
  readonly cutsPower?: true;
}

/** These steps may hit a majority, so cluster time may follow them. */
export const MAX_CLOCK_STEP_MS = 4000;

const CRASHES = ['kill', 'power'] as const;
const PARTS = ['driver', 'archive', 'module', 'service'] as const;
/** Calls for the log far outnumber those for the other files. */
const PATHS = ['/data', '/data', '/data/cluster', 'catalog'];
/** One at a time, because no member can notice that several files have been rolled back together. */
const ROLLBACKS = ['restore', 'loseWrite'];

const ofKit = (name: FaultName): Fault => ({ begin: ({ cluster, node }) => cluster.inject(name, node) });

export const FAULTS = {
  kill: { ...ofKit('kill'), isMasked: true },
  stop: { ...ofKit('stop'), isMasked: true },
  'kill-all': { begin: ({ cluster }) => cluster.nodes.map((node) => node.kill()) },
  'transfer-leadership': {
    begin: ({ cluster, node }) => {
      const platform = cluster.world.platform((cluster.leader ?? node).host.name);
      cluster.note('a leadership transfer is requested');
      // Other faults may defeat the command. What counts is what the cluster does.
      new ClusterTool('/data/cluster', { platform, print: () => undefined })
        .run('transfer-leadership')
        .catch((error) => cluster.note(`no leadership transfer: ${error.message}`));
    },
    isMasked: true,
  },
  clock: { begin: ({ node, random }) => node.stepClock(random.nextBetween(-MAX_CLOCK_STEP_MS, MAX_CLOCK_STEP_MS)) },
  'clients-cut': {
    begin: ({ cluster, node, random }) =>
      random.chance(0.5) ? cluster.partitionOneWay('clients', node) : cluster.partitionOneWay(node, 'clients'),
  },
  move: ofKit('move'),
  power: {
    begin: ({ node, random }) => node.losePower(random.pick(['random', 'lost'] as const)),
    cutsPower: true,
    isMasked: true,
  },
  blackout: { ...ofKit('blackout'), cutsPower: true },
  'crash-at-disk-call': {
    cutsPower: true,
    begin: ({ node, random }) => node.crashAtDiskCall(1 + skewed(random, 60), random.pick(CRASHES), random.pick(PATHS)),
  },
  'crash-in-election': {
    cutsPower: true,
    begin: ({ cluster, node, random }) => {
      node.kill();
      for (const each of cluster.nodes.filter(() => random.chance(0.6))) {
        each.crashOnElectionState(random.nextBetween(2, 9), random.pick(CRASHES));
      }
    },
  },
  isolate: { begin: ({ cluster, node }) => cluster.partition(node), isMasked: true },
  bridge: {
    begin: ({ cluster, node, random }) => {
      const other = random.pick(cluster.nodes.length > 1 ? cluster.nodes.filter((each) => each !== node) : [node]);
      cluster.partitionOneWay(node, other);
      cluster.partitionOneWay(other, node);
    },
  },
  partition: ofKit('partition'),
  'one-way': ofKit('one-way'),
  loss: ofKit('loss'),
  'log-path': { begin: ({ cluster, node }) => cluster.breakLogPath(node), isMasked: true },
  mtu: { begin: ({ cluster, node }) => cluster.limitMtu(node, 1200), isMasked: true },
  pause: { ...ofKit('pause'), isMasked: true, mayEndNode: true },
  'pause-part': { begin: ({ node, random }) => node.pause(random.pick(PARTS)), mayEndNode: true },
  'slow-syncs': { begin: ({ node, random }) => node.disk.slowSyncs(random.pick([50, 200, 700])), mayEndNode: true },
  'stalled-syncs': {
    begin: ({ node }) => node.disk.slowSyncs(Number.POSITIVE_INFINITY),
    isMasked: true,
    mayEndNode: true,
  },
  'full-disk': { begin: ({ node, random }) => node.fillDisk(skewed(random, 1e6)), isMasked: true, mayEndNode: true },
  'failed-syncs': {
    begin: ({ node, random }) => node.disk.failSyncs(random.pick([1, 1, 3]), random.pick(PATHS)),
    isMasked: true,
    mayEndNode: true,
  },
  wipe: { begin: wipe, isCorruption: true },
  'flip-while-running': { begin: ({ corrupter, node }) => corrupter.flip(node), isCorruption: true, mayEndNode: true },
  flip: whileDown('flip'),
  cut: whileDown('cut'),
  delete: whileDown('delete'),
  'older-copy': whileDown('restore'),
  overwrite: whileDown('overwrite'),
  'lost-write': whileDown('loseWrite'),
  swap: whileDown('swap'),
  'bad-sector': whileDown('addBadSector'),
} satisfies Record<string, Fault>;

export type FaultKind = keyof typeof FAULTS;

export const FAULT_KINDS = Object.keys(FAULTS) as readonly FaultKind[];

/** A whole number below the bound. Each order of magnitude is as likely as any other. */
export function skewed(random: SeededRandom, bound: number): number {
  return Math.floor((bound + 1) ** random.nextFloat()) - 1;
}

/** The default term length depends on the machine, so some members come back with one that no plan has. */
function wipe({ node }: Target): void {
  node.wipeDisk();
  if (node.id % 2 === 0) {
    const uri = ChannelUri.parse(node.properties['aeron.cluster.log.channel'] ?? 'aeron:udp');
    uri.put('term-length', '128k');
    node.properties['aeron.cluster.log.channel'] = uri.toString();
  }
}

function whileDown(corruption: Exclude<keyof FileCorrupter, 'remember'>): Fault {
  return {
    isCorruption: true,
    cutsPower: true,
    async begin({ cluster, random, corrupter, node }) {
      const end = random.pick(['kill', 'stop', 'power'] as const);
      // A disk that loses a synced write in the power failure right after it is outside of the fault model.
      await cluster.inject(end === 'power' && ROLLBACKS.includes(corruption) ? 'kill' : end, node);
      do {
        corrupter[corruption](node);
      } while (!ROLLBACKS.includes(corruption) && random.chance(0.3));
    },
  };
}
