// SPDX-License-Identifier: Apache-2.0
// The processes of a robot. A message is filled with its sequence number, so a torn message shows. Each role prints a
// JSON report on SIGUSR2.
import { setTimeout as sleep } from 'node:timers/promises';
import { ArchiveClient } from '@aeron/archive/client';
import { Aeron } from '@aeron/client';

const [role, aeronDirectoryName, channel, sensorsText] = process.argv.slice(2);
/** Each is `{ streamId, length, hertz }`. Without `hertz`, the sensor publishes as fast as it can. */
const sensors = JSON.parse(sensorsText);
const report = { counts: {}, last: {}, positions: {}, rejected: [], gaps: [], skippedBytes: 0, faults: [] };
const options = { aeronDirectoryName, errorHandler: () => undefined };
let isRunning = true;
process.on('SIGUSR2', () => {
  isRunning = false;
  console.log(JSON.stringify(report));
});

async function publish(publication, { streamId, length, hertz }) {
  const words = new Int32Array(length / 4);
  const startMs = performance.now();
  for (let sequence = 1; isRunning; sequence++) {
    const message = new Uint8Array(words.fill(sequence).buffer);
    if (hertz === undefined || sequence === 1) {
      await publication.offerAsync(message);
    } else {
      let result = publication.offer(message);
      result = result === -3 ? publication.offer(message) : result; // the log has moved to its next term
      if (result < 0) {
        report.rejected.push({ streamId, sequence, result });
        await publication.offerAsync(message);
      }
    }
    report.last[streamId] = sequence;
    report.positions[streamId] = publication.position;
    const waitMs = hertz === undefined ? 0 : startMs + (1000 * sequence) / hertz - performance.now();
    if (waitMs > 0) {
      await sleep(waitMs);
    }
  }
}

async function read(subscription, { streamId, length }) {
  let end;
  for await (const { data, position, skippedBytes } of subscription) {
    const sequence = data.readInt32LE();
    const previous = report.last[streamId];
    const isWhole = data.length === length && data.subarray(4).equals(data.subarray(0, -4));
    const isInOrder =
      previous === undefined || (skippedBytes > 0 ? sequence > previous + 1 : sequence === previous + 1);
    if (!isWhole || !isInOrder || skippedBytes > position - end) {
      report.faults.push({ streamId, sequence, previous, skippedBytes, isWhole });
    }
    end = position;
    report.skippedBytes += skippedBytes;
    report.last[streamId] = sequence;
    report.counts[streamId] = (report.counts[streamId] ?? 0) + 1;
  }
}

if (role === 'read') {
  await Aeron.run(options, async (aeron) => {
    const subscriptions = await Promise.all(sensors.map(({ streamId }) => aeron.addSubscription(channel, streamId)));
    console.error('ready');
    await Promise.all(sensors.map((sensor, index) => read(subscriptions[index], sensor)));
  });
} else {
  const archive = role === 'record' ? await ArchiveClient.connect(options) : undefined;
  const aeron = (archive?.aeron ?? (await Aeron.connect(options))).ref();
  const add = async ({ streamId }) => {
    const onGap = (gap) => report.gaps.push({ streamId, ...gap });
    return archive === undefined
      ? aeron.addPublication(channel, streamId)
      : (await archive.addRecordedPublication(channel, streamId, { waitForArchive: false, onGap })).publication;
  };
  const publications = await Promise.all(sensors.map(add));
  console.error('ready');
  await Promise.all(sensors.map((sensor, index) => publish(publications[index], sensor)));
  console.error('stopped');
}
