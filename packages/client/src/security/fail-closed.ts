// SPDX-License-Identifier: Apache-2.0
/** Servers call authenticators and authorisation services only through this file. Any failure of theirs is a refusal. */
import { AeronError, type ErrorHandler, isApproved, toError } from '@aeron/core/internal';
import type { Authenticator, SessionProxy } from './authenticator.ts';
import type { AuthorisationService } from './authorisation-service.ts';

/** The same service, but it never throws, and authorises only what `service` answers with `true`. */
export function failClosed(service: AuthorisationService, onError: ErrorHandler): AuthorisationService {
  return {
    isAuthorised: (...request) => isApproved('isAuthorised', () => service.isAuthorised(...request), onError),
  };
}

export interface AuthenticationContext {
  readonly authenticator: Authenticator;
  readonly platform: { readonly clock: { epochMs(): number } };
  readonly onError: ErrorHandler;
}

/**
 * The authentication of one session. A client is admitted only after every call of the authenticator about it has
 * ended well, including the call that accepted it. A refusal is final.
 */
export class Authentication {
  readonly #context: AuthenticationContext;
  readonly #session: SessionProxy;
  /** The authenticator gets this in place of the session. */
  readonly #proxy: SessionProxy;
  #principal: Uint8Array | undefined;
  #isRefused = false;
  #isChallenged = false;
  #pendingCallCount = 0;

  constructor(context: AuthenticationContext, session: SessionProxy) {
    this.#context = context;
    this.#session = session;
    this.#proxy = {
      sessionId: session.sessionId,
      challenge: (bytes) => {
        const isSent = this.#checkBytes('challenge', bytes) && !this.#isDecided && session.challenge(bytes);
        this.#isChallenged ||= isSent;
        return isSent;
      },
      authenticate: (bytes) => {
        if (this.#checkBytes('authenticate', bytes)) {
          this.#principal ??= Uint8Array.from(bytes);
        }
        return !this.#isRefused;
      },
      reject: () => {
        this.#isRefused = true;
      },
    };
  }

  onConnectRequest(encodedCredentials: Uint8Array): void {
    const { sessionId } = this.#session;
    this.#call((authenticator, nowMs) => authenticator.onConnectRequest(sessionId, encodedCredentials, nowMs));
  }

  onChallengeResponse(encodedCredentials: Uint8Array): void {
    const { sessionId } = this.#session;
    this.#call((authenticator, nowMs) => authenticator.onChallengeResponse(sessionId, encodedCredentials, nowMs));
  }

  /** Asks for a decision, and passes it to the session. Call it while the session is connected and undecided. */
  poll(): void {
    if (!this.#isDecided && this.#pendingCallCount === 0) {
      const method = this.#isChallenged ? 'onChallengedSession' : 'onConnectedSession';
      this.#call((authenticator, nowMs) => authenticator[method](this.#proxy, nowMs));
    }
    if (this.#isRefused) {
      this.#session.reject();
    } else if (this.#principal !== undefined && this.#pendingCallCount === 0) {
      this.#session.authenticate(this.#principal);
    }
  }

  get #isDecided(): boolean {
    return this.#isRefused || this.#principal !== undefined;
  }

  #call(call: (authenticator: Authenticator, nowMs: number) => unknown): void {
    try {
      const result = call(this.#context.authenticator, this.#context.platform.clock.epochMs());
      if (typeof (result as Partial<PromiseLike<unknown>> | undefined)?.then === 'function') {
        this.#pendingCallCount++;
        Promise.resolve(result).then(
          () => this.#pendingCallCount--,
          (error) => this.#fail(error),
        );
      }
    } catch (error) {
      this.#fail(error);
    }
  }

  #checkBytes(method: string, bytes: unknown): boolean {
    // Not instanceof: the array may come from another realm.
    const type = Object.prototype.toString.call(bytes);
    const isBytes = type === '[object Uint8Array]';
    if (!isBytes) {
      this.#fail(new AeronError('INVALID_ARGUMENT', `client refused: ${method} takes a Uint8Array: given=${type}`));
    }
    return isBytes;
  }

  #fail(error: unknown): void {
    this.#isRefused = true;
    this.#context.onError(toError(error));
  }
}
