// SPDX-License-Identifier: Apache-2.0
/** Reads recordings straight from the files of an archive directory. */
import type { Message } from '@aeron/client';
import { onAbort } from '@aeron/client/internal';
import { MAX_POSITION, nameOf } from '@aeron/codecs/internal';
import {
  checkArgument,
  checkNoNewerFiles,
  checkOptions,
  EventLoopYielder,
  Expect,
  ExpectObject,
  NS_PER_MS,
  nodePlatform,
  type Platform,
  withFields,
} from '@aeron/core/internal';
import type { RecordingFilter } from '../client/control/archive-access.ts';
import type { RecordingDescriptor } from '../client/control/recording-descriptor.ts';
import { FollowError, rangeDeleted, recordingNotFound } from '../client/following/follow-error.ts';
import { checkListRange, needsTimes, type RecordingMessagesOptions } from '../client/following/recording-messages.ts';
import { type ReplayedRecordings, selectReplay, type WithoutOffsets } from '../client/following/replay-selection.ts';
import { OFFSET, type Offset, RECORDING_NAME, withChannelFields } from '../common/recording-names.ts';
import { inputsWithDeletedRange, noTimesError, RECORDING_IDS, SPEED, TimeMerge } from '../common/time-merge.ts';
import { frameProblem } from '../storage/frame-cursor.ts';
import type { RecordingDescriptor as CatalogEntry } from '../storage/recording-descriptor.ts';
import { SegmentStore } from '../storage/segment-store.ts';
import { findExtent, readDirectoryCatalog } from './directory-catalog.ts';
import { StoredReader } from './stored-reader.ts';

/** A message that was read from a file, and therefore has no image. */
export type RecordedMessage = Omit<Message, 'image'>;

/** The options of `ArchiveDirectory.replay`. They mean the same as in `ArchiveClient.replay`. */
export interface DirectoryReplayOptions extends Pick<RecordingMessagesOptions, 'speed' | 'signal'> {
  /** Where to start reading. Default `start`. */
  readonly from?: number | 'start' | Date | Offset | undefined;
  /** Where to stop. By default, and at the latest, that is the end of the recording when the iteration starts. */
  readonly end?: number | 'now' | Date | Offset | undefined;
}

/**
 * The recordings in an archive's directory, or in a copy of it. Reading needs no media driver and no archive, and
 * writes nothing. An archive may be recording into the directory.
 */
export class ArchiveDirectory {
  readonly #platform: Platform;
  readonly #yielder: EventLoopYielder;
  readonly #store: SegmentStore;

  private constructor(platform: Platform, store: SegmentStore) {
    this.#platform = platform;
    this.#yielder = new EventLoopYielder(platform);
    this.#store = store;
  }

  /**
   * Opens a directory. Files are open only during an iteration, so there is nothing to close.
   *
   * @throws AeronError FILE_ACCESS if it is not an archive directory, FORMAT_TOO_NEW.
   */
  static open(path: string, options: { readonly platform?: Platform | undefined } = {}): ArchiveDirectory {
    checkArgument('path', path, Expect.name);
    checkOptions('options', options, { platform: ExpectObject.platform });
    const { platform = nodePlatform() } = options;
    const store = new SegmentStore(platform.files, platform.files.canonical(path));
    readDirectoryCatalog(store);
    checkNoNewerFiles(store.files, store.directory);
    return new ArchiveDirectory(platform, store);
  }

  /** The recordings, oldest first. The stop position is -1 if a recording is active, or if its archive was killed. */
  recordings(filter: Omit<RecordingFilter, 'signal' | 'timeoutMs'> = {}): RecordingDescriptor[] {
    checkOptions('filter', filter, {
      fromRecordingId: Expect.nonNegativeInteger,
      streamId: Expect.int32,
      name: RECORDING_NAME,
      channel: Expect.ascii,
      sessionId: Expect.int32,
    });
    const { fromRecordingId = 0, streamId, name, channel = '', sessionId } = filter;
    return readDirectoryCatalog(this.#store)
      .recordings.filter(
        (each) =>
          each.recordingId >= fromRecordingId &&
          each.streamId === (streamId ?? each.streamId) &&
          each.sessionId === (sessionId ?? each.sessionId) &&
          (name === undefined || nameOf(each.originalChannel) === name) &&
          each.originalChannel.includes(channel),
      )
      .map(({ controlSessionId, correlationId, state, ...descriptor }) => withChannelFields(descriptor));
  }

  /**
   * The messages of a recording, a name, or a list of recordings in time order, as `ArchiveClient.replay` yields them.
   *
   * ```ts
   * for await (const message of directory.replay([camera, lidar], { from, end })) {
   *   console.log(message.text());
   * }
   * ```
   *
   * @throws FollowError if a recording or its next message does not exist; AeronError FILE_ACCESS at corrupt data;
   * ARCHIVE if a list, a speed or a date needs times that a recording does not have.
   */
  replay(
    recordingId: ReplayedRecordings,
    options: DirectoryReplayOptions = {},
  ): AsyncGenerator<RecordedMessage, undefined> {
    checkArgument('recordingId', recordingId, RECORDING_IDS);
    checkOptions('options', options, {
      from: Expect.either(Expect.oneOf('start'), Expect.date, OFFSET, Expect.integer(0, MAX_POSITION)),
      end: Expect.either(Expect.oneOf('now'), Expect.date, OFFSET, Expect.limit(0)),
      speed: SPEED,
      signal: Expect.signal,
    });
    checkListRange(recordingId, options);
    return this.#replay(recordingId, options);
  }

  async *#replay(recordings: ReplayedRecordings, given: DirectoryReplayOptions): AsyncGenerator<Message, undefined> {
    await this.#yielder.yieldIfDue();
    const catalog = readDirectoryCatalog(this.#store);
    const entries = new Map(catalog.recordings.map((each) => [each.recordingId, each]));
    const [oldestId] = [recordings].flat().toSorted((a, b) => Number(a) - Number(b));
    const found =
      typeof recordings === 'string'
        ? catalog.history.filter(({ originalChannel }) => nameOf(originalChannel) === recordings)
        : catalog.history.filter(({ recordingId }) => recordingId === oldestId);
    const { ids, options, deletedBytes } = selectReplay(recordings, given, found);
    const { from, end, speed, signal } = options;
    const readers = [ids].flat().map((id) => this.#createReader(id, entries.get(id), options, deletedBytes.get(id)));
    if (typeof ids === 'number' && !needsTimes(ids, options)) {
      const [reader] = readers as [StoredReader];
      reader.open();
      return yield* pullStored(this.#platform, this.#yielder, reader, signal);
    }
    const untimed = readers.find((reader) => !reader.hasTimes);
    if (untimed !== undefined) {
      throw noTimesError(untimed.recordingId);
    }
    const [fromMs, endMs] = [from, end].map((each) => (each instanceof Date ? each.getTime() : undefined));
    const [deleted] = inputsWithDeletedRange(readers, { fromMs, endMs });
    if (deleted !== undefined) {
      throw rangeDeleted(deleted);
    }
    const merge = new TimeMerge(readers, { fromMs, endMs, speed }, this.#platform.clock);
    return yield* pullStored(this.#platform, this.#yielder, merge, signal);
  }

  #createReader(
    recordingId: number,
    entry: CatalogEntry | undefined,
    { from, end }: WithoutOffsets<DirectoryReplayOptions>,
    deletedBytes: number | undefined,
  ): StoredReader {
    if (entry === undefined) {
      throw recordingNotFound(recordingId);
    }
    const extent = findExtent(this.#store, entry);
    if (
      typeof from === 'number' &&
      from !== extent.endPosition &&
      (from < entry.startPosition || from > extent.endPosition || frameProblem(this.#store, entry, from) !== undefined)
    ) {
      const details = withFields`recordingId=${recordingId} position=${from} startPosition=${entry.startPosition} endPosition=${extent.endPosition}`;
      throw new FollowError('INVALID_START_POSITION', withFields`no message starts at this position: ${details}`);
    }
    return new StoredReader(this.#store, extent, {
      from: from === 'start' ? undefined : from,
      end: typeof end === 'number' ? end : undefined,
      deletedBytes,
      onLoss: ({ error }) => {
        throw error;
      },
    });
  }
}

/** Iterates over a source whose `read` returns nothing only at its end, or until `dueNs`. */
export async function* pullStored(
  { clock, scheduler }: Pick<Platform, 'clock' | 'scheduler'>,
  yielder: EventLoopYielder,
  source: Pick<TimeMerge, 'read' | 'close' | 'isEnded'> & { readonly dueNs?: number },
  signal: AbortSignal | undefined,
): AsyncGenerator<Message, undefined> {
  let handle: unknown;
  let resume = (): void => undefined;
  const removeListener = onAbort(signal, () => resume());
  try {
    for (;;) {
      signal?.throwIfAborted();
      const message = source.read();
      if (message !== undefined) {
        yield message;
        // Files are read synchronously, so nothing else lets timers and I/O run.
        const nextIteration = yielder.yieldIfDue();
        if (nextIteration !== undefined) {
          await nextIteration;
        }
      } else if (source.isEnded) {
        return undefined;
      } else {
        const delayMs = ((source.dueNs ?? 0) - clock.nanoTime()) / NS_PER_MS;
        await new Promise<void>((resolve) => {
          resume = resolve;
          handle = delayMs > 0 ? scheduler.after(Math.min(delayMs, 60_000), resolve, true) : scheduler.soon(resolve);
        });
      }
    }
  } finally {
    if (handle !== undefined) {
      scheduler.cancel(handle);
    }
    removeListener();
    source.close();
  }
}
