// SPDX-License-Identifier: Apache-2.0
/**
 * A backup session, which copies from one member until something fails. A session never switches to another member,
 * because a recording id is valid only in one member's archive.
 *
 *     query ─▶ snapshots ─▶ start the log (once) ─▶ terms ─▶ follow the log ─▶ query …
 */

import { awaitDone, losslessChannel, replayFields, stopReplay } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import { addSubscription } from '@aeron/client/internal';
import { ChannelUri } from '@aeron/codecs/internal';
import type { BackupResponseFields } from '@aeron/codecs/internal-cluster';
import {
  AeronError,
  isAeronError,
  NS_PER_MS,
  type Task,
  toError,
  until,
  watchProgress,
  withFields,
  withTimeout,
} from '@aeron/core/internal';
import { memberFromEndpoints } from '../config/cluster-members.ts';
import type { MemberConfiguration } from '../consensus/addresses.ts';
import { latestSnapshots, type RecordingLogEntry, snapshotSets } from '../files/recording-log-entry.ts';
import type { FileLists } from '../files/service-file-list.ts';
import { recordedPosition } from '../recordings/archive-calls.ts';
import { copiedText, FileCopier } from '../recordings/copy-files.ts';
import { ArchiveFileSource } from '../recordings/file-sources.ts';
import { Recording } from '../recordings/recording.ts';
import { type CopySource, copySnapshots, deleteOrphanedCopies } from '../recordings/replicate.ts';
import { readFileLists } from '../recordings/snapshot-format.ts';
import type { BackupDependencies } from './backup-dependencies.ts';
import { withEndpoint } from './backup-options.ts';
import { type BackupSource, connectToSource, findSource } from './find-source.ts';
import { type RecordedLog, resumePosition } from './resume-position.ts';

/** The interval at which the backup queries the source's recording position, to detect a stalled copy. */
const STALL_CHECK_INTERVAL_NS = 1_000_000_000;
const NO_TIMESTAMP = -1;
/** The channel and stream on which the backup replays its own snapshots, to read their file lists. */
const REPLAY_TARGET = { replayChannel: 'aeron:ipc', replayStreamId: 103 };

export class BackupSession {
  readonly #dependencies: BackupDependencies;
  readonly #archive: ArchiveSession;
  readonly #liveLog: LiveLog;
  readonly #task: Task<void>;
  #sourceArchive: ArchiveSession | undefined;
  #hasCheckedServiceFiles = false;

  /** @param endpoints the members' consensus endpoints, in the order in which to try them. */
  constructor(dependencies: BackupDependencies, archive: ArchiveSession, endpoints: readonly string[]) {
    this.#dependencies = dependencies;
    this.#archive = archive;
    this.#liveLog = new LiveLog(dependencies, archive);
    this.#task = this.#run(endpoints);
  }

  /** Advances the session. @throws Error if the session has failed. The caller must then close the session. */
  poll(): void {
    this.#sourceArchive?.poll();
    this.#liveLog.poll();
    this.#task.next();
  }

  close(): void {
    this.#task.return();
    this.#liveLog.close();
    this.#sourceArchive?.close();
  }

  *#run(endpoints: readonly string[]): Task<void> {
    const dependencies = this.#dependencies;
    const backupSource = yield* this.#query(endpoints);
    const { endpoint, member, response: first } = backupSource;
    this.#sourceArchive = yield* connectToSource(dependencies, member);
    const source = { archive: this.#sourceArchive, recordingId: first.logRecordingId };
    const position = yield* this.#startPosition(source, first);
    let recordingId: number | undefined;
    let { configuration, response } = backupSource;
    while (response.memberId === first.memberId && response.logRecordingId === first.logRecordingId) {
      BackupSession.storeMembers(dependencies.memberFiles, configuration);
      yield* this.#retrieveSnapshots(source.archive, response);
      yield* deleteOrphanedCopies(this.#archive, dependencies.memberFiles);
      const problem = withFields`timed out waiting for the log to arrive from the source member: catchupChannel=${dependencies.config.catchupChannel}`;
      recordingId ??= yield* withTimeout(
        dependencies.platform.clock,
        dependencies.config.progressTimeoutNs,
        problem,
        this.#liveLog.start(source, position, response.commitPositionCounterId),
      );
      yield* this.#storeTerms(recordingId, response);
      dependencies.emitNewEntries();
      yield* this.#follow(source);
      ({ configuration, response } = yield* this.#query([endpoint]));
    }
    throw new AeronError(
      'BACKUP_NO_SOURCE',
      withFields`the backup cannot continue from this source, because its member id or log recording id changed since the backup connected: endpoint=${endpoint}`,
    );
  }

  *#query(endpoints: readonly string[]): Task<BackupSource> {
    const { config, counters, emit, enter, platform } = this.#dependencies;
    // A tool can trigger a query by changing this deadline counter. Set the next deadline before the query, because
    // setting it afterwards would overwrite a change that a tool made during the query.
    counters.queryDeadline.set(Math.floor(platform.clock.epochMs() + config.intervalNs / NS_PER_MS));
    enter('BACKUP_QUERY');
    const source = yield* findSource(this.#dependencies, endpoints);
    const { memberId, leaderMemberId, clusterMembers, snapshots } = source.response;
    emit('response', memberId, leaderMemberId, clusterMembers, this.#findStoredSnapshots(snapshots) ? [] : snapshots);
    return source;
  }

  #findStoredSnapshots(snapshots: BackupResponseFields['snapshots']): readonly RecordingLogEntry[] | undefined {
    const sets = snapshotSets(this.#dependencies.recordingLog.entries, snapshots.length - 1);
    return sets.find(([{ logPosition }]) => logPosition === snapshots[0]?.logPosition);
  }

  *#startPosition(source: RecordedLog, { snapshots }: BackupResponseFields): Task<number | undefined> {
    const { recordingId } = this.#liveLog;
    if (recordingId !== undefined) {
      return yield* resumePosition(this.#dependencies, { archive: this.#archive, recordingId }, source);
    }
    return this.#dependencies.config.initialReplayStart === 'LATEST_SNAPSHOT' ? snapshots[0]?.logPosition : undefined;
  }

  *#retrieveSnapshots({ config: source }: ArchiveSession, { snapshots }: BackupResponseFields): Task<void> {
    const { config, counters, enter, recordingLog } = this.#dependencies;
    const stored = this.#findStoredSnapshots(snapshots);
    if (snapshots.length === 0 || (stored !== undefined && this.#hasCheckedServiceFiles)) {
      return;
    }
    const from = {
      controlChannel: source.channels.request,
      controlStreamId: source.settings.controlRequestStreamId,
      responseChannel: source.settings.controlResponseChannel,
      credentialsSupplier: source.credentialsSupplier,
      replicationChannel: config.catchupChannel,
      progressTimeoutNs: config.replicationProgressTimeoutNs,
    };
    if (stored !== undefined) {
      // The snapshot is already stored, but check its service files. If the operator deleted a corrupt file, this
      // copies it again.
      const lists = yield* this.#readStoredFileLists(stored);
      yield* this.#copyFiles(from, lists, lists);
      return;
    }
    enter('SNAPSHOT_RETRIEVE');
    const copies = yield* copySnapshots(this.#archive, from, snapshots, this.#dependencies.memberFiles);
    const requiredFileLists = yield* readFileLists(this.#archive, REPLAY_TARGET, copies);
    if (requiredFileLists.some(({ length }) => length > 0)) {
      const storedFileLists = yield* this.#readStoredFileLists(latestSnapshots(recordingLog.entries) ?? []);
      yield* this.#copyFiles(from, requiredFileLists, storedFileLists);
    }
    this.#hasCheckedServiceFiles = true;
    // Add the copies to the recording log immediately, so that they are not copied again after a later failure. The
    // consensus module's entry comes last, because that entry marks the set of snapshots as complete.
    for (const copy of copies.sort((a, b) => b.serviceId - a.serviceId)) {
      recordingLog.appendSnapshot({ ...copy, timestamp: Number(copy.timestamp) });
    }
    yield* this.#dependencies.memberFiles.storeInBackground();
    counters.snapshots.increment();
  }

  /** Reads a stored snapshot's file lists. A read error is only a warning, so that newer snapshots are still copied. */
  *#readStoredFileLists(set: readonly RecordingLogEntry[]): Task<FileLists> {
    try {
      return yield* readFileLists(this.#archive, REPLAY_TARGET, set);
    } catch (cause) {
      const text = `cannot read a snapshot in the backup: ${toError(cause).message}`;
      this.#dependencies.onError(new AeronError('SNAPSHOT_DISCARDED', text, { cause }));
      return [];
    }
  }

  /** All members have the same service files, so a file that is corrupt on the source is copied from another member. */
  *#copyFiles(from: CopySource, requiredFileLists: FileLists, storedFileLists: FileLists): Task<void> {
    const { config, memberFiles, logger, platform } = this.#dependencies;
    const otherMemberSources = (memberFiles.record.backedUpConfiguration?.members ?? [])
      .map((member) => withEndpoint(from.controlChannel, memberFromEndpoints(member).archiveEndpoint))
      .filter((controlChannel) => controlChannel !== from.controlChannel)
      .map((controlChannel) => ({ ...from, controlChannel }));
    const sources = [from, ...otherMemberSources].map(
      (each) => new ArchiveFileSource(this.#archive, each, config.clusterId),
    );
    const copier = new FileCopier(platform, config.clusterDirectoryName, storedFileLists);
    const copied = yield* copier.copy(requiredFileLists, sources);
    if (copied.fileCount > 0) {
      logger.log('BACKUP_PROGRESS', withFields`the backup copied service files: ${copiedText(copied)}`);
    }
    this.#hasCheckedServiceFiles = true;
  }

  /**
   * Stores the member configuration. Call it before copying the log that these members committed. Otherwise a restore
   * could combine that log with an older configuration that has fewer voters.
   */
  static storeMembers(memberFiles: BackupDependencies['memberFiles'], configuration: MemberConfiguration): void {
    const stored = memberFiles.record.backedUpConfiguration;
    // An older configuration must not replace the stored one. The source may be a follower that has missed a change.
    if (
      configuration.changeTermId >= (stored?.changeTermId ?? -1) &&
      JSON.stringify(configuration) !== JSON.stringify(stored)
    ) {
      memberFiles.change({ backedUpConfiguration: configuration });
    }
  }

  /** Stores the snapshots' leadership term and the last term. `restore` reads all other terms from the log. */
  *#storeTerms(recordingId: number, response: BackupResponseFields): Task<void> {
    const { enter, recordingLog } = this.#dependencies;
    enter('UPDATE_RECORDING_LOG');
    const last = {
      leadershipTermId: response.lastLeadershipTermId,
      termBaseLogPosition: response.lastTermBaseLogPosition,
    };
    for (const { leadershipTermId, termBaseLogPosition } of [...response.snapshots, last]) {
      if (leadershipTermId > (recordingLog.terms.at(-1)?.leadershipTermId ?? -1)) {
        const term = { recordingId, leadershipTermId, termBaseLogPosition, timestamp: NO_TIMESTAMP };
        yield* this.#dependencies.memberFiles.storeInBackground({}, () => recordingLog.storeTerm(term));
      }
    }
  }

  /** Keeps copying the log until it is time for the next backup query. */
  *#follow(source: RecordedLog): Task<void> {
    const { counters, emit, enter } = this.#dependencies;
    const { clock } = this.#dependencies.platform;
    const isQueryDue = (): boolean => clock.epochMs() >= counters.queryDeadline.get();
    enter('BACKING_UP');
    yield* this.#catchUp(source);
    emit('caughtUp', counters.logPosition.get());
    while (!isQueryDue()) {
      const checkAtNs = clock.nanoTime() + STALL_CHECK_INTERVAL_NS;
      yield* until('FOLLOW_LOG', () => isQueryDue() || clock.nanoTime() >= checkAtNs || undefined);
      yield* this.#catchUp(source);
    }
  }

  *#catchUp(source: RecordedLog): Task<void> {
    const { config, counters, platform } = this.#dependencies;
    const targetPosition = yield* recordedPosition(source.archive, source.recordingId);
    const checkProgress = watchProgress(platform.clock, config.progressTimeoutNs, 'log replication stalled:');
    while (counters.logPosition.get() < targetPosition) {
      checkProgress(counters.logPosition.get());
      yield 'CATCH_UP';
    }
  }
}

// Copies the live log: the source's archive replays it up to the commit position, and the local archive records it.

class LiveLog {
  /** The id of the log's recording in the local archive. Undefined until the first copy starts. */
  recordingId: number | undefined;
  readonly #dependencies: BackupDependencies;
  readonly #archive: ArchiveSession;
  readonly #cleanupActions: (() => void)[] = [];
  #recording: Recording | undefined;
  #failure: Error | undefined;
  readonly #requestListener = {
    onAsyncError: (error: Error): void => {
      this.#failure ??= error;
    },
  };

  constructor(dependencies: BackupDependencies, archive: ArchiveSession) {
    this.#dependencies = dependencies;
    this.#archive = archive;
    this.recordingId = dependencies.recordingLog.terms.at(-1)?.recordingId;
  }

  /**
   * Starts to copy the log.
   * @param position the position to copy from; undefined for the start of the source's recording.
   * @returns the local recording id.
   */
  *start(source: RecordedLog, position: number | undefined, commitCounterId: number): Task<number> {
    const { aeron, config, enter, platform } = this.#dependencies;
    // Use a new session id, so that no data of an earlier replay is recorded, even if an earlier process started that
    // replay.
    const sessionId = (platform.clock.epochMs() + aeron.nextCorrelationId()) | 0;
    enter('LIVE_LOG_RECORD');
    const { channel, recording } = yield* this.#record(sessionId);
    enter('LIVE_LOG_REPLAY');
    const fields = replayFields(source.recordingId, channel, config.logStreamId, {
      position,
      boundingLimitCounterId: commitCounterId,
    });
    const replay = source.archive.request('BoundedReplayRequest', fields, this.#requestListener);
    this.#cleanupActions.push(() => stopReplay(source.archive, replay));
    yield* awaitDone('START_REPLAY', replay);
    this.recordingId = yield* recording.started();
    this.poll();
    return this.recordingId;
  }

  /** Updates the log position counter and emits `liveLogProgress`. @throws AeronError if copying has stopped. */
  poll(): void {
    const { counters, emit } = this.#dependencies;
    if (this.#failure !== undefined) {
      throw this.#failure;
    }
    if (this.#recording === undefined) {
      return;
    }
    const { failure: cause, position } = this.#recording;
    if (cause !== undefined) {
      const text = 'the member stopped sending the log: the member may be in an election, down or unreachable';
      throw isAeronError(cause, 'RECORDING_STOPPED') ? new AeronError('BACKUP_NO_SOURCE', text) : cause;
    }
    if (this.recordingId !== undefined && position > counters.logPosition.get()) {
      counters.logPosition.set(position);
      emit('liveLogProgress', position, this.recordingId);
    }
  }

  close(): void {
    for (const undo of this.#cleanupActions.splice(0)) {
      undo();
    }
  }

  /**
   * Starts the local recording. It first opens a subscription to find out which UDP port is bound. The archive then
   * shares that subscription's socket through a channel tag.
   *
   * @returns the channel to replay to, and the recording.
   */
  *#record(sessionId: number): Task<{ readonly channel: string; readonly recording: Recording }> {
    const { aeron, config, platform } = this.#dependencies;
    const { recordingId } = this;
    const uri = ChannelUri.parse(config.catchupChannel);
    const usesEphemeralPort = uri.get('endpoint')?.endsWith(':0') === true;
    uri.put('session-id', String(sessionId));
    if (usesEphemeralPort) {
      uri.put('tags', `${aeron.nextCorrelationId()},${aeron.nextCorrelationId()}`);
    }
    const pending = addSubscription(aeron, losslessChannel(uri.toString()), config.logStreamId);
    try {
      const resolvedChannel = yield* until('RESOLVE_PORT', () =>
        pending.poll(platform.clock.nanoTime())?.tryResolveChannelEndpointPort(),
      );
      if (usesEphemeralPort) {
        uri.remove('endpoint');
      }
      const source = { channel: uri.toString(), streamId: config.logStreamId, sourceLocation: 'REMOTE' } as const;
      const recording = new Recording(this.#archive, source, recordingId);
      this.#recording = recording;
      this.#cleanupActions.push(() => recording.stop());
      yield* recording.subscribed();
      const target = ChannelUri.parse(resolvedChannel);
      target.remove('tags');
      return { channel: target.toString(), recording };
    } finally {
      pending.cancel();
    }
  }
}
