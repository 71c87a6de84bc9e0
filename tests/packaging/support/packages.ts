// SPDX-License-Identifier: Apache-2.0
/** The published packages, from their manifests, and their tarballs. Private packages are left out. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('../../..', import.meta.url));
export const MINUTE_MS = 60_000;
export const NPM_QUIET = ['--no-audit', '--no-fund', '--loglevel=error'];
/** The release workflow has the tarballs tested that it will publish. */
const GIVEN_TARBALLS = process.env['AERON_TEST_TARBALLS'];
const TARBALLS = GIVEN_TARBALLS ?? join(root, '.build', 'tarballs');

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly private?: boolean;
  readonly exports: Readonly<Record<string, unknown>>;
  readonly bin?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
}

export interface PublishedPackage {
  /** Name of its directory in packages/. */
  readonly directory: string;
  readonly manifest: Manifest;
}

/** All published packages, each after its dependencies. */
export const PACKAGES: readonly PublishedPackage[] = inOrder(
  readdirSync(join(root, 'packages'))
    .filter((directory) => existsSync(join(root, 'packages', directory, 'package.json')))
    .map((directory) => ({ directory, manifest: readManifest(directory) }))
    .filter(({ manifest }) => manifest.private !== true),
);

function readManifest(directory: string): Manifest {
  return JSON.parse(readFileSync(join(root, 'packages', directory, 'package.json'), 'utf8')) as Manifest;
}

function inOrder(packages: readonly PublishedPackage[]): PublishedPackage[] {
  const ordered: PublishedPackage[] = [];
  const add = (each: PublishedPackage): void => {
    if (!ordered.includes(each)) {
      for (const sister of workspaceDependencies(each, packages)) {
        add(sister);
      }
      ordered.push(each);
    }
  };
  packages.forEach(add);
  return ordered;
}

/** Its direct dependencies among the published packages. */
function workspaceDependencies(
  { manifest }: PublishedPackage,
  packages: readonly PublishedPackage[],
): PublishedPackage[] {
  const names = Object.keys(manifest.dependencies ?? {});
  return packages.filter((other) => names.includes(other.manifest.name));
}

/** A package and its direct and indirect dependencies among the published packages. */
export function closureOf(directory: string): PublishedPackage[] {
  const one = PACKAGES.find((each) => each.directory === directory);
  if (one === undefined) {
    throw new Error(`no such package: ${directory}`);
  }
  const sisters = workspaceDependencies(one, PACKAGES).flatMap((sister) => closureOf(sister.directory));
  return [...new Set([...sisters, one])];
}

/** Its entries for `import`, without its manifest. */
export function entriesOf({ manifest }: PublishedPackage): string[] {
  return Object.keys(manifest.exports)
    .filter((entry) => entry !== './package.json')
    .map((entry) => manifest.name + entry.slice(1));
}

/** Names of all commands. */
export function programs(): string[] {
  return PACKAGES.flatMap(({ manifest }) => Object.keys(manifest.bin ?? {}));
}

export interface Packed {
  readonly directory: string;
  /** Path of the tarball. */
  readonly tarball: string;
  /** Paths of its files. */
  readonly files: readonly string[];
  /** Bytes when unpacked. */
  readonly unpackedLength: number;
}

interface NpmPackOutput {
  readonly name: string;
  readonly filename: string;
  readonly unpackedSize: number;
  readonly files: readonly { readonly path: string }[];
}

/** Packs all published packages, once for all test files. They must have been built with declarations. */
export function packAll(): void {
  if (GIVEN_TARBALLS === undefined) {
    rmSync(TARBALLS, { recursive: true, force: true });
    execFileSync(process.execPath, ['tools/release/pack.mjs', TARBALLS], { cwd: root });
  }
}

/** What `packAll` has made. */
export function packedPackages(): Packed[] {
  const outputs = JSON.parse(readFileSync(join(TARBALLS, 'index.json'), 'utf8')) as NpmPackOutput[];
  return PACKAGES.map((each) => packedOf(each, outputs));
}

function packedOf({ directory, manifest }: PublishedPackage, outputs: readonly NpmPackOutput[]): Packed {
  const packed = outputs.find(({ name }) => name === manifest.name);
  if (packed === undefined) {
    throw new Error(`npm pack reported no tarball: package=${directory}`);
  }
  const { filename, unpackedSize, files } = packed;
  const paths = files.map(({ path }) => path);
  return { directory, tarball: join(TARBALLS, filename), files: paths, unpackedLength: unpackedSize };
}

export function temporaryDirectory(): string {
  return mkdtempSync(join(tmpdir(), 'aeron-packaging-'));
}
