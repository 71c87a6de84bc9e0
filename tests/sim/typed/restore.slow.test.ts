// SPDX-License-Identifier: Apache-2.0
/** A client that outlives a restore of its cluster. */

import { defineService, table } from '@aeron/typed';
import { simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';
import { BACKUP, BackupFixture, VAULT } from '../cluster-nodes/backup/backup-fixture.ts';

const service = defineService({ version: 1, state: { rows: table<true, number>() } }).command(
  'add',
  v.void(),
  ({ state }) => {
    state.rows.set(state.rows.size, true);
    return state.rows.size - 1;
  },
);

it('runs commands in the order of their calls, while their client registers again', () =>
  simulateService({ service, nodes: 1, stepMs: 4 }, async ({ cluster, connect }) => {
    const fixture = new BackupFixture(cluster as never);
    const client = await connect({ errorHandler: () => undefined });
    const { incarnationId } = client.cluster;
    await fixture.tool(VAULT, BACKUP, ['backup', fixture.endpoints]);
    cluster.permitLoss();
    await fixture.restoreAll();
    await cluster.until(() => client.cluster.isConnected && client.cluster.incarnationId !== incarnationId);
    const calls: Promise<number>[] = [];
    while (calls.length < 20) {
      calls.push(client.add());
      await cluster.advance(4);
    }
    expect(await Promise.all(calls)).toEqual(calls.map((_, index) => index));
  }));

it('restore advises the commands of typed services, with and without a snapshot', () =>
  simulateService({ service, nodes: 1, stepMs: 4 }, async ({ cluster, connect }) => {
    const fixture = new BackupFixture(cluster as never);
    await (await connect()).add();
    for (const directory of ['/from-log', '/from-snapshot']) {
      await fixture.tool(VAULT, BACKUP, ['backup', fixture.endpoints]);
      const output = await fixture.tool(VAULT, BACKUP, ['restore', `${directory}/cluster`, `${directory}/archive`]);
      expect([directory, output]).toEqual([directory, expect.stringContaining('set-limit')]);
      await fixture.tool('node0', '/data/cluster', ['snapshot']);
    }
  }));
