// SPDX-License-Identifier: Apache-2.0
import { FrameType, LIMITS } from '@aeron/codecs/internal';
import {
  ENDPOINT_ID,
  INITIAL_TERM_ID,
  ipv4,
  MS,
  MTU_LENGTH,
  payloadOf,
  RECEIVER_ID,
  ReceiverHarness,
  SECOND,
  SENDER_ADDRESS,
  SENDER_PORT,
  SESSION_ID,
  STREAM_ID,
  TERM_LENGTH,
} from '../testing/receiver-harness.ts';
import { MAX_IMAGE_CREATIONS_PER_PEER } from './data-packet-dispatcher.ts';
import { DispatcherSession, SESSION_ACTIONS, SESSION_TRANSITIONS } from './session-states.ts';
import { MAX_COOL_DOWN_SESSIONS, MAX_UNWANTED_SESSIONS, StreamInterest } from './stream-interest.ts';

const SETUP_REQUEST = { type: FrameType.SM, flags: 0x80 };

/** A receiver whose conductor makes no images. */
function idle(options: Parameters<typeof ReceiverHarness.subscribed>[0] = {}): ReceiverHarness {
  const harness = ReceiverHarness.subscribed(options);
  harness.imageOptions = undefined;
  return harness;
}

describe('data of an unknown session', () => {
  it('triggers a SETUP request, once a second', () => {
    const harness = idle();
    harness.peer.data(64, payloadOf(32, 1));
    harness.run(1 * MS);
    harness.peer.data(128, payloadOf(32, 1));
    harness.run(900 * MS);
    expect(harness.peer.takeFields(FrameType.SM)).toEqual([
      expect.objectContaining({
        frameLength: 36,
        flags: 0x80,
        sessionId: SESSION_ID,
        streamId: STREAM_ID,
        receiverId: RECEIVER_ID,
        consumptionTermId: 0,
        consumptionTermOffset: 0,
        receiverWindowLength: 0,
      }),
    ]);
    expect(harness.counter('STATUS_MESSAGES_SENT')).toBe(0);
    harness.run(200 * MS);
    harness.peer.data(192, payloadOf(32, 1));
    harness.run(1 * MS);
    expect(harness.peer.takeFields(FrameType.SM)).toEqual([expect.objectContaining(SETUP_REQUEST)]);
    expect(harness.take('agent-error')).toEqual([]);
  });

  it('of an unknown session gets no response with the position of a known one', () => {
    const harness = ReceiverHarness.connected();
    harness.image.state.scheduleStatusMessage({ value: TERM_LENGTH + 4096 }, 1024);
    harness.run(1 * MS);
    const request = { consumptionTermId: 0, consumptionTermOffset: 0, receiverWindowLength: 0, flags: 0x80 };
    expect(harness.peer.takeFields(FrameType.SM)).toEqual([expect.objectContaining({ consumptionTermOffset: 4096 })]);
    harness.peer.data(64, payloadOf(32, 1), { sessionId: 5 });
    harness.run(1 * MS);
    expect(harness.peer.takeFields(FrameType.SM)).toEqual([expect.objectContaining({ ...request, sessionId: 5 })]);
  });

  it('is ignored at the end of a stream, and without a subscription', () => {
    const harness = new ReceiverHarness();
    harness.open();
    harness.addInterest(SESSION_ID);
    harness.run(2 * MS);
    harness.peer.heartbeat(64, { flags: 0xe0 });
    harness.peer.data(64, payloadOf(32, 1), { flags: 0xe0 });
    harness.peer.data(64, payloadOf(32, 1), { sessionId: 5 });
    harness.peer.data(64, payloadOf(32, 1), { streamId: 5 });
    harness.peer.setup({ sessionId: 5 });
    harness.peer.setup({ streamId: 5 });
    harness.peer.data(128, payloadOf(32, 1), { sessionId: 5 });
    harness.run(10 * MS);
    expect(harness.peer.take()).toEqual([]);
    expect(harness.take('create-image')).toEqual([]);
    expect(harness.take('agent-error')).toEqual([]);
  });

  it('triggers a SETUP request after a subscription to its session or to all sessions was added', () => {
    const harness = new ReceiverHarness();
    harness.open();
    harness.addInterest(1);
    harness.run(2 * MS);
    const ask = (sessionId: number) => {
      harness.peer.data(64, payloadOf(32, 1), { sessionId });
      harness.run(1 * MS);
      return harness.peer.takeFields(FrameType.SM).map((fields) => fields.sessionId);
    };
    expect([ask(2), ask(3)]).toEqual([[], []]);
    harness.addInterest(2);
    harness.run(1 * MS);
    expect([ask(2), ask(3)]).toEqual([[2], []]);
    harness.addInterest();
    harness.run(1 * MS);
    expect([ask(2), ask(3)]).toEqual([[], [3]]);
  });

  it('triggers no second SETUP request when another subscription is added', () => {
    const harness = idle();
    harness.peer.data(64, payloadOf(32, 1));
    harness.run(1 * MS);
    harness.addInterest(SESSION_ID);
    harness.run(1 * MS);
    harness.peer.data(128, payloadOf(32, 1));
    harness.run(1 * MS);
    expect(harness.peer.take(FrameType.SM)).toHaveLength(1);
  });

  it('triggers a bounded number of SETUP requests each second', () => {
    const harness = idle({ config: { receiverIoVectorCapacity: 2000 } });
    const { perPeer: each } = LIMITS.NEW_STREAMS;
    for (let i = 0; i < each + 200; i++) {
      harness.peer.data(0, payloadOf(0, 0), { sessionId: 5000 + i });
    }
    harness.run(2 * MS);
    expect(harness.peer.take(FrameType.SM)).toHaveLength(each);
    harness.peer.setup({ sessionId: 5000 });
    harness.peer.setup({ sessionId: 5000 + each });
    harness.run(1 * MS);
    expect(harness.take('create-image')).toMatchObject([{ sessionId: 5000 }]);
    harness.run(1010 * MS);
    harness.peer.data(0, payloadOf(0, 0), { sessionId: -7 });
    harness.run(1 * MS);
    expect(harness.peer.take(FrameType.SM)).toHaveLength(1);
  });
});

describe('a SETUP', () => {
  it('triggers one request for an image', () => {
    const harness = idle();
    harness.peer.setup({ activeTermId: (INITIAL_TERM_ID + 3) | 0, termOffset: 64, flags: 0xc0, ttl: 3 });
    harness.peer.setup();
    harness.run(2 * MS);
    expect(harness.take('create-image')).toEqual([
      {
        kind: 'create-image',
        identity: 'address:10.0.0.1',
        endpointId: ENDPOINT_ID,
        transportIndex: 0,
        streamId: STREAM_ID,
        sessionId: SESSION_ID,
        setupFlags: 0xc0,
        initialTermId: INITIAL_TERM_ID,
        activeTermId: (INITIAL_TERM_ID + 3) | 0,
        termOffset: 64,
        termLength: TERM_LENGTH,
        mtuLength: MTU_LENGTH,
        controlAddress: ipv4(SENDER_ADDRESS, SENDER_PORT),
        sourceAddress: ipv4(SENDER_ADDRESS, SENDER_PORT),
      },
    ]);
    expect(harness.counter('POSSIBLE_TTL_ASYMMETRY')).toBe(0);
  });

  it('is accepted for a session with a pending SETUP', () => {
    const harness = idle();
    harness.peer.data(64, payloadOf(32, 1));
    harness.peer.setup();
    harness.run(1 * MS);
    harness.peer.data(128, payloadOf(32, 1));
    harness.run(2 * SECOND, 10 * MS);
    harness.peer.setup();
    harness.peer.data(128, payloadOf(32, 1));
    harness.run(1 * MS);
    expect(harness.take('create-image')).toHaveLength(1);
    expect(harness.peer.take(FrameType.SM)).toHaveLength(1);
  });

  it.each([
    ['a term length that is no power of two', { termLength: TERM_LENGTH + 32 }],
    ['a term length that is too long', { termLength: -0x80000000 }],
    ['an offset beyond the term', { termOffset: TERM_LENGTH }],
    ['an offset that is not aligned to a frame', { termOffset: 16 }],
    ['an MTU without room for a header', { mtuLength: 0 }],
    ['an MTU beyond what UDP carries', { mtuLength: 65536 }],
    ['a position before the start', { activeTermId: (INITIAL_TERM_ID - 1) | 0 }],
  ])('with %s is dropped and counted', (_name, options) => {
    const harness = idle();
    harness.peer.setup(options);
    harness.run(1 * MS);
    expect(harness.counter('INVALID_PACKETS')).toBe(1);
    expect(harness.take('create-image')).toEqual([]);
  });

  it('is accepted again after the conductor has rejected an image', () => {
    const harness = idle();
    harness.peer.setup();
    harness.run(1 * MS);
    harness.command({ kind: 'setup-rejected', endpointId: ENDPOINT_ID, streamId: STREAM_ID, sessionId: SESSION_ID });
    harness.run(1 * MS);
    harness.peer.setup();
    harness.run(1 * MS);
    expect(harness.take('create-image')).toHaveLength(2);
  });

  it('creates a bounded number of images at a time', () => {
    const harness = idle({ config: { receiverIoVectorCapacity: 2000 } });
    for (let i = 0; i < MAX_IMAGE_CREATIONS_PER_PEER + 50; i++) {
      harness.peer.setup({ sessionId: 5000 + i });
    }
    harness.run(1 * MS);
    expect(harness.take('create-image')).toHaveLength(MAX_IMAGE_CREATIONS_PER_PEER);
    harness.command({ kind: 'setup-rejected', endpointId: ENDPOINT_ID, streamId: STREAM_ID, sessionId: 5000 });
    harness.run(1 * MS);
    harness.peer.setup({ sessionId: -5 });
    harness.run(1 * MS);
    expect(harness.take('create-image')).toHaveLength(1);
  });

  it('of another peer creates an image while one peer is at that bound, up to a bound for all', () => {
    const harness = idle({ config: { receiverIoVectorCapacity: 2000 } });
    const { peer, world } = harness;
    const route = { sourcePort: SENDER_PORT, targetAddress: peer.target.address, targetPort: peer.target.port };
    const counts = [1, 2, 3].map((host) => {
      peer.send = (content) => world.network.inject({ ...route, content, sourceAddress: `10.9.9.${host}` });
      for (let i = 0; i <= MAX_IMAGE_CREATIONS_PER_PEER; i++) {
        peer.setup({ sessionId: 1000 * host + i });
      }
      harness.run(1 * MS);
      return harness.take('create-image').length;
    });
    expect(counts).toEqual([MAX_IMAGE_CREATIONS_PER_PEER, MAX_IMAGE_CREATIONS_PER_PEER, 0]);
  });

  it('that is rejected repeatedly reaches the conductor less often than new streams do', () => {
    const harness = idle();
    const repeat = (count: number): number => {
      for (let i = 0; i < count; i++) {
        harness.peer.setup();
        harness.run(1 * MS);
        harness.command({
          kind: 'setup-rejected',
          endpointId: ENDPOINT_ID,
          streamId: STREAM_ID,
          sessionId: SESSION_ID,
        });
        harness.run(1 * MS);
      }
      return harness.take('create-image').length;
    };
    expect(repeat(200)).toBe(LIMITS.NEW_STREAMS.perPeer / 8);
    harness.run(SECOND);
    expect(repeat(1)).toBe(1);
  });

  it('beyond the session limit is an error, also for a session with an image', () => {
    const harness = ReceiverHarness.connected({ config: { streamSessionLimit: 1 } });
    harness.peer.setup({ sessionId: 2 });
    harness.run(10 * MS);
    harness.peer.setup();
    harness.peer.setup(); // the same within 10 ms
    harness.run(1 * MS);
    const message = `exceeded session limit, streamId=${STREAM_ID} sourceAddress=${SENDER_ADDRESS}:${SENDER_PORT}`;
    expect(harness.take('agent-error')).toEqual([
      expect.objectContaining({ message }),
      expect.objectContaining({ message }),
    ]);
    expect(harness.images).toHaveLength(1);
    harness.peer.setup({ streamId: 7 });
    harness.run(1 * MS);
    expect(harness.take('agent-error')).toEqual([]);
  });

  it('counts images in creation towards the session limit', () => {
    const harness = idle({ config: { streamSessionLimit: 1 } });
    harness.peer.setup();
    harness.peer.setup({ sessionId: 2 });
    harness.run(1 * MS);
    expect(harness.take('create-image')).toHaveLength(1);
    expect(harness.take('agent-error')).toEqual([]);
  });

  it('is ignored while the queue to the conductor is full, and accepted when repeated', () => {
    let isFull = true;
    const offered: unknown[] = [];
    const conductor = {
      get isFull() {
        return isFull;
      },
      offer: (command: unknown) => !isFull && offered.push(command) > 0,
    };
    const harness = idle({ resources: { conductor } });
    expect(offered).toEqual([]);
    harness.peer.setup();
    harness.run(1 * MS);
    isFull = false;
    harness.run(1 * MS);
    expect(offered).toEqual([expect.objectContaining({ kind: 'endpoint-opened' })]);
    expect(harness.counter('CONDUCTOR_PROXY_FAILS')).toBeGreaterThan(0);
    harness.peer.setup();
    harness.run(1 * MS);
    expect(offered).toEqual([expect.anything(), expect.objectContaining({ kind: 'create-image' })]);
  });
});

describe('an image without packets', () => {
  function silenced(): ReceiverHarness {
    const harness = ReceiverHarness.connected();
    harness.peer.data(0, payloadOf(32, 1));
    harness.run(9 * SECOND, 10 * MS);
    expect(harness.take('image-released')).toEqual([]);
    harness.run(2 * SECOND, 10 * MS);
    expect(harness.take('image-released')).toEqual([{ kind: 'image-released', correlationId: 1000 }]);
    expect(harness.image.state.isDeactivated).toBe(true);
    harness.take('create-image');
    harness.peer.take();
    return harness;
  }

  it('is removed, and its session is ignored until the cool-down ends', () => {
    const harness = silenced();
    const knock = () => {
      harness.peer.setup();
      harness.peer.data(64, payloadOf(32, 1));
      harness.run(5 * MS);
      return harness.take('create-image').length;
    };
    expect(knock()).toBe(0);
    expect(harness.peer.take()).toEqual([]);
    harness.command({ kind: 'remove-cool-down', endpointId: ENDPOINT_ID, streamId: STREAM_ID, sessionId: SESSION_ID });
    harness.run(1 * MS);
    expect(knock()).toBe(1);
  });

  it('is kept while packets of any kind arrive', () => {
    const harness = ReceiverHarness.connected();
    for (let i = 0; i < 4; i++) {
      harness.peer.data(i * 64, payloadOf(32, i));
      harness.run(6 * SECOND, 10 * MS);
    }
    for (let i = 0; i < 4; i++) {
      harness.peer.heartbeat(256);
      harness.run(6 * SECOND, 10 * MS);
    }
    expect(harness.take('image-released')).toEqual([]);
    harness.run(5 * SECOND, 10 * MS);
    expect(harness.take('image-released')).toHaveLength(1);
  });

  it('can return after the subscription was closed and added again', () => {
    const harness = silenced();
    harness.removeInterest();
    harness.addInterest();
    harness.run(1 * MS);
    harness.peer.setup();
    harness.run(1 * MS);
    expect(harness.take('create-image')).toHaveLength(1);
  });

  it('causes no cool-down at the end of its stream', () => {
    const harness = ReceiverHarness.connected();
    harness.peer.heartbeat(0, { flags: 0xe0 });
    harness.run(11 * SECOND, 10 * MS);
    expect(harness.take('image-released')).toHaveLength(1);
    harness.take('create-image');
    harness.peer.setup();
    harness.run(1 * MS);
    expect(harness.take('create-image')).toHaveLength(1);
  });

  it('is the only kind of session with a cool-down', () => {
    const harness = ReceiverHarness.connected();
    harness.command({ kind: 'remove-cool-down', endpointId: ENDPOINT_ID, streamId: STREAM_ID, sessionId: SESSION_ID });
    harness.command({ kind: 'setup-rejected', endpointId: ENDPOINT_ID, streamId: STREAM_ID, sessionId: SESSION_ID });
    harness.run(1 * MS);
    harness.peer.data(0, payloadOf(32, 1));
    harness.run(1 * MS);
    expect(harness.take('image-released')).toEqual([]);
    expect(harness.image.hwmPosition.get()).toBe(64);
  });

  it('can return immediately if the conductor closes it and ends the cool-down together', () => {
    const harness = ReceiverHarness.connected();
    harness.take('create-image');
    harness.image.state.isClosing = true;
    harness.command({ kind: 'remove-cool-down', endpointId: ENDPOINT_ID, streamId: STREAM_ID, sessionId: SESSION_ID });
    harness.work();
    expect(harness.take('image-released')).toHaveLength(1);
    harness.peer.setup();
    harness.run(1 * MS);
    expect(harness.take('create-image')).toHaveLength(1);
  });
});

describe('removed interest', () => {
  /** Images of sessions 1 and 2, with interest in all sessions and in session 1. */
  function two(): ReceiverHarness {
    const harness = ReceiverHarness.subscribed();
    harness.addInterest(1);
    harness.run(1 * MS);
    harness.peer.setup({ sessionId: 1 });
    harness.peer.setup({ sessionId: 2 });
    harness.run(5 * MS);
    expect(harness.images).toHaveLength(2);
    return harness;
  }
  const deactivated = (harness: ReceiverHarness) => harness.images.map(({ state }) => state.isDeactivated);

  it('in all sessions keeps images with interest in their session', () => {
    const harness = two();
    harness.removeInterest();
    harness.run(1 * MS);
    expect(deactivated(harness)).toEqual([false, true]);
    harness.peer.data(0, payloadOf(32, 1), { sessionId: 1 });
    harness.peer.data(0, payloadOf(32, 1), { sessionId: 2 });
    harness.run(1 * MS);
    expect(harness.images.map(({ hwmPosition }) => hwmPosition.get())).toEqual([64, 0]);
    harness.removeInterest(1);
    harness.run(1 * MS);
    expect(deactivated(harness)).toEqual([true, true]);
  });

  it('in one session has no effect while there is interest in all', () => {
    const harness = two();
    harness.removeInterest(1);
    harness.run(1 * MS);
    expect(deactivated(harness)).toEqual([false, false]);
    harness.removeInterest();
    harness.run(1 * MS);
    expect(deactivated(harness)).toEqual([true, true]);
  });

  it('makes an image announce its end until the conductor removes it', () => {
    const harness = two();
    harness.peer.take();
    harness.removeInterest();
    harness.run(1 * MS);
    expect(harness.peer.takeFields(FrameType.SM)).toEqual([expect.objectContaining({ sessionId: 2, flags: 0x40 })]);
    for (const { spec, state } of harness.images) {
      state.isClosing = spec.correlationId === 1001;
    }
    harness.run(5 * MS);
    expect(harness.take('image-released')).toEqual([{ kind: 'image-released', correlationId: 1001 }]);
  });

  it('that did not exist is reported as an error', () => {
    const harness = ReceiverHarness.connected();
    harness.removeInterest(undefined, 5);
    harness.run(1 * MS);
    expect(harness.take('agent-error')).toEqual([
      expect.objectContaining({ message: expect.stringContaining('streamId=5') }),
    ]);
  });

  it('while an image is being created removes it immediately', () => {
    const harness = idle();
    harness.peer.setup();
    harness.run(1 * MS);
    const [created] = harness.take('create-image');
    harness.removeInterest();
    harness.makeImage(created as NonNullable<typeof created>);
    harness.run(1 * MS);
    expect(harness.take('image-released')).toEqual([{ kind: 'image-released', correlationId: 1000 }]);
    expect(harness.peer.take()).toEqual([]);
  });

  it('that returns while an image is being created keeps the image', () => {
    const harness = idle();
    harness.peer.setup();
    harness.run(1 * MS);
    const [created] = harness.take('create-image');
    harness.removeInterest();
    harness.addInterest();
    harness.makeImage(created as NonNullable<typeof created>);
    harness.run(1 * MS);
    harness.peer.data(0, payloadOf(32, 1));
    harness.run(1 * MS);
    expect(harness.image.hwmPosition.get()).toBe(64);
  });
});

describe('a second image of a session', () => {
  it('replaces the first, which stops its status messages', () => {
    const harness = idle();
    for (let i = 0; i < 2; i++) {
      harness.peer.setup();
      harness.run(1 * MS);
      harness.removeInterest();
      harness.addInterest();
      harness.run(1 * MS);
    }
    const created = harness.take('create-image');
    expect(created).toHaveLength(2);
    for (const request of created) {
      harness.makeImage(request);
    }
    harness.run(1 * MS);
    harness.peer.take();
    harness.peer.data(0, payloadOf(32, 1));
    harness.run(500 * MS);
    expect(harness.images.map(({ hwmPosition }) => hwmPosition.get())).toEqual([0, 64]);
    expect(harness.images.map(({ state }) => state.isDeactivated)).toEqual([true, false]);
    expect(harness.peer.takeFields(FrameType.SM).map(({ flags }) => flags)).toEqual([0, 0]);
  });
});

describe('an image that cannot be added', () => {
  it('because its log is missing is reported, and its session can retry', () => {
    const harness = ReceiverHarness.subscribed();
    harness.imageOptions = { logPath: '/logs/none.logbuffer' };
    harness.peer.setup();
    harness.run(2 * MS);
    expect(harness.take('agent-error')).toEqual([expect.objectContaining({ role: 'receiver' })]);
    expect(harness.take('image-released')).toHaveLength(1);
    harness.imageOptions = {};
    harness.connect();
    expect(harness.images).toHaveLength(2);
    harness.peer.data(0, payloadOf(32, 1));
    harness.run(1 * MS);
    expect(harness.image.hwmPosition.get()).toBe(64);
  });

  it('because its endpoint is closed is removed immediately', () => {
    const harness = ReceiverHarness.subscribed();
    harness.imageOptions = { endpointId: 4711 };
    harness.peer.setup();
    harness.run(2 * MS);
    expect(harness.take('image-released')).toHaveLength(1);
  });
});

describe('the session table', () => {
  it('rejects other transitions', () => {
    const session = new DispatcherSession(1);
    session.enter('NO_INTEREST');
    expect(() => session.enter('ACTIVE')).toThrow('sessionId=1 from=NO_INTEREST to=ACTIVE');
  });

  it('has an action for each state', () => {
    expect(Object.keys(SESSION_ACTIONS).sort()).toEqual(Object.keys(SESSION_TRANSITIONS).sort());
    const creating = Object.entries(SESSION_ACTIONS).filter(([, { setup }]) => setup === 'create');
    for (const [state] of creating) {
      expect(SESSION_TRANSITIONS[state as keyof typeof SESSION_TRANSITIONS]).toContain('INIT_IN_PROGRESS');
    }
  });

  it('bounds the sessions without interest and in cool-down', () => {
    const interest = new StreamInterest<object>();
    for (let i = 0; i < MAX_UNWANTED_SESSIONS + 10; i++) {
      interest.enter(i, 'NO_INTEREST');
    }
    expect(interest.sessions.size).toBe(MAX_UNWANTED_SESSIONS);
    interest.add(undefined);
    expect(interest.sessions.size).toBe(0);
    for (let i = 0; i < MAX_COOL_DOWN_SESSIONS + 10; i++) {
      interest.enter(i, 'ACTIVE');
      interest.enter(i, 'ON_COOL_DOWN');
    }
    expect(interest.sessions.size).toBe(MAX_COOL_DOWN_SESSIONS);
    expect([interest.activeCount, interest.pendingImageCount]).toEqual([0, 0]);
  });
});
