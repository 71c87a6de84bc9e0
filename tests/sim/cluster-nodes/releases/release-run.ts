// SPDX-License-Identifier: Apache-2.0
/** The scenario `service-releases`: a service gets its second release, correctly or not, and loses nothing. */
import { ok } from 'node:assert';
import { createHash } from 'node:crypto';
import { SimulationFailure } from '@aeron/cluster/testing';
import { MemoryPool } from '@aeron/core/internal-testing';
import type { Properties } from '../../../settings/row.ts';
import type { SimulatedRun } from '../../scenarios.ts';
import type { RunSummary } from '../../simulation.ts';
import { ReleaseOperator } from './release-operator.ts';
import { chooseReleasePlan, type ReleasePlan } from './release-plan.ts';
import { runSbeShop } from './sbe-shop.ts';
import { runTypedShop } from './typed-shop.ts';

/** The settings on which the guarantees for a release depend. */
const PROPERTIES = {
  'aeron.cluster.app.version.strict': 'true',
  'aeron.cluster.service.divergence.check': 'true',
  'aeron.cluster.accept.changed.code': 'false',
};
/** A process runs one seed at a time. */
const memory = new MemoryPool();

export class ReleaseRun implements SimulatedRun {
  world = { nowNs: 0 };
  readonly trace: string[];
  readonly #seed: number;
  readonly #plan: ReleasePlan;

  constructor(seed: number, plan = chooseReleasePlan(seed)) {
    this.#seed = seed;
    this.#plan = plan;
    this.trace = [JSON.stringify(plan)];
  }

  async run(drawn: Properties = {}): Promise<RunSummary> {
    const plan = this.#plan;
    const options = {
      seed: this.#seed,
      stepMs: 4,
      properties: { ...drawn, ...PROPERTIES },
      log: (line: string) => void this.trace.push(line),
      memory,
      allowsNodeFailures: true,
      allowsServiceErrors: false,
      checksDeterminism: false, // The members must notice without help.
    };
    let operator!: ReleaseOperator;
    memory.reclaim();
    const { entryCount, virtualMs } = await (plan.kind === 'sbe' ? runSbeShop : runTypedShop)(plan, options, (shop) => {
      this.world = shop.cluster.world;
      operator = new ReleaseOperator(shop, plan);
      return operator.run();
    }).catch((error) => {
      throw error instanceof SimulationFailure ? error.cause : error;
    });
    // With a forgotten version, the members can't tell the release from corruption.
    const repair = this.trace.find((line) => /REPAIR_NEEDED/.test(line) && /\d diverged/.test(line));
    ok(repair === undefined || plan.version === 'forgotten', `a member has given up its data for a release: ${repair}`);
    return {
      steps: entryCount,
      virtualMs,
      messages: operator.confirmed.size,
      checkedLength: 0,
      images: 0,
      actions: new Map([[`${plan.kind} ${plan.change}`, 1], ...operator.actions]),
      fingerprint: createHash('sha256').update(this.trace.join()).digest().readInt32LE(),
    };
  }
}
