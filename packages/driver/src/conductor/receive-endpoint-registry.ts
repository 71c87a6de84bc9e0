// SPDX-License-Identifier: Apache-2.0
/**
 * The conductor's records of receive channel endpoints and their destinations. The receiver's counterpart is
 * receiver/receive-channel-endpoints.ts. Conductor only.
 */

import type { UdpChannel } from '../channels/udp-channel.ts';
import { type ConductorCommand, ENDPOINT_ITSELF } from '../shared/agent-commands.ts';
import { formatSocketAddress, newLocalSocketAddress, publishBoundAddress } from '../status/driver-counters.ts';
import type { BaseDependencies } from './base-dependencies.ts';
import { EndpointRegistry } from './endpoint-registry.ts';
import { ReceiveDestination, ReceiveEndpointRecord } from './receive-endpoint-record.ts';
import type { Steps } from './steps.ts';
import { withCleanupOnError } from './with-cleanup-on-error.ts';

type EndpointOpenedCommand = Extract<ConductorCommand, { readonly kind: 'endpoint-opened' }>;

const INT32_BITS = 32n;

/** @source aeron-driver/DriverConductor (getOrCreateReceiveChannelEndpoint) */
export class ReceiveEndpointRegistry extends EndpointRegistry<ReceiveEndpointRecord> {
  #nextReceiverId: bigint;

  constructor(dependencies: BaseDependencies) {
    super(dependencies, 'ReceiveChannelEndpoint');
    this.#nextReceiverId =
      (BigInt(dependencies.randomInt32()) << INT32_BITS) | BigInt(dependencies.randomInt32() >>> 0);
  }

  /**
   * Asks the receiver to open a socket. Poll the status of the endpoint until it is open.
   *
   * @param registrationId the registration id of the first subscription.
   * @throws AeronError INSUFFICIENT_CAPACITY if all counters are in use.
   */
  open(channel: UdpChannel, registrationId: number): ReceiveEndpointRecord {
    const { receiver } = this.dependencies;
    this.checkExposure(channel);
    const endpoint = withCleanupOnError(
      (track) => new ReceiveEndpointRecord(channel, registrationId, this.dependencies, track),
    );
    const { endpointId, bufferLengths } = endpoint;
    const receiverId = this.#nextReceiverId;
    this.#nextReceiverId = BigInt.asIntN(64, receiverId + 1n);
    this.log('RECEIVE_CHANNEL_CREATION', channel);
    this.add(endpoint);
    receiver.send({ kind: 'open-receive-endpoint', endpointId, channel, receiverId, ...bufferLengths });
    return endpoint;
  }

  /**
   * Asks the receiver to open the socket of a destination. Poll the destination until it is open.
   *
   * @throws AeronError INSUFFICIENT_CAPACITY if all counters are in use.
   */
  openDestination(endpoint: ReceiveEndpointRecord, channel: UdpChannel, registrationId: number): ReceiveDestination {
    const { counters, receiver } = this.dependencies;
    const { endpointId, status } = endpoint;
    this.checkExposure(channel, channel.security ?? endpoint.channel.security);
    const localAddress = newLocalSocketAddress(
      counters,
      'RECEIVE_LOCAL_SOCKET_ADDRESS',
      registrationId,
      status.counterId,
    );
    const destination = new ReceiveDestination(this.dependencies.nextId(), channel, localAddress);
    endpoint.destinations.push(destination);
    receiver.send({ kind: 'add-receive-destination', endpointId, destinationId: destination.destinationId, channel });
    return destination;
  }

  /** Asks the receiver to close a destination's socket, and waits for that. Ignores an unknown destination. */
  *removeDestination({ endpointId, destinations }: ReceiveEndpointRecord, { canonicalForm }: UdpChannel): Steps {
    const destination = destinations.find(({ channel }) => channel.canonicalForm === canonicalForm);
    if (destination !== undefined) {
      const { destinationId } = destination;
      this.dependencies.receiver.send({ kind: 'remove-receive-destination', endpointId, destinationId });
      while (!destination.isClosed) {
        yield;
      }
    }
  }

  onOpened({ endpointId, destinationId, localAddress }: EndpointOpenedCommand): void {
    const { counters } = this.dependencies;
    const endpoint = this.byId(endpointId);
    const boundAddress = formatSocketAddress(localAddress);
    if (destinationId !== ENDPOINT_ITSELF) {
      const destination = endpoint?.destinations.find((candidate) => candidate.destinationId === destinationId);
      if (destination !== undefined) {
        publishBoundAddress(counters, destination.localAddress, boundAddress);
        destination.onOpened();
        this.warnIfExposed(destination.channel, destination.channel.security ?? endpoint?.channel.security);
      }
    } else if (endpoint?.status.state === 'OPENING') {
      if (endpoint.localAddress !== undefined) {
        publishBoundAddress(counters, endpoint.localAddress, boundAddress);
      }
      endpoint.status.onOpened(endpoint.localAddress && boundAddress);
      this.warnIfExposed(endpoint.channel);
    }
  }

  /** Handles a failure to open the socket of an endpoint or of one of its destinations. */
  onFailed(endpointId: number, destinationId: number, problem: string): void {
    if (destinationId === ENDPOINT_ITSELF) {
      this.onOpenFailed(endpointId, problem);
      return;
    }
    const destinations = this.byId(endpointId)?.destinations;
    destinations?.find((destination) => destination.destinationId === destinationId)?.onFailed(problem);
    this.onDestinationClosed(endpointId, destinationId);
  }

  /** Removes a destination after the receiver closed its socket. */
  onDestinationClosed(endpointId: number, destinationId: number): void {
    const destinations = this.byId(endpointId)?.destinations ?? [];
    const index = destinations.findIndex((destination) => destination.destinationId === destinationId);
    if (index >= 0) {
      destinations.splice(index, 1)[0]?.close();
    }
  }

  /**
   * Returns the address by which the channel's network exposure is judged: the channel's `endpoint`. Without an
   * `endpoint`, it returns the publisher's address, because only the publisher learns the socket's port.
   */
  protected override listeningAddress(channel: UdpChannel): string | undefined {
    if (channel.hasExplicitEndpoint) {
      return channel.remoteData.address;
    }
    const defaultAddress = channel.controlMode === 'manual' ? undefined : channel.remoteData.address;
    return channel.hasExplicitControl ? channel.localControl.address : defaultAddress;
  }

  protected override closeSockets({ endpointId, channel }: ReceiveEndpointRecord): void {
    this.log('RECEIVE_CHANNEL_CLOSE', channel);
    this.dependencies.receiver.send({ kind: 'close-receive-endpoint', endpointId });
  }
}
