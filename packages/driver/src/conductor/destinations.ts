// SPDX-License-Identifier: Apache-2.0
/** The commands that add and remove the destinations of publications and of subscriptions. Conductor only. */
import { ErrorCode, type RemoveDestinationByIdFlyweight } from '@aeron/codecs/internal';
import { ControlProtocolError } from '../channels/control-protocol-error.ts';
import { parseChannel } from '../channels/parse-channel.ts';
import { checkAllowsManualControl, checkDestinationUri, sendDestinationEndpoint } from '../rules/channel-rules.ts';
import { checkDestinationSecurity } from '../rules/channel-security.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import { findMultiDestinationSubscription } from './multi-destination-subscription.ts';
import type { ReceiveEndpointRecord } from './receive-endpoint-record.ts';
import type { SendEndpointRecord } from './send-endpoint-record.ts';
import { addressesOf, type DestinationRequest, type Steps, whenOpen } from './steps.ts';

// ADD_DESTINATION and REMOVE_DESTINATION: the destinations of a publication with `control-mode=manual`. Conductor only.

/**
 * An unknown name is accepted. The sender has it resolved again later.
 *
 * @source aeron-driver/DriverConductor (AddSendDestinationCommand)
 */
export function* addSendDestination(request: DestinationRequest, dependencies: ConductorDependencies): Steps {
  const { correlationId, registrationId, channel: uri } = request;
  const endpointText = sendDestinationEndpoint(uri);
  findSendEndpoint(registrationId, dependencies);
  const { address } = yield* addressesOf(uri, dependencies.natives.resolveAddress(endpointText, 'endpoint', false));
  const { endpointId, channel } = findSendEndpoint(registrationId, dependencies);
  checkDestinationSecurity({ uri, address }, channel, dependencies.config);
  yield* dependencies.sendEndpoints.changeDestinations({
    kind: 'add-send-destination',
    endpointId,
    destinationId: correlationId,
    uri,
    address,
  });
  dependencies.clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
}

/** @source aeron-driver/DriverConductor (RemoveSendDestinationCommand) */
export function* removeSendDestination(request: DestinationRequest, dependencies: ConductorDependencies): Steps {
  const { correlationId, registrationId, channel: uri } = request;
  const endpointText = parseChannel(uri, 'udp').get('endpoint', '');
  findSendEndpoint(registrationId, dependencies);
  const { address } = yield* addressesOf(uri, dependencies.natives.resolveAddress(endpointText, 'endpoint', false));
  const { endpointId } = findSendEndpoint(registrationId, dependencies);
  yield* dependencies.sendEndpoints.changeDestinations({ kind: 'remove-send-destination', endpointId, uri, address });
  dependencies.clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
}

/** @source aeron-driver/DriverConductor (onRemoveSendDestination) */
export function* removeSendDestinationById(
  { correlationId, resourceRegistrationId, destinationRegistrationId }: RemoveDestinationByIdFlyweight,
  dependencies: ConductorDependencies,
): Steps {
  const { endpointId } = findSendEndpoint(resourceRegistrationId, dependencies);
  yield* dependencies.sendEndpoints.changeDestinations({
    kind: 'remove-send-destination-by-id',
    endpointId,
    destinationId: destinationRegistrationId,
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
    const advice = 'no open UDP publication has this registration id. Change destinations only while it is open';
    throw new ControlProtocolError(ErrorCode.UNKNOWN_PUBLICATION, `unknown publication: ${registrationId}: ${advice}`);
  }
  checkAllowsManualControl(publication.endpoint.channel);
  sendEndpoints.refuseIfClosing(publication.endpoint);
  return publication.endpoint;
}

// ADD_RCV_DESTINATION and REMOVE_RCV_DESTINATION for UDP channels. Conductor only.

/** @source aeron-driver/DriverConductor (AddRcvNetworkDestinationCommand) */
export function* addReceiveDestination(request: DestinationRequest, dependencies: ConductorDependencies): Steps {
  const { correlationId, registrationId, channel } = request;
  checkDestinationUri(parseChannel(channel, 'udp'));
  const udpChannel = yield* addressesOf(channel, dependencies.natives.resolveChannel(channel, true));
  const { endpoint } = findMultiDestinationSubscription(registrationId, dependencies);
  yield* whenOpen(dependencies.receiveEndpoints.openDestination(endpoint, udpChannel, registrationId));
  dependencies.clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
}

/** @source aeron-driver/DriverConductor (RemoveRcvNetworkDestinationCommand) */
export function* removeReceiveDestination(request: DestinationRequest, dependencies: ConductorDependencies): Steps {
  const { correlationId, registrationId, channel } = request;
  findReceiveEndpoint(registrationId, dependencies);
  const udpChannel = yield* addressesOf(channel, dependencies.natives.resolveChannel(channel, true));
  const endpoint = findReceiveEndpoint(registrationId, dependencies);
  yield* dependencies.receiveEndpoints.removeDestination(endpoint, udpChannel);
  dependencies.clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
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
