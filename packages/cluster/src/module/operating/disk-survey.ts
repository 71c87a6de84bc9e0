// SPDX-License-Identifier: Apache-2.0
/** Asks the other members what they have on their disks. */
import type { Task } from '@aeron/core/internal';
import { MEMBER_PROTOCOL_VERSION } from '../../config/protocol-version.ts';
import { type DiskReport, type MemberMessage, NULL_VALUE } from '../../consensus/messages.ts';
import type { MemberLinks } from '../members/member-links.ts';
import type { ModuleDependencies } from '../module-dependencies.ts';

export const EMPTY_DISK: Omit<DiskReport, 'correlationId' | 'memberId'> = {
  type: 'DiskReport',
  candidateTermId: NULL_VALUE,
  logStartPosition: 0,
  logLeadershipTermId: NULL_VALUE,
  logPosition: 0,
  initialTermId: 0,
  termBufferLength: 0,
  mtuLength: 0,
  isRejoining: true,
  hasReferencePeer: false,
  snapshots: [],
};

export class DiskSurvey {
  readonly #dependencies: ModuleDependencies;
  readonly #links: MemberLinks;
  readonly #reports = new Map<number, DiskReport>();
  #correlationId = NULL_VALUE;

  constructor(dependencies: ModuleDependencies, links: MemberLinks) {
    this.#dependencies = dependencies;
    this.#links = links;
  }

  /** Runs one survey at a time. @returns the answers, when all have come or an election timeout has passed. */
  *ask(): Task<readonly DiskReport[]> {
    const { config, platform } = this.#dependencies;
    const { clusterMemberId: memberId, electionStatusIntervalNs, electionTimeoutNs } = config;
    const others = config.members.filter(({ id }) => id !== memberId);
    // Random, because an answer to an earlier process of this member must not count.
    const correlationId = platform.host.randomInt32() >>> 0;
    this.#correlationId = correlationId;
    this.#reports.clear();
    let sendAtNs = platform.clock.nanoTime();
    const deadlineNs = sendAtNs + electionTimeoutNs;
    while (this.#reports.size < others.length && platform.clock.nanoTime() < deadlineNs) {
      if (platform.clock.nanoTime() >= sendAtNs) {
        sendAtNs = platform.clock.nanoTime() + electionStatusIntervalNs;
        for (const { id } of others.filter((other) => !this.#reports.has(other.id))) {
          this.#links.send(id, { type: 'DiskQuery', correlationId, memberId });
        }
      }
      yield 'ASK_MEMBERS';
    }
    return [...this.#reports.values()];
  }

  onMessage(message: MemberMessage): void {
    const correlationId = this.#correlationId;
    if (message.type === 'DiskReport' && message.correlationId === correlationId) {
      this.#reports.set(message.memberId, message);
    } else if (message.type === 'CanvassPosition' && message.protocolVersion < MEMBER_PROTOCOL_VERSION) {
      // A reference member reports nothing more.
      const { followerMemberId: memberId, leadershipTermId: candidateTermId, logPosition } = message;
      this.#reports.set(memberId, { ...EMPTY_DISK, correlationId, memberId, candidateTermId, logPosition });
    }
  }
}
