// SPDX-License-Identifier: Apache-2.0
/** Settings rows: recording, replay and replication. */
import { boolean, choice, duration, integer, settingsTable, size, text } from '@aeron/core/internal';
import { CHECKSUM_ALIASES } from '../../checksum/checksum.ts';

const powerOfTwo = (value: number): string | undefined =>
  Number.isInteger(Math.log2(value)) ? undefined : 'not a power of two';

export const recordingSettings = settingsTable(
  {
    segmentFileLength: size({
      property: 'aeron.archive.segment.file.length',
      default: '128m',
      min: '64k',
      max: '1g',
      check: powerOfTwo,
      doc: 'Length of the files of a recording. A recording with longer terms has files as long as a term.',
    }),
    fileIoMaxLength: size({
      property: 'aeron.archive.file.io.max.length',
      default: '1m',
      min: '64k',
      max: '1g',
      check: powerOfTwo,
      doc: 'Most bytes to read or write at once.',
    }),
    fileSyncLevel: integer({
      property: 'aeron.archive.file.sync.level',
      min: 0,
      max: 2,
      doc: 'When data counts as recorded. 0: when it is written. 1: when it is on the disk. 2: with file metadata. Unset: 1 for protected recordings, else 0.',
    }),
    protectRecordings: boolean({
      property: 'aeron.archive.protect.recordings',
      default: false,
      doc: 'Store a checksum with each frame and catalog entry, verify all that is read, and sync at level 1. The recordings of our cluster are always protected.',
    }),
    scrubBytesPerSecond: size({
      property: 'aeron.archive.scrub.rate',
      default: '1m',
      doc: 'Bytes of protected recordings that are verified in the background each second. 0: none.',
    }),
    scrubIntervalNs: duration({
      property: 'aeron.archive.scrub.interval',
      default: '10s',
      min: '1ms',
      doc: 'The pause before each pass of that verification.',
    }),
    fileSyncIntervalNs: duration({
      property: 'aeron.archive.file.sync.interval',
      default: '60s',
      doc: 'How often recorded data is forced to disk in the background. It is durable then, whatever fileSyncLevel says. 0: never.',
    }),
    fileSyncLength: size({
      property: 'aeron.archive.file.sync.length',
      min: '64k',
      doc: 'Recorded bytes of one recording that are forced to disk in the background without waiting for fileSyncInterval. Unset: any number waits.',
    }),
    lowStorageSpaceThreshold: size({
      property: 'aeron.archive.low.storage.space.threshold',
      default: '128m',
      doc: 'No recording starts while the disk has this much space left or less, and running recordings warn.',
    }),
    maxConcurrentRecordings: integer({
      property: 'aeron.archive.max.concurrent.recordings',
      default: 20,
      min: 0,
      doc: 'Most recordings at a time.',
    }),
    maxConcurrentReplays: integer({
      property: 'aeron.archive.max.concurrent.replays',
      default: 20,
      min: 0,
      doc: 'Most replays at a time.',
    }),
    peerMaxRecordings: integer({
      property: 'aeron.archive.peer.max.recordings',
      min: 0,
      doc: 'Most recordings that the clients with one key, or from one address, may start. Default: nine tenths of all, but all for 127.0.0.1 and ::1.',
    }),
    peerMaxReplays: integer({
      property: 'aeron.archive.peer.max.replays',
      min: 0,
      doc: 'The same for replays.',
    }),
    replayLingerTimeoutNs: duration({
      property: 'aeron.archive.replay.linger.timeout',
      default: '5s',
      doc: 'How long a replay that was sent completely stays to resend lost data, unless its channel has `linger`.',
    }),
    replayStallTimeoutNs: duration({
      property: 'aeron.archive.replay.stall.timeout',
      doc:
        'How long the subscribers of a replay may take nothing of what it has to send. Then it ends, so that a stuck program does not ' +
        'keep old segments from being purged. Unset: for ever.',
    }),
    recordChecksum: choice(['CRC-32', 'CRC-32C'], {
      property: 'aeron.archive.record.checksum',
      aliases: CHECKSUM_ALIASES,
      doc: 'Payload checksum that is stored with each recorded frame, in place of its session id. In a protected recording it replaces the frame checksum, which also covers the header. Unset: none.',
    }),
    replayChecksum: choice(['CRC-32', 'CRC-32C'], {
      property: 'aeron.archive.replay.checksum',
      aliases: CHECKSUM_ALIASES,
      doc: 'Checksum that is verified when a recording is replayed. It must be the one that it was recorded with. Unset: none.',
    }),
    replicationChannel: text({
      property: 'aeron.archive.replication.channel',
      doc: 'Channel on which this archive receives recordings that it replicates. Unset: any free port of the host of controlChannel.',
    }),
    replicationResponseChannel: text({
      property: 'aeron.archive.control.response.channel',
      doc: 'Channel on which other archives answer this one during replication. Unset: any free port of the host of controlChannel.',
    }),
    replicationResponseStreamId: integer({
      property: 'aeron.archive.control.response.stream.id',
      default: 20,
      doc: 'Stream id on that channel.',
    }),
    replicationTimeoutNs: duration({
      property: 'aeron.archive.message.timeout',
      default: '10s',
      min: '1ms',
      doc: 'How long a replication waits for each answer of the other archive.',
    }),
  },
  'Recording, replay and replication',
);
