// SPDX-License-Identifier: Apache-2.0
// Prepares the packages in the working directory for the registry: `name-repository.mjs https://HOST/OWNER/NAME`.
// Provenance needs the repository in each manifest, and the page of a package can't follow a relative link.
import { readFileSync, writeFileSync } from 'node:fs';
import { readPackages } from '../bootstrap/packages.cjs';

const RELATIVE_LINK = /(?<=\]\()(?![a-z]+:|#)[^)]+/g;

const [, , url = ''] = process.argv;
if (!/^https:\/\/[^/]+\/.*[^/]$/.test(url)) {
  console.error(`expected the web address of the repository, such as https://example.com/owner/name: url=${url}`);
  process.exit(2);
}
for (const { folder } of readPackages('.')) {
  const manifest = JSON.parse(readFileSync(`${folder}/package.json`, 'utf8'));
  const homepage = `${url}/blob/v${manifest.version}/${folder}/README.md`;
  const repository = { type: 'git', url: `git+${url}.git`, directory: folder };
  const named = { ...manifest, repository, homepage, bugs: { url: `${url}/issues` } };
  const page = readFileSync(`${folder}/README.md`, 'utf8').replace(RELATIVE_LINK, (link) => new URL(link, homepage));
  writeFileSync(`${folder}/package.json`, `${JSON.stringify(named, null, 2)}\n`);
  writeFileSync(`${folder}/README.md`, page);
}
