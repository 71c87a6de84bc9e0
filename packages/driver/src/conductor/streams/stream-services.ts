// SPDX-License-Identifier: Apache-2.0
/** The services that publications and images use. Conductor only. */

import type { ManagedResources } from '@aeron/core/internal';
import type { BaseServices } from '../base-services.ts';
import type { ReceiveEndpointRegistry } from '../network/receive-endpoint-registry.ts';
import type { SendEndpointRegistry } from '../network/send-endpoint-registry.ts';
import type { SessionIds } from '../registry/session-ids.ts';
import type { SubscriptionLink } from '../registry/subscription-link.ts';

export interface StreamServices extends BaseServices {
  readonly subscriptionLinks: ManagedResources<SubscriptionLink>;
  readonly sendEndpoints: SendEndpointRegistry;
  readonly receiveEndpoints: ReceiveEndpointRegistry;
  readonly sessionIds: SessionIds;
}
