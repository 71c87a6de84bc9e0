// SPDX-License-Identifier: Apache-2.0
/**
 * The start of a member with an empty disk:
 *
 *     ask the others ─▶ store the latest term ─▶ copy a set of snapshots ─▶ create an empty log that begins there
 *
 * The member then starts as usual, and gets the rest of the log from the leader. Until a term is stored, a restart begins again.
 */

import type { ArchiveSession } from '@aeron/archive';
import type { Subscription } from '@aeron/client';
import { AeronError, NS_PER_MS, type Task, toError, until } from '@aeron/core/internal';
import { type DiskReport, type MemberMessage, NULL_VALUE, type ReportedSnapshot } from '../../consensus/messages.ts';
import { planRejoin, type RejoinPlan } from '../../consensus/plan-rejoin.ts';
import type { RejoinFile } from '../../files/rejoin-file.ts';
import { copySnapshots } from '../../recordings/copy-snapshots.ts';
import { memberSource } from '../../recordings/replicate.ts';
import { consensusSettings } from '../consensus-settings.ts';
import { MemberInbox } from '../members/member-inbox.ts';
import type { MemberLinks } from '../members/member-links.ts';
import type { ModuleServices } from '../module-services.ts';
import { DiskSurvey, EMPTY_DISK } from '../operating/disk-survey.ts';
import { createLog } from './find-log.ts';

export function needsEmptyStart({ config, nodeState, recordingLog }: ModuleServices, rejoinFile: RejoinFile): boolean {
  const isEmpty = rejoinFile.exists
    ? recordingLog.terms.length === 0
    : recordingLog.entries.length === 0 && nodeState.candidateTermId === NULL_VALUE;
  return isEmpty && config.rejoinEnabled && config.members.length > 1;
}

export class EmptyStart {
  readonly #services: ModuleServices;
  readonly #archive: ArchiveSession;
  readonly #links: MemberLinks;
  readonly #inbox: MemberInbox;
  readonly #survey: DiskSurvey;
  readonly #startNs: number;
  #leadershipTermId = NULL_VALUE;
  #silentIds = '';

  constructor(services: ModuleServices, archive: ArchiveSession, links: MemberLinks, subscription: Subscription) {
    this.#services = services;
    this.#archive = archive;
    this.#links = links;
    this.#inbox = new MemberInbox(subscription, services.config, services.onError, (message) =>
      this.#onMessage(message),
    );
    this.#survey = new DiskSurvey(services, links);
    this.#startNs = services.platform.clock.nanoTime();
  }

  /** Call it between the steps of `run`. */
  poll(): void {
    this.#archive.poll();
    if (this.#archive.state !== 'CONNECTED') {
      throw new AeronError('CLUSTER', 'the archive of this member is gone');
    }
    this.#links.poll(this.#services.platform.clock.nanoTime());
    this.#inbox.poll();
  }

  /** @returns whether the member has waited for others in vain. */
  *run(rejoinFile: RejoinFile): Task<boolean> {
    const { config, nodeState, platform, recordingLog } = this.#services;
    recordingLog.truncate(NULL_VALUE, 0); // the snapshots of an interrupted attempt
    for (;;) {
      const askedNs = platform.clock.nanoTime();
      const disks = yield* this.#survey.ask();
      const plan = this.#plan(disks, (askedNs - this.#startNs) / NS_PER_MS);
      if (plan !== undefined) {
        rejoinFile.set(plan.isRejoining);
        nodeState.propose(plan.candidateTermId, 0, platform.clock.epochMs());
        if (plan.logPosition === 0 || (yield* this.#install(disks, plan.logPosition))) {
          return disks.length + 1 < config.members.length;
        }
      }
      yield* until('ASK_MEMBERS', () => platform.clock.nanoTime() >= askedNs + config.electionTimeoutNs || undefined);
    }
  }

  #plan(disks: readonly DiskReport[], waitedMs: number): RejoinPlan | undefined {
    const { config, notice } = this.#services;
    const settings = consensusSettings(config, EMPTY_DISK, () => 0);
    const hasReferenceMember = this.#inbox.hasReferencePeer || disks.some(({ hasReferencePeer }) => hasReferencePeer);
    const plan = planRejoin(settings, {
      disks,
      waitedMs,
      hasReferenceMember,
      leadershipTermId: this.#leadershipTermId,
    });
    const silentIds = settings.memberIds
      .filter((id) => id !== settings.memberId && !disks.some(({ memberId }) => memberId === id))
      .join();
    if (plan === undefined && waitedMs >= 2 * settings.electionTimeoutMs && silentIds !== this.#silentIds) {
      this.#silentIds = silentIds;
      notice(`member ${settings.memberId} has an empty directory and waits for other members: memberIds=${silentIds}`);
    }
    return plan;
  }

  /** @returns false if no member has delivered the snapshots. */
  *#install(disks: readonly DiskReport[], logPosition: number): Task<boolean> {
    const { config, notice, recordingLog } = this.#services;
    for (const disk of disks) {
      const copies = yield* this.#copy(disk, logPosition);
      const [first] = copies;
      if (first !== undefined) {
        const recordingId = yield* createLog(this.#services, this.#archive, logPosition, disk);
        for (const copy of copies) {
          recordingLog.appendSnapshot(copy);
        }
        recordingLog.sync();
        const { leadershipTermId, termBaseLogPosition, timestamp } = first;
        recordingLog.storeTerm({ recordingId, leadershipTermId, termBaseLogPosition, timestamp });
        notice(
          `member ${config.clusterMemberId} has copied the snapshots of member ${disk.memberId}: logPosition=${logPosition}`,
        );
        return true;
      }
    }
    return false;
  }

  *#copy({ memberId, snapshots }: DiskReport, logPosition: number): Task<readonly ReportedSnapshot[]> {
    try {
      const set = snapshots.filter((snapshot) => snapshot.logPosition === logPosition);
      return yield* copySnapshots(this.#archive, memberSource(this.#services.config, this.#archive, memberId), set);
    } catch (cause) {
      const text = `the snapshots of member ${memberId} can't be copied; the member tries again: ${toError(cause).message}`;
      this.#services.onError(new AeronError('CLUSTER', text, { category: 'WARN', cause }));
      return [];
    }
  }

  #onMessage(message: MemberMessage): void {
    if (message.type === 'DiskQuery') {
      const { clusterMemberId: memberId } = this.#services.config;
      this.#links.send(message.memberId, { ...EMPTY_DISK, correlationId: message.correlationId, memberId });
    } else if (message.type === 'CommitPosition' || message.type === 'NewLeadershipTerm') {
      this.#leadershipTermId = Math.max(this.#leadershipTermId, message.leadershipTermId);
    } else {
      this.#survey.onMessage(message);
    }
  }
}
