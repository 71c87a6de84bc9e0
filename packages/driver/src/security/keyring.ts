// SPDX-License-Identifier: Apache-2.0
/** The keys that one agent works with, and the rules for who may use a channel. */
import type { Identity, KeyRole } from '@aeron/codecs/internal';
import { decodeKey, encodeKey, fingerprintOf, type PeerEntry } from '@aeron/codecs/internal';
import type { Cryptography, KeyPair } from '@aeron/core/internal';
import type { Keys } from './key-files.ts';
import { OLD_TIMESTAMP_INTERVAL_MS } from './limits.ts';
import { bytesOf, getInt32, hostOf, joined } from './wire.ts';

/** Who may be at the other end of a socket: the parameter `security` of its channel. */
export type Audience = 'members' | 'replicas' | 'clients' | 'replies';

export interface SocketPolicy {
  readonly audience: Audience;
  /** Whether it is the socket of publications. */
  readonly isPublisher: boolean;
  /** Name of the key of the peer that has chosen the address. No other key may use the socket. */
  readonly keyName?: string | undefined;
}

/**
 * Why a role may not be at the other end of a socket. A replica may receive all that members may, but publish only
 * where it is invited.
 */
function roleRefusal(role: KeyRole, { audience, isPublisher }: SocketPolicy): string | undefined {
  if (role === 'client' && audience !== 'clients') {
    return 'it is a client, and the channel is for members. A channel for clients has security=clients';
  }
  return role === 'replica' && audience === 'members' && !isPublisher
    ? 'it is a replica, and may only receive from members. A subscription for replicas has security=replicas'
    : undefined;
}

/** So many revoked keys are remembered, to refuse them by name. */
const REVOKED_MAX = 1024;

/** A public key that is trusted, or was. */
export class Peer {
  readonly publicKey: Uint8Array;
  /** For hints. Not unique. */
  readonly id: number;
  readonly timestamps = new TimestampWindow();
  name = '';
  role: KeyRole = 'client';
  identity: Identity = 'client:';
  /** Empty if the key is valid at all hosts. */
  hosts: readonly string[] = [];
  isRevoked = false;
  sessionCount = 0;
  /** How often this agent has logged that the key was accepted. */
  noticeCount = 0;
  readonly #crypto: Cryptography;
  #macKey: Uint8Array | undefined;

  constructor(crypto: Cryptography, key: string) {
    this.#crypto = crypto;
    this.publicKey = decodeKey(key);
    this.id = getInt32(this.publicKey, 0);
  }

  /** The key of mac1 in handshakes to this peer. */
  get macKey(): Uint8Array {
    this.#macKey ??= this.#crypto.sha256(joined(bytesOf('mac1----'), this.publicKey));
    return this.#macKey;
  }

  /** The key behind the cookie replies of this peer. */
  get cookieKey(): Uint8Array {
    return this.#crypto.sha256(joined(bytesOf('cookie--'), this.publicKey));
  }

  toString(): string {
    return `${this.name} (${fingerprintOf(this.#crypto, this.publicKey)})`;
  }
}

export interface OwnKey {
  readonly pair: KeyPair;
  readonly peer: Peer;
}

export class Keyring {
  /** Undefined before the first `update`. */
  own: OwnKey | undefined;
  readonly #crypto: Cryptography;
  readonly #isLocalHost: (host: string) => boolean;
  readonly #revoked = new Map<string, Peer>();
  #peers = new Map<string, Peer>();
  /** The own key, if the peers file does not have it. */
  #unlisted: Peer | undefined;
  /** Members and replicas. There are few of them, but there can be thousands of clients. */
  #servers: readonly Peer[] = [];
  #listedHosts = new Set<string>();

  constructor(crypto: Cryptography, isLocalHost: (host: string) => boolean) {
    this.#isLocalHost = isLocalHost;
    this.#crypto = crypto;
  }

  get size(): number {
    return this.#peers.size;
  }

  update({ privateKey, peers }: Keys): void {
    const pair = this.#crypto.keyPair(decodeKey(privateKey));
    const ownKey = encodeKey(pair.publicKey);
    const before = this.#peers;
    // A driver needs no line of its own to talk to itself.
    const unlisted: PeerEntry = { role: 'member', key: ownKey, name: 'this-driver', addresses: [] };
    this.#peers = new Map();
    for (const { role, key, name, addresses } of [unlisted, ...peers]) {
      const peer = this.#peers.get(key) ?? before.get(key) ?? this.#revoked.get(key) ?? new Peer(this.#crypto, key);
      this.#revoked.delete(key);
      peer.isRevoked = false;
      peer.name = name;
      peer.role = key === ownKey ? 'member' : role;
      peer.identity = `${peer.role}:${name}`;
      peer.hosts = addresses.map(hostOf);
      this.#peers.set(key, peer);
    }
    for (const [key, peer] of before) {
      if (!this.#peers.has(key)) {
        peer.isRevoked = true;
        this.#revoked.set(key, peer);
      }
    }
    for (const key of [...this.#revoked.keys()].slice(0, -REVOKED_MAX)) {
      this.#revoked.delete(key);
    }
    const all = [...this.#peers.values()];
    this.#servers = all.filter(({ role }) => role !== 'client');
    this.#listedHosts = new Set(all.flatMap(({ hosts }) => hosts));
    const peer = this.#peers.get(ownKey) as Peer;
    this.#unlisted = peers.some(({ key }) => key === ownKey) ? undefined : peer;
    this.own = this.own?.peer === peer ? this.own : { pair, peer };
  }

  /** Also finds a key that was revoked while the driver ran. Ask `refusal` before you trust it. */
  find(publicKey: Uint8Array): Peer | undefined {
    const key = encodeKey(publicKey);
    return this.#peers.get(key) ?? this.#revoked.get(key);
  }

  /** The keys that may answer at a host. */
  candidates(policy: SocketPolicy, host: string): Peer[] {
    const peers = policy.audience === 'clients' ? [...this.#peers.values()] : this.#servers;
    return peers.filter((peer) => this.refusal(peer, policy, [host], false) === undefined);
  }

  /**
   * @param hosts by which the driver knows the peer, and from which its handshake has come.
   * @returns why the peer may not use a socket; undefined if it may.
   */
  refusal(peer: Peer, policy: SocketPolicy, hosts: readonly string[], sendsForClients: boolean): string | undefined {
    if (peer.isRevoked) {
      return 'its key is revoked';
    }
    const { audience, keyName = peer.name } = policy;
    const refusal = keyName === peer.name ? roleRefusal(peer.role, policy) : 'the channel was opened for another key';
    if (refusal !== undefined) {
      return refusal;
    }
    if (sendsForClients && (audience === 'members' || audience === 'replicas')) {
      // Otherwise a client could name a channel of the members for its replies, and have a member write there.
      return 'it publishes with security=clients. A member receives that with security=replies';
    }
    return hosts.every((host) => this.#isValidAt(peer, host))
      ? undefined
      : 'the peers file does not list its key for this address';
  }

  /**
   * A key with addresses is valid only there. At a listed address, only the keys that list it are valid. The own key is
   * no exception. Without a line it is valid only on this machine, so that revoking it shuts out its copies.
   */
  #isValidAt(peer: Peer, host: string): boolean {
    if (peer === this.#unlisted && !this.#isLocalHost(host)) {
      return false;
    }
    return peer.hosts.includes(host) || (peer.hosts.length === 0 && !this.#listedHosts.has(host));
  }
}

// Accepts each initiation of one key once. WireGuard keeps only the highest timestamp. Here the sockets of a driver
// start handshakes at the same time, and these overtake each other. So the highest timestamps are kept, and all below
// them are too old.
//
// An initiation that is too old is a replay, or the clock of its sender was set back. Only a completed handshake tells
// which. So one of them is answered now and then, and its first data restarts the window.

export const TIMESTAMPS_KEPT = 512;

export class TimestampWindow {
  /** Ascending. */
  readonly #seen: number[] = [];
  #floor = Number.NEGATIVE_INFINITY;
  #nextOldMs = 0;

  /** @returns whether to answer the initiation. */
  accept(timestamp: number, nowMs: number): boolean {
    const seen = this.#seen;
    if (timestamp <= this.#floor) {
      const isDue = nowMs >= this.#nextOldMs;
      this.#nextOldMs = isDue ? nowMs + OLD_TIMESTAMP_INTERVAL_MS : this.#nextOldMs;
      return isDue;
    }
    let at = seen.length;
    while (at > 0 && (seen[at - 1] as number) > timestamp) {
      at--;
    }
    if (at > 0 && seen[at - 1] === timestamp) {
      return false;
    }
    seen.splice(at, 0, timestamp);
    if (seen.length > TIMESTAMPS_KEPT) {
      this.#floor = seen.shift() as number;
    }
    return true;
  }

  /** Call it when the first data proves that the initiation was no replay. */
  confirm(timestamp: number): void {
    if (timestamp <= this.#floor) {
      this.#floor = Number.NEGATIVE_INFINITY;
      this.#seen.splice(0, this.#seen.length, timestamp);
    }
  }
}
