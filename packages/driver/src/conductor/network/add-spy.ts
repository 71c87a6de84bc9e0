// SPDX-License-Identifier: Apache-2.0
/** ADD_SUBSCRIPTION and ADD_RCV_DESTINATION for spies, which read network publications of this driver. Conductor only. */
import { NO_CHANNEL_STATUS_ID } from '@aeron/codecs/internal';
import type { AddSubscriptionRequest, DestinationRequest } from '../commands/requests.ts';
import { resultOf, type Steps } from '../commands/steps.ts';
import type { ConductorServices } from '../conductor-services.ts';
import { findMultiDestinationSubscription } from '../registry/multi-destination-subscription.ts';
import { SubscriptionLink } from '../registry/subscription-link.ts';
import { parseChannel } from '../rules/parse-channel.ts';
import { subscriptionParams } from '../rules/subscription-params.ts';
import { linkStreams } from '../streams/link-subscriptions.ts';

/** @source aeron-driver/DriverConductor (AddSpySubscriptionCommand) */
export function* addSpySubscription(request: AddSubscriptionRequest, services: ConductorServices): Steps {
  const { clientId, correlationId: registrationId, streamId, channel } = request;
  const { clients, clientProxy, config, events, networkPublications, subscriptionLinks } = services;
  const spiedChannel = yield* resultOf(services.natives.resolveChannel(channel, false));
  const params = subscriptionParams(parseChannel(channel, 'udp'), config);
  const client = clients.getOrAdd(clientId);
  const fields = { kind: 'spy', registrationId, streamId, channel, client, params, spiedChannel } as const;
  const link = new SubscriptionLink(fields, events);
  subscriptionLinks.add(link);
  // The client must know the subscription before its images.
  clientProxy.send('ON_SUBSCRIPTION_READY', {
    correlationId: registrationId,
    channelStatusCounterId: NO_CHANNEL_STATUS_ID,
  });
  linkStreams(link, networkPublications.items, services);
}

/** @source aeron-driver/DriverConductor (AddRcvSpyDestinationCommand) */
export function* addSpyDestination(request: DestinationRequest, services: ConductorServices): Steps {
  const { correlationId, registrationId, channel } = request;
  const { clientProxy, config, events, networkPublications, subscriptionLinks } = services;
  const spiedChannel = yield* resultOf(services.natives.resolveChannel(channel, false));
  const params = subscriptionParams(parseChannel(channel, 'udp'), config);
  const { streamId, client } = findMultiDestinationSubscription(registrationId, services);
  const fields = { kind: 'spy', registrationId, streamId, channel, client, params, spiedChannel } as const;
  const link = new SubscriptionLink(fields, events);
  subscriptionLinks.add(link);
  clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
  linkStreams(link, networkPublications.items, services);
}
