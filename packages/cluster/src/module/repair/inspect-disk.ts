// SPDX-License-Identifier: Apache-2.0
/** Before a member votes, it verifies all that it will load: one set of snapshots, and the log after it. */

import { ArchiveError } from '@aeron/archive';
import { listDamage, verifyRecording } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import type { Task } from '@aeron/core/internal';
import type { LogTerm } from '../../consensus/log-terms.ts';
import type { LogExtent } from '../../consensus/plan-recovery.ts';
import type { LogEnd } from '../../consensus/quorum.ts';
import type { Damage } from '../../files/state-copy.ts';
import { describeRecording, stopRecording } from '../../recordings/archive-calls.ts';
import type { ModuleDependencies } from '../module-dependencies.ts';
import { SNAPSHOT_TYPE_ID } from '../snapshots/module-snapshot.ts';
import { firstLoggedTerm, firstMarker, lastLoggedTerm } from './cross-checks.ts';
import { damageText, invalidateBase, type RecoveryBase, recoveryBases } from './recovery-base.ts';
import { canRepair } from './request-repair.ts';

/** Damage that only other members can repair. */
export interface Finding {
  readonly reason: string;
  /** Covers all that the member has confirmed. Undefined if that is unknown. */
  readonly logEnd: LogEnd | undefined;
}

interface StoredLog extends LogExtent {
  readonly recordingId: number;
}

/** Frames of the reference have no frame checksum. A term with a flipped bit must not become the term of the whole cluster. */
const MAX_UNSTORED_TERMS = 1024;

const NO_LOG: StoredLog = { recordingId: -1, startPosition: 0, stopPosition: 0 };

/** Falls back to older snapshots where that is enough. It deletes nothing. */
export function* inspectDisk(dependencies: ModuleDependencies, archive: ArchiveSession): Task<Finding | undefined> {
  const { state } = dependencies.memberFiles;
  const term = dependencies.recordingLog.terms.at(-1);
  let log = NO_LOG;
  if (term !== undefined) {
    const { recordingId } = term;
    const descriptor = yield* describeRecording(archive, recordingId);
    if (descriptor === undefined) {
      return { reason: `the archive does not have the log: recordingId=${recordingId}`, logEnd: undefined };
    }
    log = { ...descriptor, stopPosition: yield* stopRecording(archive, recordingId) };
  }
  const damage = checkLength(dependencies, log) ?? state.damage ?? (yield* checkContent(dependencies, archive, log));
  const logEnd = { logLeadershipTermId: term?.leadershipTermId ?? -1, logPosition: log.stopPosition };
  return damage && { reason: damage.reason, logEnd: damage.isLogEndKnown && !state.isRejoining ? logEnd : undefined };
}

/** Finds an archive directory that is older than the cluster directory. */
function checkLength({ memberFiles }: ModuleDependencies, { stopPosition }: StoredLog): Damage | undefined {
  const { durablePosition } = memberFiles.state;
  const reason = `the log has lost committed entries: stopPosition=${stopPosition} expected=${durablePosition}`;
  return stopPosition < durablePosition ? { reason, isLogEndKnown: false } : undefined;
}

function* checkContent(
  dependencies: ModuleDependencies,
  archive: ArchiveSession,
  log: StoredLog,
): Task<Damage | undefined> {
  const unusable = new Map<RecoveryBase, string>();
  for (const base of recoveryBases(dependencies, log)) {
    const problem = yield* checkSnapshots(dependencies, archive, base);
    if (problem !== undefined) {
      unusable.set(base, problem);
      continue;
    }
    const tail = { ...log, startPosition: base.logPosition };
    const damage = log === NO_LOG ? undefined : yield* checkTail(dependencies, archive, tail);
    for (const [newer, reason] of damage === undefined ? unusable : []) {
      invalidateBase(dependencies, newer, reason);
    }
    return damage;
  }
  const missing = `the log from ${log.startPosition} to ${log.stopPosition} has no intact set of snapshots to begin with`;
  return { reason: [missing, ...unusable.values()].join('; '), isLogEndKnown: true };
}

/** @returns the first problem. */
function* checkSnapshots(
  dependencies: ModuleDependencies,
  archive: ArchiveSession,
  base: RecoveryBase,
): Task<string | undefined> {
  const { logPosition, recordingIds } = base;
  for (const [index, recordingId] of recordingIds.entries()) {
    const descriptor = yield* describeRecording(archive, recordingId);
    if (descriptor === undefined) {
      return `the archive does not have a snapshot: recordingId=${recordingId}`;
    }
    const stopPosition = yield* stopRecording(archive, recordingId);
    const damage = yield* verifyRecording(archive, recordingId, descriptor.startPosition);
    if (damage !== undefined) {
      return damageText('a snapshot', damage);
    }
    const marker = yield* firstMarker(dependencies, archive, { ...descriptor, stopPosition });
    const isOfOwner = marker !== undefined && (marker.typeId === SNAPSHOT_TYPE_ID) === (index === 0);
    // A snapshot at position 0 is from an earlier log.
    if (!isOfOwner || (logPosition > 0 && marker.logPosition !== logPosition)) {
      const facts = `recordingId=${recordingId} logPosition=${marker?.logPosition ?? -1} expected=${logPosition}`;
      return `a recording is not the snapshot that recording.log names: ${facts}`;
    }
  }
  return undefined;
}

/** The log behind the snapshots to load. */
function* checkTail(
  dependencies: ModuleDependencies,
  archive: ArchiveSession,
  tail: StoredLog,
): Task<Damage | undefined> {
  try {
    return (
      (yield* checkLog(dependencies, archive, tail)) ??
      (yield* checkTermStart(dependencies, archive, tail)) ??
      (yield* checkLastTerm(dependencies, archive, tail))
    );
  } catch (error) {
    if (error instanceof ArchiveError && error.errorCode === 'INVALID_POSITION') {
      return {
        reason: `the log does not fit the positions that the member has stored: ${error.message}`,
        isLogEndKnown: false,
      };
    }
    throw error;
  }
}

function* checkLog(
  { config, memberFiles }: ModuleDependencies,
  archive: ArchiveSession,
  { recordingId, startPosition }: StoredLog,
): Task<Damage | undefined> {
  const found =
    (yield* listDamage(archive)).find(
      (each) => each.recordingId === recordingId && each.intactPosition >= startPosition,
    ) ?? (yield* verifyRecording(archive, recordingId, startPosition));
  const damage = found && { reason: damageText('the log', found), isLogEndKnown: found.confirmedPosition >= 0 };
  if (damage?.isLogEndKnown === false && canRepair(config)) {
    // The log may look whole by now. Only its commit file knows better, and that can be lost too.
    memberFiles.change({ damage });
  }
  return damage;
}

/** Finds entries that the member had cut off, and that older files of the archive have brought back. See ADR 160. */
function* checkTermStart(
  dependencies: ModuleDependencies,
  archive: ArchiveSession,
  log: StoredLog,
): Task<Damage | undefined> {
  const stored = dependencies.recordingLog.terms.findLast((term) => term.termBaseLogPosition < log.stopPosition);
  if (stored === undefined || stored.termBaseLogPosition < log.startPosition) {
    return undefined;
  }
  const logged = yield* firstLoggedTerm(dependencies, archive, { ...log, startPosition: stored.termBaseLogPosition });
  if (logged === undefined) {
    const facts = `leadershipTermId=${stored.leadershipTermId} position=${stored.termBaseLogPosition}`;
    return {
      reason: `the log does not begin the leadership term that recording.log names: ${facts}`,
      isLogEndKnown: false,
    };
  }
  return logged === 'padding' ? undefined : compareTerm(dependencies, logged, stored);
}

/** Finds a cluster directory that is older than the archive directory, and a wrong term in a file of the reference. */
function* checkLastTerm(
  dependencies: ModuleDependencies,
  archive: ArchiveSession,
  log: StoredLog,
): Task<Damage | undefined> {
  const startPosition = Math.max(log.startPosition, dependencies.memberFiles.state.durablePosition);
  const logged = yield* lastLoggedTerm(dependencies, archive, { ...log, startPosition });
  const stored =
    logged &&
    dependencies.recordingLog.terms.findLast((term) => term.termBaseLogPosition <= logged.termBaseLogPosition);
  return logged && stored && compareTerm(dependencies, logged, stored);
}

function compareTerm(
  { config, memberFiles, platform }: ModuleDependencies,
  logged: LogTerm,
  stored: LogTerm,
): Damage | undefined {
  if (stored.leadershipTermId === logged.leadershipTermId) {
    return undefined;
  }
  const mayBeUnstored =
    logged.leadershipTermId > stored.leadershipTermId &&
    logged.leadershipTermId <= stored.leadershipTermId + MAX_UNSTORED_TERMS;
  if (memberFiles.state.durablePosition === 0 && mayBeUnstored) {
    // Backups and members of the reference copy the log before they store its terms.
    memberFiles.change({ isRejoining: canRepair(config) });
    // A deposed leader would take the entries of the later term for its own, and count them as confirmed.
    memberFiles.propose(logged.leadershipTermId, logged.termBaseLogPosition, platform.clock.epochMs());
    return undefined;
  }
  const facts = `position=${logged.termBaseLogPosition} stored=${stored.leadershipTermId} logged=${logged.leadershipTermId}`;
  return { reason: `recording.log and the log name different leadership terms: ${facts}`, isLogEndKnown: false };
}
