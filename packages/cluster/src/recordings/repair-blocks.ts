// SPDX-License-Identifier: Apache-2.0
/**
 * Writes intact blocks over the corrupt block ranges of a file, in place. A crash leaves each block repaired or still
 * corrupt. See docs/internals/recovery.md#service-files.
 */
import { writeOverBadSectors } from '@aeron/archive/internal';
import { type FileSync, type Files, startFileSync, type Task, until, withOpenFile } from '@aeron/core/internal';
import { type BlockRange, blockRangesOutside, DISK_STEP } from '../files/file-block-reader.ts';
import { deleteIfPresent, filePath, neededBlockRanges } from '../files/service-file-list.ts';
import { type FetchRequest, type FetchResult, fetchBlockRange, type SourcePool } from './fetch-file.ts';
import type { FileSource } from './file-sources.ts';

/**
 * The maximum bytes of a block range to buffer in memory. Blocks beyond that are fetched a second time to be written.
 *
 * Nothing is written until the range's final checksum proves that its blocks are from this incarnation, because wrong
 * blocks would look intact once written.
 */
const MAX_BUFFERED_BYTES = 48 * 1024 ** 2;
/** The timeout for connecting to a block source, if the member can run without the blocks under repair. */
export const SOURCE_CONNECT_TIMEOUT_NS = 2.5e9;

interface RepairTarget extends FetchRequest {
  readonly files: Files;
  readonly directory: string;
  /** Whether the sources may be from another incarnation. If so, a known checksum must verify all blocks. */
  readonly needsVerification?: boolean;
  /** Called if a write hits a bad sector. That sector may also hold part of a block outside the repaired range. */
  readonly onBadSector?: () => void;
}

export interface RepairResult extends Pick<FetchResult, 'missing' | 'problems'> {
  readonly writtenLength: number;
}

/** Durably repairs the corrupt block ranges of a file. @throws Error if the local disk fails. */
export function* repairBlocks(
  pool: SourcePool,
  target: RepairTarget,
  corrupt: readonly BlockRange[],
): Task<RepairResult> {
  const { directory, file, files } = target;
  const path = filePath(directory, file.name);
  const isNewFile = files.kind(path) === 'none';
  let result: RepairResult = { missing: [], problems: new Map(), writtenLength: 0 };
  for (const blockRange of corrupt) {
    const { missing, problems, writtenLength } = yield* repairBlockRange(pool, target, blockRange);
    result = {
      missing: [...result.missing, ...missing],
      problems: new Map([...result.problems, ...problems]),
      writtenLength: result.writtenLength + writtenLength,
    };
  }
  if (result.writtenLength > 0) {
    yield* awaitSync(startFileSync(files, path));
    // Removes the marker that requests a repair. The service's next read detects any data that is still missing.
    deleteIfPresent(files, filePath(directory, file.name, 'needed'));
    if (isNewFile) {
      yield* awaitSync(files.startDirectorySync(directory));
    }
  }
  return result;
}

function* repairBlockRange(pool: SourcePool, target: RepairTarget, blockRange: BlockRange): Task<RepairResult> {
  const { held, bufferedEnd, without, ...fetched } = yield* fetchToMemory(pool, target, blockRange);
  if (fetched.isPrefixForeign) {
    // The checksums show that the fetched blocks do not continue the preceding local blocks, so one side is from
    // another incarnation. Restart the repair at an earlier position, and accept only blocks that the known final
    // checksum verifies.
    const from = neededBlockRanges(target.file).findLast((each) => each.from <= blockRange.from)?.from ?? 0;
    const widerRange = { ...blockRange, from, previousChecksum: undefined };
    const repaired = yield* repairBlockRange(pool, { ...target, needsVerification: true }, widerRange);
    return repaired.missing.length === 0 ? repaired : { ...fetched, writtenLength: 0 };
  }
  const verifiedFrom =
    blockRange.checksum === undefined ? blockRange.to : (fetched.missing.at(-1)?.to ?? blockRange.from);
  const from = target.needsVerification ? verifiedFrom : blockRange.from;
  let missing = from > blockRange.from ? [{ from: blockRange.from, to: from }] : fetched.missing;
  let writtenLength = 0;
  const write = (position: number, bytes: Uint8Array): void => {
    const { directory, file, files } = target;
    files.createDirectories(directory);
    const path = filePath(directory, file.name);
    if (withOpenFile(files, path, 'open-or-create', (open) => writeOverBadSectors(open, position, bytes))) {
      target.onBadSector?.();
    }
    writtenLength += bytes.length;
  };
  for (const [position, bytes] of held.filter(([start]) => start >= from)) {
    write(position, bytes);
    pool.poll();
    yield DISK_STEP;
  }
  for (const remainingRange of blockRangesOutside(blockRange, [{ from: 0, to: bufferedEnd }, ...missing])) {
    missing = [...missing, ...(yield* fetchBlockRange(pool, { ...target, without }, remainingRange, write)).missing];
  }
  return { missing, problems: fetched.problems, writtenLength };
}

/** Fetches a block range into memory. If a source delivers blocks of another incarnation, retries without it. */
function* fetchToMemory(pool: SourcePool, target: RepairTarget, blockRange: BlockRange) {
  for (const without: FileSource[] = []; ;) {
    const held: (readonly [position: number, bytes: Uint8Array])[] = [];
    let bufferedEnd = blockRange.from;
    const fetched = yield* fetchBlockRange(pool, { ...target, without }, blockRange, (position, bytes) => {
      if (position - blockRange.from < MAX_BUFFERED_BYTES) {
        held.push([position, bytes]);
        bufferedEnd = position + bytes.length;
      }
    });
    if (fetched.foreignSource === undefined) {
      return { ...fetched, held, bufferedEnd, without };
    }
    without.push(fetched.foreignSource);
  }
}

export function* awaitSync(sync: FileSync): Task<void> {
  yield* until('SYNC_FILES', () => sync.state !== 'pending' || undefined);
  if (sync.error !== undefined) {
    throw sync.error;
  }
}
