// SPDX-License-Identifier: Apache-2.0
/**
 * Bounds the work for handshakes, as WireGuard does. The field mac1 proves that the sender knows the receiver's public
 * key. Under load, mac2 must also prove that the sender can receive at its address: mac2 is computed from a cookie that
 * was sent to that address. Neither check creates state.
 */
import { type Cryptography, TokenBucket } from '@aeron/core/internal';
import { hasMac, mac1Of, macOf } from './handshake-macs.ts';
import type { PeerKey } from './keyring.ts';
import {
  COOKIE_HANDSHAKE_RATE,
  COOKIE_LIFETIME_MS,
  COOKIE_REPLY_RATE,
  COOKIELESS_HANDSHAKE_RATE,
  FAILED_HANDSHAKE_COST,
  HANDSHAKE_BURST,
  HANDSHAKE_RATE_PER_ADDRESS,
  MAC_CHECK_RATE,
  MAC_CHECK_RATE_PER_SOURCE,
  RESERVED_HANDSHAKE_RATE,
  SOURCE_COOKIE_REPLY_RATE,
} from './limits.ts';
import { linkName } from './link.ts';
import { KEY_LENGTH } from './noise.ts';
import {
  COOKIE_SALT_LENGTH,
  canonicalHost,
  concatBytes,
  encodeString,
  getInt32,
  header,
  INITIATION_MAC2_OFFSET,
  IPV4_MAPPED_PREFIX,
  Kind,
} from './wire.ts';

/**
 * A token bucket holds at least this many milliseconds' worth of tokens. An idle agent can sleep this long, and then
 * needs tokens for all the datagrams that have queued up.
 */
const BURST_MS = 20;
const WINDOW_MS = 100;
const CHECKS_PER_WINDOW = (MAC_CHECK_RATE_PER_SOURCE * WINDOW_MS) / 1000;
const COOKIES_PER_WINDOW = (SOURCE_COOKIE_REPLY_RATE * WINDOW_MS) / 1000;
const KNOWN_ADDRESSES_MAX = 65_536;

export function bucketFor(perSecond: number): TokenBucket {
  return new TokenBucket(perSecond, Math.max(HANDSHAKE_BURST, (perSecond * BURST_MS) / 1000));
}

/** The rate limits on mac1 checks and cookie replies for one class of sources, such as unknown or connected peers. */
class RateLimitClass {
  readonly checks = bucketFor(MAC_CHECK_RATE);
  readonly cookieReplies = bucketFor(COOKIE_REPLY_RATE);
  readonly reserved: TokenBucket | undefined;

  constructor(reserved?: TokenBucket) {
    this.reserved = reserved;
  }
}

/** The usage of one address and UDP port in the current `WINDOW_MS` period. */
interface SourceUsage {
  checkCount: number;
  cookieReplyCount: number;
  /** The source's cookie, once it is computed. */
  cookie: Uint8Array | undefined;
}

export class FloodGuard {
  readonly #limitClasses = {
    unknownAddress: new RateLimitClass(),
    knownAddress: new RateLimitClass(bucketFor(RESERVED_HANDSHAKE_RATE)),
    connected: new RateLimitClass(bucketFor(RESERVED_HANDSHAKE_RATE)),
  };
  readonly #knownAddresses = new Set<string>();
  readonly #crypto: Cryptography;
  readonly #cookielessBucket = bucketFor(COOKIELESS_HANDSHAKE_RATE);
  readonly #withCookieBucket = bucketFor(COOKIE_HANDSHAKE_RATE);
  /** The number of handshakes per host in the current second. The map is bounded, because adding is rate limited. */
  readonly #countsByHost = new Map<string, number>();
  /**
   * The sources whose initiations were checked in the current `WINDOW_MS` period, by address and UDP port. The map is
   * bounded, because adding an entry is rate limited.
   */
  readonly #sources = new Map<string, SourceUsage>();
  #windowIndex = 0;
  #currentSecond = 0;
  #secret: Uint8Array | undefined;
  #secretMs = 0;

  constructor(crypto: Cryptography) {
    this.#crypto = crypto;
  }

  /** Records the address of a peer that has established a session. */
  recordPeerAddress(address: string): void {
    if (this.#knownAddresses.size >= KNOWN_ADDRESSES_MAX) {
      this.#knownAddresses.clear();
    }
    this.#knownAddresses.add(address);
  }

  limitClassOf(address: string, isPeerPort: boolean): RateLimitClass {
    if (!this.#knownAddresses.has(address)) {
      return this.#limitClasses.unknownAddress;
    }
    return isPeerPort ? this.#limitClasses.connected : this.#limitClasses.knownAddress;
  }

  /**
   * Whether the rate limits allow verifying an initiation's mac1. Each source also has its own quota, so that one
   * source can't use up the budget of its `RateLimitClass`.
   */
  mayVerifyMac1(limitClass: RateLimitClass, address: string, port: number, nowMs: number): boolean {
    if (this.#windowIndex !== Math.floor(nowMs / WINDOW_MS)) {
      this.#windowIndex = Math.floor(nowMs / WINDOW_MS);
      this.#sources.clear();
    }
    const name = linkName(address, port);
    const source = this.#sources.get(name) ?? { checkCount: 0, cookieReplyCount: 0, cookie: undefined };
    if (source.checkCount >= CHECKS_PER_WINDOW || !limitClass.checks.take(nowMs)) {
      return false;
    }
    source.checkCount++;
    this.#sources.set(name, source);
    return true;
  }

  /** Whether the rate limits allow a cookie reply to an initiation that has just passed `mayVerifyMac1`. */
  maySendCookie(limitClass: RateLimitClass, address: string, port: number, nowMs: number): boolean {
    const source = this.#sources.get(linkName(address, port));
    if (
      source === undefined ||
      source.cookieReplyCount >= COOKIES_PER_WINDOW ||
      !limitClass.cookieReplies.take(nowMs)
    ) {
      return false;
    }
    source.cookieReplyCount++;
    return true;
  }

  /** Charges extra tokens for a failed handshake. Call it if a processed initiation was not from a trusted peer. */
  onFailedHandshake(): void {
    this.#cookielessBucket.charge(FAILED_HANDSHAKE_COST - 1);
  }

  /** Decides what to do with an initiation. @param initiation a datagram whose mac1 is valid. */
  admit(
    initiation: Uint8Array,
    limitClass: RateLimitClass,
    address: string,
    port: number,
    nowMs: number,
  ): 'read' | 'send-cookie' | 'drop' {
    if (this.#cookielessBucket.take(nowMs)) {
      return 'read';
    }
    if (!hasMac(this.#crypto, this.#cookieFor(address, port, nowMs), initiation, INITIATION_MAC2_OFFSET)) {
      return 'send-cookie';
    }
    if (this.#currentSecond !== Math.floor(nowMs / 1000)) {
      this.#currentSecond = Math.floor(nowMs / 1000);
      this.#countsByHost.clear();
    }
    const host = canonicalHost(address);
    // Count IPv6 sources by their /64 prefix, because one machine can use all addresses of such a network.
    const hostKey = host.startsWith(IPV4_MAPPED_PREFIX) ? host : host.slice(0, 16);
    const count = this.#countsByHost.get(hostKey) ?? 0;
    if (
      count >= HANDSHAKE_RATE_PER_ADDRESS ||
      !(this.#withCookieBucket.take(nowMs) || limitClass.reserved?.take(nowMs))
    ) {
      return 'drop';
    }
    this.#countsByHost.set(hostKey, count + 1);
    return 'read';
  }

  /**
   * Builds the cookie reply, which is shorter than the initiation. A random salt gives each reply its own encryption
   * key, and takes the place of WireGuard's long random nonce.
   */
  cookieReply(ownKey: PeerKey, initiation: Uint8Array, address: string, port: number, nowMs: number): Uint8Array {
    const crypto = this.#crypto;
    const salt = crypto.randomBytes(COOKIE_SALT_LENGTH);
    const cookie = this.#cookieFor(address, port, nowMs);
    const encrypted = crypto.encrypt(crypto.hmac(ownKey.cookieKey, salt), 0, mac1Of(initiation), cookie);
    return concatBytes(header(Kind.COOKIE, getInt32(initiation, 0)), salt, encrypted);
  }

  #cookieFor(address: string, port: number, nowMs: number): Uint8Array {
    if (this.#secret === undefined || nowMs - this.#secretMs >= COOKIE_LIFETIME_MS) {
      this.#secret = this.#crypto.randomBytes(KEY_LENGTH);
      this.#secretMs = nowMs;
    }
    const name = linkName(address, port);
    const source = this.#sources.get(name);
    const cookie = source?.cookie ?? macOf(this.#crypto, this.#secret, encodeString(name));
    if (source !== undefined) {
      source.cookie = cookie;
    }
    return cookie;
  }
}
