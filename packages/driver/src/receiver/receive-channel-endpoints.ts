// SPDX-License-Identifier: Apache-2.0
/**
 * All receive channel endpoints: opens and closes their sockets and notifies the conductor. Runs in the receiver. The
 * conductor's half is conductor/receive-endpoint-registry.ts.
 */

import type { CycleTime, SocketAddress } from '@aeron/core/internal';
import type { UdpChannel } from '../channels/udp-channel.ts';
import type { ReceiverCommand } from '../shared/agent-commands.ts';
import { ENDPOINT_ITSELF } from '../shared/agent-commands.ts';
import type { ReceiverResources } from '../shared/network-resources.ts';
import { PathKeepalive } from './path-keepalive.ts';
import { ReceiveChannelEndpoint } from './receive-channel-endpoint.ts';
import type { ReceiveTransport } from './receive-transport.ts';
import type { ReceiverDependencies } from './receiver-dependencies.ts';
import type { ReceiverImages } from './receiver-images.ts';

type Command<K extends ReceiverCommand['kind']> = Extract<ReceiverCommand, { readonly kind: K }>;

export class ReceiveChannelEndpoints {
  readonly #dependencies: ReceiverDependencies;
  readonly #endpointLoss: ReceiverResources['endpointLoss'];
  readonly #images: ReceiverImages;
  readonly #pathKeepalive: PathKeepalive;
  readonly #endpoints: ReceiveChannelEndpoint[] = [];

  constructor(
    dependencies: ReceiverDependencies,
    images: ReceiverImages,
    endpointLoss: ReceiverResources['endpointLoss'],
  ) {
    this.#dependencies = dependencies;
    this.#endpointLoss = endpointLoss;
    this.#images = images;
    this.#pathKeepalive = new PathKeepalive(dependencies.outbox);
  }

  get isEmpty(): boolean {
    return this.#endpoints.length === 0;
  }

  get isAwaitingSockets(): boolean {
    return this.#endpoints.some(isOpening);
  }

  find(endpointId: number): ReceiveChannelEndpoint | undefined {
    return this.#endpoints.find((endpoint) => endpoint.endpointId === endpointId);
  }

  /** @returns work count. */
  onTimers(now: CycleTime): number {
    let workCount = 0;
    for (let i = this.#endpoints.length - 1; i >= 0; i--) {
      const endpoint = this.#endpoints[i];
      if (endpoint !== undefined) {
        this.#pollOpening(endpoint);
        workCount += endpoint.onTimers(now);
      }
    }
    this.#pathKeepalive.onTimers(now);
    return workCount;
  }

  open(command: Command<'open-receive-endpoint'>): void {
    const { channel, endpointId } = command;
    const endpoint = new ReceiveChannelEndpoint(command, this.#dependencies, this.#endpointLoss?.(channel));
    this.#endpoints.push(endpoint);
    if (endpoint.transports.isMultiDestination) {
      this.#dependencies.outbox.send({
        kind: 'endpoint-opened',
        endpointId,
        destinationId: ENDPOINT_ITSELF,
        localAddress: channel.remoteData,
        socketSendBufferLength: command.socketSendBufferLength,
        socketReceiveBufferLength: command.socketReceiveBufferLength,
      });
    } else {
      this.#openTransport(endpoint, ENDPOINT_ITSELF, channel);
    }
  }

  close({ endpointId }: Command<'close-receive-endpoint'>): void {
    const endpoint = this.find(endpointId);
    if (endpoint !== undefined) {
      this.#images.onEndpointClosing(endpoint);
      endpoint.transports.closeAll();
      this.#removeEndpoint(endpoint);
    }
    this.#dependencies.outbox.send({ kind: 'endpoint-closed', endpointId });
  }

  addDestination({ endpointId, destinationId, channel }: Command<'add-receive-destination'>): void {
    const endpoint = this.find(endpointId);
    if (endpoint === undefined) {
      const error = new Error(`receive channel endpoint is closed: endpointId=${endpointId}`);
      this.#postFailure(endpointId, destinationId, error);
    } else {
      this.#openTransport(endpoint, destinationId, channel);
    }
  }

  removeDestination({ endpointId, destinationId }: Command<'remove-receive-destination'>): void {
    const endpoint = this.find(endpointId);
    const transport = endpoint?.transports.ofDestination(destinationId);
    try {
      if (endpoint !== undefined && transport !== undefined) {
        endpoint.transports.close(transport);
        this.#images.onDestinationRemoved(endpoint, transport);
      }
    } finally {
      // Respond even after an error, because the conductor runs no other command until it has this response.
      this.#dependencies.outbox.send({ kind: 'destination-closed', endpointId, destinationId });
    }
  }

  changePath({ endpointId, target, isAdded }: Command<'change-path'>): void {
    const endpoint = this.find(endpointId);
    if (endpoint !== undefined && isAdded) {
      this.#pathKeepalive.add(endpoint, target);
    } else if (endpoint !== undefined) {
      this.#pathKeepalive.remove(endpoint, [target]);
    }
  }

  onPathResolved({ target, address }: Command<'path-resolved'>): void {
    this.#pathKeepalive.onResolved(target, address, this.#dependencies.time.now.ns);
  }

  /** Called when the control host name was re-resolved. SETUP requests go to the new address from now on. */
  onResolved({ endpointId, destinationId, address }: Command<'receive-endpoint-resolved'>): void {
    const transport = this.find(endpointId)?.transports.ofDestination(destinationId);
    if (transport?.explicitControlAddress !== undefined) {
      transport.explicitControlAddress = address;
      this.#dependencies.counters.resolutionChanges.increment();
    }
  }

  /** Asks the conductor to re-resolve the host names of inactive senders, and renews multicast memberships. */
  checkReResolutions(nowNs: number): void {
    for (const { dispatcher, endpointId, transports } of this.#endpoints) {
      const { hasStreamWithoutImage } = dispatcher;
      for (let i = 0; i < transports.transportCount; i++) {
        const transport = transports.at(i);
        const warning = transport?.renewMembership();
        if (warning !== undefined) {
          this.#dependencies.outbox.onError(warning);
        }
        if (
          transport?.needsReResolution(nowNs, hasStreamWithoutImage) &&
          this.#requestResolution(endpointId, transport)
        ) {
          transport.lastResolutionNs = nowNs; // so that the next request waits for another full timeout
        }
      }
    }
  }

  /** Closes everything when the agent stops. */
  closeAll(): void {
    for (const endpoint of this.#endpoints.splice(0)) {
      endpoint.transports.closeAll();
    }
  }

  #requestResolution(
    endpointId: number,
    { destinationId, channel, explicitControlAddress }: ReceiveTransport,
  ): boolean {
    const endpoint = channel.controlText ?? '';
    return this.#dependencies.outbox.offer({
      kind: 're-resolve',
      side: 'receive',
      endpointId,
      destinationId,
      endpoint,
      address: explicitControlAddress,
    });
  }

  #openTransport(endpoint: ReceiveChannelEndpoint, destinationId: number, channel: UdpChannel): void {
    try {
      endpoint.transports.open(destinationId, channel);
    } catch (error) {
      this.#onFailed(endpoint, destinationId, error);
    }
  }

  #pollOpening(endpoint: ReceiveChannelEndpoint): void {
    if (endpoint.transports.isOpening) {
      endpoint.transports.pollOpening(
        (transport) => this.#onOpened(endpoint, transport),
        ({ destinationId, socket }) => this.#onFailed(endpoint, destinationId, socket.error),
      );
    }
  }

  #onOpened(endpoint: ReceiveChannelEndpoint, transport: ReceiveTransport): void {
    const { socket, destinationId, channel } = transport;
    const localAddress: SocketAddress = socket.localAddress ?? channel.remoteData;
    this.#dependencies.outbox.send({
      kind: 'endpoint-opened',
      endpointId: endpoint.endpointId,
      destinationId,
      localAddress,
      socketSendBufferLength: socket.sendBufferLength,
      socketReceiveBufferLength: socket.receiveBufferLength,
    });
    endpoint.job.wake();
    endpoint.requestAllSetups(transport);
    if (destinationId !== ENDPOINT_ITSELF) {
      this.#images.onDestinationAdded(endpoint, transport);
    }
  }

  #onFailed(endpoint: ReceiveChannelEndpoint, destinationId: number, error: unknown): void {
    if (destinationId === ENDPOINT_ITSELF) {
      this.#removeEndpoint(endpoint);
    }
    this.#postFailure(endpoint.endpointId, destinationId, error);
  }

  #postFailure(endpointId: number, destinationId: number, error: unknown): void {
    // The message omits the channel, because the conductor adds it.
    const message = error instanceof Error ? error.message : 'socket closed';
    const code = error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : '';
    this.#dependencies.outbox.send({ kind: 'endpoint-failed', endpointId, destinationId, message, osCode: code });
  }

  #removeEndpoint(endpoint: ReceiveChannelEndpoint): void {
    endpoint.job.close();
    this.#pathKeepalive.remove(endpoint);
    this.#endpoints.splice(this.#endpoints.indexOf(endpoint), 1);
  }
}

function isOpening({ transports }: ReceiveChannelEndpoint): boolean {
  return transports.isOpening;
}
