// SPDX-License-Identifier: Apache-2.0
/** Copies service files into backup parts, skipping data that the backup already has. */
import { AeronError, type Platform, type Progress, type Task, withFields } from '@aeron/core/internal';
import { rangesText } from '../files/byte-ranges.ts';
import { EMPTY_FILE_PREFIX } from '../files/file-blocks.ts';
import type { FileLists, ListedFile } from '../files/service-file-list.ts';
import { fetchFile, problemsText, type SourcePool } from '../recordings/fetch-file.ts';
import type { FileSource } from '../recordings/file-sources.ts';
import type { BackupDirectory } from './backup-directory.ts';
import type { BackupPart, PointFile } from './manifest.ts';
import { PART_LENGTH, type PartStore } from './part-store.ts';

/** The interval for saving progress. A killed run loses about this much work, plus the file being copied. */
const SAVE_INTERVAL_NS = 10e9;

interface Dependencies {
  readonly backup: BackupDirectory;
  readonly platform: Pick<Platform, 'clock'>;
  readonly progress: Progress;
}

const fileKey = ({ serviceId, name }: Pick<PointFile, 'serviceId' | 'name'>): string => `${serviceId}/${name}`;

/** Backs up the listed files. @throws AeronError SNAPSHOT_UNUSABLE if no source has some range; BackupDiskError. */
export function* copyFiles(
  dependencies: Dependencies,
  incarnation: string,
  lists: FileLists,
  pool: SourcePool,
): Task<PointFile[]> {
  const { backup, platform } = dependencies;
  const point = backup.points.findLast((each) => each.incarnation === incarnation) ?? backup.points.at(-1);
  const known = new Map(
    [...(point?.files ?? []), ...(backup.unfinished?.files ?? [])].map((file) => [fileKey(file), file]),
  );
  const listedFiles = filesOf(lists);
  const knownFiles = (): PointFile[] => listedFiles.flatMap((file) => known.get(fileKey(file)) ?? []);
  const writer = new FilePartWriter(backup.parts);
  let nextSaveNs = platform.clock.nanoTime() + SAVE_INTERVAL_NS;
  try {
    for (const file of listedFiles) {
      const parts = yield* copyFile({ ...dependencies, pool, writer }, file, known.get(fileKey(file)));
      known.set(fileKey(file), { ...file, parts });
      if (platform.clock.nanoTime() >= nextSaveNs) {
        yield* backup.parts.flush();
        backup.storeUnfinished({ incarnation, files: knownFiles() });
        nextSaveNs = platform.clock.nanoTime() + SAVE_INTERVAL_NS;
      }
    }
    return knownFiles();
  } finally {
    backup.unfinished = { incarnation, files: knownFiles() };
  }
}

/** Like `copyFiles`, for an older snapshot. `knownFiles` already has most of its files, or prefixes of them. */
export function* copyOlderFiles(
  dependencies: Dependencies,
  knownFiles: readonly PointFile[],
  lists: FileLists,
  pool: SourcePool,
): Task<PointFile[]> {
  const longestFirst = knownFiles.toSorted((a, b) => b.length - a.length);
  const known = Map.groupBy(longestFirst, fileKey);
  const writer = new FilePartWriter(dependencies.backup.parts);
  const files: PointFile[] = [];
  for (const file of filesOf(lists)) {
    const copies = known.get(fileKey(file)) ?? [];
    const best = copies.find((copy) => mayStartWith(file, copy)) ?? copies[0];
    files.push({ ...file, parts: yield* copyFile({ ...dependencies, pool, writer }, file, best) });
  }
  return files;
}

function filesOf(lists: FileLists): Omit<PointFile, 'parts'>[] {
  return lists.flatMap((list, serviceId) => list.map((file) => ({ ...file, serviceId })));
}

function* copyFile(
  { backup, pool, progress, writer }: Dependencies & { readonly pool: SourcePool; readonly writer: FilePartWriter },
  file: Omit<PointFile, 'parts'>,
  known: PointFile | undefined,
): Task<readonly BackupPart[]> {
  const { serviceId } = file;
  let prefix = known !== undefined && mayStartWith(file, known) ? known : undefined;
  if (prefix !== undefined && (yield* backup.parts.findCorrupt(prefix.parts, progress.advance)).length > 0) {
    progress.expect(prefix.length);
    prefix = undefined;
  }
  for (const excludedSources: FileSource[] = []; ;) {
    writer.begin(file, prefix?.parts ?? [], known?.parts ?? []);
    const request = { serviceId, file, without: excludedSources };
    const fetchTask = fetchFile(pool, request, prefix ?? EMPTY_FILE_PREFIX, (_, bytes) => {
      writer.add(bytes);
      progress.advance(bytes.length);
    });
    const { foreignSource, isPrefixForeign, missing, problems } = yield* withSyncBackPressure(backup.parts, fetchTask);
    if (
      prefix !== undefined &&
      (isPrefixForeign || foreignSource !== undefined || missing[0]?.from === prefix.length)
    ) {
      prefix = undefined;
    } else if (foreignSource !== undefined && !excludedSources.includes(foreignSource)) {
      excludedSources.push(foreignSource);
    } else if (missing.length > 0) {
      const details = withFields`serviceId=${serviceId} name=${file.name} ${rangesText(missing)}: ${problemsText(problems)}`;
      throw new AeronError('SNAPSHOT_UNUSABLE', withFields`no intact copy of a service file was found: ${details}`);
    } else {
      return writer.parts;
    }
  }
}

/**
 * Whether `known` can be a prefix of `file`, judging by lengths and abandoned ranges only. Block checksums verify the
 * prefix later, but cannot verify across an abandoned range.
 */
function mayStartWith(file: ListedFile, known: ListedFile): boolean {
  const isStillAbandoned = known.abandoned.every((old) =>
    file.abandoned.some(({ from, to }) => from <= old.from && old.to <= to),
  );
  const isBoundaryVerifiable = !file.abandoned.some(({ from, to }) => from <= known.length && known.length < to);
  return known.length <= file.length && isStillAbandoned && isBoundaryVerifiable;
}

/** Runs a task that adds parts, and pauses it while too many parts are waiting for their sync. */
function* withSyncBackPressure<Result>(store: PartStore, task: Task<Result>): Task<Result> {
  try {
    for (;;) {
      const step = store.poll() ? task.next() : undefined;
      if (step?.done === true) {
        return step.value;
      }
      yield step?.value ?? 'SYNC_PARTS';
    }
  } finally {
    task.return(undefined as never);
  }
}

class FilePartWriter {
  parts: BackupPart[] = [];
  readonly #store: PartStore;
  #buffer = new Uint8Array(0);
  #bufferedLength = 0;
  #directory = '';
  /** The positions at which parts must end, in descending order. */
  #splitPositions: number[] = [];

  constructor(store: PartStore) {
    this.#store = store;
  }

  /**
   * Starts a file.
   *
   * @param oldParts the parts of an earlier copy of this file. The new copy is split into parts at the same positions,
   *   so that it recreates the same parts. If one of them was corrupt, this also repairs the older restore points that
   *   reference it.
   */
  begin(
    { serviceId, length }: Omit<PointFile, 'parts'>,
    prefix: readonly BackupPart[],
    oldParts: readonly BackupPart[],
  ): void {
    this.parts = [...prefix];
    this.#bufferedLength = 0;
    this.#directory = `service-files/${serviceId}`;
    const ends = oldParts.slice(prefix.length).map(({ endPosition }) => endPosition);
    this.#splitPositions = [length, ...ends.filter((end) => end < length).reverse()];
    if (this.#buffer.length < Math.min(length, PART_LENGTH)) {
      this.#buffer = new Uint8Array(Math.min(length, PART_LENGTH));
    }
  }

  add(bytes: Uint8Array): void {
    for (let rest = bytes; rest.length > 0;) {
      const position = this.parts.at(-1)?.endPosition ?? 0;
      const splitPosition = this.#splitPositions.at(-1) as number;
      const partLength = Math.min(splitPosition - position, PART_LENGTH);
      const chunk = rest.subarray(0, partLength - this.#bufferedLength);
      this.#buffer.set(chunk, this.#bufferedLength);
      this.#bufferedLength += chunk.length;
      rest = rest.subarray(chunk.length);
      if (this.#bufferedLength === partLength) {
        this.parts.push(this.#store.add(this.#directory, this.#buffer.subarray(0, partLength), position));
        this.#bufferedLength = 0;
        this.#splitPositions.length -= position + partLength === splitPosition ? 1 : 0;
      }
    }
  }
}
