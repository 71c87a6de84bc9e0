// SPDX-License-Identifier: Apache-2.0
/** Opens and polls the streams on which clients reach this member. @source aeron-cluster/ConsensusModuleAgent */

import { losslessChannel } from '@aeron/archive/internal';
import type { Image, Subscription } from '@aeron/client';
import { addSubscription, PeerReader, type PendingResource } from '@aeron/client/internal';
import { ChannelUri, LIMITS, PeerQuotas } from '@aeron/codecs/internal';
import { type Job, toError } from '@aeron/core/internal';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import { withSecurity } from '../../protocol/client-security.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import { peerConnectionLimit } from '../base/session-dependencies.ts';
import type { ClientRequests } from './client-requests.ts';

/**
 * The total memory limit for message reassembly exceeds the per-peer limit by at least this much, because a peer may
 * exceed its own limit by one message of this size.
 */
const REASSEMBLY_HEADROOM_BYTES = 32 * 1024 * 1024;
const READINESS_SUBJECT = 'ingress';
const RETRY_DELAY_NS = 1_000_000_000;
const MULTICAST_ENDPOINT = /^(2(2[4-9]|3\d)(\.\d+){3}:|\[ff)/i;

interface IngressStream {
  readonly add: () => PendingResource<Subscription>;
  pending: PendingResource<Subscription> | undefined;
  retryAtNs: number;
  readonly reader: PeerReader;
  subscription: Subscription | undefined;
}

/** The subscriptions for clients. They are reopened for each leadership term. */
export class Ingress {
  readonly #dependencies: ModuleDependencies;
  readonly #requests: ClientRequests;
  readonly #job: Job;
  #streams: IngressStream[] = [];

  constructor(dependencies: ModuleDependencies, requests: ClientRequests, job: Job) {
    this.#dependencies = dependencies;
    this.#requests = requests;
    this.#job = job;
  }

  open(isLeader: boolean): void {
    this.close();
    const { aeron, config, counters, onError } = this.#dependencies;
    const allPeers = Math.max(
      aeron.platform.host.heapBytes / 4,
      LIMITS.INGRESS_ASSEMBLY.perPeer + REASSEMBLY_HEADROOM_BYTES,
    );
    for (const channel of ingressChannels(config, isLeader)) {
      const reader = new PeerReader(
        (buffer, offset, length, header) => this.#requests.onMessage(buffer, offset, length, header),
        new PeerQuotas('INGRESS_ASSEMBLY', counters.limits.INGRESS_ASSEMBLY, { allPeers }),
        onError,
      );
      const unavailableImageHandler = (image: Image): void => this.#requests.onIngressLost(image.correlationId);
      const handlers = { availableImageHandler: null, unavailableImageHandler };
      const add = () =>
        addSubscription(aeron, withSecurity(aeron, channel, 'clients'), config.ingressStreamId, handlers);
      this.#streams.push({
        add,
        pending: add(),
        retryAtNs: Number.NEGATIVE_INFINITY,
        reader,
        subscription: undefined,
      });
    }
    this.#job.wake();
  }

  poll(nowNs: number): number {
    const { ingressFragmentLimit } = this.#dependencies.config;
    let count = this.#requests.beginPass(nowNs);
    for (let i = 0; i < this.#streams.length; i++) {
      const stream = this.#streams[i] as IngressStream;
      if (stream.subscription === undefined) {
        this.#pollPendingSubscription(stream, nowNs);
        this.#job.poll();
      } else {
        count += stream.reader.poll(stream.subscription, ingressFragmentLimit, nowNs);
      }
    }
    if (this.#requests.endPass(count)) {
      this.#job.poll();
    }
    return count;
  }

  get images(): readonly Image[] {
    return this.#streams.flatMap(({ subscription }) => subscription?.images ?? []);
  }

  imageOf(imageId: number): Image | undefined {
    return this.images.find(({ correlationId }) => correlationId === imageId);
  }

  close(): void {
    for (const { pending, reader, subscription } of this.#streams) {
      reader.close();
      if (subscription === undefined) {
        pending?.cancel();
      } else {
        subscription.close();
      }
    }
    this.#streams = [];
    this.#dependencies.readiness.clear(READINESS_SUBJECT);
  }

  /** @cold */
  #pollPendingSubscription(stream: IngressStream, nowNs: number): void {
    if (nowNs < stream.retryAtNs) {
      return;
    }
    try {
      stream.pending ??= stream.add();
      stream.subscription = stream.pending.poll(nowNs);
      if (stream.subscription !== undefined) {
        stream.reader.registerJob(this.#job, stream.subscription);
      }
      if (this.#streams.every(({ subscription }) => subscription !== undefined)) {
        this.#dependencies.readiness.clear(READINESS_SUBJECT);
      }
    } catch (error) {
      // Retry the subscription, because the port may be in use only briefly.
      stream.pending = undefined;
      stream.retryAtNs = nowNs + RETRY_DELAY_NS;
      this.#dependencies.onError(toError(error));
      this.#dependencies.readiness.report(
        READINESS_SUBJECT,
        'REGISTRATION',
        'it cannot listen for clients; see its error log',
      );
    }
  }
}

/**
 * Returns the channels on which the member listens for clients. A follower does not listen on a multicast group: the
 * leader receives the same messages, so the follower must not redirect those clients.
 */
function ingressChannels(config: ConsensusModuleConfig, isLeader: boolean): readonly string[] {
  const uri = ChannelUri.parse(config.ingressChannel);
  const isMulticast = MULTICAST_ENDPOINT.test(uri.get('endpoint', ''));
  const channels: string[] = [];
  if (isLeader || !isMulticast) {
    if (uri.isUdp) {
      if (!uri.containsKey('endpoint')) {
        uri.put('endpoint', config.member.ingressEndpoint);
      }
      uri.put('rejoin', 'false');
      uri.put('reliable', 'true');
      uri.put('peer-images', uri.get('peer-images', String(peerConnectionLimit(config))));
    }
    channels.push(uri.toString());
  }
  if (isLeader && config.isIpcIngressAllowed && uri.isUdp) {
    channels.push('aeron:ipc');
  }
  return channels.map(losslessChannel);
}
