// SPDX-License-Identifier: Apache-2.0
/** What the secure sockets of one agent share. */
import type { SECURITY_COUNTERS } from '@aeron/codecs/internal';
import {
  type Aead,
  type AtomicCounter,
  type ComponentLogger,
  type Cryptography,
  type MessageText,
  NS_PER_MS,
  OpenProblems,
  type Platform,
  type SocketAddress,
  withFields,
} from '@aeron/core/internal';
import { Explanations, type Subject } from './explanations.ts';
import { FloodGuard, TokenBucket } from './flood-guard.ts';
import { Keyring, type Peer } from './keyring.ts';
import { GUESS_RATE } from './limits.ts';
import type { SharedKeys } from './shared-keys.ts';
import { ANY_HOST, bytesOf, getInt32, hostOf, joined, LOOPBACK_HOST } from './wire.ts';

/** Room for 64 datagrams of the default length, and for the longest one. */
const ENCRYPTED_LENGTH = 128 * 1024;
const DECRYPTED_LENGTH = 65_536;
const RUN_LIMIT = 64;
const INTERFACES_LIFETIME_MS = 1000;
/** The most addresses for which the acceptance of one key is logged. A peer can have very many addresses. */
const NOTICES_PER_KEY = 64;
const SET_BACK_US = 1_000_000;

export type SecurityCounters = Readonly<
  Record<keyof typeof SECURITY_COUNTERS, Pick<AtomicCounter, 'increment' | 'set'>>
>;

export interface SecurityDependencies {
  readonly platform: Pick<Platform, 'clock' | 'cryptography' | 'datagrams'>;
  readonly sharedKeys: SharedKeys;
  readonly counters: SecurityCounters;
  readonly isPortable: boolean;
  readonly onError: (error: Error) => void;
  readonly logger?: ComponentLogger;
  /** Each as `outside:inside`. */
  readonly publishedPorts?: readonly string[];
  readonly isPublishedToClients?: boolean;
}

/**
 * Returns the Noise prologue, through which the handshake authenticates the protocol version, the initiation's
 * header, and that both key files name the same cluster.
 */
export function prologueOf(header: Uint8Array, cluster: string): Uint8Array {
  return joined(bytesOf('aeron-ts udp 1'), header, bytesOf(cluster));
}

export class SecureSocketDependencies {
  readonly crypto: Cryptography;
  readonly keyring: Keyring;
  readonly sharedKeys: SharedKeys;
  readonly counters: SecurityCounters;
  readonly explanations: Explanations;
  readonly guard: FloodGuard;
  readonly publishedPorts: readonly string[];
  readonly isPublishedToClients: boolean;
  readonly guesses = new TokenBucket(GUESS_RATE);
  readonly createAead: (key: Uint8Array) => Aead;
  /** Scratch buffers for outgoing and incoming datagrams. Their content is valid only during one call. */
  readonly encrypted = new Uint8Array(ENCRYPTED_LENGTH);
  readonly encryptedLengths = new Int32Array(RUN_LIMIT);
  readonly decrypted = new Uint8Array(DECRYPTED_LENGTH);
  /** Monotonic time of the duty cycle. Never negative. */
  nowMs = 0;
  readonly #platform: SecurityDependencies['platform'];
  readonly #logger: SecurityDependencies['logger'];
  readonly #startNs: number;
  readonly #unanswered = new OpenProblems<string>();
  #lastTimestamp = 0;
  #hosts: readonly string[] = [];
  #hostsMs = Number.NEGATIVE_INFINITY;

  constructor({
    platform,
    sharedKeys,
    counters,
    isPortable,
    onError,
    logger,
    publishedPorts = [],
    isPublishedToClients = false,
  }: SecurityDependencies) {
    const crypto = platform.cryptography;
    this.crypto = crypto;
    this.keyring = new Keyring(crypto, (host) => this.isLocalHost(host));
    this.publishedPorts = publishedPorts;
    this.isPublishedToClients = isPublishedToClients;
    this.#logger = logger;
    this.sharedKeys = sharedKeys;
    this.counters = counters;
    this.explanations = new Explanations(onError);
    this.guard = new FloodGuard(crypto);
    this.createAead = (key) => crypto.aead(key, isPortable);
    this.#platform = platform;
    this.#startNs = platform.clock.nanoTime();
  }

  readClock(): void {
    this.nowMs = Math.floor((this.#platform.clock.nanoTime() - this.#startNs) / NS_PER_MS);
  }

  /**
   * Returns the timestamp for the next initiation. Timestamps increase, unless the clock is set back by more than a
   * second. The microseconds are random, so that agents which share a key produce different timestamps.
   */
  nextTimestamp(): number {
    const microseconds = (getInt32(this.crypto.randomBytes(4), 0) >>> 0) % 1000;
    const epochMs = Math.floor(this.#platform.clock.epochMs());
    const timestamp = epochMs * 1000 + microseconds;
    const isSetBack = this.#lastTimestamp - timestamp > SET_BACK_US;
    this.#lastTimestamp = isSetBack ? timestamp : Math.max(this.#lastTimestamp + 1, timestamp);
    return this.#lastTimestamp;
  }

  /** Whether a datagram to this host stays on the machine. */
  isLocalHost(host: string): boolean {
    if (LOOPBACK_HOST.test(host) || ANY_HOST.test(host)) {
      return true;
    }
    if (this.nowMs - this.#hostsMs >= INTERFACES_LIFETIME_MS) {
      this.#hostsMs = this.nowMs;
      this.#hosts = this.#platform.datagrams.interfaces().map(({ address }) => hostOf(address));
    }
    return this.#hosts.includes(host);
  }

  /**
   * Logs that a key was accepted. It does so only once for each address, although every agent establishes and renews
   * its own sessions with that key.
   */
  onAccepted(peer: Peer, address: string): void {
    const isOwnDriver = peer === this.keyring.own?.peer && this.isLocalHost(hostOf(address));
    if (isOwnDriver || peer.noticeCount >= NOTICES_PER_KEY) {
      return;
    }
    const text = withFields`key accepted: key=${peer} role=${peer.role} address=${address}`;
    if (this.sharedKeys.noteText(text.text)) {
      peer.noticeCount++;
      this.#logger?.log(
        'KEY_ACCEPTED',
        peer.noticeCount < NOTICES_PER_KEY ? text : withFields`${text}. Further addresses may not be logged`,
      );
    }
  }

  onUnanswered({ address, port }: SocketAddress): void {
    const details = withFields`address=${address} port=${port}`;
    this.explain('SECURITY_NO_ANSWER', details);
    if (this.#logger !== undefined && this.explanations.hasExplained('SECURITY_NO_ANSWER', details.text)) {
      this.#unanswered.begin(details.text, this.#logger, 'SECURITY_NO_ANSWER');
    }
  }

  onAnswered({ address, port }: SocketAddress): void {
    const details = withFields`address=${address} port=${port}`;
    this.#unanswered.end(details.text, withFields`the peer has answered a handshake: ${details}`);
  }

  explain(subject: Subject, details: MessageText): void {
    this.explanations.explain(subject, this.nowMs, details);
  }

  refuse(subject: Subject, details: MessageText): void {
    this.counters.refused.increment();
    this.explain(subject, details);
  }
}
