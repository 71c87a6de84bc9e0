// SPDX-License-Identifier: Apache-2.0
// Writes a project with which `npm ci` installs packed workspaces, and their dependencies in the versions of this
// repository's lock file: `lock-image.mjs FOLDER PACKAGE…`. The tarballs must be in the parent of that directory.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const [directory, ...names] = process.argv.slice(2);
const locked = JSON.parse(readFileSync(new URL('../../package-lock.json', import.meta.url), 'utf8')).packages;
const manifest = { name: 'aeron-image', dependencies: {} };
const packages = { '': manifest };
const installed = installedEntries();

for (const name of names) {
  add(`node_modules/${name}`);
}
mkdirSync(directory, { recursive: true });
writeFileSync(join(directory, 'package.json'), JSON.stringify(manifest, null, 2));
writeFileSync(join(directory, 'package-lock.json'), JSON.stringify({ lockfileVersion: 3, packages }, null, 2));

/** The entries of the lock file by their paths, as if each workspace had been installed from its tarball. */
function installedEntries() {
  const entries = { ...locked };
  for (const [path, { resolved: workspace }] of Object.entries(locked).filter(([, { link }]) => link)) {
    const { devDependencies: _, ...entry } = locked[workspace];
    const tarball = `${entry.name.replace('@', '').replace('/', '-')}-${entry.version}.tgz`;
    entries[path] = { ...entry, resolved: `file:${resolve(directory, '..', tarball)}` };
    for (const nested of Object.keys(locked).filter((each) => each.startsWith(`${workspace}/node_modules/`))) {
      entries[path + nested.slice(workspace.length)] = locked[nested];
    }
  }
  return entries;
}

function add(path) {
  if (path in packages) {
    return;
  }
  const entry = installed[path];
  packages[path] = entry;
  if (locked[path]?.link) {
    manifest.dependencies[entry.name] = entry.resolved;
  }
  for (const name of Object.keys({ ...entry.dependencies, ...entry.optionalDependencies })) {
    add(findFrom(path, name));
  }
}

/** Looks in the nearest `node_modules` first, as Node does. */
function findFrom(path, name) {
  for (const parts = ['', ...path.split('/')]; parts.length > 0; parts.pop()) {
    const candidate = [...parts.slice(1), 'node_modules', name].join('/');
    if (candidate in installed) {
      return candidate;
    }
  }
  throw new Error(`the lock file does not have a dependency: name=${name} of=${path}`);
}
