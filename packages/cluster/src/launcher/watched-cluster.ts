// SPDX-License-Identifier: Apache-2.0
/**
 * A development cluster that restarts when the code of its services changes. If the cluster is one running node, that
 * node reloads the code in the same process (see reloading.ts). Otherwise all processes restart.
 */
import { execFile } from 'node:child_process';
import { statSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ComponentLogger, ConfigurationError, NS_PER_MS, realTime } from '@aeron/core/internal';
import { DevCluster, type DevClusterOptions } from './dev-cluster.ts';

/** Files are polled, not watched, as polling also handles saves by rename, missing directories and container mounts. */
const POLL_INTERVAL_MS = 50;
const PACKAGE_PATH = /[\\/]node_modules[\\/]/;
const MISSING_FILE_TIME_MS = 0;
/** After a failure, this many of the most recently saved files are checked for syntax errors. */
const SYNTAX_CHECK_FILE_COUNT = 3;

export class WatchedCluster {
  /** Resolves only after `close`. A cluster that has failed does not end, but waits for the next file change. */
  readonly ended: Promise<boolean>;
  readonly #options: DevClusterOptions;
  readonly #services: readonly string[];
  readonly #logger: ComponentLogger;
  /** The ctime of each file that the running code uses, by path. */
  readonly #changeTimesByPath = new Map<string, number>();
  /** When the nodes were told to load their code. `#changeTimesAtLoad` has each file's change time at that moment. */
  #loadStartMs = 0;
  #changeTimesAtLoad: ReadonlyMap<string, number> = new Map();
  #cluster: DevCluster | undefined;
  #hasExited = false;
  #isClosing = false;

  /** @param services the absolute paths of the service modules. */
  constructor(options: DevClusterOptions, services: readonly string[]) {
    this.#options = options;
    this.#services = services;
    this.#logger = new ComponentLogger('aeron-cluster', options.logger);
    this.ended = this.#run();
  }

  restartStopped(): void {
    if (this.#hasExited) {
      this.#start();
    } else {
      this.#cluster?.restartStopped();
    }
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    await this.ended;
  }

  async #run(): Promise<boolean> {
    this.#logger.log('SETTINGS', 'the services restart when one of their source files changes');
    this.#start();
    while (!this.#isClosing) {
      await realTime.sleep(POLL_INTERVAL_MS);
      const changedPath = [...this.#changeTimesByPath].find(([path, timeMs]) => changeTimeMsOf(path) !== timeMs)?.[0];
      if (changedPath !== undefined) {
        this.#logger.log(
          'CODE_CHANGED',
          `${relative('.', changedPath)} changed, restarting the services. The stored data is retained, and the new code replays the log`,
        );
        await this.#restart();
      }
    }
    await this.#detach()?.close();
    return true;
  }

  async #restart(): Promise<void> {
    const cluster = this.#detach();
    if (await cluster?.unload()) {
      // A node reports each imported file only once per process, so keep watching the files of the old code.
      this.#resetWatchedFiles([...this.#changeTimesByPath.keys()]);
      this.#cluster = cluster;
      cluster?.load();
    } else {
      await cluster?.close();
      this.#start();
    }
  }

  /** Resets the watched files. Call it before the nodes load their code. */
  #resetWatchedFiles(paths: readonly string[]): void {
    const knownPaths = [...this.#services, ...this.#changeTimesByPath.keys()];
    this.#loadStartMs = realTime.epochMs();
    this.#changeTimesAtLoad = new Map(knownPaths.map((path) => [path, changeTimeMsOf(path)]));
    this.#changeTimesByPath.clear();
    for (const path of paths) {
      this.#watch(path);
    }
  }

  #watch(path: string): void {
    if (!this.#changeTimesByPath.has(path)) {
      // Imports are reported with a delay, so it is unknown which content the node loaded. A file that was modified
      // since the load therefore counts as changed, even if the node has the new content.
      const timeMs = changeTimeMsOf(path);
      this.#changeTimesByPath.set(
        path,
        this.#changeTimesAtLoad.get(path) ?? (timeMs > this.#loadStartMs ? MISSING_FILE_TIME_MS : timeMs),
      );
    }
  }

  #start(): void {
    if (this.#isClosing) {
      return;
    }
    this.#resetWatchedFiles(this.#services);
    const cluster = new DevCluster({
      ...this.#options,
      onImport: (url) => PACKAGE_PATH.test(url) || this.#watch(fileURLToPath(url)),
    });
    this.#cluster = cluster;
    this.#hasExited = false;
    void cluster.ended.then(() => (this.#cluster === cluster ? this.#onEnded(cluster) : undefined));
  }

  /** Makes `restartStopped` and the exit handler ignore the nodes of the cluster. */
  #detach(): DevCluster | undefined {
    const cluster = this.#cluster;
    this.#cluster = undefined;
    this.#hasExited = false;
    return cluster;
  }

  async #onEnded(cluster: DevCluster): Promise<void> {
    this.#hasExited = true;
    // Look for syntax errors here, because Node's error for an imported ES module names neither file nor line.
    const scripts = [...this.#changeTimesByPath].filter(
      ([path, timeMs]) => /\.m?js$/.test(path) && timeMs !== MISSING_FILE_TIME_MS,
    );
    const newest = scripts.sort(([, left], [, right]) => right - left).slice(0, SYNTAX_CHECK_FILE_COUNT);
    const problem = (await Promise.all(newest.map(([path]) => syntaxErrorOf(path)))).find(Boolean);
    if (this.#cluster !== cluster) {
      return;
    }
    if (problem !== undefined) {
      this.#logger.logError(new ConfigurationError(`a module has a syntax error:\n${problem}`));
    }
    const directory = relative('.', this.#options.directory);
    this.#logger.log(
      'WAITING',
      `all nodes exited, and will restart on the next file change. If the code cannot use the stored state, first delete ${directory}`,
    );
  }
}

/** Returns the first syntax error in a JavaScript file, with its location, if there is one. */
function syntaxErrorOf(path: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    execFile(process.execPath, ['--check', path], { env: {} }, (_error, _output, errors) =>
      resolve(/^.*?\nSyntaxError: [^\n]*/s.exec(errors)?.[0]),
    );
  });
}

/** Returns a file's ctime. Unlike the mtime, it also advances if an older file is moved to the path. */
function changeTimeMsOf(path: string): number {
  try {
    const status = statSync(path, { bigint: true, throwIfNoEntry: false });
    // Ignore directories, whose ctime changes with each temporary file of an editor.
    return status?.isFile() ? Number(status.ctimeNs) / NS_PER_MS : MISSING_FILE_TIME_MS;
  } catch {
    return MISSING_FILE_TIME_MS; // a node that needs the file reports why it can't be read
  }
}
