// SPDX-License-Identifier: Apache-2.0
/** One agent's copy of the trusted security keys, and the rules for which peers may use a channel. */
import type { Identity, KeyRole } from '@aeron/codecs/internal';
import { decodeKey, encodeKey, fingerprintOf, type PeerEntry } from '@aeron/codecs/internal';
import type { Cryptography, KeyPair } from '@aeron/core/internal';
import type { Keys } from './key-files.ts';
import { OLD_TIMESTAMP_INTERVAL_MS } from './limits.ts';
import { canonicalHost, concatBytes, encodeString, getInt32 } from './wire.ts';

/** The kind of peer that may use a socket. It comes from the channel's `security` parameter. */
export type Audience = 'members' | 'replicas' | 'clients' | 'replies';

export interface SocketPolicy {
  readonly audience: Audience;
  /** Whether the socket is used by publications. */
  readonly isPublisher: boolean;
  /** If a peer chose the socket's remote address, the name of its key. Handshakes with other keys are rejected. */
  readonly keyName?: string | undefined;
}

/**
 * Returns the reason why a peer with this role may not use a socket, or undefined if it may. A replica may subscribe to
 * the same channels as a member, but may publish only to channels whose `security` parameter admits replicas.
 */
function roleRejectionReason(role: KeyRole, { audience, isPublisher }: SocketPolicy): string | undefined {
  if (role === 'client' && audience !== 'clients') {
    return 'the peer has a client key, and the channel is for members. A channel for clients needs security=clients';
  }
  return role === 'replica' && audience === 'members' && !isPublisher
    ? 'the peer has a replica key, and may only receive from members. A subscription for replicas needs security=replicas'
    : undefined;
}

/** The maximum number of revoked keys to remember. They are kept so that a rejection message can name the key. */
const MAX_REMEMBERED_REVOKED_KEYS = 1024;

/** A public key that is or was trusted. */
export class PeerKey {
  readonly publicKey: Uint8Array;
  /** The first 4 bytes of the key. `SharedKeys` uses this id to record which key a host last used. It is not unique. */
  readonly id: number;
  readonly timestamps = new TimestampWindow();
  name = '';
  role: KeyRole = 'client';
  identity: Identity = 'client:';
  /** The hosts at which the key is valid. Empty if the key is valid at all hosts. */
  hosts: readonly string[] = [];
  isRevoked = false;
  sessionCount = 0;
  /** How many times this agent has logged that the key was accepted. */
  acceptanceLogCount = 0;
  readonly #crypto: Cryptography;
  #macKey: Uint8Array | undefined;
  #cookieKey: Uint8Array | undefined;

  constructor(crypto: Cryptography, key: string) {
    this.#crypto = crypto;
    this.publicKey = decodeKey(key);
    this.id = getInt32(this.publicKey, 0);
  }

  /** The key for mac1, the first authentication code in a handshake message to this peer (as in WireGuard). */
  get macKey(): Uint8Array {
    this.#macKey ??= this.#crypto.sha256(concatBytes(encodeString('mac1----'), this.publicKey));
    return this.#macKey;
  }

  /** The key from which the encryption keys of this peer's cookie replies are derived. */
  get cookieKey(): Uint8Array {
    this.#cookieKey ??= this.#crypto.sha256(concatBytes(encodeString('cookie--'), this.publicKey));
    return this.#cookieKey;
  }

  toString(): string {
    return `${this.name} (${fingerprintOf(this.#crypto, this.publicKey)})`;
  }
}

export interface OwnKey {
  readonly pair: KeyPair;
  readonly peer: PeerKey;
  readonly cluster: string;
}

export class Keyring {
  /** Undefined before the first `update`. */
  ownKey: OwnKey | undefined;
  /** Whether the peers file lists this driver's key with the role `member` or `replica`. */
  isServer = false;
  readonly #crypto: Cryptography;
  readonly #isLocalHost: (host: string) => boolean;
  readonly #revokedKeys = new Map<string, PeerKey>();
  #peers = new Map<string, PeerKey>();
  /** The driver's own key, if the peers file does not list it. */
  #unlistedOwnKey: PeerKey | undefined;
  /** Listed separately, so that a search need not scan thousands of client keys. */
  #memberAndReplicaKeys: readonly PeerKey[] = [];
  #listedHosts = new Set<string>();

  constructor(crypto: Cryptography, isLocalHost: (host: string) => boolean) {
    this.#isLocalHost = isLocalHost;
    this.#crypto = crypto;
  }

  get size(): number {
    return this.#peers.size;
  }

  /** Replaces the trusted keys. Keys of other clusters are ignored, so a shared peers file does not link clusters. */
  update({ privateKey, cluster, peers: entries }: Keys): void {
    const peers = entries.filter((entry) => entry.cluster === cluster);
    const pair = this.#crypto.keyPair(decodeKey(privateKey));
    const ownKey = encodeKey(pair.publicKey);
    const previousPeers = this.#peers;
    // Always trust this driver's key, so that the driver can connect to itself even if the peers file omits the key.
    const defaultOwnEntry: PeerEntry = { role: 'member', key: ownKey, name: 'this-driver', cluster, addresses: [] };
    this.#peers = new Map();
    for (const { role, key, name, addresses } of [defaultOwnEntry, ...peers]) {
      const peer =
        this.#peers.get(key) ?? previousPeers.get(key) ?? this.#revokedKeys.get(key) ?? new PeerKey(this.#crypto, key);
      this.#revokedKeys.delete(key);
      peer.isRevoked = false;
      peer.name = name;
      peer.role = key === ownKey ? 'member' : role;
      peer.identity = `${peer.role}:${name}`;
      peer.hosts = addresses.map(canonicalHost);
      this.#peers.set(key, peer);
    }
    for (const [key, peer] of previousPeers) {
      if (!this.#peers.has(key)) {
        peer.isRevoked = true;
        this.#revokedKeys.set(key, peer);
      }
    }
    for (const key of [...this.#revokedKeys.keys()].slice(0, -MAX_REMEMBERED_REVOKED_KEYS)) {
      this.#revokedKeys.delete(key);
    }
    const all = [...this.#peers.values()];
    this.#memberAndReplicaKeys = all.filter(({ role }) => role !== 'client');
    this.#listedHosts = new Set(all.flatMap(({ hosts }) => hosts));
    const peer = this.#peers.get(ownKey) as PeerKey;
    this.#unlistedOwnKey = peers.some(({ key }) => key === ownKey) ? undefined : peer;
    this.isServer = peers.some(({ key, role }) => key === ownKey && role !== 'client');
    this.ownKey = this.ownKey?.peer === peer ? this.ownKey : { pair, peer, cluster };
  }

  /** Finds the peer with this key, even if it was revoked while the driver ran. Call `rejection` before trusting it. */
  find(publicKey: Uint8Array): PeerKey | undefined {
    const key = encodeKey(publicKey);
    return this.#peers.get(key) ?? this.#revokedKeys.get(key);
  }

  /** Returns the keys to try in a handshake with `host`: those that are valid for it and for the socket's policy. */
  candidateKeys(policy: SocketPolicy, host: string): PeerKey[] {
    const peers = policy.audience === 'clients' ? [...this.#peers.values()] : this.#memberAndReplicaKeys;
    return peers.filter((peer) => this.rejection(peer, policy, [host], false) === undefined);
  }

  /**
   * Checks whether a peer may use a socket.
   *
   * @param hosts the peer's hosts: that of its link, and the source of its handshake. The key must be valid at each.
   * @returns the reason why the peer may not use the socket, or undefined if it may.
   */
  rejection(
    peer: PeerKey,
    policy: SocketPolicy,
    hosts: readonly string[],
    sendsForClients: boolean,
  ): string | undefined {
    if (peer.isRevoked) {
      return "the peer's key is revoked";
    }
    const { audience, keyName = peer.name } = policy;
    const rejection =
      keyName === peer.name
        ? roleRejectionReason(peer.role, policy)
        : "the channel was opened for a different key than the peer's";
    if (rejection !== undefined) {
      return rejection;
    }
    if (sendsForClients && (audience === 'members' || audience === 'replicas')) {
      // A channel for members or replicas rejects a socket that sends on behalf of clients. Otherwise a client could
      // give that channel as its response channel, and so make a member write into it.
      return 'the peer publishes with security=clients. To receive from it, the subscription on the member needs security=replies';
    }
    return hosts.every((host) => this.#isValidAt(peer, host))
      ? undefined
      : "the peers file does not list the peer's key for this address";
  }

  /**
   * Whether a key may be used from a host. A key with addresses in the peers file is valid only at those addresses. An
   * address that appears in the peers file accepts only the keys listed with it. This also applies to the driver's own
   * key.
   *
   * If the peers file has no line for the driver's own key, that key is valid only on this machine. So removing the
   * key's line locks out copies of the key on other machines.
   */
  #isValidAt(peer: PeerKey, host: string): boolean {
    if (peer === this.#unlistedOwnKey && !this.#isLocalHost(host)) {
      return false;
    }
    return peer.hosts.includes(host) || (peer.hosts.length === 0 && !this.#listedHosts.has(host));
  }
}

// Replay protection for handshake initiations: accepts each timestamp from a key only once. WireGuard keeps only the
// highest timestamp. Here, the sockets of a driver start handshakes at the same time, and their initiations can arrive
// out of order. So a window of the highest timestamps is kept, and any timestamp below the window counts as too old.
//
// An initiation that is too old is either a replay, or its sender's clock was set back. Only a completed handshake can
// tell which. So such an initiation occasionally gets a response, and the first data of the resulting session moves the
// window back to that timestamp.

export const TIMESTAMP_WINDOW_SIZE = 512;

export class TimestampWindow {
  /** The accepted timestamps, in ascending order. */
  readonly #acceptedTimestamps: number[] = [];
  #newestEvictedTimestamp = Number.NEGATIVE_INFINITY;
  #nextOldTimestampAcceptMs = 0;

  /** Records an initiation's timestamp. @returns whether to respond to the initiation. */
  accept(timestamp: number, nowMs: number): boolean {
    const seen = this.#acceptedTimestamps;
    if (timestamp <= this.#newestEvictedTimestamp) {
      const canAcceptOldTimestamp = nowMs >= this.#nextOldTimestampAcceptMs;
      this.#nextOldTimestampAcceptMs = canAcceptOldTimestamp
        ? nowMs + OLD_TIMESTAMP_INTERVAL_MS
        : this.#nextOldTimestampAcceptMs;
      return canAcceptOldTimestamp;
    }
    let at = seen.length;
    while (at > 0 && (seen[at - 1] as number) > timestamp) {
      at--;
    }
    if (at > 0 && seen[at - 1] === timestamp) {
      return false;
    }
    seen.splice(at, 0, timestamp);
    if (seen.length > TIMESTAMP_WINDOW_SIZE) {
      this.#newestEvictedTimestamp = seen.shift() as number;
    }
    return true;
  }

  /** If `timestamp` was too old, restarts the window there. Call it once data proves the initiation was no replay. */
  confirm(timestamp: number): void {
    if (timestamp <= this.#newestEvictedTimestamp) {
      this.#newestEvictedTimestamp = Number.NEGATIVE_INFINITY;
      this.#acceptedTimestamps.splice(0, this.#acceptedTimestamps.length, timestamp);
    }
  }
}
