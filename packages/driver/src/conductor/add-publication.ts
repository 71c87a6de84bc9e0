// SPDX-License-Identifier: Apache-2.0
/** The steps of ADD_PUBLICATION that are the same for IPC and the network. Conductor only. */

import type { ChannelUri } from '@aeron/codecs/internal';
import { AeronError, withFields } from '@aeron/core/internal';
import { throwInvalidUri } from '../channels/control-protocol-error.ts';
import {
  type PublicationParams,
  publicationParams,
  type SharedPublication,
  sharedPublicationMismatch,
} from '../rules/publication-params.ts';
import type { StreamPosition } from '../rules/stream-position.ts';
import { PublicationLink } from './client-links.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import type { LogReservation } from './log-reservation.ts';
import type { Publication } from './publication.ts';
import { minLookaheadBytes } from './reservation-lookahead.ts';
import type { AddPublicationRequest } from './steps.ts';
import type { StreamList } from './stream-dependencies.ts';

/**
 * Reads the parameters of the URI, and checks them against the existing publications.
 *
 * @param sameMediumPublications the existing publications that use the same medium (IPC or UDP) as the URI.
 */
export function readPublicationParams(
  uri: ChannelUri,
  streamId: number,
  sameMediumPublications: StreamList<Publication>,
  { config, ipcPublications, networkPublications }: ConductorDependencies,
  settings = config,
): PublicationParams {
  return publicationParams(uri, settings, {
    streamId,
    findByTag: (tag) => findByTag(ipcPublications, tag) ?? findByTag(networkPublications, tag),
    findByTagInMedium: (tag) => findByTag(sameMediumPublications, tag),
  });
}

function findByTag(publications: StreamList<Publication>, entityTag: bigint): Publication | undefined {
  return publications.find((publication) => publication.params.entityTag === entityTag);
}

/** Whether a new request may reuse this existing publication. The caller must also compare the channels. */
export function isShareable(publication: Publication, streamId: number, params: PublicationParams): boolean {
  return (
    !publication.isExclusive &&
    publication.state === 'ACTIVE' &&
    publication.streamId === streamId &&
    publication.params.responseCorrelationId === params.responseCorrelationId
  );
}

/** Throws if the URI conflicts with the existing publication that the client would share. */
export function checkSharedPublication(uri: ChannelUri, params: PublicationParams, existing: SharedPublication): void {
  const mismatch = sharedPublicationMismatch(uri, params, existing);
  if (mismatch !== undefined) {
    throw new AeronError('AERON', mismatch);
  }
}

export interface NewSession {
  readonly sessionId: number;
  readonly start: StreamPosition;
}

/**
 * Chooses the session id and the start position of a new publication, unless its URI specifies them.
 *
 * @throws AeronError INVALID_URI if the session id is in use.
 */
export function newSession(
  { streamId, channel }: AddPublicationRequest,
  params: PublicationParams,
  canonicalChannel: string,
  dependencies: ConductorDependencies,
): NewSession {
  const { sessionIds } = dependencies;
  const sessionId = params.sessionId ?? sessionIds.nextAvailable(streamId, canonicalChannel);
  if (sessionIds.isActive(sessionId, streamId, canonicalChannel)) {
    throwInvalidUri(
      channel,
      withFields`existing publication has clashing sessionId=${sessionId} for streamId=${streamId}`,
    );
  }
  const initialTermId = dependencies.randomInt32();
  return { sessionId, start: params.position ?? { initialTermId, termId: initialTermId, termOffset: 0 } };
}

/** Connects the client to the publication and responds to the command. */
export function linkPublication(
  { correlationId, clientId, streamId, isExclusive }: AddPublicationRequest,
  publication: Publication,
  { clients, clientProxy, publicationLinks }: ConductorDependencies,
): void {
  publicationLinks.add(new PublicationLink(correlationId, clients.getOrAdd(clientId), publication));
  clientProxy.send(isExclusive ? 'ON_EXCLUSIVE_PUBLICATION_READY' : 'ON_PUBLICATION_READY', {
    correlationId,
    registrationId: publication.registrationId,
    sessionId: publication.sessionId,
    streamId,
    publicationLimitCounterId: publication.publisherLimitCounterId,
    channelStatusCounterId: publication.channelStatusCounterId,
    logFileName: publication.log.path,
  });
}

/**
 * Reserves the log's initial memory. The caller must close the reservation.
 *
 * @param resendLength how many bytes of sent data the sender always retains for retransmits.
 * @throws AeronError LIMIT_REACHED, STORAGE_SPACE.
 */
export function reserveLogMemory(
  params: PublicationParams,
  resendLength: number,
  { budgets }: ConductorDependencies,
): LogReservation {
  const { owner, termLength, isSparse, publicationWindowLength, mtuLength } = params;
  const minWindowLength = minLookaheadBytes(publicationWindowLength, mtuLength) + resendLength;
  const requirements = { termLength, isSparse, minWindowLength };
  return owner === undefined ? budgets.admitLocal(requirements) : budgets.admit(owner, 'publication', requirements);
}
