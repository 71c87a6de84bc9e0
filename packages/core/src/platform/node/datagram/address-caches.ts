// SPDX-License-Identifier: Apache-2.0
/**
 * Caches that convert between the kernel's sockaddr records and address strings.
 *
 * @hot
 */

import type { SocketAddress } from '../../platform.ts';
import { AF_INET, type NativeSockets, Sockaddr } from '../native/native-sockets.ts';
import { NativeBlock } from './native-block.ts';
import { ADDRESS_TEXT_LENGTH, type SockaddrCodec } from './sockaddr-codec.ts';

// Converts the source addresses of datagrams to strings. There are only a few distinct addresses, so each string is
// created once and cached. The sockaddr records are compared as 32-bit words, and only an unknown address is decoded.

/** The maximum number of cached address strings per address family. A full cache is cleared. */
const MAX_CACHED_SOURCES = 4096;
const IPV6_WORDS = [2, 3, 4, 5, 6] as const; // 32-bit words of a sockaddr_in6 that hold the address and the scope id
const [WORD_2, WORD_3, WORD_4, WORD_5, WORD_6] = IPV6_WORDS;

export class SourceAddressCache {
  readonly #codec: SockaddrCodec;
  readonly #scratch: NativeBlock;
  readonly #ipv4: Map<number, string>;
  readonly #ipv6: Map<string, string>;
  readonly #lastIPv6: Int32Array;
  #lastIPv6Text: string;
  #lastIPv4: number;
  #lastIPv4Text: string;

  constructor(native: NativeSockets, codec: SockaddrCodec) {
    this.#codec = codec;
    this.#scratch = new NativeBlock(native, ADDRESS_TEXT_LENGTH);
    this.#ipv4 = new Map();
    this.#ipv6 = new Map();
    this.#lastIPv6 = new Int32Array(IPV6_WORDS.length);
    this.#lastIPv6Text = '::';
    this.#lastIPv4 = 0;
    this.#lastIPv4Text = '0.0.0.0';
  }

  /** Returns the IP address in the sockaddr record at `offset`, as a string. */
  textOf(block: NativeBlock, offset: number): string {
    if (block.getUint16(offset + Sockaddr.FAMILY) !== AF_INET) {
      return this.#formatIPv6(block, offset);
    }
    const address = block.getInt32(offset + Sockaddr.IPV4_ADDRESS);
    if (address !== this.#lastIPv4) {
      this.#lastIPv4Text = this.#ipv4.get(address) ?? this.#cacheIPv4(block, offset, address);
      this.#lastIPv4 = address;
    }
    return this.#lastIPv4Text;
  }

  #formatIPv6(block: NativeBlock, offset: number): string {
    const last = this.#lastIPv6;
    const isSameAsLast =
      block.getInt32(offset + 4 * WORD_2) === last[0] &&
      block.getInt32(offset + 4 * WORD_3) === last[1] &&
      block.getInt32(offset + 4 * WORD_4) === last[2] &&
      block.getInt32(offset + 4 * WORD_5) === last[3] &&
      block.getInt32(offset + 4 * WORD_6) === last[4];
    return isSameAsLast ? this.#lastIPv6Text : this.#lookUpIPv6(block, offset);
  }

  /** @cold */
  #cacheIPv4(block: NativeBlock, offset: number, address: number): string {
    if (this.#ipv4.size >= MAX_CACHED_SOURCES) {
      this.#ipv4.clear();
    }
    const text = this.#codec.decodeAddress(block, offset, this.#scratch);
    this.#ipv4.set(address, text);
    return text;
  }

  /** @cold */
  #lookUpIPv6(block: NativeBlock, offset: number): string {
    const words = IPV6_WORDS.map((word) => block.getInt32(offset + 4 * word));
    const key = words.join();
    let text = this.#ipv6.get(key);
    if (text === undefined) {
      if (this.#ipv6.size >= MAX_CACHED_SOURCES) {
        this.#ipv6.clear();
      }
      text = this.#codec.decodeAddress(block, offset, this.#scratch);
      this.#ipv6.set(key, text);
    }
    this.#lastIPv6.set(words);
    this.#lastIPv6Text = text;
    return text;
  }
}

// Caches the sockaddr records of target addresses. Callers pass the same address objects repeatedly, so each one is
// encoded once and looked up by object identity.

/** Maximum number of cached target addresses. When the cache is full, the oldest entry is evicted. */
const MAX_CACHED_TARGETS = 4096;

/** Caches encoded target addresses for all sockets of a thread. */
export class SockaddrCache {
  readonly #codec: SockaddrCodec;
  readonly #block: NativeBlock;
  readonly #offsets: Map<SocketAddress, number>;
  readonly #targets: (SocketAddress | undefined)[];
  #nextSlot: number;

  constructor(native: NativeSockets, codec: SockaddrCodec) {
    this.#codec = codec;
    this.#block = new NativeBlock(native, MAX_CACHED_TARGETS * Sockaddr.LENGTH);
    this.#offsets = new Map();
    this.#targets = [];
    this.#nextSlot = 0;
  }

  /**
   * Stores a pointer to the native socket address of `target` in `registers[register]`. The pointer is valid until the
   * next call.
   *
   * @throws Error unless the target's IP address is numeric.
   */
  putAddressPointer(target: SocketAddress, registers: Float64Array, register: number): void {
    registers[register] = this.#block.address + (this.#offsets.get(target) ?? this.#add(target));
  }

  /** @cold */
  #add(target: SocketAddress): number {
    const slot = this.#nextSlot;
    const offset = slot * Sockaddr.LENGTH;
    const evicted = this.#targets[slot];
    if (evicted !== undefined) {
      this.#offsets.delete(evicted);
      this.#targets[slot] = undefined;
    }
    this.#codec.encode(this.#block, offset, target);
    this.#nextSlot = (slot + 1) % MAX_CACHED_TARGETS;
    this.#targets[slot] = target;
    this.#offsets.set(target, offset);
    return offset;
  }
}
