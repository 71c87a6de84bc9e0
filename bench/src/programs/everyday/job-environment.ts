// SPDX-License-Identifier: Apache-2.0
/** The processes and directories of one everyday job. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Footprint, processFootprint } from '../../../../tests/support/proc.ts';
import { type Contender, ours, type ProgramArguments } from '../../contenders/contender.ts';
import { newDirectory } from '../../contenders/directories.ts';
import { type Command, Program } from '../../contenders/program.ts';

const START_ATTEMPTS = 180;
const START_PAUSE_MS = 100;

/** Sends the bytes, and waits until the job is done with them. They start with a number that is unique to the call. */
export type Call = (message: Buffer) => Promise<unknown>;

export class JobEnvironment {
  /** For persistent data. */
  readonly disk = mkdtempSync(join(tmpdir(), 'aeron-bench-'));
  readonly memory = newDirectory('everyday');
  readonly #programs: Program[] = [];
  readonly #clients: { close(): Promise<void> }[] = [];

  constructor() {
    mkdirSync(this.memory);
    process.once('exit', () => this.#removeDirectories());
  }

  /** The processes that were started. */
  get pids(): number[] {
    return this.#programs.map(({ pid }) => pid);
  }

  start(command: Command): Program {
    const program = new Program(command);
    this.#programs.push(program);
    return program;
  }

  /** @returns its directory. */
  startDriver(name: string, contender: Contender = ours): string {
    const directory = join(this.memory, name);
    this.start(contender.driver(directory, {}));
    return directory;
  }

  startResponder(args: ProgramArguments): void {
    this.start({ ...ours.program('responder', args, {}), endsBySignal: true });
  }

  own<Client extends { close(): Promise<void> }>(client: Client): Client {
    this.#clients.push(client);
    return client;
  }

  /** The sum over all processes. */
  total(name: keyof Footprint, includesThis = true): number {
    return [...(includesThis ? [process] : []), ...this.#programs].reduce(
      (sum, { pid }) => sum + processFootprint(pid)[name],
      0,
    );
  }

  /** @returns the result of the job, its duration, and the CPU time of all processes meanwhile. */
  async time<Result>(job: () => Promise<Result>): Promise<{ result: Result; elapsedMs: number; cpuMs: number }> {
    const serversStartMs = this.total('cpuMs', false);
    const [startUsage, startMs] = [process.cpuUsage(), performance.now()];
    const result = await job();
    const elapsedMs = performance.now() - startMs;
    // Read apart from the others, so that reading their CPU time is not counted.
    const { user, system } = process.cpuUsage(startUsage);
    return { result, elapsedMs, cpuMs: (user + system) / 1000 + this.total('cpuMs', false) - serversStartMs };
  }

  /** If the job fails, this prints the last output of each server, which often shows the cause. */
  async closeAfter<Result>(job: Promise<Result>): Promise<Result> {
    try {
      return await job;
    } catch (error) {
      for (const { pid, lastErrorLine } of this.#programs.filter((program) => program.lastErrorLine !== '')) {
        console.error(`[pid=${pid}] ${lastErrorLine}`);
      }
      throw error;
    } finally {
      await this.#close();
    }
  }

  async #close(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()));
    await Promise.all(this.#programs.map((program) => program.stop()));
    this.#removeDirectories();
  }

  #removeDirectories(): void {
    for (const directory of [this.disk, this.memory]) {
      rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
    }
  }
}

/** Retries a call until the servers have started. */
export async function onceStarted<T>(attempt: () => Promise<T>): Promise<T> {
  for (let left = START_ATTEMPTS; left > 0; left--) {
    try {
      return await attempt();
    } catch {
      await sleep(START_PAUSE_MS); // the last attempt reports the error
    }
  }
  return await attempt();
}
