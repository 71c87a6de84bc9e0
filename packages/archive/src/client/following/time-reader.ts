// SPDX-License-Identifier: Apache-2.0
/** Fetches the time index of a recording from its archive, ahead of the reader. */
import { type Task, until } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { isMark } from '../../common/clock-steps.ts';
import type { TimedOrigin } from '../../common/pace.ts';
import { decodeTimeEntries, type TimeEntry, UNKNOWN_TIME } from '../../common/time-entries.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import { awaitExtension } from '../control/await-extension.ts';
import { awaitDone } from '../replay/open-replay.ts';
import { toFatalFollowError } from './follow-error.ts';
import type { FollowClient } from './follow-recording.ts';
import { ACTIVE_STOP_POSITION, pause } from './followed-recording.ts';

const STEP = 'AWAIT_TIMES';
/** The delay before asking again for times that the archive does not have yet, as in a mirror. */
const RETRY_DELAY_MS = 10;
/** The most entries that are fetched ahead of the reader. */
const MAX_ENTRIES_AHEAD = 2000;
const NO_INDEX: readonly TimeEntry[] = [{ timeMs: UNKNOWN_TIME, position: Number.POSITIVE_INFINITY }];

/** Whether the archive of a session keeps time indexes. A Java archive does not. */
const supportBySession = new WeakMap<ArchiveSession, boolean>();

export class TimeReader {
  readonly #client: FollowClient;
  readonly #recordingId: number;
  readonly #task: Task<void>;
  #entries: readonly TimeEntry[] = [];
  #index = 0;
  #origin: TimedOrigin | undefined;
  #followsJump = false;
  /** The times are known up to this position. */
  #fetchedPosition: number;
  /** The reader waits for the time of the data before this position. */
  #neededPosition: number;
  /** The position up to which times are fetched before they are needed. */
  readonly #prefetchLimit: () => number;

  constructor(client: FollowClient, recordingId: number, position: number, prefetchLimit: () => number) {
    this.#client = client;
    this.#recordingId = recordingId;
    this.#fetchedPosition = position;
    this.#neededPosition = position;
    this.#prefetchLimit = prefetchLimit;
    this.#task = this.#run();
  }

  get fetchedPosition(): number {
    return this.#fetchedPosition;
  }

  /** The origin of the message that ends at `position`. Positions must not decrease. Undefined until it is fetched. */
  originAt(position: number): TimedOrigin | undefined {
    let entry = this.#entries[this.#index];
    while (entry !== undefined && entry.position < position) {
      this.#followsJump ||= isMark(entry, 'JUMP');
      entry = this.#entries[++this.#index];
      this.#origin = undefined;
    }
    if (entry === undefined) {
      this.#neededPosition = position;
      return undefined;
    }
    this.#origin ??= {
      recordingId: this.#recordingId,
      timeMs: entry.timeMs === UNKNOWN_TIME ? undefined : entry.timeMs,
      followsJump: this.#followsJump,
    };
    this.#followsJump = false;
    return this.#origin;
  }

  /** @throws FollowError if the archive rejects a request. */
  work(): void {
    this.#task.next();
  }

  *#run(): Task<void> {
    for (;;) {
      const session = yield* until(STEP, () => (this.#shouldFetch ? this.#client.session : undefined));
      let entries: readonly TimeEntry[] = [];
      try {
        entries = yield* this.#fetch(session);
      } catch (error) {
        // A lost connection or a timeout is retried. The iteration fails by itself if the archive stays away.
        const failure = toFatalFollowError(error);
        if (failure?.reason === 'RECORDING_NOT_FOUND') {
          entries = NO_INDEX; // the messages that have already arrived are still delivered
        } else if (failure !== undefined) {
          throw failure;
        }
      }
      this.#entries = [...this.#entries.slice(this.#index), ...entries];
      this.#index = 0;
      this.#fetchedPosition = entries.at(-1)?.position ?? this.#fetchedPosition;
      if (entries.length === 0) {
        yield* pause(session.config.platform.clock, STEP, RETRY_DELAY_MS);
      }
    }
  }

  get #shouldFetch(): boolean {
    const hasRoom = this.#entries.length - this.#index < MAX_ENTRIES_AHEAD;
    return this.#fetchedPosition < Math.max(this.#neededPosition, hasRoom ? this.#prefetchLimit() : -1);
  }

  *#fetch(session: ArchiveSession): Task<readonly TimeEntry[]> {
    if (!(supportBySession.get(session) ?? (yield* this.#detectSupport(session)))) {
      return NO_INDEX;
    }
    const recordingId = this.#recordingId;
    const position = this.#fetchedPosition;
    const request = session.request('ReadTimesRequest', { recordingId, position });
    const [bytes = new Uint8Array(0)] = (yield* awaitDone(STEP, request)).descriptors;
    const entries = decodeTimeEntries(bytes, position);
    if (entries.length > 0 || this.#neededPosition <= position) {
      return entries;
    }
    const listing = session.request('ListRecordingRequest', { recordingId });
    const [descriptor] = (yield* awaitDone(STEP, listing)).descriptors;
    if (descriptor === undefined) {
      return NO_INDEX;
    }
    // The data was truncated after it was read, or an archive with version 1 of the index has lost entries.
    const isStopped = descriptor.stopPosition !== ACTIVE_STOP_POSITION;
    return isStopped ? [{ timeMs: descriptor.stopTimestamp, position: this.#neededPosition }] : [];
  }

  *#detectSupport(session: ArchiveSession): Task<boolean> {
    const request = session.request('PositionAtTimeRequest', { recordingId: this.#recordingId, timestamp: 0 });
    const isDone = yield* awaitExtension(STEP, session, request);
    const isSupported = isDone && (request.error === undefined || request.error instanceof ArchiveError);
    supportBySession.set(session, isSupported);
    return isSupported;
  }
}
