// SPDX-License-Identifier: Apache-2.0
/** Servers call authenticators and authorisation services only through this file. Any failure of theirs is a refusal. */
import { type Identity, keyNameOf } from '@aeron/codecs/internal';
import { AeronError, type ErrorHandler, isApproved, toError } from '@aeron/core/internal';
import type { Authenticator, SessionProxy } from './authenticator.ts';
import { ALLOW_ALL, type AuthorisationService } from './authorisation-service.ts';

/** The same service, but it never throws, and authorises only what `service` answers with `true`. */
export function failClosed(service: AuthorisationService, onError: ErrorHandler): AuthorisationService {
  if (service === ALLOW_ALL) {
    return service;
  }
  return {
    isAuthorised: (...request) => isApproved('isAuthorised', () => service.isAuthorised(...request), onError),
  };
}

/** The principal of a client for which no authenticator names one. */
export function defaultPrincipal(identity: Identity): Uint8Array {
  return new TextEncoder().encode(keyNameOf(identity) ?? '');
}

export interface AuthenticationDependencies {
  readonly authenticator: Authenticator;
  readonly platform: { readonly clock: { epochMs(): number } };
  readonly onError: ErrorHandler;
}

/**
 * The authentication of one session. A client is admitted only after every call of the authenticator about it has
 * ended well, including the call that accepted it. A refusal is final. Each challenge allows one answer, and the
 * authenticator is not asked for a decision before that answer.
 */
export class Authentication {
  readonly #dependencies: AuthenticationDependencies;
  readonly #session: SessionProxy;
  /** The authenticator gets this in place of the session. */
  readonly #proxy: SessionProxy;
  #principal: Uint8Array | undefined;
  #isRefused = false;
  #isChallenged = false;
  #isAwaitingResponse = false;
  #pendingCallCount = 0;

  constructor(dependencies: AuthenticationDependencies, session: SessionProxy, identity: Identity) {
    this.#dependencies = dependencies;
    this.#session = session;
    this.#proxy = {
      sessionId: session.sessionId,
      keyName: keyNameOf(identity),
      challenge: (bytes) => {
        const isSent = this.#checkBytes('challenge', bytes) && !this.#isDecided && session.challenge(bytes);
        this.#isChallenged ||= isSent;
        this.#isAwaitingResponse ||= isSent;
        return isSent;
      },
      authenticate: (bytes) => {
        if (this.#checkBytes('authenticate', bytes)) {
          this.#principal ??= bytes.length === 0 ? defaultPrincipal(identity) : Uint8Array.from(bytes);
        }
        return !this.#isRefused;
      },
      reject: () => {
        this.#isRefused = true;
      },
    };
  }

  onConnectRequest(encodedCredentials: Uint8Array): void {
    this.#call('onConnectRequest', this.#session.sessionId, encodedCredentials);
  }

  /** @returns false if no challenge waits for an answer. Then the authenticator does not see the credentials. */
  onChallengeResponse(encodedCredentials: Uint8Array): boolean {
    if (!this.#isAwaitingResponse) {
      return false;
    }
    this.#isAwaitingResponse = false;
    this.#call('onChallengeResponse', this.#session.sessionId, encodedCredentials);
    return true;
  }

  /** Asks for a decision, and passes it to the session. Call it while the session is connected and undecided. */
  poll(): void {
    if (!this.#isDecided && !this.#isAwaitingResponse && this.#pendingCallCount === 0) {
      this.#call(this.#isChallenged ? 'onChallengedSession' : 'onConnectedSession', this.#proxy);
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

  #call(method: keyof Authenticator, ...given: [SessionProxy] | [number, Uint8Array]): void {
    const { authenticator, platform } = this.#dependencies;
    try {
      const result: unknown = Reflect.apply(authenticator[method], authenticator, [...given, platform.clock.epochMs()]);
      if (typeof (result as Partial<PromiseLike<unknown>> | undefined)?.then === 'function') {
        this.#pendingCallCount++;
        Promise.resolve(result).then(
          (value) => {
            this.#pendingCallCount--;
            this.#checkResult(method, value);
          },
          (error) => this.#fail(error),
        );
      } else {
        this.#checkResult(method, result);
      }
    } catch (error) {
      this.#fail(error);
    }
  }

  /** The other methods may pass on the result of `challenge`, whose `false` only means "not yet". */
  #checkResult(method: keyof Authenticator, result: unknown): void {
    if (result instanceof Error) {
      this.#fail(result);
    } else if (result === false && (method === 'onConnectRequest' || method === 'onChallengeResponse')) {
      this.#fail(
        new AeronError('AUTHENTICATION_REJECTED', `client refused: ${method} returned false`, { category: 'WARN' }),
      );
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
    this.#dependencies.onError(toError(error));
  }
}
