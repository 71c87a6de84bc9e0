// SPDX-License-Identifier: Apache-2.0
/** The context of a call of archive-tool. Applications that use the tool as a library provide it without a terminal. */
import type { Platform } from '@aeron/core/internal';
import { SegmentStore } from '../storage/segment-store.ts';

/** The directory that a tool works on, and its dialogue with the user. */
export interface ArchiveToolCall {
  readonly ports: Pick<Platform, 'clock' | 'files' | 'host' | 'mapper'>;
  /** The archive directory. */
  readonly directory: string;
  /** Takes the output, line by line. */
  readonly print: (line: string) => void;
  /** Asks before something is lost for good. */
  readonly confirm: (question: string) => Promise<boolean>;
  /** Asks whether to print more. */
  readonly askForMore: (question: string) => Promise<boolean>;
  /**
   * Change the files even if an archive is running. It may overwrite the changes, and the changes may damage
   * recordings.
   */
  readonly isForced: boolean;
}

/** The reason why a recording can't be used, in the words of the reference. */
export function unknownRecording(recordingId: number): string {
  return `no recording found with recordingId: ${recordingId}`;
}

export function segmentsOf({ ports, directory }: Pick<ArchiveToolCall, 'ports' | 'directory'>): SegmentStore {
  return new SegmentStore(ports.files, directory);
}
