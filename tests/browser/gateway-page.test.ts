// SPDX-License-Identifier: Apache-2.0
/** The web page of the guide to the gateway, from a declared origin and from a foreign one. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { serve } from '@aeron/topics';
import { http } from '../support/gateway-http.ts';
import { readBlocks } from '../support/markdown.ts';
import { freeAddress } from '../support/ports.ts';
import { Viewer } from './support/viewer.ts';

const GUIDE = join(__dirname, '..', '..', 'docs', 'guides', 'topics', 'gateway.md');

it('a declared page follows and publishes, and a foreign one changes nothing', async () => {
  const html = readBlocks(GUIDE).find(({ fileName }) => fileName === 'trips.html')?.text;
  const site = createServer((_, response) =>
    response.setHeader('content-type', 'text/html').end(html?.replace('http://localhost:9080', `${member.gatewayUrl}`)),
  );
  await once(site.listen(0, '127.0.0.1'), 'listening');
  const { port } = site.address() as AddressInfo;
  const directory = mkdtempSync(join(tmpdir(), 'aeron-page-'));
  const gateway = { address: 'localhost:0', origins: [`http://localhost:${port}`] };
  const member = await serve({ self: await freeAddress(), directory, gateway });
  const token = member.gatewayToken;
  const viewer = await Viewer.launch();
  const { page } = viewer;
  try {
    await http(`${member.gatewayUrl}/topics/trips/messages`, { json: { km: 3 }, token });
    await page.goto(`http://localhost:${port}/#${token}`);
    await page.getByRole('button').click();
    await page.getByText('5 km').waitFor();
    expect(await page.getByRole('listitem').allTextContents()).toEqual(['3 km', '5 km']);

    await page.goto(`http://127.0.0.1:${port}`);
    const url = `${member.gatewayUrl}/topics/planted/messages`;
    await page.evaluate(`Promise.allSettled([fetch('${url}', { method: 'POST', mode: 'no-cors', body: 'a' })])`);
    expect((await http(url, { token })).status).toBe(404);
  } finally {
    await viewer.close();
    site.close();
    await member.close();
    rmSync(directory, { recursive: true });
  }
});
