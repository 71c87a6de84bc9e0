// SPDX-License-Identifier: Apache-2.0
/**
 * Limits on the time, memory and connections that a peer can make a gateway spend. See
 * docs/internals/typed-services.md#the-gateway.
 */

export const GATEWAY_LIMITS = {
  /** The default of `maxConnections`. */
  connectionCount: 10_000,
  /** The timeout for a new connection to present a token, and for the head of a request to arrive. */
  arrivalMs: 10_000,
  /**
   * How long a connection may be idle between two requests. Load balancers keep an idle connection for 60 s, and must
   * close it before the gateway does.
   */
  idleMs: 75_000,
  /** The time that a client has to send a body, or to read a response or a part of an event stream. */
  drainMs: 30_000,
  /** The maximum size of a request head. The pipelined requests of a connection that have no caller yet share it. */
  headBytes: 16 * 1024,
  headerCount: 100,
  /** The maximum number of path segments, and of query parameters. No route has half as many. */
  urlPartCount: 32,
  /** The total memory for connections and requests that have no caller yet. */
  unauthenticatedBytes: 64 * 1024 ** 2,
  /** The maximum size of a request body. The largest value fits into it, even in base64. */
  bodyLength: 1024 ** 2,
  /** The total memory for incomplete frames, the bodies of open requests, and unsent HTTP responses. */
  bufferLength: 128 * 1024 ** 2,
  /**
   * How many sessions a caller may open each second, after a first burst of `maxConnections`. The rate is limited
   * because each session writes to the log.
   */
  opensPerSecond: 200,
  /** The maximum number of pending requests on one connection. */
  pipelinedCount: 16,
} as const;

/** The heap of the gateway's thread, which is 384 MiB by default. The Helm chart counts it in `memory.gatewayMiB`. */
export function gatewayHeapMiB(maxConnections: number): number {
  return 192 + Math.ceil(192 * Math.max(1, maxConnections / GATEWAY_LIMITS.connectionCount));
}
