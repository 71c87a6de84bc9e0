// SPDX-License-Identifier: Apache-2.0
/** Both ends of a one-way stream in each system, written as an application would. */
import { once } from 'node:events';
import { createConnection, createServer, type Socket } from 'node:net';
import type { NatsConnection } from '@nats-io/transport-node';
import { connect, integer, text } from '../arguments.ts';
import { onceStarted } from '../everyday/job-environment.ts';
import type { Send } from './messages.ts';
import { loadZeroMq } from './zeromq.ts';

type OnMessage = (message: Buffer) => void;

interface Link {
  /** Resolves when the writer may start. */
  read(onMessage: OnMessage): Promise<void>;
  write(): Promise<Send>;
}

const STREAM_ID = 1;
const SUBJECT = 's';
const PREFIX_LENGTH = 4;
/** The default of 1,000 lets the writer end its slice long before the reader. */
const HIGH_WATER_MARK = 100;
/** Core NATS has no back pressure, so the writer waits for the server after this many bytes. */
const NATS_FLUSH_BYTES = 2 ** 20;
const NATS_OVERHEAD_BYTES = 100;

const endpoint = (): string => `${text('host')}:${text('port')}`;

const aeron: Link = {
  async read(onMessage) {
    const subscription = await (await connect()).addSubscription(text('channel'), STREAM_ID);
    void (async () => {
      for await (const { data } of subscription.messages({ copy: text('copy') === 'true' })) {
        onMessage(data);
      }
    })();
  },
  async write() {
    const publication = await (await connect()).addPublication(text('channel'), STREAM_ID);
    return (message) => publication.offerAsync(message);
  },
};

/** Each message has its length as a prefix. The writes of one turn of the event loop share a system call. */
const tcp: Link = {
  async read(onMessage) {
    await once(
      createServer((socket) => readFrames(socket, onMessage)).listen(integer('port'), text('host')),
      'listening',
    );
  },
  async write() {
    const socket = createConnection({ port: integer('port'), host: text('host'), noDelay: true });
    await once(socket, 'connect');
    return (message) => {
      const frame = Buffer.allocUnsafe(PREFIX_LENGTH + message.length);
      frame.writeUInt32LE(message.length);
      message.copy(frame, PREFIX_LENGTH);
      if (socket.writableCorked === 0) {
        socket.cork();
        setImmediate(() => socket.uncork());
      }
      return socket.write(frame) ? undefined : once(socket, 'drain');
    };
  },
};

function readFrames(socket: Socket, onMessage: OnMessage): void {
  let chunks: Buffer[] = [];
  let [heldLength, neededLength] = [0, PREFIX_LENGTH];
  socket.on('data', (chunk: Buffer) => {
    chunks.push(chunk);
    heldLength += chunk.length;
    if (heldLength < neededLength) {
      return;
    }
    const bytes = chunks.length === 1 ? chunk : Buffer.concat(chunks);
    for (let offset = 0; ; offset += neededLength) {
      heldLength = bytes.length - offset;
      neededLength = PREFIX_LENGTH + (heldLength < PREFIX_LENGTH ? 0 : bytes.readUInt32LE(offset));
      if (heldLength < neededLength) {
        chunks = heldLength === 0 ? [] : [bytes.subarray(offset)];
        return;
      }
      onMessage(bytes.subarray(offset + PREFIX_LENGTH, offset + neededLength));
    }
  });
}

/** zeromq.js and NATS keep the buffer that they are given, so their writers copy the message. */
const zeromq: Link = {
  async read(onMessage) {
    const socket = new (await loadZeroMq()).Pull({ receiveHighWaterMark: HIGH_WATER_MARK });
    await socket.bind(`tcp://${endpoint()}`);
    void (async () => {
      for await (const [message] of socket) {
        onMessage(message as Buffer);
      }
    })();
  },
  async write() {
    const socket = new (await loadZeroMq()).Push({ sendHighWaterMark: HIGH_WATER_MARK });
    socket.connect(`tcp://${endpoint()}`);
    return (message) => socket.send(Buffer.from(message));
  },
};

export const connectToNats = (servers = endpoint()): Promise<NatsConnection> =>
  onceStarted(async () => (await import('@nats-io/transport-node')).connect({ servers }));

export function flushingEachMebibyte(connection: NatsConnection) {
  let unflushedBytes = 0;
  return (subject: string, message: Buffer): Promise<void> | undefined => {
    connection.publish(subject, Buffer.from(message));
    unflushedBytes += message.length + NATS_OVERHEAD_BYTES;
    if (unflushedBytes < NATS_FLUSH_BYTES) {
      return undefined;
    }
    unflushedBytes = 0;
    return connection.flush();
  };
}

const nats: Link = {
  async read(onMessage) {
    const connection = await connectToNats();
    const subscription = connection.subscribe(SUBJECT);
    await connection.flush();
    void (async () => {
      for await (const { data } of subscription) {
        onMessage(Buffer.from(data.buffer, data.byteOffset, data.length));
      }
    })();
  },
  async write() {
    const publish = flushingEachMebibyte(await connectToNats());
    return (message) => publish(SUBJECT, message);
  },
};

export const LINKS = { ours: aeron, java: aeron, tcp, bbr: tcp, zeromq, nats };
