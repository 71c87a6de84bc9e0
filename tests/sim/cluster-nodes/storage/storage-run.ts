// SPDX-License-Identifier: Apache-2.0
/**
 * The scenario `storage`: disks fill up, files are corrupted, and backups run beside retention. Each point that was
 * reported as complete must restore to exactly its state, and the documented commands must lead back to service. See
 * docs/internals/testing.md#random-runs.
 */

import { createHash } from 'node:crypto';
import { SimulationFailure } from '@aeron/cluster/testing';
import { MemoryPool } from '@aeron/core/internal-testing';
import { simulateService } from '@aeron/typed/testing';
import type { Properties } from '../../../settings/row.ts';
import { requireCorrect } from '../../../support/topics/checker.ts';
import { TopicWorkload } from '../../../support/topics/workload.ts';
import type { SimulatedRun } from '../../scenarios.ts';
import type { RunSummary } from '../../simulation.ts';
import {
  backUpEmptiedServer,
  backUpRarely,
  backUpSlowly,
  backUpWithWrongClocks,
  deleteByMistake,
  followWithBackup,
  interruptBackups,
  rollBackAllDisks,
  startWithWrongClock,
} from './backups.ts';
import { corruptAll, corruptOne, corruptOtherPositions, corruptRecording } from './corruption.ts';
import { type Client, crash, LIVENESS_LIMIT_MS, StorageClusterFixture, storageService } from './fixture.ts';
import {
  addForeignFile,
  fillByDeadLetters,
  fillByPublishing,
  fillByTimers,
  fillSmallMember,
  setUpTopics,
} from './full-disks.ts';
import { StorageOperator } from './operator.ts';
import { chooseStoragePlan, type EpisodeName, type StoragePlan, UNIT_LENGTH } from './plan.ts';
import { VALUE_LENGTH } from './topics-model.ts';

const EPISODES: Readonly<
  Record<EpisodeName, (site: StorageClusterFixture, operator: StorageOperator) => Promise<void>>
> = {
  'fill-by-publishing': fillByPublishing,
  'fill-by-dead-letters': fillByDeadLetters,
  'fill-by-timers': fillByTimers,
  'foreign-file': addForeignFile,
  'small-member': fillSmallMember,
  'rare-backup': backUpRarely,
  'slow-backup': backUpSlowly,
  'interrupted-backup': interruptBackups,
  'following-backup': followWithBackup,
  'mistaken-deletion': deleteByMistake,
  'wrong-clocks': backUpWithWrongClocks,
  'emptied-server': backUpEmptiedServer,
  'rolled-back-disks': rollBackAllDisks,
  'start-with-wrong-clock': startWithWrongClock,
  'corrupt-one': corruptOne,
  'corrupt-other-positions': corruptOtherPositions,
  'corrupt-all': corruptAll,
  'corrupt-recording': corruptRecording,
};
const STEP_MS = 16;
const CRASH_COUNT = 3;
/** A start can wait 10 s for each mark file, and no call of the application outlasts two such starts. */
const CRASH_DISTANCE_MS = 45_000;
const PROPERTIES = {
  'aeron.archive.low.storage.space.threshold': String(UNIT_LENGTH),
  'aeron.cluster.snapshot.log.bytes': String(UNIT_LENGTH),
  'aeron.cluster.retention.snapshots': '2',
  'aeron.cluster.retention.interval': '200ms',
  'aeron.cluster.authorisation.service.supplier': 'ALLOW_ALL',
  // A step is one duty cycle, so this decides how fast a disk can fill.
  'aeron.network.publication.max.messages.per.send': '16',
};
const PROGRAMS = {
  topics: [{ name: 'aged', maxAge: 4000 }],
  programCount: 2,
  maxLifeMs: 15_000,
  maxPauseMs: 3000,
  deadlineMs: 4000,
};
/** A process runs one seed at a time. */
const memory = new MemoryPool();

export class StorageRun implements SimulatedRun {
  world = { nowNs: 0 };
  readonly trace: string[];
  readonly #seed: number;
  readonly #plan: StoragePlan;

  constructor(seed: number, plan = chooseStoragePlan(seed, process.env.AERON_SIM_FEATURES?.split(',') ?? [])) {
    this.#seed = seed;
    this.#plan = plan;
    this.trace = [JSON.stringify(plan)];
  }

  async run(drawn: Properties = {}): Promise<RunSummary> {
    const options = {
      service: storageService,
      seed: this.#seed,
      nodes: this.#plan.nodes,
      stepMs: STEP_MS,
      properties: { ...drawn, ...PROPERTIES },
      log: (line: string): void => void this.trace.push(line),
      memory,
      allowsNodeFailures: true,
      allowsServiceErrors: false,
    };
    let site!: StorageClusterFixture;
    memory.reclaim();
    const { entryCount, virtualMs } = await simulateService(options, (simulation) => {
      this.world = simulation.cluster.world;
      site = new StorageClusterFixture(simulation, this.trace);
      return Promise.race([site.supervisor.run(), runPlan(site, this.#plan, simulation.connect)]);
    }).catch((error) => {
      throw error instanceof SimulationFailure ? error.cause : error;
    });
    return {
      steps: entryCount,
      virtualMs,
      messages: site.writeCount,
      checkedLength: site.writeCount * VALUE_LENGTH,
      images: 0,
      actions: site.actions,
      fingerprint: createHash('sha256').update(this.trace.join()).digest().readInt32LE(),
    };
  }
}

async function runPlan(site: StorageClusterFixture, plan: StoragePlan, connect: () => Promise<Client>): Promise<void> {
  const { cluster } = site;
  const operator = new StorageOperator(site);
  cluster.setIdleStep(3 * STEP_MS);
  for (const node of cluster.nodes) {
    site.supervisor.allowFailure(node);
  }
  await setUpTopics(site);
  const runEpisodes = async (): Promise<void> => {
    for (const name of plan.episodes) {
      await runEpisode(site, operator, name, plan.hasCrashes);
    }
  };
  await (plan.hasPrograms ? besidePrograms(site, connect, runEpisodes) : runEpisodes());
  await restoreEachPoint(site, operator);
}

async function runEpisode(
  site: StorageClusterFixture,
  operator: StorageOperator,
  name: EpisodeName,
  hasCrashes: boolean,
): Promise<void> {
  const { cluster } = site;
  const { nodes, random } = cluster;
  let isOver = false;
  const crashAtRandom = async (earliestMs: number): Promise<void> => {
    await cluster.advance(earliestMs + random.nextInt(20_000));
    const node = (random.chance(0.5) && cluster.leader) || random.pick(nodes);
    if (!isOver && node.isRunning) {
      site.crashCount++;
      node[random.pick(['kill', 'losePower'] as const)]();
    }
  };
  site.count(name);
  await site.publish('orders', 10 * VALUE_LENGTH);
  for (let count = hasCrashes ? CRASH_COUNT : 0; count > 0; count--) {
    void crashAtRandom((count - 1) * CRASH_DISTANCE_MS);
  }
  await EPISODES[name](site, operator);
  isOver = true;
  for (const node of nodes) {
    node.freeDisk();
  }
  await operator.awaitService();
  await requireService(site);
}

async function requireService(site: StorageClusterFixture): Promise<void> {
  await site.reconnect();
  await site.within('reading all topics', site.model.compare(site.client));
  await site.publish('orders', VALUE_LENGTH);
}

async function restoreEachPoint(site: StorageClusterFixture, operator: StorageOperator): Promise<void> {
  const { nodes, random } = site.cluster;
  for (const point of operator.points.toReversed()) {
    site.count('restore');
    try {
      await operator.restore(point, random.chance(0.3) ? nodes : nodes.slice(0, 1));
      await requireService(site);
    } catch (cause) {
      throw new Error(`a complete point does not restore: logPosition=${point.logPosition}: ${cause}`, { cause });
    }
  }
}

async function besidePrograms(
  site: StorageClusterFixture,
  connect: () => Promise<Client>,
  run: () => Promise<void>,
): Promise<void> {
  const { cluster } = site;
  const { clock } = cluster.world.platform('clients');
  const clients: Client[] = [];
  const dependencies = {
    random: cluster.random,
    nowMs: () => clock.epochMs(),
    sleep: (durationMs: number) => cluster.advance(Math.max(1, durationMs)),
    note: (text: string) => cluster.note(text),
    async connect() {
      const client = await connect();
      clients.push(client);
      return client;
    },
    crash: (client: Client) => crash(client),
  };
  const workload = new TopicWorkload(dependencies, PROGRAMS);
  await workload.start();
  await Promise.race([workload.failed, run().then(() => workload.finish(LIVENESS_LIMIT_MS))]);
  requireCorrect(workload.history);
  clients.forEach(crash);
}
