// SPDX-License-Identifier: Apache-2.0
/** Selects the datagram transport: the best one that works on this machine, or the one from the settings. */
import { AeronError } from '@aeron/base/internal';
import type {
  DatagramOptions,
  DatagramSocket,
  Datagrams,
  NetworkInterface,
  SocketBufferLimits,
} from '../../platform.ts';
import { BatchTransport, type BatchTransportOptions } from './batch-transport.ts';
import { probeBufferLimits } from './buffer-limits.ts';
import { type DgramLimits, DgramSocket } from './dgram-socket.ts';
import { listInterfaces } from './interfaces.ts';

/** The names of the datagram transports, in the order in which `auto` tries them. */
export const DATAGRAM_TRANSPORTS = ['offload', 'batch', 'dgram'] as const;

export type DatagramTransportName = (typeof DATAGRAM_TRANSPORTS)[number];

export interface ChooseTransportOptions extends BatchTransportOptions {
  /**
   * The transport to use. `auto` (default) selects the best available transport. Any other value selects that
   * transport, and fails if it can't be used.
   */
  readonly transport?: 'auto' | DatagramTransportName;
}

/** @throws AeronError CONFIGURATION if the selected transport can't be used. */
export function chooseTransport(options: ChooseTransportOptions = {}): Datagrams {
  const { transport = 'auto' } = options;
  if (transport === 'dgram') {
    return new DgramTransport();
  }
  if (transport !== 'auto') {
    return new BatchTransport(transport, options);
  }
  for (const kind of ['offload', 'batch'] as const) {
    try {
      return new BatchTransport(kind, options);
    } catch (error) {
      if (!(error instanceof AeronError)) {
        throw error;
      }
    }
  }
  return new DgramTransport();
}

// The portable datagram transport, over node:dgram.

const LIMITS: DgramLimits = { receiveRingLength: 2 * 1024 * 1024, receiveCountMax: 4096, sendCountMax: 256 };

/**
 * The transport over node:dgram. It works on every platform, as long as the event loop of this thread keeps running.
 *
 * @source aeron-driver/UdpChannelTransport
 */
class DgramTransport implements Datagrams {
  readonly name = 'dgram';
  readonly wait = undefined; // datagrams arrive on the event loop

  open(options: DatagramOptions): DatagramSocket {
    return new DgramSocket(options, LIMITS);
  }

  interfaces(): readonly NetworkInterface[] {
    return listInterfaces();
  }

  bufferLimits(): Promise<SocketBufferLimits> {
    return probeBufferLimits();
  }
}
