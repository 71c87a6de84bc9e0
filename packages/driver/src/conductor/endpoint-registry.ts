// SPDX-License-Identifier: Apache-2.0
/**
 * The conductor's records of either the send or the receive channel endpoints. Streams of the same channel share an
 * endpoint, which is opened for the first stream and closed after the last stream. Conductor only.
 */

import { ErrorCode, formatAddressAndPort } from '@aeron/codecs/internal';
import { withFields } from '@aeron/core/internal';
import { ControlProtocolError, throwInvalidUri } from '../channels/control-protocol-error.ts';
import type { UdpChannel } from '../channels/udp-channel.ts';
import { checkSameSecurity } from '../rules/channel-security.ts';
import type { BaseDependencies } from './base-dependencies.ts';
import type { EndpointRecord } from './endpoint-record.ts';
import { closeEach } from './with-cleanup-on-error.ts';

/** @source aeron-driver/DriverConductor (sendChannelEndpointByChannelMap, receiveChannelEndpointByChannelMap) */
export abstract class EndpointRegistry<Endpoint extends EndpointRecord> {
  protected readonly dependencies: BaseDependencies;
  readonly #endpointTypeName: string;
  /**
   * The endpoints by id, and by the canonical form of their channel. A list would be too slow, because a cluster leader
   * has one endpoint per client.
   */
  readonly #endpoints = new Map<number, Endpoint>();
  readonly #canonicalFormIndex = new Map<string, Endpoint[]>();

  constructor(dependencies: BaseDependencies, name: string) {
    this.dependencies = dependencies;
    this.#endpointTypeName = name;
  }

  /** Asks the sender or receiver to close the endpoint's sockets. */
  protected abstract closeSockets(endpoint: Endpoint): void;

  /** The address at which the channel's socket accepts traffic from other hosts, or undefined if it does not listen. */
  protected abstract listeningAddress(channel: UdpChannel): string | undefined;

  /** Whether any endpoint is still waiting for the sender or receiver to close its sockets. */
  get isAnyClosing(): boolean {
    return [...this.#endpoints.values()].some(({ status }) => status.state === 'CLOSING');
  }

  byId(endpointId: number): Endpoint | undefined {
    return this.#endpoints.get(endpointId);
  }

  /**
   * Finds the endpoint of the channel: the one with the same tag, else the one with the same canonical form.
   *
   * @throws ControlProtocolError RESOURCE_TEMPORARILY_UNAVAILABLE if the endpoint is closing.
   * @throws AeronError from `matchesTag`.
   */
  find(channel: UdpChannel): Endpoint | undefined {
    const match = (channel.tag === undefined ? undefined : this.byTag(channel)) ?? this.#byCanonicalForm(channel);
    if (match !== undefined) {
      this.throwIfClosing(match);
      checkSameSecurity(channel, match.channel, this.dependencies.config);
    }
    return match;
  }

  /** Throws RESOURCE_TEMPORARILY_UNAVAILABLE if the endpoint is closing. */
  throwIfClosing(endpoint: Endpoint): void {
    if (endpoint.status.state === 'CLOSING') {
      throw new ControlProtocolError(
        ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE,
        withFields`${this.#endpointTypeName} found in CLOSING state, please retry after the previous socket for this channel has closed: channel=${endpoint.channel.uri}`,
      );
    }
  }

  /** Removes an endpoint whose sockets failed to open. Returns whether the endpoint belonged to this registry. */
  onOpenFailed(endpointId: number, problem: string): boolean {
    const endpoint = this.#remove(endpointId);
    endpoint?.status.onFailed(problem);
    return endpoint !== undefined;
  }

  /** Removes an endpoint after the sender or receiver has closed its sockets. */
  onClosed(endpointId: number): void {
    const endpoint = this.#remove(endpointId);
    if (endpoint !== undefined) {
      closeEach([endpoint], this.dependencies.onError);
    }
  }

  closeIfUnused(endpoint: Endpoint): void {
    if (!endpoint.isUnused) {
      return;
    }
    if (endpoint.status.state === 'ACTIVE') {
      endpoint.status.onClosing();
      this.closeSockets(endpoint);
    } else if (endpoint.status.state === 'ERRORED') {
      closeEach([endpoint], this.dependencies.onError);
    }
  }

  closeAll(): void {
    for (const endpoint of [...this.#endpoints.values()]) {
      this.onClosed(endpoint.endpointId);
    }
  }

  /** Logs a channel event in the format of Aeron's event log. */
  protected log(event: `${'SEND' | 'RECEIVE'}_CHANNEL_${'CREATION' | 'CLOSE'}`, channel: UdpChannel): void {
    const { events } = this.dependencies;
    if (events.isOn[event]) {
      const { localData, remoteData, multicastTtl } = channel;
      const local = formatAddressAndPort(localData.address, localData.port);
      const remote = formatAddressAndPort(remoteData.address, remoteData.port);
      events.log(event, { value: `localData: ${local}, remoteData: ${remote}, ttl: ${multicastTtl}` });
    }
  }

  /** Throws INVALID_URI if the socket would listen without security keys and the settings forbid that. */
  protected checkExposure(channel: UdpChannel, security = channel.security): void {
    const address = this.listeningAddress(channel);
    const rejection = address && this.dependencies.exposureGuard.rejection(address, security);
    if (rejection !== undefined) {
      throwInvalidUri(channel.uri, rejection);
    }
  }

  protected warnIfExposed(channel: UdpChannel, security = channel.security): void {
    const address = this.listeningAddress(channel);
    if (address !== undefined) {
      this.dependencies.exposureGuard.onListening(address, security, withFields`channel=${channel.uri}`);
    }
  }

  /** Whether a channel needs a separate endpoint, even though an endpoint with the same addresses exists. */
  protected needsOwnSocket(_channel: UdpChannel, _existing: UdpChannel): boolean {
    return false;
  }

  protected add(endpoint: Endpoint): void {
    const { canonicalForm } = endpoint.channel;
    this.#endpoints.set(endpoint.endpointId, endpoint);
    this.#canonicalFormIndex.getOrInsert(canonicalForm, []).push(endpoint);
  }

  protected byTag(channel: UdpChannel): Endpoint | undefined {
    return [...this.#endpoints.values()].find(
      (endpoint) => endpoint.status.state !== 'ERRORED' && endpoint.matchesTag(channel),
    );
  }

  /** Finds an endpoint with the channel's addresses. An endpoint with a different tag does not match. */
  #byCanonicalForm(requestedChannel: UdpChannel): Endpoint | undefined {
    const { canonicalForm, tag } = requestedChannel;
    return this.#canonicalFormIndex
      .get(canonicalForm)
      ?.find(
        ({ channel, status }) =>
          status.state !== 'ERRORED' &&
          !this.needsOwnSocket(requestedChannel, channel) &&
          (channel.tag === undefined || tag === undefined || channel.tag === tag),
      );
  }

  #remove(endpointId: number): Endpoint | undefined {
    const endpoint = this.#endpoints.get(endpointId);
    if (endpoint !== undefined) {
      const { canonicalForm } = endpoint.channel;
      const remainingEndpoints = this.#canonicalFormIndex.get(canonicalForm)?.filter((each) => each !== endpoint) ?? [];
      this.#endpoints.delete(endpointId);
      if (remainingEndpoints.length === 0) {
        this.#canonicalFormIndex.delete(canonicalForm);
      } else {
        this.#canonicalFormIndex.set(canonicalForm, remainingEndpoints);
      }
    }
    return endpoint;
  }
}
