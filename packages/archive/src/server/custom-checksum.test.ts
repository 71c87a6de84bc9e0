// SPDX-License-Identifier: Apache-2.0
import { DATA_HEADER_BLOCK_LENGTH, DATA_HEADER_SESSION_ID_OFFSET } from '@aeron/codecs/internal';
import { AtomicBuffer } from '@aeron/core';
import type { Checksum } from '../checksum/checksum.ts';
import { ArchiveClient } from '../client/archive-client.ts';
import { ARCHIVE_DIRECTORY, ArchiveFixture } from '../testing/archive-fixture.ts';
import { RawArchiveClient } from '../testing/raw-archive-client.ts';
import { messagesFrom, recordStream, replayMessages } from '../testing/recorded-streams.ts';
import { addChecksums } from '../tools/add-checksums.ts';
import { verify } from '../tools/verify.ts';

const MESSAGE_COUNT = 5;
const SEGMENT = `${ARCHIVE_DIRECTORY}/0-0.rec`;
/** Its results are unsigned, like those of most libraries. */
const checksum: Checksum = (buffer, offset, length) =>
  buffer.subarray(offset, length).reduce((sum, byte) => sum + byte, 2 ** 31);

async function recorded(isProtected: boolean): Promise<ArchiveFixture> {
  const fixture = await ArchiveFixture.open(isProtected ? {} : { checksum });
  await recordStream(fixture, await RawArchiveClient.connect(fixture), { messageCount: MESSAGE_COUNT });
  await fixture.stopArchive();
  return fixture;
}

describe('a custom checksum', () => {
  it('is stored with each frame, and a replay finds a changed byte by it', async () => {
    const fixture = await recorded(false);
    const { files } = fixture.platform();
    const segment = new AtomicBuffer(Uint8Array.from(files.read(SEGMENT)));
    expect(segment.getInt32(DATA_HEADER_SESSION_ID_OFFSET) >>> 0).toBe(checksum(segment, DATA_HEADER_BLOCK_LENGTH, 32));
    segment.putUint8(DATA_HEADER_BLOCK_LENGTH, 0);
    files.write(SEGMENT, segment.bytes);
    await fixture.startArchive();
    const client = await fixture.settle(
      ArchiveClient.connect({ aeron: fixture.connect(), errorHandler: () => undefined }),
    );
    await expect(fixture.settle(client.replay(0)[Symbol.asyncIterator]().next())).rejects.toThrow('checksum mismatch');
  });

  it.each([false, true])('leaves a recording readable after the tools: isProtected=%s', async (isProtected) => {
    const fixture = await recorded(isProtected);
    const yes = async () => true;
    const call = {
      platform: fixture.platform(),
      directory: ARCHIVE_DIRECTORY,
      print: () => undefined,
      confirm: yes,
      promptToContinue: yes,
      isForced: false,
    };
    await fixture.settle(addChecksums(call, { checksum }));
    expect(await fixture.settle(verify(call, { checksum }))).toBe(true);
    await fixture.startArchive();
    const messages = await replayMessages(fixture, await RawArchiveClient.connect(fixture), 0);
    expect(messages).toEqual(messagesFrom(0, MESSAGE_COUNT));
  });

  it.each([
    [{ checksum: (async () => 1) as never }, 'checksum must be synchronous'],
    [{ checksum: (() => 'text') as never }, 'must be a function that returns an integer'],
    [
      { checksum, threadingMode: 'DEDICATED', callingThread: 'cooperative' },
      'specify the module that creates the checksum',
    ],
    [{ recordChecksum: 'CRC-33' }, 'aeron.archive.record.checksum=CRC-33'],
  ] as const)('is rejected at the start if it could not work: %j', async (options, problem) => {
    await expect(ArchiveFixture.open(options)).rejects.toThrow(problem);
  });
});
