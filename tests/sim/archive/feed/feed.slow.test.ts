// SPDX-License-Identifier: Apache-2.0
/** A recorded feed through restarts. `npm run sim -- --scenario feed` runs more seeds. */
import {
  ArchiveClient,
  type ArchiveClientOptions,
  type FollowError,
  type RecordingMessagesOptions,
} from '@aeron/archive';
import { ARCHIVE_DIRECTORY, ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import { AtomicBuffer, BACK_PRESSURED, BufferClaim, CLOSED, ExclusivePublication, Publication } from '@aeron/client';
import { DirectBufferVector } from '@aeron/client/low-level';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { SEED } from '../../../support/seed.ts';
import { runSeeds } from '../../run-seeds.ts';
import { Machine, VAULT } from './machine.ts';

const live = { channel: 'aeron:udp?control=shop:9000|control-mode=dynamic|term-length=64k', streamId: 1001 };
const ipc = { channel: 'aeron:ipc?term-length=64k', streamId: 1001 };
const STEP_MS = 10;

jest.setTimeout(240_000);
afterEach(() => jest.restoreAllMocks());

async function open(options: ArchiveClientOptions = {}, where: 'local' | 'remote' = 'remote') {
  const fixture = new ArchiveFixture(new SimulatedWorld(SEED));
  const [vault, shop] = [new Machine(fixture, VAULT), new Machine(fixture, 'shop')];
  await vault.start();
  await shop.start();
  const until = (condition: () => boolean) => fixture.until(condition, 60_000, STEP_MS);
  const settle = async <T>(promise: Promise<T>): Promise<T> => {
    const outcomes: unknown[] = [];
    void Promise.allSettled([promise]).then((outcome) => outcomes.push(outcome));
    await until(() => outcomes.length > 0);
    return promise;
  };
  const reports: Error[] = [];
  const errorHandler = (error: Error): void => void reports.push(error);
  const connect = (machine = shop) =>
    settle(ArchiveClient.connect({ ...machine.clientOptions(), errorHandler, ...options }));
  const feed = where === 'local' ? ipc : live;
  const client = await connect(where === 'local' ? vault : shop);
  const read = (range: RecordingMessagesOptions = {}) => {
    const reader = { texts: [] as string[], isLive: false, end: undefined as 'ended' | FollowError | undefined };
    const onLiveJoined = (): void => {
      reader.isLive = true;
    };
    void (async () => {
      try {
        for await (const message of client.replay(0, { onLiveJoined, ...range })) {
          reader.texts.push(message.text());
        }
        reader.end = 'ended';
      } catch (error) {
        reader.end = error as FollowError;
      }
    })();
    return reader;
  };
  const readToEnd = async (range?: RecordingMessagesOptions) => {
    const reader = read(range);
    await until(() => reader.end !== undefined);
    return reader.end === 'ended' ? reader.texts : reader.end;
  };
  /** Records the message `old`, and lets a reader join the live stream. */
  const begin = async <Kind extends Pick<Publication, 'offerAsync'>>(adding: Promise<{ publication: Kind }>) => {
    const { publication } = await settle(adding);
    await settle(client.awaitDurable(0, await settle(publication.offerAsync('old'))));
    const reader = read({ live: feed });
    await until(() => reader.isLive);
    return { publication, reader };
  };
  const plain = () => begin(client.addRecordedPublication(feed.channel, feed.streamId));
  const resuming = (maxUnackedBytes?: number) =>
    begin(client.addRecordedPublication(feed.channel, feed.streamId, { autoRecover: true, maxUnackedBytes }));
  return { fixture: fixture, vault, shop, client, connect, reports, until, settle, read, readToEnd, plain, resuming };
}

const notRecorded = (text: string) =>
  expect.objectContaining({ code: 'NOT_RECORDED', message: expect.stringContaining(text) });

describe('the random run', () => {
  it('finds nothing', async () => {
    const { failures, actions } = await runSeeds('feed', { first: 1, count: 3, budgetMs: 0 });
    expect(failures).toEqual([]);
    expect(actions.get('left live')).toBeGreaterThan(0);
  });

  it('notices a publication that continues unrecorded', async () => {
    jest.spyOn(Publication.prototype, 'fail').mockReturnValue();
    const { failures } = await runSeeds('feed', { first: 2, count: 4, budgetMs: 0 });
    expect(JSON.stringify(failures)).toContain('did not come to pass: a new message is recorded');
  });
});

describe('a recording', () => {
  it('ends with the image of a publisher that has died, and has all that has arrived', async () => {
    const { fixture, vault, shop, connect, plain, settle } = await open();
    const { publication } = await plain();
    const observer = await connect(vault);
    const position = await settle(publication.offerAsync('last'));
    await fixture.advance(100, STEP_MS);
    await shop.end('driver', 'kill');
    const startNs = fixture.world.nowNs;
    await fixture.poll(async () => (await observer.getStopPosition(0)) > 0);
    expect(await settle(observer.getStopPosition(0))).toBe(position);
    // The image liveness timeout is 3 s here, and the driver's timer takes up to 2 s more.
    expect(fixture.world.nowNs - startNs).toBeLessThan(5.5e9);
  });
});

describe('a position that was acknowledged as durable', () => {
  it.each([true, false])('stays acknowledged through an outage and a successor: autoRecover=%s', async (resume) => {
    const { vault, client, connect, plain, resuming, settle, until } = await open({ reconnectTimeoutNs: '1s' });
    const { publication } = await (resume ? resuming() : plain());
    const confirm = () => settle(Promise.all([client.awaitRecorded(0, 64), client.awaitDurable(0, 64)]));
    await vault.end('driver', 'kill');
    await until(() => publication.isClosed);
    expect(await confirm()).toEqual([64, 64]);
    await vault.start();
    await until(() => client.isConnected);
    const competitor = await connect(vault);
    const theirs = (await settle(competitor.extendRecording(0, { channel: 'aeron:ipc' }))).publication;
    await settle(competitor.awaitDurable(0, await settle(theirs.offerAsync('theirs'))));
    expect(await confirm()).toEqual([64, 64]);
    await expect(settle(client.awaitDurable(0, 128))).rejects.toThrow();
    theirs.close();
    await settle(client.extendRecording(0, { channel: live.channel, timeoutMs: 20_000 }));
    expect(await settle(client.awaitDurable(0, 64, { publication }))).toBe(64);
  });

  it('is not reported as lost by a client that closes during an outage', async () => {
    const { vault, client, plain, settle, reports } = await open();
    await plain();
    await vault.end('driver', 'kill');
    await settle(client.close());
    expect(reports.join()).not.toContain('recorded');
  });
});

describe('a recorded publication', () => {
  it.each(['stop', 'kill'] as const)(
    'fails after a %s of the archive, although it has a subscriber',
    async (ending) => {
      const { vault, plain, until, settle } = await open();
      const { publication } = await plain();
      await vault.end('driver', ending);
      await vault.start();
      await until(() => publication.offer('new') === CLOSED);
      await expect(settle(publication.offerAsync('new'))).rejects.toEqual(
        notRecorded('recordingId=0 ackedPosition=64'),
      );
    },
  );

  it('reports a loss also if it was closed before', async () => {
    const { vault, plain, until, reports } = await open();
    const { publication } = await plain();
    await vault.end('driver', 'kill');
    publication.offer('lost');
    publication.close();
    await until(() => reports.some(({ message }) => message.includes('ackedPosition=64 position=128')));
  });

  it.each(['archive', 'driver'] as const)(
    'reports a loss if the client closes before it notices that the %s has gone',
    async (part) => {
      const { vault, client, settle, until, reports } = await open({}, 'local');
      await settle(client.aeron.addSubscription(ipc.channel, ipc.streamId));
      const { publication } = await settle(client.addRecordedPublication(ipc.channel, ipc.streamId));
      await settle(publication.offerAsync('old'));
      const busy = jest.spyOn(client, 'poll').mockReturnValue(0);
      await vault.end(part, part === 'archive' ? 'stop' : 'kill');
      expect(publication.offer('lost')).toBe(128);
      await until(() => part === 'archive' || client.aeron.isClosed);
      busy.mockRestore();
      await settle(client.close());
      expect(reports.join()).toMatch(/(recorded|unrecorded messages): recordingId=0 .*position=128/);
    },
  );

  it('accepts no message that its closing client does not wait for', async () => {
    const { fixture, vault, client, connect, plain, settle } = await open({}, 'local');
    const { publication } = await plain();
    let position = publication.offer('new');
    const invoke = (): number => {
      position = Math.max(position, publication.offer('late'));
      return 0;
    };
    fixture.invoke({ invoke });
    await settle(client.close().then(() => vault.end('driver', 'kill')));
    await vault.start();
    expect(await settle((await connect()).getMaxRecordedPosition(0))).toBe(position);
  });
});

describe('a publication with autoRecover', () => {
  it('keeps no more than its bound, and a wait outlasts a power failure', async () => {
    const { vault, client, resuming, settle, until, readToEnd } = await open();
    const { publication, reader } = await resuming(6400);
    vault.losePower();
    const texts = ['old'];
    while (publication.offer(['tick ', Buffer.from(String(texts.length))]) !== BACK_PRESSURED) {
      texts.push(`tick ${texts.length}`);
    }
    expect(publication.position - publication.ackedPosition).toBe(6400);
    const waits = Promise.all([client.awaitDurable(0, publication.position), publication.offerAsync('last')]);
    await vault.start();
    await settle(waits);
    publication.close();
    expect(await readToEnd({ end: 'stopped' })).toEqual([...texts, 'last']);
    await until(() => reader.texts.includes('last'));
    expect(reader.texts).toEqual([...texts, 'last']);
  });

  it.each([
    ['kill', 'local'],
    ['kill', 'remote'],
    ['pause', 'remote'],
  ] as const)('survives a %s of a %s archive that lasts almost as long as its limit', async (fault, where) => {
    const { fixture, vault, client, resuming, settle, readToEnd, reports } = await open(
      { reconnectTimeoutNs: '8s' },
      where,
    );
    const { publication } = await resuming();
    const startNs = fixture.world.nowNs;
    vault.isPaused = fault === 'pause';
    await (fault === 'kill' ? vault.end('archive', 'kill') : undefined);
    const last = publication.offerAsync('new');
    await fixture.advance(7800, STEP_MS);
    vault.isPaused = false;
    await fixture.advance(50, STEP_MS);
    await vault.start();
    await settle(client.awaitDurable(0, await settle(last)));
    expect(await readToEnd()).toEqual(['old', 'new']);
    const outageMs = Number(/outageMs=(\d+)/.exec(reports.join())?.[1]);
    expect(outageMs).toBeGreaterThanOrEqual(7800);
    expect(outageMs).toBeLessThan((fixture.world.nowNs - startNs) / 1e6 + 1100);
  });

  it('does not mistake a recorded message for a durable one, and sends it again after a power failure', async () => {
    const { fixture, vault, client, resuming, settle, readToEnd } = await open();
    const { publication } = await resuming();
    const { faults } = fixture.world.host(VAULT).disk;
    faults.syncMs = Number.POSITIVE_INFINITY;
    const position = await settle(client.awaitRecorded(0, publication.offer('only recorded')));
    expect(publication.ackedPosition).toBe(64);
    vault.losePower();
    faults.syncMs = 1;
    await vault.start();
    await settle(client.awaitDurable(0, position));
    expect(await readToEnd()).toEqual(['old', 'only recorded']);
  });

  it('completes a message of which the archive has only the first fragment', async () => {
    const { client, resuming, settle, readToEnd, until } = await open();
    const { publication } = await resuming();
    const text = Array.from({ length: 1200 }, (_, index) => index).join();
    await settle(client.awaitRecorded(0, publication.offer(text)));
    await settle(client.tryStopRecordingByIdentity(0));
    await until(() => !publication.isConnected);
    await settle(client.truncateRecording(0, 64 + 1408));
    await settle(client.awaitRecorded(0, await settle(publication.offerAsync(''))));
    expect(await readToEnd()).toEqual(['old', text, '']);
  });

  it('reports what is unacknowledged if the archive stays down', async () => {
    const { vault, client, resuming, settle, reports } = await open({ reconnectTimeoutNs: '1s' });
    const { publication } = await resuming();
    await vault.end('driver', 'kill');
    await expect(settle(client.awaitRecorded(0, publication.offer('lost')))).rejects.toEqual(
      notRecorded('position=128'),
    );
    expect(reports).toContainEqual(notRecorded('not connected to the archive'));
    expect(publication.offer('rejected')).toBe(CLOSED);
  });

  it.each(['600ms', '850ms'] as const)(
    'names a full disk as the cause when it gives up after %s',
    async (reconnectTimeoutNs) => {
      const { fixture, client, resuming, settle } = await open({ reconnectTimeoutNs });
      const { publication } = await resuming();
      const volume = fixture.world.host(VAULT).disk.volumeOf(ARCHIVE_DIRECTORY);
      volume.capacity = volume.used;
      await expect(settle(client.awaitDurable(0, publication.offer(new Uint8Array(8000))))).rejects.toEqual(
        notRecorded('space'),
      );
    },
  );

  it('does not mistake the messages of another publisher for its own', async () => {
    const { fixture, vault, shop, client, connect, resuming, settle } = await open();
    const { publication } = await resuming();
    fixture.world.network.partition(vault.addresses, shop.addresses);
    const position = publication.offer('ours');
    const competitor = await connect(vault);
    await settle(
      (await settle(competitor.extendRecording(0, { channel: 'aeron:ipc' }))).publication.offerAsync('theirs'),
    );
    await settle(competitor.close());
    fixture.world.network.heal();
    await expect(settle(client.awaitRecorded(0, position))).rejects.toEqual(notRecorded('another publication'));
  });

  it('does not mistake truncated messages that a restore brings back for its own', async () => {
    const { fixture, vault, client, settle, readToEnd } = await open();
    const first = (await settle(client.addRecordedPublication(live.channel, live.streamId))).publication;
    await settle(Promise.all([first.offerAsync('old'), first.offerAsync('theirs')]));
    first.close();
    await readToEnd({ end: 'stopped' });
    await fixture.advance(500, STEP_MS);
    const { files } = fixture.world.platform(VAULT);
    const backup = files
      .list(ARCHIVE_DIRECTORY)
      .map((name) => `${ARCHIVE_DIRECTORY}/${name}`)
      .filter((path) => files.kind(path) === 'file' && !path.includes('mark'))
      .map((path) => ({ path, bytes: files.read(path).slice() }));
    await settle(client.truncateRecording(0, 64));
    const { publication } = await settle(client.extendRecording(0, { autoRecover: true }));
    const position = await settle(publication.offerAsync('ours'));
    await vault.end('driver', 'kill');
    for (const { path, bytes } of backup) {
      files.write(path, bytes);
    }
    await vault.start();
    await expect(settle(client.awaitDurable(0, position))).rejects.toEqual(notRecorded('another publication'));
  });
});

describe('the claims and batches of a publication with autoRecover', () => {
  const claimOf = (publication: Pick<Publication, 'tryClaim'>, text: string) => {
    const claim = new BufferClaim();
    const position = publication.tryClaim(text.length, claim);
    claim.putAscii(0, text);
    return { claim, position };
  };

  it('are sent again with the same frames, across the end of a term', async () => {
    const { vault, client, resuming, settle } = await open();
    const { publication } = await resuming();
    while (publication.position < 57_000) {
      await settle(client.awaitDurable(0, await settle(publication.offerAsync('.'.repeat(8000)))));
    }
    const from = publication.position;
    await vault.end('driver', 'kill');
    const { claim, position } = claimOf(publication, 'claimed');
    claim.reservedValue = 7n;
    claim.commit();
    claimOf(publication, 'aborted').claim.abort();
    expect(publication.offerPacked(new AtomicBuffer(Buffer.from('p1p2')), 0, 2, 2)).toBe(2);
    const batch = ['a', Buffer.from('b'.repeat(3000)), '', 'c'.repeat(8000), Buffer.from('d')];
    expect(publication.offerBatch(batch)).toBe(3);
    expect(publication.position).toBe(65_536);
    expect(publication.offerBatch(batch, 3)).toBe(2);
    await vault.start();
    await settle(client.awaitDurable(0, publication.position));
    const readAll = async () => {
      const messages = [];
      for await (const message of client.replay(0, { from })) {
        messages.push({ text: message.text(), position: message.position, reservedValue: message.reservedValue });
      }
      return messages;
    };
    const messages = await settle(readAll());
    expect(messages.map(({ text }) => text)).toEqual(['claimed', 'p1', 'p2', ...batch.map(String)]);
    expect(messages[0]).toEqual({ text: 'claimed', position, reservedValue: 7n });
    expect(messages.at(-1)?.position).toBe(publication.position);
  });

  it('keep each form of message that a batch has published', async () => {
    const { vault, client, resuming, settle, readToEnd } = await open();
    const { publication } = await resuming();
    await vault.end('driver', 'kill');
    const bytes = Buffer.from('abcde');
    // Within a batch, a vector is known by its fields. So it may come from a second copy of the package.
    const foreign = { buffer: bytes, offset: 2, length: 1 } as unknown as DirectBufferVector;
    const view = new DataView(bytes.buffer, bytes.byteOffset + 3, 1);
    const batch = [
      bytes.subarray(0, 1),
      new DirectBufferVector(bytes, 1, 1),
      foreign,
      view,
      new AtomicBuffer(bytes, 4),
    ];
    expect(publication.offerBatch(batch)).toBe(5);
    await vault.start();
    await settle(client.awaitDurable(0, publication.position));
    expect(await readToEnd()).toEqual(['old', ...'abcde']);
  });

  it.each([
    ['commit', 'kill', ['old', 'held', 'behind']],
    ['abort', 'kill', ['old', 'behind']],
    ['commit', 'stall', ['old', 'held', 'behind']],
  ] as const)('outlast an outage, and %s after a %s of the archive', async (end, fault, texts) => {
    const { fixture, vault, client, resuming, settle, until, readToEnd } = await open(
      { messageTimeoutNs: '300ms' },
      'local',
    );
    const { publication } = await resuming();
    const { claim } = claimOf(publication, 'held');
    const position = publication.offer('behind');
    // After a stall, the archive keeps recording the old stream. So the media driver must not pad the claim in it.
    vault.stalled = fault === 'stall' ? 'archive' : undefined;
    await (fault === 'kill' ? vault.end('driver', 'kill') : undefined);
    await until(() => !publication.isConnected);
    await (fault === 'kill' ? vault.start() : fixture.advance(500, STEP_MS));
    vault.stalled = undefined;
    await fixture.advance(5000, STEP_MS);
    expect(publication.ackedPosition).toBe(64);
    claim[end]();
    await settle(client.awaitDurable(0, position));
    expect(await readToEnd()).toEqual(texts);
  });

  it('fail, and acknowledge nothing, if the archive has recorded padding in place of a committed claim', async () => {
    const { fixture, client, resuming, settle } = await open({}, 'local');
    const { publication } = await resuming();
    const tryClaim = jest.spyOn(ExclusivePublication.prototype, 'tryClaim');
    const { claim, position } = claimOf(publication, 'held');
    tryClaim.mock.calls[0]?.[1].abort(); // as a media driver that considers the publisher dead
    const wait = client.awaitDurable(0, position);
    wait.catch(() => undefined); // it may reject before the test checks it below
    await fixture.advance(1000, STEP_MS);
    claim.commit();
    await expect(settle(wait)).rejects.toEqual(
      notRecorded('replaced an uncommitted buffer claim (tryClaim) with padding'),
    );
    expect(publication.ackedPosition).toBe(64);
  });

  it('give up if a claim never ends', async () => {
    const { vault, client, resuming, settle } = await open({ reconnectTimeoutNs: '3s' }, 'local');
    const { publication } = await resuming();
    const { position } = claimOf(publication, 'held');
    await vault.end('archive', 'stop');
    await vault.start();
    await expect(settle(client.awaitDurable(0, position))).rejects.toEqual(
      notRecorded('neither committed nor aborted, so the messages after it cannot be resent: claimPosition=64'),
    );
  });

  it('start with zeros, also in memory that has kept other messages', async () => {
    const { client, resuming, settle } = await open({}, 'local');
    const { publication } = await resuming();
    while (publication.position < 600_000) {
      await settle(client.awaitDurable(0, await settle(publication.offerAsync(Buffer.alloc(8000, 1)))));
    }
    for (const length of [5, 1000]) {
      const claim = new BufferClaim();
      publication.tryClaim(length, claim);
      expect(claim.uncheckedBuffer.subarray(claim.uncheckedOffset, length)).toEqual(new Uint8Array(length));
      expect(claim.reservedValue).toBe(0n);
      claim.abort();
    }
  });
});

describe('a reader', () => {
  it('outlasts two short stalls of the archive that are far apart', async () => {
    const { fixture, vault, client, settle, read, until } = await open(
      { messageTimeoutNs: '1s', reconnectTimeoutNs: '3s' },
      'local',
    );
    (await settle(client.addRecordedPublication(ipc.channel, ipc.streamId))).publication.close();
    let timeoutCount = 0;
    const onError = ({ message }: Error): void => {
      timeoutCount += Number(message.includes('no response from the archive'));
    };
    const reader = read({ live: ipc, onError });
    for (let count = 0; count < 2; count++) {
      await fixture.advance(4000, STEP_MS);
      vault.stalled = 'archive';
      await until(() => timeoutCount > count || reader.end !== undefined);
      vault.stalled = undefined;
    }
    expect(reader.end).toBeUndefined();
  });

  it.each([
    ['the same', 'ahead', undefined],
    ['other', 'other', 'RECORDING_REWRITTEN'],
    ['no', undefined, 'INVALID_START_POSITION'],
  ])('that is ahead of a restarted archive waits, and then gets %s messages', async (_, again, reason) => {
    const { vault, client, plain, settle, until, reports } = await open({ reconnectTimeoutNs: '6s' });
    const { publication, reader } = await plain();
    await vault.end('driver', 'kill');
    publication.offer('ahead');
    await vault.start();
    await until(() => reports.some(({ message }) => message.includes('the reader is waiting for the publisher')));
    if (again !== undefined) {
      const extended = (await settle(client.extendRecording(0))).publication;
      await settle(Promise.all([extended.offerAsync(again), extended.offerAsync('new')]));
    }
    await until(() => reader.end !== undefined || reader.texts.length > 2);
    expect(reader).toMatchObject(
      reason ? { texts: ['old', 'ahead'], end: { reason } } : { texts: ['old', 'ahead', 'new'] },
    );
  });

  it('continues with live, unless it is given an end', async () => {
    const { plain, read, until } = await open();
    const { publication, reader } = await plain();
    const [fromLive, bounded, stopped] = [
      read({ from: 'now' }),
      read({ live, end: 128 }),
      read({ live, end: 'stopped' }),
    ];
    await until(() => stopped.isLive);
    publication.offerBatch(['a', 'b']);
    publication.close();
    await until(
      () => [reader, fromLive].every(({ texts }) => texts.includes('b')) && Boolean(bounded.end && stopped.end),
    );
    expect([reader, fromLive, bounded, stopped]).toMatchObject([
      { texts: ['old', 'a', 'b'], end: undefined },
      { texts: ['a', 'b'], end: undefined },
      { texts: ['old', 'a'], end: 'ended' },
      { texts: ['old', 'a', 'b'], end: 'ended' },
    ]);
  });

  it.each(['second', 'restarted'])('does not delay a %s publisher', async (kind) => {
    const { fixture, client, plain, settle, until } = await open();
    const first = await plain();
    if (kind === 'restarted') {
      first.publication.close();
    }
    const { publication } = await settle(client.addRecordedPublication(`${live.channel}|fc=min`, live.streamId));
    const startNs = fixture.world.nowNs;
    await until(() => publication.offer(new Uint8Array(1000)) > 4 * publication.termBufferLength);
    expect(fixture.world.nowNs - startNs).toBeLessThan(4e9);
    // The reader follows the feed into the new publisher's recording.
    await until(() => first.reader.texts.length > 1);
    expect([...new Set(first.reader.texts)]).toEqual(['old', '\0'.repeat(1000)]);
    expect(first.reader.end).toBeUndefined();
  });

  it.each(['now', 'stopped', 'never'] as const)('fails at a start beyond the end, with end=%s', async (end) => {
    const { plain, readToEnd } = await open();
    await plain();
    expect(await readToEnd({ from: 6400, end })).toMatchObject({ reason: 'INVALID_START_POSITION' });
  });

  it('fails if its channels can never work', async () => {
    const { plain, readToEnd } = await open({ messageTimeoutNs: '1s', reconnectTimeoutNs: '1s' });
    await plain();
    expect(await readToEnd({ live: { ...live, channel: 'aeron:udp?control=shop:0' } })).toMatchObject({
      cause: { name: 'RegistrationError' },
    });
    expect(await readToEnd({ replayChannel: 'aeron:udp?endpoint=localhost:0' })).toMatchObject({
      cause: { code: 'TIMEOUT' },
    });
  });

  it('on another machine gets a recording with very long terms', async () => {
    const { vault, connect, settle, readToEnd } = await open();
    const local = await connect(vault);
    const { publication } = await settle(local.addRecordedPublication('aeron:ipc?term-length=256m', live.streamId));
    await settle(local.awaitRecorded(0, await settle(publication.offerAsync('one'))));
    expect(await readToEnd()).toEqual(['one']);
  });
});
