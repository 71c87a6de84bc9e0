// SPDX-License-Identifier: Apache-2.0
/** A recording can change between a reader's check and the start of the replay. */
import { ArchiveFixture } from '../../testing/archive-fixture.ts';
import { ArchiveClient } from '../archive-client.ts';

const CHANNEL = 'aeron:ipc?term-length=64k';
const STREAM_ID = 1001;
const READER_COUNT = 20;

it.each(['now', 'a position'])(
  'readers that start from %s while the publisher closes get the next message',
  async (start) => {
    const fixture = await ArchiveFixture.open();
    const archive = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect() }));
    const publish = async (text: string) => {
      const { publication } = await fixture.settle(
        archive.addRecordedPublication(CHANNEL, STREAM_ID, { extendLatest: true }),
      );
      await fixture.settle(archive.awaitRecorded(0, await fixture.settle(publication.offerAsync(text))));
      return publication;
    };
    const readOne = async (position: number): Promise<unknown> => {
      for await (const message of archive.replay(0, { from: start === 'now' ? 'now' : position, end: 'never' })) {
        return message.text();
      }
      return 'ended';
    };
    let publication = await publish('first');
    // Each reader starts one step later, relative to the close.
    for (let delayMs = -READER_COUNT / 2; delayMs < READER_COUNT / 2; delayMs++) {
      const { position } = publication;
      if (delayMs < 0) {
        publication.close();
        await fixture.advance(-delayMs);
      }
      const reading = readOne(position).catch((error) => error);
      await fixture.advance(Math.max(0, delayMs));
      publication.close();
      await fixture.advance(100);
      await fixture.poll(async () => (await archive.getStopPosition(0)) >= 0);
      publication = await publish(`after ${delayMs}`);
      expect(await fixture.settle(reading)).toBe(`after ${delayMs}`);
    }
  },
);
