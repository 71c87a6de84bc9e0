// SPDX-License-Identifier: Apache-2.0
/** The dependencies of publications and images. Conductor only. */

import type { ManagedResources } from '@aeron/core/internal';
import type { BaseDependencies } from '../base-dependencies.ts';
import type { ReceiveEndpointRegistry } from '../network/receive-endpoint-registry.ts';
import type { SendEndpointRegistry } from '../network/send-endpoint-registry.ts';
import type { SessionIds } from '../registry/session-ids.ts';
import type { SubscriptionLink } from '../registry/subscription-link.ts';

export interface StreamDependencies extends BaseDependencies {
  readonly subscriptionLinks: ManagedResources<SubscriptionLink>;
  readonly sendEndpoints: SendEndpointRegistry;
  readonly receiveEndpoints: ReceiveEndpointRegistry;
  readonly sessionIds: SessionIds;
}
