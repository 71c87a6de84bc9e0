// SPDX-License-Identifier: Apache-2.0
/**
 * Connects a component to the event log. A process that has loaded `@aeron/agent` provides shared memory for events,
 * which all its threads can find. Without `@aeron/agent`, no events are logged.
 */
import { environmentNameOf, type Platform, type SettingsSources, selectsEvents } from '@aeron/core/internal';
import { EVENT_MEMORY_NAME, EventMemory } from './event-memory.ts';
import { EventSource } from './event-source.ts';
import type { EventRows, EventTable } from './event-table.ts';

/**
 * Returns this process's shared memory for the event log, if it exists.
 *
 * @throws AeronError INVALID_ARGUMENT if another version of `@aeron/agent` created the memory.
 */
function findEventMemory({ host }: Pick<Platform, 'host'>): EventMemory | undefined {
  const shared = host.sharedMemory(EVENT_MEMORY_NAME);
  return shared === undefined ? undefined : new EventMemory(shared);
}

/**
 * Returns the `EventSource` through which this thread logs the events in `table`.
 *
 * @throws AeronError INVALID_ARGUMENT if another version of `@aeron/agent` created the memory.
 */
export function createEventSource<R extends EventRows>(
  table: EventTable<R>,
  platform: Pick<Platform, 'clock' | 'host'>,
): EventSource<R> {
  return new EventSource(table, findEventMemory(platform), platform.clock);
}

/** Returns a startup warning if the settings enable this component's events but @aeron/agent is not loaded. */
export function missingAgentWarnings(
  { property }: Pick<EventTable, 'property'>,
  { environment, properties }: Pick<SettingsSources<unknown>, 'environment' | 'properties'>,
  { host }: Pick<Platform, 'host'>,
): string[] {
  const selection = environment?.[environmentNameOf(property)] ?? properties?.[property];
  if (!selectsEvents(selection) || host.sharedMemory(EVENT_MEMORY_NAME) !== undefined) {
    return [];
  }
  return [
    `${property}=${selection} has no effect, because event logging is not loaded: install @aeron/agent. Your own ` +
      'application must also be started with node --import @aeron/agent/register',
  ];
}

/**
 * Registers the directory of a driver or archive in the event memory. The event reader looks in that directory for
 * requests to switch events on or off.
 */
export class DirectoryRegistration {
  readonly #memory: EventMemory | undefined;
  #directorySlot = -1;

  /** @throws AeronError INVALID_ARGUMENT if the memory was created by another version of `@aeron/agent`. */
  constructor(platform: Pick<Platform, 'host'>) {
    this.#memory = findEventMemory(platform);
  }

  open(directory: string): void {
    this.#directorySlot = this.#memory?.openDirectory(directory) ?? -1;
  }

  /** Unregisters the directory. Idempotent. */
  close(): void {
    this.#memory?.closeDirectory(this.#directorySlot);
    this.#directorySlot = -1;
  }
}
