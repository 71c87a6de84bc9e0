// SPDX-License-Identifier: Apache-2.0
/**
 * The model of feeds. A reader gets each recorded message once, and each publisher's messages in their order. A
 * publisher's first message follows all that was recorded before it started. Retention causes an error, never silence.
 */
import * as fc from 'fast-check';
import { ArchiveClient } from '../../../packages/archive/src/client/archive-client.ts';
import type { Checkpoint } from '../../../packages/archive/src/client/following/checkpoint.ts';
import type { RecordedPublication } from '../../../packages/archive/src/client/recording/recorded-publication.ts';
import { ArchiveFixture } from '../../../packages/archive/src/testing/archive-fixture.ts';

jest.setTimeout(120_000);

const CHANNEL = 'aeron:ipc?term-length=64k';
const NAME = 'orders';

const slot = fc.constantFrom(0, 1);
const operation = fc.oneof(
  { weight: 6, arbitrary: fc.record({ type: fc.constant('publish'), slot, extends: fc.boolean() }) },
  { weight: 4, arbitrary: fc.record({ type: fc.constant('close'), slot }) },
  { weight: 3, arbitrary: fc.record({ type: fc.constant('toggleConsumer') }) },
  { weight: 2, arbitrary: fc.record({ type: fc.constant('wait') }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('retain') }) },
);
type Operation = typeof operation extends fc.Arbitrary<infer Value> ? Value : never;

interface Sent {
  readonly recordingId: number;
  readonly isFirst: boolean;
  isDeleted?: boolean;
}

/** What one application has read, over all its runs. */
class Reading {
  readonly numbers: number[] = [];
  hasGap = false;
  failure: unknown;
  readonly #sent: readonly Sent[];
  /** The recording at which a run started, if that run failed before the application had read any message. */
  #failedStartId = Infinity;

  constructor(sent: readonly Sent[]) {
    this.#sent = sent;
  }

  async run(messages: AsyncIterable<{ text(): string; skippedBytes: number }>, onMessage = () => {}): Promise<void> {
    const oldestId = this.#sent.find(({ isDeleted }) => !isDeleted)?.recordingId ?? 0;
    try {
      for await (const message of messages) {
        this.numbers.push(Number(message.text()));
        this.hasGap ||= message.skippedBytes > 0;
        onMessage();
      }
    } catch (error) {
      if ((error as Error).name !== 'AbortError') {
        this.failure = error;
        this.#failedStartId = this.numbers.length === 0 ? Math.min(this.#failedStartId, oldestId) : this.#failedStartId;
      }
    }
  }

  check(): void {
    const { numbers } = this;
    const sent = this.#sent;
    expect(new Set(numbers).size).toBe(numbers.length);
    for (const recording of Map.groupBy(numbers, (each) => sent[each]?.recordingId).values()) {
      expect(recording).toEqual(recording.toSorted((a, b) => a - b));
    }
    // A new reader starts with the oldest recording that is stored.
    const firstId = Math.min(this.#failedStartId, ...numbers.map((each) => sent[each]?.recordingId as number));
    const missing = sent.filter(
      (each, number) => !numbers.includes(number) && !(each.isDeleted && each.recordingId < firstId),
    );
    if (this.failure === undefined) {
      expect(missing.filter(({ isDeleted }) => !isDeleted)).toEqual([]);
      // Only a later message can report a gap.
      const lastId = Math.max(...numbers.map((each) => sent[each]?.recordingId as number));
      expect(this.hasGap).toBe(missing.some(({ recordingId }) => recordingId < lastId));
    } else {
      expect(this.failure).toMatchObject({ reason: 'RECORDING_NOT_FOUND' });
      expect(missing.some(({ isDeleted }) => isDeleted)).toBe(true);
    }
    for (const [index, number] of numbers.entries()) {
      const { recordingId, isFirst } = sent[number] as Sent;
      const overtaken = numbers
        .slice(index)
        .filter((each) => each < number && Number(sent[each]?.recordingId) < recordingId);
      expect(isFirst ? overtaken.filter((each) => each < startsOf(sent, recordingId)) : []).toEqual([]);
    }
  }
}

const startsOf = (sent: readonly Sent[], id: number): number => sent.findIndex(({ recordingId }) => recordingId === id);

async function check(operations: readonly Operation[], source: string | number): Promise<void> {
  const fixture = await ArchiveFixture.open({ segmentFileLength: '64k' });
  const archive = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect(), errorHandler() {} }));
  const publishers = new Map<number, RecordedPublication>();
  /** The last recording of each slot. */
  const lastIds = new Map<number, number>();
  const sent: Sent[] = [];
  const [consumed, replayed] = [new Reading(sent), new Reading(sent)];
  const ended = new AbortController();
  let checkpoint: Checkpoint | undefined;
  let running: { readonly stop: AbortController; readonly done: Promise<void> } | undefined;
  const toggleConsumer = async (): Promise<void> => {
    if (running === undefined) {
      const stop = new AbortController();
      // An id must exist when a new consumer starts.
      const feed = checkpoint === undefined ? NAME : source;
      const consumer = archive.consume(feed, { name: 'a', loadCheckpoint: () => checkpoint, signal: stop.signal });
      const save = (): void => {
        checkpoint = JSON.parse(JSON.stringify(consumer.checkpoint));
      };
      running = { stop, done: consumed.run(consumer, save) };
    } else {
      running.stop.abort();
      await fixture.settle(running.done);
      running = undefined;
    }
  };
  const replaying = replayed.run(archive.replay(NAME, { end: 'never', signal: ended.signal }));
  for (const each of operations) {
    if (each.type === 'publish') {
      const lastId = lastIds.get(each.slot) ?? -1;
      const isRecent = lastId >= Math.max(0, ...lastIds.values()) - 3;
      const extendsLast = each.extends && isRecent && sent.some((one) => one.recordingId === lastId && !one.isDeleted);
      const add = () =>
        extendsLast ? archive.extendRecording(lastId) : archive.addRecordedPublication(CHANNEL, 1, { name: NAME });
      const publisher = publishers.get(each.slot) ?? (await fixture.settle(add()));
      const { recordingId } = publisher.recording;
      publishers.set(each.slot, publisher);
      lastIds.set(each.slot, recordingId);
      const number = sent.push({ recordingId, isFirst: startsOf(sent, recordingId) < 0 }) - 1;
      const position = await fixture.settle(publisher.publication.offerAsync(String(number)));
      await fixture.settle(archive.awaitRecorded(recordingId, position));
    } else if (each.type === 'close') {
      const publisher = publishers.get(each.slot);
      publishers.delete(each.slot);
      publisher?.publication.close();
      await fixture.poll(
        async () => !publisher || (await archive.getStopPosition(publisher.recording.recordingId)) >= 0,
      );
    } else if (each.type === 'toggleConsumer') {
      await toggleConsumer();
    } else if (each.type === 'wait') {
      await fixture.advance(1200, 10);
    } else {
      const results = await fixture.settle(archive.applyRetention({ maxCount: 1 }));
      for (const one of sent) {
        one.isDeleted ||= results.some(({ recordingId, isDeleted }) => isDeleted && recordingId === one.recordingId);
      }
    }
  }
  await (running ?? toggleConsumer());
  await fixture.advance(3000, 5);
  await toggleConsumer();
  ended.abort();
  await fixture.settle(replaying);
  consumed.check();
  replayed.check();
}

it('the readers of a feed agree with their model', async () => {
  const operations = fc.array(operation, { minLength: 4, maxLength: 24, size: 'max' });
  await fc.assert(fc.asyncProperty(operations, fc.constantFrom<string | number>(NAME, 0), check), { numRuns: 25 });
});

it('a new consumer whose first recording is deleted as it starts agrees with the model', async () => {
  const publish = { type: 'publish', slot: 0, extends: false } as const;
  await check([publish, { type: 'close', slot: 0 }, publish, { type: 'toggleConsumer' }, { type: 'retain' }], NAME);
});
