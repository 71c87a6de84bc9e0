// SPDX-License-Identifier: Apache-2.0
/**
 * The entry point that exports only the archive client. Importing it loads no archive, no tool and no media driver. The
 * main entry point exports the same classes.
 *
 * @packageDocumentation
 */

export { ArchiveClient, type ArchiveClientEvents } from './client/archive-client.ts';
export type { RecordingFilter } from './client/control/archive-access.ts';
export type {
  ArchiveClientConfig,
  ArchiveClientOptions,
} from './client/control/archive-client-options.ts';
export { type ArchiveClientSettings, archiveClientSettings } from './client/control/archive-client-settings.ts';
export type { ArchiveWaitOptions } from './client/control/archive-operations.ts';
export type {
  RecordingDescriptor,
  RecordingSignalEvent,
  RecordingSignalName,
  RecordingSubscriptionDescriptor,
} from './client/control/recording-descriptor.ts';
export {
  FROM_START,
  REPLAY_ALL_AND_FOLLOW,
  REPLAY_ALL_AND_STOP,
  type ReplayParams,
  type ReplicationParams,
} from './client/control/replay-params.ts';
export type { RetentionOptions, RetentionResult } from './client/control/retention.ts';
export type { Checkpoint } from './client/following/checkpoint.ts';
export type { ConsumeOptions, Consumer } from './client/following/consumer.ts';
export type { Fingerprint, MessageSpan } from './client/following/fingerprint.ts';
export { FOLLOW_FAILURES, FollowError, type FollowFailure } from './client/following/follow-error.ts';
export {
  FOLLOW_STATES,
  type FollowListener,
  type FollowState,
  FROM_LIVE,
} from './client/following/follow-recording.ts';
export type { RecordingMessagesOptions } from './client/following/recording-messages.ts';
export type { ReplayedRecordings } from './client/following/replay-selection.ts';
export type {
  ExtendOptions,
  RecordedPublication,
  RecordedPublicationOptions,
} from './client/recording/recorded-publication.ts';
export type { AutoRecoverOptions, PositionWaitOptions } from './client/recording/recorded-publications.ts';
export type { StartRecordingOptions } from './client/recording/recording-requests.ts';
export type { RecoveringPublication } from './client/recording/recovering-publication.ts';
export type { RecordOptions, SourceLocationName, StartedRecording } from './client/recording/start-recording.ts';
export type {
  RecordingGap,
  UnwaitedPublication,
  UnwaitedRecordingOptions,
} from './client/recording/unwaited-recording.ts';
export type { Replay } from './client/replay/replay.ts';
export * from './common/archive-error.ts';
export type { RecordingCorruption } from './common/recording-corruption.ts';
export type { Offset } from './common/recording-names.ts';
export type { StorageSpace } from './common/storage-space.ts';
