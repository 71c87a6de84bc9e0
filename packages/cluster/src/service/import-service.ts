// SPDX-License-Identifier: Apache-2.0
/** Imports the module of a service. TypeScript is compiled in the same way on every version of Node. See ADR 20. */

const TYPESCRIPT_FILE = /^file:.*\.[cm]?ts$/;

export async function importService(specifier: string): Promise<Readonly<Record<string, unknown>>> {
  if (!TYPESCRIPT_FILE.test(specifier)) {
    return importByName(specifier);
  }
  const { createJiti } = await importByName<typeof import('jiti')>('jiti');
  // The cache is off, because it would be in the temporary directory, where other users of the machine could plant
  // code.
  return createJiti(specifier, { fsCache: false }).import(specifier);
}

/**
 * Imports a module at run time. Bundlers leave this import to Node, so the TypeScript compiler stays out of bundles.
 */
function importByName<Module>(name: string): Promise<Module> {
  return import(/* webpackIgnore: true */ name);
}
