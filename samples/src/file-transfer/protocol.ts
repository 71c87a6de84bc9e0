// SPDX-License-Identifier: Apache-2.0
/**
 * The protocol between sender and receiver: streams, channels and messages. For each route (shared memory, then UDP
 * over loopback):
 *
 *     receiver ──report──▶ ready: listening on this channel
 *     sender   ──file────▶ offer, then the content in order
 *     receiver ──report──▶ what arrived
 *     sender   ──ping────▶ … ◀──pong── receiver, until an empty ping
 */

/** One stream per purpose and direction. */
export const STREAMS = { file: 1001, report: 1002, ping: 1003, pong: 1004, recorded: 1005 } as const;

/** The two processes find each other over this channel. It also carries files and pings of the first route. */
export const IPC_CHANNEL = 'aeron:ipc';

/** A port on the loopback interface, chosen by the driver. */
export const UDP_WILDCARD_CHANNEL = 'aeron:udp?endpoint=127.0.0.1:0';

export type Route = 'IPC' | 'UDP';
export const ROUTES: readonly Route[] = ['IPC', 'UDP'];

/** Channel on which the receiver listens. */
export interface Ready {
  readonly fileChannel: string;
  readonly pingChannel: string;
}

/** First message of a file stream. The content follows in order. */
export interface FileOffer {
  readonly name: string;
  /** Bytes. */
  readonly length: number;
  /** Channel on which the sender listens for pongs. */
  readonly pongChannel: string;
}

/** The receiver's reply when the file is complete. */
export interface FileReport {
  readonly length: number;
  readonly sha256: string;
}

/** Length of a ping, bytes. An empty ping ends the measurement. */
export const PING_LENGTH = 32;

/** Time after which each side stops waiting for the other. */
export const PEER_TIMEOUT_MS = 20_000;
