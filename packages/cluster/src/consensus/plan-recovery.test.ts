// SPDX-License-Identifier: Apache-2.0
import { termTimestamp } from './log-terms.ts';
import {
  assessDisk,
  type DiskAssessment,
  type DiskInfo,
  EMPTY_LOG,
  planRecovery,
  type RecoveryEntry,
  recoveryBases,
  snapshotServiceCount,
} from './plan-recovery.ts';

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
const STANDBY_SNAPSHOT: RecoveryEntry = { ...snapshot(9, -1, 800), type: 'STANDBY_SNAPSHOT' };
const LOG = { startPosition: 0, stopPosition: 900 };

describe('recovery', () => {
  it.each([5, 1.8e18])('keeps an empty term, but no placeholder term, while the clock is at %d', (time) => {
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

  it('omits what starts after the end of the log', () => {
    const entries = [term(0, 0, 500), term(1, 500, 1000), term(2, 1000), snapshot(5, -1, 400), snapshot(6, -1, 950)];
    const { recovered, snapshots } = planRecovery(entries, LOG, 0, 2);
    expect(snapshots?.logPosition).toBe(400);
    expect(recovered.terms.map(({ leadershipTermId }) => leadershipTermId)).toEqual([0, 1]);
  });

  it('keeps the valid terms in their order, also an empty one at the end of the log', () => {
    const { terms } = planRecovery(
      [term(2, 900), { ...term(1, 500), isValid: false }, term(0, 0)],
      LOG,
      0,
      2,
    ).recovered;
    expect(terms.map(({ leadershipTermId }) => leadershipTermId)).toEqual([0, 2]);
  });

  it.each([-1, 1])('makes no set from snapshots of the terms 0 and %i', (leadershipTermId) => {
    const entries = [{ ...snapshot(10, 0, 300), leadershipTermId }, snapshot(11, -1, 300)];
    expect(planRecovery(entries, LOG, 1, 0).snapshots).toBeUndefined();
  });

  it('of a purged log needs snapshots within it', () => {
    const plan = (position: number) => planRecovery([snapshot(5, -1, position)], { ...LOG, startPosition: 400 }, 0, 0);
    expect(plan(400).recovered.commitPosition).toBe(400);
    expect(() => plan(368)).toThrow('a purged log needs a snapshot set');
  });

  it('tries the newest snapshots first, and the whole log only if it was neither purged nor seeded', () => {
    const entries = [
      term(0, 0, 0),
      snapshot(7, 0, 900),
      snapshot(8, -1, 900),
      snapshot(5, 0, 400),
      snapshot(6, -1, 400),
    ];
    const sets = [
      { logPosition: 900, recordingIds: [8, 7] },
      { logPosition: 400, recordingIds: [6, 5] },
    ];
    expect(recoveryBases(entries, LOG, 1)).toEqual([...sets, { logPosition: 0, recordingIds: [] }]);
    expect(recoveryBases(entries, { ...LOG, startPosition: 400 }, 1)).toEqual(sets);
    expect(recoveryBases([...entries, snapshot(4, -1, 0, false)], LOG, 1)).toEqual(sets);
  });

  it('counts the services of the newest complete set', () => {
    const others = [
      snapshot(3, 4, 300),
      snapshot(4, -1, 300),
      snapshot(5, -1, 200),
      snapshot(6, 6, 700),
      STANDBY_SNAPSHOT,
    ];
    expect(snapshotServiceCount([snapshot(1, 1, 600), snapshot(2, -1, 600), ...others])).toBe(2);
    expect(snapshotServiceCount([])).toBeUndefined();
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

describe('the assessment of a disk', () => {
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
  /** For each row: details that lead to it, and what the member is then missing. The type requires all rows. */
  const cases: Record<DiskAssessment['row'], readonly [Partial<DiskInfo>, string | undefined][]> = {
    LOG_FOREIGN: [[{ logOrigins: { stored: '5/1', found: '5/2' } }, 'LOST']],
    LOG_MISSING: [[{ ...unread, log: undefined }, 'LOST']],
    LOG_SHORT: [[{ commitPosition: LOG.stopPosition + 32, repairCause: { kind: 'OUTDATED', reason } }, 'LOST']],
    RECORDED: [[{ repairCause: { kind: 'LOST', reason }, logCorruption: { reason, isEndKnown: true } }, 'LOST']],
    EMPTY: [
      [{ entries: [], log: EMPTY_LOG, commitPosition: 0, terms: [] }, 'EMPTY'],
      [{ entries: [STANDBY_SNAPSHOT] }, 'EMPTY'],
    ],
    LOG_CORRUPT: [
      [{ logCorruption: { reason, isEndKnown: true } }, 'CORRUPT'],
      [{ logCorruption: { reason, isEndKnown: false }, repairCause: { kind: 'CORRUPT', reason } }, 'LOST'],
    ],
    TERM_MISSING: [[{ terms: [{ stored, logged: undefined }] }, 'LOST']],
    TERM_DIFFERS: [
      [{ terms: [{ stored, logged: later }] }, 'LOST'],
      [{ terms: [{ stored: later, logged: stored }], commitPosition: 0 }, 'LOST'],
      [{ terms: [{ stored, logged: { ...later, leadershipTermId: 1026 } }], commitPosition: 0 }, 'LOST'],
    ],
    NO_BASE: [[unread, 'CORRUPT']],
    TERM_UNSTORED: [
      [
        {
          terms: [
            { stored, logged: later },
            { stored, logged: stored },
          ],
          commitPosition: 0,
        },
        undefined,
      ],
      [{ terms: [{ stored, logged: { ...later, leadershipTermId: 1025 } }], commitPosition: 0 }, undefined],
      [{ terms: [{ stored, logged: later }], commitPosition: 0 }, undefined],
    ],
    REQUESTED: [
      [{ repairCause: { kind: 'CORRUPT', reason }, entries: [] }, 'CORRUPT'],
      [{ repairCause: { kind: 'CORRUPT', reason }, terms: [{ stored, logged: later }], commitPosition: 0 }, 'CORRUPT'],
      [{ repairCause: { kind: 'CORRUPT', reason } }, 'CORRUPT'],
      [{ repairCause: { kind: 'OUTDATED', reason } }, 'OUTDATED'],
    ],
    IMPORTED: [[{ isImported: true }, undefined]],
    SNAPSHOT_LOST: [
      [{ unusable: [{ logPosition: 400, reason }] }, 'OUTDATED'],
      [{ lostSnapshotPosition: 400 }, 'OUTDATED'],
    ],
    INTACT: [
      [{ commitPosition: LOG.stopPosition }, undefined],
      [{ logOrigins: { stored: '5/1', found: '5/1' } }, undefined],
      [{ lostSnapshotPosition: 400, base: { logPosition: 400, recordingIds: [5] } }, undefined],
    ],
  };

  it.each(Object.entries(cases))('has the row %s', (row, examples) => {
    for (const [info, kind] of examples) {
      const assessment = assessDisk({ ...whole, ...info });
      const isUnverified = row === 'IMPORTED' || row === 'TERM_UNSTORED' || undefined;
      expect([assessment.row, assessment.repairCause?.kind, assessment.isUnverified]).toEqual([
        row,
        kind,
        isUnverified,
      ]);
      expect(assessment.repairCause?.isForeign).toBe(row === 'LOG_FOREIGN' || undefined);
    }
  });

  it.each<[string, Partial<DiskInfo>]>([
    ['base without a log', { log: undefined }],
    ['base beyond the log', { base: { logPosition: 5000, recordingIds: [5] } }],
    ['corruption without a base', { ...unread, logCorruption: { reason, isEndKnown: true } }],
    ['term without a base', { base: undefined }],
  ])('asserts that there is no %s', (_, info) => {
    expect(() => assessDisk({ ...whole, ...info })).toThrow(expect.objectContaining({ name: 'AssertionError' }));
  });

  it.each([{}, unread])('reports why snapshots are unusable', (info) => {
    const { repairCause } = assessDisk({ ...whole, ...info, unusable: [{ logPosition: 400, reason }] });
    expect(repairCause?.reason).toContain(reason);
  });
});
