// SPDX-License-Identifier: Apache-2.0
/** A request that waits keeps only memory that is charged to its caller. The cluster here never responds. */
import { connect } from 'node:net';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { defineService } from '@aeron/thin-client';
import { http, KEYLESS_MEMBER, LOCAL_TOKEN } from '../../../../../tests/support/gateway-http.ts';
import { variants } from '../../../../../tests/support/variants.ts';
import { GatewayQuotas } from '../access/gateway-quotas.ts';
import { resolveGatewayConfig } from '../config/gateway-config.ts';
import { listen } from '../listener/listen.ts';
import { Exchange } from './exchange.ts';
import { TOPIC_ROUTES } from './topic-routes.ts';
import { WORK_ROUTES } from './work-routes.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

const REQUEST_COUNT = 100;
/** What a request may keep beyond its charge, and beyond what a short request keeps. It includes the noise. */
const MAX_UNCHARGED_BYTES = 24 * 1024;
const PATH = '/topics/a/messages';
const HELD_BODY = 'content-type: application/json\r\ncontent-length: 4\r\n';
const STREAM = 'accept: text/event-stream\r\n';

const head = (line: string, more = ''): string =>
  `${line} HTTP/1.1\r\nhost: localhost\r\nauthorization: Bearer ${LOCAL_TOKEN}\r\n${more}\r\n`;
const fill = (unit: string, length = 15_000): string => ''.padEnd(length, unit);

function start() {
  const config = resolveGatewayConfig(true, {
    ...KEYLESS_MEMBER,
    rules: defineService({ version: 1 }).rules,
  });
  const connection = { onFrame: () => undefined, close: () => undefined };
  return listen(config, { unavailableReason: undefined, accept: () => connection }, console.error);
}

function usedBytes(): number {
  // Buffers are freed in the background, so only a second collection is sure to see that.
  collect();
  collect();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

/** Sends the text on many connections. @returns the memory that each keeps without a charge. */
async function unchargedBytesOf(text: string, requestsPerText = 1): Promise<number> {
  const { url, close } = await start();
  const bytes = Buffer.from(text);
  // These are no mocks of jest, which would keep their arguments alive.
  const { add } = GatewayQuotas.prototype;
  const { run } = Exchange.prototype;
  const charges = new WeakMap<object, number>();
  let chargedBytes = 0;
  GatewayQuotas.prototype.add = function (caller, holder, amount) {
    add.call(this, caller, holder, amount);
    const before = charges.get(holder) ?? 0;
    charges.set(holder, Math.max(0, before + amount));
    chargedBytes += Math.max(-before, amount);
  };
  const arrived = new Promise<void>((resolve) => {
    let count = 0;
    Exchange.prototype.run = function (work) {
      if (++count === REQUEST_COUNT * requestsPerText) {
        resolve();
      }
      return run.call(this, work);
    };
  });
  const startBytes = usedBytes();
  const sockets = Array.from({ length: REQUEST_COUNT }, () => connect(Number(new URL(url).port), '127.0.0.1'));
  try {
    for (const socket of sockets) {
      socket
        .on('error', () => undefined)
        .resume()
        .write(bytes);
    }
    await arrived;
    await http(`${url}/ready`);
    return (usedBytes() - startBytes - chargedBytes) / REQUEST_COUNT;
  } finally {
    GatewayQuotas.prototype.add = add;
    Exchange.prototype.run = run;
    sockets.forEach((socket) => void socket.destroy());
    await close();
  }
}

const OF_PARAMETERS = [...TOPIC_ROUTES, ...WORK_ROUTES].flatMap(({ id, method, path, parameters }) =>
  Object.entries(parameters)
    .filter(([, parameter]) => parameter.in === 'query')
    .map(([name]): [string, string] => [
      `plus signs in the parameter ${name} of ${id}`,
      head(
        `${method} ${path.replace(/\{\w+\}/g, 'a')}?${name}=${fill('a+', 8000)}`,
        method === 'POST' ? HELD_BODY : '',
      ),
    ]),
);

let shortBytes: number;

beforeAll(async () => {
  // The first run also compiles the code.
  await unchargedBytesOf(head(`GET ${PATH}`, STREAM));
  shortBytes = await unchargedBytesOf(head(`GET ${PATH}`, STREAM));
});

it.each<[string, string]>([
  ['many parameters', head(`POST ${PATH}?${fill('ab&')}`, HELD_BODY)],
  ['plus signs in its token', head(`GET ${PATH}?access_token=${fill('a+')}`, STREAM)],
  ['many names of events', head(`GET ${PATH}?only=${fill('ab,', 8190)}`, STREAM)],
  ['escapes in its path', head(`POST /topics/${fill('%41')}/messages`, HELD_BODY)],
  ['a body that nobody reads', head(`GET ${PATH}`, `${STREAM}content-length: 100000\r\n`) + fill(' ', 60_000)],
  ...variants(OF_PARAMETERS, ([name]) => name.includes('headers')),
])('a request with %s keeps only what is charged', async (_, text) => {
  expect((await unchargedBytesOf(text)) - shortBytes).toBeLessThan(MAX_UNCHARGED_BYTES);
});

it('a rejected request keeps no body while its response waits behind another', async () => {
  const pipeline = (body: string): string =>
    head(`GET ${PATH}`, STREAM) + (head('POST /none', `content-length: ${body.length}\r\n`) + body).repeat(4);
  const emptyBytes = await unchargedBytesOf(pipeline(''), 5);
  expect((await unchargedBytesOf(pipeline(fill(' ')), 5)) - emptyBytes).toBeLessThan(MAX_UNCHARGED_BYTES);
});

it('rejects a URL with too many parts, and quotes little of a request', async () => {
  const { url, close } = await start();
  try {
    const responses = [
      await http(`${url}/topics?${fill('a&', 100)}`, { token: LOCAL_TOKEN }),
      await http(`${url}${fill('/a', 100)}`, { token: LOCAL_TOKEN }),
      await http(`${url}/topics`, { headers: { origin: fill('a') } }),
    ];
    expect(responses.map(({ status }) => status)).toEqual([414, 414, 403]);
    expect(JSON.stringify(responses[2]?.body).length).toBeLessThan(1200);
  } finally {
    await close();
  }
});
