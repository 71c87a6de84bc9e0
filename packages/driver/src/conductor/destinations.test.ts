// SPDX-License-Identifier: Apache-2.0
import { CLIENT, ENDPOINT, eventNames, NetworkFixture, rejection } from '../testing/network-fixture.ts';

const MDC = 'aeron:udp?control=127.0.0.1:40200|control-mode=manual';
const DESTINATION = 'aeron:udp?endpoint=127.0.0.1:40124';
const SUCCESS = ['ON_OPERATION_SUCCESS'];

/** A conductor that waits for another agent does not settle. */
function eventsOfSomePasses({ driver }: NetworkFixture): unknown[] {
  expect(() => driver.settle()).toThrow('still busy');
  return driver.events();
}

describe('destinations of a publication', () => {
  it('are added and removed, by channel or by id', () => {
    const fixture = new NetworkFixture();
    const { registrationId, spec } = fixture.publication(MDC);
    const { endpointId } = spec;
    const destinationId = fixture.driver.send('ADD_DESTINATION', {
      clientId: CLIENT,
      resourceRegistrationId: registrationId,
      channel: DESTINATION,
    });
    fixture.driver.settle();
    expect(eventNames(fixture.driver.events())).toEqual(SUCCESS);
    expect(fixture.agents.last('add-send-destination')).toEqual({
      kind: 'add-send-destination',
      endpointId,
      destinationId,
      uri: DESTINATION,
      address: { family: 'IPv4', address: '127.0.0.1', port: 40124 },
    });
    expect(eventNames(fixture.destination('REMOVE_DESTINATION', registrationId, DESTINATION))).toEqual(SUCCESS);
    expect(fixture.agents.last('remove-send-destination')).toMatchObject({ endpointId, uri: DESTINATION });
    const byId = { clientId: CLIENT, resourceRegistrationId: registrationId, destinationRegistrationId: destinationId };
    expect(eventNames(fixture.driver.run('REMOVE_DESTINATION_BY_ID', byId))).toEqual(SUCCESS);
    expect(fixture.agents.last('remove-send-destination-by-id')).toMatchObject({ endpointId, destinationId });
  });

  it('are acknowledged only when the sender has changed them, so that the next message goes where the client expects', () => {
    const fixture = new NetworkFixture();
    const { registrationId } = fixture.publication(MDC);
    const fields = { clientId: CLIENT, resourceRegistrationId: registrationId };
    fixture.agents.respondsAutomatically = false;
    for (const [command, destination] of [
      ['ADD_DESTINATION', { channel: DESTINATION }],
      ['REMOVE_DESTINATION', { channel: DESTINATION }],
      ['REMOVE_DESTINATION_BY_ID', { destinationRegistrationId: 1 }],
    ] as const) {
      fixture.driver.send(command, { ...fields, ...destination });
      expect(eventsOfSomePasses(fixture)).toEqual([]);
      fixture.agents.fromSender({ kind: 'send-destinations-changed' });
      fixture.driver.settle();
      expect(eventNames(fixture.driver.events())).toEqual(SUCCESS);
    }
  });

  it('can have an unknown name', () => {
    const fixture = new NetworkFixture();
    const { registrationId } = fixture.publication(MDC);
    const events = fixture.destination('ADD_DESTINATION', registrationId, 'aeron:udp?endpoint=nowhere:40124');
    expect(eventNames(events)).toEqual(SUCCESS);
    expect(fixture.agents.last('add-send-destination').address).toBeUndefined();
  });

  it.each([
    ['aeron:udp?endpoint=127.0.0.1:0', 1, /port=0/],
    [`aeron-spy:${DESTINATION}`, 1, /spies/],
    [`${DESTINATION}|mtu=4k`, 1, /mtu/],
    [`${DESTINATION}|control-mode=response`, 1, /control-mode=response/],
    ['aeron:udp', 1, /endpoint/],
    ['aeron:ipc', 1, /ipc/],
    ['nonsense', 1, /nonsense/],
  ])('are rejected: %s', (channel, errorCode, message) => {
    const fixture = new NetworkFixture();
    const { registrationId } = fixture.publication(MDC);
    const response = rejection(fixture.destination('ADD_DESTINATION', registrationId, channel));
    expect(response.errorCode).toBe(errorCode);
    expect(response.message).toMatch(message);
    expect(fixture.agents.of('add-send-destination')).toHaveLength(0);
  });

  it('require manual control', () => {
    const fixture = new NetworkFixture();
    const unicast = fixture.publication();
    const dynamic = fixture.publication('aeron:udp?control=127.0.0.1:40201|control-mode=dynamic');
    for (const command of ['ADD_DESTINATION', 'REMOVE_DESTINATION'] as const) {
      expect(rejection(fixture.destination(command, unicast.registrationId, DESTINATION)).errorCode).toBe(1);
      expect(rejection(fixture.destination(command, dynamic.registrationId, DESTINATION)).errorCode).toBe(1);
      expect(rejection(fixture.destination(command, 12_345, DESTINATION)).errorCode).toBe(3);
    }
    const byId = { clientId: CLIENT, resourceRegistrationId: 12_345, destinationRegistrationId: 1 };
    expect(rejection(fixture.driver.run('REMOVE_DESTINATION_BY_ID', byId)).errorCode).toBe(3);
  });
});

test('the removal of a destination of a subscription is acknowledged only when its socket is closed', () => {
  const fixture = new NetworkFixture();
  const { registrationId, endpointId } = fixture.subscription('aeron:udp?control-mode=manual');
  fixture.destination('ADD_RCV_DESTINATION', registrationId, DESTINATION);
  fixture.agents.respondsAutomatically = false;
  fixture.driver.send('REMOVE_RCV_DESTINATION', {
    clientId: CLIENT,
    resourceRegistrationId: registrationId,
    channel: DESTINATION,
  });
  expect(eventsOfSomePasses(fixture)).toEqual([]);
  const { destinationId } = fixture.agents.last('remove-receive-destination');
  fixture.agents.fromReceiver({ kind: 'destination-closed', endpointId, destinationId });
  fixture.driver.settle();
  expect(eventNames(fixture.driver.events())).toEqual(SUCCESS);
});

describe('a name that is resolved again', () => {
  const NAMED = 'aeron:udp?endpoint=far:40123';
  const before = { family: 'IPv4', address: '10.0.0.7', port: 40123 } as const;

  function named(): NetworkFixture {
    const fixture = new NetworkFixture();
    fixture.driver.world.names.set('far', ['10.0.0.7']);
    return fixture;
  }

  it('is sent to the agent if its address has changed', () => {
    const fixture = named();
    const { endpointId } = fixture.publication(NAMED).spec;
    const ask = () => {
      fixture.agents.fromSender({
        kind: 're-resolve',
        side: 'send',
        endpointId,
        destinationId: -1,
        endpoint: 'far:40123',
        address: before,
      });
      fixture.elapse(200);
    };
    ask();
    expect(fixture.agents.of('send-endpoint-resolved')).toHaveLength(0);
    fixture.driver.world.names.set('far', ['10.0.0.8']);
    ask();
    expect(fixture.agents.last('send-endpoint-resolved')).toMatchObject({
      endpointId,
      endpoint: 'far:40123',
      address: { address: '10.0.0.8', port: 40123 },
    });
  });

  it.each([
    [false, -1],
    [true, 1],
  ])('shows clients whether the new address is reachable: %s', (isConnected, status) => {
    const fixture = named();
    const { channelStatusCounterId, spec } = fixture.publication(NAMED);
    for (const isConnectedNow of [!isConnected, isConnected]) {
      fixture.agents.fromSender({
        kind: 'send-endpoint-moved',
        endpointId: spec.endpointId,
        isConnected: isConnectedNow,
      });
      fixture.elapse(1);
    }
    expect(fixture.driver.counterValue(channelStatusCounterId)).toBe(status);
    expect(fixture.publication(NAMED, { streamId: 7 }).spec.endpointId).toBe(spec.endpointId); // it is still shared
  });

  it('is sent to the receiver if it belongs to control', () => {
    const fixture = named();
    const { endpointId } = fixture.subscription(
      'aeron:udp?endpoint=127.0.0.1:40125|control=far:40123|control-mode=dynamic',
    );
    fixture.driver.world.names.set('far', ['10.0.0.8']);
    fixture.agents.fromReceiver({
      kind: 're-resolve',
      side: 'receive',
      endpointId,
      destinationId: -1,
      endpoint: 'far:40123',
      address: before,
    });
    fixture.elapse(200);
    expect(fixture.errors).toEqual([]);
    expect(fixture.agents.last('receive-endpoint-resolved')).toMatchObject({
      endpointId,
      destinationId: -1,
      address: { address: '10.0.0.8', port: 40123 },
    });
  });

  it('changes nothing if it is unknown', () => {
    const fixture = named();
    const { endpointId } = fixture.publication(ENDPOINT).spec;
    for (const [id, endpoint] of [
      [endpointId, 'gone:40123'],
      [999, 'far:40123'],
    ] as const) {
      fixture.agents.fromSender({
        kind: 're-resolve',
        side: 'send',
        endpointId: id,
        destinationId: -1,
        endpoint,
        address: undefined,
      });
      fixture.elapse(200);
    }
    expect(fixture.agents.of('send-endpoint-resolved')).toHaveLength(0);
    expect(fixture.errors).toEqual([expect.stringContaining('gone:40123')]);
  });
});
