// SPDX-License-Identifier: Apache-2.0
import type { AtomicBuffer, Clock, CountersReader, FileMapper, Files, WakeFile } from '@aeron/core/internal';
import type { Checksum } from '../checksum/checksum.ts';
import type { FileIoCounters } from '../common/archive-counters.ts';
import type { ArchiveConfig } from '../config/archive-config.ts';

/** The dependencies that all replays share. */
export interface ReplayDependencies {
  readonly files: Files;
  readonly mapper: FileMapper;
  readonly clock: Clock;
  readonly counters: CountersReader;
  readonly wakeFile?: WakeFile | undefined;
  readonly fileIo?: FileIoCounters;
  readonly config: Pick<ArchiveConfig, 'archiveDirectoryName' | 'connectTimeoutNs' | 'replayStallTimeoutNs'>;
  /** A scratch buffer that holds one frame header. */
  readonly header: AtomicBuffer;
  /** If set, each replayed frame is verified with this checksum. */
  readonly checksum?: Checksum | undefined;
}
