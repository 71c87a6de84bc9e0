// SPDX-License-Identifier: Apache-2.0
/**
 * A module of Node, or undefined in a browser. Unlike an import, this asks no bundler for a polyfill.
 *
 * @typeParam Module the members that the caller uses.
 */
export function nodeModule<Module>(name: `node:${string}`): Module | undefined {
  return globalThis.process?.getBuiltinModule?.(name) as Module | undefined;
}
