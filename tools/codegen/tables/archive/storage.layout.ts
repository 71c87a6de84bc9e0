// SPDX-License-Identifier: Apache-2.0
/** Layout tables of the archive's files: catalog and mark file. */
import { ascii, exact64, gap, i32, i64, message, one, schema } from '../../sbe-rows.ts';
import { archive, RECORDING, recordingState } from './common.layout.ts';

export const archiveMark = schema('ArchiveMark', {
  id: 100,
  version: 2,
  doc: 'The mark file of an archive.',
  source: 'aeron-archive-mark-codecs.xml',
});

export const catalogHeader = message(
  archive,
  20,
  'CatalogHeader',
  {
    version: i32.at(0).about('Semantic version of the file.'),
    length: i32.at(4).about('Bytes of this header.'),
    nextRecordingId: i64.at(8),
    alignment: i32.at(16).about('Each entry starts at a multiple of this from the end of the header, bytes.'),
    reserved: gap(12),
  },
  { doc: 'Start of the catalog file. It has no message header.', withOffsets: true },
);

export const recordingDescriptorHeader = message(
  archive,
  21,
  'RecordingDescriptorHeader',
  {
    length: i32.at(0).about('Bytes of the descriptor after this header, with its padding.'),
    state: one(recordingState).at(4),
    checksum: i32.at(8).about('Checksum of the descriptor. 0: none.'),
    reserved: gap(20),
  },
  {
    doc: 'Start of an entry in the catalog, in front of its RecordingDescriptor. It has no message header.',
    withOffsets: true,
  },
);

export const recordingDescriptor = message(
  archive,
  22,
  'RecordingDescriptor',
  RECORDING,
  {
    startTimestamp: i64.at(24).about('Epoch, ms.'),
    stopTimestamp: i64.at(32).about('Epoch, ms. -1: the recording is active.'),
    startPosition: i64.at(40),
    stopPosition: i64.at(48).about('-1: the recording is active.'),
    initialTermId: i32.at(56),
    segmentFileLength: i32.at(60).about('Bytes.'),
    termBufferLength: i32.at(64).about('Bytes.'),
    mtuLength: i32.at(68).about('Bytes.'),
    sessionId: i32.at(72),
    streamId: i32.at(76),
    strippedChannel: ascii.about('Channel URI without session-specific parameters.'),
    originalChannel: ascii.about('Channel URI as the client sent it.'),
    sourceIdentity: ascii.about('Address of the publisher.'),
  },
  {
    doc: 'Describes a recording, in the catalog without a message header, and to clients with one. Padding may follow.',
    withOffsets: true,
  },
);

export const markFileHeader = message(
  archiveMark,
  200,
  'MarkFileHeader',
  {
    version: i32
      .at(0)
      .about('Semantic version of the archive files. Written last, so 0 means that the file is not ready.'),
    padding: gap(4),
    activityTimestamp: i64.at(8).about('Epoch, ms. -1 after a clean exit.'),
    startTimestamp: i64.at(16).about('Epoch, ms.'),
    pid: i64.at(24),
    controlStreamId: i32.at(32),
    localControlStreamId: i32.at(36),
    eventsStreamId: i32.at(40),
    headerLength: i32.at(44).since(1).absent(0).about('Bytes in front of the error log.'),
    errorBufferLength: i32.at(48).since(1).absent(0).about('Bytes of the error log.'),
    morePadding: gap(4),
    archiveId: exact64.at(56).since(2).absent(-1),
    controlChannel: ascii.about('Channel URI.'),
    localControlChannel: ascii.about('Channel URI.'),
    eventsChannel: ascii.about('Channel URI.'),
    aeronDirectory: ascii,
  },
  { doc: 'Start of the mark file of an archive, after a message header.', blockLength: 128, withOffsets: true },
);
