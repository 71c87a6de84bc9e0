// SPDX-License-Identifier: Apache-2.0
/** The build options of all packages: ESM and CommonJS with shared chunks and declarations. A package's `devDependencies` are bundled. */
import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import type { Options } from 'tsup';
import { writeBundledLicences } from './bundled-licences.ts';
import { compactCommonJs } from './compact-commonjs.ts';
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
    dts: process.env['AERON_BUILD_TYPES'] === 'false' ? false : { entry: withoutPrograms(entry) },
    tsconfig: 'tsconfig.json',
    esbuildOptions(options, { format }) {
      if (format === 'cjs') {
        options.entryPoints = withoutPrograms(entry);
        // The step that turns shared chunks into CommonJS would rewrite these to calls with closures, which is slow in hot
        // code; esbuild lowers them to plain conditions before it.
        options.supported = { ...options.supported, 'optional-chain': false, 'nullish-coalescing': false };
        // The shims of tsup would give programs the URL of a shared chunk, and make code for browsers import Node.
        options.define = { ...options.define, 'import.meta.url': 'ownModuleUrl' };
        options.banner = { js: 'const ownModuleUrl = require("node:url").pathToFileURL(__filename).href;' };
      }
    },
    plugins: [constants, compaction],
    esbuildPlugins: [licences],
    define: { AERON_BUILD_COMMIT: JSON.stringify(commit()) },
  };
}

const constants: NonNullable<Options['plugins']>[number] = {
  name: 'constants',
  renderChunk(code, { path }) {
    return /\.c?js$/.test(path) ? { code: withConstants(code) } : undefined;
  },
};

const compaction: NonNullable<Options['plugins']>[number] = {
  name: 'compaction',
  async buildEnd({ writtenFiles }) {
    await Promise.all(
      writtenFiles.filter(({ name }) => name.endsWith('.cjs')).map(({ name }) => compactCommonJs(name)),
    );
  },
};

const licences: NonNullable<Options['esbuildPlugins']>[number] = {
  name: 'licences',
  setup(build) {
    build.onEnd(({ metafile }) => {
      if (metafile !== undefined) {
        mkdirSync('dist', { recursive: true });
        writeBundledLicences(metafile, 'dist');
      }
    });
  },
};

/** Programs and the scripts of threads always run as ES modules, and nobody imports them. So they need no CommonJS and no declarations. */
function withoutPrograms(entry: Record<string, string>): Record<string, string> {
  return Object.fromEntries(Object.entries(entry).filter(([name]) => !/^bin\/|-thread$/.test(name)));
}

/** Abbreviated commit id; `unknown` outside a repository. */
function commit(): string {
  const result = spawnSync('git', ['rev-parse', '--short=10', 'HEAD'], { encoding: 'utf8' });
  return result.status === 0 ? result.stdout.trim() : 'unknown';
}
