// SPDX-License-Identifier: Apache-2.0
/** Settings rows for what an archive stores: recording, replay, replication, retention and directories. */
import {
  boolean,
  duration,
  durationInMs,
  fileAccessSetting,
  INT32_MAX,
  ignored,
  int64,
  integer,
  list,
  type SettingsConfig,
  settingsTable,
  size,
  text,
} from '@aeron/core/internal';

// Settings rows: recording, replay and replication.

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
      isBasic: true,
      min: 0,
      max: 2,
      doc: 'When data counts as recorded. 0: when it is written. 1: when it is on the disk. 2: with file metadata. Unset: 1 for protected recordings, else 0.',
    }),
    protectRecordings: boolean({
      property: 'aeron.archive.protect.recordings',
      isBasic: true,
      doc: 'Store a checksum with each frame and catalog entry, verify all that is read, and sync at level 1. The recordings of our cluster are always protected. Unset: true on macOS and Windows above sync level 0, unless a record checksum is set; else false.',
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
    fileSyncBytes: size({
      property: 'aeron.archive.file.sync.bytes',
      min: '64k',
      doc: 'Recorded bytes of one recording that are forced to disk in the background without waiting for fileSyncInterval. Unset: any number waits.',
    }),
    lowStorageSpaceThreshold: size({
      property: 'aeron.archive.low.storage.space.threshold',
      isBasic: true,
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
    recordChecksum: text({
      property: 'aeron.archive.record.checksum',
      doc: 'Payload checksum that is stored with each recorded frame, in place of its session id: CRC-32, CRC-32C, or a module whose export `createChecksum` returns a Checksum. In a protected recording, only the first two replace the frame checksum, which also covers the header. Unset: none.',
    }),
    replayChecksum: text({
      property: 'aeron.archive.replay.checksum',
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

// Settings rows: limits beyond which the archive deletes data automatically. By default there are none.

export const retentionSettings = settingsTable(
  {
    retentionMaxAgeNs: duration({
      property: 'aeron.archive.retention.max.age',
      isBasic: true,
      doc: 'Delete segment files that were last written longer ago, such as 7d. Unset: keep them.',
    }),
    retentionMaxBytes: size({
      property: 'aeron.archive.retention.max.bytes',
      isBasic: true,
      doc: 'Delete the oldest segment files while all recordings together have more bytes. Unset: any number.',
    }),
    retentionMaxCount: integer({
      property: 'aeron.archive.retention.max.count',
      min: 0,
      doc: 'Delete the stopped recordings with the oldest last write while there are more. Unset: any number.',
    }),
    retentionStreamIds: list({
      property: 'aeron.archive.retention.stream.ids',
      doc: 'Streams that these limits are for. The recordings of others are neither deleted nor counted. Unset: all streams.',
    }),
    retentionIntervalNs: duration({
      property: 'aeron.archive.retention.interval',
      default: '60s',
      min: '1s',
      doc: 'How often the archive looks for what is beyond a limit.',
    }),
    retentionDryRun: boolean({
      property: 'aeron.archive.retention.dry.run',
      default: false,
      doc: 'Delete nothing, and only say what would be deleted.',
    }),
  },
  'Retention',
);

// Settings rows: the directories of the archive, its catalog, its error log and its identity.

const MARK_FILE_HEADER_LENGTH = 8192;

export const directorySettings = settingsTable(
  {
    archiveDirectoryName: text({
      property: 'aeron.archive.dir',
      isBasic: true,
      default: 'aeron-archive',
      doc: 'Directory with the catalog and the recordings. It is created if it does not exist.',
    }),
    markFileDirectoryName: text({
      property: 'aeron.archive.mark.file.dir',
      doc: 'Directory of the mark file, which shows that the archive is running and holds its error log. Unset: the archive directory.',
    }),
    fileAccess: fileAccessSetting,
    deleteArchiveOnStart: boolean({
      property: 'aeron.archive.dir.delete.on.start',
      default: false,
      doc: 'Delete the archive directory with all recordings when the archive starts.',
    }),
    strictRecovery: boolean({
      property: 'aeron.archive.recovery.strict',
      default: false,
      doc: 'Refuse to start after a crash if a recording has an incomplete frame or has lost its end. By default it is cut there.',
    }),
    aeronDirectoryName: text({
      property: 'aeron.dir',
      isBasic: true,
      doc: 'Directory of the media driver. Unset: the default directory of this user.',
    }),
    driverTimeoutMs: durationInMs({
      property: 'aeron.driver.timeout',
      default: '10s',
      min: '1ms',
      doc: 'How long to wait for the media driver: for its start, for its answers, and for its next heartbeat. A number without a unit is ms.',
    }),
    archiveId: int64({
      property: 'aeron.archive.id',
      doc: 'Identifies the archive in its counters and to its clients. Unset: an id that the media driver assigns at each start.',
    }),
    maxCatalogEntries: ignored(
      text({ property: 'aeron.archive.max.catalog.entries', doc: 'Number of entries in the catalog.' }),
      'the catalog grows',
      '8192',
    ),
    catalogCapacity: size({
      property: 'aeron.archive.catalog.capacity',
      default: '1m',
      min: '32',
      max: String(INT32_MAX),
      doc: 'Initial length of the catalog file. It grows when it is full.',
    }),
    catalogFileSyncLevel: integer({
      property: 'aeron.archive.catalog.file.sync.level',
      min: 0,
      max: 2,
      doc: 'When changes of the catalog are forced to disk: as fileSyncLevel. Unset: the same as fileSyncLevel; it may not be less.',
    }),
    errorBufferLength: size({
      property: 'aeron.archive.error.buffer.length',
      default: '1m',
      min: '1m',
      max: String(INT32_MAX - MARK_FILE_HEADER_LENGTH),
      doc: 'Length of the error log in the mark file.',
    }),
  },
  'Directories and identity',
);

/**
 * The archive's retention must not apply to a cluster's recordings, because it would delete what a restart needs.
 *
 * @param clusterStreamIds the streams of the log and the snapshots, as far as the caller knows them.
 * @returns why a cluster can't use an archive with these settings, or undefined.
 */
export function clusterRetentionProblem(
  config: SettingsConfig<typeof retentionSettings>,
  clusterStreamIds: readonly number[],
): string | undefined {
  const key = (['retentionMaxAgeNs', 'retentionMaxBytes', 'retentionMaxCount'] as const).find(
    (each) => config[each] !== undefined,
  );
  const isReached = config.retentionStreamIds?.some((id) => clusterStreamIds.includes(Number(id))) ?? true;
  if (key === undefined || !isReached || config.retentionDryRun) {
    return undefined;
  }
  const row = retentionSettings.rows[key];
  return (
    `${row.property}=${row.format(config[key])} would delete the log or the snapshots of the cluster. ` +
    'Use aeron.cluster.retention.snapshots for these, and list only other streams in aeron.archive.retention.stream.ids'
  );
}
