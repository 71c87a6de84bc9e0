// SPDX-License-Identifier: Apache-2.0
import { copyTopic } from '@aeron/topics/tool/copy-topic';
import * as v from 'valibot';
import { range, run } from './fixture.ts';

it('a copy has the keys, headers and values, and continues after an interruption among the messages of others', () =>
  run(
    async ({ client }) => {
      const schema = v.unknown();
      const raw = await client.topic('old', { maxAge: '7d', encoding: 'any' });
      await (await client.topic('old', { schema })).publish({ amount: 5n }, { key: 'k', headers: { a: 'b' }, id: 'i' });
      await Promise.all(range(1500).map((n) => raw.publish(Uint8Array.of(0xff, n, n >> 8), { key: `k${n}` })));
      const copy = { source: client, target: client, name: 'old', newName: 'new' };
      const stop = new AbortController();
      await expect(copyTopic({ ...copy, signal: stop.signal, onProgress: () => stop.abort() })).rejects.toThrow();
      const target = await client.topic('new', { create: false });
      const { maxAgeMs, nextOffset } = await target.info();
      expect([maxAgeMs, nextOffset < 1501]).toEqual([7 * 86_400_000, true]);
      await Promise.all(range(20).map(() => target.publish('other', { key: 'other' })));
      const again = () => copyTopic({ ...copy, signal: new AbortController().signal, onProgress: () => undefined });
      expect([await again(), await again()]).toEqual([1501 - nextOffset, 0]);
      const contentsOf = async (name: string) => {
        const contents = [];
        for await (const { key, headers, value } of (await client.topic(name, { schema })).read({ end: 'now' })) {
          contents.push({ key, headers, value });
        }
        return contents.filter(({ key }) => key !== 'other');
      };
      expect(await contentsOf('new')).toEqual(await contentsOf('old'));
    },
    { nodes: 1 },
  ));
