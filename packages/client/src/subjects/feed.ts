// SPDX-License-Identifier: Apache-2.0
/**
 * The part of a subscription that comes from one publisher at a time. It holds the rule for interruptions: the kept
 * values of the same publisher instance repair one, or it is a gap. No I/O.
 */
import { Queue } from '@aeron/core/internal';
import { Flag, type Frame, isRemoval, Kind, recordLength } from './frames.ts';
import { type Inbox, LatestInbox, Notice, OrderedInbox } from './inbox.ts';
import { RecordParts } from './record-parts.ts';
import type { Origin, SubjectMessage } from './subject-message.ts';

/** The most that an ordered subscription takes from a publisher before the application reads it. */
const CREDIT = 4 * 1024 * 1024;
const MAX_LATEST_BYTES = 256 * 1024 * 1024;

/** The way to a publisher. */
export interface FeedSource {
  readonly channel: string;
  readonly isAbsent: boolean;
  send(kind: number, id: number, value?: number, flags?: number, text?: string): void;
}

/** What a subscription asks of its publishers. */
export interface Interest {
  readonly id: number;
  readonly pattern: string;
  readonly isLatest: boolean;
}

export class Feed {
  /** Undefined while no publisher is chosen, and once the publisher has left the list. */
  source: FeedSource | undefined;
  /** The channel of the last source. */
  channel = '';
  /** Whether a publisher has confirmed the pattern. */
  hasStarted = false;
  /** Whether the application has been expecting messages before the first confirmation. */
  isLate = false;
  readonly #interest: Interest;
  #inbox: Inbox;
  /** The notices after the last record. They wait here, so that gaps with no message between them become one. */
  readonly #notices = new Queue<Notice>();
  /** Undefined until the source has confirmed the pattern, or confirmed it again. Records are ignored meanwhile. */
  #origin: Origin | undefined;
  /** Changes with the publisher instance, and with each removal. Publishers of 0.4.0 have none. */
  #epoch: number | undefined;
  #parts: RecordParts | undefined;
  #keptCountToCome = 0;
  #owesCaughtUp = true;
  #hasReaderCaughtUp = false;
  #hasOverflowed = false;
  #ungrantedBytes = 0;

  constructor(interest: Interest, source: FeedSource | undefined) {
    this.#interest = interest;
    this.#inbox = interest.isLatest ? new LatestInbox() : new OrderedInbox();
    this.moveTo(source);
  }

  get isEmpty(): boolean {
    return this.#inbox.unreadBytes === 0 && this.#notices.length === 0;
  }

  /** Whether the reader has yet to read kept values that are here, or on their way. */
  get isCatchingUp(): boolean {
    const isStarting = !this.hasStarted && !this.isLate && this.source !== undefined;
    return !this.#hasReaderCaughtUp && (isStarting || this.#keptCountToCome > 0 || !this.isEmpty);
  }

  /** Leaves the current publisher. Its unread messages stay. */
  moveTo(source: FeedSource | undefined): void {
    this.source?.send(Kind.UNSUBSCRIBE, this.#interest.id);
    this.source = source;
    this.channel = source?.channel ?? this.channel;
    this.#origin = undefined;
    this.#epoch = undefined;
    this.#keptCountToCome = 0;
    this.subscribe();
  }

  /** The publisher has left the list, so it owes no kept values. If it is listed again, it counts as a new one. */
  retire(): void {
    this.moveTo(undefined);
    if (this.hasStarted) {
      this.#addCaughtUp();
    }
    this.hasStarted = false;
    this.isLate = false;
  }

  /** Starts again at the publisher. The new credit replaces all earlier credit. */
  subscribe(): void {
    const { id, pattern, isLatest } = this.#interest;
    const credit = isLatest ? 0 : CREDIT - this.#inbox.unreadBytes;
    this.#ungrantedBytes = 0;
    this.source?.send(Kind.SUBSCRIBE, id, credit, isLatest ? Flag.LATEST : 0, pattern);
  }

  onStart({ flags, value, buffer, bodyOffset, bodyLength }: Frame): void {
    const epoch = bodyLength < 4 ? undefined : buffer.view.getInt32(bodyOffset, true);
    // Kept values replace missed values, but neither missed events nor missed removals.
    const hasAllValues = this.#interest.isLatest && (flags & Flag.KEEPS_LAST) !== 0;
    const isWhole = this.hasStarted
      ? hasAllValues && epoch !== undefined && epoch === this.#epoch
      : hasAllValues || !this.isLate || (flags & Flag.FIRST) !== 0;
    if (!isWhole || (flags & Flag.GAP) !== 0) {
      this.#addGap();
    }
    this.#origin = { channel: this.channel, isKept: true };
    this.#parts = undefined;
    this.hasStarted = true;
    this.#epoch = epoch;
    this.#keptCountToCome = value;
    this.#endKeptValuesIfDue();
  }

  onRecords({ buffer, bodyOffset, bodyLength }: Frame): void {
    const end = bodyOffset + bodyLength;
    for (let offset = bodyOffset; offset < end && this.#origin !== undefined;) {
      let cut = this.#origin.isKept ? offset : end;
      for (; cut < end && this.#keptCountToCome > 0; cut += recordLength(buffer, cut)) {
        // A removal follows a kept value. In 0.4.0, it took the place of that value.
        this.#keptCountToCome -= isRemoval(buffer, cut) && this.#epoch !== undefined ? 0 : 1;
      }
      for (let notice = this.#notices.shift(); notice !== undefined; notice = this.#notices.shift()) {
        this.#inbox.addNotice(notice);
      }
      this.#inbox.append(buffer, offset, cut, this.#origin);
      this.#endKeptValuesIfDue();
      offset = cut;
    }
    if (this.#interest.isLatest && this.#inbox.unreadBytes > MAX_LATEST_BYTES) {
      this.#inbox = new LatestInbox();
      this.#notices.clear();
      this.#addGap();
      this.#hasOverflowed = true;
    }
  }

  /** @throws AeronError INVALID_MESSAGE. */
  onPart(frame: Frame): void {
    if (this.#origin !== undefined) {
      this.#parts ??= new RecordParts();
      const records = this.#parts.add(frame);
      if (records !== undefined) {
        this.#parts = undefined;
        this.onRecords(records);
      }
    }
  }

  /** Tells the reader that messages may be missing, even if the publisher never returns. */
  onLost(): void {
    if (this.hasStarted) {
      this.#addGap();
    }
  }

  take(): SubjectMessage | Notice | undefined {
    const inbox = this.#inbox;
    const { unreadBytes } = inbox;
    const item = inbox.take() ?? this.#notices.shift();
    if (item instanceof Notice) {
      this.#hasReaderCaughtUp = item.kind === 'caughtUp';
      if (this.#hasOverflowed) {
        this.#hasOverflowed = false;
        this.subscribe();
      }
    } else if (!this.#interest.isLatest) {
      this.#ungrantedBytes += unreadBytes - inbox.unreadBytes;
      if (this.#ungrantedBytes >= CREDIT / 4) {
        this.source?.send(Kind.CREDIT, this.#interest.id, this.#ungrantedBytes);
        this.#ungrantedBytes = 0;
      }
    }
    return item;
  }

  #addGap(): void {
    while (this.#notices.countWhile(({ kind }) => kind !== 'gap') < this.#notices.length) {
      this.#notices.removeAt(this.#notices.length - 1);
    }
    this.#notices.push(new Notice('gap', this.channel));
    this.#origin = undefined;
    this.#keptCountToCome = 0;
    this.#owesCaughtUp = true;
  }

  #endKeptValuesIfDue(): void {
    if (this.#origin?.isKept && this.#keptCountToCome <= 0) {
      this.#origin = { channel: this.channel, isKept: false };
      this.#addCaughtUp();
    }
  }

  #addCaughtUp(): void {
    if (this.#owesCaughtUp) {
      this.#owesCaughtUp = false;
      this.#notices.push(new Notice('caughtUp', this.channel));
    }
  }
}
