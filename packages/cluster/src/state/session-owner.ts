// SPDX-License-Identifier: Apache-2.0
/** Derives from a session's fields its owner, whether it is a read-only standby session, and which one it replaces. */
import { ChannelUri, type Identity, keyNameOf, NULL_VALUE, parseIdentity } from '@aeron/codecs/internal';

/** The properties of a session, as logged when it opened. */
export interface SessionIdentity {
  readonly clusterSessionId: number;
  /** The correlation id of the client's connect request. */
  readonly correlationId: number | bigint;
  readonly responseStreamId: number;
  readonly responseChannel: string;
  /** The end position of the log entry that opened the session. */
  readonly openedLogPosition: number;
  /** The client's principal. Undefined for a session loaded from a snapshot, because snapshots don't store it. */
  readonly encodedPrincipal?: Uint8Array;
}

/** An authenticator returns this principal to give a session the permissions of a member. */
export const MEMBER_PRINCIPAL = 'member';

// A new leader has two proofs of who owns a session (docs/internals/transport.md#keys-and-identities). Both use fields
// that also exist in the log and the snapshots of Java Aeron.
//
// The first proof is a secret: the correlation id of the request that opened the session. This implementation's client
// chooses the id at random, from a range that sequential ids never reach. It resends the id in a `ChallengeResponse` to
// each new leader.
//
// The second proof is the client's identity, which the leader writes into the response channel. The identity is a proof
// only if the cluster uses security keys.

const MIN_SESSION_SECRET = 2 ** 52;
const LOW_WORD_RANGE = 2 ** 32;
/** Keeps 20 bits of the high word, so that a secret is below 2^53. */
const HIGH_WORD_SHIFT = 12;
export const OWNER_PARAMETER = 'owner';
/** The channel parameter that marks the session of a client without a security key. Drivers ignore it. */
const KEYLESS_PARAMETER = 'keyless';

/**
 * Returns a correlation id with 51 random bits.
 * @param mayBlock whether the client runs in an event loop that the application may block. The flag is stored in the
 *   lowest bit of the id, so that each later leader knows it too.
 */
export function newSessionSecret(host: { randomInt32(): number }, mayBlock = false): number {
  const high = host.randomInt32() >>> HIGH_WORD_SHIFT;
  return MIN_SESSION_SECRET + high * LOW_WORD_RANGE + 2 * (host.randomInt32() >>> 1) + (mayBlock ? 1 : 0);
}

/**
 * Whether the client runs in an event loop that the application may block. Such a client has a dedicated ingress
 * stream, whose heartbeats show that the client is still alive (docs/internals/typed-services.md#consumers).
 */
export function mayBlock(correlationId: number | bigint): boolean {
  return isSessionSecret(correlationId) && correlationId % 2 === 1;
}

/** Whether this correlation id is a session secret, which the client presents to each new leader. */
export function isSessionSecret(correlationId: number | bigint | undefined): correlationId is number {
  return typeof correlationId === 'number' && correlationId >= MIN_SESSION_SECRET;
}

export function withOwner(responseChannel: string, owner: Identity): string {
  const uri = ChannelUri.parse(responseChannel);
  uri.put(OWNER_PARAMETER, owner);
  return uri.toString();
}

/**
 * Marks the channel of a client without a security key. The mark is stored in the log, so that the result of a replay
 * does not depend on the local keys.
 */
export function markKeyless(responseChannel: string): string {
  const uri = ChannelUri.parse(responseChannel);
  uri.put(KEYLESS_PARAMETER, 'true');
  return uri.toString();
}

/** Whether the client had no security key, although the cluster used keys when the session opened. */
export function isKeyless({ responseChannel }: { readonly responseChannel: string }): boolean {
  return (
    responseChannel.includes(KEYLESS_PARAMETER) && ChannelUri.parse(responseChannel).containsKey(KEYLESS_PARAMETER)
  );
}

/** The owner that the channel names. Undefined if the leader ran Java Aeron, or the client is local and has no key. */
export function ownerOf(responseChannel: string): Identity | undefined {
  const hasOwner = responseChannel.includes(`${OWNER_PARAMETER}=`);
  return hasOwner ? parseIdentity(ChannelUri.parse(responseChannel).get(OWNER_PARAMETER)) : undefined;
}

const owners = new WeakMap<object, Identity | undefined>();

/** Like `ownerOf`, but parses the channel of a session only once. */
export function sessionOwner(session: { readonly responseChannel: string }): Identity | undefined {
  if (!owners.has(session)) {
    owners.set(session, ownerOf(session.responseChannel));
  }
  return owners.get(session);
}

/**
 * Whether this identity may be the owner of the session. Only the names of the security keys are compared, because each
 * member may see the client under a different address.
 */
export function mayBeOwner(session: { readonly responseChannel: string }, identity: Identity): boolean {
  const owner = sessionOwner(session);
  return owner === undefined || keyNameOf(owner) === keyNameOf(identity);
}

/**
 * Whether a publication may continue a session that an earlier leader opened.
 *
 * @param presentedSecret the secret in the message with which the publication claims the session.
 */
export function mayResumeSession(
  session: { readonly correlationId: number | bigint; readonly responseChannel: string },
  identity: Identity,
  presentedSecret: number | bigint | undefined,
): boolean {
  return (
    mayBeOwner(session, identity) &&
    (!isSessionSecret(session.correlationId) || presentedSecret === session.correlationId)
  );
}

// The channel parameter that names the gateway's session. A relayed session has it instead of separate streams. See
// docs/internals/typed-services.md#the-gateway.

export const GATEWAY_PARAMETER = 'relayed-by';
/** Starts a relayed session's channel. A Java member opens a publication on it, so it must be valid and small. */
const RELAYED_PREFIX = `aeron:ipc?term-length=64k|${GATEWAY_PARAMETER}=`;

export function relayedChannel(gatewayId: number, caller: string): string {
  const owner = relayedOwnerOf(caller);
  return `${RELAYED_PREFIX}${gatewayId}${owner === undefined ? '' : `|${OWNER_PARAMETER}=${owner}`}`;
}

/** Returns the identity of a named relayed caller. Admission treats it like a client key with the same name. */
export function relayedOwnerOf(caller: string): Identity | undefined {
  return caller === '' ? undefined : `client:${caller.replace(/[^\w.@-]/gu, encodeURIComponent)}`;
}

/** Returns the id of the gateway's session, or undefined if the session is not relayed. */
export function gatewayIdOf({ responseChannel }: { readonly responseChannel: string }): number | undefined {
  return responseChannel.startsWith(RELAYED_PREFIX)
    ? Number.parseInt(responseChannel.slice(RELAYED_PREFIX.length), 10)
    : undefined;
}

// A reader is a client that has its session with a standby. That session is not in the log. See
// docs/internals/consensus.md#queries.
//
// The client requests a reader session in the `clientInfo` string of its connect request. It can tell from the session
// id whether it got a reader session.

/** The ids of reader sessions start here. The ids of sessions in the log count from 1, and never get this high. */
const FIRST_READER_ID = 2 ** 52;
const READER_ID_SPACING = 2 ** 19;
const READER_PREFIX = 'reader ';

export function withReaderPrefix(clientInfo: string): string {
  return READER_PREFIX + clientInfo;
}

export function isReaderInfo(clientInfo: string): boolean {
  return clientInfo.startsWith(READER_PREFIX);
}

export function isReaderId(clusterSessionId: number): boolean {
  return clusterSessionId >= FIRST_READER_ID;
}

/**
 * Returns a standby's first reader session id. It is random to avoid clashes with the readers of other standbys or
 * earlier runs, which may share a stream.
 */
export function firstReaderId(host: { randomInt32(): number }): number {
  return FIRST_READER_ID + (host.randomInt32() >>> 0) * READER_ID_SPACING;
}

// The information that client and leader exchange when a client reconnects. Both put it into string fields that Java
// Aeron displays but does not parse.
//
// The client names its old session, and the leader closes that session immediately. Otherwise dead sessions would count
// against the session limit until they time out. The client also names the incarnation that it knows, and a member of
// another incarnation opens no session for it.
//
// A member sends this implementation's clients the cluster info `0=host:port,1=host:port,incarnationId=…`. A leader
// that opens a session adds two values: the maximum message length of its log, and the first leadership term since the
// leader started. From that term the client infers whether the cluster was restarted.

/** Identifies a session. The id alone is not enough, because a re-created cluster reuses session ids. */
export type SessionKey = Pick<SessionIdentity, 'clusterSessionId' | 'correlationId'>;

const REPLACED_SESSION_PATTERN = / replaces session (\d{1,15})\/(\d{1,16})$/;
const FIRST_TERM_ID_PATTERN = /\bfirstTermId=(\d{1,15})$/;
const MAX_MESSAGE_LENGTH_PATTERN = /,maxMessageLength=(\d{1,10})\b/;
const INCARNATION_PATTERN = /,incarnationId=([0-9a-f]{12,14})\b/;

/** Appends the old session's id and secret to the client info of a connect request. */
export function withReplacedSession(clientInfo: string, { clusterSessionId, correlationId }: SessionKey): string {
  return `${clientInfo} replaces session ${clusterSessionId}/${correlationId}`;
}

/**
 * Finds the old session that a reconnecting client names in its client information.
 *
 * @returns the session, if it is open and the client presented its secret. A correlation id that is not a secret does
 * not count, because it is easy to guess.
 */
export function replacedSession(
  clientInfo: string,
  sessions: { get(clusterSessionId: number): SessionIdentity | undefined },
): SessionIdentity | undefined {
  const [, id = NULL_VALUE, correlationId] = REPLACED_SESSION_PATTERN.exec(clientInfo) ?? [];
  const session = sessions.get(Number(id));
  return isSessionSecret(session?.correlationId) && String(session.correlationId) === correlationId
    ? session
    : undefined;
}

/** Adds the incarnation to the client information of a connect request, or to a list of ingress endpoints. */
export function withIncarnationId(text: string, incarnationId: string | undefined): string {
  return incarnationId === undefined ? text : `${text},incarnationId=${incarnationId}`;
}

export function incarnationIdOf(text: string): string | undefined {
  return INCARNATION_PATTERN.exec(text)?.[1];
}

export function withoutIncarnationId(text: string): string {
  return text.replace(INCARNATION_PATTERN, '');
}

export function withMaxMessageLength(clusterInfo: string, length: number | undefined): string {
  return length === undefined ? clusterInfo : `${clusterInfo},maxMessageLength=${length}`;
}

/** @returns undefined if the cluster info does not state the length, as with a Java leader. */
export function maxMessageLengthOf(clusterInfo: string): number | undefined {
  const digits = MAX_MESSAGE_LENGTH_PATTERN.exec(clusterInfo)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

export function withFirstTermId(clusterInfo: string, firstTermId: number): string {
  return `${clusterInfo},firstTermId=${firstTermId}`;
}

/** @returns the first leadership term since the leader started; -1 if `detail` does not state it. */
export function firstTermIdOf(detail: string): number {
  return Number(FIRST_TERM_ID_PATTERN.exec(detail)?.[1] ?? NULL_VALUE);
}
