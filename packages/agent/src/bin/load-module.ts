// SPDX-License-Identifier: Apache-2.0
/** Loads modules named by settings. Supports CommonJS and synchronous ES modules. */
import { createRequire } from 'node:module';
import { resolve } from 'node:path';

/**
 * Loads a module by its path, which is relative to the working directory, or by the name of a package that is installed
 * in that directory.
 */
export function loadModule(specifier: string): unknown {
  const require = createRequire(`${process.cwd()}/`);
  return require(specifier.startsWith('.') ? resolve(specifier) : specifier);
}
