// SPDX-License-Identifier: Apache-2.0
import { createRequire } from 'node:module';
import { findInPnpmStore, installedUrl } from './installed-file.ts';

export type NativeFunction<Result = unknown> = (...values: unknown[]) => Result;

/** The parts of koffi that the platform uses. `Result` is what the bound functions return. */
export interface Koffi<Result = unknown> {
  load(path: string | null): {
    func<Call = NativeFunction<Result>>(...definition: unknown[]): Call;
    symbol(name: string): unknown;
  };
  struct(members: Readonly<Record<string, string>>): unknown;
  view(address: bigint, length: number): ArrayBuffer;
  sizeof(type: string): number;
  errno(): number;
  readonly os: { readonly errno: Readonly<Record<string, number>> };
  readonly node: { readonly env: unknown };
}

/**
 * Binds functions of the C library with koffi.
 *
 * @param bind creates the functions. The type of its parameter need only declare the parts of koffi that `bind` uses.
 * @returns what `bind` returned, or an Error if koffi does not support this machine or the library lacks a function.
 */
export function bindKoffi<Module, Bound>(bind: (koffi: Module) => Bound): Bound | Error {
  const { module, error } = loadKoffi();
  if (error !== undefined) {
    return error;
  }
  try {
    return bind(((module as { default?: Module }).default ?? module) as Module);
  } catch (cause) {
    return cause instanceof Error ? cause : new Error(String(cause));
  }
}

/**
 * Loads `koffi`, or else the package with koffi's binary for this platform, which exports the same functions. The
 * `koffi` package only selects that binary. The fallback is for deployments built by a file tracer such as @vercel/nft.
 * They omit `koffi`, because its code makes @vercel/nft fail in a pnpm project (ADR 247).
 */
function loadKoffi(): OptionalModule {
  const koffi = loadOptionalModule('koffi');
  if (koffi.error === undefined) {
    return koffi;
  }
  const name = `@koromix/koffi-${process.platform}-${process.arch}`;
  const binary = loadOptionalModule(findInPnpmStore(name, installedUrl(import.meta.url)) ?? name);
  return binary.error === undefined ? binary : koffi;
}

const bindings: (() => unknown)[] = [];

/** Memoises `load`, which runs once per thread: at the first call of the returned function, or in `bindAllNow`. */
export function lazyBinding<Bound extends object>(load: () => Bound): () => Bound {
  let loaded: Bound | undefined;
  const get = (): Bound => {
    loaded ??= load();
    return loaded;
  };
  bindings.push(get);
  return get;
}

/**
 * Binds all native functions now. A worker thread calls this before it reports readiness, because from then on a
 * process exit may terminate the thread at any point. koffi aborts the process if a thread is terminated while binding
 * a function.
 */
export function bindAllNow(): void {
  for (const get of bindings) {
    get();
  }
}

// Loads a module that may be missing, or may not support this machine. Works in ESM and CommonJS.

/** The exports of a module, or why it can't be loaded. */
export type OptionalModule =
  { readonly module: unknown; readonly error?: undefined } | { readonly module?: undefined; readonly error: Error };

/**
 * Loads a module, and returns the error instead of throwing it. File tracers such as @vercel/nft can't follow this
 * dynamic load, so `tools/build/traced-files.ts` lists the native modules for them.
 *
 * @param name package name or absolute path.
 * @param from `import.meta.url` of the module that depends on the package; default: this module.
 */
export function loadOptionalModule(name: string, from: string | undefined = import.meta.url): OptionalModule {
  try {
    return { module: createRequire(installedUrl(from))(name) as unknown };
  } catch (error) {
    return { error: error instanceof Error ? error : new Error(String(error)) };
  }
}
