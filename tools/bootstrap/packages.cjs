// SPDX-License-Identifier: Apache-2.0
// Reads the list of packages from `packages/*`, so that a new package needs only a new directory. This is CommonJS,
// because scripts, tools and tests load it.
const { existsSync, readdirSync, readFileSync } = require('node:fs');
const { join } = require('node:path');

const SCOPE = '@aeron/';

/**
 * All packages, each after its dependencies. `imports` holds the names of its sibling packages, `entryPoints` its entry
 * points.
 */
function readPackages(root) {
  const found = readdirSync(join(root, 'packages'))
    .sort()
    .filter((name) => existsSync(join(root, 'packages', name, 'package.json')))
    .map((name) => readPackage(root, name));
  const ordered = [];
  while (ordered.length < found.length) {
    const isReady = ({ imports }) => imports.every((name) => ordered.some((earlier) => earlier.name === name));
    const next = found.find((one) => !ordered.includes(one) && isReady(one));
    if (next === undefined) {
      const rest = found.filter((one) => !ordered.includes(one)).map(({ name }) => name);
      throw new Error(`packages depend on each other or on a missing one: ${rest.join(', ')}`);
    }
    ordered.push(next);
  }
  return ordered;
}

function readPackage(root, name) {
  const manifest = JSON.parse(readFileSync(join(root, 'packages', name, 'package.json'), 'utf8'));
  const imports = Object.keys(manifest.dependencies ?? {})
    .filter((dependency) => dependency.startsWith(SCOPE))
    .map((dependency) => dependency.slice(SCOPE.length));
  const entryPoints = Object.keys(manifest.exports)
    .filter((entryPoint) => !entryPoint.endsWith('.json'))
    .map((entryPoint) => (entryPoint === '.' ? 'index' : entryPoint.slice('./'.length)));
  const publicEntryPoints = entryPoints.filter((entryPoint) => !entryPoint.startsWith('internal'));
  const isPrivate = manifest.private === true;
  return { name, directory: `packages/${name}`, isPrivate, imports, entryPoints, publicEntryPoints };
}

module.exports = { readPackages };
