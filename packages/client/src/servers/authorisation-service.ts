// SPDX-License-Identifier: Apache-2.0
/** Decides what an authenticated client may do with an archive or a cluster. */
import { type Identity, keyNameOf } from '@aeron/codecs/internal';
import {
  AeronError,
  checkArgument,
  checkOptions,
  type ErrorHandler,
  Expect,
  ExpectObject,
  isApproved,
  isPromiseLike,
  type OptionKinds,
  toError,
  withFields,
} from '@aeron/core/internal';
import type { Authenticator, SessionProxy } from './authenticator.ts';

/** The target of an archive request. A field is undefined if the request does not specify it. */
export interface AuthorisationSubject {
  /** The stream id of the recording. If the request does not refer to a recording, the stream id in the request. */
  readonly streamId?: number | undefined;
  /** The channel in the request: what to record, where to replay, or the archive to replicate from. */
  readonly channel?: string | undefined;
  /** The recording, with the channel that it was recorded from, and the name of the client key that created it. */
  readonly recording?: { readonly recordingId: number; readonly channel: string; readonly owner: string | undefined };
}

/** Decides which requests a client may make. @source aeron-client/AuthorisationService */
export interface AuthorisationService {
  /**
   * Called for each request. Only `true` authorises it: a throw, a promise or any other result denies it.
   *
   * @param protocolId SBE schema id of the request: 101 for an archive.
   * @param actionId SBE template id of the request.
   * @param type a parameter of the request that narrows the action; undefined for most requests.
   * @param encodedPrincipal the client's principal, as set by the authenticator.
   * @param subject the target of the request. Only an archive passes it. The archive calls this method once for each
   *   recording that the request would read or change.
   */
  isAuthorised(
    protocolId: number,
    actionId: number,
    type: unknown,
    encodedPrincipal: Uint8Array,
    subject?: AuthorisationSubject,
  ): boolean;
}

/** Allows every request. */
export const ALLOW_ALL: AuthorisationService = Object.freeze({ isAuthorised: () => true });

/** Denies every request. */
export const DENY_ALL: AuthorisationService = Object.freeze({ isAuthorised: () => false });

/** A rule that allows or denies requests. An omitted field matches every value. */
export interface AuthorisationRule {
  readonly isAllowed: boolean;
  readonly protocolId: number;
  readonly actionId?: number;
  /** Limits the rule to requests with this `type`. A rule with a `type` also needs an `actionId`. */
  readonly type?: unknown;
  /** The principal that the rule applies to. If omitted, it applies to all principals. */
  readonly encodedPrincipal?: Uint8Array;
}

/**
 * Rules are validated strictly. Otherwise a misspelt `encodedPrincipal` key would make a rule match all principals, and
 * `isAllowed: 'false'` would allow the request.
 */
const RULE_FIELD_TYPES: OptionKinds<AuthorisationRule> = {
  isAllowed: Expect.required(Expect.boolean),
  protocolId: Expect.required(Expect.int32),
  actionId: Expect.int32,
  type: { expected: 'any value', accepts: () => true },
  encodedPrincipal: Expect.bytes,
};

/**
 * Decides by a list of rules. Rules for the principal take precedence over rules for all principals. Then the most
 * specific rule wins: a rule for a type comes first, then a rule for an action, then a rule for a whole protocol. If
 * two rules cover exactly the same requests, the last one wins. However, if both rules specify a `type`, the rule that
 * allows the request wins.
 *
 * new SimpleAuthorisationService([ { protocolId: 101, isAllowed: true }, { protocolId: 101, actionId: PURGE_RECORDING,
 * isAllowed: false }, ])
 *
 * @source aeron-client/SimpleAuthorisationService
 */
export class SimpleAuthorisationService implements AuthorisationService {
  readonly #isAllowedByRuleKey: ReadonlyMap<string, boolean>;
  readonly #fallbackService: AuthorisationService;

  /** @param defaultDecision the service that decides if no rule matches. */
  constructor(rules: readonly AuthorisationRule[], defaultDecision: AuthorisationService = DENY_ALL) {
    checkArgument('rules', rules, Expect.listOf(Expect.record));
    checkArgument('defaultDecision', defaultDecision, ExpectObject.authorisationService);
    const decisions = new Map<string, boolean>();
    for (const rule of rules) {
      checkOptions('rule', rule, RULE_FIELD_TYPES);
      const { encodedPrincipal, protocolId, actionId, type, isAllowed } = rule;
      if (type !== undefined && actionId === undefined) {
        throw new AeronError(
          'INVALID_ARGUMENT',
          withFields`an authorisation rule that specifies a type also requires an actionId: protocolId=${protocolId} type=${String(type)}`,
        );
      }
      const key = ruleKey(encodedPrincipal, protocolId, actionId, type);
      decisions.set(key, isAllowed || (type !== undefined && decisions.get(key) === true));
    }
    this.#isAllowedByRuleKey = decisions;
    this.#fallbackService = defaultDecision;
  }

  isAuthorised(
    protocolId: number,
    actionId: number,
    type: unknown,
    encodedPrincipal: Uint8Array,
    subject?: AuthorisationSubject,
  ): boolean {
    return (
      this.#findRuleDecision(encodedPrincipal, protocolId, actionId, type) ??
      this.#findRuleDecision(undefined, protocolId, actionId, type) ??
      this.#fallbackService.isAuthorised(protocolId, actionId, type, encodedPrincipal, subject)
    );
  }

  #findRuleDecision(
    principal: Uint8Array | undefined,
    protocolId: number,
    actionId: number,
    type: unknown,
  ): boolean | undefined {
    return (
      (type === undefined ? undefined : this.#isAllowedByRuleKey.get(ruleKey(principal, protocolId, actionId, type))) ??
      this.#isAllowedByRuleKey.get(ruleKey(principal, protocolId, actionId, undefined)) ??
      this.#isAllowedByRuleKey.get(ruleKey(principal, protocolId, undefined, undefined))
    );
  }
}

function ruleKey(
  principal: Uint8Array | undefined,
  protocolId: number,
  actionId: number | undefined,
  type: unknown,
): string {
  const principalKey = principal === undefined ? 'all' : `[${principal.join()}]`;
  return `${principalKey}/${protocolId}/${actionId ?? 'all'}/${type === undefined ? 'all' : `${typeof type} ${String(type)}`}`;
}

/** Wraps an authorisation service so that it never throws, and authorises only if `service` returns `true`. */
export function failClosed(service: AuthorisationService, onError: ErrorHandler): AuthorisationService {
  if (service === ALLOW_ALL) {
    return service;
  }
  return {
    isAuthorised: (...request) => isApproved('isAuthorised', () => service.isAuthorised(...request), onError),
  };
}

/** The principal of a client if no authenticator sets one: the name of its security key, or empty. */
export function defaultPrincipal(identity: Identity): Uint8Array {
  return new TextEncoder().encode(keyNameOf(identity) ?? '');
}

export interface AuthenticationDependencies {
  readonly authenticator: Authenticator;
  readonly platform: { readonly clock: { epochMs(): number } };
  readonly onError: ErrorHandler;
}

/**
 * The authentication of one session. A client is admitted only after all calls of the authenticator for this session
 * have finished without an error, including the call that accepted the client. A rejection is final. Each challenge
 * allows one response, and the authenticator is not polled until that response arrives.
 */
export class Authentication {
  readonly #dependencies: AuthenticationDependencies;
  readonly #session: SessionProxy;
  /** The proxy that the authenticator receives instead of the session. */
  readonly #proxy: SessionProxy;
  #principal: Uint8Array | undefined;
  #isRejected = false;
  #isChallenged = false;
  #hasOutstandingChallenge = false;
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
        this.#hasOutstandingChallenge ||= isSent;
        return isSent;
      },
      authenticate: (bytes) => {
        if (this.#checkBytes('authenticate', bytes)) {
          this.#principal ??= bytes.length === 0 ? defaultPrincipal(identity) : Uint8Array.from(bytes);
        }
        return !this.#isRejected;
      },
      reject: () => {
        this.#isRejected = true;
      },
    };
  }

  onConnectRequest(encodedCredentials: Uint8Array): void {
    this.#callAuthenticator('onConnectRequest', this.#session.sessionId, encodedCredentials);
  }

  /** Passes credentials to the authenticator. Returns false, and drops them, if no challenge is outstanding. */
  onChallengeResponse(encodedCredentials: Uint8Array): boolean {
    if (!this.#hasOutstandingChallenge) {
      return false;
    }
    this.#hasOutstandingChallenge = false;
    this.#callAuthenticator('onChallengeResponse', this.#session.sessionId, encodedCredentials);
    return true;
  }

  /** Polls the authenticator and applies its decision. Call it while the session is connected and undecided. */
  poll(): void {
    if (!this.#isDecided && !this.#hasOutstandingChallenge && this.#pendingCallCount === 0) {
      this.#callAuthenticator(this.#isChallenged ? 'onChallengedSession' : 'onConnectedSession', this.#proxy);
    }
    if (this.#isRejected) {
      this.#session.reject();
    } else if (this.#principal !== undefined && this.#pendingCallCount === 0) {
      this.#session.authenticate(this.#principal);
    }
  }

  get #isDecided(): boolean {
    return this.#isRejected || this.#principal !== undefined;
  }

  #callAuthenticator(method: keyof Authenticator, ...args: [SessionProxy] | [number, Uint8Array]): void {
    const { authenticator, platform } = this.#dependencies;
    try {
      const result: unknown = Reflect.apply(authenticator[method], authenticator, [...args, platform.clock.epochMs()]);
      if (isPromiseLike(result)) {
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

  /**
   * Rejects the client if a method returned an Error, or a method that receives credentials returned `false`. The other
   * methods may pass on the result of `challenge`, where `false` only means that the challenge was not sent yet.
   */
  #checkResult(method: keyof Authenticator, result: unknown): void {
    if (result instanceof Error) {
      this.#fail(result);
    } else if (result === false && (method === 'onConnectRequest' || method === 'onChallengeResponse')) {
      this.#fail(
        new AeronError('AUTHENTICATION_REJECTED', `client rejected: ${method} returned false`, { category: 'WARN' }),
      );
    }
  }

  #checkBytes(method: string, bytes: unknown): boolean {
    // `instanceof` would fail for an array from another realm, such as a `vm` context.
    const type = Object.prototype.toString.call(bytes);
    const isBytes = type === '[object Uint8Array]';
    if (!isBytes) {
      this.#fail(
        new AeronError('INVALID_ARGUMENT', withFields`client rejected: ${method} takes a Uint8Array: given=${type}`),
      );
    }
    return isBytes;
  }

  #fail(error: unknown): void {
    this.#isRejected = true;
    this.#dependencies.onError(toError(error));
  }
}
