// SPDX-License-Identifier: Apache-2.0
/** Our packages in a project whose node_modules has symbolic links, as pnpm makes them, or has a package twice. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child } from '../support/child.ts';
import { describeUnless, NOT_POSIX } from '../support/skips.ts';

jest.setTimeout(10 * 60_000);

const PRELUDE = `
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { Aeron } from '@aeron/client';
import { MediaDriver } from '@aeron/driver';
const driver = await MediaDriver.launchEmbedded();
const aeron = await Aeron.connect({ aeronDirectoryName: driver.aeronDirectoryName });
const results = {};`;

let project: string;

beforeAll(() => {
  project = realpathSync(mkdtempSync(join(tmpdir(), 'aeron-layouts-')));
  mkdirSync(join(project, 'node_modules'));
  symlinkSync(join(__dirname, '../../packages'), join(project, 'node_modules/@aeron'));
});

afterAll(() => rmSync(project, { recursive: true, force: true }));

/** Runs a program that has a driver and a client, and returns its `results`. */
async function resultsOf(body: string, execArgv: readonly string[] = []): Promise<unknown> {
  const path = join(project, 'main.mjs');
  writeFileSync(
    path,
    `${PRELUDE}${body}\nawait aeron.close(); await driver.close(); console.log(JSON.stringify(results));`,
  );
  const child = new Child(path, [], { cwd: project, execArgv });
  const ended = await child.ended;
  expect(ended).toMatchObject({ code: 0 });
  return JSON.parse(ended.stdout);
}

/** Installs a package behind a link. Its dependency can be found only from its real path. */
function installLinked(name: string): void {
  const store = join(project, 'store', name, 'node_modules');
  for (const [directory, text] of [
    [name, "module.exports = require('dependency');"],
    ['dependency', "module.exports = 'found';"],
  ] as const) {
    mkdirSync(join(store, directory), { recursive: true });
    writeFileSync(join(store, directory, 'index.js'), text);
  }
  symlinkSync(join(store, name), join(project, 'node_modules', name));
}

describeUnless(NOT_POSIX)('a project', () => {
  it('still follows links in its imports after our packages have met a pipe', async () => {
    const names = ['connect', 'kind', 'delete'];
    names.forEach(installLinked);
    const results = await resultsOf(`
      const load = (name) => import(name).then((module) => module.default, (error) => error.code);
      await aeron.addSubscription('aeron:ipc', 1);
      results.connect = await load('connect');
      mkdirSync('pipes');
      execFileSync('mkfifo', ['pipes/pipe']);
      aeron.platform.files.kind('pipes/pipe');
      results.kind = await load('kind');
      aeron.platform.files.deleteTree('pipes');
      results.delete = await load('delete');`);
    expect(results).toEqual(Object.fromEntries(names.map((name) => [name, 'found'])));
  });

  it('gets one copy from require and import', async () => {
    const results = await resultsOf(
      `results.isSame = createRequire(import.meta.url)('@aeron/client').Aeron === Aeron;`,
    );
    expect(results).toEqual({ isSame: true });
  });

  it('is notified when it passes an object from a second copy of a package', async () => {
    const results = await resultsOf(
      `
      const second = createRequire(import.meta.url);
      const buffer = second('@aeron/core').AtomicBuffer.allocate(8);
      const vector = new (second('@aeron/client/low-level').DirectBufferVector)(new Uint8Array(8));
      const { ChannelUriStringBuilder } = await import('@aeron/client/low-level');
      const publication = await aeron.addPublication('aeron:ipc', 1);
      const uses = {
        message: () => publication.offer(buffer),
        range: () => publication.offer(buffer, 0, 8),
        pair: () => publication.offer(new Uint8Array(8), 0, 8, buffer, 0, 8),
        part: () => publication.offer([buffer]),
        vector: () => publication.offer([vector]),
        packed: () => publication.offerPacked(buffer, 0, 8, 1),
        key: () => aeron.addCounter(1001, { label: 'a', key: buffer }),
        uri: () => new ChannelUriStringBuilder().media(second('@aeron/client').ChannelUri.parse('aeron:ipc')),
        archive: () => second('@aeron/archive').ArchiveClient.connect({ aeron }),
        cluster: () => second('@aeron/cluster/client').ClusterClient.connect({ aeron }),
      };
      for (const [name, use] of Object.entries(uses)) {
        try {
          await use();
        } catch (error) {
          results[name] = error.code + ' ' + /second copy.*class=(\\w+)/.exec(error.message)?.[1];
        }
      }`,
      ['--no-experimental-require-module'],
    );
    const [buffer, aeron] = ['INVALID_ARGUMENT AtomicBuffer', 'INVALID_ARGUMENT Aeron'];
    expect(results).toEqual({
      ...Object.fromEntries(['message', 'range', 'pair', 'part', 'packed', 'key'].map((name) => [name, buffer])),
      vector: 'INVALID_ARGUMENT DirectBufferVector',
      uri: 'INVALID_ARGUMENT ChannelUri',
      archive: aeron,
      cluster: aeron,
    });
  });
});
