// SPDX-License-Identifier: Apache-2.0
/** The rows of streams, requests and subjects. Their code is that of the guides in docs/guides/aeron. */
import { pipeline } from 'node:stream/promises';
import { Aeron, isAeronError, readable, writable } from '@aeron/client';
import type { Main, Process, Stage } from './program.ts';
import type { Row, Setup } from './run-cell.ts';
import { driverOn, embedded } from './servers.ts';
import { changesOwnAddress } from './table.ts';

export const STREAM_ID = 1001;
const CHUNKS = ['<', '=', '>'];

/** Runs again with a new client after the driver was lost. */
const withAeron =
  (main: (aeron: Aeron, process: Process, signal: AbortSignal) => Promise<unknown>): Main =>
  (process) =>
    Aeron.run(process.options, (aeron, lost) => main(aeron, process, AbortSignal.any([lost, process.signal])));

/** A socket stays with the address that it is bound to. So a machine whose address changes must listen on all. */
const bound = (process: Process, channel: string): string =>
  changesOwnAddress(process.stage.cell) ? channel.replace('app', '0.0.0.0') : channel;

/** Starts a new loop after an error with this code, as the guides do. */
async function readOnAfter(code: 'STREAM_GAP' | 'IMAGE_LOST', process: Process, loop: () => Promise<unknown>) {
  for (;;) {
    try {
      await loop();
    } catch (error) {
      if (!isAeronError(error, code)) {
        throw error;
      }
      process.report(error);
    }
    await process.sleep(1);
  }
}

export const publishing = (channel: string, { flushes = false } = {}): Main =>
  withAeron(async (aeron, process) => {
    const publication = await aeron.addPublication(channel, STREAM_ID);
    const send = async (text: string): Promise<void> => {
      await publication.offerAsync(text);
      await (flushes ? publication.flush() : undefined);
    };
    await process.sendAll(send, () => publication.isClosed);
  });

const subscribing = (channel: string): Main =>
  withAeron(async (aeron, process, signal) => {
    const subscription = await aeron.addSubscription(bound(process, channel), STREAM_ID);
    const read = process.reader();
    await readOnAfter('STREAM_GAP', process, async () => {
      for await (const message of subscription.messages({ signal })) {
        read(message.text());
      }
      signal.throwIfAborted();
    });
  });

/** Each message is a transfer of its own: the number, in several chunks that take their time. */
const writingBytes = (channel: string): Main =>
  withAeron(async (aeron, process) => {
    async function* chunksOf(text: string): AsyncGenerator<string> {
      for (const chunk of CHUNKS) {
        yield `${text}${chunk}`;
        await process.sleep(100);
      }
    }
    const transfer = async (text: string): Promise<void> => {
      const publication = await aeron.addExclusivePublication(channel, STREAM_ID);
      await pipeline(chunksOf(text), writable(publication, { autoClose: true }));
    };
    await process.sendAll(transfer, () => aeron.isClosed, { maxPending: 1 });
  });

const readingBytes = (channel: string): Main =>
  withAeron(async (aeron, process, signal) => {
    await readOnAfter('IMAGE_LOST', process, async () => {
      using subscription = await aeron.addSubscription(bound(process, channel), STREAM_ID);
      const read = process.reader();
      const bytes = (await readable(subscription, { endOnDisconnect: true, signal }).toArray()).join('');
      signal.throwIfAborted();
      const text = String(Number.parseInt(bytes, 10));
      read(bytes === CHUNKS.map((chunk) => `${text}${chunk}`).join('') ? text : bytes);
    });
  });

const requestChannels = (hostName: string) => ({
  requestChannel: `aeron:udp?endpoint=${hostName}:9000`,
  requestStreamId: 10,
  responseChannel: `aeron:udp?control=${hostName}:9001`,
  responseStreamId: 11,
});

const requesting = (...hostNames: string[]): Main =>
  withAeron(async (aeron, process) => {
    const requester = await aeron.addRequester(hostNames.map(requestChannels));
    const send = async (text: string): Promise<void> => {
      const response = (await requester.request(text)).text();
      if (response !== text) {
        process.gotInvented(`request=${text} response=${response}`);
      }
    };
    await process.sendAll(send, () => requester.isClosed);
  });

const responding = (hostName: string): Main =>
  withAeron(async (aeron, process) => {
    let read: (text: string) => void = () => undefined;
    await using responder = await aeron.addResponder(requestChannels(bound(process, hostName)), (request) => {
      read(request.text());
      return request.text();
    });
    read = process.reader();
    await Promise.race([process.stopped, responder.finished]);
  });

/** Each message has its own subject, so that a `latest` reader must get them all. */
const publishingSubjects = (hostName: string, keepLast: boolean): Main =>
  withAeron(async (aeron, process) => {
    await using publisher = await aeron.addSubjectPublisher(udp(bound(process, hostName)), STREAM_ID, { keepLast });
    await process.sendAll(
      (text) => publisher.publish(`number.${text}`, text),
      () => publisher.isClosed,
    );
    await publisher.waitForReaders();
  });

const subscribingSubjects = (hostNames: readonly string[], latest: boolean): Main =>
  withAeron(async (aeron, process, signal) => {
    using subscriber = await aeron.addSubjectSubscriber(hostNames.map(udp), STREAM_ID);
    const read = process.reader();
    const subscription = await subscriber.subscribe('number.*', { latest, signal });
    await readOnAfter('STREAM_GAP', process, async () => {
      for await (const message of subscription) {
        if (message.isRemoved) {
          process.gotInvented(`the removal of ${message.subject}`);
        } else {
          read(message.text());
        }
      }
      signal.throwIfAborted();
    });
  });

function udp(hostName: string): string {
  return `aeron:udp?endpoint=${hostName}:9000`;
}

/**
 * The application runs on the machine `app`, and its peer on `far`, each beside a driver. A peer whose name ends with
 * "and its driver" embeds that driver instead. Readers start first, so that they are owed the first message.
 */
function pair(peerName: string, application: Main, other: Main, { peerReads = false, isWatched = false } = {}) {
  return (stage: Stage): Setup => {
    const chosen = stage.cell.peer;
    const isEmbedded = chosen === `${peerName} and its driver`;
    const driver = driverOn(stage, 'app');
    if (!isEmbedded) {
      driverOn(stage, 'far');
    }
    const addPeer = () => stage.program(peerName, 'far', isEmbedded ? embedded(other) : other);
    const early = peerReads ? addPeer() : undefined;
    const itself = stage.program('application', 'app', application);
    const peer = early ?? addPeer();
    const peers = { [chosen]: peer, 'its driver': driver, itself };
    return { peers, watched: isWatched ? [itself, peer] : [itself] };
  };
}

const subjectSubscription = (latest: boolean, hostNames: readonly string[]): Row => ({
  delivery: latest ? 'values' : 'live',
  setUp(stage) {
    const reading = subscribingSubjects(hostNames, latest);
    const setup = pair('publisher', reading, publishingSubjects('far', latest))(stage);
    for (const hostName of hostNames.slice(1)) {
      stage.program('other publisher', hostName, embedded(publishingSubjects(hostName, latest)));
    }
    return setup;
  },
});

export const STREAM_ROWS = {
  subscription: { delivery: 'live', setUp: pair('publisher', subscribing(udp('app')), publishing(udp('app'))) },
  latestSubscription: {
    delivery: 'last',
    setUp: pair('publisher', subscribing(`${udp('app')}|latest=true`), publishing(udp('app'))),
  },
  ipcSubscription: {
    delivery: 'live',
    setUp(stage) {
      const driver = driverOn(stage, 'app');
      const itself = stage.program('application', 'app', subscribing('aeron:ipc'));
      const publisher = stage.program('publisher', 'app', publishing('aeron:ipc'));
      return { peers: { publisher, 'its driver': driver, itself }, watched: [itself] };
    },
  },
  publication: {
    delivery: 'live',
    isConfirmed: true,
    setUp: pair('subscriber', publishing(udp('far'), { flushes: true }), subscribing(udp('far')), { peerReads: true }),
  },
  byteStream: { delivery: 'live', setUp: pair('writer', readingBytes(udp('app')), writingBytes(udp('app'))) },
  requester: {
    delivery: 'shared',
    isConfirmed: true,
    setUp: pair('responder', requesting('far'), responding('far'), { peerReads: true }),
  },
  failoverRequester: {
    delivery: 'shared',
    isConfirmed: true,
    setUp(stage) {
      stage.program('standby', 'third', embedded(responding('third')));
      return pair('responder', requesting('far', 'third'), responding('far'), { peerReads: true })(stage);
    },
  },
  responder: { delivery: 'shared', isConfirmed: true, setUp: pair('requester', responding('app'), requesting('app')) },
  standbyResponder: {
    delivery: 'shared',
    isConfirmed: true,
    setUp(stage) {
      driverOn(stage, 'app');
      const first = stage.program('first responder', 'app', responding('app'));
      const itself = stage.program('application', 'app', responding('app'));
      stage.program('requester', 'far', embedded(requesting('app')));
      return { peers: { 'first responder': first }, watched: [itself] };
    },
  },
} satisfies Record<string, Row>;

export const SUBJECT_ROWS = {
  // A publisher never waits, so its reader is the one who learns of a gap.
  subjectPublisher: {
    delivery: 'live',
    setUp: pair('subscriber', publishingSubjects('app', false), subscribingSubjects(['app'], false), {
      peerReads: true,
      isWatched: true,
    }),
  },
  subjectSubscription: subjectSubscription(false, ['far']),
  latestSubjects: subjectSubscription(true, ['far']),
  twoPublishers: subjectSubscription(false, ['far', 'third']),
  latestOfTwoPublishers: subjectSubscription(true, ['far', 'third']),
} satisfies Record<string, Row>;
