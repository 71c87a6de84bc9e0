// SPDX-License-Identifier: Apache-2.0
/** Prints what an archive directory holds. Changes nothing, so it also works on a running archive. */

import { CncFile, cncFilePath } from '@aeron/codecs/internal';
import { ARCHIVE_MARK_SCHEMA, ARCHIVE_SCHEMA, RecordingState } from '@aeron/codecs/internal-archive';
import {
  checkArgument,
  distinctErrors,
  Expect,
  formatDateTime,
  formatErrorLog,
  formatTime,
  printable,
} from '@aeron/core/internal';
import { NULL_POSITION, type RecordingDescriptor } from '../storage/recording-descriptor.ts';
import { findStopPosition } from '../storage/recording-end.ts';
import { type CatalogView, findRecording, readCatalog } from './catalog-view.ts';
import {
  type ArchiveToolContext,
  checkToolContext,
  isArchiveRunning,
  readMarkFileContents,
  segmentStoreOf,
} from './tool-context.ts';

const DESCRIPTOR = {
  name: 'RecordingDescriptor',
  templateId: 22,
  schemaId: ARCHIVE_SCHEMA.id,
  schemaVersion: ARCHIVE_SCHEMA.version,
  blockLength: 80,
};
const MARK_FILE_HEADER = {
  name: 'MarkFileHeader',
  templateId: 200,
  schemaId: ARCHIVE_MARK_SCHEMA.id,
  schemaVersion: ARCHIVE_MARK_SCHEMA.version,
  blockLength: 128,
};
const STATE_NAMES = new Map<number, string>(Object.entries(RecordingState).map(([name, value]) => [value, name]));

export function stateName(state: number): string {
  return STATE_NAMES.get(state) ?? String(state);
}

export function descriptorText(recording: RecordingDescriptor): string {
  const { state: _state, ...fields } = recording;
  return sbeText(DESCRIPTOR, fields);
}

export function descriptorInfo(recording: RecordingDescriptor): object {
  return { ...recording, state: stateName(recording.state) };
}

/** Prints the mark file header and the catalog capacity. */
export function printArchive(context: ArchiveToolContext): void {
  const { markFile, header } = readMarkFileContents(context);
  const now = formatTime(context.platform.clock.epochMs());
  const { capacity } = readCatalog(context);
  const lines = [
    `INFO: mark file exists: ${markFile}`,
    `${now} (start: ${formatDateTime(header.startTimestamp)}, activity: ${formatDateTime(header.activityTimestamp)})`,
    sbeText(MARK_FILE_HEADER, header),
    `Catalog capacity in bytes: ${capacity}`,
  ];
  context.print(lines.join('\n'), { markFile, ...header, capacity });
}

/** `describe`: all VALID recordings. */
export function describe(context: ArchiveToolContext): void {
  checkToolContext(context);
  printArchive(context);
  const { recordings } = readCatalog(context);
  const valid = recordings.filter(({ state }) => state === RecordingState.VALID);
  for (const recording of valid) {
    context.print(descriptorText(recording), descriptorInfo(recording));
  }
  printInterruptedRecordings(context, valid);
}

/** `describe-all`: recordings of all states, and catalog corruption. */
export function describeAll(context: ArchiveToolContext): void {
  checkToolContext(context);
  printArchive(context);
  const { recordings, problems } = readCatalog(context);
  for (const recording of recordings) {
    context.print(`${descriptorText(recording)}|${stateName(recording.state)}`, descriptorInfo(recording));
  }
  printCatalogProblems(context, problems);
  printInterruptedRecordings(context, recordings);
}

export function printCatalogProblems(context: ArchiveToolContext, problems: CatalogView['problems']): void {
  for (const { recordingId, offset, reason } of problems) {
    context.print(`corrupt catalog entry: recordingId=${recordingId ?? 'unknown'} offset=${offset}: ${reason}`);
  }
}

/** `describe <id>`: one recording of any state. */
export function describeRecording(context: ArchiveToolContext, recordingId: number): void {
  checkToolContext(context);
  checkArgument('recordingId', recordingId, Expect.nonNegativeInteger);
  const recording = findRecording(readCatalog(context).recordings, recordingId);
  context.print(descriptorText(recording), descriptorInfo(recording));
  printInterruptedRecordings(context, [recording]);
}

/** If the archive was killed, prints where its active recordings end. The archive repairs them on restart. */
function printInterruptedRecordings(context: ArchiveToolContext, recordings: readonly RecordingDescriptor[]): void {
  const active = recordings.filter(({ stopPosition }) => stopPosition === NULL_POSITION);
  if (active.length === 0 || isArchiveRunning(context)) {
    return;
  }
  const store = segmentStoreOf(context);
  const segments = store.list();
  for (const recording of active) {
    const position = findStopPosition(store, recording, segments);
    context.print(
      `(recordingId=${recording.recordingId}) marked as active, but the archive is not running. It will have stopPosition=${position} after the archive's next start`,
    );
  }
}

// Messages as the Java tools print them: `[Name](sbeTemplateId=…|…):field=value|text='value'`.

export interface SbeMessageInfo {
  readonly name: string;
  readonly templateId: number;
  readonly schemaId: number;
  readonly schemaVersion: number;
  readonly blockLength: number;
}

/** Formats a message as the Java tools print it. `fields` must be in schema order. */
export function sbeText(messageInfo: SbeMessageInfo, fields: object): string {
  const { name, templateId, schemaId, schemaVersion, blockLength } = messageInfo;
  const ids = `sbeTemplateId=${templateId}|sbeSchemaId=${schemaId}|sbeSchemaVersion=${schemaVersion}`;
  const values = Object.entries(fields).map(
    ([key, value]) => `${key}=${typeof value === 'string' ? `'${printable(value)}'` : value}`,
  );
  return `[${name}](${ids}|sbeBlockLength=${blockLength}):${values.join('|')}`;
}

// `errors`: prints the error log of the archive, and that of its media driver.

/** Prints both error logs. @throws AeronError after printing the archive's log if the driver has no CnC file. */
export function printErrors(context: ArchiveToolContext): void {
  checkToolContext(context);
  const { header, errorLog } = readMarkFileContents(context);
  context.print(`Archive error log:\n${formatErrorLog(errorLog).text}`, {
    component: 'ARCHIVE',
    errors: distinctErrors(errorLog),
  });
  const file = context.platform.mapper.map(cncFilePath(header.aeronDirectory), { access: 'read-only' });
  try {
    const driverLog = new CncFile(file).errorLog;
    context.print(`Aeron driver error log (directory: ${header.aeronDirectory}):\n${formatErrorLog(driverLog).text}`, {
      component: 'DRIVER',
      errors: distinctErrors(driverLog),
    });
  } finally {
    file.unmap();
  }
}
