// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the installed file of a module, also when a bundler has copied its code. Native modules and the scripts of
 * threads lie there. See ADR 247.
 */
import { existsSync, readdirSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

const INSTALLED = '/node_modules/';

/**
 * @param moduleUrl `import.meta.url` of a module. The CommonJS bundles of esbuild have none.
 * @returns the URL of the module's file, or that of the bundle if the bundler has kept no trace of the file.
 */
export function installedUrl(moduleUrl: string | undefined): string {
  if (moduleUrl === undefined) {
    return pathToFileURL(__filename).href;
  }
  // An ES module has no `__filename`, and the one of Turbopack names no file.
  const isFile = typeof __filename === 'string' && isAbsolute(__filename) && existsSync(__filename);
  const runningUrl = isFile ? pathToFileURL(__filename).href : import.meta.url;
  return runningUrl === import.meta.url ? moduleUrl : movedUrl(moduleUrl, runningUrl, (url) => existsSync(url));
}

/**
 * webpack writes the URL that a module had during the build into the bundle. A deployment moves the bundle and
 * `node_modules` together, so the module's folder is looked for above the bundle, as Node looks for a package.
 *
 * @returns `builtUrl` if the folder is not there.
 */
export function movedUrl(builtUrl: string, bundleUrl: string, exists: (folder: URL) => boolean): string {
  const start = builtUrl.indexOf(INSTALLED);
  if (start < 0) {
    return builtUrl;
  }
  for (let folder = new URL('.', bundleUrl); ; folder = new URL('..', folder)) {
    const candidate = new URL(`.${builtUrl.slice(start)}`, folder);
    if (exists(new URL('.', candidate))) {
      return candidate.href;
    }
    if (new URL('..', folder).href === folder.href) {
      return builtUrl;
    }
  }
}

// From a project of pnpm, Turbopack copies the packages that we name, but not the links between them.

const PNPM_STORE = '/node_modules/.pnpm/';

/** @returns whether the module of one of our packages can import the others. */
export function hasLinks(moduleUrl: string): boolean {
  return !moduleUrl.includes(PNPM_STORE) || existsSync(new URL('../../core', moduleUrl));
}

/** @returns the folder of a package in the store of pnpm that also holds this module, if there is one. */
export function unlinkedPackage(name: string, moduleUrl: string): string | undefined {
  const start = moduleUrl.indexOf(PNPM_STORE);
  const store = start < 0 ? undefined : fileURLToPath(moduleUrl.slice(0, start + PNPM_STORE.length));
  if (store === undefined || !existsSync(store)) {
    return undefined;
  }
  const entry = readdirSync(store).find((each) => each.startsWith(`${name.replace('/', '+')}@`));
  return entry && join(store, entry, 'node_modules', name);
}
