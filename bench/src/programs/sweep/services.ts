// SPDX-License-Identifier: Apache-2.0
/** Typed commands and topics on one member, over UDP, WebSocket and HTTP. */
import { Agent, request } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { connect as connectByUrl } from '@aeron/thin-client';
import { connect, defineService, serve, table } from '@aeron/typed';
import * as v from 'valibot';
import { freeAddress } from '../../../../tests/support/ports.ts';
import type { JobEnvironment } from '../everyday/job-environment.ts';
import { command } from './command.ts';
import { atOnce, group, inTurn, nextId, type Row, read, row, times } from './row.ts';

const VALUE = Buffer.alloc(200, 97);
const HTTP_CONNECTION_COUNT = 32;

/** Keeps the error of a failed row at the start of the output. */
const WARNINGS_ONLY = { debug() {}, info() {}, warn: console.warn, error: console.error };

const service = defineService({ version: 1, topics: true, state: { counts: table<number, number>() } })
  .command('add', v.number(), ({ state }, id) => void state.counts.set(id, (state.counts.get(id) ?? 0) + 1))
  .command('echo', v.string(), (_, text) => text)
  .command('echoList', v.array(v.object({ id: v.number(), name: v.string() })), (_, items) => items)
  .query('count', v.number(), ({ state }, id) => state.counts.get(id) ?? 0);

async function open(environment: JobEnvironment, isWebSocket: boolean) {
  const self = await freeAddress();
  const member = await serve(service, {
    self,
    directory: `${environment.disk}/member`,
    gateway: true,
    logger: WARNINGS_ONLY,
  });
  const [url, token] = [member.gatewayUrl as string, member.gatewayToken as string];
  const connectClient = () =>
    isWebSocket ? connectByUrl(service, { url, token }) : connect(service, { members: [self] });
  const client = await connectClient();
  const agent = new Agent({ keepAlive: true, maxSockets: HTTP_CONNECTION_COUNT });
  const headers = { 'content-type': 'application/json', authorization: `Bearer ${token}` };
  const fetchBody = (path: string, body?: unknown): Promise<Buffer> =>
    new Promise((resolve, reject) => {
      request(url + path, { method: body === undefined ? 'GET' : 'POST', agent, headers }, (response) => {
        const isOk = (response.statusCode ?? 0) < 300;
        buffer(response).then((bytes) => (isOk ? resolve(bytes) : reject(new Error(`${path}: ${bytes}`))), reject);
      })
        .on('error', reject)
        .end(JSON.stringify(body));
    });
  environment.own({
    async close() {
      agent.destroy();
      await client.close();
      await member.close();
    },
  });
  return { client, connectClient, fetchBody, self };
}

type Fixture = Awaited<ReturnType<typeof open>>;

const itemsOf = (count: number) => times(count, (id) => ({ id, name: 'name' }));

async function newTopic({ client }: Fixture, messageCount: number) {
  const name = `topic-${nextId()}`;
  const topic = await client.topic(name);
  await atOnce(messageCount, (index) => topic.publish(VALUE, { key: String(index) }));
  return { topic, name };
}

type FilledTopic = Awaited<ReturnType<typeof newTopic>>;

function withTopic(size: number, job: (filled: FilledTopic, count: number, fixture: Fixture) => unknown): Row<Fixture> {
  return {
    size,
    unit: 'messages',
    async prepare(fixture, count) {
      const filled = await newTopic(fixture, count);
      return () => job(filled, count, fixture);
    },
  };
}

const CALL_ROWS: Record<string, Row<Fixture>> = {
  commands: row(5000, 'commands', ({ client }, count) => {
    const options = { signal: new AbortController().signal };
    return atOnce(count, (id) => client.add(id, options));
  }),
  queries: row(3000, 'queries', ({ client }, count) => atOnce(count, (id) => client.count(id))),
  'echo-text': row(40_000, 'bytes per call', ({ client }, length) => inTurn(10, () => client.echo('x'.repeat(length)))),
  'echo-list': row(300, 'items per call', ({ client }, count) => inTurn(5, () => client.echoList(itemsOf(count)))),
  sessions: row(3, 'sessions', ({ connectClient }, count) =>
    inTurn(count, async () => {
      await using client = await connectClient();
      await client.add(0);
    }),
  ),
};

const TOPIC_ROWS: Record<string, Row<Fixture>> = {
  publish: row(5000, 'messages', newTopic),
  'publish-signal': row(3000, 'messages', async (fixture, count) => {
    const { topic } = await newTopic(fixture, 0);
    const options = { signal: new AbortController().signal };
    await atOnce(count, () => topic.publish(VALUE, options));
  }),
  read: withTopic(5000, ({ topic }, count) => read(topic.read({ end: 'now' }), count)),
  consume: withTopic(5000, ({ topic }, count) => read(topic.consume('reader'), count)),
  work: withTopic(2000, ({ topic }, count) => {
    const controller = new AbortController();
    let handledCount = 0;
    return topic.work('worker', { concurrency: 100, signal: controller.signal }, () => {
      if (++handledCount === count) {
        controller.abort();
      }
    });
  }),
};

export const typed = group((environment: JobEnvironment) => open(environment, false), CALL_ROWS);
export const websocket = group((environment: JobEnvironment) => open(environment, true), {
  ...CALL_ROWS,
  ...TOPIC_ROWS,
});

export const topics = group((environment: JobEnvironment) => open(environment, false), {
  ...TOPIC_ROWS,
  create: row(30, 'topics', (fixture, count) => atOnce(count, () => newTopic(fixture, 1))),
  'tool-publish': {
    size: 3000,
    unit: 'lines',
    async prepare(fixture, count) {
      const { name } = await newTopic(fixture, 0);
      const input = `${VALUE}\n`.repeat(count);
      return command('topics/aeron-topics', ['publish', name, `--members=${fixture.self}`], { input });
    },
  },
  'tool-tail': {
    size: 3000,
    unit: 'messages',
    async prepare(fixture, count) {
      const { name } = await newTopic(fixture, count);
      return command('topics/aeron-topics', ['tail', name, '--from=start', '--end=now', `--members=${fixture.self}`]);
    },
  },
});

export const http = group((environment: JobEnvironment) => open(environment, true), {
  commands: row(200, 'commands', ({ fetchBody }, count) => atOnce(count, (id) => fetchBody('/commands/add', id))),
  queries: row(200, 'queries', ({ fetchBody }, count) => atOnce(count, (id) => fetchBody('/queries/count', id))),
  'echo-text': row(40_000, 'bytes per call', ({ fetchBody }, length) =>
    inTurn(10, () => fetchBody('/commands/echo', 'x'.repeat(length))),
  ),
  'echo-list': row(300, 'items per call', ({ fetchBody }, count) =>
    inTurn(5, () => fetchBody('/commands/echoList', itemsOf(count))),
  ),
  publish: row(200, 'messages', async (fixture, count) => {
    const { name } = await newTopic(fixture, 0);
    await atOnce(count, (id) => fixture.fetchBody(`/topics/${name}/messages`, { id }));
  }),
  read: withTopic(2000, async ({ name }, count, { fetchBody }) => {
    for (let offset = 0; offset < count;) {
      const page = await fetchBody(`/topics/${name}/messages?from=offset:${offset}`);
      offset += (JSON.parse(page.toString()) as { messages: unknown[] }).messages.length;
    }
  }),
});
