// SPDX-License-Identifier: Apache-2.0
/**
 * The types and error strings for corrupt messages, which no member can read, and for the losses that an operator
 * accepts. See docs/internals/typed-services.md#topics.
 */
import { COUNT, type Field, mapOf } from './fields.ts';

/**
 * A range of corrupt messages, from `firstOffset` up to but excluding `nextOffset`. It is the `data` of the error
 * MESSAGES_CORRUPT.
 */
export interface CorruptMessages {
  readonly topic: string;
  readonly firstOffset: number;
  readonly nextOffset: number;
}

/**
 * A corrupt part of one of a topic's files, and the range of messages in it. The range is empty if the part is an
 * index.
 */
export interface Loss {
  /**
   * The offset of the file's first message, and the fingerprint of the cursor before it. The fingerprint tells topics
   * of the same name apart.
   */
  readonly segmentOffset: number;
  readonly segmentFingerprint: number;
  /** The range of bytes in that file. */
  readonly position: number;
  readonly end: number;
  readonly firstOffset: number;
  readonly nextOffset: number;
  /** The fingerprint of the cursor at `nextOffset`. */
  readonly fingerprint: number;
}

export interface CorruptionReport extends Loss {
  /**
   * True if another member may still have a good copy: the search for one is still running, or has not reached all
   * members.
   */
  readonly mayHaveCopy: boolean;
  /** Why it was not repaired. */
  readonly problem: string;
}

/** One step of the verification of a topic. */
export interface Verified {
  readonly corruption: readonly CorruptionReport[];
  /** Where the next step starts. */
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

/** Sorts the parts, and merges those that touch or overlap in the same file. */
export function mergeLosses<Part extends Loss>(parts: readonly Part[]): Part[] {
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

export function formatOffsets({ firstOffset, nextOffset }: Omit<CorruptMessages, 'topic'>): string {
  return `offsets=${firstOffset}..${nextOffset - 1}`;
}

/**
 * Returns the advice for a corrupt topic. A name such as `$events` is quoted, so that a shell does not read it as a
 * variable.
 */
export function corruptionAdvice(topic: string): string {
  const word = topic.startsWith('$') ? `'${topic}'` : topic;
  const repair = "on a member's machine: aeron-topics repair BACKUP_DIR --directory MEMBER_DIR";
  return `Restore them from a backup, ${repair}. If no backup has them, run aeron-topics accept-loss ${word}`;
}

export function corruptionText(messages: CorruptMessages, problem: string): string {
  const { topic } = messages;
  const details = `topic=${topic} ${formatOffsets(messages)}`;
  return `messages are corrupt, and no member supplied an intact copy: ${details}. ${corruptionAdvice(topic)}. Cause: ${problem}`;
}
