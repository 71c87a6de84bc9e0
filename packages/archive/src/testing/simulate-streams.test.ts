// SPDX-License-Identifier: Apache-2.0
import { simulateStreams } from './simulate-streams.ts';

it.each(['aeron:ipc', 'aeron:udp?endpoint=localhost:9000'])('delivers real messages over %s', (channel) =>
  simulateStreams(async ({ aeron }) => {
    const subscription = await aeron.addSubscription(channel, 1);
    const publication = await aeron.addPublication(channel, 1);
    await publication.offerAsync('small');
    await publication.offerAsync(Buffer.alloc(1_000_000));
    publication.close();
    const lengths = [];
    for await (const message of subscription.messages({ endOnDisconnect: true })) {
      lengths.push(message.length);
    }
    expect(lengths).toEqual([5, 1_000_000]);
  }),
);

it('records, and keeps the checkpoint of a consumer on the simulated disk', async () => {
  const texts = await simulateStreams(async ({ archive, advance }) => {
    const { publication, recording } = await archive.addRecordedPublication('aeron:ipc', 1);
    for (const text of ['a', 'b', 'c']) {
      await archive.awaitRecorded(recording.recordingId, await publication.offerAsync(text));
      await advance('1s');
    }
    const seen = [];
    for (const last of ['b', 'c']) {
      for await (const message of archive.consume(recording.recordingId, { name: 'test' })) {
        seen.push(message.text());
        if (message.text() === last) {
          break;
        }
      }
    }
    return seen;
  });
  expect(texts).toEqual(['a', 'b', 'b', 'c']);
});

it('fails with the error of the test, or when the test waits forever', async () => {
  const error = new Error('wrong');
  await expect(simulateStreams(() => Promise.reject(error))).rejects.toBe(error);
  await expect(simulateStreams(() => new Promise(() => undefined), { timeLimitMs: 500 })).rejects.toThrow('500');
});
