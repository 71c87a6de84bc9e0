// SPDX-License-Identifier: Apache-2.0
/**
 * Everything that the parts of the conductor share: the driver's resources, the other agents, and the records of what exists now.
 * There is one instance. Each part gets it whole and takes what it needs when it needs it, so constructors only store it.
 * Conductor only.
 */
import { type DutyWork, ManagedResources } from '@aeron/core/internal';
import type { DriverQueues } from '../agents/driver-queues.ts';
import type { DriverResources } from '../driver-resources.ts';
import { BaseDependencies } from './base-dependencies.ts';
import type { IpcPublication } from './ipc/ipc-publication.ts';
import type { NetworkPublication } from './network/network-publication.ts';
import type { PublicationImage } from './network/publication-image.ts';
import { ReceiveEndpointRegistry } from './network/receive-endpoint-registry.ts';
import { SendEndpointRegistry } from './network/send-endpoint-registry.ts';
import { Clients } from './registry/clients.ts';
import type { CounterLink } from './registry/counter-link.ts';
import type { PublicationLink } from './registry/publication-link.ts';
import { SessionIds } from './registry/session-ids.ts';
import type { SubscriptionLink } from './registry/subscription-link.ts';
import { StreamList } from './streams/stream-list.ts';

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

  constructor(resources: DriverResources, queues: DriverQueues, work: DutyWork) {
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
