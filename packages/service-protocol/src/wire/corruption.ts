// SPDX-License-Identifier: Apache-2.0
/**
 * Types and error messages for corrupt messages that no member can read, and for data loss that an operator accepts.
 * See docs/internals/typed-services.md#topics.
 */
import { COUNT, type Field, mapOf } from './fields.ts';

/** A range of corrupt messages, `[firstOffset, nextOffset)`. It is the `data` of a MESSAGES_CORRUPT error. */
export interface CorruptMessages {
  readonly topic: string;
  readonly firstOffset: number;
  readonly nextOffset: number;
}

/** A corrupt byte range of a segment file, and the offsets of the messages in it. An index has no messages. */
export interface Loss {
  /**
   * Identifies the segment by its first offset, and by the cursor fingerprint at that offset. The fingerprint
   * distinguishes topics with the same name.
   */
  readonly segmentOffset: number;
  readonly segmentFingerprint: number;
  /** The byte range in the segment file. */
  readonly position: number;
  readonly end: number;
  readonly firstOffset: number;
  readonly nextOffset: number;
  /** The fingerprint of the cursor at `nextOffset`. */
  readonly fingerprint: number;
}

export interface CorruptionReport extends Loss {
  /** True if another member may have an intact copy, because the search is in progress or did not reach all members. */
  readonly mayHaveCopy: boolean;
  /** The reason why the range was not repaired. */
  readonly problem: string;
}

/** The result of one `aeron.verify` call, which verifies part of a topic. */
export interface VerifyStepResult {
  readonly corruption: readonly CorruptionReport[];
  /** The offset at which the next `aeron.verify` call starts. */
  readonly nextOffset: number;
  /** The topic's current offset range. */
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

/** Sorts corrupt ranges, and merges adjacent or overlapping ranges of the same segment. */
export function mergeLosses<Part extends Loss>(parts: readonly Part[]): Part[] {
  const merged: Part[] = [];
  for (const part of [...parts].sort((a, b) => a.segmentOffset - b.segmentOffset || a.position - b.position)) {
    const last = merged.at(-1);
    if (last?.segmentOffset !== part.segmentOffset || last.end < part.position) {
      merged.push(part);
    } else if (last.end < part.end) {
      merged[merged.length - 1] = { ...part, position: last.position, firstOffset: last.firstOffset };
    }
  }
  return merged;
}

export function formatOffsets({ firstOffset, nextOffset }: Omit<CorruptMessages, 'topic'>): string {
  return `offsets=${firstOffset}..${nextOffset - 1}`;
}

/** Returns the repair advice for a topic. Quotes a name such as `$events` to prevent shell expansion. */
export function corruptionAdvice(topic: string): string {
  const quotedTopic = topic.startsWith('$') ? `'${topic}'` : topic;
  const repair = "by running this on a member's machine: aeron-topics repair BACKUP_DIR --directory MEMBER_DIR";
  return `Restore the messages from a backup ${repair}. If no backup has them, run aeron-topics accept-loss ${quotedTopic}`;
}

export function corruptionText(messages: CorruptMessages, problem: string): string {
  const { topic } = messages;
  const details = `topic=${topic} ${formatOffsets(messages)}`;
  return `messages are corrupt, and no member supplied an intact copy: ${details}. ${corruptionAdvice(topic)}. Cause: ${problem}`;
}
