// SPDX-License-Identifier: Apache-2.0
/**
 * Connects a component to the event log. A process that has loaded `@aeron/agent` provides shared memory for events,
 * which all its threads can find. In any other process, all events stay off.
 */
import type { Platform } from '@aeron/core/internal';
import { EVENT_MEMORY_NAME, EventMemory } from './event-memory.ts';
import { EventSource } from './event-source.ts';
import type { EventRows, EventTable } from './event-table.ts';

/**
 * Returns the event memory of this process, if it has any.
 *
 * @throws AeronError INVALID_ARGUMENT if another version of `@aeron/agent` created the memory.
 */
function findEventMemory({ host }: Pick<Platform, 'host'>): EventMemory | undefined {
  const shared = host.sharedMemory(EVENT_MEMORY_NAME);
  return shared === undefined ? undefined : new EventMemory(shared);
}

/**
 * Returns the event source with which the agents of this thread log the events of a table.
 *
 * @throws AeronError INVALID_ARGUMENT if another version of `@aeron/agent` made the memory.
 */
export function findEvents<R extends EventRows>(
  table: EventTable<R>,
  platform: Pick<Platform, 'clock' | 'host'>,
): EventSource<R> {
  return new EventSource(table, findEventMemory(platform), platform.clock);
}

/**
 * Registers the directory of a driver or archive in the event memory. The event reader looks in that directory for
 * requests to switch events on or off.
 */
export class ServedDirectory {
  readonly #memory: EventMemory | undefined;
  #index = -1;

  /** @throws AeronError INVALID_ARGUMENT if the memory was created by another version of `@aeron/agent`. */
  constructor(platform: Pick<Platform, 'host'>) {
    this.#memory = findEventMemory(platform);
  }

  open(directory: string): void {
    this.#index = this.#memory?.openDirectory(directory) ?? -1;
  }

  /** Idempotent. */
  close(): void {
    this.#memory?.closeDirectory(this.#index);
    this.#index = -1;
  }
}
