// SPDX-License-Identifier: Apache-2.0
/** Handles client commands for existing publications, subscriptions and images, both UDP and IPC. */

import {
  ErrorCode,
  NO_CHANNEL_STATUS_ID,
  type RejectImageFlyweight,
  type RemovePublicationFlyweight,
  type RemoveSubscriptionFlyweight,
} from '@aeron/codecs/internal';
import { withFields } from '@aeron/core/internal';
import { ControlProtocolError } from '../channels/control-protocol-error.ts';
import { parseChannel } from '../channels/parse-channel.ts';
import { subscriptionParams } from '../rules/subscription-params.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import { linkStreams, notifyUnavailable } from './link-subscriptions.ts';
import { findMultiDestinationSubscription } from './multi-destination-subscription.ts';
import { type AddSubscriptionRequest, awaitAddresses, type DestinationRequest, type Steps } from './steps.ts';
import { SubscriptionLink, type SubscriptionLinkFields } from './subscription-link.ts';

const REASON_MAX_LENGTH = 1023;
const UNKNOWN_PUBLICATION_ADVICE =
  'a client tried to remove a publication that was rejected or already removed. ' +
  'This is normal if the client stopped waiting, for example after a connect timeout. No action is needed';

/** @source aeron-driver/DriverConductor (onRemovePublication) */
export function removePublication(
  message: RemovePublicationFlyweight,
  { clientProxy, publicationLinks }: ConductorDependencies,
  length: number,
): undefined {
  const { correlationId, registrationId } = message;
  const link = publicationLinks.take((candidate) => candidate.registrationId === registrationId);
  if (link === undefined) {
    throw new ControlProtocolError(
      ErrorCode.UNKNOWN_PUBLICATION,
      `unknown publication: ${registrationId}: ${UNKNOWN_PUBLICATION_ADVICE}`,
    );
  }
  if (message.hasFlags(length) && message.revokeFlag) {
    link.publication.revoke();
  }
  link.close();
  clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
}

/**
 * Removes a subscription and all its destinations. The client closes the images itself.
 *
 * @source aeron-driver/DriverConductor (onRemoveSubscription)
 */
export function removeSubscription(
  { correlationId, registrationId }: RemoveSubscriptionFlyweight,
  { clientProxy, subscriptionLinks }: ConductorDependencies,
): undefined {
  const takeNextLink = () => subscriptionLinks.take((candidate) => candidate.registrationId === registrationId);
  let link = takeNextLink();
  if (link === undefined) {
    throw unknownSubscription(registrationId);
  }
  for (; link !== undefined; link = takeNextLink()) {
    link.close();
  }
  clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
}

/**
 * Removes an IPC or spy destination from a subscription. The subscription loses the images of that destination.
 *
 * @source aeron-driver/DriverConductor (onRemoveRcvIpcOrSpyDestination)
 */
export function removeLocalDestination(
  { correlationId, registrationId, channel }: DestinationRequest,
  dependencies: ConductorDependencies,
): undefined {
  const { clientProxy, subscriptionLinks } = dependencies;
  const link = subscriptionLinks.take(
    (candidate) => candidate.registrationId === registrationId && candidate.channel === channel,
  );
  if (link === undefined) {
    throw unknownSubscription(registrationId);
  }
  const streams = link.linkedStreams;
  link.close();
  clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
  for (const stream of streams) {
    notifyUnavailable(stream, link, dependencies);
  }
}

/**
 * Rejects an image, which ends its stream. The command's position field is ignored. @source
 * aeron-driver/DriverConductor (onRejectImage)
 */
export function rejectImage(
  { clientId, correlationId, imageCorrelationId, reason }: RejectImageFlyweight,
  dependencies: ConductorDependencies,
): undefined {
  if (reason.length > REASON_MAX_LENGTH) {
    throw new ControlProtocolError(
      ErrorCode.GENERIC_ERROR,
      withFields`Invalidation reason must be ${REASON_MAX_LENGTH} bytes or less: length=${reason.length}. Pass a shorter reason when you reject an image`,
    );
  }
  // A rejection affects all subscribers of the image, so a client that resumes after its timeout must not cause one.
  if (dependencies.clients.byId(clientId) === undefined) {
    throw new ControlProtocolError(
      ErrorCode.GENERIC_ERROR,
      withFields`cannot reject an image for a client that is not connected: clientId=${clientId}`,
    );
  }
  const ipcPublication = dependencies.ipcPublications.byId(imageCorrelationId);
  if (ipcPublication !== undefined) {
    ipcPublication.reject(reason, dependencies.clock.nanoTime());
  } else if (dependencies.images.byId(imageCorrelationId) !== undefined) {
    dependencies.receiver.send({ kind: 'reject-image', correlationId: imageCorrelationId, reason });
  } else {
    throw new ControlProtocolError(
      ErrorCode.GENERIC_ERROR,
      withFields`Unable to resolve image for correlationId=${imageCorrelationId}`,
    );
  }
  dependencies.increment('IMAGES_REJECTED');
  dependencies.clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
}

function unknownSubscription(registrationId: number): ControlProtocolError {
  return new ControlProtocolError(ErrorCode.UNKNOWN_SUBSCRIPTION, `unknown subscription: ${registrationId}`);
}

/** A request to add a subscription, or to add a destination to an existing subscription. */
type Request = AddSubscriptionRequest | DestinationRequest;

/** @source aeron-driver/DriverConductor (onAddIpcSubscription, onAddRcvIpcDestination) */
export function addIpcLink(request: Request, dependencies: ConductorDependencies): undefined {
  linkStreams(addLink(request, { kind: 'ipc' }, dependencies), dependencies.ipcPublications.items, dependencies);
}

/** @source aeron-driver/DriverConductor (AddSpySubscriptionCommand, AddRcvSpyDestinationCommand) */
export function* addSpyLink(request: Request, dependencies: ConductorDependencies): Steps {
  const spiedChannel = yield* awaitAddresses(
    request.channel,
    dependencies.nativeProxy.resolveChannel(request.channel, false),
  );
  linkStreams(
    addLink(request, { kind: 'spy', spiedChannel }, dependencies),
    dependencies.networkPublications.items,
    dependencies,
  );
}

/**
 * Adds a subscription link and responds immediately, so that the client is notified of the subscription before any of
 * the subscription's images.
 */
function addLink(
  request: Request,
  linkKind: Pick<SubscriptionLinkFields, 'kind' | 'spiedChannel'>,
  dependencies: ConductorDependencies,
): SubscriptionLink {
  const { correlationId, channel } = request;
  const { clients, clientProxy, config, events, subscriptionLinks } = dependencies;
  const params = subscriptionParams(parseChannel(channel, linkKind.kind === 'ipc' ? 'ipc' : 'udp'), config);
  const isDestination = 'registrationId' in request;
  if (isDestination && params.isLatest) {
    throw new ControlProtocolError(
      ErrorCode.INVALID_CHANNEL,
      withFields`a destination cannot have latest=${true}: channel=${channel}`,
    );
  }
  const registrationId = isDestination ? request.registrationId : correlationId;
  const { streamId, client } = isDestination
    ? findMultiDestinationSubscription(registrationId, dependencies)
    : { streamId: request.streamId, client: clients.getOrAdd(request.clientId) };
  const link = new SubscriptionLink({ ...linkKind, registrationId, streamId, channel, client, params }, events);
  subscriptionLinks.add(link);
  if (isDestination) {
    clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
  } else {
    clientProxy.send('ON_SUBSCRIPTION_READY', { correlationId, channelStatusCounterId: NO_CHANNEL_STATUS_ID });
  }
  return link;
}
