// SPDX-License-Identifier: Apache-2.0
/** Two callers with keys of their own: `clients` is the light one, and `heavy` has another machine. */
import { Aeron } from '@aeron/client';
import type { ClusterConnectOptions } from '@aeron/cluster';
import type { SimulatedCluster } from '@aeron/cluster/testing';
import { wokenPlatform } from '@aeron/core/testing';
import { MediaDriver } from '@aeron/driver';
import { KEY_PROPERTIES, testKey, writeKeys } from '@aeron/driver/testing/security-harness';
import { SIMULATION_PROPERTIES } from '../../../packages/cluster/src/testing/kit/simulation-options.ts';

const HEAVY = 'heavy';
const STEP_MS = 4;
const LIGHT_CALL_MS = 1000;

export const STAGE = {
  seed: Number(process.env['SEED'] ?? 1),
  stepMs: STEP_MS,
  nodes: 1,
  properties: KEY_PROPERTIES,
  prepare: (cluster: SimulatedCluster) => giveKeys(cluster, [HEAVY, 'clients']),
};

function giveKeys({ world, nodes }: SimulatedCluster, clientNames: readonly string[]): void {
  const { cryptography } = world.platform('clients');
  const keys = [
    ...nodes.map(({ host }) => testKey(cryptography, host.name)),
    ...clientNames.map((name) => testKey(cryptography, name, 'client')),
  ];
  for (const key of keys) {
    writeKeys(world, key.name, key, keys);
  }
}

export function revokeHeavy(cluster: SimulatedCluster): void {
  giveKeys(cluster, ['clients']);
}

/** Starts the media driver of the heavy caller. @returns the options by which a client uses it. */
export async function heavyMachine({ world }: SimulatedCluster): Promise<ClusterConnectOptions & { aeron: Aeron }> {
  const platform = world.platform(HEAVY);
  const errorHandler = (): void => undefined;
  const { aeronDirectoryName, invoker } = await MediaDriver.launch({
    platform: wokenPlatform(world.platform(HEAVY)),
    properties: { ...SIMULATION_PROPERTIES, ...KEY_PROPERTIES },
    errorHandler,
    notice: () => undefined,
    threadingMode: 'INVOKER',
  });
  const work = (): void => {
    invoker.invoke();
    platform.scheduler.after(STEP_MS, work, false);
  };
  work();
  const aeron = await Aeron.connect({ platform, aeronDirectoryName, errorHandler });
  return { aeron, platform, errorHandler, egressChannel: `aeron:udp?endpoint=${HEAVY}:0` };
}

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
