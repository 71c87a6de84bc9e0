// SPDX-License-Identifier: Apache-2.0
/**
 * Serves control requests. Keeps one control file in the directory of each driver of this process, and polls it. Runs
 * in the thread of the event reader.
 */
import { type EventCatalogue, type EventMemory, EventSource, type EventTable } from '@aeron/codecs/internal';
import { type ErrorHandler, type Platform, toError, VERSION } from '@aeron/core/internal';
import { hasAnyEvent, selectEvents, selectedNames, withEvents, withoutEvents } from '../config/event-selection.ts';
import { ControlFile } from './control-file.ts';
import { type ControlRequest, type ControlResponse, parseRequest } from './control-messages.ts';

export interface ControlServerOptions {
  readonly memory: EventMemory;
  readonly platform: Platform;
  readonly catalogue: EventCatalogue;
  readonly output: string;
  readonly malformedCount: () => number;
  readonly onError: ErrorHandler;
}

interface ControlledDirectory {
  readonly file: ControlFile | undefined;
  /** Generation (sequence number in the control file) of the last request that was handled. */
  lastHandledGeneration: number;
}

export class ControlServer {
  readonly #options: ControlServerOptions;
  readonly #directoriesById = new Map<number, ControlledDirectory>();

  constructor(options: ControlServerOptions) {
    this.#options = options;
  }

  /** Polls all control files. @returns the number of requests handled. */
  doWork(): number {
    this.#refreshDirectories();
    const nowMs = this.#options.platform.clock.epochMs();
    let count = 0;
    for (const directory of this.#directoriesById.values()) {
      directory.file?.updateHeartbeat(nowMs);
      count += this.#respond(directory);
    }
    return count;
  }

  close(): void {
    for (const id of [...this.#directoriesById.keys()]) {
      this.#removeDirectory(id);
    }
  }

  #refreshDirectories(): void {
    const directories = this.#options.memory.directories();
    for (const id of [...this.#directoriesById.keys()]) {
      if (!directories.some((directory) => directory.id === id)) {
        this.#removeDirectory(id);
      }
    }
    for (const { id, path } of directories) {
      if (!this.#directoriesById.has(id)) {
        this.#directoriesById.set(id, { file: this.#tryCreateControlFile(path), lastHandledGeneration: 0 });
      }
    }
  }

  #tryCreateControlFile(path: string): ControlFile | undefined {
    try {
      return ControlFile.create(this.#options.platform, path);
    } catch (error) {
      this.#options.onError(toError(error)); // events are still logged, but other processes can't control the logging
      return undefined;
    }
  }

  /** Stops serving the directory of a driver that has stopped. Deleting the directory is left to the driver. */
  #removeDirectory(id: number): void {
    const file = this.#directoriesById.get(id)?.file;
    this.#directoriesById.delete(id);
    file?.updateHeartbeat(0);
    file?.close();
  }

  #respond(directory: ControlledDirectory): number {
    const { file } = directory;
    if (file === undefined) {
      return 0;
    }
    const generation = file.requestGeneration;
    if (generation === directory.lastHandledGeneration || (generation & 1) !== 0) {
      return 0;
    }
    directory.lastHandledGeneration = generation;
    file.putResponse(JSON.stringify(this.#execute(file)), generation);
    return 1;
  }

  /** Executes a control request: reports or changes which events are logged. */
  #execute(file: ControlFile): ControlResponse {
    try {
      const request = parseRequest(file.request());
      const problem = request.action === 'status' ? undefined : this.#changeEnabledEvents(request);
      return { ...(problem !== undefined && { problem }), ...this.#status() };
    } catch (error) {
      return { problem: toError(error).message, ...this.#status() };
    }
  }

  /** Applies the request. @returns the problem if the request is invalid. In that case nothing has changed. */
  #changeEnabledEvents({ action, component, events }: ControlRequest): string | undefined {
    const { memory, catalogue } = this.#options;
    const table = catalogue.tables.find(({ context }) => context.toLowerCase() === component.toLowerCase());
    if (table === undefined) {
      const componentNames = catalogue.tables.map(({ context }) => context.toLowerCase()).join(', ');
      return `unknown component: ${component}; expected one of ${componentNames}`;
    }
    const unknownEvents: string[] = [];
    const selected = selectEvents(table, events, (token) => unknownEvents.push(token));
    if (unknownEvents.length > 0) {
      return `unknown event code: ${unknownEvents.join(', ')}`;
    }
    const oldEventMask = memory.enabled(table.typeCode);
    const changed = (action === 'on' ? withEvents : withoutEvents)(oldEventMask, selected);
    const newEventMask = action === 'set' ? selected : changed;
    memory.setEnabled(table.typeCode, newEventMask);
    if (!hasAnyEvent(oldEventMask) && hasAnyEvent(newEventMask)) {
      this.#logStart(table);
    }
    return undefined;
  }

  /** Logs a START event with the component's version. The same event is logged when a process starts. */
  #logStart(table: EventTable): void {
    if (table.rows['START'] !== undefined) {
      const source = new EventSource(table, this.#options.memory, this.#options.platform.clock);
      source.log('START', { version: VERSION } as never);
    }
  }

  #status(): Omit<ControlResponse, 'problem'> {
    const { memory, catalogue, platform, output, malformedCount } = this.#options;
    return {
      pid: platform.host.pid,
      components: catalogue.tables.map((table) => ({
        component: table.context,
        events: selectedNames(table, memory.enabled(table.typeCode)),
      })),
      droppedCount: memory.droppedCount,
      failedCount: memory.failedCount,
      malformedCount: malformedCount(),
      output,
    };
  }
}
