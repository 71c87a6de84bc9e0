// SPDX-License-Identifier: Apache-2.0
/** The scenario `cluster-nodes`: real nodes under random faults. See ADR 107. */

import { createHash } from 'node:crypto';
import { SimulationFailure, simulate } from '@aeron/cluster/testing';
import type { SimulatedRun } from '../../scenarios.ts';
import type { RunSummary } from '../../simulation.ts';
import { createTally } from '../tally-service.ts';
import { choosePlan, type Plan } from './plan.ts';
import { Script } from './script.ts';

export class SwarmRun implements SimulatedRun {
  world = { nowNs: 0 };
  readonly trace: string[];
  readonly #seed: number;
  readonly #plan: Plan;

  constructor(seed: number, plan = choosePlan(seed)) {
    this.#seed = seed;
    this.#plan = plan;
    this.trace = [JSON.stringify(plan)];
  }

  async run(): Promise<RunSummary> {
    const { nodes, stepMs, properties, serviceCount } = this.#plan;
    const service = Array.from({ length: serviceCount }, () => createTally);
    const log = (line: string): void => void this.trace.push(line);
    const options = {
      seed: this.#seed,
      nodes,
      stepMs,
      properties,
      service,
      log,
      allowsNodeFailures: true,
      allowsServiceErrors: false,
    };
    let script!: Script;
    const { virtualMs, entryCount } = await simulate(options, (cluster) => {
      this.world = cluster.world;
      script = new Script(cluster, this.#plan);
      return script.run();
    }).catch((error) => {
      throw error instanceof SimulationFailure ? error.cause : error;
    });
    const { load, actions } = script;
    return {
      steps: entryCount,
      virtualMs,
      messages: load.answers.size,
      checkedLength: load.sentLength,
      images: 0,
      actions: actions.set('back pressure', load.backPressureCount),
      fingerprint: createHash('sha256').update(this.trace.join()).digest().readInt32LE(),
    };
  }
}
