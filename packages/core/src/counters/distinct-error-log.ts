// SPDX-License-Identifier: Apache-2.0
/** The error log of a process in shared memory: its writer, its reader, and its text form. */

import { AeronError, printableLines, withFields } from '@aeron/base/internal';
import { errorText } from '../base/error-data.ts';
import type { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import type { OpenFile, Platform } from '../platform/platform.ts';

// The errors of a process in shared memory, where tools can read them, even after the process has died. Each distinct
// error has one record; further occurrences are counted. Two errors are the same if they, and their causes, have equal
// names, messages and stacks.
//
//     record, aligned to 8:  +0 i32 length including this header, 0 after the last record   +4 i32 observation count
//                            +8 i64 last, +16 i64 first observation (epoch ms)              +24 UTF-8 text
//
// Each thread has its own instance. If several instances share the memory, each writes its own record for the same
// error.
//
// @source agrona/DistinctErrorLog

export const ERROR_OBSERVATION_COUNT_OFFSET = 4;
export const ERROR_LAST_OBSERVATION_OFFSET = 8;
export const ERROR_FIRST_OBSERVATION_OFFSET = 16;
export const ERROR_TEXT_OFFSET = 24;

export function alignErrorRecord(length: number): number {
  return (length + 7) & ~7;
}

export class DistinctErrorLog {
  readonly buffer: AtomicBuffer;
  readonly #epochClock: { epochMs(): number };
  /** The offset of each error's record, by error text. The capacity of the log bounds the size of this map. */
  readonly #offsets = new Map<string, number>();
  #nextOffset = 0;

  /** @throws AeronError INVALID_ARGUMENT unless the buffer is aligned to 8 bytes. */
  constructor(buffer: AtomicBuffer, epochClock: { epochMs(): number }) {
    if (buffer.int32.length === 0) {
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`the buffer of the error log must start at a byte offset that is a multiple of 8: length=${buffer.capacity}`,
      );
    }
    this.buffer = buffer;
    this.#epochClock = epochClock;
  }

  /** Records an error. @returns false if the log is full. */
  record(error: Error): boolean {
    const timestampMs = this.#epochClock.epochMs();
    const text = errorText(error);
    const offset = this.#offsets.get(text);
    if (offset === undefined) {
      return this.#append(text, timestampMs);
    }
    this.buffer.getAndAddInt32(offset + ERROR_OBSERVATION_COUNT_OFFSET, 1);
    this.buffer.putInt64Release(offset + ERROR_LAST_OBSERVATION_OFFSET, timestampMs);
    return true;
  }

  #append(text: string, timestampMs: number): boolean {
    const bytes = Buffer.from(text);
    const length = ERROR_TEXT_OFFSET + bytes.length;
    const offset = this.#claim(length);
    if (offset < 0) {
      return false;
    }
    const buffer = this.buffer;
    buffer.putUint8Array(offset + ERROR_TEXT_OFFSET, bytes);
    buffer.putInt64(offset + ERROR_FIRST_OBSERVATION_OFFSET, timestampMs);
    buffer.putInt64(offset + ERROR_LAST_OBSERVATION_OFFSET, timestampMs);
    buffer.putInt32(offset + ERROR_OBSERVATION_COUNT_OFFSET, 1);
    buffer.putInt32Release(offset, length);
    this.#offsets.set(text, offset);
    return true;
  }

  /** Claims the next free space by writing the record's length as a negative number. Readers stop at such a record. */
  #claim(length: number): number {
    for (;;) {
      const offset = this.#nextOffset;
      if (offset + length > this.buffer.capacity) {
        return -1;
      }
      if (this.buffer.compareAndSetInt32(offset, 0, -length)) {
        this.#nextOffset = offset + alignErrorRecord(length);
        return offset;
      }
      const claimedLength = Math.abs(this.buffer.getInt32Volatile(offset)); // claimed by another thread
      this.#nextOffset = offset + alignErrorRecord(Math.max(claimedLength, ERROR_TEXT_OFFSET));
    }
  }
}

// Reads an error log. The process that writes it may be running, or have exited long ago.
//
// @source agrona/ErrorLogReader

/** One distinct error in an error log. Times are in epoch ms. */
export interface DistinctError {
  readonly observationCount: number;
  readonly firstObservationMs: number;
  readonly lastObservationMs: number;
  /** The error with its stack traces. The text comes unchecked from shared memory, so sanitize it before printing. */
  readonly text: string;
}

/** Returns all distinct errors in an error log, oldest first. Stops at an invalid length. */
export function distinctErrors(log: AtomicBuffer): DistinctError[] {
  const errors: DistinctError[] = [];
  let offset = 0;
  while (offset + ERROR_TEXT_OFFSET <= log.capacity) {
    const length = Math.min(log.getInt32Volatile(offset), log.capacity - offset);
    if (length < ERROR_TEXT_OFFSET) {
      break;
    }
    const lastObservationMs = log.getRoundedInt64Volatile(offset + ERROR_LAST_OBSERVATION_OFFSET);
    // A record with a negative time is corrupt.
    if (lastObservationMs >= 0) {
      errors.push({
        observationCount: log.getInt32(offset + ERROR_OBSERVATION_COUNT_OFFSET),
        firstObservationMs: log.getRoundedInt64(offset + ERROR_FIRST_OBSERVATION_OFFSET),
        lastObservationMs,
        text: log.getUtf8(offset + ERROR_TEXT_OFFSET, length - ERROR_TEXT_OFFSET),
      });
    }
    offset += alignErrorRecord(length);
  }
  return errors;
}

// The text form of a distinct error log, for tools and for saved error files.

export interface ErrorLogReport {
  readonly distinctErrorCount: number;
  readonly text: string;
}

/**
 * Formats all errors of a log, each with its number of observations and their times.
 *
 * @source aeron-client/CommonContext
 */
export function formatErrorLog(errorLog: AtomicBuffer): ErrorLogReport {
  const errors = distinctErrors(errorLog);
  const count = errors.length;
  const summary = `${count} distinct errors observed${count === 0 ? '' : '.'}`;
  return { distinctErrorCount: count, text: [...errorLines(errors, formatTimestamp), '', summary, ''].join('\n') };
}

/** Formats each error after an empty line. */
export function errorLines(errors: readonly DistinctError[], formatTime: (epochMs: number) => string): string[] {
  return errors.flatMap(({ observationCount, firstObservationMs, lastObservationMs, text }) => {
    const times = `from ${formatTime(firstObservationMs)} to ${formatTime(lastObservationMs)}`;
    return ['', `${observationCount} observations ${times} for:`, printableError(text)];
  });
}

/** Makes a stored error printable. Continuation lines are indented, so a peer's input can't forge another error. */
function printableError(text: string): string {
  return printableLines(text).replace(/\n(?=\S)(?!Caused by: |Together with: )/g, '\n  | ');
}

/**
 * Returns the path of the file to which errors are saved.
 *
 * @param prefix the path of a directory or of a mark file. The time and `-error.log` are appended to this path.
 * @param epochMs the current time.
 */
export function savedErrorsPath(prefix: string, epochMs: number): string {
  return `${prefix}-${formatTimestamp(epochMs).replace(/[ :.]/g, '-')}-error.log`;
}

/**
 * Writes errors to a new file. The file may be in a directory that all users can write to, so an existing file is never
 * opened. Another name is chosen instead.
 *
 * @returns the path of the file.
 * @throws the error of the file system. In that case, no file is left behind.
 */
export function saveErrorText(
  { files, clock }: Pick<Platform, 'files' | 'clock'>,
  prefix: string,
  text: string,
): string {
  const content = new TextEncoder().encode(text);
  for (let epochMs = clock.epochMs(); ; epochMs++) {
    let file: OpenFile | undefined;
    try {
      file = files.open(savedErrorsPath(prefix, epochMs), 'create');
      file.write(0, content, 0, content.length);
      return file.path;
    } catch (error) {
      if (file !== undefined) {
        files.deleteFile(file.path);
      }
      if ((error as { readonly code?: unknown }).code !== 'EEXIST') {
        throw error;
      }
    } finally {
      file?.close();
    }
  }
}

const MIN_FORMATTABLE_EPOCH_MS = -62_135_596_800_000;
const MAX_FORMATTABLE_EPOCH_MS = 253_402_300_799_999;

/** Formats as `yyyy-MM-dd HH:mm:ss.SSS+0000`. The time is clamped to the years 1 to 9999. */
function formatTimestamp(epochMs: number): string {
  const time = new Date(Math.min(Math.max(epochMs, MIN_FORMATTABLE_EPOCH_MS), MAX_FORMATTABLE_EPOCH_MS));
  return time.toISOString().replace('T', ' ').replace('Z', '+0000');
}
