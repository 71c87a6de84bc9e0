// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodePlatform } from '../platform/node/node-platform.ts';
import { addToServerList, readServerList } from './server-list.ts';

it("neither writes nor reads a list in another user's directory", () => {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-list-'));
  const { files } = nodePlatform();
  const platform = { files, host: { serverListDirectory: join(directory, 'servers') } } as never;
  const [own, later] = ['a-mark.dat', 'b-mark.dat'].map((name) => join(directory, name)) as [string, string];
  writeFileSync(own, '');
  writeFileSync(later, '');
  addToServerList(platform, own);
  expect(readServerList(platform)).toHaveLength(1);
  const isForeign = jest.spyOn(files as Required<typeof files>, 'isOwnedByOtherUser').mockReturnValue(true);
  try {
    addToServerList(platform, later);
    expect([readServerList(platform), readdirSync(join(directory, 'servers')).length]).toEqual([[], 1]);
  } finally {
    isForeign.mockRestore();
    rmSync(directory, { recursive: true });
  }
});
