// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by browser/streams for the page, and sim/udp/secure for the explanations.
/** The page beside a driver whose peer has a wrong key, or security on one side only. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MediaDriver } from '@aeron/driver';
import { freePort } from '../support/ports.ts';
import { DRIVER_PROPERTIES, Traffic } from './support/traffic.ts';
import { Viewer } from './support/viewer.ts';

const AERON_KEY = join(__dirname, '../../packages/driver/dist/bin/aeron-key.js');
const directory = mkdtempSync(join(tmpdir(), 'aeron-keys-'));
const cleanUps: (() => unknown)[] = [];
let viewer: Viewer;

/** @param name of a key; undefined for a driver without security. */
async function start(name: string | undefined) {
  const keys = name && {
    securityKeyFile: join(directory, `${name}.key`),
    securityPeersFile: join(directory, `${name}.txt`),
  };
  const driver = await MediaDriver.launchEmbedded({
    ...keys,
    properties: DRIVER_PROPERTIES,
    errorHandler: () => undefined,
  });
  const traffic = new Traffic(driver.aeronDirectoryName);
  cleanUps.push(() => traffic.close().then(() => driver.close()));
  return { directory: driver.aeronDirectoryName, traffic };
}

beforeAll(async () => {
  const run = (...args: string[]) => execFileSync(process.execPath, [AERON_KEY, ...args], { cwd: directory });
  run('new', 'server.key', '--role', 'member', '--peers', 'server.txt');
  // The unknown peer trusts the server, but is not in the server's file.
  copyFileSync(join(directory, 'server.txt'), join(directory, 'outsider.txt'));
  run('new', 'outsider.key', '--role', 'member', '--peers', 'outsider.txt');
  viewer = await Viewer.launch();
});
afterEach(async () => {
  await viewer.stopPrograms();
  await Promise.all(cleanUps.splice(0).map((cleanUp) => cleanUp()));
  expect(viewer.complaints).toEqual([]);
});
afterAll(async () => {
  await viewer?.close();
  rmSync(directory, { recursive: true, force: true });
});

it.each([
  ['a wrong key', 'server', 'outsider', /logged: a peer's key is not in the peers file: .*aeron-key list/],
  ['a sender without security', 'server', undefined, /logged: a peer is sending unencrypted datagrams. Configure keys/],
  [
    'a receiver without security',
    undefined,
    'outsider',
    /logged: a peer is sending encrypted datagrams .* Set aeron.security.key/,
  ],
])('explains %s', async (name, receiverKey, senderKey, explanation) => {
  const [receiver, sender] = [await start(receiverKey), await start(senderKey)];
  const channel = `aeron:udp?endpoint=127.0.0.1:${await freePort()}`;
  await receiver.traffic.subscribe('reader', channel, 1);
  await sender.traffic.publish('writer', channel, 1, 1);
  await viewer.open(receiver.directory);
  await viewer.sees(explanation);
  await viewer.screenshot(name.replaceAll(' ', '-'));
});
