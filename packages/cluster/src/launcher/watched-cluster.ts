// SPDX-License-Identifier: Apache-2.0
/**
 * A development cluster that restarts when the code of its services changes. A single running node keeps its process
 * (see reloading.ts). Otherwise all processes restart.
 */
import { execFile } from 'node:child_process';
import { statSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ComponentLogger, ConfigurationError, NS_PER_MS, realTime } from '@aeron/core/internal';
import { DevCluster, type DevClusterOptions } from './dev-cluster.ts';

/**
 * The files are polled. A service has few, and polling works equally for a save by rename, for a file whose directory
 * does not exist yet, and in a directory that is mounted into a container.
 */
const POLL_INTERVAL_MS = 50;
const PACKAGE_PATH = /[\\/]node_modules[\\/]/;
const MISSING = 0;
/** After a failure, the syntax of this many files is checked, beginning with the one that was saved last. */
const CHECKED_FILE_COUNT = 3;

export class WatchedCluster {
  /** Resolves after `close`, because a failed cluster waits for the next edit. */
  readonly ended: Promise<boolean>;
  readonly #options: DevClusterOptions;
  readonly #services: readonly string[];
  readonly #logger: ComponentLogger;
  /** The time of the last change of each file that the running code uses. */
  readonly #files = new Map<string, number>();
  /** When the nodes were told to load their code, and the times that the known files had then. */
  #loadedMs = 0;
  #timesAtLoad: ReadonlyMap<string, number> = new Map();
  #cluster: DevCluster | undefined;
  #hasExited = false;
  #isClosing = false;

  /** @param services absolute paths. */
  constructor(options: DevClusterOptions, services: readonly string[]) {
    this.#options = options;
    this.#services = services;
    this.#logger = new ComponentLogger('aeron-cluster', options.logger);
    this.ended = this.#run();
  }

  /** Restarts the nodes that have exited. */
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
    this.#logger.log('SETTINGS', 'the services restart when one of their files changes');
    this.#start();
    while (!this.#isClosing) {
      await realTime.sleep(POLL_INTERVAL_MS);
      const changed = [...this.#files].find(([path, timeMs]) => changeTimeMsOf(path) !== timeMs)?.[0];
      if (changed !== undefined) {
        this.#logger.log(
          'CODE_CHANGED',
          `${relative('.', changed)} changed, restarting the services. The state is kept: the new code replays the log`,
        );
        await this.#restart();
      }
    }
    await this.#stop();
    return true;
  }

  async #restart(): Promise<void> {
    const cluster = this.#cluster;
    // Nothing may revive a node now, and a node's exit is no reason to wait for the next save.
    this.#cluster = undefined;
    this.#hasExited = false;
    if (await cluster?.unload()) {
      // A process reports each file only once, so the files of the old code stay watched.
      this.#beginWatch([...this.#files.keys()]);
      this.#cluster = cluster;
      cluster?.load();
    } else {
      await cluster?.close();
      this.#start();
    }
  }

  /** Call it before the nodes read their code. */
  #beginWatch(paths: readonly string[]): void {
    const known = [...this.#services, ...this.#files.keys()];
    this.#loadedMs = realTime.epochMs();
    this.#timesAtLoad = new Map(known.map((path) => [path, changeTimeMsOf(path)]));
    this.#files.clear();
    for (const path of paths) {
      this.#watch(path);
    }
  }

  #watch(path: string): void {
    if (!this.#files.has(path)) {
      // A node reports a file some time after it has read it. So a file that has changed since the start counts as
      // changed, although the node may have its new content.
      const timeMs = changeTimeMsOf(path);
      this.#files.set(path, this.#timesAtLoad.get(path) ?? (timeMs > this.#loadedMs ? MISSING : timeMs));
    }
  }

  #start(): void {
    if (this.#isClosing) {
      return;
    }
    this.#beginWatch(this.#services);
    const cluster = new DevCluster({
      ...this.#options,
      onImport: (url) => PACKAGE_PATH.test(url) || this.#watch(fileURLToPath(url)),
    });
    this.#cluster = cluster;
    this.#hasExited = false;
    void cluster.ended.then(() => (this.#cluster === cluster ? this.#onEnded(cluster) : undefined));
  }

  async #stop(): Promise<void> {
    const cluster = this.#cluster;
    this.#cluster = undefined;
    this.#hasExited = false;
    await cluster?.close();
  }

  async #onEnded(cluster: DevCluster): Promise<void> {
    this.#hasExited = true;
    // Node's error for a syntax error in an imported ES module names neither the file nor the line.
    const scripts = [...this.#files].filter(([path, timeMs]) => /\.m?js$/.test(path) && timeMs !== MISSING);
    const newest = scripts.sort(([, left], [, right]) => right - left).slice(0, CHECKED_FILE_COUNT);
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

/**
 * Returns the location, the source line and the message of the first syntax error in a JavaScript file, if it has one.
 */
function syntaxErrorOf(path: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    execFile(process.execPath, ['--check', path], { env: {} }, (_error, _output, errors) =>
      resolve(/^.*?\nSyntaxError: [^\n]*/s.exec(errors)?.[0]),
    );
  });
}

/** Unlike the modification time, this time also advances if an older file is moved to the path. */
function changeTimeMsOf(path: string): number {
  try {
    const status = statSync(path, { bigint: true, throwIfNoEntry: false });
    // An import may name a directory, which changes with each temporary file of an editor.
    return status?.isFile() ? Number(status.ctimeNs) / NS_PER_MS : MISSING;
  } catch {
    return MISSING; // a node that needs the file reports why it can't be read
  }
}
