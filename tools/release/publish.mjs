// SPDX-License-Identifier: Apache-2.0
// Publishes the tarballs that pack.mjs has made: `publish.mjs FOLDER`. Its job has the right to publish, so it needs
// only Node and npm, and runs no script of a package. After a failure it can be run again.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const [, , directory] = process.argv;
if (directory === undefined) {
  fail('expected the folder that pack.mjs has filled');
}
const tarballs = JSON.parse(readFileSync(join(directory, 'index.json'), 'utf8')).map((entry) => ({
  ...entry,
  path: resolve(directory, entry.filename),
}));
// A published version can't be replaced, so all checks come before the first package is published.
tarballs.forEach(checkIntegrity);
for (const { id, version, path } of tarballs.filter((tarball) => !isPublished(tarball))) {
  const tag = version.includes('-') ? 'next' : 'latest';
  const { status } = spawnSync('npm', ['publish', path, '--ignore-scripts', '--tag', tag], { stdio: 'inherit' });
  if (status !== 0) {
    fail(`npm could not publish a package: id=${id} status=${status}`);
  }
}

function checkIntegrity({ path, integrity }) {
  if (`sha512-${createHash('sha512').update(readFileSync(path)).digest('base64')}` !== integrity) {
    fail(`a tarball has changed since it was packed: path=${path}`);
  }
}

function isPublished({ id, integrity }) {
  const published = spawnSync('npm', ['view', id, 'dist.integrity'], { encoding: 'utf8' }).stdout.trim();
  if (published !== '' && published !== integrity) {
    fail(`the registry has this version with other contents: id=${id}. Release a new version`);
  }
  return published === integrity;
}

function fail(message) {
  console.error(message);
  process.exit(1);
}
