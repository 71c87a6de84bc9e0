// SPDX-License-Identifier: Apache-2.0
/**
 * A bare cluster of three Node processes, which shows how fast ours could be at best. Member 0 sends each request to
 * the others, and answers when two members have synced it to disk. There are no elections, sessions or checks, and a
 * lost datagram is not sent again.
 */
import { createSocket, type Socket } from 'node:dgram';
import { existsSync, fdatasync, openSync, writevSync } from 'node:fs';
import { freePort } from '../../contenders/places.ts';
import { integer, text } from '../arguments.ts';
import { type Call, onceStarted, type Site } from './site.ts';

const HOST = '127.0.0.1';
const MESSAGE_LENGTH = 32;
const MESSAGES_PER_DATAGRAM = 42;
const MEMBER_IDS = [0, 1, 2];

/** Starts the members. Their answers come in the order of the requests. */
export async function floorJob(site: Site): Promise<Call> {
  const ports = await Promise.all([...MEMBER_IDS, 'client'].map(() => freePort()));
  const logs = MEMBER_IDS.map((id) => `${site.disk}/log${id}`);
  for (const [id, log] of logs.entries()) {
    site.startResponder({ system: 'floor', id, log, ports: ports.join() });
  }
  await onceStarted(async () => {
    const memberId = logs.findIndex((log) => !existsSync(log));
    if (memberId >= 0) {
      const facts = `memberId=${memberId} path=${logs[memberId]}`;
      throw new Error(`a member of the bare cluster has not created its log file: ${facts}`);
    }
  });
  const socket = await bind(ports[MEMBER_IDS.length]);
  site.own({ close: async () => void socket.close() });
  const waiting: ((answer: unknown) => void)[] = [];
  const unsent: Buffer[] = [];
  socket.on('message', (answers) => {
    for (const resolve of waiting.splice(0, answers.length / MESSAGE_LENGTH)) {
      resolve(answers);
    }
  });
  const sendAll = (): void => {
    while (unsent.length > 0) {
      socket.send(Buffer.concat(unsent.splice(0, MESSAGES_PER_DATAGRAM)), ports[0], HOST);
    }
  };
  return (message) => {
    if (unsent.push(message) === 1) {
      process.nextTick(sendAll);
    }
    return new Promise((resolve) => waiting.push(resolve));
  };
}

/** Positions count datagrams. What arrives during a sync shares the next write and the next sync. */
export async function runFloorMember(): Promise<void> {
  const id = integer('id');
  const ports = text('ports').split(',').map(Number);
  const socket = await bind(ports[id]);
  const log = openSync(text('log'), 'w');
  const send = (bytes: Uint8Array, to: number): void => socket.send(bytes, ports[to], HOST);
  const synced = MEMBER_IDS.map(() => 0);
  const unwritten: Buffer[] = [];
  const unanswered: Buffer[] = [];
  let [written, answered, isBusy] = [0, 0, false];

  function onSynced(memberId: number, position: number): void {
    synced[memberId] = position;
    const committed = [...synced].sort((a, b) => a - b)[1] ?? 0;
    for (const answers of unanswered.splice(0, committed - answered)) {
      send(answers, MEMBER_IDS.length);
    }
    answered = committed;
  }

  function store(): void {
    isBusy = unwritten.length > 0;
    if (!isBusy) {
      return;
    }
    written += unwritten.length;
    writevSync(log, unwritten.splice(0));
    fdatasync(log, (error) => {
      if (error !== null) {
        throw error;
      }
      id === 0 ? onSynced(id, written) : send(new Uint8Array(Uint32Array.of(id, written).buffer), 0);
      store();
    });
  }

  socket.on('message', (bytes) => {
    if (bytes.length < MESSAGE_LENGTH) {
      return onSynced(bytes.readUInt32LE(0), bytes.readUInt32LE(4));
    }
    if (id === 0) {
      send(bytes, 1);
      send(bytes, 2);
      unanswered.push(bytes);
    }
    unwritten.push(bytes);
    if (!isBusy) {
      isBusy = true;
      setImmediate(store);
    }
  });
}

async function bind(port: number | undefined): Promise<Socket> {
  // By default, `send` resolves even an IP address asynchronously, which delays each datagram. This `lookup` answers at once.
  const socket = createSocket({
    type: 'udp4',
    recvBufferSize: 2 ** 22,
    lookup: (host, _, done) => done(null, host, 4),
  });
  await new Promise<void>((resolve) => socket.bind(port, HOST, resolve));
  return socket;
}
