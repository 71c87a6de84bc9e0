// SPDX-License-Identifier: Apache-2.0
/** ADD_DESTINATION and REMOVE_DESTINATION: the destinations of a publication with `control-mode=manual`. Conductor only. */
import { ErrorCode, type RemoveDestinationByIdFlyweight } from '@aeron/codecs/internal';
import type { DestinationRequest } from '../commands/requests.ts';
import { resultOf, type Steps } from '../commands/steps.ts';
import type { ConductorDependencies } from '../conductor-dependencies.ts';
import { ControlProtocolError } from '../control-protocol-error.ts';
import { checkDestinationSecurity } from '../rules/channel-security.ts';
import { checkAllowsManualControl, sendDestinationEndpoint } from '../rules/destination-rules.ts';
import { parseChannel } from '../rules/parse-channel.ts';
import type { SendEndpointRecord } from './send-endpoint-record.ts';

/** An unknown name is accepted. The sender has it resolved again later. @source aeron-driver/DriverConductor (AddSendDestinationCommand) */
export function* addSendDestination(request: DestinationRequest, dependencies: ConductorDependencies): Steps {
  const { correlationId, registrationId, channel: uri } = request;
  const endpointText = sendDestinationEndpoint(uri);
  findManualEndpoint(registrationId, dependencies);
  const { address } = yield* resultOf(dependencies.natives.resolveAddress(endpointText, 'endpoint', false));
  const { endpointId, channel } = findManualEndpoint(registrationId, dependencies);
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
  findManualEndpoint(registrationId, dependencies);
  const { address } = yield* resultOf(dependencies.natives.resolveAddress(endpointText, 'endpoint', false));
  const { endpointId } = findManualEndpoint(registrationId, dependencies);
  yield* dependencies.sendEndpoints.changeDestinations({ kind: 'remove-send-destination', endpointId, uri, address });
  dependencies.clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
}

/** @source aeron-driver/DriverConductor (onRemoveSendDestination) */
export function* removeSendDestinationById(
  { correlationId, resourceRegistrationId, destinationRegistrationId }: RemoveDestinationByIdFlyweight,
  dependencies: ConductorDependencies,
): Steps {
  const { endpointId } = findManualEndpoint(resourceRegistrationId, dependencies);
  yield* dependencies.sendEndpoints.changeDestinations({
    kind: 'remove-send-destination-by-id',
    endpointId,
    destinationId: destinationRegistrationId,
  });
  dependencies.clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
}

/** @source aeron-driver/DriverConductor (findExistingManualSendChannelEndpoint) */
function findManualEndpoint(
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
