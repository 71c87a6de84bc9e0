// SPDX-License-Identifier: Apache-2.0
/** Loads the custom event tables and readers that the settings name. Each thread loads the modules that it needs. */
import type { EventTable } from '@aeron/codecs/internal';
import { ConfigurationError, withFields } from '@aeron/core/internal';

/** Loads a module synchronously. The specifier is a path relative to the working directory, or a package name. */
export type LoadModule = (specifier: string) => unknown;

/** @throws ConfigurationError for a module that can't be loaded or exports no `eventTables`. */
export function loadEventTables(specifiers: readonly string[], load: LoadModule): readonly EventTable[] {
  return specifiers.flatMap((specifier) => {
    const tables = findExport(load, 'aeron.event.log.extensions', specifier, 'eventTables');
    if (!Array.isArray(tables)) {
      throw new ConfigurationError(
        withFields`module does not export the array eventTables: aeron.event.log.extensions=${specifier}`,
      );
    }
    return tables as readonly EventTable[];
  });
}

/**
 * Loads a module, and returns one of its exports, or undefined if it has no such export.
 * @throws ConfigurationError for a module that can't be loaded.
 */
export function findExport(load: LoadModule, property: string, specifier: string, name: string): unknown {
  let loaded: Readonly<Record<string, unknown>>;
  try {
    loaded = load(specifier) as typeof loaded;
  } catch (cause) {
    throw new ConfigurationError(`failed to load module: ${property}=${specifier}`, { cause });
  }
  // a CommonJS module may only have a default export
  const defaultExport = loaded['default'] as typeof loaded | undefined;
  return loaded[name] ?? defaultExport?.[name];
}
