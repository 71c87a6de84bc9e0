// SPDX-License-Identifier: Apache-2.0
/** Finds out which packages and source files an import of a built package really loads. */

import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { root, temporaryDirectory } from './packages.ts';
import { WITHOUT_REQUIRE_OF_ESM } from './user-programs.ts';

export type ModuleFormat = 'module' | 'commonjs';

export interface LoadedCode {
  /** Such as `@aeron/core` and `commander`. */
  readonly packages: readonly string[];
  /** The sources of the imported package, such as `src/client/cluster-client.ts`. */
  readonly sources: readonly string[];
}

/** esbuild starts the code of each source file with a comment that names it. */
const SOURCE_COMMENT = /^\/\/ (\S+\.[cm]?[jt]s)$/m;
/** Finds the names of functions and classes. Shorter names are those that the minifier has given to local ones. */
const DECLARED_NAME = /(?<=\bfunction[\s*]+)\w{4,}|\b\w{4,}(?=\s*=\s*(?:\(\s*_class\d*\s*=\s*)?class\b)/g;

/** Runs a program in a separate process. @returns what it has printed. */
export function runProgram(format: ModuleFormat, program: string, env = process.env): string {
  const args = [
    ...(format === 'commonjs' ? [WITHOUT_REQUIRE_OF_ESM] : []),
    `--input-type=${format}`,
    '--eval',
    program,
  ];
  return execFileSync(process.execPath, args, { cwd: root, env, encoding: 'utf8' }).trim();
}

export function importOf(format: ModuleFormat, specifier: string): string {
  return `(${format === 'module' ? 'await import' : 'require'}('${specifier}'))`;
}

export function loadedBy(format: ModuleFormat, specifier: string): LoadedCode {
  const paths = loadedPaths(format, specifier);
  const own = paths.filter((path) => `${specifier}/`.startsWith(`${packageOf(path)}/`));
  const sources = own.flatMap(
    format === 'module' ? (path) => partsOf(path).map(({ source }) => source) : sourcesOfCommonJs,
  );
  return { packages: [...new Set(paths.map(packageOf))].sort(), sources: [...new Set(sources)].sort() };
}

/** The coverage report of V8 lists every script that a process has run, however it was loaded. */
function loadedPaths(format: ModuleFormat, specifier: string): string[] {
  const directory = temporaryDirectory();
  try {
    runProgram(format, importOf(format, specifier), { ...process.env, NODE_V8_COVERAGE: directory });
    return readdirSync(directory)
      .flatMap((name): { url: string }[] => JSON.parse(readFileSync(join(directory, name), 'utf8')).result)
      .filter(({ url }) => /^file:.*\.[cm]?js$/.test(url))
      .map(({ url }) => fileURLToPath(url));
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function packageOf(path: string): string {
  const posixPath = path.replaceAll(sep, '/');
  const library = /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)\//.exec(posixPath)?.[1];
  return library ?? `@aeron/${/.*\/packages\/([^/]+)\/dist\//.exec(posixPath)?.[1]}`;
}

/** Divides a built ES module into the code of its source files. */
function partsOf(path: string): { readonly source: string; readonly code: string }[] {
  const [, ...texts] = readFileSync(path, 'utf8').split(SOURCE_COMMENT);
  return texts.flatMap((source, index) => (index % 2 === 0 ? { source, code: texts[index + 1] ?? '' } : []));
}

/**
 * CommonJS files are minified and have no comments, but their top-level functions and classes keep their names. The ES
 * modules beside them tell which source declares each name. A name that several sources declare proves nothing.
 */
function sourcesOfCommonJs(path: string): string[] {
  const names = namesIn(readFileSync(path, 'utf8'));
  const parts = readdirSync(dirname(path))
    .filter((name) => name.endsWith('.js'))
    .flatMap((name) => partsOf(join(dirname(path), name)))
    .map(({ source, code }) => ({ source, declared: namesIn(code) }));
  return [...names].flatMap((name) => {
    const sources = new Set(parts.filter(({ declared }) => declared.has(name)).map(({ source }) => source));
    return sources.size === 1 ? [...sources] : [];
  });
}

/** esbuild appends a number to a name that is taken, and the two formats may get different numbers. */
function namesIn(code: string): Set<string> {
  return new Set(code.match(DECLARED_NAME)?.map((name) => name.replace(/\d+$/, '')));
}
