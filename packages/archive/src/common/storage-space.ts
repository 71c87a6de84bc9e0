// SPDX-License-Identifier: Apache-2.0
/** The disk space status that an archive sends to all its clients. Java archives don't send it. */
export interface StorageSpace {
  /** Whether the disk is almost full. The archive then starts no recordings. */
  readonly isLow: boolean;
  /** The free disk space at the time when this status last changed. */
  readonly usableBytes: number;
  /** The setting `aeron.archive.low.storage.space.threshold`. */
  readonly thresholdBytes: number;
  /** How many recordings a full disk has stopped since the archive started. Their publishers may still be sending. */
  readonly failedRecordingCount: number;
}
