// SPDX-License-Identifier: Apache-2.0
/**
 * Publications to the other members. A member that can't be reached, or whose name is unknown, is retried without a
 * limit.
 */

import type { ExclusivePublication } from '@aeron/client';
import { addPublication, type PendingResource } from '@aeron/client/internal';
import { ChannelUri } from '@aeron/codecs/internal';
import { type Clock, toError } from '@aeron/core/internal';
import type { ClusterMember } from '../../config/cluster-members.ts';
import type { CommitPosition } from '../../consensus/messages.ts';
import { NO_HISTORY } from '../../consensus/plan-rejoin.ts';
import { MessageWriter } from '../../message-writer.ts';
import type { ModuleDependencies } from '../module-dependencies.ts';
import type { PeerMessage } from './member-inbox.ts';
import { ClusterStamp } from './peer-gate.ts';

const RETRY_DELAY_NS = 1_000_000_000;
/** The longest time for which a position is held, and its largest share of the heartbeat interval. */
const HOLD_NS = 50_000_000;
const HOLD_SHARE = 1 / 4;
/** A longer advance, in bytes, is sent at once: entries that a follower has not applied fill its receiver window. */
const MAX_HELD_LENGTH = 4096;

export class MemberLinks {
  /** The time at which `sendDue` has something to send. */
  dueNs = Number.POSITIVE_INFINITY;
  readonly #links = new Map<number, MemberLink>();
  readonly #clock: Clock;
  readonly #stamp: ClusterStamp;
  readonly #memberFiles: ModuleDependencies['memberFiles'];

  constructor(dependencies: ModuleDependencies) {
    this.#clock = dependencies.platform.clock;
    this.#stamp = new ClusterStamp(dependencies.config);
    this.#memberFiles = dependencies.memberFiles;
    const writer = new MessageWriter(this.#stamp.buffer);
    const { members, member: own } = dependencies.config;
    for (const member of members.filter(({ id }) => id !== own.id)) {
      this.#links.set(member.id, new MemberLink(dependencies, member, writer));
    }
  }

  /** Opens the missing publications. Call it every few milliseconds. */
  poll(nowNs: number): void {
    for (const link of this.#links.values()) {
      link.poll(nowNs);
    }
  }

  /** Sends in order, without waiting. What can't be sent is dropped. A commit position may be held for `sendDue`. */
  send(memberId: number, message: PeerMessage): void {
    const link = this.#links.get(memberId);
    if (link === undefined) {
      return;
    }
    const nowNs = this.#clock.nanoTime();
    this.#stamp.setWallMs(this.#clock.epochMs());
    this.#stamp.setHistoryId(this.#memberFiles.record.historyId ?? NO_HISTORY);
    if (message.type === 'CommitPosition') {
      link.commits.offer(message, nowNs);
    } else {
      link.commits.flush();
      link.send(message);
    }
    this.#updateDue();
  }

  /** Sends the commit positions that were held long enough. @returns the work count. */
  sendDue(nowNs: number): number {
    if (nowNs < this.dueNs) {
      return 0;
    }
    for (const { commits } of this.#links.values()) {
      commits.flush();
    }
    this.#updateDue();
    return 1;
  }

  close(): void {
    for (const link of this.#links.values()) {
      link.commits.flush();
      link.close();
    }
  }

  #updateDue(): void {
    this.dueNs = Number.POSITIVE_INFINITY;
    for (const { commits } of this.#links.values()) {
      this.dueNs = Math.min(this.dueNs, commits.dueNs);
    }
  }
}

class MemberLink {
  publication: ExclusivePublication | undefined;
  readonly commits: CommitPacer;
  readonly #writer: MessageWriter;
  readonly #dependencies: ModuleDependencies;
  readonly #channel: string;
  #pending: PendingResource<ExclusivePublication> | undefined;
  #retryAtNs = Number.NEGATIVE_INFINITY;
  #hasFailed = false;

  constructor(dependencies: ModuleDependencies, member: ClusterMember, writer: MessageWriter) {
    this.#dependencies = dependencies;
    this.#channel = channelTo(dependencies, member);
    this.#writer = writer;
    const holdNs = Math.min(HOLD_NS, HOLD_SHARE * dependencies.config.leaderHeartbeatIntervalNs);
    this.commits = new CommitPacer((message) => this.send(message), holdNs);
  }

  send(message: PeerMessage): void {
    this.#writer.send(this.publication, message.type, message as never);
  }

  poll(nowNs: number): void {
    if ((this.publication !== undefined && !this.publication.isClosed) || nowNs < this.#retryAtNs) {
      return;
    }
    const { aeron, config, onError } = this.#dependencies;
    try {
      this.#pending ??= addPublication(aeron, this.#channel, config.consensusStreamId);
      this.publication = this.#pending.poll(nowNs);
      if (this.publication !== undefined) {
        this.#pending = undefined;
        this.#hasFailed = false;
      }
    } catch (error) {
      this.#pending = undefined;
      this.#retryAtNs = nowNs + RETRY_DELAY_NS;
      if (!this.#hasFailed) {
        this.#hasFailed = true; // reported once, not every second
        onError(toError(error));
      }
    }
  }

  close(): void {
    this.#pending?.cancel();
    this.publication?.close();
  }
}

function channelTo({ config }: ModuleDependencies, { consensusEndpoint }: ClusterMember): string {
  const uri = ChannelUri.parse(config.consensusChannel);
  uri.put('endpoint', consensusEndpoint);
  const control = ChannelUri.replacePortWithWildcard(config.member.consensusEndpoint);
  if (config.enableControlOnConsensusChannel && control !== undefined) {
    uri.put('control', control);
  }
  return uri.toString();
}

/**
 * Coalesces the commit positions for one follower (ADR 133). No answer waits for them, and each wakes the follower and
 * its services, which would compete with the answer for a core. To the consensus rules this is a network that delays or drops a message.
 */
export class CommitPacer {
  /** The time at which `flush` must be called; Infinity while nothing is held. */
  dueNs = Number.POSITIVE_INFINITY;
  readonly #send: (message: CommitPosition) => void;
  readonly #holdNs: number;
  #held: CommitPosition | undefined;
  #sent: CommitPosition | undefined;

  constructor(send: (message: CommitPosition) => void, holdNs: number) {
    this.#send = send;
    this.#holdNs = holdNs;
  }

  /** Sends the message, or holds it in place of an earlier one. */
  offer(message: CommitPosition, nowNs: number): void {
    const sent = this.#sent;
    const length = sent?.leadershipTermId === message.leadershipTermId ? message.logPosition - sent.logPosition : 0;
    this.#held = message;
    this.dueNs = Math.min(this.dueNs, nowNs + this.#holdNs);
    if (nowNs >= this.dueNs || length <= 0 || length > MAX_HELD_LENGTH) {
      this.flush();
    }
  }

  /** Sends what is held. */
  flush(): void {
    const message = this.#held;
    if (message !== undefined) {
      this.#held = undefined;
      this.dueNs = Number.POSITIVE_INFINITY;
      this.#sent = message;
      this.#send(message);
    }
  }
}
