// SPDX-License-Identifier: Apache-2.0
import { ErrorCode } from '@aeron/codecs/internal';
import { ControlProtocolError } from '../channels/control-protocol-error.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import type { ReceiveEndpointRecord } from './receive-endpoint-record.ts';
import type { SubscriptionLink } from './subscription-link.ts';

/**
 * Finds the subscription to which a client adds a destination.
 *
 * @throws ControlProtocolError UNKNOWN_SUBSCRIPTION if the subscription does not exist, or lacks `control-mode=manual`.
 * @source aeron-driver/DriverConductor (findMdsSubscriptionLink)
 */
export function findMultiDestinationSubscription(
  registrationId: number,
  { subscriptionLinks }: ConductorDependencies,
): Pick<SubscriptionLink, 'streamId' | 'client'> & { readonly endpoint: ReceiveEndpointRecord } {
  for (const { registrationId: id, streamId, client, endpoint } of subscriptionLinks.items) {
    if (id === registrationId && endpoint?.hasDestinationControl) {
      return { streamId, client, endpoint };
    }
  }
  throw new ControlProtocolError(ErrorCode.UNKNOWN_SUBSCRIPTION, `unknown MDS subscription: ${registrationId}`);
}
