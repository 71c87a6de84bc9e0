// SPDX-License-Identifier: Apache-2.0
/**
 * Everything that the components of the conductor share: the driver's resources, the other agents, and the records of
 * the current clients, streams and endpoints. There is one instance. The components' constructors only store this
 * object, and read its fields later, when they need them. Conductor only.
 */
import { ManagedResources } from '@aeron/core/internal';
import { Clients } from './aeron-client.ts';
import { BaseDependencies } from './base-dependencies.ts';
import type { CounterLink, PublicationLink } from './client-links.ts';
import type { IpcPublication } from './ipc-publication.ts';
import type { NetworkPublication } from './network-publication.ts';
import type { PublicationImage } from './publication-image.ts';
import { ReceiveEndpointRegistry } from './receive-endpoint-registry.ts';
import { SendEndpointRegistry } from './send-endpoint-registry.ts';
import { SessionIds } from './session-ids.ts';
import { StreamList } from './stream-dependencies.ts';
import type { SubscriptionLink } from './subscription-link.ts';

export class ConductorDependencies extends BaseDependencies {
  readonly clients = new Clients(this);
  readonly publicationLinks = new ManagedResources<PublicationLink>(this.onError);
  readonly subscriptionLinks = new ManagedResources<SubscriptionLink>(this.onError);
  readonly counterLinks = new ManagedResources<CounterLink>(this.onError);
  readonly ipcPublications = new StreamList<IpcPublication>(this.onError);
  readonly networkPublications = new StreamList<NetworkPublication>(this.onError);
  readonly images = new StreamList<PublicationImage>(this.onError);
  readonly sendEndpoints = new SendEndpointRegistry(this);
  readonly receiveEndpoints = new ReceiveEndpointRegistry(this);
  readonly sessionIds = new SessionIds(
    { low: this.config.publicationReservedSessionIdLow, high: this.config.publicationReservedSessionIdHigh },
    this.randomInt32(),
  );
}
