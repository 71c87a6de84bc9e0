// SPDX-License-Identifier: Apache-2.0
/** The counts travel from the receiver's ranges, through the shared state, to the conductor. */
import { Int64Cell } from '@aeron/core/internal';
import { MissingRanges } from '../receiver/missing-ranges.ts';
import { SharedImageState } from '../shared/shared-image-state.ts';
import { createStateMemory, stateSlot } from '../shared/state-table.ts';
import { ArrivalTracker } from './arrival-tracker.ts';

const JOIN = 2 ** 40 + 64;
const GIB = 2 ** 30;

function connect() {
  const state = new SharedImageState(stateSlot(createStateMemory(1), 0));
  const ranges = new MissingRanges(JOIN);
  const tracker = new ArrivalTracker(JOIN);
  const at = (offset: number) => Object.assign(new Int64Cell(), { value: JOIN + offset });
  let deliveredLength = 0;
  const update = () => {
    state.putArrivals({ arrivedLength: ranges.arrivedLength, deliveredLength });
    tracker.update(state);
    return [tracker.arrivedPosition - JOIN, tracker.deliveredLength, tracker.lostLength];
  };
  const receive = (offset: number, length: number) => {
    deliveredLength = (deliveredLength + (ranges.tryFill(at(offset), length) ? length : 0)) | 0;
    return update();
  };
  return { state, ranges, tracker, at, update, receive };
}

it('data behind a gap has arrived, and a gap counts as lost once, when the conductor has found it', () => {
  const { state, receive } = connect();
  expect([receive(0, 100), receive(300, 100)]).toEqual([
    [100, 100, 0],
    [200, 100, 0],
  ]);
  state.lostLength += 200;
  expect([receive(500, 100), receive(100, 50), receive(100, 50)]).toEqual([
    [300, 100, 200],
    [350, 50, 0],
    [350, 0, 0],
  ]);
});

it('a gap that the subscribers skip is no longer missing', () => {
  const { ranges, at, update, receive } = connect();
  for (const offset of [100, 300, 500, 700]) {
    receive(offset, 100);
  }
  ranges.discardBelow(at(250));
  expect(update()).toEqual([800 - 250, 0, 0]);
});

it('the counts may wrap around, and may lag behind the log', () => {
  const { tracker, update, receive } = connect();
  for (let i = 0; i < 6; i++) {
    expect(receive(i * GIB, GIB)).toEqual([(i + 1) * GIB, GIB, 0]);
  }
  tracker.rebuildPosition = JOIN + 7 * GIB;
  expect(update()).toEqual([7 * GIB, 0, 0]);
});
