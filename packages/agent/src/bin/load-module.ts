// SPDX-License-Identifier: Apache-2.0
/** Loads modules named by settings. Supports CommonJS and synchronous ES modules. */
import { createRequire } from 'node:module';
import { resolve } from 'node:path';

/** Loads a module by its path or package name. Both are resolved from the working directory. */
export function loadModule(specifier: string): unknown {
  const require = createRequire(`${process.cwd()}/`);
  return require(specifier.startsWith('.') ? resolve(specifier) : specifier);
}
