// SPDX-License-Identifier: Apache-2.0
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { FileStore } from '../service/file-store.ts';
import { ReplayedFiles } from './replayed-files.ts';

it("a replay sees its snapshot's part of a member's file and its own appends, and changes nothing of the member", () => {
  const { files } = new SimulatedWorld(1).platform('tool');
  const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString();
  const store = new FileStore(files, '/member');
  const checksum = store.append('a', [Buffer.from('listed')], 22);
  store.append('a', [new Uint8Array(80_000)], 80_016);
  const before = files.read('/member/a.dat').slice();
  const replayed = new ReplayedFiles(files, '/scratch');
  const { api } = replayed;
  replayed.begin('/member', [
    { name: 'a', length: 22, checksum, abandoned: [] },
    { name: 'gone', length: 17, checksum: 0, abandoned: [] },
  ]);
  api.append('a', Buffer.from(' and new'));
  api.append('a', new Uint8Array(70_000));
  expect([api.length('a'), textOf(api.read('a', 0)), textOf(api.read('a', 22))]).toEqual([
    70_062,
    'listed',
    ' and new',
  ]);
  expect(api.scan('a', 0, 70_062).map(({ bytes }) => bytes?.length)).toEqual([6, 8, 70_000]);
  expect(() => api.read('gone', 0)).toThrow('path=/member/gone.dat');
  api.delete('a');
  expect([api.length('a'), files.list('/scratch')]).toEqual([undefined, []]);
  expect([files.list('/member'), Buffer.compare(files.read('/member/a.dat'), before)]).toEqual([['a.dat'], 0]);
});
