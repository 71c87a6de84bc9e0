// SPDX-License-Identifier: Apache-2.0
/** Creates the writer selected by the settings. Runs in the reader thread. */
import { type EventCatalogue, type EventMemory, hasEvent } from '@aeron/codecs/internal';
import {
  COMMIT,
  ConfigurationError,
  type ErrorHandler,
  formatTimestamp,
  type Platform,
  VERSION,
} from '@aeron/core/internal';
import { type AgentConfig, fileMaxLength, resolveReader } from '../config/agent-config.ts';
import { ClassicText } from '../text/classic-text.ts';
import { JsonLines } from '../text/json-lines.ts';
import type { LineFormat } from '../text/line-format.ts';
import { ModernText } from '../text/modern-text.ts';
import type { EventWriter } from '../writers/event-writer.ts';
import { type LineOutput, lineWriter, StreamOutput } from '../writers/line-output.ts';
import { CollectingWriter, CountingWriter } from '../writers/memory-writers.ts';
import { RollingFile } from '../writers/rolling-file.ts';
import { findExport, type LoadModule } from './load-extensions.ts';

/** The argument of `createEventWriter`, the function that a user-defined writer module exports. */
export interface EventWriterDependencies {
  readonly config: AgentConfig;
  readonly catalogue: EventCatalogue;
  readonly platform: Platform;
  /** The line format that the settings select. A user's writer can use it to format events as lines of text. */
  readonly format: LineFormat;
}

export interface WriterDependencies {
  readonly platform: Platform;
  readonly catalogue: EventCatalogue;
  readonly memory: EventMemory;
  /** Writes to standard output. Returns after writing everything. */
  readonly print: (bytes: Uint8Array) => void;
  readonly warn: (text: string) => void;
  readonly onError: ErrorHandler;
  readonly load: LoadModule;
}

export function newLineFormat(
  config: AgentConfig,
  { catalogue, platform }: Pick<WriterDependencies, 'catalogue' | 'platform'>,
) {
  switch (config.eventLogStyle) {
    case '1.52':
      return new ClassicText(catalogue, config.eventLogRenderData);
    case 'json':
      return new JsonLines(platform.clock, config.eventLogRenderData);
    default:
      return new ModernText(config.eventLogRenderData);
  }
}

/**
 * @throws ConfigurationError for a module that can't be loaded or does not export `createEventWriter`; Error when the
 * log file can't be opened.
 */
export function createWriter(config: AgentConfig, dependencies: WriterDependencies): EventWriter {
  const { catalogue, platform, load } = dependencies;
  const format = newLineFormat(config, dependencies);
  switch (resolveReader(config.eventLogReader)) {
    case 'default':
      return lineWriter(format, newOutput(config, format, dependencies), platform.clock);
    case 'collecting':
      return new CollectingWriter();
    case 'counting':
      return new CountingWriter();
    default:
      return loadWriter({ config, format, catalogue, platform }, load);
  }
}

function newOutput(config: AgentConfig, format: LineFormat, dependencies: WriterDependencies): LineOutput {
  const { platform, warn, onError } = dependencies;
  const { clock } = platform;
  const firstLine = (): string =>
    format.started(clock.nanoTime(), formatTimestamp(clock.epochMs()), formatEnabledLoggers(dependencies));
  const { eventLogFilename: path } = config;
  return path === undefined
    ? new StreamOutput(dependencies.print, firstLine())
    : new RollingFile({ files: platform.files, path, maxLength: fileMaxLength(config, warn), firstLine, onError });
}

/** Lists the name and version of each component that has at least one event enabled. */
function formatEnabledLoggers({ catalogue, memory }: WriterDependencies): string {
  return catalogue.tables
    .filter(({ typeCode, rows }) => Object.values(rows).some(({ id }) => hasEvent(memory.enabled(typeCode), id)))
    .map(({ context }) => `${context}: version=${VERSION} commit=${COMMIT}`)
    .join(', ');
}

function loadWriter(dependencies: EventWriterDependencies, load: LoadModule): EventWriter {
  const property = 'aeron.event.log.reader.classname';
  const { eventLogReader: specifier } = dependencies.config;
  const create = findExport(load, property, specifier, 'createEventWriter');
  if (typeof create !== 'function') {
    throw new ConfigurationError(`module does not export the function createEventWriter: ${property}=${specifier}`);
  }
  return create(dependencies) as EventWriter;
}
