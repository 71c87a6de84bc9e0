// SPDX-License-Identifier: Apache-2.0
/** At a full disk a typed service refuses commands that need space, and serves all else. See ADR 237. */
import { simulateService } from '@aeron/cluster/testing';
import { defineService, table } from '@aeron/cluster/typed';
import * as v from 'valibot';
import { hasReported } from '../cluster-nodes/counter-service.ts';

const RESERVE_LENGTH = 8 * 1024 * 1024;

const service = defineService({ version: 1, topics: true, state: { rows: table<number>() } })
  .command('add', v.string(), ({ state }, key) => void state.rows.set(key, 1))
  .query('size', v.void(), ({ state }) => state.rows.size);

it('refuses commands without logging them, also beside an allowed one, until the floor closes the ingress', () =>
  simulateService(
    { service, stepMs: 4, properties: { 'aeron.cluster.storage.reserve': String(RESERVE_LENGTH) } },
    async ({ cluster, connect }) => {
      const client = await connect();
      const fill = async (freeLength: number, text: string): Promise<void> => {
        for (const node of cluster.nodes) {
          node.fillDisk(freeLength);
        }
        await cluster.until(() => cluster.nodes.every((node) => hasReported(node, text)));
      };
      const codeOf = (call: Promise<unknown>) => call.catch(({ code, outcome }) => `${code} ${outcome}`);
      await Promise.all(['a', 'b', 'c'].map((key) => client.add(key)));
      const topic = await client.topic('t');
      await topic.publish('');
      for await (const _ of topic.consume('a')) {
        break;
      }
      await fill(RESERVE_LENGTH / 2, 'refuses commands that need space');
      const late = await connect();
      const { entryCount } = cluster;
      const refused = await Promise.all(Array.from({ length: 50 }, (_, index) => codeOf(client.add(`x${index}`))));
      expect(new Set(refused)).toEqual(new Set(['DISK_FULL not-applied']));
      expect(cluster.entryCount).toBe(entryCount);
      const drop = topic.dropConsumer.bind(topic);
      const mixed = [client.add('d'), drop('a'), client.add('e'), drop('a'), topic.publish(''), client.add('f')];
      const full = 'DISK_FULL not-applied';
      expect(await Promise.all(mixed.map(codeOf))).toEqual([full, true, full, false, full, full]);
      expect(await late.size()).toBe(3);
      await fill(RESERVE_LENGTH / 5, 'takes no messages');
      expect(await codeOf(drop('none', { timeoutMs: 1000 }))).toBe('TIMEOUT unknown');
      for (const node of cluster.nodes) {
        node.freeDisk();
      }
      await cluster.poll(async () => (await codeOf(client.add('g'))) === undefined);
      expect(await late.size()).toBe(4);
    },
  ));
