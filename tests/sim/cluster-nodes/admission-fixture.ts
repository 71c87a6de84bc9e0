// SPDX-License-Identifier: Apache-2.0
/** Two callers with their own keys: `clients` is the light one, and `heavy` has another machine. */
import type { SimulatedCluster } from '@aeron/cluster/testing';
import { KEY_PROPERTIES } from '@aeron/driver/testing/security-harness';
import { SEED } from '../../support/seed.ts';
import { listKeys, startMachine } from './caller-machines.ts';

const HEAVY = 'heavy';
const STEP_MS = 4;
const LIGHT_CALL_MS = 1000;

export const STAGE = {
  seed: SEED,
  stepMs: STEP_MS,
  nodes: 1,
  properties: KEY_PROPERTIES,
  prepare: (cluster: SimulatedCluster) => listKeys(cluster, { [HEAVY]: 'client', clients: 'client' }),
};

export function revokeHeavy(cluster: SimulatedCluster): void {
  listKeys(cluster, { clients: 'client' });
}

export const heavyMachine = (cluster: SimulatedCluster) => startMachine(cluster, HEAVY, STEP_MS);

/** Calls that are started together, as with `Promise.all`. */
export class Batch {
  doneCount = 0;
  readonly failures = new Set<string>();
  readonly ended: Promise<unknown>;

  constructor(count: number, call: (index: number) => Promise<unknown>) {
    const onFailure = (error: { code: string }) => this.failures.add(error.code);
    this.ended = Promise.all(Array.from({ length: count }, (_, i) => call(i).then(() => this.doneCount++, onFailure)));
  }
}

/** Makes one call after the other for this time. Each must take at most a second. */
export async function expectLightCalls(cluster: SimulatedCluster, call: () => Promise<unknown>, durationMs = 1500) {
  for (const endMs = cluster.nowMs + durationMs; cluster.nowMs < endMs; await cluster.advance(50)) {
    const startMs = cluster.nowMs;
    await call();
    expect(cluster.nowMs - startMs).toBeLessThanOrEqual(LIGHT_CALL_MS);
  }
}

export const commitPositionOf = ({ leader }: SimulatedCluster): number =>
  leader?.counter('COMMIT_POSITION')?.get() ?? 0;
