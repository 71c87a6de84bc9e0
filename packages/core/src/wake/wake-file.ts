// SPDX-License-Identifier: Apache-2.0
/**
 * The folder `wake` in the directory of a driver, which the reference ignores. It has one doorbell for each sleeper, and
 * a mapped file. The driver creates all of them, so clients need the same permissions as for the CnC file.
 *
 *     version │ named topics │ topics of counters │ ids of clients that signal │ per sleeper: state, signalled keys
 */

import { isAeronError } from '../base/aeron-error.ts';
import type { CountersReader } from '../counters/counters-reader.ts';
import type { BellPush, MappedFile, Platform } from '../platform/ports.ts';
import {
  ASLEEP,
  AWAKE,
  type Berth,
  KEY_COUNT,
  NO_TOPIC,
  SIGNALLED,
  SLEEPER_COUNT,
  TOPIC_LENGTH,
  Topic,
  type TopicFile,
} from './wait-queue.ts';

export const WAKE_DIRECTORY = 'wake';

/** `events`: for all clients. The others: for an agent of the driver. */
const TOPIC_NAMES = ['events', 'conductor', 'sender', 'receiver', 'native'] as const;
export type TopicName = (typeof TOPIC_NAMES)[number];

/** Also covers the topics in logs. A client that finds another version polls. */
const WAKE_FILE_VERSION = 1;
const COUNTER_TOPIC_COUNT = 512;
const CLIENT_COUNT = 1024;
const KEY_WORDS = KEY_COUNT >> 5;
/** All in words. */
const LINE = TOPIC_LENGTH >> 2;
const CLIENTS = (1 + TOPIC_NAMES.length + COUNTER_TOPIC_COUNT) * LINE;
const SLEEPERS = CLIENTS + CLIENT_COUNT;
const SLEEPER_WORDS = LINE + KEY_WORDS;
const FILE_WORDS = SLEEPERS + SLEEPER_COUNT * SLEEPER_WORDS;

type Ports = Pick<Platform, 'files' | 'mapper' | 'doorbells'>;

export class WakeFile implements TopicFile {
  /** Canonical path of the folder. */
  readonly directory: string;
  readonly #ports: Ports;
  readonly #mapped: MappedFile;
  readonly #words: Int32Array;
  readonly #pushes = Array.from<BellPush | undefined>({ length: SLEEPER_COUNT });
  #userCount = 1;

  private constructor(ports: Ports, directory: string, mapped: MappedFile) {
    this.directory = directory;
    this.#ports = ports;
    this.#mapped = mapped;
    this.#words = new Int32Array(mapped.memory, mapped.memoryOffset, FILE_WORDS);
  }

  /** @returns undefined if there can be no doorbells here. @throws AeronError STORAGE_SPACE, FILE_ACCESS. */
  static create(ports: Ports, aeronDirectory: string): WakeFile | undefined {
    const directory = `${ports.files.canonical(aeronDirectory)}/${WAKE_DIRECTORY}`;
    ports.files.createDirectories(directory);
    for (let slot = 0; slot < SLEEPER_COUNT; slot++) {
      if (ports.doorbells?.create(`${directory}/${slot}`) !== true) {
        return undefined;
      }
    }
    const mapped = ports.mapper.create(`${directory}/wake.dat`, FILE_WORDS * 4, { sparse: false });
    const file = new WakeFile(ports, directory, mapped);
    for (const name of TOPIC_NAMES) {
      namedTopic(file, name).isAnnounced = true;
    }
    file.#words[0] = WAKE_FILE_VERSION;
    return file;
  }

  /** @returns undefined if the driver wakes nobody, or if this process can't take part. */
  static open(ports: Ports, aeronDirectory: string): WakeFile | undefined {
    const directory = `${ports.files.canonical(aeronDirectory)}/${WAKE_DIRECTORY}`;
    const probe = ports.doorbells?.open(`${directory}/0`);
    probe?.close();
    const mapped = probe && tryMap(ports, `${directory}/wake.dat`);
    if (
      mapped?.length === FILE_WORDS * 4 &&
      new Int32Array(mapped.memory, mapped.memoryOffset, 1)[0] === WAKE_FILE_VERSION
    ) {
      return new WakeFile(ports, directory, mapped);
    }
    mapped?.unmap();
    return undefined;
  }

  topicAt(index: number, token?: number): Topic {
    const start = (1 + index) * LINE;
    // The keys count down, because those of logs count up.
    return new Topic(this, this.#words.subarray(start, start + LINE), ~index, token);
  }

  /** Tells the driver that this client signals. Call it before each command, since clients can share an entry. */
  declareClient(clientId: number): void {
    this.#words[CLIENTS + (clientId & (CLIENT_COUNT - 1))] = ~clientId;
  }

  isClientDeclared(clientId: number): boolean {
    return this.#words[CLIENTS + (clientId & (CLIENT_COUNT - 1))] === ~clientId;
  }

  /** Claims a free doorbell. Its user must close both doorbell and file. @returns undefined if all are in use. */
  claim(): Berth | undefined {
    for (let slot = 0; slot < SLEEPER_COUNT && this.#userCount > 0; slot++) {
      const doorbell = this.#ports.doorbells?.claim(`${this.directory}/${slot}`);
      if (doorbell !== undefined) {
        this.#userCount++;
        return { file: this, slot, doorbell, words: this.#words, stateIndex: SLEEPERS + slot * SLEEPER_WORDS };
      }
    }
    return undefined;
  }

  /** Passes a key to a sleeper. Only the first key after it fell asleep costs a system call. */
  wake(slot: number, key: number): void {
    if (this.#userCount <= 0) {
      return;
    }
    const state = SLEEPERS + slot * SLEEPER_WORDS;
    Atomics.or(this.#words, state + LINE + (key >> 5), 1 << key);
    if (Atomics.exchange(this.#words, state, SIGNALLED) === ASLEEP) {
      this.#pushes[slot] ??= this.#ports.doorbells?.open(`${this.directory}/${slot}`);
      this.#pushes[slot]?.ring();
    }
  }

  /** @returns false if there are keys to take first. */
  fallAsleep(slot: number): boolean {
    const before = Atomics.compareExchange(this.#words, SLEEPERS + slot * SLEEPER_WORDS, AWAKE, ASLEEP);
    return before === AWAKE || before === ASLEEP;
  }

  /** Marks the sleeper as awake, and passes on its keys. @returns whether it was signalled. */
  takeKeys(slot: number, onKey: (key: number) => void): boolean {
    const words = this.#words;
    const state = SLEEPERS + slot * SLEEPER_WORDS;
    if (words[state] === AWAKE || Atomics.exchange(words, state, AWAKE) === ASLEEP) {
      return false;
    }
    for (let i = 0; i < KEY_WORDS; i++) {
      const index = state + LINE + i;
      // The exchange of the state has acquired the keys, so a plain load is enough.
      let bits = words[index] === 0 ? 0 : Atomics.exchange(words, index, 0);
      for (; bits !== 0; bits &= bits - 1) {
        onKey((i << 5) + 31 - Math.clz32(bits & -bits));
      }
    }
    return true;
  }

  /** The last user releases the file. */
  close(): void {
    if (--this.#userCount === 0) {
      for (const push of this.#pushes) {
        push?.close();
      }
      this.#mapped.unmap();
    }
  }
}

export function namedTopic(file: WakeFile | undefined, name: TopicName): Topic {
  return file?.topicAt(TOPIC_NAMES.indexOf(name)) ?? NO_TOPIC;
}

/** Changes of a counter. Its writer announces the topic. If two counters share a topic, readers of the older one poll. */
export function counterTopic(file: WakeFile | undefined, counters: CountersReader, counterId: number): Topic {
  const index = TOPIC_NAMES.length + (counterId & (COUNTER_TOPIC_COUNT - 1));
  return file?.topicAt(index, (counters.getCounterRegistrationId(counterId) << 1) | 1) ?? NO_TOPIC;
}

/** For the writer of the counter, who then must signal each change. */
export function announcedCounterTopic(file: WakeFile | undefined, counters: CountersReader, counterId: number): Topic {
  const topic = counterTopic(file, counters, counterId);
  topic.isAnnounced = true;
  return topic;
}

function tryMap({ mapper }: Ports, path: string): MappedFile | undefined {
  try {
    return mapper.map(path, { access: 'read-write' });
  } catch (error) {
    if (isAeronError(error)) {
      return undefined;
    }
    throw error;
  }
}
