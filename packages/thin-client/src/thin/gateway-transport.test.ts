// SPDX-License-Identifier: Apache-2.0
/** The transport in virtual time. Each test fakes the gateway. */

import { decode, encode } from '@aeron/service-protocol/wire/encoding';
import {
  type ControlFrame,
  decodeControlFrame,
  encodeControlFrame,
  encodeFrame,
  RESPONSE_FRAME,
} from '@aeron/service-protocol/wire/gateway-frames';
import type { ClientHost } from '../session/call-transport.ts';
import { Calls, type CommandOptions } from '../session/calls.ts';
import { OutageReport } from '../session/outage-report.ts';
import type { OpenFrameSocket, Ready, TokenSource } from './gateway-link.ts';
import { openGatewayTransport } from './gateway-transport.ts';

const REVOKED = { type: 'rejected', code: 'UNAUTHENTICATED', message: 'rejected' } as const;
const EXPIRED: ControlFrame = { ...REVOKED, reason: 'expired' };
const UNKNOWN_KEY: ControlFrame = { ...REVOKED, reason: 'unknown-key' };
const READY: Ready = { type: 'ready', round: 1, isNewSession: true, incarnationId: 'h', maxRequestBytes: 20_000 };

class TransportFixture {
  nowMs = 0;
  readonly timers = new Set<{ atMs: number; run(): void; keepsAlive: boolean | undefined }>();
  readonly reports: string[] = [];
  readonly attemptsMs: number[] = [];
  /** The names of the commands that the gateway received, and the other frames but pings. */
  readonly got: string[] = [];
  /** The gateway's reply to each kind of frame. */
  readonly replies: Partial<Record<ControlFrame['type'], ControlFrame[]>> = { open: [READY], ping: [{ type: 'pong' }] };
  isDown = false;
  listener: Parameters<OpenFrameSocket>[0] | undefined;
  readonly socket = { bufferedLength: 0, send: (frame: Uint8Array) => this.#onFrame(frame), close: jest.fn() };
  readonly host: ClientHost = {
    nowMs: () => this.nowMs,
    epochMs: () => this.nowMs,
    randomInt32: () => Math.imul(this.attemptsMs.length, 0x9e3779b1),
    hostName: 'test',
    pid: 1,
    after: (delayMs, run, keepsAlive) => {
      const timer = { atMs: this.nowMs + delayMs, run, keepsAlive };
      this.timers.add(timer);
      return () => this.timers.delete(timer);
    },
    yielder: { yieldIfDue: () => undefined, settleFairly: (result) => result },
    report: ({ message }) => this.reports.push(message),
  };

  async connect(token?: TokenSource, signal?: AbortSignal) {
    const open: OpenFrameSocket = (listener) => {
      this.listener = listener;
      this.attemptsMs.push(this.nowMs);
      queueMicrotask(this.isDown ? () => this.drop(listener) : listener.onOpen);
      return this.socket;
    };
    const { host } = this;
    const outages = new OutageReport(host, {});
    const transport = await openGatewayTransport({ open, host, token, signal, timeoutMs: 5000, outages });
    const calls = new Calls(transport);
    const command = (name: string, options?: CommandOptions, input?: unknown) =>
      calls
        .command(name, undefined, input, options, { id: 1, secret: 1, featureLevel: 4 })
        .catch((error) => `${error.code} ${error.outcome}`);
    this.got.length = 0;
    return { transport, command };
  }

  say(frame: ControlFrame): void {
    this.listener?.onFrame(encodeControlFrame(frame));
  }

  respond(id: number): void {
    this.listener?.onFrame(encodeFrame(RESPONSE_FRAME, encode([id, null, 'done'])));
  }

  drop(listener = this.listener): void {
    listener?.onClose(new Error('ECONNREFUSED'));
  }

  async pass(durationMs = 0): Promise<void> {
    const endMs = this.nowMs + durationMs;
    for (;;) {
      await new Promise(setImmediate);
      const [timer] = [...this.timers].sort((a, b) => a.atMs - b.atMs);
      if (timer === undefined || timer.atMs > endMs) {
        break;
      }
      this.nowMs = Math.max(this.nowMs, timer.atMs);
      this.timers.delete(timer);
      timer.run();
    }
    this.nowMs = endMs;
  }

  #onFrame(bytes: Uint8Array): void {
    const frame = decodeControlFrame(bytes);
    if (frame === undefined) {
      this.got.push(...(decode(bytes.subarray(1)) as string[][]).map((fields) => `${fields[6]}`));
      return;
    }
    this.got.push(...(frame.type === 'ping' ? [] : [Object.values(frame).reverse().join(' ').trim()]));
    queueMicrotask(() => this.replies[frame.type]?.forEach((reply) => void this.say(reply)));
  }
}

let fixture: TransportFixture;

beforeEach(() => {
  fixture = new TransportFixture();
});

it('each round gets the pending calls, in the order of the calls', async () => {
  const { command, transport } = await fixture.connect();
  const onSessionLost = jest.fn();
  transport.onSessionLost(onSessionLost);
  ['a', 'b', 'c'].forEach((name) => void command(name));
  await fixture.pass();
  fixture.respond(1);
  fixture.say({ type: 'unavailable', cause: 'election' });
  void command('d');
  await fixture.pass(1000);
  fixture.say({ ...READY, round: 2, isNewSession: false });
  expect(onSessionLost).toHaveBeenCalledTimes(0);
  fixture.say({ ...READY, round: 3 });
  fixture.drop();
  await fixture.pass(5000);
  expect(fixture.got.join()).toBe('a,b,c,begin 2,a,c,d,begin 3,a,c,d,open,begin 1,a,c,d');
  expect(onSessionLost).toHaveBeenCalledTimes(2);
  expect(fixture.reports).toEqual([]);
});

it('a long outage has exponential backoff with jitter, and is reported once', async () => {
  await fixture.connect();
  fixture.isDown = true;
  fixture.drop();
  await fixture.pass(45_000);
  const pausesMs = fixture.attemptsMs.slice(1).map((atMs, index) => atMs - (fixture.attemptsMs[index] ?? 0));
  expect(pausesMs[0]).toBeLessThanOrEqual(50);
  expect(pausesMs.slice(6).filter((pauseMs) => pauseMs < 1500 || pauseMs > 3000)).toEqual([]);
  expect(new Set(pausesMs.slice(6)).size).toBeGreaterThan(10);
  fixture.isDown = false;
  await fixture.pass(10_000);
  expect(fixture.reports).toEqual([
    'lost connection to the cluster: ECONNREFUSED',
    expect.stringMatching(/^the cluster is reachable again: outageMs=4\d{4}$/),
  ]);
});

it.each([true, false])('an outage lasts from the last frame of an unreachable gateway: hasCall=%s', async (hasCall) => {
  const { command } = await fixture.connect();
  await fixture.pass(9000);
  Object.assign(fixture.replies, { open: [], ping: [] });
  if (hasCall) {
    command('a', { timeoutMs: 60_000 });
  }
  await fixture.pass(12_000);
  fixture.say(READY);
  expect(fixture.reports.at(-1)).toMatch(/^the cluster is reachable again: outageMs=1[23]\d{3}$/);
});

it('the timeout of a connect names what has happened at each gateway', async () => {
  let count = 0;
  const open: OpenFrameSocket = (listener) => {
    const url = `ws://${'abc'[count++ % 3]}`;
    if (url !== 'ws://c') {
      queueMicrotask(() => listener.onClose(new Error(`${url} is down`)));
    }
    return { ...fixture.socket, url };
  };
  const failure = openGatewayTransport({ open, urlCount: 3, host: fixture.host, timeoutMs: 2000 }).catch(String);
  await fixture.pass(2000);
  expect(await failure).toMatch(/=2000; ws:..a is down; ws:..b is down; no response from the gateway at ws:..c$/);
});

it('a gateway is abandoned only if it responds to no ping, and then within 5 s each time', async () => {
  await fixture.connect();
  await fixture.pass(60_000);
  expect(fixture.attemptsMs).toHaveLength(1);
  fixture.replies.ping = [];
  for (let count = 1; count <= 6; count++) {
    await fixture.pass(4550);
    expect(fixture.attemptsMs).toHaveLength(1 + count);
    expect(fixture.socket.close).toHaveBeenCalledTimes(count);
  }
});

it('a frame that arrives slowly counts as activity, and each third attempt to connect allows for a slow network', async () => {
  await fixture.connect();
  Object.assign(fixture.replies, { open: [], ping: [] });
  for (let count = 0; count < 20; count++) {
    await fixture.pass(3000);
    fixture.listener?.onProgress?.();
  }
  expect(fixture.attemptsMs).toHaveLength(1);
  await fixture.pass(35_000);
  const pausesMs = fixture.attemptsMs.slice(2).map((atMs, index) => atMs - (fixture.attemptsMs[index + 1] ?? 0));
  expect(pausesMs.map((pauseMs) => pauseMs > 5000)).toEqual([false, false, true, false]);
});

it('a blocked event loop ends neither the connection nor a call whose response has arrived', async () => {
  const { command } = await fixture.connect();
  fixture.replies.ping = [];
  const results = Promise.all([command('answered'), command('lost', { timeoutMs: 9000 })]);
  await fixture.pass(2000);
  fixture.nowMs += 100_000;
  await fixture.pass(); // timers run before sockets are read
  fixture.respond(0);
  await fixture.pass(1000);
  expect(await results).toEqual(['done', 'TIMEOUT unknown']);
  expect(fixture.attemptsMs).toHaveLength(1);
});

it('another incarnation gets no call that was made for the old one', async () => {
  const { command } = await fixture.connect();
  const sent = command('a');
  await fixture.pass();
  fixture.drop();
  const unsent = command('b');
  fixture.replies.open = [{ ...READY, incarnationId: 'restored' }];
  await fixture.pass(100);
  expect([await sent, await unsent]).toEqual(['INCARNATION_CHANGED unknown', 'INCARNATION_CHANGED not-applied']);
  expect(fixture.got).toEqual(['a', 'open', 'begin 1']);
  expect(fixture.reports).toEqual([expect.stringContaining('incarnationId=restored lastIncarnationId=h')]);
});

it('requests wait while the socket is full, and one that is too long is never sent', async () => {
  const { command } = await fixture.connect();
  fixture.socket.bufferedLength = 2 ** 20;
  const results = Promise.all([command('hasty', { timeoutMs: 50 }), command('long', {}, new Uint8Array(20_000))]);
  void command('short');
  await fixture.pass(100);
  fixture.socket.bufferedLength = 0;
  await fixture.pass(10);
  expect(fixture.got).toEqual(['short']);
  expect(await results).toEqual(['TIMEOUT not-applied', 'INVALID_INPUT not-applied']);
});

it('a request for which the service closes three sessions fails', async () => {
  const { command } = await fixture.connect();
  const result = command('a');
  for (let i = 0; i < 3; i++) {
    await fixture.pass(1000);
    fixture.say({ type: 'rejected', code: 'SESSION_LOST', message: 'closed' });
  }
  expect(await result).toBe('SESSION_LOST unknown');
});

it('only a waiting call keeps the process alive, and closing leaves no timer', async () => {
  const { command, transport } = await fixture.connect();
  const isAlive = () => [...fixture.timers].some(({ keepsAlive }) => keepsAlive);
  expect(isAlive()).toBe(false);
  void command('a');
  await fixture.pass(5000);
  expect(isAlive()).toBe(true);
  fixture.respond(0);
  expect(isAlive()).toBe(false);
  fixture.drop();
  await transport.close();
  expect([await command('b'), fixture.timers.size]).toEqual(['CLOSED not-applied', 0]);
});

it('connecting ends with its timeout and the cause, or with its signal', async () => {
  fixture.isDown = true;
  const stop = new AbortController();
  const results = Promise.all([fixture.connect(), fixture.connect('t', stop.signal)].map((each) => each.catch(String)));
  await fixture.pass(100);
  stop.abort('enough');
  await fixture.pass(5000);
  expect(await results).toEqual([expect.stringContaining('timeoutMs=5000; ECONNREFUSED'), 'enough']);
  expect([fixture.timers.size, fixture.reports]).toEqual([0, []]);
});

describe('a token', () => {
  const accepted = (caller: string): ControlFrame => ({ type: 'accepted', caller, expiresInMs: 600_000 });

  it('is renewed before it expires, also if its function fails once', async () => {
    let count = 0;
    await fixture.connect(async () => (++count === 2 ? Promise.reject(new Error('busy')) : `t${count}\n`));
    fixture.replies.open = [accepted('shop')];
    fixture.say(accepted('shop'));
    await fixture.pass(599_000);
    expect([fixture.got, fixture.reports]).toEqual([['open t3'], ['the token function failed: busy']]);
  });

  it.each<[string, TokenSource, ControlFrame, number]>([
    ['a rejected string', 't', EXPIRED, 1],
    ['a function whose tokens are all revoked', () => 't', REVOKED, expect.any(Number)],
    ['that of another caller', () => 't', accepted('bank'), 2],
  ])('fails all calls if it is %s', async (_, token, reply, attemptCount) => {
    const { command } = await fixture.connect(token);
    fixture.say(accepted('shop'));
    const sent = command('a');
    await fixture.pass();
    fixture.replies.open = [reply, READY];
    fixture.say(EXPIRED);
    await fixture.pass(14_000);
    expect([await sent, await command('b')]).toEqual(['UNAUTHENTICATED unknown', 'UNAUTHENTICATED not-applied']);
    expect([fixture.attemptsMs.length, fixture.reports.length, fixture.timers.size]).toEqual([attemptCount, 1, 0]);
  });

  it.each<[string, TokenSource, ControlFrame, number]>([
    ['a function has no new one', () => 't', EXPIRED, 600_000],
    ['a function still has one of the old key', () => 't', UNKNOWN_KEY, 600_000],
    ['the peers file is being replaced', () => 't', REVOKED, 8000],
    ['the key of a string is published late', 't', UNKNOWN_KEY, 8000],
  ])('fails nothing while %s', async (_, token, reply, durationMs) => {
    const { command } = await fixture.connect(token);
    for (const id of [0, 1]) {
      fixture.replies.open = [reply];
      fixture.drop();
      await fixture.pass(durationMs);
      fixture.replies.open = [READY];
      const result = command('a');
      await fixture.pass(3000);
      fixture.respond(id);
      expect(await result).toBe('done');
    }
  });

  it('that stays expired makes connecting fail as UNAUTHENTICATED', async () => {
    fixture.replies.open = [EXPIRED];
    const code = fixture.connect(() => 't').catch((error) => error.code);
    await fixture.pass(5000);
    expect(await code).toBe('UNAUTHENTICATED');
  });

  it('that is rejected at first makes connecting fail immediately', async () => {
    fixture.replies.open = [EXPIRED];
    await expect(fixture.connect('t')).rejects.toMatchObject({ code: 'UNAUTHENTICATED', outcome: 'not-applied' });
  });
});

it('a command that has registered first reports the timeout that its caller gave', async () => {
  const { transport } = await fixture.connect();
  const result = new Calls(transport).command('a', undefined, 1, { timeoutMs: 1000 }).catch(String);
  await fixture.pass(300);
  fixture.listener?.onFrame(encodeFrame(RESPONSE_FRAME, encode([0, null, 1])));
  await fixture.pass(100);
  fixture.listener?.onFrame(encodeFrame(RESPONSE_FRAME, encode([1, null, { featureLevel: 4 }])));
  await fixture.pass(2000);
  expect(await result).toContain('a: timed out waiting for a response from the cluster: timeoutMs=1000');
});
