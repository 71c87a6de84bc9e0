// SPDX-License-Identifier: Apache-2.0
import { SeededRandom } from '@aeron/core/testing';
import { ArchiveStage } from '../../testing/archive-stage.ts';
import { ArchiveClient } from '../archive-client.ts';
import type { RecordedPublication } from '../recording/recorded-publication.ts';
import { type Checkpoint, CheckpointFiles, type CheckpointStore } from './checkpoint.ts';
import type { ConsumeOptions } from './consumed-recording.ts';

const CHANNEL = 'aeron:ipc?term-length=64k';
const STREAM_ID = 1001;
const NAME = 'billing';
const SEEDS = [1, 2, 3, 4];

describe('a named consumer', () => {
  let stage: ArchiveStage;
  let archive: ArchiveClient;

  const open = async (seed = 1): Promise<void> => {
    stage = await ArchiveStage.open({}, seed);
    archive = await stage.settle(ArchiveClient.connect({ aeron: stage.connect() }));
  };

  const publish = async ({ publication, recording }: RecordedPublication, ...messages: string[]): Promise<void> => {
    for (const message of messages) {
      const position = await stage.settle(publication.offerAsync(message));
      await stage.settle(archive.awaitRecorded(recording.recordingId, position));
    }
  };

  /** Reads so many messages, deals with all of them, and ends. */
  const consume = async (count: number, options: Partial<ConsumeOptions> = {}): Promise<string[]> => {
    const texts: string[] = [];
    const controller = new AbortController();
    const { signal } = controller;
    const messages = archive.consume({ name: NAME, streamId: STREAM_ID, signal, ...options })[Symbol.asyncIterator]();
    while (texts.length < count) {
      const { value } = await stage.settle(messages.next());
      texts.push(value?.text() ?? 'end');
    }
    const another = messages.next().catch(() => undefined); // by asking for it, the last one has been dealt with
    await stage.advance(10);
    controller.abort();
    await stage.settle(another);
    await stage.settle(Promise.resolve(messages.return?.(undefined)));
    return texts;
  };

  it('goes on where it has ended, over restarts of the publisher', async () => {
    await open();
    const first = await stage.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    await publish(first, 'a', 'b', 'c');
    expect(await consume(2)).toEqual(['a', 'b']);
    first.publication.close();
    const second = await stage.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    await publish(second, 'd');
    expect(await consume(2)).toEqual(['c', 'd']);
    second.publication.close();
    const resumed = await stage.settle(archive.resumeRecording(second.recording.recordingId));
    await publish(resumed, 'e', 'f');
    expect(await consume(1)).toEqual(['e']);
    expect(await consume(1)).toEqual(['f']);
    expect(await consume(6, { name: 'another' })).toEqual(['a', 'b', 'c', 'd', 'e', 'f']);
  });

  it('reads a message again that was not dealt with', async () => {
    await open();
    await publish(await stage.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID)), 'a', 'b');
    const failing = (async () => {
      for await (const message of archive.consume({ name: NAME, streamId: STREAM_ID })) {
        if (message.text() === 'b') {
          throw new Error('can not deal with it');
        }
      }
    })();
    await expect(stage.settle(failing)).rejects.toThrow('can not deal with it');
    expect(await consume(1)).toEqual(['b']);
  });

  it('can begin with what is recorded from now on', async () => {
    await open();
    const recorded = await stage.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    await publish(recorded, 'old');
    const consuming = consume(2, { from: 'now' });
    await stage.advance(100);
    await publish(recorded, 'new', 'newer');
    expect(await consuming).toEqual(['new', 'newer']);
  });

  it('reads on although the system clock jumps back', async () => {
    await open();
    const first = await stage.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    await publish(first, 'a');
    stage.host.setClockBy(-15_000);
    first.publication.close();
    const second = await stage.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    await publish(second, 'b');
    second.publication.close();
    await stage.poll(async () => (await archive.getStopPosition(second.recording.recordingId)) >= 0);
    expect(await consume(2)).toEqual(['a', 'b']);
  });

  it('reports recordings that came and went while it was stopped', async () => {
    await open();
    const onError = jest.fn();
    const record = async (text: string): Promise<void> => {
      const recorded = await stage.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
      await publish(recorded, text);
      recorded.publication.close();
      await stage.poll(async () => (await archive.getStopPosition(recorded.recording.recordingId)) >= 0);
    };
    await record('a');
    await consume(1, { onError });
    await record('b');
    await record('c');
    await stage.settle(archive.purgeRecording(1));
    expect(await consume(1, { onError })).toEqual(['c']);
    expect(onError.mock.calls.join()).toContain('consumer=billing count=1 fromRecordingId=1');
  });

  it('reports a recording that lost its oldest segments while it was stopped', async () => {
    await open();
    const onError = jest.fn();
    await consume(0, { onError });
    const recorded = await stage.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    await publish(recorded, ...new Array(40).fill('x'.repeat(7000)));
    await stage.settle(archive.purgeSegments(0, 256 * 1024));
    await consume(1, { name: 'new', onError });
    expect(onError).not.toHaveBeenCalled();
    await consume(1, { onError });
    expect(onError.mock.calls.join()).toContain('consumer=billing recordingId=0 startPosition=262144');
  });

  it('has a whole checkpoint after a power failure', async () => {
    await open();
    const checkpoint = { nextRecordingId: 3, recordings: [] };
    await stage.settle(new CheckpointFiles(stage.platform(), '/consumers').save(NAME, checkpoint));
    for (const directory of ['/', '/consumers']) {
      stage.platform().files.syncDirectory(directory);
    }
    stage.losePower('lost');
    expect(await new CheckpointFiles(stage.platform(), '/consumers').load(NAME)).toEqual(checkpoint);
  });

  it('says if a recording was deleted before it was consumed', async () => {
    await open();
    const { publication, recording } = await stage.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    await publish({ publication, recording }, 'a', 'b');
    await consume(1);
    const kept: Checkpoint = {
      nextRecordingId: 1,
      recordings: [
        {
          recordingId: 7,
          position: 64,
          startTimestamp: 1,
          stopTimestamp: -1,
          fingerprint: { sessionId: 0, spans: [] },
          isFinished: false,
        },
      ],
    };
    const checkpoints: CheckpointStore = { load: async () => kept, save: async () => undefined };
    await expect(consume(1, { checkpoints })).rejects.toMatchObject({ reason: 'RECORDING_NOT_FOUND' });
  });

  it.each(SEEDS)('deals with each message once, if its checkpoint is kept with the results: seed %i', async (seed) => {
    await open(seed);
    const random = new SeededRandom(seed);
    const results: string[] = [];
    let checkpoint: Checkpoint | undefined;
    const checkpoints: CheckpointStore = { load: async () => checkpoint, save: async () => undefined };
    const work = async (signal: AbortSignal): Promise<void> => {
      const consumer = archive.consume({ name: NAME, streamId: STREAM_ID, checkpoints, signal });
      for await (const message of consumer) {
        results.push(message.text());
        ({ checkpoint } = consumer);
      }
    };
    const expected: string[] = [];
    const publishers: (RecordedPublication | undefined)[] = [undefined, undefined];
    for (let round = 0; round < 12; round++) {
      const controller = new AbortController();
      const working = work(controller.signal).catch(() => undefined);
      for (const [index, publisher] of publishers.entries()) {
        const restarted = publisher ?? (await stage.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID)));
        const messages = Array.from({ length: random.nextInt(10) }, (_, i) => `${index} ${expected.length + i}`);
        expected.push(...messages);
        await publish(restarted, ...messages);
        const mustEnd = random.chance(0.5);
        if (mustEnd) {
          restarted.publication.close();
        }
        publishers[index] = mustEnd ? undefined : restarted;
      }
      await stage.advance(random.nextInt(1000));
      controller.abort();
      await stage.settle(working);
    }
    const controller = new AbortController();
    const working = work(controller.signal).catch(() => undefined);
    await stage.until(() => results.length >= expected.length);
    await stage.advance(1000);
    controller.abort();
    await stage.settle(working);
    const of = (publisher: number, messages: string[]) => messages.filter((text) => text.startsWith(`${publisher} `));
    expect(of(0, results)).toEqual(of(0, expected));
    expect(of(1, results)).toEqual(of(1, expected));
  });
});
