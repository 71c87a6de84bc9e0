// SPDX-License-Identifier: Apache-2.0
/** ADD_SUBSCRIPTION and ADD_RCV_DESTINATION for IPC channels and spies, which read publications of this driver. Conductor only. */

import { NO_CHANNEL_STATUS_ID } from '@aeron/codecs/internal';
import type { AddSubscriptionRequest, DestinationRequest } from './commands/requests.ts';
import { resultOf, type Steps } from './commands/steps.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import { findMultiDestinationSubscription } from './registry/multi-destination-subscription.ts';
import { SubscriptionLink, type SubscriptionLinkFields } from './registry/subscription-link.ts';
import { parseChannel } from './rules/parse-channel.ts';
import { subscriptionParams } from './rules/subscription-params.ts';
import { linkStreams } from './streams/link-subscriptions.ts';

/** A new subscription, or a destination of an existing one. */
type Request = AddSubscriptionRequest | DestinationRequest;

/** @source aeron-driver/DriverConductor (onAddIpcSubscription, onAddRcvIpcDestination) */
export function addIpcLink(request: Request, dependencies: ConductorDependencies): undefined {
  linkStreams(addLink(request, { kind: 'ipc' }, dependencies), dependencies.ipcPublications.items, dependencies);
}

/** @source aeron-driver/DriverConductor (AddSpySubscriptionCommand, AddRcvSpyDestinationCommand) */
export function* addSpyLink(request: Request, dependencies: ConductorDependencies): Steps {
  const spiedChannel = yield* resultOf(dependencies.natives.resolveChannel(request.channel, false));
  linkStreams(
    addLink(request, { kind: 'spy', spiedChannel }, dependencies),
    dependencies.networkPublications.items,
    dependencies,
  );
}

/** Also answers the command, because the client must know the subscription before its images. */
function addLink(
  request: Request,
  medium: Pick<SubscriptionLinkFields, 'kind' | 'spiedChannel'>,
  dependencies: ConductorDependencies,
): SubscriptionLink {
  const { correlationId, channel } = request;
  const { clients, clientProxy, config, events, subscriptionLinks } = dependencies;
  const params = subscriptionParams(parseChannel(channel, medium.kind === 'ipc' ? 'ipc' : 'udp'), config);
  const isDestination = 'registrationId' in request;
  const registrationId = isDestination ? request.registrationId : correlationId;
  const { streamId, client } = isDestination
    ? findMultiDestinationSubscription(registrationId, dependencies)
    : { streamId: request.streamId, client: clients.getOrAdd(request.clientId) };
  const link = new SubscriptionLink({ ...medium, registrationId, streamId, channel, client, params }, events);
  subscriptionLinks.add(link);
  if (isDestination) {
    clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
  } else {
    clientProxy.send('ON_SUBSCRIPTION_READY', { correlationId, channelStatusCounterId: NO_CHANNEL_STATUS_ID });
  }
  return link;
}
