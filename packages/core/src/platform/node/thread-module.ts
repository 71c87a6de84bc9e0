// SPDX-License-Identifier: Apache-2.0
/** Finds the modules that threads run. */
import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';

/**
 * In a build it is always the ES module, even for a caller that was loaded with `require`. A thread can run either.
 *
 * @param name of the entry, without extension. In a build it lies beside the caller.
 * @param sourceFolder where it lies in the sources, relative to the caller.
 * @param callerUrl `import.meta.url` of the caller. A CommonJS bundle has none.
 * @returns URL of the module.
 */
export function threadModule(name: string, sourceFolder: string, callerUrl: string | undefined): string {
  const entry = callerUrl?.endsWith('.ts') ? `${sourceFolder}/${name}.ts` : `./${name}.js`;
  return new URL(entry, callerUrl ?? pathToFileURL(__filename)).href;
}

/** False in a bundle, because bundlers leave out the modules that nobody imports. */
export function isModulePresent(url: string): boolean {
  return url.startsWith('file:') && existsSync(new URL(url));
}
