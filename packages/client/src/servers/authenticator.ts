// SPDX-License-Identifier: Apache-2.0
/** Authentication with an archive or a cluster: the server's side, the client's side, and a simple authenticator. */
import { checkArgument, checkSynchronous, Expect } from '@aeron/core/internal';

/** The operations that an authenticator can perform on a session that awaits authentication. */
export interface SessionProxy {
  /** Identifies the session. All calls of the authenticator for this session receive the same id. */
  readonly sessionId: number;
  /** The name of the client's security key in the peers file. Undefined over IPC, and on a channel without keys. */
  readonly keyName?: string | undefined;
  /** Asks the client for more credentials. @returns whether it was sent. If not, the authenticator is called again. */
  challenge(encodedChallenge: Uint8Array): boolean;
  /**
   * Accepts the client.
   *
   * @param encodedPrincipal the client's identity, for the authorisation service and for services. If it is empty,
   * `keyName` is the principal.
   * @returns false if the client was already rejected.
   */
  authenticate(encodedPrincipal: Uint8Array): boolean;
  /** Rejects the client. */
  reject(): void;
}

/**
 * Decides who may connect. `onConnectedSession` and `onChallengedSession` are called repeatedly until they accept or
 * reject the client, so a decision can wait for an external system. They must never block.
 *
 * A method may be `async`: the client then waits for its promise. The client is rejected if a method throws or its
 * promise rejects, even if the method has already called `authenticate`. The client is also rejected if a method
 * returns an `Error`, or if a method that receives credentials returns `false`.
 *
 * @source aeron-client/Authenticator
 */
export interface Authenticator {
  /** Discard any earlier state for this session id, because a restarted server reuses ids. */
  onConnectRequest(sessionId: number, encodedCredentials: Uint8Array, nowMs: number): void;
  /** Called when a client responds to a challenge. Further responses to the same challenge are dropped. */
  onChallengeResponse(sessionId: number, encodedCredentials: Uint8Array, nowMs: number): void;
  /** Called once the server can respond to the client. Authenticate, challenge or reject it, or decide later. */
  onConnectedSession(session: SessionProxy, nowMs: number): void;
  /** Like `onConnectedSession`, for a session that has responded to its challenge. */
  onChallengedSession(session: SessionProxy, nowMs: number): void;
}

const NO_PRINCIPAL = new Uint8Array(0);

/**
 * Authenticates every client. The principal is the name of the client's key, or empty.
 *
 * @source aeron-client/DefaultAuthenticatorSupplier
 */
export const ALLOW_ALL_AUTHENTICATOR: Authenticator = Object.freeze({
  onConnectRequest: () => undefined,
  onChallengeResponse: () => undefined,
  onConnectedSession: (session: SessionProxy) => void session.authenticate(NO_PRINCIPAL),
  onChallengedSession: (session: SessionProxy) => void session.authenticate(NO_PRINCIPAL),
});

/** Supplies the credentials that prove a client's identity. Only the server's authenticator interprets them. */
export interface CredentialsSupplier {
  /** Credentials for the connect request. */
  encodedCredentials(): Uint8Array;
  /** Credentials for the response to a server's challenge. */
  onChallenge(encodedChallenge: Uint8Array): Uint8Array;
}

/** Throws INVALID_ARGUMENT if a method of the supplier is async. */
export function checkCredentialsSupplier(supplier: CredentialsSupplier | undefined): void {
  checkSynchronous('encodedCredentials', supplier?.encodedCredentials);
  checkSynchronous('onChallenge', supplier?.onChallenge);
}

const NO_CREDENTIALS = new Uint8Array(0);

/** Supplies no credentials: for servers that accept every client. @source aeron-client/NullCredentialsSupplier */
export const NULL_CREDENTIALS: CredentialsSupplier = Object.freeze({
  encodedCredentials: () => NO_CREDENTIALS,
  onChallenge: () => NO_CREDENTIALS,
});

/** A principal, and the credentials with which it proves its identity. */
export interface SimplePrincipal {
  readonly encodedPrincipal: Uint8Array;
  /** The credentials that the client must send. They must be unique, so include the principal's name in them. */
  readonly encodedCredentials: Uint8Array;
}

/**
 * Accepts the clients whose credentials are in its list. It never challenges.
 *
 * ```ts
 * new SimpleAuthenticator([{ encodedPrincipal: bytes('user'), encodedCredentials: bytes('user:password') }])
 * ```
 *
 * @source aeron-client/SimpleAuthenticator
 */
export class SimpleAuthenticator implements Authenticator {
  readonly #principals: readonly SimplePrincipal[];
  /** The principal of each session whose credentials matched, until the session is authenticated. */
  readonly #acceptedPrincipals = new Map<number, Uint8Array>();

  /** @throws TypeError if a principal or its credentials are not a `Uint8Array`. */
  constructor(principals: readonly SimplePrincipal[]) {
    checkArgument('principals', principals, Expect.listOf(Expect.record));
    this.#principals = principals.map(({ encodedPrincipal, encodedCredentials }) => ({
      encodedPrincipal: checkedCopy('encodedPrincipal', encodedPrincipal),
      encodedCredentials: checkedCopy('encodedCredentials', encodedCredentials),
    }));
  }

  onConnectRequest(sessionId: number, encodedCredentials: Uint8Array): void {
    const matches = this.#principals.filter((principal) =>
      constantTimeEquals(principal.encodedCredentials, encodedCredentials),
    );
    if (matches[0] === undefined) {
      this.#acceptedPrincipals.delete(sessionId); // drop any stale entry, because a restarted server reuses session ids
    } else {
      this.#acceptedPrincipals.set(sessionId, matches[0].encodedPrincipal);
    }
  }

  onConnectedSession(session: SessionProxy): void {
    const principal = this.#acceptedPrincipals.get(session.sessionId);
    if (principal === undefined) {
      session.reject();
    } else if (session.authenticate(principal)) {
      this.#acceptedPrincipals.delete(session.sessionId);
    }
  }

  /** Does nothing, because this authenticator never sends a challenge. */
  onChallengeResponse(): void {}

  onChallengedSession(session: SessionProxy): void {
    session.reject();
  }
}

/** Validates and copies the bytes. It avoids `slice`, which on a Buffer shares memory with the original. */
function checkedCopy(name: string, bytes: Uint8Array): Uint8Array {
  checkArgument(name, bytes, Expect.bytes);
  return Uint8Array.from(bytes);
}

/** Compares in constant time, so that an attacker can't guess credentials byte by byte from the timing. */
function constantTimeEquals(expected: Uint8Array, actual: Uint8Array): boolean {
  let difference = expected.length ^ actual.length;
  for (let i = 0; i < expected.length; i++) {
    difference |= (expected[i] as number) ^ (actual[i] ?? 0);
  }
  return difference === 0;
}
