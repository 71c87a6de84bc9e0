// SPDX-License-Identifier: Apache-2.0
/** A replicated log with three synced members and default settings: an Aeron topic, or a JetStream stream. */
import { setTimeout as sleep } from 'node:timers/promises';
import * as topics from '@aeron/topics';
import { AckPolicy, DeliverPolicy, jetstream, jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';
import { ours } from '../../contenders/contender.ts';
import { type JobEnvironment, onceStarted } from '../everyday/job-environment.ts';
import { startServers } from '../everyday/nats-jobs.ts';

/** `serve` also uses the ports after its own, so these can't be chosen by the system. */
export const PEERS = ['localhost:19370', 'localhost:19380', 'localhost:19390'];
const WORKER_COUNT = 4;
/** JetStream has no per-key order, so only this implementation does this work. */
const KEYS = Array.from({ length: 1000 }, (_, index) => `key-${index}`);
const POLL_MS = 2;
/** Ten times the default of the NATS client, which makes it faster. */
const PULL = { max_messages: 1000 };

export interface Log {
  publish(message: Buffer): Promise<unknown>;
  /** Reads with `for await` through a dedicated connection, until `onMessage` returns false. */
  read(from: 'start' | 'now', onMessage: (message: Uint8Array) => boolean): Promise<void>;
  /** Four workers with a connection each handle all messages. It ends when the server has all acknowledgements. */
  work(name: string): Promise<void>;
}

export type OpenLog = (name: string) => Promise<Log>;

const each = <Item>(count: number, open: () => Promise<Item>): Promise<Item[]> =>
  Promise.all(Array.from({ length: count }, open));

function startTopicServer(environment: JobEnvironment, id: number) {
  const args = { self: PEERS[id] as string, data: `${environment.disk}/member${id}` };
  return environment.start({ ...ours.program('topic-member', args, {}), endsBySignal: true });
}

export async function startOurs(environment: JobEnvironment): Promise<OpenLog> {
  PEERS.forEach((_, id) => void startTopicServer(environment, id));
  const clients = await each(2 + WORKER_COUNT, async () => environment.own(await topics.connect({ members: PEERS })));
  return async (name) => {
    const [producer, reader, ...workers] = (await Promise.all(clients.map((client) => client.topic(name)))) as [
      topics.Topic,
      topics.Topic,
      ...topics.Topic[],
    ];
    let count = 0;
    return {
      publish: (message) => producer.publish(message, { key: KEYS[count++ % KEYS.length] }),
      async read(from, onMessage) {
        for await (const { value } of reader.read({ from })) {
          if (!onMessage(value)) {
            return;
          }
        }
      },
      async work(consumer) {
        const stop = new AbortController();
        const working = workers.map((topic) => topic.work(consumer, { signal: stop.signal }, () => undefined));
        while ((await producer.consumers()).find((info) => info.name === consumer)?.lagMessages !== 0) {
          await sleep(POLL_MS);
        }
        stop.abort();
        await Promise.all(working);
      },
    };
  };
}

export async function startJetStream(environment: JobEnvironment): Promise<OpenLog> {
  const first = await startServers(environment, 3);
  // Servers without a leader may not respond. A long timeout would count towards the time of their start.
  const starter = await onceStarted(() => jetstreamManager(first, { timeout: 250 }));
  const manager = await jetstreamManager(first, { timeout: 20_000, checkAPI: false });
  const open = async () =>
    jetstream(environment.own(await connect({ servers: first.getServer() })), { timeout: 20_000 });
  const [producer, reader, workers] = [await open(), await open(), await each(WORKER_COUNT, open)];
  return async (name) => {
    await onceStarted(() => starter.streams.add({ name, subjects: [name], num_replicas: 3 }));
    return {
      publish: (message) => producer.publish(name, message),
      async read(from, onMessage) {
        const deliver_policy = from === 'start' ? DeliverPolicy.All : DeliverPolicy.New;
        const messages = await (await reader.consumers.get(name, { deliver_policy })).consume(PULL);
        for await (const { data } of messages) {
          if (!onMessage(data)) {
            return;
          }
        }
      },
      async work(durable_name) {
        await manager.consumers.add(name, { durable_name, ack_policy: AckPolicy.Explicit, max_ack_pending: 10_000 });
        const loops = await Promise.all(
          workers.map(async (worker) =>
            (await worker.consumers.get(name, durable_name)).consume({ ...PULL, callback: (message) => message.ack() }),
          ),
        );
        for (let left = 1; left > 0; await sleep(POLL_MS)) {
          const info = await manager.consumers.info(name, durable_name);
          left = info.num_pending + info.num_ack_pending;
        }
        await Promise.all(loops.map((loop) => loop.close()));
      },
    };
  };
}
