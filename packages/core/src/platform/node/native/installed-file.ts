// SPDX-License-Identifier: Apache-2.0
/**
 * Finds a module's file in `node_modules`, even if a bundler has copied its code elsewhere. Native modules and worker
 * thread scripts are located relative to that file. See ADR 247.
 */
import { existsSync, readdirSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

const NODE_MODULES = '/node_modules/';

/**
 * Returns the URL of a module's installed file, or the bundle's URL if the bundler did not preserve the original URL.
 *
 * @param moduleUrl `import.meta.url` of the module. It is undefined in esbuild's CommonJS bundles.
 */
export function installedUrl(moduleUrl: string | undefined): string {
  if (moduleUrl === undefined) {
    return pathToFileURL(__filename).href;
  }
  // An ES module has no `__filename`, and Turbopack sets `__filename` to a path that does not exist.
  const isFilenameValid = typeof __filename === 'string' && isAbsolute(__filename) && existsSync(__filename);
  const runningUrl = isFilenameValid ? pathToFileURL(__filename).href : import.meta.url;
  return runningUrl === import.meta.url
    ? moduleUrl
    : relocatedModuleUrl(moduleUrl, runningUrl, (url) => existsSync(url));
}

/**
 * Finds a module after its deployment was moved. webpack writes the module's build-time URL into the bundle, and that
 * URL is wrong after a move. A deployment moves the bundle and `node_modules` together, so this function searches the
 * directories above the bundle, as Node does for a package.
 *
 * @returns the module's current URL, or `buildTimeUrl` if the module's directory is not found.
 */
export function relocatedModuleUrl(
  buildTimeUrl: string,
  bundleUrl: string,
  exists: (directory: URL) => boolean,
): string {
  const start = buildTimeUrl.indexOf(NODE_MODULES);
  if (start < 0) {
    return buildTimeUrl;
  }
  for (let directory = new URL('.', bundleUrl); ; directory = new URL('..', directory)) {
    const candidate = new URL(`.${buildTimeUrl.slice(start)}`, directory);
    if (exists(new URL('.', candidate))) {
      return candidate.href;
    }
    if (new URL('..', directory).href === directory.href) {
      return buildTimeUrl;
    }
  }
}

// The path of pnpm's store. Turbopack copies packages from the store, but not the symbolic links between them.

const PNPM_STORE = '/node_modules/.pnpm/';

/** Whether this module's package can import the other Aeron packages. False if pnpm's symlinks to them are missing. */
export function hasPackageSymlinks(moduleUrl: string): boolean {
  return !moduleUrl.includes(PNPM_STORE) || existsSync(new URL('../../core', moduleUrl));
}

/** Looks for a package in the pnpm store that holds this module. @returns the package's directory, or undefined. */
export function findInPnpmStore(name: string, moduleUrl: string): string | undefined {
  const start = moduleUrl.indexOf(PNPM_STORE);
  const store = start < 0 ? undefined : fileURLToPath(moduleUrl.slice(0, start + PNPM_STORE.length));
  if (store === undefined || !existsSync(store)) {
    return undefined;
  }
  const entry = readdirSync(store).find((each) => each.startsWith(`${name.replace('/', '+')}@`));
  return entry && join(store, entry, 'node_modules', name);
}
