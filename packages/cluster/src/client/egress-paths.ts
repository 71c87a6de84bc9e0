// SPDX-License-Identifier: Apache-2.0
/**
 * The network paths by which the members reach one egress subscription. The client's media driver keeps a path through
 * NAT and firewalls open to each member's reply endpoint. A newly elected leader can therefore reach the client at
 * once. See ADR 276.
 */
import { RegistrationError, type Subscription } from '@aeron/client';
import { ChannelUri, ErrorCode } from '@aeron/codecs/internal';
import { toError } from '@aeron/core/internal';
import { newSessionSecret } from '../state/session-owner.ts';
import type { ClusterClientConfig } from './cluster-client-options.ts';
import type { ClusterMetadata } from './cluster-metadata.ts';

/** Builds an egress channel with a random path id. Without security keys, only this id keeps attackers off the path. */
export function newEgressChannel({ channels, platform }: ClusterClientConfig): string {
  if (channels.replyEndpoints.size === 0) {
    return channels.egress;
  }
  const uri = ChannelUri.parse(channels.egress);
  uri.put('path-id', String(newSessionSecret(platform.host)));
  return uri.toString();
}

export class EgressPaths {
  readonly #subscription: Subscription;
  readonly #clusterMetadata: ClusterMetadata;
  #replyEndpoints: ReadonlySet<string> = new Set();

  constructor(subscription: Subscription, clusterMetadata: ClusterMetadata) {
    this.#subscription = subscription;
    this.#clusterMetadata = clusterMetadata;
  }

  /** Opens and closes paths to match the known members. Call it when the client may have discovered other members. */
  update(): void {
    const previousEndpoints = this.#replyEndpoints;
    this.#replyEndpoints = new Set(this.#clusterMetadata.replyEndpoints.values());
    for (const target of new Set([...previousEndpoints, ...this.#replyEndpoints])) {
      const channel = `aeron:udp?path-to=${target}`;
      if (!previousEndpoints.has(target)) {
        this.#subscription.addDestination(channel).catch(this.#onError);
      } else if (!this.#replyEndpoints.has(target)) {
        this.#subscription.removeDestination(channel).catch(this.#onError);
      }
    }
  }

  /**
   * Reports a path error, unless the driver is a Java or C driver, which does not support paths. With such a driver,
   * members send to the egress endpoint.
   */
  readonly #onError = (error: unknown): void => {
    const isUnsupported = error instanceof RegistrationError && error.errorCodeValue === ErrorCode.INVALID_CHANNEL;
    if (!isUnsupported && !this.#subscription.isClosed) {
      this.#clusterMetadata.config.errorHandler(toError(error));
    }
  };
}
