// SPDX-License-Identifier: Apache-2.0
/** Loads the application's modules that are named in settings. */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ConfigurationError } from '@aeron/base/internal';

const FILE_PATH_PATTERN = /^(\.{0,2}[\\/]|[a-z]:[\\/])/i;

type Importer = (specifier: string) => Promise<Readonly<Record<string, unknown>>>;

let hasImported = false;

/** Whether this thread has imported a module that is named in a setting. Node can't unload such modules. */
export function hasImportedConfigured(): boolean {
  return hasImported;
}

/**
 * Loads the module that a setting names, and returns one of its exports.
 *
 * @param property the name of the setting, for error messages.
 * @param module a package, a URL, or a path relative to the working directory.
 * @param load replaces Node's `import`.
 * @returns undefined if the module has no such export.
 * @throws ConfigurationError if the module can't be loaded.
 */
export async function importConfigured(
  property: string,
  module: string,
  exportName: string,
  load: Importer = (specifier) => import(/* webpackIgnore: true */ specifier),
): Promise<unknown> {
  const specifier = FILE_PATH_PATTERN.test(module) ? pathToFileURL(resolve(module)).href : module;
  let loaded: Readonly<Record<string, unknown>>;
  hasImported = true;
  try {
    loaded = await load(specifier);
  } catch (cause) {
    const text = `failed to load module: ${property}=${module}: ${String(cause)}`;
    throw new ConfigurationError({ text, fields: { property, module } }, { cause });
  }
  // A CommonJS module may appear with only a default export, which then holds its named exports.
  return loaded[exportName] ?? (loaded['default'] as typeof loaded | undefined)?.[exportName];
}

/**
 * Calls the function that a configured module exports, and returns its result.
 *
 * @param property as in `importConfigured`.
 * @throws ConfigurationError if the module can't be loaded, or does not export the function; whatever the function
 * throws.
 */
export async function createConfigured<T>(
  property: string,
  module: string,
  exportName: string,
  load?: Importer,
): Promise<T> {
  const create = await importConfigured(property, module, exportName, load);
  if (typeof create !== 'function') {
    throw new ConfigurationError(`module does not export the function ${exportName}: ${property}=${module}`);
  }
  return create();
}
