// SPDX-License-Identifier: Apache-2.0
/** Messages that no member can read, and what an operator gives up of them. See ADR 262. */
import { COUNT, type Field, mapOf } from './fields.ts';

/** The offsets from `firstOffset` up to `nextOffset`, without that one. It is the `data` of MESSAGES_DAMAGED. */
export interface DamagedMessages {
  readonly topic: string;
  readonly firstOffset: number;
  readonly nextOffset: number;
}

/** A part of one file of a topic, and the messages in it. An index has none. */
export interface Loss {
  /** The first offset of the file, and the fingerprint before it, which tells topics of the same name apart. */
  readonly segmentOffset: number;
  readonly segmentFingerprint: number;
  /** The range of bytes in that file. */
  readonly position: number;
  readonly end: number;
  readonly firstOffset: number;
  readonly nextOffset: number;
  /** That of the place at `nextOffset`. */
  readonly fingerprint: number;
}

export interface Damage extends Loss {
  /** Whether the search for a copy has not ended, or has not reached all members. */
  readonly mayHaveCopy: boolean;
  /** Why it was not repaired. */
  readonly problem: string;
}

/** One step of the verification of a topic. */
export interface Verified {
  readonly damage: readonly Damage[];
  /** Where the next step begins. */
  readonly nextOffset: number;
  /** The range of messages that the topic has now. */
  readonly firstOffset: number;
  readonly endOffset: number;
}

export const LOSS: Field<Loss> = mapOf({
  segmentOffset: COUNT,
  segmentFingerprint: COUNT,
  position: COUNT,
  end: COUNT,
  firstOffset: COUNT,
  nextOffset: COUNT,
  fingerprint: COUNT,
});

/** Sorts the parts, and makes one of those that touch each other in a file. */
export function joinedLosses<Part extends Loss>(parts: readonly Part[]): Part[] {
  const joined: Part[] = [];
  for (const part of [...parts].sort((a, b) => a.segmentOffset - b.segmentOffset || a.position - b.position)) {
    const last = joined.at(-1);
    if (last?.segmentOffset !== part.segmentOffset || last.end < part.position) {
      joined.push(part);
    } else if (last.end < part.end) {
      joined[joined.length - 1] = { ...part, position: last.position, firstOffset: last.firstOffset };
    }
  }
  return joined;
}

export function offsetsText({ firstOffset, nextOffset }: Omit<DamagedMessages, 'topic'>): string {
  return `offsets=${firstOffset}..${nextOffset - 1}`;
}

/** The quotes keep a shell from reading `$events` as a variable. */
export function damageAdvice(topic: string): string {
  const word = topic.startsWith('$') ? `'${topic}'` : topic;
  const repair = 'on the machine of a member: aeron-topics repair BACKUP_DIR --directory MEMBER_DIR';
  return `Get them from a backup, ${repair}. If no backup has them, give them up with aeron-topics accept-loss ${word}`;
}

export function damageText(messages: DamagedMessages, problem: string): string {
  const { topic } = messages;
  const details = `topic=${topic} ${offsetsText(messages)}`;
  return `messages are damaged, and no member has supplied a copy: ${details}. ${damageAdvice(topic)}. Cause: ${problem}`;
}
