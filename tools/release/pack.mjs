// SPDX-License-Identifier: Apache-2.0
// Packs the built packages in the working directory: `pack.mjs FOLDER [https://HOST/OWNER/NAME]`. The directory gets
// the tarballs, and an `index.json` that describes each of them, after those that it depends on.
//
// With the address of the repository, the packages are prepared for the registry: provenance needs the repository in
// each manifest, and the page of a package can't follow a relative link. That changes files of the working directory.
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { readPackages } from '../bootstrap/packages.cjs';

const RELATIVE_LINK = /(?<=\]\()(?![a-z]+:|#)[^)]+/g;

const [, , target, url] = process.argv;
if (target === undefined || (url !== undefined && !/^https:\/\/[^/]+\/.*[^/]$/.test(url))) {
  const example = 'pack.mjs tarballs https://example.com/owner/name';
  console.error(
    `expected a folder and the web address of the repository, as in ${example}: folder=${target} url=${url}`,
  );
  process.exit(2);
}
const packages = readPackages('.').filter(({ isPrivate }) => !isPrivate);
if (url !== undefined) {
  packages.forEach(nameRepository);
}
mkdirSync(target, { recursive: true });
const workspaces = packages.map(({ directory }) => `--workspace=${directory}`);
const options = ['--json', '--loglevel=error', '--pack-destination', resolve(target)];
const output = execFileSync('npm', ['pack', ...options, ...workspaces], { encoding: 'utf8' });
// npm 11 prints an array, and npm 12 an object.
const tarballs = Object.values(JSON.parse(output));
const index = packages.map(({ name }) => tarballs.find((tarball) => tarball.name === `@aeron/${name}`));
writeFileSync(join(target, 'index.json'), JSON.stringify(index));

function nameRepository({ directory }) {
  const manifest = JSON.parse(readFileSync(`${directory}/package.json`, 'utf8'));
  const homepage = `${url}/blob/v${manifest.version}/${directory}/README.md`;
  const repository = { type: 'git', url: `git+${url}.git`, directory: directory };
  const named = { ...manifest, repository, homepage, bugs: { url: `${url}/issues` } };
  const page = readFileSync(`${directory}/README.md`, 'utf8').replace(RELATIVE_LINK, (link) => new URL(link, homepage));
  writeFileSync(`${directory}/package.json`, `${JSON.stringify(named, null, 2)}\n`);
  writeFileSync(`${directory}/README.md`, page);
}
