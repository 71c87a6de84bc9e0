// SPDX-License-Identifier: Apache-2.0
/**
 * Finds and samples this machine's drivers, with their archives and cluster members. It never writes to their files.
 */
import { cncFilePath } from '@aeron/codecs/internal';
import { type Files, NS_PER_MS, readServerList } from '@aeron/core/internal';
import { DriverObserver } from './driver-observer.ts';
import { type DriverState, RECENT_EVENT_WINDOW_MS } from './driver-state.ts';
import { ifReadable, withFile } from './file-copies.ts';
import { type ObserverPlatform, readCncHeader } from './read-cnc.ts';
import { parentDirectoryOf, readMarkFileInfo } from './read-mark-files.ts';

/**
 * Scanning all processes for Aeron files is expensive. The scan is repeated only after both this many samples and
 * `SEARCH_AFTER_MS` have passed. It finds Java's servers, which do not list their mark files.
 */
const SEARCH_AFTER_SAMPLES = 15;
const SEARCH_AFTER_MS = 15_000;
/** Bounds the memory for drivers that vanished without a clean shutdown. */
const MAX_MISSING_DRIVERS = 100;

export class MachineObserver {
  readonly #platform: ObserverPlatform;
  readonly #rootDirectories: readonly string[];
  readonly #observers = new Map<string, DriverObserver>();
  /**
   * The Aeron files that the process scans found memory-mapped. A file stays in the list as long as it exists, so that
   * the error log of a crashed server stays visible.
   */
  #mappedFiles: string[] = [];
  #nextSearch = { sample: 0, timeMs: Number.NEGATIVE_INFINITY };
  /** The files of stopped drivers that were found to concern nobody. They are read again after the next scan. */
  readonly #leftovers = new Set<string>();
  #sampleCount = 0;
  #nextId = 1;

  /**
   * @param directories the directories of drivers, archives or clusters, or their parent directories. If the list is
   * empty, every running driver is observed, and every server that has stopped.
   */
  constructor(platform: ObserverPlatform, directories: readonly string[]) {
    this.#platform = platform;
    this.#rootDirectories = directories.map((directory) => this.#canonical(directory));
  }

  /** Samples all drivers. Rates and durations are computed from the earlier calls. */
  sample(): DriverState[] {
    const { files, clock } = this.#platform;
    this.#searchProcesses();
    const rootFiles = this.#rootDirectories.flatMap((root) => {
      const found = findFilesBelow(files, root);
      // If a given directory has no Aeron files, use the path of its missing CnC file, so that the directory is
      // reported as unreadable.
      return found.length > 0 ? found : [cncFilePath(root)];
    });
    const listed = ifReadable(() => readServerList(this.#platform)) ?? [];
    const markPaths = new Set([...rootFiles, ...this.#mappedFiles, ...listed].filter((path) => !isCncFile(path)));
    const markFiles = [...markPaths].flatMap((path) => readMarkFileInfo(files, path, clock.epochMs()) ?? []);
    const selected = new Set(this.#rootDirectories.length > 0 ? rootFiles : [...this.#discoverDrivers(), ...listed]);
    const directories = new Set([
      ...[...selected].filter(isCncFile).map((path) => this.#canonical(parentDirectoryOf(path))),
      ...markFiles.filter(({ path }) => selected.has(path)).map(({ driverDirectory }) => driverDirectory),
    ]);
    const all = [...new Set([...directories, ...this.#observers.keys()])]
      .sort()
      .map((directory) =>
        this.#observerOf(directory).sample(markFiles.filter((mark) => mark.driverDirectory === directory)),
      );
    const drivers = this.#relevantDrivers(all, directories);
    const shown = new Set(drivers);
    for (const { directory } of all.filter((driver) => !shown.has(driver))) {
      this.#observerOf(directory).close();
      this.#observers.delete(directory);
    }
    return drivers;
  }

  /** Closes the files that stay open between samples. */
  close(): void {
    for (const observer of this.#observers.values()) {
      observer.close();
    }
  }

  /**
   * Keeps the drivers that were found, and those that vanished without a clean shutdown. A vanished driver stays until
   * another one takes over its directory or its servers.
   */
  #relevantDrivers(all: readonly DriverState[], foundDirectories: ReadonlySet<string>): DriverState[] {
    const runningServers = new Set(all.filter(({ status }) => status === 'running').flatMap(serverKeysOf));
    const isReplaced = (driver: DriverState): boolean =>
      driver.status !== 'running' &&
      serverKeysOf(driver).length > 0 &&
      serverKeysOf(driver).every((key) => runningServers.has(key));
    const isDiscovered = this.#rootDirectories.length === 0;
    const current = all.filter(
      (driver) =>
        !driver.hasExitedWithApplication || this.#observerOf(driver.directory).heartbeatAgeMs < RECENT_EVENT_WINDOW_MS,
    );
    const missing = current
      .filter((driver) => this.#observerOf(driver.directory).isMissing && !isReplaced(driver))
      .sort((a, b) => b.startMs - a.startMs)
      .slice(0, MAX_MISSING_DRIVERS);
    // A directory that is empty because its drivers have vanished is not another problem.
    const isEmptyParent = ({ status, directory }: DriverState): boolean =>
      status === 'unreadable' && missing.some((driver) => driver.directory.startsWith(`${directory}/`));
    return current.filter(
      (driver) =>
        missing.includes(driver) ||
        (foundDirectories.has(driver.directory) && !isEmptyParent(driver) && !(isDiscovered && isReplaced(driver))),
    );
  }

  #searchProcesses(): void {
    const nowMs = this.#platform.clock.nanoTime() / NS_PER_MS;
    if (++this.#sampleCount >= this.#nextSearch.sample && nowMs >= this.#nextSearch.timeMs) {
      const paths = new Set([...findMappedFiles(this.#platform.files), ...this.#mappedFiles]);
      this.#mappedFiles = [...paths].filter((path) => this.#exists(path));
      this.#leftovers.clear();
      this.#nextSearch = { sample: this.#sampleCount + SEARCH_AFTER_SAMPLES, timeMs: nowMs + SEARCH_AFTER_MS };
    }
  }

  /**
   * Returns the CnC files of the drivers to observe. A driver that stops during the observation stays in the list.
   * One that stopped earlier is included only if it has left servers or clients behind.
   */
  #discoverDrivers(): string[] {
    return [...[...this.#observers.keys()].map(cncFilePath), ...defaultCncFiles(this.#platform), ...this.#mappedFiles]
      .filter((path) => isCncFile(path) && this.#exists(path))
      .filter((path) => this.#observers.has(parentDirectoryOf(path)) || this.#isRelevant(path));
  }

  #isRelevant(cncPath: string): boolean {
    const platform = this.#platform;
    const isRunning = ifReadable(() =>
      withFile(platform.files, cncPath, (file) => readCncHeader(platform, file).isRunning),
    );
    if (isRunning || this.#leftovers.has(cncPath)) {
      return isRunning === true;
    }
    this.#leftovers.add(cncPath);
    const observer = new DriverObserver(platform, '', parentDirectoryOf(cncPath));
    const { members, archives, strandedClients } = observer.sample([]);
    observer.close();
    return members.length + archives.length + strandedClients.length > 0;
  }

  #observerOf(directory: string): DriverObserver {
    return this.#observers.getOrInsertComputed(
      directory,
      () =>
        new DriverObserver(this.#platform, `d${this.#nextId++}`, directory, this.#rootDirectories.includes(directory)),
    );
  }

  #exists(path: string): boolean {
    return ifReadable(() => this.#platform.files.kind(path)) === 'file';
  }

  #canonical(path: string): string {
    return ifReadable(() => this.#platform.files.canonical(path)) ?? path;
  }
}

/** Identifies a driver's members, or else its archives, in a way that survives a restart on another driver. */
function serverKeysOf({ members, archives }: DriverState): string[] {
  return members.length > 0
    ? members.map(({ clusterId, incarnationId, memberId }) => `${clusterId} ${incarnationId} ${memberId}`)
    : archives.map(({ id, directory }) => directory ?? id);
}

function isCncFile(path: string): boolean {
  return path.endsWith('/cnc.dat');
}

// Finds the files that identify drivers, archives and clusters: `cnc.dat` and the mark files.

const AERON_FILE_PATTERN = /\/(cnc|archive-mark|cluster-mark|cluster-mark-service-\d+)\.dat$/;
const SEARCH_DEPTH = 3;
const MAX_PATHS_PER_LEVEL = 2000;

/** Finds the Aeron files that any process has memory-mapped, in any directory. Finds nothing without `/proc`. */
function findMappedFiles(files: Files): string[] {
  const decoder = new TextDecoder();
  return listDirectory(files, '/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      const maps = ifReadable(() => decoder.decode(files.read(`/proc/${pid}/maps`))) ?? '';
      const lines = maps.includes('.dat\n') ? maps.split('\n') : [];
      return lines.filter((line) => AERON_FILE_PATTERN.test(line)).map((line) => line.slice(line.indexOf('/')));
    });
}

/** The paths at which drivers usually have their CnC file. The files need not exist. */
function defaultCncFiles({ files, host }: ObserverPlatform): string[] {
  const { temporaryDirectory, environment } = host;
  return [
    ...listDirectory(files, '/dev/shm').map((name) => `/dev/shm/${name}`),
    ...listDirectory(files, temporaryDirectory)
      .filter((name) => name.startsWith('aeron'))
      .map((name) => `${temporaryDirectory}/${name}`),
    ...(environment['AERON_DIR'] === undefined ? [] : [environment['AERON_DIR']]),
  ].map(cncFilePath);
}

/** Finds the Aeron files in a directory and its subdirectories, down to `SEARCH_DEPTH` levels. */
function findFilesBelow(files: Files, root: string): string[] {
  const found: string[] = [];
  let directories = [root];
  for (let depth = 0; depth <= SEARCH_DEPTH; depth++) {
    directories = directories
      .flatMap((directory) => {
        const paths = listDirectory(files, directory).map((name) => `${directory}/${name}`);
        found.push(...paths.filter((path) => AERON_FILE_PATTERN.test(path)));
        return paths.filter((path) => !/(\.rec|\/publications|\/images|\/node_modules)$/.test(path));
      })
      .slice(0, MAX_PATHS_PER_LEVEL)
      .filter((path) => ifReadable(() => files.kind(path)) === 'directory');
  }
  return found;
}

function listDirectory(files: Files, directory: string): string[] {
  return ifReadable(() => files.list(directory)) ?? [];
}
