// SPDX-License-Identifier: Apache-2.0
/**
 * Aeron Archive for Node: it records streams and replays them. The classes in the style of the reference are in
 * `./low-level`.
 *
 * @packageDocumentation
 */

export type { RecordingFilter } from './client/archive-access.ts';
export { ArchiveClient, type ArchiveClientEvents } from './client/archive-client.ts';
export type { ArchiveWaitOptions } from './client/archive-operations.ts';
export type {
  ArchiveClientConfig,
  ArchiveClientOptions,
} from './client/config/archive-client-options.ts';
export { type ArchiveClientSettings, archiveClientSettings } from './client/config/archive-client-settings.ts';
export type { Checkpoint, CheckpointStore, RecordingProgress } from './client/consuming/checkpoint.ts';
export type { ConsumeOptions } from './client/consuming/consume-options.ts';
export type { Consumer } from './client/consuming/consumer.ts';
export type { Fingerprint, MessageSpan } from './client/following/fingerprint.ts';
export { FOLLOW_FAILURES, FollowError, type FollowFailure } from './client/following/follow-error.ts';
export { type FollowListener, FROM_LIVE } from './client/following/follow-recording.ts';
export { FOLLOW_STATES, type FollowState } from './client/following/follow-states.ts';
export type { RecordingMessagesOptions } from './client/following/recording-messages.ts';
export type { PositionWaitOptions } from './client/recording/own-publications.ts';
export type { RecordOptions, SourceLocationName } from './client/recording/record-options.ts';
export type { RecordedPublication, ResumeOptions } from './client/recording/recorded-publication.ts';
export type { StartedRecording } from './client/recording/start-recording.ts';
export type { RecordingDamage } from './client/recording-damage.ts';
export type { RecordingDescriptor, RecordingSubscriptionDescriptor } from './client/recording-descriptor.ts';
export type { RecordingSignalEvent, RecordingSignalName } from './client/recording-signal.ts';
export type { Replay } from './client/replay/replay.ts';
export {
  FROM_START,
  REPLAY_ALL_AND_FOLLOW,
  REPLAY_ALL_AND_STOP,
  type ReplayParams,
  type ReplicationParams,
} from './client/replay/replay-params.ts';
export type { RetentionOptions, RetentionResult } from './client/retention.ts';
export type { StorageSpace } from './client/storage-space.ts';
export * from './errors/archive-error.ts';
export { ArchivingMediaDriver, type ArchivingMediaDriverOptions } from './launcher/archiving-media-driver.ts';
export { Archive } from './server/archive.ts';
export type { ArchiveDependencies, ArchiveOptions } from './server/archive-options.ts';
export type { ArchiveConfig } from './server/config/archive-config.ts';
