// SPDX-License-Identifier: Apache-2.0
/**
 * Finds where a protected recording ends after a restart, and tells a torn tail from damage. It changes nothing.
 *
 * Everything before the durable position was synced, so each flaw there is damage. After it, only what an unfinished
 * write leaves is a torn tail. Everything else is damage too, since the commit file may be an older copy.
 */
import { NO_EPOCH } from '../checksum/epoch-spans.ts';
import { joinDamage } from './catalog-rules.ts';
import type { CommitRecord, Damage } from './commit-file.ts';
import { NULL_POSITION, type RecordingDescriptor } from './recording-descriptor.ts';
import { segmentBasePosition } from './segment-files.ts';
import type { SegmentStore } from './segment-store.ts';
import { termStartOf, type VerifiedRange, verifyFrames } from './verify-frames.ts';

/** This many epochs after the last known one are recognised. */
export const LATER_EPOCHS = 4096;

/** The generation of a new recording whose commit file was restored from the catalog. */
const RESTORED_FIRST_GENERATION = 2;

export interface RestartFacts {
  /** Whether unsynced writes may be lost. */
  readonly mayLackBlocks: boolean;
  /** Whether nothing beyond the durable position was ever confirmed. */
  readonly isDurablePositionExact: boolean;
  /** See `CommitFileContent`. */
  readonly isConfirmationLost: boolean;
  /** The generation in the commit file before it was restored. */
  readonly commitFileGeneration: number;
  /** See `FoundCommitFile`. */
  readonly overruled: RecordingDescriptor | undefined;
}

export interface ProtectedEnd {
  readonly stopPosition: number;
  readonly damage: Damage | undefined;
}

export function findProtectedEnd(store: SegmentStore, record: CommitRecord, facts: RestartFacts): ProtectedEnd {
  const find = record.descriptor.stopPosition === NULL_POSITION ? endOfActive : endOfStopped;
  const { stopPosition, damage } = find(store, record, facts);
  // A frame after the end with a known epoch is normally left from a truncation. But if the overruled copy of the entry
  // goes on past this end, that copy may be the newer one. Then a frame of any epoch may have been confirmed.
  const otherStop = facts.overruled?.stopPosition ?? stopPosition;
  const minEpoch = otherStop === NULL_POSITION || otherStop > stopPosition ? 1 : record.generation + 1;
  const hasLaterFrame = hasEpoch(store, record, stopPosition, minEpoch, record.generation + LATER_EPOCHS);
  const reason = 'the catalog or the commit file is older than the segment files';
  const outdated: Damage | undefined = hasLaterFrame ? { position: stopPosition, end: 'unknown', reason } : undefined;
  return { stopPosition, damage: joinAll([outdated, damage, findShortSegment(store, record)]) };
}

function endOfActive(store: SegmentStore, record: CommitRecord, facts: RestartFacts): ProtectedEnd {
  const { descriptor, spans, durablePosition } = record;
  const last = verifyFrames(store, descriptor, spans, termStartOf(descriptor, durablePosition - 1), durablePosition);
  const tail = verifyFrames(store, descriptor, spans, durablePosition, Number.POSITIVE_INFINITY);
  // A crash can keep the commit file of a new recording from the disk, but not that of an extended one.
  const isCommitFileMissing = facts.commitFileGeneration === 0 && record.generation > RESTORED_FIRST_GENERATION;
  const isCommitFileLost =
    isCommitFileMissing ||
    facts.isConfirmationLost ||
    Math.max(last.lastEpoch, tail.lastEpoch) > facts.commitFileGeneration;
  const damage = joinAll([
    damageOf(last, facts.isDurablePositionExact ? 'damaged' : 'unknown'),
    last.problem !== undefined || isTorn(store, record, tail) ? undefined : damageOf(tail, 'unknown'),
    isCommitFileLost
      ? { position: tail.position, end: 'unknown', reason: 'the commit file is damaged or old' }
      : undefined,
  ]);
  return { stopPosition: tail.position, damage };
}

function endOfStopped(store: SegmentStore, record: CommitRecord, { mayLackBlocks }: RestartFacts): ProtectedEnd {
  const { descriptor, spans, durablePosition } = record;
  const tail = verifyFrames(store, descriptor, spans, durablePosition, descriptor.stopPosition);
  return tail.problem !== undefined && mayLackBlocks && isTorn(store, record, tail)
    ? { stopPosition: tail.position, damage: undefined }
    : { stopPosition: descriptor.stopPosition, damage: damageOf(tail, 'damaged') };
}

function isTorn(store: SegmentStore, record: CommitRecord, { position, isUnwritten }: VerifiedRange): boolean {
  const { descriptor, durablePosition, spans } = record;
  const firstUnconfirmed = Math.max(segmentBasePosition(descriptor, position), descriptor.startPosition);
  const span = spans.at(-1);
  const epochStart = span?.minEpoch === span?.maxEpoch ? (span?.position ?? 0) : 0;
  return (
    isUnwritten || (durablePosition <= Math.max(firstUnconfirmed, epochStart) && isLeftOver(store, record, position))
  );
}

/** Whether the file has not got its length yet, or still has a frame that was cut off. */
function isLeftOver(store: SegmentStore, record: CommitRecord, position: number): boolean {
  const base = segmentBasePosition(record.descriptor, position);
  const length = store.lengthOf(record.descriptor.recordingId, base) ?? 0;
  return length < record.descriptor.segmentFileLength || hasEpoch(store, record, position, 1, record.generation);
}

function hasEpoch(
  store: SegmentStore,
  { descriptor }: CommitRecord,
  position: number,
  minEpoch: number,
  maxEpoch: number,
): boolean {
  const spans = [{ position, minEpoch, maxEpoch }];
  return verifyFrames(store, descriptor, spans, position, position + 1).lastEpoch !== NO_EPOCH;
}

/** Files that are missing or cut are found without reading the others. */
function findShortSegment(
  store: SegmentStore,
  { descriptor, spans, durablePosition }: CommitRecord,
): Damage | undefined {
  const { recordingId, startPosition, segmentFileLength } = descriptor;
  for (let base = segmentBasePosition(descriptor, startPosition); base < durablePosition; base += segmentFileLength) {
    const end = Math.min(base + segmentFileLength, durablePosition);
    if ((store.lengthOf(recordingId, base) ?? 0) < end - base) {
      const range = verifyFrames(store, descriptor, spans, Math.max(base, startPosition), end);
      if (range.problem !== undefined) {
        return damageOf(range, end === durablePosition ? 'damaged' : 'intact');
      }
    }
  }
  return undefined;
}

function damageOf({ position, problem }: VerifiedRange, end: Damage['end']): Damage | undefined {
  return problem === undefined ? undefined : { position, end, reason: problem };
}

function joinAll(findings: readonly (Damage | undefined)[]): Damage | undefined {
  return findings.reduce((known, found) => (found === undefined ? known : joinDamage(known, found)), undefined);
}
