// SPDX-License-Identifier: Apache-2.0
import type { DriverState } from '@aeron/driver/internal-findings';
import { HOUR_MS } from '../snapshot/snapshot.ts';
import { EventLog } from './event-log.ts';

function driverWith(state: object): DriverState[] {
  const driver = { machine: '', directory: '/d', status: 'running', startMs: 1, pid: 7, archives: [], members: [] };
  return [{ ...driver, ...state } as unknown as DriverState];
}

it('lists a restart once, at its own time, and for an hour', () => {
  const log = new EventLog();
  const timesAt = (timeMs: number, startMs: number): number[] => {
    log.add(timeMs, driverWith({ startMs }));
    return log.events.map((event) => event.timeMs);
  };
  expect([timesAt(1000, 1), timesAt(9000, 5000), timesAt(HOUR_MS, 5000)]).toEqual([[], [5000], [5000]]);
  expect(timesAt(HOUR_MS + 6000, 5000)).toEqual([]);
});

it("lists each outage of an archive once, at the time of the archive's stop", () => {
  const log = new EventLog();
  for (const [timeMs, [id, stop]] of [
    ['1', null],
    ['1', 'crashed'],
    ['2', null],
    ['3', null],
  ].entries()) {
    log.add(timeMs, driverWith({ archives: [{ id, directory: '/a', stop, recordings: [] }] }));
  }
  expect(log.events.map(({ timeMs }) => timeMs)).toEqual([3, 1]);
});

it('lists the gaps of each outage of the last hour as one event, also from before the first sample', () => {
  const log = new EventLog();
  const recordings = [10, 60_000, 61_000].map((startMs, id) => ({
    id,
    streamId: 1,
    channel: `?alias=r${id}`,
    startMs,
    skippedBytes: 64,
  }));
  const drivers = driverWith({ archives: [{ id: '1', directory: '/a', stop: null, recordings }] });
  log.add(HOUR_MS + 1000, drivers);
  log.add(HOUR_MS + 1500, drivers);
  expect(log.events).toMatchObject([{ timeMs: 60_000, place: '/d', names: ['r1', 'r2'] }]);
});
