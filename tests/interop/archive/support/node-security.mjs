// SPDX-License-Identifier: Apache-2.0
// For our archive: the rules of interop.ArchiveAuthenticator and interop.ArchiveAuthorisation.
const LIST_RECORDINGS = 8;
const KEEP_ALIVE = 61;
const ARCHIVE_ID = 68;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export function createAuthenticator() {
  const sessions = new Map();
  const decide = (session) => {
    const { principal, verdict: outcome } = sessions.get(session.sessionId);
    if (outcome === 'accept') {
      session.authenticate(encoder.encode(principal));
    } else if (outcome === 'challenge') {
      session.challenge(encoder.encode('question'));
    } else {
      session.reject();
    }
  };
  return {
    onConnectRequest: (sessionId, encodedCredentials) => {
      const [principal, word] = decoder.decode(encodedCredentials).split(':');
      const isChallenge = principal === 'admin' && word === 'challenge';
      sessions.set(sessionId, {
        principal,
        verdict: isChallenge ? 'challenge' : word === 'secret' ? 'accept' : 'reject',
      });
    },
    onChallengeResponse: (sessionId, encodedCredentials) => {
      const outcome = decoder.decode(encodedCredentials) === 'answer' ? 'accept' : 'reject';
      sessions.set(sessionId, { ...sessions.get(sessionId), verdict: outcome });
    },
    onConnectedSession: decide,
    onChallengedSession: (session) => {
      if (sessions.get(session.sessionId).verdict !== 'challenge') {
        decide(session);
      }
    },
  };
}

export function createAuthorisationService() {
  return {
    isAuthorised: (_protocolId, actionId, _type, encodedPrincipal) =>
      decoder.decode(encodedPrincipal) !== 'reader' || [LIST_RECORDINGS, KEEP_ALIVE, ARCHIVE_ID].includes(actionId),
  };
}
