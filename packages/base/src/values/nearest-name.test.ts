// SPDX-License-Identifier: Apache-2.0
import { nearestName } from './nearest-name.ts';

const KNOWN = ['aeron.dir', 'aeron.threading.mode', 'aeron.term.buffer.length', 'aeron.mtu.length'];

describe('nearestName', () => {
  it.each([
    ['aeron.theading.mode', 'aeron.threading.mode'],
    ['aeron.dri', 'aeron.dir'],
    ['aeron.term.buffer.lenght', 'aeron.term.buffer.length'],
    ['aeron.mtu.lengths', 'aeron.mtu.length'],
    ['Aeron.dir', 'aeron.dir'],
  ])('suggests for %s the name %s', (given, known) => {
    expect(nearestName(given, KNOWN)).toBe(known);
  });

  it('suggests nothing for other names', () => {
    const others = ['aeron.client.name', 'aeron.event.log', 'aeron.event.buffer.length', 'aeron.archive.dir', 'x', ''];
    expect(others.flatMap((name) => nearestName(name, KNOWN) ?? [])).toEqual([]);
  });
});
