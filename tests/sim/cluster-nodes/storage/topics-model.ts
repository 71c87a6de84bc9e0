// SPDX-License-Identifier: Apache-2.0
/** What the server must hold and what it may hold, now or at a position of its log. */
import type { Message, Topic, TopicClient } from '@aeron/topics';

export const VALUE_LENGTH = 3000;
const READER_COUNT = 8;
/** Retention by size deletes an eighth at a time, and a message has some bytes besides its value. */
const SURELY_KEPT_FRACTION = 0.5;

export interface Write {
  readonly serial: number;
  /** Its entry of the log ends after this position. */
  readonly afterPosition: number;
  /** Its entry ends at or before that position. Undefined while its outcome is unknown. */
  stored?: { readonly offset: number; readonly position: number } | undefined;
}

export function contentOf(serial: number): Buffer {
  return Buffer.alloc(VALUE_LENGTH, `${serial} `);
}

export class TopicsModel {
  /** The writes of each topic, by their serial numbers. */
  readonly topics = new Map<string, Map<number, Write>>();
  readonly deletedTopics = new Set<string>();

  /** The state at a position. No topic may have been created or deleted since. */
  at(position: number): TopicsModel {
    const copy = new TopicsModel();
    for (const [name, writes] of this.topics) {
      const kept = [...writes.values()]
        .filter(({ afterPosition }) => afterPosition < position)
        .map((write) => ({ ...write, stored: (write.stored?.position ?? 0) <= position ? write.stored : undefined }));
      copy.topics.set(name, new Map(kept.map((write) => [write.serial, write])));
    }
    for (const name of this.deletedTopics) {
      copy.deletedTopics.add(name);
    }
    return copy;
  }

  /** A command has reported that these messages are lost. */
  giveUp(name: string, isLost: (stored: NonNullable<Write['stored']>) => boolean): void {
    for (const write of this.topics.get(name)?.values() ?? []) {
      write.stored = write.stored && isLost(write.stored) ? undefined : write.stored;
    }
  }

  /** Reads all topics. @throws Error if one differs; CallError if one can't be read. */
  async compare(client: Pick<TopicClient, 'topic' | 'topics'>): Promise<void> {
    const names = (await client.topics()).map(({ name }) => name);
    const missing = [...this.topics.keys()].filter((name) => !names.includes(name));
    const undead = names.filter((name) => this.deletedTopics.has(name));
    if (missing.length + undead.length > 0) {
      throw new Error(`the server has other topics: missing=${missing} deleted=${undead}`);
    }
    for (const [name, writes] of this.topics) {
      await compareTopic(await client.topic(name, { create: false }), writes);
    }
  }
}

/** With the short terms of the simulation, one reader gets one message for each round trip. */
async function readInSlices(topic: Topic, firstOffset: number, nextOffset: number): Promise<Message[]> {
  const messages: Message[] = [];
  const offsetAt = (index: number): number =>
    firstOffset + Math.floor(((nextOffset - firstOffset) * index) / READER_COUNT);
  const readSlice = async (_: unknown, index: number): Promise<void> => {
    for await (const message of topic.read({
      from: { offset: offsetAt(index) },
      end: { offset: offsetAt(index + 1) },
    })) {
      messages.push(message);
    }
  };
  await Promise.all(Array.from({ length: READER_COUNT }, readSlice));
  return messages;
}

async function compareTopic(topic: Topic, writes: ReadonlyMap<number, Write>): Promise<void> {
  const { firstOffset, nextOffset, maxBytes, bytes } = await topic.info();
  const seen = new Set<number>();
  for (const { offset, value } of await readInSlices(topic, firstOffset, nextOffset)) {
    const serial = Number.parseInt(value.toString('latin1', 0, 12), 10);
    const write = writes.get(serial);
    if (!write || seen.has(serial) || !value.equals(contentOf(serial)) || (write.stored?.offset ?? offset) !== offset) {
      throw new Error(`a message does not belong here: topic=${topic.name} offset=${offset} serial=${serial}`);
    }
    seen.add(serial);
  }
  const keptOffset = maxBytes !== null && bytes >= SURELY_KEPT_FRACTION * maxBytes ? firstOffset : 0;
  const lost = [...writes.values()].filter(
    ({ serial, stored }) => stored !== undefined && stored.offset >= keptOffset && !seen.has(serial),
  );
  if (lost.length > 0) {
    throw new Error(`messages are lost: topic=${topic.name} count=${lost.length} first=${JSON.stringify(lost[0])}`);
  }
}
