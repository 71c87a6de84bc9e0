// SPDX-License-Identifier: Apache-2.0

import { SeededRandom } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../../tests/support/seed.ts';
import { variants } from '../../../../../tests/support/variants.ts';
import { ArchiveFixture } from '../../testing/archive-fixture.ts';
import { ArchiveClient } from '../archive-client.ts';
import type { RecordedPublication } from '../recording/recorded-publication.ts';
import { type Checkpoint, CheckpointFile, MAX_CONCURRENT_SAVES } from './checkpoint.ts';
import type { ConsumeOptions } from './consumer.ts';

const CHANNEL = 'aeron:ipc?term-length=64k';
const STREAM_ID = 1001;
const NAME = 'billing';
const SEEDS = variants([1, 2, 3, 4], (seed) => seed === 1);

describe('a named consumer', () => {
  let fixture: ArchiveFixture;
  let archive: ArchiveClient;

  const open = async (seed = 1): Promise<void> => {
    fixture = await ArchiveFixture.open({}, seed);
    archive = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect() }));
  };

  const publish = async ({ publication, recording }: RecordedPublication, ...messages: string[]): Promise<void> => {
    for (const message of messages) {
      const position = await fixture.settle(publication.offerAsync(message));
      await fixture.settle(archive.awaitRecorded(recording.recordingId, position));
    }
  };

  /** Reads and processes this many messages, and then stops. */
  const consume = async (count: number, options: Partial<ConsumeOptions> = {}, recordingId = 0): Promise<string[]> => {
    const texts: string[] = [];
    const controller = new AbortController();
    const { signal } = controller;
    const messages = archive.consume(recordingId, { name: NAME, signal, ...options })[Symbol.asyncIterator]();
    while (texts.length < count) {
      const { value } = await fixture.settle(messages.next());
      texts.push(value?.text() ?? 'end');
    }
    const another = messages.next().catch(() => undefined); // requesting it marks the previous message as processed
    await fixture.advance(10);
    controller.abort();
    await fixture.settle(another);
    await fixture.settle(Promise.resolve(messages.return?.(undefined)));
    return texts;
  };

  it('resumes where it stopped, across restarts of the publisher', async () => {
    await open();
    const first = await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    await publish(first, 'a', 'b', 'c');
    expect(await consume(2)).toEqual(['a', 'b']);
    first.publication.close();
    const second = await fixture.settle(archive.extendRecording(0));
    await publish(second, 'd');
    expect(await consume(2)).toEqual(['c', 'd']);
    second.publication.close();
    const resumed = await fixture.settle(archive.extendRecording(second.recording.recordingId));
    await publish(resumed, 'e', 'f');
    expect(await consume(1)).toEqual(['e']);
    expect(await consume(1)).toEqual(['f']);
    expect(await consume(6, { name: 'another' })).toEqual(['a', 'b', 'c', 'd', 'e', 'f']);
  });

  it('does not redeliver a message whose handler finished after the abort', async () => {
    await open();
    await publish(await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID)), 'a', 'b');
    const controller = new AbortController();
    const messages = archive.consume(0, { name: NAME, signal: controller.signal })[Symbol.asyncIterator]();
    await fixture.settle(messages.next());
    controller.abort();
    await expect(fixture.settle(messages.next())).rejects.toBe(controller.signal.reason);
    expect(await consume(1)).toEqual(['b']);
  });

  it('redelivers a message that was not processed', async () => {
    await open();
    await publish(await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID)), 'a', 'b');
    const failing = (async () => {
      for await (const message of archive.consume(0, { name: NAME })) {
        if (message.text() === 'b') {
          throw new Error('can not deal with it');
        }
      }
    })();
    await expect(fixture.settle(failing)).rejects.toThrow('can not deal with it');
    expect(await consume(1)).toEqual(['b']);
  });

  it('can start with what is recorded from now on', async () => {
    await open();
    const recorded = await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    await publish(recorded, 'old');
    const consuming = consume(2, { from: 'now' });
    await fixture.advance(100);
    await publish(recorded, 'new', 'newer');
    expect(await consuming).toEqual(['new', 'newer']);
  });

  it('keeps reading although the system clock jumps back', async () => {
    await open();
    const first = await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    await publish(first, 'a');
    fixture.host.setClockBy(-15_000);
    first.publication.close();
    const second = await fixture.settle(archive.extendRecording(0));
    await publish(second, 'b');
    second.publication.close();
    await fixture.poll(async () => (await archive.getStopPosition(second.recording.recordingId)) >= 0);
    expect(await consume(2)).toEqual(['a', 'b']);
  });

  it('rejects a second loop with its name, until the first has ended or its process is killed', async () => {
    await open();
    await publish(await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID)), 'a', 'b');
    const platform = fixture.platform();
    const other = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect(), platform }));
    await fixture.settle(other.consume(0, { name: NAME })[Symbol.asyncIterator]().next());
    const rejection = /the consumer name is in use by another reader: name=billing .* use a topic/;
    await expect(consume(1)).rejects.toThrow(rejection);
    await expect(consume(1, { loadCheckpoint: () => undefined })).rejects.toThrow(rejection);
    expect(await consume(1, { name: 'another' })).toEqual(['a']);
    platform.crash();
    expect(await consume(1)).toEqual(['a']);
    expect(await consume(1)).toEqual(['b']);
  });

  it('rejects its name on another feed, and keeps its position in its own feed', async () => {
    await open();
    await publish(await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID)), 'order 1', 'order 2');
    await publish(await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID + 1)), 'refund 1', 'refund 2');
    expect(await consume(1)).toEqual(['order 1']);
    await expect(consume(1, {}, 1)).rejects.toMatchObject({ code: 'CONFIGURATION', fields: { recordingId: 0 } });
    expect(await consume(1)).toEqual(['order 2']);
  });

  it('gives each name its own files, also where file names ignore case', async () => {
    await open();
    await publish(await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID)), 'order 1');
    const names = ['sales', 'Sales', 'SALES', '+sales', '%2bsales', 'é', 'É', 'e\u0301'];
    for (const name of names) {
      expect(await consume(1, { name, checkpoints: '/consumers' })).toEqual(['order 1']);
    }
    const fileNames = fixture.platform().files.list('/consumers');
    expect(new Set(fileNames.map((name) => name.toLowerCase().normalize())).size).toBe(2 * names.length);
  });

  it('fails with a working fix when retention has deleted its position', async () => {
    await open();
    const recorded = await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    await publish(recorded, 'first');
    await consume(1, { checkpoints: '/consumers' });
    await publish(recorded, ...new Array(40).fill('x'.repeat(7000)));
    await fixture.settle(archive.applyRetention({ maxAgeMs: 0 }));
    const message = expect.stringContaining('delete /consumers/billing.checkpoint');
    await expect(consume(1, { checkpoints: '/consumers' })).rejects.toMatchObject({
      reason: 'INVALID_START_POSITION',
      message,
    });
    fixture.platform().files.deleteFile('/consumers/billing.checkpoint');
    expect(await consume(1, { checkpoints: '/consumers' })).toEqual(['x'.repeat(7000)]);

    recorded.publication.close();
    await fixture.poll(async () => (await archive.applyRetention({ maxCount: 0 })).some(({ isDeleted }) => isDeleted));
    await expect(consume(1, { checkpoints: '/consumers' })).rejects.toMatchObject({
      reason: 'RECORDING_NOT_FOUND',
      message,
    });
  });

  it('has an intact checkpoint after a power failure', async () => {
    await open();
    const fingerprint = { sessionId: 0, spans: [] };
    const checkpoint = { recordingId: 3, streamId: 1, initialTermId: 2, startTimestamp: 1, position: 64, fingerprint };
    await fixture.settle(new CheckpointFile(fixture.platform(), '/consumers', NAME).save(checkpoint));
    for (const directory of ['/', '/consumers']) {
      fixture.platform().files.syncDirectory(directory);
    }
    fixture.losePower('lost');
    expect(new CheckpointFile(fixture.platform(), '/consumers', NAME).load()).toEqual(checkpoint);
  });

  it('staggers its saves with many other consumers, except for its first checkpoint', async () => {
    await open();
    await publish(await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID)), 'a', 'b');
    const { files } = archive.config.platform;
    const { faults } = fixture.host.disk;
    const names = Array.from({ length: MAX_CONCURRENT_SAVES + 2 }, (_, i) => `${NAME}-${i}`);
    const loops = names.map((name) => archive.consume(0, { name, checkpoints: '/consumers' })[Symbol.asyncIterator]());
    const readNext = () => fixture.settle(Promise.all(loops.map(async (loop) => (await loop.next()).value?.position)));
    faults.syncMs = 200;
    const positions = await readNext();
    expect(files.pendingSyncCount).toBe(names.length);
    await fixture.advance(3 * faults.syncMs, 10);

    await readNext();
    let peakCount = 0;
    fixture.invoke({
      invoke: () => {
        peakCount = Math.max(peakCount, files.pendingSyncCount);
        return 0;
      },
    });
    faults.syncMs = 5;
    await fixture.settle(Promise.all(loops.map((loop) => loop.return(undefined))));
    expect(peakCount).toBe(MAX_CONCURRENT_SAVES);
    const saved = names.map((name) => new CheckpointFile(fixture.platform(), '/consumers', name).load());
    expect(saved).toMatchObject(positions.map((position) => ({ position })));
  });

  it('rejects what is not a checkpoint, and a call without a name', async () => {
    await open();
    await expect(consume(1, { loadCheckpoint: () => ({ position: 1 }) as Checkpoint })).rejects.toThrow(
      'invalid consumer checkpoint',
    );
    expect(() => archive.consume(0, {} as never)).toThrow('name=undefined');
  });

  it.each(SEEDS)('processes each message once, if its checkpoint is kept with the results: seed %i', async (seed) => {
    await open(seed);
    const random = new SeededRandom(seedOf(seed));
    const results: string[] = [];
    let checkpoint: Checkpoint | undefined;
    const work = async (signal: AbortSignal): Promise<void> => {
      const consumer = archive.consume(0, { name: NAME, loadCheckpoint: () => checkpoint, signal });
      for await (const message of consumer) {
        results.push(message.text());
        ({ checkpoint } = consumer);
      }
    };
    const expected: string[] = [];
    let publisher = await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    for (let round = 0; round < 12; round++) {
      const controller = new AbortController();
      const working = work(controller.signal).catch(() => undefined);
      const messages = Array.from({ length: random.nextInt(10) }, (_, i) => String(expected.length + i));
      expected.push(...messages);
      await publish(publisher, ...messages);
      if (random.chance(0.5)) {
        publisher.publication.close();
        publisher = await fixture.settle(archive.extendRecording(0));
      }
      await fixture.advance(random.nextInt(1000));
      controller.abort();
      await fixture.settle(working);
    }
    const controller = new AbortController();
    const working = work(controller.signal).catch(() => undefined);
    await fixture.until(() => results.length >= expected.length);
    await fixture.advance(1000);
    controller.abort();
    await fixture.settle(working);
    expect(results).toEqual(expected);
  });
});
