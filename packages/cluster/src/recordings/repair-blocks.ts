// SPDX-License-Identifier: Apache-2.0
/**
 * Writes intact blocks over the damaged stretches of a file, in place. A crash leaves each block repaired or still
 * damaged. See docs/internals/recovery.md#service-files.
 */
import { writeOverBadSectors } from '@aeron/archive/internal';
import { type FileSync, type Files, startFileSync, type Task, until, withOpenFile } from '@aeron/core/internal';
import { DISK_STEP, type Stretch, stretchesOutside } from '../files/file-block-reader.ts';
import { deleteIfPresent, filePath, neededStretches } from '../files/service-file-list.ts';
import { type Fetched, type FetchedFile, fetchStretch, type SourcePool } from './fetch-file.ts';
import type { FileSource } from './file-sources.ts';

/**
 * The limit for the fetched bytes of a stretch that are held in memory. Bytes beyond this length are fetched a second
 * time.
 *
 * Nothing is written until the end of the stretch has shown that its blocks are from this incarnation, because wrong
 * blocks would look intact once written.
 */
const HELD_LENGTH = 48 * 1024 ** 2;
/** How long a member waits for a source to connect, if the member can run without the blocks that it is repairing. */
export const CONNECT_LIMIT_NS = 2.5e9;

interface RepairTarget extends FetchedFile {
  readonly files: Files;
  readonly directory: string;
  /** True if the sources may be from any incarnation. Then only blocks that lead to a known checksum are accepted. */
  readonly needsProof?: boolean;
  /** Called if a write has hit a bad sector. That sector may also have held a part of a block outside the stretch. */
  readonly onBadSector?: () => void;
}

export interface RepairResult extends Pick<Fetched, 'missing' | 'problems'> {
  readonly writtenLength: number;
}

/**
 * Repairs the damaged stretches of a file. The task ends when the written blocks are durable.
 *
 * @throws Error if the local disk fails.
 */
export function* repairBlocks(pool: SourcePool, target: RepairTarget, damaged: readonly Stretch[]): Task<RepairResult> {
  const { directory, file, files } = target;
  const path = filePath(directory, file.name);
  const isNew = files.kind(path) === 'none';
  let result: RepairResult = { missing: [], problems: new Map(), writtenLength: 0 };
  for (const stretch of damaged) {
    const { missing, problems, writtenLength } = yield* repairStretch(pool, target, stretch);
    result = {
      missing: [...result.missing, ...missing],
      problems: new Map([...result.problems, ...problems]),
      writtenLength: result.writtenLength + writtenLength,
    };
  }
  if (result.writtenLength > 0) {
    yield* synced(startFileSync(files, path));
    // The `needed` mark is removed. The service's next read shows whether it still lacks something.
    deleteIfPresent(files, filePath(directory, file.name, 'needed'));
    if (isNew) {
      yield* synced(files.startDirectorySync(directory));
    }
  }
  return result;
}

function* repairStretch(pool: SourcePool, target: RepairTarget, stretch: Stretch): Task<RepairResult> {
  const { held, heldEnd, without, ...fetched } = yield* hold(pool, target, stretch);
  if (fetched.isPrefixForeign) {
    // The fetched blocks do not continue the local blocks before the stretch, so one of the two is from another
    // incarnation. The repair begins again further back, and accepts only blocks that lead to the known checksum at the
    // end.
    const from = neededStretches(target.file).findLast((each) => each.from <= stretch.from)?.from ?? 0;
    const wider = { ...stretch, from, previousChecksum: undefined };
    const repaired = yield* repairStretch(pool, { ...target, needsProof: true }, wider);
    return repaired.missing.length === 0 ? repaired : { ...fetched, writtenLength: 0 };
  }
  const provenFrom = stretch.checksum === undefined ? stretch.to : (fetched.missing.at(-1)?.to ?? stretch.from);
  const from = target.needsProof ? provenFrom : stretch.from;
  let missing = from > stretch.from ? [{ from: stretch.from, to: from }] : fetched.missing;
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
  for (const rest of stretchesOutside(stretch, [{ from: 0, to: heldEnd }, ...missing])) {
    missing = [...missing, ...(yield* fetchStretch(pool, { ...target, without }, rest, write)).missing];
  }
  return { missing, problems: fetched.problems, writtenLength };
}

/**
 * Fetches a stretch of a file into memory. If a source has delivered blocks of another incarnation, the stretch is
 * fetched again without that source.
 */
function* hold(pool: SourcePool, target: RepairTarget, stretch: Stretch) {
  for (const without: FileSource[] = []; ; ) {
    const held: (readonly [position: number, bytes: Uint8Array])[] = [];
    let heldEnd = stretch.from;
    const fetched = yield* fetchStretch(pool, { ...target, without }, stretch, (position, bytes) => {
      if (position - stretch.from < HELD_LENGTH) {
        held.push([position, bytes]);
        heldEnd = position + bytes.length;
      }
    });
    if (fetched.foreignSource === undefined) {
      return { ...fetched, held, heldEnd, without };
    }
    without.push(fetched.foreignSource);
  }
}

export function* synced(sync: FileSync): Task<void> {
  yield* until('SYNC_FILES', () => sync.state !== 'pending' || undefined);
  if (sync.error !== undefined) {
    throw sync.error;
  }
}
