// SPDX-License-Identifier: Apache-2.0
/**
 * Tells file tracers which files a package loads at run time: native modules, and the scripts of threads with all that
 * those import. A bundler must not see these files as imports, and a tracer must find them nevertheless. So they are
 * named in a function that never runs (ADR 247).
 */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

/** A wildcard in a pattern. */
const ANY = '*';

interface NativeModule {
  /** The hints for nft. */
  readonly requests: readonly string[];
  /** The hints for Turbopack: all files, relative to a directory `node_modules`. */
  readonly patterns: readonly string[];
}

/**
 * The packages with the binaries of koffi; `loadKoffi` explains why koffi itself is left out. On Linux they compute the
 * name of their binary.
 */
const KOFFI_BINARIES = ['x64', 'arm64'].flatMap((cpu) => [
  ...['linux', 'darwin', 'win32'].map((system) => `@koromix/koffi-${system}-${cpu}`),
  ...['linux', 'musl'].map((libc) => `@koromix/koffi-linux-${cpu}/${libc}_${cpu}/koffi.node`),
]);

/** mmap-io is left out, because koffi can do all that it does. */
const NATIVE_MODULES: Readonly<Record<string, NativeModule>> = {
  koffi: { requests: KOFFI_BINARIES, patterns: ['@koromix/koffi-*'] },
  '@node-rs/crc32': { requests: ['@node-rs/crc32'], patterns: ['@node-rs/crc32/*', '@node-rs/crc32-*'] },
};

/**
 * Where a dependency can be, seen from `dist`: inside the package, beside it, or among the packages that pnpm shares.
 */
const DEPENDENCY_DIRECTORIES = ['../node_modules', '../../..', '../../../../../node_modules'];

const NAME = 'traced-files';
const IMPORTS = ['fs', 'module', 'path', 'url'];
/**
 * With webpack, Next.js drops what only the chunks in its directory `chunks` need. So a small module gets a chunk
 * outside of that directory. The import takes effect only in a build that uses webpack's layers, as Next.js does. In
 * other builds, webpack removes it.
 */
const WEBPACK_FILE = 'traced-by-webpack.js';
const WEBPACK_IMPORT = `  if (__webpack_layer__) import(/* webpackChunkName: "../aeron-${NAME}" */ './${WEBPACK_FILE}');`;
/** In a chunk, nft does not know what an import is. webpack turns `__non_webpack_require__` into a plain `require`. */
const WEBPACK_MODULE = `// Never runs. It leads @vercel/nft from a chunk of webpack back to ${NAME}.js.
export function leadBack() {
  __non_webpack_require__(__non_webpack_require__('node:url').fileURLToPath(import.meta.url + '/../${NAME}.js'));
}
`;
/** No bundler knows that this is never true, so none removes the call. */
const CALL = 'if (globalThis.AERON_NEVER_SET) nameTracedFiles(globalThis.AERON_NEVER_SET);';

/** @returns whether a built ES module can load other files at run time. For that, it must read its own URL. */
export function loadsFiles(path: string, code: string): boolean {
  return basename(dirname(path)) === 'dist' && code.includes('import.meta.url');
}

/**
 * Writes the list of the package in the working directory, and makes the `loaders` refer to it.
 *
 * @param threads names of entries.
 */
export function writeTracedFiles(format: 'esm' | 'cjs', threads: readonly string[], loaders: readonly string[]): void {
  const natives = dependenciesOf('.').filter((name) => name in NATIVE_MODULES);
  if (threads.length + natives.length === 0) {
    return;
  }
  const isEsm = format === 'esm';
  const file = `${NAME}.${isEsm ? 'js' : 'cjs'}`;
  const directory = isEsm ? 'path.dirname(url.fileURLToPath(import.meta.url))' : '__dirname';
  const patterns = threads.length === 0 ? natives.flatMap(filesOf) : closureOf('.').flatMap(filesOf);
  const lines = [
    '// Never runs. File tracers read here which files this package loads at run time.',
    ...(isEsm ? IMPORTS.map((name) => `import * as ${name} from 'node:${name}';`) : []),
    'function nameTracedFiles(any) {',
    ...(isEsm ? [] : IMPORTS.map((name) => `  const ${name} = require('node:${name}');`)),
    '  // For @vercel/nft, which follows the imports of these files. From a bundle, they lead back to this file.',
    ...[`${NAME}.js`, ...threads.map((name) => `${name}.js`)].map(
      (name) => `  fs.existsSync(path.join(${directory}, '${name}'));`,
    ),
    ...(isEsm ? [WEBPACK_IMPORT] : []),
    '  const load = module.createRequire(any);',
    ...natives.flatMap((name) => NATIVE_MODULES[name]?.requests ?? []).map((request) => `  load('${request}');`),
    '  // For Turbopack, which copies the files that match, but does not follow their imports.',
    ...[
      '../package.json',
      ...(threads.length === 0 ? [] : ['./*.js']),
      ...DEPENDENCY_DIRECTORIES.flatMap((base) => patterns.map((pattern) => `${base}/${pattern}`)),
    ].map((pattern) => `  fs.existsSync(\`${pattern.replace(ANY, `\${any}`)}\`);`),
    '}',
    isEsm ? 'export { nameTracedFiles };' : 'exports.nameTracedFiles = nameTracedFiles;',
  ];
  writeFileSync(join('dist', file), `${lines.join('\n')}\n`);
  if (isEsm) {
    writeFileSync(join('dist', WEBPACK_FILE), WEBPACK_MODULE);
  }
  const imported = isEsm
    ? `import { nameTracedFiles } from "./${file}";`
    : `const { nameTracedFiles } = require("./${file}");`;
  for (const loader of loaders) {
    writeFileSync(loader, `${readFileSync(loader, 'utf8')}${imported}\n${CALL}\n`);
  }
}

/**
 * Makes each CommonJS entry name its ES module. For `require`, Node loads that module (`module-sync`), but a tracer may
 * not know this condition, and find only the CommonJS file.
 */
export function nameModuleOfEntries(entries: readonly string[]): void {
  for (const name of entries) {
    const call = `if (globalThis.AERON_NEVER_SET) globalThis.AERON_NEVER_SET(__dirname + "/${basename(name)}.js");`;
    appendFileSync(join('dist', `${name}.cjs`), `${call}\n`);
  }
}

function dependenciesOf(directory: string): string[] {
  const { dependencies = {} } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
  return Object.keys(dependencies);
}

/** The direct and indirect dependencies, as far as they are those of our packages. */
function closureOf(directory: string): string[] {
  const withOwn = (name: string): string[] => [
    name,
    ...(isWorkspacePackage(name) ? closureOf(join('..', basename(name))) : []),
  ];
  return [...new Set(dependenciesOf(directory).flatMap(withOwn))];
}

/** Threads run ES modules. Only commands use the other libraries. */
function filesOf(name: string): readonly string[] {
  return isWorkspacePackage(name)
    ? [`${name}/package.json`, `${name}/dist/*.js`]
    : (NATIVE_MODULES[name]?.patterns ?? []);
}

function isWorkspacePackage(name: string): boolean {
  return name.startsWith('@aeron/');
}
