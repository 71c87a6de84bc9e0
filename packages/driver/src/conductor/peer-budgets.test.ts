// SPDX-License-Identifier: Apache-2.0

import { AtomicBuffer, AtomicCounter } from '@aeron/core/internal';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import fc from 'fast-check';
import { cncFileLength, resolveDriverConfig } from '../config/driver-config.ts';
import type { LogBooking } from './log-booking.ts';
import { PeerBudgets } from './peer-budgets.ts';
import { minLeadLength } from './publisher-lead.ts';

const MIB = 2 ** 20;
const PEER = 'address:10.0.0.9';
const OTHER_PEER = 'client:shop';
const PUBLICATION = { termLength: 16 * MIB, isSparse: true, minWindowLength: minLeadLength(8 * MIB, 1408) };
const IMAGE = { ...PUBLICATION, minWindowLength: 128 * 1024 };

/** The budgets of a driver that has started with its defaults. */
function driverWith(fileSystemMiB: number, limitMiB?: number) {
  const world = new SimulatedWorld(1);
  const volume = world.host('h').disk.volumeOf('/dev/shm');
  Object.assign(volume, { capacity: fileSystemMiB * MIB, memoryLimitBytes: limitMiB && limitMiB * MIB });
  const platform = world.platform('h');
  const config = resolveDriverConfig({}, platform);
  volume.used = cncFileLength(config);
  const counter = new AtomicCounter(AtomicBuffer.allocate(128), 0);
  const resources = { config, platform, limitCounters: () => counter, onError: () => undefined };
  return { world, volume, config, budgets: new PeerBudgets(resources, platform.clock) };
}

/** @returns how often `add` succeeds before it is refused. */
function countUntilRefused(add: () => unknown): number {
  for (let count = 0; ; count++) {
    try {
      add();
    } catch (error) {
      expect(error).toMatchObject({ code: expect.stringMatching(/^(STORAGE_SPACE|LIMIT_REACHED)$/) });
      return count;
    }
  }
}

function begun(booking: LogBooking): LogBooking {
  booking.begin(0);
  return booking;
}

/** All that a user gets from the two sizes. */
function benefitsOf(fileSystemMiB: number, limitMiB: number): number[] {
  const fresh = () => driverWith(fileSystemMiB, limitMiB).budgets;
  const { config } = driverWith(fileSystemMiB, limitMiB);
  const [local, remote] = [fresh(), fresh()];
  const long = { ...PUBLICATION, termLength: 1024 * MIB };
  const [backlog, answer] = [begun(fresh().admitLocal(long)), begun(fresh().admit(PEER, 'publication', long))];
  let [backlogMiB, answerMiB] = [0, 0];
  do {
    backlog.onWritten(backlogMiB * MIB);
    backlogMiB++;
    backlog.extend(backlogMiB * MIB, backlogMiB * MIB, Number.POSITIVE_INFINITY);
  } while (!backlog.isShort);
  while (answer.tryBookMessage((answerMiB + 1) * MIB, false)) {
    answerMiB++;
    answer.onWritten(answerMiB * MIB);
  }
  return [
    config.ipcTermBufferLength,
    config.publicationTermBufferLength,
    config.counterValuesBufferLength,
    Number(config.termBufferSparseFile),
    countUntilRefused(() => local.admitLocal({ ...PUBLICATION, termLength: config.ipcTermBufferLength })),
    countUntilRefused(() => remote.admit(PEER, 'image', IMAGE)),
    backlogMiB,
    answerMiB,
  ];
}

it('more memory of either kind never makes anything worse', () => {
  const more = fc.oneof(fc.constantFrom(0, 1), fc.nat(500));
  const sizes = fc.tuple(fc.integer({ min: 16, max: 1100 }), fc.integer({ min: 40, max: 2600 }), more, more);
  const property = fc.property(sizes, ([fileSystemMiB, limitMiB, moreFileSystemMiB, moreLimitMiB]) => {
    const before = benefitsOf(fileSystemMiB, limitMiB);
    const after = benefitsOf(fileSystemMiB + moreFileSystemMiB, limitMiB + moreLimitMiB);
    expect(after.map((value, index) => Math.max(value, before[index] ?? 0))).toEqual(after);
  });
  // The examples cross the sizes at which a default changes, or the other size becomes the smaller one.
  const examples: [[number, number, number, number]][] = [
    [[191, 2600, 1, 0]],
    [[512, 1280, 0, 1]],
    [[767, 2600, 1, 0]],
    [[1023, 2600, 1, 0]],
    [[1100, 479, 0, 1]],
    [[2048, 5120, 0, 1]],
  ];
  fc.assert(property, { numRuns: 16, examples });
});

it('a limit of 2 GiB holds 1,200 quiet sessions from one address, and a long answer to one of them', () => {
  const { budgets } = driverWith(2048, 2048);
  const replies = Array.from({ length: 1200 }, () => {
    budgets.admit(PEER, 'image', IMAGE);
    return begun(budgets.admit(PEER, 'publication', PUBLICATION));
  });
  expect(replies[0]?.tryBookMessage(2 * MIB, false)).toBe(true);
});

it('all peers together leave a reserve for local streams and their longest messages', () => {
  const { budgets, config } = driverWith(512);
  const log = begun(budgets.admitLocal(PUBLICATION));
  for (let address = 0; address < 4; address++) {
    const identity = `address:10.0.0.${address}`;
    countUntilRefused(() => {
      const reply = begun(budgets.admit(identity, 'publication', PUBLICATION));
      reply.onWritten(reply.tryBookMessage(2 * MIB, false) ? 2 * MIB : 0);
    });
    countUntilRefused(() => budgets.admit(identity, 'publication', { ...PUBLICATION, termLength: 65_536 }));
  }
  expect(() => budgets.admit(OTHER_PEER, 'image', IMAGE)).toThrow('the file system is full: size=512m');
  expect(log.tryBookMessage(config.ipcTermBufferLength / 8, false)).toBe(true);
  expect(countUntilRefused(() => budgets.admitLocal(PUBLICATION))).toBeGreaterThan(100);
});

it('when the budget is full, the stream of a modest peer moves on, and many addresses still have a bound', () => {
  const { budgets } = driverWith(64);
  const wish = { ...IMAGE, termLength: 128 * MIB };
  const images = Array.from({ length: 60 }, (_, index) =>
    begun(budgets.admit(`address:10.1.0.${index}`, 'image', wish)),
  );
  countUntilRefused(() => budgets.admitLocal(PUBLICATION));
  const ends = images.map((image) => {
    let position = 0;
    while (position < Math.min(image.end, 384 * MIB)) {
      position = image.end;
      image.settle(position, position, true);
      image.extend(position + 4096, 0, 0);
    }
    return position;
  });
  expect(ends[0]).toBeGreaterThan(48 * MIB);
  expect(images.reduce((sum, { bookedLength }) => sum + bookedLength, 0)).toBeLessThan(53 * MIB);
});

it('only the owner of messages that were written without asking is in debt, until its log is closed', () => {
  const { budgets } = driverWith(64);
  const [debtor, sibling] = [0, 1].map(() => begun(budgets.admit(PEER, 'publication', PUBLICATION)));
  const others = [budgets.admit(OTHER_PEER, 'publication', PUBLICATION), budgets.admitLocal(PUBLICATION)];
  debtor?.onWritten(30 * MIB);
  expect([sibling, ...others].map((each) => each?.isInDebt)).toEqual([true, false, false]);
  debtor?.close();
  expect(sibling?.isInDebt).toBe(false);
});

it('a driver books ahead only a part of what is free, because other drivers may book the same memory', () => {
  const { budgets, volume } = driverWith(512);
  volume.used += 200 * MIB;
  const bookings = Array.from({ length: 20 }, () => begun(budgets.admitLocal(PUBLICATION)));
  for (const booking of bookings) {
    booking.extend(0, 40 * MIB, Number.POSITIVE_INFINITY);
  }
  const bookedLength = bookings.reduce((sum, { end }) => sum + end, 0);
  expect(bookedLength / volume.free).toBeCloseTo(1 / 4, 1);
});

it('three drivers that each grant long messages before any is written stay within their file system', () => {
  const drivers = [0, 1, 2].map(() => driverWith(256));
  let usedLength = drivers.reduce((sum, { volume }) => sum + volume.used, 0);
  const waiting = drivers.map(
    ({ budgets }) => new Set(Array.from({ length: 20 }, () => begun(budgets.admitLocal(PUBLICATION)))),
  );
  for (let round = 0; round < 20; round++) {
    const seenLength = usedLength;
    for (const [index, { volume, budgets }] of drivers.entries()) {
      volume.used = seenLength;
      budgets.memoryBudget.measure();
      for (const booking of [...(waiting[index] ?? [])].filter((each) => each.tryBookMessage(8 * MIB, false))) {
        booking.onWritten(8 * MIB);
        waiting[index]?.delete(booking);
        usedLength += 8 * MIB;
      }
    }
  }
  expect(usedLength).toBeGreaterThan(200 * MIB);
  expect(usedLength).toBeLessThan(256 * MIB);
});

describe('the garbage collections that a peer causes', () => {
  /** V8 collects for each arena of 2 GiB, and for each log that is too long for an arena. */
  const collectionsOf = (termMiB: number, count: number) => (termMiB > 128 ? count : (3 * termMiB * count) / 2048);

  it.each([16, 32, 64, 128, 256, 512, 1024])('are no more with terms of %i MiB than with the default', (termMiB) => {
    const { budgets } = driverWith(8192);
    const count = countUntilRefused(() => budgets.admit(PEER, 'image', { ...IMAGE, termLength: termMiB * MIB }));
    expect(count).toBeGreaterThanOrEqual(8);
    expect(collectionsOf(termMiB, count)).toBeLessThanOrEqual(termMiB > 128 ? 8 : collectionsOf(16, 4096));
    budgets.admit(OTHER_PEER, 'image', { ...IMAGE, termLength: termMiB * MIB });
  });

  it('are not refunded when it closes its logs, but time renews them', () => {
    const { budgets, world } = driverWith(8192);
    const open = () => budgets.admit(PEER, 'image', { ...IMAGE, termLength: 1024 * MIB }).close();
    expect(countUntilRefused(open)).toBe(8);
    world.step(10e9);
    expect(countUntilRefused(open)).toBe(8);
  });
});
