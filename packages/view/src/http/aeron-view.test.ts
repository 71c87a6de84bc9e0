// SPDX-License-Identifier: Apache-2.0
/** The server, without a browser. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type RequestListener, type RequestOptions, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { StubDriver } from '@aeron/codecs/testing/stub-driver';
import { nodePlatform } from '@aeron/core/internal';
import { RemoteView } from '../monitor/remote-view.ts';
import { removeAddresses } from '../snapshot/remove-addresses.ts';
import { parseSnapshot } from '../snapshot/snapshot-schema.ts';
import { AeronView } from './aeron-view.ts';

const STREAM_COUNT = 1000;
const directory = mkdtempSync(join(tmpdir(), 'secret-'));
let view: AeronView;

beforeAll(async () => {
  const driver = new StubDriver(100 + STREAM_COUNT);
  for (let id = 0; id < STREAM_COUNT; id++) {
    driver.addToStream(
      'PUBLISHER_POSITION_EXCLUSIVE',
      id,
      id,
      'aeron:udp?endpoint=secret:1|control=[fe80::1]:2|mtu=8k|x=secret|secret',
    );
  }
  driver.write(nodePlatform().files, directory, Date.now() + 3_600_000);
  view = await AeronView.launch({ directories: [directory, `${directory}/missing`] });
});

afterAll(async () => {
  await view.close();
  rmSync(directory, { recursive: true });
});

async function statusOf(path: string, options: RequestOptions = {}): Promise<number> {
  const [response] = await once(request(new URL(path, view.url), { agent: false, ...options }).end(), 'response');
  await once(response.resume(), 'end');
  return response.statusCode;
}

const snapshotAt = async (path: string) => parseSnapshot(await (await fetch(view.url + path)).text());

it.each<[string, string, RequestOptions, number]>([
  ['a tunnel', 'drivers', { headers: { host: 'localhost:9' } }, 200],
  ['no token', '/', {}, 403],
  ['a wrong token', `/${'0'.repeat(32)}/drivers`, {}, 403],
  ['DNS rebinding', 'drivers', { headers: { host: 'localhost.example.com' } }, 403],
  ['a path outside the page', '..%2f..%2fpackage.json', {}, 404],
  ['a POST', 'drivers', { method: 'POST' }, 404],
])('responds to %s', async (_what, path, options, status) => expect(await statusOf(path, options)).toBe(status));

it('forbids foreign content, and keeps the token out of referrers', async () => {
  const { headers } = await fetch(`${view.url}none`);
  expect(headers.get('content-security-policy')).toContain("default-src 'none'; script-src 'self'");
  expect(headers.get('referrer-policy')).toBe('no-referrer');
});

it('rejects a weak token, a port that is in use, and a target that is no URL', async () => {
  for (const options of [{ token: 'short' }, { port: Number(new URL(view.url).port) }, { connect: ['a=b'] }]) {
    await expect(AeronView.launch(options)).rejects.toMatchObject({ code: 'CONFIGURATION' });
  }
});

it('sends the plots of 1,000 streams only with a whole snapshot', async () => {
  const plotted = async (path: string) =>
    (await snapshotAt(path)).plots.series.filter(({ name }) => /^flow .* rate/.test(name));
  while ((await plotted('live?stream=d1/1/5')).length === 0) {
    await setTimeout(200); // plots start with the second sample
  }
  expect(await plotted('snapshot')).toHaveLength(STREAM_COUNT);
  expect(await plotted('live?stream=d1/1/5')).toMatchObject([{ name: 'flow d1/1/5 rate' }]);
});

it('removes addresses and paths, and keeps sizes', async () => {
  const cleaned = removeAddresses(await snapshotAt('live'));
  expect(JSON.stringify(cleaned)).not.toMatch(/secret|fe80/);
  expect(cleaned.drivers[0]?.publications[9]?.channel).toBe('aeron:udp?endpoint=address-3|control=address-4|mtu=8k');
});

describe('the view of another machine', () => {
  it('adds its drivers under our name for it', async () => {
    const remote = new RemoteView('r0', `london=${view.url}`);
    await remote.refresh();
    expect(remote.drivers[0]).toMatchObject({ id: 'r0.d1', machine: 'london' });
  });

  it.each<[string, RequestListener, RegExp]>([
    ['no JSON', (_, response) => response.end('<html>'), /JSON/],
    ['other JSON', (_, response) => response.end('[{"id":{}}]'), /field=0\.id/],
    [
      'a redirect',
      (_, response) => response.writeHead(302, { location: `${view.url}drivers` }).end(),
      /redirect|fetch failed/,
    ],
    ['too much', (_, response) => response.write(Buffer.alloc(17 * 1024 * 1024)), /too large/],
  ])('is reported if it sends %s', async (_what, response, problem) => {
    const server = createServer(response).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const remote = new RemoteView('r0', `http://127.0.0.1:${(server.address() as AddressInfo).port}/token/`);
    await remote.refresh();
    server.close().closeAllConnections();
    expect([remote.drivers, remote.problem]).toEqual([[], expect.stringMatching(problem)]);
  });
});
