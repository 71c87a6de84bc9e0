// SPDX-License-Identifier: Apache-2.0
/**
 * A link is a socket's state for one remote socket, including their sessions. This file also decides when a link needs
 * a handshake.
 *
 * @hot
 */
import { type Aead, Queue, type SocketAddress } from '@aeron/core/internal';
import type { OwnKey, PeerKey } from './keyring.ts';
import {
  LINK_IDLE_TIMEOUT_MS,
  MAX_STAGED_DATAGRAMS,
  REJECT_AFTER_DATAGRAMS,
  REKEY_AFTER_DATAGRAMS,
  REKEY_AFTER_MS,
  RESPONDER_REKEY_AFTER_MS,
  RESPONSE_TIMEOUT_MS,
} from './limits.ts';
import type { TransportKeys } from './noise.ts';
import { COUNTER_OFFSET, canonicalHost, DATA_OFFSET, Kind, putHeader, putInt32 } from './wire.ts';

/** The value of a timestamp field that is not set. */
export const NEVER = -1;

export class Link {
  /** The peer's original address, by which the rest of the driver identifies the peer. It never changes. */
  readonly name: SocketAddress;
  readonly host: string;
  /** True if this driver addressed the peer first, and false if the peer made the first contact. */
  readonly isOutbound: boolean;
  /** The peer's current address: the source of the latest authenticated datagram. */
  address: SocketAddress;
  /** The link's sessions, newest last. Datagrams are accepted on all of them. */
  sessions: SecureSession[] = [];
  /** The session used for sending. */
  current: SecureSession | undefined = undefined;
  /** The peer of the last session that was established on this link. */
  lastPeer: PeerKey | undefined = undefined;
  isClosed = false;

  /** When the driver last sent or received a datagram. */
  lastUseMs: number;
  /** The send time of the oldest datagram that the peer has not responded to yet. */
  awaitingReplySinceMs = NEVER;
  /** The arrival time of the oldest datagram that this socket has not responded to yet. */
  replyOwedSinceMs = NEVER;

  /** The number of handshake attempts since the last completed handshake. */
  attemptCount = 0;
  firstAttemptMs = NEVER;
  nextAttemptMs = 0;
  /** The peer keys that the current handshake attempt has yet to try. They are taken from the end of the array. */
  candidateKeys: PeerKey[] = [];
  /** For each peer key, the session index in the latest initiation that was sent to it. */
  readonly initiations = new Map<PeerKey, number>();
  cookie: Uint8Array | undefined = undefined;
  hasReportedNoResponse = false;
  /** Whether it is normal for this address to be unreachable. If so, a missing handshake response is not reported. */
  mayBeUnreachable = false;
  queuedDatagrams = new Queue<{ readonly bytes: Uint8Array; readonly atMs: number }>();

  constructor(name: SocketAddress, isOutbound: boolean, nowMs: number) {
    this.name = name;
    this.host = canonicalHost(name.address);
    this.address = name;
    this.isOutbound = isOutbound;
    this.lastUseMs = nowMs;
  }

  /**
   * The address to which initiations are sent. An outbound link always uses the peer's original address. So even if an
   * attacker forges an address change, the next handshake reaches the peer and restores the correct address.
   */
  get handshakeAddress(): SocketAddress {
    return this.isOutbound ? this.name : this.address;
  }

  isInUse(nowMs: number): boolean {
    return nowMs - this.lastUseMs < LINK_IDLE_TIMEOUT_MS;
  }

  needsHandshake(nowMs: number, own: OwnKey): boolean {
    const { current, awaitingReplySinceMs } = this;
    if (!this.isInUse(nowMs)) {
      return false;
    }
    if (current === undefined) {
      return awaitingReplySinceMs !== NEVER;
    }
    const { createdMs, isInitiator } = current.info;
    return (
      (awaitingReplySinceMs !== NEVER && nowMs - awaitingReplySinceMs >= RESPONSE_TIMEOUT_MS) ||
      nowMs - createdMs >= (isInitiator ? REKEY_AFTER_MS : RESPONDER_REKEY_AFTER_MS) ||
      current.counter >= REKEY_AFTER_DATAGRAMS ||
      current.info.own !== own
    );
  }

  /** Queues a copy of a datagram, to be sent when the link has a session. @cold */
  stage(source: Uint8Array, offset: number, length: number, nowMs: number): void {
    this.queuedDatagrams.push({ bytes: Uint8Array.from(source.subarray(offset, offset + length)), atMs: nowMs });
    if (this.queuedDatagrams.length > MAX_STAGED_DATAGRAMS) {
      this.queuedDatagrams.shift();
    }
  }
}

/** @cold */
export function linkName(host: string, port: number): string {
  return `${host} ${port}`;
}

/** @cold */
export function socketAddress(address: string, port: number): SocketAddress {
  return { family: address.includes(':') ? 'IPv6' : 'IPv4', address, port };
}

export interface SessionInfo {
  /** The session ids: `index` was assigned by this socket, and `remoteIndex` by the peer. */
  readonly index: number;
  readonly remoteIndex: number;
  readonly own: OwnKey;
  readonly peer: PeerKey;
  readonly peerSendsForClients: boolean;
  readonly isInitiator: boolean;
  /** The timestamp of the peer's initiation. Only a responder has it. */
  readonly timestamp?: number;
  /** The peer's address during the handshake. */
  readonly address: SocketAddress;
  /** The link whose session this session replaces, if any. */
  readonly renews: Link | undefined;
  readonly createdMs: number;
}

/** The keys and counters produced by one handshake. */
export class SecureSession {
  readonly info: SessionInfo;
  readonly window = new ReplayWindow();
  readonly decryptor: Aead;
  /**
   * The session's link. At a responder this field is undefined until the first data arrives, because only that data
   * proves that the initiation was not a replay.
   */
  link: Link | undefined = undefined;
  /** The next datagram's counter and nonce. It rises with each encryption, even if the datagram then can't be sent. */
  counter = 0;
  /** Whether the peer has closed the session. */
  hasEnded = false;
  readonly #encryptor: Aead;

  /** Creates the session's ciphers, and then overwrites `keys` with zeros. */
  constructor(info: SessionInfo, keys: TransportKeys, createAead: (key: Uint8Array) => Aead) {
    this.info = info;
    this.#encryptor = createAead(keys.send);
    this.decryptor = createAead(keys.receive);
    keys.send.fill(0);
    keys.receive.fill(0);
    info.peer.sessionCount++;
  }

  canEncrypt(count: number): boolean {
    return this.counter + count <= REJECT_AFTER_DATAGRAMS;
  }

  /** Writes a datagram of `length + SECURITY_OVERHEAD` bytes. Check `canEncrypt` first. */
  encrypt(source: Uint8Array, offset: number, length: number, target: Uint8Array, targetOffset: number): void {
    const counter = this.counter++;
    putHeader(target, targetOffset, Kind.DATA, this.info.remoteIndex);
    putInt32(target, targetOffset + COUNTER_OFFSET, counter);
    putInt32(target, targetOffset + COUNTER_OFFSET + 4, 0);
    this.#encryptor.encrypt(counter, source, offset, length, target, targetOffset + DATA_OFFSET);
  }

  /** Writes the empty datagram that closes the session. Call it once. */
  encryptClose(target: Uint8Array): void {
    this.counter = REJECT_AFTER_DATAGRAMS;
    this.encrypt(target, 0, 0, target, 0);
  }

  close(): void {
    this.#encryptor.close();
    this.decryptor.close();
    this.info.peer.sessionCount--;
  }
}

// Replay protection: accepts each datagram counter of a session only once, in any order. The bitmap of received
// counters is a ring of 32-bit words, as in RFC 6479.

const WORD_COUNT = 256;
/** A datagram is rejected if its counter is more than this far behind the highest counter received. */
export const REPLAY_WINDOW_LENGTH = (WORD_COUNT - 1) * 32;

export class ReplayWindow {
  highestCounter = -1;
  readonly #words = new Int32Array(WORD_COUNT);

  isFresh(counter: number): boolean {
    if (counter > this.highestCounter) {
      return true;
    }
    const word = this.#words[(counter >> 5) & (WORD_COUNT - 1)] as number;
    return this.highestCounter - counter <= REPLAY_WINDOW_LENGTH && (word & (1 << (counter & 31))) === 0;
  }

  /** Marks a counter as received. Call this only if `isFresh` returned true and the datagram was authenticated. */
  accept(counter: number): void {
    const words = this.#words;
    const last = counter >> 5;
    if (counter > this.highestCounter) {
      for (let i = Math.max((this.highestCounter >> 5) + 1, last - WORD_COUNT + 1); i <= last; i++) {
        words[i & (WORD_COUNT - 1)] = 0;
      }
      this.highestCounter = counter;
    }
    const index = last & (WORD_COUNT - 1);
    words[index] = (words[index] as number) | (1 << (counter & 31));
  }
}
