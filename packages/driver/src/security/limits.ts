// SPDX-License-Identifier: Apache-2.0
/**
 * The timeouts and limits of transport security. A name in brackets, such as [Rekey-After-Time], is the name of the
 * same value in the WireGuard paper. ADR 120 explains how this protocol differs from WireGuard.
 */

/** Interval at which the timers are checked. */
export const TICK_MS = 10;

/** The side that initiated a session renews it when the session is this old [Rekey-After-Time]. */
export const REKEY_AFTER_MS = 120_000;
/** The responder renews a session when the session is this old, if the initiator has not renewed it yet. */
export const RESPONDER_REKEY_AFTER_MS = 150_000;
/** The keys of a session are erased when the session is this old [Reject-After-Time]. */
export const REJECT_AFTER_MS = 180_000;
/**
 * A session is renewed after this many datagrams [Rekey-After-Messages]. The number is lower than WireGuard's, because
 * an AES-GCM key is safe for fewer messages than a ChaCha20 key.
 */
export const REKEY_AFTER_DATAGRAMS = 2 ** 24;
/** A session's highest datagram counter [Reject-After-Messages]. A datagram with this counter closes the session. */
export const REJECT_AFTER_DATAGRAMS = 2 ** 30 - 1;

/** A link responds to received data within this time, with an empty datagram if necessary [Keepalive-Timeout]. */
export const KEEPALIVE_MS = 250;
/** After this time without a response, the peer has probably lost the session, so a new handshake starts. */
export const RESPONSE_TIMEOUT_MS = 1000;
/** A link is idle once the driver has neither sent nor received on it for this long. It then attempts no handshakes. */
export const LINK_IDLE_TIMEOUT_MS = 3000;
/** The handshake retry backoff starts at `RETRY_MIN_MS`, and doubles up to `RETRY_MAX_MS` [Rekey-Timeout]. */
export const RETRY_MIN_MS = 50;
export const RETRY_MAX_MS = 500;
/** The range of the handshake retry backoff for an address that a client specified, until that address responds. */
export const UNVERIFIED_RETRY_MIN_MS = 1000;
export const UNVERIFIED_RETRY_MAX_MS = 8000;
/** How long an initiator waits for the response, and how long a responder waits for the first data. */
export const HANDSHAKE_TIMEOUT_MS = 10_000;
/** For this long, handshake retries resend the same initiation, so that neither side computes a new key agreement. */
export const INITIATION_REUSE_MS = 3000;
/**
 * The maximum number of responses to one initiation and its duplicates. It allows one response per tick, because
 * `retryHandshakeNow` can make an initiator resend the initiation that often.
 */
export const MAX_RESPONSES_PER_INITIATION = INITIATION_REUSE_MS / TICK_MS;
/** If a peer has never responded to a handshake, an error is reported after this time. */
export const NO_RESPONSE_REPORT_MS = 10_000;
/** Like `NO_RESPONSE_REPORT_MS`, but for members and replicas. Longer, because they may start at different times. */
export const SERVER_NO_RESPONSE_REPORT_MS = 60_000;
/** An initiation whose timestamp is older than its key's `TimestampWindow` gets a response at most this often. */
export const OLD_TIMESTAMP_INTERVAL_MS = 1000;
/** The lifetime of the secret from which cookies are computed. */
export const COOKIE_LIFETIME_MS = 120_000;
export const KEY_FILE_CHECK_INTERVAL_MS = 1000;

/** The maximum number of datagrams to queue until a link has a session. Aeron retransmits any that are dropped. */
export const MAX_STAGED_DATAGRAMS = 8;
export const MAX_SESSIONS_PER_LINK = 3;
/** Applies in each agent. It bounds the memory that the holder of a key can use up. */
export const MAX_SESSIONS_PER_KEY = 4096;
/** The maximum number of initiations that one link sends in one tick. */
export const MAX_INITIATIONS_PER_TICK = 4;

/**
 * The maximum handshakes per second in each agent. `COOKIELESS_HANDSHAKE_RATE` is for handshakes without a cookie,
 * `COOKIE_HANDSHAKE_RATE` for those with a cookie, and `HANDSHAKE_RATE_PER_ADDRESS` for those with a cookie from one
 * address. `KEY_GUESS_RATE` limits the initiations that the agent sends to guess a client's key.
 */
export const COOKIELESS_HANDSHAKE_RATE = 100;
export const COOKIE_HANDSHAKE_RATE = 300;
export const HANDSHAKE_RATE_PER_ADDRESS = 50;
export const KEY_GUESS_RATE = 500;
/**
 * The handshakes per second in each of two additional budgets that unknown peers can't use up. One budget is for
 * addresses that had a session before, and the other is for the UDP ports of connected peers. These handshakes need a
 * cookie.
 */
export const RESERVED_HANDSHAKE_RATE = 50;
/** The burst size of each of the handshake rate limits above. */
export const HANDSHAKE_BURST = 32;

/**
 * The maximum initiations per second for which an agent checks mac1 (`MAC_CHECK_RATE`), and for which it sends a cookie
 * (`COOKIE_REPLY_RATE`). Further initiations are dropped unread.
 *
 * Addresses that had a session before, and the UDP ports of connected peers, have separate budgets. So a flood from
 * elsewhere delays neither a session renewal nor the reconnection of a restarted peer.
 */
export const MAC_CHECK_RATE = 10_000;
export const COOKIE_REPLY_RATE = 2000;
/**
 * The share of `MAC_CHECK_RATE` that one source (address and UDP port) may use. That is enough for a remote socket that
 * tries several keys to find this driver's key.
 */
export const MAC_CHECK_RATE_PER_SOURCE = KEY_GUESS_RATE;
/**
 * The part of `COOKIE_REPLY_RATE` that one address and UDP port may use. More cookies would not help that source,
 * because only `HANDSHAKE_RATE_PER_ADDRESS` handshakes with a cookie are accepted from one address.
 */
export const SOURCE_COOKIE_REPLY_RATE = 2 * HANDSHAKE_RATE_PER_ADDRESS;
/** A failed handshake costs this many `COOKIELESS_HANDSHAKE_RATE` tokens, so an attacker soon has to show cookies. */
export const FAILED_HANDSHAKE_COST = 10;
