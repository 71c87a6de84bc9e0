// SPDX-License-Identifier: Apache-2.0
/** Installs event logging in this process, once, with settings from its command line and environment. */
import { existsSync } from 'node:fs';
import { parse } from 'node:path';
import { fileURLToPath } from 'node:url';
import { EVENT_MEMORY_NAME, EVENT_TABLES, EventMemory } from '@aeron/codecs/internal';
import { ConfigurationError, environmentNameOf, nodePlatform } from '@aeron/core/internal';
import {
  type AgentOptions,
  type AgentSources,
  enabledEvents,
  eventFlagsOf,
  resolveAgentConfig,
} from '../config/agent-config.ts';
import { EventLog } from '../reader/event-log.ts';
import { loadEventTables } from '../reader/load-extensions.ts';
import type { ReaderConfig } from '../reader/reader-config.ts';
import { loadModule } from './load-module.ts';

const INSTALLED_LOG_KEY = Symbol.for('@aeron/agent');
/**
 * The key of a global function that installs event logging. Each command in `PROGRAMS_WITH_PROPERTIES` first reads its
 * properties files, and then calls that function with its settings.
 */
const INSTALL_HOOK_KEY = Symbol.for('@aeron/agent/settings');
const PROGRAMS_WITH_PROPERTIES: ReadonlySet<string> = new Set(['aeronmd', 'aeron-archive', 'aeron-cluster']);
const EXIT_TIMEOUT_MS = 2000;

type Settings = Pick<AgentSources, 'environment' | 'properties'>;

type GlobalWithEventLog = typeof globalThis & {
  [INSTALLED_LOG_KEY]?: EventLog;
  [INSTALL_HOOK_KEY]?: (settings: Settings) => void;
};

/**
 * Installs event logging. Call it before launching drivers. Later calls return the event log of the first call, even if
 * the package was loaded twice.
 *
 * @param options the settings. They take precedence over `-D` arguments, which take precedence over the environment.
 * @throws ConfigurationError listing every invalid setting.
 */
export function installEventLog(options: AgentOptions = {}): EventLog {
  return installOnce({ options, ...collectSettings(process.argv.slice(2), process.env) });
}

/**
 * Installs event logging for the script that node was started with. If that script reads properties files, the
 * installation waits until the script has read them.
 *
 * @throws ConfigurationError listing every invalid setting.
 */
export function installForProgram(): void {
  if (readsProperties(process.argv)) {
    (globalThis as GlobalWithEventLog)[INSTALL_HOOK_KEY] = installOnce;
  } else {
    installEventLog();
  }
}

function installOnce(sources: AgentSources): EventLog {
  const globals = globalThis as GlobalWithEventLog;
  if (globals[INSTALLED_LOG_KEY] === undefined) {
    const log = install(sources);
    globals[INSTALLED_LOG_KEY] = log;
    process.on('exit', () => {
      log.stop(EXIT_TIMEOUT_MS); // writes the pending events before the process exits
    });
  }
  return globals[INSTALLED_LOG_KEY];
}

/**
 * Creates shared memory that all threads of the process can find, enables the selected events, and starts the reader
 * thread.
 *
 * @throws ConfigurationError listing every invalid setting.
 */
function install(sources: AgentSources): EventLog {
  const platform = nodePlatform();
  const warn = (text: string): void => console.error(`event logging: ${text}`);
  const readerModule = findReaderScript();
  const config = resolveAgentConfig(sources);
  const tables = [...EVENT_TABLES, ...loadEventTables(config.eventLogExtensions, loadModule)];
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

/** Whether the command line starts one of the Aeron server commands, and passes properties files to it. */
export function readsProperties([, program = '', ...args]: readonly string[]): boolean {
  const hasFiles = args.some((each, i) => !each.startsWith('-') && args[i - 1] !== '-D');
  return hasFiles && PROGRAMS_WITH_PROPERTIES.has(parse(program).name);
}

/** Collects the settings from the environment and the command line. As in aeronmd, the command line wins. */
export function collectSettings(args: readonly string[], environment: Settings['environment']): Settings {
  const properties = parseDefineArgs(args);
  const commandLineOverrides = Object.entries(properties).map(([name, value]) => [environmentNameOf(name), value]);
  return { environment: { ...environment, ...Object.fromEntries(commandLineOverrides) }, properties };
}

/** Parses the event logging properties from `-Dname=value` and `-D name=value` arguments, as aeronmd does. */
function parseDefineArgs(args: readonly string[]): Record<string, string> {
  const defines = args.map((each, index) => (each === '-D' ? `-D${args[index + 1]}` : each));
  const matches = defines.map((each) => /^-D(aeron\.event\.[^=]*)=(.*)$/s.exec(each)).filter((match) => match !== null);
  return Object.fromEntries(matches.map(([, name, value]) => [name, value]));
}

/** Finds the reader thread's built script: next to this file, or one level up if this file is in a subdirectory. */
function findReaderScript(): string {
  const file = ['./reader-thread.js', '../reader-thread.js']
    .map((name) => fileURLToPath(new URL(name, import.meta.url)))
    .find((path) => existsSync(path));
  if (file === undefined) {
    throw new ConfigurationError('event reader script not found: reader-thread.js');
  }
  return file;
}
