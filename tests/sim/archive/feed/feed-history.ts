// SPDX-License-Identifier: Apache-2.0
/** The messages that the publishers of one recording have had accepted. */
import { Violation } from '../archive-application.ts';

/** What one publication has promised. */
export interface Promised {
  /**
   * Messages after this position may be lost, because the publisher was notified, or died before it could be notified.
   */
  upToPosition: number;
}

export interface Accepted {
  readonly text: string;
  readonly position: number;
  readonly previous: Accepted | undefined;
  readonly promised: Promised;
  isLost: boolean;
}

export class FeedHistory {
  /** The last message that the recording must come to have. */
  last: Accepted | undefined;
  /** Each text starts with its index. */
  readonly all: Accepted[] = [];

  add(text: string, position: number, promised: Promised): void {
    this.last = { text, position, previous: this.last, promised, isLost: false };
    this.all.push(this.last);
  }

  /** A new publisher continues the recording at this position. */
  onExtended(position: number): void {
    for (; this.last !== undefined && this.last.position > position; this.last = this.last.previous) {
      this.last.isLost = true;
    }
  }

  checkLosses(): void {
    const silent = this.all.find(({ isLost, position, promised }) => isLost && position <= promised.upToPosition);
    if (silent !== undefined) {
      throw new Violation(`a message is lost, and its publisher was not told: position=${silent.position}`);
    }
  }

  find(text: string, position: number): Accepted {
    const message = this.all[Number.parseInt(text, 10)];
    if (message?.text !== text || message.position !== position) {
      throw new Violation(`nobody has published this: position=${position} text=${text.slice(0, 20)}`);
    }
    return message;
  }

  /** Checks that a message is the one after `previous`. */
  next(previous: Accepted | undefined, text: string, position: number): Accepted {
    const message = this.find(text, position);
    if (message.previous !== previous) {
      throw new Violation(`a gap or a repetition: position=${position} previous=${previous?.position}`);
    }
    return message;
  }
}
