// SPDX-License-Identifier: Apache-2.0
/** Authentication by a fixed list of credentials. */
import type { Authenticator, SessionProxy } from './authenticator.ts';

/** Credentials, and who shows them. */
export interface SimplePrincipal {
  readonly encodedPrincipal: Uint8Array;
  /** What the client must send. Include the principal, since no two principals may have the same credentials. */
  readonly encodedCredentials: Uint8Array;
}

/**
 * Accepts the clients whose credentials are in its list. It never challenges.
 *
 *     new SimpleAuthenticator([{ encodedPrincipal: bytes('user'), encodedCredentials: bytes('user:password') }])
 *
 * @source aeron-client/SimpleAuthenticator
 */
export class SimpleAuthenticator implements Authenticator {
  readonly #principals: readonly SimplePrincipal[];
  /** Principals of the sessions that are to be accepted. */
  readonly #accepted = new Map<number, Uint8Array>();

  /** @throws TypeError if a principal or its credentials are no `Uint8Array`. */
  constructor(principals: readonly SimplePrincipal[]) {
    this.#principals = principals.map(({ encodedPrincipal, encodedCredentials }) => ({
      encodedPrincipal: copyOf('encodedPrincipal', encodedPrincipal),
      encodedCredentials: copyOf('encodedCredentials', encodedCredentials),
    }));
  }

  onConnectRequest(sessionId: number, encodedCredentials: Uint8Array): void {
    const known = this.#principals.filter((principal) => isSame(principal.encodedCredentials, encodedCredentials));
    if (known[0] === undefined) {
      this.#accepted.delete(sessionId); // a restarted server uses the ids of abandoned sessions again
    } else {
      this.#accepted.set(sessionId, known[0].encodedPrincipal);
    }
  }

  onConnectedSession(session: SessionProxy): void {
    const principal = this.#accepted.get(session.sessionId);
    if (principal === undefined) {
      session.reject();
    } else if (session.authenticate(principal)) {
      this.#accepted.delete(session.sessionId);
    }
  }

  /** It never challenges, so there is nothing to answer. */
  onChallengeResponse(): void {}

  onChallengedSession(session: SessionProxy): void {
    session.reject();
  }
}

/** Not `slice`: that of a Buffer shares its memory. */
function copyOf(name: string, bytes: Uint8Array): Uint8Array {
  const type = Object.prototype.toString.call(bytes);
  if (type !== '[object Uint8Array]') {
    throw new TypeError(`${name} must be a Uint8Array: given=${type}`);
  }
  return Uint8Array.from(bytes);
}

/** Takes the same time wherever the bytes differ, so that credentials can't be guessed byte by byte. */
function isSame(expected: Uint8Array, given: Uint8Array): boolean {
  let difference = expected.length ^ given.length;
  for (let i = 0; i < expected.length; i++) {
    difference |= (expected[i] as number) ^ (given[i] ?? 0);
  }
  return difference === 0;
}
