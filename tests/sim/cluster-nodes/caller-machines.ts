// SPDX-License-Identifier: Apache-2.0
/** Callers that have their own key and machine. */
import { Aeron } from '@aeron/client';
import type { ClusterConnectOptions } from '@aeron/cluster';
import type { SimulatedCluster } from '@aeron/cluster/testing';
import { testLogger, wakeDrivenPlatform } from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';
import { KEY_PROPERTIES, type TestKey, testKey, writeKeys } from '@aeron/driver/testing/security-harness';
import { SIMULATION_PROPERTIES } from '../../../packages/cluster/src/testing/kit/simulation-options.ts';

/** Lists the keys of the nodes and of these callers on all their machines. Any other key is revoked. */
export function listKeys({ world, nodes }: SimulatedCluster, roles: Readonly<Record<string, TestKey['role']>>): void {
  const { cryptography } = world.platform('clients');
  const keys = [
    ...nodes.map(({ host }) => testKey(cryptography, host.name)),
    ...Object.entries(roles).map(([name, role]) => testKey(cryptography, name, role)),
  ];
  for (const key of keys) {
    writeKeys(world, key.name, key, keys);
  }
}

/** Starts the media driver of a caller. @returns the options by which a client uses it. */
export async function startMachine(
  { world }: SimulatedCluster,
  name: string,
  stepMs: number,
): Promise<ClusterConnectOptions & { aeron: Aeron }> {
  const platform = world.platform(name);
  const errorHandler = (): void => undefined;
  const { aeronDirectoryName, invoker } = await MediaDriver.launch({
    platform: wakeDrivenPlatform(world.platform(name)),
    properties: { ...SIMULATION_PROPERTIES, ...KEY_PROPERTIES },
    errorHandler,
    logger: testLogger(),
    threadingMode: 'INVOKER',
  });
  const work = (): void => {
    invoker.invoke();
    platform.scheduler.after(stepMs, work, false);
  };
  work();
  const aeron = await Aeron.connect({ platform, aeronDirectoryName, errorHandler });
  return { aeron, platform, errorHandler, egressChannel: `aeron:udp?endpoint=${name}:0` };
}
