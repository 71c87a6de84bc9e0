// SPDX-License-Identifier: Apache-2.0
/** Prints what an archive directory holds. Changes nothing, so it also works on a running archive. */
import { ARCHIVE_MARK_SCHEMA, ARCHIVE_SCHEMA, RecordingState } from '@aeron/codecs/archive';
import { NULL_POSITION, type RecordingDescriptor } from '../storage/recording-descriptor.ts';
import { findStopPosition } from '../storage/recording-end.ts';
import { isArchiveRunning, readOwner } from './archive-owner.ts';
import { findRecording, readCatalog } from './catalog-view.ts';
import { localTime } from './local-time.ts';
import { sbeText } from './sbe-text.ts';
import { type ArchiveToolCall, segmentsOf } from './tool-call.ts';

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

/** Prints who owns the directory, and the length of the catalog. */
export function printArchive(call: ArchiveToolCall): void {
  const { markFile, header } = readOwner(call);
  const now = localTime(call.ports.clock.epochMs()).slice(11);
  call.print(`INFO: mark file exists: ${markFile}`);
  call.print(`${now} (start: ${localTime(header.startTimestamp)}, activity: ${localTime(header.activityTimestamp)})`);
  call.print(sbeText(MARK_FILE_HEADER, header));
  call.print(`Catalog capacity in bytes: ${readCatalog(call).capacity}`);
}

/** `describe`: all VALID recordings. */
export function describe(call: ArchiveToolCall): void {
  printArchive(call);
  const { recordings } = readCatalog(call);
  const valid = recordings.filter(({ state }) => state === RecordingState.VALID);
  for (const recording of valid) {
    call.print(descriptorText(recording));
  }
  printAbandoned(call, valid);
}

/** `describe-all`: recordings of all states, and damage of the catalog. */
export function describeAll(call: ArchiveToolCall): void {
  printArchive(call);
  const { recordings, problems } = readCatalog(call);
  for (const recording of recordings) {
    call.print(`${descriptorText(recording)}|${stateName(recording.state)}`);
  }
  for (const { recordingId, offset, reason } of problems) {
    call.print(`damaged entry in the catalog: recordingId=${recordingId ?? 'unknown'} offset=${offset}: ${reason}`);
  }
  printAbandoned(call, recordings);
}

/** `describe <id>`: one recording of any state. */
export function describeRecording(call: ArchiveToolCall, recordingId: number): void {
  const recording = findRecording(readCatalog(call).recordings, recordingId);
  call.print(descriptorText(recording));
  printAbandoned(call, [recording]);
}

/** If the archive was killed, prints where its active recordings end. The next start of an archive repairs them. */
function printAbandoned(call: ArchiveToolCall, recordings: readonly RecordingDescriptor[]): void {
  const active = recordings.filter(({ stopPosition }) => stopPosition === NULL_POSITION);
  if (active.length === 0 || isArchiveRunning(call)) {
    return;
  }
  for (const recording of active) {
    const position = findStopPosition(segmentsOf(call), recording);
    call.print(
      `(recordingId=${recording.recordingId}) active, but its archive is dead: stopPosition=${position} after the next start`,
    );
  }
}
