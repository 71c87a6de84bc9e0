// SPDX-License-Identifier: Apache-2.0
/**
 * The keys in memory that all agents of a driver share. The memory is private to the process, and not backed by a file.
 * The native-resource agent writes it.
 *
 *     0 lock   4 version   8 length   16 hints (4 × 4,096)   hashes of logged messages (4 × 4,096)
 *     then the private key and the lines of the peers file
 *
 * No agent waits for the lock. An agent that finds it taken retries at the next tick.
 */

import type { SECURITY_COUNTERS } from '@aeron/codecs/internal';
import { formatPeer, parsePeers } from '@aeron/codecs/internal';
import { fnv1a } from '@aeron/core/internal';
import { KEY_FILE_LENGTH_MAX, type KeyPaths, type Keys } from './key-files.ts';
import { encodeString } from './wire.ts';

const LOCK_INDEX = 0;
const WRITE_COUNT_INDEX = 1;
const TEXT_LENGTH_INDEX = 2;
const HINTS_START_INDEX = 4;
const SLOT_COUNT = 4096;
const LOG_HASHES_START_INDEX = HINTS_START_INDEX + SLOT_COUNT;
const TEXT_OFFSET = 4 * (LOG_HASHES_START_INDEX + SLOT_COUNT);

export class SharedKeys {
  readonly memory: SharedArrayBuffer;
  readonly #words: Int32Array;
  readonly #text: Uint8Array;
  #lastSeenWriteCount = 0;

  constructor(memory = new SharedArrayBuffer(TEXT_OFFSET + 2 * KEY_FILE_LENGTH_MAX)) {
    this.memory = memory;
    this.#words = new Int32Array(memory, 0, LOG_HASHES_START_INDEX + SLOT_COUNT);
    this.#text = new Uint8Array(memory, TEXT_OFFSET);
  }

  /** Publishes the keys to all agents. @returns false if the lock is taken. */
  write({ privateKey, cluster, peers }: Keys): boolean {
    const words = this.#words;
    if (Atomics.compareExchange(words, LOCK_INDEX, 0, 1) !== 0) {
      return false;
    }
    const bytes = encodeString([privateKey, cluster, ...peers.map(formatPeer)].join('\n'));
    this.#text.set(bytes);
    Atomics.store(words, TEXT_LENGTH_INDEX, bytes.length);
    Atomics.add(words, WRITE_COUNT_INDEX, 1);
    Atomics.store(words, LOCK_INDEX, 0);
    return true;
  }

  /** @returns the keys; undefined if they are unchanged since this object's last read, or if the lock is taken. */
  readIfChanged(): Keys | undefined {
    const words = this.#words;
    if (
      Atomics.load(words, WRITE_COUNT_INDEX) === this.#lastSeenWriteCount ||
      Atomics.compareExchange(words, LOCK_INDEX, 0, 1) !== 0
    ) {
      return undefined;
    }
    const bytes = this.#text.slice(0, Atomics.load(words, TEXT_LENGTH_INDEX));
    this.#lastSeenWriteCount = Atomics.load(words, WRITE_COUNT_INDEX);
    Atomics.store(words, LOCK_INDEX, 0);
    const [privateKey = '', cluster = '', ...lines] = new TextDecoder().decode(bytes).split('\n');
    return { privateKey, cluster, peers: parsePeers(lines.join('\n')).peers };
  }

  /** Records the key that a host used, so that handshakes with that host try it first. A wrong hint only costs time. */
  putKeyHint(host: string, keyId: number): void {
    Atomics.store(this.#words, HINTS_START_INDEX + slotOf(hashOf(host)), keyId);
  }

  keyHintFor(host: string): number {
    return Atomics.load(this.#words, HINTS_START_INDEX + slotOf(hashOf(host)));
  }

  /**
   * Records that a message is being logged.
   * @returns true if no agent has logged the message yet, or if another message has since overwritten its slot.
   */
  markLogged(text: string): boolean {
    const hash = hashOf(text);
    return Atomics.exchange(this.#words, LOG_HASHES_START_INDEX + slotOf(hash), hash) !== hash;
  }
}

function hashOf(text: string): number {
  return fnv1a(0, encodeString(text));
}

function slotOf(hash: number): number {
  return (hash ^ (hash >>> 16)) & (SLOT_COUNT - 1);
}

export type CounterName = keyof typeof SECURITY_COUNTERS;

/** The state that a driver's agents share when transport security is enabled. It can be sent to a worker thread. */
export interface SharedSecurity {
  readonly paths: KeyPaths;
  readonly keyMemory: SharedArrayBuffer;
  readonly counterIds: Readonly<Record<CounterName, number>>;
}
