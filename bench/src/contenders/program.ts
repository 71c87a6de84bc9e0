// SPDX-License-Identifier: Apache-2.0
/** A process that prints its result as one line of JSON, at the end of its output. */
import { type ChildProcess, spawn } from 'node:child_process';
import { basename } from 'node:path';

/** Much longer than any program needs, even on a busy machine. */
const END_LIMIT_MS = 120_000;
const COMPLAINT_LENGTH = 2_000;
const WORDS_SHOWN = 8;

export type Values = Readonly<Record<string, number>>;

export interface Command {
  readonly command: string;
  readonly args: readonly string[];
  /** Stopped by SIGTERM instead of the end of its input. */
  readonly endsBySignal?: boolean;
  /** How long it is meant to run, if that is more than some seconds. */
  readonly plannedMs?: number;
}

/** Running programs. They are stopped when this process exits. */
const running = new Set<ChildProcess>();
process.once('exit', () => {
  for (const child of running) {
    child.kill('SIGKILL');
  }
});

export class Program {
  readonly #child: ChildProcess;
  readonly #endsBySignal: boolean;
  readonly #limitMs: number;
  readonly #ended: Promise<void>;
  #output = '';
  #errors = '';

  constructor({ command, args, endsBySignal = false, plannedMs = 0 }: Command) {
    const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'pipe'] });
    this.#child = child;
    this.#endsBySignal = endsBySignal;
    this.#limitMs = plannedMs + END_LIMIT_MS;
    running.add(child);
    child.stdout.on('data', (chunk) => {
      this.#output += chunk;
    });
    child.stderr.on('data', (chunk) => {
      this.#errors += chunk;
    });
    child.stdin.on('error', () => undefined); // it exited before it was told to
    this.#ended = new Promise((resolve, reject) => {
      child.once('error', reject);
      child.once('close', () => {
        running.delete(child);
        resolve();
      });
    });
    this.#ended.catch(() => undefined);
  }

  get pid(): number {
    return this.#child.pid ?? -1;
  }

  get hasEnded(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }

  get lastErrorLine(): string {
    return this.#errors.trim().split('\n').at(-1) ?? '';
  }

  /** Waits until it exits. @returns its result. @throws Error with its standard error. */
  async result(): Promise<Values> {
    await this.#untilEnd();
    if (this.#child.exitCode !== 0) {
      throw new Error(this.complaint());
    }
    const last = this.#output.trim().split('\n').at(-1) ?? '';
    return last.startsWith('{') ? (JSON.parse(last) as Values) : {};
  }

  /** The exit status and the start of its standard error. */
  complaint(): string {
    const end = this.#child.signalCode ?? this.#child.exitCode;
    // Without the directory, because the text is stored in results for other people.
    const words = this.#child.spawnargs
      .filter((word) => !word.startsWith('directory='))
      .slice(-WORDS_SHOWN)
      .map((word) => basename(word))
      .join(' ');
    return `${words} exited with ${end}: ${this.#errors.slice(0, COMPLAINT_LENGTH)}`;
  }

  /** Stops it and waits until it has exited. @returns its result. */
  async stop(): Promise<Values> {
    if (this.#endsBySignal) {
      this.#child.kill('SIGTERM');
    } else {
      this.#child.stdin?.end('\n');
    }
    await this.#untilEnd().catch(() => undefined);
    const last = this.#output.trim().split('\n').at(-1) ?? '';
    return last.startsWith('{') ? (JSON.parse(last) as Values) : {};
  }

  async #untilEnd(): Promise<void> {
    const timer = setTimeout(() => {
      this.#errors += `the program was killed, because it has not ended in time: limitMs=${this.#limitMs}`;
      this.#child.kill('SIGKILL');
    }, this.#limitMs);
    try {
      await this.#ended;
    } finally {
      clearTimeout(timer);
    }
  }
}
