// SPDX-License-Identifier: Apache-2.0
/**
 * The command `salvage`, for a corrupt member that no other member can repair. The member continues from its newest
 * intact snapshots and the intact log after them. The command copies that data to new recordings, and then updates the
 * member record atomically. See docs/internals/recovery.md#salvage.
 */
import {
  type ArchivedRecording,
  assembleMessages,
  importRecordings,
  readCommitFile,
  type StoredFrame,
  storedRecordings,
} from '@aeron/archive/internal';
import { AeronError, EXIT_SUCCESS, type MessageText, Progress, type Task, withFields } from '@aeron/core/internal';
import { votersOf } from '../consensus/configuration.ts';
import { isSeedSnapshot } from '../consensus/plan-recovery.ts';
import { FIXES } from '../consensus/start-rejections.ts';
import { MemberFiles } from '../files/member-files.ts';
import { type MemberRecord, readNewestCopy, validEntries } from '../files/member-record.ts';
import { latestSnapshots, type RecordingLogEntry, snapshotSets } from '../files/recording-log-entry.ts';
import { clearRemovalMarker } from '../files/removal-marker.ts';
import { recordingIdentity } from '../module/recovery/inspect-disk.ts';
import { stopOrInfinity } from '../recordings/snapshot-format.ts';
import { timeText } from '../restore-points/manifest.ts';
import { SnapshotAndLogReader } from '../restore-points/read-point.ts';
import { whileStopped } from './mark-files.ts';
import {
  describeIncarnation,
  type NewIncarnation,
  prepareIncarnation,
  replaceEntries,
  singleMemberIncarnation,
} from './new-incarnation.ts';
import { archiveDirectoryOf, corruptionMessage, findMemberLog } from './stored-log.ts';
import { type ClusterToolContext, fail, runDiskTask } from './tool-context.ts';

/** Disk space needed for the catalog and the commit files, in addition to the copied data, in bytes. */
const METADATA_ALLOWANCE_BYTES = 128 * 1024;
const NOTHING_TO_SALVAGE_ADVICE = `${FIXES.RESTORE}. ${FIXES.BOOTSTRAP}`;

/** The recordings of a stopped member, and the corruption found in them. */
class SalvageSource {
  readonly archiveDirectory: string;
  readonly entries: readonly RecordingLogEntry[];
  readonly log: ArchivedRecording;
  /** One sentence for each instance of corruption found while reading. */
  readonly findings = new Set<string>();
  readonly #progress: Progress;
  readonly #recordings: ReadonlyMap<number, ArchivedRecording>;

  constructor(
    { directory, platform: { clock, files }, printProgress, settings }: ClusterToolContext,
    { recordingLog, logOrigin }: MemberRecord,
  ) {
    const archiveHint = 'If the archive directory is elsewhere, specify it with --archive-dir';
    this.archiveDirectory =
      archiveDirectoryOf(files, directory, settings.archiveDirectoryName) ??
      reject(
        withFields`the member's archive was not found: path=${directory}. ${archiveHint}. ${NOTHING_TO_SALVAGE_ADVICE}`,
      );
    this.#recordings = storedRecordings(files, this.archiveDirectory) ?? new Map();
    this.entries = validEntries(recordingLog) ?? [];
    const log = findMemberLog(this.#recordings, this.entries, logOrigin);
    if (log === undefined) {
      reject(
        withFields`the archive does not contain this member's log: path=${this.archiveDirectory}. ${archiveHint}. ${NOTHING_TO_SALVAGE_ADVICE}`,
      );
    }
    // Rejects recordings without a commit file, because a copy would give valid checksums to unverified data.
    const idsWithoutCommitFile = this.oldRecordingIds.filter(
      (id) =>
        this.entries.some((each) => each.isValid && each.recordingId === id) &&
        readCommitFile(files, this.archiveDirectory, id).record === undefined,
    );
    if (logOrigin !== undefined && idsWithoutCommitFile.length > 0) {
      reject(
        withFields`a commit file is corrupt: recordingIds=${idsWithoutCommitFile}. Start the member once, which recreates the file, and then run salvage again`,
      );
    }
    this.log = log;
    this.#progress = new Progress(clock, printProgress);
  }

  /** The recording ids in the member record, plus the ids of copies that an interrupted salvage left behind. */
  get oldRecordingIds(): number[] {
    const listed = this.entries.flatMap((each) =>
      each.type === 'STANDBY_SNAPSHOT' ? [] : (this.#recordings.get(each.recordingId) ?? []),
    );
    const recordingIdentities = new Set(listed.map(recordingIdentity));
    return [...this.#recordings.values()]
      .filter((each) => recordingIdentities.has(recordingIdentity(each)))
      .map((each) => each.recordingId);
  }

  *readFrames({ frames, recordingId }: ArchivedRecording, from: number, to: number): Generator<StoredFrame> {
    const onCorrected = (position: number) =>
      this.findings.add(
        `A single-bit error was corrected using the checksum: recordingId=${recordingId} position=${position}`,
      );
    let position = from;
    this.#progress.begin(`reading recording ${recordingId}`, to - from);
    for (const frame of frames(from, to, onCorrected)) {
      this.#progress.advance(frame.endPosition - position);
      position = frame.endPosition;
      yield frame;
    }
  }

  /** Verifies a snapshot by reading every frame. @throws Error if it is missing or corrupt. */
  verifiedSnapshotOf(entry: RecordingLogEntry): Snapshot {
    const stored = this.#recordings.get(entry.recordingId);
    if (stored === undefined || stored.stopPosition < 0) {
      throw new AeronError(
        'SNAPSHOT_UNUSABLE',
        withFields`a snapshot recording is missing from the archive: recordingId=${entry.recordingId}`,
      );
    }
    for (const _ of this.readFrames(stored, 0, stored.stopPosition)) {
      // Reading a frame verifies it.
    }
    return {
      ...entry,
      recording: { ...stored, messages: (from, to) => assembleMessages(this.readFrames(stored, from, to)) },
    };
  }
}

type Snapshot = RecordingLogEntry & { readonly recording: ArchivedRecording };

/** The snapshots and the log that the salvage keeps. The reader has stopped at the end of the last intact entry. */
interface SalvagedData {
  readonly snapshots: readonly Snapshot[];
  readonly reader: SnapshotAndLogReader;
}

export function salvage(context: ClusterToolContext): Promise<number> {
  return whileStopped(context, async () => {
    const { directory, platform, print, settings } = context;
    const record = readNewestCopy(platform.files, directory);
    const { configuration, memberId = -1 } = record ?? {};
    if (record === undefined || !configuration?.members.some(({ id }) => id === memberId)) {
      reject(withFields`the directory has no intact member record: path=${directory}`);
    }
    const source = new SalvageSource(context, record);
    const salvaged = await runDiskTask(context, findSalvageable(source));
    const hasOtherVoters = votersOf(configuration, memberId).otherIds.length > 0;
    const { logPosition } = salvaged.reader;
    // A snapshot whose position is outside the log is not a valid starting point, so `force-new-cluster` may reject
    // such a member.
    const isPositionWithinLog = logPosition >= source.log.startPosition && logPosition <= stopOrInfinity(source.log);
    const isIntact = source.findings.size === 0 && isPositionWithinLog && logPosition >= record.commitPosition;
    if (hasOtherVoters && isIntact && record.repairCause === undefined) {
      const advice = `Start the member unchanged, unless a majority of the voters is permanently lost. ${FIXES.FORCE}`;
      return fail(context, `nothing was changed, because this member is intact: path=${directory}. ${advice}`);
    }
    const incarnation = singleMemberIncarnation(context, { ...record, configuration }, logPosition);
    describeSalvaged(context, source, salvaged, record.commitPosition);
    describeIncarnation(context, incarnation, salvaged.reader.isTyped);
    if (settings.isDryRun) {
      print('This was a dry run: nothing was changed.');
      return EXIT_SUCCESS;
    }
    const recordingIds = await runDiskTask(context, copySalvaged(context, source, salvaged));
    commitSalvage(context, source, salvaged, incarnation, recordingIds);
    print(
      `The member is salvaged. Start it${hasOtherVoters ? `, and then add the other members one at a time. ${FIXES.JOIN}` : '.'}`,
    );
    print('Starting the member deletes the discarded data. To keep it for analysis, copy the directories first.');
    return EXIT_SUCCESS;
  });
}

function* findSalvageable(source: SalvageSource): Task<SalvagedData> {
  const { log } = source;
  const salvaged = newestIntactStart(source);
  const from = salvaged.reader.logPosition;
  const to = stopOrInfinity(log);
  try {
    yield* salvaged.reader.readEntries(
      from < log.startPosition ? [] : assembleMessages(source.readFrames(log, from, to)),
    );
  } catch (error) {
    source.findings.add(`The log is corrupt: ${corruptionMessage(error)}`);
  }
  return salvaged.reader.terms.length > 0 ? salvaged : failNothingIntact(source);
}

/** Finds the newest intact snapshot set. An older set would not recover more, because it needs the same later log. */
function newestIntactStart(source: SalvageSource): SalvagedData {
  const { entries, log } = source;
  const serviceCount = (latestSnapshots(entries)?.length ?? 1) - 1;
  for (const set of snapshotSets(entries, serviceCount).reverse()) {
    try {
      const snapshots = set.map((entry) => source.verifiedSnapshotOf(entry));
      return { snapshots, reader: new SnapshotAndLogReader(snapshots) };
    } catch (error) {
      source.findings.add(
        `The snapshots at logPosition=${set[0].logPosition} are corrupt: ${corruptionMessage(error)}`,
      );
    }
  }
  return log.startPosition === 0 && !entries.some(isSeedSnapshot)
    ? { snapshots: [], reader: new SnapshotAndLogReader([]) }
    : failNothingIntact(source);
}

function describeSalvaged(
  { print }: ClusterToolContext,
  source: SalvageSource,
  { reader, snapshots }: SalvagedData,
  commitPosition: number,
): void {
  const { logPosition } = reader;
  const snapshotPosition = snapshots[0]?.logPosition ?? 'none';
  const lastEntryTime = timeText(reader.timeMs);
  const endPosition = Math.max(logPosition, commitPosition, source.log.stopPosition);
  const lostBytes = endPosition - logPosition;
  source.findings.forEach((finding) => void print(finding));
  print(`retained: snapshotPosition=${snapshotPosition} logPosition=${logPosition} lastEntryTime=${lastEntryTime}`, {
    logPosition,
    lastEntryTime,
    lostBytes,
  });
  if (lostBytes === 0) {
    print("discarded: nothing, as far as this member's files show");
    return;
  }
  print(withFields`discarded: lostBytes=${lostBytes} endPosition=${endPosition}`);
  const examples = ': commands, messages, consumer progress, deletions and revoked grants';
  print(`The discarded data includes every call after ${lastEntryTime}${reader.isTyped ? examples : ''}.`);
  print(
    withFields`Restoring a backup loses less data if its newest restore point is beyond logPosition=${logPosition}. Check with list-points.`,
  );
}

/** Copies the intact log and snapshots to new recordings. @returns their ids, starting with the log's id. */
function copySalvaged(
  { platform: { files } }: ClusterToolContext,
  source: SalvageSource,
  { snapshots, reader }: SalvagedData,
): Task<number[]> {
  const path = source.archiveDirectory;
  const copyOf = (stored: ArchivedRecording, startPosition: number, stopPosition: number) => {
    const { frames: _, messages: __, recordingId: ___, ...descriptor } = stored;
    const stopTimestamp = Math.max(stored.stopTimestamp, reader.timeMs);
    const info = { ...descriptor, startPosition, stopPosition, stopTimestamp };
    return { info, frames: source.readFrames(stored, startPosition, stopPosition) };
  };
  const copies = [
    copyOf(source.log, snapshots[0]?.logPosition ?? 0, reader.logPosition),
    ...snapshots.map(({ recording }) => copyOf(recording, 0, recording.stopPosition)),
  ];
  const neededBytes = copies.reduce(
    (sum, { info }) => sum + info.stopPosition - info.startPosition,
    METADATA_ALLOWANCE_BYTES,
  );
  if (files.usableSpace(path) < neededBytes) {
    const details = withFields`path=${path} neededBytes=${neededBytes} usableBytes=${files.usableSpace(path)}`;
    reject(
      withFields`insufficient disk space for a copy of the salvaged data: ${details}. Free disk space, or move the directories to a larger disk`,
    );
  }
  return importRecordings(files, path, copies);
}

function commitSalvage(
  context: ClusterToolContext,
  source: SalvageSource,
  salvaged: SalvagedData,
  incarnation: NewIncarnation,
  recordingIds: readonly number[],
): void {
  const { directory, platform, print } = context;
  const files = new MemberFiles(platform, directory, { canRepair: true, onError: (error) => print(error.message) });
  const changes = {
    commitPosition: incarnation.logPosition,
    lostSnapshotPosition: undefined,
    logOrigin: undefined,
    divergence: undefined,
    pendingCopies: [],
    retiredRecordingIds: [...new Set([...files.record.retiredRecordingIds, ...source.oldRecordingIds])],
  };
  try {
    clearRemovalMarker(platform.files, directory);
    const editLog = (): void => replaceEntries(files, salvaged.snapshots, salvaged.reader.terms, recordingIds);
    prepareIncarnation(context, files, incarnation, editLog, changes);
  } finally {
    files.close();
  }
}

function failNothingIntact({ findings }: SalvageSource): never {
  return reject(
    ['neither a snapshot set nor the start of the log is intact', ...findings, NOTHING_TO_SALVAGE_ADVICE].join('. '),
  );
}

function reject(reason: MessageText): never {
  throw new AeronError('FILE_ACCESS', withFields`nothing was changed, because ${reason}`);
}
