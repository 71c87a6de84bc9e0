// SPDX-License-Identifier: Apache-2.0
/** A client that asks for a session. It is authenticated, and then gets a session or a refusal. */

import type { SessionProxy } from '@aeron/client';
import { Authentication, type AuthenticationDependencies } from '@aeron/client/internal';
import { EventCode } from '@aeron/codecs/cluster';
import type { SessionState } from '../events/member-events.ts';
import type { ResponseStream } from './response-stream.ts';

/** Longest principal that fits into the log and the snapshots of both implementations. */
const MAX_PRINCIPAL_LENGTH = 4096;

/** The final event for a client that gets no session. */
export interface Refusal {
  readonly code: EventCode;
  readonly detail: string;
}

export interface ConnectRequest {
  readonly clusterSessionId: number;
  readonly correlationId: number | bigint;
  readonly responseStreamId: number;
  readonly responseChannel: string;
  /** Correlation id of the image on which the request arrived. It distinguishes this client's messages from others. */
  readonly imageId: number;
  /**
   * Session id of that image. It does not identify the sender: a publication may choose it, and UDP and IPC may have
   * the same.
   */
  readonly ingressSessionId?: number;
  readonly clientInfo: string;
  /** The address from which the client sends. */
  readonly sourceIdentity?: string;
}

export class ConnectingClient implements SessionProxy {
  readonly request: ConnectRequest;
  readonly authentication: Authentication;
  readonly stream: ResponseStream;
  readonly deadlineMs: number;
  /** Changes with each challenge. */
  correlationId: number | bigint;
  refusal: Refusal | undefined;
  /** The client's principal, once it is authenticated. */
  principal: Uint8Array | undefined;
  isChallenged = false;
  /** The state for the event log. */
  loggedState: SessionState = 'CONNECTING';

  constructor(
    dependencies: AuthenticationDependencies,
    request: ConnectRequest,
    stream: ResponseStream,
    deadlineMs: number,
  ) {
    this.request = request;
    this.authentication = new Authentication(dependencies, this);
    this.stream = stream;
    this.deadlineMs = deadlineMs;
    this.correlationId = request.correlationId;
  }

  get sessionId(): number {
    return this.request.clusterSessionId;
  }

  /** Only the publication that has sent the request may answer. */
  onChallengeResponse(correlationId: number | bigint, encodedCredentials: Uint8Array, imageId: number): void {
    if (imageId === this.request.imageId && this.authentication.onChallengeResponse(encodedCredentials)) {
      this.correlationId = correlationId;
    }
  }

  challenge(encodedChallenge: Uint8Array): boolean {
    const { correlationId, sessionId: clusterSessionId } = this;
    const isSent = this.stream.send('Challenge', { correlationId, clusterSessionId, encodedChallenge });
    this.isChallenged ||= isSent;
    return isSent;
  }

  authenticate(encodedPrincipal: Uint8Array): boolean {
    if (encodedPrincipal.length > MAX_PRINCIPAL_LENGTH) {
      const facts = `length=${encodedPrincipal.length} max=${MAX_PRINCIPAL_LENGTH}`;
      this.refusal = { code: EventCode.ERROR, detail: `the principal of the authenticator is too long: ${facts}` };
      return false;
    }
    this.principal = encodedPrincipal;
    return true;
  }

  reject(): void {
    this.refusal = { code: EventCode.AUTHENTICATION_REJECTED, detail: 'session failed authentication' };
  }
}
