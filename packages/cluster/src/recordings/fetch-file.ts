// SPDX-License-Identifier: Apache-2.0
/**
 * Reads a file of a service from several sources. Each block comes from a source that has it intact. See
 * docs/internals/recovery.md#service-files.
 */
import type { Clock, Task } from '@aeron/core/internal';
import { addRange, type ByteRange } from '../files/byte-ranges.ts';
import {
  type BlockRange,
  DISK_STEP,
  FileBlockReader,
  type IntactRange,
  type ReadBytes,
} from '../files/file-block-reader.ts';
import { checksumsDiffer, type FilePrefix } from '../files/file-blocks.ts';
import { type ListedFile, neededBlockRanges } from '../files/service-file-list.ts';
import type { FileRange, FileSource } from './file-sources.ts';

/** If a source has not responded within this time, the next source is queried too. */
const HEDGE_DELAY_NS = 500e6;
const ZERO_FILL_CHUNK_LENGTH = 512 * 1024;
const OTHER_INCARNATION_REASON = 'its copy is from another incarnation of the cluster';

/** The sources of service files. A source is connected only if the sources before it fail to supply the data. */
export class SourcePool {
  readonly sources: readonly FileSource[];
  readonly #clock: Clock;
  readonly #connectTimeoutNs: number;
  readonly #connectStartNsBySource = new Map<FileSource, number>();
  readonly #failedSources = new Set<FileSource>();
  #lastConnectStartNs = 0;

  /** @param connectTimeoutNs a source that has not connected within this time counts as unreachable. */
  constructor(clock: Clock, sources: readonly FileSource[], connectTimeoutNs = Number.POSITIVE_INFINITY) {
    this.sources = sources;
    this.#clock = clock;
    this.#connectTimeoutNs = connectTimeoutNs;
  }

  /** Polls the sources. Call it regularly during long operations, as an archive closes sessions that aren't read. */
  poll(): void {
    for (const source of this.#connectStartNsBySource.keys()) {
      source.poll();
    }
  }

  /**
   * Waits for the next source that can be read. The result is undefined if none is left.
   *
   * @param problems the sources to skip, each with the reason. Unreachable sources are added to this map.
   */
  *next(problems: Map<FileSource, string>): Task<FileSource | undefined> {
    for (;;) {
      const nowNs = this.#clock.nanoTime();
      let isWaiting = false;
      for (const [source, requestedNs] of this.#connectStartNsBySource) {
        const state = source.poll();
        if (problems.has(source)) {
          continue;
        }
        if (state === true) {
          return source;
        }
        if (state === false && nowNs - requestedNs < this.#connectTimeoutNs) {
          isWaiting = true;
        } else {
          problems.set(source, `it could not be reached${state === false ? '' : `: ${state}`}`);
        }
      }
      const nextUntriedSource = this.sources[this.#connectStartNsBySource.size];
      if (nextUntriedSource !== undefined && (!isWaiting || nowNs >= this.#lastConnectStartNs + HEDGE_DELAY_NS)) {
        this.#connectStartNsBySource.set(nextUntriedSource, nowNs);
        this.#lastConnectStartNs = nowNs;
      } else if (isWaiting) {
        yield 'CONNECT_TO_SOURCE';
      } else {
        return undefined;
      }
    }
  }

  *read(source: FileSource, range: FileRange): Task<Uint8Array> {
    try {
      return yield* source.read(range);
    } catch (error) {
      this.#failedSources.add(source);
      throw error;
    }
  }

  /** Whether all reads from the source succeeded. Reads fail, for example, while the source member is starting. */
  hasResponded(source: FileSource): boolean {
    return source.poll() === true && !this.#failedSources.has(source);
  }

  close(): void {
    for (const source of this.sources) {
      source.close();
    }
  }
}

/** Receives the fetched bytes in file order. The array is not reused, so the callback may keep it. */
type OnBytes = (position: number, bytes: Uint8Array) => void;

export interface FetchResult {
  /** The ranges that no source delivered. */
  readonly missing: readonly ByteRange[];
  /** Why each source did not deliver the missing ranges. See `problemsText`. */
  readonly problems: ReadonlyMap<FileSource, string>;
  /** True if the fetched blocks don't continue the local start of the file. Then discard them and fetch it all. */
  readonly isPrefixForeign?: boolean;
  /** A source that supplied blocks of another incarnation. If set, discard the blocks and fetch again without it. */
  readonly foreignSource?: FileSource | undefined;
}

export interface FetchRequest {
  readonly serviceId: number;
  readonly file: ListedFile;
  /** The sources to skip, because an earlier attempt found that their copy is from another incarnation. */
  readonly without?: readonly FileSource[];
  /** True to skip the incarnation check, because an earlier attempt has done it. The check may read the whole file. */
  readonly isRetry?: boolean;
}

export function problemsText(problems: FetchResult['problems']): string {
  return [...problems].map(([{ label }, problem]) => `${label}: ${problem}`).join('; ');
}

/**
 * Fetches the bytes of a file after `prefix`, and passes them to `onBytes`. Abandoned and missing ranges are zeros.
 *
 * @throws only what `onBytes` throws.
 */
export function* fetchFile(
  pool: SourcePool,
  request: FetchRequest,
  prefix: FilePrefix,
  onBytes: OnBytes,
): Task<FetchResult> {
  const { file } = request;
  let result: FetchResult = { missing: [], problems: new Map() };
  if (prefix.length >= file.length) {
    return { ...result, isPrefixForeign: prefix.length > file.length || prefix.checksum !== file.checksum };
  }
  let end = prefix.length;
  const zeroFillTo = (position: number): void => {
    for (; end < position; end = Math.min(position, end + ZERO_FILL_CHUNK_LENGTH)) {
      onBytes(end, new Uint8Array(Math.min(ZERO_FILL_CHUNK_LENGTH, position - end)));
    }
  };
  for (const blockRange of neededBlockRanges(file, prefix)) {
    const fetched = yield* fetchBlockRange(pool, request, blockRange, (position, bytes) => {
      zeroFillTo(position);
      onBytes(position, bytes);
      end += bytes.length;
    });
    if (fetched.isPrefixForeign || fetched.foreignSource !== undefined) {
      return fetched;
    }
    const problems = new Map([...result.problems, ...fetched.problems]);
    result = { missing: [...result.missing, ...fetched.missing], problems };
  }
  zeroFillTo(file.length);
  return result;
}

/** Fetches a block range of a file. It delivers each block of which at least one source has an intact copy. */
export function fetchBlockRange(
  pool: SourcePool,
  request: FetchRequest,
  blockRange: BlockRange,
  onBytes: OnBytes,
): Task<FetchResult> {
  return new BlockRangeFetch(pool, request, blockRange).run(onBytes);
}

class BlockRangeFetch {
  readonly #pool: SourcePool;
  readonly #request: FetchRequest;
  readonly #blockRange: BlockRange;
  readonly #readers = new Map<FileSource, FileBlockReader>();
  /** The sources that were notified that their copy is corrupt. Each such source then verifies its whole file. */
  readonly #notifiedSources = new Set<FileSource>();
  /** The source that delivered the last blocks. It is tried first, because its next read is already in progress. */
  #lastSource: FileSource | undefined;

  constructor(pool: SourcePool, request: FetchRequest, blockRange: BlockRange) {
    this.#pool = pool;
    this.#request = request;
    this.#blockRange = blockRange;
  }

  *run(onBytes: OnBytes): Task<FetchResult> {
    const { from, to } = this.#blockRange;
    let result: FetchResult = { missing: [], problems: new Map() };
    let checksum = this.#blockRange.previousChecksum;
    for (let position = from; position < to;) {
      const problems = new Map(this.#request.without?.map((source) => [source, OTHER_INCARNATION_REASON]));
      const intactRange = yield* this.#readFromAnySource(position, checksum, problems);
      if (intactRange !== undefined) {
        onBytes(position, intactRange.bytes);
        this.#pool.poll();
        position = intactRange.end;
      } else if (position > 0 && checksum !== undefined && (yield* this.#hasIncarnationMismatch(position, problems))) {
        const isPrefixForeign = position === from;
        return { missing: [{ from, to }], problems, isPrefixForeign, foreignSource: this.#lastSource };
      } else {
        const end = yield* this.#skip(position);
        result = { missing: addRange(result.missing, { from: position, to: end }), problems };
        position = end;
        yield DISK_STEP;
      }
      checksum = intactRange?.checksum;
    }
    return checksumsDiffer(checksum, this.#blockRange.checksum)
      ? { ...result, missing: [{ from, to }], foreignSource: this.#lastSource }
      : result;
  }

  *#readFromAnySource(
    position: number,
    checksum: number | undefined,
    problems: Map<FileSource, string>,
  ): Task<IntactRange | undefined> {
    const pool = this.#pool;
    for (let source = this.#lastSource ?? (yield* pool.next(problems)); source; source = yield* pool.next(problems)) {
      const reader = this.#readers.getOrInsertComputed(source, (each) => this.#newReader(each));
      const intactRange = yield* reader.intactRangeAt(position);
      if (intactRange !== undefined && !checksumsDiffer(intactRange.previousChecksum, checksum)) {
        this.#lastSource = source;
        return intactRange;
      }
      if (source.poll() === true) {
        const corruption = reader.problem ?? 'its copy is corrupt in that range';
        problems.set(source, intactRange === undefined ? corruption : OTHER_INCARNATION_REASON);
        if (intactRange === undefined && reader.problem === undefined && !this.#notifiedSources.has(source)) {
          const { serviceId, file } = this.#request;
          this.#notifiedSources.add(source);
          yield* source.reportCorruption?.({ serviceId, name: file.name, position }) ?? [];
        }
      }
    }
    return undefined;
  }

  /**
   * Whether a source's copy and the data before `position` are from different incarnations. Different block boundaries
   * are one sign of that.
   */
  *#hasIncarnationMismatch(position: number, problems: Map<FileSource, string>): Task<boolean> {
    for (const [source, reader] of this.#readers) {
      const mayBeInsideBlock =
        source !== this.#lastSource && reader.isHeaderMissingAt(position) && !this.#request.isRetry;
      if (mayBeInsideBlock && (yield* this.#newReader(source).isWithinBlock(position))) {
        problems.set(source, OTHER_INCARNATION_REASON);
      }
      if (problems.get(source) === OTHER_INCARNATION_REASON) {
        return true;
      }
    }
    return false;
  }

  *#skip(position: number): Task<number> {
    let end = this.#blockRange.to;
    for (const reader of this.#readers.values()) {
      end = Math.min(end, yield* reader.skip(position));
    }
    return end;
  }

  #newReader(source: FileSource): FileBlockReader {
    const { serviceId, file } = this.#request;
    const { name } = file;
    const { to } = this.#blockRange;
    const read: ReadBytes = (position, length) => this.#pool.read(source, { serviceId, name, position, length });
    return new FileBlockReader(name, read, to);
  }
}
