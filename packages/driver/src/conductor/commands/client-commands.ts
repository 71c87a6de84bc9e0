// SPDX-License-Identifier: Apache-2.0
/** Client commands about the client itself and the driver as a whole. */

import type {
  CorrelatedCommandFlyweight,
  GetNextAvailableSessionIdFlyweight,
  TerminateDriverFlyweight,
} from '@aeron/codecs/internal';
import { isApproved } from '@aeron/core/internal';
import type { ConductorDependencies } from '../conductor-dependencies.ts';

/** Ignored for an unknown client. @source aeron-driver/DriverConductor (onClientKeepalive) */
export function clientKeepalive(
  { clientId }: CorrelatedCommandFlyweight,
  { clients, clock }: ConductorDependencies,
): void {
  clients.byId(clientId)?.onKeepalive(clock.epochMs());
}

/** Its resources are released at the next timer tick. @source aeron-driver/DriverConductor (onClientClose) */
export function clientClose({ clientId }: CorrelatedCommandFlyweight, { clients }: ConductorDependencies): void {
  clients.byId(clientId)?.onClosedByCommand();
}

/** Returns a session id that is free on all channels of the stream. It is not reserved. */
export function nextAvailableSessionId(
  { correlationId, streamId }: GetNextAvailableSessionIdFlyweight,
  { clientProxy, sessionIds }: ConductorDependencies,
): void {
  clientProxy.send('ON_NEXT_AVAILABLE_SESSION_ID', {
    correlationId,
    nextSessionId: sessionIds.nextAvailableOnStream(streamId),
  });
}

/** Never answered, also if the token is wrong. @source aeron-driver/DriverConductor (onTerminateDriver) */
export function terminateDriver(
  { token }: TerminateDriverFlyweight,
  { config, resources }: ConductorDependencies,
): void {
  const ask = (): boolean => resources.validateTermination(config.aeronDirectoryName, token.slice());
  if (isApproved('validateTermination', ask, resources.onError)) {
    resources.onTerminationRequested();
  }
}
