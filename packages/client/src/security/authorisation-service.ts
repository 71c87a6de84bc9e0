// SPDX-License-Identifier: Apache-2.0
/** Decides what an authenticated client may do with an archive or a cluster. */

/** Decides which requests a client may make. @source aeron-client/AuthorisationService */
export interface AuthorisationService {
  /**
   * Called for each request. Only `true` authorises it: a throw, a promise or any other result is a refusal.
   *
   * @param protocolId SBE schema id of the request: 101 for an archive.
   * @param actionId SBE template id of the request.
   * @param type a parameter of the request that narrows the question; undefined for most requests.
   * @param encodedPrincipal who asks, as the authenticator said.
   */
  isAuthorised(protocolId: number, actionId: number, type: unknown, encodedPrincipal: Uint8Array): boolean;
}

/** Everybody may do everything. */
export const ALLOW_ALL: AuthorisationService = Object.freeze({ isAuthorised: () => true });

/** Nobody may do anything. */
export const DENY_ALL: AuthorisationService = Object.freeze({ isAuthorised: () => false });

/** Allows or denies requests. What is left out covers everything. */
export interface AuthorisationRule {
  readonly isAllowed: boolean;
  readonly protocolId: number;
  readonly actionId?: number;
  /** Needs `actionId`. */
  readonly type?: unknown;
  /** Whom the rule is for; everybody when left out. */
  readonly encodedPrincipal?: Uint8Array;
}

/**
 * Decides by rules. Rules for the principal come before rules for everybody, and a narrow rule before a wide one: type, action,
 * protocol. Of two equally narrow rules about a type the allowing one holds, of others the last one.
 *
 *     new SimpleAuthorisationService([
 *       { protocolId: 101, isAllowed: true },
 *       { protocolId: 101, actionId: PURGE_RECORDING, isAllowed: false },
 *     ])
 *
 * @source aeron-client/SimpleAuthorisationService
 */
export class SimpleAuthorisationService implements AuthorisationService {
  readonly #rules: ReadonlyMap<string, boolean>;
  readonly #otherwise: AuthorisationService;

  /** @param otherwise decides where no rule does. */
  constructor(rules: readonly AuthorisationRule[], otherwise: AuthorisationService = DENY_ALL) {
    const decisions = new Map<string, boolean>();
    for (const { encodedPrincipal, protocolId, actionId, type, isAllowed } of rules) {
      if (type !== undefined && actionId === undefined) {
        throw new TypeError(`a rule about a type needs an actionId: protocolId=${protocolId} type=${String(type)}`);
      }
      const key = ruleKey(encodedPrincipal, protocolId, actionId, type);
      decisions.set(key, isAllowed || (type !== undefined && decisions.get(key) === true));
    }
    this.#rules = decisions;
    this.#otherwise = otherwise;
  }

  isAuthorised(protocolId: number, actionId: number, type: unknown, encodedPrincipal: Uint8Array): boolean {
    return (
      this.#decide(encodedPrincipal, protocolId, actionId, type) ??
      this.#decide(undefined, protocolId, actionId, type) ??
      this.#otherwise.isAuthorised(protocolId, actionId, type, encodedPrincipal)
    );
  }

  #decide(principal: Uint8Array | undefined, protocolId: number, actionId: number, type: unknown): boolean | undefined {
    return (
      (type === undefined ? undefined : this.#rules.get(ruleKey(principal, protocolId, actionId, type))) ??
      this.#rules.get(ruleKey(principal, protocolId, actionId, undefined)) ??
      this.#rules.get(ruleKey(principal, protocolId, undefined, undefined))
    );
  }
}

function ruleKey(
  principal: Uint8Array | undefined,
  protocolId: number,
  actionId: number | undefined,
  type: unknown,
): string {
  const who = principal === undefined ? 'all' : `[${principal.join()}]`;
  return `${who}/${protocolId}/${actionId ?? 'all'}/${type === undefined ? 'all' : `${typeof type} ${String(type)}`}`;
}
