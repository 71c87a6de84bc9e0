// SPDX-License-Identifier: Apache-2.0
/** ADD_SUBSCRIPTION and ADD_RCV_DESTINATION for IPC channels. Conductor only. */
import { NO_CHANNEL_STATUS_ID } from '@aeron/codecs/internal';
import type { AddSubscriptionRequest, DestinationRequest } from '../commands/requests.ts';
import type { ConductorServices } from '../conductor-services.ts';
import { findMultiDestinationSubscription } from '../registry/multi-destination-subscription.ts';
import { SubscriptionLink } from '../registry/subscription-link.ts';
import { parseChannel } from '../rules/parse-channel.ts';
import { subscriptionParams } from '../rules/subscription-params.ts';
import { linkStreams } from '../streams/link-subscriptions.ts';

/** @source aeron-driver/DriverConductor (onAddIpcSubscription) */
export function addIpcSubscription(request: AddSubscriptionRequest, services: ConductorServices): undefined {
  const { clientId, correlationId: registrationId, streamId, channel } = request;
  const { clients, clientProxy, config, events, ipcPublications, subscriptionLinks } = services;
  const params = subscriptionParams(parseChannel(channel, 'ipc'), config);
  const client = clients.getOrAdd(clientId);
  const link = new SubscriptionLink({ kind: 'ipc', registrationId, streamId, channel, client, params }, events);
  subscriptionLinks.add(link);
  // The client must know the subscription before its images.
  clientProxy.send('ON_SUBSCRIPTION_READY', {
    correlationId: registrationId,
    channelStatusCounterId: NO_CHANNEL_STATUS_ID,
  });
  linkStreams(link, ipcPublications.items, services);
}

/** @source aeron-driver/DriverConductor (onAddRcvIpcDestination) */
export function addIpcDestination(request: DestinationRequest, services: ConductorServices): undefined {
  const { correlationId, registrationId, channel } = request;
  const { clientProxy, config, events, ipcPublications, subscriptionLinks } = services;
  const params = subscriptionParams(parseChannel(channel, 'ipc'), config);
  const { streamId, client } = findMultiDestinationSubscription(registrationId, services);
  const link = new SubscriptionLink({ kind: 'ipc', registrationId, streamId, channel, client, params }, events);
  subscriptionLinks.add(link);
  clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
  linkStreams(link, ipcPublications.items, services);
}
