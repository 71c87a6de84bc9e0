// SPDX-License-Identifier: Apache-2.0
/** The live page of the ledger sample. */
import { tmpdir } from 'node:os';
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { Viewer } from './support/viewer.ts';

let viewer: Viewer;
let nodes: ClusterNodes;

afterAll(async () => {
  await viewer?.close();
  await nodes.stopAll();
  await nodes.close();
});

async function submit(button: string, fields: Readonly<Record<string, string>>): Promise<void> {
  const form = viewer.page.locator('form', { has: viewer.page.getByRole('button', { name: button }) });
  for (const [name, value] of Object.entries(fields)) {
    await form.getByLabel(name, { exact: true }).fill(value);
  }
  await viewer.press(button);
}

it('opens accounts, transfers, explains a rejection, and shows what others do', async () => {
  nodes = await ClusterNodes.plan({ count: 1, parentDirectory: tmpdir() });
  const member = nodes.serveSample(0, 'ledger-member', ['--http', '127.0.0.1:0']);
  viewer = await Viewer.launch();
  const url = await nodes.until(() => /ledger: (\S+)\n/.exec(member.stdout)?.[1], 'a URL', 90_000);
  await viewer.page.goto(url);
  await submit('Open', { account: 'ann', amount: '1000' });
  await viewer.sees(/ann 1000 0/);
  await fetch(`${url}/accounts`, { method: 'POST', body: '{"account": "bob", "amount": "0"}' });
  await viewer.sees(/bob 0 0/);
  await submit('Transfer', { from: 'ann', to: 'bob', amount: '100' });
  await viewer.sees(/ann 899 0 .*bob 100 0 .*transferred from=ann/);
  await submit('Transfer', { amount: '5000' });
  await viewer.sees(/rejected: NO_FUNDS available=899/);
  await viewer.screenshot('ledger');
  await viewer.page.reload();
  await viewer.sees(/Events 2 transferred .* 0 opened/);
  member.signal('SIGTERM');
  await viewer.sees(/no connection/);
  expect(viewer.complaints).toEqual([]);
});
