// SPDX-License-Identifier: Apache-2.0
/**
 * A secret lets a client prove to a new leader that a session is its own (ADR 112).
 *
 * Log and snapshots keep the correlation id of the request that opened a session. A client with credentials chooses
 * that id at random, from a range that counters do not reach. It repeats the id in a `ChallengeResponse` to each new
 * leader.
 */

const FIRST_SECRET = 2 ** 52;
const LOW_RANGE = 2 ** 32;
/** Leaves 20 bits of the high word, so that a secret is below 2^53. */
const HIGH_SHIFT = 12;

/** A correlation id with 52 random bits. */
export function newSessionSecret(host: { randomInt32(): number }): number {
  return FIRST_SECRET + (host.randomInt32() >>> HIGH_SHIFT) * LOW_RANGE + (host.randomInt32() >>> 0);
}

/** Whether the client that chose this correlation id shows it to a new leader. */
export function isSessionSecret(correlationId: number | bigint | undefined): correlationId is number {
  return typeof correlationId === 'number' && correlationId >= FIRST_SECRET;
}
