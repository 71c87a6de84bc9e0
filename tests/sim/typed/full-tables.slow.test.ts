// SPDX-License-Identifier: Apache-2.0
/** Full tables are a state of the service: growing fails, all else works, and an operator can end it. */

import type { SimulatedNode } from '@aeron/cluster/testing';
import { defineService, table } from '@aeron/typed';
import { simulateService } from '@aeron/typed/testing';
import { TypedTool } from '@aeron/typed/tool';
import * as v from 'valibot';

const LIMIT = 100_000;
const TEXT = 'x'.repeat(4000);
const service = defineService({ version: 1, state: { rows: table<string>() }, limits: { tableMemoryBytes: LIMIT } })
  .timer('expire', v.string(), ({ state }, text) => void state.rows.set('expired', `${text}${text}`))
  .command('put', v.tuple([v.string(), v.string()]), ({ state }, [id, text]) => void state.rows.set(id, text))
  .command('drop', v.string(), ({ state }, id) => state.rows.delete(id))
  .command('plan', v.string(), ({ after }, text) => after(60_000).expire(text))
  .command('cancel', v.number(), ({ cancel }, id) => cancel(id))
  .query('has', v.string(), ({ state }, id) => state.rows.has(id));
const options = { service, stepMs: 8, allowsServiceErrors: true };
const full = { code: 'LIMIT_REACHED', outcome: 'not-applied', message: expect.stringContaining('the tables are full') };

async function fill(put: (row: [string, string]) => Promise<unknown>, prefix: string): Promise<number> {
  for (let count = 0; ; count++) {
    const error = await put([`${prefix}${count}`, TEXT]).then(
      () => undefined,
      (thrown) => thrown,
    );
    if (error !== undefined) {
      expect(error).toMatchObject(full);
      return count;
    }
  }
}

it('at the limit only growing fails, on each member and after a snapshot, until an operator raises it', () =>
  simulateService(options, async ({ cluster, connect }) => {
    const client = await connect();
    const timerId = await client.plan(TEXT);
    const count = await fill(client.put, 'a');
    expect(count).toBe(22);
    await expect(client.plan(TEXT)).rejects.toMatchObject(full);
    await cluster.until(() =>
      cluster.nodes.every(({ errors }) => /approaching a service limit: name=tableMemoryBytes/.test(errors.join())),
    );
    await client.put(['a0', TEXT.toUpperCase()]);
    expect([await client.has('a1'), await client.drop('a1')]).toEqual([true, true]);
    await client.cancel(timerId);
    expect(await fill(client.put, 'b')).toBe(2);

    await client.drop('b0');
    await client.plan('short');
    const { tableMemoryUsedBytes } = await client.status();
    await cluster.snapshot();
    cluster.nodes.map((node) => node.losePower());
    await cluster.recover();
    expect(await client.status()).toMatchObject({ tableMemoryUsedBytes, memoryLimits: { tableMemoryBytes: LIMIT } });

    const lines: string[] = [];
    const { host } = cluster.nodes.find((node) => node !== cluster.leader) as SimulatedNode;
    const tool = new TypedTool('/data', {
      platform: cluster.world.platform(host.name),
      print: (line) => lines.push(line),
    });
    expect(await tool.run('set-limit', 'tableMemoryBytes', 'much')).toBe(1);
    expect(await tool.run('set-limit', 'maxWork', '1m')).toBe(1);
    expect(await tool.run('set-limit', 'tableMemoryBytes', '200k')).toBe(0);
    expect(lines).toEqual([
      expect.stringContaining('expected a size'),
      expect.stringContaining('name=maxWork'),
      expect.stringContaining('tableMemoryBytes=204800'),
      expect.stringContaining('--max-old-space-size=345'),
    ]);
    await cluster.snapshot();
    (await cluster.awaitLeader()).kill();
    await cluster.recover();
    expect(await fill(client.put, 'c')).toBeGreaterThan(count);

    // Above a limit that was lowered, a command may still shrink the tables.
    expect((await client.setLimit('tableMemoryBytes', null)).memoryLimits.tableMemoryBytes).toBe(LIMIT);
    await client.put(['c0', 'shorter']);
    await expect(client.put(['c0', 'much longer'])).rejects.toMatchObject(full);
  }));

it('the default fits the heap, and each member reports if its heap is too small for a limit @weekly', () =>
  simulateService({ ...options, service: defineService({ version: 1 }) }, async ({ cluster, connect }) => {
    const client = await connect();
    expect((await client.status()).memoryLimits).toMatchObject({
      tableMemoryBytes: 2 ** 30,
      keyMemoryBytes: 2 ** 28,
    });
    const hasWarned = ({ errors }: SimulatedNode) =>
      /can run out of heap.*--max-old-space-size=\d+/.test(errors.join());
    await cluster.throughout(1000, () => expect(cluster.nodes.some(hasWarned)).toBe(false));
    await client.setLimit('tableMemoryBytes', '4g');
    await cluster.until(() => cluster.nodes.every(hasWarned));
  }));

it('only an administrator changes a limit', () =>
  simulateService({ ...options, nodes: 1, service: service.allow('admin', () => false) }, async ({ connect }) => {
    await expect((await connect()).setLimit('tableMemoryBytes', '1g')).rejects.toMatchObject({ code: 'FORBIDDEN' });
  }));
