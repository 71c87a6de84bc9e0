// SPDX-License-Identifier: Apache-2.0
/**
 * The channels of the log. A member's archive and services share the socket of the module's publication or subscription
 * by its tag.
 *
 * @source aeron-cluster/ConsensusModuleAgent, aeron-cluster/Election
 */

import type { Subscription } from '@aeron/client';
import { ChannelUri } from '@aeron/codecs/internal';
import { type Clock, settledPromise, type Task, until } from '@aeron/core/internal';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';

const RETRY_DELAY_NS = 20_000_000;
/** The socket of the previous log has the same port, and is closed in the background. */
const RETRY_LIMIT_NS = 1_000_000_000;

/**
 * A service reads an entry only when it is committed. The log must flow meanwhile, or each commit could carry only one
 * window.
 */
const LOG_BACKLOG = '4m';

/** Must be the same for the whole log, on all members. */
export interface LogFormat {
  readonly initialTermId: number;
  readonly termBufferLength: number;
  readonly mtuLength: number;
}

/** The initial term of a new cluster's log. */
const FIRST_TERM = { 'init-term-id': '0', 'term-id': '0', 'term-offset': '0' } as const;

/** Whether the leader sends to each member separately, and not to a multicast group. */
export function hasDestinations({ logChannel }: Pick<ConsensusModuleConfig, 'logChannel'>): boolean {
  const uri = ChannelUri.parse(logChannel);
  return uri.isUdp && !uri.containsKey('endpoint');
}

/**
 * The channel on which the leader publishes.
 *
 * @param tags for the channel and the publication.
 * @param format undefined for a new log.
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
  /** It includes those that the driver is still adding, because a term can end meanwhile. */
  readonly #channels = new Set<string>();

  constructor(clock: Pick<Clock, 'nanoTime'>) {
    this.#clock = clock;
  }

  /** Ends when the driver has opened the socket. @throws RegistrationError if it can't for a second. */
  *open(subscription: Subscription, channel: string): Task<void> {
    this.#subscription = subscription;
    const limitNs = this.#clock.nanoTime() + RETRY_LIMIT_NS;
    for (;;) {
      try {
        this.#channels.add(channel);
        yield* settledPromise('ADD_LOG_DESTINATION', subscription.addDestination(channel));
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

  close(channel: string): void {
    if (this.#channels.delete(channel)) {
      this.#subscription?.asyncRemoveDestination(channel);
    }
  }

  /**
   * Call it before the subscription is closed, because archive and services keep its sockets open until they notice.
   */
  closeAll(): void {
    for (const channel of this.#channels) {
      this.close(channel);
    }
  }
}
