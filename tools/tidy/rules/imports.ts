// SPDX-License-Identifier: Apache-2.0
/** Which package may import which: the table of the architecture as data. */
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readPackages } from '../../bootstrap/packages.cjs';
import { type Finding, importsOf, lineOf, type Rule, type SourceFile } from '../source-files.ts';

const PACKAGES = readPackages(fileURLToPath(new URL('../../..', import.meta.url)));
/** Package → sibling packages that it may import: the dependencies that its package.json lists. */
const ALLOWED = new Map(PACKAGES.map(({ name, imports }) => [name, imports]));
/** The entry points of all packages. */
const ENTRY_POINTS = new Set(
  PACKAGES.flatMap(({ directory, entryPoints }) =>
    entryPoints.map((entryPoint) => `${directory}/src/${entryPoint}.ts`),
  ),
);

/** Our additions to Aeron. All other packages are Aeron itself, and must work without them. */
const UPPER_LAYER = /^(service-protocol|thin-client|typed|topics)$/;

/**
 * Only launchers and test fixtures start a driver; the rest of a package works with any driver, Java Aeron's included.
 */
const LAUNCHER = /^packages\/[a-z-]+\/src\/(bin|launcher|testing)\//;

/** Entry points of the driver that only read files, and so work with any driver. */
const OBSERVING_ENTRY_POINTS = new Set(['internal-observe', 'internal-findings']);

/** Code that only tests use. */
const TEST_SUPPORT = /\/testing\//;

/** Modules that only compute, and never reach the operating system. */
const PURE_MODULES = new Set(['node:events', 'properties-file/parser']);

/** Directories and files that may reach the operating system directly. */
const MAY_TOUCH_SYSTEM = [
  /^packages\/core\/src\/platform\/(node|conformance)\//,
  /^packages\/[a-z-]+\/src\/(bin|launcher)\//,
  /^packages\/agent\/src\/register\.ts$/,
  /^packages\/client\/src\/api\/node-streams\.ts$/,
  /^packages\/core\/src\/(program|testing)\//,
  // These files serve HTTP, so they need Node's network modules and a validator for what arrives.
  /^packages\/driver\/src\/health\/health-(server|endpoint)\.ts$/,
  /^packages\/view\/src\/(http\/|snapshot\/snapshot-schema\.ts$)/,
  /^packages\/typed\/src\/gateway\/(config|access|http|listener)\//,
  // Use libraries that only compute: MessagePack, B-trees, checksums and hashes.
  /^packages\/service-protocol\/src\/wire\/encoding\.ts$/,
  /^packages\/typed\/src\/(state\/trees|topics\/store\/(topic-log|topics))\.ts$/,
  /^packages\/cluster\/src\/(files\/file-blocks|restore-points\/(manifest|part-store)|tools\/restore)\.ts$/,
  /^packages\/archive\/src\/checksum\/checksum\.ts$/,
  // Parses and formats IP addresses.
  /^packages\/codecs\/src\/protocol\/ip-address\.ts$/,
  // Guards Node's clocks and generators while a handler runs.
  /^packages\/typed\/src\/service\/runtime-sources\.ts$/,
  // Analyses regular expressions.
  /^packages\/typed\/src\/service\/exponential-patterns\.ts$/,
  // Node's WebSocket can't be unreferenced, and hides the cause of a failure.
  /^packages\/thin-client\/src\/thin\/web-sockets\.ts$/,
  /^packages\/driver\/src\/tools\/issue-token\.ts$/,
  // Defines services for tests, with their schemas.
  /^packages\/typed\/src\/service\/fixtures\/permissions-table\.ts$/,
  // Parse XML and format code, where users build their applications.
  /^packages\/sbe\/src\/(schema\/element|emit\/format)\.ts$/,
];

export const imports: Rule = (files) => {
  const findings: Finding[] = [];
  for (const file of files) {
    const owner = /^packages\/([a-z-]+)\/src\//.exec(file.path)?.[1];
    if (owner === undefined) {
      continue;
    }
    for (const { specifier, node } of importsOf(file)) {
      const message = problemWith(file, owner, specifier);
      if (message !== undefined) {
        findings.push({ path: file.path, line: lineOf(file, node), rule: 'imports', message });
      }
    }
  }
  return [...findings, ...upwardDependencies(PACKAGES), ...cycles(importEdges(files))];
};

/** A package of Aeron's layer that lists one of our additions would install it, even if no file imports it. */
export function upwardDependencies(packages: readonly { name: string; imports: readonly string[] }[]): Finding[] {
  return packages
    .filter(({ name }) => !UPPER_LAYER.test(name))
    .flatMap(({ name, imports: dependencies }) =>
      dependencies
        .filter((dependency) => UPPER_LAYER.test(dependency))
        .map((dependency) => ({
          path: `packages/${name}/package.json`,
          line: 1,
          rule: 'imports',
          message: `${name} is a part of Aeron, and may not depend on one of our additions: @aeron/${dependency}`,
        })),
    );
}

function problemWith(file: SourceFile, owner: string, specifier: string): string | undefined {
  const sister = /^@aeron\/([a-z-]+)(?:\/(.+))?$/.exec(specifier);
  if (sister !== null) {
    if (sister[1] === owner) {
      return `a package does not import itself by name: ${specifier}`;
    }
    if (UPPER_LAYER.test(sister[1] ?? '') && !UPPER_LAYER.test(owner)) {
      return `${owner} is a part of Aeron, and may not import one of our additions: ${specifier}`;
    }
    if (file.isTest) {
      return undefined;
    }
    if (sister[2]?.startsWith('testing/') && !TEST_SUPPORT.test(file.path)) {
      return `only tests import test support: ${specifier}`;
    }
    if (sister[1] === 'driver' && !OBSERVING_ENTRY_POINTS.has(sister[2] ?? '') && !LAUNCHER.test(file.path)) {
      return `only launchers import the driver: ${specifier}`;
    }
    const allowed = ALLOWED.get(owner) ?? [];
    return allowed.includes(sister[1] ?? '')
      ? undefined
      : `${owner} may import ${allowed.join(', ') || 'nothing of ours'}, not ${specifier}`;
  }
  if (specifier.startsWith('.')) {
    if (!specifier.endsWith('.ts')) {
      return `relative imports name the file with .ts: ${specifier}`;
    }
    const target = posix.join(posix.dirname(file.path), specifier);
    if (!file.isTest && !target.startsWith(`packages/${owner}/`)) {
      return `a relative import must stay in its package: ${specifier}`;
    }
    return ENTRY_POINTS.has(target) && !ENTRY_POINTS.has(file.path)
      ? `import the file itself, not the entry point ${specifier}`
      : undefined;
  }
  if (PURE_MODULES.has(specifier) || file.isTest || MAY_TOUCH_SYSTEM.some((allowed) => allowed.test(file.path))) {
    return undefined;
  }
  return `only core/src/platform reaches the operating system or a foreign package: ${specifier}`;
}

type Edges = ReadonlyMap<string, readonly string[]>;

/** Imports of types count too, except in `tests`, where a simulation and its actions know each other. */
function countsTypes(from: string): boolean {
  return !from.startsWith('tests/');
}

/** From each file to the files that it imports. */
function importEdges(files: readonly SourceFile[]): Edges {
  const edges = new Map<string, string[]>();
  for (const file of files) {
    const targets = importsOf(file).flatMap(({ specifier, typeOnly }) => {
      const target = posix.join(posix.dirname(file.path), specifier);
      return specifier.startsWith('.') && (!typeOnly || countsTypes(file.path)) ? [target] : [];
    });
    edges.set(file.path, targets);
  }
  return edges;
}

/** Each cycle is reported once. */
function cycles(edges: Edges): Finding[] {
  const findings: Finding[] = [];
  const done = new Set<string>();
  const path: string[] = [];
  const visit = (node: string): void => {
    const at = path.indexOf(node);
    if (at >= 0) {
      const cycle = [...path.slice(at), node];
      findings.push({ path: node, line: 1, rule: 'imports', message: `import cycle: ${cycle.join(' → ')}` });
      return;
    }
    if (done.has(node)) {
      return;
    }
    path.push(node);
    for (const next of edges.get(node) ?? []) {
      visit(next);
    }
    path.pop();
    done.add(node);
  };
  for (const node of edges.keys()) {
    visit(node);
  }
  return findings;
}
