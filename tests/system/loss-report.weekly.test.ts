// SPDX-License-Identifier: Apache-2.0
// In CI, the same is proven by the unit test of driver/reports/loss-report, and interop/tools for loss-stat.
/**
 * A full loss report. Losses of an image whose entry does not fit are never reported, as in Java Aeron. The image
 * itself is not affected, and shorter entries are still added.
 */
import type { StreamLoss } from '@aeron/codecs/internal';
import type { DriverView } from '../support/driver-view.ts';
import { freePort } from '../support/ports.ts';
import { dataFrame, RawPeer, setupFrame } from '../support/raw-peer.ts';
import { runTool } from '../support/tools.ts';
import { type Peer, UdpFixture } from '../support/udp-fixture.ts';
import { Flow } from '../support/udp-flow.ts';
import { until } from '../support/until.ts';

jest.setTimeout(120_000);

const REPORT_LENGTH = 1024 * 1024;
/**
 * An entry contains the subscriber's channel. With this length, there is space for two short entries besides the long
 * ones.
 */
const LONG_CHANNEL_LENGTH = 3960;
const LONG_ENTRY_LENGTH = 4032;
const LONG_ENTRIES = Math.floor(REPORT_LENGTH / LONG_ENTRY_LENGTH);
const BEYOND = 3;
const STREAM = 77;
const TERM_ID = 100;
const GAP_LENGTH = 1024;
const NAKS_SENT_TYPE_ID = 20;
const TURN_MS = 10;

describe('a loss report that is full', () => {
  const fixture = new UdpFixture({ threadingMode: 'DEDICATED', datagramTransport: 'auto' });
  let near: Peer;
  let far: Peer;
  let view: DriverView;
  let unknownPeer: RawPeer;

  beforeAll(async () => {
    near = await fixture.peer(0);
    far = await fixture.peer(1, {
      'aeron.loss.report.buffer.length': String(REPORT_LENGTH),
      'aeron.ReceiveChannelEndpoint.supplier': 'debug',
      'aeron.debug.receive.data.loss.rate': '0.1',
    });
    view = fixture.system.view(far.directory);
    unknownPeer = await RawPeer.open();
  });

  afterAll(async () => {
    unknownPeer.close();
    await fixture.close();
  });

  const channelAtFar = async (): Promise<string> => `aeron:udp?endpoint=${far.address}:${await freePort()}|rcv-wnd=16k`;
  const lengthened = (channel: string): string => `${channel}|alias=`.padEnd(LONG_CHANNEL_LENGTH, 'a');

  async function losses(): Promise<readonly StreamLoss[]> {
    const { code, stdout, stderr } = await runTool('loss-stat', far.directory, '--json');
    expect([code, stderr]).toEqual([0, '']);
    return JSON.parse(stdout).losses;
  }

  /** Number of NAKs for each image of a stream. */
  const naksSent = (streamId: number): number[] =>
    view
      .counters()
      .filter(({ typeId, label }) => typeId === NAKS_SENT_TYPE_ID && label.includes(` ${streamId} `))
      .map(({ value }) => value);

  /** A stream that has lost datagrams and delivered all messages. */
  async function lossyStream(lengthen: (channel: string) => string) {
    const flow = new Flow(fixture);
    const channel = await channelAtFar();
    const subscription = await flow.subscription(far, lengthen(channel));
    const publication = await flow.publication(near, channel);
    await flow.connected([publication], [subscription]);
    const carry = () => flow.transfer([publication], [subscription]);
    do {
      await carry();
    } while (naksSent(flow.streamId).every((count) => count === 0));
    return { streamId: flow.streamId, carry };
  }

  /** Creates this number of sessions of one stream. Each starts with a permanent gap. */
  async function forgeLossySessions(count: number): Promise<void> {
    const port = await freePort();
    const channel = lengthened(`aeron:udp?endpoint=127.0.0.1:${port}`);
    await far.client.subscription(STREAM, { channel });
    await until(async () => {
      for (let sessionId = 0; sessionId < count; sessionId++) {
        const key = { sessionId, streamId: STREAM };
        await unknownPeer.send(setupFrame(key, TERM_ID), port);
        await unknownPeer.send(dataFrame(key, TERM_ID, GAP_LENGTH), port);
      }
      await new Promise((resolve) => setTimeout(resolve, TURN_MS));
      return naksSent(STREAM).filter((sent) => sent > 0).length === count;
    }, 'a loss of each session');
  }

  it('keeps its entries and their counts; streams without an entry are still repaired', async () => {
    const first = await lossyStream((channel) => channel);
    await forgeLossySessions(LONG_ENTRIES + BEYOND);
    const beyond = await lossyStream(lengthened);
    const last = await lossyStream((channel) => channel);

    const before = await losses();
    const forged = before.slice(1, -1);
    expect(before.map(({ streamId }) => streamId)).toEqual([
      first.streamId,
      ...Array.from({ length: LONG_ENTRIES }, () => STREAM),
      last.streamId,
    ]);
    expect(new Set(forged.map(({ sessionId }) => sessionId)).size).toBe(LONG_ENTRIES);
    for (const loss of forged) {
      expect(loss).toMatchObject({ observationCount: 1, totalBytesLost: GAP_LENGTH });
      expect([loss.channel.length, loss.source]).toEqual([LONG_CHANNEL_LENGTH, `127.0.0.1:${unknownPeer.port}`]);
    }

    const bytesLost = (all: readonly StreamLoss[]) => [all.at(0)?.totalBytesLost, all.at(-1)?.totalBytesLost];
    await until(async () => {
      await Promise.all([first, beyond, last].map(({ carry }) => carry()));
      const now = await losses();
      expect(now.slice(1, -1)).toEqual(forged);
      const [old, recent] = [bytesLost(before), bytesLost(now)];
      return recent.every((bytes, index) => (bytes ?? 0) > (old[index] ?? 0));
    }, 'more losses of the streams that are reported');

    const { stdout } = await runTool('loss-stat', far.directory);
    expect(stdout.split('\n').slice(-2)).toEqual([`${before.length} loss entries`, '']);
    // The forged gaps are never repaired. If the test lasts some seconds, the driver rightly warns about them.
    const errors = view.errorLog().match(/(?<=observations from .* for:\n).*/g) ?? [];
    const unexpected = errors.filter((text) => !new RegExp(`never recovered.* streamId=${STREAM} `).test(text));
    expect([unexpected, view.system('INVALID_PACKETS')]).toEqual([[], 0]);
  });
});
