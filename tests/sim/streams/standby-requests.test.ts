// SPDX-License-Identifier: Apache-2.0
/** A requester with a list of responders. The restart table has the other events. */
import { Aeron } from '@aeron/client';
import { testLogger } from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';
import { SEED } from '../../support/seed.ts';
import { SubjectWorld } from '../subjects/subject-world.ts';

const channelsOf = (host: string, port = 9000) => ({
  requestChannel: `aeron:udp?endpoint=${host}:${port}|term-length=64k`,
  requestStreamId: 1,
  responseChannel: `aeron:udp?control=${host}:${port + 1}|term-length=64k`,
  responseStreamId: 2,
});
const PRIMARY = channelsOf('server');
const STANDBY = channelsOf('edge');

let world: SubjectWorld;
let handled: string[];

beforeEach(async () => {
  world = await SubjectWorld.start(SEED);
  handled = [];
});

async function respond(host: 'server' | 'edge') {
  const process = world.spawn(host);
  const handler = (request: { text(): string }) => {
    handled.push(request.text());
    return host;
  };
  return { ...process, responder: await world.settle(process.aeron.addResponder(channelsOf(host), handler)) };
}

const addRequester = (list = [PRIMARY, STANDBY], failover = true) =>
  world.settle(world.spawn('edge').aeron.addRequester(list, { failover }));

it.each(['closes', 'is killed', 'is cut off'] as const)(
  'changes within 3 s if the primary %s, and repeats nothing',
  async (end) => {
    const primary = await respond('server');
    await respond('edge');
    const requester = await addRequester();
    expect((await world.settle(requester.request('first'))).text()).toBe('server');
    ({ closes: () => primary.responder.close(), 'is killed': primary.kill, 'is cut off': () => world.partition() })[
      end
    ]();
    const outcomes = [];
    for (let i = 0; i < 40; i++) {
      outcomes.push(
        requester.request(`${i}`).then(
          (response) => response.text(),
          ({ code }) => code,
        ),
      );
      await world.advance(100, 5);
    }
    await world.advance(5000, 20);
    const results = await Promise.all(outcomes);
    expect(results.slice(30)).toEqual(Array(10).fill('edge'));
    expect(results.filter((result) => result !== 'edge' && result !== 'TIMEOUT')).toEqual([]);
    expect(handled).toEqual(['first', ...results.flatMap((result, i) => (result === 'edge' ? [`${i}`] : []))]);
  },
);

it('gets responses within 3 s from a primary that restarts at once with its driver', async () => {
  const startPrimary = async () => {
    const platform = world.world.platform('primary');
    const aeronDirectoryName = `/dev/shm/aeron-${world.world.nowNs}`;
    const options = { aeronDirectoryName, platform, environment: {}, counterValuesBufferLength: '1m' };
    const driver = await MediaDriver.launch({ ...options, threadingMode: 'INVOKER', logger: testLogger() });
    const aeron = Aeron.connectNow({ aeronDirectoryName, platform, useConductorAgentInvoker: true });
    let isRunning = true;
    for (const invoker of [driver.invoker, aeron.conductorAgentInvoker]) {
      world.invoke({ invoke: () => (isRunning ? (invoker?.invoke() ?? 0) : 0) });
    }
    await world.settle(aeron.addResponder(channelsOf('primary'), () => 'primary'));
    return () => {
      isRunning = false;
      platform.crash();
    };
  };
  const kill = await startPrimary();
  await respond('edge');
  const requester = await addRequester([channelsOf('primary'), STANDBY]);
  expect((await world.settle(requester.request('first'))).text()).toBe('primary');
  kill();
  await world.advance(500, 10);
  await startPrimary();
  await world.advance(2400, 10);
  expect((await world.settle(requester.request('second', { timeoutMs: 1000 }))).text()).toBe('primary');
});

it('keeps requests in order until any responder starts, and returns to the primary', async () => {
  const requester = await addRequester();
  const buffer = Buffer.alloc(1);
  const responses = Promise.all([...'abc'].map((letter) => requester.request(buffer.fill(letter))));
  await world.advance(1500, 10);
  await respond('edge');
  expect((await world.settle(responses)).map((each) => each.text())).toEqual(['edge', 'edge', 'edge']);
  expect(handled).toEqual(['a', 'b', 'c']);
  await respond('server');
  await world.advance(1500, 10);
  expect((await world.settle(requester.request('d'))).text()).toBe('server');
});

it('prefers a primary that is a little slower than its standby', async () => {
  await respond('edge');
  const response = (await addRequester()).request('a');
  await world.advance(300, 5);
  await respond('server');
  expect((await world.settle(response)).text()).toBe('server');
});

it('sends more than a window', async () => {
  await respond('server');
  const requester = await addRequester();
  await world.settle(Promise.all(Array.from({ length: 300 }, () => requester.request('x'.repeat(1000)))));
  expect([handled.length, requester.pendingCount]).toEqual([300, 0]);
});

it('reports a name that does not resolve, and uses the other responder', async () => {
  await respond('edge');
  const requester = await addRequester([channelsOf('unknown'), STANDBY]);
  expect((await world.settle(requester.request('a'))).text()).toBe('edge');
  await world.advance(3000, 20);
  expect(world.reportedCodes).toEqual(['REGISTRATION']);
});

it('fails waiting and later requests when it closes', async () => {
  const requester = await addRequester();
  const waiting = requester.request('a').catch(({ code }) => code);
  requester.close();
  const later = requester.request('b').catch(({ code }) => code);
  expect(await world.settle(Promise.all([waiting, later]))).toEqual(['CLOSED', 'CLOSED']);
});

it.each([
  ['is empty', [], true, 'INVALID_ARGUMENT'],
  ['has no failover', [PRIMARY, STANDBY], false, 'CONFIGURATION'],
  ['has no name that resolves', [channelsOf('unknown'), channelsOf('other')], true, 'REGISTRATION'],
])('rejects a list that %s', (_, list, failover, code) =>
  expect(addRequester(list, failover)).rejects.toMatchObject({ code }),
);
