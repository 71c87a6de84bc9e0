// SPDX-License-Identifier: Apache-2.0
/**
 * An unknown peer at the health port can't fail a probe, and the probes still notice a stuck process. See
 * docs/internals/transport.md#observability.
 */
import { EventEmitter, once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { MAX_CONNECTIONS, serveHealth } from '../../packages/driver/src/health/health-server.ts';
import { itUnless, NOT_LINUX } from '../support/skips.ts';

const REQUEST = 'GET /health HTTP/1.1\r\nHost: a\r\n\r\n';
const cleanUps: (() => void)[] = [];

afterEach(() => {
  for (const cleanUp of cleanUps.splice(0)) {
    cleanUp();
  }
});

async function open(metrics = async () => 'metrics') {
  const source = { read: () => ({ isHealthy: true, isReady: false }), metrics };
  const { port, close } = await serveHealth('127.0.0.1:0', source);
  cleanUps.push(close);
  const socketWith = async (text: string, localAddress = '127.0.0.1'): Promise<Socket> => {
    const socket = connect({ port, host: '127.0.0.1', localAddress }).on('error', () => undefined);
    cleanUps.push(() => socket.destroy());
    await once(socket, 'connect');
    socket.write(text);
    return socket;
  };
  return { port, source, socketWith, get: (path: string) => fetch(`http://127.0.0.1:${port}${path}`) };
}

/** All that arrives until the connection ends, in whatever way. */
function received(socket: Socket): Promise<string> {
  let text = '';
  return new Promise((resolve) => socket.on('data', (bytes) => (text += bytes)).on('close', () => resolve(text)));
}

it('responds to each probe with its status, and rejects a bad endpoint', async () => {
  const { port, source, get } = await open();
  const responses = await Promise.all(['/health?a=1', '/ready', '/other', '/metrics'].map(get));
  expect(responses.map(({ status }) => status)).toEqual([200, 503, 404, 200]);
  expect([await responses[1]?.json(), await responses[3]?.text()]).toEqual([source.read(), 'metrics']);
  await expect(serveHealth(`127.0.0.1:${port}`, source)).rejects.toThrow('EADDRINUSE');
  await expect(serveHealth('8080', source)).rejects.toThrow('expected host:port');
});

it('needs about as much CPU time for a long malformed request as for a valid one', async () => {
  const { socketWith } = await open();
  const processorMsOf = async (end: string, status: string): Promise<number> => {
    const start = process.cpuUsage();
    for (let i = 0; i < 50; i++) {
      expect(await received(await socketWith(`GET /${'a'.repeat(8150)}${end}\r\n\r\n`))).toContain(status);
    }
    return process.cpuUsage(start).user / 1000;
  };
  const validMs = await processorMsOf(' HTTP/1.1', '404');
  expect(await processorMsOf('', '400')).toBeLessThan(5 * validMs + 500);
});

it.each(['', 'GET /hea', REQUEST])(
  'responds to a probe beside more connections than it keeps, which have sent %j',
  async (text) => {
    const { get, socketWith } = await open();
    const first = received(await socketWith(text));
    for (let i = 0; i < MAX_CONNECTIONS + 20; i++) {
      await socketWith(text);
    }
    expect((await get('/health')).status).toBe(200);
    await first;
  },
);

itUnless(NOT_LINUX)('a flood of connections from one address does not displace a slow probe from another', async () => {
  const { socketWith } = await open();
  const probe = await socketWith('', '127.0.0.2');
  const first = received(await socketWith(''));
  await Promise.all(Array.from({ length: MAX_CONNECTIONS }, () => socketWith('')));
  await first;
  expect(await received(probe.end(REQUEST))).toMatch(/^HTTP\/1.1 200/);
});

it('a connection gets one response, and an invalid request gets none or a rejection', async () => {
  const { socketWith } = await open();
  const responseTo = async (text: string) => (await received(await socketWith(text))).match(/HTTP\/1.1 \d+/g);
  expect(await responseTo(REQUEST.repeat(20))).toEqual(['HTTP/1.1 200']);
  expect(await responseTo('POST /health HTTP/1.1\r\n\r\n')).toEqual(['HTTP/1.1 400']);
  expect(await responseTo(`GET /${'a'.repeat(9000)} HTTP/1.1\r\n\r\n`)).toBeNull();
});

it('scrapes that wait share the next metrics, and do not block a probe', async () => {
  const steps = new EventEmitter();
  const [gate, begun] = [once(steps, 'go'), once(steps, 'begun')];
  let count = 0;
  const { get, socketWith } = await open(async () => {
    steps.emit('begun');
    await gate;
    return `count=${++count}`;
  });
  const scrape = async () => ({ response: received(await socketWith('GET /metrics HTTP/1.1\r\n\r\n')) });
  const scrapes = [await scrape()];
  await begun;
  while (scrapes.length < 20) {
    scrapes.push(await scrape());
  }
  expect((await get('/health')).status).toBe(200);
  steps.emit('go');
  const texts = await Promise.all(scrapes.map(({ response }) => response));
  expect(texts.map((text) => text.split('count=')[1])).toEqual(['1', ...Array(19).fill('2')]);
});
