// SPDX-License-Identifier: Apache-2.0
import { SimulatedWorld } from '@aeron/core/testing';
import { ReplayedFiles } from './replayed-files.ts';

it("a replay sees its snapshot's part of a member's file and its own appends, and changes nothing of the member", () => {
  const { files } = new SimulatedWorld(1).platform('tool');
  const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString();
  files.createDirectories('/member');
  files.write('/member/a.dat', Buffer.from('listed, later'));
  const replayed = new ReplayedFiles(files, '/scratch');
  const { api } = replayed;
  replayed.begin('/member', [
    { name: 'a', length: 6, checksum: 0 },
    { name: 'gone', length: 1, checksum: 0 },
  ]);
  api.append('a', Buffer.from(' and new'));
  api.append('a', new Uint8Array(70_000));
  expect([api.length('a'), textOf(api.read('a', 3, 7)), textOf(api.read('a', 11, 3))]).toEqual([
    70_014,
    'ted and',
    'new',
  ]);
  expect(() => api.read('gone', 0, 1)).toThrow('path=/member/gone.dat');
  api.delete('a');
  expect([api.length('a'), files.list('/scratch')]).toEqual([undefined, []]);
  expect([files.list('/member'), textOf(files.read('/member/a.dat'))]).toEqual([['a.dat'], 'listed, later']);
});
