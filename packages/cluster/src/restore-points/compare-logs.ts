// SPDX-License-Identifier: Apache-2.0
/** Checks whether a member's log is a continuation of a restore point's log. See docs/internals/recovery.md#backups. */
import type { RecordingDescriptor } from '@aeron/archive';
import { assembleMessages } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import { AeronError, ignoreErrorCode, type Task, toError, withFields, withTimeout } from '@aeron/core/internal';
import { type BackupSource, queryMember } from '../backup/find-source.ts';
import { parseClusterMembers } from '../config/cluster-members.ts';
import type { TermIdentity } from '../files/log-summary.ts';
import { type OnMessage, readRecording } from '../recordings/read-recording.ts';
import type { PointRecording, RestorePoint } from './manifest.ts';
import { type CopyDependencies, replayTarget } from './member-copier.ts';
import { readPartFrames } from './recording-parts.ts';

export type Continuity = 'continues' | 'differs' | 'unknown';

/** Identifies the member's last term by its id and log session id. A Java member must be the leader for that. */
export function lastTermOf(source: BackupSource, stream: RecordingDescriptor): TermIdentity | undefined {
  const { summary, response } = source;
  const leadershipTermId = response.lastLeadershipTermId;
  if (summary === undefined) {
    return isLeader(source) ? { leadershipTermId, logSessionId: stream.sessionId } : undefined;
  }
  const term = summary.terms.find((each) => each.leadershipTermId === leadershipTermId);
  return term && { leadershipTermId, logSessionId: term.logSessionId };
}

function isLeader({ response }: BackupSource): boolean {
  return response.memberId === response.leaderMemberId;
}

/**
 * Compares the logs by leadership term. A term has only one leader. So if the member's log has the same term up to the
 * end of the restore point, it has the same entries.
 */
function compareTermHistory({ log, term }: RestorePoint, { summary }: BackupSource): Continuity {
  const memberTerm = summary?.terms.find(({ leadershipTermId }) => leadershipTermId === term?.leadershipTermId);
  if (term === undefined || memberTerm === undefined) {
    return 'unknown';
  }
  const endsEarly = memberTerm.endPosition >= 0 && memberTerm.endPosition < log.stopPosition;
  return memberTerm.logSessionId !== term.logSessionId || endsEarly ? 'differs' : 'continues';
}

export class LogComparison {
  readonly #dependencies: CopyDependencies;
  readonly #archive: ArchiveSession;
  readonly #source: BackupSource;
  readonly #logDescriptor: RecordingDescriptor;
  readonly #endPosition: number;

  /** @param endPosition how far the member has recorded its log. */
  constructor(
    dependencies: CopyDependencies,
    archive: ArchiveSession,
    source: BackupSource,
    stream: RecordingDescriptor,
    endPosition: number,
  ) {
    this.#dependencies = dependencies;
    this.#archive = archive;
    this.#source = source;
    this.#logDescriptor = stream;
    this.#endPosition = endPosition;
  }

  /**
   * Compares the member's log with a restore point. Any difference outweighs all matches. @throws AeronError if the
   * member is a follower that is behind the restore point.
   */
  *compare(point: RestorePoint): Task<Continuity> {
    const resultByTerms = this.#compareTerms(point);
    if (resultByTerms === 'differs') {
      return resultByTerms;
    }
    const resultByEntries = yield* this.#compareEntries(point);
    // If an earlier run found a mismatch, only a comparison of the entries can override that result.
    if (resultByEntries !== 'unknown' || this.#dependencies.backup.isContradicted(point.id)) {
      return resultByEntries;
    }
    return resultByTerms === 'unknown' ? yield* this.#compareWithOthers(point) : resultByTerms;
  }

  #compareTerms(point: RestorePoint): Continuity {
    const { log, term, termBaseLogPosition } = point;
    const source = this.#source;
    const termBase = source.response.lastTermBaseLogPosition;
    // A new term starts after all committed entries. If one starts inside the restore point's log, the logs differ.
    const hasNewTermWithinPoint = termBase !== (termBaseLogPosition ?? termBase) && termBase < log.stopPosition;
    if (hasNewTermWithinPoint || this.#endPosition < log.stopPosition) {
      if (isLeader(source)) {
        return 'differs';
      }
      const details = withFields`backupPosition=${log.stopPosition} sourcePosition=${this.#endPosition}`;
      throw new AeronError('CLUSTER', withFields`the member has a shorter log than the backup: ${details}`);
    }
    if (source.summary !== undefined || term === undefined) {
      return compareTermHistory(point, source);
    }
    const last = lastTermOf(source, this.#logDescriptor);
    return last?.leadershipTermId === term.leadershipTermId && last.logSessionId === term.logSessionId
      ? 'continues'
      : 'unknown';
  }

  *#compareEntries({ log, older }: RestorePoint): Task<Continuity> {
    const comparedLog = log.parts.length > 0 ? log : older?.log;
    if (
      comparedLog === undefined ||
      (yield* this.#dependencies.backup.parts.findCorrupt(comparedLog.parts.slice(-1))).length > 0
    ) {
      return 'unknown';
    }
    const hasEntry = yield* this.hasLastEntryOf(comparedLog);
    if (hasEntry === true) {
      return 'continues';
    }
    return hasEntry === false && (yield* this.#isReadableAt(comparedLog.stopPosition)) ? 'differs' : 'unknown';
  }

  /** Compares with the term history of other members, because a member that copied a snapshot lacks earlier terms. */
  *#compareWithOthers(point: RestorePoint): Task<Continuity> {
    const { member, response } = this.#source;
    const others = parseClusterMembers(response.clusterMembers).filter(({ id }) => id !== member.id);
    const last = lastTermOf(this.#source, this.#logDescriptor);
    for (const { consensusEndpoint } of others) {
      try {
        const other = yield* queryMember(this.#dependencies, consensusEndpoint);
        const hasSameLog = other.summary?.terms.some(
          (term) => term.leadershipTermId === last?.leadershipTermId && term.logSessionId === last.logSessionId,
        );
        const continuity = hasSameLog ? compareTermHistory(point, other) : 'unknown';
        if (continuity !== 'unknown') {
          return continuity;
        }
      } catch (error) {
        this.#dependencies.print(`failed to query a member's leadership terms: ${toError(error).message}`);
      }
    }
    return 'unknown';
  }

  /** Whether the member's log is readable up to the position. This distinguishes a diverged log from a corrupt one. */
  #isReadableAt(endPosition: number): Task<boolean> {
    const { startPosition, termBufferLength } = this.#logDescriptor;
    const termStartPosition = Math.floor((endPosition - 1) / termBufferLength) * termBufferLength;
    const reachesEnd: OnMessage = (_buffer, _offset, _length, position) => position >= endPosition;
    return this.#hasMatchingEntry(Math.max(startPosition, termStartPosition), this.#endPosition, reachesEnd);
  }

  /** Whether the member's log has the last entry of `log`. Returns undefined if the member purged that range. */
  *hasLastEntryOf(log: PointRecording): Task<boolean | undefined> {
    const { backup } = this.#dependencies;
    let startPosition = Math.max(log.startPosition, log.parts.at(-1)?.position ?? 0);
    let last: Uint8Array = new Uint8Array();
    const entries = assembleMessages(readPartFrames(backup.parts, log, startPosition));
    for (const { buffer, offset, length, position } of entries) {
      [startPosition, last] =
        position < log.stopPosition ? [position, last] : [startPosition, buffer.subarray(offset, length)];
    }
    if (startPosition < this.#logDescriptor.startPosition) {
      return undefined;
    }
    const isLast: OnMessage = (buffer, offset, length) => Buffer.compare(last, buffer.subarray(offset, length)) === 0;
    return yield* this.#hasMatchingEntry(startPosition, log.stopPosition, isLast);
  }

  /** Replays this range of the member's log, and returns whether any entry matches. */
  *#hasMatchingEntry(startPosition: number, stopPosition: number, matches: OnMessage): Task<boolean> {
    const { config, platform } = this.#dependencies;
    let isFound = false;
    const range = { ...replayTarget(config, this.#logDescriptor), startPosition, stopPosition };
    const readTask = readRecording(this.#archive, range, (...entry) => {
      isFound = matches(...entry);
      return isFound;
    });
    // The archive rejects a position at which its log has no frame, and ends a replay at a corrupt frame.
    yield* ignoreErrorCode(
      'ARCHIVE',
      withTimeout(platform.clock, config.progressTimeoutNs, 'log comparison stalled:', readTask),
    );
    return isFound;
  }
}
