// SPDX-License-Identifier: Apache-2.0
import { onlyEvent } from '../testing/conductor-harness.ts';
import {
  CLIENT,
  ENDPOINT,
  eventNames,
  NetworkFixture,
  rejection,
  SESSION,
  STREAM,
} from '../testing/network-fixture.ts';

describe('subscribing to the network', () => {
  it('opens a socket, notifies the receiver and replies', () => {
    const fixture = new NetworkFixture();
    const events = fixture.addSubscription();
    expect(eventNames(events)).toEqual(['ON_COUNTER_READY', 'ON_SUBSCRIPTION_READY']);
    expect(fixture.agents.commands.map(({ kind }) => kind)).toEqual(['open-receive-endpoint', 'add-interest']);
    const status = Number(onlyEvent(events, 'ON_SUBSCRIPTION_READY')['channelStatusCounterId']);
    expect(fixture.labels()).toEqual([
      `rcv-channel: ${ENDPOINT} 127.0.0.1:40123`,
      `rcv-local-sockaddr: ${status} 127.0.0.1:40123`,
      `client-heartbeat: id=${CLIENT}`,
    ]);
    expect(fixture.driver.counterValue(status)).toBe(1);
    expect(fixture.agents.last('add-interest')).toMatchObject({ streamId: STREAM, sessionId: undefined });
  });

  it('notifies the receiver about the first and the last subscription of a stream', () => {
    const fixture = new NetworkFixture();
    const all = [fixture.subscription(), fixture.subscription()];
    const one = fixture.subscription(`${ENDPOINT}|session-id=${SESSION}`);
    const other = fixture.subscription(ENDPOINT, { streamId: 5 });
    expect(fixture.agents.of('add-interest').map(({ streamId, sessionId }) => [streamId, sessionId])).toEqual([
      [STREAM, undefined],
      [STREAM, SESSION],
      [5, undefined],
    ]);
    fixture.remove('SUBSCRIPTION', all[0]?.registrationId ?? -1);
    expect(fixture.agents.of('remove-interest')).toHaveLength(0);
    fixture.remove('SUBSCRIPTION', all[1]?.registrationId ?? -1);
    fixture.remove('SUBSCRIPTION', one.registrationId);
    expect(fixture.agents.of('remove-interest').map(({ sessionId }) => sessionId)).toEqual([undefined, SESSION]);
    expect(fixture.agents.of('close-receive-endpoint')).toHaveLength(0);
    fixture.remove('SUBSCRIPTION', other.registrationId);
    expect(fixture.agents.of('close-receive-endpoint')).toHaveLength(1);
    expect(fixture.labels()).toEqual([`client-heartbeat: id=${CLIENT}`]);
  });

  it('gives each endpoint its own receiver id', () => {
    const fixture = new NetworkFixture();
    fixture.subscription();
    fixture.subscription('aeron:udp?endpoint=127.0.0.1:40124');
    const [first, second] = fixture.agents.of('open-receive-endpoint').map(({ receiverId }) => receiverId);
    expect(second).toBe(BigInt.asIntN(64, (first ?? 0n) + 1n));
  });

  const CONFLICTS: readonly [channel: string, errorCode: number, message: RegExp][] = [
    [`${ENDPOINT}|reliable=false`, 1, /reliable/],
    [`${ENDPOINT}|rejoin=false`, 1, /rejoin/],
    [`${ENDPOINT}|so-rcvbuf=64k|rcv-wnd=16k`, 1, /so-rcvbuf/],
    [`${ENDPOINT}|channel-rcv-ts-offset=0`, 1, /channel-rcv-ts-offset/],
    [`${ENDPOINT}|media-rcv-ts-offset=0`, 1, /media-rcv-ts-offset/],
    [`${ENDPOINT}|cc=magic`, 11, /cc=magic/],
    ['aeron:udp?endpoint=127.0.0.1:40124|so-rcvbuf=16k', 11, /SO_RCVBUF/],
    ['aeron:udp?endpoint=127.0.0.1:40124|control=127.0.0.1:0', 11, /port=0/],
    ['aeron:udp?endpoint=nowhere:40123', 1, /nowhere/],
    ['aeron:udp', 1, /endpoint/],
    ['nonsense', 1, /nonsense/],
  ];

  it.each(CONFLICTS)('rejects %s', (channel, errorCode, message) => {
    const fixture = new NetworkFixture();
    fixture.subscription();
    const before = fixture.labels();
    const response = rejection(fixture.addSubscription(channel));
    expect(response.errorCode).toBe(errorCode);
    expect(response.message).toMatch(message);
    expect(fixture.labels()).toEqual(before);
    expect(fixture.agents.of('open-receive-endpoint')).toHaveLength(1);
  });

  it('allows different options for different streams or sessions', () => {
    const fixture = new NetworkFixture();
    fixture.subscription();
    fixture.subscription(`${ENDPOINT}|reliable=false`, { streamId: 5 });
    fixture.subscription(`${ENDPOINT}|reliable=false|session-id=5`);
  });

  it('reports errors of the operating system and releases everything', () => {
    const fixture = new NetworkFixture();
    fixture.agents.respondsAutomatically = false;
    fixture.driver.send('ADD_SUBSCRIPTION', {
      clientId: CLIENT,
      registrationCorrelationId: -1,
      streamId: STREAM,
      channel: ENDPOINT,
    });
    fixture.passes();
    const { endpointId } = fixture.agents.last('open-receive-endpoint');
    fixture.agents.fromReceiver({
      kind: 'endpoint-failed',
      endpointId,
      destinationId: -1,
      message: 'address in use',
      osCode: 'EADDRINUSE',
    });
    fixture.driver.settle();
    expect(rejection(fixture.driver.events())).toMatchObject({
      errorCode: 11,
      message: expect.stringContaining('address in use'),
    });
    expect(fixture.labels()).toEqual([]);
    fixture.agents.respondsAutomatically = true;
    fixture.subscription();
  });

  it('must be retried while its endpoint is closing', () => {
    const fixture = new NetworkFixture();
    const { registrationId, endpointId } = fixture.subscription();
    fixture.agents.respondsAutomatically = false;
    fixture.remove('SUBSCRIPTION', registrationId);
    expect(rejection(fixture.addSubscription()).errorCode).toBe(10);
    fixture.agents.fromReceiver({ kind: 'endpoint-closed', endpointId });
    fixture.agents.respondsAutomatically = true;
    fixture.driver.settle();
    expect(fixture.subscription().endpointId).not.toBe(endpointId);
  });

  it('finds an endpoint by its tag', () => {
    const fixture = new NetworkFixture();
    const { endpointId } = fixture.subscription(`${ENDPOINT}|tags=3`);
    expect(fixture.subscription('aeron:udp?tags=3').endpointId).toBe(endpointId);
    expect(fixture.agents.of('open-receive-endpoint')).toHaveLength(1);
    expect(rejection(fixture.addSubscription('aeron:udp?endpoint=127.0.0.1:40199|tags=3')).errorCode).toBe(11);
  });

  it('is removed with its client', () => {
    const fixture = new NetworkFixture({ clientLivenessTimeoutNs: '2s' });
    const { endpointId } = fixture.subscription();
    fixture.driver.elapse(5000);
    expect(fixture.agents.last('close-receive-endpoint')).toMatchObject({ endpointId });
    expect(fixture.labels()).toEqual([]);
  });
});

describe('a multi-destination subscription', () => {
  const MDS = 'aeron:udp?control-mode=manual';
  const DESTINATION = 'aeron:udp?endpoint=127.0.0.1:40124';

  it('has an address for each destination, but none itself', () => {
    const fixture = new NetworkFixture();
    const { registrationId, channelStatusCounterId, endpointId } = fixture.subscription(MDS);
    expect(fixture.labelsOf(7)).toEqual([`rcv-channel: ${MDS} `]);
    expect(fixture.driver.counterValue(channelStatusCounterId)).toBe(1);
    expect(eventNames(fixture.destination('ADD_RCV_DESTINATION', registrationId, DESTINATION))).toEqual([
      'ON_OPERATION_SUCCESS',
    ]);
    expect(fixture.labelsOf(14)).toEqual([`rcv-local-sockaddr: ${channelStatusCounterId} 127.0.0.1:40124`]);
    const { destinationId } = fixture.agents.last('add-receive-destination');
    expect(eventNames(fixture.destination('REMOVE_RCV_DESTINATION', registrationId, DESTINATION))).toEqual([
      'ON_OPERATION_SUCCESS',
    ]);
    expect(fixture.agents.last('remove-receive-destination')).toMatchObject({ endpointId, destinationId });
    expect(fixture.labelsOf(14)).toEqual([]);
    expect(eventNames(fixture.destination('REMOVE_RCV_DESTINATION', registrationId, DESTINATION))).toEqual([
      'ON_OPERATION_SUCCESS',
    ]); // an unknown destination is ignored
  });

  it('also has spies and IPC as destinations', () => {
    const fixture = new NetworkFixture();
    const { registrationId } = fixture.subscription(MDS);
    const spied = fixture.publication();
    const ipc = onlyEvent(fixture.addPublication('aeron:ipc'), 'ON_PUBLICATION_READY');
    const spy = `aeron-spy:${ENDPOINT}`;
    for (const [channel, publication] of [
      ['aeron:ipc', Number(ipc['registrationId'])],
      [spy, spied.registrationId],
    ] as const) {
      const events = fixture.destination('ADD_RCV_DESTINATION', registrationId, channel);
      expect(eventNames(events)).toEqual(['ON_OPERATION_SUCCESS', 'ON_AVAILABLE_IMAGE']);
      expect(onlyEvent(events, 'ON_AVAILABLE_IMAGE')).toMatchObject({
        correlationId: publication,
        subscriptionRegistrationId: registrationId,
      });
    }
    expect(fixture.labelsOf(4)).toHaveLength(2);
    for (const channel of ['aeron:ipc', spy]) {
      const events = fixture.destination('REMOVE_RCV_DESTINATION', registrationId, channel);
      expect(eventNames(events).sort()).toEqual(['ON_OPERATION_SUCCESS', 'ON_UNAVAILABLE_IMAGE']);
    }
    expect(fixture.labelsOf(4)).toHaveLength(0);
  });

  it.each([
    [`${DESTINATION}|mtu=4k`, 1, /mtu/],
    [`${DESTINATION}|rcv-wnd=4k`, 1, /rcv-wnd/],
    [`${DESTINATION}|so-rcvbuf=64k`, 1, /so-rcvbuf/],
    [`${DESTINATION}|so-sndbuf=64k`, 1, /so-sndbuf/],
    [`${DESTINATION}|response-correlation-id=1`, 1, /response-correlation-id/],
    ['aeron:udp?control=127.0.0.1:40200|control-mode=response', 1, /control-mode=response/],
    ['aeron:udp?endpoint=nowhere:40123', 1, /nowhere/],
  ])('rejects the destination %s', (channel, errorCode, message) => {
    const fixture = new NetworkFixture();
    const { registrationId } = fixture.subscription(MDS);
    const response = rejection(fixture.destination('ADD_RCV_DESTINATION', registrationId, channel));
    expect(response.errorCode).toBe(errorCode);
    expect(response.message).toMatch(message);
    expect(fixture.labelsOf(14)).toEqual([]);
  });

  it('is required for destinations', () => {
    const fixture = new NetworkFixture();
    const { registrationId } = fixture.subscription();
    expect(rejection(fixture.destination('ADD_RCV_DESTINATION', registrationId, DESTINATION)).errorCode).toBe(2);
    expect(rejection(fixture.destination('REMOVE_RCV_DESTINATION', registrationId, DESTINATION)).errorCode).toBe(1);
    expect(rejection(fixture.destination('ADD_RCV_DESTINATION', 12_345, DESTINATION)).errorCode).toBe(2);
    expect(rejection(fixture.destination('REMOVE_RCV_DESTINATION', 12_345, DESTINATION)).errorCode).toBe(2);
  });

  it("continues without a destination whose socket can't be opened", () => {
    const fixture = new NetworkFixture();
    const { registrationId, endpointId } = fixture.subscription(MDS);
    fixture.agents.respondsAutomatically = false;
    fixture.driver.send('ADD_RCV_DESTINATION', {
      clientId: CLIENT,
      resourceRegistrationId: registrationId,
      channel: DESTINATION,
    });
    fixture.passes();
    const { destinationId } = fixture.agents.last('add-receive-destination');
    fixture.agents.fromReceiver({
      kind: 'endpoint-failed',
      endpointId,
      destinationId,
      message: 'address in use',
      osCode: 'EADDRINUSE',
    });
    fixture.driver.settle();
    expect(rejection(fixture.driver.events())).toMatchObject({
      errorCode: 11,
      message: expect.stringContaining('address in use'),
    });
    expect(fixture.labelsOf(14)).toEqual([]);
    fixture.agents.respondsAutomatically = true;
    expect(eventNames(fixture.destination('ADD_RCV_DESTINATION', registrationId, DESTINATION))).toEqual([
      'ON_OPERATION_SUCCESS',
    ]);
  });

  it('does not wait for a destination whose endpoint was closed', () => {
    const fixture = new NetworkFixture({ clientLivenessTimeoutNs: '1s' });
    const { registrationId, endpointId } = fixture.subscription(MDS);
    fixture.agents.respondsAutomatically = false;
    fixture.driver.send('ADD_RCV_DESTINATION', {
      clientId: CLIENT + 1,
      resourceRegistrationId: registrationId,
      channel: DESTINATION,
    });
    fixture.passes();
    for (let i = 0; i < 40; i++) {
      fixture.driver.world.step(100_000_000);
      fixture.passes(3);
    }
    fixture.agents.fromReceiver({ kind: 'endpoint-closed', endpointId });
    fixture.driver.settle();
    const rejected = fixture.driver.events().filter(({ name }) => name === 'ON_ERROR');
    expect(rejected).toHaveLength(1);
    expect(fixture.labelsOf(14)).toEqual([]);
  });

  it('is removed with its destinations', () => {
    const fixture = new NetworkFixture();
    const { registrationId } = fixture.subscription(MDS);
    fixture.destination('ADD_RCV_DESTINATION', registrationId, DESTINATION);
    fixture.destination('ADD_RCV_DESTINATION', registrationId, 'aeron:udp?endpoint=127.0.0.1:40125');
    fixture.remove('SUBSCRIPTION', registrationId);
    expect(fixture.agents.of('close-receive-endpoint')).toHaveLength(1);
    expect(fixture.labels()).toEqual([`client-heartbeat: id=${CLIENT}`]);
  });
});
