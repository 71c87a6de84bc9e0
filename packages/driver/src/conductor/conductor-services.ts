// SPDX-License-Identifier: Apache-2.0
/**
 * Everything that the parts of the conductor share: the driver's resources, the other agents, and the records of what exists now.
 * There is one instance. Each part gets it whole and takes what it needs when it needs it, so constructors only store it.
 * Conductor only.
 */
import type { SystemCounterName } from '@aeron/codecs/internal';
import {
  AgentOutbox,
  CachedClock,
  type CountersManager,
  type ErrorHandler,
  ManagedResources,
  namedTopic,
  threadWatches,
  type WatchSet,
} from '@aeron/core/internal';
import type { ReceiverCommand, SenderCommand } from '../agents/agent-commands.ts';
import type { DriverQueues } from '../agents/driver-queues.ts';
import type { DriverConfig } from '../config/driver-config.ts';
import type { DriverResources } from '../driver-resources.ts';
import type { DriverEvents } from '../events/driver-events.ts';
import { NativeResourceProxy } from '../resources/native-resource-proxy.ts';
import { StateSlots, WakeList } from '../shared-state/state-table.ts';
import { WakeFlags } from '../shared-state/wake-flags.ts';
import { ClientProxy } from './client-proxy.ts';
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

const MIN_TICK_INTERVAL_NS = 1_000_000;

export class ConductorServices {
  readonly resources: DriverResources;
  readonly config: DriverConfig;
  readonly counters: CountersManager;
  readonly events: DriverEvents;
  readonly onError: ErrorHandler;
  /** Updated once per duty cycle. */
  readonly clock = new CachedClock();

  /** What wakes the conductor's thread. */
  readonly watches: WatchSet | undefined;
  readonly clientProxy: ClientProxy;
  readonly sender: AgentOutbox<SenderCommand>;
  readonly receiver: AgentOutbox<ReceiverCommand>;
  readonly natives: NativeResourceProxy;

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
  readonly stateSlots: StateSlots;
  /** When the next timer tick is due. */
  nextTickNs = 0;
  /** Whether `tickWithin` has moved that tick forward. */
  isTickEarly = false;

  constructor(resources: DriverResources, queues: DriverQueues) {
    const { config, stateMemory, onError } = resources;
    const reservedSessionIds = {
      low: config.publicationReservedSessionIdLow,
      high: config.publicationReservedSessionIdHigh,
    };
    this.resources = resources;
    this.config = config;
    this.counters = resources.counters;
    this.events = resources.events;
    this.onError = onError;
    this.clientProxy = new ClientProxy(resources.toClients, resources.events, namedTopic(resources.wakeFile, 'events'));
    this.watches = threadWatches(resources.platform);
    this.sender = new AgentOutbox(queues.proxy('to-sender'), () => this.increment('SENDER_PROXY_FAILS'));
    this.receiver = new AgentOutbox(queues.proxy('to-receiver'), () => this.increment('RECEIVER_PROXY_FAILS'));
    this.natives = new NativeResourceProxy(resources, queues);
    this.clients = new Clients(this);
    this.publicationLinks = new ManagedResources(onError);
    this.subscriptionLinks = new ManagedResources(onError);
    this.counterLinks = new ManagedResources(onError);
    this.ipcPublications = new StreamList(onError);
    this.networkPublications = new StreamList(onError, new WakeFlags(stateMemory, WakeList.CONDUCTOR_PUBLICATIONS));
    this.images = new StreamList(onError, new WakeFlags(stateMemory, WakeList.CONDUCTOR_IMAGES));
    this.sendEndpoints = new SendEndpointRegistry(this);
    this.receiveEndpoints = new ReceiveEndpointRegistry(this);
    this.sessionIds = new SessionIds(reservedSessionIds, this.randomInt32());
    this.stateSlots = new StateSlots(stateMemory);
  }

  /** Whether another agent has no room for commands. Then the conductor takes no client command, since it might need that agent. */
  get isApplyingBackPressure(): boolean {
    return (
      this.natives.isApplyingBackPressure || this.sender.isApplyingBackPressure || this.receiver.isApplyingBackPressure
    );
  }

  /** Limits the time until the next timer tick, for a timeout that is shorter than the timer interval. */
  tickWithin(durationNs: number): void {
    this.isTickEarly ||= durationNs < this.config.timerIntervalNs;
    this.nextTickNs = Math.min(this.nextTickNs, this.clock.nanoTime() + Math.max(durationNs, MIN_TICK_INTERVAL_NS));
  }

  /** An id that is unique in the driver and its clients. */
  nextId(): number {
    return this.resources.toDriver.nextCorrelationId();
  }

  randomInt32(): number {
    return this.resources.platform.host.randomInt32();
  }

  /** Adds 1 to a system counter. */
  increment(name: SystemCounterName): void {
    this.resources.systemCounters.get(name).incrementRelease();
  }
}
