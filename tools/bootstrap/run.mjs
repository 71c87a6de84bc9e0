// SPDX-License-Identifier: Apache-2.0
// Runs every npm script. In a fresh clone it first installs and builds what is missing. It is plain JavaScript without dependencies, because
// nothing is installed yet.
import { spawnSync } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensureBuilt } from './build.mjs';
import { bundleSim } from './bundle-sim.mjs';
import { ensureInstalled } from './install.mjs';
import { installInto } from './install-into.mjs';
import { slowTests } from './thorough-tests.mjs';

const MINIMUM_NODE = [20, 19];
const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');

checkNode();
const [task, ...args] = process.argv.slice(2);
const tasks = {
  demo,
  build,
  test,
  check,
  sim,
  chaos,
  bench,
  interop,
  docs,
  api: () => node(join(root, 'tools', 'api', 'main.mjs'), args),
  site,
  'install-into': () => installInto(root, args),
};
if (!Object.hasOwn(tasks, task ?? '')) {
  console.error(`task=${task} is unknown. Use one of ${Object.keys(tasks).join(', ')}`);
  process.exit(2);
}
ensureInstalled(root);
process.exitCode = await tasks[task]();

/** `npm start -- cluster` runs the cluster; otherwise a file travels. */
function demo() {
  ensureBuilt(root, { types: false });
  const [name, ...rest] = args;
  return name === 'cluster'
    ? node(join(root, 'samples', 'dist', 'cluster-demo.js'), rest)
    : node(join(root, 'samples', 'dist', 'file-transfer.js'), args);
}

function build() {
  ensureBuilt(root, { types: true, force: args.includes('--force') });
  return 0;
}

/** Without arguments, the quick tests. With `--thorough`, the rest. All other arguments go to jest. */
function test() {
  ensureBuilt(root, { types: false });
  if (args[0] === '--thorough') {
    return jest([...args.slice(1), '--runTestsByPath', ...slowTests(root).map((path) => join(root, path))]);
  }
  return jest(args.length > 0 ? args : ['--testPathIgnorePatterns', '/node_modules/', ...slowTests(root)]);
}

async function sim() {
  const isBuilt = args.includes('--built');
  if (isBuilt) {
    ensureBuilt(root, { types: false });
  }
  // Simulated files are large and mostly untouched. With a fixed threshold glibc maps them instead of clearing them.
  process.env['MALLOC_MMAP_THRESHOLD_'] ??= String(2 ** 20);
  const flag = args.includes('--seed') ? '--enable-source-maps' : '--max-semi-space-size=64';
  // Each core has a worker, so helper threads of the collector only add their own cost.
  return node(flag, ['--single-threaded-gc', await bundleSim(root, { isBuilt }), ...args]);
}

function chaos() {
  ensureBuilt(root, { types: false });
  // This configuration has no paths to the sources, so the clients use the built packages too.
  const config = join(root, 'tsconfig.base.json');
  return node(bin('tsx'), ['--tsconfig', config, join(root, 'tests', 'chaos', 'main.ts'), ...args]);
}

function bench() {
  ensureBuilt(root, { types: false });
  return node(join(root, 'bench', 'dist', 'main.js'), args);
}

function interop() {
  ensureBuilt(root, { types: false });
  return node(bin('tsx'), [join(root, 'tests', 'interop', 'main.ts'), ...args]);
}

function check() {
  const steps = [
    ['format and lint', () => node(bin('biome'), ['check', '--error-on-warnings', '.'])],
    ['types', () => node(join(root, 'node_modules', 'typescript-native', 'bin', 'tsc'), ['-p', root])],
    [
      'types of the page',
      () =>
        node(join(root, 'node_modules', 'typescript-native', 'bin', 'tsc'), [
          '-p',
          join(root, 'packages', 'view', 'page'),
        ]),
    ],
    ['tidy', () => node(bin('tsx'), [join(root, 'tools', 'tidy', 'main.ts')])],
    ['generated code', () => node(bin('tsx'), [join(root, 'tools', 'codegen', 'main.ts'), '--check'])],
  ];
  let failures = 0;
  for (const [name, step] of steps) {
    const status = step();
    console.log(`check ${name}: ${status === 0 ? 'ok' : 'FAILED'}`);
    failures += status === 0 ? 0 : 1;
  }
  return failures === 0 ? 0 : 1;
}

/** The generated pages, and the API reference, which is not committed. */
function docs() {
  const pages = node(bin('tsx'), [join(root, 'tools', 'docs', 'main.ts')]);
  const options = join(root, 'tools', 'docs', 'typedoc.config.mjs');
  return pages === 0 ? node(bin('typedoc'), ['--options', options]) : pages;
}

/** Builds docs/.vitepress/dist. With `--serve`, also serves it. Its tools are installed only here. */
function site() {
  const folder = join(root, 'docs');
  ensureInstalled(folder);
  const vitepress = (command) =>
    node(join(folder, 'node_modules', 'vitepress', 'bin', 'vitepress.js'), [command, folder]);
  return docs() || vitepress('build') || (args.includes('--serve') ? vitepress('preview') : 0);
}

function jest(extra) {
  const workers = extra.some((argument) => /^(-w|-i|--maxWorkers|--runInBand)/.test(argument))
    ? []
    : ['--maxWorkers', String(Math.min(4, availableParallelism()))];
  return node(bin('jest'), ['--config', join(root, 'jest.config.mjs'), ...workers, ...extra]);
}

function bin(name) {
  const entries = {
    jest: ['jest', 'bin', 'jest.js'],
    tsx: ['tsx', 'dist', 'cli.mjs'],
    biome: ['@biomejs', 'biome', 'bin', 'biome'],
    typedoc: ['typedoc', 'bin', 'typedoc'],
  };
  return join(root, 'node_modules', ...entries[name]);
}

function node(script, scriptArgs) {
  // The directory in which the user called npm, so that relative paths in the arguments work.
  const cwd = process.env['INIT_CWD'] ?? root;
  return spawnSync(process.execPath, [script, ...scriptArgs], { stdio: 'inherit', cwd }).status ?? 1;
}

function checkNode() {
  const [major, minor] = process.versions.node.split('.').map(Number);
  if (major < MINIMUM_NODE[0] || (major === MINIMUM_NODE[0] && minor < MINIMUM_NODE[1])) {
    console.error(`Node ${MINIMUM_NODE.join('.')} or later is needed; this is ${process.versions.node}.`);
    process.exit(1);
  }
}
