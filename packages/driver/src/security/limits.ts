// SPDX-License-Identifier: Apache-2.0
/**
 * The timers and bounds of transport security. Names in brackets are those of the WireGuard paper. ADR 120 explains the
 * differences.
 */

/** Interval at which the timers are checked. */
export const TICK_MS = 10;

/** The initiator of a session renews it at this age [Rekey-After-Time]. */
export const REKEY_AFTER_MS = 120_000;
/** The responder does so if the initiator has not. */
export const RESPONDER_REKEY_AFTER_MS = 150_000;
/** The keys of a session are erased at this age [Reject-After-Time]. */
export const REJECT_AFTER_MS = 180_000;
/** [Rekey-After-Messages]. Lower than WireGuard's, because AES-GCM wears out sooner than ChaCha20. */
export const REKEY_AFTER_DATAGRAMS = 2 ** 24;
/** [Reject-After-Messages]. This counter itself marks the datagram that ends a session. */
export const LAST_COUNTER = 2 ** 30 - 1;

/** Data is answered within this time, if need be by an empty datagram [Keepalive-Timeout]. */
export const KEEPALIVE_MS = 250;
/** After this time without an answer, the peer has probably lost the session. */
export const SILENCE_MS = 1000;
/** Handshakes go on for this long after the last datagram of the driver. */
export const DEMAND_MS = 3000;
/** The pause between attempts doubles from the first value to the second [Rekey-Timeout]. */
export const RETRY_MIN_MS = 50;
export const RETRY_MAX_MS = 500;
/** For an address that a client has named, it is longer. */
export const UNPROVEN_RETRY_MIN_MS = 1000;
export const UNPROVEN_RETRY_MAX_MS = 8000;
/** How long an initiation waits for its response, and a response for the first data. */
export const HANDSHAKE_TIMEOUT_MS = 10_000;
/** For this long an attempt repeats the same initiation, which costs neither side a key agreement. */
export const REPEAT_MS = 3000;
/** Responses to one initiation and its repetitions. A hastened initiator repeats it in each tick. */
export const RESPONSES_MAX = REPEAT_MS / TICK_MS;
/** A peer that has never answered is reported after this time. */
export const UNANSWERED_REPORT_MS = 10_000;
/** Of the initiations of one key that are older than its window, one is answered in this time. */
export const OLD_TIMESTAMP_INTERVAL_MS = 1000;
/** Lifetime of the secret behind cookies. */
export const COOKIE_LIFETIME_MS = 120_000;
export const KEY_FILE_CHECK_MS = 1000;

/** Datagrams that wait for the first session of a link. Aeron repeats those that are dropped. */
export const STAGED_MAX = 8;
export const SESSIONS_PER_LINK = 3;
/** For each agent. It bounds the memory that the holder of one key can take. */
export const SESSIONS_PER_KEY = 4096;
/** Initiations of one link in one tick. */
export const INITIATIONS_PER_TICK = 4;

/**
 * Handshakes per second and agent: without a cookie, with one, with one from the same address, and own guesses at a
 * client's key.
 */
export const OPEN_RATE = 100;
export const COOKIE_RATE = 300;
export const ADDRESS_RATE = 50;
export const GUESS_RATE = 500;
/**
 * Further ones with a cookie for addresses of earlier peers, and again for ports of connected ones. Strangers can't use
 * them up.
 */
export const RESERVED_RATE = 50;
/** Handshakes of each of these kinds that can follow each other without a pause. */
export const HANDSHAKE_BURST = 32;

/**
 * Initiations per second and agent whose mac1 is checked, and that get a cookie. The others are dropped unread.
 * Addresses of earlier peers and ports of connected ones have their own budgets. So a flood from elsewhere delays
 * neither a renewal nor a restarted peer.
 */
export const CHECK_RATE = 10_000;
export const COOKIE_REPLY_RATE = 2000;
/** The quota of one address and port in these checks. It is enough for the guesses of one socket. */
export const SOURCE_CHECK_RATE = GUESS_RATE;
/** A handshake that has failed counts as this many without a cookie. So a flood soon needs cookies. */
export const FAILED_HANDSHAKE_COST = 10;
