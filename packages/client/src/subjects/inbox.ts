// SPDX-License-Identifier: Apache-2.0
/** What a subscription has received from one publisher, and the application has not read. No I/O. */
import type { AtomicBuffer } from '@aeron/core';
import { Queue } from '@aeron/core/internal';
import { allocateBlock } from '../subscription/message-copies.ts';
import { recordLength } from './frames.ts';
import { copyRecord, type Origin, type RecordMemory, type SubjectMessage, viewRecord } from './subject-message.ts';

const MIN_BLOCK_LENGTH = 256;
/** A message that the application keeps retains its block. Node's pool of buffers has the same length. */
const MAX_BLOCK_LENGTH = 8 * 1024;
/** The memory of an unread value, besides its subject and payload. */
const VALUE_OVERHEAD = 400;

/** Stands between two messages. */
export class Notice {
  readonly kind: 'gap' | 'caughtUp';
  readonly channel: string;

  constructor(kind: Notice['kind'], channel: string) {
    this.kind = kind;
    this.channel = channel;
  }
}

export interface Inbox {
  readonly unreadBytes: number;
  /** Copies whole records. */
  append(source: AtomicBuffer, start: number, end: number, origin: Origin): void;
  addNotice(notice: Notice): void;
  take(): SubjectMessage | Notice | undefined;
}

interface Block extends RecordMemory {
  start: number;
  end: number;
}

/**
 * Holds records in blocks that are never reused, so that a message can be a view of its record. The blocks belong to
 * one inbox, so unread records retain no memory of others.
 */
export class OrderedInbox implements Inbox {
  unreadBytes = 0;
  readonly #unread = new Queue<Block | Notice>();
  #last: Block | undefined;

  append(source: AtomicBuffer, start: number, end: number, origin: Origin): void {
    for (let offset = start; offset < end;) {
      const block = this.#blockFor(recordLength(source, offset), end - offset, origin);
      const limit = offset + block.buffer.capacity - block.end;
      let cut = end <= limit ? end : offset;
      while (cut < end && cut + recordLength(source, cut) <= limit) {
        cut += recordLength(source, cut);
      }
      if (block.start === block.end) {
        this.#unread.push(block);
      }
      block.buffer.putBytes(block.end, source, offset, cut - offset);
      block.end += cut - offset;
      offset = cut;
    }
    this.unreadBytes += end - start;
  }

  addNotice(notice: Notice): void {
    this.#unread.push(notice);
    this.#last = undefined;
  }

  take(): SubjectMessage | Notice | undefined {
    const block = this.#unread.at(0);
    if (block === undefined || block instanceof Notice) {
      this.#unread.shift();
      return block;
    }
    const { start } = block;
    const length = recordLength(block.buffer, start);
    block.start += length;
    this.unreadBytes -= length;
    if (block.start === block.end) {
      this.#unread.shift();
    }
    return viewRecord(block, start);
  }

  #blockFor(firstLength: number, totalLength: number, origin: Origin): Block {
    const last = this.#last;
    if (last?.origin === origin && last.end + firstLength <= last.buffer.capacity) {
      return last;
    }
    // The blocks grow with the traffic, because there may be very many quiet subscriptions.
    const grown = Math.min(Math.max(2 * (last?.buffer.capacity ?? 0), totalLength, MIN_BLOCK_LENGTH), MAX_BLOCK_LENGTH);
    const isShared = firstLength <= MAX_BLOCK_LENGTH / 2;
    const buffer = allocateBlock(isShared ? grown : firstLength);
    const memory = buffer.bytes.buffer;
    const block = { buffer, bytes: Buffer.from(memory), memory, origin, start: 0, end: 0 };
    this.#last = isShared ? block : undefined;
    return block;
  }
}

/** The unread messages of a subject: a value, a removal, or the final value and its removal. */
type Slot = SubjectMessage[];

/** Holds the newest value of each subject. A subject keeps its place when it changes again, so that none starves. */
export class LatestInbox implements Inbox {
  unreadBytes = 0;
  readonly #unread = new Queue<Slot | Notice>();
  /** The slots after the last gap. A later value must not move ahead of that gap. */
  readonly #slots = new Map<string, Slot>();

  append(source: AtomicBuffer, start: number, end: number, origin: Origin): void {
    for (let offset = start; offset < end; offset += recordLength(source, offset)) {
      const message = copyRecord(source, offset, origin);
      let slot = this.#slots.get(message.subject);
      if (slot === undefined) {
        slot = [];
        this.#slots.set(message.subject, slot);
        this.#unread.push(slot);
      }
      const finalValueCount = message.isRemoved && slot[0]?.isRemoved === false ? 1 : 0;
      while (slot.length > finalValueCount) {
        this.unreadBytes -= costOf(slot.pop() as SubjectMessage);
      }
      slot[finalValueCount] = message;
      this.unreadBytes += costOf(message);
    }
  }

  addNotice(notice: Notice): void {
    this.#unread.push(notice);
    if (notice.kind === 'gap') {
      this.#slots.clear();
    }
  }

  take(): SubjectMessage | Notice | undefined {
    const slot = this.#unread.at(0);
    if (slot === undefined || slot instanceof Notice) {
      this.#unread.shift();
      return slot;
    }
    const message = slot.shift() as SubjectMessage;
    this.unreadBytes -= costOf(message);
    if (slot.length === 0) {
      this.#unread.shift();
      if (this.#slots.get(message.subject) === slot) {
        this.#slots.delete(message.subject);
      }
    }
    return message;
  }
}

function costOf({ subject, data }: SubjectMessage): number {
  return subject.length + data.length + VALUE_OVERHEAD;
}
