// SPDX-License-Identifier: Apache-2.0
/**
 * A directory imports only the directories below it, types included. docs/ARCHITECTURE.md lists the directories of each
 * package from the bottom up. This rule reads those lists, so that they can't go out of date.
 */
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readPackages } from '../../bootstrap/packages.cjs';
import { type Finding, importsOf, lineOf, type Rule, type SourceFile } from '../source-files.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const ARCHITECTURE = 'docs/ARCHITECTURE.md';
/** Where the entry points are. It is above all directories. */
const TOP = '.';

interface Package {
  readonly source: string;
  readonly entryPoints: readonly string[];
  /** From the bottom up. */
  readonly directories: readonly string[];
}

const PACKAGES: readonly Package[] = readPackages(ROOT).map(({ name, directory, entryPoints }) => ({
  source: `${directory}/src`,
  entryPoints: entryPoints.map((entryPoint) => `${directory}/src/${entryPoint}.ts`),
  directories: [...listedDirectories(name), TOP],
}));

export const layers: Rule = (files) =>
  PACKAGES.flatMap((owner) => {
    const own = files.filter(({ path }) => path.startsWith(`${owner.source}/`) && !path.endsWith('.test.ts'));
    const isWholePackage = own.some(({ path }) => owner.entryPoints.includes(path));
    return [...own.flatMap((file) => upwardImports(owner, file)), ...(isWholePackage ? misplaced(owner, own) : [])];
  });

/** The directories in the list below the heading "### Folders of `name`". */
function listedDirectories(name: string): string[] {
  const sections = readFileSync(`${ROOT}/${ARCHITECTURE}`, 'utf8').split(/^#+ /m);
  const section = sections.find((each) => each.startsWith(`Folders of \`${name}\``)) ?? '';
  return [...section.matchAll(/^- `([^`]+)`/gm)].map(([, directory = '']) => directory);
}

/** Generated code and the fixtures of tests belong to the directory that contains them. */
function directoryOf({ source }: Package, path: string): string {
  return posix.dirname(posix.relative(source, path)).replace(/\/(generated|fixtures)$/, '');
}

function upwardImports(owner: Package, file: SourceFile): Finding[] {
  const directory = directoryOf(owner, file.path);
  const level = owner.directories.indexOf(directory);
  return importsOf(file).flatMap(({ specifier, node }) => {
    const target = directoryOf(owner, posix.join(posix.dirname(file.path), specifier));
    if (!specifier.startsWith('.') || level < 0 || owner.directories.indexOf(target) <= level) {
      return [];
    }
    const message = `the folder ${directory} imports from ${target}, which ${ARCHITECTURE} lists above it: ${specifier}`;
    return [{ path: file.path, line: lineOf(file, node), rule: 'layers', message }];
  });
}

/** The list and the package must have the same directories, and only entry points are outside of them. */
function misplaced(owner: Package, files: readonly SourceFile[]): Finding[] {
  const finding = (path: string, message: string): Finding => ({ path, line: 1, rule: 'layers', message });
  const found = new Set(files.map(({ path }) => directoryOf(owner, path)));
  return [
    ...[...found]
      .filter((directory) => !owner.directories.includes(directory))
      .map((directory) => finding(`${owner.source}/${directory}`, `${ARCHITECTURE} does not list this folder`)),
    ...owner.directories
      .filter((directory) => !found.has(directory))
      .map((directory) => finding(ARCHITECTURE, `a listed folder does not exist: ${owner.source}/${directory}`)),
    ...files
      .filter(({ path }) => directoryOf(owner, path) === TOP && !owner.entryPoints.includes(path))
      .map(({ path }) => finding(path, 'only entry points lie outside of the folders')),
  ];
}
