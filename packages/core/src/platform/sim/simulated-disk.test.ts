// SPDX-License-Identifier: Apache-2.0

import { seedOf } from '../../../../../tests/support/seed.ts';
import { pattern, thrownCode } from '../conformance/subjects.ts';
import { SeededRandom } from './seeded-random.ts';
import type { SimulatedPlatform } from './simulated-platform.ts';
import { SimulatedWorld } from './simulated-world.ts';

const SECTOR = 512;

function worldWithDisk(capacity = 2 ** 30, seed = 1): SimulatedWorld {
  const world = new SimulatedWorld(seed);
  world.host('host', {
    volumes: [
      { root: '/', capacity, isVolatile: false },
      { root: '/dev/shm', capacity, isVolatile: true },
    ],
  });
  return world;
}

function writeSynced(platform: SimulatedPlatform, path: string, content: Uint8Array): void {
  const file = platform.files.open(path, 'create');
  file.write(0, content, 0, content.length);
  file.sync();
  file.close();
  platform.files.syncDirectory(path.slice(0, path.lastIndexOf('/')));
}

describe('a simulated process that crashes', () => {
  it('loses its mappings and handles, while others keep theirs and the file keeps all bytes', () => {
    const world = worldWithDisk();
    const [one, two] = [world.platform('host'), world.platform('host')];
    const mapped = one.mapper.create('/var/file', 8192, { sparse: true });
    const other = two.mapper.map('/var/file', { access: 'read-write' });
    new Uint8Array(mapped.memory)[5] = 5;
    one.crash();
    expect(new Uint8Array(other.memory)[5]).toBe(5);
    expect(two.files.read('/var/file')[5]).toBe(5);
    expect(() => one.files.read('/var/file')).toThrow('simulated process exited');
    expect(() => one.mapper.map('/var/file', { access: 'read-only' })).toThrow('simulated process exited');
    expect(two.host.isProcessAlive(one.host.pid)).toBe(false);
    expect(two.host.isProcessAlive(two.host.pid)).toBe(true);
  });

  it('runs no more callbacks', () => {
    const world = worldWithDisk();
    const platform = world.platform('host');
    let ran = 0;
    platform.scheduler.after(1, () => ran++, true);
    platform.scheduler.soon(() => ran++);
    platform.crash();
    world.step(10_000_000);
    expect(ran).toBe(0);
  });
});

describe('a simulated power failure', () => {
  it('keeps synced data and clears shared memory', () => {
    const world = worldWithDisk();
    const before = world.platform('host');
    writeSynced(before, '/var/synced', pattern(2000));
    before.files.createDirectories('/dev/shm/aeron');
    before.files.write('/dev/shm/aeron/cnc.dat', pattern(100));
    world.losePower('host');
    const after = world.platform('host');
    expect(after.files.read('/var/synced')).toEqual(pattern(2000));
    expect(after.files.list('/dev/shm')).toEqual([]);
    expect(after.host.isProcessAlive(before.host.pid)).toBe(false);
  });

  it('loses all unsynced data if configured', () => {
    const world = worldWithDisk();
    const before = world.platform('host');
    writeSynced(before, '/var/file', pattern(1000));
    const file = before.files.open('/var/file', 'read-write');
    file.write(100, pattern(1500, 7), 0, 1500);
    world.losePower('host', 'lost');
    expect(world.platform('host').files.read('/var/file')).toEqual(pattern(1000));
  });

  it('can keep any of the sectors of an unsynced write, each as a whole', () => {
    const length = 8 * SECTOR;
    const outcomes = new Set<string>();
    for (let seed = 0; seed < 40; seed++) {
      const world = worldWithDisk(2 ** 30, seed);
      const before = world.platform('host');
      writeSynced(before, '/var/file', new Uint8Array(length).fill(1));
      const file = before.files.open('/var/file', 'read-write');
      file.write(0, new Uint8Array(length).fill(2), 0, length);
      world.losePower('host');
      const content = world.platform('host').files.read('/var/file');
      const sectors = Array.from({ length: 8 }, (_, i) => content.subarray(i * SECTOR, (i + 1) * SECTOR));
      expect(sectors.every((sector) => sector.every((byte) => byte === sector[0]))).toBe(true);
      outcomes.add(sectors.map((sector) => sector[0]).join(''));
    }
    expect(outcomes.size).toBeGreaterThan(10);
  });

  it('keeps data written before a completed background sync', () => {
    const world = worldWithDisk();
    const before = world.platform('host');
    writeSynced(before, '/var/file', new Uint8Array(SECTOR));
    const file = before.files.open('/var/file', 'read-write');
    const write = (value: number) => file.write(0, new Uint8Array(2 * SECTOR).fill(value), 0, 2 * SECTOR);
    write(1);
    const sync = file.startSync();
    write(2);
    world.step(10_000_000);
    expect(sync.state).toBe('done');
    file.startSync();
    world.losePower('host', 'lost');
    expect(world.platform('host').files.read('/var/file')).toEqual(new Uint8Array(2 * SECTOR).fill(1));
  });

  it('treats stores to a mapping like writes', () => {
    const world = worldWithDisk();
    const before = world.platform('host');
    const mapped = before.mapper.create('/var/mark.dat', 4096, { sparse: true });
    before.files.syncDirectory('/var');
    const bytes = new Uint8Array(mapped.memory);
    bytes[0] = 1;
    mapped.sync();
    bytes[0] = 2;
    world.losePower('host', 'lost');
    expect(world.platform('host').files.read('/var/mark.dat')[0]).toBe(1);
  });

  it('reverts name changes if their directory was not synced', () => {
    const world = worldWithDisk();
    const { files } = world.platform('host');
    writeSynced(world.platform('host'), '/var/deleted', pattern(10, 1));
    writeSynced(world.platform('host'), '/var/renamed', pattern(10, 2));
    writeSynced(world.platform('host'), '/var/replaced', pattern(10, 3));
    files.deleteFile('/var/deleted');
    files.rename('/var/renamed', '/var/replaced');
    files.createDirectories('/var/new/directory');
    files.write('/var/new/directory/file', pattern(10));
    files.syncDirectory('/var/new/directory'); // does not cover the names above it
    world.losePower('host', 'lost');
    const after = world.platform('host').files;
    expect(after.list('/var')).toEqual(['deleted', 'renamed', 'replaced']);
    expect(after.read('/var/deleted')).toEqual(pattern(10, 1));
    expect(after.read('/var/renamed')).toEqual(pattern(10, 2));
    expect(after.read('/var/replaced')).toEqual(pattern(10, 3));
  });

  it('keeps name changes if their directory was synced, or if they are older than the commit interval', () => {
    const world = worldWithDisk();
    const { files } = world.platform('host');
    files.write('/home/old', pattern(1));
    world.step(6_000_000_000);
    files.createDirectories('/var/new');
    files.write('/var/new/file', pattern(1));
    files.rename('/var/new/file', '/var/new/renamed');
    files.syncDirectory('/var/new');
    files.syncDirectory('/var');
    files.write('/home/young', pattern(1));
    world.losePower('host', 'lost');
    const after = world.platform('host').files;
    expect([after.list('/home'), after.list('/var/new')]).toEqual([['old'], ['renamed']]);
  });

  it('loses only the latest name changes, so the result is an earlier state', () => {
    const states = new Set<string>();
    for (let seed = 0; seed < 40; seed++) {
      const world = worldWithDisk(2 ** 30, seed);
      const { files } = world.platform('host');
      for (const name of ['a', 'b', 'c']) {
        files.write(`/var/${name}`, pattern(1));
      }
      files.deleteFile('/var/a');
      world.losePower('host');
      states.add(world.platform('host').files.list('/var').join(''));
    }
    expect([...states].sort()).toEqual(['', 'a', 'ab', 'abc', 'bc']);
  });

  it('is reproducible by its seed', () => {
    const run = (seed: number): Uint8Array => {
      const world = worldWithDisk(2 ** 30, seed);
      const platform = world.platform('host');
      const random = new SeededRandom(seedOf(seed));
      writeSynced(platform, '/var/file', pattern(10_000));
      const file = platform.files.open('/var/file', 'read-write');
      for (let i = 0; i < 20; i++) {
        file.write(random.nextInt(9000), random.fill(new Uint8Array(1000)), 0, 1000);
      }
      world.losePower('host');
      return world.platform('host').files.read('/var/file');
    };
    expect(run(9)).toEqual(run(9));
    expect(run(9)).not.toEqual(run(10));
  });
});

describe('a full simulated disk', () => {
  it('accepts data while it fits, then fails with ENOSPC, and recovers when space is freed', () => {
    const { files } = worldWithDisk(10_000).platform('host');
    files.write('/var/a', pattern(6000));
    expect(files.usableSpace('/var')).toBe(4000);
    expect(thrownCode(() => files.write('/var/b', pattern(6000)))).toBe('ENOSPC');
    expect(files.length('/var/b')).toBe(4000);
    expect(files.usableSpace('/var')).toBe(0);
    files.deleteFile('/var/a');
    files.write('/var/b', pattern(6000));
    expect(files.usableSpace('/var')).toBe(4000);
  });

  it('rejects a reserved mapping without leaving a file, and accepts a sparse one', () => {
    const { files, mapper } = worldWithDisk(10_000).platform('host');
    expect(thrownCode(() => mapper.create('/var/log', 16_384, { sparse: false }))).toBe('STORAGE_SPACE');
    expect(files.kind('/var/log')).toBe('none');
    expect(mapper.create('/var/log', 16_384, { sparse: true }).length).toBe(16_384);
    expect(files.usableSpace('/var')).toBe(10_000);
  });

  it('rejects an allocation without enough space, and reserves the space of one that succeeds', () => {
    const { files } = worldWithDisk(10_000).platform('host');
    const file = files.open('/var/segment', 'create');
    expect(thrownCode(() => file.allocate(16_384))).toBe('ENOSPC');
    expect(file.length()).toBe(0);
    file.allocate(8192);
    expect(thrownCode(() => files.write('/var/other', pattern(4096)))).toBe('ENOSPC');
    file.write(0, pattern(8192), 0, 8192);
  });

  it('frees the space of a deleted file when its last mapping is released', () => {
    const { files, mapper } = worldWithDisk(10_000).platform('host');
    const mapped = mapper.create('/var/log', 8192, { sparse: false });
    files.deleteFile('/var/log');
    expect(files.usableSpace('/var')).toBe(1808);
    mapped.unmap();
    expect(files.usableSpace('/var')).toBe(10_000);
  });
});

describe('faults of a simulated disk', () => {
  it('affect the next matching calls, as many as configured', () => {
    const world = worldWithDisk();
    const { files } = world.platform('host');
    const { faults } = world.host('host').disk;
    faults.failNext({ operation: 'create', pathIncludes: 'logs', count: 2 }, 'EMFILE');
    files.write('/var/other', pattern(1));
    expect(thrownCode(() => files.write('/var/logs-1', pattern(1)))).toBe('EMFILE');
    expect(thrownCode(() => files.write('/var/logs-1', pattern(1)))).toBe('EMFILE');
    files.write('/var/logs-1', pattern(1));
  });

  it('can affect any single call of a sequence', () => {
    const run = (callIndex: number): { readonly code: unknown; readonly isPending: boolean } => {
      const world = worldWithDisk();
      const { files, mapper } = world.platform('host');
      const { faults } = world.host('host').disk;
      faults.failNext({ after: callIndex }, 'EIO');
      const code = thrownCode(() => {
        const file = files.open('/var/file', 'create');
        file.allocate(4096);
        file.write(0, pattern(10), 0, 10);
        file.syncData();
        file.linkCount();
        file.close();
        mapper.map('/var/file', { access: 'read-write' }).sync();
        files.rename('/var/file', '/var/other');
        files.syncDirectory('/var');
      });
      return { code, isPending: faults.isPending };
    };
    const results = Array.from({ length: 11 }, (_, callIndex) => run(callIndex));
    const struck = { code: expect.stringMatching(/^(EIO|FILE_ACCESS)$/), isPending: false };
    const untouched = { code: undefined, isPending: true };
    expect(results).toEqual([...Array(9).fill(struck), untouched, untouched]);
  });

  it('truncate a write at the configured length', () => {
    const world = worldWithDisk();
    const { files } = world.platform('host');
    files.write('/var/file', new Uint8Array(100));
    const file = files.open('/var/file', 'read-write');
    world.host('host').disk.faults.tearNextWrite(30);
    expect(thrownCode(() => file.write(0, new Uint8Array(100).fill(1), 0, 100))).toBe('EIO');
    const content = files.read('/var/file');
    expect([content[29], content[30], content.length]).toEqual([1, 0, 100]);
  });

  it('deny access to everything below a directory', () => {
    const world = worldWithDisk();
    const { files, mapper } = world.platform('host');
    files.createDirectories('/var/dir');
    files.write('/var/dir/file', pattern(4096));
    world.host('host').disk.faults.permit('/var/dir', 'read-only');
    expect(files.read('/var/dir/file')).toEqual(pattern(4096));
    expect(thrownCode(() => files.write('/var/dir/file', pattern(1)))).toBe('EACCES');
    expect(thrownCode(() => files.deleteFile('/var/dir/file'))).toBe('EACCES');
    expect(thrownCode(() => files.createDirectories('/var/dir/new'))).toBe('EACCES');
    expect(thrownCode(() => mapper.map('/var/dir/file', { access: 'read-write' }))).toBe('FILE_ACCESS');
    mapper.map('/var/dir/file', { access: 'read-only' });
    world.host('host').disk.faults.permit('/var/dir', 'none');
    expect(thrownCode(() => files.list('/var/dir'))).toBe('EACCES');
  });

  it('occur at random at the configured rate', () => {
    const world = worldWithDisk();
    const { files } = world.platform('host');
    files.write('/var/file', pattern(10));
    world.host('host').disk.faults.errorRate = 0.3;
    const codes = Array.from({ length: 200 }, () => thrownCode(() => files.read('/var/file')));
    const failed = codes.filter((code) => code === 'EIO').length;
    expect(failed).toBeGreaterThan(50);
    expect(failed).toBeLessThan(150);
    expect(codes.every((code) => code === undefined || code === 'EIO')).toBe(true);
  });
});

describe('volumes of a simulated disk', () => {
  it('have separate space, and no renames between them', () => {
    const { files } = worldWithDisk(10_000).platform('host');
    files.write('/dev/shm/file', pattern(4000));
    expect([files.usableSpace('/dev/shm'), files.usableSpace('/var')]).toEqual([6000, 10_000]);
    expect(thrownCode(() => files.rename('/dev/shm/file', '/var/file'))).toBe('EXDEV');
  });
});
