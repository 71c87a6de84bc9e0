// SPDX-License-Identifier: Apache-2.0
/** The messages by which a client requests a session. */
import type { Publication } from '@aeron/client';
import { ChallengeResponseFlyweight, SessionConnectRequestFlyweight } from '@aeron/codecs/internal-cluster';
import { AtomicBuffer, COMMIT, VERSION } from '@aeron/core/internal';
import { CLUSTER_PROTOCOL_VERSION } from '../config/versions.ts';
import { type SessionKey, withIncarnationId, withReaderPrefix, withReplacedSession } from '../state/session-owner.ts';
import type { ClusterClientConfig } from './cluster-client-options.ts';

export interface ConnectInfo {
  readonly correlationId: number | bigint;
  readonly responseChannel: string;
  /** This client's previous session, which the cluster may now close without waiting for its timeout. */
  readonly replaced: SessionKey | undefined;
  /** If set, only this incarnation of the cluster may open the session. */
  readonly incarnationId?: string | undefined;
}

/** The session id and credentials of a challenge response. */
export interface ChallengeInfo {
  readonly clusterSessionId: number;
  readonly encodedCredentials: Uint8Array;
}

export function offerConnectRequest(
  publication: Publication,
  config: ClusterClientConfig,
  { correlationId, responseChannel, replaced, incarnationId }: ConnectInfo,
): number {
  const { clientName, readFromStandby } = config.settings;
  const encodedCredentials = config.credentialsSupplier.encodedCredentials();
  const description = withIncarnationId(`name=${clientName} version=${VERSION} commit=${COMMIT}`, incarnationId);
  const info = readFromStandby ? withReaderPrefix(description) : description;
  const clientInfo = replaced === undefined ? info : withReplacedSession(info, replaced);
  const length = SessionConnectRequestFlyweight.computeLength(
    responseChannel.length,
    encodedCredentials.length,
    clientInfo.length,
  );
  const buffer = AtomicBuffer.allocate(length);
  new SessionConnectRequestFlyweight().wrapAndApplyHeader(buffer, 0).set({
    correlationId,
    responseStreamId: config.channels.egressStreamId,
    version: CLUSTER_PROTOCOL_VERSION,
    responseChannel,
    encodedCredentials,
    clientInfo,
  });
  return publication.offer(buffer, 0, length);
}

export function offerChallengeResponse(
  publication: Publication,
  correlationId: number | bigint,
  { clusterSessionId, encodedCredentials }: ChallengeInfo,
): number {
  const length = ChallengeResponseFlyweight.computeLength(encodedCredentials.length);
  const buffer = AtomicBuffer.allocate(length);
  new ChallengeResponseFlyweight()
    .wrapAndApplyHeader(buffer, 0)
    .set({ correlationId, clusterSessionId, encodedCredentials });
  return publication.offer(buffer, 0, length);
}
