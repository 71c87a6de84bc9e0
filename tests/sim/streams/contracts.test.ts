// SPDX-License-Identifier: Apache-2.0
/** Examples for the parts of the contract of streams that the model does not reach. */
import { finished } from 'node:stream/promises';
import { ArchiveClient } from '@aeron/archive';
import { replicationFields } from '@aeron/archive/internal';
import { ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import { Aeron, FragmentAssembler, readable, writable, writableStream } from '@aeron/client';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { MEDIA } from './stream-run.ts';

const IPC = MEDIA.ipc.publisher;
const REQUESTS = {
  ipc: { requestChannel: IPC, requestStreamId: 1, responseStreamId: 2 },
  udp: {
    requestChannel: MEDIA.udp.publisher,
    requestStreamId: 1,
    responseChannel: 'aeron:udp?control=localhost:9001|term-length=64k',
    responseStreamId: 2,
  },
};

let fixture: ArchiveFixture;
let aeron: Aeron;
const settle = <T>(promise: Promise<T>) => fixture.settle(promise);

beforeEach(async () => {
  fixture = new ArchiveFixture(new SimulatedWorld(1), { counterValuesBufferLength: '1m' });
  await fixture.startDriver();
  aeron = fixture.connect();
});

function otherProcess() {
  const platform = fixture.platform();
  const { aeronDirectoryName } = fixture.driver;
  const client = Aeron.connectNow({
    aeronDirectoryName,
    platform,
    useConductorAgentInvoker: true,
    closeTimeoutNs: '3s',
  });
  let isRunning = true;
  fixture.invoke({ invoke: () => (isRunning ? (client.conductorAgentInvoker?.invoke() ?? 0) : 0) });
  const setRunning = (value: boolean) => {
    isRunning = value;
  };
  const kill = () => {
    setRunning(false);
    platform.crash();
  };
  return { client, kill, setRunning };
}

const outcomeOf = (stream: AsyncIterable<Uint8Array>) =>
  Array.fromAsync(stream).then(
    (chunks) => Buffer.concat(chunks).toString(),
    (error) => error.code,
  );

describe('a transfer', () => {
  const receive = async (channel = IPC) => {
    const subscription = await settle(aeron.addSubscription(channel, 1));
    return { outcome: outcomeOf(readable(subscription, { endOnDisconnect: true })) };
  };

  it.each(['node', 'web'])('through a %s stream has the bytes of each write', async (kind) => {
    const publication = await settle(aeron.addPublication(IPC, 1));
    const options = { autoClose: true };
    const writer = kind === 'node' ? writable(publication, options) : writableStream(publication, options).getWriter();
    const buffer = Buffer.alloc(20_000);
    for (const letter of 'abcd') {
      void writer.write(buffer.fill(letter));
    }
    if ('end' in writer) {
      writer.end(buffer.fill('e'));
    } else {
      void writer.write(buffer.fill('e'));
      void writer.close();
    }
    buffer.fill('x');
    const text = await settle((await receive()).outcome);
    expect([text.length, text.replace(/(.)\1*/g, '$1')]).toEqual([100_000, 'abcde']);
  });

  it.each(['more', ''])('fails for a reader that has missed its start, with the rest "%s"', async (rest) => {
    const first = await settle(aeron.addSubscription(IPC, 1));
    const writer = writable(await settle(aeron.addPublication(IPC, 1)), { autoClose: true });
    writer.write('start');
    await settle(first.messages().next());
    first.close();
    const { outcome } = await receive();
    writer.end(rest);
    expect(await settle(outcome)).toBe('IMAGE_LOST');
  });

  it('succeeds on a publication that has carried other messages before', async () => {
    const first = await settle(aeron.addSubscription(IPC, 1));
    const publication = await settle(aeron.addPublication(IPC, 1));
    await settle(Promise.all([publication.offerAsync('before'), first.messages().next()]));
    first.close();
    const { outcome } = await receive();
    writable(publication, { autoClose: true }).end('whole');
    expect(await settle(outcome)).toBe('whole');
  });

  it.each(['addPublication', 'addExclusivePublication'] as const)('fails with two writers from %s', async (add) => {
    const { outcome } = await receive();
    const publications = await settle(Promise.all([aeron[add](IPC, 1), aeron[add](IPC, 1)]));
    await settle(Promise.all(publications.map((each) => finished(writable(each, { autoClose: true }).end('a')))));
    expect(await settle(outcome)).toBe('IMAGE_LOST');
  });

  describe.each(['ipc', 'spy', 'udp'] as const)('over %s', (media) => {
    it.each([
      ['closes', 'part'],
      ['is killed', 'IMAGE_LOST'],
      ['is killed after the end of its writable', 'part'],
    ])('from a publisher that %s gives %s', async (end, expected) => {
      const { outcome } = await receive(MEDIA[media].reader);
      const { client, kill } = otherProcess();
      const publication = await settle(client.addPublication(MEDIA[media].publisher, 1));
      const sent = end.endsWith('writable')
        ? finished(writable(publication).end('part'))
        : publication.offerAsync('part');
      await settle<unknown>(sent);
      await fixture.advance(50, 5);
      if (end === 'closes') {
        void client.close();
      } else {
        kill();
      }
      await fixture.advance(15_000, 100);
      expect(await settle(outcome)).toBe(expected);
    });
  });

  it.each(['ended', 'revoked'])('waits for the next writer after one that has %s', async (end) => {
    const channel = MEDIA.udp.publisher;
    const subscription = await settle(aeron.addSubscription(channel, 1));
    const next = () => outcomeOf(readable(subscription, { endOnDisconnect: true }));
    const first = await settle(aeron.addExclusivePublication(channel, 1));
    const outcome = next();
    await settle(finished(writable(first).end('first')));
    await (end === 'ended' ? first.close() : first.revoke());
    expect(await settle(outcome)).toBe(end === 'ended' ? 'first' : 'IMAGE_LOST');
    const later = next();
    writable(await settle(aeron.addExclusivePublication(channel, 1)), { autoClose: true }).end('second');
    expect(await settle(later)).toBe('second');
  });

  it('fails for a stream that gets only what an earlier stream has left', async () => {
    const subscription = await settle(aeron.addSubscription(IPC, 1));
    const writer = writable(await settle(aeron.addPublication(IPC, 1)), { autoClose: true });
    writer.write('head');
    const first = readable(subscription, { endOnDisconnect: true });
    await settle(first.take(1).toArray());
    first.destroy();
    await fixture.until(() => first.closed);
    writer.end('tail');
    expect(await settle(outcomeOf(readable(subscription, { endOnDisconnect: true })))).toBe('IMAGE_LOST');
  });

  it('succeeds for a reader that joined after another publisher of the log had died', async () => {
    const first = await settle(aeron.addSubscription(IPC, 1));
    const publication = await settle(aeron.addPublication(IPC, 1));
    const { client, kill } = otherProcess();
    await settle(client.addPublication(IPC, 1));
    kill();
    await fixture.advance(15_000, 100);
    await settle(Promise.all([publication.offerAsync('before'), first.messages().next()]));
    first.close();
    const subscription = await settle(aeron.addSubscription(IPC, 1));
    const messages = Array.fromAsync(subscription.messages({ endOnDisconnect: true }));
    await settle(publication.offerAsync('after'));
    publication.close();
    expect(await settle(messages)).toHaveLength(1);
  });
});

describe.each(['ipc', 'udp'] as const)('responders over %s', (media) => {
  const channels = REQUESTS[media];

  it('can reuse their buffer', async () => {
    const buffer = Buffer.alloc(1);
    await settle(aeron.addResponder(channels, (request) => buffer.fill(request.text())));
    const requesters = await settle(Promise.all([aeron.addRequester(channels), aeron.addRequester(channels)]));
    const responses = await settle(Promise.all(requesters.map((each, index) => each.request(`${index}`))));
    expect(responses.map((response) => response.text())).toEqual(['0', '1']);
  });

  it('handle no request twice if the first stalls in a handler until the second has taken over', async () => {
    const [first, second] = [otherProcess(), otherProcess()];
    const handled: string[] = [];
    const { promise: stall, resolve: resume } = Promise.withResolvers<string>();
    const handler = (request: { text(): string }) => {
      handled.push(request.text());
      return request.text() === '0' ? stall : '';
    };
    const old = await settle(first.client.addResponder(channels, handler, { maxConcurrentRequests: 1 }));
    await settle(second.client.addResponder(channels, handler));
    const requester = await settle(aeron.addRequester(channels));
    const requests = ['0', '1', '2', '3'].map((text) => requester.request(text).catch(() => undefined));
    await fixture.advance(200, 5);
    first.setRunning(false);
    await fixture.advance(13_000, 50);
    resume('');
    await fixture.advance(100, 5);
    first.setRunning(true);
    await expect(settle(old.finished)).rejects.toMatchObject({ code: 'CONDUCTOR_SERVICE_TIMEOUT' });
    await settle(Promise.all(requests));
    // Over UDP, the driver drops the unread requests together with their only subscription.
    expect(handled).toEqual(media === 'ipc' ? ['0', '1', '2', '3'] : ['0']);
  });

  it.each(['drain', 'close'] as const)('answer the requests that are unread at the %s of the first', async (end) => {
    const [first, second] = [otherProcess().client, otherProcess().client];
    const { promise, resolve } = Promise.withResolvers<string>();
    const old = await settle(first.addResponder(channels, () => promise, { maxConcurrentRequests: 1 }));
    await settle(second.addResponder(channels, (request) => `new ${request.text()}`));
    const requester = await settle(aeron.addRequester(channels));
    const ask = (text: string) =>
      requester.request(text).then(
        (response) => response.text(),
        (error) => error.code,
      );
    const responses = [ask('1')];
    await fixture.advance(200, 5);
    const ended = old[end]();
    responses.push(ask('2'), ask('3'));
    await fixture.advance(200, 5);
    resolve('old');
    await settle(Promise.resolve(ended).then(() => (end === 'drain' ? first.close() : undefined)));
    expect(await settle(Promise.all(responses))).toEqual([end === 'drain' ? 'old' : 'TIMEOUT', 'new 2', 'new 3']);
  });

  it.each(['open', 'closed'])('answer the unread requests when the client of the %s first closes', async (state) => {
    const [first, second] = [otherProcess().client, otherProcess().client];
    const old = await settle(first.addResponder(channels, () => new Promise(() => {}), { maxConcurrentRequests: 1 }));
    await settle(first.addResponder(channels, () => 'closes with the first'));
    await settle(second.addResponder(channels, (request) => `new ${request.text()}`));
    const requester = await settle(aeron.addRequester(channels));
    const responses = ['1', '2', '3'].map((text) =>
      requester.request(text).then(
        (response) => response.text(),
        (error) => error.code,
      ),
    );
    await fixture.advance(200, 5);
    if (state === 'closed') {
      old.close();
    }
    await settle(first.close());
    expect(await settle(Promise.all(responses))).toEqual(['TIMEOUT', 'new 2', 'new 3']);
  });

  it.each(['drains', 'is killed'])('run each request once, and take over when the first %s', async (end) => {
    const calls: string[] = [];
    const add = (client: Aeron, name: string) =>
      settle(client.addResponder(channels, (request) => void calls.push(name + request.text())));
    const { client, kill } = otherProcess();
    const first = await add(client, 'a');
    const withdrawn = await add(aeron, 'b');
    await add(aeron, 'c');
    await add(aeron, 'd');
    const requester = await settle(aeron.addRequester(channels));
    await settle(requester.request('1'));
    withdrawn.close();
    await settle(withdrawn.finished);
    await settle(requester.request('2'));
    await (end === 'drains' ? settle(first.drain()) : kill());
    await fixture.advance(end === 'drains' ? 500 : 12_000, 20);
    await settle(requester.request('3'));
    await fixture.advance(200, 10);
    expect(calls).toEqual(['a1', 'a2', 'c3']);
  });
});

it('an archive client rejects a misspelt parameter, which would record every session', async () => {
  await fixture.startArchive();
  const archive = await settle(ArchiveClient.connect({ aeron }));
  await expect(settle(archive.startRecording('aeron:ipc?sessionId=1', 100))).rejects.toMatchObject({
    code: 'INVALID_URI',
  });
});

it('responders of different streams serve together, and a waiting one ends with its client', async () => {
  const { client } = otherProcess();
  await settle(aeron.addResponder(REQUESTS.ipc, () => 'ipc'));
  const waiting = await settle(client.addResponder(REQUESTS.ipc, () => 'never'));
  for (const channels of [REQUESTS.udp, { ...REQUESTS.ipc, requestStreamId: 3, responseStreamId: 4 }]) {
    await settle(aeron.addResponder(channels, () => 'other'));
    expect((await settle((await settle(aeron.addRequester(channels))).request(''))).text()).toBe('other');
  }
  await settle(Promise.all([client.close(), waiting.finished]));
  expect(waiting.isClosed).toBe(true);
});

it('a latest=true reader that was suspended until the last value was gone gets an error', async () => {
  const { client, setRunning } = otherProcess();
  const subscription = await settle(client.addSubscription(`${IPC}|latest=true`, 1));
  const publication = await settle(aeron.addPublication(IPC, 1));
  await settle(Promise.all([publication.offerAsync('last'), subscription.waitForImage()]));
  setRunning(false);
  publication.close();
  await fixture.advance(9000, 50);
  setRunning(true);
  await fixture.advance(100);
  await expect(settle(subscription.messages().next())).rejects.toMatchObject({ code: 'STREAM_GAP' });
});

it('the next subscriber starts after the message whose polling handler closed its predecessor', async () => {
  const first = await settle(aeron.addSubscription(IPC, 1));
  const publication = await settle(aeron.addPublication(IPC, 1));
  await settle(Promise.all(['a', 'b', 'c'].map((text) => publication.offerAsync(text))));
  await settle(
    first.startPolling((buffer, offset) => (buffer.getUtf8(offset, 1) === 'b' ? first.close() : undefined)).finished,
  );
  const second = await settle(aeron.addSubscription(IPC, 1));
  expect((await settle(second.messages().next())).value?.text()).toBe('c');
});

it.each(['poll', 'controlledPoll'] as const)('%s gives busy publishers equal shares beside idle ones', async (poll) => {
  const subscription = await settle(aeron.addSubscription(IPC, 1));
  const all = await settle(Promise.all(Array.from({ length: 6 }, () => aeron.addExclusivePublication(IPC, 1))));
  await settle(
    Promise.all(all.slice(-2).flatMap((each, i) => Array.from({ length: 60 }, () => each.offerAsync(`${i}`)))),
  );
  await fixture.until(() => subscription.imageCount === all.length);
  let text = '';
  for (let i = 0; i < 6; i++) {
    subscription[poll]((buffer, offset, length) => {
      text += buffer.getUtf8(offset, length);
      return undefined as never;
    }, 2);
  }
  expect(text).toBe('001100110011');
});

it("an assembler's memory goes with the image", async () => {
  const subscription = await settle(aeron.addSubscription(IPC, 1));
  const publication = await settle(aeron.addPublication(IPC, 1));
  const [image] = await settle(Promise.all([subscription.waitForImage(), publication.offerAsync(Buffer.alloc(8000))]));
  const lengths: number[] = [];
  subscription.poll(new FragmentAssembler((_buffer, _offset, length) => void lengths.push(length)).onFragment, 100);
  expect([lengths, image.builders]).toEqual([[8000], expect.anything()]);
  publication.close();
  await fixture.until(() => image.isClosed, 5000, 50);
  expect(image.builders).toBeUndefined();
});

it('a request to replicate keeps the credentials that it had at the call', () => {
  const encodedCredentials = Buffer.from('secret');
  const fields = replicationFields({ encodedCredentials });
  encodedCredentials.fill(0);
  expect(Buffer.from(fields.encodedCredentials).toString()).toBe('secret');
});
