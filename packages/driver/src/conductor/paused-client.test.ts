// SPDX-License-Identifier: Apache-2.0
/** Pauses a client just before each write of docs/internals/transport.md#a-paused-client, and then lets it write. */
import {
  CLIENT_PROGRESS_CLOSED,
  CommandId,
  PublicationLog,
  putClientProgress,
  putClientThread,
} from '@aeron/codecs/internal';
import { appendMessage, locateTail } from '@aeron/codecs/testing/append';
import { ConductorHarness, onlyEvent, type ReceivedEvent } from '../testing/conductor-harness.ts';

const PAUSED = 500;
const HEALTHY = 501;
const IPC = 'aeron:ipc';
const PAST_ALL_TIMEOUTS_MS = 40_000;
/** A client's progress when it has handled only its first event, and when it has handled all events. */
const [FIRST_EVENT, ALL_EVENTS] = [8, 2 ** 40];

const fieldOf = (events: readonly ReceivedEvent[], name: string, field: string): number =>
  events.findLast((event) => event.name === name)?.fields[field] as number;

function setUp({ isObservable = true } = {}) {
  const driver = new ConductorHarness({ counterCount: 128 });
  const { counters } = driver;
  const process = driver.world.platform(driver.host.name);
  const addCounter = (clientId: number) =>
    driver.run('ADD_COUNTER', { clientId, typeId: 1000, key: new Uint8Array(0), label: 'x' });
  const publish = (clientId: number) => driver.run('ADD_PUBLICATION', { clientId, streamId: 1, channel: IPC });
  const subscribe = (clientId: number, channel = IPC) =>
    driver.run('ADD_SUBSCRIPTION', { clientId, registrationCorrelationId: -1, streamId: 1, channel });
  const publication = onlyEvent(publish(HEALTHY), 'ON_PUBLICATION_READY');
  const counter = fieldOf(addCounter(PAUSED), 'ON_COUNTER_READY', 'counterId');
  const heartbeat = counters.findByTypeIdAndRegistrationId(11, PAUSED);
  if (isObservable) {
    putClientThread(counters, heartbeat, process.host);
    putClientProgress(counters, heartbeat, FIRST_EVENT);
  }
  return {
    driver,
    process,
    publish,
    subscribe,
    counter,
    heartbeat,
    logFileName: publication['logFileName'] as string,
    imageId: publication['registrationId'] as number,
    elapse(durationMs: number, running = [HEALTHY]): ReceivedEvent[] {
      for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += 250) {
        for (const clientId of running) {
          driver.keepAlive(clientId);
        }
        driver.elapseBlocked(250);
      }
      return driver.events();
    },
    /** Gives all available counters to the healthy client. @returns their ids, in order. */
    takeAllCounters: (): number[] =>
      Array.from({ length: counters.available }, () => fieldOf(addCounter(HEALTHY), 'ON_COUNTER_READY', 'counterId')),
  };
}

describe('the counters of a client that timed out', () => {
  const timeOut = (options = {}) => {
    const fixture = setUp(options);
    const position = fieldOf(fixture.subscribe(PAUSED), 'ON_AVAILABLE_IMAGE', 'subscriberPositionId');
    expect(onlyEvent(fixture.elapse(PAST_ALL_TIMEOUTS_MS), 'ON_CLIENT_TIMEOUT')).toEqual({ clientId: PAUSED });
    return { ...fixture, position, ids: [fixture.heartbeat, position, fixture.counter] };
  };

  it.each(['heartbeat', 'position', 'counter'] as const)('do not expose others to a late write of its %s', (name) => {
    const fixture = timeOut();
    const taken = fixture.takeAllCounters();
    fixture.driver.counters.setCounterValue(fixture[name], 4096);
    expect(taken.length).toBeGreaterThan(0);
    expect(taken.filter((id) => fixture.driver.counterValue(id) !== 0)).toEqual([]);
  });

  it.each(['exits', 'closes'])('are reused after it %s', (end) => {
    const { driver, process, heartbeat, ids, elapse, takeAllCounters } = timeOut();
    takeAllCounters();
    end === 'exits' ? process.crash() : putClientProgress(driver.counters, heartbeat, CLIENT_PROGRESS_CLOSED);
    elapse(2000);
    expect(takeAllCounters()).toEqual(ids);
  });

  it('are reused last if the driver cannot see its thread', () => {
    const { ids, takeAllCounters } = timeOut({ isObservable: false });
    expect(takeAllCounters().slice(-3)).toEqual(ids);
  });
});

describe('a client that loses an image during a pause, without timing out', () => {
  const loseImage = (options = {}) => {
    const fixture = setUp(options);
    const position = fieldOf(fixture.subscribe(PAUSED), 'ON_AVAILABLE_IMAGE', 'subscriberPositionId');
    fixture.driver.run('REMOVE_PUBLICATION', { registrationId: fixture.imageId, clientId: HEALTHY });
    fixture.elapse(6000);
    return { ...fixture, position };
  };

  it('keeps the position counter until it has handled the event, despite heartbeats', () => {
    const { driver, heartbeat, position, elapse, takeAllCounters } = loseImage();
    elapse(5000, [HEALTHY, PAUSED]);
    expect(takeAllCounters()).not.toContain(position);
    putClientProgress(driver.counters, heartbeat, ALL_EVENTS);
    elapse(2000, [HEALTHY, PAUSED]);
    expect(takeAllCounters()).toEqual([position]);
  });

  it.each([
    [[HEALTHY], true],
    [[HEALTHY, PAUSED], false],
  ])('is judged by its heartbeats if it reports no progress: running=%j', (running, isReusedLast) => {
    const { position, elapse, takeAllCounters } = loseImage({ isObservable: false });
    elapse(3000, running);
    expect(takeAllCounters().at(-1) === position).toBe(isReusedLast);
  });

  it('does not move the join position of others back, after its untethered subscription rejoined', () => {
    const { driver, logFileName, subscribe, elapse } = setUp();
    const timeouts = ['window-limit', 'linger', 'resting'].map((name) => `untethered-${name}-timeout=500ms`).join('|');
    const stale = fieldOf(
      subscribe(PAUSED, `${IPC}?tether=false|${timeouts}`),
      'ON_AVAILABLE_IMAGE',
      'subscriberPositionId',
    );
    driver.publish(logFileName, 32_768);
    onlyEvent(elapse(5000), 'ON_AVAILABLE_IMAGE');
    driver.counters.setCounterValue(stale, 1024);
    const joined = fieldOf(subscribe(HEALTHY), 'ON_AVAILABLE_IMAGE', 'subscriberPositionId');
    expect(driver.counterValue(joined)).toBe(32_768);
  });
});

describe('an unfinished write of a client that timed out', () => {
  it.each(['resumes', 'exits'])('keeps its space in a shared log until the client %s', (end) => {
    const { driver, process, logFileName, publish, subscribe, elapse } = setUp();
    publish(PAUSED);
    subscribe(HEALTHY);
    const buffers = driver.mapLog(logFileName);
    const log = new PublicationLog(buffers);
    for (let count = 0; count < 2; count++) {
      locateTail(log);
      appendMessage(log, new Uint8Array(32), 0, 32, undefined);
    }
    const [term] = buffers.terms;
    term?.putInt32(0, -64); // the first frame is claimed, but not committed
    elapse(PAST_ALL_TIMEOUTS_MS);
    expect(term?.getInt32(0)).toBe(-64);
    end === 'exits' ? process.crash() : term?.putInt32(0, 64);
    elapse(PAST_ALL_TIMEOUTS_MS);
    expect(driver.systemCounters.get('UNBLOCKED_PUBLICATIONS').get()).toBe(end === 'exits' ? 1 : 0);
  });

  it.each(['resumes', 'exits'])('keeps its space in the command ring until the client %s', (end) => {
    const { driver, process, elapse } = setUp();
    const claim = driver.ring.tryClaim(CommandId.CLIENT_CLOSE, 16);
    driver.send('ADD_PUBLICATION', { clientId: HEALTHY, streamId: 2, channel: IPC });
    elapse(PAST_ALL_TIMEOUTS_MS);
    expect(driver.ring.buffer.getInt32(claim - 8)).toBe(-24);
    end === 'exits' ? process.crash() : driver.ring.commit(claim);
    expect(onlyEvent(elapse(3000), 'ON_PUBLICATION_READY')).toMatchObject({ streamId: 2 });
    expect(driver.systemCounters.get('UNBLOCKED_COMMANDS').get()).toBe(end === 'exits' ? 1 : 0);
  });
});

it('a client that timed out cannot reject the image of others', () => {
  const { driver, imageId, subscribe, elapse } = setUp();
  subscribe(PAUSED);
  subscribe(HEALTHY);
  elapse(PAST_ALL_TIMEOUTS_MS);
  const events = driver.run('REJECT_IMAGE', { clientId: PAUSED, imageCorrelationId: imageId, position: 0, reason: '' });
  expect(events.map(({ name }) => name)).toEqual(['ON_ERROR']);
});
