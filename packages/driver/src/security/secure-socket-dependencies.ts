// SPDX-License-Identifier: Apache-2.0
/** The dependencies shared by one agent's secure sockets. */
import type { SECURITY_COUNTERS } from '@aeron/codecs/internal';
import {
  ActiveProblems,
  type Aead,
  type AtomicCounter,
  type ComponentLogger,
  type Cryptography,
  type MessageText,
  NS_PER_MS,
  type Platform,
  type SocketAddress,
  withFields,
} from '@aeron/core/internal';
import { type DropReason, DropReporter } from './drop-reporter.ts';
import { bucketFor, FloodGuard } from './flood-guard.ts';
import { Keyring, type PeerKey } from './keyring.ts';
import { KEY_GUESS_RATE } from './limits.ts';
import type { SharedKeys } from './shared-keys.ts';
import {
  canonicalHost,
  concatBytes,
  encodeString,
  getInt32,
  LOOPBACK_HOST_PATTERN,
  WILDCARD_HOST_PATTERN,
} from './wire.ts';

/** Large enough for a batch of 64 datagrams of the default length, or for one datagram of the maximum length. */
const ENCRYPT_BUFFER_LENGTH = 128 * 1024;
const DECRYPT_BUFFER_LENGTH = 65_536;
const MAX_BATCH_SIZE = 64;
const INTERFACE_CACHE_TTL_MS = 1000;
/** The maximum number of addresses for which a key's acceptance is logged. A peer can have very many addresses. */
const MAX_ACCEPTANCE_LOGS_PER_KEY = 64;
const CLOCK_RESET_THRESHOLD_US = 1_000_000;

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
  /** The port mappings, each as `externalPort:localPort`, as in `docker run -p`. */
  readonly publishedPorts?: readonly string[];
  readonly isPublishedToClients?: boolean;
}

/**
 * Returns the Noise prologue: data that must be identical on both sides for the handshake to succeed. It contains the
 * protocol version, the initiation's header, and the cluster name from the key file.
 */
export function prologueOf(header: Uint8Array, cluster: string): Uint8Array {
  return concatBytes(encodeString('aeron-ts udp 1'), header, encodeString(cluster));
}

export class SecureSocketDependencies {
  readonly crypto: Cryptography;
  readonly keyring: Keyring;
  readonly sharedKeys: SharedKeys;
  readonly counters: SecurityCounters;
  readonly dropReporter: DropReporter;
  readonly guard: FloodGuard;
  readonly publishedPorts: readonly string[];
  readonly isPublishedToClients: boolean;
  readonly keyGuessBucket = bucketFor(KEY_GUESS_RATE);
  readonly createAead: (key: Uint8Array) => Aead;
  /** Scratch buffers for outgoing and incoming datagrams. Their content is valid only during one call. */
  readonly encrypted = new Uint8Array(ENCRYPT_BUFFER_LENGTH);
  readonly encryptedLengths = new Int32Array(MAX_BATCH_SIZE);
  readonly decrypted = new Uint8Array(DECRYPT_BUFFER_LENGTH);
  /** Monotonic time of the duty cycle. Never negative. */
  nowMs = 0;
  readonly #platform: SecurityDependencies['platform'];
  readonly #logger: SecurityDependencies['logger'];
  readonly #startNs: number;
  readonly #unresponsivePeers = new ActiveProblems<string>();
  #lastTimestamp = 0;
  #localHosts: readonly string[] = [];
  #localHostsReadAtMs = Number.NEGATIVE_INFINITY;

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
    this.dropReporter = new DropReporter(onError);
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
    const hasClockSteppedBack = this.#lastTimestamp - timestamp > CLOCK_RESET_THRESHOLD_US;
    this.#lastTimestamp = hasClockSteppedBack ? timestamp : Math.max(this.#lastTimestamp + 1, timestamp);
    return this.#lastTimestamp;
  }

  /** Whether a datagram to this host stays on the machine. */
  isLocalHost(host: string): boolean {
    if (LOOPBACK_HOST_PATTERN.test(host) || WILDCARD_HOST_PATTERN.test(host)) {
      return true;
    }
    if (this.nowMs - this.#localHostsReadAtMs >= INTERFACE_CACHE_TTL_MS) {
      this.#localHostsReadAtMs = this.nowMs;
      this.#localHosts = this.#platform.datagrams.interfaces().map(({ address }) => canonicalHost(address));
    }
    return this.#localHosts.includes(host);
  }

  /** Logs that a key was accepted, only once per key and address across all agents and session renewals. */
  onAccepted(peer: PeerKey, address: string): void {
    const isOwnDriver = peer === this.keyring.ownKey?.peer && this.isLocalHost(canonicalHost(address));
    if (isOwnDriver || peer.acceptanceLogCount >= MAX_ACCEPTANCE_LOGS_PER_KEY) {
      return;
    }
    const text = withFields`key accepted: key=${peer} role=${peer.role} address=${address}`;
    if (this.sharedKeys.markLogged(text.text)) {
      peer.acceptanceLogCount++;
      this.#logger?.log(
        'KEY_ACCEPTED',
        peer.acceptanceLogCount < MAX_ACCEPTANCE_LOGS_PER_KEY
          ? text
          : withFields`${text}. Further addresses of this key might not be logged`,
      );
    }
  }

  onNoResponse({ address, port }: SocketAddress): void {
    const details = withFields`address=${address} port=${port}`;
    this.reportDrop('SECURITY_NO_RESPONSE', details);
    if (this.#logger !== undefined && this.dropReporter.hasReported('SECURITY_NO_RESPONSE', details.text)) {
      this.#unresponsivePeers.begin(details.text, this.#logger, 'SECURITY_NO_RESPONSE');
    }
  }

  onHandshakeResponse({ address, port }: SocketAddress): void {
    const details = withFields`address=${address} port=${port}`;
    this.#unresponsivePeers.end(details.text, withFields`the peer responded to a handshake: ${details}`);
  }

  reportDrop(reason: DropReason, details: MessageText): void {
    this.dropReporter.report(reason, this.nowMs, details);
  }

  reject(reason: DropReason, details: MessageText): void {
    this.counters.rejected.increment();
    this.reportDrop(reason, details);
  }
}
