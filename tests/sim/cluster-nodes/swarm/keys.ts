// SPDX-License-Identifier: Apache-2.0

import type { SimulatedCluster } from '@aeron/cluster/testing';
import { testKey, writeKeys } from '@aeron/driver/testing/security-harness';
import { HOSTILE_HOST } from '../../hostile/hostile-fixture.ts';

/**
 * Gives each node and the host of the clients a key, and all of them the same peers file. It also lists the hostile
 * client.
 */
export function giveKeys({ world, nodes }: SimulatedCluster, clientRole: 'client' | 'member' = 'client'): void {
  const { cryptography } = world.platform('clients');
  const keys = [
    ...nodes.map(({ host }) => testKey(cryptography, host.name)),
    testKey(cryptography, 'clients', clientRole),
  ];
  for (const key of keys) {
    writeKeys(world, key.name, key, [...keys, testKey(cryptography, HOSTILE_HOST, 'client')]);
  }
}
