// SPDX-License-Identifier: Apache-2.0
/**
 * Tells the parent process which files the services import, in the messages that `node --watch` reads. Node itself does
 * not report the imports of a worker thread in all versions. The TypeScript loader adds tsconfig files and the paths
 * where it looked for a missing module.
 *
 *     module hooks, loader ─▶ main thread of the node ─▶ `aeron-cluster dev --watch`, or `node --watch`
 */
import { readFile } from 'node:fs/promises';
import { createRequire, register } from 'node:module';
import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';

/** The environment variable that a parent process in watch mode sets. */
export const WATCH_VARIABLE = 'WATCH_REPORT_DEPENDENCIES';

const AERON_IMPORT_PATTERN = /(?<=\bfrom\s*['"])@aeron\/[a-z-]+(?=['"])/g;

/** Whether the parent reads import reports. `node --watch-path` sets the variable too, but has no IPC channel. */
export function isWatched(): boolean {
  return Boolean(process.env[WATCH_VARIABLE]) && process.send !== undefined;
}

/** Forwards the import reports of all threads to the parent process. Call it in the main thread. */
export async function forwardImports(): Promise<void> {
  if (isWatched()) {
    (await import('@oxc-node/core/watch-report')).watchSink();
  }
}

/**
 * Runs `start` in a service's thread, and reports all imports from then on, even if `start` fails. @param hooks the URL
 * of bin/import-hooks.
 */
export async function reportImports<Result>(hooks: URL, start: () => Promise<Result>): Promise<Result> {
  if (!process.env[WATCH_VARIABLE]) {
    return start();
  }
  const sink = (await import('@oxc-node/core/watch-report')).watchSink();
  const report = (paths: readonly string[]): void =>
    paths.filter(isAbsolute).forEach((path) => void sink?.({ 'watch:import': [pathToFileURL(path).href] }));
  register(hooks);
  try {
    return await start();
  } catch (error) {
    // Node.js removes a failed CommonJS module from its cache, so its path appears only in the stack trace.
    const stack = String(((error as Error).cause as Error | undefined)?.stack);
    const stackFrames = stack.split(/[(\n]/).map((part) => part.trimStart().replace(/^at /, ''));
    report(stackFrames.flatMap((location) => /^(.+?\.c?js):\d/.exec(location)?.[1] ?? []));
    throw error;
  } finally {
    // The module hooks don't see `require` calls, so report the contents of the require cache too.
    report(Object.keys(createRequire(hooks).cache));
  }
}

/**
 * Preloads the @aeron packages that a service module imports, which dominate its load time. Other packages may have
 * side effects, and are skipped. It never rejects, because importing the service reports any error.
 */
export async function preloadAeronPackages(servicePath: string): Promise<void> {
  const text = await readFile(servicePath, 'utf8').catch(() => '');
  const load = async (name: string) => import(pathToFileURL(createRequire(servicePath).resolve(name)).href);
  await Promise.allSettled(text.match(AERON_IMPORT_PATTERN)?.map(load) ?? []);
}

/** Returns the URLs of the files that a message from a node reports. */
export function importsIn(message: unknown): readonly string[] {
  const urls = (message as Readonly<Record<string, unknown>> | null)?.['watch:import'];
  return Array.isArray(urls) ? urls.filter((url) => String(url).startsWith('file:')) : [];
}
