// SPDX-License-Identifier: Apache-2.0
/**
 * A bare cluster of three Node processes, which shows the upper bound for this implementation's speed. Member 0 sends
 * each request to the others over TCP, and responds when two members have synced it to disk. There are no elections,
 * sessions, checksums or snapshots, and the leader keeps what is published in memory.
 */
import { once } from 'node:events';
import { fdatasync, openSync, writevSync } from 'node:fs';
import { createConnection, createServer, type Socket } from 'node:net';
import { freePort } from '../../../../tests/support/ports.ts';
import { integer, text } from '../arguments.ts';
import { type JobEnvironment, onceStarted } from './job-environment.ts';

const HOST = '127.0.0.1';
const MEMBER_IDS = [0, 1, 2];
/** A frame is the length of its body, its kind, and the body. */
const HEADER_LENGTH = 5;
const NOTHING = Buffer.alloc(0);

/** `read` and `take` have the index of a published batch as their body. All requests but `read` go through the log. */
export const KINDS = { echo: 0, publish: 1, read: 2, take: 3 } as const;

/** The responses on one connection arrive in the order of its requests. */
export type Request = (kind: number, body: Buffer) => Promise<Buffer>;

/** Starts the members. @returns a function that connects a client. */
export async function startFloor(environment: JobEnvironment): Promise<() => Promise<Request>> {
  const ports = await Promise.all(MEMBER_IDS.map(() => freePort()));
  for (const id of MEMBER_IDS) {
    environment.startResponder({ system: 'floor', id, log: `${environment.disk}/log${id}`, ports: ports.join() });
  }
  return async () => {
    const socket = await onceStarted(() => connectTo(ports[0] as number));
    environment.own({ close: async () => void socket.destroy() });
    const waiting: ((response: Buffer) => void)[] = [];
    onFrames(socket, (frames) => {
      for (const [index, resolve] of waiting.splice(0, frames.length).entries()) {
        resolve((frames[index] as Buffer).subarray(HEADER_LENGTH));
      }
    });
    const send = senderOf(socket);
    return (kind, body) => {
      send(frameOf(kind, body));
      return new Promise((resolve) => waiting.push(resolve));
    };
  };
}

/** Positions count frames. What arrives during a sync shares the next write and the next sync. */
export async function runFloorMember(): Promise<void> {
  const [id, ports] = [integer('id'), text('ports').split(',').map(Number)];
  const onConnection = id === 0 ? await lead(ports.slice(1)) : follow;
  createServer({ noDelay: true }, (socket) => onConnection(socket.on('error', () => socket.destroy()))).listen(
    ports[id],
    HOST,
  );
}

function follow(leader: Socket): void {
  onFrames(
    leader,
    logOf((position) => leader.write(frameOf(0, Buffer.from(Uint32Array.of(position).buffer)))),
  );
}

async function lead(followerPorts: readonly number[]): Promise<(client: Socket) => void> {
  const followers = await Promise.all(followerPorts.map((port) => onceStarted(() => connectTo(port))));
  const sendToFollowers = followers.map(senderOf);
  const synced = MEMBER_IDS.map(() => 0);
  const uncommitted: (() => void)[] = [];
  const batches: Buffer[] = [];
  const waitingReads: (() => void)[] = [];
  let committed = 0;

  const onSynced = (memberId: number, position: number): void => {
    synced[memberId] = position;
    const majority = [...synced].sort((a, b) => a - b)[1] as number;
    for (const apply of uncommitted.splice(0, majority - committed)) {
      apply();
    }
    committed = majority;
  };
  const store = logOf((position) => onSynced(0, position));
  for (const [index, follower] of followers.entries()) {
    onFrames(follower, (frames) => onSynced(index + 1, (frames.at(-1) as Buffer).readUInt32LE(HEADER_LENGTH)));
  }

  const apply = (frame: Buffer, respond: (frame: Buffer) => void): void => {
    const kind = frame[HEADER_LENGTH - 1];
    if (kind === KINDS.echo) {
      respond(frame);
    } else if (kind === KINDS.publish) {
      respond(frameOf(0, Buffer.from(Uint32Array.of(batches.push(frame)).buffer)));
      waitingReads.shift()?.();
    } else {
      const batch = batches[frame.readUInt32LE(HEADER_LENGTH)];
      if (batch === undefined && kind === KINDS.read) {
        waitingReads.push(() => apply(frame, respond));
      } else {
        respond(batch ?? frameOf(0, NOTHING));
      }
    }
  };
  return (client) => {
    const response = senderOf(client);
    onFrames(client, (frames) => {
      for (const frame of frames) {
        if (frame[HEADER_LENGTH - 1] === KINDS.read) {
          apply(frame, response);
        } else {
          sendToFollowers.forEach((send) => void send(frame));
          store([frame]);
          uncommitted.push(() => apply(frame, response));
        }
      }
    });
  };
}

/** @returns a function that appends frames to this member's file. */
function logOf(onSynced: (position: number) => void): (frames: readonly Buffer[]) => void {
  const file = openSync(text('log'), 'w');
  const unwritten: Buffer[] = [];
  let [position, isBusy] = [0, false];
  const write = (): void => {
    isBusy = unwritten.length > 0;
    if (isBusy) {
      position += unwritten.length;
      writevSync(file, unwritten.splice(0));
      fdatasync(file, (error) => {
        if (error !== null) {
          throw error;
        }
        onSynced(position);
        write();
      });
    }
  };
  return (frames) => {
    unwritten.push(...frames);
    if (!isBusy) {
      isBusy = true;
      setImmediate(write);
    }
  };
}

function frameOf(kind: number, body: Buffer): Buffer {
  const frame = Buffer.allocUnsafe(HEADER_LENGTH + body.length);
  frame.writeUInt32LE(body.length);
  frame[HEADER_LENGTH - 1] = kind;
  frame.set(body, HEADER_LENGTH);
  return frame;
}

function onFrames(socket: Socket, handle: (frames: Buffer[]) => void): void {
  let rest: Buffer = NOTHING;
  socket.on('data', (chunk: Buffer) => {
    const bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    const frames: Buffer[] = [];
    let start = 0;
    while (start + HEADER_LENGTH <= bytes.length && start + HEADER_LENGTH + bytes.readUInt32LE(start) <= bytes.length) {
      const frame = bytes.subarray(start, start + HEADER_LENGTH + bytes.readUInt32LE(start));
      frames.push(frame);
      start += frame.length;
    }
    rest = bytes.subarray(start);
    if (frames.length > 0) {
      handle(frames);
    }
  });
}

/** The frames of one tick share a system call. */
function senderOf(socket: Socket): (frame: Buffer) => void {
  const unsent: Buffer[] = [];
  const flush = (): boolean => socket.write(Buffer.concat(unsent.splice(0)));
  return (frame) => {
    if (unsent.push(frame) === 1) {
      process.nextTick(flush);
    }
  };
}

async function connectTo(port: number): Promise<Socket> {
  const socket = createConnection({ port, host: HOST, noDelay: true });
  await once(socket, 'connect');
  return socket.on('error', () => socket.destroy());
}
