// SPDX-License-Identifier: Apache-2.0
/** The server's side of authentication, for archives and clusters. */

/** What an authenticator may do with a session that wants to be authenticated. */
export interface SessionProxy {
  /** Identifies the session in every call of one authenticator. */
  readonly sessionId: number;
  /** The name of the client's key in the peers file. Undefined on a channel without keys, and over IPC. */
  readonly keyName?: string | undefined;
  /**
   * Asks the client for more credentials.
   *
   * @returns whether the challenge was sent. If not, the authenticator is asked again.
   */
  challenge(encodedChallenge: Uint8Array): boolean;
  /**
   * Accepts the client.
   *
   * @param encodedPrincipal who the client is, for the authorisation service and for services. If it is empty, `keyName` is the principal.
   * @returns false if the client has been refused.
   */
  authenticate(encodedPrincipal: Uint8Array): boolean;
  /** Refuses the client. */
  reject(): void;
}

/**
 * Decides who may connect. `onConnectedSession` and `onChallengedSession` are called again and again until they decide, so a
 * decision may wait for something outside. They must never block.
 *
 * A method may be `async`: the client then waits for its promise. A throw or a rejected promise refuses the client,
 * also after `authenticate` in the same call. So does an `Error` as a result, or `false` as the result of a method that
 * receives credentials.
 *
 * @source aeron-client/Authenticator
 */
export interface Authenticator {
  /** A client wants to connect. Forget what you know about this id: a restarted server uses ids again. */
  onConnectRequest(sessionId: number, encodedCredentials: Uint8Array, nowMs: number): void;
  /** A client has answered a challenge. Further answers to the same challenge are dropped. */
  onChallengeResponse(sessionId: number, encodedCredentials: Uint8Array, nowMs: number): void;
  /** The session can be answered: authenticate, challenge or reject it, or wait for the next call. */
  onConnectedSession(session: SessionProxy, nowMs: number): void;
  /** As `onConnectedSession`, for a session that has answered its challenge. */
  onChallengedSession(session: SessionProxy, nowMs: number): void;
}

const NO_PRINCIPAL = new Uint8Array(0);

/** Authenticates everybody. The principal is the name of the client's key, or empty. @source aeron-client/DefaultAuthenticatorSupplier */
export const ALLOW_ALL_AUTHENTICATOR: Authenticator = Object.freeze({
  onConnectRequest: () => undefined,
  onChallengeResponse: () => undefined,
  onConnectedSession: (session: SessionProxy) => void session.authenticate(NO_PRINCIPAL),
  onChallengedSession: (session: SessionProxy) => void session.authenticate(NO_PRINCIPAL),
});
