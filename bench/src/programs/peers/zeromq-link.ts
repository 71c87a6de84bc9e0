// SPDX-License-Identifier: Apache-2.0
/** zeromq.js, the best-known messaging package on npm of this kind. The address selects IPC or TCP. */
import type { Link, LinkKind, LinkOptions } from './link.ts';

/** The used part of zeromq.js. The package is optional, so its types can be missing. */
interface MessageSocket extends AsyncIterable<readonly Uint8Array[]> {
  linger: number;
  bind(address: string): Promise<void>;
  connect(address: string): void;
  send(bytes: Uint8Array): Promise<void>;
  close(): void;
}

interface ZeroMq {
  readonly version: string;
  readonly Pair: new () => MessageSocket;
  readonly Push: new (options?: { sendHighWaterMark: number }) => MessageSocket;
  readonly Pull: new (options?: { receiveHighWaterMark: number }) => MessageSocket;
}

/** A computed name, so that the compiler does not look for the package. */
const PACKAGE: string = 'zeromq';

export function loadZeroMq(): Promise<ZeroMq> {
  return import(PACKAGE);
}

async function open({ role, address, onMessage }: LinkOptions): Promise<Link> {
  const socket = new (await loadZeroMq()).Pair();
  socket.linger = 0;
  if (role === 'main') {
    await socket.bind(address);
  } else {
    socket.connect(address);
  }
  void receive(socket, onMessage);
  return { send: (bytes) => socket.send(bytes), close: () => socket.close() };
}

async function receive(socket: MessageSocket, onMessage: LinkOptions['onMessage']): Promise<void> {
  for await (const [bytes] of socket) {
    if (bytes !== undefined) {
      onMessage(bytes);
    }
  }
}

export const zeroMqLink: LinkKind = { open, isInThread: false };
