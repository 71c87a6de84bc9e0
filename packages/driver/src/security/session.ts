// SPDX-License-Identifier: Apache-2.0
/**
 * The keys and counters that one handshake has made.
 *
 * @hot
 */
import type { Aead, SocketAddress } from '@aeron/core/internal';
import type { OwnKey, Peer } from './keyring.ts';
import { LAST_COUNTER } from './limits.ts';
import type { Link } from './link.ts';
import type { TransportKeys } from './noise.ts';
import { ReplayWindow } from './replay-window.ts';
import { COUNTER_OFFSET, DATA_OFFSET, Kind, putHeader, putInt32 } from './wire.ts';

export interface SessionFacts {
  /** The numbers by which this socket and the peer find the session. */
  readonly index: number;
  readonly remoteIndex: number;
  readonly own: OwnKey;
  readonly peer: Peer;
  readonly peerSendsForClients: boolean;
  readonly isInitiator: boolean;
  /** Where the peer was during the handshake. */
  readonly address: SocketAddress;
  /** The link whose session this one renews. */
  readonly renews: Link | undefined;
  readonly createdMs: number;
}

export class Session {
  readonly facts: SessionFacts;
  readonly window = new ReplayWindow();
  readonly opener: Aead;
  /** Undefined at a responder until the first data arrives. Only that proves that the initiation was no replay. */
  link: Link | undefined = undefined;
  /** The next nonce. It rises also if the datagram can't be sent. */
  counter = 0;
  /** Whether the peer has ended it. */
  hasEnded = false;
  readonly #sealer: Aead;

  /** Erases `keys`. */
  constructor(facts: SessionFacts, keys: TransportKeys, createAead: (key: Uint8Array) => Aead) {
    this.facts = facts;
    this.#sealer = createAead(keys.send);
    this.opener = createAead(keys.receive);
    keys.send.fill(0);
    keys.receive.fill(0);
    facts.peer.sessionCount++;
  }

  canSeal(count: number): boolean {
    return this.counter + count <= LAST_COUNTER;
  }

  /** Writes a datagram of `length + SECURITY_OVERHEAD` bytes. Check `canSeal` first. */
  seal(source: Uint8Array, offset: number, length: number, target: Uint8Array, at: number): void {
    const counter = this.counter++;
    putHeader(target, at, Kind.DATA, this.facts.remoteIndex);
    putInt32(target, at + COUNTER_OFFSET, counter);
    putInt32(target, at + COUNTER_OFFSET + 4, 0);
    this.#sealer.seal(counter, source, offset, length, target, at + DATA_OFFSET);
  }

  /** Writes the empty datagram that ends the session. Call it once. */
  sealLast(target: Uint8Array): void {
    this.counter = LAST_COUNTER;
    this.seal(target, 0, 0, target, 0);
  }

  close(): void {
    this.#sealer.close();
    this.opener.close();
    this.facts.peer.sessionCount--;
  }
}
