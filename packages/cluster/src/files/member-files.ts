// SPDX-License-Identifier: Apache-2.0
/**
 * The verified files of a member: its votes, terms and snapshot entries, and the progress of a repair. See ADR 105.
 *
 * A change is atomic, and durable when the call returns. It is synced after each of these steps:
 *
 *     first state copy ─▶ recording.log and node-state.dat ─▶ second state copy
 */
import { AeronError, ConfigurationError, type Files, replaceIfUnreadable, toError } from '@aeron/core/internal';
import { judgeRecordingLog, lastTermId, plausibleEntries } from './judge-recording-log.ts';
import { MemoryFile } from './memory-file.ts';
import { NO_VOTE, NODE_STATE_FILE_NAME } from './node-state-file.ts';
import { RECORDING_LOG_NAME, RecordingLog } from './recording-log.ts';
import { recoverState } from './recover-state.ts';
import { type MemberState, STATE_COPY_NAMES } from './state-copy.ts';
import { REJOIN_FILE_NAME, StateDirectory } from './state-directory.ts';

const [FIRST_COPY, SECOND_COPY] = STATE_COPY_NAMES;

export interface MemberFilesOptions {
  /** Whether other members can replace a state that is lost. */
  readonly canRepair: boolean;
  /** Milliseconds since 1970. A new directory is marked with it. */
  readonly nowMs: number;
  /** Number of members in the list. It must not be lower than at the last start. */
  readonly memberCount?: number;
  /** The term that old releases kept in the mark file. It is used if the directory has no node state. */
  readonly initialTermId?: number;
  /** Gets a warning for each file that was restored. */
  readonly onError: (error: Error) => void;
}

type Changes = Partial<Omit<MemberState, 'latestTermId' | 'recordingLog' | 'sequence'>>;

export class MemberFiles {
  readonly recordingLog: RecordingLog;
  readonly #directory: StateDirectory;
  readonly #onError: (error: Error) => void;
  readonly #logFile: MemoryFile;
  #state: MemberState;
  #durablePosition: number;
  #isChanging = false;
  /** The last change may have reached only some of the files. */
  #hasFailed = false;

  /**
   * Verifies the files, and restores or creates them.
   *
   * @throws AeronError FILE_ACCESS if nothing can repair them; ConfigurationError.
   */
  constructor(files: Files, clusterDirectory: string, options: MemberFilesOptions) {
    this.#directory = new StateDirectory(files, clusterDirectory);
    this.#onError = options.onError;
    for (const name of [...STATE_COPY_NAMES, RECORDING_LOG_NAME, NODE_STATE_FILE_NAME]) {
      const text = replaceIfUnreadable(files, this.#directory.pathOf(name));
      if (text !== undefined) {
        this.#onError(new AeronError('FILE_ACCESS', text, { category: 'WARN' }));
      }
    }
    this.#state = this.#recover(options);
    this.#durablePosition = this.#state.durablePosition;
    const path = this.#directory.pathOf(RECORDING_LOG_NAME);
    this.#logFile = new MemoryFile(path, this.#state.recordingLog, () => this.#isChanging || this.change({}));
    this.recordingLog = new RecordingLog(files, clusterDirectory, this.#logFile);
  }

  /** The state that is on the disk. */
  get state(): MemberState {
    return this.#state;
  }

  /** -1 if the member has never taken part in an election. */
  get candidateTermId(): number {
    return this.#state.vote.candidateTermId;
  }

  /** Raises the term in which the member has voted. A lower term changes nothing. */
  propose(candidateTermId: number, logPosition: number, nowMs: number): void {
    if (candidateTermId > this.candidateTermId) {
      this.change({ vote: { candidateTermId, logPosition, timestamp: Math.floor(nowMs) } });
    }
  }

  /** The position is stored with the next change, so that it costs no sync. */
  noteDurable(logPosition: number): void {
    this.#durablePosition = logPosition;
  }

  /** Lowers the stored durable position. Call before truncating. */
  limitDurable(logPosition: number): void {
    this.#durablePosition = Math.min(this.#durablePosition, logPosition);
    if (logPosition < this.#state.durablePosition) {
      this.change({});
    }
  }

  /** @param editLog changes `recordingLog` in the same atomic step. */
  change(changes: Changes, editLog?: () => void): void {
    this.#isChanging = true;
    try {
      editLog?.();
    } finally {
      this.#isChanging = false;
    }
    this.#adoptInvalidations();
    const old = this.#state;
    const next = { ...old, recordingLog: this.#logFile.content, durablePosition: this.#durablePosition, ...changes };
    if (Object.entries(next).every(([key, value]) => value === old[key as keyof MemberState])) {
      return;
    }
    next.sequence++;
    next.latestTermId = Math.max(old.latestTermId, lastTermId(this.recordingLog.entries));
    this.#hasFailed = true;
    this.#directory.writeCopy(FIRST_COPY, next);
    this.#writeShared(next, old);
    this.#directory.writeCopy(SECOND_COPY, next);
    this.#hasFailed = false;
    this.#state = next;
    this.#durablePosition = next.durablePosition;
  }

  /** Compares the files with the state in memory, and restores those that differ. */
  scrub(): void {
    const directory = this.#directory;
    const state = this.#state;
    for (const name of STATE_COPY_NAMES.filter((each) => directory.readCopy(each)?.sequence !== state.sequence)) {
      directory.writeCopy(name, state);
      this.#reportRestored(name);
    }
    if (!['same', 'edited'].includes(judgeRecordingLog(directory.read(RECORDING_LOG_NAME), state))) {
      directory.writeRecordingLog(state.recordingLog);
      this.#reportRestored(RECORDING_LOG_NAME);
    }
    if (!directory.hasVote(state.vote)) {
      directory.writeVote(state.vote);
      this.#reportRestored(NODE_STATE_FILE_NAME);
    }
  }

  /** Stores the durable position. */
  close(): void {
    try {
      if (!this.#hasFailed && this.#logFile.content === this.#state.recordingLog) {
        this.change({});
      }
    } catch (error) {
      this.#onError(toError(error));
    }
  }

  #recover({ canRepair, initialTermId = -1, memberCount, nowMs }: MemberFilesOptions): MemberState {
    const directory = this.#directory;
    const copies = STATE_COPY_NAMES.filter((name) => directory.has(name)).map((name) => directory.readCopy(name));
    const [recordingLog, nodeState] = [directory.read(RECORDING_LOG_NAME), directory.read(NODE_STATE_FILE_NAME)];
    const { state: found, damagedNames, isLost } = recoverState({ copies, recordingLog, nodeState }, nowMs);
    const reason = `damaged files have no intact copy on this member: ${damagedNames.map((name) => directory.pathOf(name))}`;
    if (isLost && !canRepair) {
      const advice = `restore the member from a backup, or delete ${STATE_COPY_NAMES.join(' and ')} to trust the other files`;
      throw new AeronError('FILE_ACCESS', `${reason}; ${advice}`);
    }
    checkMemberCount(directory, found.memberCount, memberCount);
    const state = {
      ...found,
      ...(memberCount !== undefined && { memberCount }),
      sequence: found.sequence + 1,
      isRejoining: found.isRejoining || directory.has(REJOIN_FILE_NAME),
      ...(copies.length + nodeState.length === 0 && { vote: { ...NO_VOTE, candidateTermId: initialTermId } }),
      ...(isLost && { damage: { reason, isLogEndKnown: false } }),
    };
    if (isLost) {
      directory.setAside(RECORDING_LOG_NAME);
    }
    this.#rewrite(state, isLost);
    // Otherwise a crash interrupted a change, which is not damage.
    if (!isLost && copies[0]?.sequence === copies[1]?.sequence) {
      for (const name of damagedNames) {
        this.#reportRestored(name);
      }
    }
    return state;
  }

  /** Writes all files, because after a failed sync they may be in the page cache only. The best copy comes last. */
  #rewrite(state: MemberState, isLost: boolean): void {
    const directory = this.#directory;
    const sequenceOf = (name: string): number => directory.readCopy(name)?.sequence ?? -1;
    const [worse, best] =
      sequenceOf(FIRST_COPY) > sequenceOf(SECOND_COPY) ? [SECOND_COPY, FIRST_COPY] : STATE_COPY_NAMES;
    directory.sync(best);
    if (isLost) {
      directory.writeCopy(worse, state); // before the evidence is overwritten
    }
    this.#writeShared(state);
    directory.writeCopy(worse, state);
    directory.writeCopy(best, state);
  }

  #writeShared({ isRejoining, recordingLog, vote }: MemberState, old?: MemberState): void {
    this.#directory.writeRejoining(isRejoining);
    if (recordingLog !== old?.recordingLog) {
      this.#directory.writeRecordingLog(recordingLog);
    }
    if (vote !== old?.vote) {
      this.#directory.writeVote(vote);
    }
  }

  /** A tool may invalidate snapshots while the member runs. The next write must not undo that. */
  #adoptInvalidations(): void {
    const content = this.#directory.read(RECORDING_LOG_NAME);
    if (judgeRecordingLog(content, this.#state) !== 'edited') {
      return;
    }
    const invalid = plausibleEntries(content)?.filter(({ isValid }) => !isValid) ?? [];
    for (const entry of this.recordingLog.entries) {
      if (
        invalid.some(
          ({ type, recordingId, logPosition }) =>
            type === entry.type && recordingId === entry.recordingId && logPosition === entry.logPosition,
        )
      ) {
        this.recordingLog.invalidate(entry);
      }
    }
  }

  #reportRestored(name: string): void {
    const text = `a damaged file was restored: path=${this.#directory.pathOf(name)}`;
    this.#onError(new AeronError('FILE_ACCESS', text, { category: 'WARN' }));
  }
}

/** Fewer members would have a quorum of their own, and begin a second history. */
function checkMemberCount(directory: StateDirectory, lastCount = 0, memberCount = lastCount): void {
  if (memberCount < lastCount) {
    const facts = `memberCount=${memberCount} lastMemberCount=${lastCount} path=${directory.pathOf(FIRST_COPY)}`;
    const advice = `If the other members are gone for good, delete ${STATE_COPY_NAMES.join(' and ')}; this member may lack confirmed entries`;
    throw new ConfigurationError(`aeron.cluster.members has fewer members than at the last start: ${facts}. ${advice}`);
  }
}
