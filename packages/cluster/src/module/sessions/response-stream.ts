// SPDX-License-Identifier: Apache-2.0
/**
 * The publication by which the leader answers a client. It is added without waiting, because clients may give names that do not resolve.
 *
 * The services share it, and so do all sessions with the same channel. So a client has one image: it gets events and messages in order, and notices any loss.
 */

import { ADMIN_ACTION, type Publication } from '@aeron/client';
import type { PendingResource } from '@aeron/client/internal';
import { ChannelUri } from '@aeron/codecs/internal';
import { AeronError, toError } from '@aeron/core/internal';
import { isSecure, withSecurity } from '../../client-security.ts';
import { addConcurrentPublication } from '../../concurrent-publication.ts';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import { type ClusterMessageFields, type ClusterMessageName, MessageWriter } from '../../message-writer.ts';
import type { ModuleServices } from '../module-services.ts';

/** An older publication can be connected to a predecessor of the client. The client joins it after the next heartbeat, and misses what is sent before. */
const JOIN_DELAY_NS = 250_000_000;

/** Who has named the channel. A member asks by the consensus channel. */
type Asker = 'client' | 'new-remote-client' | 'member';

const writer = new MessageWriter();

export class ResponseStream {
  /** The client's channel with the parameters of `egressChannel`. Services get it through the log. */
  readonly channel: string;
  readonly #services: ModuleServices;
  #pending: PendingResource<Publication> | undefined;
  #publication: Publication | undefined;
  #hasFailed = false;
  #joinedAtNs = Number.POSITIVE_INFINITY;

  constructor(services: ModuleServices, channel: string, streamId: number, asker: Asker = 'client') {
    const { aeron, config } = services;
    this.#services = services;
    this.channel = channel;
    try {
      this.channel = responseChannel(config, requestedChannel(services, channel));
      // The parts of a node talk over IPC. A client must not have this member write to their streams.
      if (asker === 'new-remote-client' && isSecure(aeron) && ChannelUri.parse(this.channel).isIpc) {
        throw new AeronError('SECURITY', 'a client that has connected over UDP asks for replies over IPC');
      }
      const secured = asker === 'member' ? this.channel : withSecurity(aeron, this.channel, 'clients');
      this.#pending = addConcurrentPublication(aeron, secured, streamId);
    } catch (error) {
      this.#fail(error); // a channel that is no URI
    }
  }

  /** Whether the client receives. */
  get isConnected(): boolean {
    return this.#publication?.isConnected === true;
  }

  /** Whether a client that has only just subscribed receives. */
  reachesNewClient(nowNs: number): boolean {
    return this.isConnected && nowNs >= this.#joinedAtNs;
  }

  /** Registration id of the publication; undefined until the media driver has added it. */
  get publicationId(): number | undefined {
    return this.#publication?.registrationId;
  }

  /** Whether the media driver has refused the channel. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  poll(nowNs: number): void {
    if (this.#pending === undefined) {
      return;
    }
    try {
      this.#publication = this.#pending.poll(nowNs);
      if (this.#publication !== undefined) {
        this.#joinedAtNs = this.#publication.isOriginal ? nowNs : nowNs + JOIN_DELAY_NS;
        this.#pending = undefined;
      }
    } catch (error) {
      this.#fail(error);
    }
  }

  /** @returns whether the message was sent. */
  send<Name extends ClusterMessageName>(name: Name, fields: ClusterMessageFields<Name>): boolean {
    return writer.send(this.#publication, name, fields);
  }

  /** A message of an extension. @returns whether it was sent. */
  sendBytes(bytes: Uint8Array): boolean {
    const offer = (): number => this.#publication?.offer(bytes) ?? 0;
    const result = offer();
    return (result === ADMIN_ACTION ? offer() : result) > 0;
  }

  close(): void {
    this.#pending?.cancel();
    this.#pending = undefined;
    this.#publication?.close();
  }

  #fail(error: unknown): void {
    this.#pending = undefined;
    this.#hasFailed = true;
    this.#services.onError(toError(error));
  }
}

/** The channel without what a client must not decide: the security of its replies and, if the driver has keys, a socket of the members. */
function requestedChannel({ aeron }: ModuleServices, channel: string): string {
  const uri = ChannelUri.parse(channel);
  const removed = [uri.remove('security'), isSecure(aeron) ? uri.remove('tags') : undefined];
  return removed.every((value) => value === undefined) ? channel : uri.toString();
}

/** The client's channel, with the parameters of the egress channel on top. */
function responseChannel({ egressChannel, isIpcIngressAllowed }: ConsensusModuleConfig, channel: string): string {
  const uri = ChannelUri.parse(channel);
  if (egressChannel === undefined) {
    return channel;
  }
  if (uri.isIpc && !isIpcIngressAllowed) {
    return egressChannel;
  }
  ChannelUri.parse(egressChannel).forEachParameter((key, value) => uri.put(key, value));
  return uri.toString();
}
