// SPDX-License-Identifier: Apache-2.0
/**
 * The conductor's record of a send channel endpoint: its publications, counters and remote address. The sockets belong
 * to the sender: see SendChannelEndpoint in sender/send-channel-endpoint.ts. Conductor only.
 */

import type { AtomicCounter, SocketAddress } from '@aeron/core/internal';
import { isMultiDestination, type UdpChannel } from '../channels/udp-channel.ts';
import { isTagMatch } from '../rules/channel-rules.ts';
import { newChannelCounter, newLocalSocketAddress } from '../status/driver-counters.ts';
import type { BaseDependencies } from './base-dependencies.ts';
import { EndpointRecord } from './endpoint-record.ts';
import type { TrackResource } from './with-cleanup-on-error.ts';

/** @source aeron-driver/SendChannelEndpoint (reference count, counters) */
export class SendEndpointRecord extends EndpointRecord {
  readonly localAddress: AtomicCounter;
  /** The address to which the channel's `endpoint` parameter currently resolves. */
  remoteAddress: SocketAddress;
  /** The counter that shows the number of destinations. Only multi-destination channels have one. */
  readonly destinationCount: AtomicCounter | undefined;
  /** The socket's local port. Undefined until the socket is open. */
  boundPort: number | undefined;

  constructor(channel: UdpChannel, registrationId: number, dependencies: BaseDependencies, track: TrackResource) {
    const { counters } = dependencies;
    const status = track(newChannelCounter(counters, 'SEND_CHANNEL_STATUS', registrationId, channel.uri));
    super(channel, status, dependencies);
    this.remoteAddress = channel.remoteData;
    this.localAddress = track(newLocalSocketAddress(counters, 'SEND_LOCAL_SOCKET_ADDRESS', registrationId, status.id));
    this.destinationCount = isMultiDestination(channel)
      ? track(newChannelCounter(counters, 'MDC_DESTINATIONS', registrationId, channel.uri))
      : undefined;
  }

  /** Whether a spy's channel refers to this endpoint, possibly by its ephemeral control port. */
  matchesSpyChannel(spiedChannel: UdpChannel): boolean {
    const { canonicalForm, hasExplicitControl, localControl, remoteData, security } = this.channel;
    if (security === 'clients' && spiedChannel.security !== 'clients') {
      // An endpoint with the security mode `clients` matches only spies with the same mode. Otherwise a client could
      // choose its addresses so that its data ends up in a cluster member's spy or recording.
      return false;
    }
    const matchesEphemeralPort =
      hasExplicitControl &&
      localControl.port === 0 &&
      spiedChannel.localControl.port === this.boundPort &&
      spiedChannel.localControl.address === localControl.address &&
      spiedChannel.remoteData.port === remoteData.port &&
      spiedChannel.remoteData.address === remoteData.address;
    return matchesEphemeralPort || spiedChannel.canonicalForm === canonicalForm;
  }

  matchesTag(channel: UdpChannel): boolean {
    return isTagMatch(channel, this.channel, {
      localData: this.channel.localData,
      remoteData: this.remoteAddress,
    });
  }

  close(): void {
    this.status.close();
    this.localAddress.close();
    this.destinationCount?.close();
  }
}
