// SPDX-License-Identifier: Apache-2.0
import { DRIVER_COUNTERS, readChannelCounterKey, readLocalSocketAddressKey } from '@aeron/codecs/internal';
import { CounterState } from '@aeron/core/internal';
import { CLIENT, ENDPOINT, NetworkFixture, SESSION, STREAM } from '../testing/network-fixture.ts';

const FIRST_NON_SYSTEM_COUNTER_ID = 46;
const NO_CLIENT = -1;
const MDC = 'aeron:udp?control=127.0.0.1:40200|control-mode=dynamic|fc=min|linger=0';

/** Type id, owner and registration id by the name at the start of the label. */
function info(fixture: NetworkFixture): Record<string, [typeId: number, ownerId: number, registrationId: number]> {
  const { counters } = fixture.driver;
  const found: [string, [number, number, number]][] = [];
  counters.forEachMetadata((counterId, typeId, _key, label) => {
    if (counterId >= FIRST_NON_SYSTEM_COUNTER_ID) {
      const name = label.split(':')[0] ?? '';
      found.push([name, [typeId, counters.getCounterOwnerId(counterId), counters.getCounterRegistrationId(counterId)]]);
    }
  });
  return Object.fromEntries(found);
}

function idOf(fixture: NetworkFixture, name: string): number {
  let found = -1;
  fixture.driver.counters.forEach((_value, counterId, label) => {
    found = label.startsWith(`${name}:`) ? counterId : found;
  });
  return found;
}

describe('the counters of the network', () => {
  it('have the same owners as in Java Aeron, for publications', () => {
    const fixture = new NetworkFixture();
    const { registrationId } = fixture.publication(MDC);
    const row = (name: keyof typeof DRIVER_COUNTERS, ownerId: number) => [
      DRIVER_COUNTERS[name].label,
      [DRIVER_COUNTERS[name].typeId, ownerId, registrationId],
    ];
    expect(info(fixture)).toEqual({
      'client-heartbeat': [11, CLIENT, CLIENT],
      ...Object.fromEntries([
        row('SEND_CHANNEL_STATUS', 0),
        row('SEND_LOCAL_SOCKET_ADDRESS', 0),
        row('MDC_DESTINATIONS', 0),
        row('FLOW_CONTROL_RECEIVERS', NO_CLIENT),
        row('PUBLISHER_POSITION_CONCURRENT', CLIENT),
        row('PUBLISHER_LIMIT', CLIENT),
        row('SENDER_POSITION', CLIENT),
        row('SENDER_LIMIT', CLIENT),
        row('SENDER_BACK_PRESSURE_EVENTS', CLIENT),
        row('SENDER_NAKS_RECEIVED', CLIENT),
        row('LOG_MEMORY', CLIENT),
      ]),
    });
  });

  it('have the same owners as in Java Aeron, for images', () => {
    const fixture = new NetworkFixture();
    const other = CLIENT + 1;
    const first = fixture.subscription(`${ENDPOINT}|cc=cubic`);
    fixture.subscription(`${ENDPOINT}|cc=cubic`, { clientId: other });
    const { correlationId } = fixture.image(first.endpointId).spec;
    const { 'sub-pos': subscriber, ...others } = info(fixture);
    expect(subscriber).toEqual([4, other, expect.any(Number)]);
    expect(others).toEqual({
      'client-heartbeat': [11, other, other],
      'rcv-channel': [7, 0, first.registrationId],
      'rcv-local-sockaddr': [14, 0, first.registrationId],
      'rcv-cc-cubic-rtt': [10, NO_CLIENT, correlationId],
      'rcv-cc-cubic-wnd': [10, NO_CLIENT, correlationId],
      'rcv-hwm': [3, CLIENT, correlationId],
      'rcv-pos': [5, CLIENT, correlationId],
      'rcv-naks-sent': [20, CLIENT, correlationId],
      'log-mem': [10_002, CLIENT, correlationId],
    });
  });

  it('have the channel and the bound address in their keys', () => {
    const fixture = new NetworkFixture();
    const { channelStatusCounterId } = fixture.subscription();
    const key = (name: string) => fixture.driver.counters.getCounterKey(idOf(fixture, name));
    expect(readChannelCounterKey(key('rcv-channel'))).toBe(ENDPOINT);
    expect(readLocalSocketAddressKey(key('rcv-local-sockaddr'))).toEqual({
      channelStatusId: channelStatusCounterId,
      localSocketAddress: '127.0.0.1:40123',
    });
    expect(fixture.driver.counterValue(idOf(fixture, 'rcv-local-sockaddr'))).toBe(1);
  });

  it('of a publication are freed with it, and reused after a delay', () => {
    const fixture = new NetworkFixture();
    const { registrationId, spec } = fixture.publication(MDC);
    const ids = Object.keys(info(fixture))
      .filter((name) => name !== 'client-heartbeat')
      .map((name) => idOf(fixture, name));
    fixture.remove('PUBLICATION', registrationId);
    fixture.elapse(500);
    const { counters } = fixture.driver;
    expect(ids.map((id) => counters.getCounterState(id))).toEqual(ids.map(() => CounterState.RECLAIMED));
    expect(Object.keys(info(fixture))).toEqual(['client-heartbeat']);
    const early = counters.allocate('early', 1000);
    fixture.elapse(1500);
    const late = counters.allocate('late', 1000);
    expect([ids.includes(early), ids.includes(late)]).toEqual([false, true]);
    expect(fixture.publication().spec.stateIndex).toBe(spec.stateIndex); // its slot of shared state is reused, too
  });

  it('of an image are freed with it', () => {
    const fixture = new NetworkFixture({ imageLivenessTimeoutNs: '1s' });
    const { registrationId, endpointId } = fixture.subscription(`${ENDPOINT}|cc=cubic`);
    const { stateIndex } = fixture.activeImage(endpointId, { sessionId: SESSION, streamId: STREAM }).spec;
    expect(Object.keys(info(fixture))).toHaveLength(10);
    fixture.remove('SUBSCRIPTION', registrationId);
    for (const image of fixture.agents.images) {
      image.isDeactivated = true;
    }
    fixture.elapse(5000);
    expect(Object.keys(info(fixture))).toEqual(['client-heartbeat']);
    expect(fixture.image(fixture.subscription().endpointId).spec.stateIndex).toBe(stateIndex);
  });
});
