// SPDX-License-Identifier: Apache-2.0
import { SETUP_SEND_RESPONSE_FLAG } from '@aeron/codecs/internal';
import { ENDPOINT, eventNames, NetworkFixture, rejection, SESSION, STREAM } from '../testing/network-fixture.ts';

const RESPONSE = 'aeron:udp?control=127.0.0.1:40300|control-mode=response';
const RESPONSES = 2002;

describe('the sender of requests', () => {
  it('subscribes to no session until it knows the session of the responses', () => {
    const scene = new NetworkFixture();
    const { registrationId, endpointId } = scene.subscription(RESPONSE, { streamId: RESPONSES });
    expect(scene.agents.of('add-interest')).toHaveLength(0);
    const { spec } = scene.publication(`${ENDPOINT}|response-correlation-id=${registrationId}`);
    expect(spec.responseCorrelationId).toBe(registrationId);
    const onSetup = () => {
      scene.agents.fromSender({
        kind: 'response-setup',
        responseCorrelationId: registrationId,
        responseSessionId: SESSION,
      });
      scene.driver.settle();
    };
    onSetup();
    expect(scene.agents.last('add-interest')).toMatchObject({
      endpointId,
      streamId: RESPONSES,
      sessionId: SESSION,
    });
    onSetup(); // its image does not exist yet
    expect(scene.agents.of('add-interest')).toHaveLength(1);
    expect(scene.agents.last('request-setup')).toMatchObject({ endpointId, streamId: RESPONSES, sessionId: SESSION });
    expect(eventNames(scene.setup(endpointId, { streamId: RESPONSES }))).toEqual(['ON_AVAILABLE_IMAGE']);
  });

  it('gets the responses of a restarted responder, once the previous one is gone', () => {
    const scene = new NetworkFixture();
    const { registrationId: responseCorrelationId, endpointId } = scene.subscription(RESPONSE, { streamId: RESPONSES });
    const onSetup = (responseSessionId: number) => {
      scene.agents.fromSender({ kind: 'response-setup', responseCorrelationId, responseSessionId });
      scene.driver.settle();
    };
    onSetup(SESSION);
    const image = scene.activeImage(endpointId, { streamId: RESPONSES });
    onSetup(SESSION + 1);
    expect(scene.agents.of('add-interest')).toHaveLength(1); // an existing responder cannot be replaced
    image.state.isDeactivated = true;
    scene.elapse(2000);
    onSetup(SESSION + 1);
    expect(scene.agents.last('remove-interest')).toMatchObject({ streamId: RESPONSES, sessionId: SESSION });
    expect(scene.agents.last('add-interest')).toMatchObject({ streamId: RESPONSES, sessionId: SESSION + 1 });
    expect(eventNames(scene.setup(endpointId, { streamId: RESPONSES, sessionId: SESSION + 1 }))).toEqual([
      'ON_AVAILABLE_IMAGE',
    ]);
  });

  it('keeps the endpoint open while it waits', () => {
    const scene = new NetworkFixture();
    const waiting = scene.subscription(RESPONSE, { streamId: RESPONSES });
    const bound = scene.subscription(RESPONSE, { streamId: RESPONSES + 1 });
    scene.agents.fromSender({
      kind: 'response-setup',
      responseCorrelationId: bound.registrationId,
      responseSessionId: SESSION,
    });
    scene.driver.settle();
    scene.remove('SUBSCRIPTION', bound.registrationId);
    expect(scene.agents.last('remove-interest')).toMatchObject({ streamId: RESPONSES + 1, sessionId: SESSION });
    expect(scene.agents.of('close-receive-endpoint')).toHaveLength(0);
    scene.remove('SUBSCRIPTION', waiting.registrationId);
    expect(scene.agents.of('remove-interest')).toHaveLength(1);
    expect(scene.agents.of('close-receive-endpoint')).toHaveLength(1);
  });

  it('gets no responses on a normal subscription', () => {
    const scene = new NetworkFixture();
    const { registrationId } = scene.subscription();
    for (const responseCorrelationId of [registrationId, 12_345]) {
      scene.agents.fromSender({ kind: 'response-setup', responseCorrelationId, responseSessionId: SESSION });
      scene.driver.settle();
    }
    expect(scene.agents.of('add-interest')).toHaveLength(1);
    expect(scene.agents.of('request-setup')).toHaveLength(0);
  });
});

describe('the sender of responses', () => {
  it('refers to the image with the requests, which gets the session until the response channel is connected', () => {
    const scene = new NetworkFixture();
    const { endpointId } = scene.subscription();
    const { spec } = scene.activeImage(endpointId, { setupFlags: SETUP_SEND_RESPONSE_FLAG });
    expect(spec.setupFlags).toBe(SETUP_SEND_RESPONSE_FLAG);
    const { correlationId } = spec;
    const channel = `${RESPONSE}|response-correlation-id=${correlationId}`;
    const response = scene.publication(channel, { streamId: RESPONSES });
    expect(response.spec).toMatchObject({ isResponse: true, responseCorrelationId: correlationId });
    expect(scene.agents.last('response-session')).toMatchObject({
      correlationId,
      responseSessionId: response.sessionId,
    });
    scene.agents.fromSender({ kind: 'response-connected', responseCorrelationId: correlationId });
    scene.driver.settle();
    expect(scene.agents.last('response-session')).toMatchObject({ correlationId, responseSessionId: undefined });
    expect(scene.publication(channel, { streamId: RESPONSES }).registrationId).toBe(response.registrationId);
  });

  it('has one publication for each image', () => {
    const scene = new NetworkFixture();
    const { endpointId } = scene.subscription();
    const images = [1, 2].map((sessionId) =>
      scene.activeImage(endpointId, { sessionId, setupFlags: SETUP_SEND_RESPONSE_FLAG }),
    );
    const ids = images.map(
      ({ spec }) =>
        scene.publication(`${RESPONSE}|response-correlation-id=${spec.correlationId}`, { streamId: RESPONSES })
          .registrationId,
    );
    expect(new Set(ids).size).toBe(2);
  });

  it('is rejected if the image did not request a response', () => {
    const scene = new NetworkFixture();
    const { endpointId } = scene.subscription();
    const { spec } = scene.activeImage(endpointId);
    const response = rejection(scene.addPublication(`${RESPONSE}|response-correlation-id=${spec.correlationId}`));
    expect(response).toMatchObject({ errorCode: 11, message: expect.stringContaining('did not request') });
  });

  it('can keep the endpoint open with a small log', () => {
    const scene = new NetworkFixture();
    const channel = `${RESPONSE}|response-correlation-id=prototype|term-length=1m|mtu=16k`;
    const { spec } = scene.publication(channel, { streamId: STREAM });
    expect(spec).toMatchObject({ termLength: 64 * 1024, mtuLength: 8192, isResponse: true });
    expect(scene.agents.of('response-session')).toHaveLength(0);
  });
});
