// SPDX-License-Identifier: Apache-2.0
/** The build options of all packages: ESM and CommonJS with shared chunks and declarations. */
import { spawnSync } from 'node:child_process';
import type { Options } from 'tsup';
import { withConstants } from './constants.ts';

/**
 * @param entry output name → source file.
 * @returns the options for one package. `AERON_BUILD_TYPES=false` omits the declarations, for a quick build.
 */
export function packageBuild(entry: Record<string, string>): Options {
  return {
    entry,
    format: ['esm', 'cjs'],
    platform: 'node',
    target: 'node20',
    // Without shared chunks, each entry would have its own copy of every class, and `instanceof` would fail between them.
    splitting: true,
    // Source maps were half of the installed size. The code keeps its names, and a comment names the source of each part.
    sourcemap: false,
    clean: true,
    dts: process.env['AERON_BUILD_TYPES'] === 'false' ? false : { entry },
    tsconfig: 'tsconfig.json',
    esbuildOptions(options, { format }) {
      if (format === 'cjs') {
        // The step that turns shared chunks into CommonJS would rewrite these to calls with closures, which is slow in hot
        // code; esbuild lowers them to plain conditions before it.
        options.supported = { ...options.supported, 'optional-chain': false, 'nullish-coalescing': false };
        // The shims of tsup would give programs the URL of a shared chunk, and make code for browsers import Node.
        options.define = { ...options.define, 'import.meta.url': 'ownModuleUrl' };
        options.banner = { js: 'const ownModuleUrl = require("node:url").pathToFileURL(__filename).href;' };
      }
    },
    plugins: [constants],
    define: { AERON_BUILD_COMMIT: JSON.stringify(commit()) },
  };
}

const constants: NonNullable<Options['plugins']>[number] = {
  name: 'constants',
  renderChunk(code, { path }) {
    return /\.c?js$/.test(path) ? { code: withConstants(code) } : undefined;
  },
};

/** Abbreviated commit id; `unknown` outside a repository. */
function commit(): string {
  const result = spawnSync('git', ['rev-parse', '--short=10', 'HEAD'], { encoding: 'utf8' });
  return result.status === 0 ? result.stdout.trim() : 'unknown';
}
