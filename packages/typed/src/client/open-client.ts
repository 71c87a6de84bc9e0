// SPDX-License-Identifier: Apache-2.0
/** Runs the client of `@aeron/thin-client` over an Aeron session. */

import type { ClusterClient, ClusterConnectOptions } from '@aeron/cluster';
import { NS_PER_MS, withFields } from '@aeron/core/internal';
import type { Definition, Rules, Shape } from '@aeron/service-protocol/internal';
import {
  type CallTransport,
  createClient,
  type OutageOptions,
  OutageReport,
  type ServiceCalls,
  type StandbyCalls,
} from '@aeron/thin-client/internal';

/** The additional field that a client has if it is connected directly over Aeron, and not through a gateway. */
export interface SessionHolder {
  /** The underlying cluster connection. Use it for events such as `leaderChanged`, and for membership changes. */
  readonly cluster: ClusterClient;
}

/** A client of a typed service. */
export type ServiceClient<S extends Shape> = ServiceCalls<S> & SessionHolder;

/** A client that reads from a standby. */
export type StandbyClient<S extends Shape> = StandbyCalls<S> & SessionHolder;

/** The client of a service: `ClientOf<typeof ledger>`. */
export type ClientOf<Service extends Definition> = ServiceClient<NonNullable<Service['shape']>>;

export interface ClientParams {
  readonly open: (options: Pick<ClusterConnectOptions, 'connectTimeoutMs' | 'signal'>) => Promise<ClusterClient>;
  readonly nowMs: () => number;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
  /** The maximum bytes of messages in one request or response. It must fit the channels' maximum message length. */
  readonly batchLength: number;
  /** Options for logging outages. If absent, outages are not logged. */
  readonly outages?: OutageOptions;
  readonly onClose?: () => Promise<void> | undefined;
}

/**
 * Opens a session with the cluster, and creates a client on it.
 *
 * @returns a `StandbyClient` in place of a `ServiceClient` if the session is with a standby.
 */
export async function openClient<S extends Shape>(rules: Rules, params: ClientParams): Promise<ServiceClient<S>> {
  const { signal, nowMs } = params;
  const deadlineMs = nowMs() + params.timeoutMs;
  let cluster: ClusterClient | undefined;
  try {
    cluster = await params.open({ signal, connectTimeoutMs: params.timeoutMs });
    const timeoutMs = Math.max(deadlineMs - nowMs(), cluster.config.settings.messageTimeoutNs / NS_PER_MS);
    const timeoutOptionText = withFields`connectTimeoutMs=${params.timeoutMs}`;
    const transport = transportOf(cluster, params);
    cluster.poller.status.outageListener = params.outages && new OutageReport(transport.host, params.outages);
    return {
      ...(await createClient<S>(rules, transport, { signal, timeoutMs, timeoutOptionText: timeoutOptionText })),
      cluster,
    };
  } catch (error) {
    await cluster?.close();
    await params.onClose?.();
    throw error;
  }
}

export function transportOf(
  cluster: ClusterClient,
  { nowMs, batchLength, onClose }: Pick<ClientParams, 'nowMs' | 'batchLength' | 'onClose'>,
): CallTransport {
  const { errorHandler, platform, settings } = cluster.config;
  const { poller } = cluster;
  return {
    host: {
      nowMs,
      epochMs: () => platform.clock.epochMs(),
      randomInt32: () => platform.host.randomInt32(),
      hostName: platform.host.hostName,
      pid: platform.host.pid,
      after(delayMs, run, keepsProcessAlive = false) {
        const timer = platform.scheduler.after(delayMs, run, keepsProcessAlive);
        return () => platform.scheduler.cancel(timer);
      },
      // This is a getter, because the Aeron client is replaced when its media driver has restarted.
      get yielder() {
        return cluster.aeron.waitSchedule.yielder;
      },
      report: errorHandler,
    },
    isStandby: settings.readFromStandby,
    batchLength,
    maxRequestBytes: () => poller.link.maxMessageLength,
    incarnationId: () => cluster.incarnationId,
    useEnvelope(envelope) {
      poller.requests.envelope = envelope;
    },
    request: poller.addRequest.bind(poller),
    hasItem: poller.requests.hasItem.bind(poller.requests),
    describeStall: () => poller.status.unavailableReason(),
    onSessionLost: (listener) => cluster.on('sessionLost', listener),
    async close() {
      await cluster.close();
      await onClose?.();
    },
  };
}
