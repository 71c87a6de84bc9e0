// SPDX-License-Identifier: Apache-2.0
/** Merges the messages of recordings in time order, limits them to a range of times, and paces them. */
import type { Message } from '@aeron/client';
import { AeronError, type ArgumentKind, type Clock, Expect, NS_PER_MS, withFields } from '@aeron/core/internal';

/** The next few recordings are opened this long before their first message is due, so that opening causes no delay. */
const OPEN_AHEAD_MS = 1000;
const MAX_OPEN_AHEAD = 3;

export const RECORDING_IDS = /* @__PURE__ */ (() =>
  Expect.either(Expect.safeInteger, Expect.listOf(Expect.safeInteger)))();

export const SPEED: ArgumentKind = {
  expected: 'a number above 0',
  accepts: (value) => typeof value === 'number' && value > 0,
};

/** The messages of one recording. */
export interface MergeInput {
  readonly recordingId: number;
  /** No message has an earlier time. */
  readonly firstTimeMs: number;
  /** Whether `read` will return no more messages. */
  readonly isEnded: boolean;
  /** Idempotent. Recordings are opened only when they are needed, because each one takes a replay or a file. */
  open(): void;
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

interface Cursor {
  readonly input: MergeInput;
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

export class TimeMerge {
  /** When the next message is due, if the last `read` returned nothing for that reason. */
  dueNs = Number.POSITIVE_INFINITY;
  /** The inputs whose turn has not come, the next one last. */
  readonly #waiting: MergeInput[];
  readonly #cursors: Cursor[] = [];
  readonly #clock: Pick<Clock, 'nanoTime'>;
  readonly #fromMs: number;
  readonly #endMs: number;
  readonly #speed: number;
  /** The recording time of the last paced message, and when it was due. Lateness therefore does not add up. */
  #lastTimeMs = Number.NaN;
  #lastDueNs = 0;
  #hasStarted = false;

  constructor(inputs: readonly MergeInput[], options: MergeOptions, clock: Pick<Clock, 'nanoTime'>) {
    const { fromMs = -Infinity, endMs = Infinity, speed = Infinity } = options;
    this.#waiting = inputs.filter((each) => each.firstTimeMs < endMs).sort((a, b) => b.firstTimeMs - a.firstTimeMs);
    this.#clock = clock;
    this.#fromMs = fromMs;
    this.#endMs = endMs;
    this.#speed = speed;
  }

  get isEnded(): boolean {
    return this.#cursors.length + this.#waiting.length === 0;
  }

  /** @returns the next message, or undefined if it is not available or not due. @throws AeronError ARCHIVE. */
  read(): Message | undefined {
    this.dueNs = Number.POSITIVE_INFINITY;
    while (this.#readHeads()) {
      const cursor = this.#earliest();
      const next = this.#waiting.at(-1);
      if (next !== undefined && next.firstTimeMs <= (cursor?.timeMs ?? Infinity)) {
        this.#waiting.pop();
        this.#cursors.push({ input: next, head: undefined, timeMs: 0, hasStarted: false });
        next.open();
        this.#openAhead(next.firstTimeMs);
        continue;
      }
      if (cursor === undefined) {
        return undefined;
      }
      if (!this.#hasStarted) {
        this.#hasStarted = true;
        for (const input of this.#waiting) {
          input.fixStart();
        }
      }
      this.#openAhead(cursor.timeMs);
      return this.#isDue(cursor.timeMs) ? takeHead(cursor) : undefined;
    }
    return undefined;
  }

  close(): void {
    for (const input of [...this.#waiting.splice(0), ...this.#cursors.splice(0).map((cursor) => cursor.input)]) {
      input.close();
    }
  }

  #openAhead(timeMs: number): void {
    for (let i = 1; i <= Math.min(MAX_OPEN_AHEAD, this.#waiting.length); i++) {
      const input = this.#waiting.at(-i) as MergeInput;
      if (input.firstTimeMs <= timeMs + OPEN_AHEAD_MS * this.#speed) {
        input.open();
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
        throw noTimesError(cursor.input.recordingId);
      }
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
      if ((cursor.timeMs - earliest.timeMs || cursor.input.recordingId - earliest.input.recordingId) < 0) {
        earliest = cursor;
      }
    }
    return earliest;
  }

  #isDue(timeMs: number): boolean {
    if (this.#speed === Infinity || timeMs === this.#lastTimeMs) {
      return true;
    }
    const nowNs = this.#clock.nanoTime();
    const delayNs = (Math.max(timeMs - this.#lastTimeMs, 0) * NS_PER_MS) / this.#speed;
    const dueNs = Number.isNaN(delayNs) ? nowNs : this.#lastDueNs + delayNs;
    if (nowNs < dueNs) {
      this.dueNs = dueNs;
      return false;
    }
    this.#lastTimeMs = timeMs;
    this.#lastDueNs = dueNs;
    return true;
  }
}

function takeHead(cursor: Cursor): Message | undefined {
  const { head } = cursor;
  cursor.head = undefined;
  return head;
}
