// SPDX-License-Identifier: Apache-2.0
/**
 * Installs event logging in a process. It creates shared memory that all threads of the process can find, enables the
 * selected events, and starts the reader thread.
 */
import { EVENT_MEMORY_NAME, EVENT_TABLES, EventMemory } from '@aeron/codecs/internal';
import type { Platform } from '@aeron/core/internal';
import { type AgentSources, enabledEvents, eventFlagsOf, resolveAgentConfig } from '../config/agent-config.ts';
import { EventLog } from './event-log.ts';
import { type LoadModule, loadEventTables } from './load-extensions.ts';
import type { ReaderConfig } from './reader-config.ts';

export interface InstallDependencies {
  readonly platform: Platform;
  /** Reports a problem to the user. */
  readonly warn: (text: string) => void;
  /** Path of the script of the reader thread. */
  readonly readerModule: string;
  readonly load: LoadModule;
}

/** Installs event logging. @throws ConfigurationError listing every invalid setting. */
export function install(sources: AgentSources, { platform, warn, readerModule, load }: InstallDependencies): EventLog {
  const config = resolveAgentConfig(sources);
  const tables = [...EVENT_TABLES, ...loadEventTables(config.eventLogExtensions, load)];
  const memory = EventMemory.create(config.eventBufferLength);
  memory.flags = eventFlagsOf(config);
  for (const table of tables) {
    memory.setEnabled(table.typeCode, enabledEvents(table, sources, warn));
  }
  platform.host.publishSharedMemory(EVENT_MEMORY_NAME, memory.shared);
  const data: ReaderConfig = { memory: memory.shared, config };
  const thread = platform.threads.spawn('event-log-reader', readerModule, data);
  thread.onError((error) => warn(`event reader failed: ${error.message}`));
  const log = new EventLog(memory, { platform, thread, warn });
  // Let the process exit even while the reader thread runs. Adding a listener undoes `setKeepAlive(false)`, so this
  // call must come after the listeners are added.
  thread.setKeepAlive(false);
  return log;
}
