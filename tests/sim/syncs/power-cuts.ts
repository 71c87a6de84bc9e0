// SPDX-License-Identifier: Apache-2.0
/**
 * Cuts the power at each step of a script. The script runs only once, because each cut strikes a copy of its disk. See
 * docs/internals/testing.md#power-failures.
 */

import { type Platform, type Task, toError } from '@aeron/core/internal';
import {
  changesDisk,
  outsideDutyCycle,
  SeededRandom,
  type SimulatedHost,
  type SimulatedPlatform,
  SimulatedWorld,
} from '@aeron/core/internal-testing';

/** Shared memory and the mark files of running servers are long, and hold nothing that must survive. */
const IGNORED_PATH = /^\/dev\/|^\/(data|backup)\/.*-mark/;

export interface Script {
  readonly title: string;
  /** The script must fail if any one of these syncs is left out. See `SyncCall` for their names. */
  readonly needs: readonly string[];
  run(cuts: PowerCuts): Promise<unknown>;
}

/** Starts from the files that a crash has left, and describes what they hold. */
export type ReadState = (platform: SimulatedPlatform, host: SimulatedHost) => string;

export class PowerCuts {
  /** The first state that a crash has left, and that was not allowed. */
  violation: string | undefined;
  /** A regular expression for the states that a crash may leave now. Nothing is checked while it is undefined. */
  allowed: string | undefined;
  /** Whether the code that is running works on a copy of the disk. */
  isChecking = false;
  #watched: { readonly host: SimulatedHost; readonly read: ReadState } | undefined;
  #truncationCount = 0;

  /** From now on, cuts the power before each change of the disk. */
  watch(host: SimulatedHost, read: ReadState, allowed?: string): void {
    this.#watched = { host, read };
    this.allowed = allowed;
    host.disk.faults.onCall = (operation, path) => {
      if (changesDisk(operation) && !IGNORED_PATH.test(path)) {
        this.#cut(`before ${operation} ${path}`);
      }
    };
  }

  /** The product has acknowledged a state, so each crash from now on must leave it. */
  confirm(state: string): void {
    this.allowed = state;
    this.#cut('after a confirmation');
  }

  /** Runs an action that must be atomic, and durable when it ends. */
  async change(state: string, act: () => unknown): Promise<void> {
    this.allow(state);
    await act();
    this.confirm(state);
  }

  /** Allows a further state until the next acknowledgement. */
  allow(state: string): void {
    this.allowed = this.allowed === undefined ? undefined : `${this.allowed}|${state}`;
  }

  #cut(moment: string): void {
    if (this.#watched === undefined || this.allowed === undefined || this.violation !== undefined) {
      return;
    }
    const { host, read } = this.#watched;
    this.isChecking = true;
    for (const [name, crash] of crashesOf(host)) {
      const world = new SimulatedWorld(++this.#truncationCount);
      const copy = world.host(host.name);
      while (copy.bootCount < host.bootCount) {
        copy.losePower();
      }
      copy.disk.copyFrom(host.disk, (path) => !IGNORED_PATH.test(path));
      crash(copy);
      const state = resultOf(() => outsideDutyCycle(() => read(world.platform(host.name), copy)));
      if (!new RegExp(`^(${this.allowed})$`).test(state)) {
        this.violation = `${name} ${moment}: found="${state}" allowed="${this.allowed}"`;
        break;
      }
    }
    this.isChecking = false;
  }
}

/**
 * The system may write any unsynced file or directory early. So a power failure keeps none of them, only one, all but
 * one, or parts of each.
 */
function crashesOf({ disk }: SimulatedHost): Map<string, (copy: SimulatedHost) => void> {
  const files = disk.filesBelow('/').filter((path) => disk.file('stat', path).hasUnsynced);
  const directories = disk.unsyncedDirectories.filter((path) => disk.find(path) === 'directory');
  const unsynced = [...files, ...directories].filter((path) => !IGNORED_PATH.test(path));
  const crashes = new Map<string, (copy: SimulatedHost) => void>();
  for (const kept of [[], ...unsynced.flatMap((path) => [[path], unsynced.filter((other) => other !== path)])]) {
    crashes.set(`a power cut that keeps [${kept}]`, (copy) => {
      for (const path of kept) {
        files.includes(path) ? copy.disk.file('sync', path).sync() : copy.disk.syncDirectory(path);
      }
      copy.losePower('lost');
    });
  }
  if (unsynced.length > 0) {
    crashes.set('a power cut that tears each file', tearFiles);
    crashes.set('a power cut that keeps random sectors', (copy) => copy.losePower('random'));
  }
  return crashes;
}

/** Keeps only the first change of each file, which is its new length or else one sector. */
function tearFiles(host: SimulatedHost): void {
  for (const path of host.disk.filesBelow('/')) {
    let count = 0;
    host.disk
      .file('write', path)
      .losePower('random', Object.assign(new SeededRandom(1), { chance: () => count++ === 0 }));
  }
  host.losePower('lost');
}

function resultOf(read: () => string): string {
  try {
    return read();
  } catch (error) {
    return `error: ${toError(error).message}`;
  }
}

/** Runs a task to its end. Time passes between its steps if a world is given. */
export function finish<Result>(task: Task<Result>, world?: SimulatedWorld): Result {
  for (let step = task.next(); ; step = task.next()) {
    if (step.done === true) {
      return step.value;
    }
    world?.step(100_000);
  }
}

/** Makes a test of each script. */
export function testScripts(scripts: readonly Script[]): void {
  for (const { title, run } of scripts) {
    it(title, async () => {
      const cuts = new PowerCuts();
      await run(cuts);
      expect(cuts.violation).toBeUndefined();
    });
  }
}

export const DIRECTORY = '/srv/files';

/** Starts a process on a new machine. Its `DIRECTORY` is empty, and is on the disk. */
export function newMachine() {
  const world = new SimulatedWorld(1);
  const host = world.host('machine');
  host.disk.createDirectories(DIRECTORY);
  host.losePower('kept');
  const platform = world.platform(host.name);
  return { world, host, platform, files: platform.files };
}

/** The content of a file, or `none`. */
export function textOf({ files }: Platform, path: string): string {
  return files.kind(path) === 'none' ? 'none' : Buffer.from(files.read(path)).toString('latin1');
}
