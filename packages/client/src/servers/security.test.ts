// SPDX-License-Identifier: Apache-2.0
import type { SessionProxy } from './authenticator.ts';
import { SimpleAuthenticator } from './authenticator.ts';
import { ALLOW_ALL, SimpleAuthorisationService } from './authorisation-service.ts';

const ARCHIVE = 101;
const START_RECORDING = 4;
const PURGE_RECORDING = 104;
const NOBODY = new Uint8Array(0);

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

/** Records what the authenticator decides. */
function session(sessionId: number, decisions: string[], canSend = true): SessionProxy {
  const note = (decision: string): boolean => {
    decisions.push(decision);
    return canSend;
  };
  return {
    sessionId,
    challenge: () => note('challenge'),
    authenticate: (principal) => note(`authenticate ${new TextDecoder().decode(principal)}`),
    reject: () => void note('reject'),
  };
}

describe('SimpleAuthenticator', () => {
  const authenticator = () =>
    new SimpleAuthenticator([
      { encodedPrincipal: bytes('ann'), encodedCredentials: bytes('ann:secret') },
      { encodedPrincipal: bytes('bob'), encodedCredentials: bytes('bob:secret') },
    ]);

  it.each([
    ['ann:secret', 'authenticate ann'],
    ['bob:secret', 'authenticate bob'],
    ['ann:secreT', 'reject'],
    ['ann:secret2', 'reject'],
    ['ann:secre', 'reject'],
    ['', 'reject'],
  ])('responds to the credentials "%s" with: %s', (credentials, decision) => {
    const simple = authenticator();
    const decisions: string[] = [];
    simple.onConnectRequest(1, bytes(credentials));
    simple.onConnectedSession(session(1, decisions));
    expect(decisions).toEqual([decision]);
  });

  it('does not pass the acceptance of an abandoned session to the next one with its id', () => {
    const simple = authenticator();
    const decisions: string[] = [];
    simple.onConnectRequest(1, bytes('ann:secret'));
    simple.onConnectRequest(1, bytes('guess'));
    simple.onConnectedSession(session(1, decisions));
    expect(decisions).toEqual(['reject']);
  });

  it('does not accept zeros after the application has wiped its Buffer', () => {
    const encodedCredentials = Buffer.from('secret');
    const simple = new SimpleAuthenticator([{ encodedPrincipal: bytes('ann'), encodedCredentials }]);
    const decisions: string[] = [];
    encodedCredentials.fill(0);
    simple.onConnectRequest(1, new Uint8Array(encodedCredentials.length));
    simple.onConnectedSession(session(1, decisions));
    expect(decisions).toEqual(['reject']);
  });

  it('takes no string as credentials, whose letters would equal zeros', () => {
    const principal = { encodedPrincipal: bytes('ann'), encodedCredentials: 'secret' as never };
    expect(() => new SimpleAuthenticator([principal])).toThrow('encodedCredentials must be a Uint8Array');
  });

  it('accepts again when the response could not be sent, and only the session that presented credentials', () => {
    const simple = authenticator();
    const decisions: string[] = [];
    simple.onConnectRequest(1, bytes('ann:secret'));
    simple.onConnectedSession(session(1, decisions, false));
    simple.onConnectedSession(session(1, decisions));
    simple.onConnectedSession(session(2, decisions));
    expect(decisions).toEqual(['authenticate ann', 'authenticate ann', 'reject']);
  });
});

describe('SimpleAuthorisationService', () => {
  it('denies what no rule allows, unless told otherwise', () => {
    expect(new SimpleAuthorisationService([]).isAuthorised(ARCHIVE, START_RECORDING, undefined, NOBODY)).toBe(false);
    expect(new SimpleAuthorisationService([], ALLOW_ALL).isAuthorised(ARCHIVE, 1, undefined, NOBODY)).toBe(true);
  });

  it('prefers rules for the principal, then narrow rules', () => {
    const service = new SimpleAuthorisationService([
      { protocolId: ARCHIVE, isAllowed: true },
      { protocolId: ARCHIVE, actionId: PURGE_RECORDING, isAllowed: false },
      { protocolId: ARCHIVE, actionId: PURGE_RECORDING, type: 7, isAllowed: true },
      { protocolId: ARCHIVE, actionId: PURGE_RECORDING, type: 7, isAllowed: false },
      { protocolId: ARCHIVE, isAllowed: false, encodedPrincipal: bytes('guest') },
      { protocolId: ARCHIVE, actionId: PURGE_RECORDING, isAllowed: true, encodedPrincipal: bytes('admin') },
    ]);
    const ask = (who: string, actionId: number, type?: unknown): boolean =>
      service.isAuthorised(ARCHIVE, actionId, type, bytes(who));
    expect(ask('ann', START_RECORDING)).toBe(true);
    expect(ask('ann', PURGE_RECORDING)).toBe(false);
    expect(ask('ann', PURGE_RECORDING, 7)).toBe(true);
    expect(ask('ann', PURGE_RECORDING, '7')).toBe(false);
    expect(ask('guest', START_RECORDING)).toBe(false);
    expect(ask('guest', PURGE_RECORDING, 7)).toBe(false);
    expect(ask('admin', PURGE_RECORDING)).toBe(true);
  });

  it('rejects a rule that names a type for all actions', () => {
    expect(() => new SimpleAuthorisationService([{ protocolId: ARCHIVE, type: 1, isAllowed: true }])).toThrow(
      'an authorisation rule that specifies a type also requires an actionId: protocolId=101 type=1',
    );
  });
});
