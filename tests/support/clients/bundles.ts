// SPDX-License-Identifier: Apache-2.0
/** The programs of the suite as JavaScript that uses the built packages. */
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';

const resolveDir = fileURLToPath(new URL('.', import.meta.url));
/** Our tsconfig would lead to the sources. */
const OPTIONS = { bundle: true, format: 'esm', tsconfigRaw: {}, absWorkingDir: resolveDir } as const;

/** Writes `suite-member.mjs` and `suite-client.mjs`. */
export function bundleSuitePrograms(outdir: string): void {
  const entryPoints = ['suite-member.ts', 'suite-client.ts'];
  buildSync({ ...OPTIONS, entryPoints, outdir, outExtension: { '.js': '.mjs' }, external: ['@aeron/*'] });
}

/** @returns all exports of a module. @throws if it imports a module of Node. */
export function bundleForBrowsers(specifier: string): string {
  const stdin = { contents: `export * from '${specifier}';`, resolveDir };
  return buildSync({ ...OPTIONS, stdin, platform: 'browser', minify: true, write: false }).outputFiles[0]?.text ?? '';
}
