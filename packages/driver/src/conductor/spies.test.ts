// SPDX-License-Identifier: Apache-2.0
import { isConnected } from '@aeron/codecs/internal';
import { onlyEvent, type ReceivedEvent } from '../testing/conductor-harness.ts';
import {
  CLIENT,
  ENDPOINT,
  eventNames,
  type FixturePublication,
  NetworkFixture,
  rejection,
  TERM_LENGTH,
} from '../testing/network-fixture.ts';

const SPY = `aeron-spy:${ENDPOINT}`;
const WINDOW = TERM_LENGTH / 2;

const positionOf = (fixture: NetworkFixture, events: readonly ReceivedEvent[]) =>
  fixture.counter(Number(onlyEvent(events, 'ON_AVAILABLE_IMAGE')['subscriberPositionId']));

function connect({ state }: FixturePublication): void {
  state.hasReceivers = true;
  state.hasRequiredReceivers = true;
}

describe('a spy', () => {
  it('has no channel status, and reads the publications of its channel from the position of the sender', () => {
    const fixture = new NetworkFixture();
    const publication = fixture.publication();
    publication.senderPosition.set(4096);
    const events = fixture.addSubscription(SPY);
    expect(eventNames(events)).toEqual(['ON_SUBSCRIPTION_READY', 'ON_AVAILABLE_IMAGE']);
    expect(onlyEvent(events, 'ON_SUBSCRIPTION_READY')['channelStatusCounterId']).toBe(-1);
    expect(onlyEvent(events, 'ON_AVAILABLE_IMAGE')).toMatchObject({
      correlationId: publication.registrationId,
      sessionId: publication.sessionId,
      sourceIdentity: 'aeron:ipc',
      logFileName: publication.logFileName,
    });
    expect(positionOf(fixture, events).get()).toBe(4096);
    expect(publication.state.hasSpies).toBe(true);
  });

  it('reads later publications, and only the session in its URI', () => {
    const fixture = new NetworkFixture();
    fixture.subscription(SPY);
    fixture.subscription(`${SPY}|session-id=5`);
    const events = fixture.addExclusivePublication(`${ENDPOINT}|session-id=6`);
    expect(eventNames(events)).toEqual(['ON_EXCLUSIVE_PUBLICATION_READY', 'ON_AVAILABLE_IMAGE']);
    const both = fixture.addExclusivePublication(`${ENDPOINT}|session-id=5`);
    expect(eventNames(both)).toEqual(['ON_EXCLUSIVE_PUBLICATION_READY', 'ON_AVAILABLE_IMAGE', 'ON_AVAILABLE_IMAGE']);
    expect(eventNames(fixture.addPublication('aeron:udp?endpoint=127.0.0.1:40124'))).toEqual(['ON_PUBLICATION_READY']);
  });

  it('finds a publication by its tag', () => {
    const fixture = new NetworkFixture();
    fixture.publication(`${ENDPOINT}|tags=9`);
    expect(eventNames(fixture.addSubscription('aeron-spy:aeron:udp?tags=9'))).toContain('ON_AVAILABLE_IMAGE');
  });

  it('finds a publication by the control port that the system has chosen', () => {
    const fixture = new NetworkFixture();
    const channel = (port: number): string => `aeron:udp?control=127.0.0.1:${port}|control-mode=dynamic`;
    fixture.publication(channel(0));
    expect(eventNames(fixture.addSubscription(`aeron-spy:${channel(30_000)}`))).toContain('ON_AVAILABLE_IMAGE');
    expect(eventNames(fixture.addSubscription(`aeron-spy:${channel(30_001)}`))).not.toContain('ON_AVAILABLE_IMAGE');
  });

  it('limits the publisher', () => {
    const fixture = new NetworkFixture();
    const publication = fixture.publication();
    connect(publication);
    const position = positionOf(fixture, fixture.addSubscription(SPY));
    fixture.driver.settle();
    fixture.driver.publish(publication.logFileName, 8192);
    publication.senderPosition.set(8192);
    fixture.driver.settle();
    expect(publication.publisherLimit.get()).toBe(WINDOW);
    position.set(2048);
    fixture.driver.settle();
    expect(publication.publisherLimit.get()).toBe(2048 + WINDOW);
    expect(publication.state.maxSpyPosition).toBeLessThanOrEqual(8192);
    position.set(2 ** 50); // beyond what was published
    fixture.driver.settle();
    expect(publication.state.maxSpyPosition).toBe(8192);
    expect(publication.publisherLimit.get()).toBe(8192 + WINDOW);
  });

  it('connects the publication only if ssc=true', () => {
    const fixture = new NetworkFixture();
    const plain = fixture.publication();
    const simulated = fixture.publication('aeron:udp?endpoint=127.0.0.1:40124|ssc=true');
    const spies = [SPY, 'aeron-spy:aeron:udp?endpoint=127.0.0.1:40124'].map((channel) => fixture.subscription(channel));
    fixture.driver.settle();
    expect(isConnected(plain.log.metadata)).toBe(false);
    expect(isConnected(simulated.log.metadata)).toBe(true);
    expect(simulated.publisherLimit.get()).toBe(WINDOW);
    fixture.remove('SUBSCRIPTION', spies[1]?.registrationId ?? -1);
    expect(isConnected(simulated.log.metadata)).toBe(false);
    expect(simulated.state.hasSpies).toBe(false);
    expect(fixture.labelsOf(4)).toHaveLength(1);
  });

  it('delays the end of a publication until it has read everything', () => {
    const fixture = new NetworkFixture({ publicationLingerTimeoutNs: '1s' });
    const publication = fixture.publication();
    connect(publication);
    const position = positionOf(fixture, fixture.addSubscription(SPY));
    fixture.driver.settle();
    fixture.driver.publish(publication.logFileName, 4096);
    publication.senderPosition.set(4096);
    fixture.remove('PUBLICATION', publication.registrationId);
    expect(eventNames(fixture.elapse(2000))).toEqual([]);
    expect(eventNames(fixture.addSubscription(SPY))).toEqual(['ON_SUBSCRIPTION_READY']); // everything was consumed
    position.set(4096);
    expect(eventNames(fixture.elapse(300))).toEqual(['ON_UNAVAILABLE_IMAGE']);
    expect(fixture.labelsOf(4)).toHaveLength(0);
    fixture.elapse(1500);
    expect(fixture.labelsOf(1)).toHaveLength(0);
  });

  it('loses a revoked publication immediately', () => {
    const fixture = new NetworkFixture();
    const { registrationId } = fixture.publication();
    fixture.subscription(SPY);
    fixture.driver.run('REMOVE_PUBLICATION', { clientId: CLIENT, registrationId, flags: 1 });
    expect(eventNames(fixture.elapse(200))).toEqual(['ON_UNAVAILABLE_IMAGE']);
  });

  const TIMEOUTS = 'untethered-window-limit-timeout=1s|untethered-linger-timeout=2s';

  it('that is untethered and slow loses the image', () => {
    const fixture = new NetworkFixture();
    const publication = fixture.publication(`${ENDPOINT}|${TIMEOUTS}`);
    connect(publication);
    fixture.addSubscription(`${SPY}|tether=false`);
    fixture.driver.settle();
    fixture.driver.publish(publication.logFileName, WINDOW);
    publication.senderPosition.set(WINDOW);
    expect(eventNames(fixture.elapse(1500))).toEqual(['ON_UNAVAILABLE_IMAGE']);
    expect(publication.publisherLimit.get()).toBe(WINDOW);
    fixture.elapse(2000);
    expect(publication.publisherLimit.get()).toBe(2 * WINDOW);
  });

  it('that has lost the image does not delay the end of the stream', () => {
    const fixture = new NetworkFixture({ publicationLingerTimeoutNs: '0' });
    const publication = fixture.publication(`${ENDPOINT}|${TIMEOUTS}`);
    connect(publication);
    fixture.addSubscription(`${SPY}|tether=false`);
    fixture.driver.settle();
    fixture.driver.publish(publication.logFileName, WINDOW);
    publication.senderPosition.set(WINDOW);
    expect(eventNames(fixture.elapse(1500))).toEqual(['ON_UNAVAILABLE_IMAGE']);
    fixture.remove('PUBLICATION', publication.registrationId);
    fixture.elapse(3000);
    expect(fixture.labelsOf(1)).toHaveLength(0);
  });

  it('does not get the stream if all counters are in use, but the others do', () => {
    const fixture = new NetworkFixture({}, 46 + 10 + 1);
    const publication = fixture.publication();
    expect(eventNames(fixture.addSubscription(SPY))).toContain('ON_AVAILABLE_IMAGE');
    expect(eventNames(fixture.addSubscription(SPY))).toEqual(['ON_SUBSCRIPTION_READY']);
    expect(fixture.errors).toHaveLength(1);
    expect(publication.state.hasSpies).toBe(true);
  });

  it('is rejected for an invalid channel', () => {
    const fixture = new NetworkFixture();
    expect(rejection(fixture.addSubscription('aeron-spy:aeron:udp')).errorCode).toBe(1);
    expect(rejection(fixture.addSubscription('aeron-spy:aeron:udp?endpoint=nowhere:1')).errorCode).toBe(1);
  });
});
