// SPDX-License-Identifier: Apache-2.0
/**
 * Returns a built-in module of Node, or undefined in a browser. Unlike an import, this does not make a bundler look for
 * a polyfill.
 *
 * @typeParam Module the members that the caller uses.
 */
export function nodeModule<Module>(name: `node:${string}`): Module | undefined {
  return globalThis.process?.getBuiltinModule?.(name) as Module | undefined;
}
