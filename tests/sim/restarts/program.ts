// SPDX-License-Identifier: Apache-2.0
/** Simulated processes under a supervisor, which starts a process again when it exits, as systemd or Kubernetes do. */
import { once } from 'node:events';
import { isAeronError } from '@aeron/core';
import {
  invokeWithSyncLimit,
  PolledAgent,
  type SimulatedPlatform,
  type Timeline,
  testLogger,
} from '@aeron/core/internal-testing';
import { variants } from '../../support/variants.ts';
import { type Oracle, RESTART_DELAY_MS, type Run } from './oracle.ts';
import type { Cell } from './table.ts';

/** The directory of a machine's `aeronmd`. */
export const SHARED_DIRECTORY = '/dev/shm/aeron';

const SEND_INTERVAL_MS = 250;
/** After this time, a supervisor kills a process that it has asked to stop. */
const GRACE_MS = 10_000;
/** These tell of a connection. They say neither that something is missing, nor that an object has ended. */
const NOTICES = [
  'ARCHIVE_DISCONNECTED',
  'ARCHIVE_REACHABLE',
  'CLUSTER_REACHABLE',
  'CLUSTER_UNREACHABLE',
  'PUBLISHER_UNREACHABLE',
  'RECORDING_INTERRUPTED',
  'REQUEST_REJECTED',
];

/** Only lengths differ from the defaults, because allocating the real ones takes most of the time of a cell. */
const SHORT_LENGTHS = {
  'aeron.term.buffer.length': '64k',
  'aeron.ipc.term.buffer.length': '64k',
  'aeron.counters.buffer.length': '1m',
  'aeron.archive.segment.file.length': '256k',
};
/** The weekly run has the real lengths. */
const [LENGTHS = {}] = variants([{}, SHORT_LENGTHS], (lengths) => lengths === SHORT_LENGTHS);

/** What the programs of one cell share. */
export class Stage {
  readonly cell: Cell;
  readonly timeline: Timeline;
  readonly oracle: Oracle;
  readonly programs: Program[] = [];
  /** The programs whose errors the cell states. */
  readonly watched = new Set<string>();
  /** The programs that have sent a message. */
  readonly senders = new Set<string>();
  isSending = true;

  constructor(cell: Cell, timeline: Timeline, oracle: Oracle) {
    this.cell = cell;
    this.timeline = timeline;
    this.oracle = oracle;
  }

  get nowMs(): number {
    return this.timeline.nowMs;
  }

  /** Declares a program. The cell starts it. */
  program(name: string, hostName: string, main: Main): Program {
    this.timeline.world.host(hostName);
    const program = new Program(this, name, hostName, main);
    this.programs.push(program);
    return program;
  }

  /** @returns whether the condition has become true in time. */
  async until(condition: () => boolean, limitMs: number): Promise<boolean> {
    const endMs = this.nowMs + limitMs;
    await this.timeline.when(() => condition() || this.nowMs >= endMs);
    return condition();
  }

  async advance(durationMs: number): Promise<void> {
    await this.until(() => false, durationMs);
  }
}

/** Something to which the events of the table happen. */
export interface Peer {
  readonly hostNames: readonly string[];
  /** Whether it has started, and serves. */
  readonly isReady: boolean;
  start(): void;
  stop(): Promise<void>;
  kill(): void;
  /** @returns a function that lets it continue. */
  suspend(): () => void;
  /** Installs the next version, and restarts with it. */
  upgrade?(): Promise<void>;
}

export type Main = (process: Process) => Promise<unknown>;

export class Program implements Peer {
  readonly name: string;
  readonly hostNames: readonly string[];
  readonly #stage: Stage;
  readonly #main: Main;
  /** One entry for each instance that the supervisor keeps running, the oldest first. */
  readonly #instances: { process: Process | undefined }[] = [];

  constructor(stage: Stage, name: string, hostName: string, main: Main) {
    this.#stage = stage;
    this.name = name;
    this.hostNames = [hostName];
    this.#main = main;
  }

  get isReady(): boolean {
    return this.#instances[0]?.process?.isReady === true;
  }

  /** Starts an instance, also if one is running. */
  start(): void {
    const instance: { process: Process | undefined } = { process: undefined };
    const supervise = async (): Promise<void> => {
      while (this.#instances.includes(instance)) {
        instance.process = new Process(this.#stage, this.name, this.hostNames[0] as string);
        await instance.process.run(this.#main);
        await this.#stage.advance(RESTART_DELAY_MS);
      }
    };
    this.#instances.push(instance);
    void supervise();
  }

  /** Stops the oldest instance. */
  async stop(): Promise<void> {
    await this.#instances.shift()?.process?.stop();
  }

  kill(): void {
    this.#instances.shift()?.process?.kill();
  }

  suspend(): () => void {
    const process = this.#instances[0]?.process as Process;
    return process.suspend();
  }
}

export class Process {
  readonly platform: SimulatedPlatform;
  /** The options that every client and server takes. */
  readonly options;
  readonly stage: Stage;
  readonly #run: Run;
  readonly #stopping = new AbortController();
  /** Resolves on SIGTERM. */
  readonly stopped = once(this.#stopping.signal, 'abort');
  #reader: Run | undefined;
  #isReady = false;
  #isSuspended = false;
  #killedMs: number | undefined;

  constructor(stage: Stage, program: string, hostName: string) {
    this.stage = stage;
    this.#run = { program, startMs: stage.nowMs };
    this.platform = stage.timeline.world.platform(hostName);
    this.options = {
      platform: this.platform,
      aeronDirectoryName: SHARED_DIRECTORY as string,
      properties: LENGTHS,
      logger: testLogger((line) => this.#note(line)),
      errorHandler: (error: Error): void =>
        NOTICES.some((code) => isAeronError(error, code as never)) ? this.#note(error.message) : this.report(error),
    };
    this.platform.process.own(() => {
      this.#run.endMs = stage.nowMs;
      this.#endReader();
    });
  }

  get isAlive(): boolean {
    return this.platform.process.isAlive;
  }

  get isReady(): boolean {
    return this.#isReady && this.isAlive;
  }

  /** Aborts on SIGTERM. */
  get signal(): AbortSignal {
    return this.#stopping.signal;
  }

  async run(main: Main): Promise<void> {
    this.#note('starts');
    const onError = (error: Error): void => {
      if (!this.signal.aborted || ![error, error.cause].includes(this.signal.reason)) {
        this.#run.hasCrashed = true;
        this.report(error);
      }
    };
    void main(this)
      .catch(onError)
      .then(() => {
        this.#note('exits');
        this.platform.exit();
      });
    await this.stage.timeline.when(() => !this.isAlive);
  }

  async stop(): Promise<void> {
    this.#note('gets SIGTERM');
    this.#stopping.abort(new Error('SIGTERM'));
    if (!(await this.stage.until(() => !this.isAlive, GRACE_MS))) {
      this.kill();
    }
  }

  kill(): void {
    this.#note('is killed');
    this.#run.hasCrashed = true;
    this.#killedMs = this.stage.nowMs;
    this.platform.crash();
  }

  suspend(): () => void {
    this.#note('is suspended');
    const unblock = this.platform.block();
    this.#isSuspended = true;
    return () => {
      this.#note('continues');
      this.#isSuspended = false;
      unblock();
    };
  }

  ready(): void {
    this.#isReady = true;
  }

  sleep(durationMs: number): Promise<void> {
    return new Promise((resolve) => this.platform.scheduler.after(durationMs, resolve, false));
  }

  /** Runs the duty cycles of a server, as its thread would. */
  poll(invoker: { invoke(): number }): void {
    const { timeline } = this.stage;
    const agent = new PolledAgent({
      work: () => (this.#isSuspended ? 0 : invokeWithSyncLimit(invoker)),
      activityCount: () => this.platform.process.host.receivedCount,
    });
    timeline.polledAgents.add(agent);
    this.platform.process.own(() => timeline.polledAgents.delete(agent));
  }

  /**
   * Sends numbered messages at a steady rate, at least one. A call that fails is reported, and the next one uses the
   * same object, unless that has closed.
   */
  async sendAll(send: (text: string) => unknown, isClosed: () => boolean, { maxPending = 50 } = {}): Promise<void> {
    const { oracle, senders } = this.stage;
    const pending = new Set<Promise<unknown>>();
    senders.add(this.#run.program);
    this.ready();
    do {
      if (this.stage.isSending && pending.size < maxPending) {
        const text = oracle.send(this.#run);
        const call: Promise<unknown> = Promise.try(send, text)
          .then(
            () => this.isAlive && oracle.succeed(text),
            (error) => this.report(error),
          )
          .then(() => pending.delete(call));
        pending.add(call);
      }
      // A job that lives only for a moment closes right after its message.
      await Promise.race([this.sleep(SEND_INTERVAL_MS), this.stopped]);
    } while (!this.signal.aborted && !isClosed());
    await Promise.all(pending);
  }

  /** Starts a reader, which replaces this process's earlier one. @returns the function that takes its messages. */
  reader({ acknowledges = false } = {}): (text: string, isMarkedAsRedelivery?: boolean) => void {
    this.#endReader();
    const reader: Run = { program: this.#run.program, startMs: this.stage.nowMs };
    this.#reader = reader;
    this.stage.oracle.addReader(reader);
    this.ready();
    return (text, isMarked) => {
      // A simulated kill can't stop a queued promise callback. If that acknowledges a message, it has read it too.
      if (this.isAlive || (acknowledges && this.stage.nowMs === this.#killedMs)) {
        this.stage.oracle.read(reader, text, isMarked);
      }
    };
  }

  /** The application has got an error, or has learnt of a gap or an end in the named way. */
  report(error: Error | 'onGap' | 'skippedBytes' | 'REPLICATE_END'): void {
    const code = typeof error === 'string' ? error : codeOf(error);
    this.#note(`gets ${code}${typeof error === 'string' ? '' : `: ${error.message}`}`);
    // The promises of a process that has ended still run in a simulation.
    if (this.isAlive && this.stage.watched.has(this.#run.program)) {
      this.stage.oracle.report(code);
    }
  }

  /** The application was told something that has not happened. */
  gotInvented(what: string): void {
    this.stage.oracle.violate('invents', what);
  }

  #endReader(): void {
    if (this.#reader !== undefined) {
      this.#reader.endMs ??= this.stage.nowMs;
    }
  }

  #note(text: string): void {
    if (this.isAlive) {
      this.stage.timeline.note(`${this.#run.program} (pid ${this.platform.host.pid}) ${text}`);
    }
  }
}

function codeOf(error: Error & { code?: string; errorCode?: string }): string {
  if (error instanceof SuppressedError) {
    return codeOf(error.suppressed);
  }
  return error.errorCode ?? error.code ?? error.stack ?? error.message;
}
