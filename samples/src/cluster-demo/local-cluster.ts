// SPDX-License-Identifier: Apache-2.0
/** Three nodes on this machine, started by `aeron-cluster dev` as from a terminal. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { findBasePort } from './free-ports.ts';

const NODES = 3;
const PROGRAM = fileURLToPath(new URL('./bin/aeron-cluster.js', import.meta.resolve('@aeron/cluster')));
/** Printed with a failure. */
const LAST_LINES = 10;
/** The offset of a byte in the first log entry. */
const CORRUPT_OFFSET = 50;

export class LocalCluster implements AsyncDisposable {
  /** Aborted if a node exits unexpectedly. The reason is an error with the last output of the nodes. */
  readonly failed: AbortSignal;
  readonly directory: string;
  readonly #launcher: ChildProcess;
  readonly #failure = new AbortController();
  readonly #output: string[] = [];
  readonly #pids = new Map<number, number>();
  readonly #killed = new Set<number>();
  #ingressEndpoints = '';

  private constructor(directory: string, launcher: ChildProcess) {
    this.failed = this.#failure.signal;
    this.directory = directory;
    this.#launcher = launcher;
    launcher.once('exit', () => this.#fail('the nodes exited'));
    for (const stream of [launcher.stdout, launcher.stderr]) {
      if (stream !== null) {
        createInterface({ input: stream }).on('line', (line) => this.#onLine(line));
      }
    }
  }

  /**
   * Starts the nodes.
   *
   * @param service file name of the module with the service.
   * @param properties settings for all nodes.
   */
  static async start(service: string, properties: Readonly<Record<string, string | undefined>>): Promise<LocalCluster> {
    const directory = await mkdtemp(join(tmpdir(), 'aeron-cluster-demo-'));
    const basePort = await findBasePort(NODES);
    const defines = Object.entries(properties).map(([name, value]) => `-D${name}=${value}`);
    const options = ['--nodes', `${NODES}`, '--base-port', `${basePort}`, '--directory', directory, ...defines];
    const launcher = spawn(process.execPath, [PROGRAM, 'dev', ...options, service], {
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      // Ctrl-C stops only this process, which then shuts the nodes down gracefully.
      detached: true,
      windowsHide: true,
      // Servers started by `npx` also exit when their parent is killed.
      env: { ...process.env, npm_command: 'exec' },
    });
    return new LocalCluster(directory, launcher);
  }

  /** For clients. Known when there is a leader. */
  get ingressEndpoints(): string {
    return this.#ingressEndpoints;
  }

  /** Waits until a node has printed a matching line. @returns the match. @throws the reason of the signal. */
  async awaitOutput(pattern: RegExp, signal: AbortSignal): Promise<string> {
    for (;;) {
      const [text] = pattern.exec(this.#output.join('\n')) ?? [];
      if (text !== undefined) {
        return text;
      }
      await once(this.#launcher.stdout ?? this.#launcher, 'data', { signal }).catch(() => signal.throwIfAborted());
    }
  }

  /** Flips a bit in the log of a killed node, and starts the node again. */
  async corruptAndRestart(memberId: number): Promise<void> {
    await using file = await open(join(this.directory, `node${memberId}`, 'archive', '0-0.rec'), 'r+');
    const { buffer } = await file.read(Buffer.alloc(1), 0, 1, CORRUPT_OFFSET);
    await file.write(Buffer.of(buffer.readUInt8() ^ 1), 0, 1, CORRUPT_OFFSET);
    this.#killed.delete(memberId);
    this.#launcher.send('revive');
  }

  /** Kills a node as a power failure would. @returns its process id. */
  kill(memberId: number): number {
    const pid = this.#pids.get(memberId);
    if (pid === undefined) {
      throw new Error(`node not found in this cluster: memberId=${memberId}`);
    }
    this.#killed.add(memberId);
    process.kill(pid, 'SIGKILL');
    return pid;
  }

  /** Stops the nodes, and deletes their files. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#launcher.exitCode === null && this.#launcher.signalCode === null) {
      this.#launcher.send('close', () => undefined); // fails only if it is already exiting
      await once(this.#launcher, 'exit');
    }
    await rm(this.directory, { recursive: true, force: true });
  }

  #onLine(line: string): void {
    this.#output.push(line);
    const [, started, pid] = /: node (\d+) started: pid=(\d+)/.exec(line) ?? [];
    const [, ended] = /: node (\d+) exited/.exec(line) ?? [];
    if (started !== undefined) {
      this.#pids.set(Number(started), Number(pid));
    } else if (ended !== undefined && !this.#killed.has(Number(ended))) {
      this.#fail(line);
    }
    this.#ingressEndpoints = /: ingress endpoints: (\S+)/.exec(line)?.[1] ?? this.#ingressEndpoints;
  }

  #fail(reason: string): void {
    // A stack trace would hide the error message.
    const lastLines = this.#output.filter((line) => !/ {4}at /.test(line)).slice(-LAST_LINES);
    this.#failure.abort(new Error([`${reason}. Last output:`, ...lastLines].join('\n')));
  }
}
