// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the packed packages on other platforms: `npm run script -- tests/platforms/main.ts [name …]`. Needs Linux and
 * root. The projects stay in a directory of the system's temporary directory if something fails.
 */

import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  closeSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { bundleSuitePrograms } from '../support/clients/bundles.ts';
import { MAC_USER, prepareMacEmulation } from './macos/emulation.ts';
import { MAC_SOURCES, PLATFORMS, type Platform, type Trial } from './platforms.ts';

/** The cluster demo under QEMU and `npm test` on the emulated Mac each take many minutes on a busy machine. */
const LIMIT_MS = 30 * 60_000;
const CONFORMANCE = 'conformance.cjs';
const CLONE = 'clone';
const NPM = process.env['npm_execpath'] ?? 'npm';
const NPM_QUIET = ['--no-audit', '--no-fund', '--loglevel=error', '--prefer-offline'];
const root = fileURLToPath(new URL('../..', import.meta.url));
const directory = mkdtempSync(join(tmpdir(), 'aeron-platforms-'));
const tools = join(directory, 'tools', 'node_modules');
const environment = {
  ...process.env,
  PATH: `${join(tools, '.bin')}${delimiter}${process.env['PATH']}`,
  WINEPREFIX: join(directory, 'wine'),
  MAC_DIRECTORY: join(directory, 'mac'),
  // The tests on the emulated Mac run as another user, who cannot write this file of the weekly run.
  AERON_CI_RUNNING_TESTS: undefined,
  NO_COLOR: '1',
  WINEDEBUG: '-all',
};

/** The arguments of each program of a trial. Each must exit with code 0. */
const PROGRAMS: Readonly<Record<Trial, readonly (readonly string[])[]>> = {
  conformance: [[CONFORMANCE]],
  clock: [['clock.mjs']],
  clone: ['start', 'test'].map((script) => [NPM, script]),
  transport: [['transport.mjs']],
  archive: [['archive.mjs']],
  cluster: [['cluster.mjs']],
  thin: [['thin.mjs', process.execPath]],
  demos: [['samples/file-transfer.js', 'package-lock.json'], ['samples/cluster-demo.js']],
};

const names = process.argv.slice(2);
const unknown = names.filter((name) => !PLATFORMS.some((platform) => platform.name === name));
if (unknown.length > 0) {
  throw new Error(`unknown platforms: ${unknown}; there are: ${PLATFORMS.map(({ name }) => name)}`);
}
chmodSync(directory, 0o755);
const results = PLATFORMS.filter(({ name }) => names.length === 0 || names.includes(name)).flatMap(tryPlatform);
const failedCount = results.filter((isSuccess) => !isSuccess).length;
if (failedCount === 0) {
  rmSync(directory, { recursive: true, force: true });
}
console.log(`${results.length - failedCount} passed, ${failedCount} failed`);
process.exitCode = failedCount === 0 ? 0 : 1;

function tryPlatform(platform: Platform): boolean[] {
  const project = join(directory, platform.name);
  try {
    install(platform, project);
  } catch (error) {
    console.log(`FAILED ${platform.name}: ${(error as Error).message}`);
    return [false];
  }
  return platform.trials
    .flatMap((trial) => PROGRAMS[trial])
    .map((args) => {
      const startMs = Date.now();
      const command = [...platform.command(tools), ...(args[0] === CONFORMANCE ? testOptions(platform) : []), ...args];
      const problem = run(args[0] === NPM ? join(project, CLONE) : project, command, emulation(platform, project));
      const name = `${platform.name} ${args[0] === NPM ? `npm ${args.at(-1)}` : args[0]} (${Math.round((Date.now() - startMs) / 1000)} s)`;
      console.log(problem === undefined ? `ok     ${name}` : `FAILED ${name}: ${problem}`);
      return problem === undefined;
    });
}

function testOptions({ skippedTests }: Platform): string[] {
  return ['--test-reporter=spec', ...(skippedTests === undefined ? [] : [`--test-skip-pattern=${skippedTests}`])];
}

function install(platform: Platform, project: string): void {
  const { target, trials } = platform;
  mkdirSync(project);
  chmodSync(project, 0o777);
  if (platform.tools !== undefined) {
    // --force installs binaries for other machines, too. Their command `node` must not hide ours.
    const foreign = target === undefined ? [] : ['--force', '--ignore-scripts', '--no-bin-links'];
    must(directory, [
      'npm',
      'install',
      '--prefix',
      join(tools, '..'),
      '--force',
      ...foreign,
      ...NPM_QUIET,
      ...platform.tools,
    ]);
  }
  if (platform.name === 'macos') {
    prepareMacEmulation(MAC_SOURCES, environment.MAC_DIRECTORY);
  }
  const [program = ''] = platform.command(tools);
  if (spawnSync(program, ['--version'], { env: environment }).error !== undefined) {
    throw new Error(`${program} is missing: install ${platform.needs}`);
  }
  if (target?.os === 'win32') {
    must(directory, ['wine', 'winecfg', '-v', 'win10']);
  }
  if (platform.usesPnpm) {
    writeFileSync(join(project, 'pnpm-lock.yaml'), "lockfileVersion: '9.0'\n");
  }
  const machine = {
    npm_config_ignore_scripts: 'true',
    ...(target && { npm_config_os: target.os, npm_config_cpu: target.cpu }),
  };
  must(root, ['npm', 'run', 'install-into', '--', project, 'typed', 'view'], machine);
  cpSync(fileURLToPath(new URL('./examples', import.meta.url)), project, { recursive: true });
  if (trials.includes('demos')) {
    const { dependencies } = JSON.parse(readFileSync(join(root, 'samples', 'package.json'), 'utf8'));
    const others = Object.entries(dependencies).filter(([name]) => !name.startsWith('@aeron/'));
    must(project, ['npm', 'install', ...NPM_QUIET, ...others.map((each) => each.join('@'))], machine);
    cpSync(join(root, 'samples', 'dist'), join(project, 'samples'), { recursive: true });
  }
  if (trials.includes('clone')) {
    // The emulated Mac has no network, so the clone gets our dependencies. It builds for itself.
    must(project, ['git', 'clone', '--quiet', root, CLONE]);
    const copy =
      'find . -maxdepth 3 -name .build -prune -o -name node_modules -prune -exec cp -a --parents {} "$0" \\;';
    must(root, ['sh', '-c', copy, join(project, CLONE)]);
    must(project, ['chown', '-R', MAC_USER, CLONE]);
  }
  if (trials.includes('thin')) {
    bundleSuitePrograms(project);
  }
  if (trials.includes('conformance')) {
    bundleConformance(project);
  }
}

/** As one file of JavaScript, the suites need no compiler on the other platform. */
function bundleConformance(project: string): void {
  const suites = join(root, 'packages', 'core', 'src', 'platform', 'conformance');
  cpSync(join(suites, 'fixtures'), join(project, 'fixtures'), { recursive: true });
  buildSync({
    entryPoints: [join(suites, 'node-conformance.test.ts')],
    outfile: join(project, CONFORMANCE),
    inject: [fileURLToPath(new URL('./jest-globals.ts', import.meta.url))],
    bundle: true,
    platform: 'node',
    logLevel: 'error',
  });
}

/** @returns the variables that compensate for what an emulator lacks. */
function emulation(platform: Platform, project: string): NodeJS.ProcessEnv {
  if (platform.target?.os === 'win32') {
    return { NODE_OPTIONS: '--require ./wine-kill.cjs' };
  }
  if (platform.target?.cpu !== 'arm64') {
    return {};
  }
  // The kernel can't start the Node of another CPU, so child processes need the emulator, too.
  const node = join(project, 'emulated-node');
  writeFileSync(node, `#!/bin/sh\nexec ${platform.command(tools).join(' ')} "$@"\n`, { mode: 0o755 });
  writeFileSync(`${node}.cjs`, `process.execPath = ${JSON.stringify(node)};`);
  // QEMU does not pass sock_diag on to the kernel, so a driver can't tell the user of a port.
  return { NODE_OPTIONS: `--require ${node}.cjs`, AERON_SECURITY_SAME_USER: 'false' };
}

function must(cwd: string, command: readonly string[], variables: NodeJS.ProcessEnv = {}): void {
  const problem = run(cwd, command, variables);
  if (problem !== undefined) {
    throw new Error(problem);
  }
}

/**
 * @returns what went wrong, with the output. That goes through a file, because Node under Wine can't write to a pipe of
 * Linux.
 */
function run(
  cwd: string,
  [program = '', ...args]: readonly string[],
  variables: NodeJS.ProcessEnv,
): string | undefined {
  const path = join(directory, 'output.txt');
  const output = openSync(path, 'w');
  const env = { ...environment, ...variables };
  const { status, error } = spawnSync(program, args, {
    cwd,
    env,
    stdio: ['ignore', output, output],
    timeout: LIMIT_MS,
  });
  closeSync(output);
  // A program that is stopped at the timeout may still exit with code 0.
  return status === 0 && error === undefined
    ? undefined
    : `${args.join(' ')} in ${cwd}: ${error ?? `status=${status}`}\n${readFileSync(path, 'utf8')}`;
}
