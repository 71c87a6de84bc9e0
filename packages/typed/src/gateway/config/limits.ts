// SPDX-License-Identifier: Apache-2.0
/** Limits the time, memory and connections that a peer can use. See docs/internals/typed-services.md#the-gateway. */

export const GATEWAY_LIMITS = {
  /** The default of `maxConnections`. */
  connectionCount: 10_000,
  /** The timeout for a new connection to present a token, and for the request headers to arrive. */
  arrivalMs: 10_000,
  /**
   * The HTTP keep-alive timeout. It is longer than the usual 60 s of load balancers, so that the load balancer, not the
   * gateway, closes an idle connection.
   */
  idleMs: 75_000,
  /** The timeout for a client to send a body, or to read a response or a part of an event stream. */
  drainMs: 30_000,
  /** The maximum size of a request's headers. A connection's unauthenticated pipelined requests share this limit. */
  headBytes: 16 * 1024,
  headerCount: 100,
  /** A URL may have this many path segments, and this many query parameters. No route needs half as many. */
  urlPartCount: 32,
  /** The total memory for unauthenticated connections and requests. */
  unauthenticatedBytes: 64 * 1024 ** 2,
  /** The maximum size of a request body. It is enough for the largest allowed value, even when base64-encoded. */
  bodyLength: 1024 ** 2,
  /** The total memory for incomplete frames, the bodies of open requests, and unsent HTTP responses. */
  bufferLength: 128 * 1024 ** 2,
  /** The maximum new sessions per second and caller, after a burst of `maxConnections`. Each is a log write. */
  opensPerSecond: 200,
  /** The maximum number of pending requests on one connection. */
  pipelinedCount: 16,
} as const;

/** The heap limit of the gateway's thread: 384 MiB by default. The Helm chart's `memory.gatewayMiB` includes it. */
export function gatewayHeapMiB(maxConnections: number): number {
  return 192 + Math.ceil(192 * Math.max(1, maxConnections / GATEWAY_LIMITS.connectionCount));
}
