// SPDX-License-Identifier: Apache-2.0
/**
 * Tells damage to recording.log from the changes of a tool or of a member of the reference, which do not know the
 * state copies. A member never shortens the file, so an older copy of it is never longer.
 */
import { MemoryFile } from './memory-file.ts';
import { RECORDING_LOG_NAME, readAll } from './recording-log.ts';
import type { RecordingLogEntry } from './recording-log-entry.ts';
import type { MemberState } from './state-copy.ts';

type Entries = readonly RecordingLogEntry[];

export type Verdict =
  | 'same'
  /** A tool has sorted the file, or invalidated whole sets of snapshots. */
  | 'edited'
  /** Another member has run in the directory, or a tool has seeded a new log. */
  | 'continued'
  /** The state copy is right. */
  | 'damaged'
  /** The file is damaged, and may have had entries that the state copy lacks. */
  | 'lost';

export function judgeRecordingLog(content: Uint8Array, { latestTermId, recordingLog }: MemberState): Verdict {
  if (Buffer.compare(content, recordingLog) === 0) {
    return 'same';
  }
  const isLonger = content.length > recordingLog.length;
  const known = plausibleEntries(recordingLog) ?? [];
  const found = plausibleEntries(content);
  if (found !== undefined) {
    const hasNewEntries = isLonger || lastTermId(found) > latestTermId;
    if ((hasNewEntries && keepsTerms(known, found)) || isSeeded(known, found)) {
      return 'continued';
    }
    if (isEdited(known, found)) {
      return 'edited';
    }
  }
  return isLonger ? 'lost' : 'damaged';
}

/** @returns undefined if an entry can't be read, or if the terms contradict each other. */
export function plausibleEntries(content: Uint8Array): Entries | undefined {
  let entries: Entries;
  try {
    entries = readAll(new MemoryFile(RECORDING_LOG_NAME, content)).map(({ entry }) => entry);
  } catch {
    return undefined;
  }
  const isOrdered = termsOf(entries).every((term, index, terms) => {
    const before = terms[index - 1] ?? { recordingId: term.recordingId, leadershipTermId: -1, termBaseLogPosition: -1 };
    return (
      term.recordingId === before.recordingId &&
      term.leadershipTermId > before.leadershipTermId &&
      term.termBaseLogPosition >= before.termBaseLogPosition
    );
  });
  return isOrdered ? entries : undefined;
}

export function lastTermId(entries: Entries): number {
  return termsOf(entries).at(-1)?.leadershipTermId ?? -1;
}

function termsOf(entries: Entries): Entries {
  return entries.filter(({ type, isValid }) => type === 'TERM' && isValid);
}

function keepsTerms(known: Entries, found: Entries): boolean {
  const keyOf = (term: RecordingLogEntry): string =>
    [term.recordingId, term.leadershipTermId, term.termBaseLogPosition].join();
  const keys = new Set(termsOf(found).map(keyOf));
  return termsOf(known).every((term) => keys.has(keyOf(term)));
}

/** Seeding drops all terms, and moves the newest snapshots to position 0. */
function isSeeded(known: Entries, found: Entries): boolean {
  const newestSeed = (entries: Entries): number =>
    Math.max(-1, ...entries.filter(isSeed).map(({ recordingId }) => recordingId));
  const [oldTerm] = termsOf(known);
  return (
    oldTerm !== undefined &&
    newestSeed(found) > newestSeed(known) &&
    termsOf(found).every(({ recordingId }) => recordingId > oldTerm.recordingId)
  );
}

/** A snapshot from an earlier log. The present log can't replace it. */
export function isSeed({ type, logPosition }: RecordingLogEntry): boolean {
  return type === 'SNAPSHOT' && logPosition === 0;
}

function isEdited(known: Entries, found: Entries): boolean {
  const validPositions = new Set(
    found.filter(({ type, isValid }) => type !== 'TERM' && isValid).map(({ logPosition }) => logPosition),
  );
  const expected = known.map((entry) =>
    entry.type === 'TERM' || validPositions.has(entry.logPosition) ? entry : { ...entry, isValid: false },
  );
  return JSON.stringify(expected) === JSON.stringify(found);
}
