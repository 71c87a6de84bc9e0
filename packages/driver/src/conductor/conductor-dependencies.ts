// SPDX-License-Identifier: Apache-2.0
/**
 * Everything that the components of the conductor share: the driver's resources, the other agents, and the records of
 * the current clients, streams and endpoints. There is one instance. The components' constructors only store this
 * object, and read its fields later, when they need them. Conductor only.
 */
import { type JobWork, ManagedResources } from '@aeron/core/internal';
import type { DriverQueues } from '../shared/driver-queues.ts';
import type { DriverResources } from '../shared/driver-resources.ts';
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
  readonly clients: Clients;
  readonly publicationLinks: ManagedResources<PublicationLink>;
  readonly subscriptionLinks: ManagedResources<SubscriptionLink>;
  readonly counterLinks: ManagedResources<CounterLink>;
  readonly ipcPublications: StreamList<IpcPublication>;
  readonly networkPublications: StreamList<NetworkPublication>;
  readonly images: StreamList<PublicationImage>;
  readonly sendEndpoints: SendEndpointRegistry;
  readonly receiveEndpoints: ReceiveEndpointRegistry;
  readonly sessionIds: SessionIds;

  constructor(resources: DriverResources, queues: DriverQueues, work: JobWork) {
    super(resources, queues, work);
    const { config, onError } = resources;
    const reservedSessionIds = {
      low: config.publicationReservedSessionIdLow,
      high: config.publicationReservedSessionIdHigh,
    };
    this.clients = new Clients(this);
    this.publicationLinks = new ManagedResources(onError);
    this.subscriptionLinks = new ManagedResources(onError);
    this.counterLinks = new ManagedResources(onError);
    this.ipcPublications = new StreamList(onError);
    this.networkPublications = new StreamList(onError);
    this.images = new StreamList(onError);
    this.sendEndpoints = new SendEndpointRegistry(this);
    this.receiveEndpoints = new ReceiveEndpointRegistry(this);
    this.sessionIds = new SessionIds(reservedSessionIds, this.randomInt32());
  }
}
