// SPDX-License-Identifier: Apache-2.0
/**
 * How a new leader knows whose a session is (ADR 190). Both proofs lie in fields that log and snapshots of the reference
 * have.
 *
 * - The secret is the correlation id of the request that opened the session. Our client chooses it at random, from a
 *   range that counters do not reach. It repeats the id in a `ChallengeResponse` to each new leader.
 * - The leader writes the identity of the client into the response channel. With keys that is a proof, too.
 */
import { ChannelUri, type Identity, keyNameOf, parseIdentity } from '@aeron/codecs/internal';

const FIRST_SECRET = 2 ** 52;
const LOW_RANGE = 2 ** 32;
/** Leaves 20 bits of the high word, so that a secret is below 2^53. */
const HIGH_SHIFT = 12;
export const OWNER_PARAMETER = 'owner';

/** A correlation id with 52 random bits. */
export function newSessionSecret(host: { randomInt32(): number }): number {
  return FIRST_SECRET + (host.randomInt32() >>> HIGH_SHIFT) * LOW_RANGE + (host.randomInt32() >>> 0);
}

/** Whether the client that chose this correlation id shows it to a new leader. */
export function isSessionSecret(correlationId: number | bigint | undefined): correlationId is number {
  return typeof correlationId === 'number' && correlationId >= FIRST_SECRET;
}

export function withOwner(responseChannel: string, owner: Identity): string {
  const uri = ChannelUri.parse(responseChannel);
  uri.put(OWNER_PARAMETER, owner);
  return uri.toString();
}

/** @returns undefined if a leader of the reference has opened the session, or a local client without keys. */
export function ownerOf(responseChannel: string): Identity | undefined {
  const hasOwner = responseChannel.includes(`${OWNER_PARAMETER}=`);
  return hasOwner ? parseIdentity(ChannelUri.parse(responseChannel).get(OWNER_PARAMETER)) : undefined;
}

const owners = new WeakMap<object, Identity | undefined>();

/** As `ownerOf`, but parses the channel of a session only once. */
export function sessionOwner(session: { readonly responseChannel: string }): Identity | undefined {
  if (!owners.has(session)) {
    owners.set(session, ownerOf(session.responseChannel));
  }
  return owners.get(session);
}

/** Only keys are compared, because a client can have another address towards each member. */
export function mayBeOwner(session: { readonly responseChannel: string }, identity: Identity): boolean {
  const owner = sessionOwner(session);
  return owner === undefined || keyNameOf(owner) === keyNameOf(identity);
}

/**
 * Whether a publication may go on with a session that an earlier leader has opened.
 *
 * @param shownSecret from the message with which the publication names the session.
 */
export function mayContinue(
  session: { readonly correlationId: number | bigint; readonly responseChannel: string },
  identity: Identity,
  shownSecret: number | bigint | undefined,
): boolean {
  return (
    mayBeOwner(session, identity) && (!isSessionSecret(session.correlationId) || shownSecret === session.correlationId)
  );
}
