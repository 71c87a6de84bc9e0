// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by system/secure and sim/udp/secure.
/** Java clients on drivers with transport security, and a channel that opts out towards a Java driver. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '../support/ports.ts';
import type { InteropClient } from './support/clients.ts';
import { InteropFixture } from './support/fixture.ts';
import { JAVA_AERON_VERSIONS } from './support/java-versions.ts';

const AERON_KEY = join(__dirname, '../../packages/driver/dist/bin/aeron-key.js');
const RUN = { first: 0, count: 500, minLength: 0, maxLength: 4000, seed: 1 };

describe.each(JAVA_AERON_VERSIONS.slice(0, 1))('against io.aeron:aeron-all:%s', (version) => {
  const setting = new InteropFixture(version);
  const directory = mkdtempSync(join(tmpdir(), 'aeron-keys-'));
  afterAll(() => setting.close().finally(() => rmSync(directory, { recursive: true })), 60_000);

  async function javaClientWithKey(name: string): Promise<InteropClient> {
    const driver = await setting.driver('aeronmd', {
      'aeron.security.key.file': join(directory, name),
      'aeron.security.peers.file': join(directory, 'peers.txt'),
    });
    return setting.client('java', driver);
  }

  async function exchange(name: string, from: InteropClient, to: InteropClient, security: string): Promise<void> {
    const channel = `aeron:udp?endpoint=127.0.0.1:${await freePort()}|term-length=64k|security=${security}`;
    await to.addSubscription(name, channel, 1);
    await from.addExclusivePublication(name, channel, 1);
    await from.awaitConnected(name);
    await to.awaitImages(name, 1);
    await Promise.all([from.publish(name, RUN), to.consume(name, RUN)]);
  }

  it('Java clients talk through two secured drivers, and to a Java driver with security=off', async () => {
    execFileSync(process.execPath, [AERON_KEY, 'new', 'a.key', 'b.key', '--role', 'member', '--peers', 'peers.txt'], {
      cwd: directory,
    });
    const [a, b] = await Promise.all([javaClientWithKey('a.key'), javaClientWithKey('b.key')]);
    // A driver without keys would reject `members`.
    await exchange('there', a, b, 'members');
    await exchange('back', b, a, 'members');
    await exchange('plain', a, await setting.client('node', await setting.driver('java')), 'off');
  }, 240_000);
});
