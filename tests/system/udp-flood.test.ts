// SPDX-License-Identifier: Apache-2.0
/**
 * A socket sends floods of frames and forged frames to a driver process. The driver counts each frame correctly, limits
 * what it stores and sends in response, and keeps serving an unrelated stream.
 */

import type { DriverView } from '../support/driver-view.ts';
import { freePort } from '../support/ports.ts';
import { processFootprint } from '../support/proc.ts';
import {
  dataFrame,
  fieldsOf,
  frame,
  nakFrame,
  RawPeer,
  type StreamKey,
  setupFrame,
  statusMessage,
  Type,
} from '../support/raw-peer.ts';
import { LONG_IMAGE_TIMEOUT } from '../support/timeouts.ts';
import { runTool } from '../support/tools.ts';
import { type Peer, UdpFixture, type UdpFixtureOptions } from '../support/udp-fixture.ts';
import { Flow } from '../support/udp-flow.ts';
import { until } from '../support/until.ts';
import { variants } from '../support/variants.ts';

jest.setTimeout(120_000);

const STREAM = 77;
const KEY: StreamKey = { sessionId: 5, streamId: STREAM };
const TERM_ID = 100;
const TERM_LENGTH = 64 * 1024;
const WINDOW_LENGTH = 16 * 1024;
const SESSION_LIMIT = 10;
/** The driver waits for at most this many SETUP frames at a time, each for a second. */
const MAX_PENDING_SETUPS = 1024;
const PENDING_SETUP_TIMEOUT_MS = 1000;
const FLOOD = 3000;
/**
 * A NAK for this many bytes covers each frame of the publication: the driver resends no frame that the NAK covers only
 * in part.
 */
const FRAME_MAX = 256;
/**
 * Frames sent between two checks that the driver has read them: they must fit into the receive buffer of its socket.
 */
const BURST = 20;
/** The floods make the driver store a few pages for images and some table entries. */
const MEMORY_GROWTH_MAX = 96 * 1024 * 1024;
const RECEIVER_POSITION_TYPE_ID = 5;
const SENDER_LIMIT_TYPE_ID = 9;
const RETRANSMIT_LINGER_MS = 1000;
const SETTINGS = {
  'aeron.driver.stream.session.limit': String(SESSION_LIMIT),
  // An image that times out makes space for the next one, while its counters exist for longer.
  ...LONG_IMAGE_TIMEOUT,
  'aeron.retransmit.unicast.linger': `${RETRANSMIT_LINGER_MS}ms`,
};

const DRIVERS: readonly Drivers[] =
  process.platform === 'linux'
    ? [
        { datagramTransport: 'dgram', threadingMode: 'DEDICATED' },
        { datagramTransport: 'batch', threadingMode: 'SHARED' },
        { datagramTransport: 'offload', threadingMode: 'DEDICATED' },
      ]
    : [{ datagramTransport: 'dgram', threadingMode: 'SHARED' }];

type Drivers = Pick<UdpFixtureOptions, 'threadingMode' | 'datagramTransport'>;
type CounterName = Parameters<DriverView['system']>[0];

/** A driver under attack, a client whose channels the attacker sends to, and an unrelated stream of the same driver. */
class Attack {
  readonly scene: UdpFixture;
  readonly peer: Peer;
  readonly view: DriverView;
  readonly attacker: RawPeer;
  readonly #carryUnrelatedStream: () => Promise<void>;

  private constructor(
    dependencies: Pick<Attack, 'scene' | 'peer' | 'view' | 'attacker'>,
    carryUnrelatedStream: () => Promise<void>,
  ) {
    this.scene = dependencies.scene;
    this.peer = dependencies.peer;
    this.view = dependencies.view;
    this.attacker = dependencies.attacker;
    this.#carryUnrelatedStream = carryUnrelatedStream;
  }

  static async begin(driver: Drivers, attackerPort = 0): Promise<Attack> {
    const fixture = new UdpFixture({ ...driver, settings: SETTINGS });
    const peer = await fixture.peer(0);
    const flow = new Flow(fixture);
    const channel = `aeron:udp?endpoint=127.0.0.1:${await freePort()}`;
    const [subscription, publication] = [await flow.subscription(peer, channel), await flow.publication(peer, channel)];
    await flow.connected([publication], [subscription]);
    const view = fixture.system.view(peer.directory);
    const parts = { scene: fixture, peer, view, attacker: await RawPeer.open(attackerPort) };
    return new Attack(parts, () => flow.transfer([publication], [subscription], 40));
  }

  /**
   * Sends the frames that `make` returns for 0 to `count - 1`, no faster than the driver reads them.
   *
   * @param counter counts these frames, which shows that the driver has read them; without one, the sender pauses after
   * each burst.
   */
  async send(port: number, count: number, make: (index: number) => Buffer, counter?: CounterName): Promise<void> {
    const before = counter === undefined ? 0 : this.view.system(counter);
    for (let i = 1; i <= count; i++) {
      await this.attacker.send(make(i - 1), port);
      if (i % BURST === 0 && counter === undefined) {
        await new Promise((resolve) => setTimeout(resolve, 2));
      } else if (i % BURST === 0 && counter !== undefined) {
        await until(
          () => this.view.system(counter) >= before + i,
          () => `${counter}: sent=${i} counted=${this.view.system(counter) - before}`,
        );
      }
    }
  }

  async counts(name: CounterName, value: number): Promise<void> {
    await until(
      () => this.view.system(name) >= value,
      () => `${name}=${this.view.system(name)} expected=${value}`,
    );
    expect(this.view.system(name)).toBe(value);
  }

  /** Resident memory of the driver process in bytes; 0 where the platform doesn't tell. */
  get memoryLength(): number {
    return process.platform === 'linux' ? processFootprint(this.peer.driver.pid).residentBytes : 0;
  }

  /** Sends messages over the unrelated stream and checks that they arrive. */
  carryUnrelatedStream(): Promise<void> {
    return this.#carryUnrelatedStream();
  }

  countersOf(typeId: number): number[] {
    return this.view
      .counters()
      .filter((counter) => counter.typeId === typeId && counter.label.includes(` ${STREAM} `))
      .map(({ value }) => value);
  }

  async end(): Promise<void> {
    this.attacker.close();
    await this.scene.close();
  }
}

/** Invalid frames, each for another reason. */
const INVALID_FRAMES: readonly (readonly [string, Buffer])[] = [
  ['an empty datagram', Buffer.alloc(0)],
  ['one byte', Buffer.alloc(1)],
  ['a frame header without a type header', frame(Type.DATA, [])],
  ['a truncated data header', dataFrame(KEY, TERM_ID, 0).subarray(0, 31)],
  ['unaligned data', Buffer.concat([dataFrame(KEY, TERM_ID, 0, 32), Buffer.alloc(1)])],
  ['an unknown version', frame(Type.DATA, [0, 5, STREAM, TERM_ID, 0, 0], { version: 9 })],
  ['an unknown type', frame(0x77, [1, 2, 3, 4, 5, 6])],
  ['a negative length', frame(Type.DATA, [0, 5, STREAM, TERM_ID, 0, 0], { length: -5 })],
  ['a truncated SETUP', setupFrame(KEY, TERM_ID).subarray(0, 39)],
  ['a SETUP longer than the datagram', frame(Type.SETUP, [0, 5, STREAM, 1, 1, TERM_LENGTH, 1408, 0], { length: 4000 })],
  ['a truncated NAK', nakFrame(KEY, TERM_ID, 0, 32).subarray(0, 27)],
  ['a truncated status message', statusMessage(KEY, { termId: 1, termOffset: 0, windowLength: 0 }).subarray(0, 35)],
  ['a truncated error frame', frame(Type.ERR, [5, STREAM, 7, 0, 0, 0, 13])],
  ['a truncated RTT measurement', frame(Type.RTTM, [5, STREAM, 1, 2, 3])],
  ['the longest possible datagram', Buffer.alloc(65507, 0xff)],
];

// Each transport passes on datagrams and their lengths in its own way, so invalid frames are sent to each of them.
describe.each(variants(DRIVERS, (_, index) => index === 0))(
  'a driver with transport $datagramTransport and threading mode $threadingMode',
  (driver) => {
    let attack: Attack;

    afterEach(() => attack.end());

    it('counts every invalid frame, at the sockets of subscriptions and of publications', async () => {
      attack = await Attack.begin(driver);
      const { client } = attack.peer;
      const [data, control] = [await freePort(), await freePort()];
      await client.subscription(STREAM, { channel: `aeron:udp?endpoint=127.0.0.1:${data}` });
      await client.publication(STREAM, { channel: `aeron:udp?control=127.0.0.1:${control}|control-mode=dynamic` });
      let count = 0;
      for (const port of [data, control]) {
        for (const [, content] of INVALID_FRAMES) {
          await attack.attacker.send(content, port);
          await attack.counts('INVALID_PACKETS', ++count);
        }
      }
      await attack.carryUnrelatedStream();
      expect(attack.view.system('ERRORS')).toBe(0);
      expect(attack.attacker.received).toEqual([]);
    });

    it('accepts only data that fits the current position of the stream', async () => {
      attack = await Attack.begin(driver);
      const port = await freePort();
      const subscription = await attack.peer.client.subscription(STREAM, {
        channel: `aeron:udp?endpoint=127.0.0.1:${port}`,
      });
      // A sender repeats its SETUP. The first may arrive before the receiver's thread knows the subscription.
      await until(async () => {
        await attack.attacker.send(setupFrame(KEY, TERM_ID), port);
        return attack.attacker.receivedOf(Type.SM).length > 0;
      }, 'the first status message');
      await attack.peer.client.call('untilImages', { handle: subscription, count: 1 });
      const half = TERM_LENGTH / 2;
      const cases: readonly [Buffer, 'INVALID_PACKETS' | 'FLOW_CONTROL_OVER_RUNS'][] = [
        [dataFrame(KEY, TERM_ID, half + 32, 32), 'FLOW_CONTROL_OVER_RUNS'],
        [dataFrame(KEY, TERM_ID + 1000, 0, 32), 'FLOW_CONTROL_OVER_RUNS'],
        [dataFrame(KEY, TERM_ID, 33, 32), 'INVALID_PACKETS'],
        [dataFrame(KEY, TERM_ID, TERM_LENGTH, 32), 'INVALID_PACKETS'],
        [dataFrame(KEY, TERM_ID, -32, 32), 'INVALID_PACKETS'],
        [frame(Type.DATA, [0, 5, STREAM, TERM_ID, 0, 0], { length: 0x7fffffe0 }), 'INVALID_PACKETS'],
      ];
      const counts = { INVALID_PACKETS: 0, FLOW_CONTROL_OVER_RUNS: 0 };
      for (const [content, name] of cases) {
        await attack.attacker.send(content, port);
        await attack.counts(name, ++counts[name]);
      }
      await attack.attacker.send(dataFrame(KEY, TERM_ID - 1, 0, 32), port); // before the first term: no position
      expect(attack.countersOf(RECEIVER_POSITION_TYPE_ID)).toEqual([0]);
      const frames = half / 1024;
      await attack.send(port, frames, (index) => dataFrame(KEY, TERM_ID, 1024 * index, 992));
      await until(
        () => attack.attacker.receivedOf(Type.SM).some((message) => message.readInt32LE(20) > 0),
        'consumption',
      );
      await attack.attacker.send(dataFrame(KEY, TERM_ID, 0, 992), port);
      await attack.counts('FLOW_CONTROL_UNDER_RUNS', 1);
      await attack.carryUnrelatedStream();
      expect(attack.countersOf(RECEIVER_POSITION_TYPE_ID)).toEqual([half]);
      expect(attack.view.system('ERRORS')).toBe(0);
    });
  },
);

describe.each(variants(['SHARED', 'DEDICATED'] as const, (mode) => mode === 'SHARED'))(
  'a driver with threading mode %s',
  (threadingMode) => {
    const driver = { threadingMode, datagramTransport: 'auto' } as const;
    let attack: Attack;

    afterEach(() => attack.end());

    it('creates no more images per stream than the session limit allows, and reports the rest', async () => {
      attack = await Attack.begin(driver);
      const port = await freePort();
      const { client } = attack.peer;
      const handle = await client.subscription(STREAM, { channel: `aeron:udp?endpoint=127.0.0.1:${port}` });
      const before = attack.memoryLength;
      await Promise.all([
        attack.send(port, FLOOD, (index) => setupFrame({ sessionId: index, streamId: STREAM }, TERM_ID)),
        attack.carryUnrelatedStream(),
      ]);
      await attack.carryUnrelatedStream();
      expect(attack.countersOf(RECEIVER_POSITION_TYPE_ID)).toHaveLength(SESSION_LIMIT);
      expect(attack.view.system('ERRORS')).toBeGreaterThan(0);
      const { stdout } = await runTool('error-stat', attack.peer.directory);
      expect(stdout).toContain(
        `exceeded session limit, streamId=${STREAM} sourceAddress=127.0.0.1:${attack.attacker.port}`,
      );
      expect(attack.memoryLength - before).toBeLessThan(MEMORY_GROWTH_MAX);
      await client.call('close', { handle });
      await until(() => attack.countersOf(RECEIVER_POSITION_TYPE_ID).length === 0, 'the images to end');
    });

    it('requests SETUP frames from a limited number of unknown sessions @weekly', async () => {
      attack = await Attack.begin(driver);
      const port = await freePort();
      await attack.peer.client.subscription(STREAM, { channel: `aeron:udp?endpoint=127.0.0.1:${port}` });
      const before = attack.memoryLength;
      const startMs = Date.now();
      await Promise.all([
        attack.send(port, FLOOD, (index) => dataFrame({ sessionId: index, streamId: STREAM }, TERM_ID, 0, 64)),
        attack.carryUnrelatedStream(),
      ]);
      await attack.carryUnrelatedStream();
      const requested = attack.attacker.receivedOf(Type.SM).map(fieldsOf.sessionId);
      expect(requested.length).toBeGreaterThan(0);
      expect(new Set(requested).size).toBe(requested.length); // each session once
      const timeouts = 1 + Math.ceil((Date.now() - startMs) / PENDING_SETUP_TIMEOUT_MS);
      expect(requested.length).toBeLessThanOrEqual(timeouts * MAX_PENDING_SETUPS);
      expect(attack.countersOf(RECEIVER_POSITION_TYPE_ID)).toEqual([]);
      expect(attack.view.system('ERRORS')).toBe(0);
      expect(attack.memoryLength - before).toBeLessThan(MEMORY_GROWTH_MAX);
    });

    it('resends requested data at most once per linger time, no matter how many NAKs arrive @weekly', async () => {
      const port = await freePort();
      attack = await Attack.begin(driver, port);
      const { client } = attack.peer;
      const handle = await client.publication(STREAM, {
        channel: `aeron:udp?endpoint=127.0.0.1:${port}`,
        isExclusive: true,
      });
      const [setup] = await until(() => nonEmpty(attack.attacker.receivedOf(Type.SETUP)), 'the SETUP');
      const key = { sessionId: fieldsOf.sessionId(setup), streamId: STREAM };
      const termId = fieldsOf.initialTermId(setup);
      const { source } = attack.attacker;
      const consumption = { termId, termOffset: 0, windowLength: WINDOW_LENGTH };
      await attack.attacker.send(statusMessage(key, consumption), source.port);
      await client.call('untilConnected', { handle });
      await client.call('publish', { handle, publisher: 1, count: 20, maxLength: FRAME_MAX - 32 });
      await until(() => attack.attacker.receivedOf(Type.DATA).some((data) => data.readInt32LE(0) > 0), 'the messages');
      const startMs = Date.now();
      await Promise.all([
        attack.send(source.port, FLOOD, () => nakFrame(key, termId, 0, FRAME_MAX), 'NAK_MESSAGES_RECEIVED'),
        attack.carryUnrelatedStream(),
      ]);
      const lingers = 2 + (Date.now() - startMs) / RETRANSMIT_LINGER_MS;
      expect(attack.view.system('RETRANSMITS_SENT')).toBeGreaterThan(0);
      expect(attack.view.system('RETRANSMITS_SENT')).toBeLessThanOrEqual(lingers);
      for (const [termOffset, length] of [
        [-32, 64],
        [0, -64],
        [TERM_LENGTH, 64],
        [33, 64],
      ] as const) {
        await attack.attacker.send(nakFrame(key, termId, termOffset, length), source.port);
      }
      await attack.counts('INVALID_PACKETS', 4);
      await attack.carryUnrelatedStream();
    });

    it('ignores status messages of unknown sessions and those with a forged position', async () => {
      const port = await freePort();
      attack = await Attack.begin(driver, port);
      const { client } = attack.peer;
      const handle = await client.publication(STREAM, {
        channel: `aeron:udp?endpoint=127.0.0.1:${port}`,
        isExclusive: true,
      });
      const [setup] = await until(() => nonEmpty(attack.attacker.receivedOf(Type.SETUP)), 'the SETUP');
      const key = { sessionId: fieldsOf.sessionId(setup), streamId: STREAM };
      const termId = fieldsOf.initialTermId(setup);
      const { source } = attack.attacker;
      const consumption = { termId, termOffset: 0, windowLength: WINDOW_LENGTH };
      await attack.attacker.send(statusMessage(key, consumption), source.port);
      await client.call('untilConnected', { handle });
      const limits = attack.countersOf(SENDER_LIMIT_TYPE_ID);
      expect(limits).toEqual([WINDOW_LENGTH]);
      const unknownSession = (index: number): StreamKey => ({
        sessionId: key.sessionId + 1 + index,
        streamId: STREAM + (index % 3),
      });
      const counter = 'STATUS_MESSAGES_RECEIVED';
      await attack.send(source.port, FLOOD, (index) => statusMessage(unknownSession(index), consumption), counter);
      const forged = (index: number): Buffer =>
        statusMessage(key, { ...consumption, termId: termId + 1 + (index % 500) });
      await attack.send(source.port, FLOOD, forged, counter);
      await attack.counts('STATUS_MESSAGES_REJECTED', FLOOD);
      expect(attack.countersOf(SENDER_LIMIT_TYPE_ID)).toEqual(limits);
      await attack.carryUnrelatedStream();
      expect(attack.view.system('ERRORS')).toBe(0);
    });
  },
);

function nonEmpty(frames: Buffer[]): [Buffer, ...Buffer[]] | undefined {
  return frames.length > 0 ? (frames as [Buffer, ...Buffer[]]) : undefined;
}
