// SPDX-License-Identifier: Apache-2.0
/** A child process of a test, with its output. It is killed by its process id. */
import { type ChildProcess, spawn } from 'node:child_process';

export interface Ended {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface ChildOptions {
  /** Replaces the environment of this process. */
  readonly env?: NodeJS.ProcessEnv;
  /** Options of Node itself. */
  readonly execArgv?: readonly string[];
  /** Command that executes the program, such as `ip netns exec NAME`. It must replace itself by the program. */
  readonly command?: readonly string[];
  /** In a process group of its own, as in a terminal. */
  readonly detached?: boolean;
  readonly cwd?: string;
}

export class Child {
  readonly process: ChildProcess;
  /** Settles when the process has ended and all of its output was received. */
  readonly ended: Promise<Ended>;
  #stdout = '';
  #stderr = '';
  #isRunning = true;

  constructor(
    script: string,
    args: readonly string[] = [],
    { execArgv = [], command = [], env = process.env, detached = false, cwd }: ChildOptions = {},
  ) {
    const [program = process.execPath, ...all] = [...command, process.execPath, ...execArgv, script, ...args];
    this.process = spawn(program, all, { env, detached, cwd, stdio: ['pipe', 'pipe', 'pipe'] });
    this.process.stdout?.on('data', (chunk) => {
      this.#stdout += chunk;
    });
    this.process.stderr?.on('data', (chunk) => {
      this.#stderr += chunk;
    });
    this.process.stdin?.on('error', () => undefined); // the process may end during a write
    this.ended = new Promise((resolve, reject) => {
      this.process.once('error', reject);
      this.process.once('close', (code, signal) => {
        this.#isRunning = false;
        resolve({ code, signal, stdout: this.#stdout, stderr: this.#stderr });
      });
    });
    this.ended.catch(() => undefined);
  }

  get pid(): number {
    const { pid } = this.process;
    if (pid === undefined) {
      throw new Error('the child was not started');
    }
    return pid;
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** Its output so far. */
  get stdout(): string {
    return this.#stdout;
  }

  get stderr(): string {
    return this.#stderr;
  }

  signal(signal: NodeJS.Signals): void {
    this.process.kill(signal);
  }

  /** Presses Ctrl-C in its terminal: all processes of its group get the signal. Only if it is detached. */
  interruptGroup(): void {
    process.kill(-this.pid, 'SIGINT');
  }

  /** Kills it (kill -9) and waits for its end. */
  async kill(): Promise<Ended> {
    this.process.kill('SIGKILL');
    return this.ended;
  }
}
