// SPDX-License-Identifier: Apache-2.0
/**
 * Workers and consumers whose handlers block, hang, crash and publish. See docs/internals/typed-services.md#workers and
 * docs/internals/typed-services.md#consumers.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { SimulatedPlatform } from '@aeron/core/internal-testing';
import type { Topic, TopicClient, WorkMessage } from '@aeron/topics';
import * as v from 'valibot';
import { oldPublisherOf } from '../../support/topics/old-publisher.ts';
import { variants } from '../../support/variants.ts';
import { follow, range, run, type TopicsFixture, texts } from './fixture.ts';

const ONE = { nodes: 1, stepMs: 8 };
/** The media driver of the simulation is in another process than its clients. That of `connect` is not. */
const LONG_TIMEOUT_DRIVER = { 'aeron.client.liveness.timeout': '60s', 'aeron.publication.unblock.timeout': '90s' };
const QUIET = { onError: () => undefined };
const NEVER = new Promise<never>(() => undefined);

const platformOf = ({ cluster }: TopicClient) => cluster.config.platform as SimulatedPlatform;
const infoOf = async (topic: Pick<Topic, 'consumers'>) => (await topic.consumers())[0];
const drained = ({ cluster }: TopicsFixture, topic: Pick<Topic, 'consumers'>) =>
  cluster.poll(async () => (await infoOf(topic))?.lagMessages === 0, 120_000);

/** Stands for synchronous work. The computations of one program follow each other, and its event loop never runs. */
function computerOf({ cluster }: TopicsFixture, client: TopicClient): (durationMs: number) => Promise<void> {
  let last = Promise.resolve();
  let count = 0;
  let goOn = (): void => undefined;
  return (durationMs) => {
    goOn = count++ === 0 ? platformOf(client).block() : goOn;
    last = last.then(async () => {
      await cluster.advance(durationMs);
      if (--count === 0) {
        goOn();
      }
    });
    return last;
  };
}

it('each call of a handler and of onError starts in the async context in which work was called', () =>
  run(async (fixture) => {
    const storage = new AsyncLocalStorage<string>();
    const topic = await fixture.client.topic('t');
    const seen: unknown[] = [];
    const enter = (): void => {
      seen.push(storage.getStore());
      storage.enterWith('an earlier message');
    };
    void storage.run('own', () =>
      topic.work('w', { maxDeliveries: 1, onError: enter }, async ({ offset }) => {
        enter();
        await (offset % 2 === 0 ? Promise.resolve() : Promise.reject(new Error('odd')));
      }),
    );
    await Promise.all(range(6).map((n) => storage.run('a request', () => topic.publish(`${n}`))));
    await drained(fixture, topic);
    storage.disable();
    expect(seen).toEqual(Array(6 + 3).fill('own'));
  }, ONE));

describe('finished work counts', () => {
  it.each([
    ['each reports when it has computed', false],
    ['all report only after the lease', true],
  ])('for ten jobs that block the event loop for longer than a deadline, if %s @weekly', (_, writes) =>
    run(async (fixture) => {
      const { client, reports } = fixture;
      const own = await fixture.connect();
      const [topic, compute, runs] = [await client.topic('t'), computerOf(fixture, own), [] as number[]];
      await Promise.all(range(10).map((n) => topic.publish(`${n}`)));
      void (await own.topic('t')).work('w', { deadline: 4500, maxDeliveries: 1 }, async ({ offset }) => {
        await compute(600);
        await (writes && new Promise<void>((resolve) => platformOf(own).scheduler.after(5, resolve, true)));
        runs.push(offset);
      });
      await drained(fixture, topic);
      expect([runs, (await infoOf(topic))?.deadLetterCount, reports]).toEqual([range(10), 0, []]);
    }, ONE),
  );

  it('after its deadline, also while another worker processes it again, and each redelivery has its reason @weekly', () =>
    run(async (fixture) => {
      const { client, cluster, reports } = fixture;
      const [topic, output] = [await client.topic('t'), await client.topic('out')];
      const seen: string[] = [];
      await Promise.all(['slow', 'next'].map((text) => topic.publish(text, { key: 'k' })));
      void topic.work(
        'w',
        { deadline: '1s', backoff: 0 },
        async ({ value, deliveryCount, redeliveryReason, publish }) => {
          seen.push(`${value} ${deliveryCount} ${redeliveryReason}`);
          await cluster.advance(`${value}` === 'slow' ? 1500 : 1);
          publish(output, `${value} ${deliveryCount}`);
        },
      );
      await drained(fixture, topic);
      await cluster.advance(1000);
      expect(seen).toEqual(['slow 1 undefined', 'slow 2 deadline', 'next 1 undefined']);
      expect(await texts(output.read({ end: 'now' }))).toEqual(['slow 1', 'next 1']);
      expect(reports[0]).toMatch(/offset=0 delivery=1\/5 reason=deadline/);
    }, ONE));

  it('while the disks are full, and the worker waits for them @weekly', () =>
    run(
      async (fixture) => {
        const { client, cluster, reports } = fixture;
        const topic = await client.topic('t');
        let runCount = 0;
        await topic.publish('m');
        const working = topic.work('w', async () => {
          runCount++;
          cluster.leader?.fillDisk(200_000);
          await cluster.advance(2000);
        });
        await Promise.race([working, cluster.until(() => reports.length > 0)]);
        cluster.leader?.freeDisk();
        await Promise.race([working, drained(fixture, topic)]);
        expect([runCount, reports]).toEqual([
          1,
          [expect.stringContaining('are paused until the cluster has disk space')],
        ]);
      },
      { ...ONE, properties: { 'aeron.cluster.storage.reserve.bytes': '4m' } },
    ));

  it.each([
    ['keeps its name while it is blocked', {}, ['slow', 'next']],
    [
      'goes on after one repeat if it has lost its name',
      { 'aeron.cluster.session.blocked.timeout': '11s' },
      ['slow', 'next', 'slow'],
    ],
  ])('for a consumer with a spare, which %s @weekly', (_, properties, expected) =>
    run(
      async (fixture) => {
        const { client, cluster, reports } = fixture;
        const topic = await client.topic('t');
        const done: string[] = [];
        for (const own of [await fixture.connect(), await fixture.connect()]) {
          const [handle, compute] = [await own.topic('t'), computerOf(fixture, own)];
          follow(
            () => handle.consume('mailer'),
            async ({ value }) => {
              await (`${value}` === 'slow' && compute(13_000));
              done.push(`${value}`);
            },
          );
        }
        await Promise.all(['slow', 'next'].map((text) => topic.publish(text)));
        await cluster.until(() => done.length === expected.length);
        await drained(fixture, topic);
        expect(done).toEqual(expected);
        expect(reports.some((text) => /may be redelivered.* reason=lost host=clients pid=/.test(text))).toBe(
          done.length > 2,
        );
      },
      { ...ONE, properties: { ...LONG_TIMEOUT_DRIVER, ...properties } },
    ),
  );

  const CLOSINGS = [
    ['consume', 2000, undefined, 'ordered,paid,shipped'],
    ['work', 2000, undefined, 'ordered,paid,shipped'],
    ['consume', 7000, '8s', 'ordered,paid,shipped'],
    ['consume', 2000, 500, 'ordered,paid,shipped,ordered'],
  ] as const;
  const closings = variants(CLOSINGS, ([, , grace]) => grace === undefined);

  it.each(closings)(
    'when a client closes during %s, with a handler of %d ms and the grace %s',
    (kind, durationMs, grace, expected) =>
      run(async ({ client, cluster, connect, reports }) => {
        const effects: string[] = [];
        let hasStarted = false;
        const begin = async (own: TopicClient, handlerMs: number): Promise<unknown> => {
          const topic = await own.topic('t');
          const handle = async ({ value }: { value: Buffer }): Promise<void> => {
            hasStarted = true;
            await cluster.advance(handlerMs);
            effects.push(`${value}`);
          };
          return kind === 'work' ? topic.work('w', handle) : follow(() => topic.consume('w'), handle).ended;
        };
        const [old, topic] = [await connect(), await client.topic('t')];
        await Promise.all(['ordered', 'paid', 'shipped'].map((text) => topic.publish(text, { key: 'k' })));
        const ended = begin(old, durationMs);
        await cluster.until(() => hasStarted);
        void begin(client, 10);
        await old.close({ grace });
        await ended;
        await cluster.until(() => effects.includes('shipped'));
        expect([effects.join(), reports.length]).toEqual([expected, grace === 500 ? 1 : 0]);
      }, ONE),
  );
});

describe('a bad message harms only its key', () => {
  it('if it hangs', () =>
    run(async (fixture) => {
      const topic = await fixture.client.topic('t');
      const stop = new AbortController();
      const options = { ...QUIET, deadline: 500, backoff: 10, concurrency: 4, signal: stop.signal };
      const working = topic.work('w', options, ({ value }) => `${value}` === 'hang' && NEVER);
      await Promise.all(['hang', 'hang'].map((text) => topic.publish(text)));
      await drained(fixture, topic);
      await Promise.all(range(20).map(() => topic.publish('good')));
      await drained(fixture, topic);
      stop.abort();
      await working;
      expect(await texts(topic.deadLetters('w').read({ end: 'now' }))).toEqual(['hang', 'hang']);
    }, ONE));

  it.each([1, 3])(
    'if it kills the process, with another one and maxDeliveries=%d, beside a second consumer @weekly',
    (maxDeliveries) =>
      run(async (fixture) => {
        const { client, cluster, connect, reports } = fixture;
        const topic = await client.topic('t');
        const done = new Set<string>();
        await Promise.all(range(30).map((n) => topic.publish(`${n}`, { key: `k${n}` })));
        const supervise = async (): Promise<void> => {
          const own = await connect();
          const handle = await own.topic('t');
          let isDead = false;
          for (const name of ['a', 'b']) {
            void handle.work(name, { deadline: 500, backoff: 50, maxDeliveries }, async ({ offset }) => {
              if (!isDead && name === 'a' && offset % 15 === 5) {
                isDead = true;
                platformOf(own).crash();
                void supervise();
              }
              await cluster.advance(40);
              await (isDead && NEVER);
              done.add(`${name}${offset}`);
            });
          }
        };
        await supervise();
        await cluster.poll(async () => `${(await topic.consumers()).map(({ lagMessages }) => lagMessages)}` === '0,0');
        expect((await texts(topic.deadLetters('a').read({ end: 'now' }))).sort()).toEqual(['20', '5']);
        expect([done.size, (await topic.deadLetters('a').last())?.headers['aeron-reason']]).toEqual([58, 'lost']);
        expect((await topic.deadLetters('a').last())?.headers['aeron-error']).toContain('its worker crashed');
        expect(reports).toContainEqual(
          expect.stringMatching(/message redelivered: .*consumer=a offset=\d+ delivery=2 reason=lost/),
        );
      }, ONE),
  );

  it('if it fails the schema, and its dead letter can be read @weekly', () =>
    run(async (fixture) => {
      const open = (...kinds: string[]) => fixture.client.topic('t', { schema: v.object({ kind: v.picklist(kinds) }) });
      const [newer, topic] = [await open('car', 'bike'), await open('car')];
      await Promise.all(['car', 'bike', 'car'].map((kind) => newer.publish({ kind })));
      void topic.work('w', { ...QUIET, backoff: 10 }, () => undefined);
      await drained(fixture, topic);
      expect(await topic.deadLetters('w').last()).toMatchObject({
        value: undefined,
        invalid: { problem: expect.stringContaining('bike'), value: { kind: 'bike' } },
        headers: { 'aeron-error': expect.stringMatching(/^the message does not match the schema; caused by: .*bike/) },
      });
      const error = await follow(() => topic.consume('c')).ended;
      expect(error.message).toMatch(/offset: 2 }, or for a named consumer run aeron-topics skip \w+ CONSUMER 1/);
      await topic.resetConsumer('c', { offset: 2 });
      expect((await topic.consume('c').next()).value?.offset).toBe(2);
    }, ONE));

  it('if it is deleted while it waits @weekly', () =>
    run(async (fixture) => {
      const { client, cluster, reports } = fixture;
      const topic = await client.topic('t', { maxAge: '2s' });
      const seen: string[] = [];
      const working = topic.work(
        'w',
        { ...QUIET, backoff: '1h' },
        ({ value }) => seen.push(`${value}`) === 1 && Promise.reject(1),
      );
      const publish = await oldPublisherOf(client, 't');
      await Promise.all([publish('bad', { key: 'k' }), publish('late', { delay: '1h' })]);
      await cluster.advance(1500);
      await topic.publish('next', { key: 'k' });
      await Promise.race([working, drained(fixture, topic)]);
      expect([seen, await infoOf(topic)]).toMatchObject([['bad', 'next'], { expiredCount: 2, hasLostMessages: false }]);
      expect(reports).toEqual([expect.stringMatching(/deleted messages that were waiting.* count=2 offset=0/)]);
    }, ONE));

  it.each([
    ['waits for a retry', true],
    ['waits for a worker', false],
  ])('if it was redriven, and its dead letter is deleted while it %s @weekly', (_, isTried) =>
    run(async (fixture) => {
      const { client, cluster, reports } = fixture;
      const topic = await client.topic('t', { maxAge: '2s' });
      const stop = new AbortController();
      const handle = ({ redeliveryReason, fail, retry }: WorkMessage<Buffer>) =>
        redeliveryReason ? retry('3s') : fail(1);
      const working = topic.work('w', { ...QUIET, signal: stop.signal }, handle);
      await topic.publish('bad');
      await cluster.poll(async () => (await infoOf(topic))?.deadLetterCount === 1);
      if (!isTried) {
        stop.abort();
        await working;
      }
      await topic.redrive('w');
      await cluster.advance(3000);
      void topic.work('w', QUIET, handle);
      await cluster.advance(500);
      expect(await infoOf(topic)).toMatchObject({ lagMessages: 0, deadLetterCount: 0, expiredCount: 1 });
      expect(reports).toEqual([expect.stringMatching(/deleted messages that were waiting.* count=1/)]);
    }, ONE),
  );

  it('if 12,000 wait for their retries, and the limit reports when it is reached @weekly', () =>
    run(
      async ({ client, cluster, reports }) => {
        const topic = await client.topic('t');
        const publish = (count: number, options = {}) =>
          Promise.all(range(count).map((n) => topic.publish('', { key: `k${n}`, ...options })));
        let healthyCount = 0;
        await publish(12_000);
        await topic.publish('healthy');
        void topic.work('w', { ...QUIET, concurrency: 500, backoff: '1h' }, ({ value, retry }) =>
          value.length > 0 ? healthyCount++ : retry(undefined, ''),
        );
        await cluster.until(() => healthyCount === 1);
        await cluster.snapshot();
        expect([reports, (await infoOf(topic))?.isAtLimit]).toEqual([[], false]);
        await publish(18_000);
        await cluster.until(() => reports.length > 0);
        expect([reports, (await infoOf(topic))?.isAtLimit]).toEqual([
          [expect.stringContaining('inFlightMemoryBytes')],
          true,
        ]);
        await cluster.until(
          () => cluster.leader?.errors.some(({ message }) => message.includes('inFlightMemoryBytes')) === true,
        );
        await topic.resetConsumer('w', 'now');
        await topic.publish('healthy');
        await cluster.until(() => healthyCount === 2);
      },
      { ...ONE, properties: { 'aeron.cluster.storage.reserve.bytes': '16m' } },
    ));
});

describe('a job', () => {
  it('waits for its delay or its time through a failover, and does not block its key', () =>
    run(async (fixture) => {
      const { client, cluster } = fixture;
      const topic = await client.topic('t');
      const { clock } = platformOf(client);
      const atMs = Math.floor(clock.epochMs()) + 4000;
      const seen: [string, boolean][] = [];
      await topic.publish('at', { key: 'k', at: new Date(atMs) });
      await topic.publish('delay', { key: 'k', delay: '2s' });
      await topic.publish('now', { key: 'k' });
      void topic.work('w', ({ value, dueMs = 0, fail }) => {
        seen.push([`${value}`, clock.epochMs() >= dueMs]);
        return `${value}` === 'at' && fail(new Error('fetch failed', { cause: new Error('no route') }));
      });
      expect(await texts(topic.read({ end: 'now' }))).toEqual(['now']);
      await cluster.until(() => seen.length === 1);
      await cluster.snapshot();
      const leader = await cluster.awaitLeader();
      await leader.stop();
      leader.start();
      await cluster.poll(async () => (await topic.consumers())[0]?.deadLetterCount === 1);
      expect(seen).toEqual(['now', 'delay', 'at'].map((text) => [text, true]));
      expect(await topic.deadLetters('w').last()).toMatchObject({
        value: Buffer.from('at'),
        dueMs: undefined,
        headers: { 'aeron-deliveries': '1', 'aeron-error': 'fetch failed; caused by: no route' },
      });
      await cluster.snapshot();
    }));

  it('is redelivered at the time that its handler or an explicit option sets, whatever a later worker omits @weekly', () =>
    run(async ({ client, cluster }) => {
      const topic = await client.topic('t');
      const seconds: Record<string, number[]> = { backoff: [], chosen: [], date: [] };
      const { clock } = platformOf(client);
      const handle = ({ value, retry, timeMs }: WorkMessage): void => {
        seconds[`${value}`]?.push(Math.floor((clock.epochMs() - timeMs) / 1000));
        retry({ chosen: '3s', date: new Date(timeMs + 5000) }[`${value}`]);
      };
      for (const options of [{ backoff: '1h', maxDeliveries: 2 }, {}]) {
        void topic.work('w', { ...QUIET, ...options }, handle);
        await cluster.advance(200);
      }
      await Promise.all(Object.keys(seconds).map((text) => topic.publish(text)));
      await cluster.advance(7000);
      expect(seconds).toEqual({ backoff: [0], chosen: [0, 3], date: [0, 5] });
    }, ONE));

  it('is rejected with options that contradict each other @weekly', () =>
    run(async ({ client, connect }) => {
      const [topic, foreign] = [await client.topic('t'), await (await connect()).topic('t')];
      const calls = [
        topic.publish('', { delay: 1, at: new Date() }),
        topic.publish('', { delay: -1 }),
        topic.publish('', { at: new Date(Number.NaN) }),
        topic.work('w', { backoff: '1h', maxBackoff: '1m' }, () => undefined),
        client.close({ grace: 'soon' }),
      ];
      expect(await Promise.all(calls.map((call) => call.catch(({ code }) => code)))).toEqual(
        calls.map(() => 'INVALID_INPUT'),
      );
      await topic.publish('');
      const error = await new Promise((onError) => topic.work('w', { onError }, ({ publish }) => publish(foreign, '')));
      expect(error).toMatchObject({ code: 'INVALID_INPUT' });
    }, ONE));
});

describe('a stage', () => {
  it('writes each message once and in order, although its process dies and stays down beyond the duplicate window', () =>
    run(async (fixture) => {
      const { client, cluster, connect } = fixture;
      const [input, output] = [await client.topic('in'), await client.topic('out', { duplicateWindow: '1s' })];
      await Promise.all(range(100).map((n) => input.publish(`${n}`, { key: 'k' })));
      let runCount = 0;
      for (const lastOffset of [49, 100]) {
        const own = await connect();
        const target = await own.topic('out');
        let isDead = false;
        void (await own.topic('in')).work('stage', { ...QUIET, deadline: '1s' }, ({ value, offset, publish }) => {
          runCount++;
          if (offset % 3 !== 1) {
            publish(target, value);
          }
          if (offset === lastOffset && !isDead) {
            isDead = true;
            platformOf(own).crash();
          }
          return isDead && NEVER;
        });
        await (lastOffset === 49
          ? cluster.until(() => isDead).then(() => cluster.advance(3000))
          : drained(fixture, input));
      }
      const expected = range(100).filter((n) => n % 3 !== 1);
      expect([await texts(output.read({ end: 'now' })), runCount > 100]).toEqual([expected.map(String), true]);
    }, ONE));

  it('stores all publishes of a handler or none, and a rejection costs the other messages nothing', () =>
    run(async (fixture) => {
      const { client, cluster, reports } = fixture;
      const [input, first, second] = await Promise.all([
        client.topic('in'),
        client.topic('first'),
        client.topic('second'),
      ]);
      const seen: string[] = [];
      await second.delete();
      await Promise.all(['both', 'one', 'none', 'throws'].map((text) => input.publish(text)));
      void input.work('stage', { maxDeliveries: 1 }, ({ value, publish, redeliveryReason }) => {
        seen.push(`${value} ${redeliveryReason}`);
        const targets = { both: [first, second], none: [] }[`${value}`] ?? [first];
        targets.forEach((target) => void publish(target, value));
        return `${value}` === 'throws' && Promise.reject(new Error('no'));
      });
      await cluster.poll(async () => (await infoOf(input))?.lagMessages === 1);
      expect(await texts(first.read({ end: 'now' }))).toEqual(['one']);
      await client.topic('second');
      await drained(fixture, input);
      const outputs = await Promise.all([first, second].map((topic) => texts(topic.read({ end: 'now' }))));
      expect([outputs, seen.slice(4)]).toEqual([[['one', 'both'], ['both']], ['both rejected']]);
      expect(reports).toContainEqual(
        expect.stringMatching(/offset=0 .*reason=rejected: .*topic not found: topic=second/),
      );
    }, ONE));
});

it('a lone message reaches its handler after one entry, and a batch of one key needs few @weekly', () =>
  run(async (fixture) => {
    const { client, cluster } = fixture;
    const topic = await client.topic('t');
    const counts: number[] = [];
    void topic.work('w', () => counts.push(cluster.entryCount));
    await cluster.advance(500);
    const { entryCount } = cluster;
    await topic.publish('lone');
    await cluster.advance(500);
    expect([counts, cluster.entryCount]).toEqual([[entryCount + 1], entryCount + 2]);
    await Promise.all(range(1000).map(() => topic.publish('', { key: 'k' })));
    await drained(fixture, topic);
    expect(cluster.entryCount - entryCount).toBeLessThan(30);
  }));
