// SPDX-License-Identifier: Apache-2.0
/** Merges the messages of recordings in time order, limits them to a range of times, and paces them. */
import type { Message } from '@aeron/client';
import {
  hasLostStart,
  MissingParts,
  type RecordingStart,
  skippedBytesOf,
  UnreportedGaps,
} from '@aeron/codecs/internal';
import { AeronError, type ArgumentKind, type Clock, Expect, withFields } from '@aeron/core/internal';
import { ClockEras } from './clock-steps.ts';
import { Pace } from './pace.ts';
import { RECORDING_NAME } from './recording-names.ts';

/** The next few recordings are opened this long before their first message is due, so that opening causes no delay. */
const OPEN_AHEAD_MS = 1000;
const MAX_OPEN_AHEAD = 3;

export const RECORDING_IDS = /* @__PURE__ */ (() =>
  Expect.either(Expect.safeInteger, Expect.listOf(Expect.safeInteger), RECORDING_NAME))();

export const SPEED: ArgumentKind = {
  expected: 'a number above 0',
  accepts: (value) => typeof value === 'number' && value > 0,
};

export interface MergedRecording extends RecordingStart {
  readonly recordingId: number;
  readonly streamId: number;
  readonly sessionId: number;
  readonly initialTermId: number;
  readonly startTimestamp: number;
  readonly stopPosition: number;
}

/** The messages of one recording. */
export interface MergeInput {
  readonly descriptor: MergedRecording;
  /** Whether reading begins at the start of the recording. */
  readonly isFromStart: boolean;
  /** The bytes of the deleted recordings before it, which its first message reports. */
  readonly deletedBytes: number;
  /** Whether the recording has the mark `BEHIND`. */
  readonly startsBehind: boolean;
  /** No message has an earlier time. */
  readonly firstTimeMs: number;
  /** Whether `read` will return no more messages. */
  readonly isEnded: boolean;
  /**
   * Idempotent. Recordings are opened only when they are needed, because each one takes a replay or a file.
   *
   * @param isAhead whether nothing waits for the recording yet, so that a busy archive is no failure.
   * @returns false while the archive has no replay left for it.
   */
  open(isAhead: boolean): boolean;
  /** From now on, data that is deleted from the start counts as lost, instead of moving the start. */
  fixStart(): void;
  /** Returns the next message, if one is available. It stays valid. */
  read(): Message | undefined;
  /** Idempotent. */
  close(): void;
}

export interface MergeOptions {
  /** Earlier messages are left out. */
  readonly fromMs?: number | undefined;
  /** A recording ends before its first message of this time or later. */
  readonly endMs?: number | undefined;
  readonly speed?: number | undefined;
}

interface Turn {
  readonly input: MergeInput;
  readonly era: number;
  /** The input's descriptor, whose gap includes the earlier parts that are not among the inputs. */
  readonly part: MergedRecording;
}

interface Cursor extends Turn {
  hasRead: boolean;
  head: Message | undefined;
  timeMs: number;
  hasStarted: boolean;
}

export function noTimesError(recordingId: number): AeronError {
  return new AeronError(
    'ARCHIVE',
    withFields`cannot replay by time, because the recording has no times for its next message: recordingId=${recordingId}. Java archives and clusters store none, and retention deletes them with the data`,
  );
}

/** @throws AeronError INVALID_ARGUMENT if an id is repeated. */
export function checkDistinct(recordingIds: readonly number[]): void {
  const seen = new Set<number>();
  for (const recordingId of recordingIds) {
    if (seen.has(recordingId)) {
      throw new AeronError('INVALID_ARGUMENT', withFields`a recording is listed twice: recordingId=${recordingId}`);
    }
    seen.add(recordingId);
  }
}

/** The inputs whose part of a range of dates was deleted completely, so that no message can report the loss. */
export function inputsWithDeletedRange<Input extends Pick<MergeInput, 'descriptor' | 'firstTimeMs' | 'isFromStart'>>(
  inputs: readonly Input[],
  { fromMs, endMs = Infinity }: MergeOptions,
): Input[] {
  return inputs.filter(
    ({ descriptor, firstTimeMs, isFromStart }) =>
      fromMs !== undefined &&
      fromMs < endMs &&
      isFromStart &&
      descriptor.startTimestamp < endMs &&
      firstTimeMs >= endMs &&
      hasLostStart(descriptor),
  );
}

export class TimeMerge {
  /** The inputs whose turn has not come, the next one last. */
  readonly #waiting: Turn[];
  readonly #gaps = new UnreportedGaps<MergedRecording>();
  readonly #cursors: Cursor[] = [];
  readonly #pace: Pace;
  readonly #fromMs: number;
  readonly #endMs: number;
  readonly #speed: number;
  #hasStarted = false;

  constructor(inputs: readonly MergeInput[], options: MergeOptions, clock: Pick<Clock, 'nanoTime'>) {
    const { fromMs = -Infinity, endMs = Infinity, speed = Infinity } = options;
    const eras = new ClockEras();
    const parts = new MissingParts();
    this.#waiting = inputs
      .toSorted((a, b) => a.descriptor.recordingId - b.descriptor.recordingId)
      .map((input) => ({
        input,
        era: eras.add(input.descriptor.streamId, input.startsBehind),
        part: parts.add(input.descriptor),
      }))
      .filter(({ input }) => input.firstTimeMs < endMs)
      .sort((a, b) => a.era - b.era || a.input.firstTimeMs - b.input.firstTimeMs)
      .reverse();
    this.#pace = new Pace(clock, speed);
    this.#fromMs = fromMs;
    this.#endMs = endMs;
    this.#speed = speed;
  }

  /** When the next message is due, if the last `read` returned nothing for that reason. */
  get dueNs(): number {
    return this.#pace.dueNs;
  }

  get isEnded(): boolean {
    return this.#cursors.length + this.#waiting.length === 0;
  }

  /** The recordings that have no message, and follow a gap that no later message has reported. */
  get unreportedGaps(): readonly MergedRecording[] {
    return this.#gaps.recordings;
  }

  /** @returns the next message, or undefined if it is not available or not due. @throws AeronError ARCHIVE. */
  read(): Message | undefined {
    this.#pace.dueNs = Number.POSITIVE_INFINITY;
    while (this.#readHeads()) {
      const cursor = this.#earliest();
      const next = this.#waiting.at(-1);
      if (next !== undefined && (cursor === undefined || isBefore(next, cursor.era, cursor.timeMs))) {
        this.#waiting.pop();
        this.#cursors.push({ ...next, head: undefined, timeMs: 0, hasRead: false, hasStarted: false });
        if (next.input.open(false)) {
          this.#openAhead(next.input.firstTimeMs);
        }
        continue;
      }
      if (cursor === undefined) {
        return undefined;
      }
      if (!this.#hasStarted) {
        this.#hasStarted = true;
        for (const { input } of this.#waiting) {
          input.fixStart();
        }
      }
      this.#openAhead(cursor.timeMs);
      return this.#pace.take(cursor.head as Message, cursor.timeMs) ? takeHead(cursor) : undefined;
    }
    return undefined;
  }

  close(): void {
    for (const { input } of [...this.#waiting.splice(0), ...this.#cursors.splice(0)]) {
      input.close();
    }
  }

  /** Stops at a recording that waits for a replay, so that a later one can't take that replay. */
  #openAhead(timeMs: number): void {
    for (let i = 1; i <= Math.min(MAX_OPEN_AHEAD, this.#waiting.length); i++) {
      const { input } = this.#waiting.at(-i) as Turn;
      if (input.firstTimeMs > timeMs + OPEN_AHEAD_MS * this.#speed || !input.open(true)) {
        return;
      }
    }
  }

  /** Removes the inputs that have ended. @returns whether the next message of each other input is known. */
  #readHeads(): boolean {
    let hasAll = true;
    for (let i = this.#cursors.length - 1; i >= 0; i--) {
      const cursor = this.#cursors[i] as Cursor;
      cursor.head ??= this.#readHead(cursor);
      if (cursor.head === undefined ? cursor.input.isEnded : cursor.timeMs >= this.#endMs) {
        this.#cursors.splice(i, 1);
        cursor.input.close();
        if (!cursor.hasRead && cursor.input.isFromStart) {
          this.#gaps.add(cursor.part);
        }
      } else if (cursor.head === undefined) {
        hasAll = false;
      }
    }
    return hasAll;
  }

  #readHead(cursor: Cursor): Message | undefined {
    for (let message = cursor.input.read(); message !== undefined; message = cursor.input.read()) {
      const timeMs = message.origin?.timeMs;
      if (timeMs === undefined) {
        throw noTimesError(cursor.input.descriptor.recordingId);
      }
      if (!cursor.hasRead && cursor.input.isFromStart) {
        const missingPartBytes = skippedBytesOf(cursor.part) - skippedBytesOf(cursor.input.descriptor);
        // A deleted part of the same publication is known from its catalog entry, and from the positions.
        const earlierBytes = missingPartBytes + this.#gaps.takeBefore(cursor.part) - cursor.input.deletedBytes;
        message.markSkipped(message.skippedBytes + Math.max(earlierBytes, 0));
      }
      cursor.hasRead = true;
      // Once a recording has started, a step of the recorder's clock must not drop any of its messages.
      cursor.hasStarted ||= timeMs >= this.#fromMs;
      if (cursor.hasStarted) {
        cursor.timeMs = timeMs;
        return message;
      }
    }
    return undefined;
  }

  #earliest(): Cursor | undefined {
    let earliest = this.#cursors[0];
    for (let i = 1; earliest !== undefined && i < this.#cursors.length; i++) {
      const cursor = this.#cursors[i] as Cursor;
      if (
        (cursor.timeMs - earliest.timeMs ||
          cursor.input.descriptor.recordingId - earliest.input.descriptor.recordingId) < 0
      ) {
        earliest = cursor;
      }
    }
    return earliest;
  }
}

function isBefore({ input, era }: Turn, otherEra: number, timeMs: number): boolean {
  return era === otherEra && input.firstTimeMs <= timeMs;
}

function takeHead(cursor: Cursor): Message | undefined {
  const { head } = cursor;
  cursor.head = undefined;
  return head;
}
