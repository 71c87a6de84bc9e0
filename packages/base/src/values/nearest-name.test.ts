// SPDX-License-Identifier: Apache-2.0
import { findMisspeltNames } from './nearest-name.ts';

const KNOWN = ['aeron.dir', 'aeron.threading.mode', 'aeron.term.buffer.length', 'aeron.mtu.length'];

describe('findMisspeltNames', () => {
  it.each([
    ['aeron.theading.mode', 'aeron.threading.mode'],
    ['aeron.dri', 'aeron.dir'],
    ['aeron.term.buffer.lenght', 'aeron.term.buffer.length'],
    ['aeron.mtu.lengths', 'aeron.mtu.length'],
    ['Aeron.dir', 'aeron.dir'],
  ])('suggests for %s the name %s', (given, known) => {
    expect(findMisspeltNames([given], KNOWN)).toEqual([{ given, known }]);
  });

  it('accepts known names, and names that another program may know', () => {
    const others = ['aeron.client.name', 'aeron.event.log', 'aeron.event.buffer.length', 'aeron.archive.dir', 'x', ''];
    expect(findMisspeltNames([...KNOWN, ...others], KNOWN)).toEqual([]);
  });
});
