// SPDX-License-Identifier: Apache-2.0
/** The archive's settings for recording, replay, replication, retention and directories. */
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
import { streamLimits } from './stream-limits.ts';

// The settings for recording, replay and replication.

const checkPowerOfTwo = (value: number): string | undefined =>
  Number.isInteger(Math.log2(value)) ? undefined : 'not a power of two';

export const recordingSettings = settingsTable(
  {
    segmentFileLength: size({
      property: 'aeron.archive.segment.file.length',
      default: '128m',
      min: '64k',
      max: '1g',
      check: checkPowerOfTwo,
      doc: "Length of a recording's segment files. If the term length is larger, the term length is used instead.",
    }),
    fileIoMaxLength: size({
      property: 'aeron.archive.file.io.max.length',
      default: '1m',
      min: '64k',
      max: '1g',
      check: checkPowerOfTwo,
      doc: 'Maximum number of bytes in a single file read or write.',
    }),
    fileSyncLevel: integer({
      property: 'aeron.archive.file.sync.level',
      isBasic: true,
      min: 0,
      max: 2,
      doc: 'When data counts as recorded: once it is written (0), synced (1), or synced with its metadata (2). Unset: 1 for the recordings of a cluster, otherwise 0.',
    }),
    scrubBytesPerSecond: size({
      property: 'aeron.archive.scrub.rate',
      default: '1m',
      doc: 'Bytes per second at which recordings are verified in the background. 0: disabled.',
    }),
    fileSyncIntervalNs: duration({
      property: 'aeron.archive.file.sync.interval',
      default: '60s',
      doc: 'Interval between background syncs of recorded data. Synced data is durable regardless of fileSyncLevel. 0: disabled.',
    }),
    fileSyncBytes: size({
      property: 'aeron.archive.file.sync.bytes',
      min: '64k',
      doc: 'Unsynced bytes of a recording that trigger an early background sync. Unset: no limit.',
    }),
    lowStorageSpaceThreshold: size({
      property: 'aeron.archive.low.storage.space.threshold',
      isBasic: true,
      default: '128m',
      doc: 'Free disk space at or below which new recordings are rejected and active recordings log a warning.',
    }),
    maxConcurrentRecordings: integer({
      property: 'aeron.archive.max.concurrent.recordings',
      default: 2048,
      min: 0,
      doc: 'Maximum number of concurrent recordings.',
    }),
    maxConcurrentReplays: integer({
      property: 'aeron.archive.max.concurrent.replays',
      default: 2048,
      min: 0,
      doc: 'Maximum number of concurrent replays.',
    }),
    peerMaxRecordings: integer({
      property: 'aeron.archive.peer.max.recordings',
      min: 0,
      doc: 'Maximum number of concurrent recordings per client key or address. Default: 90% of maxConcurrentRecordings, or 100% for 127.0.0.1 and ::1.',
    }),
    peerMaxReplays: integer({
      property: 'aeron.archive.peer.max.replays',
      min: 0,
      doc: 'Maximum number of concurrent replays per client key or address. Default: 90% of maxConcurrentReplays, or 100% for 127.0.0.1 and ::1.',
    }),
    replayLingerTimeoutNs: duration({
      property: 'aeron.archive.replay.linger.timeout',
      default: '5s',
      doc: 'How long a completed replay stays open to retransmit lost data. A `linger` parameter in the replay channel overrides this setting.',
    }),
    replayStallTimeoutNs: duration({
      property: 'aeron.archive.replay.stall.timeout',
      doc: 'Closes a replay whose subscribers read nothing for this long, so that it cannot block a purge. Unset: no timeout.',
    }),
    recordChecksum: text({
      property: 'aeron.archive.record.checksum',
      doc: 'Payload checksum in the session id of each recorded frame: CRC-32, CRC-32C, or a module whose export `createChecksum` returns a Checksum. It replaces the default checksum, which also covers the header, so set it only if a Java archive must verify the frames. The checksum of a module is verified only with replayChecksum, and is not used for a cluster, or to extend a recording with default checksums. Unset: the default checksum.',
    }),
    replayChecksum: text({
      property: 'aeron.archive.replay.checksum',
      doc: 'Payload checksum that a replay verifies in frames without the default checksum, such as those of a Java archive. It must match the checksum used for recording. Unset: none.',
    }),
    replicationChannel: text({
      property: 'aeron.archive.replication.channel',
      doc: 'Channel on which this archive receives replicated recordings. Unset: an ephemeral port on the host of controlChannel.',
    }),
    replicationResponseChannel: text({
      property: 'aeron.archive.control.response.channel',
      doc: 'Channel on which source archives respond during replication. Unset: an ephemeral port on the host of controlChannel.',
    }),
    replicationResponseStreamId: integer({
      property: 'aeron.archive.control.response.stream.id',
      default: 20,
      doc: 'Stream id on which source archives respond during replication (see replicationResponseChannel).',
    }),
    replicationTimeoutNs: duration({
      property: 'aeron.archive.message.timeout',
      default: '10s',
      min: '1ms',
      doc: 'Timeout for each response from the source archive during replication.',
    }),
  },
  'Recording, replay and replication',
);

// The retention settings: limits beyond which the archive deletes data automatically. By default there are none.

export const retentionSettings = settingsTable(
  {
    retentionMaxAgeNs: duration({
      property: 'aeron.archive.retention.max.age',
      isBasic: true,
      doc: 'Time after its last write at which a segment file is deleted, such as 7d. Unset: no limit.',
    }),
    retentionMaxBytes: size({
      property: 'aeron.archive.retention.max.bytes',
      isBasic: true,
      doc: 'Disk limit for all recordings together, in bytes. The oldest segment files are deleted before a new one is written. Each active recording can exceed the limit by one segment. Unset: no limit.',
    }),
    retentionStreamMaxBytes: list({
      property: 'aeron.archive.retention.stream.max.bytes',
      doc: 'Disk limits of single streams, such as 1001:20g,1002:500m. The recordings of such a stream are neither counted nor deleted for aeron.archive.retention.max.bytes.',
    }),
    retentionMaxCount: integer({
      property: 'aeron.archive.retention.max.count',
      min: 0,
      doc: 'Maximum number of recordings. Above this number, stopped recordings are deleted, least recently written first. Unset: no limit.',
    }),
    retentionStreamIds: list({
      property: 'aeron.archive.retention.stream.ids',
      doc: 'Streams to which the limits on age, total size and count apply. Others are neither deleted nor counted. Unset: all streams.',
    }),
    retentionDryRun: boolean({
      property: 'aeron.archive.retention.dry.run',
      default: false,
      doc: 'Only log what retention would delete.',
    }),
  },
  'Retention',
);

// The settings for the archive's directories, catalog, error log and id.

const MARK_FILE_HEADER_LENGTH = 8192;

export const directorySettings = settingsTable(
  {
    archiveDirectoryName: text({
      property: 'aeron.archive.dir',
      isBasic: true,
      default: 'aeron-archive',
      doc: 'Directory with the catalog and the recordings. It is created if missing.',
    }),
    markFileDirectoryName: text({
      property: 'aeron.archive.mark.file.dir',
      doc: 'Directory of the mark file, with the error log. Unset: the archive directory.',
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
      doc: 'Refuse to start if a crash left a recording incomplete, instead of truncating it.',
    }),
    aeronDirectoryName: text({
      property: 'aeron.dir',
      isBasic: true,
      doc: "Directory of the driver. Unset: the current user's default directory.",
    }),
    driverTimeoutMs: durationInMs({
      property: 'aeron.driver.timeout',
      default: '10s',
      min: '1ms',
      doc: 'How long the archive waits for the driver to start, to respond, or to update its heartbeat. The default unit is ms.',
    }),
    archiveId: int64({
      property: 'aeron.archive.id',
      doc: 'Identifies the archive in its counters and to its clients. Unset: assigned by the driver at each start.',
    }),
    maxCatalogEntries: ignored(
      text({ property: 'aeron.archive.max.catalog.entries', doc: 'Number of entries in the catalog.' }),
      'the catalog grows automatically',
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
      doc: 'Sync level of the catalog. Its default and its minimum is fileSyncLevel.',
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

/** Returns an error message if the archive's retention could delete a cluster's log or snapshots. */
export function clusterRetentionProblem(
  config: SettingsConfig<typeof retentionSettings>,
  clusterStreamIds: readonly number[],
): string | undefined {
  const coversClusterStreams = config.retentionStreamIds?.some((id) => clusterStreamIds.includes(Number(id))) ?? true;
  const key = clusterStreamIds.some((id) => streamLimits(config.retentionStreamMaxBytes).has(id))
    ? 'retentionStreamMaxBytes'
    : (['retentionMaxAgeNs', 'retentionMaxBytes', 'retentionMaxCount'] as const).find(
        (each) => coversClusterStreams && config[each] !== undefined,
      );
  if (key === undefined || config.retentionDryRun) {
    return undefined;
  }
  const row = retentionSettings.rows[key];
  return (
    `${row.property}=${row.format(config[key] as never)} would delete the cluster's log or snapshots. ` +
    'To limit the disk usage of the cluster, use aeron.cluster.retention.snapshots. To apply archive retention to other streams, list only those streams in aeron.archive.retention.stream.ids'
  );
}
