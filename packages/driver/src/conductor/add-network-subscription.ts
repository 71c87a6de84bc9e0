// SPDX-License-Identifier: Apache-2.0
/** ADD_SUBSCRIPTION for UDP channels. Conductor only. */

import { parseChannel } from '../channels/parse-channel.ts';
import type { UdpChannel } from '../channels/udp-channel.ts';
import {
  checkReceiveTimestampOffset,
  checkSubscriptionChannel,
  checkSubscriptionOptions,
  congestionControlName,
} from '../rules/network-subscription-rules.ts';
import { type SubscriptionParams, subscriptionParams } from '../rules/subscription-params.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import { bufferLengthsOf } from './endpoint-record.ts';
import { linkStreams } from './link-subscriptions.ts';
import type { ReceiveEndpointRecord } from './receive-endpoint-record.ts';
import { addToReceiver, removeFromReceiver } from './receiver-interest.ts';
import { checkSameSocketOptions, checkWindowFitsReceiveBuffer } from './socket-buffers.ts';
import { type AddSubscriptionRequest, awaitAddresses, awaitOpen, type Steps } from './steps.ts';
import { SubscriptionLink } from './subscription-link.ts';

/** @source aeron-driver/DriverConductor (AddNetworkSubscriptionCommand) */
export function* addNetworkSubscription(request: AddSubscriptionRequest, dependencies: ConductorDependencies): Steps {
  const { clientId, correlationId: registrationId, streamId, channel } = request;
  const { clients, clientProxy, config, events, receiveEndpoints, images, subscriptionLinks } = dependencies;
  const udpChannel = yield* awaitAddresses(channel, dependencies.nativeProxy.resolveChannel(channel, false));
  const uri = parseChannel(channel, 'udp');
  checkSubscriptionChannel(uri, udpChannel);
  congestionControlName(uri, config.congestionControlSupplier);
  const params = subscriptionParams(uri, config);
  const existingEndpoint = receiveEndpoints.find(udpChannel);
  const socketBufferLengths = bufferLengthsOf(existingEndpoint?.channel ?? udpChannel, dependencies);
  const channels = { channel: udpChannel, existing: existingEndpoint?.channel };
  const { socketBufferLimits } = dependencies.resources;
  checkWindowFitsReceiveBuffer(params.receiverWindowLength, socketBufferLengths, socketBufferLimits, channels);
  if (existingEndpoint !== undefined) {
    checkReceiveTimestampOffset(udpChannel, existingEndpoint.channel);
    checkSameSocketOptions(udpChannel, existingEndpoint.channel, existingEndpoint.bufferLengths);
    checkOptionConflict(existingEndpoint, udpChannel, streamId, params, dependencies);
  }
  const endpoint = existingEndpoint ?? receiveEndpoints.open(udpChannel, registrationId);
  try {
    yield* awaitOpen(endpoint.status);
    const client = clients.getOrAdd(clientId);
    const onRemoved = (removed: SubscriptionLink) => {
      removeFromReceiver(removed, endpoint, dependencies);
      receiveEndpoints.closeIfUnused(endpoint);
    };
    const fields = { kind: 'network', registrationId, streamId, channel, client, params, endpoint, onRemoved } as const;
    const link = new SubscriptionLink(fields, events);
    subscriptionLinks.add(link);
    addToReceiver(link, endpoint, dependencies);
    // Notify the client that the subscription is ready before notifying it of any images.
    clientProxy.send('ON_SUBSCRIPTION_READY', {
      correlationId: registrationId,
      channelStatusCounterId: endpoint.status.counterId,
    });
    linkStreams(link, images.items, dependencies);
  } finally {
    receiveEndpoints.closeIfUnused(endpoint);
  }
}

/** Checks that the subscription's options match those of the subscriptions with which it shares images. */
function checkOptionConflict(
  endpoint: ReceiveEndpointRecord,
  channel: UdpChannel,
  streamId: number,
  params: SubscriptionParams,
  { subscriptionLinks }: ConductorDependencies,
): void {
  if (channel.tag !== undefined && !endpoint.matchesTag(channel)) {
    return;
  }
  for (const link of subscriptionLinks.items) {
    if (link.endpoint === endpoint && link.streamId === streamId && link.sessionId === params.sessionId) {
      checkSubscriptionOptions(channel.uri, params, { ...link.params, channel: link.channel });
    }
  }
}
