// SPDX-License-Identifier: Apache-2.0
/**
 * Loads a module that may be missing, or may not support this machine. Works in ESM and CommonJS.
 */
import { createRequire } from 'node:module';

const here = import.meta.url ?? __filename;

/** The exports of a module, or why it can't be loaded. */
export type OptionalModule =
  | { readonly module: unknown; readonly error?: undefined }
  | { readonly module?: undefined; readonly error: Error };

/**
 * @param name package name or absolute path.
 * @param from file or URL of the module that depends on the package; default: this one.
 */
export function loadOptionalModule(name: string, from: string = here): OptionalModule {
  try {
    return { module: createRequire(from)(name) as unknown };
  } catch (error) {
    return { error: error instanceof Error ? error : new Error(String(error)) };
  }
}
