// SPDX-License-Identifier: Apache-2.0
/**
 * Main loop of the reader thread: reads events and serves control requests, and sleeps when there is no work. The loop
 * yields to the event loop after each duty cycle, so that messages from other threads arrive.
 */
import { EVENT_TABLES, EventCatalogue, EventMemory } from '@aeron/codecs/internal';
import { type Platform, toError } from '@aeron/core/internal';
import { type AgentConfig, resolveReader } from '../config/agent-config.ts';
import { ControlServer } from '../control/control-server.ts';
import type { EventWriter } from '../writers/event-writer.ts';
import { CollectingWriter, CountingWriter } from '../writers/memory-writers.ts';
import { createWriter, newLineFormat } from './create-writer.ts';
import { EventLogReader } from './event-log-reader.ts';
import { type LoadModule, loadEventTables } from './load-extensions.ts';
import type { ReaderConfig, ReaderRequest, ReaderResponse } from './reader-config.ts';

/** Sleep time while events are enabled, as in Java Aeron. */
const IDLE_SLEEP_MS = 1;
/** Sleep time while no event is enabled. This is the maximum delay before a control request is handled. */
const DISABLED_SLEEP_MS = 100;
const CONTROL_POLL_INTERVAL_NS = 50_000_000;

export interface ReaderThreadDependencies {
  readonly platform: Platform;
  readonly print: (bytes: Uint8Array) => void;
  readonly post: (response: ReaderResponse) => void;
  readonly load: LoadModule;
}

export class ReaderThread {
  readonly #memory: EventMemory;
  readonly #dependencies: ReaderThreadDependencies;
  readonly #config: AgentConfig;
  readonly #catalogue: EventCatalogue;
  readonly #writer: EventWriter;
  readonly #reader: EventLogReader;
  readonly #controlServer: ControlServer;
  #nextControlPollNs = 0;

  /** @throws ConfigurationError for an invalid module; Error when the log file can't be opened. */
  constructor(data: ReaderConfig, dependencies: ReaderThreadDependencies) {
    const { config } = data;
    const { platform, post, load, print } = dependencies;
    const { clock } = platform;
    const memory = new EventMemory(data.memory);
    const catalogue = new EventCatalogue([...EVENT_TABLES, ...loadEventTables(config.eventLogExtensions, load)]);
    const warn = (text: string): void => post({ kind: 'warning', text });
    const onError = (error: Error): void => warn(error.message);
    const writer = createWriter(config, { platform, catalogue, memory, print, warn, onError, load });
    this.#memory = memory;
    this.#dependencies = dependencies;
    this.#config = config;
    this.#catalogue = catalogue;
    this.#writer = writer;
    this.#reader = new EventLogReader({ memory, catalogue, writers: [writer], clock, onError });
    const reader = resolveReader(config.eventLogReader);
    const output = reader === 'default' ? (config.eventLogFilename ?? 'standard output') : reader;
    const malformedCount = (): number => this.#reader.malformedCount;
    this.#controlServer = new ControlServer({ memory, platform, catalogue, output, malformedCount, onError });
    writer.flush?.();
  }

  /** Runs until the process exits. @param onEnd called after writing all events. */
  run(onEnd: () => void): void {
    if (this.#memory.isStopping) {
      this.#shutDown();
      onEnd();
      return;
    }
    const wakeCount = this.#memory.wakeCount;
    if (this.#runDutyCycle() === 0) {
      this.#memory.waitForWake(wakeCount, this.#isAnyEventEnabled() ? IDLE_SLEEP_MS : DISABLED_SLEEP_MS);
    }
    this.#dependencies.platform.scheduler.soon(() => this.run(onEnd), true);
  }

  onRequest(request: ReaderRequest): void {
    const { id } = request;
    try {
      this.#reader.drain();
      this.#dependencies.post({ kind: 'response', id, value: this.#execute(request) });
    } catch (error) {
      this.#dependencies.post({ kind: 'response', id, problem: toError(error).message });
    }
  }

  #runDutyCycle(): number {
    const nowNs = this.#dependencies.platform.clock.nanoTime();
    let workCount = this.#reader.doWork();
    if (nowNs >= this.#nextControlPollNs || workCount === 0) {
      this.#nextControlPollNs = nowNs + CONTROL_POLL_INTERVAL_NS;
      workCount += this.#controlServer.doWork();
    }
    return workCount;
  }

  #shutDown(): void {
    try {
      this.#reader.onClose();
      this.#controlServer.close();
    } finally {
      this.#memory.onStopped();
    }
  }

  #isAnyEventEnabled(): boolean {
    return this.#catalogue.tables.some(({ typeCode }) => this.#memory.enabled(typeCode).some((bits) => bits !== 0));
  }

  #execute(request: ReaderRequest): unknown {
    switch (request.kind) {
      case 'start-collecting':
        this.#writerOf(CollectingWriter, 'collecting').startCollecting(request.title);
        return undefined;
      case 'set-collecting':
        this.#writerOf(CollectingWriter, 'collecting').isCollecting = request.isCollecting;
        return undefined;
      case 'write-to-file':
        this.#dependencies.platform.files.write(request.path, Buffer.from(`${this.#lines().join('\n')}\n`));
        return undefined;
      case 'lines':
        return this.#lines();
      case 'counts':
        return this.#writerOf(CountingWriter, 'counting').counts;
      case 'reset':
        (this.#writer instanceof CountingWriter
          ? this.#writer
          : this.#writerOf(CollectingWriter, 'collecting')
        ).reset();
        return undefined;
    }
  }

  #lines(): string[] {
    const format = newLineFormat(this.#config, { catalogue: this.#catalogue, platform: this.#dependencies.platform });
    const { title, events, missingCount } = this.#writerOf(CollectingWriter, 'collecting');
    const missing = missingCount === 0 ? '' : ` missing=${missingCount}`;
    return [`${title}: events=${events.length}${missing}`, ...events.map((event) => format.line(event))];
  }

  #writerOf<Writer>(writerClass: abstract new (...args: never[]) => Writer, expected: string): Writer {
    if (this.#writer instanceof writerClass) {
      return this.#writer;
    }
    throw new Error(
      `request requires a different event reader: reader=${this.#config.eventLogReader} expected=${expected}`,
    );
  }
}
