// SPDX-License-Identifier: Apache-2.0
/**
 * The scenario `topics`: programs use topics on real nodes under random faults, and a checker evaluates what they saw.
 * See docs/internals/testing.md#random-runs.
 */

import { createHash } from 'node:crypto';
import { SimulationFailure } from '@aeron/cluster/testing';
import { MemoryPool, SeededRandom, type SimulatedPlatform } from '@aeron/core/internal-testing';
import { type TopicClient, topicService } from '@aeron/topics';
import { simulateService } from '@aeron/typed/testing';
import type { Properties } from '../../../settings/row.ts';
import { requireCorrect } from '../../../support/topics/checker.ts';
import type { History, TopicPlan } from '../../../support/topics/history.ts';
import type { WorkloadClient } from '../../../support/topics/program.ts';
import { TopicWorkload } from '../../../support/topics/workload.ts';
import { expectNoAssessment, outcomesOf } from '../../advice/check-output.ts';
import { Gateways } from '../../gateway/gateways.ts';
import type { SimulatedRun } from '../../scenarios.ts';
import type { RunSummary } from '../../simulation.ts';
import { buildNetwork, NETWORK_KINDS, openReplyPorts } from '../client-networks.ts';
import { FAULT_KINDS, type FaultKind } from '../swarm/faults.ts';
import { RETENTION } from '../swarm/plan.ts';
import { type TopicsPlan, TopicsScript } from './topics-script.ts';

const TOPICS: readonly TopicPlan[] = [
  { name: 'endless' },
  { name: 'aged', maxAge: 4000 },
  { name: 'small', maxBytes: 1024 ** 2 },
  { name: 'patient', maxAge: 2000, keepUnread: true },
];
/** The checker compares the times of messages with those of the programs, so the clocks must be right. */
const FAULTS = FAULT_KINDS.filter((kind) => kind !== 'clock');
const FILE_FAULTS: readonly FaultKind[] = ['flip', 'flip-while-running', 'cut', 'delete', 'wipe', 'full-disk', 'power'];
/** A process runs one seed at a time. */
const memory = new MemoryPool();

export function chooseTopicsPlan(seed: number): TopicsPlan {
  const random = new SeededRandom(-seed);
  const nodes = random.pick([1, 3, 3, 3, 3]);
  return {
    nodes,
    hasStandby: random.chance(0.3),
    stepMs: random.pick([8, 16, 16]),
    syncMs: random.pick([1, 5, 20]),
    roundCount: random.pick([1, 2, 2, 3]),
    hasRestore: random.chance(0.3),
    faults: [...random.shuffle([...FAULTS]).slice(0, 3), ...random.shuffle([...FILE_FAULTS]).slice(0, 2)],
    topics: random.shuffle([...TOPICS]).slice(0, random.pick([2, 2, 3])),
    programCount: 3,
    maxLifeMs: random.pick([4000, 15_000, 60_000]),
    maxPauseMs: random.pick([600, 1500]),
    deadlineMs: random.pick([1500, 4000]),
    properties: {
      ...(random.chance(0.7) && { [RETENTION]: random.pick(['1', '2']), 'aeron.cluster.retention.interval': '200ms' }),
      ...(random.chance(0.4) && { 'aeron.cluster.snapshot.log.bytes': '256k' }),
      ...(random.chance(0.5) && {
        'aeron.cluster.leader.heartbeat.timeout': '2s',
        'aeron.cluster.startup.canvass.timeout': '4s',
        'aeron.cluster.election.timeout': '500ms',
      }),
    },
    network: random.pick([undefined, ...NETWORK_KINDS]),
  };
}

export class TopicsRun implements SimulatedRun {
  world = { nowNs: 0 };
  readonly trace: string[];
  /** Undefined until the run has started. */
  history: History | undefined;
  readonly #seed: number;
  readonly #plan: TopicsPlan;

  constructor(seed: number, plan = chooseTopicsPlan(seed)) {
    this.#seed = seed;
    this.#plan = plan;
    this.trace = [JSON.stringify(plan)];
  }

  async run(drawn: Properties = {}): Promise<RunSummary> {
    const plan = this.#plan;
    const options = {
      service: topicService,
      seed: this.#seed,
      nodes: plan.nodes,
      stepMs: plan.stepMs,
      properties: {
        ...drawn,
        ...plan.properties,
        'aeron.cluster.authorisation.service.supplier': 'ALLOW_ALL',
        // A step is one duty cycle. With two datagrams in each, a replay is hardly faster than the programs write.
        'aeron.network.publication.max.messages.per.send': '8',
      },
      log: (line: string): void => void this.trace.push(line),
      memory,
      prepare: plan.network && openReplyPorts,
      allowsNodeFailures: true,
      allowsServiceErrors: false,
    };
    let script!: TopicsScript;
    memory.reclaim();
    const { entryCount, virtualMs } = await simulateService(options, ({ cluster, connect, connectStandby }) => {
      const { clock } = cluster.world.platform('clients');
      const standby = plan.hasStandby ? cluster.addNode({ standby: true }) : undefined;
      const gateways = new Gateways(cluster, plan.hasGateways ? 2 : 0);
      const platformOf = (client: WorkloadClient) =>
        gateways.platforms.get(client) ?? ((client as TopicClient).cluster.config.platform as SimulatedPlatform);
      const reach = plan.network && buildNetwork(cluster, plan.network);
      const dependencies = {
        random: cluster.random,
        nowMs: () => clock.epochMs(),
        sleep: (durationMs: number) => cluster.advance(Math.max(1, durationMs)),
        note: (text: string) => cluster.note(text),
        connect: () =>
          plan.hasGateways ? gateways.connect(topicService) : connect(reach?.(cluster.nodes.slice(0, plan.nodes))),
        connectStandby: standby && (() => connectStandby(standby, reach?.([standby]))),
        crash: (client: WorkloadClient) => gateways.crash(platformOf(client)),
        block: (client: WorkloadClient) => gateways.block(platformOf(client)),
      };
      const workload = new TopicWorkload(dependencies, plan);
      this.world = cluster.world;
      this.history = workload.history;
      script = new TopicsScript(cluster, plan, workload);
      script.faultGateways = plan.hasGateways ? () => gateways.strike() : undefined;
      return Promise.race([workload.failed, gateways.failed, script.run()]);
    }).catch((error) => {
      throw error instanceof SimulationFailure ? error.cause : error;
    });
    expectNoAssessment(outcomesOf(this.trace, 'grave'));
    const history = this.history as History;
    requireCorrect(history);
    for (const { code } of history.errors) {
      script.count(code);
    }
    return {
      steps: entryCount,
      virtualMs,
      messages: history.publishes.length,
      checkedLength: history.publishes.reduce((sum, { length }) => sum + length, 0),
      images: 0,
      actions: script.actions,
      fingerprint: createHash('sha256').update(this.trace.join()).digest().readInt32LE(),
    };
  }
}
