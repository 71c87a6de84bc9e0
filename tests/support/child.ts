// SPDX-License-Identifier: Apache-2.0
/**
 * The child processes of tests and benchmarks.
 *
 * This is execa 5, which jest installs too. Later versions are ES modules, which jest's sandbox can't load, and they
 * add 8 MB instead of 2 MB to processes whose memory the benchmarks measure.
 */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import execa from 'execa';
import { until } from './until.ts';

interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

export interface Ended extends Exit {
  readonly stdout: string;
  readonly stderr: string;
}

/** `env` replaces the environment of this process. Each stream is a pipe by default. */
type SubprocessOptions = Pick<
  execa.Options,
  'cwd' | 'detached' | 'env' | 'input' | 'serialization' | 'stdio' | 'stdin' | 'stdout' | 'stderr'
>;

export interface ChildOptions extends SubprocessOptions {
  /** Options of Node itself. */
  readonly execArgv?: readonly string[];
  /** Command that executes the program, such as `ip netns exec NAME`. It must replace itself by the program. */
  readonly command?: readonly string[];
}

/** Tests check how programs exit, so execa neither kills a process nor evaluates its exit code. */
const DEFAULTS = { buffer: false, cleanup: false, extendEnv: false, reject: false };

/** A running program of any kind, with its output. */
export class Subprocess {
  /** Settles when the process has exited. Rejects if it could not start. */
  readonly exited: Promise<Exit>;
  /** Also waits for the end of its output, which its own children may keep open. */
  readonly ended: Promise<Ended>;
  readonly #process: execa.ExecaChildProcess;
  readonly #printed = { stdout: '', stderr: '', both: '' };
  #isRunning = true;

  constructor(program: string, args: readonly string[] = [], options: SubprocessOptions = {}) {
    const started = execa(program, args, { ...DEFAULTS, env: process.env, ...options });
    this.#process = started;
    for (const name of ['stdout', 'stderr'] as const) {
      started[name]?.on('data', (chunk) => {
        const text = String(chunk);
        this.#printed[name] += text;
        this.#printed.both += text;
      });
    }
    // The process may exit during a write. The listener of execa would then discard the rest of its output.
    started.stdin?.removeAllListeners('error').on('error', () => undefined);
    started.once('close', () => {
      this.#isRunning = false;
    });
    this.exited = started.then((result) =>
      (result.exitCode ?? result.signal) === undefined
        ? Promise.reject(result)
        : { code: started.exitCode, signal: started.signalCode },
    );
    this.ended = Promise.all([this.exited, once(started, 'close')]).then(([exit]) => ({
      ...exit,
      stdout: this.stdout,
      stderr: this.stderr,
    }));
    this.ended.catch(() => undefined); // callers that wait for it get the error
  }

  /** Use `signal` instead of its `kill`, in which execa follows SIGTERM with SIGKILL. */
  get process(): Omit<ChildProcess, 'kill'> {
    return this.#process;
  }

  get pid(): number {
    const { pid, spawnfile } = this.#process;
    if (pid === undefined) {
      throw new Error(`the child was not started: program=${spawnfile}`);
    }
    return pid;
  }

  /** True until all of its output was received. */
  get isRunning(): boolean {
    return this.#isRunning;
  }

  get hasExited(): boolean {
    return this.#process.exitCode !== null || this.#process.signalCode !== null;
  }

  /** Its output so far. */
  get stdout(): string {
    return this.#printed.stdout;
  }

  get stderr(): string {
    return this.#printed.stderr;
  }

  /** Both streams, in the order of their arrival. */
  get output(): string {
    return this.#printed.both;
  }

  /** @throws Error with its output if it exits first. */
  async untilPrinted(pattern: RegExp): Promise<void> {
    const describe = () => `the child has not printed ${pattern}: ${this.output}`;
    await until(() => pattern.test(this.output) || !this.#isRunning, describe);
    if (!pattern.test(this.output)) {
      throw new Error(describe());
    }
  }

  /** @returns false if the process has exited before. */
  signal(signal: NodeJS.Signals): boolean {
    this.#process.kill(signal, { forceKillAfterTimeout: false });
    return !this.hasExited;
  }

  /** Signals all processes of its group, as a terminal does. Only a detached process has its own group. */
  signalGroup(signal: NodeJS.Signals): void {
    process.kill(-this.pid, signal);
  }

  /** Sends the signal, and waits for the exit. */
  kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<Ended> {
    this.signal(signal);
    return this.ended;
  }
}

/** A script on the same Node as this process. */
export class Child extends Subprocess {
  constructor(
    script: string,
    args: readonly string[] = [],
    { execArgv = [], command = [], ...options }: ChildOptions = {},
  ) {
    const [program = process.execPath, ...all] = [...command, process.execPath, ...execArgv, script, ...args];
    super(program, all, options);
  }
}
