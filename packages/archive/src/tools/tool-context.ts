// SPDX-License-Identifier: Apache-2.0
/** The context of an archive-tool command. Library users supply their own, which needs no terminal. */

import { markHeaderProblem, wrapMarkHeader } from '@aeron/codecs/internal';
import {
  ARCHIVE_MARK_SCHEMA,
  type MarkFileHeaderFields,
  MarkFileHeaderFlyweight,
} from '@aeron/codecs/internal-archive';
import {
  AeronError,
  AtomicBuffer,
  checkNoNewerFiles,
  checkOptions,
  Expect,
  ExpectObject,
  findMarkDirectory,
  lockUnusedMarkFile,
  type OptionKinds,
  type Platform,
  Progress,
  withFields,
} from '@aeron/core/internal';
import { existingLayout, MARK_FILE_NAME, MARK_LINK_NAME } from '../server/base/archive-mark-file.ts';
import { ARCHIVE_FILES_VERSION } from '../storage/catalog-layout.ts';
import { NULL_POSITION, type RecordingDescriptor } from '../storage/recording-descriptor.ts';
import { SegmentStore } from '../storage/segment-store.ts';

/** The directory that a tool works on, and its callbacks for output and prompts. */
export interface ArchiveToolContext {
  readonly platform: Pick<Platform, 'clock' | 'files' | 'host' | 'mapper'>;
  /** The archive directory. */
  readonly directory: string;
  /** Receives each result. `text` is human-readable. `info` is machine-readable, and is omitted for a plain notice. */
  readonly print: (text: string, info?: object) => void;
  /** Resolves when `print` can take more. `dump` waits for it after each frame. */
  readonly drain?: () => Promise<void>;
  /** Receives a progress line every few seconds while a command reads a large amount of data. */
  readonly printProgress?: (line: string) => void;
  /** Asks the user for confirmation before data is deleted permanently. */
  readonly confirm: (question: string) => Promise<boolean>;
  /** Asks whether to print more. */
  readonly promptToContinue: (question: string) => Promise<boolean>;
  /** Changes the files even if an archive is running. It may overwrite the changes, and they may corrupt recordings. */
  readonly isForced: boolean;
}

const TOOL_CONTEXT_TYPES: OptionKinds<ArchiveToolContext> = {
  platform: Expect.required(ExpectObject.platform),
  directory: Expect.required(Expect.name),
  print: Expect.required(Expect.function),
  drain: Expect.function,
  printProgress: Expect.function,
  confirm: Expect.required(Expect.function),
  promptToContinue: Expect.required(Expect.function),
  isForced: Expect.required(Expect.boolean),
};

/** The options of the commands that read the frames of recordings. */
export const FRAME_OPTION_TYPES = {
  recordingId: Expect.nonNegativeInteger,
  isComplete: Expect.boolean,
  checksum: Expect.either(Expect.text, Expect.function),
};

/** Validates the context of a public command. @throws AeronError INVALID_ARGUMENT. */
export function checkToolContext(context: ArchiveToolContext): void {
  checkOptions('context', context, TOOL_CONTEXT_TYPES);
}

/** The error message for a recording id that does not exist, worded as in Java Aeron. */
export function unknownRecording(recordingId: number): string {
  return `no recording found with recordingId: ${recordingId}`;
}

export function segmentStoreOf({
  platform,
  directory,
}: Pick<ArchiveToolContext, 'platform' | 'directory'>): SegmentStore {
  return new SegmentStore(platform.files, directory);
}

/** Starts showing the progress of reading recordings. @param isComplete false if only the last segment is read. */
export function startProgress(
  context: ArchiveToolContext,
  recordings: readonly RecordingDescriptor[],
  isComplete: (recordingId: number) => boolean,
): Progress {
  const progress = new Progress(context.platform.clock, (line) => context.printProgress?.(line));
  const segments = segmentStoreOf(context).list();
  progress.begin('reading recordings');
  for (const { recordingId, startPosition, stopPosition, segmentFileLength } of recordings) {
    const lastSegmentBase = segments.get(recordingId)?.at(-1);
    if (lastSegmentBase !== undefined) {
      const endPosition = stopPosition === NULL_POSITION ? lastSegmentBase + segmentFileLength : stopPosition;
      progress.expect(
        Math.max(0, endPosition - Math.max(startPosition, isComplete(recordingId) ? 0 : lastSegmentBase)),
      );
    }
  }
  return progress;
}

// The contents of an archive's mark file.

export interface MarkFileContents {
  readonly markFile: string;
  readonly header: MarkFileHeaderFields;
  readonly errorLog: AtomicBuffer;
}

/** Path of the mark file, which need not be in the archive directory. */
export function markFilePath({ platform, directory }: ArchiveToolContext): string {
  return `${findMarkDirectory(platform.files, `${directory}/${MARK_LINK_NAME}`, directory)}/${MARK_FILE_NAME}`;
}

/** Reads the archive's mark file. @throws AeronError FILE_ACCESS if no archive has run in the directory. */
export function readMarkFileContents(context: ArchiveToolContext): MarkFileContents {
  const { files } = context.platform;
  const markFile = markFilePath(context);
  if (files.kind(markFile) !== 'file') {
    throw new AeronError('FILE_ACCESS', `no archive has run in this directory: missing ${markFile}`);
  }
  const buffer = new AtomicBuffer(files.read(markFile));
  const message = wrapMarkHeader(new MarkFileHeaderFlyweight(), ARCHIVE_MARK_SCHEMA.id, buffer);
  const problem = markHeaderProblem(message, ARCHIVE_FILES_VERSION);
  if (problem !== undefined) {
    throw new AeronError('FILE_ACCESS', withFields`cannot read the mark file: path=${markFile} ${problem}`);
  }
  const header = message.toObject();
  const errorLogLength = Math.min(header.errorBufferLength, buffer.capacity - header.headerLength);
  return { markFile, header, errorLog: buffer.slice(header.headerLength, Math.max(0, errorLogLength)) };
}

/** Whether an archive appears to be running in the directory. */
export function isArchiveRunning(context: ArchiveToolContext): boolean {
  const unlock = lockDirectory(context);
  unlock?.();
  return unlock === undefined;
}

/**
 * Runs an action that must not happen while an archive is running. The mark file is locked, so that no archive of this
 * implementation can start in the meantime.
 *
 * @throws AeronError ACTIVE_MARK_FILE if an archive is running, unless forced.
 */
export async function withArchiveStopped<T>(context: ArchiveToolContext, action: () => T | Promise<T>): Promise<T> {
  checkNoNewerFiles(context.platform.files, context.directory);
  const unlock = lockDirectory(context);
  if (unlock === undefined && !context.isForced) {
    const path = markFilePath(context);
    throw new AeronError(
      'ACTIVE_MARK_FILE',
      withFields`an archive is running in this directory: path=${path}: stop it first, or use --force at your own risk`,
    );
  }
  try {
    return await action();
  } finally {
    unlock?.();
  }
}

/** Locks the mark file. @returns a function that unlocks it; undefined if an archive is running. */
function lockDirectory(context: ArchiveToolContext): (() => void) | undefined {
  return lockUnusedMarkFile(context.platform, markFilePath(context), existingLayout);
}
