// SPDX-License-Identifier: Apache-2.0
/**
 * Each member measures its free disk space. The leader lets the data grow only while a majority of members has at least
 * the disk reserve free. A typed service is told so by a log entry, and continues to run the calls that need no space.
 * Any other service gets no messages during that time. See docs/internals/recovery.md#low-disk-space.
 */
import { ActiveProblems, AeronError, withFields } from '@aeron/core/internal';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import {
  DISK_LEVEL_TIMER_IDS,
  DISK_LOW,
  DISK_OK,
  type DiskLevel,
  diskLevelOf,
  type MemberDisk,
  majorityDiskLevel,
} from '../../consensus/disk-levels.ts';
import type { LogStateQuery } from '../../consensus/messages.ts';
import { CONSENSUS_SUBJECT, LOW_MEMBERS_MARK } from '../../status/readiness.ts';
import { usableDiskBytes } from '../base/module-dependencies.ts';
import type { LogDependencies } from '../log/log-dependencies.ts';

const CHECK_INTERVAL_NS = 100e6;
/** The check interval when free space is near the disk reserve. Shorter, since writes between checks use it up. */
const LOW_SPACE_CHECK_INTERVAL_NS = 10e6;
/** The member warns when the free space is less than this multiple of the disk reserve. */
const WARNING_FACTOR = 2;
/**
 * If the other members have space, a leader keeps appending until its free space falls to this fraction of the disk
 * reserve. That leaves time for a leadership transfer.
 */
const LEADER_MIN_FREE_FRACTION = 3 / 4;
/** How long a member's low-disk report stays valid. The member resends the report before that time. */
const REPORT_TTL_NS = 5e9;
/** While disks are low, the leader takes a snapshot each time the log grows by this fraction of the disk reserve. */
const SNAPSHOT_LOG_GROWTH_FRACTION = 1 / 64;
/**
 * While disks are low, the leader also takes a snapshot after this delay, which doubles with each such snapshot. A
 * follower that missed a snapshot needs a later one to free space.
 */
const FIRST_SNAPSHOT_WAIT_NS = 10e9;
const READINESS_SUBJECT = 'disks';

interface ReserveDependencies {
  readonly view: ConsensusView;
  readonly admission: { isDiskFull: boolean; validatesCalls(): boolean };
  /** Requests a snapshot. @returns false if the member is not the leader, or is busy. */
  readonly trySnapshot: () => boolean;
}

export class StorageReserve {
  /** Whether the free space of this member is less than twice the disk reserve. */
  isNearReserve = false;
  ownLevel: DiskLevel = DISK_OK;
  /** The disk space level of the cluster. Only the leader knows it. */
  clusterLevel: DiskLevel = DISK_OK;
  /** The members that are low on disk space. On a follower, the list contains at most that follower. */
  lowMemberIds: readonly number[] = [];
  /** While true, a leader reads no ingress, and appends no timers. */
  isClosed = false;
  /** While true, a leader must call `decide` before it appends anything. */
  needsLevelDecision = true;
  readonly #dependencies: LogDependencies;
  readonly #parts: ReserveDependencies;
  readonly #label: string;
  /** When each member last reported in a recovery probe that it is low on disk space. */
  readonly #lowDiskReportNsById = new Map<number, number>();
  readonly #problems = new ActiveProblems<'member' | 'cluster'>();
  #usableBytes = Number.POSITIVE_INFINITY;
  #levelInLog: DiskLevel = DISK_OK;
  #nextCheckNs = Number.NEGATIVE_INFINITY;
  #wantsSnapshot = false;
  #lastSnapshot = { logPosition: 0, timeNs: Number.NEGATIVE_INFINITY, waitNs: FIRST_SNAPSHOT_WAIT_NS };

  constructor(dependencies: LogDependencies, parts: ReserveDependencies) {
    this.#dependencies = dependencies;
    this.#parts = parts;
    this.#label = dependencies.counters.clusterDiskLevel.label;
  }

  poll(nowNs: number): void {
    if (nowNs < this.#nextCheckNs) {
      return;
    }
    if (this.#dependencies.config.storageReserveBytes > 0) {
      this.#measure();
    }
    if (this.#parts.view.isAppending) {
      this.decide(nowNs);
    }
    this.#requestSnapshot(nowNs);
    this.#nextCheckNs = nowNs + (this.isNearReserve ? LOW_SPACE_CHECK_INTERVAL_NS : CHECK_INTERVAL_NS);
  }

  /** Handles a follower's low-disk report. If it is new, `decide` must run before the next append. */
  onLowFollower(memberId: number): void {
    this.needsLevelDecision ||= !this.lowMemberIds.includes(memberId) && this.#parts.view.voters.ids.includes(memberId);
  }

  /** Records whether a probe's sender is low on disk. Only voters count, so a standby can't trigger snapshots. */
  onLogStateQuery({ memberId, isStorageLow }: LogStateQuery, nowNs: number): void {
    const isLow = isStorageLow && this.#parts.view.voters.ids.includes(memberId);
    this.#lowDiskReportNsById.set(memberId, isLow ? nowNs : Number.NEGATIVE_INFINITY);
  }

  /** Resets the disk level at an election. The services likewise assume DISK_OK at the start of each term. */
  onElection(): void {
    this.#levelInLog = DISK_OK;
    this.needsLevelDecision = true;
    this.isClosed = false;
    // Keep a reported problem open until the election ends, because only then is it known to be resolved.
    this.#dependencies.readiness.transfer(READINESS_SUBJECT, CONSENSUS_SUBJECT);
    this.#publishLevel(DISK_OK, []);
  }

  /** Decides the cluster's disk level, and appends it to the log if it changed. Call it only while appending. */
  decide(nowNs: number): void {
    const { config, readiness, membership } = this.#dependencies;
    const { admission, view } = this.#parts;
    const disks = [{ memberId: membership.memberId, level: this.ownLevel }, ...view.followerDisks];
    const isLocalCritical = this.#usableBytes < LEADER_MIN_FREE_FRACTION * config.storageReserveBytes;
    const majorityLevel = majorityDiskLevel(disks, view.voters.quorum) ?? Math.max(this.clusterLevel, this.ownLevel);
    const level = Math.max(majorityLevel, isLocalCritical ? this.ownLevel : DISK_OK) as DiskLevel;
    const isIngressClosed = level !== DISK_OK && !admission.validatesCalls();
    this.#reportLevel(level, this.#lowDiskMemberIds(disks, nowNs), isIngressClosed);
    this.needsLevelDecision = !this.#tryAppendLevel(isIngressClosed ? DISK_OK : level);
    this.isClosed = isIngressClosed || this.needsLevelDecision;
    admission.isDiskFull = this.#levelInLog !== DISK_OK;
    if (isIngressClosed) {
      const problem = 'the cluster accepts no messages while members have less free disk space than';
      readiness.report(
        READINESS_SUBJECT,
        'STORAGE_SPACE',
        withFields`${problem} aeron.cluster.storage.reserve.bytes: memberIds=${this.lowMemberIds}`,
      );
    } else {
      readiness.clear(READINESS_SUBJECT);
    }
  }

  #measure(): void {
    const { config, counters, onError, logger, membership } = this.#dependencies;
    const usableBytes = usableDiskBytes(this.#dependencies);
    const level = diskLevelOf(usableBytes, config.storageReserveBytes, this.ownLevel);
    const isNearReserve = usableBytes < WARNING_FACTOR * config.storageReserveBytes;
    if (level > this.ownLevel || (isNearReserve && !this.isNearReserve)) {
      const problem = ['the disk is filling up', 'the disk is nearly full', 'the disk is full'][level];
      const details = withFields`usableSpace=${usableBytes} aeron.cluster.storage.reserve.bytes=${config.storageReserveBytes}`;
      const category = level === DISK_OK ? 'WARN' : 'ERROR';
      onError(
        new AeronError('STORAGE_SPACE', withFields`${problem}: memberId=${membership.memberId} ${details}`, {
          category,
        }),
      );
      this.#problems.begin('member', logger, 'STORAGE_SPACE');
      this.#wantsSnapshot = true;
    } else if (level === DISK_OK && (this.ownLevel !== DISK_OK || (this.isNearReserve && !isNearReserve))) {
      this.#problems.end(
        'member',
        withFields`member ${membership.memberId} has enough disk space again: usableSpace=${usableBytes}`,
      );
    }
    this.#usableBytes = usableBytes;
    this.ownLevel = level;
    this.isNearReserve = isNearReserve;
    counters.diskLevel.set(level);
    if (this.#parts.view.role !== 'LEADER') {
      this.#publishLevel(DISK_OK, level === DISK_OK ? [] : [membership.memberId]);
    }
  }

  #lowDiskMemberIds(disks: readonly MemberDisk[], nowNs: number): number[] {
    const ids = disks.filter(({ level }) => level !== DISK_OK).map(({ memberId }) => memberId);
    for (const [id, reportedNs] of this.#lowDiskReportNsById) {
      if (nowNs > reportedNs + REPORT_TTL_NS || disks.some(({ memberId }) => memberId === id)) {
        this.#lowDiskReportNsById.delete(id);
      } else {
        ids.push(id);
      }
    }
    return ids.sort((a, b) => a - b);
  }

  #reportLevel(level: DiskLevel, lowIds: readonly number[], isIngressClosed: boolean): void {
    const { logger, onError } = this.#dependencies;
    if (level > this.clusterLevel) {
      const typedServiceImpact = level === DISK_LOW ? 'rejects commands that need space' : 'can only read and delete';
      const problem = `disk space is low, so the cluster ${isIngressClosed ? 'accepts no messages' : typedServiceImpact}`;
      const advice = isIngressClosed
        ? 'Give these members more disk space'
        : 'Delete data, or give these members more disk space';
      onError(new AeronError('STORAGE_SPACE', withFields`${problem}: memberIds=${lowIds}. ${advice}`));
      this.#problems.begin('cluster', logger, 'STORAGE_SPACE');
    } else if (level === DISK_OK && this.clusterLevel !== DISK_OK) {
      this.#problems.end('cluster', 'a majority has enough disk space again, so the cluster accepts all messages');
    }
    this.#wantsSnapshot ||= level > this.clusterLevel || lowIds.length > this.lowMemberIds.length;
    this.#publishLevel(level, lowIds);
  }

  #publishLevel(level: DiskLevel, lowIds: readonly number[]): void {
    const { clusterDiskLevel } = this.#dependencies.counters;
    if (lowIds.join() !== this.lowMemberIds.join()) {
      clusterDiskLevel.updateLabel(lowIds.length === 0 ? this.#label : `${this.#label}${LOW_MEMBERS_MARK}${lowIds}`);
    }
    clusterDiskLevel.set(level);
    this.clusterLevel = level;
    this.lowMemberIds = lowIds;
  }

  /** Appends the disk level to the log if it has changed. @returns false if the log is back pressured. */
  #tryAppendLevel(level: DiskLevel): boolean {
    if (level !== this.#levelInLog) {
      const { clusterClock, publisher } = this.#dependencies;
      const { leadershipTermId } = this.#parts.view;
      const entry = { leadershipTermId, correlationId: DISK_LEVEL_TIMER_IDS[level], timestamp: clusterClock.time() };
      this.#levelInLog = publisher.appendTimer(entry) === undefined ? this.#levelInLog : level;
    }
    return level === this.#levelInLog;
  }

  /** Requests a snapshot if disk space is low, because retention can delete only the log before a snapshot. */
  #requestSnapshot(nowNs: number): void {
    const { config } = this.#dependencies;
    const { trySnapshot, view } = this.#parts;
    const { logPosition, timeNs, waitNs } = this.#lastSnapshot;
    const hasWaitExpired = nowNs > timeNs + waitNs;
    const isSnapshotDue =
      this.#levelInLog !== DISK_OK &&
      (view.commitPosition >
        logPosition + SNAPSHOT_LOG_GROWTH_FRACTION * (config.storageReserveBytes || Number.POSITIVE_INFINITY) ||
        hasWaitExpired);
    this.#wantsSnapshot &&= this.isNearReserve || this.lowMemberIds.length > 0;
    if ((isSnapshotDue || this.#wantsSnapshot) && config.retentionSnapshotCount > 0 && trySnapshot()) {
      const nextWaitNs = hasWaitExpired && !this.#wantsSnapshot ? 2 * waitNs : FIRST_SNAPSHOT_WAIT_NS;
      this.#wantsSnapshot = false;
      this.#lastSnapshot = { logPosition: view.commitPosition, timeNs: nowNs, waitNs: nextWaitNs };
    }
  }
}
