// SPDX-License-Identifier: Apache-2.0
/**
 * Sender and receiver ask for this if they have not heard from an address for a while. Conductor only.
 *
 * @source aeron-driver/DriverConductor (ReResolveEndpointAddress, ReResolveControlAddress)
 */

import { AeronError } from '@aeron/core/internal';
import type { ConductorCommand } from '../../agents/agent-commands.ts';
import { ENDPOINT_ITSELF } from '../../agents/agent-commands.ts';
import { isSameSocketAddress } from '../../media/ip-addresses.ts';
import { resultOf, type Steps } from '../commands/steps.ts';
import type { ConductorDependencies } from '../conductor-dependencies.ts';

export type ReResolutionRequest = Extract<ConductorCommand, { readonly kind: 're-resolve' }>;

/** Resolves the name again, and notifies the agent if its address has changed. */
export function* reResolve(request: ReResolutionRequest, dependencies: ConductorDependencies): Steps {
  const { side, endpoint: text, address: before, endpointId, destinationId } = request;
  const parameter = side === 'send' ? 'endpoint' : 'control';
  const { address } = yield* resultOf(dependencies.natives.resolveAddress(text, parameter, true));
  if (address === undefined) {
    throw new AeronError('AERON', `could not re-resolve: ${parameter}=${text}`, { category: 'WARN' });
  }
  if (before !== undefined && isSameSocketAddress(before, address)) {
    return;
  }
  const isEndpointItself = destinationId === ENDPOINT_ITSELF;
  if (side === 'send') {
    const endpoint = dependencies.sendEndpoints.byId(endpointId);
    if (endpoint?.status.state === 'ACTIVE') {
      endpoint.remoteAddress = isEndpointItself ? address : endpoint.remoteAddress;
      dependencies.sender.send({ kind: 'send-endpoint-resolved', endpointId, endpoint: text, address });
    }
  } else {
    const endpoint = dependencies.receiveEndpoints.byId(endpointId);
    if (endpoint?.status.state === 'ACTIVE') {
      endpoint.controlAddress = isEndpointItself ? address : endpoint.controlAddress;
      dependencies.receiver.send({ kind: 'receive-endpoint-resolved', endpointId, destinationId, address });
    }
  }
}
