// SPDX-License-Identifier: Apache-2.0
/** ADD_RCV_DESTINATION and REMOVE_RCV_DESTINATION for UDP channels. Conductor only. */

import { ErrorCode } from '@aeron/codecs/internal';
import type { DestinationRequest } from '../commands/requests.ts';
import { resultOf, type Steps, whenOpen } from '../commands/steps.ts';
import type { ConductorDependencies } from '../conductor-dependencies.ts';
import { ControlProtocolError } from '../control-protocol-error.ts';
import { findMultiDestinationSubscription } from '../registry/multi-destination-subscription.ts';
import { checkAllowsManualControl, checkDestinationUri } from '../rules/destination-rules.ts';
import { parseChannel } from '../rules/parse-channel.ts';
import type { ReceiveEndpointRecord } from './receive-endpoint-record.ts';

/** @source aeron-driver/DriverConductor (AddRcvNetworkDestinationCommand) */
export function* addReceiveDestination(request: DestinationRequest, dependencies: ConductorDependencies): Steps {
  const { correlationId, registrationId, channel } = request;
  checkDestinationUri(parseChannel(channel, 'udp'));
  const udpChannel = yield* resultOf(dependencies.natives.resolveChannel(channel, true));
  const { endpoint } = findMultiDestinationSubscription(registrationId, dependencies);
  yield* whenOpen(dependencies.receiveEndpoints.openDestination(endpoint, udpChannel, registrationId));
  dependencies.clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
}

/** @source aeron-driver/DriverConductor (RemoveRcvNetworkDestinationCommand) */
export function* removeReceiveDestination(request: DestinationRequest, dependencies: ConductorDependencies): Steps {
  const { correlationId, registrationId, channel } = request;
  const endpoint = findManualEndpoint(registrationId, dependencies);
  const udpChannel = yield* resultOf(dependencies.natives.resolveChannel(channel, true));
  yield* dependencies.receiveEndpoints.removeDestination(endpoint, udpChannel);
  dependencies.clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
}

function findManualEndpoint(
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
