// SPDX-License-Identifier: Apache-2.0
/**
 * The one remedy for a member that lacks something. See ADR 182.
 *
 *     ask the others ─▶ copy a set of snapshots ─▶ create an empty log that begins there ─▶ switch to them
 *
 * The switch is one change of the record. Before it, a restart begins again. After it, the member starts as usual, and
 * gets the rest of the log from the leader. The old recordings stay until then.
 */

import type { ArchiveSession } from '@aeron/archive/low-level';
import { addPublication } from '@aeron/client/internal';
import { AeronError, type AgentTerminationError, NS_PER_MS, type Task, toError, until } from '@aeron/core/internal';
import { type DiskReport, NULL_VALUE, type ReportedSnapshot } from '../../consensus/messages.ts';
import type { RepairCause } from '../../consensus/plan-recovery.ts';
import {
  chooseHistory,
  historyText,
  NO_HISTORY,
  planRejoin,
  type RejoinPlan,
  type Survey,
} from '../../consensus/plan-rejoin.ts';
import type { LogEnd } from '../../consensus/quorum.ts';
import type { MemberRecord } from '../../files/member-record.ts';
import { restartRequest } from '../../protocol/restart-request.ts';
import { describeRecording, purgeRecording } from '../../recordings/archive-calls.ts';
import { Recording } from '../../recordings/recording.ts';
import { copySnapshots, memberSource } from '../../recordings/replicate.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import { consensusSettings } from '../log/consensus-settings.ts';
import { type LogFormat, localLogChannel, publicationChannel } from '../log/log-channels.ts';
import { snapshotStreamIds } from '../log/module-snapshot.ts';
import type { ConfigurationExchange } from '../peers/configuration-exchange.ts';
import type { MemberInbox } from '../peers/member-inbox.ts';
import type { MemberLinks } from '../peers/member-links.ts';
import { type DiskSurvey, ofHistory } from './disk-survey.ts';

/** The subject of `Readiness` from the discovery of a repair cause until the member has caught up. */
export const REPAIR_SUBJECT = 'repair';

const CLAIMED =
  'this member founds no cluster, because a running one lists its address, and its settings do not name that cluster';
/** A longer pause between two polls does not count as listening, because the media driver may have stood still too. */
const LONGEST_POLL_GAP_NS = 200_000_000;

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

export function canRepair({ config, roster }: ModuleDependencies): boolean {
  return config.rejoinEnabled && roster.voters.otherIds.length > 0;
}

/** A running service can't load a snapshot, so this is left to the next start. @returns the error to throw. */
export function requestInstall(dependencies: ModuleDependencies, repairCause: RepairCause): AgentTerminationError {
  if (canRepair(dependencies)) {
    dependencies.memberFiles.change({ repairCause });
  }
  return restartRequest(repairCause.reason);
}

/** Stores the id that `chooseHistory` has given. */
export function joinHistory({ config, memberFiles, notice }: ModuleDependencies, historyId: number): void {
  if (historyId !== memberFiles.record.historyId) {
    memberFiles.change({ historyId, isRestored: undefined });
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
  #ownFacts: Partial<DiskReport> = {};
  #leadershipTermId = NULL_VALUE;
  #lastText = '';
  /** How much longer the member listens for a cluster that it may have belonged to. See ADR 181. */
  #listenNs: number;
  #polledNs: number;

  constructor(disk: Disk, peers: Peers) {
    const { configurations, inbox, survey } = peers;
    this.#disk = disk;
    const { historyId, isRestored } = disk.memberFiles.record;
    this.#peers = peers;
    this.#listenNs = historyId === undefined && isRestored !== true ? disk.config.foundingDelayNs : 0;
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
        } else if (!this.#isListening) {
          // With an earlier answer, the others would found a history for this member too. They repeat their query.
          survey.answer(message, { ...this.#ownFacts, diskId: this.#identity.diskId });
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
    const nowNs = platform.clock.nanoTime();
    this.#peers.configurations.poll(nowNs);
    this.#listenNs -= Math.min(nowNs - this.#polledNs, LONGEST_POLL_GAP_NS);
    this.#polledNs = nowNs;
  }

  get #isListening(): boolean {
    return this.#listenNs > 0 && this.#disk.memberFiles.record.historyId === undefined;
  }

  /** A member that knows of a running cluster withholds its disk id, without which no history can be founded. */
  get #identity(): MemberRecord {
    const { memberFiles, roster } = this.#disk;
    const { record } = memberFiles;
    const knowsCluster = this.#peers.inbox.stranger !== undefined || roster.configuration.changeTermId !== NULL_VALUE;
    return knowsCluster && record.historyId === undefined && !record.isRestored ? { ...record, diskId: 0 } : record;
  }

  /** Ends when a member that has data, but no history id, knows to which history it belongs. */
  *findHistory(): Task<void> {
    const { memberFiles, roster } = this.#disk;
    this.#ownFacts = { isFounding: true };
    const nextSurvey = this.#surveys(undefined);
    while (memberFiles.record.historyId === undefined) {
      const survey = yield* nextSurvey();
      const historyId = chooseHistory(this.#identity, roster.repairIds.length, survey);
      if (historyId !== undefined) {
        joinHistory(this.#disk, historyId);
      }
    }
  }

  /**
   * @param logEnd covers all that the member has confirmed. Undefined if that is unknown.
   * @returns false if an outdated disk is to be used after all. With any other cause, the member waits for a repair.
   */
  *install(repairCause: RepairCause, logEnd: LogEnd | undefined): Task<boolean> {
    const { memberFiles, roster } = this.#disk;
    const own = { kind: repairCause.kind, logEnd, commitPosition: memberFiles.record.commitPosition };
    this.#ownFacts = { hasLostData: repairCause.kind !== 'EMPTY' || memberFiles.record.isRejoining };
    const nextSurvey = this.#surveys(repairCause);
    for (;;) {
      this.#checkDirectory(repairCause);
      const survey = yield* nextSurvey();
      checkHasSource(this.#disk, repairCause);
      const settings = consensusSettings(this.#disk, ANY_FORMAT, () => 0);
      const historyId = chooseHistory(this.#identity, roster.repairIds.length, survey);
      const disks = ofHistory(survey.disks, historyId);
      // A member that is still founding has data, but does not offer it yet.
      if (historyId !== undefined && !disks.some(({ isFounding }) => isFounding)) {
        const plan = planRejoin(settings, { ...survey, disks }, own);
        if (plan !== undefined && (yield* this.#carryOut(repairCause, plan, disks, historyId))) {
          return true;
        }
      }
      // The first survey may end before the streams to the others are connected.
      if (repairCause.kind === 'OUTDATED' && survey.waitedMs >= settings.electionTimeoutMs) {
        return false;
      }
    }
  }

  /** @returns a task that runs the next survey, one in each election timeout. It explains a long wait. */
  #surveys(repairCause: RepairCause | undefined): () => Task<Survey<DiskReport>> {
    const { config, platform, roster } = this.#disk;
    const startNs = platform.clock.nanoTime();
    let askedNs = Number.NEGATIVE_INFINITY;
    let disks: readonly DiskReport[] = [];
    return function* (this: Installer) {
      if (askedNs - startNs >= 2 * config.electionTimeoutNs) {
        this.#explainWait(repairCause, disks);
      }
      yield* until('ASK_MEMBERS', () => platform.clock.nanoTime() >= askedNs + config.electionTimeoutNs || undefined);
      askedNs = platform.clock.nanoTime();
      disks = yield* this.#peers.survey.ask();
      if (disks.every(({ historyId }) => historyId === NO_HISTORY)) {
        yield* until('LISTEN', () => !this.#isListening || undefined);
      }
      this.hasAwaitedMembers = disks.length < roster.voters.otherIds.length;
      const hasReferenceMember =
        this.#peers.inbox.hasReferencePeer || disks.some(({ hasReferencePeer }) => hasReferencePeer);
      const waitedMs = (askedNs - startNs) / NS_PER_MS;
      return { disks, waitedMs, hasReferenceMember, leadershipTermId: this.#leadershipTermId };
    }.bind(this);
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
    const { stranger } = this.#peers.inbox;
    const isClaimed = stranger !== undefined && ids.size === 0 && this.#identity.diskId === 0;
    if ((isClaimed ? CLAIMED : text) === this.#lastText) {
      return;
    }
    this.#lastText = isClaimed ? CLAIMED : text;
    if (isClaimed) {
      const advice =
        'To bring it back into that cluster, start it with empty directories and aeron.cluster.join. For a new cluster, first remove its address from that one';
      onError(new AeronError('CLUSTER_PEER_REFUSED', `${CLAIMED}: sender=${stranger}. ${advice}`));
    } else if (repairCause === undefined && memberFiles.record.isRestored && silentIds.length === 0) {
      const problem = `this member was restored, but the others already have a history: historyIds=${[...ids].map(historyText)}`;
      const advice = 'To join them, give it empty directories. To go back to the backup, restore the others too';
      onError(new AeronError('CLUSTER_PEER_REFUSED', `${problem}. ${advice}`));
    } else if (repairCause === undefined || repairCause.kind === 'EMPTY') {
      notice(
        `member ${config.clusterMemberId} has ${repairCause ? 'an empty' : 'a restored or imported'} directory and ${text}`,
      );
    } else if (silentIds.length > 0 || ids.size > 1) {
      readiness.report(REPAIR_SUBJECT, `its repair ${text}: ${repairCause.reason}`);
    } else {
      const problem = `no member is known to have an intact copy: ${repairCause.reason}`;
      readiness.report(REPAIR_SUBJECT, problem);
      const advice = repairCause.isForeign
        ? 'give each member its own archive directory'
        : 'restore the cluster from a backup';
      onError(new AeronError('CLUSTER', `${problem}; ${advice}`));
    }
  }

  /** @returns false if no member has delivered the snapshots. */
  *#carryOut(
    repairCause: RepairCause,
    plan: RejoinPlan,
    disks: readonly DiskReport[],
    historyId: number,
  ): Task<boolean> {
    const { memberFiles, platform, recordingLog } = this.#disk;
    if (repairCause.kind !== 'EMPTY') {
      memberFiles.change({ repairCause }); // an archive that has lost recordings may give their ids to the copies
    }
    const oldIds = [...memberFiles.record.retiredRecordingIds, ...namedRecordings(this.#disk)];
    const retiredRecordingIds = repairCause.isForeign ? [] : yield* ofCluster(this.#disk, oldIds);
    const start = yield* this.#fetch(disks, plan.logPosition);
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
  *#fetch(disks: readonly DiskReport[], logPosition: number): Task<NewStart | undefined> {
    const { archive, config, notice, onError, roster } = this.#disk;
    const sources = disks.filter(({ snapshots }) => snapshots.some((each) => each.logPosition === logPosition));
    for (const source of sources) {
      const { memberId } = source;
      const set = source.snapshots.filter((snapshot) => snapshot.logPosition === logPosition);
      let snapshots: ReportedSnapshot[];
      try {
        snapshots = yield* copySnapshots(
          archive,
          memberSource(config, archive, roster.get(memberId)),
          set,
          this.#disk.memberFiles,
        );
      } catch (cause) {
        const text = `the snapshots of member ${memberId} can't be copied; the member tries again: ${toError(cause).message}`;
        onError(new AeronError('CLUSTER', text, { category: 'WARN', cause }));
        continue;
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
export function checkHasSource({ roster }: ModuleDependencies, { kind, reason }: RepairCause): void {
  if (roster.voters.otherIds.length === 0 && roster.configuration.changeTermId !== NULL_VALUE && kind !== 'OUTDATED') {
    const advice = 'this member is the only voter, so no other member can repair it: restore it from a backup';
    throw new AeronError('CLUSTER', `${reason}; ${advice}`, { category: 'FATAL' });
  }
}

/** Records a publication of the same kind as that of a leader, on which nothing is published. @returns the recording. */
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
