// SPDX-License-Identifier: Apache-2.0
/**
 * The build options of all packages: ESM and CommonJS with shared chunks. A package's `devDependencies` are bundled.
 */

import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { transform } from 'esbuild';
import type { Options } from 'tsup';
import { writeBundledLicences } from './bundled-licences.ts';
import { compactCommonJs } from './compact-commonjs.ts';
import { withConstants } from './constants.ts';
import { loadsFiles, nameModuleOfEntries, writeTracedFiles } from './traced-files.ts';

/**
 * The options for a folder of programs that nobody imports, such as the samples.
 *
 * @param entry output name → source file.
 */
export function programBuild(entry: Record<string, string>): Options {
  return {
    entry,
    format: ['esm'],
    platform: 'node',
    target: 'node20',
    sourcemap: true,
    clean: true,
    tsconfig: 'tsconfig.json',
    esbuildOptions(options) {
      options.absWorkingDir = process.cwd(); // esbuild would keep the first folder of bundle.mjs
    },
  };
}

/**
 * The options for a package. Its declarations are a step of their own: declarations.ts.
 *
 * @param entry output name → source file.
 */
export function packageBuild(entry: Record<string, string>): Options {
  const programs = programBuild(entry);
  return {
    ...programs,
    format: ['esm', 'cjs'],
    // Without shared chunks, each entry would have its own copy of every class, and `instanceof` would fail between
    // them.
    splitting: true,
    // Source maps were half of the installed size. The code keeps its names, and a comment names the source of each
    // part.
    sourcemap: false,
    esbuildOptions(options, context) {
      programs.esbuildOptions?.(options, context);
      if (context.format === 'cjs') {
        options.entryPoints = withoutPrograms(entry);
        // The step that turns shared chunks into CommonJS would rewrite these to calls with closures, which is slow in
        // hot code; esbuild lowers them to plain conditions before it.
        options.supported = { ...options.supported, 'optional-chain': false, 'nullish-coalescing': false };
        // The shims of tsup would give programs the URL of a shared chunk, and make code for browsers import Node.
        options.define = { ...options.define, 'import.meta.url': 'ownModuleUrl' };
        options.banner = { js: 'const ownModuleUrl = require("node:url").pathToFileURL(__filename).href;' };
      }
    },
    plugins: [constants, docstrings, finishing(entry)],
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

/**
 * esbuild leaves the docstrings of class members in the code. They are removed, because editors read them from the
 * declarations.
 */
const DOCSTRING_OF_MEMBER = /^ +\/\*\*(?:(?!\*\/)[\s\S])*\*\/\n/gm;

const docstrings: NonNullable<Options['plugins']>[number] = {
  name: 'docstrings',
  async renderChunk(code, { path }) {
    if (!path.endsWith('.js')) {
      return undefined;
    }
    const shorter = code.replace(DOCSTRING_OF_MEMBER, '');
    // The pattern could also match inside a template literal. So the shorter code is used only if both minify to the
    // same.
    const [before, after] = await Promise.all(
      [code, shorter].map((each) => transform(each, { minifyWhitespace: true })),
    );
    return before?.code === after?.code ? { code: shorter } : undefined;
  },
};

/** The list for file tracers comes last, because tracers can't read it after the steps that make CommonJS. */
function finishing(entry: Record<string, string>): NonNullable<Options['plugins']>[number] {
  return {
    name: 'finishing',
    async buildEnd({ writtenFiles }) {
      const paths = writtenFiles.map(({ name }) => name);
      const loaders = paths.filter((path) => loadsFiles(path, readFileSync(path, 'utf8')));
      await Promise.all(paths.filter((path) => path.endsWith('.cjs')).map(compactCommonJs));
      if (this.format === 'cjs') {
        nameModuleOfEntries(Object.keys(withoutPrograms(entry)));
      }
      const threads = Object.keys(entry).filter((name) => /^[^/]+-thread$/.test(name));
      writeTracedFiles(this.format === 'cjs' ? 'cjs' : 'esm', threads, loaders);
    },
  };
}

/** Only the build of the ES modules writes the list, because CommonJS leaves out programs and threads. */
const licences: NonNullable<Options['esbuildPlugins']>[number] = {
  name: 'licences',
  setup(build) {
    build.onEnd(({ metafile }) => {
      if (metafile !== undefined && build.initialOptions.outExtension?.['.js'] !== '.cjs') {
        mkdirSync('dist', { recursive: true });
        writeBundledLicences(metafile, 'dist');
      }
    });
  },
};

/**
 * Programs and the scripts of threads always run as ES modules, and nobody imports them. So they need no CommonJS and
 * no declarations.
 */
export function withoutPrograms(entry: Record<string, string>): Record<string, string> {
  return Object.fromEntries(Object.entries(entry).filter(([name]) => !/^bin\/|-thread$/.test(name)));
}

/** Abbreviated commit id; `unknown` outside a repository. */
function commit(): string {
  const result = spawnSync('git', ['rev-parse', '--short=10', 'HEAD'], { encoding: 'utf8' });
  return result.status === 0 ? result.stdout.trim() : 'unknown';
}
