// SPDX-License-Identifier: Apache-2.0
/** The commands that add and remove the destinations of publications and of subscriptions. Conductor only. */

import { type DestinationByIdMessageFlyweight, ErrorCode } from '@aeron/codecs/internal';
import { withFields } from '@aeron/core/internal';
import { parseHostAndPort } from '../channels/address-resolution.ts';
import { ControlProtocolError, throwInvalidUri } from '../channels/control-protocol-error.ts';
import { parseChannel } from '../channels/parse-channel.ts';
import { checkAllowsManualControl, checkDestinationUri, sendDestinationEndpoint } from '../rules/channel-rules.ts';
import { checkDestinationSecurity } from '../rules/channel-security.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import { findMultiDestinationSubscription } from './multi-destination-subscription.ts';
import type { ReceiveEndpointRecord } from './receive-endpoint-record.ts';
import type { SendEndpointRecord } from './send-endpoint-record.ts';
import { awaitAddresses, awaitOpen, type DestinationRequest, type Steps } from './steps.ts';

/**
 * Adds a destination to a publication. A host name that can't be resolved is accepted, because the sender retries the
 * resolution later.
 *
 * @source aeron-driver/DriverConductor (AddSendDestinationCommand)
 */
export function* addSendDestination(request: DestinationRequest, dependencies: ConductorDependencies): Steps {
  const { correlationId, registrationId, channel: uri } = request;
  const { nativeProxy, sendEndpoints } = dependencies;
  const endpointText = sendDestinationEndpoint(uri);
  findSendEndpoint(registrationId, dependencies);
  const { address } = yield* awaitAddresses(uri, nativeProxy.resolveAddress(endpointText, 'endpoint', false));
  const { endpointId, channel } = findSendEndpoint(registrationId, dependencies);
  checkDestinationSecurity({ uri, address }, channel, dependencies.config);
  const destination = { endpointId, destinationId: correlationId, uri, address };
  yield* sendEndpoints.changeDestinations({ kind: 'add-send-destination', ...destination });
  dependencies.clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
}

/** @source aeron-driver/DriverConductor (RemoveSendDestinationCommand) */
export function* removeSendDestination(request: DestinationRequest, dependencies: ConductorDependencies): Steps {
  const { correlationId, registrationId, channel: uri } = request;
  const { nativeProxy, sendEndpoints } = dependencies;
  const endpointText = parseChannel(uri, 'udp').get('endpoint', '');
  findSendEndpoint(registrationId, dependencies);
  const { address } = yield* awaitAddresses(uri, nativeProxy.resolveAddress(endpointText, 'endpoint', false));
  const { endpointId } = findSendEndpoint(registrationId, dependencies);
  yield* sendEndpoints.changeDestinations({ kind: 'remove-send-destination', endpointId, uri, address });
  dependencies.clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
}

/** @source aeron-driver/DriverConductor (onRemoveSendDestination) */
export function* removeSendDestinationById(
  { correlationId, resourceRegistrationId, destinationRegistrationId: destinationId }: DestinationByIdMessageFlyweight,
  dependencies: ConductorDependencies,
): Steps {
  const { endpointId } = findSendEndpoint(resourceRegistrationId, dependencies);
  yield* dependencies.sendEndpoints.changeDestinations({
    kind: 'remove-send-destination-by-id',
    endpointId,
    destinationId,
  });
  dependencies.clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
}

/** @source aeron-driver/DriverConductor (findExistingManualSendChannelEndpoint) */
function findSendEndpoint(
  registrationId: number,
  { networkPublications, sendEndpoints }: ConductorDependencies,
): SendEndpointRecord {
  const publication = networkPublications.byId(registrationId);
  if (publication === undefined) {
    const advice =
      'no open UDP publication has this registration id. Change destinations only while the publication is open';
    throw new ControlProtocolError(ErrorCode.UNKNOWN_PUBLICATION, `unknown publication: ${registrationId}: ${advice}`);
  }
  checkAllowsManualControl(publication.endpoint.channel);
  sendEndpoints.throwIfClosing(publication.endpoint);
  return publication.endpoint;
}

// Matches a `path-to` destination URI, which specifies a NAT traversal path.

const PATH_DESTINATION_PATTERN = /^aeron:udp\?path-to=([^|=]+)$/;

/** @source aeron-driver/DriverConductor (AddRcvNetworkDestinationCommand) */
export function* addReceiveDestination(request: DestinationRequest, dependencies: ConductorDependencies): Steps {
  const { correlationId, registrationId, channel } = request;
  if (tryChangePathDestination(request, true, dependencies)) {
    return;
  }
  checkDestinationUri(parseChannel(channel, 'udp'));
  const udpChannel = yield* awaitAddresses(channel, dependencies.nativeProxy.resolveChannel(channel, true));
  const { endpoint } = findMultiDestinationSubscription(registrationId, dependencies);
  yield* awaitOpen(dependencies.receiveEndpoints.openDestination(endpoint, udpChannel, registrationId));
  dependencies.clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
}

/** @source aeron-driver/DriverConductor (RemoveRcvNetworkDestinationCommand) */
export function* removeReceiveDestination(request: DestinationRequest, dependencies: ConductorDependencies): Steps {
  const { correlationId, registrationId, channel } = request;
  if (tryChangePathDestination(request, false, dependencies)) {
    return;
  }
  findReceiveEndpoint(registrationId, dependencies);
  const udpChannel = yield* awaitAddresses(channel, dependencies.nativeProxy.resolveChannel(channel, true));
  const endpoint = findReceiveEndpoint(registrationId, dependencies);
  yield* dependencies.receiveEndpoints.removeDestination(endpoint, udpChannel);
  dependencies.clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
}

/** Adds or removes a `path-to` destination. Its host name is resolved later. Returns false for any other channel. */
function tryChangePathDestination(
  { correlationId, registrationId, channel }: DestinationRequest,
  isAdded: boolean,
  { clientProxy, receiver, subscriptionLinks }: ConductorDependencies,
): boolean {
  const target = PATH_DESTINATION_PATTERN.exec(channel)?.[1];
  if (target === undefined) {
    return false;
  }
  parseHostAndPort(target);
  const endpoint = subscriptionLinks.find((link) => link.registrationId === registrationId)?.endpoint;
  if (endpoint?.channel.path === undefined) {
    return throwInvalidUri(
      channel,
      withFields`path-to requires a subscription with path-id: registrationId=${registrationId}`,
    );
  }
  receiver.send({ kind: 'change-path', endpointId: endpoint.endpointId, target, isAdded });
  clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
  return true;
}

function findReceiveEndpoint(
  registrationId: number,
  { subscriptionLinks }: ConductorDependencies,
): ReceiveEndpointRecord {
  const link = subscriptionLinks.find(
    ({ registrationId: id, endpoint }) => id === registrationId && endpoint !== undefined,
  );
  const endpoint = link?.endpoint;
  if (endpoint === undefined) {
    throw new ControlProtocolError(ErrorCode.UNKNOWN_SUBSCRIPTION, `unknown subscription: ${registrationId}`);
  }
  checkAllowsManualControl(endpoint.channel);
  return endpoint;
}
