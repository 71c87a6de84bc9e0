// SPDX-License-Identifier: Apache-2.0
/** A process that prints its result as one line of JSON, at the end of its output. */
import { basename } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { Subprocess } from '../../../tests/support/child.ts';

/** Much longer than any program needs, even on a busy machine. */
const EXIT_TIMEOUT_MS = 120_000;
const STDERR_TAIL_LENGTH = 2_000;
const WORDS_SHOWN = 8;

export type Values = Readonly<Record<string, number>>;

export interface Command {
  readonly command: string;
  readonly args: readonly string[];
  /** Variables besides those of this process. */
  readonly env?: Readonly<Record<string, string>>;
  /** Stopped by SIGTERM instead of the end of its input. */
  readonly endsBySignal?: boolean;
  /** How long it is meant to run, if that is more than some seconds. */
  readonly plannedMs?: number;
}

/** Running programs. They are stopped when this process exits. */
const running = new Set<Subprocess>();
process.once('exit', () => {
  for (const child of running) {
    child.signal('SIGKILL');
  }
});

export class Program {
  readonly #child: Subprocess;
  readonly #endsBySignal: boolean;
  readonly #limitMs: number;
  #timeoutNotice = '';
  #lines: AsyncIterator<string> | undefined;

  constructor({ command, args, env, endsBySignal = false, plannedMs = 0 }: Command) {
    const child = new Subprocess(command, args, { env: { ...process.env, ...env } });
    this.#child = child;
    this.#endsBySignal = endsBySignal;
    this.#limitMs = plannedMs + EXIT_TIMEOUT_MS;
    running.add(child);
    child.process.once('close', () => running.delete(child));
  }

  get pid(): number {
    return this.#child.process.pid ?? -1;
  }

  get hasEnded(): boolean {
    return this.#child.hasExited;
  }

  get lastErrorLine(): string {
    return this.#errors.trim().split('\n').at(-1) ?? '';
  }

  writeLine(text: string): void {
    this.#child.process.stdin?.write(`${text}\n`);
  }

  /** Sends one line of JSON. @returns the next line of JSON that it prints. @throws Error if it exits first. */
  async ask(request: unknown): Promise<Values> {
    this.#lines ??= createInterface({ input: this.#child.process.stdout as Readable })[Symbol.asyncIterator]();
    this.writeLine(JSON.stringify(request));
    for (let line = await this.#lines.next(); !line.done; line = await this.#lines.next()) {
      if (line.value.startsWith('{')) {
        return JSON.parse(line.value) as Values;
      }
    }
    await this.#untilEnd();
    throw new Error(this.errorOutput());
  }

  /** Sends the signal, and waits until the program has exited. */
  async kill(signal: NodeJS.Signals): Promise<void> {
    this.#child.signal(signal);
    await this.#untilEnd();
  }

  /** Waits until it exits. @returns its result. @throws Error with its standard error. */
  async result(): Promise<Values> {
    await this.#untilEnd();
    if (this.#child.process.exitCode !== 0) {
      throw new Error(this.errorOutput());
    }
    return this.#values;
  }

  /** The exit code and the start of its standard error. */
  errorOutput(): string {
    const end = this.#child.process.signalCode ?? this.#child.process.exitCode;
    // Omits the local directory, because this message is stored in the published results.
    const words = this.#child.process.spawnargs
      .filter((word) => !word.startsWith('directory='))
      .slice(-WORDS_SHOWN)
      .map((word) => basename(word))
      .join(' ');
    return `${words} exited with ${end}: ${this.#errors.slice(0, STDERR_TAIL_LENGTH)}`;
  }

  /** Stops it and waits until it has exited. @returns its result. */
  async stop(): Promise<Values> {
    if (this.#endsBySignal) {
      this.#child.signal('SIGTERM');
    } else {
      this.#child.process.stdin?.end('\n');
    }
    await this.#untilEnd().catch(() => undefined);
    return this.#values;
  }

  get #errors(): string {
    return this.#child.stderr + this.#timeoutNotice;
  }

  get #values(): Values {
    const last = this.#child.stdout.trim().split('\n').at(-1) ?? '';
    return last.startsWith('{') ? (JSON.parse(last) as Values) : {};
  }

  async #untilEnd(): Promise<void> {
    const timer = setTimeout(() => {
      this.#timeoutNotice = `the program was killed, because it has not ended in time: limitMs=${this.#limitMs}`;
      this.#child.signal('SIGKILL');
    }, this.#limitMs);
    try {
      await this.#child.ended;
    } finally {
      clearTimeout(timer);
    }
  }
}

/** @throws Error if the program did not report the value. */
export function namedValue(result: Values, name: string): number {
  const value = result[name];
  if (value === undefined) {
    throw new Error(`missing ${name} in the report of a program: ${JSON.stringify(result)}`);
  }
  return value;
}
