// SPDX-License-Identifier: Apache-2.0

import { isAeronError } from '@aeron/core/internal';
import { SeededRandom } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../../tests/support/seed.ts';
import { ArchiveFixture } from '../../testing/archive-fixture.ts';
import { corruptRequest, randomRequest } from '../../testing/hostile-requests.ts';
import { RawArchiveClient } from '../../testing/raw-archive-client.ts';
import { messagesFrom, recordStream, replayMessages } from '../../testing/recorded-streams.ts';

const REQUESTS = 500;
const CLIENTS = 20;

describe('an archive', () => {
  it.each([
    ['senseless', randomRequest],
    ['corrupt', corruptRequest],
  ])('survives %s requests of every kind, and serves others meanwhile', async (_name, createRequest) => {
    const fixture = await ArchiveFixture.open({ maxConcurrentRecordings: 100_000, maxConcurrentReplays: 100 });
    const honest = await RawArchiveClient.connect(fixture);
    let hostile = await RawArchiveClient.connect(fixture);
    const random = new SeededRandom(seedOf(1));
    for (let count = 1; count <= REQUESTS; count++) {
      hostile.sendBytes(createRequest(random, hostile.controlSessionId));
      await fixture.tick();
      hostile.poll();
      if (count % 100 === 0) {
        expect(BigInt(await honest.requestOk('ArchiveIdRequest'))).toBe(fixture.archive.archiveId);
        hostile = await RawArchiveClient.connect(fixture); // the old session may have been closed
      }
    }
    expect(fixture.errors.filter((error) => !isAeronError(error))).toEqual([]);
    const { recordingId } = await recordStream(fixture, honest, { streamId: 777 });
    expect(await replayMessages(fixture, honest, recordingId)).toEqual(messagesFrom(0, 100));
  });

  it('evicts clients that connect and leave, one after the other', async () => {
    const fixture = await ArchiveFixture.open();
    const honest = await RawArchiveClient.connect(fixture);
    for (let count = 0; count < CLIENTS; count++) {
      const client = await RawArchiveClient.open(fixture);
      client.offerConnect();
      await fixture.tick();
      void client.aeron.close();
    }
    const countSessions = (): number => {
      let count = 0;
      honest.aeron.countersReader.forEachMetadata((_id, typeId) => {
        count += typeId === 113 ? 1 : 0;
      });
      return count;
    };
    await fixture.until(() => countSessions() === 1);
    expect(BigInt(await honest.requestOk('ArchiveIdRequest'))).toBe(fixture.archive.archiveId);
  });
});
