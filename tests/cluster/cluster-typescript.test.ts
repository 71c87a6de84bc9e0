// SPDX-License-Identifier: Apache-2.0
/** `aeron-cluster` loads TypeScript that Node can't load, and says why a module fails. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ClusterNodes } from '../support/cluster-nodes.ts';

jest.setTimeout(300_000);

const SERVICE = `import type { ClusteredService } from '@aeron/cluster';
import { Way } from './way.js';

export const createService = (): ClusteredService => ({
  onSessionMessage: (session) => session?.send(Way.Log),
  onQuery(session, _buffer, _offset, length) {
    if (length === 0) throw new Error('empty query');
    session.send(Way.Barrier);
  },
});
`;

/** @returns nodes whose service is `service.ts` in their folder. */
async function planWith(source: string): Promise<ClusterNodes> {
  const options = { count: 1, service: '' };
  const nodes = await ClusterNodes.plan(options);
  options.service = join(nodes.folder, 'service.ts');
  writeFileSync(options.service, source);
  writeFileSync(join(nodes.folder, 'way.ts'), `export enum Way { Log = 'log', Barrier = 'barrier' }`);
  return nodes;
}

it('runs a service with an enum and an import by its compiled name, and its stacks have the right lines', async () => {
  await using nodes = await planWith(SERVICE);
  await nodes.startAll();
  const client = await nodes.connect();
  client.offerQuery('');
  const answers = await Promise.all([client.request('a', () => true), client.query('b', () => true)]);
  expect(answers.map((answer) => answer.text())).toEqual(['log', 'barrier']);
  expect((await nodes.stop(0))?.stderr).toMatch(/in onQuery: empty query.*service\.ts:7/s);
});

it.each([
  ["import './forgotten.ts';", 'forgotten.ts'],
  ['const fee: = 1;', 'Unexpected token'],
])('names the cause if the service is %s @weekly', async (source, cause) => {
  await using nodes = await planWith(source);
  expect((await nodes.spawn(0).ended).stderr).toContain(cause);
});
