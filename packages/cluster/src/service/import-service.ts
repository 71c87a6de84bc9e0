// SPDX-License-Identifier: Apache-2.0
/** Imports the module of a service. TypeScript is compiled in the same way on every version of Node. See ADR 20. */
import { isBunOrDeno, refuseForeignFileAbove } from '@aeron/core/internal';

const TYPESCRIPT_FILE = /^file:.*\.[cm]?ts$/;

export async function importService(specifier: string): Promise<Readonly<Record<string, unknown>>> {
  if (TYPESCRIPT_FILE.test(specifier) && !isBunOrDeno()) {
    // The `paths` of a tsconfig can replace any import.
    refuseForeignFileAbove(specifier, 'tsconfig.json');
    // The loader only compiles. Node links the modules, so the service gets the same packages as its host.
    await importByName('@oxc-node/core/register');
  }
  return importByName(specifier);
}

/**
 * Imports a module at run time. Bundlers leave this import to Node, so the TypeScript compiler stays out of bundles.
 */
function importByName<Module>(name: string): Promise<Module> {
  return import(/* webpackIgnore: true */ name);
}
