// SPDX-License-Identifier: Apache-2.0
/** Restarts a follower and then the leader of three members. Each client makes one call at a time meanwhile. */
import { createSocket } from 'node:dgram';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@aeron/topics';
import { ours, topicServer } from '../contenders/contender.ts';
import type { Command } from '../contenders/program.ts';
import { text } from './arguments.ts';
import { JobEnvironment } from './everyday/job-environment.ts';
import { createGatewayToken } from './gateway-token.ts';
import type { FloorMessage } from './restart-floor.ts';

const PORTS = [19370, 19380, 19390];
const PEERS = PORTS.map((port) => `127.0.0.1:${port}`);
const PAUSE_MS = 20;
/** For the warm-up, and for a member to start and catch up. */
const SETTLE_MS = 8000;

interface Clients {
  /** By the kind of client. */
  readonly calls: Readonly<Record<string, () => Promise<unknown>>>;
  readonly leaderId: number;
}

const isFloor = text('system') === 'floor';
const environment = new JobEnvironment();
const { token, tokenFile } = createGatewayToken(environment.disk);
console.log(JSON.stringify(await environment.closeAfter(measure())));

async function measure(): Promise<Record<string, number>> {
  const members = PORTS.map((_, id) => environment.start(commandOf(id)));
  const { calls, leaderId } = await (isFloor ? floorClients() : ourClients());
  const figures: Record<string, number> = {};
  await maxCallLatenciesMs(calls, sleep(SETTLE_MS));
  for (const [role, id] of Object.entries({ follower: (leaderId + 1) % PORTS.length, leader: leaderId })) {
    const restart = async (): Promise<void> => {
      await members[id]?.stop();
      environment.start(commandOf(id));
      await sleep(SETTLE_MS);
    };
    for (const [kind, longestMs] of await maxCallLatenciesMs(calls, restart())) {
      figures[`${role}, ${kind}`] = Math.round(longestMs);
    }
  }
  return figures;
}

function maxCallLatenciesMs(
  calls: Clients['calls'],
  during: Promise<void>,
): Promise<[kind: string, longestMs: number][]> {
  let hasEnded = false;
  const ended = during.finally(() => {
    hasEnded = true;
  });
  return Promise.all(
    Object.entries(calls).map(async ([kind, call]) => {
      let longestMs = 0;
      for (; !hasEnded; await sleep(PAUSE_MS)) {
        const startMs = performance.now();
        await call();
        longestMs = Math.max(longestMs, performance.now() - startMs);
      }
      await ended;
      return [kind, longestMs];
    }),
  );
}

function commandOf(id: number): Command {
  const path = `${environment.disk}/${id}`;
  const options = [
    `--self=${PEERS[id]}`,
    `--gateway=${PEERS[id]}`,
    `--gateway-token-file=${tokenFile}`,
    `--members=${PEERS}`,
    `--directory=${path}`,
  ];
  const command = isFloor ? ours.program('restart-floor', { id, ports: PORTS.join(), path }, {}) : topicServer(options);
  return { ...command, endsBySignal: true };
}

async function ourClients(): Promise<Clients> {
  const udp = environment.own(await connect({ members: PEERS }));
  const leaderId = udp.cluster.session?.leaderMemberId ?? 0;
  // The thin client starts at the leader's gateway. That is the worst case, because it must also change its gateway.
  const url = PEERS.map((_, index) => `ws://${PEERS[(leaderId + index) % PEERS.length]}`);
  const thin = environment.own(await connect({ url, token }));
  const [udpTopic, thinTopic] = [await udp.topic('udp'), await thin.topic('thin')];
  return { leaderId, calls: { UDP: () => udpTopic.publish('x'), thin: () => thinTopic.publish('x') } };
}

async function floorClients(): Promise<Clients> {
  const socket = createSocket('udp4');
  let [leaderPort, callId] = [PORTS[0], 0];
  let onResponse: (() => void) | undefined;
  const send = (): void => socket.send(JSON.stringify({ kind: 'call', callId } satisfies FloorMessage), leaderPort);
  socket.on('message', (bytes, { port }) => {
    const message: FloorMessage = JSON.parse(String(bytes));
    if (message.kind === 'leads') {
      leaderPort = port;
      send();
    } else if (message.callId === callId) {
      onResponse?.();
    }
  });
  environment.own({ close: async () => void socket.close() });
  await sleep(SETTLE_MS); // a call before the members listen would be lost
  const call = (): Promise<void> =>
    new Promise((resolve) => {
      onResponse = resolve;
      callId++;
      send();
    });
  return { leaderId: 0, calls: { UDP: call } };
}
