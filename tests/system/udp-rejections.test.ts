// SPDX-License-Identifier: Apache-2.0
/**
 * Sockets that can't be opened, unknown hosts and interfaces, and buffers that are too small. The client must get the
 * error code of Aeron, the error log must have an entry, and all others must continue.
 */
import { createSocket, type Socket } from 'node:dgram';
import { Aeron, RegistrationError } from '@aeron/client';
import { SystemCounterId } from '@aeron/codecs/internal';
import type { Child } from '../support/child.ts';
import { freePort } from '../support/ports.ts';
import { itUnless, NOT_LINUX } from '../support/skips.ts';
import { SystemFixture, stopDriver } from '../support/system-fixture.ts';
import { runTool } from '../support/tools.ts';
import { until } from '../support/until.ts';
import { variants } from '../support/variants.ts';

jest.setTimeout(60_000);

const STREAM = 1001;
const CLIENT_HEARTBEAT_TYPE_ID = 11;
const USER_TYPE_ID = 1001;
const TRANSPORTS = process.platform === 'linux' ? ['dgram', 'batch'] : ['dgram'];
const onLinux = itUnless(NOT_LINUX);

type Kind = 'publication' | 'subscription';

describe.each(variants(TRANSPORTS, (transport) => transport === TRANSPORTS.at(-1)))('over %s', (transport) => {
  let fixture: SystemFixture;
  let directory: string;
  const sockets: Socket[] = [];
  let driver: Child;
  let aeron: Aeron;

  beforeAll(async () => {
    fixture = new SystemFixture();
    directory = fixture.newDirectory();
    const settings = {
      'aeron.driver.datagram.transport': transport,
      'aeron.threading.mode': 'DEDICATED',
      'aeron.term.buffer.length': '64k',
    };
    driver = await fixture.startDriver(directory, settings);
    aeron = await Aeron.connect({ aeronDirectoryName: directory });
  });

  afterAll(async () => {
    for (const socket of sockets) {
      socket.close();
    }
    await aeron.close();
    await stopDriver(driver);
    expect((await driver.ended).stderr).toBe('');
    await fixture.close();
  });

  /** Opens a socket that does not belong to Aeron. */
  async function occupy(port: number): Promise<Socket> {
    const socket = createSocket('udp4');
    await new Promise<void>((resolve) => socket.bind(port, '127.0.0.1', resolve));
    return socket;
  }

  function add(kind: Kind, channel: string) {
    return kind === 'publication' ? aeron.addPublication(channel, STREAM) : aeron.addSubscription(channel, STREAM);
  }

  /**
   * Expects a rejection that leaves no resources behind.
   *
   * @param logged text that the error log must contain.
   */
  async function rejection(kind: Kind, channel: string, logged = channel): Promise<RegistrationError> {
    const view = fixture.view(directory);
    const ids = (): string => JSON.stringify(view.counters().map(({ typeId }) => typeId));
    await aeron.addCounter(USER_TYPE_ID, 'so that the driver knows this client').then((counter) => counter.close());
    await until(
      () => view.counters().every(({ typeId }) => typeId !== USER_TYPE_ID),
      () => `what was before to be gone: ${ids()}`,
    );
    const [before, errors] = [ids(), aeron.countersReader.getCounterValue(SystemCounterId.ERRORS)];
    const error: unknown = await add(kind, channel).then(
      (resource) => new Error(`not rejected: ${resource}`),
      (reason: unknown) => reason,
    );
    if (!(error instanceof RegistrationError)) {
      throw error;
    }
    await until(
      () => ids() === before,
      () => `counters are left: ${ids()}`,
    );
    expect(aeron.countersReader.getCounterValue(SystemCounterId.ERRORS)).toBe(errors + 1);
    expect((await runTool('error-stat', directory)).stdout).toContain(logged);
    return error;
  }

  /** An unrelated stream. */
  async function expectServes(channel: string): Promise<void> {
    const subscription = await aeron.addSubscription(channel, STREAM);
    const publication = await aeron.addPublication(channel, STREAM);
    await publication.offerAsync('all is well');
    for await (const message of subscription.messages()) {
      expect(message.text()).toBe('all is well');
      break;
    }
    await publication.close();
    await subscription.close();
  }

  afterEach(async () => {
    await expectServes(`aeron:udp?endpoint=127.0.0.1:${await freePort()}`);
    const view = fixture.view(directory);
    await until(
      () => view.counters().every(({ typeId }) => typeId === CLIENT_HEARTBEAT_TYPE_ID),
      () => `all to be gone: ${JSON.stringify(view.counters())}`,
    );
  });

  it.each([
    ['subscription', (port: number) => `endpoint=127.0.0.1:${port}`],
    ['publication', (port: number) => `control=127.0.0.1:${port}|control-mode=dynamic`],
  ] as const)('a port that is in use is refused to a %s, and accepted once it is free', async (kind, parameters) => {
    const port = await freePort();
    const channel = `aeron:udp?${parameters(port)}`;
    const holder = await occupy(port);
    const error = await rejection(kind, channel);
    expect(error.errorCode).toBe('GENERIC_ERROR');
    expect(error.message).toMatch(/channel error - .*EADDRINUSE.*Address already in use/);
    expect(error.message).toContain(String(port));
    await new Promise<void>((resolve) => holder.close(() => resolve()));
    await (await add(kind, channel)).close();
  });

  it('a port of another endpoint of the same driver is rejected @weekly', async () => {
    const port = await freePort();
    const subscription = await add('subscription', `aeron:udp?endpoint=127.0.0.1:${port}`);
    const error = await rejection('subscription', `aeron:udp?endpoint=localhost:${port}`);
    expect(error.errorCode).toBe('GENERIC_ERROR');
    expect(error.message).toContain('EADDRINUSE');
    await subscription.close();
  });

  it.each([
    ['publication', 'endpoint=no-such-host.invalid:40123', 'INVALID_CHANNEL', 'no-such-host.invalid'],
    ['subscription', 'endpoint=no-such-host.invalid:40123', 'INVALID_CHANNEL', 'no-such-host.invalid'],
    [
      'subscription',
      'endpoint=127.0.0.1:0|control=no-such-host.invalid:40123|control-mode=dynamic',
      'INVALID_CHANNEL',
      'no-such-host.invalid',
    ],
    ['publication', 'endpoint=224.10.9.7:40123|interface=10.99.99.99', 'INVALID_CHANNEL', '10.99.99.99'],
    ['subscription', 'endpoint=224.10.9.7:40123|interface=10.99.99.99/32', 'INVALID_CHANNEL', '10.99.99.99'],
    ['subscription', 'endpoint=224.10.9.7:40123|interface={nosuchif0}', 'INVALID_CHANNEL', 'nosuchif0'],
    ['publication', 'endpoint=224.10.9.8:40123|interface=localhost', 'INVALID_CHANNEL', '224.10.9.8'],
    ['subscription', 'endpoint=127.0.0.1:99999', 'INVALID_CHANNEL', '99999'],
    ['subscription', 'endpoint=192.0.2.1:40123', 'GENERIC_ERROR', 'EADDRNOTAVAIL'],
    ['publication', 'endpoint=127.0.0.1:40123|mtu=8k|so-sndbuf=4k', 'GENERIC_ERROR', 'mtu=8192 so-sndbuf=4096'],
    [
      'subscription',
      'endpoint=127.0.0.1:40123|rcv-wnd=32k|so-rcvbuf=16k',
      'GENERIC_ERROR',
      'rcv-wnd=32768 so-rcvbuf=16384',
    ],
  ] as const)('a %s on %s is rejected @weekly', async (kind, parameters, errorCode, words) => {
    const error = await rejection(kind, `aeron:udp?${parameters}`, words);
    expect([error.errorCode, error.message]).toEqual([errorCode, expect.stringContaining(words)]);
  });

  onLinux('a broadcast address is rejected', async () => {
    const error = await rejection('publication', `aeron:udp?endpoint=255.255.255.255:${await freePort()}`);
    expect([error.errorCode, error.message]).toEqual(['GENERIC_ERROR', expect.stringContaining('EACCES')]);
  });

  it('a driver does not start with an MTU above the send buffer, or a window above the receive buffer @weekly', async () => {
    for (const [settings, words] of [
      [
        { 'aeron.mtu.length': '8k', 'aeron.socket.so_sndbuf': '4k' },
        'aeron.mtu.length=8k must not exceed SO_SNDBUF=4k',
      ],
      [
        { 'aeron.rcv.initial.window.length': '64k', 'aeron.socket.so_rcvbuf': '32k' },
        'aeron.rcv.initial.window.length=64k must not exceed SO_RCVBUF=32k',
      ],
    ] as const) {
      const rejected = fixture.newDirectory();
      const { code, stderr } = await fixture.launchDriver(rejected, {
        ...settings,
        'aeron.driver.datagram.transport': transport,
      }).ended;
      expect([code, stderr]).toEqual([2, expect.stringContaining(words)]);
    }
  });
});
