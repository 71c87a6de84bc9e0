// SPDX-License-Identifier: Apache-2.0
/**
 * The scenario `permissions`: a hostile key sends the built-in calls to real nodes, beside an honest owner of topics.
 */

import { createHash } from 'node:crypto';
import { SimulationFailure } from '@aeron/cluster/testing';
import { MemoryPool, SeededRandom } from '@aeron/core/internal-testing';
import { KEY_PROPERTIES } from '@aeron/driver/testing/security-harness';
import { BUILT_IN_CALLS, type BuiltInName, type TopicPermission } from '@aeron/service-protocol/internal';
import { topicService } from '@aeron/topics';
import { simulateService } from '@aeron/typed/testing';
import type { Properties } from '../../settings/row.ts';
import type { SimulatedRun } from '../scenarios.ts';
import type { RunSummary } from '../simulation.ts';
import { CALL_NAMES } from './call-inputs.ts';
import { type Attack, type HostileCaller, MUTATIONS } from './hostile-caller.ts';
import {
  type PermissionsPlan,
  prepare,
  RESERVE_LENGTH,
  runScript,
  SNAPSHOT_LOG_BYTES,
  STEP_MS,
} from './permissions-script.ts';

const CREATOR = ['create', 'publish', 'read', 'consume'] as const;
const CONSUMER = ['read', 'consume'] as const;
const PERMISSIONS: readonly PermissionsPlan['rights'][] = [
  [],
  [],
  ['read'],
  ['publish'],
  CONSUMER,
  CONSUMER,
  CREATOR,
  CREATOR,
  CREATOR,
  [...CREATOR, 'share'],
];
/** Most calls do something only if a consumer exists, or holds messages. So a round starts with one of these. */
const OPENINGS: readonly (readonly BuiltInName[])[] = [
  [],
  ['aeron.acquire'],
  ['aeron.join', 'aeron.take'],
  ['aeron.join', 'aeron.take', 'aeron.receive', 'aeron.take'],
];
const TOPICS = [
  'open',
  'open-own',
  'open-#',
  'private',
  'private/billing/dead',
  'open/c0/dead',
  'missing-#',
  '$events',
];
const SLIP_RATE = 0.3;
/** A process runs one seed at a time. */
const memory = new MemoryPool();

/** @param slipRate how often it goes beyond its permissions, or mutates its calls. */
function chooseAttack(random: SeededRandom, permissions: PermissionsPlan['rights'], slipRate: number): Attack {
  const usable = permissions.includes('create') ? ['open-#', 'open-#', 'open-own'] : ['open'];
  const may = (right: TopicPermission): boolean => permissions.includes(right) || random.chance(slipRate);
  const opening: BuiltInName[] = [
    ...(may('create') ? (['aeron.create'] as const) : []),
    ...(may('publish') ? (['aeron.publish'] as const) : []),
    ...(may('consume') ? random.pick(OPENINGS) : []),
  ];
  const others = CALL_NAMES.filter((name) => slipRate > 0 || 'topic' in BUILT_IN_CALLS[name].fields);
  return {
    steps: [...opening, ...random.shuffle(others).slice(0, random.nextInt(3) + (opening.length === 0 ? 1 : 0))],
    roundCount: random.pick([120, 320, 640]),
    topic: random.pick(permissions.length === 0 || random.chance(slipRate) ? TOPICS : usable),
    consumer: random.chance(slipRate) ? 'billing' : 'c#',
    mutations: MUTATIONS.filter((mutation) => random.chance(mutation === 'lists' ? 0.6 : slipRate)),
  };
}

export function choosePermissionsPlan(seed: number): PermissionsPlan {
  const random = new SeededRandom(-seed);
  const permissions = random.pick(PERMISSIONS);
  // The leader slows a key down after an invalid request. So the first attack is careful, or no seed would fill a
  // resource.
  const careful = chooseAttack(random, permissions, permissions.length === 0 ? SLIP_RATE : 0);
  // Each seed also tries each row of the table.
  const base = chooseAttack(random, permissions, SLIP_RATE);
  const sweep = { ...base, steps: [...base.steps, ...random.shuffle([...CALL_NAMES])], roundCount: 2 };
  return {
    nodes: random.pick([1, 1, 1, 3]),
    role: random.chance(0.1) ? 'replica' : 'client',
    rights: permissions,
    disk: random.pick(['large', 'large', 'small', 'filling', 'full']),
    hasRestart: random.chance(0.3),
    attacks: [{ ...careful, isGreedy: random.chance(0.5) }, sweep, chooseAttack(random, permissions, SLIP_RATE)],
  };
}

export class PermissionsRun implements SimulatedRun {
  world = { nowNs: 0 };
  readonly trace: string[];
  readonly #seed: number;
  readonly #plan: PermissionsPlan;

  constructor(seed: number, plan = choosePermissionsPlan(seed)) {
    this.#seed = seed;
    this.#plan = plan;
    this.trace = [JSON.stringify(plan)];
  }

  async run(drawn: Properties = {}): Promise<RunSummary> {
    const plan = this.#plan;
    let hostile!: HostileCaller;
    memory.reclaim();
    const { entryCount, virtualMs } = await simulateService(
      {
        service: topicService,
        seed: this.#seed,
        nodes: plan.nodes,
        stepMs: STEP_MS,
        properties: {
          ...drawn,
          ...KEY_PROPERTIES,
          'aeron.cluster.storage.reserve.bytes': String(RESERVE_LENGTH),
          'aeron.cluster.snapshot.log.bytes': String(SNAPSHOT_LOG_BYTES),
          'aeron.cluster.retention.snapshots': '1',
          'aeron.cluster.retention.interval': '200ms',
          'aeron.network.publication.max.messages.per.send': '16',
          'aeron.mtu.length': '8k',
        },
        prepare: (cluster) => prepare(cluster, plan),
        log: (line) => void this.trace.push(line),
        memory,
        allowsServiceErrors: true, // The script evaluates them.
      },
      async (simulation) => {
        this.world = simulation.cluster.world;
        hostile = await runScript(simulation, plan, new SeededRandom(this.#seed));
      },
    ).catch((error) => {
      throw error instanceof SimulationFailure ? error.cause : error;
    });
    return {
      steps: entryCount,
      virtualMs,
      messages: [...hostile.codes.values()].reduce((sum, count) => sum + count, 0),
      checkedLength: hostile.length,
      images: 0,
      actions: new Map([...hostile.codes, ...hostile.successes.map(({ name }) => [name, 1] as const)]),
      fingerprint: createHash('sha256').update(this.trace.join()).digest().readInt32LE(),
    };
  }
}
