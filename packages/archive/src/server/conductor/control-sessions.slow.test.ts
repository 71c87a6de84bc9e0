// SPDX-License-Identifier: Apache-2.0
import {
  ALLOW_ALL_AUTHENTICATOR,
  type Authenticator,
  DENY_ALL,
  type SessionProxy,
  SimpleAuthenticator,
} from '@aeron/client/low-level';
import { ARCHIVE_SCHEMA, ControlResponseCode } from '@aeron/codecs/internal-archive';
import { AtomicBuffer } from '@aeron/core';
import { archiveErrorCode } from '../../common/archive-error.ts';
import { ArchiveFixture } from '../../testing/archive-fixture.ts';
import { RawArchiveClient } from '../../testing/raw-archive-client.ts';
import { recordStream } from '../../testing/recorded-streams.ts';
import { REQUESTS, type RequestName } from './request-table.ts';

const CONNECT_TIMEOUT_MS = 6_000;
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const textOf = (data: Uint8Array): string => new TextDecoder().decode(data);

function fail(): never {
  throw new Error('no user directory');
}

/** Asks every client one question. */
class Questioner implements Authenticator {
  readonly #completed = new Map<number, string>();

  onConnectRequest(): void {}

  onConnectedSession(session: SessionProxy): void {
    session.challenge(bytes('question'));
  }

  onChallengeResponse(sessionId: number, encodedCredentials: Uint8Array): void {
    this.#completed.set(sessionId, textOf(encodedCredentials));
  }

  onChallengedSession(session: SessionProxy): void {
    const response = this.#completed.get(session.sessionId);
    if (response === 'response') {
      session.authenticate(bytes('somebody'));
    } else if (response !== undefined) {
      session.reject();
    }
  }
}

describe('authentication', () => {
  const authenticator = new SimpleAuthenticator([
    { encodedPrincipal: bytes('admin'), encodedCredentials: bytes('admin:secret') },
  ]);

  it('accepts known credentials and rejects others', async () => {
    const fixture = await ArchiveFixture.open({ authenticator });
    const admin = await RawArchiveClient.connect(fixture, { encodedCredentials: bytes('admin:secret') });
    expect(BigInt(await admin.requestOk('ArchiveIdRequest'))).toBe(fixture.archive.archiveId);
    const unknownPeer = await RawArchiveClient.open(fixture);
    const { code, relevantId } = await unknownPeer.sendConnect({ encodedCredentials: bytes('admin:guess') });
    expect(code).toBe(ControlResponseCode.ERROR);
    expect(archiveErrorCode(Number(relevantId))).toBe('AUTHENTICATION_REJECTED');
  });

  it('closes the session of a rejected client, and notifies no other client', async () => {
    const fixture = await ArchiveFixture.open({ authenticator });
    const admin = await RawArchiveClient.connect(fixture, { encodedCredentials: bytes('admin:secret') });
    const unknownPeer = await RawArchiveClient.open(fixture);
    await unknownPeer.sendConnect();
    await fixture.until(() => fixture.errors.length > 0, CONNECT_TIMEOUT_MS);
    expect(fixture.errors[0]?.message).toContain('authentication rejected');
    expect(BigInt(await admin.requestOk('ArchiveIdRequest'))).toBe(fixture.archive.archiveId);
  });

  it.each([
    ['response', ControlResponseCode.OK],
    ['guess', ControlResponseCode.ERROR],
  ])('challenges a client: the response %s', async (response, expected) => {
    const fixture = await ArchiveFixture.open({ authenticator: new Questioner() });
    const client = await RawArchiveClient.open(fixture);
    const challenge = await client.challengeTo(client.offerConnect());
    expect(textOf(challenge.encodedChallenge)).toBe('question');
    client.controlSessionId = Number(challenge.controlSessionId);
    const { code } = await client.request('ChallengeResponse', { encodedCredentials: bytes(response) });
    expect(code).toBe(expected);
  });

  it('does not ask the authenticator about a client that has not responded to its challenge', async () => {
    const fixture = await ArchiveFixture.open({
      authenticator: { ...ALLOW_ALL_AUTHENTICATOR, onConnectedSession: (s) => s.challenge(bytes('question')) },
    });
    const client = await RawArchiveClient.open(fixture);
    await client.challengeTo(client.offerConnect());
    await fixture.throughout(500, () => {
      client.poll();
      expect(client.received.filter(({ name }) => name === 'ControlResponse')).toEqual([]);
    });
  });

  it('takes one response for each challenge', async () => {
    const fixture = await ArchiveFixture.open({ authenticator: new Questioner() });
    const client = await RawArchiveClient.open(fixture);
    client.controlSessionId = Number((await client.challengeTo(client.offerConnect())).controlSessionId);
    for (const response of ['guess', 'response']) {
      client.send('ChallengeResponse', { encodedCredentials: bytes(response) });
    }
    await fixture.until(() => client.poll() === 0 && client.received.some(({ name }) => name === 'ControlResponse'));
    expect(client.received.find(({ name }) => name === 'ControlResponse')).toMatchObject({
      fields: { errorMessage: 'authentication rejected' },
    });
  });

  it('passes the old connect request through the authenticator', async () => {
    const client = await RawArchiveClient.open(await ArchiveFixture.open({ authenticator }));
    expect(await client.sendLegacyConnect(1)).toMatchObject({ errorMessage: 'authentication rejected' });
  });

  it.each<[string, (fixture: () => ArchiveFixture) => Partial<Authenticator>]>([
    ['throws', () => ({ onConnectRequest: fail })],
    ['rejects its promise late', (fixture) => ({ onConnectRequest: () => fixture().advance(500).then(fail) })],
    ['throws after it accepted', () => ({ onConnectedSession: (s) => s.authenticate(bytes('a')) && fail() })],
    [
      'rejects its promise after it accepted',
      () => ({ onConnectedSession: async (s) => s.authenticate(bytes('a')) && fail() }),
    ],
    ['accepts after it rejected', () => ({ onConnectedSession: (s) => [s.reject(), s.authenticate(bytes('a'))] })],
    ['gives no principal', () => ({ onConnectedSession: (s) => s.authenticate('admin' as never) })],
    ['returns false', () => ({ onConnectRequest: () => false })],
    ['resolves with an error', () => ({ onConnectRequest: async () => new Error('unknown user') })],
    ['lacks a method', () => ({ onConnectRequest: undefined as never })],
  ])('rejects the client if the authenticator %s', async (_name, methods) => {
    const fixture: ArchiveFixture = await ArchiveFixture.open({
      authenticator: { ...ALLOW_ALL_AUTHENTICATOR, ...methods(() => fixture) },
    });
    const client = await RawArchiveClient.open(fixture);
    expect(await client.sendConnect()).toMatchObject({ errorMessage: 'authentication rejected' });
  });

  it('accepts a client when the promise of the authenticator resolves', async () => {
    const onConnectedSession = async (session: SessionProxy) => session.authenticate(await Promise.resolve(bytes('a')));
    const fixture = await ArchiveFixture.open({ authenticator: { ...ALLOW_ALL_AUTHENTICATOR, onConnectedSession } });
    expect(await (await RawArchiveClient.open(fixture)).sendConnect()).toMatchObject({ code: ControlResponseCode.OK });
  });

  it('serves no request before the client is accepted', async () => {
    const fixture = await ArchiveFixture.open({ authenticator: new Questioner() });
    const client = await RawArchiveClient.open(fixture);
    const challenge = await client.challengeTo(client.offerConnect());
    client.controlSessionId = Number(challenge.controlSessionId);
    client.send('ArchiveIdRequest', {});
    await fixture.until(() => fixture.errors.length > 0);
    expect(fixture.errors[0]?.message).toContain('control request for unknown session');
    client.poll();
    expect(client.received.filter(({ name }) => name === 'ControlResponse')).toEqual([]);
  });

  it('tells a client with another major version which one is needed', async () => {
    const fixture = await ArchiveFixture.open();
    const client = await RawArchiveClient.open(fixture);
    const { code, errorMessage } = await client.sendConnect({ version: 0x20000 });
    expect(code).toBe(ControlResponseCode.ERROR);
    expect(errorMessage).toContain('2.0.0');
  });
});

describe('authorisation', () => {
  const { ListRecordingsRequest } = ARCHIVE_SCHEMA.messages;

  it('rejects individual actions', async () => {
    const fixture = await ArchiveFixture.open({
      authorisationService: {
        isAuthorised: (_protocolId, actionId) => actionId !== ListRecordingsRequest.templateId,
      },
    });
    const client = await RawArchiveClient.connect(fixture);
    const rejected = await client.request('ListRecordingsRequest', { fromRecordingId: 0, recordCount: 10 });
    expect(archiveErrorCode(Number(rejected.relevantId))).toBe('UNAUTHORISED_ACTION');
    expect(BigInt(await client.requestOk('ArchiveIdRequest'))).toBe(fixture.archive.archiveId);
  });

  it.each([fail, async () => fail(), async () => false, () => 'no'])(
    'treats %s as a rejection',
    async (isAuthorised) => {
      const fixture = await ArchiveFixture.open({ authorisationService: { isAuthorised: isAuthorised as never } });
      const client = await RawArchiveClient.connect(fixture);
      expect(await client.request('ArchiveIdRequest', {})).toMatchObject({ errorMessage: 'unauthorised action' });
    },
  );

  it.each([
    ['denies', true],
    ['allows', false],
  ])("a policy that %s exactly Java's actions decides each of the extension requests alike", async (_, isRejected) => {
    const isOwn = (templateId: number) => templateId >= 1000;
    const fixture = await ArchiveFixture.open({
      authorisationService: { isAuthorised: (_protocolId, actionId) => isOwn(actionId) === isRejected },
    });
    const client = await RawArchiveClient.connect(fixture);
    const names = (Object.keys(REQUESTS) as RequestName[]).filter((name) =>
      isOwn(ARCHIVE_SCHEMA.messages[name].templateId),
    );
    expect(names).toContain('PositionAtTimeRequest');
    for (const name of names) {
      const blank = new ARCHIVE_SCHEMA.messages[name].Flyweight().wrapAndApplyHeader(AtomicBuffer.allocate(256), 0);
      const { controlSessionId, correlationId, ...fields } = blank.toObject();
      const { errorMessage } = await client.request(name, fields);
      expect({ name, isRejected: errorMessage === 'unauthorised action' }).toEqual({ name, isRejected });
    }
  });

  it('lets a client connect that has no permissions', async () => {
    const fixture = await ArchiveFixture.open({ authorisationService: DENY_ALL });
    const client = await RawArchiveClient.connect(fixture);
    const rejected = await client.request('ArchiveIdRequest', {});
    expect(archiveErrorCode(Number(rejected.relevantId))).toBe('UNAUTHORISED_ACTION');
  });
});

describe('a client that misbehaves', () => {
  it('can neither use nor close the session of another', async () => {
    const fixture = await ArchiveFixture.open();
    const honest = await RawArchiveClient.connect(fixture);
    const thief = await RawArchiveClient.connect(fixture);
    thief.controlSessionId = honest.controlSessionId;
    thief.send('ArchiveIdRequest', {});
    thief.send('CloseSessionRequest', {});
    await fixture.until(() => fixture.errors.length > 0);
    expect(BigInt(await honest.requestOk('ArchiveIdRequest'))).toBe(fixture.archive.archiveId);
  });

  it.each([
    ['nothing that has a header', () => AtomicBuffer.allocate(3)],
    ['a header of another schema', () => withHeader({ blockLength: 0, templateId: 2, schemaId: 99 })],
    ['an unknown template', () => withHeader({ blockLength: 0, templateId: 9999, schemaId: ARCHIVE_SCHEMA.id })],
    ['a message that is cut off', () => withHeader({ blockLength: 500, templateId: 4, schemaId: ARCHIVE_SCHEMA.id })],
  ])('sends %s', async (_name, message) => {
    const fixture = await ArchiveFixture.open();
    const client = await RawArchiveClient.connect(fixture);
    client.sendBytes(message());
    expect(BigInt(await client.requestOk('ArchiveIdRequest'))).toBe(fixture.archive.archiveId);
  });

  it('sends a request of a newer release: it is rejected by name, and the session continues', async () => {
    const fixture = await ArchiveFixture.open();
    const client = await RawArchiveClient.connect(fixture);
    const message = AtomicBuffer.allocate(32);
    message.bytes.set(new Uint8Array(Uint16Array.of(24, 1999, ARCHIVE_SCHEMA.id, ARCHIVE_SCHEMA.version).buffer));
    message.putInt64(8, client.controlSessionId);
    message.putInt64(16, 4711);
    client.sendBytes(message);
    expect((await client.responseTo(4711)).errorMessage).toMatch(/newer release.*templateId=1999/);
    expect(BigInt(await client.requestOk('ArchiveIdRequest'))).toBe(fixture.archive.archiveId);
  });

  it('reads no responses: its requests wait, then its session closes, and others are served', async () => {
    const fixture = await ArchiveFixture.open();
    const honest = await RawArchiveClient.connect(fixture);
    const lazy = await RawArchiveClient.connect(fixture);
    const ROUNDS = 2000;
    let sentCount = 0;
    await fixture.until(() => {
      for (; sentCount < ROUNDS && lazy.trySend('ArchiveIdRequest', {}); sentCount++) {
        // until the requests of this client wait in the archive
      }
      return sentCount < ROUNDS || fixture.errors.length > 0;
    });
    expect(BigInt(await honest.requestOk('ArchiveIdRequest'))).toBe(fixture.archive.archiveId);
    await fixture.until(() => fixture.errors.length > 0, 2 * CONNECT_TIMEOUT_MS);
    expect(fixture.errors[0]?.message).toContain('failed to send response for more than');
    const { recordingId } = await recordStream(fixture, honest);
    expect(recordingId).toBe(0);
  });

  it('opens one session after the other', async () => {
    const MANY = 20;
    const fixture = await ArchiveFixture.open();
    const client = await RawArchiveClient.connect(fixture);
    for (let i = 0; i < MANY; i++) {
      client.offerConnect();
    }
    await fixture.until(() => fixture.errors.length > 0);
    expect(fixture.errors[0]?.message).toContain('too many sessions');
    expect(BigInt(await client.requestOk('ArchiveIdRequest'))).toBe(fixture.archive.archiveId);
  });
});

it.each([2n ** 53n + 1n, 2n ** 63n - 1n, 1n - 2n ** 63n])(
  'responds with the correlation id %s',
  async (correlationId) => {
    const fixture = await ArchiveFixture.open();
    const client = await RawArchiveClient.open(fixture);
    client.controlSessionId = (await client.sendLegacyConnect(correlationId)).controlSessionId;
    const { recordingId } = await recordStream(fixture, client, { messageCount: 1 });
    client.send('ListRecordingRequest', { correlationId, recordingId });
    expect(await client.messageFor('RecordingDescriptor', correlationId)).toMatchObject({ recordingId });
    client.send('PurgeRecordingRequest', { correlationId, recordingId });
    expect(await client.responseTo(correlationId)).toMatchObject({ code: ControlResponseCode.OK });
    expect(await client.messageFor('RecordingSignalEvent', correlationId)).toMatchObject({ recordingId });
  },
);

it('serves a hundred clients', async () => {
  const CLIENTS = 100;
  const fixture = await ArchiveFixture.open();
  const clients = [];
  for (let i = 0; i < CLIENTS; i++) {
    clients.push(await RawArchiveClient.connect(fixture));
  }
  expect(new Set(clients.map(({ controlSessionId }) => controlSessionId)).size).toBe(CLIENTS);
  const requests = clients.map((client) => client.send('ArchiveIdRequest', {}));
  for (const [index, client] of clients.entries()) {
    const { relevantId } = await client.responseTo(requests[index] as number);
    expect(BigInt(relevantId)).toBe(fixture.archive.archiveId);
  }
  expect(fixture.errors).toEqual([]);
});

function withHeader(header: { blockLength: number; templateId: number; schemaId: number }): AtomicBuffer {
  const buffer = AtomicBuffer.allocate(16);
  buffer.putUint16(0, header.blockLength);
  buffer.putUint16(2, header.templateId);
  buffer.putUint16(4, header.schemaId);
  return buffer;
}
