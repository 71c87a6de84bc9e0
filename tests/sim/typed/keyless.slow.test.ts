// SPDX-License-Identifier: Apache-2.0
/**
 * A cluster with keys whose ingress is open to clients without one.
 */

import { KEY_PROPERTIES } from '@aeron/driver/testing/security-harness';
import { defineService, table } from '@aeron/typed';
import { simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';
import { giveKeys } from '../cluster-nodes/swarm/keys.ts';

const service = defineService({ version: 1, state: { rows: table<number>() } }).command('one', v.void(), () => 1);
const ingressChannel = 'aeron:udp?term-length=64k|security=off';
const properties = {
  ...KEY_PROPERTIES,
  'aeron.cluster.ingress.channel': ingressChannel,
  'aeron.cluster.egress.channel': 'aeron:udp?security=off',
  'aeron.cluster.authorisation.service.supplier': 'ALLOW_ALL',
};
const options = { service, nodes: 1, seed: 1, stepMs: 8, log: () => undefined, properties, prepare: giveKeys };

it('a client without a key is no administrator, also in a replay, and cannot change the members', () =>
  simulateService(options, async ({ cluster, connect }) => {
    const channels = { ingressChannel, egressChannel: 'aeron:udp?endpoint=clients:0|security=off' };
    const client = await connect(channels);
    const { memoryLimits } = await client.status();
    expect(await client.one()).toBe(1);
    await expect(client.cluster.addMember('node1:9100', { standby: true })).rejects.toThrow('not authorised');
    await expect(client.setLimit('tableMemoryBytes', '64k')).rejects.toMatchObject({ code: 'FORBIDDEN' });
    await client.close();
    cluster.leader?.kill();
    await cluster.recover();
    expect(await (await connect(channels)).status()).toMatchObject({ memoryLimits });
  }));
