// SPDX-License-Identifier: Apache-2.0
/** The dependencies of publications and images. Conductor only. */
import { type ManagedResource, ManagedResources } from '@aeron/core/internal';
import type { BaseDependencies } from './base-dependencies.ts';
import type { ReceiveEndpointRegistry } from './receive-endpoint-registry.ts';
import type { SendEndpointRegistry } from './send-endpoint-registry.ts';
import type { SessionIds } from './session-ids.ts';
import type { SubscriptionLink } from './subscription-link.ts';

export interface StreamDependencies extends BaseDependencies {
  readonly subscriptionLinks: ManagedResources<SubscriptionLink>;
  readonly sendEndpoints: SendEndpointRegistry;
  readonly receiveEndpoints: ReceiveEndpointRegistry;
  readonly sessionIds: SessionIds;
}

// A list of all IPC publications, all network publications, or all images. Conductor only.

export class StreamList<
  Stream extends ManagedResource & { readonly registrationId: number },
> extends ManagedResources<Stream> {
  byId(registrationId: number): Stream | undefined {
    return this.find((stream) => stream.registrationId === registrationId);
  }
}
