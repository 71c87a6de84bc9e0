// SPDX-License-Identifier: Apache-2.0
/** Publications to the other members. A member that is unreachable, or whose name is unknown, is retried forever. */

import type { ExclusivePublication } from '@aeron/client';
import { addPublication, type PendingResource } from '@aeron/client/internal';
import { ChannelUri, type Identity } from '@aeron/codecs/internal';
import { type Clock, toError } from '@aeron/core/internal';
import type { CommitPosition } from '../../consensus/messages.ts';
import { MessageWriter } from '../../protocol/message-writer.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import type { PeerMessage } from './member-inbox.ts';
import { ClusterTrailer } from './peer-gate.ts';

const RETRY_DELAY_NS = 1_000_000_000;
/** Sending a commit position is deferred for at most this time, and at most this fraction of the heartbeat interval. */
const MAX_COMMIT_DELAY_NS = 50_000_000;
const MAX_COMMIT_DELAY_FRACTION = 1 / 4;
/**
 * A commit position that advanced by more than this many bytes is sent immediately, because uncommitted entries fill
 * the follower's receiver window.
 */
const MAX_DEFERRED_LENGTH = 4096;
/** The maximum number and the idle timeout of links to non-members. Each such link needs a publication. */
const MAX_UNKNOWN_PEERS = 8;
const UNKNOWN_PEER_TTL_NS = 5e9;

export class MemberLinks {
  /** The time at which `flushDeferredCommits` must be called to send deferred commit positions. */
  dueNs = Number.POSITIVE_INFINITY;
  readonly #links = new Map<number, MemberLink>();
  readonly #unknownPeerLinks = new Map<string, { readonly link: MemberLink; readonly endNs: number }>();
  readonly #openLink: (endpoint: string, owner?: Identity) => MemberLink;
  readonly #clock: Clock;
  readonly #trailer: ClusterTrailer;
  readonly #memberFiles: ModuleDependencies['memberFiles'];

  constructor(dependencies: ModuleDependencies) {
    this.#clock = dependencies.platform.clock;
    this.#trailer = new ClusterTrailer(dependencies.config, dependencies.policy);
    this.#memberFiles = dependencies.memberFiles;
    const writer = new MessageWriter(this.#trailer.buffer);
    const { membership } = dependencies;
    this.#openLink = (endpoint, owner) => new MemberLink(dependencies, endpoint, writer, owner);
    const update = (): void => {
      this.#trailer.setConfiguration(membership.configuration);
      for (const [memberId, link] of this.#links) {
        if (
          !membership.others.some(({ consensusEndpoint, id }) => id === memberId && consensusEndpoint === link.endpoint)
        ) {
          link.close();
          this.#links.delete(memberId);
        }
      }
      for (const { consensusEndpoint, id } of membership.others.filter((member) => !this.#links.has(member.id))) {
        this.#links.set(id, this.#openLink(consensusEndpoint));
      }
    };
    update();
    membership.onChange(update);
  }

  /** Opens the missing publications. Call it every few milliseconds. */
  poll(nowNs: number): void {
    for (const link of this.#links.values()) {
      link.poll(nowNs);
    }
    for (const [key, { endNs, link }] of this.#unknownPeerLinks) {
      link.poll(nowNs);
      if (nowNs >= endNs) {
        link.close();
        this.#unknownPeerLinks.delete(key);
      }
    }
  }

  /**
   * Like `send`, but to any consensus endpoint. The first message only opens the link and is lost, so the peer must
   * repeat its request.
   *
   * @param requester the identity of the peer that named the endpoint. If it is a replica, only the holder of its key
   *   can receive the message.
   */
  sendToUnknownPeer(endpoint: string, message: PeerMessage, requester?: Identity): void {
    const owner = requester?.startsWith('replica:') ? requester : undefined;
    const key = `${endpoint} ${owner}`;
    if (this.#unknownPeerLinks.has(key) || this.#unknownPeerLinks.size < MAX_UNKNOWN_PEERS) {
      const link = this.#unknownPeerLinks.get(key)?.link ?? this.#openLink(endpoint, owner);
      this.#unknownPeerLinks.set(key, { link, endNs: this.#clock.nanoTime() + UNKNOWN_PEER_TTL_NS });
      this.#trailer.setWallMs(this.#clock.epochMs());
      this.#trailer.setIncarnation(this.#memberFiles.record);
      link.send(message);
    }
  }

  /**
   * Sends a message without waiting. Messages keep their order, and a message that can't be sent is dropped. A commit
   * position may be deferred until `flushDeferredCommits` is called.
   */
  send(memberId: number, message: PeerMessage): void {
    const link = this.#links.get(memberId);
    if (link === undefined) {
      return;
    }
    const nowNs = this.#clock.nanoTime();
    this.#trailer.setWallMs(this.#clock.epochMs());
    this.#trailer.setIncarnation(this.#memberFiles.record);
    if (message.type === 'CommitPosition') {
      link.commitCoalescer.offer(message, nowNs);
    } else {
      link.commitCoalescer.flush();
      link.send(message);
    }
    this.#updateFlushDeadline();
  }

  /** Sends the commit positions that were deferred long enough. @returns the work count. */
  flushDeferredCommits(nowNs: number): number {
    if (nowNs < this.dueNs) {
      return 0;
    }
    for (const { commitCoalescer } of this.#links.values()) {
      commitCoalescer.flush();
    }
    this.#updateFlushDeadline();
    return 1;
  }

  close(): void {
    for (const link of this.#links.values()) {
      link.commitCoalescer.flush();
      link.close();
    }
    for (const { link } of this.#unknownPeerLinks.values()) {
      link.close();
    }
  }

  #updateFlushDeadline(): void {
    this.dueNs = Number.POSITIVE_INFINITY;
    for (const { commitCoalescer } of this.#links.values()) {
      this.dueNs = Math.min(this.dueNs, commitCoalescer.dueNs);
    }
  }
}

/** A publication whose creation is retried until the media driver accepts it. */
export class RetriedPublication {
  publication: ExclusivePublication | undefined;
  readonly #dependencies: Pick<ModuleDependencies, 'aeron' | 'onError'>;
  readonly #channel: string;
  readonly #streamId: number;
  #pending: PendingResource<ExclusivePublication> | undefined;
  #retryAtNs = Number.NEGATIVE_INFINITY;
  #hasReportedError = false;

  constructor(dependencies: Pick<ModuleDependencies, 'aeron' | 'onError'>, channel: string, streamId: number) {
    this.#dependencies = dependencies;
    this.#channel = channel;
    this.#streamId = streamId;
  }

  poll(nowNs: number): void {
    if ((this.publication !== undefined && !this.publication.isClosed) || nowNs < this.#retryAtNs) {
      return;
    }
    const { aeron, onError } = this.#dependencies;
    try {
      this.#pending ??= addPublication(aeron, this.#channel, this.#streamId);
      this.publication = this.#pending.poll(nowNs);
      if (this.publication !== undefined) {
        this.#pending = undefined;
        this.#hasReportedError = false;
      }
    } catch (error) {
      this.#pending = undefined;
      this.#retryAtNs = nowNs + RETRY_DELAY_NS;
      if (!this.#hasReportedError) {
        this.#hasReportedError = true; // reported once, not every second
        onError(toError(error));
      }
    }
  }

  close(): void {
    this.#pending?.cancel();
    this.publication?.close();
  }
}

class MemberLink extends RetriedPublication {
  readonly endpoint: string;
  readonly commitCoalescer: CommitCoalescer;
  readonly #writer: MessageWriter;

  constructor(dependencies: ModuleDependencies, endpoint: string, writer: MessageWriter, owner: Identity | undefined) {
    super(dependencies, channelTo(dependencies, endpoint, owner), dependencies.config.consensusStreamId);
    this.endpoint = endpoint;
    this.#writer = writer;
    const maxDelayNs = Math.min(
      MAX_COMMIT_DELAY_NS,
      MAX_COMMIT_DELAY_FRACTION * dependencies.config.leaderHeartbeatIntervalNs,
    );
    this.commitCoalescer = new CommitCoalescer((message) => this.send(message), maxDelayNs);
  }

  send(message: PeerMessage): void {
    this.#writer.send(this.publication, message.type, message as never);
  }
}

function channelTo({ config }: ModuleDependencies, consensusEndpoint: string, owner: Identity | undefined): string {
  const uri = ChannelUri.parse(config.consensusChannel);
  if (owner !== undefined) {
    uri.put('owner', owner);
  }
  uri.put('endpoint', consensusEndpoint);
  const control = ChannelUri.replacePortWithWildcard(config.member.consensusEndpoint);
  if (config.enableControlOnConsensusChannel && control !== undefined) {
    uri.put('control', control);
  }
  return uri.toString();
}

/**
 * Coalesces the commit positions that the leader sends to one follower (ADR 133). No client response depends on these
 * messages, but each one costs CPU time, because it wakes the follower and its services. To the consensus rules,
 * coalescing looks like network delay or loss.
 */
export class CommitCoalescer {
  /** The time at which `flush` must be called; Infinity while nothing is deferred. */
  dueNs = Number.POSITIVE_INFINITY;
  readonly #send: (message: CommitPosition) => void;
  readonly #maxDelayNs: number;
  #deferredCommit: CommitPosition | undefined;
  #sentCommit: CommitPosition | undefined;

  constructor(send: (message: CommitPosition) => void, maxDelayNs: number) {
    this.#send = send;
    this.#maxDelayNs = maxDelayNs;
  }

  /** Sends the message, or defers it. It replaces any previously deferred message. */
  offer(message: CommitPosition, nowNs: number): void {
    const sent = this.#sentCommit;
    const advancedBytes =
      sent?.leadershipTermId === message.leadershipTermId ? message.logPosition - sent.logPosition : 0;
    this.#deferredCommit = message;
    this.dueNs = Math.min(this.dueNs, nowNs + this.#maxDelayNs);
    if (nowNs >= this.dueNs || advancedBytes <= 0 || advancedBytes > MAX_DEFERRED_LENGTH) {
      this.flush();
    }
  }

  /** Sends the deferred message, if there is one. */
  flush(): void {
    const message = this.#deferredCommit;
    if (message !== undefined) {
      this.#deferredCommit = undefined;
      this.dueNs = Number.POSITIVE_INFINITY;
      this.#sentCommit = message;
      this.#send(message);
    }
  }
}
