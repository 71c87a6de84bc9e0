// SPDX-License-Identifier: Apache-2.0
/** Public exports. Importing `@aeron/agent/register` installs event logging. */
export {
  archiveEvents,
  clusterEvents,
  driverEvents,
  EventCatalogue,
  EventSource,
  type EventTable,
  type EventValues,
  event,
  eventTable,
  type LogEventRow,
} from '@aeron/codecs/internal';
export { installEventLog } from './bin/install-once.ts';
export { openEvents } from './bin/open-events.ts';
export type { AgentConfig, AgentOptions } from './config/agent-config.ts';
export { decodeRecord } from './decode/decode-record.ts';
export { fieldOf, type LogEvent, type LogField, type LogValue } from './decode/log-event.ts';
export type { EventWriterDependencies } from './reader/create-writer.ts';
export type { EventLog } from './reader/event-log.ts';
export { ClassicText } from './text/classic-text.ts';
export { JsonLines } from './text/json-lines.ts';
export type { LineFormat } from './text/line-format.ts';
export { ModernText } from './text/modern-text.ts';
export type { EventWriter } from './writers/event-writer.ts';
export { CollectingWriter, CountingWriter } from './writers/memory-writers.ts';
