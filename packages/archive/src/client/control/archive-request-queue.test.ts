// SPDX-License-Identifier: Apache-2.0
import { BACK_PRESSURED } from '@aeron/client';
import { ArchiveRequest } from './archive-request.ts';
import { ArchiveRequestQueue } from './archive-request-queue.ts';

function fixture() {
  const state = { nowNs: 0, offerResult: 1, sentIds: [] as number[] };
  const pending = new ArchiveRequestQueue({ nanoTime: () => state.nowNs }, Number.POSITIVE_INFINITY);
  const add = (id: number, { isListing = false, timeoutNs = 100e6 } = {}): ArchiveRequest<unknown> => {
    const request = new ArchiveRequest<unknown>('ArchiveIdRequest', id);
    const offer = (): number => {
      if (state.offerResult > 0) {
        state.sentIds.push(id);
      }
      return state.offerResult;
    };
    pending.add({ request, offer, timeoutNs, remainingCount: isListing ? 1 : undefined });
    return request;
  };
  return { state, pending, add };
}

describe('pending requests', () => {
  it('are sent in order, and a listing only delays other listings', () => {
    const { state, pending, add } = fixture();
    state.offerResult = BACK_PRESSURED;
    for (const [id, isListing] of [true, true, false, true, true].entries()) {
      add(id, { isListing });
    }
    expect(pending.send()).toBe(0);
    state.offerResult = 1;
    pending.send();
    expect(state.sentIds).toEqual([0, 2]);
    add(5);
    pending.remove(1);
    pending.remove(0);
    pending.send();
    expect(state.sentIds).toEqual([0, 2, 3, 5]);
  });

  it('expire each at its own deadline, which a listing can extend', () => {
    const { state, pending, add } = fixture();
    const requests = [add(0, { isListing: true }), add(1, { timeoutNs: 50e6 }), add(2, { isListing: true })];
    pending.send();
    const doneAt = (nowMs: number): boolean[] => {
      state.nowNs = nowMs * 1e6;
      pending.expire();
      return requests.map(({ isDone }) => isDone);
    };
    expect(doneAt(50)).toEqual([false, true, false]);
    pending.extendDeadline(0);
    expect(doneAt(100)).toEqual([false, true, true]);
    expect(doneAt(150)).toEqual([true, true, true]);
    expect(pending.send()).toBe(0);
  });

  it('are not visited by a poll while they wait for their response', () => {
    const { pending, add } = fixture();
    add(0);
    pending.send();
    const visit = jest.fn();
    Object.defineProperties(pending.find(0), { deadlineNs: { get: visit }, isSent: { get: visit } });
    add(1);
    pending.send();
    pending.expire();
    expect(visit).not.toHaveBeenCalled();
  });
});
