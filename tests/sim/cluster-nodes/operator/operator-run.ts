// SPDX-License-Identifier: Apache-2.0
/**
 * The scenario `cluster-operator`: real nodes and tools in the hands of an operator who makes mistakes. See
 * docs/internals/testing.md#random-runs.
 */

import { createHash } from 'node:crypto';
import { SimulationFailure, simulate } from '@aeron/cluster/testing';
import { MemoryPool } from '@aeron/core/internal-testing';
import type { Properties } from '../../../settings/row.ts';
import type { SimulatedRun } from '../../scenarios.ts';
import type { RunSummary } from '../../simulation.ts';
import { ACTIONS, type ActionContext } from './actions.ts';
import type { Cluster, MemberMachine } from './machine.ts';
import { MembershipOperator } from './operator.ts';
import { createWriteList } from './writes.ts';

const ACTION_COUNT = 5;
const STEP_MS = 16;
const IDLE_STEP_MS = 3 * STEP_MS;
/** A process runs one seed at a time. */
const memory = new MemoryPool();

export class OperatorRun implements SimulatedRun {
  world = { nowNs: 0 };
  readonly trace: string[] = [];
  readonly #seed: number;

  constructor(seed: number) {
    this.#seed = seed;
  }

  async run(drawn: Properties = {}): Promise<RunSummary> {
    const seed = this.#seed;
    const log = (line: string): void => void this.trace.push(line);
    const nodes = seed % 3 === 0 ? 3 : 1;
    const options = {
      service: createWriteList,
      seed,
      nodes,
      stepMs: STEP_MS,
      properties: drawn,
      log,
      memory,
      allowsNodeFailures: true,
      // A response names the incarnation, so it differs when a restored member replays it.
      checksDeterminism: false,
    };
    let operator!: MembershipOperator;
    memory.reclaim();
    const { entryCount, virtualMs } = await simulate(options, (cluster) => {
      this.world = cluster.world;
      operator = new MembershipOperator(cluster);
      return operate(cluster, { operator, images: [] });
    }).catch((error) => {
      throw error instanceof SimulationFailure ? error.cause : error;
    });
    return {
      steps: entryCount,
      virtualMs,
      messages: operator.writeChecker.responseCount,
      checkedLength: 0,
      images: 0,
      actions: operator.actions,
      fingerprint: createHash('sha256').update(this.trace.join()).digest().readInt32LE(),
    };
  }
}

async function operate(cluster: Cluster, fixture: ActionContext): Promise<void> {
  const { images, operator } = fixture;
  const { random } = cluster;
  cluster.permitLoss(); // the write checker knows which losses were announced
  cluster.setIdleStep(IDLE_STEP_MS);
  await operator.recover();
  for (let index = 0; index < ACTION_COUNT; index++) {
    const machine = index === 0 ? (operator.members[0] as MemberMachine) : random.pick(operator.members);
    const { incarnationId } = operator.writeChecker;
    images.push({ machine, files: machine.image(), incarnationId, voterCount: operator.voters.length });
    const choices = Object.entries(ACTIONS).flatMap((row) => Array<typeof row>(row[1].weight(fixture)).fill(row));
    const [name, action] = random.pick(choices);
    operator.count(name);
    await action.run(fixture);
    await operator.recover();
  }
}
