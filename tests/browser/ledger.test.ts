// SPDX-License-Identifier: Apache-2.0
/** The live page of the ledger sample. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child } from '../support/child.ts';
import { freeAddress } from '../support/ports.ts';
import { until } from '../support/until.ts';
import { Viewer } from './support/viewer.ts';

const PROGRAM = join(__dirname, '../../samples/dist/ledger-member.js');

const directory = mkdtempSync(join(tmpdir(), 'aeron-ledger-'));
let viewer: Viewer;
let member: Child;

afterAll(async () => {
  await viewer?.close();
  member?.signal('SIGTERM');
  await member?.ended;
  rmSync(directory, { recursive: true, force: true });
});

async function submit(button: string, fields: Readonly<Record<string, string>>): Promise<void> {
  const form = viewer.page.locator('form', { has: viewer.page.getByRole('button', { name: button }) });
  for (const [name, value] of Object.entries(fields)) {
    await form.getByLabel(name, { exact: true }).fill(value);
  }
  await viewer.press(button);
}

it('opens accounts, transfers, explains a refusal, and shows what others do', async () => {
  const args = ['--directory', directory, '--self', await freeAddress(), '--http', '127.0.0.1:0'];
  member = new Child(PROGRAM, args);
  viewer = await Viewer.launch();
  const url = await until(
    () => /ledger: (\S+)\n/.exec(member.stdout)?.[1],
    () => `a URL: ${member.stderr}`,
    90_000,
  );
  await viewer.page.goto(url);
  await submit('Open', { account: 'ann', amount: '1000' });
  await viewer.sees(/ann 1000 0/);
  await fetch(`${url}/accounts`, { method: 'POST', body: '{"account": "bob", "amount": "0"}' });
  await viewer.sees(/bob 0 0/);
  await submit('Transfer', { from: 'ann', to: 'bob', amount: '100' });
  await viewer.sees(/ann 899 0 .*bob 100 0 .*transferred from=ann/);
  await submit('Transfer', { amount: '5000' });
  await viewer.sees(/refused: NO_FUNDS available=899/);
  await viewer.screenshot('ledger');
  await viewer.page.reload();
  await viewer.sees(/Events 2 transferred .* 0 opened/);
  member.signal('SIGTERM');
  await viewer.sees(/no connection/);
  expect(viewer.complaints).toEqual([]);
});
