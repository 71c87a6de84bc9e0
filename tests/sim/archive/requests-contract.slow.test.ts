// SPDX-License-Identifier: Apache-2.0
/**
 * The model of a request to record. From the request to its withdrawal, each message of each publisher is recorded
 * once, unless the archive is down. A recording starts at the slowest subscriber, so it may also have what that had not
 * read at the request. Nothing else is recorded, and nothing twice.
 */
import { ArchiveClient } from '@aeron/archive';
import { ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import type { ExclusivePublication } from '@aeron/client';
import * as fc from 'fast-check';

jest.setTimeout(120_000);

const CHANNEL = 'aeron:ipc?term-length=64k';
const STREAM_ID = 1;
const OPERATIONS = ['request', 'request', 'exit', 'withdraw', 'join', 'leave', 'stop', 'kill', 'lag'] as const;

async function check(operations: readonly (typeof OPERATIONS)[number][], lagsAtFirst: boolean): Promise<void> {
  const fixture = await ArchiveFixture.open();
  const aeron = fixture.connect();
  const connect = () => fixture.settle(ArchiveClient.connect({ aeron: fixture.connect(), errorHandler() {} }));
  const join = () => fixture.settle(aeron.addExclusivePublication(CHANNEL, STREAM_ID));
  const subscription = await fixture.settle(aeron.addSubscription(CHANNEL, STREAM_ID));
  let isLagging = lagsAtFirst;
  fixture.invoke({ invoke: () => (isLagging ? 0 : subscription.poll(() => undefined, 100)) });
  const publishers: ExclusivePublication[] = [await join()];
  const expected: string[] = [];
  const optional = new Set<string>();
  let unread: string[] = [];
  let requester: ArchiveClient | undefined;
  let isRequested = false;
  for (const [step, operation] of operations.entries()) {
    if (operation === 'request' && !isRequested) {
      requester ??= await connect();
      await fixture.settle(requester.startRecording(CHANNEL, STREAM_ID));
      isRequested = true;
      unread.forEach((text) => void optional.add(text));
    } else if (operation === 'lag') {
      isLagging = !isLagging;
    } else if (operation === 'exit' && requester !== undefined) {
      await fixture.settle(requester.close());
      requester = undefined;
    } else if (operation === 'withdraw') {
      const other = await connect();
      expect(await fixture.settle(other.tryStopRecording(CHANNEL, STREAM_ID))).toBe(isRequested);
      await fixture.settle(other.close());
      isRequested = false;
    } else if (operation === 'join') {
      publishers.push(await join());
    } else if (operation === 'leave' && publishers.length > 1) {
      publishers.shift()?.close();
      await fixture.advance(2500, 50);
    } else if (operation === 'stop' || operation === 'kill') {
      await (operation === 'kill' ? fixture.killArchive() : fixture.stopArchive());
      await fixture.until(() => !requester?.isConnected, 30_000, 50);
      await fixture.startArchive();
      await fixture.until(() => requester?.isConnected !== false, 30_000, 5);
    }
    await fixture.advance(60, 2);
    for (const publisher of publishers) {
      const text = `step ${step} of ${publisher.sessionId}`;
      await fixture.settle(publisher.offerAsync(text));
      (isRequested ? expected : unread).push(text);
    }
    await fixture.advance(60, 2);
    unread = isLagging ? unread : [];
  }
  const reader = await connect();
  const recorded: string[] = [];
  for (const { recordingId } of await fixture.settle(Array.fromAsync(reader.recordings()))) {
    recorded.push(...(await fixture.settle(Array.fromAsync(reader.replay(recordingId), (each) => each.text()))));
  }
  expect(recorded.toSorted()).toEqual([...expected, ...optional.intersection(new Set(recorded))].toSorted());
}

it('a request to record agrees with its model', async () => {
  const operations = fc.array(fc.constantFrom(...OPERATIONS), { maxLength: 10, size: 'max' });
  await fc.assert(fc.asyncProperty(operations, fc.boolean(), check), { numRuns: 30 });
});
