// SPDX-License-Identifier: Apache-2.0
import { termTimestamp } from './log-terms.ts';
import { type DiskInfo, judgeDisk, planRecovery, type RecoveryEntry, type Verdict } from './plan-recovery.ts';

const LOG_RECORDING_ID = 1;
const term = (leadershipTermId: number, termBaseLogPosition: number, logPosition = -1): RecoveryEntry => ({
  type: 'TERM',
  recordingId: LOG_RECORDING_ID,
  leadershipTermId,
  termBaseLogPosition,
  logPosition,
  timestamp: 0,
  serviceId: -1,
  isValid: true,
});
const snapshot = (recordingId: number, serviceId: number, logPosition: number, isValid = true): RecoveryEntry => ({
  type: 'SNAPSHOT',
  recordingId,
  leadershipTermId: 0,
  termBaseLogPosition: 0,
  logPosition,
  timestamp: 0,
  serviceId,
  isValid,
});
const LOG = { startPosition: 0, stopPosition: 900 };

describe('recovery', () => {
  it.each([5, 1.8e18])('keeps an empty term, but no filler, while the clock stands at %d', (time) => {
    const next = termTimestamp(time, time);
    const entries = [time, next, next].map((timestamp, id) => ({ ...term(id, 0), timestamp }));
    const { terms } = planRecovery(entries, LOG, 1, 2).recovered;
    expect(terms.map(({ leadershipTermId }) => leadershipTermId)).toEqual([0, 2]);
  });

  it('of a new member loads and replays nothing', () => {
    expect(planRecovery([], undefined, 1, -1)).toEqual({
      snapshots: undefined,
      recovered: { candidateTermId: -1, terms: [], appendPosition: 0, commitPosition: 0 },
    });
  });

  it('takes the newest set of snapshots that is complete and valid', () => {
    const old = [snapshot(11, 1, 300), snapshot(10, 0, 300), snapshot(12, -1, 300)];
    const incomplete = [snapshot(21, 1, 600), snapshot(22, -1, 600)];
    const invalid = [snapshot(31, 1, 700), snapshot(30, 0, 700, false), snapshot(32, -1, 700)];
    const plan = planRecovery([term(0, 0), ...old, ...incomplete, ...invalid], LOG, 2, 4);
    expect(plan).toEqual({
      snapshots: { leadershipTermId: 0, logPosition: 300, moduleRecordingId: 12, serviceRecordingIds: [10, 11] },
      recovered: {
        candidateTermId: 4,
        terms: [{ leadershipTermId: 0, termBaseLogPosition: 0 }],
        appendPosition: 900,
        commitPosition: 300,
      },
    });
  });

  it('leaves out what begins after the end of the log', () => {
    const entries = [term(0, 0, 500), term(1, 500, 1000), term(2, 1000), snapshot(5, -1, 400), snapshot(6, -1, 950)];
    const { recovered, snapshots } = planRecovery(entries, LOG, 0, 2);
    expect(snapshots?.logPosition).toBe(400);
    expect(recovered.terms.map(({ leadershipTermId }) => leadershipTermId)).toEqual([0, 1]);
  });

  it('starts from snapshots alone', () => {
    const { recovered } = planRecovery([snapshot(5, -1, 400)], undefined, 0, -1);
    expect(recovered).toMatchObject({
      appendPosition: 400,
      commitPosition: 400,
      terms: [{ leadershipTermId: 0, termBaseLogPosition: 400 }],
    });
  });
});

describe('the verdict on a disk', () => {
  const stored = { leadershipTermId: 1, termBaseLogPosition: 500 };
  const later = { leadershipTermId: 2, termBaseLogPosition: 700 };
  const whole: DiskInfo = {
    entries: [term(0, 0, 500), term(1, 500)],
    commitPosition: 600,
    isImported: false,
    log: LOG,
    base: { logPosition: 0, recordingIds: [] },
    unusable: [],
    terms: [{ stored, logged: stored }],
  };
  const unread = { base: undefined, terms: [] };
  const reason = 'a reason';
  /** For each row: details that lead to it, and what the member then lacks. The type demands all rows. */
  const cases: Record<Verdict['row'], readonly [Partial<DiskInfo>, string | undefined][]> = {
    LOG_FOREIGN: [[{ logOrigins: { stored: '5/1', found: '5/2' } }, 'LOST']],
    LOG_MISSING: [[{ ...unread, log: undefined }, 'LOST']],
    LOG_SHORT: [[{ commitPosition: LOG.stopPosition + 32, repairCause: { kind: 'OUTDATED', reason } }, 'LOST']],
    RECORDED: [[{ repairCause: { kind: 'LOST', reason }, logDamage: { reason, isEndKnown: true } }, 'LOST']],
    EMPTY: [[{ entries: [], commitPosition: 0, terms: [] }, 'EMPTY']],
    LOG_DAMAGED: [
      [{ logDamage: { reason, isEndKnown: true } }, 'DAMAGED'],
      [{ logDamage: { reason, isEndKnown: false }, repairCause: { kind: 'DAMAGED', reason } }, 'LOST'],
    ],
    TERM_MISSING: [[{ terms: [{ stored, logged: undefined }] }, 'LOST']],
    TERM_DIFFERS: [
      [{ terms: [{ stored, logged: later }] }, 'LOST'],
      [{ terms: [{ stored: later, logged: stored }], commitPosition: 0 }, 'LOST'],
      [{ terms: [{ stored, logged: { ...later, leadershipTermId: 2000 } }], commitPosition: 0 }, 'LOST'],
    ],
    NO_BASE: [[unread, 'DAMAGED']],
    TERM_UNSTORED: [[{ terms: [{ stored, logged: later }], commitPosition: 0 }, undefined]],
    REQUESTED: [
      [{ repairCause: { kind: 'DAMAGED', reason } }, 'DAMAGED'],
      [{ repairCause: { kind: 'OUTDATED', reason } }, 'OUTDATED'],
    ],
    IMPORTED: [[{ isImported: true }, undefined]],
    SNAPSHOT_LOST: [
      [{ unusable: [{ logPosition: 400, reason }] }, 'OUTDATED'],
      [{ lostSnapshotPosition: 400 }, 'OUTDATED'],
    ],
    WHOLE: [
      [{ logOrigins: { stored: '5/1', found: '5/1' } }, undefined],
      [{ lostSnapshotPosition: 400, base: { logPosition: 400, recordingIds: [5] } }, undefined],
    ],
  };

  it.each(Object.entries(cases))('has the row %s', (row, examples) => {
    for (const [info, kind] of examples) {
      const verdict = judgeDisk({ ...whole, ...info });
      const isUnproven = row === 'IMPORTED' || row === 'TERM_UNSTORED' || undefined;
      expect([verdict.row, verdict.repairCause?.kind, verdict.isUnproven]).toEqual([row, kind, isUnproven]);
    }
  });

  it.each<[string, Partial<DiskInfo>]>([
    ['base without a log', { log: undefined }],
    ['base beyond the log', { base: { logPosition: 5000, recordingIds: [5] } }],
    ['term without a base', { base: undefined }],
  ])('asserts that there is no %s', (_, info) => {
    expect(() => judgeDisk({ ...whole, ...info })).toThrow(expect.objectContaining({ name: 'AssertionError' }));
  });
});
