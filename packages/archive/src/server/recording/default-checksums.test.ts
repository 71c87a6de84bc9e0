// SPDX-License-Identifier: Apache-2.0
/** With default settings, corruption is reported by each reader, and erases nothing. */
import { testLogger } from '@aeron/core/internal-testing';
import { ArchiveClient } from '../../client/archive-client.ts';
import { verifyRecording } from '../../client/recording/integrity.ts';
import { ARCHIVE_DIRECTORY, ArchiveFixture } from '../../testing/archive-fixture.ts';
import { ProtectedFixture } from '../../testing/protected-fixture.ts';
import { publish } from '../../testing/recorded-streams.ts';
import { addChecksums } from '../../tools/add-checksums.ts';
import { verify } from '../../tools/verify.ts';

const SEGMENT = `${ARCHIVE_DIRECTORY}/0-0.rec`;
const FRAME_LENGTH = 64;
const MESSAGES = Array.from({ length: 100 }, (_, index) => `pay ${index} to ada`);
const CORRUPT_POSITION = 10 * FRAME_LENGTH;

let fixture: ArchiveFixture;
let archive: ProtectedFixture;

async function record({ isDurable = true } = {}): Promise<void> {
  fixture = await ArchiveFixture.open({ errorHandler: () => undefined, logger: testLogger() });
  archive = new ProtectedFixture(fixture, false);
  await archive.connect();
  const { publication } = await archive.record();
  await publish(fixture, publication, MESSAGES);
  await fixture.settle(archive.client[isDurable ? 'awaitDurable' : 'awaitRecorded'](0, publication.position));
}

const flip = (offset: number): void => fixture.host.disk.file('write', SEGMENT).flip(CORRUPT_POSITION + offset, 1);

function toolContext() {
  const yes = async () => true;
  const print = () => undefined;
  const platform = fixture.platform();
  return { platform, directory: ARCHIVE_DIRECTORY, print, confirm: yes, promptToContinue: yes, isForced: false };
}

describe.each([
  ['the length', 1],
  ['the flags', 5],
  ['the reserved value', 24],
  ['the payload', 36],
])('a flipped bit in %s', (_, offset) => {
  it.each(['stop', 'kill', 'lost'] as const)('fails a replay, and erases nothing after: %s', async (end) => {
    await record();
    await archive.restart(end, () => flip(offset));
    const texts: string[] = [];
    await expect(archive.read(0, texts)).rejects.toThrow(`position=${CORRUPT_POSITION}`);
    expect(texts).toEqual(MESSAGES.slice(0, 10));
    expect(await fixture.settle(archive.client.getStopPosition(0))).toBe(MESSAGES.length * FRAME_LENGTH);
    expect(await archive.run((session) => verifyRecording(session, 0))).toMatchObject({
      intactPosition: CORRUPT_POSITION,
    });
    expect(Buffer.from(fixture.platform().files.read(SEGMENT)).includes('pay 99 to ada')).toBe(true);
  });

  it.each([true, false])('fails verify after a kill: isDurable=%s', async (isDurable) => {
    await record({ isDurable });
    fixture.killArchive();
    flip(offset);
    expect(await fixture.settle(verify(toolContext()))).toBe(false);
  });
});

it('a replication fails at a corrupt frame, and does not copy it', async () => {
  await record();
  await archive.restart('stop', () => flip(36));
  const { controlChannel, controlStreamId } = fixture.archive.config;
  const errors: string[] = [];
  const errorHandler = ({ message }: Error) => void errors.push(message);
  const client = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect(), errorHandler }));
  await fixture.settle(client.replicate(0, controlStreamId, controlChannel));
  await fixture.until(() => errors.length > 0);
  expect(errors.join()).toContain(`position=${CORRUPT_POSITION}`);
  await fixture.poll(async () => (await archive.client.getStopPosition(1)) >= 0);
  const texts = await archive.read(1);
  expect(texts).toEqual(MESSAGES.slice(0, Math.min(texts.length, 10)));
});

describe('a corrupt frame after the durable position of a killed recording', () => {
  beforeEach(async () => {
    await record({ isDurable: false });
    await archive.restart('kill', () => flip(36));
  });

  it('fails a replay, unless that ends before it', async () => {
    const read = async (end: number | 'now' | 'stopped'): Promise<string[]> => {
      const texts: string[] = [];
      for await (const message of archive.client.replay(0, { end })) {
        texts.push(message.text());
      }
      return texts;
    };
    await expect(fixture.settle(read('now'))).rejects.toThrow(`position=${CORRUPT_POSITION}`);
    await expect(fixture.settle(read('stopped'))).rejects.toThrow(`position=${CORRUPT_POSITION}`);
    expect(await fixture.settle(read(CORRUPT_POSITION))).toEqual(MESSAGES.slice(0, 10));
  });

  it('fails a replication', async () => {
    const { controlChannel, controlStreamId } = fixture.archive.config;
    const errors: string[] = [];
    const errorHandler = ({ message }: Error) => void errors.push(message);
    const client = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect(), errorHandler }));
    await fixture.settle(client.replicate(0, controlStreamId, controlChannel));
    await fixture.until(() => errors.length > 0);
    expect(errors.join()).toContain(`position=${CORRUPT_POSITION}`);
  });
});

it('verify reports a recording whose segment files are all gone', async () => {
  await record();
  await fixture.stopArchive();
  archive.replaceFile('0-0.rec', undefined);
  archive.replaceFile('0.commit', undefined);
  expect(await fixture.settle(verify(toolContext()))).toBe(false);
});

it('the checksum command does not make a corrupt frame valid', async () => {
  await record();
  await fixture.stopArchive();
  flip(36);
  await fixture.settle(addChecksums(toolContext(), { checksum: 'CRC-32', isComplete: true }));
  expect(await fixture.settle(verify(toolContext()))).toBe(false);
});

it('verify ends a killed recording before its torn frame', async () => {
  await record({ isDurable: false });
  fixture.killArchive();
  fixture.platform().files.open(SEGMENT, 'read-write').write(4096, new Uint8Array(4096), 0, 4096);
  expect(await fixture.settle(verify(toolContext()))).toBe(true);
  await fixture.startArchive();
  await archive.connect();
  expect(await archive.read(0)).toEqual(MESSAGES.slice(0, 4096 / FRAME_LENGTH));
});
