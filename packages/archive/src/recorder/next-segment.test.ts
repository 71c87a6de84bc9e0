// SPDX-License-Identifier: Apache-2.0
import type { Files } from '@aeron/core/internal';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { NextSegment } from './next-segment.ts';

const SEGMENT_LENGTH = 4 * 1024 * 1024;

it.each(['reserves space', 'writes zeros instead'])('a new segment is one hole, if the system %s', (how) => {
  const { clock, files } = new SimulatedWorld(1).platform('archive');
  files.createDirectories('/archive');
  const realOpen = files.open.bind(files);
  const open: Files['open'] = (path, mode) => {
    const file = realOpen(path, mode);
    const allocate = (length: number, start = 0) => file.write(start, new Uint8Array(length), 0, length - start);
    return how === 'reserves space' ? file : Object.assign(file, { allocate });
  };
  const next = new NextSegment(Object.assign(files, { open }), clock, '/archive/0-0.rec');
  next.reserve(SEGMENT_LENGTH, SEGMENT_LENGTH);
  next.reserve(SEGMENT_LENGTH, SEGMENT_LENGTH);
  expect(next.take(SEGMENT_LENGTH).nextData(0)).toBe(SEGMENT_LENGTH);
});
