// SPDX-License-Identifier: Apache-2.0
/** The records of send channel endpoints. The sender's counterpart is in sender/sender-commands.ts. Conductor only. */

import { throwInvalidUri } from '../channels/control-protocol-error.ts';
import type { UdpChannel } from '../channels/udp-channel.ts';
import { securityOf } from '../rules/channel-security.ts';
import { type ConductorCommand, NO_COUNTER, type SenderCommand } from '../shared/agent-commands.ts';
import { formatSocketAddress, publishBoundAddress } from '../status/driver-counters.ts';
import type { BaseDependencies } from './base-dependencies.ts';
import { EndpointRegistry } from './endpoint-registry.ts';
import { SendEndpointRecord } from './send-endpoint-record.ts';
import type { Steps } from './steps.ts';
import { withCleanupOnError } from './with-cleanup-on-error.ts';

type EndpointOpenedCommand = Extract<ConductorCommand, { readonly kind: 'endpoint-opened' }>;

/** @source aeron-driver/DriverConductor (getOrCreateSendChannelEndpoint) */
export class SendEndpointRegistry extends EndpointRegistry<SendEndpointRecord> {
  #pendingDestinationChanges = 0;

  constructor(dependencies: BaseDependencies) {
    super(dependencies, 'SendChannelEndpoint');
  }

  /** @throws AeronError INVALID_URI if the channel consists only of a tag, and no endpoint has that tag. */
  override find(channel: UdpChannel): SendEndpointRecord | undefined {
    const { tag, hasExplicitControl, hasExplicitEndpoint, controlMode } = channel;
    const hasOnlyTag = tag !== undefined && !hasExplicitControl && !hasExplicitEndpoint && controlMode !== 'manual';
    if (hasOnlyTag && this.byTag(channel) === undefined) {
      throwInvalidUri(
        channel.uri,
        'URI must have explicit control, endpoint, or be manual control-mode when original, that is, when no existing channel has its tag',
      );
    }
    return super.find(channel);
  }

  /**
   * Asks the sender to open the sockets. Poll the status of the endpoint until the sockets are open.
   *
   * @param registrationId the registration id of the first publication.
   * @throws AeronError INSUFFICIENT_CAPACITY if all counters are in use.
   */
  open(channel: UdpChannel, registrationId: number): SendEndpointRecord {
    const { sender } = this.dependencies;
    this.checkExposure(channel);
    const endpoint = withCleanupOnError(
      (track) => new SendEndpointRecord(channel, registrationId, this.dependencies, track),
    );
    const { endpointId, bufferLengths } = endpoint;
    const destinationsCounterId = endpoint.destinationCount?.id ?? NO_COUNTER;
    this.log('SEND_CHANNEL_CREATION', channel);
    this.add(endpoint);
    sender.send({ kind: 'open-send-endpoint', endpointId, channel, destinationsCounterId, ...bufferLengths });
    return endpoint;
  }

  onOpened({ endpointId, localAddress }: EndpointOpenedCommand): void {
    const endpoint = this.byId(endpointId);
    if (endpoint?.status.state === 'OPENING') {
      const boundAddress = formatSocketAddress(localAddress);
      publishBoundAddress(this.dependencies.counters, endpoint.localAddress, boundAddress);
      endpoint.boundPort = localAddress.port;
      endpoint.status.onOpened(boundAddress);
      this.warnIfExposed(endpoint.channel);
    }
  }

  /** Waits until the sender has applied the change, so that the client's next message is sent after it. */
  *changeDestinations(command: SenderCommand): Steps {
    this.#pendingDestinationChanges++;
    this.dependencies.sender.send(command);
    while (this.#pendingDestinationChanges > 0) {
      yield;
    }
  }

  onDestinationsChanged(): void {
    this.#pendingDestinationChanges--;
  }

  /**
   * Channels get separate sockets if their security modes or their owner keys differ. A client can name any address for
   * its replies, and must not be able to claim that address: cluster members must still be able to publish to it, and
   * to respond to another client there.
   */
  protected override needsOwnSocket(channel: UdpChannel, existing: UdpChannel): boolean {
    const { config } = this.dependencies;
    return (
      securityOf(channel, config) !== securityOf(existing, config) || channel.ownerKeyName !== existing.ownerKeyName
    );
  }

  protected override listeningAddress({ hasExplicitControl, localControl }: UdpChannel): string | undefined {
    return hasExplicitControl ? localControl.address : undefined;
  }

  protected override closeSockets({ endpointId, channel }: SendEndpointRecord): void {
    this.log('SEND_CHANNEL_CLOSE', channel);
    this.dependencies.sender.send({ kind: 'close-send-endpoint', endpointId });
  }
}
