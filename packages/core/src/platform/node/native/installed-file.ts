// SPDX-License-Identifier: Apache-2.0
/** Finds the installed file of a module, also when a bundler has copied its code. Native modules and the scripts of threads lie there. See ADR 247. */
import { existsSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';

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
 * webpack writes the URL that a module had during the build into the bundle. A deployment moves the bundle and `node_modules` together, so
 * the module's folder is looked for above the bundle, as Node looks for a package.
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
