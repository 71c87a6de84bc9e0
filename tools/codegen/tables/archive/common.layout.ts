// SPDX-License-Identifier: Apache-2.0
/**
 * The archive's control protocol as tables: the schema, its enumerations, and the fields that most messages start with.
 */
import { chosen64, enumeration, i64, type Rows, schema } from '../../sbe-rows.ts';

export const archive = schema('Archive', {
  id: 101,
  version: 14,
  doc: 'The messages between an archive and its clients, and the entries of its catalog.',
  source: 'aeron-archive-codecs.xml',
});

/** The leading fields of most session messages. */
export const SESSION: Rows = {
  controlSessionId: i64.at(0).about('Session id that the archive assigned to the client when it connected.'),
  correlationId: chosen64.at(8).about('Chosen by the client for a request. Every response to the request carries it.'),
};

/** The leading fields of requests about one recording. */
export const RECORDING: Rows = {
  controlSessionId: i64.at(0).about('Session id that the archive assigned to the client when it connected.'),
  correlationId: chosen64.at(8).about('Chosen by the client. The response carries it.'),
  recordingId: i64.at(16),
};

export const controlResponseCode = enumeration(
  'ControlResponseCode',
  { OK: 0, ERROR: 1, RECORDING_UNKNOWN: 2, SUBSCRIPTION_UNKNOWN: 3 },
  'Result of a request to an archive.',
);

export const sourceLocation = enumeration(
  'SourceLocation',
  { LOCAL: 0, REMOTE: 1 },
  'Location of the publication that an archive records. LOCAL: on the same driver, recorded by a spy.',
);

export const recordingSignal = enumeration(
  'RecordingSignal',
  { START: 0, STOP: 1, EXTEND: 2, REPLICATE: 3, MERGE: 4, SYNC: 5, DELETE: 6, REPLICATE_END: 7 },
  'What happened to a recording.',
);

export const recordingState = enumeration(
  'RecordingState',
  { INVALID: 0, VALID: 1, DELETED: 2 },
  'State of an entry in the catalog. DELETED: since version 10; the entry stays until the catalog is compacted.',
);
