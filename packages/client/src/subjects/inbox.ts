// SPDX-License-Identifier: Apache-2.0
/** What a subscription has received from one publisher, and the application has not read. No I/O. */
import { AtomicBuffer } from '@aeron/core';
import { Queue } from '@aeron/core/internal';
import { Flag, type Frame, RECORD_HEADER_LENGTH, recordLength } from './frames.ts';
import { RecordQueue } from './record-queue.ts';
import { copyRecord, SubjectMessage } from './subject-message.ts';

/** The most that an ordered subscription takes from a publisher before the application reads it. */
const CREDIT = 4 * 1024 * 1024;
const VALUE_OVERHEAD = 256;
const MAX_LATEST_BYTES = 256 * 1024 * 1024;
/** Beyond this number, unread values get their own memory, because each could retain a block of copies. */
const MAX_SHARED_VALUES = 256;

/** A record without a subject stands for a gap. */
const GAP_RECORD = new AtomicBuffer(Uint8Array.of(RECORD_HEADER_LENGTH, 0, 0, 0, 0, 0));

export const GAP: unique symbol = Symbol('gap');

/** What an inbox asks of its publisher. */
export interface InboxSource {
  grant(credit: number): void;
  subscribe(): void;
}

export interface Inbox {
  /** @returns the credit for a new SUBSCRIBE frame, which replaces all earlier credit. */
  renewCredit(): number;
  /** Notes that messages may be missing, because the publisher was unreachable. */
  onInterrupted(): void;
  onStart(frame: Frame): void;
  onRecords(frame: Frame): void;
  take(): SubjectMessage | typeof GAP | undefined;
}

export class OrderedInbox implements Inbox {
  readonly #source: InboxSource;
  readonly #records = new RecordQueue();
  #endsWithGap = false;
  #readBytes = 0;

  constructor(source: InboxSource) {
    this.#source = source;
  }

  renewCredit(): number {
    this.#readBytes = 0;
    return CREDIT - this.#records.length;
  }

  onInterrupted(): void {
    if (!this.#endsWithGap || this.#records.length === 0) {
      this.#records.append(GAP_RECORD, 0, RECORD_HEADER_LENGTH);
      this.#endsWithGap = true;
    }
  }

  onStart({ flags }: Frame): void {
    if ((flags & Flag.GAP) !== 0) {
      this.onInterrupted();
    }
  }

  onRecords({ buffer, bodyOffset, bodyLength }: Frame): void {
    this.#records.append(buffer, bodyOffset, bodyLength);
    this.#endsWithGap = false;
  }

  take(): SubjectMessage | typeof GAP | undefined {
    const records = this.#records;
    const { length } = records;
    if (length === 0) {
      return undefined;
    }
    const message = records.shift();
    if (message.subject === '') {
      return GAP;
    }
    this.#readBytes += length - records.length;
    if (this.#readBytes >= CREDIT / 4) {
      this.#source.grant(this.#readBytes);
      this.#readBytes = 0;
    }
    return message;
  }
}

export class LatestInbox implements Inbox {
  readonly #source: InboxSource;
  readonly #order = new Queue<string>();
  readonly #unread = new Map<string, SubjectMessage>();
  #unreadBytes = 0;
  /** The subjects that exist. Undefined unless the publisher keeps them. */
  #existing: Set<string> | undefined;
  /** The subjects from before a START. Those that are not among its kept values were removed in the meantime. */
  #unconfirmed = new Set<string>();
  #keptCountToCome = 0;
  /** Whether the publisher, or this inbox, has discarded values that nothing replaces. */
  #lostAt: 'publisher' | 'inbox' | undefined;

  constructor(source: InboxSource) {
    this.#source = source;
  }

  renewCredit(): number {
    return 0;
  }

  onInterrupted(): void {
    // The next values replace those that were missed.
  }

  onStart({ flags, value }: Frame): void {
    const keepsLast = (flags & Flag.KEEPS_LAST) !== 0;
    if ((flags & Flag.GAP) !== 0 && !keepsLast) {
      this.#lostAt ??= 'publisher';
    }
    this.#unconfirmed = this.#unconfirmed.union(this.#existing ?? new Set());
    this.#existing = keepsLast ? new Set() : undefined;
    this.#keptCountToCome = value;
    this.#removeUnconfirmed();
  }

  onRecords({ buffer, bodyOffset, bodyLength }: Frame): void {
    for (let offset = bodyOffset; offset < bodyOffset + bodyLength; offset += recordLength(buffer, offset)) {
      const message = copyRecord(buffer, offset, this.#unread.size > MAX_SHARED_VALUES);
      this.#put(message);
      if (message.isRemoved) {
        this.#existing?.delete(message.subject);
      } else {
        this.#existing?.add(message.subject);
      }
      if (this.#keptCountToCome > 0) {
        this.#keptCountToCome--;
        this.#unconfirmed.delete(message.subject);
        this.#removeUnconfirmed();
      }
    }
  }

  take(): SubjectMessage | typeof GAP | undefined {
    if (this.#lostAt !== undefined) {
      if (this.#lostAt === 'inbox') {
        this.#source.subscribe();
      }
      this.#lostAt = undefined;
      return GAP;
    }
    const subject = this.#order.shift();
    const message = subject === undefined ? undefined : this.#unread.get(subject);
    if (message !== undefined) {
      this.#unread.delete(message.subject);
      this.#unreadBytes -= costOf(message);
    }
    return message;
  }

  #put(message: SubjectMessage): void {
    const replaced = this.#unread.get(message.subject);
    if (replaced === undefined) {
      this.#order.push(message.subject);
    }
    this.#unread.set(message.subject, message);
    this.#unreadBytes += costOf(message) - (replaced === undefined ? 0 : costOf(replaced));
    if (this.#unreadBytes > MAX_LATEST_BYTES) {
      this.#order.clear();
      this.#unread.clear();
      this.#unreadBytes = 0;
      this.#lostAt = 'inbox';
    }
  }

  #removeUnconfirmed(): void {
    if (this.#keptCountToCome === 0) {
      for (const subject of this.#unconfirmed) {
        this.#put(new SubjectMessage(subject, Buffer.alloc(0), true));
      }
      this.#unconfirmed.clear();
    }
  }
}

function costOf({ subject, data }: SubjectMessage): number {
  return subject.length + data.length + VALUE_OVERHEAD;
}
