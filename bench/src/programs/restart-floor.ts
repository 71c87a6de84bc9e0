// SPDX-License-Identifier: Apache-2.0
/**
 * A bare member, which shows how fast a leadership transfer could be at best. It has the messages and syncs that Raft
 * needs for one, on a socket and a file that stay open. It expects no loss, and does not catch up after its restart.
 *
 *     call ─▶ append ─▶ appended ─▶ response        SIGTERM ─▶ stand ─▶ ask ─▶ vote ─▶ leads
 */
import { createSocket } from 'node:dgram';
import { fdatasyncSync, openSync, writeSync } from 'node:fs';
import { integer, text } from './arguments.ts';

export interface FloorMessage {
  readonly kind: 'call' | 'append' | 'appended' | 'response' | 'stand' | 'ask' | 'vote' | 'leads';
  readonly callId?: number;
  readonly clientPort?: number;
}

/** As long as our former leader follows. */
const LINGER_MS = 300;

const id = integer('id');
const otherPorts = text('ports').split(',').map(Number);
const [ownPort] = otherPorts.splice(id, 1);
const file = openSync(text('path'), 'a');
const socket = createSocket('udp4').bind(ownPort, '127.0.0.1');
let isLeader = id === 0;
let clientPort = 0;

socket.on('message', (bytes, { port }) => onMessage(JSON.parse(String(bytes)), port));
process.once('SIGTERM', () => {
  if (isLeader) {
    send({ kind: 'stand' }, ...otherPorts.slice(0, 1));
  }
  isLeader = false;
  setTimeout(() => socket.close(), LINGER_MS);
});

/** The sender has stored its part before it reads a response, so one response makes a majority. */
function onMessage(message: FloorMessage, port: number): void {
  const { kind } = message;
  clientPort = kind === 'call' ? port : (message.clientPort ?? clientPort);
  if ((kind === 'call' && isLeader) || kind === 'stand') {
    send({ ...message, kind: kind === 'call' ? 'append' : 'ask', clientPort }, ...otherPorts);
    store(message);
  } else if (kind === 'append' || kind === 'ask') {
    store(message);
    send({ ...message, kind: kind === 'append' ? 'appended' : 'vote' }, port);
  } else if (kind === 'appended') {
    send({ ...message, kind: 'response' }, clientPort);
  } else if (kind === 'vote' && !isLeader) {
    isLeader = true;
    send({ kind: 'leads' }, clientPort);
  }
}

function send(message: FloorMessage, ...ports: number[]): void {
  for (const port of ports) {
    socket.send(JSON.stringify(message), port);
  }
}

function store(message: FloorMessage): void {
  writeSync(file, JSON.stringify(message));
  fdatasyncSync(file);
}
