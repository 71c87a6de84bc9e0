// SPDX-License-Identifier: Apache-2.0
/** Imports the module of a service. TypeScript is compiled in the same way on every version of Node. See ADR 20. */
import {
  ConfigurationError,
  type FoundFile,
  fail,
  findOwnedFileInParents,
  isBunOrDeno,
  withFields,
} from '@aeron/core/internal';

const TYPESCRIPT_FILE = /^file:.*\.[cm]?ts$/;
const LOADER_PACKAGE = '@oxc-node/core';
/** Matches the tsconfig options whose paths are relative to the tsconfig. */
const RELATIVE_PATH_OPTIONS = /"(paths|baseUrl|extends|references)"/;

/** The loader of this thread, and the tsconfig with which it compiles all files. */
let loader: { readonly tsconfig: FoundFile; readonly registered: Promise<void> } | undefined;

/** @throws ConfigurationError if this thread already uses another tsconfig; AeronError FILE_ACCESS. */
export async function importService(specifier: string): Promise<Readonly<Record<string, unknown>>> {
  if (TYPESCRIPT_FILE.test(specifier) && !isBunOrDeno()) {
    const tsconfig = findOwnedFileInParents(specifier, 'tsconfig.json') ?? emptyTsconfig();
    loader ??= { tsconfig, registered: registerLoader(tsconfig.path) };
    if (!areInterchangeable(loader.tsconfig, tsconfig)) {
      const details = withFields`first=${loader.tsconfig.path} second=${tsconfig.path}`;
      const advice = 'Put both modules under one tsconfig.json, or compile one of them to JavaScript';
      throw new ConfigurationError(
        withFields`two modules need different tsconfig files, but one thread can use only one tsconfig: ${details}. ${advice}`,
      );
    }
    await loader.registered;
  }
  return importByName(specifier);
}

/**
 * Registers the loader with a fixed tsconfig. If the loader searched for a tsconfig itself, it could find one that
 * another OS user owns, whose `paths` option could redirect any import.
 */
async function registerLoader(tsconfig: string): Promise<void> {
  const { setTsconfigPath } = await importByName<{ setTsconfigPath(path: string): void }>(LOADER_PACKAGE);
  setTsconfigPath(tsconfig);
  // The loader only compiles. Node.js resolves the imports, so the service shares packages with this process.
  await importByName(`${LOADER_PACKAGE}/register`);
}

/** Returns our package.json as a stand-in tsconfig, so that the loader uses defaults and searches for no other. */
function emptyTsconfig(): FoundFile {
  return (
    findOwnedFileInParents(import.meta.url, 'package.json') ?? fail('a service in TypeScript needs a tsconfig.json')
  );
}

function areInterchangeable(first: FoundFile, second: FoundFile): boolean {
  return first.path === second.path || (first.text === second.text && !RELATIVE_PATH_OPTIONS.test(first.text));
}

/** Imports a module at run time. Bundlers leave this to Node, so the TypeScript compiler stays out of bundles. */
function importByName<Module>(name: string): Promise<Module> {
  return import(/* webpackIgnore: true */ name);
}
