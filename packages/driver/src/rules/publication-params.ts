// SPDX-License-Identifier: Apache-2.0
/**
 * Resolves the parameters of a new publication from its URI, with defaults from the driver's settings. Pure functions.
 * The caller chooses the session id and start position if they are undefined. The sender receives all parameters.
 *
 * To add a URI parameter: add a row to `URI_PARAMETERS` in codecs, and a field here, and then use the field.
 */

import { type ChannelUri, computeMaxMessageLength, uriFlag, uriParameter, uriTag } from '@aeron/codecs/internal';
import { joinMessages, type MessageText, withFields } from '@aeron/core/internal';
import { throwInvalidUri } from '../channels/control-protocol-error.ts';
import type { DriverConfig } from '../config/driver-config.ts';
import { type StreamPosition, streamPosition } from './stream-position.ts';
import { type UntetheredSettings, type UntetheredTimeouts, untetheredTimeouts } from './untethered-timeouts.ts';

export interface SharedPublication {
  readonly channel: string;
  readonly sessionId: number;
  readonly params: Pick<PublicationParams, 'mtuLength' | 'termLength'>;
  /** The position at which the stream started, not its current position. */
  readonly start: StreamPosition;
}

/** The entity tag of a publication that has none. */
export const NO_ENTITY_TAG = -1n;
/** The response correlation id of a publication without a response channel. */
export const NO_RESPONSE_CORRELATION_ID = -1;
/** Means `response-correlation-id=prototype`: a publication that opens a response endpoint before any request. */
export const PROTOTYPE_RESPONSE_CORRELATION_ID = -2;

/** The parameters of a publication, as plain data. @source aeron-driver/PublicationParams */
export interface PublicationParams {
  readonly termLength: number;
  readonly mtuLength: number;
  readonly publicationWindowLength: number;
  /** Undefined means any free session id. */
  readonly sessionId: number | undefined;
  readonly entityTag: bigint;
  /** The start position. Undefined means the start of a random term. */
  readonly position: StreamPosition | undefined;
  readonly lingerTimeoutNs: number;
  /** Undefined means the driver's setting. */
  readonly connectionTimeoutNs?: number | undefined;
  readonly untethered: UntetheredTimeouts;
  readonly maxResend: number;
  readonly signalEos: boolean;
  readonly isSparse: boolean;
  /** Identity of the peer that requested the publication. */
  readonly owner?: string | undefined;
  readonly spiesSimulateConnection: boolean;
  readonly isResponse: boolean;
  readonly responseCorrelationId: number;
}

/** The settings that apply if the URI does not contain the parameter. */
export type PublicationSettings = UntetheredSettings &
  Pick<
    DriverConfig,
    | 'ipcTermBufferLength'
    | 'ipcMtuLength'
    | 'ipcPublicationTermWindowLength'
    | 'publicationTermBufferLength'
    | 'mtuLength'
    | 'publicationTermWindowLength'
    | 'publicationLingerTimeoutNs'
    | 'maxResend'
    | 'termBufferSparseFile'
    | 'peerSparseFile'
    | 'spiesSimulateConnection'
  >;

/** An existing publication that a URI refers to by tag. */
export type TaggedPublication = Omit<SharedPublication, 'start'>;

/** Existing state that the parameters are checked against. */
export interface PublicationLookup {
  readonly streamId: number;
  /** Finds a publication by its tag, among both IPC and UDP publications. */
  findByTag(entityTag: bigint): TaggedPublication | undefined;
  /** Finds a publication by its tag, among those with the same medium (IPC or UDP) as the new publication. */
  findByTagInMedium(entityTag: bigint): TaggedPublication | undefined;
}

/** Reads a publication's parameters from its URI. @throws AeronError INVALID_URI, naming the invalid parameter. */
export function publicationParams(
  uri: ChannelUri,
  settings: PublicationSettings,
  info: PublicationLookup,
): PublicationParams {
  const isIpc = uri.media === 'ipc';
  checkStreamId(uri, info.streamId);
  const entityTag = newEntityTag(uri, info);
  const sessionId = uriParameter(uri, 'sessionId');
  const taggedMatch = typeof sessionId === 'string' ? taggedPublication(uri, sessionId, info) : undefined;
  const termLength =
    lengthFromUriOrTag(uri, 'termLength', taggedMatch?.params.termLength) ??
    (isIpc ? settings.ipcTermBufferLength : settings.publicationTermBufferLength);
  const mtuLength =
    lengthFromUriOrTag(uri, 'mtu', taggedMatch?.params.mtuLength) ??
    (isIpc ? settings.ipcMtuLength : settings.mtuLength);
  checkMtu(uri, mtuLength, termLength);
  const owner = remoteOwner(uri);
  const isSparseByDefault = owner === undefined || isIpc ? undefined : settings.peerSparseFile;
  const defaultWindowLength = isIpc ? settings.ipcPublicationTermWindowLength : settings.publicationTermWindowLength;
  return {
    termLength,
    mtuLength,
    publicationWindowLength: windowLength(uri, defaultWindowLength, termLength, mtuLength),
    sessionId: typeof sessionId === 'string' ? taggedMatch?.sessionId : sessionId,
    entityTag,
    position: streamPosition(uri, termLength),
    lingerTimeoutNs: uriParameter(uri, 'linger') ?? settings.publicationLingerTimeoutNs,
    connectionTimeoutNs: uriParameter(uri, 'connectionTimeout'),
    untethered: untetheredTimeouts(uri, settings),
    maxResend: uriParameter(uri, 'maxResend') ?? settings.maxResend,
    signalEos: uriFlag(uri, 'eos', true),
    isSparse: uriFlag(uri, 'sparse', isSparseByDefault ?? settings.termBufferSparseFile),
    owner,
    spiesSimulateConnection: uriFlag(uri, 'spiesSimulateConnection', settings.spiesSimulateConnection),
    isResponse: uri.hasControlModeResponse,
    responseCorrelationId: responseCorrelationId(uri),
  };
}

/** Returns the peer to which the publication's memory is charged. Undefined if a local client requested it. */
function remoteOwner(uri: ChannelUri): string | undefined {
  const owner = uriParameter(uri, 'owner');
  return owner?.startsWith('local:') ? undefined : owner;
}

function checkStreamId(uri: ChannelUri, streamId: number): void {
  const uriStreamId = uriParameter(uri, 'streamId');
  if (uriStreamId !== undefined && uriStreamId !== streamId) {
    throwInvalidUri(uri, withFields`stream-id=${uriStreamId} does not match provided streamId=${streamId}`);
  }
}

function newEntityTag(uri: ChannelUri, info: PublicationLookup): bigint {
  const tag = uriTag(uri, 'entity');
  if (tag === undefined) {
    return NO_ENTITY_TAG;
  }
  if (tag === NO_ENTITY_TAG) {
    throwInvalidUri(uri, `${NO_ENTITY_TAG} tag is reserved`);
  }
  const existing = info.findByTag(tag);
  return existing === undefined
    ? tag
    : throwInvalidUri(
        uri,
        withFields`${tag} entityTag already in use by another publication: existingChannel=${existing.channel}`,
      );
}

const TAG_PREFIX = 'tag:';

function taggedPublication(uri: ChannelUri, sessionId: string, info: PublicationLookup): TaggedPublication {
  const tag = BigInt(sessionId.slice(TAG_PREFIX.length));
  const existing = tag === NO_ENTITY_TAG ? undefined : info.findByTagInMedium(tag);
  return (
    existing ??
    throwInvalidUri(
      uri,
      withFields`no publication has the tag of session-id=${sessionId}: the tag must refer to an existing publication with the same media (ipc or udp)`,
    )
  );
}

/** Returns the URI's term length or MTU, or else that of the tagged publication. If both exist, they must match. */
function lengthFromUriOrTag(
  uri: ChannelUri,
  key: 'termLength' | 'mtu',
  taggedLength: number | undefined,
): number | undefined {
  const length = uriParameter(uri, key);
  if (length !== undefined && taggedLength !== undefined && length !== taggedLength) {
    const name = key === 'mtu' ? 'mtu' : 'term-length';
    throwInvalidUri(
      uri,
      `${name}=${length} does not match session-id tag value of ${taggedLength}: use the same value as the publication that the tag refers to`,
    );
  }
  return length ?? taggedLength;
}

function checkMtu(uri: ChannelUri, mtuLength: number, termLength: number): void {
  const limit = computeMaxMessageLength(termLength);
  if (mtuLength > limit) {
    throwInvalidUri(
      uri,
      withFields`MTU greater than max message length for term length: mtu=${mtuLength} maxMessageLength=${limit} termLength=${termLength}, use a larger term-length`,
    );
  }
}

/**
 * Returns the publication window length. @param configuredLength the default from the settings; 0 means half a term.
 */
function windowLength(uri: ChannelUri, configuredLength: number, termLength: number, mtuLength: number): number {
  const length = uriParameter(uri, 'publicationWindowLength');
  if (length === undefined) {
    return configuredLength === 0 ? termLength / 2 : Math.min(configuredLength, termLength / 2);
  }
  if (length < mtuLength) {
    throwInvalidUri(uri, withFields`pub-wnd=${length} cannot be less than the mtu=${mtuLength}`);
  }
  if (length > termLength / 2) {
    throwInvalidUri(uri, withFields`pub-wnd=${length} must not exceed half the term-length=${termLength}`);
  }
  return length;
}

function responseCorrelationId(uri: ChannelUri): number {
  const id = uriParameter(uri, 'responseCorrelationId') ?? NO_RESPONSE_CORRELATION_ID;
  return id === 'prototype' ? PROTOTYPE_RESPONSE_CORRELATION_ID : id;
}

// Decides whether a client can share an existing publication: the parameters in its URI must agree. Pure.

/**
 * @returns an error message for the first parameter in the URI that differs, or undefined.
 * @source aeron-driver/PublicationParams
 */
export function sharedPublicationMismatch(
  uri: ChannelUri,
  requested: PublicationParams,
  existing: SharedPublication,
): MessageText | undefined {
  const candidates: readonly [name: string, existing: number, requested: number | undefined][] = [
    ['mtu', existing.params.mtuLength, requested.mtuLength],
    ['term-length', existing.params.termLength, requested.termLength],
    ['session-id', existing.sessionId, requested.sessionId],
    ['init-term-id', existing.start.initialTermId, requested.position?.initialTermId],
    ['term-id', existing.start.termId, requested.position?.termId],
    ['term-offset', existing.start.termOffset, requested.position?.termOffset],
  ];
  const mismatch = candidates.find(
    ([name, existingValue, requestedValue]) => uri.get(name) !== undefined && existingValue !== requestedValue,
  );
  return mismatch === undefined
    ? undefined
    : joinMessages([
        withFields`existing publication has different '${mismatch[0]}': existing=${mismatch[1]} requested=${mismatch[2]}`,
        withFields`existingChannel=${existing.channel} channel=${uri.toString()}`,
      ]);
}
