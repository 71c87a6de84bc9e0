// SPDX-License-Identifier: Apache-2.0
/** The send and read modes, as an ordinary application uses them. A mode runs until its signal aborts. */
import { Readable, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { setImmediate } from 'node:timers/promises';
import { ArchiveClient } from '@aeron/archive';
import {
  type Aeron,
  type Publication,
  readable,
  readableStream,
  type Subscription,
  writable,
  writableStream,
} from '@aeron/client';
import type { CurveModeId } from '../../curves.ts';
import type { Call } from '../everyday/job-environment.ts';

/** The bytes that may be in flight at a time. Without a limit, 1,000 streams could fill 1,000 logs. */
const WINDOW_LENGTH = 4 << 20;
/** The time for opening the streams of a point. It is not measured. */
export const SET_UP_MS = 120_000;
const MAX_CONCURRENT_OPENS = 50;
const MAX_CALLS = 1000;
const BATCH_COUNT = 100;
const RECORDED_LENGTH = 64 << 20;
const MAX_RECORDED_COUNT = 200_000;

/** One point of a curve, as one of its two threads sees it. */
export interface Point {
  readonly aeron: Aeron;
  readonly channel: string;
  readonly streamIds: readonly number[];
  readonly message: Buffer;
  /** Element 0 counts the bytes that have arrived. Both threads share it. */
  readonly arrived: Float64Array;
  readonly signal: AbortSignal;
  /** A directory on disk. */
  readonly directory: string;
  /** Sends a request to the cluster. */
  readonly call?: Call | undefined;
}

interface CurveMode {
  /** Runs in the measuring thread, and counts what arrives. */
  readonly near: (point: Point) => Promise<unknown>;
  /** Runs in another thread, with its own client. */
  readonly far?: (point: Point) => Promise<unknown>;
  /** With several streams, a window lasts for at least this many messages. */
  readonly roundCount?: number;
}

const iterate = reading(async (subscription, point) => {
  for await (const { length } of subscription.messages({ signal: point.signal })) {
    count(point, length);
  }
});
const offerAsync = sending(
  (publication, { message, signal }) =>
    () =>
      publication.offerAsync(message, { signal }),
);
const requests: CurveMode = { near: request, far: respond };

export const CURVE_MODES: Readonly<Record<CurveModeId, CurveMode>> = {
  await: { near: iterate, far: offerAsync },
  poll: {
    near: reading((subscription, point) => {
      return subscription.startPolling((_buffer, _offset, length) => count(point, length), { signal: point.signal })
        .finished;
    }),
    far: sending(
      (publication, { message }) =>
        () =>
          publication.offer(message) > 0,
    ),
  },
  batch: {
    near: reading(async (subscription, point) => {
      for await (const batch of subscription.batches({ signal: point.signal })) {
        count(point, batch.length * point.message.length);
      }
    }),
    far: sending((publication, { message }) => {
      const batch = Array<Buffer>(Math.min(BATCH_COUNT, Math.ceil(WINDOW_LENGTH / message.length))).fill(message);
      return () => ({ count: Math.max(0, publication.offerBatch(batch)) });
    }),
  },
  node: {
    near: reading((subscription, point) => {
      const sink = new Writable({ write: (chunk, _, done) => done(void count(point, chunk.length)) });
      return pipeline(readable(subscription), sink, { signal: point.signal });
    }),
    far: (point) =>
      forEachPublication(point, (publication) =>
        pipeline(Readable.from(messages(point)), writable(publication), { signal: point.signal }),
      ),
  },
  web: {
    near: reading((subscription, point) => {
      const sink = new WritableStream<Uint8Array>({ write: ({ length }) => count(point, length) });
      return readableStream(subscription).pipeTo(sink, { signal: point.signal });
    }),
    far: sending((publication, { message, signal }) => {
      const writer = writableStream(publication, { signal }).getWriter();
      return () => writer.write(message);
    }),
  },
  request: requests,
  udp: { near: iterate, far: offerAsync },
  'udp-request': requests,
  record: {
    near: archiving(async (archive, point) => {
      const { channel, message, signal, streamIds } = point;
      const streams = await Promise.all(streamIds.map((id) => archive.addRecordedPublication(channel, id)));
      await Promise.all(
        streams.map(({ publication, recording }) =>
          keepCalling(point, streamIds.length, async () =>
            archive.awaitRecorded(recording.recordingId, await publication.offerAsync(message), { signal }),
          ),
        ),
      );
    }),
  },
  replay: {
    near: rereading((archive, { recordingId }, { signal }) => archive.replay(recordingId, { signal })),
    roundCount: MAX_RECORDED_COUNT,
  },
  consume: {
    near: rereading((archive, { recordingId, round }, { directory, signal }) =>
      archive.consume(recordingId, { name: `${recordingId}-${round}`, checkpoints: directory, signal }),
    ),
    roundCount: MAX_RECORDED_COUNT,
  },
  cluster: {
    near: (point) =>
      keepCalling(point, 1, () => {
        const message = Buffer.from(point.message);
        message.writeUInt32LE(nextCallId++);
        return (point.call as Call)(message);
      }),
  },
};

let nextCallId = 0;

function count({ arrived }: Point, length: number): void {
  arrived[0] = (arrived[0] as number) + length;
}

function reading(read: (subscription: Subscription, point: Point) => Promise<unknown>): CurveMode['near'] {
  return async (point) => {
    const { aeron, channel, signal, streamIds } = point;
    const subscriptions = await Promise.all(streamIds.map((id) => aeron.addSubscription(channel, id)));
    await Promise.all(subscriptions.map((subscription) => subscription.waitForImage({ signal })));
    return Promise.all(subscriptions.map((subscription) => read(subscription, point)));
  };
}

async function forEachPublication<T>(point: Point, use: (publication: Publication) => T): Promise<Awaited<T>[]> {
  const { aeron, channel, signal, streamIds } = point;
  const publications = await Promise.all(streamIds.map((id) => aeron.addPublication(channel, id)));
  await Promise.all(publications.map((publication) => publication.waitForSubscriber({ signal })));
  return Promise.all(publications.map(use));
}

/** Tries to send. A promise stands for one message. */
type Send = () => Promise<unknown> | boolean | { readonly count: number };

/** One loop sends on all streams round-robin. */
function sending(prepare: (publication: Publication, point: Point) => Send): CurveMode['near'] {
  return async (point) => {
    const { arrived, message, signal } = point;
    const sends = await forEachPublication(point, (publication) => prepare(publication, point));
    for (let turn = 0, sentLength = 0; !signal.aborted; turn++) {
      const result = sentLength - (arrived[0] as number) <= WINDOW_LENGTH && (sends[turn % sends.length] as Send)();
      const sentCount = result instanceof Promise ? 1 : typeof result === 'boolean' ? Number(result) : result.count;
      sentLength += sentCount * message.length;
      if (result instanceof Promise) {
        await result;
      } else if (sentCount === 0 || turn % 4096 === 0) {
        await setImmediate();
      }
    }
  };
}

/** A source that never ends, and stays within its share of the window. */
async function* messages({ arrived, message, streamIds }: Point): AsyncGenerator<Buffer> {
  for (let sentLength = 0; ; sentLength += message.length * streamIds.length) {
    while (sentLength - (arrived[0] as number) > WINDOW_LENGTH) {
      await setImmediate();
    }
    yield message;
  }
}

/** Keeps this stream's share of the calls in flight. */
async function keepCalling(point: Point, streamCount: number, call: () => Promise<unknown>): Promise<void> {
  const { message, signal } = point;
  const callCount = Math.min(MAX_CALLS, Math.max(2, WINDOW_LENGTH / message.length));
  const loop = async (): Promise<void> => {
    while (!signal.aborted) {
      await call();
      count(point, message.length);
    }
  };
  await Promise.all(Array.from({ length: Math.ceil(callCount / streamCount) }, loop));
}

function requestChannels({ channel }: Point, id: number) {
  const port = Number(/:(\d+)$/.exec(channel)?.[1]);
  const response = Number.isNaN(port) ? {} : { responseChannel: `aeron:udp?control=127.0.0.1:${port + 1}` };
  return { requestChannel: channel, ...response, requestStreamId: id, responseStreamId: -id };
}

async function request(point: Point): Promise<void> {
  const { aeron, message, streamIds } = point;
  const requesters = await Promise.all(streamIds.map((id) => aeron.addRequester(requestChannels(point, id))));
  // The first request opens the stream for the responses. A driver opens streams one after the other, and a responder
  // times out after `sendTimeoutMs`. So the first requests are sent in groups.
  for (let i = 0; i < requesters.length; i += MAX_CONCURRENT_OPENS) {
    const group = requesters.slice(i, i + MAX_CONCURRENT_OPENS);
    await Promise.all(group.map((each) => each.request(message, { timeoutMs: SET_UP_MS })));
  }
  await Promise.all(requesters.map((each) => keepCalling(point, streamIds.length, () => each.request(message))));
}

function respond(point: Point): Promise<unknown> {
  return Promise.all(
    point.streamIds.map(
      async (id) => (await point.aeron.addResponder(requestChannels(point, id), ({ data }) => data)).finished,
    ),
  );
}

function archiving(use: (archive: ArchiveClient, point: Point) => Promise<unknown>): CurveMode['near'] {
  return async (point) => {
    const archive = await ArchiveClient.connect({ aeron: point.aeron, messageTimeoutNs: SET_UP_MS * 1e6 });
    await use(archive, point).finally(() => archive.close());
  };
}

interface Recorded {
  readonly recordingId: number;
  readonly streamId: number;
  readonly round: number;
}

/** Records some messages on each stream, and then reads all streams concurrently, in a loop. */
function rereading(
  open: (archive: ArchiveClient, recorded: Recorded, point: Point) => AsyncIterable<{ readonly length: number }>,
): CurveMode['near'] {
  return archiving(async (archive, point) => {
    const { channel, message, signal, streamIds } = point;
    const messageCount = Math.ceil(Math.min(MAX_RECORDED_COUNT, RECORDED_LENGTH / message.length) / streamIds.length);
    const record = async (streamId: number): Promise<Omit<Recorded, 'round'>> => {
      const { publication, recording } = await archive.addRecordedPublication(channel, streamId);
      for (let i = 0; i < messageCount; i++) {
        await publication.offerAsync(message);
      }
      await archive.awaitRecorded(recording.recordingId, publication.position);
      publication.close();
      return { recordingId: recording.recordingId, streamId };
    };
    const reread = async (recorded: Omit<Recorded, 'round'>): Promise<void> => {
      for (let round = 0; !signal.aborted; round++) {
        let leftCount = messageCount;
        for await (const { length } of open(archive, { ...recorded, round }, point)) {
          count(point, length);
          if (--leftCount === 0) {
            break;
          }
        }
      }
    };
    await Promise.all((await Promise.all(streamIds.map(record))).map(reread));
  });
}
