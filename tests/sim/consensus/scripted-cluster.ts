// SPDX-License-Identifier: Apache-2.0
/**
 * A cluster that does what a script says. The script chooses who leads, who can talk to whom and who dies; the rules do
 * the rest.
 */
import { ConsensusFixture, type CrashKind, type FixtureOptions } from './consensus-fixture.ts';
import { ENTRY_LENGTH, type LogEntry } from './log-entry.ts';
import type { MemberProcess } from './member-process.ts';

const LIMIT_MS = 8000;

export class ScriptedCluster extends ConsensusFixture {
  #value = 0;

  constructor(memberCount: number, options: Omit<FixtureOptions, 'memberCount'> = {}, seed = 1) {
    super(seed, { ...options, memberCount });
    for (const memberId of this.memberIds) {
      this.start(memberId);
    }
  }

  member(memberId: number): MemberProcess {
    const process = this.processOf(memberId);
    if (process === undefined) {
      throw new Error(`member ${memberId} is down`);
    }
    return process;
  }

  /** Runs until this member leads and `followers` follow it. */
  elect(memberId: number, ...followers: number[]): number {
    this.preferredLeaderId = memberId;
    const isElected = (): boolean =>
      this.processOf(memberId)?.rules.isAppending === true && followers.every((id) => this.isFollowing(id, memberId));
    this.runUntil(isElected, LIMIT_MS, `member ${memberId} leading ${followers.join(' and ')}`);
    return this.member(memberId).rules.leadershipTermId;
  }

  isFollowing(memberId: number, leaderMemberId: number): boolean {
    const rules = this.processOf(memberId)?.rules;
    return rules?.electionState === 'CLOSED' && rules.leaderMemberId === leaderMemberId && rules.role === 'FOLLOWER';
  }

  /** Only members of the same group can talk to each other. */
  partition(...groups: readonly number[][]): void {
    this.network.heal();
    for (const from of this.memberIds) {
      for (const to of this.memberIds) {
        if (from !== to && !groups.some((group) => group.includes(from) && group.includes(to))) {
          this.network.cut(from, to);
        }
      }
    }
  }

  /** A client writes to this leader. @returns the entry, which no other member has yet. */
  write(memberId: number): LogEntry {
    const operation = { operationId: ++this.#value, value: this.#value, acknowledgedPosition: 0 };
    if (!this.member(memberId).offer(operation)) {
      throw new Error(`member ${memberId} takes no requests`);
    }
    return this.member(memberId).publication?.log.entries.at(-1) as LogEntry;
  }

  /** Whether the entry is on the disk of the member. */
  has(memberId: number, entry: LogEntry): boolean {
    const disk = this.disks[memberId];
    return disk?.log.at(entry.startPosition) === entry && disk.syncedPosition >= entry.startPosition + ENTRY_LENGTH;
  }

  /** Whether some service has applied the entry, so that a client may know of it. */
  isApplied(entry: LogEntry): boolean {
    return this.checks.applied.at(entry.startPosition) === entry;
  }

  run(durationMs: number): void {
    for (const endMs = this.nowMs + durationMs; this.nowMs < endMs;) {
      this.step();
    }
  }

  until(what: string, isDone: () => boolean): void {
    this.runUntil(isDone, LIMIT_MS, what);
  }

  kill(memberId: number, kind: CrashKind = 'power'): void {
    this.crash(memberId, kind);
  }

  /** All members run, can talk, and end up with the same log. */
  reunite(): void {
    this.network.heal();
    for (const memberId of this.memberIds) {
      if (this.processOf(memberId) === undefined) {
        this.start(memberId);
      }
    }
    this.untilCaughtUp();
  }

  /** Runs until all members that are up have applied the same log, and nothing is in flight. */
  untilCaughtUp(): void {
    this.until('the same log on all members', () => {
      const end = this.leaders.at(-1)?.publication?.log.endPosition;
      return this.processes.every(({ rules, service }) => rules.electionState === 'CLOSED' && service.position === end);
    });
  }
}
