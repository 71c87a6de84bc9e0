// SPDX-License-Identifier: Apache-2.0
/** Resolves the settings of event logging, and which events they enable. */
import { EventFlag, type EventMask, type EventTable } from '@aeron/codecs/internal';
import {
  boolean,
  choice,
  environmentNameOf,
  joinSettings,
  list,
  parseSize,
  resolveSettings,
  type SettingsConfig,
  type SettingsOptions,
  settingsTable,
  size,
  text,
} from '@aeron/core/internal';
import { selectedMask } from './event-selection.ts';

/** The settings of the event log, as options. */
export type AgentOptions = SettingsOptions<typeof agentSettings>;

/** The sources of settings, from the highest precedence to the lowest. */
export interface AgentSources {
  readonly options?: AgentOptions;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly properties: Readonly<Record<string, string | undefined>>;
}

/** Resolves the settings of event logging. @throws ConfigurationError listing every invalid setting. */
export function resolveAgentConfig(sources: AgentSources): AgentConfig {
  return resolveSettings(agentSettings, { options: {}, ...sources });
}

/** Returns the mask of the events in `table` that the settings enable. The table may also be user-defined. */
export function enabledEvents(
  table: EventTable,
  { options = {}, environment, properties }: AgentSources,
  warn: (text: string) => void,
): EventMask {
  const rows = Object.entries(agentSettings.rows);
  const settingOf = (property: string): string | undefined => {
    const key = rows.find(([, row]) => row.property === property)?.[0];
    const option = key === undefined ? undefined : (options as Readonly<Record<string, unknown>>)[key];
    const value = option ?? environment[environmentNameOf(property)] ?? properties[property];
    return value === undefined || value === '@null' ? undefined : String(value);
  };
  return selectedMask(table, settingOf(table.property), settingOf(`${table.property}.disable`), (token) =>
    warn(`unknown event code: ${token}`),
  );
}

/** Length in bytes at which a log file is rolled. */
export function fileMaxLength({ eventLogFileMaxLength: text }: AgentConfig, warn: (text: string) => void): number {
  const length = text === undefined ? Number.POSITIVE_INFINITY : parseSize(text);
  if (length === undefined || length <= 0) {
    warn(`log files will not be rolled because of an invalid size: aeron.event.log.file.max.length=${text}`);
    return Number.POSITIVE_INFINITY;
  }
  return length;
}

export function eventFlagsOf(config: AgentConfig): number {
  return (
    (config.eventLogRenderData ? EventFlag.RENDER_DATA : 0) |
    (config.eventLogThrowExceptions ? EventFlag.THROW_EXCEPTIONS : 0)
  );
}

// The settings of event logging. Those in `extensionSettings` do not exist in Java Aeron.

const powerOfTwoProblem = (value: number): string | undefined =>
  Number.isInteger(Math.log2(value)) ? undefined : 'expected a power of two';

const enabledEventsSetting = (property: string, component: string) =>
  text({
    property,
    doc: `Events of ${component} to log. Use \`all\`, or event names and ids separated by commas. In the driver, admin omits network frames. Names are case-sensitive. Unknown events are reported and ignored.`,
  });
const disabledEventsSetting = (property: string, component: string) =>
  text({
    property,
    doc: `Events of ${component} not to log, even if they are enabled. Use \`all\`, or event names and ids separated by commas.`,
  });

const selectionSettings = settingsTable(
  {
    eventLog: enabledEventsSetting('aeron.event.log', 'the driver'),
    eventLogDisable: disabledEventsSetting('aeron.event.log.disable', 'the driver'),
    eventArchiveLog: enabledEventsSetting('aeron.event.archive.log', 'the archive'),
    eventArchiveLogDisable: disabledEventsSetting('aeron.event.archive.log.disable', 'the archive'),
    eventClusterLog: enabledEventsSetting('aeron.event.cluster.log', 'the cluster'),
    eventClusterLogDisable: disabledEventsSetting('aeron.event.cluster.log.disable', 'the cluster'),
  },
  'Events',
);

/** Maps the reader class names from all Java Aeron releases to the names of the built-in readers. */
const READER_BY_JAVA_CLASS = {
  'io.aeron.agent.EventLogReaderAgent': 'default',
  'io.aeron.logging.CborLoggerReaderAgent': 'default',
  'io.aeron.agent.CollectingEventLogReaderAgent': 'collecting',
  'io.aeron.logging.CollectingEventLogReaderAgent': 'collecting',
  'io.aeron.test.CountingEventReaderAgent': 'counting',
} as const;

/** Resolves the setting `eventLogReader` to the name of a built-in reader, or to the module of a user's reader. */
export function resolveReader(name: string): string {
  return (READER_BY_JAVA_CLASS as Readonly<Record<string, string>>)[name] ?? name;
}

const outputSettings = settingsTable(
  {
    eventLogFilename: text({
      property: 'aeron.event.log.filename',
      doc: 'File to which logged events are appended. If unset, they go to standard output.',
    }),
    eventLogFileMaxLength: text({
      property: 'aeron.event.log.file.max.length',
      doc: 'Maximum size of the event log file, such as `64m`. A full file is renamed to `<file>.<n>`, and a new one is started. If the value is unset or invalid, there is no limit.',
    }),
    eventLogReader: text({
      property: 'aeron.event.log.reader.classname',
      default: 'default',
      doc: "Selects how logged events are handled. The value `default` writes log lines, `collecting` keeps them in memory, `counting` only counts them. Also accepts Java Aeron's class names, or a module that exports `createEventWriter`.",
    }),
    eventLogRenderData: boolean({
      property: 'aeron.event.log.render.data',
      default: false,
      doc: 'Whether logged events include message payloads, counter keys and counter labels. Credentials and tokens are never logged.',
    }),
    eventLogThrowExceptions: boolean({
      property: 'aeron.event.log.throw.exceptions',
      default: false,
      doc: 'Whether to throw an error when an event cannot be logged, which is useful in tests. By default, the failure is only counted.',
    }),
    eventBufferLength: size({
      property: 'aeron.event.buffer.length',
      default: '8m',
      min: '64k',
      max: '1g',
      check: powerOfTwoProblem,
      doc: 'Size of the ring buffer that holds events until they are written to the event log. Events that do not fit are dropped and counted.',
    }),
  },
  'Output',
);

const extensionSettings = settingsTable(
  {
    eventLogStyle: choice(['1.53', '1.52', 'json'], {
      property: 'aeron.event.log.style',
      default: '1.53',
      aliases: { cbor: '1.53', classic: '1.52', c: '1.52', ndjson: 'json' },
      doc: 'Log line format: `1.53` (Java Aeron 1.53 and later), `1.52` (earlier Java Aeron and the C driver), or `json` (one document per line).',
    }),
    eventLogExtensions: list({
      property: 'aeron.event.log.extensions',
      default: '',
      doc: 'Paths or URLs of modules that add custom events. Each module exports the array `eventTables`. Each table in it names the setting that enables its events.',
    }),
  },
  'Our extensions',
);

export const agentSettings = joinSettings(selectionSettings, outputSettings, extensionSettings);

/** The settings of the event log, resolved. */
export type AgentConfig = SettingsConfig<typeof agentSettings>;
