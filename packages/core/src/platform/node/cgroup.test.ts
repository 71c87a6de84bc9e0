// SPDX-License-Identifier: Apache-2.0
import { existsSync } from 'node:fs';
import { itUnless, NOT_LINUX } from '../../../../../tests/support/skips.ts';
import { cgroupReader } from './cgroup.ts';
import { NodeFiles } from './files.ts';

const MACHINE_BYTES = 2 ** 34;
const onLinux = itUnless(NOT_LINUX ?? (existsSync('/dev/shm') ? undefined : 'the test needs /dev/shm'));

describe.each([
  {
    version: 1,
    own: '5:cpu,cpuacct:/other\n4:memory:/pod/app\n0::/\n',
    root: '/sys/fs/cgroup/memory',
    limitFile: 'memory.limit_in_bytes',
    none: '9223372036854771712\n',
    statistics: 'rss 1\nshmem 2\ntotal_rss 300\ntotal_rss_huge 0\ntotal_shmem 100\n',
  },
  {
    version: 2,
    own: '0::/pod/app\n',
    root: '/sys/fs/cgroup',
    limitFile: 'memory.max',
    none: 'max\n',
    statistics: 'anon 300\nfile 900\nshmem 100\nanon_thp 0\n',
  },
])('a cgroup of version $version', ({ own, root, limitFile, none, statistics }) => {
  function limitAt(directory: string, limit: string) {
    const path = `${root}${directory}/${limitFile}`;
    const texts = new Map([
      ['/proc/self/cgroup', own],
      [`${root}/pod/app/${limitFile}`, none],
      [path, limit],
      [`${root}${directory}/memory.stat`, statistics],
    ]);
    const read = cgroupReader((name) => texts.get(name) ?? '', MACHINE_BYTES);
    return { read, change: (text: string) => texts.set(path, text) };
  }

  it.each(['/pod/app', '/pod', ''])('has the present limit of the directory "%s"', (directory) => {
    const { read, change } = limitAt(directory, '1000\n');
    expect(read()).toEqual({ limitBytes: 1000, sharedBytes: 100, processBytes: 300 });
    change('500\n');
    expect(read()?.limitBytes).toBe(500);
  });

  it('may have no limit', () => {
    expect(limitAt('/pod', none).read()).toBeUndefined();
  });

  onLinux('limits the usable shared memory, but not the size of its file system', () => {
    const files = new NodeFiles(undefined, limitAt('', '1000\n').read);
    expect(files.memoryLimit('/dev/shm/missing')).toMatchObject({ limitBytes: 1000, allowedBytes: 400 });
    expect(files.usableSpace('/dev/shm')).toBe(300);
    expect(files.totalSpace('/dev/shm')).toBeGreaterThan(1000);
    expect(files.memoryLimit('/proc')).toBeUndefined();
  });
});
