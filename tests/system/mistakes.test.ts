// SPDX-License-Identifier: Apache-2.0
/**
 * Makes the mistakes that newcomers make. Each must lead to an error message, or to a line of a tool, that states what
 * is wrong and what to do. docs/guides/operating/troubleshooting.md lists all of them, which the last test checks.
 */
import { createSocket, type Socket } from 'node:dgram';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Aeron, errorString, isRetryable } from '@aeron/client';
import { MediaDriver } from '@aeron/driver';
import { Loopback, type LoopbackNode } from '../support/loopback.ts';
import { runTool } from '../support/tools.ts';
import { until } from '../support/until.ts';

jest.setTimeout(90_000);

const PAGE = join(__dirname, '..', '..', 'docs', 'guides', 'operating', 'troubleshooting.md');
const SHORT_MS = 200;
const REJECTIONS_IN_A_ROW = 20;

/** A test with the name that the mistake has in the guide. */
function mistake(title: string, make: () => Promise<void>): void {
  it(title, make);
}

/** Returns `CODE message` of the error. */
async function rejection(attempt: Promise<unknown>): Promise<string> {
  const outcome = await attempt.then(
    () => 'nothing was rejected',
    (error: Error & { code?: string }) => `${error.code} ${error.message}`,
  );
  return outcome;
}

let loopback: Loopback;
let node: LoopbackNode;
let aeron: Aeron;
let directory: string;

beforeAll(async () => {
  loopback = new Loopback();
  node = await loopback.node();
  ({ aeron } = node);
  directory = node.driver.aeronDirectoryName;
});

afterAll(() => loopback.close());

describe('finding the driver', () => {
  mistake('no driver runs', async () => {
    const aeronDirectoryName = '/dev/shm/aeron-nobody-at-all/aeron';
    const said = await rejection(Aeron.connect({ aeronDirectoryName, driverTimeoutMs: SHORT_MS }));
    expect(said).toMatch(/^DRIVER_TIMEOUT no media driver: aeronDirectory=\S*aeron-nobody-at-all\/aeron /);
    expect(said).toContain('start a driver (npx --no-install aeronmd)');
    const { code, stderr } = await runTool('aeron-stat', aeronDirectoryName, '-t', '0', 'watch=false');
    expect([code, stderr]).toEqual([1, expect.stringContaining(`aeronmd -Daeron.dir=${aeronDirectoryName}`)]);
  });

  mistake('client and driver use different directories', async () => {
    const aeronDirectoryName = join(loopback.directory, 'aeron-other');
    const said = await rejection(Aeron.connect({ aeronDirectoryName, driverTimeoutMs: SHORT_MS }));
    expect(said).toContain('set aeronDirectoryName or AERON_DIR to the directory of a running driver');
    expect(said).toContain(`Other driver directories: ${directory}`);
  });

  mistake('two drivers use the same directory', async () => {
    const said = await rejection(MediaDriver.launch({ aeronDirectoryName: directory }));
    expect(said).toMatch(
      /^ACTIVE_DRIVER active media driver detected: pid=\d+ path=\S+cnc.dat: stop that driver \(send SIGTERM to that process\)/,
    );
    expect(said).toContain('a different directory for the new driver (aeron.dir)');
  });

  mistake('a mistyped setting', async () => {
    const options = { threadingMode: 'FAST', ipcTermBufferLength: '100', termLenght: '64k' };
    const said = await rejection(MediaDriver.launch(options as never));
    expect(said).toMatch(/^CONFIGURATION /);
    expect(said).toContain('threadingMode=FAST: expected one of DEDICATED, SHARED_NETWORK, SHARED, INVOKER');
    expect(said).toContain('ipcTermBufferLength=100: less than 64k');
    expect(said).toContain('unknown option: termLenght=');
  });
});

describe('channels and streams', () => {
  mistake('a port that is already in use', async () => {
    const socket = await boundSocket();
    const channel = `aeron:udp?endpoint=127.0.0.1:${socket.address().port}`;
    const said = await rejection(aeron.addSubscription(channel, 1));
    socket.close();
    expect(said).toMatch(/^REGISTRATION .*EADDRINUSE.*Address already in use: choose another port/);
    expect(said).toContain(channel);
    const { stdout } = await runTool('error-stat', directory);
    expect(stdout).toContain('EADDRINUSE');
  });

  mistake('an address that this machine does not have', async () => {
    const said = await rejection(aeron.addSubscription('aeron:udp?endpoint=203.0.113.7:20121', 1));
    expect(said).toMatch(/^REGISTRATION .*EADDRNOTAVAIL.*Cannot assign requested address/);
  });

  mistake('the packet length (MTU) is larger than the socket buffer', async () => {
    const said = await rejection(
      aeron.addPublication('aeron:udp?endpoint=127.0.0.1:20301|term-length=1m|mtu=65504|so-sndbuf=8k', 1),
    );
    expect(said).toContain('MTU greater than SO_SNDBUF for channel: mtu=65504 so-sndbuf=8192');
    expect(said).toContain('reduce the mtu, or increase so-sndbuf (aeron.socket.so_sndbuf)');
  });

  mistake('the receiver window is larger than the socket buffer', async () => {
    const said = await rejection(
      aeron.addSubscription('aeron:udp?endpoint=127.0.0.1:20302|rcv-wnd=32k|so-rcvbuf=8k', 1),
    );
    expect(said).toContain('Initial window greater than SO_RCVBUF for channel: rcv-wnd=32768 so-rcvbuf=8192');
    expect(said).toContain('reduce rcv-wnd, or increase so-rcvbuf (aeron.socket.so_rcvbuf)');
  });

  mistake('a mistyped channel parameter', async () => {
    const said = await rejection(aeron.addPublication('aeron:udp?address=localhost:20303', 1));
    expect(said).toMatch(/^REGISTRATION .*must specify an endpoint.*unknown parameters: address/);
    const bad = await rejection(aeron.addPublication('aeron:ipc?term-length=1000', 1));
    expect(bad).toContain('invalid term-length=1000, must be ');
    expect(await rejection(aeron.addPublication('udp://localhost:20303', 1))).toContain("must start with 'aeron:'");
    expect(await rejection(aeron.addSubscription('aeron:ipc?sessionId=1', 1))).toMatch(/^INVALID_URI .*session-id/);
  });

  mistake('an endpoint without a port, or with an unknown host name', async () => {
    const noPort = await rejection(aeron.addPublication('aeron:udp?endpoint=localhost', 1));
    expect(noPort).toContain('address:port is required');
    const noName = await rejection(aeron.addPublication('aeron:udp?endpoint=no-such-host.invalid:20304', 1));
    expect(noName).toContain('Unable to resolve host (unknown host): unresolved - endpoint=no-such-host.invalid:20304');
  });

  mistake('a multicast address that is even, or no interface for it', async () => {
    const even = await rejection(aeron.addPublication('aeron:udp?endpoint=224.0.1.2:20305', 1));
    expect(even).toContain('multicast data address must be odd: address=224.0.1.2');
    const nowhere = await rejection(
      aeron.addPublication('aeron:udp?endpoint=224.0.1.1:20305|interface=203.0.113.7', 1),
    );
    expect(nowhere).toMatch(/Unable to find multicast or loopback interface matching criteria: 203\.0\.113\.7/);
  });

  mistake('a channel with control-mode=dynamic has no control address', async () => {
    const said = await rejection(aeron.addPublication('aeron:udp?control-mode=dynamic', 1));
    expect(said).toContain('explicit control expected with dynamic control mode, for example control=localhost:40456');
  });

  mistake('a stream id that is not a number', async () => {
    expect(await rejection(aeron.addPublication('aeron:ipc', 'orders' as never))).toContain('streamId="orders"');
    expect(await rejection(aeron.addSubscription('aeron:ipc', 1.5))).toMatch(
      /^INVALID_ARGUMENT streamId must be a signed 32-bit integer: streamId=1.5/,
    );
  });
});

describe('publishing', () => {
  mistake('sending before a subscriber is connected', async () => {
    const publication = await aeron.addPublication('aeron:ipc', 100);
    const result = publication.offer('too early');
    expect([errorString(result), isRetryable(result)]).toEqual(['NOT_CONNECTED', true]);
    publication.close();
  });

  mistake('a firewall blocks the packets, or no subscriber runs', async () => {
    const publication = await aeron.addPublication('aeron:udp?endpoint=127.0.0.1:20306', 101);
    const said = await rejection(publication.offerAsync('into the dark', { timeoutMs: SHORT_MS }));
    expect(said).toMatch(/^TIMEOUT offer timed out: lastResult=NOT_CONNECTED channel=\S+:20306 streamId=101: /);
    expect(said).toMatch(
      /that its driver is running, and that no firewall blocks the traffic.*20306 is a loopback address/,
    );
    // The channel is open and nothing was sent, because no receiver has sent a status message.
    const { stdout } = await runTool('aeron-stat', directory, 'watch=false');
    expect(stdout).toMatch(/ 1 - snd-channel: aeron:udp\?endpoint=127\.0\.0\.1:20306/);
    expect(stdout).toMatch(/ 0 - snd-pos: \d+ -?\d+ 101 aeron:udp\?endpoint=127\.0\.0\.1:20306/);
    publication.close();
  });

  mistake('different stream ids on the two sides', async () => {
    const publication = await aeron.addPublication('aeron:ipc', 102);
    const subscription = await aeron.addSubscription('aeron:ipc', 103);
    const unheard = await rejection(publication.waitForSubscriber({ timeoutMs: SHORT_MS }));
    expect(unheard).toMatch(
      /^TIMEOUT .*a subscriber: channel=aeron:ipc streamId=102.*uses the same channel and stream id/,
    );
    const unseen = await rejection(subscription.waitForImage({ timeoutMs: SHORT_MS }));
    expect(unseen).toMatch(/^TIMEOUT .*an image: channel=aeron:ipc streamId=103.*uses the same channel and stream id/);
    const { stdout } = await runTool('stream-stat', directory);
    const line = stdout.split('\n').find((each) => each.includes('streamId=102'));
    expect(line).toContain('pub-pos');
    expect(line).not.toContain('sub-pos');
    publication.close();
    subscription.close();
  });

  mistake('the subscriber has stopped reading, and the publisher keeps sending', async () => {
    const publication = await aeron.addPublication('aeron:ipc', 104);
    const subscription = await aeron.addSubscription('aeron:ipc', 104);
    await publication.waitForSubscriber({ timeoutMs: 10_000 });
    let result = 0;
    let rejections = 0;
    // In a row: the driver may only be late to move the limit.
    await until(() => {
      result = publication.offer(Buffer.alloc(1000));
      rejections = result < 0 && errorString(result) === 'BACK_PRESSURED' ? rejections + 1 : 0;
      return rejections > REJECTIONS_IN_A_ROW;
    }, 'back-pressure');
    expect([errorString(result), isRetryable(result)]).toEqual(['BACK_PRESSURED', true]);
    const said = await rejection(publication.offerAsync('one more', { timeoutMs: SHORT_MS }));
    expect(said).toMatch(
      /lastResult=BACK_PRESSURED .*streamId=104: the usual cause is a subscriber that polls too slowly or not at all.*backlog-stat/,
    );
    const { stdout } = await runTool('backlog-stat', directory, '--all');
    expect(stdout).toMatch(/streamId=104 [\s\S]*subscriber \d+ has \d{4,} backlog bytes/);
    publication.close();
    subscription.close();
  });

  mistake('a message above the maximum length', async () => {
    const publication = await aeron.addPublication('aeron:ipc?term-length=64k', 105);
    const subscription = await aeron.addSubscription('aeron:ipc', 105);
    await publication.waitForSubscriber({ timeoutMs: 10_000 });
    const offer = () => publication.offer(Buffer.alloc(100_000));
    expect(offer).toThrow(/message exceeds maxMessageLength.*length=100000 .*8192/);
    publication.close();
    subscription.close();
  });

  mistake('using a closed object', async () => {
    const own = await Aeron.connect({ aeronDirectoryName: directory });
    const publication = await own.addPublication('aeron:ipc', 106);
    await own.close();
    expect(errorString(publication.offer('too late'))).toBe('CLOSED');
    expect(await rejection(publication.offerAsync('too late'))).toMatch(
      /^CLOSED publication is closed: .*streamId=106/,
    );
    expect(await rejection(own.addPublication('aeron:ipc', 106))).toBe('CLOSED Aeron client is closed');
  });
});

describe('the version', () => {
  mistake('a driver of an incompatible version', async () => {
    const other = join(loopback.directory, 'aeron-version');
    const old = await MediaDriver.launch({ aeronDirectoryName: other });
    const cnc = readFileSync(join(other, 'cnc.dat'));
    await old.close();
    mkdirSync(other, { recursive: true });
    cnc.writeInt32LE(1 << 16, 0);
    writeFileSync(join(other, 'cnc.dat'), cnc);
    const said = await rejection(Aeron.connect({ aeronDirectoryName: other, driverTimeoutMs: SHORT_MS }));
    expect(said).toMatch(/^CNC_VERSION .*1\.0\.0/);
    const { code, stderr } = await runTool('aeron-stat', other, 'watch=false');
    expect([code, stderr]).toEqual([1, expect.stringContaining('Use the tools of that version')]);
  });
});

async function boundSocket(): Promise<Socket> {
  const socket = createSocket('udp4');
  await new Promise<void>((resolve) => socket.bind(0, '127.0.0.1', resolve));
  return socket;
}

describe('docs/guides/operating/troubleshooting.md', () => {
  it('lists exactly the mistakes that are tested here', () => {
    const titles = ['mistakes.test.ts', 'mistakes-of-processes.test.ts'].flatMap((file) =>
      [
        ...readFileSync(join(__dirname, file), 'utf8').matchAll(
          /^ {2}(?:mistake|whereMountable|whereRestricted)\('(.*?)',/gm,
        ),
      ].map(([, title]) => title),
    );
    expect(titles.length).toBeGreaterThanOrEqual(20);
    const tables = readFileSync(PAGE, 'utf8').match(/(?<=^\| cause \|.*\n.*\n)(\|.*\n)+/gm) ?? [];
    const rows = tables.flatMap((table) => table.match(/(?<=^\| )[^|]+(?= \|)/gm) ?? []);
    expect(rows.sort()).toEqual(titles.sort());
  });
});
