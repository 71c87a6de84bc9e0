// SPDX-License-Identifier: Apache-2.0
import {
  activeTransportCount,
  LossReportEntryFlyweight,
  lossReportPath,
  SETUP_GROUP_FLAG,
} from '@aeron/codecs/internal';
import { readLogParameters } from '@aeron/codecs/testing/read-log-parameters';
import { AtomicBuffer } from '@aeron/core/internal';
import { onlyEvent } from '../testing/conductor-harness.ts';
import {
  CLIENT,
  ENDPOINT,
  eventNames,
  type FixtureImage,
  NetworkFixture,
  SESSION,
  STREAM,
  TERM_LENGTH,
} from '../testing/network-fixture.ts';

const WINDOW = TERM_LENGTH / 2;
const FRAME = 1024;

const available = (events: ReturnType<NetworkFixture['setup']>) =>
  events.filter(({ name }) => name === 'ON_AVAILABLE_IMAGE').map(({ fields }) => fields);

/** The content of the next status message. */
function scheduled({ state }: FixtureImage): { change: number; position: number; windowLength: number } {
  const change = state.readStatusMessage();
  return { change, position: state.smPosition, windowLength: state.smWindowLength };
}

function loss({ state }: FixtureImage) {
  const change = state.readLoss();
  return { change, termId: state.lossTermId, termOffset: state.lossTermOffset, length: state.lossLength };
}

/** The gaps that are requested in parallel. */
function gaps({ state }: FixtureImage): string[] {
  const requested: string[] = [];
  while (state.takeGap()) {
    requested.push(`${state.lossTermId}: ${state.lossTermOffset / FRAME}+${state.lossLength / FRAME}`);
  }
  return requested;
}

/** Receives whole frames up to a position. */
function receiveTo(fixture: NetworkFixture, image: FixtureImage, from: number, to: number): void {
  for (let position = from; position < to;) {
    position = fixture.receive(image, position, FRAME);
  }
}

describe('an image', () => {
  it('is created for the subscribers of its stream, with counters in the order of Java Aeron', () => {
    const fixture = new NetworkFixture();
    const subscriptions = [
      fixture.subscription(),
      fixture.subscription(),
      fixture.subscription(ENDPOINT, { streamId: 5 }),
    ];
    const before = fixture.labels().length;
    const events = fixture.setup(subscriptions[0]?.endpointId ?? -1, { activeTermId: 12, termOffset: 96 });
    const join = 2 * TERM_LENGTH + 96;
    const { image } = fixture.agents.last('add-image');
    const stream = `${image.correlationId} ${SESSION} ${STREAM} ${ENDPOINT}`;
    expect(fixture.labels().slice(before)).toEqual([
      `sub-pos: ${subscriptions[0]?.registrationId} ${SESSION} ${STREAM} ${ENDPOINT} @${join}`,
      `sub-pos: ${subscriptions[1]?.registrationId} ${SESSION} ${STREAM} ${ENDPOINT} @${join}`,
      `rcv-hwm: ${stream}`,
      `rcv-pos: ${stream}`,
      `rcv-naks-sent: ${stream}`,
      `log-mem: ${stream}`,
    ]);
    const notified = available(events);
    expect(notified.map((fields) => fields['subscriptionRegistrationId'])).toEqual(
      subscriptions.slice(0, 2).map(({ registrationId }) => registrationId),
    );
    expect(notified[0]).toMatchObject({
      correlationId: image.correlationId,
      sessionId: SESSION,
      streamId: STREAM,
      sourceIdentity: '10.0.0.9:5555',
      logFileName: image.logPath,
    });
    for (const fields of notified) {
      const counterId = Number(fields['subscriberPositionId']);
      expect(fixture.driver.counterValue(counterId)).toBe(join);
      expect(fixture.driver.counters.getCounterReferenceId(counterId)).toBe(image.correlationId);
      expect(fixture.driver.counters.getCounterOwnerId(counterId)).toBe(CLIENT);
    }
    expect(fixture.driver.counterValue(image.hwmCounterId)).toBe(join);
    expect(fixture.driver.counterValue(image.rebuildPositionCounterId)).toBe(join);
    expect(image).toMatchObject({ isReliable: true, initialWindowLength: WINDOW, termOffset: 96 });
  });

  it('has a log with the parameters of the stream', () => {
    const fixture = new NetworkFixture();
    const channel = `${ENDPOINT}|rcv-wnd=16k|rejoin=false|reliable=false|tether=false|sparse=false|group=true|tags=7`;
    const { endpointId } = fixture.subscription(channel);
    const { log, spec } = fixture.image(endpointId);
    expect(readLogParameters(log.metadata)).toMatchObject({
      type: 2,
      correlationId: spec.correlationId,
      sessionId: SESSION,
      streamId: STREAM,
      initialTermId: 10,
      termLength: TERM_LENGTH,
      mtuLength: 1408,
      receiverWindowLength: 16 * 1024,
      publicationWindowLength: 0,
      rejoin: false,
      reliable: false,
      tether: false,
      sparse: false,
      group: true,
      entityTag: 0n,
    });
    expect(activeTransportCount(log.metadata)).toBe(0);
    expect(spec).toMatchObject({ isReliable: false, initialWindowLength: 16 * 1024 });
  });

  it('of several subscriptions takes its options from the endpoint, the first and the oldest subscription', () => {
    const fixture = new NetworkFixture();
    const gone = fixture.subscription(`${ENDPOINT}|rcv-wnd=16k|tether=false|untethered-resting-timeout=7s`);
    fixture.subscription(`${ENDPOINT}|sparse=false|session-id=${SESSION}|reliable=false|rcv-wnd=8k`);
    fixture.subscription(`${ENDPOINT}|sparse=true`);
    fixture.remove('SUBSCRIPTION', gone.registrationId); // the last one replaces it in the list and is the first now
    const { log, spec } = fixture.image(gone.endpointId);
    expect(spec.isReliable).toBe(true);
    expect(readLogParameters(log.metadata)).toMatchObject({
      receiverWindowLength: 16 * 1024,
      tether: false,
      untetheredRestingTimeoutNs: 7e9,
      sparse: false,
      reliable: true,
    });
  });

  it('has the counters of its congestion control', () => {
    const fixture = new NetworkFixture();
    const { endpointId } = fixture.subscription(`${ENDPOINT}|cc=cubic`);
    fixture.image(endpointId);
    expect(fixture.labelsOf(10).map((label) => label.split(':')[0])).toEqual(['rcv-cc-cubic-rtt', 'rcv-cc-cubic-wnd']);
  });

  it('is rejected for invalid or unwanted streams', () => {
    const fixture = new NetworkFixture();
    const { endpointId } = fixture.subscription();
    const rejections = [
      { setup: { streamId: STREAM + 1 }, message: undefined },
      { setup: { termLength: 100_000 }, message: /term/i },
      { setup: { termLength: 2 ** 31 }, message: /term/i },
      { setup: { mtuLength: 31 }, message: /mtu/i },
      { setup: { mtuLength: 65_536 }, message: /mtu/i },
      { setup: { mtuLength: 40_000 }, message: /mtu=40000 must not exceed the receiver window/ },
    ];
    rejections.forEach(({ setup, message }, index) => {
      const before = fixture.errors.length;
      expect(fixture.setup(endpointId, { sessionId: index, ...setup })).toEqual([]);
      const rejected = fixture.agents.of('setup-rejected');
      expect(rejected).toHaveLength(index + 1);
      expect(rejected.at(-1)).toMatchObject({ endpointId, sessionId: index });
      expect(fixture.errors.slice(before)).toEqual(message === undefined ? [] : [expect.stringMatching(message)]);
    });
    fixture.setup(-99);
    expect(fixture.agents.of('setup-rejected')).toHaveLength(rejections.length + 1);
    expect(fixture.driver.platform.files.list(`${fixture.driver.directory}/images`)).toEqual([]);
    expect(fixture.labelsOf(3)).toEqual([]);
  });

  it('is rejected if its last subscriber was removed while the log was created', () => {
    const fixture = new NetworkFixture();
    const { endpointId, registrationId } = fixture.subscription();
    const [request] = [{ clientId: CLIENT, registrationId }];
    fixture.agents.fromReceiver({
      kind: 'create-image',
      endpointId,
      transportIndex: 0,
      streamId: STREAM,
      sessionId: SESSION,
      initialTermId: 0,
      activeTermId: 0,
      termOffset: 0,
      termLength: TERM_LENGTH,
      mtuLength: 1408,
      setupFlags: 0,
      controlAddress: { family: 'IPv4', address: '10.0.0.9', port: 1 },
      sourceAddress: { family: 'IPv4', address: '10.0.0.9', port: 1 },
      identity: 'address:10.0.0.9',
    });
    fixture.driver.send('REMOVE_SUBSCRIPTION', request);
    fixture.driver.conductor.doWork();
    fixture.driver.settle();
    expect(fixture.agents.of('add-image')).toHaveLength(0);
    expect(fixture.agents.of('setup-rejected')).toHaveLength(1);
    fixture.elapse(500);
    expect(fixture.driver.platform.files.list(`${fixture.driver.directory}/images`)).toEqual([]);
  });

  it('is rejected if all counters are in use, and leaves nothing behind', () => {
    const fixture = new NetworkFixture({}, 46 + 3 + 3);
    const { endpointId } = fixture.subscription();
    expect(fixture.setup(endpointId)).toEqual([]);
    expect(fixture.agents.of('setup-rejected')).toHaveLength(1);
    expect(fixture.errors).toHaveLength(1);
    expect(fixture.labels()).toHaveLength(3);
    fixture.elapse(500);
    expect(fixture.driver.platform.files.list(`${fixture.driver.directory}/images`)).toEqual([]);
  });

  it('starts later subscribers at the position of the others', () => {
    const fixture = new NetworkFixture();
    const { endpointId } = fixture.subscription();
    const image = fixture.activeImage(endpointId);
    receiveTo(fixture, image, 0, 4 * FRAME);
    image.positions[0]?.set(2 * FRAME);
    fixture.driver.settle();
    const late = available(fixture.addSubscription())[0];
    expect(fixture.driver.counterValue(Number(late?.['subscriberPositionId']))).toBe(2 * FRAME);
    expect(available(fixture.addSubscription(`${ENDPOINT}|session-id=${SESSION}`))).toHaveLength(1);
    expect(available(fixture.addSubscription(`${ENDPOINT}|session-id=${SESSION + 1}`))).toHaveLength(0);
  });
});

describe('the rebuilding of an image', () => {
  it('ends at the first gap, which is requested after the delay and again later', () => {
    const fixture = new NetworkFixture({
      nakUnicastDelayNs: '10ms',
      nakUnicastRetryDelayRatio: 10,
      nakUnicastAllGaps: false,
    });
    const { endpointId } = fixture.subscription();
    const image = fixture.activeImage(endpointId);
    receiveTo(fixture, image, 0, 3 * FRAME);
    fixture.receive(image, 6 * FRAME, FRAME);
    fixture.driver.settle();
    expect(image.rebuildPosition.get()).toBe(3 * FRAME);
    expect(loss(image).change).toBe(0);
    fixture.elapse(50);
    expect(loss(image)).toEqual({ change: 1, termId: 10, termOffset: 3 * FRAME, length: 3 * FRAME });
    fixture.elapse(50);
    expect(loss(image).change).toBe(1);
    fixture.elapse(100);
    expect(loss(image).change).toBe(2);
    receiveTo(fixture, image, 3 * FRAME, 6 * FRAME);
    fixture.driver.settle();
    expect(image.rebuildPosition.get()).toBe(7 * FRAME);
    fixture.elapse(1000);
    expect(loss(image).change).toBe(2);
  });

  it.each([0, SETUP_GROUP_FLAG])('requests several gaps at the same time, with the setup flags %i', (setupFlags) => {
    const fixture = new NetworkFixture({ nakUnicastDelayNs: '10ms', nakUnicastRetryDelayRatio: 10 });
    const { endpointId } = fixture.subscription();
    const image = fixture.activeImage(endpointId, { setupFlags });
    receiveTo(fixture, image, 0, 3 * FRAME);
    fixture.receive(image, 6 * FRAME, FRAME);
    fixture.receive(image, 8 * FRAME, FRAME);
    fixture.driver.settle();
    fixture.elapse(50);
    // In a group, the delays are random, and shorter than the time that has passed.
    expect(setupFlags === 0 ? gaps(image) : [...new Set(gaps(image))].sort()).toEqual(['10: 3+3', '10: 7+1']);
    receiveTo(fixture, image, 3 * FRAME, 6 * FRAME);
    fixture.driver.settle();
    expect(image.rebuildPosition.get()).toBe(7 * FRAME);
    expect(loss(image).change).toBe(0);
  });

  it.each([
    ['multicast', { setupFlags: SETUP_GROUP_FLAG }, 'aeron:udp?endpoint=224.20.30.39:40456|interface=127.0.0.1'],
    ['an unreliable stream', {}, `${ENDPOINT}|reliable=false`],
  ])('requests one gap after the other for %s', (_what, setup, channel) => {
    const fixture = new NetworkFixture();
    const { endpointId } = fixture.subscription(channel);
    const image = fixture.activeImage(endpointId, setup);
    fixture.receive(image, FRAME, FRAME);
    fixture.receive(image, 3 * FRAME, FRAME);
    fixture.elapse(1000);
    expect(gaps(image)).toEqual([]);
    expect(loss(image)).toMatchObject({ termOffset: 0, length: FRAME });
  });

  it.each([true, false])(
    'reports each lost byte once, whether all gaps are asked for or not: %s',
    (nakUnicastAllGaps) => {
      const fixture = new NetworkFixture({ nakUnicastAllGaps });
      const { endpointId } = fixture.subscription();
      const image = fixture.activeImage(endpointId);
      fixture.receive(image, 2 * FRAME, FRAME);
      fixture.elapse(1000, () => gaps(image));
      fixture.receive(image, FRAME, FRAME); // the gap gets smaller
      fixture.elapse(1000, () => gaps(image));
      fixture.receive(image, 5 * FRAME, FRAME);
      fixture.receive(image, 0, FRAME);
      fixture.elapse(1000, () => gaps(image));
      const file = fixture.driver.platform.mapper.map(lossReportPath(fixture.driver.directory), {
        access: 'read-only',
      });
      const entry = new LossReportEntryFlyweight().wrap(
        new AtomicBuffer(file.memory, file.memoryOffset, file.length),
        0,
      );
      expect(entry).toMatchObject({ sessionId: SESSION, streamId: STREAM, channel: ENDPOINT, source: '10.0.0.9:5555' });
      expect(entry.totalBytesLost).toBe(2 * FRAME + 2 * FRAME);
      expect(entry.observationCount).toBe(2);
    },
  );

  it('continues at the fastest subscriber, also after a gap', () => {
    const fixture = new NetworkFixture();
    const { endpointId } = fixture.subscription();
    const image = fixture.activeImage(endpointId);
    fixture.receive(image, 4 * FRAME, FRAME);
    image.positions[0]?.set(4 * FRAME);
    fixture.driver.settle();
    expect(image.rebuildPosition.get()).toBe(5 * FRAME);
  });

  it('ignores a subscriber position beyond what was received', () => {
    const fixture = new NetworkFixture();
    const { endpointId } = fixture.subscription();
    const image = fixture.activeImage(endpointId);
    receiveTo(fixture, image, 0, 2 * FRAME);
    image.positions[0]?.set(2 ** 50);
    fixture.driver.settle();
    expect(image.rebuildPosition.get()).toBe(2 * FRAME);
    expect(scheduled(image).position).toBeLessThanOrEqual(2 * FRAME);
    image.positions[0]?.set(-5000);
    fixture.driver.settle();
    expect(scheduled(image).position).toBeGreaterThanOrEqual(0);
  });

  it('sends a status message after a quarter of the window, and zeroes the log one term behind', () => {
    const fixture = new NetworkFixture();
    const { endpointId } = fixture.subscription();
    const image = fixture.activeImage(endpointId);
    const position = image.positions[0];
    expect(scheduled(image).change).toBe(0);
    receiveTo(fixture, image, 0, WINDOW);
    position?.set(WINDOW / 4 - FRAME);
    fixture.driver.settle();
    expect(scheduled(image).change).toBe(0);
    position?.set(WINDOW / 4 + FRAME);
    fixture.driver.settle();
    expect(scheduled(image)).toEqual({ change: 1, position: WINDOW / 4 + FRAME, windowLength: WINDOW });
    for (let at = WINDOW; at < 3 * TERM_LENGTH; at += WINDOW / 2) {
      receiveTo(fixture, image, at, at + WINDOW / 2);
      position?.set(at + WINDOW / 2);
      fixture.driver.settle();
      const { position: smPosition } = scheduled(image);
      const cleaned = smPosition - TERM_LENGTH;
      for (let behind = cleaned - FRAME; behind >= Math.max(0, cleaned - TERM_LENGTH + FRAME); behind -= FRAME) {
        expect(image.log.terms[Math.floor(behind / TERM_LENGTH) % 3]?.getInt32(behind % TERM_LENGTH)).toBe(0);
      }
      const kept = Math.max(0, cleaned);
      expect(image.log.terms[Math.floor(kept / TERM_LENGTH) % 3]?.getInt32(kept % TERM_LENGTH)).toBe(FRAME);
    }
  });

  it('stops the sender at the slowest subscriber', () => {
    const fixture = new NetworkFixture();
    const { endpointId } = fixture.subscription();
    fixture.subscription();
    const image = fixture.activeImage(endpointId);
    receiveTo(fixture, image, 0, WINDOW);
    image.positions[0]?.set(WINDOW);
    fixture.driver.settle();
    expect(scheduled(image).change).toBe(0);
    image.positions[1]?.set(WINDOW / 2);
    fixture.driver.settle();
    expect(scheduled(image).position).toBe(WINDOW / 2);
  });

  it('measures round trips for congestion control, which changes the window', () => {
    const fixture = new NetworkFixture({ cubicMeasureRtt: true });
    const { endpointId } = fixture.subscription(`${ENDPOINT}|cc=cubic`);
    const image = fixture.activeImage(endpointId);
    fixture.elapse(50);
    expect(image.state.rttRequestCount).toBeGreaterThan(0);
    image.state.onRtt(7_000_000);
    fixture.driver.settle();
    expect(
      fixture.driver.counters.getCounterValue(
        fixture.driver.counters.findByTypeIdAndRegistrationId(10, image.spec.correlationId),
      ),
    ).toBe(7_000_000);
    expect(scheduled(image).windowLength).toBeLessThanOrEqual(WINDOW);
  });
});

describe('the end of an image', () => {
  const endOf = (fixture: NetworkFixture) => fixture.agents.of('remove-cool-down').length;

  it('comes when the stream has ended and is consumed, and is sent to the publisher several times', () => {
    const fixture = new NetworkFixture({ imageLivenessTimeoutNs: '3s' });
    const { endpointId, registrationId } = fixture.subscription();
    const image = fixture.activeImage(endpointId);
    receiveTo(fixture, image, 0, 2 * FRAME);
    image.state.endStream();
    fixture.driver.settle();
    expect(image.state.isSendingEos).toBe(true);
    expect(fixture.elapse(3000)).toEqual([]); // not consumed
    image.positions[0]?.set(2 * FRAME);
    const events = fixture.elapse(300);
    expect(onlyEvent(events, 'ON_UNAVAILABLE_IMAGE')).toMatchObject({
      correlationId: image.spec.correlationId,
      subscriptionRegistrationId: registrationId,
      streamId: STREAM,
      channel: ENDPOINT,
    });
    expect(image.state.isClosing).toBe(true);
    expect(endOf(fixture)).toBe(1);
    expect(fixture.labelsOf(4)).toHaveLength(1); // its subscriber can still use it
    fixture.elapse(3500);
    expect(fixture.labelsOf(4)).toHaveLength(0);
    expect(fixture.labelsOf(3)).toHaveLength(0);
    expect(fixture.driver.platform.files.list(`${fixture.driver.directory}/images`)).toEqual([]);
    expect(fixture.labelsOf(7)).toHaveLength(1);
  });

  it('waits for missing data', () => {
    const fixture = new NetworkFixture();
    const { endpointId } = fixture.subscription();
    const image = fixture.activeImage(endpointId);
    fixture.receive(image, FRAME, FRAME);
    image.state.endStream();
    image.positions[0]?.set(0);
    fixture.elapse(2000);
    expect(image.state.isSendingEos).toBe(false);
    fixture.receive(image, 0, FRAME);
    fixture.driver.settle();
    expect(image.state.isSendingEos).toBe(true);
  });

  it('comes after the liveness timeout of the receiver, also before the first packet', () => {
    for (const isActive of [true, false]) {
      const fixture = new NetworkFixture();
      const { endpointId } = fixture.subscription();
      const image = isActive ? fixture.activeImage(endpointId) : fixture.image(endpointId);
      image.state.isDeactivated = true;
      expect(eventNames(fixture.elapse(2000))).toEqual(['ON_UNAVAILABLE_IMAGE']);
      expect(endOf(fixture)).toBe(1);
    }
  });

  it('comes immediately if the publication is revoked', () => {
    const fixture = new NetworkFixture();
    const { endpointId } = fixture.subscription();
    const image = fixture.activeImage(endpointId);
    receiveTo(fixture, image, 0, 2 * FRAME);
    image.state.isRevoked = true;
    expect(eventNames(fixture.elapse(300))).toEqual(['ON_UNAVAILABLE_IMAGE']);
  });

  it('prevents a new image if the subscriptions do not rejoin', () => {
    const fixture = new NetworkFixture();
    const { endpointId } = fixture.subscription(`${ENDPOINT}|rejoin=false`);
    const image = fixture.activeImage(endpointId);
    image.state.isRevoked = true;
    fixture.elapse(300);
    expect(endOf(fixture)).toBe(0);
  });

  it('comes with the removal of its last subscriber, and the last image closes the endpoint', () => {
    const fixture = new NetworkFixture({ imageLivenessTimeoutNs: '2s' });
    const { endpointId, registrationId } = fixture.subscription();
    const image = fixture.activeImage(endpointId);
    fixture.remove('SUBSCRIPTION', registrationId);
    expect(fixture.agents.last('remove-interest')).toMatchObject({ endpointId, streamId: STREAM });
    expect(fixture.agents.of('close-receive-endpoint')).toHaveLength(0);
    image.state.isDeactivated = true; // the receiver does this if there are no subscriptions
    fixture.elapse(2500);
    expect(fixture.agents.of('close-receive-endpoint')).toHaveLength(1);
    fixture.elapse(500);
    expect(fixture.labels()).toEqual([`client-heartbeat: id=${CLIENT}`]);
  });

  it('prevents a new image while the session has another one', () => {
    const fixture = new NetworkFixture({ imageLivenessTimeoutNs: '1s' });
    const first = fixture.subscription();
    fixture.subscription(`${ENDPOINT}|session-id=1`); // keeps the endpoint open
    const old = fixture.activeImage(first.endpointId);
    fixture.remove('SUBSCRIPTION', first.registrationId);
    const second = fixture.subscription();
    const image = fixture.activeImage(second.endpointId);
    receiveTo(fixture, image, 0, 2 * FRAME);
    fixture.driver.settle();
    old.state.isDeactivated = true;
    image.state.isDeactivated = true;
    expect(fixture.elapse(2000)).toEqual([]);
    expect(endOf(fixture)).toBe(0);
    image.positions[0]?.set(2 * FRAME);
    expect(eventNames(fixture.elapse(2000))).toEqual(['ON_UNAVAILABLE_IMAGE']);
    expect(endOf(fixture)).toBe(1);
  });

  it('keeps log and counters until the receiver has released them', () => {
    const fixture = new NetworkFixture({ imageLivenessTimeoutNs: '1s' });
    const { endpointId } = fixture.subscription();
    const image = fixture.activeImage(endpointId);
    fixture.agents.respondsAutomatically = false;
    image.state.isRevoked = true;
    fixture.elapse(5000);
    expect(fixture.labelsOf(3)).toHaveLength(1);
    fixture.agents.fromReceiver({ kind: 'image-released', correlationId: image.spec.correlationId });
    fixture.elapse(300);
    expect(fixture.labelsOf(3)).toHaveLength(0);
  });
});

describe('slow subscribers', () => {
  const CHANNEL = `${ENDPOINT}|tether=false|untethered-window-limit-timeout=1s|untethered-linger-timeout=500ms|untethered-resting-timeout=1s`;

  it('lose the image if they are untethered, and get it back later', () => {
    const fixture = new NetworkFixture();
    const { endpointId } = fixture.subscription(CHANNEL);
    fixture.subscription();
    const image = fixture.activeImage(endpointId);
    const [slow, fast] = image.positions;
    const toldOf: string[] = [];
    let position = 0;
    let limit = 0;
    const stream = (durationMs: number): void => {
      const events = fixture.elapse(durationMs, () => {
        if (position - limit < WINDOW - FRAME) {
          position = fixture.receive(image, position, FRAME);
        }
        fast?.set(position);
        limit = Math.max(limit, scheduled(image).position);
      });
      toldOf.push(...eventNames(events));
    };
    stream(3000);
    expect(toldOf).toEqual(['ON_UNAVAILABLE_IMAGE']);
    expect(slow?.get()).toBe(0);
    expect(scheduled(image).position).toBeGreaterThan(0);
    stream(3000);
    expect(toldOf.slice(0, 2)).toEqual(['ON_UNAVAILABLE_IMAGE', 'ON_AVAILABLE_IMAGE']);
    expect(fixture.errors).toEqual([]);
  });

  it('do not block the sender if all are untethered, and resume later from where the stream is then', () => {
    const fixture = new NetworkFixture();
    const { endpointId } = fixture.subscription(CHANNEL);
    const image = fixture.activeImage(endpointId);
    receiveTo(fixture, image, 0, WINDOW);
    expect(eventNames(fixture.elapse(2000, () => fixture.receive(image, 0, FRAME)))).toEqual(['ON_UNAVAILABLE_IMAGE']);
    expect(scheduled(image).position).toBe(WINDOW);
    receiveTo(fixture, image, WINDOW, 2 * WINDOW);
    const events = fixture.elapse(1500, () => fixture.receive(image, 0, FRAME));
    expect(eventNames(events)).toEqual(['ON_AVAILABLE_IMAGE']);
    expect(scheduled(image).position).toBe(2 * WINDOW);
    expect(fixture.driver.counterValue(events[0]?.fields['subscriberPositionId'] as number)).toBe(2 * WINDOW);
  });

  it('are removed if they are untethered and do not rejoin', () => {
    const fixture = new NetworkFixture();
    const { endpointId } = fixture.subscription(`${CHANNEL}|rejoin=false`);
    const tethered = fixture.subscription(`${ENDPOINT}|rejoin=false`);
    expect(tethered.endpointId).toBe(endpointId);
    const image = fixture.activeImage(endpointId);
    receiveTo(fixture, image, 0, WINDOW);
    image.positions[1]?.set(WINDOW);
    fixture.driver.settle();
    expect(eventNames(fixture.elapse(6000, () => fixture.receive(image, 0, FRAME)))).toEqual(['ON_UNAVAILABLE_IMAGE']);
    expect(fixture.labelsOf(4)).toHaveLength(1);
  });

  it('do not delay the end of the stream after they have lost the image', () => {
    const fixture = new NetworkFixture();
    const { endpointId } = fixture.subscription(CHANNEL.replace('linger-timeout=500ms', 'linger-timeout=2s'));
    const image = fixture.activeImage(endpointId);
    receiveTo(fixture, image, 0, WINDOW);
    fixture.subscription();
    const [, second] = fixture.labelsOf(4).map((label) => Number(label.split(' ')[1]));
    fixture.counter(fixture.driver.counters.findByTypeIdAndRegistrationId(4, second ?? -1)).set(WINDOW);
    expect(eventNames(fixture.elapse(1500, () => fixture.receive(image, 0, FRAME)))).toEqual(['ON_UNAVAILABLE_IMAGE']);
    image.state.isDeactivated = true;
    expect(eventNames(fixture.elapse(3000))).toContain('ON_UNAVAILABLE_IMAGE');
    expect(image.state.isClosing).toBe(true);
  });

  it('stop the stream while all of them are resting', () => {
    const fixture = new NetworkFixture();
    const { endpointId } = fixture.subscription(CHANNEL.replace('resting-timeout=1s', 'resting-timeout=60s'));
    fixture.subscription(CHANNEL.replace('resting-timeout=1s', 'resting-timeout=60s'));
    const image = fixture.activeImage(endpointId);
    receiveTo(fixture, image, 0, WINDOW);
    image.positions[0]?.set(WINDOW);
    fixture.driver.settle();
    fixture.elapse(3000);
    const before = scheduled(image);
    fixture.elapse(3000);
    expect(scheduled(image)).toEqual(before);
    expect(image.state.isDeactivated).toBe(false);
  });
});

describe('an image that a client rejects', () => {
  it('is passed to the receiver with the reason', () => {
    const fixture = new NetworkFixture();
    const { endpointId } = fixture.subscription();
    const { spec } = fixture.activeImage(endpointId);
    const { correlationId } = spec;
    const fields = { clientId: CLIENT, imageCorrelationId: correlationId, position: 0, reason: 'not this one' };
    expect(eventNames(fixture.driver.run('REJECT_IMAGE', fields))).toEqual(['ON_OPERATION_SUCCESS']);
    expect(fixture.agents.last('reject-image')).toEqual({
      kind: 'reject-image',
      correlationId,
      reason: 'not this one',
    });
    const unknown = fixture.driver.run('REJECT_IMAGE', { ...fields, imageCorrelationId: 99_999 });
    expect(onlyEvent(unknown, 'ON_ERROR')).toMatchObject({ errorCode: 11 });
  });
});
