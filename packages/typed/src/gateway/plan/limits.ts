// SPDX-License-Identifier: Apache-2.0
/** What a peer can make a gateway spend. See ADR 284. */

export const GATEWAY_LIMITS = {
  /** The default of `maxConnections`. */
  connectionCount: 10_000,
  /** For a new connection to show a token, and for the head of a request. */
  arrivalMs: 10_000,
  /** Between two requests. Load balancers keep a connection for 60 s, and must be the ones that end it. */
  idleMs: 75_000,
  /** For a client to send a body, and to take an answer or a part of an event stream. */
  drainMs: 30_000,
  /** The longest value fits, also in base64. */
  bodyLength: 1024 ** 2,
  /** For all incomplete frames, bodies of open requests, and HTTP answers that have not left. */
  bufferLength: 128 * 1024 ** 2,
  /** Each session writes to the log. A caller may open `maxConnections` at once, and then so many in a second. */
  opensPerSecond: 200,
  /** The requests of one connection that wait for their answers. */
  pipelinedCount: 16,
} as const;
