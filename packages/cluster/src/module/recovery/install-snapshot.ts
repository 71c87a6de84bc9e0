// SPDX-License-Identifier: Apache-2.0
/**
 * The one remedy for a member that lacks something. See ADR 182.
 *
 *     ask the others ─▶ copy a set of snapshots ─▶ create an empty log that begins there ─▶ switch to them
 *
 * The switch is one change of the record. Before it, a restart begins again. After it, the member starts as usual, and
 * gets the rest of the log from the leader. The old recordings stay until then, if there is room for them.
 */

import { isOutOfSpace } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import { addPublication } from '@aeron/client/internal';
import {
  AeronError,
  type AgentTerminationError,
  ConfigurationError,
  isAeronError,
  NS_PER_MS,
  type Task,
  toError,
  until,
} from '@aeron/core/internal';
import { DISK_OK } from '../../consensus/disk-levels.ts';
import { type DiskQuery, type DiskReport, NULL_VALUE, type ReportedSnapshot } from '../../consensus/messages.ts';
import { NO_LOG_REASON, type RepairCause } from '../../consensus/plan-recovery.ts';
import {
  historyText,
  mayDiscardEarly,
  NO_HISTORY,
  planRejoin,
  type RejoinPlan,
  type Survey,
} from '../../consensus/plan-rejoin.ts';
import {
  awaitsHistory,
  mayFound,
  planStart,
  type StartInfo,
  type StartPlan,
  type StartRow,
} from '../../consensus/plan-start.ts';
import type { LogEnd } from '../../consensus/quorum.ts';
import { REMEDIES, refusalError, refuse, remedyText } from '../../consensus/refusals.ts';
import { randomId } from '../../files/member-record.ts';
import { type FileLists, fileRemedy, isFileDamage } from '../../files/service-file-list.ts';
import { restartRequest } from '../../protocol/restart-request.ts';
import { describeRecording, purgeRecording } from '../../recordings/archive-calls.ts';
import { Recording } from '../../recordings/recording.ts';
import { copySnapshots, memberSource } from '../../recordings/replicate.ts';
import { readFileLists } from '../../recordings/snapshot-format.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import { consensusSettings } from '../log/consensus-settings.ts';
import { type LogFormat, localLogChannel, publicationChannel } from '../log/log-channels.ts';
import { snapshotStreamIds } from '../log/module-snapshot.ts';
import type { ConfigurationExchange } from '../peers/configuration-exchange.ts';
import type { MemberInbox } from '../peers/member-inbox.ts';
import type { MemberLinks } from '../peers/member-links.ts';
import { type DiskSurvey, ofHistory } from './disk-survey.ts';
import type { InspectedDisk } from './inspect-disk.ts';
import { RepairRoom } from './make-room.ts';
import { FileRepair } from './repair-files.ts';

/** The subject of `Readiness` from the discovery of a repair cause until the member has caught up. */
export const REPAIR_SUBJECT = 'repair';

/** A longer pause between two polls does not count as listening, because the media driver may have stood still too. */
const LONGEST_POLL_GAP_NS = 200_000_000;

/** The voters that run have answered after this many election timeouts. */
const PATIENCE = 2;
/** A member that has chosen a history id answers again within this many election timeouts, unless it has ended. */
const CHOOSING_PATIENCE = 10;
const NO_SURVEY: Survey<DiskReport> = {
  disks: [],
  waitedMs: 0,
  hasReferenceMember: false,
  leadershipTermId: NULL_VALUE,
};

const ANY_FORMAT: LogFormat = { initialTermId: 0, termBufferLength: 0, mtuLength: 0 };

export type Disk = ModuleDependencies & { readonly archive: ArchiveSession };

/** The means by which a member deals with the others. They last from its start to its end. */
export interface Peers {
  readonly inbox: MemberInbox;
  readonly links: MemberLinks;
  readonly survey: DiskSurvey;
  readonly configurations: ConfigurationExchange;
}

/** Local copies of snapshots, and the empty log that begins at them. */
interface NewStart {
  readonly snapshots: readonly ReportedSnapshot[];
  readonly logRecordingId?: number;
}

interface Means {
  readonly files: FileRepair;
  readonly room: RepairRoom;
  /** Whether the old data may go before the new is here. */
  readonly mayDiscard: boolean;
}

type Decision = Extract<StartPlan, { readonly historyId: number }>;

export function canRepair({ config, roster }: ModuleDependencies): boolean {
  return config.rejoinEnabled && roster.voters.otherIds.length > 0;
}

/** A running service can't load a snapshot, so this is left to the next start. @returns the error to throw. */
export function requestInstall(dependencies: ModuleDependencies, repairCause: RepairCause): AgentTerminationError {
  try {
    if (canRepair(dependencies)) {
      dependencies.memberFiles.change({ repairCause });
    }
  } catch (error) {
    // An earlier change may have made the record too long for the disk. The restart drops that change.
    if (!isOutOfSpace(error)) {
      throw error;
    }
  }
  return restartRequest(repairCause.reason);
}

/** Stores the history that the member has founded or joined. @param more is stored in the same step. */
export function joinHistory(
  { config, memberFiles, notice }: ModuleDependencies,
  historyId: number,
  more: Parameters<ModuleDependencies['memberFiles']['change']>[0] = {},
): void {
  if (historyId !== memberFiles.record.historyId) {
    memberFiles.change({
      historyId,
      stranger: undefined,
      ...more,
      ...(historyId === NO_HISTORY && { origin: undefined }),
    });
    if (historyId !== NO_HISTORY) {
      notice(`member ${config.clusterMemberId} belongs to the cluster with historyId=${historyText(historyId)}`);
    }
  }
}

/** The dealings of a starting member with the others. It neither votes nor follows meanwhile. */
export class Installer {
  /** Whether the member has waited for others in vain. */
  hasAwaitedMembers = false;
  readonly #disk: Disk;
  readonly #peers: Peers;
  /** What the member tells the others about itself. */
  #ownInfo: Partial<DiskReport> = {};
  #leadershipTermId = NULL_VALUE;
  #lastText = '';
  /** The row of the last decision. */
  #row: StartRow | undefined;
  /** How much longer the member listens for a cluster that it may have belonged to. See ADR 181. */
  #listenNs: number;
  #polledNs: number;
  /** When each of the other voters has last asked for this member's disk. */
  readonly #askedNsById = new Map<number, number>();

  constructor(disk: Disk, peers: Peers) {
    const { configurations, inbox, survey } = peers;
    this.#disk = disk;
    this.#peers = peers;
    this.#listenNs = disk.config.foundingDelayNs;
    this.#polledNs = disk.platform.clock.nanoTime();
    inbox.onOtherConfiguration = (memberId) => configurations.sendTo(memberId);
    inbox.owners = {
      configurations: (message, origin) => configurations.onMessage(message, origin),
      rules: (message) => {
        if (message.type === 'CommitPosition' || message.type === 'NewLeadershipTerm') {
          this.#leadershipTermId = Math.max(this.#leadershipTermId, message.leadershipTermId);
        }
        survey.onMessage(message);
      },
      survey: (message) => {
        if (message.type !== 'DiskQuery') {
          survey.onMessage(message);
        } else {
          this.#answer(message);
        }
      },
    };
  }

  /** Call it between the steps of its tasks. */
  poll(): void {
    const { archive, platform } = this.#disk;
    archive.poll();
    if (archive.state !== 'CONNECTED') {
      throw new AeronError('CLUSTER', 'the archive of this member is gone');
    }
    this.#peers.links.poll(platform.clock.nanoTime());
    this.#peers.inbox.poll();
    this.#noteStranger();
    const nowNs = platform.clock.nanoTime();
    this.#peers.configurations.poll(nowNs);
    this.#listenNs -= Math.min(nowNs - this.#polledNs, LONGEST_POLL_GAP_NS);
    this.#polledNs = nowNs;
  }

  /**
   * Ends when a member that keeps its disk knows to which history it belongs.
   *
   * @returns false if it needs a repair after all. @throws ConfigurationError if it refuses to start.
   */
  *findHistory(): Task<boolean> {
    const { memberFiles } = this.#disk;
    const { origin } = memberFiles.record;
    const isAwaited = awaitsHistory(memberFiles.record);
    this.#ownInfo = { isFounding: memberFiles.record.historyId === undefined };
    const nextSurvey = this.#surveys(undefined);
    let decision = this.#decide(NO_SURVEY, undefined);
    while (decision === undefined) {
      decision = this.#decide(yield* nextSurvey(), undefined);
    }
    const { action, founderDiskIds = [], historyId } = decision;
    const reason = 'it was restored after the others had begun their history';
    joinHistory(this.#disk, historyId, {
      ...(isAwaited && origin && { origin: { ...origin, founderDiskIds } }),
      ...(action === 'repair' && { repairCause: { kind: 'LOST', reason } }),
    });
    return action !== 'repair';
  }

  /** Ends when the member has heard each cluster that lists its address. */
  *listen(): Task<void> {
    yield* until('LISTEN', () => (this.#listenNs <= 0 && this.#peers.configurations.ending === undefined) || undefined);
  }

  /** @returns undefined while the member must wait. @throws ConfigurationError if it refuses to start. */
  #decide(survey: Survey<DiskReport>, lack: StartInfo['lack']): Decision | undefined {
    const { config, memberFiles, platform, roster } = this.#disk;
    const recentNs = this.#polledNs - CHOOSING_PATIENCE * config.electionTimeoutNs;
    const plan = planStart({
      ...memberFiles.record,
      ...survey,
      askingIds: [...this.#askedNsById].flatMap(([id, askedNs]) => (askedNs >= recentNs ? [id] : [])),
      memberId: roster.memberId,
      configuration: roster.configuration,
      randomId: awaitsHistory(memberFiles.record) ? randomId(platform.host) : NO_HISTORY,
      lack,
      isRejoinEnabled: config.rejoinEnabled,
      hasListened: this.#listenNs <= 0,
      hasWaited: survey.waitedMs * NS_PER_MS >= PATIENCE * config.electionTimeoutNs,
    });
    this.#row = plan.row;
    if (plan.action === 'refuse') {
      throw refusalError(plan, config.clusterDirectoryName);
    }
    return plan.action === 'wait' ? undefined : plan;
  }

  /** A supervisor starts a member that has refused again and again, and at some time the others may be silent. */
  #noteStranger(): void {
    const { memberFiles } = this.#disk;
    const { stranger } = this.#peers.inbox;
    const { record } = memberFiles;
    if (stranger !== undefined && record.historyId === undefined && record.stranger === undefined) {
      memberFiles.change({ stranger });
    }
  }

  /**
   * With the disk id of a member that still listens, the others would found a history for it too. They repeat their
   * query. A restored member answers without that id, so that one with a higher member id leaves the founding to it.
   */
  #answer(query: DiskQuery): void {
    const { memberFiles, roster } = this.#disk;
    const { record } = memberFiles;
    if (roster.voters.otherIds.includes(query.memberId)) {
      this.#askedNsById.set(query.memberId, this.#polledNs);
    }
    // A learner would conclude from the answer of the only voter that there is nothing to copy.
    const isListening = this.#listenNs > 0 && (record.historyId === undefined || roster.voters.otherIds.length === 0);
    if (!isListening || awaitsHistory(record)) {
      const diskId = !isListening && mayFound(record) ? record.diskId : 0;
      const hasLostData = this.#ownInfo.hasLostData === true || record.isRejoining;
      this.#peers.survey.answer(query, { ...this.#ownInfo, diskId, hasLostData });
    }
  }

  /**
   * @param logEnd covers all that the member has confirmed. Undefined if that is unknown.
   * @returns false if an outdated disk is to be used after all. With any other cause, the member waits for a repair.
   */
  *install(
    repairCause: RepairCause,
    logEnd: LogEnd | undefined,
    { intactFiles, lackingFiles }: InspectedDisk,
  ): Task<boolean> {
    const { memberFiles } = this.#disk;
    const files = new FileRepair(this.#disk, intactFiles);
    const room = new RepairRoom(this.#disk);
    const own = { kind: repairCause.kind, logEnd, commitPosition: memberFiles.record.commitPosition };
    this.#ownInfo = { hasLostData: repairCause.kind !== 'EMPTY' };
    const nextSurvey = this.#surveys(repairCause);
    for (;;) {
      this.#checkDirectory(repairCause);
      const survey = yield* nextSurvey();
      checkHasSource(this.#disk, repairCause);
      // The others may all wait for repairs, and offer no snapshots. Their archives still serve their files.
      const lacksOnlyFiles =
        lackingFiles !== undefined && memberFiles.record.repairCause === undefined && repairCause.kind !== 'LOST';
      if (
        lacksOnlyFiles &&
        survey.waitedMs > 0 &&
        survey.disks.length > 0 &&
        (yield* files.complete(lackingFiles.lists, survey.disks[0]?.memberId))
      ) {
        return true;
      }
      const settings = consensusSettings(this.#disk, ANY_FORMAT, () => 0);
      const { historyId } = this.#decide(survey, repairCause.kind) ?? {};
      const disks = ofHistory(survey.disks, historyId);
      // A member that is still founding has data, but does not offer it yet.
      if (historyId !== undefined && !disks.some(({ isFounding }) => isFounding)) {
        const plan = planRejoin(settings, { ...survey, disks }, own);
        const mayDiscard = plan !== undefined && mayDiscardEarly(settings, { ...survey, disks }, own, plan);
        if (plan && (yield* this.#carryOut(repairCause, plan, disks, historyId, { files, room, mayDiscard }))) {
          return true;
        }
      }
      // The first survey may end before the streams to the others are connected.
      if (repairCause.kind === 'OUTDATED' && !room.hasDiscarded && survey.waitedMs >= settings.electionTimeoutMs) {
        return false;
      }
    }
  }

  /** @returns a task that runs the next survey, one in each election timeout. It explains a long wait. */
  #surveys(repairCause: RepairCause | undefined): () => Task<Survey<DiskReport>> {
    const { config, memberFiles, platform, roster } = this.#disk;
    const startNs = platform.clock.nanoTime();
    let askedNs = Number.NEGATIVE_INFINITY;
    let disks: readonly DiskReport[] = [];
    return function* (this: Installer) {
      // A restored member decides on answers that are newer than its own disk id, as `#answer` needs it.
      if (awaitsHistory(memberFiles.record) || roster.voters.otherIds.length === 0) {
        yield* this.listen();
      }
      // A member that lacks room has said so.
      if (askedNs - startNs >= PATIENCE * config.electionTimeoutNs && !(this.#lacksRoom && disks.length > 0)) {
        this.#explainWait(repairCause, disks);
      }
      yield* until('ASK_MEMBERS', () => platform.clock.nanoTime() >= askedNs + config.electionTimeoutNs || undefined);
      askedNs = platform.clock.nanoTime();
      disks = yield* this.#peers.survey.ask();
      if (memberFiles.record.historyId === undefined && disks.every(({ historyId }) => historyId === NO_HISTORY)) {
        yield* this.listen();
      }
      this.hasAwaitedMembers = disks.length < roster.voters.otherIds.length;
      const hasReferenceMember =
        this.#peers.inbox.hasReferencePeer || disks.some(({ hasReferencePeer }) => hasReferencePeer);
      const waitedMs = (askedNs - startNs) / NS_PER_MS;
      return { disks, waitedMs, hasReferenceMember, leadershipTermId: this.#leadershipTermId };
    }.bind(this);
  }

  get #lacksRoom(): boolean {
    return this.#disk.counters.diskLevel.get() !== DISK_OK;
  }

  /** Only a new start of the archive creates its directory and its mark file again. */
  #checkDirectory({ kind }: RepairCause): void {
    const { config, platform } = this.#disk;
    const path = config.storageDirectoryName;
    if (kind !== 'EMPTY' && path !== undefined && platform.files.kind(path) === 'none') {
      const text = `the directory of the archive is gone; the next start repairs the member: path=${path}`;
      throw new AeronError('FILE_ACCESS', text, { category: 'FATAL' });
    }
  }

  #explainWait(repairCause: RepairCause | undefined, disks: readonly DiskReport[]): void {
    const { config, memberFiles, notice, onError, readiness, roster } = this.#disk;
    const silentIds = roster.voters.otherIds.filter((id) => !disks.some(({ memberId }) => memberId === id));
    const ids = new Set(disks.map(({ historyId }) => historyId).filter((id) => id !== NO_HISTORY));
    const text =
      ids.size > 1
        ? `waits because the others belong to different clusters: historyIds=${[...ids].map(historyText)}`
        : `waits for other members: memberIds=${silentIds}`;
    const { origin } = memberFiles.record;
    const restoredIds = disks.flatMap(({ memberId, sourceId }) =>
      sourceId === (origin?.sourceId ?? 0) ? [] : memberId,
    );
    const state = `${text} ${restoredIds} ${this.#row}`;
    if (state === this.#lastText) {
      return;
    }
    this.#lastText = state;
    if (this.#row === 'MAJORITY_LOST') {
      const lostIds = [
        roster.memberId,
        ...disks.flatMap((disk) => (disk.historyId === NO_HISTORY || disk.hasLostData ? disk.memberId : [])),
      ];
      const problem = `a majority of the voters has empty directories or an unfinished repair, so the others may lack answered calls: lostIds=${lostIds}`;
      onError(new AeronError('CLUSTER', `${problem}. ${REMEDIES.FORCE}. ${REMEDIES.RESTORE}`));
    } else if (awaitsHistory(memberFiles.record)) {
      const details = `voterIds=${roster.voters.ids} silentIds=${silentIds} withoutThisBackupIds=${restoredIds}`;
      const problem = `this member was restored, and waits until a majority of the voters runs with the same backup: ${details}`;
      onError(
        new AeronError('CLUSTER', `${problem}. ${REMEDIES.RESTORE}. ${REMEDIES.NAME_MEMBERS}`, { category: 'WARN' }),
      );
    } else if (repairCause?.kind === 'EMPTY' && ids.size === 0 && restoredIds.length > 0) {
      notice(
        `member ${config.clusterMemberId} has an empty directory and waits until the restored members are a majority: memberIds=${restoredIds}`,
      );
    } else if (repairCause === undefined || repairCause.kind === 'EMPTY') {
      notice(`member ${config.clusterMemberId} has ${repairCause ? 'an empty' : 'an imported'} directory and ${text}`);
    } else if (silentIds.length > 0 || ids.size > 1) {
      readiness.report(REPAIR_SUBJECT, `its repair ${text}: ${repairCause.reason}`);
    } else {
      const problem = `no member is known to have an intact copy: ${repairCause.reason}`;
      readiness.report(REPAIR_SUBJECT, problem);
      const advice = repairCause.isForeign
        ? REMEDIES.OWN_ARCHIVE
        : `${remedyText('SALVAGE', config.clusterDirectoryName)}. ${REMEDIES.RESTORE}`;
      const mend = isFileDamage(repairCause.reason) ? `${fileRemedy(config.clusterDirectoryName)}. ` : '';
      onError(new AeronError('CLUSTER', `${problem}. ${mend}${advice}`));
    }
  }

  /** @returns false if no member has delivered the snapshots. */
  *#carryOut(
    repairCause: RepairCause,
    plan: RejoinPlan,
    disks: readonly DiskReport[],
    historyId: number,
    means: Means,
  ): Task<boolean> {
    const { memberFiles, platform, recordingLog } = this.#disk;
    if (repairCause.kind !== 'EMPTY') {
      memberFiles.change({ repairCause }); // an archive that has lost recordings may give their ids to the copies
    }
    const oldIds = [...memberFiles.record.retiredRecordingIds, ...namedRecordings(this.#disk)];
    const retiredRecordingIds = repairCause.isForeign ? [] : yield* ofCluster(this.#disk, oldIds);
    means.room.spareRecordingIds = means.mayDiscard && !repairCause.isForeign ? retiredRecordingIds : undefined;
    const start = yield* this.#fetch(disks, plan.logPosition, means);
    if (start === undefined) {
      return false;
    }
    const candidateTermId = Math.max(plan.candidateTermId, memberFiles.candidateTermId);
    const vote = { candidateTermId, logPosition: 0, timestamp: Math.floor(platform.clock.epochMs()) };
    const isRejoining = plan.isRejoining || memberFiles.record.isRejoining;
    const cleared = {
      repairCause: undefined,
      lostSnapshotPosition: undefined,
      logOrigin: undefined,
      commitPosition: 0,
    };
    memberFiles.change({ ...cleared, vote, isRejoining, retiredRecordingIds }, () => {
      const { snapshots, logRecordingId: recordingId } = start;
      recordingLog.truncate(NULL_VALUE, 0);
      for (const snapshot of snapshots) {
        recordingLog.appendSnapshot(snapshot);
      }
      if (snapshots[0] !== undefined && recordingId !== undefined) {
        const { leadershipTermId, termBaseLogPosition, timestamp } = snapshots[0];
        recordingLog.storeTerm({ recordingId, leadershipTermId, termBaseLogPosition, timestamp });
      }
    });
    joinHistory(this.#disk, historyId);
    return true;
  }

  /** Position 0 has snapshots only if the log was seeded with them. */
  *#fetch(disks: readonly DiskReport[], logPosition: number, { files, room }: Means): Task<NewStart | undefined> {
    const { archive, config, notice, onError, roster } = this.#disk;
    const sources = disks.filter(({ snapshots }) => snapshots.some((each) => each.logPosition === logPosition));
    if (!(yield* room.makeForSnapshots(logPosition))) {
      return undefined;
    }
    let newerCount = 0;
    for (const source of sources) {
      const { memberId } = source;
      const set = source.snapshots.filter((snapshot) => snapshot.logPosition === logPosition);
      let snapshots: ReportedSnapshot[];
      let lists: FileLists;
      try {
        snapshots = yield* copySnapshots(
          archive,
          memberSource(config, archive, roster.get(memberId)),
          set,
          this.#disk.memberFiles,
        );
        lists = yield* readFileLists(archive, config, snapshots);
      } catch (cause) {
        // Damage in a recording without checksums can look like this, so each source gets its turn.
        if (isAeronError(cause, 'FORMAT_TOO_NEW') && ++newerCount === sources.length) {
          throw cause;
        }
        const text = `the snapshots of member ${memberId} can't be copied; the member tries again: ${toError(cause).message}`;
        onError(new AeronError('CLUSTER', text, { category: 'WARN', cause }));
        yield* room.onFailedCopy(cause);
        continue;
      }
      if (!((yield* room.makeForFiles(logPosition, lists)) && (yield* files.complete(lists, memberId)))) {
        return undefined;
      }
      const logRecordingId = yield* createLog(this.#disk, logPosition, source);
      notice(
        `member ${config.clusterMemberId} has copied the snapshots of member ${memberId}: logPosition=${logPosition}`,
      );
      return { snapshots, logRecordingId };
    }
    return sources.length === 0 ? { snapshots: [] } : undefined;
  }
}

/** The only voter of a cluster that has had other members must not begin again with nothing. */
export function checkHasSource(dependencies: ModuleDependencies, cause: RepairCause): void {
  const { roster } = dependencies;
  const { kind } = cause;
  if (roster.voters.otherIds.length === 0 && roster.configuration.changeTermId !== NULL_VALUE && kind !== 'OUTDATED') {
    throw noSourceError(dependencies, cause, ` voterIds=${roster.voters.ids}`);
  }
}

export function noSourceError({ config }: ModuleDependencies, cause: RepairCause, details: string): ConfigurationError {
  const { isForeign, reason } = cause;
  const code = reason === NO_LOG_REASON ? 'NO_LOG' : 'NO_SOURCE';
  return isFileDamage(reason)
    ? new ConfigurationError(`${reason}. ${fileRemedy(config.clusterDirectoryName)}. ${REMEDIES.RESTORE}`)
    : refusalError(refuse(isForeign ? 'OTHER_LOG' : code, `${reason};${details}`), config.clusterDirectoryName);
}

/**
 * Records a publication of the same kind as that of a leader, on which nothing is published.
 *
 * @returns the recording.
 */
export function* createLog(disk: Disk, position = 0, format?: LogFormat): Task<number> {
  const { aeron, archive, config, platform } = disk;
  const tags = [aeron.nextCorrelationId(), aeron.nextCorrelationId()] as const;
  const pending = addPublication(aeron, publicationChannel(disk, tags, position, format), config.logStreamId);
  try {
    const { sessionId, streamId } = yield* until('CREATE_LOG', () => pending.poll(platform.clock.nanoTime()));
    const channel = localLogChannel(config, tags[0], sessionId);
    return yield* new Recording(archive, { channel, streamId, sourceLocation: 'LOCAL' }).started();
  } finally {
    pending.cancel();
  }
}

/** Deletes the recordings that an installation has replaced. Call it when the new log has caught up, and is durable. */
export function* purgeRetired(disk: Disk): Task<void> {
  const { retiredRecordingIds } = disk.memberFiles.record;
  for (const id of yield* ofCluster(disk, retiredRecordingIds)) {
    if (!namedRecordings(disk).includes(id)) {
      yield* purgeRecording(disk.archive, id);
    }
  }
  disk.memberFiles.change({ retiredRecordingIds: [] });
  disk.notice(`the repair is complete, and the old recordings are deleted: recordingIds=${retiredRecordingIds}`);
}

function namedRecordings({ recordingLog }: Disk): number[] {
  return recordingLog.entries.filter(({ type }) => type !== 'STANDBY_SNAPSHOT').map(({ recordingId }) => recordingId);
}

/** An id from a damaged file may name a recording of the application, or one that the archive will create later. */
function* ofCluster({ archive, config }: Disk, recordingIds: readonly number[]): Task<number[]> {
  const streamIds = [config.logStreamId, ...snapshotStreamIds(config)];
  const ids: number[] = [];
  for (const id of new Set(recordingIds)) {
    const descriptor = yield* describeRecording(archive, id);
    if (descriptor !== undefined && streamIds.includes(descriptor.streamId)) {
      ids.push(id);
    }
  }
  return ids;
}
