// SPDX-License-Identifier: Apache-2.0
/**
 * The start of a member with an empty or damaged disk. See ADR 63 and ADR 106.
 *
 *     ask the others ─▶ copy a set of snapshots ─▶ create an empty log that begins there ─▶ switch to them
 *
 * The switch is one atomic step. Before it, a restart begins again. After it, the member starts as usual, and gets the
 * rest of the log from the leader.
 */

import type { ArchiveSession } from '@aeron/archive/low-level';
import type { Subscription } from '@aeron/client';
import { AeronError, NS_PER_MS, type Task, toError, until } from '@aeron/core/internal';
import { type DiskReport, type MemberMessage, NULL_VALUE, type ReportedSnapshot } from '../../consensus/messages.ts';
import { hasIntactCopy, planRejoin, type RejoinPlan } from '../../consensus/plan-rejoin.ts';
import { copySnapshots } from '../../recordings/copy-snapshots.ts';
import { PendingCopies } from '../../recordings/pending-copies.ts';
import { memberSource } from '../../recordings/replicate.ts';
import { consensusSettings } from '../consensus-settings.ts';
import { MemberInbox } from '../members/member-inbox.ts';
import type { MemberLinks } from '../members/member-links.ts';
import type { ModuleDependencies } from '../module-dependencies.ts';
import { DiskSurvey, EMPTY_DISK } from '../operating/disk-survey.ts';
import type { Finding } from '../repair/inspect-disk.ts';
import { REPAIR_TOPIC } from '../repair/request-repair.ts';
import { recordingsToRetire } from '../repair/retired-recordings.ts';
import { createLog } from './find-log.ts';

interface Connections {
  readonly archive: ArchiveSession;
  readonly links: MemberLinks;
  readonly subscription: Subscription;
}

/** Local copies of snapshots, and the empty log that begins at them. */
interface NewStart {
  readonly snapshots: readonly ReportedSnapshot[];
  readonly logRecordingId?: number;
}

export class Rejoin {
  readonly #finding: Finding | undefined;
  readonly #dependencies: ModuleDependencies;
  readonly #archive: ArchiveSession;
  readonly #links: MemberLinks;
  readonly #inbox: MemberInbox;
  readonly #survey: DiskSurvey;
  readonly #startNs: number;
  #leadershipTermId = NULL_VALUE;
  #lastText = '';

  /** @param finding undefined for an empty disk. */
  constructor(
    dependencies: ModuleDependencies,
    { archive, links, subscription }: Connections,
    finding: Finding | undefined,
  ) {
    this.#finding = finding;
    this.#dependencies = dependencies;
    this.#archive = archive;
    this.#links = links;
    this.#inbox = new MemberInbox(subscription, dependencies.config, dependencies.onError, (message) =>
      this.#onMessage(message),
    );
    this.#survey = new DiskSurvey(dependencies, links);
    this.#startNs = dependencies.platform.clock.nanoTime();
  }

  /** Call it between the steps of `run`. */
  poll(): void {
    this.#archive.poll();
    if (this.#archive.state !== 'CONNECTED') {
      throw new AeronError('CLUSTER', 'the archive of this member is gone');
    }
    this.#links.poll(this.#dependencies.platform.clock.nanoTime());
    this.#inbox.poll();
  }

  /** @returns whether the member has waited for others in vain. */
  *run(): Task<boolean> {
    const { config, platform } = this.#dependencies;
    for (;;) {
      this.#checkDirectory();
      const askedNs = platform.clock.nanoTime();
      const disks = yield* this.#survey.ask();
      const plan = this.#plan(disks, (askedNs - this.#startNs) / NS_PER_MS);
      if (plan !== undefined && (yield* this.#carryOut(plan, disks))) {
        return disks.length + 1 < config.members.length;
      }
      yield* until('ASK_MEMBERS', () => platform.clock.nanoTime() >= askedNs + config.electionTimeoutNs || undefined);
    }
  }

  /** Only a new start of the archive creates its directory and its mark file again. */
  #checkDirectory(): void {
    const { config, platform } = this.#dependencies;
    const path = config.storageDirectoryName;
    if (this.#finding !== undefined && path !== undefined && platform.files.kind(path) === 'none') {
      const text = `the directory of the archive is gone; the next start repairs the member: path=${path}`;
      throw new AeronError('FILE_ACCESS', text, { category: 'FATAL' });
    }
  }

  #plan(disks: readonly DiskReport[], waitedMs: number): RejoinPlan | undefined {
    const { config } = this.#dependencies;
    const settings = consensusSettings(config, EMPTY_DISK, () => 0);
    const hasReferenceMember = this.#inbox.hasReferencePeer || disks.some(({ hasReferencePeer }) => hasReferencePeer);
    const survey = { disks, waitedMs, hasReferenceMember, leadershipTermId: this.#leadershipTermId };
    const mayReplace =
      this.#finding === undefined || hasIntactCopy(config.members.length, survey, this.#finding.logEnd);
    const plan = mayReplace ? planRejoin(settings, survey) : undefined;
    if (plan === undefined && waitedMs >= 2 * settings.electionTimeoutMs) {
      this.#explainWait(disks);
    }
    return plan;
  }

  #explainWait(disks: readonly DiskReport[]): void {
    const { config, notice, onError, readiness } = this.#dependencies;
    const silentIds = config.members
      .map(({ id }) => id)
      .filter((id) => id !== config.clusterMemberId && !disks.some(({ memberId }) => memberId === id));
    const text = `waits for other members: memberIds=${silentIds}`;
    if (text === this.#lastText) {
      return;
    }
    this.#lastText = text;
    if (this.#finding === undefined) {
      notice(`member ${config.clusterMemberId} has an empty directory and ${text}`);
    } else if (silentIds.length > 0) {
      readiness.report(REPAIR_TOPIC, `its repair ${text}: ${this.#finding.reason}`);
    } else {
      const problem = `no member is known to have an intact copy: ${this.#finding.reason}`;
      readiness.report(REPAIR_TOPIC, problem);
      onError(new AeronError('CLUSTER', `${problem}; restore the cluster from a backup`));
    }
  }

  /** @returns false if no member has delivered the snapshots. */
  *#carryOut(plan: RejoinPlan, disks: readonly DiskReport[]): Task<boolean> {
    const { memberFiles, platform } = this.#dependencies;
    const finding = this.#finding;
    if (finding !== undefined && memberFiles.state.damage === undefined) {
      // An archive that has lost recordings may give their ids to the copies. That would hide the damage.
      memberFiles.change({ damage: { reason: finding.reason, isLogEndKnown: finding.logEnd !== undefined } });
    }
    const retiredRecordingIds = yield* recordingsToRetire(this.#dependencies, this.#archive);
    const start = yield* this.#fetch(disks, plan.logPosition);
    if (start !== undefined) {
      const candidateTermId = Math.max(plan.candidateTermId, memberFiles.candidateTermId);
      const vote = { candidateTermId, logPosition: 0, timestamp: Math.floor(platform.clock.epochMs()) };
      const isRejoining = plan.isRejoining || finding !== undefined || retiredRecordingIds.length > 0;
      memberFiles.change({ vote, isRejoining, retiredRecordingIds, damage: undefined, durablePosition: 0 }, () =>
        this.#replaceEntries(start),
      );
    }
    return start !== undefined;
  }

  #replaceEntries({ snapshots, logRecordingId: recordingId }: NewStart): void {
    const { recordingLog } = this.#dependencies;
    recordingLog.truncate(NULL_VALUE, 0);
    for (const snapshot of snapshots) {
      recordingLog.appendSnapshot(snapshot);
    }
    if (snapshots[0] !== undefined && recordingId !== undefined) {
      const { leadershipTermId, termBaseLogPosition, timestamp } = snapshots[0];
      recordingLog.storeTerm({ recordingId, leadershipTermId, termBaseLogPosition, timestamp });
    }
  }

  /** Position 0 has snapshots only if the log was seeded with them. */
  *#fetch(disks: readonly DiskReport[], logPosition: number): Task<NewStart | undefined> {
    const { config, notice } = this.#dependencies;
    const sources = disks.filter(({ snapshots }) => snapshots.some((each) => each.logPosition === logPosition));
    for (const disk of sources) {
      const snapshots = yield* this.#copy(disk, logPosition);
      if (snapshots.length > 0) {
        const logRecordingId = yield* createLog(this.#dependencies, this.#archive, logPosition, disk);
        notice(
          `member ${config.clusterMemberId} has copied the snapshots of member ${disk.memberId}: logPosition=${logPosition}`,
        );
        return { snapshots, logRecordingId };
      }
    }
    return sources.length === 0 ? { snapshots: [] } : undefined;
  }

  *#copy({ memberId, snapshots }: DiskReport, logPosition: number): Task<readonly ReportedSnapshot[]> {
    try {
      const set = snapshots.filter((snapshot) => snapshot.logPosition === logPosition);
      const source = memberSource(this.#dependencies.config, this.#archive, memberId);
      return yield* copySnapshots(this.#archive, source, set, new PendingCopies(this.#dependencies, this.#archive));
    } catch (cause) {
      const text = `the snapshots of member ${memberId} can't be copied; the member tries again: ${toError(cause).message}`;
      this.#dependencies.onError(new AeronError('CLUSTER', text, { category: 'WARN', cause }));
      return [];
    }
  }

  #onMessage(message: MemberMessage): void {
    if (message.type === 'DiskQuery') {
      const { config, memberFiles } = this.#dependencies;
      this.#links.send(message.memberId, {
        ...EMPTY_DISK,
        correlationId: message.correlationId,
        memberId: config.clusterMemberId,
        candidateTermId: memberFiles.candidateTermId,
        // A damaged member must not look like one of a new cluster.
        logPosition: this.#finding === undefined ? 0 : (this.#finding.logEnd?.logPosition ?? 1),
      });
    } else if (message.type === 'CommitPosition' || message.type === 'NewLeadershipTerm') {
      this.#leadershipTermId = Math.max(this.#leadershipTermId, message.leadershipTermId);
    } else {
      this.#survey.onMessage(message);
    }
  }
}
