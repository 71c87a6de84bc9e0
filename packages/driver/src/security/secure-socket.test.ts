// SPDX-License-Identifier: Apache-2.0
/** Secure sockets on a simulated network, with an attacker who sees, drops and forges datagrams. */

import { decodeKey } from '@aeron/codecs/internal';
import type { SocketAddress } from '@aeron/core/internal';
import { type CapturedDatagram, type SecureEndpointOptions, SecureFixture } from '../testing/security-harness.ts';
import { DropReporter } from './drop-reporter.ts';
import { putMac, readCookie } from './handshake-macs.ts';
import { PeerKey, TIMESTAMP_WINDOW_SIZE } from './keyring.ts';
import {
  COOKIELESS_HANDSHAKE_RATE,
  HANDSHAKE_BURST,
  HANDSHAKE_TIMEOUT_MS,
  REJECT_AFTER_DATAGRAMS,
  REKEY_AFTER_DATAGRAMS,
} from './limits.ts';
import { SecureSession } from './link.ts';
import {
  concatBytes,
  datagramKindOf,
  encodeString,
  header,
  INITIATION_LENGTH,
  INITIATION_MAC1_OFFSET,
  INITIATION_MAC2_OFFSET,
  Kind,
} from './wire.ts';

const YEAR_MS = 365 * 86_400_000;
const ELSEWHERE: SocketAddress = { family: 'IPv4', address: '10.9.9.9', port: 999 };

function pair(seed = 1, aOptions?: SecureEndpointOptions, bOptions?: SecureEndpointOptions) {
  const fixture = new SecureFixture(seed);
  const keys = { a: fixture.key('a'), b: fixture.key('b') };
  const a = fixture.open('a', [keys.a, keys.b], aOptions);
  const b = fixture.open('b', [keys.b, keys.a], bOptions);
  return { scene: fixture, tap: fixture.tap, keys, a, b };
}

function connected(seed = 1) {
  const parts = pair(seed);
  parts.a.send('hello', parts.b.address);
  parts.scene.elapse(5);
  expect(parts.b.received.splice(0)).toEqual(['hello']);
  return parts;
}

const kind = ({ content }: CapturedDatagram): number => datagramKindOf(content, 0, content.length);
const sentBy = ({ tap }: SecureFixture, { address }: SocketAddress) =>
  tap.seen.filter(({ source }) => source.address === address);

describe('a session', () => {
  it('carries datagrams in both directions, 32 bytes longer and unreadable', () => {
    const { scene: fixture, tap, a, b } = connected();
    b.send('a secret response', a.address);
    fixture.elapse(2);
    expect([a.received, a.sources]).toEqual([['a secret response'], ['10.0.0.2:4000']]);
    expect(tap.seen.at(-1)?.content.length).toBe('a secret response'.length + 32);
    expect(tap.seen.filter(({ content }) => /hello|secret/.test(Buffer.from(content).toString('latin1')))).toEqual([]);
  });

  it('ends immediately if its responder closes before the first data', () => {
    const { scene: fixture, a, b } = pair();
    a.send('hello', b.address);
    while (sentBy(fixture, b.address).length === 0) {
      fixture.elapse(1);
    }
    b.socket.close();
    fixture.elapse(5);
    expect([a.counts.handshakes, b.received, a.socket.keyNameAt(b.address)]).toEqual([1, [], undefined]);
  });

  it('sends a batch that is larger than its buffer', () => {
    const { scene: fixture, a, b } = connected();
    const texts = ['p', 'q', 'r'].map((letter) => letter.repeat(60_000));
    const lengths = Int32Array.from(texts, ({ length }) => length);
    expect(a.socket.sendBatch(encodeString(`-${texts.join('')}`), 1, lengths, 3, b.address)).toBe(3);
    fixture.elapse(10);
    expect(b.received.map((text, i) => text === texts[i])).toEqual([true, true, true]);
  });

  it('is renewed every two minutes without a loss, and old keys are erased', () => {
    const { scene: fixture, a, b } = connected();
    fixture.elapse(400_000, () => a.send('x', b.address), 100);
    expect(b.received.length).toBe(4000);
    expect([a.counts.handshakes, a.sessionCount, b.sessionCount]).toEqual([4, 2, 2]);
    fixture.elapse(181_000, undefined, 1000);
    expect([a.counts.handshakes, a.sessionCount, b.sessionCount]).toEqual([4, 0, 0]);
  });

  it('is renewed after its share of datagrams, and never wraps its counter', () => {
    const encrypt = jest.spyOn(SecureSession.prototype, 'encrypt');
    const { scene: fixture, tap, a, b } = connected();
    const sessionOfA = (): SecureSession => {
      a.send('x', b.address);
      return encrypt.mock.contexts.at(-1) as SecureSession;
    };
    sessionOfA().counter = REKEY_AFTER_DATAGRAMS;
    fixture.elapse(20);
    expect(a.counts.handshakes).toBe(2);
    sessionOfA().counter = REJECT_AFTER_DATAGRAMS;
    const before = tap.seen.length;
    a.send('waits', b.address);
    expect(tap.seen.slice(before).map(kind)).toEqual([Kind.INITIATION]);
    fixture.elapse(5);
    expect(b.received).toEqual(['x', 'x', 'waits']);
    encrypt.mockRestore();
  });

  it.each([
    ['is killed', 1200],
    ['closes its socket', 20],
  ])('recovers after the peer %s', (how, limitMs) => {
    const { scene: fixture, keys, a, b } = connected();
    if (how !== 'is killed') {
      b.socket.close();
    }
    fixture.kill(b);
    const again = fixture.open('b', [keys.b, keys.a]);
    fixture.elapse(limitMs, () => a.send('x', b.address), 10);
    fixture.elapse(5);
    expect(again.received.length).toBeGreaterThan(0);
  });

  it.each([
    ['was a year ahead', YEAR_MS, -YEAR_MS],
    ['is a year behind', 0, -YEAR_MS],
  ])('recovers after a restart with a clock that %s', (_, firstStepMs, secondStepMs) => {
    const { scene: fixture, keys, a, b } = connected();
    const host = fixture.world.host('a');
    const { timestamps } = b.security.socketDependencies.keyring.find(decodeKey(keys.a.key)) as PeerKey;
    host.setClockBy(firstStepMs);
    for (let i = 0; i <= TIMESTAMP_WINDOW_SIZE; i++) {
      timestamps.accept(a.security.socketDependencies.nextTimestamp(), 0); // as by the handshakes of some hours
    }
    fixture.kill(a);
    host.setClockBy(secondStepMs);
    for (const port of [4000, 4001, 4002]) {
      fixture.open('a', [keys.a, keys.b], { port }).send('again', b.address);
      fixture.elapse(5);
    }
    expect(b.received).toEqual(['again', 'again', 'again']);
  });

  it('starts although the round trip takes eight seconds', () => {
    const { scene: fixture, a, b } = pair();
    fixture.world.network.setDefaultLink({ delayNs: 4000e6 });
    fixture.elapse(13_000, () => a.send('x', b.address), 50);
    expect(b.received.length).toBeGreaterThan(0);
  });

  it('starts with one key agreement if responses are lost', () => {
    const { scene: fixture, tap, a, b } = pair();
    let lostCount = 0;
    tap.onDatagram = (datagram) => (kind(datagram) === Kind.RESPONSE && lostCount++ < 3 ? 'drop' : 'pass');
    fixture.elapse(400, () => a.send('x', b.address), 5);
    expect([b.received.length > 0, b.sessionCount, b.counts.replayed]).toEqual([true, 1, 0]);
  });

  it('starts right after a short loss of responses, also if its initiations were hastened', () => {
    const { scene: fixture, tap, a, b } = pair();
    const invite = (): void => {
      a.socket.retryHandshakeNow(b.address);
      a.send('x', b.address);
    };
    tap.onDatagram = (datagram) => (kind(datagram) === Kind.RESPONSE ? 'drop' : 'pass');
    fixture.elapse(500, invite, 10);
    tap.onDatagram = () => 'pass';
    fixture.elapse(600, () => a.send('x', b.address), 10);
    expect([b.received.length > 0, b.sessionCount, b.counts.replayed]).toEqual([true, 1, 0]);
  });

  it('works if both ends start simultaneously, on a bad network', () => {
    for (let seed = 1; seed <= 10; seed++) {
      const { scene: fixture, a, b } = pair(seed);
      fixture.world.network.setDefaultLink({ lossRate: 0.3, duplicateRate: 0.3, reorderRate: 0.3, delayNs: 40e6 });
      let count = 0;
      fixture.elapse(5000, () => [a.send(`${++count}`, b.address), b.send(`${count}`, a.address)], 20);
      for (const { received } of [a, b]) {
        expect(received.length).toBeGreaterThan(50);
        expect(new Set(received).size).toBe(received.length);
      }
    }
  });

  it('follows the peer only on its latest authentic datagram', () => {
    const { scene: fixture, tap, a, b } = connected();
    const targetOfB = (): SocketAddress | undefined => {
      fixture.elapse(2);
      b.send('x', a.address);
      return tap.seen.at(-1)?.target;
    };
    const elsewhere = { ...ELSEWHERE, address: fixture.world.host('c').addresses[0] ?? '' };
    tap.onDatagram = () => 'drop';
    const [older, newer] = ['1', '2'].map((text) => {
      a.send(text, b.address);
      return tap.seen.at(-1);
    }) as [CapturedDatagram, CapturedDatagram];
    tap.inject({ ...newer, source: elsewhere, content: newer.content.map((byte, i) => (i === 16 ? ~byte : byte)) });
    expect(targetOfB()).toEqual(a.address);
    tap.inject({ ...newer, source: elsewhere });
    expect(targetOfB()).toEqual(elsewhere);
    tap.inject(newer);
    tap.inject(older);
    expect(targetOfB()).toEqual(elsewhere);
    tap.onDatagram = () => 'pass';
    a.send('3', b.address);
    expect(targetOfB()).toEqual(a.address);
    expect([b.received, [...new Set(b.sources)]]).toEqual([['2', '1', '3'], ['10.0.0.1:4000']]);
  });
});

describe('bad datagrams', () => {
  it('are counted, and get no response', () => {
    const { scene: fixture, tap, a, b } = connected();
    fixture.elapse(300);
    const [initiation, data] = [Kind.INITIATION, Kind.DATA].map((wanted) =>
      sentBy(fixture, a.address).find((each) => kind(each) === wanted),
    ) as [CapturedDatagram, CapturedDatagram];
    const before = { ...b.counts };
    const seenCount = tap.seen.length;
    const contents = [
      initiation.content,
      data.content,
      data.content.map((byte, i) => (i === 8 ? 9 : byte)),
      data.content.subarray(0, 31),
      data.content.map((byte, i) => (i === 0 ? ~byte : byte)),
      new Uint8Array(40),
      ...Array(2).fill(Uint8Array.of(0, 0, 0, 0, 0xae, 1, 1, 0)),
    ];
    for (const content of contents) {
      tap.inject({ ...data, content });
    }
    fixture.elapse(1000);
    expect(b.counts).toEqual({ ...before, replayed: 2, forged: 4, sessionless: 1, plain: 1 });
    expect([b.received, b.sessionCount, tap.seen.length]).toEqual([[], 1, seenCount]);
    expect(b.errors).toEqual([
      expect.stringMatching(/^a peer is sending unencrypted datagrams.*address=10.0.0.1 localPort=4000/),
      expect.stringContaining('format=aeron-security version=2 supportedVersion=1'),
    ]);
  });

  it('do not make a socket talk to itself', () => {
    const { scene: fixture, tap, a, b } = pair();
    tap.onDatagram = ({ content, source, target }) => {
      tap.inject({ content, source: target, target: source });
      return 'drop';
    };
    fixture.elapse(2000, () => a.send('x', b.address), 10);
    expect([a.received, a.sessionCount, a.counts.replayed > 0]).toEqual([[], 0, true]);
  });

  it('from a capture deliver nothing after a restart', () => {
    const { scene: fixture, tap, keys, a, b } = connected();
    fixture.kill(a);
    fixture.kill(b);
    const ends = [fixture.open('a', [keys.a, keys.b]), fixture.open('b', [keys.b, keys.a])];
    for (const datagram of [...tap.seen, ...tap.seen]) {
      tap.inject(datagram);
      fixture.elapse(2);
    }
    fixture.elapse(HANDSHAKE_TIMEOUT_MS + 100, undefined, 10);
    expect(
      ends.map(({ received, sessionCount, counts }) => [received.length, sessionCount, counts.handshakes]),
    ).toEqual([
      [0, 0, 0],
      [0, 0, 0],
    ]);
  });

  it.each(['host', 'port'])('do not connect a socket to another %s than it has named', (other) => {
    const fixture = new SecureFixture();
    const [ka, kb, kc] = ['a', 'b', 'c'].map((name) => fixture.key(name)) as [never, never, never];
    const a = fixture.open('a', [ka, kb, kc]);
    const b = fixture.open('b', [kb, ka]);
    const c = other === 'host' ? fixture.open('c', [kc, ka]) : fixture.open('b', [kb, ka], { port: 4001 });
    fixture.tap.onDatagram = (datagram) => {
      fixture.tap.inject(datagram.source.address === a.address.address ? { ...datagram, target: c.address } : datagram);
      return 'drop';
    };
    fixture.elapse(500, () => a.send('x', b.address), 10);
    expect([c.received, c.sessionCount]).toEqual([[], 0]);
    expect(c.errors[0]).toMatch(/sent to a different address.*sentTo=10.0.0.2 port=4000/);
  });

  it('in a flood take bounded work, and neither stop a session nor a further socket of the peer', () => {
    const { scene: fixture, tap, keys, a, b } = connected();
    const late = fixture.open('a', [keys.a, keys.b], { port: 4001 });
    const { crypto, keyring } = b.security.socketDependencies;
    const agree = jest.spyOn(keyring.ownKey?.pair as { agree(key: Uint8Array): unknown }, 'agree');
    const { macKey } = new PeerKey(crypto, keys.b.key);
    let count = 0;
    fixture.elapse(500, () => {
      for (let i = 0; i < 10; i++) {
        const content = concatBytes(header(Kind.INITIATION, ++count), crypto.randomBytes(INITIATION_LENGTH - 8));
        putMac(crypto, macKey, content, INITIATION_MAC1_OFFSET);
        tap.inject({ content, source: { ...ELSEWHERE, port: 1 + count }, target: b.address });
      }
      a.send('old', b.address);
      if (count === 2500) {
        late.send('new', b.address);
      }
    });
    expect(agree.mock.calls.length).toBeLessThan(HANDSHAKE_BURST + COOKIELESS_HANDSHAKE_RATE / 2 + 10);
    expect([b.received.length, b.received.includes('new'), b.sessionCount]).toEqual([501, true, 2]);
    expect(tap.seen.some((each) => kind(each) === Kind.COOKIE && each.target.port === 4001)).toBe(true);
  });

  it('in a greater flood are dropped unread, and sessions are still renewed', () => {
    const { scene: fixture, tap, keys, a, b } = connected();
    const content = b.withValidMac(
      concatBytes(header(Kind.INITIATION, 1), new Uint8Array(INITIATION_LENGTH - 8).fill(9)),
    );
    const source = { ...a.address, port: 999 };
    const hmac = jest.spyOn(b.security.socketDependencies.crypto, 'hmac');
    const flood = (): void => {
      for (let i = 0; i < 60; i++) {
        tap.inject({ content, source, target: b.address });
      }
      a.send('x', b.address);
    };
    b.setKeys(keys.b, keys.a, fixture.key('next'));
    fixture.elapse(50, flood);
    a.setKeys(fixture.key('next'), keys.b);
    hmac.mockClear();
    fixture.elapse(50, flood);
    expect([b.received.length, b.counts.handshakes]).toEqual([100, 2]);
    expect(hmac.mock.calls.length).toBeLessThan(50 * 60);
    expect(tap.seen.filter(({ target }) => target.port === 999).length).toBeLessThan(250);
  });

  it('from one port take little work, and leave the checks to other ports of that address', () => {
    const { scene: fixture, tap, keys, a, b } = connected();
    const late = fixture.open('a', [keys.a, keys.b], { port: 4001 });
    const content = b.withValidMac(
      concatBytes(header(Kind.INITIATION, 1), new Uint8Array(INITIATION_LENGTH - 8).fill(9)),
    );
    const flood = (): void => {
      for (let i = 0; i < 40; i++) {
        tap.inject({ content, source: { ...a.address, port: 999 }, target: b.address });
      }
    };
    fixture.elapse(200, flood);
    expect(b.counts.forged).toBeLessThan(10);
    expect(tap.seen.filter(({ target }) => target.port === 999).length).toBeLessThanOrEqual(30);
    late.send('new', b.address);
    fixture.elapse(20, flood);
    expect(b.received).toContain('new');
  });

  it('in a flood do not delay the data of a receiver whose passes are rare', () => {
    const { scene: fixture, tap, a, b } = connected();
    const content = b.withValidMac(
      concatBytes(header(Kind.INITIATION, 1), new Uint8Array(INITIATION_LENGTH - 8).fill(9)),
    );
    const flood = (): void => {
      for (let i = 0; i < 200; i++) {
        tap.inject({ content, source: ELSEWHERE, target: b.address });
      }
      a.send('x', b.address);
    };
    fixture.elapse(100, flood, 10);
    expect(b.received).toHaveLength(10);
  });

  it.each(['forged', 'empty', 'long'])('that are %s end a poll early, because they are costly', (sort) => {
    const { scene: fixture, tap, a, b } = connected();
    tap.onDatagram = () => 'drop';
    for (let i = 0; i < 66; i++) {
      a.send('', b.address);
      const { content } = tap.seen.at(-1) as CapturedDatagram;
      const bad =
        sort === 'long' ? new Uint8Array(2049) : concatBytes(content, encodeString(sort === 'forged' ? 'x' : ''));
      tap.inject({ content: bad, source: a.address, target: b.address });
    }
    fixture.world.step(1);
    b.socket.poll(() => undefined, 0, 1);
    expect(b.socket.hasBacklog).toBe(true);
  });

  it('between good ones do not keep a caller reading, who polls again after each full poll', () => {
    const { scene: fixture, tap, a, b } = connected();
    let pollCount = 0;
    do {
      for (let i = 0; i < 100; i++) {
        tap.inject({ content: new Uint8Array(0), source: ELSEWHERE, target: b.address });
      }
      a.send('x', b.address);
      fixture.world.step(1e6);
    } while (b.socket.poll(() => undefined, 0, 1) > 0 && ++pollCount < 30);
    expect([pollCount, b.socket.hasBacklog]).toEqual([20, true]);
    fixture.elapse(1);
    expect(b.received).toEqual(['x']);
  });

  it('with cookies for many addresses do not keep a session from being renewed', () => {
    const { scene: fixture, tap, keys, a, b } = connected();
    const { crypto, guard, nowMs } = b.security.socketDependencies;
    const peer = new PeerKey(crypto, keys.b.key);
    const datagrams = Array.from({ length: 20 }, (_, i) => {
      const source = { ...ELSEWHERE, address: `10.9.9.${i}` };
      const content = b.withValidMac(
        concatBytes(header(Kind.INITIATION, 1), new Uint8Array(INITIATION_LENGTH - 8).fill(9)),
      );
      const reply = guard.cookieReply(peer, content, source.address, source.port, nowMs);
      putMac(crypto, readCookie(crypto, peer, content, reply) as Uint8Array, content, INITIATION_MAC2_OFFSET);
      return { content, source, target: b.address };
    });
    const flood = (): void => {
      for (const datagram of datagrams) {
        tap.inject(datagram);
      }
      a.send('x', b.address);
    };
    b.setKeys(keys.b, keys.a, fixture.key('next'));
    fixture.elapse(20, flood);
    a.setKeys(fixture.key('next'), keys.b);
    fixture.elapse(200, flood);
    expect([b.counts.handshakes, b.counts.forged > HANDSHAKE_BURST * 3]).toEqual([2, true]);
  });

  it('from many addresses fill no error log', () => {
    const { scene: fixture, tap, b } = pair();
    for (let i = 0; i < 200; i++) {
      tap.inject({ content: new Uint8Array(32), source: { ...ELSEWHERE, address: `10.9.9.${i}` }, target: b.address });
      fixture.elapse(1);
    }
    expect([b.counts.plain, b.errors.length]).toEqual([200, 17]);
  });
});

describe('keys', () => {
  it('are not blamed while the network drops the responses', () => {
    const fixture = new SecureFixture();
    const [keyA, keyB, keyC] = [fixture.key('a'), fixture.key('b'), fixture.key('c')];
    const [a, b] = [fixture.open('a', [keyA, keyB, keyC]), fixture.open('b', [keyB, keyA])];
    fixture.world.network.partitionOneWay(b.address.address, a.address.address);
    // With uneven delays, all initiations that arrive within some seconds can be duplicates.
    for (let i = 0; i < 600; i++) {
      fixture.world.network.setDefaultLink({ delayNs: fixture.world.random.nextInt(400) * 1e6 });
      fixture.elapse(490, () => a.send('x', b.address), 70);
    }
    expect([b.errors, a.errors]).toEqual([[], [expect.stringContaining('the network may be dropping')]]);
  });

  it('that one side lacks are explained on both sides', () => {
    const fixture = new SecureFixture();
    const keys = { a: fixture.key('a'), b: fixture.key('b') };
    const [a, b] = [fixture.open('a', [keys.a, keys.b]), fixture.open('b', [keys.b])];
    const tryFor = (durationMs: number) => fixture.elapse(durationMs, () => a.send('x', b.address), 50);
    tryFor(11_000);
    expect(b.errors).toEqual([expect.stringMatching(/not in the peers file: key=[0-9a-f]{12} address=10.0.0.1$/)]);
    tryFor(50_000);
    expect(a.errors).toEqual([expect.stringMatching(/is not responding to handshakes.*address=10.0.0.2 port=4000/)]);
    b.setKeys(fixture.key('unexpected'), keys.a);
    tryFor(13_000);
    expect(b.errors.at(-1)).toMatch(/this driver's key is missing/);
    expect([b.received, sentBy(fixture, b.address)]).toEqual([[], []]);
  });

  it('are not reported as missing for a few stray handshakes that were meant for another driver', () => {
    const errors: Error[] = [];
    const dropReporter = new DropReporter((error) => errors.push(error));
    for (const nowMs of [0, 3400, 5000]) {
      dropReporter.recordInitiation('10.0.0.4', 9303, false, nowMs);
    }
    dropReporter.onTick(10_000, {});
    expect(errors).toEqual([]);
  });

  it.each([
    ['member', 60_000],
    ['client', 10_000],
    [undefined, 10_000],
  ] as const)(
    'with the role %s get a warning after %d ms without a response, and a notice of recovery',
    (role, limitMs) => {
      const { scene: fixture, keys, a, b } = pair();
      const tryFor = (durationMs: number) => fixture.elapse(durationMs, () => a.send('x', b.address), 100);
      a.setKeys(keys.a, keys.b, ...(role === undefined ? [] : [{ ...keys.a, role }]));
      b.setKeys(keys.b);
      tryFor(limitMs - 1000);
      expect(a.errors).toEqual([]);
      tryFor(2000);
      expect(a.errors).toEqual([expect.stringContaining('is not responding to handshakes')]);
      b.setKeys(keys.b, keys.a);
      tryFor(5000);
      expect(a.notices.filter((text) => text.includes('port=4000 (problem=SECURITY_NO_RESPONSE'))).toHaveLength(1);
    },
  );

  it('of clients work at neither end of a channel for members', () => {
    const { scene: fixture, keys, a, b } = pair();
    a.setKeys(keys.a, { ...keys.b, role: 'client' });
    fixture.elapse(1000, () => [a.send('x', b.address), b.send('x', a.address)], 10);
    expect([a.received, b.received, a.sessionCount]).toEqual([[], [], 0]);
    expect(a.errors[0]).toMatch(/the peer has a client key, and the channel is for members.*key=b /);
  });

  it.each([
    [undefined, 1],
    ['b', 0],
  ])('of a client that has exited cause a warning only if it has not requested the stream: %s', (keyName, count) => {
    const { scene: fixture, a, b } = pair(1, { audience: 'clients', isPublisher: true, keyName });
    b.socket.close();
    fixture.elapse(61_000, () => a.send('x', b.address), 100);
    expect(a.errors).toHaveLength(count);
  });

  it('of clients are found among many', () => {
    const { scene: fixture, keys, a, b } = pair(1, { audience: 'clients', isPublisher: true });
    const others = Array.from({ length: 100 }, (_, i) => fixture.key(`other${i}`, 'client'));
    a.setKeys(keys.a, { ...keys.b, role: 'client' }, ...others);
    fixture.elapse(20);
    a.send('x', b.address);
    fixture.elapse(300);
    expect([b.received, b.errors, b.counts.otherKey > 99]).toEqual([['x'], [], true]);
  });

  it.each([
    ['members', 0],
    ['replies', 2],
  ] as const)('of a member that publishes for clients reach security=%s %i times', (audience, count) => {
    const { scene: fixture, a, b } = pair(1, { audience: 'clients', isPublisher: true }, { audience });
    b.send('subscribe', a.address);
    fixture.elapse(10);
    a.send('x', b.address);
    fixture.elapse(10);
    expect(a.received.length + b.received.length).toBe(count);
  });

  it('with addresses work only there, and keep other keys away', () => {
    const { scene: fixture, keys, a, b } = pair();
    const arrives = (): boolean => {
      fixture.elapse(20);
      fixture.elapse(700, () => a.send('x', b.address), 10);
      return b.received.splice(0).length > 0;
    };
    a.setKeys(keys.a, { ...keys.b, addresses: ['10.0.0.7'] });
    expect(arrives()).toBe(false);
    a.setKeys(keys.a, keys.b, fixture.key('c', 'member', ['10.0.0.2']));
    expect(arrives()).toBe(false);
    a.setKeys(keys.a, { ...keys.b, addresses: ['10.0.0.2'] });
    expect(arrives()).toBe(true);
    b.setKeys(keys.a, keys.a); // a copy of the key of a
    a.setKeys(keys.a, { ...keys.a, addresses: ['10.0.0.1'] });
    expect(arrives()).toBe(false);
    a.setKeys(keys.a, { ...keys.a, addresses: ['10.0.0.1', '10.0.0.2'] });
    expect(arrives()).toBe(true);
  });

  it('that a driver has itself, but does not list, work only on its machine', () => {
    const { scene: fixture, keys, a, b } = pair();
    const local = fixture.open('a', [keys.a], { port: 4001 });
    const talk = () => fixture.elapse(200, () => [b.send('copy', a.address), local.send('local', a.address)], 10);
    b.setKeys(keys.a, keys.a);
    a.setKeys(keys.a, keys.a);
    talk();
    expect(new Set(a.received)).toEqual(new Set(['copy', 'local']));
    a.setKeys(keys.a);
    fixture.elapse(20);
    a.received.length = 0;
    talk();
    expect(new Set(a.received)).toEqual(new Set(['local']));
  });

  it('are logged by name: once when they are accepted, and when they are rejected after a revocation', () => {
    const { scene: fixture, keys, a, b } = connected();
    const arrives = (): boolean => {
      fixture.elapse(20);
      fixture.elapse(3000, () => a.send('x', b.address), 50);
      return b.received.splice(0).length > 0;
    };
    b.setKeys(keys.b);
    expect(arrives()).toBe(false);
    expect(b.errors).toEqual([
      expect.stringMatching(/the peer's key is revoked: key=a \([0-9a-f]{12}\) address=10.0.0.1 /),
    ]);
    b.setKeys(keys.b, keys.a);
    expect(arrives()).toBe(true);
    expect([...a.notices, ...b.notices].map((text) => text.replace(/ \(\w+\)/, ''))).toEqual([
      'key accepted: key=b role=member address=10.0.0.2 [KEY_ACCEPTED]',
      'key accepted: key=a role=member address=10.0.0.1 [KEY_ACCEPTED]',
    ]);
  });

  it.each([
    ['renew a session', Kind.INITIATION],
    ['respond to a handshake', Kind.RESPONSE],
  ])('with addresses do not %s from elsewhere', (_, movedKind) => {
    const { scene: fixture, tap, keys, a, b } = pair();
    const [moved, other] = movedKind === Kind.INITIATION ? [a, b] : [b, a];
    const elsewhere = { ...ELSEWHERE, address: fixture.world.host('c').addresses[0] ?? '' };
    const listed = [keys.a, keys.b].map((key, i) => ({ ...key, addresses: [`10.0.0.${i + 1}`] }));
    a.setKeys(keys.a, ...listed);
    b.setKeys(keys.b, ...listed);
    fixture.elapse(20, () => a.send('x', b.address));
    tap.onDatagram = (datagram) => {
      if (kind(datagram) === movedKind && datagram.source.address === moved.address.address) {
        tap.inject({ ...datagram, source: elsewhere });
        return 'drop';
      }
      return kind(datagram) === Kind.DATA ? 'drop' : 'pass';
    };
    fixture.elapse(1200, () => a.send('x', b.address), 10);
    const responses = tap.seen.filter(({ target }) => target.port === elsewhere.port);
    expect([other.counts.handshakes, responses.length]).toEqual([1, 0]);
    expect(other.errors).toEqual([
      expect.stringMatching(/does not list the peer's key for this address.*address=10.0.0.3/),
    ]);
  });

  it.each([
    [4000, ['x']],
    [4001, ['x']],
    [4002, []],
  ])('work behind a translated address that the driver lists, if the port stays or is listed: %i', (port, received) => {
    const { scene: fixture, tap, keys, a, b } = pair(1, {}, { publishedPorts: ['4001:4000', '4002:4003'] });
    const outside = { ...ELSEWHERE, port, address: fixture.world.host('router').addresses[0] ?? '' };
    tap.onDatagram = (datagram) => {
      tap.inject(
        datagram.target.address === outside.address
          ? { ...datagram, target: b.address }
          : { ...datagram, source: outside },
      );
      return 'drop';
    };
    b.setKeys(keys.b, keys.a, { ...keys.b, addresses: [outside.address] });
    fixture.elapse(20);
    a.send('x', outside);
    fixture.elapse(5);
    expect(b.received).toEqual(received);
  });

  it.each([
    ['a client from outside', {}, ['x']],
    ['nobody without the setting', { isPublishedToClients: false }, []],
    ['no member', { role: 'member' }, []],
    ['a client that has called an address in the same subnet', { address: '10.0.0.99' }, ['x']],
    ['no client if the driver lists its addresses', { addresses: ['10.0.0.2'] }, []],
  ] as const)('admit %s through a port that was not declared', (_, differences, received) => {
    const usual = { isPublishedToClients: true, role: 'client', address: '203.0.113.1', addresses: [] } as const;
    const { isPublishedToClients, role, address, addresses } = { ...usual, ...differences };
    const { scene: fixture, tap, keys, a, b } = pair(1, {}, { audience: 'clients', isPublishedToClients });
    const outside = { ...ELSEWHERE, port: 14_000, address };
    fixture.world.host('router', { addresses: [address] });
    tap.onDatagram = (datagram) => {
      tap.inject({
        ...datagram,
        ...(datagram.target.address === address ? { target: b.address } : { source: outside }),
      });
      return 'drop';
    };
    b.setKeys(keys.b, { ...keys.a, role }, { ...keys.b, addresses });
    fixture.elapse(20);
    a.send('x', outside);
    fixture.elapse(5);
    expect(b.received).toEqual(received);
  });

  it.each(['a', 'b'] as const)('of %s rotate without a loss, and stop working when they are revoked', (name) => {
    const parts = connected();
    const { scene: fixture, keys, a, b } = parts;
    const otherName = name === 'a' ? 'b' : 'a';
    const [rotating, other, next] = [parts[name], parts[otherName], fixture.key('next')];
    const talk = () => fixture.elapse(100, () => [a.send('x', b.address), b.send('x', a.address)]);
    other.setKeys(keys[otherName], keys[name], next);
    talk();
    rotating.setKeys(next, keys[otherName]);
    talk();
    other.setKeys(keys[otherName], next);
    talk();
    expect([a.received.length, b.received.length]).toEqual([300, 300]);
    other.setKeys(keys[otherName]);
    fixture.elapse(20);
    talk();
    expect([a.received.length, b.received.length, other.sessionCount]).toEqual([300, 300, 0]);
  });
});
