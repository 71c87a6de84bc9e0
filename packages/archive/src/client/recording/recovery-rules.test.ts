// SPDX-License-Identifier: Apache-2.0
import { AckedPositions, findConflict, type InterruptedStream } from './recovery-rules.ts';

describe('a response about position 128', () => {
  it.each([
    // the stage, the archive's safest stage, interrupted; then: acknowledged, settled as recorded, as durable, released
    ['durable', 'durable', false, [128, 128, 128, true]],
    ['durable', 'durable', true, [128, 128, 128, false]],
    ['recorded', 'durable', false, [64, -1, -1, false]],
    ['recorded', 'durable', true, [64, -1, -1, false]],
    ['recorded', 'recorded', false, [128, 128, -1, true]],
    ['recorded', 'recorded', true, [64, -1, -1, false]],
  ] as const)(
    'that is %s, from an archive that acknowledges up to %s, interrupted: %s',
    (stage, strongestStage, isInterrupted, expected) => {
      const confirmed = new AckedPositions(64);
      const isReleased = confirmed.onAck({
        durability: stage,
        position: 128,
        strongestLevel: strongestStage,
        isInterrupted,
      });
      expect([confirmed.position, confirmed.settled.recorded, confirmed.settled.durable, isReleased]).toEqual(expected);
    },
  );

  it('is revoked by a loss, but not by a later response', () => {
    const confirmed = new AckedPositions(0);
    for (const position of [128, 64]) {
      confirmed.onAck({ durability: 'durable', position, strongestLevel: 'durable', isInterrupted: false });
    }
    confirmed.onDataLostAfter(192);
    expect(confirmed).toMatchObject({ position: 128, settled: { recorded: 128, durable: 128 } });
    confirmed.onDataLostAfter(32);
    expect(confirmed.settled).toEqual({ recorded: 32, durable: 32 });
  });
});

describe('a publication that has followed session 1 at position 64, with the sessions 2 and 3,', () => {
  const own: InterruptedStream = {
    initialTermId: 7,
    sessionIds: new Set([2, 3]),
    previous: { sessionId: 1, stopPosition: 64 },
    retainedPosition: 64,
    latePosition: Number.POSITIVE_INFINITY,
    position: 256,
  };

  it.each([
    [1, 64, {}],
    [2, 64, {}],
    [3, 256, {}],
    [3, 128, { retainedPosition: 128, latePosition: 128 }],
    [1, 64, { latePosition: 32 }],
  ])('continues a recording of session %i that stops at %i: %j', (sessionId, stopPosition, changes) => {
    expect(findConflict({ ...own, ...changes }, { initialTermId: 7, sessionId, stopPosition })).toBeUndefined();
  });

  it.each([
    [2, 128, { initialTermId: 8 }, 'reassigned the recording id to another recording'],
    [2, 96, { retainedPosition: 128 }, 'lost messages'],
    [2, 160, { latePosition: 128 }, 'replaced an uncommitted buffer claim (tryClaim) with padding'],
    [4, 160, { latePosition: 128 }, 'another publication'],
    [3, 288, {}, 'another publication'],
    [1, 128, {}, 'another publication'],
    [4, 64, {}, 'another publication'],
  ])('rejects a recording of session %i that stops at %i: %j', (sessionId, stopPosition, changes, reason) => {
    expect(findConflict({ ...own, ...changes }, { initialTermId: 7, sessionId, stopPosition })).toContain(reason);
  });
});
