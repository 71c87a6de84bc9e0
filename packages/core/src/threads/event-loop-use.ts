// SPDX-License-Identifier: Apache-2.0
/**
 * Tracks what the agents of a thread wait for on its event loop: datagrams (with the dgram transport), name look-ups and files that
 * are synced in the background. While there is nothing of that kind, the thread may block instead of returning to the event loop,
 * which idles at half the cost and with finer times than timers have.
 */
import type { DatagramSocket, Datagrams, NameLookup, Platform } from '../platform/ports.ts';

type Ports = Pick<Platform, 'datagrams' | 'names' | 'files'>;

export class EventLoopUse {
  /** The ports for the agents. They do the same as the given ones, and track what is in use. */
  readonly ports: Pick<Platform, 'datagrams' | 'names'>;
  /** Called when a datagram arrives at a socket without waiting datagrams. */
  onReadable: () => void = () => undefined;
  readonly #platform: Ports;
  #sockets: DatagramSocket[] = [];
  #lookups: NameLookup[] = [];

  constructor(platform: Ports) {
    const { datagrams, names } = platform;
    this.#platform = platform;
    this.ports = {
      datagrams: {
        name: datagrams.name,
        wait: datagrams.wait,
        open: (options) => {
          const onReadable = (): void => {
            this.onReadable();
            options.onReadable?.();
          };
          const socket = datagrams.open(datagrams.wait === undefined ? { ...options, onReadable } : options);
          this.#sockets = this.#sockets.filter((other) => !isClosed(other));
          this.#sockets.push(socket);
          return socket;
        },
        interfaces: () => datagrams.interfaces(),
        bufferLimits: () => datagrams.bufferLimits(),
      },
      names: {
        lookup: (host) => {
          const lookup = names.lookup(host);
          this.#lookups.push(lookup);
          return lookup;
        },
      },
    };
  }

  /** Whether the event loop must turn for the agents. */
  get isNeeded(): boolean {
    return this.isNeededForNetwork || this.#platform.files.pendingSyncCount > 0;
  }

  /** As `isNeeded`, without syncs. */
  get isNeededForNetwork(): boolean {
    const { datagrams } = this.#platform;
    if (this.#lookups.length > 0) {
      this.#lookups = this.#lookups.filter(({ state }) => state === 'pending');
    }
    const hasSockets = datagrams.wait === undefined && this.#hasSockets();
    return hasSockets || this.#lookups.length > 0;
  }

  /** Blocks until a datagram arrives or the time is over. Undefined if no socket is open, or if the transport has no such call. */
  get wait(): Datagrams['wait'] {
    return this.#hasSockets() ? this.#platform.datagrams.wait : undefined;
  }

  /** Afterwards the list is empty, or has an open socket. */
  #hasSockets(): boolean {
    const state = this.#sockets[0]?.state;
    if (state === 'closed' || state === 'failed') {
      this.#sockets = this.#sockets.filter((socket) => !isClosed(socket));
    }
    return this.#sockets.length > 0;
  }
}

function isClosed({ state }: DatagramSocket): boolean {
  return state === 'closed' || state === 'failed';
}
