// SPDX-License-Identifier: Apache-2.0
/** The rows of clustered services, typed services, topics and the gateway. */
import { ClusterClient, type ClusterConnectOptions, type ClusteredService } from '@aeron/cluster';
import { NS_PER_MS } from '@aeron/core/internal';
import { createClient, DEFAULT_TIMEOUT_MS, openGatewayTransport } from '@aeron/thin-client/internal';
import { type Definition, defineService, type ServiceClient, table } from '@aeron/typed';
import { openClient } from '@aeron/typed/client/open-client';
import { serviceOfRules } from '@aeron/typed/service/typed-service';
import * as v from 'valibot';
import { hostOf, SimulatedGateway, SimulatedSocket } from '../gateway/gateways.ts';
import { endpointsOf, Members } from './members.ts';
import type { Main, Process, Stage } from './program.ts';
import type { Row, Setup } from './run-cell.ts';
import { driverOn, embedded } from './servers.ts';

/** It fits the short terms of simulated members. */
const BATCH_LENGTH = 4096;

/** Stores and echoes each message. */
class Journal implements ClusteredService {
  readonly texts: string[] = [];

  onSessionMessage: ClusteredService['onSessionMessage'] = (session, _timestamp, buffer, offset, length) => {
    const text = buffer.getAscii(offset, length);
    this.texts.push(text);
    session?.send(text);
  };
}

const declare = () =>
  defineService({ version: 1, topics: true, state: { texts: table<string, number>() } })
    .command('add', v.string(), ({ state }, text) => void state.texts.set(state.texts.size, text))
    .query('texts', v.void(), ({ state }) => [...state.texts.values()]);
const first = declare().query('filterOf', v.object({}), () => null as string | null);
/** A changed query needs no new version. */
const second = declare().query(
  'filterOf',
  v.object({ filter: v.optional(v.string()) }),
  (_, { filter }) => filter ?? null,
);
const next = second.upgrade({ version: 2 });

type Shape = NonNullable<(typeof second)['shape']>;
type Client = ServiceClient<Shape>;

function connectCluster(process: Process, options: ClusterConnectOptions = {}): Promise<ClusterClient> {
  const egressChannel = `aeron:udp?endpoint=${process.platform.host.hostName}:0`;
  return ClusterClient.connect({ ...process.options, ...endpointsOf(process.stage.cell), egressChannel, ...options });
}

/** `connect` of `@aeron/typed` adds only a real driver and a real lookup of the route. */
const withService =
  (release: Definition, main: (client: Client, process: Process) => Promise<unknown>): Main =>
  async (process) => {
    await using client = await openClient<Shape>(release.rules, {
      open: (attempt) => connectCluster(process, attempt),
      nowMs: () => process.platform.clock.nanoTime() / NS_PER_MS,
      timeoutMs: DEFAULT_TIMEOUT_MS,
      signal: undefined,
      batchLength: BATCH_LENGTH,
    });
    await main(client, process);
  };

const requesting: Main = async (process) => {
  await using client = await connectCluster(process, { correlationIdOf: (response) => response.text() });
  await process.sendAll(
    (text) => client.request(text, text),
    () => client.isClosed,
  );
};

const adding = (client: Pick<Client, 'add'>, process: Process): Promise<void> =>
  process.sendAll(
    (text) => client.add(text),
    () => false,
  );

/** Its query may wait or fail while the members are older, but it must not run without its filter. */
const addingAndFiltering = withService(second, (client, process) => {
  const check = (filter: string | null) => filter === 'own' || process.gotInvented('a result without its filter');
  const add = (text: string) => {
    client.filterOf({ filter: 'own' }).then(check, () => undefined);
    return client.add(text);
  };
  return adding({ add } as Pick<Client, 'add'>, process);
});

const producing = withService(first, async (client, process) => {
  const topic = await client.topic('numbers');
  await process.sendAll(
    (text) => topic.publish(text),
    () => false,
  );
});

const reading = (method: 'read' | 'consume'): Main =>
  withService(first, async (client, process) => {
    const topic = await client.topic('numbers');
    const read = process.reader();
    const { signal } = process;
    for await (const { value } of method === 'read' ? topic.read({ signal }) : topic.consume('billing', { signal })) {
      read(value.toString());
    }
  });

const working = withService(first, async (client, process) => {
  const topic = await client.topic('numbers');
  const read = process.reader({ acknowledges: true });
  await topic.work('billing', { signal: process.signal }, ({ value, deliveryCount }) =>
    read(value.toString(), deliveryCount > 1),
  );
});

function typedMembers(stage: Stage) {
  const of =
    ({ rules }: Definition) =>
    () =>
      serviceOfRules({ rules: () => rules });
  const members = new Members(stage, of(first), of(next));
  const audit = async (): Promise<readonly string[]> => {
    const { promise, resolve } = Promise.withResolvers<readonly string[]>();
    const query = withService(first, async (client) => resolve(await client.texts()));
    stage.program('auditor', 'auditor', embedded(query)).start();
    return promise;
  };
  return { members, audit };
}

function beside(stage: Stage, { all, leader }: Members<ClusteredService>, application: Main): Setup {
  const driver = driverOn(stage, 'app');
  const itself = stage.program('application', 'app', application);
  return { servers: all, peers: { leader, 'all members': all, 'its driver': driver, itself }, watched: [itself] };
}

const typedRow = (application: Main): Row => ({
  delivery: 'stored',
  isConfirmed: true,
  setUp(stage) {
    const { members, audit } = typedMembers(stage);
    return { ...beside(stage, members, application), audit };
  },
});

const topicRow = (delivery: Row['delivery'], application: Main): Row => ({
  delivery,
  setUp(stage) {
    const setup = beside(stage, typedMembers(stage).members, application);
    stage.program('producer', 'far', embedded(producing));
    return setup;
  },
});

export const SERVICE_ROWS = {
  clusterClient: {
    delivery: 'stored',
    isConfirmed: true,
    setUp(stage) {
      const members = new Members(stage, () => new Journal());
      return { ...beside(stage, members, requesting), audit: async () => members.cluster.leader?.service.texts ?? [] };
    },
  },
  typedClient: typedRow(withService(first, adding)),
  newerTypedClient: typedRow(addingAndFiltering),
  gatewayCaller: {
    delivery: 'stored',
    isConfirmed: true,
    setUp(stage) {
      const { members, audit } = typedMembers(stage);
      // As behind a load balancer, a new connection goes to the gateway that has started last.
      const gateways: SimulatedGateway[] = [];
      const serving: Main = async (process) => {
        const gateway = new SimulatedGateway(process.platform, (signal) => connectCluster(process, { signal }));
        gateways.push(gateway);
        process.platform.process.own(() => gateway.kill());
        process.ready();
        await process.stopped;
        await gateway.relay.close();
      };
      const calling: Main = async (process) => {
        const transport = await openGatewayTransport({
          open(listener) {
            const gateway = gateways.findLast(({ platform }) => platform.process.isAlive);
            if (gateway !== undefined) {
              return new SimulatedSocket(gateway, process.platform, listener);
            }
            void process.sleep(1).then(() => listener.onClose(new Error('ECONNREFUSED')));
            return { bufferedLength: 0, send: () => undefined, close: () => undefined };
          },
          host: hostOf(process.platform, process.options.errorHandler),
          token: () => 'ann',
          timeoutMs: DEFAULT_TIMEOUT_MS,
        });
        await using client = await createClient(first.rules, transport, { timeoutMs: DEFAULT_TIMEOUT_MS });
        await adding(client as unknown as Client, process);
      };
      const gateway = stage.program('gateway', 'edge', embedded(serving));
      const itself = stage.program('application', 'app', calling);
      const { all, leader } = members;
      return { servers: all, peers: { gateway, leader, 'all members': all, itself }, watched: [itself], audit };
    },
  },
} satisfies Record<string, Row>;

export const TOPIC_ROWS = {
  topicReader: topicRow('stored', reading('read')),
  topicConsumer: topicRow('shared', reading('consume')),
  topicWorker: topicRow('shared', working),
} satisfies Record<string, Row>;
