// SPDX-License-Identifier: Apache-2.0
import { existsSync } from 'node:fs';
import { itUnless, NOT_LINUX } from '../../../../../tests/support/skips.ts';
import { nodePlatform } from './node-platform.ts';

const MIB = 1024 ** 2;
const onLinux = itUnless(NOT_LINUX ?? (existsSync('/dev/shm') ? undefined : 'the test needs /dev/shm'));

afterEach(() => jest.restoreAllMocks());

onLinux('heap and shared memory together fit the limit of a cgroup', () => {
  const { files, host } = nodePlatform();
  const unlimited = files.totalSpace('/proc');
  jest.spyOn(process, 'constrainedMemory').mockReturnValue(100 * MIB);
  expect([host.heapBytes, files.totalSpace('/dev/shm/missing')]).toEqual([50 * MIB, 40 * MIB]);
  expect(files.usableSpace('/dev/shm')).toBeLessThanOrEqual(40 * MIB);
  expect(files.totalSpace('/proc')).toBe(unlimited);
});
