// SPDX-License-Identifier: Apache-2.0
/**
 * Builds the channels of the log. The module's publication or subscription has a tag. The member's archive and services
 * use that tag to share the same socket.
 *
 * @source aeron-cluster/ConsensusModuleAgent, aeron-cluster/Election
 */

import type { Subscription } from '@aeron/client';
import { ChannelUri } from '@aeron/codecs/internal';
import { awaitPromise, type Clock, type Task, until } from '@aeron/core/internal';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';

const RETRY_DELAY_NS = 20_000_000;
/**
 * How long the opening of a socket is retried. The socket of the previous log uses the same UDP port, and the driver
 * may still be closing it.
 */
const RETRY_LIMIT_NS = 1_000_000_000;

/**
 * The default `rcv-backlog` of a follower: how much unread log it accepts. A service reads an entry only when the entry
 * is committed. More log must be able to arrive in the meantime, or each commit could cover only one receiver window.
 */
const LOG_BACKLOG = '4m';

/** The stream parameters of the log. They must be the same for the whole log, on all members. */
export interface LogFormat {
  readonly initialTermId: number;
  readonly termBufferLength: number;
  readonly mtuLength: number;
}

/** Copies only the format out of a larger object, such as a recording descriptor. */
export function formatOf({ initialTermId, termBufferLength, mtuLength }: LogFormat): LogFormat {
  return { initialTermId, termBufferLength, mtuLength };
}

/** The initial term of a new cluster's log. */
const FIRST_TERM = { 'init-term-id': '0', 'term-id': '0', 'term-offset': '0' } as const;

/** Whether the leader sends to each member separately, and not to a multicast group. */
export function hasDestinations({ logChannel }: Pick<ConsensusModuleConfig, 'logChannel'>): boolean {
  const uri = ChannelUri.parse(logChannel);
  return uri.isUdp && !uri.containsKey('endpoint');
}

/**
 * The channel on which the leader publishes the log.
 *
 * @param tags the tag of the channel, and the tag of the publication.
 * @param format the format of the existing log; undefined for a new log.
 */
export function publicationChannel(
  { config, membership }: Pick<ModuleDependencies, 'config' | 'membership'>,
  tags: readonly [number, number],
  position: number,
  format: LogFormat | undefined,
): string {
  const uri = ChannelUri.parse(config.logChannel);
  uri.put('alias', 'log');
  uri.put('tags', tags.join());
  uri.remove('session-id'); // A backup distinguishes terms by the id that the driver chooses.
  if (uri.isUdp) {
    uri.put('ssc', String(membership.voters.quorum === 1));
    if (hasDestinations(config)) {
      uri.put('control-mode', 'manual');
      const control = ChannelUri.replacePortWithWildcard(config.member.logEndpoint);
      if (config.enableControlOnLogControl && control !== undefined) {
        uri.put('control', control);
      }
    }
  }
  if (format === undefined) {
    for (const [key, value] of Object.entries(FIRST_TERM)) {
      uri.put(key, value);
    }
  } else {
    uri.initialPosition(position, format.initialTermId, format.termBufferLength);
    uri.put('mtu', String(format.mtuLength));
  }
  return uri.toString();
}

/** The channel by which the leader's archive finds the publication. Services read a spy of it. */
export function localLogChannel({ logChannel }: ConsensusModuleConfig, channelTag: number, sessionId: number): string {
  const { media } = ChannelUri.parse(logChannel);
  return `aeron:${media}?tags=${channelTag}|session-id=${sessionId}|alias=log`;
}

/** The channel on which a follower receives the log. Its sockets are destinations that are added and removed. */
export function followerChannel(
  { logChannel }: ConsensusModuleConfig,
  tags: readonly [number, number],
  logSessionId: number,
): string {
  const uri = ChannelUri.parse('aeron:udp');
  uri.put('tags', tags.join());
  uri.put('control-mode', 'manual');
  uri.put('session-id', String(logSessionId));
  uri.put('group', 'true');
  uri.put('rejoin', 'false');
  const log = ChannelUri.parse(logChannel);
  for (const key of ['so-rcvbuf', 'rcv-wnd', 'security']) {
    const value = log.get(key);
    if (value !== undefined) {
      uri.put(key, value);
    }
  }
  uri.put('rcv-backlog', log.get('rcv-backlog', LOG_BACKLOG));
  uri.put('alias', 'log-cm');
  return uri.toString();
}

/** The destination for the leader's live log. */
export function liveDestination(config: ConsensusModuleConfig): string {
  return hasDestinations(config)
    ? ChannelUri.createDestinationUri(config.logChannel, config.member.logEndpoint)
    : config.logChannel;
}

/** The destination for the leader's replay. */
export function catchupDestination({ logChannel, member }: ConsensusModuleConfig): string {
  return ChannelUri.createDestinationUri(logChannel, member.catchupEndpoint);
}

/** The channel to which the leader replays the log. To the follower it looks like the log itself. */
export function catchupReplayChannel(
  { followerCatchupChannel }: ConsensusModuleConfig,
  target: { readonly memberId: number; readonly catchupEndpoint: string; readonly logSessionId: number },
): string {
  const uri = ChannelUri.parse(followerCatchupChannel);
  uri.put('endpoint', target.catchupEndpoint);
  uri.put('session-id', String(target.logSessionId));
  uri.put('linger', '0');
  uri.put('eos', 'false');
  uri.put('alias', `catchup-followerId-${target.memberId}`);
  return uri.toString();
}

/** The sockets at which a follower receives the log: one for the leader's replay, and one for its live log. */
export class LogDestinations {
  readonly #clock: Pick<Clock, 'nanoTime'>;
  #subscription: Subscription | undefined;
  /**
   * The channels of the destinations. The set includes destinations that the driver is still adding, because a term can
   * end in the meantime and they must then be removed too.
   */
  readonly #channels = new Set<string>();
  readonly #closedAtNs = new Map<string, number>();

  constructor(clock: Pick<Clock, 'nanoTime'>) {
    this.#clock = clock;
  }

  /**
   * Adds a destination, and completes when the driver has opened its socket.
   *
   * @throws RegistrationError if the driver still can't open the socket after one second.
   */
  *open(subscription: Subscription, channel: string): Task<void> {
    this.#subscription = subscription;
    const limitNs = this.#clock.nanoTime() + RETRY_LIMIT_NS;
    for (;;) {
      try {
        this.#channels.add(channel);
        yield* awaitPromise('ADD_LOG_DESTINATION', subscription.addDestination(channel));
        return;
      } catch (error) {
        this.#channels.delete(channel);
        const nowNs = this.#clock.nanoTime();
        if (nowNs >= limitNs) {
          throw error;
        }
        yield* until('ADD_LOG_DESTINATION', () => this.#clock.nanoTime() >= nowNs + RETRY_DELAY_NS || undefined);
      }
    }
  }

  wasOpenWithin(channel: string, durationNs: number): boolean {
    return this.#clock.nanoTime() - (this.#closedAtNs.get(channel) ?? Number.NEGATIVE_INFINITY) < durationNs;
  }

  close(channel: string): void {
    if (this.#channels.delete(channel)) {
      this.#closedAtNs.set(channel, this.#clock.nanoTime());
      this.#subscription?.asyncRemoveDestination(channel);
    }
  }

  /**
   * Removes all destinations. Call it before the subscription is closed. Otherwise the archive and the services would
   * keep the sockets open until they notice the close.
   */
  closeAll(): void {
    for (const channel of this.#channels) {
      this.close(channel);
    }
  }
}
