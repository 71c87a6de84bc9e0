// SPDX-License-Identifier: Apache-2.0
/**
 * One stream to random receivers on random paths. Every live receiver must make progress, whatever the others do, and
 * what the sender sends to one receiver must not depend on the number of others.
 */

import type { Subscription } from '@aeron/client';
import { FrameType } from '@aeron/codecs/internal';
import { Bottleneck, SeededRandom } from '@aeron/core/internal-testing';
import { seedOf } from '../../support/seed.ts';
import { Consumer, Producer } from './traffic.ts';
import { UdpWorld } from './udp-world.ts';

const SEED_COUNT = process.env['AERON_TEST_ALL_VARIANTS'] === 'true' ? 100 : 16;
const SENDER = '10.0.0.1';
const CONTROL = `control=${SENDER}:40000`;
const GROUP = 'endpoint=224.0.1.1:40456';
const MODES = ['dynamic', 'manual', 'multicast', 'unicast'] as const;
/** A `slow` subscriber and a `narrow` link take less than half of what the publisher offers. */
const LIVE_KINDS = ['healthy', 'unreliable', 'java', 'slow', 'narrow', 'late'] as const;
const KINDS = [...LIVE_KINDS, 'silent', 'rejecting', 'leaving', 'bystander'] as const;
const DURATION_MS = 8000;
/** Receivers come and go, and paths shrink, before this time. */
const CALM_FROM_MS = 3000;
const MEASURED_FROM_MS = 6000;
/** It allows for the receiver timeout of 1 s, and for a join. */
const MAX_STALL_MS = 2000;
const MS = 1_000_000;
const REPLY_FLAG = 0x80;
const PADDING_FLAG = 0x40;

type Kind = (typeof KINDS)[number];

const isSlow = (kind: Kind): boolean => kind === 'slow' || kind === 'narrow';

class Receiver {
  readonly kind: Kind;
  readonly address: string;
  subscription: Subscription | undefined;
  consumer: Consumer | undefined;
  /** The path drops longer datagrams silently. */
  pathLength: number;
  lastProgressMs = 0;
  longestStallMs = 0;
  countBeforeMeasuring = 0;
  readonly traffic = { rttRequests: 0, rttReplies: 0, dataBytes: 0, datagrams: 0, naks: 0, feedback: 0 };
  readonly eventMs: number;
  readonly shrinkMs: number;

  constructor(kind: Kind, address: string, random: SeededRandom) {
    this.kind = kind;
    this.address = address;
    this.pathLength = random.pick([8972, 8972, 8972, 8472, 1472]);
    this.eventMs = 1 + random.nextInt(CALM_FROM_MS);
    this.shrinkMs = random.chance(kind === 'unreliable' ? 0.8 : 0.2) ? 500 + random.nextInt(CALM_FROM_MS - 500) : -1;
  }
}

async function run(seed: number): Promise<string[]> {
  const random = new SeededRandom(seed);
  const mode = MODES[seed % MODES.length] as (typeof MODES)[number];
  const flowControl = random.pick(['min', 'min', 'max']);
  const kinds: Kind[] =
    mode === 'unicast'
      ? [random.pick(['healthy', 'unreliable', 'unreliable', 'java', 'slow'])]
      : ['healthy', ...Array.from({ length: 2 + random.nextInt(4) }, () => random.pick(KINDS))];
  const world = new UdpWorld(seed);
  const { network } = world.world;
  const sender = await world.node('sender', { flowControlReceiverTimeoutNs: '1s' });
  const receivers = kinds.map((kind, i) => new Receiver(kind, `10.0.0.${i + 2}`, random));
  for (const [i, { kind }] of receivers.entries()) {
    await world.node(`receiver${i}`, kind === 'rejecting' ? { peerMaxTermLength: '64k' } : {});
  }
  network.maxBatchSize = random.pick([1, 64]);
  network.setDefaultLink({ lossRate: random.pick([0, 0.002, 0.01]), delayNs: random.pick([0.05, 1, 5]) * MS });
  for (const { kind, address } of receivers) {
    const bitsPerSecond = kind === 'narrow' ? 2e6 : random.pick([0, 20e6, 100e6]);
    const queueLength = random.pick([32, 256]) * 1024;
    network.setLink(
      SENDER,
      address,
      bitsPerSecond > 0 ? { bottleneck: new Bottleneck({ bitsPerSecond, queueLength }) } : {},
    );
  }
  network.filters.push(({ content, sourceAddress, targetHost }) => {
    const [flags = 0, type] = [content[5], content[6]];
    const from = receivers.find(({ address }) => address === sourceAddress);
    const to = receivers[Number(targetHost.replace('receiver', ''))];
    if (from !== undefined && to === undefined) {
      from.traffic[type === FrameType.NAK ? 'naks' : 'feedback']++;
      from.traffic.rttRequests += Number(type === FrameType.RTTM && flags === REPLY_FLAG);
      content[5] = from.kind === 'java' && type === FrameType.RTTM ? flags & ~PADDING_FLAG : flags;
    } else if (from === undefined && to !== undefined) {
      to.traffic.datagrams++;
      to.traffic.rttReplies += Number(type === FrameType.RTTM && flags === 0);
      to.traffic.dataBytes += type === FrameType.DATA && content.length > 32 ? content.length : 0;
      return content.length > to.pathLength || (to.kind === 'java' && type === 0xff);
    }
    return false;
  });

  const endpointOf = ({ address }: Receiver): string =>
    mode === 'multicast' ? `${GROUP}|interface=${address}` : `endpoint=${address}:40001`;
  const target = {
    dynamic: `${CONTROL}|control-mode=dynamic|fc=${flowControl}`,
    manual: `control-mode=manual|fc=${flowControl}`,
    multicast: `${GROUP}|interface=${SENDER}|fc=${flowControl}`,
    unicast: endpointOf(receivers[0] as Receiver),
  }[mode];
  const publication = world.addExclusivePublication(sender, `aeron:udp?${target}|term-length=512k`);
  const isWaitedFor = flowControl === 'min' || mode === 'unicast';
  const subscribe = (receiver: Receiver): void => {
    const { kind } = receiver;
    const parameters = { unreliable: '|reliable=false', java: '|rcv-wnd=128k' }[kind as string] ?? '';
    const channel = `aeron:udp?${endpointOf(receiver)}${mode === 'dynamic' ? `|${CONTROL}` : ''}${parameters}`;
    const node = world.nodes[receivers.indexOf(receiver) + 1] as typeof sender;
    receiver.subscription = world.addSubscription(node, channel, kind === 'bystander' ? 7 : 1001);
    receiver.consumer = new Consumer(receiver.subscription, isWaitedFor && kind !== 'unreliable' && kind !== 'silent');
  };
  const startsLate = ({ kind }: Receiver): boolean => kind === 'late' || kind === 'rejecting';
  for (const receiver of receivers) {
    if (mode === 'manual') {
      publication.asyncAddDestination(`aeron:udp?${endpointOf(receiver)}`);
    }
    if (!startsLate(receiver)) {
      subscribe(receiver);
    }
  }
  world.until('the connection', () => publication.isConnected);

  const producer = new Producer(publication);
  let sentBeforeMeasuring = 0;
  for (let ms = 0; ms < DURATION_MS; ms++) {
    producer.offer(ms % 20 === 0 ? 9 : 0);
    sentBeforeMeasuring = ms === MEASURED_FROM_MS ? producer.count : sentBeforeMeasuring;
    for (const receiver of receivers) {
      const { kind, consumer } = receiver;
      if (ms === receiver.shrinkMs) {
        receiver.pathLength = 1472;
      }
      if (ms === receiver.eventMs && startsLate(receiver)) {
        receiver.lastProgressMs = ms;
        subscribe(receiver);
      } else if (ms === receiver.eventMs && kind === 'silent') {
        network.partition(SENDER, receiver.address);
      } else if (ms === receiver.eventMs && kind === 'leaving') {
        receiver.subscription?.close();
        receiver.consumer = undefined;
      } else if (consumer !== undefined && (kind !== 'slow' || ms % 40 === 0)) {
        receiver.lastProgressMs = consumer.poll() > 0 ? ms : receiver.lastProgressMs;
        receiver.longestStallMs = Math.max(receiver.longestStallMs, ms - receiver.lastProgressMs);
      }
      if (ms === MEASURED_FROM_MS) {
        receiver.countBeforeMeasuring = consumer?.count ?? 0;
      }
    }
    world.nodes.forEach((node) => void node.pass());
    world.world.step(MS);
  }

  const sent = producer.count - sentBeforeMeasuring;
  const offered = (9 * (DURATION_MS - MEASURED_FROM_MS)) / 20;
  const isPacedBySlow = isWaitedFor && kinds.some(isSlow);
  return receivers.flatMap(({ kind, consumer, longestStallMs, countBeforeMeasuring, traffic }) => {
    const isLive = (LIVE_KINDS as readonly Kind[]).includes(kind);
    const received = (consumer?.count ?? 0) - countBeforeMeasuring;
    const share = isSlow(kind) || isPacedBySlow ? 0.1 : 0.8;
    // A link that the sender overloads loses most datagrams, so only a few messages follow each rejoin.
    const expected = kind === 'narrow' && !isWaitedFor ? 1 : share * offered;
    const problems = [
      isLive && longestStallMs > MAX_STALL_MS && `stalled for ${longestStallMs} ms`,
      isLive && received < expected && `received ${received} of ${sent} messages, of ${offered} offered`,
      mode !== 'multicast' && traffic.rttReplies > traffic.rttRequests && `got the RTT replies of others`,
      traffic.feedback > DURATION_MS / 4 && `sent ${traffic.feedback} control frames`,
      traffic.naks > traffic.datagrams && `sent ${traffic.naks} NAKs for ${traffic.datagrams} datagrams`,
      mode === 'dynamic' && kind === 'bystander' && traffic.dataBytes > 0 && `got ${traffic.dataBytes} unwanted bytes`,
    ];
    return problems.flatMap((problem) => (problem ? `${mode} fc=${flowControl} [${kinds}]: ${kind} ${problem}` : []));
  });
}

it.each(Array.from({ length: SEED_COUNT }, (_, i) => seedOf(i + 1)))(
  'every live receiver makes progress, and feedback is linear: seed %i',
  async (seed) => {
    expect(await run(seed)).toEqual([]);
  },
);
