// SPDX-License-Identifier: Apache-2.0
/**
 * Receives what clients send. The leader appends messages to the log; others only say who leads.
 *
 * @source aeron-cluster/IngressAdapter
 */

import { ControlledFragmentAssembler, type Image, type Subscription } from '@aeron/client';
import { addSubscription, type PendingResource } from '@aeron/client/internal';
import { ChannelUri } from '@aeron/codecs/internal';
import { NS_PER_MS, toError } from '@aeron/core/internal';
import { withSecurity } from '../../client-security.ts';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import type { ModuleServices } from '../module-services.ts';
import { ClientRequests } from './client-requests.ts';
import { ConnectingClients } from './connecting-clients.ts';
import { OpenClients } from './open-clients.ts';
import type { Queries } from './queries.ts';
import type { SessionContext } from './session-context.ts';

const RETRY_DELAY_NS = 1_000_000_000;
const MULTICAST_ENDPOINT = /^(2(2[4-9]|3\d)(\.\d+){3}:|\[ff)/i;

interface IngressStream {
  readonly add: () => PendingResource<Subscription>;
  pending: PendingResource<Subscription> | undefined;
  retryAtNs: number;
  readonly assembler: ControlledFragmentAssembler;
  subscription: Subscription | undefined;
}

class Ingress {
  readonly #services: ModuleServices;
  readonly #requests: ClientRequests;
  #streams: IngressStream[] = [];

  constructor(services: ModuleServices, requests: ClientRequests) {
    this.#services = services;
    this.#requests = requests;
  }

  open(isLeader: boolean): void {
    this.close();
    const { aeron, config } = this.#services;
    for (const channel of ingressChannels(config, isLeader)) {
      const assembler = new ControlledFragmentAssembler((buffer, offset, length, header) =>
        this.#requests.onMessage(buffer, offset, length, header),
      );
      const unavailableImageHandler = ({ sessionId, correlationId }: Image): void => {
        assembler.freeSessionBuffer(sessionId);
        this.#requests.onIngressLost(correlationId);
      };
      const handlers = { availableImageHandler: null, unavailableImageHandler };
      const add = () =>
        addSubscription(aeron, withSecurity(aeron, channel, 'clients'), config.ingressStreamId, handlers);
      this.#streams.push({
        add,
        pending: add(),
        retryAtNs: Number.NEGATIVE_INFINITY,
        assembler,
        subscription: undefined,
      });
    }
  }

  /** @returns how many fragments were read. */
  poll(nowNs: number): number {
    const { ingressFragmentLimit } = this.#services.config;
    let count = 0;
    for (let i = 0; i < this.#streams.length; i++) {
      const stream = this.#streams[i] as IngressStream;
      if (stream.subscription === undefined) {
        this.#await(stream, nowNs);
      } else {
        count += stream.subscription.controlledPoll(stream.assembler.onFragment, ingressFragmentLimit);
      }
    }
    return count;
  }

  close(): void {
    for (const { pending, subscription } of this.#streams) {
      if (subscription === undefined) {
        pending?.cancel();
      } else {
        subscription.close();
      }
    }
    this.#streams = [];
  }

  /** @cold */
  #await(stream: IngressStream, nowNs: number): void {
    if (nowNs < stream.retryAtNs) {
      return;
    }
    try {
      stream.pending ??= stream.add();
      stream.subscription = stream.pending.poll(nowNs);
    } catch (error) {
      // The port may be in use for a moment. Without ingress a leader would serve nobody.
      stream.pending = undefined;
      stream.retryAtNs = nowNs + RETRY_DELAY_NS;
      this.#services.onError(toError(error));
    }
  }
}

/** A follower can't redirect clients of a multicast group: the leader hears them too. */
function ingressChannels(config: ConsensusModuleConfig, isLeader: boolean): readonly string[] {
  const uri = ChannelUri.parse(config.ingressChannel);
  const isGroup = MULTICAST_ENDPOINT.test(uri.get('endpoint', ''));
  const channels: string[] = [];
  if (isLeader || !isGroup) {
    if (uri.isUdp) {
      if (!uri.containsKey('endpoint')) {
        uri.put('endpoint', config.member.ingressEndpoint);
      }
      uri.put('rejoin', 'false');
      uri.put('reliable', 'true');
    }
    channels.push(uri.toString());
  }
  if (isLeader && config.isIpcIngressAllowed && uri.isUdp) {
    channels.push('aeron:ipc');
  }
  return channels;
}

/** Everything between the member and the clients: ingress, authentication, open sessions. */
export class ClientSide {
  readonly #connecting: ConnectingClients;
  readonly #open: OpenClients;
  readonly #ingress: Ingress;

  /** @param trySnapshot see `ClientRequests`. */
  constructor(context: SessionContext, queries: Queries, trySnapshot: () => boolean) {
    this.#open = new OpenClients(context);
    this.#connecting = new ConnectingClients(context, (client) => this.#open.add(client));
    this.#ingress = new Ingress(
      context,
      new ClientRequests(context, { connecting: this.#connecting, open: this.#open, queries }, trySnapshot),
    );
  }

  /** Whether no client is connecting, or waits for a session event. */
  get isIdle(): boolean {
    return this.#connecting.isIdle && this.#open.isIdle;
  }

  /** There is a leader: this member, or another one to which clients are sent. */
  open({
    isLeader,
    isStartup,
    nowNs,
  }: {
    readonly isLeader: boolean;
    readonly isStartup: boolean;
    readonly nowNs: number;
  }): void {
    this.#open.onElectionCompleted();
    if (isLeader) {
      this.#open.beginToLead(nowNs / NS_PER_MS, isStartup);
    }
    this.#ingress.open(isLeader);
  }

  /** Receives messages and connects clients. @returns how much was done. */
  poll(nowNs: number): number {
    return this.#ingress.poll(nowNs) + this.#connecting.poll(nowNs);
  }

  /** Only on a leader that may append to the log; every few milliseconds. */
  pollSessions(nowNs: number): number {
    return this.#open.poll(nowNs);
  }

  /** See `OpenClients.sendNews`. */
  sendNews(): void {
    this.#open.sendNews();
  }

  /** @returns whether the message was sent to the client. */
  sendBytes(clusterSessionId: number, bytes: Uint8Array): boolean {
    return this.#open.get(clusterSessionId)?.stream.sendBytes(bytes) ?? false;
  }

  close(): void {
    this.#connecting.clear();
    this.#open.clear();
    // Last: closing it reports its images as lost, which would end their sessions when this member leads again.
    this.#ingress.close();
  }
}
