// SPDX-License-Identifier: Apache-2.0
/**
 * The publication by which the leader responds to a client. It is added asynchronously, because the client's host name
 * may not resolve.
 *
 * The services share this publication, and so do all sessions with the same channel. A client therefore has a single
 * image, on which it gets events and messages in order, and detects any loss.
 */

import { ADMIN_ACTION, type Publication } from '@aeron/client';
import type { PendingResource } from '@aeron/client/internal';
import { ChannelUri, type Identity } from '@aeron/codecs/internal';
import { AeronError, type ErrorHandler, toError, withFields } from '@aeron/core/internal';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import { isSecure, withSecurity } from '../../protocol/client-security.ts';
import { addConcurrentPublication } from '../../protocol/concurrent-publication.ts';
import { type ClusterMessageFields, type ClusterMessageName, MessageWriter } from '../../protocol/message-writer.ts';
import { GATEWAY_PARAMETER, markKeyless, OWNER_PARAMETER, ownerOf, withOwner } from '../../state/session-owner.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';

/**
 * How long the leader waits before it sends to a new client on an existing publication. That publication may look
 * connected because of an earlier client. The new client joins it only after the next heartbeat, and would miss
 * anything sent before.
 */
const JOIN_DELAY_NS = 250_000_000;

/**
 * Who supplied the response channel:
 *
 * - `client`: a client with a session. `inherited`: a client whose session an earlier leader opened. Its publication is
 *   added at the first poll.
 * - `member`: a member on the consensus channel.
 * - an object: a connecting client, or a backup with a replica key. With `isDeferred`, the stream is connected at the
 *   first poll.
 */
type ChannelRequester =
  | 'client'
  | 'inherited'
  | { readonly identity: Identity; readonly isBackup?: boolean; readonly isDeferred?: boolean }
  | 'member';

/**
 * The channel parameters that a client may choose if the driver has security keys. With `control`, `interface` or
 * `tags`, a client could occupy one of the member's UDP ports or sockets.
 */
const ALLOWED_CLIENT_PARAMETERS = ['endpoint', 'mtu', 'term-length', 'session-id', 'alias', 'path-id'];
/** No requester may set `RESERVED_PARAMETERS`. Remote clients may not set `MEMORY_PARAMETERS`, which can pin memory. */
const RESERVED_PARAMETERS = ['security', OWNER_PARAMETER, GATEWAY_PARAMETER, 'accepts-paths'];
const MEMORY_PARAMETERS = ['sparse', 'linger', 'so-sndbuf', 'so-rcvbuf'];
/** Remote clients may not set these. The term id must be random, so that other hosts can't forge status messages. */
const POSITION_PARAMETERS = ['init-term-id', 'term-id', 'term-offset'];

const writer = new MessageWriter();

export class ResponseStream {
  /**
   * The client's response channel, extended by the parameters of `egressChannel` and by the session's owner. Services
   * get this channel through the log.
   */
  readonly channel: string;
  readonly #onError: ErrorHandler;
  #deferredAdd: (() => PendingResource<Publication>) | undefined;
  #pending: PendingResource<Publication> | undefined;
  #publication: Publication | undefined;
  #failure: Error | undefined;
  #newClientJoinedAtNs = Number.POSITIVE_INFINITY;

  constructor(
    dependencies: ModuleDependencies,
    channel: string,
    streamId: number,
    requester: ChannelRequester = 'client',
    onError = dependencies.onError,
  ) {
    const { aeron, config } = dependencies;
    this.#onError = onError;
    this.channel = channel;
    try {
      const isRestricted = requester !== 'member' && isSecure(aeron);
      const identity = typeof requester === 'object' ? requester.identity : undefined;
      const isRemote = identity?.startsWith('local:') === false;
      this.channel = responseChannel(config, stripForbiddenParameters(channel, isRestricted, isRemote));
      if (isRestricted && isRemote) {
        checkRemoteReplies(config, this.channel, streamId);
      }
      const hasSession = requester === 'client' || requester === 'inherited';
      const owner = hasSession ? ownerOf(channel) : isRestricted || isRemote ? identity : undefined;
      this.channel = owner === undefined ? this.channel : withOwner(this.channel, owner);
      this.channel = isRestricted && identity?.startsWith('address:') ? markKeyless(this.channel) : this.channel;
      // A backup's channel keeps the security level that applies between members, because a backup's key meets that
      // level.
      const isForBackup = requester === 'member' || (typeof requester === 'object' && requester.isBackup === true);
      const securedChannel = isForBackup ? this.channel : withSecurity(aeron, this.channel, 'clients');
      const add = () => addConcurrentPublication(aeron, securedChannel, streamId);
      if (requester === 'inherited' || (typeof requester === 'object' && requester.isDeferred === true)) {
        this.#deferredAdd = add;
      } else {
        this.#pending = add();
      }
    } catch (error) {
      this.#fail(error); // the channel is not a valid URI
    }
  }

  /** Whether the next poll will request the publication from the media driver. */
  get isDeferred(): boolean {
    return this.#deferredAdd !== undefined;
  }

  /** Whether the publication was requested from the media driver, and the response is pending. */
  get isAdding(): boolean {
    return this.#pending !== undefined;
  }

  /** Whether the publication has a connected subscriber. */
  get isConnected(): boolean {
    return this.#publication?.isConnected === true;
  }

  /** Whether a message would reach a client that has only just subscribed. See `JOIN_DELAY_NS`. */
  canReachNewClient(nowNs: number): boolean {
    return this.isConnected && nowNs >= this.#newClientJoinedAtNs;
  }

  /** The id that the counters of the publication have. Undefined until the media driver has added it. */
  get publicationId(): number | undefined {
    return this.#publication?.originalRegistrationId;
  }

  /** Whether the media driver rejected the channel. */
  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  get failure(): Error | undefined {
    return this.#failure;
  }

  poll(nowNs: number): void {
    const add = this.#deferredAdd;
    this.#deferredAdd = undefined;
    try {
      this.#pending ??= add?.();
      if (this.#pending === undefined) {
        return;
      }
      this.#publication = this.#pending.poll(nowNs);
      if (this.#publication !== undefined) {
        this.#newClientJoinedAtNs = this.#publication.isOriginal ? nowNs : nowNs + JOIN_DELAY_NS;
        this.#pending = undefined;
      }
    } catch (error) {
      this.#fail(error);
    }
  }

  send<Name extends ClusterMessageName>(name: Name, fields: ClusterMessageFields<Name>): boolean {
    return writer.send(this.#publication, name, fields);
  }

  /** Sends a message of an extension. @returns whether it was sent. */
  sendBytes(bytes: Uint8Array): boolean {
    const offer = (): number => this.#publication?.offer(bytes) ?? 0;
    const result = offer();
    return (result === ADMIN_ACTION ? offer() : result) > 0;
  }

  close(): void {
    this.#deferredAdd = undefined;
    this.#pending?.cancel();
    this.#pending = undefined;
    this.#publication?.close();
  }

  #fail(error: unknown): void {
    this.#pending = undefined;
    this.#failure = toError(error);
    this.#onError(this.#failure);
  }
}

/** Returns the channel without the parameters that the requester is not allowed to set. */
function stripForbiddenParameters(channel: string, isRestricted: boolean, isRemote: boolean): string {
  const uri = ChannelUri.parse(channel);
  const removed: string[] = [];
  uri.forEachParameter((key) => {
    const isForbidden =
      RESERVED_PARAMETERS.includes(key) || (isRemote && [...MEMORY_PARAMETERS, ...POSITION_PARAMETERS].includes(key));
    if (isForbidden || (isRestricted && !ALLOWED_CLIENT_PARAMETERS.includes(key))) {
      removed.push(key);
    }
  });
  for (const key of removed) {
    uri.remove(key);
  }
  return removed.length === 0 ? channel : uri.toString();
}

/** @throws AeronError SECURITY if the replies would go to a stream that the node itself reads. */
function checkRemoteReplies({ ingressStreamId }: ConsensusModuleConfig, channel: string, streamId: number): void {
  // A remote client may not get its replies over IPC, because the parts of a node talk to each other over IPC.
  if (ChannelUri.parse(channel).isIpc) {
    const details = withFields`responseChannel=${channel} responseStreamId=${streamId}`;
    const advice = 'Give that client a UDP egress channel, or let it connect over IPC';
    throw new AeronError(
      'SECURITY',
      withFields`a client that connected over UDP requested responses over IPC: ${details}. ${advice}`,
    );
  }
  // A reply has the same header as a request. On the ingress stream, it could loop back as a request that is
  // authenticated with this member's key, even after the client's key is revoked.
  if (streamId === ingressStreamId) {
    throw new AeronError(
      'SECURITY',
      withFields`a client requested responses on the ingress stream, which is reserved for messages to the cluster: streamId=${streamId}. Give that client another egress stream id`,
    );
  }
}

/** Returns the client's channel, with the parameters of the egress channel added. These override the client's. */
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
