// SPDX-License-Identifier: Apache-2.0
/**
 * Tracks the corruption in the files of a service, and repairs it while the service runs. See
 * docs/internals/recovery.md#service-files.
 *
 *     reported  ─▶ verify the file ─▶ ask the other members ─▶ ask whether the log can write it again ─▶ wait ─┐
 *                        ▲───────────────────────────────────────────────────────────────────────────────────┘
 */
import { RewriteRequestFlyweight } from '@aeron/codecs/internal-cluster';
import {
  AeronError,
  AgentTerminationError,
  Backoff,
  type Platform,
  plainText,
  type Task,
  toError,
  withFields,
  withPolling,
} from '@aeron/core/internal';
import { parseClusterMembers } from '../config/cluster-members.ts';
import { FIXES } from '../consensus/start-rejections.ts';
import { addRange, type ByteRange, lengthOfRanges, rangeAt, rangesText, subtractRanges } from '../files/byte-ranges.ts';
import { type BlockRange, blockRangesOutside, DISK_STEP } from '../files/file-block-reader.ts';
import type { FileBlock } from '../files/file-blocks.ts';
import {
  deleteIfPresent,
  describeCorruption,
  fileCorruptionText,
  fileFix,
  filePath,
  type IncompleteFile,
  inspectFile,
  markFile,
} from '../files/service-file-list.ts';
import { restartRequest } from '../protocol/restart-request.ts';
import { problemsText, SourcePool } from '../recordings/fetch-file.ts';
import type { FileSource, MemberArchive } from '../recordings/file-sources.ts';
import { repairBlocks, SOURCE_CONNECT_TIMEOUT_NS } from '../recordings/repair-blocks.ts';
import type { FileStore, StoredFile } from './file-store.ts';
import type { CorruptionListener, FileCorruption } from './service-files.ts';
import type { SharedDependencies } from './shared-dependencies.ts';

/** Corruption is reported as `isRepairing` for at most this long. Readers wait, and then learn of the corruption. */
const MAX_READER_WAIT_NS = 5e9;
const MIN_BACKOFF_NS = 1.5e9;
/**
 * The maximum delay between repair attempts. It is well above 5 s, because each attempt reads from the other members,
 * and each read stops those members from deleting old data for 5 s.
 */
const MAX_BACKOFF_NS = 12e9;
const NO_RANGES: readonly ByteRange[] = [];

interface OnlineFileRepairDependencies extends SharedDependencies {
  readonly platform: Pick<Platform, 'clock' | 'files'>;
  readonly store: FileStore;
  readonly corruptBytes: { set(value: number): void };
  readonly openSource: (archive: MemberArchive) => FileSource;
}

class UnverifiedFile {
  readonly file: StoredFile;
  /** Whether there may be more corruption than `corrupt` lists. */
  needsCheck = true;
  /**
   * Whether a peer has reported the corruption, but this member has not run into it. If so, it requests no rewrite from
   * the log, because that needs a restart, which a peer must not be able to trigger.
   */
  isOnlyReportedByPeer = false;
  /** The corrupt ranges that scans have found since the last check started. */
  scannedRanges = NO_RANGES;
  corrupt: readonly BlockRange[] = [];
  /** The ranges that the last attempt could not repair, and the other members' responses to that attempt. */
  unrepairedRanges = NO_RANGES;
  responses = '';
  mayHaveCopy = true;
  /** Set when the running attempt's results are stale, so that another attempt follows immediately. */
  mustRetry = false;
  /** The ranges that the member could not repair when it started. Another restart would not repair them either. */
  loadedRanges = NO_RANGES;
  /** A replay of the log can't rewrite any part of the file before this position. */
  unwritableEnd = 0;
  /** The end of the range whose rewrite from the log was requested. Set until the consensus module responds. */
  requestedRewriteEnd: number | undefined;
  problem = 'blocks are corrupt';
  reportedRanges = NO_RANGES;
  reportedLoss = '';
  foundNs = 0;
  retryAtNs = 0;
  readonly backoffNs = new Backoff(MIN_BACKOFF_NS, MAX_BACKOFF_NS);

  constructor(file: StoredFile) {
    this.file = file;
  }
}

export class OnlineFileRepair implements CorruptionListener {
  /** The archives of the other members, as the consensus module listed them. */
  archives: readonly MemberArchive[] = [];
  /** When the next round of repair attempts starts. */
  dueNs = Number.POSITIVE_INFINITY;
  readonly #dependencies: OnlineFileRepairDependencies;
  readonly #unverifiedFiles = new Map<string, UnverifiedFile>();
  #round: Task<void> | undefined;

  constructor(dependencies: OnlineFileRepairDependencies) {
    this.#dependencies = dependencies;
  }

  get isBusy(): boolean {
    return this.#round !== undefined;
  }

  corruptionAt(name: string, position: number): FileCorruption | undefined {
    const unverified = this.#unverifiedFiles.get(name);
    // Merges adjacent corrupt ranges, because the caller sees them as one range and may abandon all of it.
    const blockRange =
      unverified &&
      rangeAt(unverified.scannedRanges.reduce<readonly ByteRange[]>(addRange, unverified.corrupt), position);
    if (
      unverified === undefined ||
      blockRange === undefined ||
      !this.#isLive(unverified) ||
      rangeAt(unverified.file.abandoned, position) !== undefined
    ) {
      return undefined;
    }
    const isAwaitingRewrite = unverified.requestedRewriteEnd !== undefined && blockRange.to > unverified.unwritableEnd;
    if (subtractRanges(blockRange, unverified.unrepairedRanges).length === 0 && !isAwaitingRewrite) {
      return {
        isRepairing: false,
        mayHaveCopy: unverified.mayHaveCopy,
        problem: `${unverified.problem}; ${unverified.responses}`,
      };
    }
    const isRepairing = this.#dependencies.platform.clock.nanoTime() < unverified.foundNs + MAX_READER_WAIT_NS;
    return {
      isRepairing,
      mayHaveCopy: true,
      problem: `${unverified.problem}; the search for an intact copy is still running`,
    };
  }

  foreignRanges(name: string): readonly ByteRange[] {
    return this.#unverifiedFiles.get(name)?.corrupt.filter(({ isForeign }) => isForeign) ?? NO_RANGES;
  }

  onScanned(name: string, blocks: readonly FileBlock[]): void {
    const existing = this.#unverifiedFiles.get(name);
    for (const { position: from, end: to, bytes } of blocks) {
      if (bytes === undefined) {
        this.onFound(name, [{ from, to }]);
      } else if (existing !== undefined && rangeAt(existing.unrepairedRanges, from) !== undefined) {
        this.#retryNow(existing); // the block is intact again, so an operator repaired it
      }
    }
  }

  /** Starts a repair, unless all of the corruption is already known. */
  onFound(name: string, ranges: readonly ByteRange[]): void {
    const existing = this.#unverifiedFiles.get(name);
    if (existing?.isOnlyReportedByPeer && ranges.length > 0) {
      existing.isOnlyReportedByPeer = false;
      this.retryRepair(name);
    }
    for (const range of subtractAll(subtractAll(ranges, existing?.corrupt ?? []), existing?.scannedRanges ?? [])) {
      const unverified = this.#scheduleCheck(name);
      unverified.scannedRanges = addRange(unverified.scannedRanges, range);
    }
  }

  /** Schedules the verification of a file that another member or a backup reported as corrupt. */
  onReported(name: string): void {
    const isNew = !this.#unverifiedFiles.has(name);
    this.#scheduleCheck(name).isOnlyReportedByPeer ||= isNew;
  }

  /** Registers a corrupt file that the member could not repair at startup. */
  onLoaded({ file, corrupt, problem }: IncompleteFile): void {
    const info = { corrupt, problem, loadedRanges: corrupt, unwritableEnd: corrupt.at(-1)?.to ?? 0 };
    Object.assign(this.#scheduleCheck(file.name), info);
    this.#updateCounter();
    this.#writeMarkerFile(file.name, 'unverified');
  }

  retryRepair(name: string): void {
    const unverified = this.#unverifiedFiles.get(name);
    if (unverified !== undefined) {
      unverified.mustRetry = true;
      unverified.unrepairedRanges = NO_RANGES;
      unverified.foundNs = this.#dependencies.platform.clock.nanoTime();
      this.#retryNow(unverified);
    }
  }

  onAbandoned(name: string): void {
    const unverified = this.#unverifiedFiles.get(name);
    if (unverified !== undefined) {
      this.#retryNow(unverified);
    }
  }

  onNeeded(name: string, position: number): never {
    const { config, state, store, ioObserver } = this.#dependencies;
    const problem = `the service needs a file block that is corrupt: position=${position}`;
    const text = fileCorruptionText(store.directory, name, problem);
    const isNew = rangeAt(this.#unverifiedFiles.get(name)?.loadedRanges ?? [], position) === undefined;
    const voters = state.members === undefined ? [] : parseClusterMembers(state.members.voters);
    const hasOtherVoters = voters.some(({ id }) => id !== state.members?.memberId);
    ioObserver.termination ??=
      this.#writeMarkerFile(name, 'unverified') && (isNew || (hasOtherVoters && this.#writeMarkerFile(name, 'needed')))
        ? restartRequest(text)
        : new AgentTerminationError(`${text}. ${fileFix(config.clusterDirectoryName)}. ${FIXES.RESTORE}`);
    throw ioObserver.termination;
  }

  /** Restarts the service. The next start verifies the file, and rewrites its tail from the log. */
  onLostWrites(name: string, problem: string): never {
    const { store, ioObserver } = this.#dependencies;
    ioObserver.termination ??= restartRequest(fileCorruptionText(store.directory, name, problem));
    this.#writeMarkerFile(name, 'unverified');
    throw ioObserver.termination;
  }

  onRewriteRejection({ serviceId, name }: { readonly serviceId: number; readonly name: string }): void {
    const unverified = this.#unverifiedFiles.get(name);
    if (serviceId === this.#dependencies.config.serviceId && unverified?.requestedRewriteEnd !== undefined) {
      unverified.unwritableEnd = unverified.requestedRewriteEnd;
      unverified.requestedRewriteEnd = undefined;
      this.#onStillCorrupt(unverified);
    }
  }

  poll(nowNs: number): number {
    const { state, store } = this.#dependencies;
    if (store.unverifiedFiles.size > 0) {
      for (const { name } of [...store.unverifiedFiles].filter((file) => this.#isLive({ file }))) {
        this.#scheduleCheck(name);
      }
      store.unverifiedFiles.clear();
    }
    // Wait until the other members are known. The consensus module lists them before the service joins the log, unless
    // it is a Java module.
    if (nowNs >= this.dueNs && (state.members !== undefined || state.memberId >= 0)) {
      this.#round ??= this.#runRound(nowNs);
    }
    const step = this.#round?.next();
    if (step?.done === true) {
      this.#round = undefined;
    }
    return step?.value === DISK_STEP ? 1 : 0;
  }

  close(): void {
    this.#round?.return();
  }

  #scheduleCheck(name: string): UnverifiedFile {
    const { platform, store } = this.#dependencies;
    const unverified = this.#unverifiedFiles.getOrInsertComputed(
      name,
      () => new UnverifiedFile(store.live.get(name) as StoredFile),
    );
    unverified.needsCheck = true;
    unverified.foundNs = platform.clock.nanoTime();
    unverified.backoffNs.reset();
    this.#retryNow(unverified);
    return unverified;
  }

  #retryNow(unverified: UnverifiedFile): void {
    unverified.retryAtNs = this.dueNs = Number.NEGATIVE_INFINITY;
  }

  #isLive({ file }: { readonly file: StoredFile }): boolean {
    return this.#dependencies.store.live.get(file.name) === file;
  }

  /** Makes one repair attempt for each file whose retry time has come. Files with waiting readers come first. */
  *#runRound(startNs: number): Task<void> {
    const { openSource, platform } = this.#dependencies;
    const pool = new SourcePool(platform.clock, this.archives.map(openSource), SOURCE_CONNECT_TIMEOUT_NS);
    try {
      for (;;) {
        const all = [...this.#unverifiedFiles.values()];
        const filesToAttempt = all.filter(({ needsCheck, retryAtNs }) => needsCheck || retryAtNs <= startNs);
        const unverified = filesToAttempt.find(({ scannedRanges: scanned }) => scanned.length > 0) ?? filesToAttempt[0];
        if (unverified === undefined) {
          this.dueNs = all.reduce((dueNs, { retryAtNs }) => Math.min(dueNs, retryAtNs), Number.POSITIVE_INFINITY);
          return;
        }
        yield* this.#runUntilFileIsDeleted(unverified, withPolling(pool, this.#attemptRepair(unverified, pool)));
        this.#updateCounter();
        yield DISK_STEP;
      }
    } finally {
      pool.close();
    }
  }

  /** Runs the task only as long as the file is not deleted, because a write would re-create a deleted file. */
  *#runUntilFileIsDeleted(unverified: UnverifiedFile, task: Task<void>): Task<void> {
    while (this.#isLive(unverified)) {
      const step = task.next();
      if (step.done === true) {
        return;
      }
      yield step.value;
    }
    this.#unverifiedFiles.delete(unverified.file.name);
  }

  *#attemptRepair(unverified: UnverifiedFile, pool: SourcePool): Task<void> {
    const { config, platform, store } = this.#dependencies;
    const { file } = unverified;
    const isRetry = !unverified.needsCheck;
    unverified.mustRetry = false;
    yield* this.#verifyFile(unverified);
    try {
      const { serviceId } = config;
      const target = { files: platform.files, directory: store.directory, serviceId, file: file.written, isRetry };
      const { problems, writtenLength } = yield* repairBlocks(pool, target, unverified.corrupt);
      if (writtenLength > 0) {
        yield* this.#verifyFile(unverified, true);
      }
      const fallback =
        pool.sources.length === 0 ? 'there is no other member' : 'the repaired data did not persist on disk';
      unverified.responses = problemsText(problems) || fallback;
      unverified.mayHaveCopy = pool.sources.some((source) => !problems.has(source) || !pool.hasResponded(source));
    } catch (error) {
      unverified.mayHaveCopy = true;
      unverified.responses = `failed to write the repaired data: ${toError(error).message}`;
    }
    unverified.corrupt = unverified.corrupt.flatMap((each) => blockRangesOutside(each, file.abandoned));
    if (unverified.mustRetry) {
      return; // `retryAtNs` is unchanged, so another attempt follows immediately
    }
    unverified.unrepairedRanges = unverified.corrupt;
    unverified.retryAtNs = platform.clock.nanoTime() + unverified.backoffNs.next();
    if (unverified.corrupt.length > 0) {
      this.#onStillCorrupt(unverified);
    } else if (!unverified.needsCheck) {
      this.#onRepaired(unverified);
    }
  }

  /** Verifies the whole file if it may have new corruption, and otherwise only the ranges known to be corrupt. */
  *#verifyFile(unverified: UnverifiedFile, isKnownRangesOnly = !unverified.needsCheck): Task<void> {
    const { onError, platform, store } = this.#dependencies;
    const { file, scannedRanges: scanned } = unverified;
    const existing = unverified.corrupt.flatMap((each) => blockRangesOutside(each, file.abandoned));
    unverified.needsCheck &&= isKnownRangesOnly;
    const inspection = yield* inspectFile(
      platform.files,
      store.directory,
      file.written,
      isKnownRangesOnly ? existing : undefined,
    );
    store.release(file);
    unverified.corrupt = inspection.corrupt;
    unverified.problem = inspection.problem;
    unverified.scannedRanges = isKnownRangesOnly
      ? unverified.scannedRanges
      : subtractAll(unverified.scannedRanges, scanned);
    this.#updateCounter();
    if (subtractAll(inspection.corrupt, unverified.reportedRanges).length > 0) {
      unverified.reportedRanges = inspection.corrupt.reduce(addRange, unverified.reportedRanges);
      this.#writeMarkerFile(file.name, 'unverified');
      const text = `${fileCorruptionText(store.directory, file.name, describeCorruption(inspection))}; the member is searching for an intact copy`;
      onError(new AeronError('FILE_CORRUPT', text));
    }
  }

  #onStillCorrupt(unverified: UnverifiedFile): void {
    const { config, link, onError, store } = this.#dependencies;
    const { name } = unverified.file;
    const end = unverified.unrepairedRanges.at(-1)?.to;
    if (end === undefined || unverified.requestedRewriteEnd !== undefined || unverified.isOnlyReportedByPeer) {
      return;
    }
    // The rewrite needs a restart. Write the marker file first, as it tells the next start which file to repair.
    if (end > unverified.unwritableEnd && link.hasExtendedProtocol && this.#writeMarkerFile(name, 'unverified')) {
      unverified.requestedRewriteEnd = end;
      link.post(new RewriteRequestFlyweight(), { serviceId: config.serviceId, end, name });
    } else if (unverified.reportedLoss !== plainText(rangesText(unverified.unrepairedRanges))) {
      unverified.reportedLoss = plainText(rangesText(unverified.unrepairedRanges));
      const details = withFields`path=${filePath(store.directory, name)} ${rangesText(unverified.unrepairedRanges)}; ${unverified.responses}`;
      const advice = `The member continues to serve other data and keeps retrying. ${fileFix(config.clusterDirectoryName)}`;
      onError(
        new AeronError('FILE_ACCESS', withFields`part of a service file is still corrupt: ${details}. ${advice}`),
      );
    }
  }

  #onRepaired({ file, reportedRanges: reported }: UnverifiedFile): void {
    const { logger, onError, platform, store } = this.#dependencies;
    const repaired = subtractAll(reported, file.abandoned);
    this.#unverifiedFiles.delete(file.name);
    if (repaired.length > 0) {
      logger.log(
        'REPAIR_PROGRESS',
        withFields`service file repaired: path=${filePath(store.directory, file.name)} ${rangesText(repaired)}`,
      );
    }
    try {
      deleteIfPresent(platform.files, filePath(store.directory, file.name, 'unverified'));
    } catch (error) {
      onError(toError(error));
    }
  }

  #updateCounter(): void {
    const ranges = [...this.#unverifiedFiles.values()].flatMap(({ corrupt }) => corrupt);
    this.#dependencies.corruptBytes.set(lengthOfRanges(ranges));
  }

  /** Writes a marker file for the next start. @returns whether that succeeded. */
  #writeMarkerFile(name: string, kind: 'unverified' | 'needed'): boolean {
    const { onError, platform, store } = this.#dependencies;
    try {
      markFile(platform.files, store.directory, name, kind);
      return true;
    } catch (error) {
      onError(toError(error));
      return false;
    }
  }
}

function subtractAll(ranges: readonly ByteRange[], others: readonly ByteRange[]): ByteRange[] {
  return ranges.flatMap((range) => subtractRanges(range, others));
}
