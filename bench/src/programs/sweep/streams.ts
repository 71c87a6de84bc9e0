// SPDX-License-Identifier: Apache-2.0
/** Each way to publish and to read, and the tools of a driver. */
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { setImmediate } from 'node:timers/promises';
import {
  Aeron,
  BufferClaim,
  FragmentAssembler,
  type Publication,
  readable,
  readableStream,
  type Subscription,
  writable,
  writableStream,
} from '@aeron/client';
import { MediaDriver } from '@aeron/driver';
import type { JobEnvironment } from '../everyday/job-environment.ts';
import { freeEndpoint } from '../everyday/our-jobs.ts';
import { command } from './command.ts';
import { atOnce, group, inTurn, nextId, type Row, read, row, times } from './row.ts';

const COUNT = 10_000;
const MESSAGE = Buffer.alloc(1000, 1);
const BATCH = times(100, () => MESSAGE);

interface Fixture {
  readonly aeron: Aeron;
  readonly aeronDirectoryName: string;
  readonly channel: string;
}

type Send = (publication: Publication, count: number) => Promise<unknown>;
type Receive = (subscription: Subscription, count: number) => Promise<unknown>;

/** The terms are short, so that even the usual size meets backpressure. */
async function open(environment: JobEnvironment, channel: string): Promise<Fixture> {
  const driver = await MediaDriver.launchEmbedded();
  const { aeronDirectoryName } = driver;
  const aeron = await Aeron.connect({ aeronDirectoryName });
  environment.own({ close: () => aeron.close().then(() => driver.close()) });
  return { aeron, aeronDirectoryName, channel: `${channel}term-length=4m` };
}

function stream(send: Send, receive: Receive, size = COUNT, unit = 'messages'): Row<Fixture> {
  return {
    size,
    unit,
    async prepare({ aeron, channel }, count) {
      const streamId = nextId();
      const subscription = await aeron.addSubscription(channel, streamId);
      const publication = await aeron.addPublication(channel, streamId);
      await publication.waitForSubscriber();
      return async () => {
        await Promise.all([send(publication, count), receive(subscription, count)]);
        publication.close();
        subscription.close();
      };
    },
  };
}

/** @param attempt returns the number of messages that it has sent or read. */
async function retrying(count: number, attempt: (doneCount: number) => number): Promise<void> {
  for (let doneCount = 0; doneCount < count;) {
    const result = attempt(doneCount);
    doneCount += Math.max(0, result);
    if (result <= 0) {
      await setImmediate();
    }
  }
}

const iterate: Receive = (subscription, count) => read(subscription, count);
const awaitEach: Send = (publication, count) => inTurn(count, () => publication.offerAsync(MESSAGE));
const backlog =
  (options: () => Parameters<Publication['offerAsync']>[1]): Send =>
  (publication, count) => {
    const shared = options();
    return atOnce(count, () => publication.offerAsync(MESSAGE, shared));
  };
const lengthOf = ({ length }: { readonly length: number }): number => length;

const largeMessages = stream(
  (publication, length) => {
    const message = Buffer.alloc(length);
    return inTurn(100, () => publication.offerAsync(message));
  },
  (subscription) => read(subscription, 100),
  40_000,
  'bytes per message',
);

const addStreams = row(20, 'streams', async ({ aeron, channel }: Fixture, count) => {
  const shortChannel = channel.replace('4m', '64k');
  await atOnce(count, async () => {
    const streamId = nextId();
    using subscription = await aeron.addSubscription(shortChannel, streamId);
    using publication = await aeron.addPublication(shortChannel, streamId);
    await Promise.all([publication.offerAsync(MESSAGE), read(subscription, 1)]);
  });
});

function statTool(name: string, ...args: string[]): Row<Fixture> {
  return {
    size: 20,
    unit: 'streams',
    async prepare({ aeron, aeronDirectoryName }, count) {
      const publications = await atOnce(count, () => aeron.addPublication('aeron:ipc?term-length=64k', nextId()));
      return async (children) => {
        await command(`driver/${name}`, [`-Daeron.dir=${aeronDirectoryName}`, ...args])(children);
        publications.forEach((publication) => void publication.close());
      };
    },
  };
}

export const ipc = group((environment: JobEnvironment) => open(environment, 'aeron:ipc?'), {
  await: stream(awaitEach, iterate),
  backlog: stream(
    backlog(() => ({})),
    iterate,
  ),
  'backlog-signal': stream(
    backlog(() => ({ signal: new AbortController().signal })),
    iterate,
    4000,
  ),
  'backlog-timeout': stream(
    backlog(() => ({ timeoutMs: 60_000 })),
    iterate,
  ),
  'backlog-abort': row(3000, 'offers', async ({ aeron, channel }, count) => {
    using publication = await aeron.addPublication(channel, nextId());
    const controllers = times(count, () => new AbortController());
    const offers = Promise.allSettled(controllers.map(({ signal }) => publication.offerAsync(MESSAGE, { signal })));
    controllers.reverse().forEach((controller) => void controller.abort(0));
    await offers;
  }),
  'offer-poll': stream(
    (publication, count) => retrying(count, () => Math.sign(publication.offer(MESSAGE))),
    (subscription, count) => {
      const { onFragment } = new FragmentAssembler(() => undefined);
      return retrying(count, () => subscription.poll(onFragment, 100));
    },
  ),
  'claim-polling': stream(
    (publication, count) => {
      const claim = new BufferClaim();
      return retrying(count, () => {
        if (publication.tryClaim(MESSAGE.length, claim) < 0) {
          return 0;
        }
        claim.commit();
        return 1;
      });
    },
    (subscription, count) => {
      let readCount = 0;
      const polling = subscription.startPolling(() => {
        if (++readCount === count) {
          polling.stop();
        }
      });
      return polling.finished;
    },
  ),
  batch: stream(
    (publication, count) => retrying(count, (sentCount) => publication.offerBatch(BATCH, sentCount % BATCH.length)),
    (subscription, count) => read(subscription.batches(), count, lengthOf),
  ),
  'pending-reads': stream(awaitEach, (subscription, count) => {
    const messages = subscription.messages();
    return atOnce(count, () => messages.next()).finally(() => messages.return?.());
  }),
  'node-streams': stream(
    (publication, count) => pipeline(Readable.from(times(count, () => MESSAGE)), writable(publication)),
    (subscription, count) => read<Buffer>(readable(subscription), count * MESSAGE.length, lengthOf),
  ),
  'web-streams': stream(
    (publication, count) => {
      const writer = writableStream(publication).getWriter();
      return inTurn(count, () => writer.write(MESSAGE));
    },
    (subscription, count) => read(readableStream(subscription), count * MESSAGE.length, lengthOf),
    3000,
  ),
  large: largeMessages,
  requests: {
    size: 5000,
    unit: 'requests',
    async prepare({ aeron, channel }, count) {
      const channels = { requestChannel: channel, requestStreamId: nextId(), responseStreamId: nextId() };
      const responder = await aeron.addResponder(channels, ({ data }) => data);
      const requester = await aeron.addRequester(channels);
      await requester.request(MESSAGE);
      const options = { timeoutMs: 120_000, signal: new AbortController().signal };
      return async () => {
        await atOnce(count, () => requester.request(MESSAGE, options));
        requester.close();
        await responder.close();
      };
    },
  },
  add: addStreams,
  'aeron-stat': statTool('aeron-stat', 'watch=false'),
  'stream-stat': statTool('stream-stat'),
  'backlog-stat': statTool('backlog-stat'),
});

export const udp = group(
  async (environment: JobEnvironment) => open(environment, `aeron:udp?endpoint=${await freeEndpoint()}|`),
  {
    await: stream(awaitEach, iterate),
    backlog: stream(
      backlog(() => ({})),
      iterate,
    ),
    large: largeMessages,
    add: addStreams,
  },
);
