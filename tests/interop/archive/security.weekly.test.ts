// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by sim/archive/permissions and the unit tests of control sessions.
/** Clients and archives of both implementations with an authenticator and an authorisation service. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { eventually } from '../support/wait.ts';
import { ArchiveInteropFixture } from './support/archive-fixture.ts';
import { type ArchiveAddress, type ArchiveUserKind, localAddress } from './support/archive-users.ts';
import type { ArchiveKind, InteropArchive } from './support/archives.ts';
import { CHANNEL, recordStream, SEGMENT_OF_MESSAGES } from './support/recorded-stream.ts';
import { rejectionBy, rejectionOf } from './support/rejection.ts';

const SECONDS = 1000;
const STREAM_ID = 1001;
const CONTROL_STREAM_ID = 10;
const MODULE = pathToFileURL(join(__dirname, 'support', 'node-security.mjs')).href;

const SETTINGS: Readonly<Record<ArchiveKind, Readonly<Record<string, string>>>> = {
  java: {
    'aeron.archive.authenticator.supplier': 'interop.ArchiveAuthenticator',
    'aeron.archive.authorisation.service.supplier': 'interop.ArchiveAuthorisation',
  },
  node: {
    'aeron.archive.authenticator.supplier': MODULE,
    'aeron.archive.authorisation.service.supplier': MODULE,
  },
};

const SIDES: readonly [ArchiveKind, ArchiveUserKind][] = [
  ['java', 'node'],
  ['node', 'java'],
];

describe.each(SIDES)('an archive of kind %s with a client of kind %s', (archiveKind, clientKind) => {
  const setting = new ArchiveInteropFixture();
  let archive: InteropArchive;
  let address: ArchiveAddress;

  beforeAll(async () => {
    archive = await setting.archive(archiveKind, { settings: SETTINGS[archiveKind] });
    address = localAddress(archive);
  }, 60 * SECONDS);
  afterAll(() => setting.close(), 60 * SECONDS);

  it.each([{ credentials: 'admin:secret' }, { credentials: 'admin:challenge', response: 'answer' }])(
    'accepts %j',
    async (options) => {
      const user = await setting.user(clientKind, address, options);
      expect(await user.archive.listRecordings(0, 10)).toEqual([]);
    },
  );

  it.each([{}, { credentials: 'somebody' }, { credentials: 'admin:challenge', response: 'guess' }])(
    'rejects %j',
    async (options) => {
      expect(await rejectionOf(setting.user(clientKind, address, options))).toBe('AUTHENTICATION_REJECTED');
    },
  );

  it('lets a client do only what it is authorised to do', async () => {
    const user = await setting.user(clientKind, address, { credentials: 'reader:secret' });
    expect(await user.archive.listRecordings(0, 10)).toEqual([]);
    expect(await rejectionBy(user.archive.startRecording(CHANNEL, STREAM_ID, 'LOCAL'))).toEqual({
      errorCode: 'UNAUTHORISED_ACTION',
      text: expect.stringContaining('unauthorised action'),
    });
  });

  it('lets another archive copy with the credentials of the request', async () => {
    const owner = await setting.user(clientKind, address, { credentials: 'admin:secret' });
    const { recordingId, position } = await recordStream(owner, STREAM_ID, SEGMENT_OF_MESSAGES);
    const copying = await setting.archive(archiveKind === 'node' ? 'java' : 'node');
    const copier = await setting.user(clientKind, localAddress(copying));
    const copy = (encodedCredentials: string): Promise<number> =>
      copier.archive.replicate(recordingId, CONTROL_STREAM_ID, archive.controlChannel, { encodedCredentials });

    await copy('somebody');
    await eventually('rejected', async () =>
      (await copier.archive.laterErrors()).some((text) => /REPLICATION_CONNECTION_FAILURE.*reject/.test(text)),
    );
    await copy('admin:secret');
    await eventually('copied', async () => (await copier.archive.signals()).includes(`SYNC 0 ${position}`));
  });
});
