// SPDX-License-Identifier: Apache-2.0
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { PartStore } from './part-store.ts';

it('deletes the corruption marker together with its part', () => {
  const { files } = new SimulatedWorld(1).platform('backup');
  const store = new PartStore(files, '/backup');
  const part = { name: `archive/${'0'.repeat(32)}.part`, length: 0, position: 0, endPosition: 0 };
  files.createDirectories('/backup/archive');
  files.open(`/backup/${part.name}`, 'open-or-create').close();
  store.mark(part, true);
  expect(files.list('/backup/archive')).toHaveLength(2);
  Array.from(store.deleteAllExcept(() => false));
  expect(files.list('/backup/archive')).toEqual([]);
});
