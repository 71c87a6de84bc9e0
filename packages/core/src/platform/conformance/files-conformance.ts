// SPDX-License-Identifier: Apache-2.0
/** Tests that every implementation of the files API must pass. */
import type { OpenFile } from '../platform.ts';
import {
  eventually,
  isOnWindows,
  type MakeSubject,
  pattern,
  type Subject,
  thrownCode,
  withSubject,
} from './subjects.ts';

/** Covers names, contents, open files, directories and error codes. */
export function filesConformance(name: string, make: MakeSubject): void {
  describe(`files: ${name}`, () => {
    names(make);
    contents(make);
    openFiles(make);
    directories(make);
  });
}

/** A length in bytes that is larger than the block size of any file system. */
const BLOCK = 64 * 1024;

function at({ directory }: Subject, name: string): string {
  return `${directory}/${name}`;
}

function belowFileCode(subject: Subject): string {
  return isOnWindows(subject) ? 'ENOENT' : 'ENOTDIR';
}

function names(make: MakeSubject): void {
  const test = withSubject(make);

  test('distinguishes files, directories and missing paths', (subject) => {
    const { files } = subject.platform;
    files.write(at(subject, 'file'), pattern(1));
    expect(files.kind(at(subject, 'file'))).toBe('file');
    expect(files.kind(subject.directory)).toBe('directory');
    expect(files.kind(at(subject, 'missing'))).toBe('none');
    expect(files.kind(at(subject, 'missing/below'))).toBe('none');
    expect(files.kind(at(subject, 'file/below'))).toBe('none');
  });

  test('rename keeps the content and replaces an existing file', (subject) => {
    const { files } = subject.platform;
    files.write(at(subject, 'from'), pattern(10, 1));
    files.write(at(subject, 'to'), pattern(20, 2));
    files.rename(at(subject, 'from'), at(subject, 'to'));
    expect(files.kind(at(subject, 'from'))).toBe('none');
    expect(files.read(at(subject, 'to'))).toEqual(pattern(10, 1));
    expect(thrownCode(() => files.rename(at(subject, 'from'), at(subject, 'to')))).toBe('ENOENT');
  });

  test('deletes a file, and fails if there is none', (subject) => {
    const { files } = subject.platform;
    files.write(at(subject, 'file'), pattern(1));
    files.deleteFile(at(subject, 'file'));
    expect(files.kind(at(subject, 'file'))).toBe('none');
    expect(thrownCode(() => files.deleteFile(at(subject, 'file')))).toBe('ENOENT');
  });

  test('resolves `.` and `..` in canonical paths, also of missing files', (subject) => {
    const { files } = subject.platform;
    const canonical = files.canonical(subject.directory);
    expect(files.canonical(`${subject.directory}/a/../b/./c`)).toBe(`${canonical}/b/c`);
    expect(files.canonical(canonical)).toBe(canonical);
  });

  test('reports the usable space, also for a missing path', (subject) => {
    const { files } = subject.platform;
    expect(files.usableSpace(subject.directory)).toBeGreaterThan(0);
    expect(files.usableSpace(at(subject, 'missing/below'))).toBeGreaterThan(0);
    expect(files.totalSpace(at(subject, 'missing/below'))).toBeGreaterThanOrEqual(files.usableSpace(subject.directory));
  });
}

function contents(make: MakeSubject): void {
  const test = withSubject(make);

  test('reads back written and replaced content', (subject) => {
    const { files } = subject.platform;
    const path = at(subject, 'file');
    files.write(path, pattern(100));
    files.write(path, pattern(50, 7));
    expect(files.read(path)).toEqual(pattern(50, 7));
  });

  test('returns a copy of the content', (subject) => {
    const { files } = subject.platform;
    files.write(at(subject, 'file'), pattern(10));
    files.read(at(subject, 'file')).fill(0);
    expect(files.read(at(subject, 'file'))).toEqual(pattern(10));
  });

  test('a write sets the modification time to about now', (subject) => {
    const { files, clock } = subject.platform;
    const beforeMs = clock.epochMs();
    files.write(at(subject, 'file'), pattern(1));
    const modifiedMs = files.modifiedMs(at(subject, 'file'));
    // File systems round their times.
    expect(modifiedMs).toBeGreaterThan(beforeMs - 5000);
    expect(modifiedMs).toBeLessThan(clock.epochMs() + 5000);
  });

  test('fails with the error code of the operating system', (subject) => {
    const { files } = subject.platform;
    files.write(at(subject, 'file'), pattern(1));
    const codes = [
      thrownCode(() => files.read(at(subject, 'missing'))),
      thrownCode(() => files.length(at(subject, 'missing'))),
      thrownCode(() => files.modifiedMs(at(subject, 'missing'))),
      thrownCode(() => files.list(at(subject, 'missing'))),
      thrownCode(() => files.write(at(subject, 'missing/file'), pattern(1))),
      thrownCode(() => files.open(at(subject, 'missing'), 'read')),
      thrownCode(() => files.open(at(subject, 'missing'), 'read-write')),
      thrownCode(() => files.open(at(subject, 'missing/file'), 'create')),
    ];
    expect(codes).toEqual(codes.map(() => 'ENOENT'));
    expect(thrownCode(() => files.open(at(subject, 'file'), 'create'))).toBe('EEXIST');
    expect(thrownCode(() => files.list(at(subject, 'file')))).toBe('ENOTDIR');
    expect(thrownCode(() => files.read(subject.directory))).toBe('EISDIR');
    expect(thrownCode(() => files.write(at(subject, 'file/below'), pattern(1)))).toBe(belowFileCode(subject));
  });
}

function openFiles(make: MakeSubject): void {
  const test = withSubject(make);

  test('reads and writes at positions', (subject) => {
    const { files } = subject.platform;
    const file = files.open(at(subject, 'file'), 'create');
    file.write(10, pattern(20), 5, 10);
    expect(file.length()).toBe(20);
    const target = new Uint8Array(30).fill(255);
    expect(file.read(8, target, 2, 28)).toBe(12);
    expect([...target.subarray(0, 6)]).toEqual([255, 255, 0, 0, 5, 6]);
    expect([...target.subarray(14)]).toEqual(new Array(16).fill(255));
    expect(file.read(20, target, 0, 5)).toBe(0);
    file.close();
    expect(files.length(at(subject, 'file'))).toBe(20);
  });

  test('open files of one path share their content, also after the file was deleted', (subject) => {
    const { files } = subject.platform;
    const path = at(subject, 'file');
    const writer = files.open(path, 'create');
    const reader = files.open(path, 'read');
    files.deleteFile(path);
    writer.write(0, pattern(4, 3), 0, 4);
    const target = new Uint8Array(4);
    expect(reader.read(0, target, 0, 4)).toBe(4);
    expect(target).toEqual(pattern(4, 3));
    writer.close();
    reader.close();
    expect(files.kind(path)).toBe('none');
  });

  test('truncate discards bytes permanently, and extends with zeros', (subject) => {
    const { files } = subject.platform;
    const file = files.open(at(subject, 'file'), 'create');
    file.write(0, pattern(100, 1), 0, 100);
    file.truncate(40);
    file.truncate(60);
    file.sync();
    file.close();
    const content = files.read(at(subject, 'file'));
    expect(content.length).toBe(60);
    expect(content.subarray(0, 40)).toEqual(pattern(40, 1));
    expect(content.subarray(40)).toEqual(new Uint8Array(20));
  });

  test('distinguishes parts that were never written from zeros that were', (subject) => {
    const { files } = subject.platform;
    const file = files.open(at(subject, 'file'), 'create');
    file.truncate(20 * BLOCK);
    file.write(0, pattern(BLOCK + 1), 0, BLOCK + 1);
    file.write(8 * BLOCK, new Uint8Array(BLOCK), 0, BLOCK);
    const positions = [0, BLOCK, 5 * BLOCK, 8 * BLOCK, 30 * BLOCK];
    const holes = positions.map((position) => file.nextHole(position));
    const data = positions.map((position) => file.nextData(position));
    file.truncate(10);
    file.truncate(BLOCK);
    const holeAfterTruncation = file.nextHole(0);
    file.close();
    if (subject.platform.host.operatingSystem !== 'linux') {
      return; // other operating systems may return undefined
    }
    expect(holes).toEqual([expect.any(Number), holes[0], 5 * BLOCK, 9 * BLOCK, 20 * BLOCK]);
    expect(data).toEqual([0, BLOCK, 8 * BLOCK, 8 * BLOCK, 20 * BLOCK]);
    expect(holes[0]).toBeGreaterThan(BLOCK);
    expect(holes[0]).toBeLessThanOrEqual(2 * BLOCK);
    expect(holeAfterTruncation).toBeLessThan(BLOCK);
  });

  test('a file opened for reading rejects writes, and a closed one rejects all calls', (subject) => {
    const { files } = subject.platform;
    files.write(at(subject, 'file'), pattern(10));
    const file = files.open(at(subject, 'file'), 'read');
    expect(thrownCode(() => file.write(0, pattern(1), 0, 1))).toBe('EBADF');
    file.close();
    file.close();
    expect(thrownCode(() => file.read(0, new Uint8Array(1), 0, 1))).toBeDefined();
    expect(files.read(at(subject, 'file'))).toEqual(pattern(10));
  });

  for (const mode of ['read-write', 'open-or-create'] as const) {
    test(`keeps the content when opened for writing: ${mode}`, (subject) => {
      const { files } = subject.platform;
      files.write(at(subject, 'file'), pattern(10));
      const file = files.open(at(subject, 'file'), mode);
      file.write(2, pattern(1, 99), 0, 1);
      file.close();
      expect([...files.read(at(subject, 'file')).subarray(0, 4)]).toEqual([0, 1, 99, 3]);
    });
  }

  test('creates a missing file in mode open-or-create', (subject) => {
    const { files } = subject.platform;
    const file = files.open(at(subject, 'file'), 'open-or-create');
    file.write(0, pattern(5), 0, 5);
    const target = new Uint8Array(5);
    expect(file.read(0, target, 0, 5)).toBe(5);
    file.close();
    expect(files.read(at(subject, 'file'))).toEqual(pattern(5));
  });

  test('writes a range of mapped memory', (subject) => {
    const { files, mapper } = subject.platform;
    const mapped = mapper.create(at(subject, 'log'), 65_536, { sparse: true });
    const term = new Uint8Array(mapped.memory, mapped.memoryOffset, mapped.length);
    term.set(pattern(20_000), 4096);
    const segment = files.open(at(subject, 'segment'), 'create');
    segment.write(100, term, 4096 + 50, 19_950);
    segment.close();
    expect(files.read(at(subject, 'segment')).subarray(100)).toEqual(pattern(20_000).subarray(50));
    mapped.unmap();
  });

  test('notices that an open file was deleted or replaced, but not that it was renamed', (subject) => {
    const { files } = subject.platform;
    const [deleted, replaced, renamed] = ['deleted', 'replaced', 'renamed'].map((name) =>
      files.open(at(subject, name), 'create'),
    ) as [OpenFile, OpenFile, OpenFile];
    expect([deleted, replaced, renamed].map((file) => file.linkCount())).toEqual([1, 1, 1]);
    files.deleteFile(at(subject, 'deleted'));
    const replace = () => files.rename(at(subject, 'renamed'), at(subject, 'replaced'));
    if (isOnWindows(subject)) {
      expect(thrownCode(replace)).toBe('EPERM');
      replaced.close();
      replace();
    } else {
      replace();
      expect([deleted.linkCount(), replaced.linkCount()]).toEqual([0, 0]);
    }
    expect(renamed.linkCount()).toBe(1);
    for (const file of [deleted, replaced, renamed]) {
      file.close();
    }
  });

  test('gives a lock to one open handle at a time, until it is closed', (subject) => {
    const { files } = subject.platform;
    const [first, second] = [1, 2].map(() => files.open(at(subject, 'file'), 'open-or-create')) as [OpenFile, OpenFile];
    expect([first.tryLock(), first.tryLock(), second.tryLock()]).toEqual(['locked', 'locked', 'busy']);
    first.close();
    expect(second.tryLock()).toBe('locked');
    second.close();
  });

  test('syncs in the background, also a file that is closed meanwhile', async (subject) => {
    const { files } = subject.platform;
    const file = files.open(at(subject, 'file'), 'create');
    file.write(0, pattern(100), 0, 100);
    const syncs = [file.startSync(), file.startSync()];
    file.close();
    const other = files.open(at(subject, 'other'), 'create');
    expect(files.pendingSyncCount).toBe(2);
    await eventually(subject, 'syncs complete', () => files.pendingSyncCount === 0);
    expect(syncs).toEqual(Array(2).fill({ state: 'done', error: undefined }));
    other.write(0, pattern(1), 0, 1);
    other.close();
  });

  test('deletes in the background, and reports a missing file', async (subject) => {
    const { files } = subject.platform;
    files.write(at(subject, 'file'), pattern(100));
    const deletions = [files.startDelete(at(subject, 'file')), files.startDelete(at(subject, 'missing'))];
    await eventually(subject, 'deletions complete', () => files.pendingSyncCount === 0);
    expect(deletions).toMatchObject([{ state: 'done' }, { state: 'failed', error: { code: 'ENOENT' } }]);
    expect(files.kind(at(subject, 'file'))).toBe('none');
  });

  test('allocate extends with zeros, keeps the content and never shortens', (subject) => {
    const { files } = subject.platform;
    const file = files.open(at(subject, 'file'), 'create');
    file.write(0, pattern(100, 1), 0, 100);
    file.allocate(60_000);
    file.allocate(100_000, 60_000);
    file.allocate(10);
    file.syncData();
    expect(file.length()).toBe(100_000);
    file.close();
    const content = files.read(at(subject, 'file'));
    expect(content.subarray(0, 100)).toEqual(pattern(100, 1));
    expect(content.subarray(100).every((byte) => byte === 0)).toBe(true);
  });
}

function directories(make: MakeSubject): void {
  const test = withSubject(make);

  test('creates missing parent directories, and accepts existing ones', (subject) => {
    const { files } = subject.platform;
    files.createDirectories(at(subject, 'a/b/c'));
    files.createDirectories(at(subject, 'a/b/c'));
    expect(files.kind(at(subject, 'a/b/c'))).toBe('directory');
    files.write(at(subject, 'file'), pattern(1));
    expect(thrownCode(() => files.createDirectories(at(subject, 'file')))).toBe('EEXIST');
    expect(thrownCode(() => files.createDirectories(at(subject, 'file/below')))).toBe(belowFileCode(subject));
  });

  test('lists the names of one directory in order', (subject) => {
    const { files } = subject.platform;
    files.createDirectories(at(subject, 'b/deeper'));
    files.write(at(subject, 'c'), pattern(1));
    files.write(at(subject, 'a'), pattern(1));
    files.write(at(subject, 'b/deeper/file'), pattern(1));
    expect(files.list(subject.directory)).toEqual(['a', 'b', 'c']);
    expect(files.list(at(subject, 'b'))).toEqual(['deeper']);
  });

  test('deletes a directory tree, and accepts a missing one', (subject) => {
    const { files } = subject.platform;
    files.createDirectories(at(subject, 'tree/deeper'));
    files.write(at(subject, 'tree/deeper/file'), pattern(1));
    files.write(at(subject, 'tree-not'), pattern(1));
    files.deleteTree(at(subject, 'tree'));
    files.deleteTree(at(subject, 'tree'));
    expect(files.list(subject.directory)).toEqual(['tree-not']);
  });

  test('syncs a directory, and fails for a missing one and for a file', (subject) => {
    const { files } = subject.platform;
    files.write(at(subject, 'file'), pattern(1));
    files.syncDirectory(subject.directory);
    expect(thrownCode(() => files.syncDirectory(at(subject, 'missing')))).toBe('ENOENT');
    expect(thrownCode(() => files.syncDirectory(at(subject, 'file')))).toBe('ENOTDIR');
  });

  test('renames a directory with its content', (subject) => {
    const { files } = subject.platform;
    files.createDirectories(at(subject, 'old/deeper'));
    files.write(at(subject, 'old/deeper/file'), pattern(5));
    files.rename(at(subject, 'old'), at(subject, 'new'));
    expect(files.kind(at(subject, 'old'))).toBe('none');
    expect(files.read(at(subject, 'new/deeper/file'))).toEqual(pattern(5));
  });
}
