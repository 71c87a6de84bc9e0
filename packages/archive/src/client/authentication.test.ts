// SPDX-License-Identifier: Apache-2.0
import type { Authenticator, CredentialsSupplier, SessionProxy } from '@aeron/client/low-level';
import { ArchiveFixture } from '../testing/archive-fixture.ts';
import { ArchiveClient } from './archive-client.ts';

const encode = (text: string): Uint8Array => new TextEncoder().encode(text);
const decode = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

/** Challenges every client with a question, until the response is `right`. `silence` keeps it from deciding. */
function questioner(): Authenticator {
  const responses = new Map<number, string>();
  const decide = (session: SessionProxy): void => {
    const response = responses.get(session.sessionId);
    if (response === 'right') {
      session.authenticate(encode('somebody'));
    } else if (response === 'wrong') {
      session.reject();
    } else if (response !== 'silence') {
      session.challenge(encode(`question after ${response}`));
      responses.set(session.sessionId, 'silence');
    }
  };
  return {
    onConnectRequest: (sessionId, credentials) => responses.set(sessionId, decode(credentials)),
    onChallengeResponse: (sessionId, credentials) => responses.set(sessionId, decode(credentials)),
    onConnectedSession: decide,
    onChallengedSession: decide,
  };
}

describe('authentication of an archive client', () => {
  let fixture: ArchiveFixture;
  const questions: string[] = [];

  beforeEach(async () => {
    questions.length = 0;
    fixture = await ArchiveFixture.open({ authenticator: questioner() });
  });

  const connect = (credentials: string, ...responses: string[]): Promise<ArchiveClient> => {
    const credentialsSupplier: CredentialsSupplier = {
      encodedCredentials: () => encode(credentials),
      onChallenge: (challenge) => {
        questions.push(decode(challenge));
        return encode(responses.shift() ?? '');
      },
    };
    const options = { aeron: fixture.connect(), credentialsSupplier, messageTimeoutNs: '2s' };
    return fixture.settle(ArchiveClient.connect(options));
  };

  it('sends credentials, and responds to one challenge after another', async () => {
    const archive = await connect('name', 'half right', 'right');
    expect(questions).toEqual(['question after name', 'question after half right']);
    expect(await fixture.settle(archive.listRecordings(0, 1))).toEqual([]);
  });

  it.each([
    ['at once', 'wrong', []],
    ['after a challenge', 'name', ['wrong']],
  ])('fails with a typed error if it is rejected %s', async (_when, credentials, responses) => {
    await expect(connect(credentials, ...responses)).rejects.toMatchObject({
      code: 'ARCHIVE',
      errorCode: 'AUTHENTICATION_REJECTED',
    });
  });

  it('names the step that takes too long', async () => {
    await expect(connect('silence')).rejects.toThrow(
      /check that it can reach controlResponseChannel.*step=AWAIT_CONNECT_RESPONSE/,
    );
    await expect(connect('name', 'silence')).rejects.toThrow(/authenticator.*step=AWAIT_CHALLENGE_RESPONSE/);
  });
});
