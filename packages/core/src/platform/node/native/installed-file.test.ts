// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { findInPnpmStore, hasPackageSymlinks, relocatedModuleUrl } from './installed-file.ts';

const NPM = 'node_modules/@aeron/core/dist/';
const PNPM = `node_modules/.pnpm/@aeron+core@0.1.0/${NPM}`;
const BUNDLE = 'file:///srv/web/.next/server/route.js';

describe('the file of a module that webpack has bundled', () => {
  it.each([
    ['has moved with the bundle', `/build/${NPM}`, [`/srv/web/${NPM}`], `/srv/web/${NPM}`],
    ['is in the root of a workspace', `/build/${PNPM}`, [`/srv/${PNPM}`], `/srv/${PNPM}`],
    ['is not taken from the build', `/build/${NPM}`, [`/build/${NPM}`, `/srv/${NPM}`], `/srv/${NPM}`],
    ['is the nearest one', `/build/${NPM}`, [`/srv/${NPM}`, `/srv/web/${NPM}`], `/srv/web/${NPM}`],
    ['stays in a cache outside of the project', `/cache/core.zip/${NPM}`, [], `/cache/core.zip/${NPM}`],
    ['stays in a linked package', '/code/core/dist/', [`/srv/${NPM}`], '/code/core/dist/'],
  ])('%s', (_, built, directories: string[], expected) => {
    const url = relocatedModuleUrl(`file://${built}chunk.js`, BUNDLE, ({ pathname }) => directories.includes(pathname));
    expect(url).toBe(`file://${expected}chunk.js`);
  });
});

it('a store of pnpm without links has its packages, but no threads', () => {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-store-'));
  try {
    const scope = join(directory, 'node_modules/.pnpm/@aeron+driver@0.1.0/node_modules/@aeron');
    const binary = join(directory, 'node_modules/.pnpm/@a+b@1.0.0/node_modules/@a/b');
    const url = pathToFileURL(join(scope, 'driver/dist/driver-thread.js')).href;
    expect(findInPnpmStore('@a/b', url)).toBeUndefined();
    mkdirSync(binary, { recursive: true });
    expect([findInPnpmStore('@a/b', url), findInPnpmStore('@a/c', url), hasPackageSymlinks(url)]).toEqual([
      binary,
      undefined,
      false,
    ]);
    mkdirSync(join(scope, 'core'), { recursive: true });
    expect([hasPackageSymlinks(url), hasPackageSymlinks(BUNDLE), findInPnpmStore('@a/b', BUNDLE)]).toEqual([
      true,
      true,
      undefined,
    ]);
  } finally {
    rmSync(directory, { recursive: true });
  }
});
