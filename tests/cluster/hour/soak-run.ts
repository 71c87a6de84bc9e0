// SPDX-License-Identifier: Apache-2.0
/** The command line of `main.ts`, the members, and the supervision of all processes. */
import { strictEqual } from 'node:assert/strict';
import { appendFileSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { parseArgs } from 'node:util';
import type { Child } from '../../support/child.ts';
import { ClusterNodes } from '../../support/cluster-nodes.ts';
import type { Line } from './health-check.ts';

type Ending = 'SIGTERM' | 'SIGKILL' | 'end of input';

export const ROOT = join(import.meta.dirname, '..', '..', '..');
export const OUTPUT = join(ROOT, '.build', 'hour');
/** It is in memory, so that a busy disk can't stop the threads that write there. */
const YOUNG_DIRECTORY = `/dev/shm/aeron-hour-${process.pid}`;

/** A run that throws an error kills its processes, and leaves the files of the members for inspection. */
export class SoakRun {
  readonly nodes: ClusterNodes;
  /** All that the processes have printed. */
  readonly lines: Line[] = [];
  readonly #running = new Set<Child>();
  #startMs = performance.now();

  private constructor(nodes: ClusterNodes) {
    this.nodes = nodes;
    rmSync(OUTPUT, { recursive: true, force: true });
    mkdirSync(OUTPUT, { recursive: true });
    mkdirSync(YOUNG_DIRECTORY);
    const preload = `--import=${new URL('young-generation.mjs', import.meta.url)}`;
    process.env['AERON_HOUR_YOUNG_DIRECTORY'] = YOUNG_DIRECTORY;
    process.env['NODE_OPTIONS'] = `${process.env['NODE_OPTIONS'] ?? ''} ${preload}`;
    process.on('SIGINT', () => process.exit(1)).on('SIGTERM', () => process.exit(1));
    process.on('exit', () => {
      for (const child of this.#running) {
        child.signal('SIGKILL');
      }
      rmSync(YOUNG_DIRECTORY, { recursive: true, force: true });
      const data = this.#running.size > 0 ? ` The data of the members is in ${nodes.rootDirectory}.` : '';
      console.log(`The output of the run is in ${OUTPUT}.${data}`);
    });
  }

  /** Chooses ports and directories for three members on a real disk, and starts nothing. */
  static async plan(): Promise<SoakRun> {
    return new SoakRun(await ClusterNodes.plan({ parentDirectory: tmpdir(), hasShippedDriverDirectories: true }));
  }

  /** The time since `restartClock`. */
  get minute(): number {
    return (performance.now() - this.#startMs) / 60_000;
  }

  restartClock(): void {
    this.#startMs = performance.now();
  }

  /** The sum for all threads of a process, as `young-generation.mjs` has last reported it. */
  youngGenerationBytes({ pid }: Child): number {
    return readdirSync(YOUNG_DIRECTORY)
      .filter((name) => name.startsWith(`${pid}-`))
      .reduce((sum, name) => sum + Number(readFileSync(join(YOUNG_DIRECTORY, name), 'utf8')), 0);
  }

  /** Records a line that a process has printed. */
  note(name: string, text: string): void {
    this.lines.push({ name, minute: this.minute, text });
    this.log(`[${name}] ${text}`);
  }

  /** Writes a line to the output, without adding it to `lines`. */
  log(text: string): void {
    appendFileSync(join(OUTPUT, 'lines.txt'), `${this.minute.toFixed(2)} ${text}\n`);
  }

  listen(name: string, output: Readable | null): void {
    createInterface({ input: output as Readable }).on('line', (text) => this.note(name, text));
  }

  /** The run fails if the process exits before `stop`. */
  supervise(name: string, child: Child): Child {
    this.#running.add(child);
    this.listen(name, child.process.stderr);
    void child.ended.then(({ stderr }) => {
      if (this.#running.has(child)) {
        throw new Error(`a process has ended by itself: name=${name}\n${stderr}`);
      }
    });
    return child;
  }

  /** Supervises a member that `nodes` has just started, and records its standard output too. */
  superviseMember(id: number): Child {
    const child = this.nodes.node(id);
    this.listen(`member ${id}`, child.process.stdout);
    return this.supervise(`member ${id}`, child);
  }

  /** The run fails if a process that was not killed exits with a code other than 0. */
  async stop(child: Child, how: Ending): Promise<void> {
    this.#running.delete(child);
    if (how === 'end of input') {
      child.process.stdin?.end();
    } else {
      child.signal(how);
    }
    const { code, stderr } = await child.ended;
    strictEqual(code, how === 'SIGKILL' ? null : 0, `a process has failed at its end: status=${code}\n${stderr}`);
  }

  stopMember(id: number, how: Ending): Promise<void> {
    const child = this.nodes.node(id);
    void this.nodes.expectEnd(id);
    return this.stop(child, how);
  }
}

export function givenMinutes(): number {
  const { minutes } = parseArgs({ options: { minutes: { type: 'string', default: '60' } } }).values;
  const value = Number(minutes);
  if (!(value > 0 && Number.isFinite(value))) {
    throw new Error(`expected a number above 0: --minutes=${minutes}`);
  }
  return value;
}
