// SPDX-License-Identifier: Apache-2.0
/**
 * What the fields of a session say about its client: who owns it, whether it is a reader, and which session it
 * replaces.
 */
import { ChannelUri, type Identity, keyNameOf, NULL_VALUE, parseIdentity } from '@aeron/codecs/internal';

/** The properties of a session, as logged when it opened. */
export interface SessionIdentity {
  readonly clusterSessionId: number;
  /** The correlation id of the client's connect request. */
  readonly correlationId: number | bigint;
  readonly responseStreamId: number;
  readonly responseChannel: string;
  /** End of the entry that opened it. */
  readonly openedLogPosition: number;
  /** The client's principal. Unknown for a session from a snapshot, which has no field for it. */
  readonly encodedPrincipal?: Uint8Array;
}

/** The principal by which an authenticator gives a session the rights of a member. */
export const MEMBER_PRINCIPAL = 'member';

// How a new leader knows whose a session is (ADR 190). Both proofs lie in fields that log and snapshots of Java
// Aeron have.
//
// - The secret is the correlation id of the request that opened the session. Our client chooses it at random, from a
//   range that counters do not reach. It repeats the id in a `ChallengeResponse` to each new leader.
// - The leader writes the identity of the client into the response channel. With keys that is a proof, too.

const FIRST_SECRET = 2 ** 52;
const LOW_RANGE = 2 ** 32;
/** Leaves 20 bits of the high word, so that a secret is below 2^53. */
const HIGH_SHIFT = 12;
export const OWNER_PARAMETER = 'owner';
/** Drivers ignore it. */
const KEYLESS_PARAMETER = 'keyless';

/** A correlation id with 51 random bits. @param mayBlock is the lowest bit, so that each later leader knows it too. */
export function newSessionSecret(host: { randomInt32(): number }, mayBlock = false): number {
  const high = host.randomInt32() >>> HIGH_SHIFT;
  return FIRST_SECRET + high * LOW_RANGE + 2 * (host.randomInt32() >>> 1) + (mayBlock ? 1 : 0);
}

/** Whether the client runs in an event loop, and has its own ingress stream to show that it lives (ADR 271). */
export function mayBlock(correlationId: number | bigint): boolean {
  return isSessionSecret(correlationId) && correlationId % 2 === 1;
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

/**
 * A leader with keys marks the sessions of clients that have none. A replay must not depend on whether its member has
 * keys.
 */
export function asKeyless(responseChannel: string): string {
  const uri = ChannelUri.parse(responseChannel);
  uri.put(KEYLESS_PARAMETER, 'true');
  return uri.toString();
}

/** Whether the client had no key, although the cluster had keys when the session opened. */
export function isKeyless({ responseChannel }: { readonly responseChannel: string }): boolean {
  return (
    responseChannel.includes(KEYLESS_PARAMETER) && ChannelUri.parse(responseChannel).containsKey(KEYLESS_PARAMETER)
  );
}

/** @returns undefined if a Java leader has opened the session, or a local client without keys. */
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

// A relayed session has no streams of its own. Its channel names the session of its gateway. See ADR 281.

export const GATEWAY_PARAMETER = 'relayed-by';
/** A Java member would add this channel, so it is a valid one that costs little. */
const RELAYED_PREFIX = `aeron:ipc?term-length=64k|${GATEWAY_PARAMETER}=`;

export function relayedChannel(gatewayId: number, caller: string): string {
  const owner = relayedOwnerOf(caller);
  return `${RELAYED_PREFIX}${gatewayId}${owner === undefined ? '' : `|${OWNER_PARAMETER}=${owner}`}`;
}

/** A named caller has the role client, and shares its turn with the key of that name. */
export function relayedOwnerOf(caller: string): Identity | undefined {
  return caller === '' ? undefined : `client:${caller.replace(/[^\w.@-]/gu, encodeURIComponent)}`;
}

/** @returns undefined if the session has streams of its own. */
export function gatewayIdOf({ responseChannel }: { readonly responseChannel: string }): number | undefined {
  return responseChannel.startsWith(RELAYED_PREFIX)
    ? Number.parseInt(responseChannel.slice(RELAYED_PREFIX.length), 10)
    : undefined;
}

// A reader is a client that has its session with a standby. That session is not in the log. See ADR 208.
//
// The client asks for it in the free text of its connect request. The id of the session shows that it has got one.

/** The ids of the log count from 1, and never get here. */
const FIRST_READER_ID = 2 ** 52;
const ID_SPACING = 2 ** 19;
const PREFIX = 'reader ';

export function asReader(clientInfo: string): string {
  return PREFIX + clientInfo;
}

export function isReaderInfo(clientInfo: string): boolean {
  return clientInfo.startsWith(PREFIX);
}

export function isReaderId(clusterSessionId: number): boolean {
  return clusterSessionId >= FIRST_READER_ID;
}

/**
 * It is random, because readers of several standbys, or of one before and after a restart, may share an egress stream.
 */
export function firstReaderId(host: { randomInt32(): number }): number {
  return FIRST_READER_ID + (host.randomInt32() >>> 0) * ID_SPACING;
}

// The information that client and leader exchange when a client reconnects. Both use free text that Java Aeron only
// displays.
//
// The client names its old session, and the leader closes that at once. Otherwise dead sessions use up the limit until
// they time out. It also names its incarnation, and a member of another incarnation opens no session for it.
//
// A member introduces itself to our clients with `0=host:port,1=host:port,incarnationId=…`. A leader that opens a
// session adds the longest message that its log takes, and the first term since its start. From that term the client
// learns whether the cluster was restarted.

/** The id alone is not enough: a cluster that starts from nothing gives it to another client. */
export type SessionName = Pick<SessionIdentity, 'clusterSessionId' | 'correlationId'>;

const REPLACES = / replaces session (\d{1,15})\/(\d{1,16})$/;
const FIRST_TERM = /\bfirstTermId=(\d{1,15})$/;
const MAX_MESSAGE = /,maxMessageLength=(\d{1,10})\b/;
const INCARNATION = /,incarnationId=([0-9a-f]{12,14})\b/;

/** @returns the client information of a connect request, with the name of the old session. */
export function withReplacedSession(clientInfo: string, { clusterSessionId, correlationId }: SessionName): string {
  return `${clientInfo} replaces session ${clusterSessionId}/${correlationId}`;
}

/**
 * @returns the open session that the client information names with its secret. Other correlation ids are easy to guess.
 */
export function replacedSession(
  clientInfo: string,
  sessions: { get(clusterSessionId: number): SessionIdentity | undefined },
): SessionIdentity | undefined {
  const [, id = NULL_VALUE, correlationId] = REPLACES.exec(clientInfo) ?? [];
  const session = sessions.get(Number(id));
  return isSessionSecret(session?.correlationId) && String(session.correlationId) === correlationId
    ? session
    : undefined;
}

/** Adds the incarnation to the client information of a connect request, or to a list of ingress endpoints. */
export function withIncarnationId(text: string, incarnationId: string | undefined): string {
  return incarnationId === undefined ? text : `${text},incarnationId=${incarnationId}`;
}

/** @returns undefined if the text names no incarnation. */
export function incarnationIdOf(text: string): string | undefined {
  return INCARNATION.exec(text)?.[1];
}

export function withoutIncarnationId(text: string): string {
  return text.replace(INCARNATION, '');
}

export function withMaxMessageLength(introduction: string, length: number | undefined): string {
  return length === undefined ? introduction : `${introduction},maxMessageLength=${length}`;
}

/** @returns undefined if the text does not tell it, as that of a Java leader. */
export function maxMessageLengthOf(introduction: string): number | undefined {
  const digits = MAX_MESSAGE.exec(introduction)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

export function withFirstTermId(introduction: string, firstTermId: number): string {
  return `${introduction},firstTermId=${firstTermId}`;
}

/** @returns the first term since the start of the leader; -1 if the detail does not tell it. */
export function firstTermIdOf(detail: string): number {
  return Number(FIRST_TERM.exec(detail)?.[1] ?? NULL_VALUE);
}
