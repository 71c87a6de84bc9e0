// SPDX-License-Identifier: Apache-2.0
/** The scenario `cluster-nodes`: real nodes under random faults. See docs/internals/testing.md#random-runs. */

import { createHash } from 'node:crypto';
import { type SimulatedCluster, SimulationFailure, simulate } from '@aeron/cluster/testing';
import { MemoryPool } from '@aeron/core/internal-testing';
import { KEY_PROPERTIES } from '@aeron/driver/testing/security-harness';
import type { Properties } from '../../../settings/row.ts';
import { expectNoAssessment, outcomesOf } from '../../advice/check-output.ts';
import { Attacker } from '../../attacker.ts';
import { HOSTILE_PROPERTIES } from '../../hostile/hostile-fixture.ts';
import type { SimulatedRun } from '../../scenarios.ts';
import type { RunSummary } from '../../simulation.ts';
import { createTally } from '../tally-service.ts';
import { prepareForeignVolumes } from './accidents.ts';
import { giveKeys } from './keys.ts';
import { choosePlan, type Plan } from './plan.ts';
import { ALLOW_JOINS } from './replacement.ts';
import { Script } from './script.ts';

/** A process runs one seed at a time. */
const memory = new MemoryPool();

export class SwarmRun implements SimulatedRun {
  world = { nowNs: 0 };
  readonly trace: string[];
  readonly #seed: number;
  readonly #plan: Plan;
  /** Whether the drivers have keys, and the network has an attacker. */
  readonly #isSecure: boolean;

  constructor(seed: number, plan = choosePlan(seed), isSecure = false) {
    this.#isSecure = isSecure;
    this.#seed = seed;
    this.#plan = plan;
    this.trace = [JSON.stringify(plan)];
  }

  #prepare(cluster: SimulatedCluster): void {
    const { memoryLimitMiB } = this.#plan;
    for (const { host } of cluster.nodes) {
      host.disk.volumeOf('/dev/shm').memoryLimitBytes = memoryLimitMiB && memoryLimitMiB * 2 ** 20;
    }
    if (this.#isSecure) {
      giveKeys(cluster);
    }
  }

  async run(drawn: Properties = {}): Promise<RunSummary> {
    const { nodes, stepMs, properties, serviceCount, hasHostileClient } = this.#plan;
    const service = Array.from({ length: serviceCount }, () => createTally);
    const log = (line: string): void => void this.trace.push(line);
    const options = {
      seed: this.#seed,
      nodes,
      stepMs,
      properties: {
        ...drawn,
        ...properties,
        ...(hasHostileClient && HOSTILE_PROPERTIES),
        ...(this.#isSecure && KEY_PROPERTIES),
      },
      prepare: (cluster: SimulatedCluster) => this.#prepare(cluster),
      module: () => ({ authorisationService: ALLOW_JOINS }),
      service,
      log,
      memory,
      allowsNodeFailures: true,
      allowsServiceErrors: false,
    };
    if (this.#plan.accident === 'volume-of-another-cluster') {
      await prepareForeignVolumes();
    }
    memory.reclaim();
    let script!: Script;
    let attacker: Attacker | undefined;
    const { virtualMs, entryCount } = await simulate(options, (cluster) => {
      this.world = cluster.world;
      attacker = this.#isSecure ? new Attacker(cluster.world) : undefined;
      script = new Script(cluster, this.#plan, this.#isSecure);
      return script.run();
    }).catch((error) => {
      throw error instanceof SimulationFailure ? error.cause : error;
    });
    expectNoAssessment(outcomesOf(this.trace, 'grave'));
    const { load, actions } = script;
    if (attacker !== undefined) {
      attacker.check();
      actions.set('attack', attacker.attackCount);
    }
    return {
      steps: entryCount,
      virtualMs,
      messages: load.responses.size,
      checkedLength: load.sentLength,
      images: 0,
      actions: actions.set('back pressure', load.backPressureCount),
      fingerprint: createHash('sha256').update(this.trace.join()).digest().readInt32LE(),
    };
  }
}
