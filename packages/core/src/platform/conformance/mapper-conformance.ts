// SPDX-License-Identifier: Apache-2.0
/** Requirements for every implementation of the mapping API. */

import type { MapOptions, MappedFile } from '../platform.ts';
import { SeededRandom } from '../sim/seeded-random.ts';
import { isOnWindows, type MakeSubject, pattern, type Subject, thrownCode, withSubject } from './subjects.ts';

const PAGES = 4;

/** Tests the creation, sharing and unmapping of mapped files, and the calls that must be rejected. */
export function mapperConformance(name: string, make: MakeSubject): void {
  describe(`mapping: ${name}`, () => {
    creation(make);
    sharing(make);
    rejections(make);
    unmapping(make);
  });
}

function pathOf({ directory }: Subject): string {
  return `${directory}/mapped.dat`;
}

function fileLength({ platform }: Subject): number {
  return PAGES * platform.host.pageSize;
}

function mappedBytes(mapped: MappedFile): Uint8Array {
  return new Uint8Array(mapped.memory, mapped.memoryOffset, mapped.length);
}

function create(subject: Subject, length = fileLength(subject)): MappedFile {
  return subject.platform.mapper.create(pathOf(subject), length, { sparse: true });
}

function creation(make: MakeSubject): void {
  const test = withSubject(make);

  for (const sparse of [true, false]) {
    test(`a ${sparse ? 'sparse' : 'reserved'} file has the requested length and is zero`, (subject) => {
      const { mapper, files } = subject.platform;
      const length = fileLength(subject) + 100; // not a multiple of the page size
      const mapped = mapper.create(pathOf(subject), length, { sparse });
      expect(files.length(pathOf(subject))).toBe(length);
      expect([mapped.length, mapped.memory.byteLength, mapped.memoryOffset]).toEqual([length, length, 0]);
      expect(mapped.path).toBe(pathOf(subject));
      expect(mappedBytes(mapped).every((byte) => byte === 0)).toBe(true);
      mapped.unmap();
    });
  }

  test('an existing file is rejected and unchanged', (subject) => {
    const { mapper, files } = subject.platform;
    files.write(pathOf(subject), pattern(10));
    expect(thrownCode(() => mapper.create(pathOf(subject), 4096, { sparse: true }))).toBe('FILE_ACCESS');
    expect(files.read(pathOf(subject))).toEqual(pattern(10));
  });

  test('an error for a missing directory names its path', (subject) => {
    const path = `${subject.directory}/missing/file`;
    expect(() => subject.platform.mapper.create(path, 4096, { sparse: true })).toThrow(path);
    expect(thrownCode(() => subject.platform.mapper.create(path, 4096, { sparse: true }))).toBe('FILE_ACCESS');
  });

  test('invalid lengths are rejected and leave no file', (subject) => {
    const { mapper, files } = subject.platform;
    for (const length of [0, -1, 1.5, Number.NaN, 2 ** 60]) {
      expect(thrownCode(() => mapper.create(pathOf(subject), length, { sparse: true }))).toBe('MAPPING');
    }
    expect(files.list(subject.directory)).toEqual([]);
  });
}

function sharing(make: MakeSubject): void {
  const test = withSubject(make);

  test('all mappings of a file show the same bytes, and so do reads and writes of the file', (subject) => {
    const { mapper, files } = subject.platform;
    const one = mappedBytes(create(subject));
    const two = mappedBytes(mapper.map(pathOf(subject), { access: 'read-write' }));
    const reader = mappedBytes(mapper.map(pathOf(subject), { access: 'read-only' }));
    one[7] = 42;
    two[8] = 43;
    expect([two[7], one[8], reader[7], reader[8]]).toEqual([42, 43, 42, 43]);
    expect([...files.read(pathOf(subject)).subarray(7, 9)]).toEqual([42, 43]);
    const file = files.open(pathOf(subject), 'read-write');
    file.write(9, pattern(3, 50), 0, 3);
    file.close();
    expect([...one.subarray(9, 12), ...reader.subarray(9, 12)]).toEqual([50, 51, 52, 50, 51, 52]);
  });

  test('atomic increments through two mappings add up', (subject) => {
    const { mapper } = subject.platform;
    const one = create(subject);
    const two = mapper.map(pathOf(subject), { access: 'read-write' });
    const words = [new Int32Array(one.memory), new Int32Array(two.memory)];
    const longs = [new BigInt64Array(one.memory), new BigInt64Array(two.memory)];
    for (let i = 0; i < 1000; i++) {
      Atomics.add(words[i & 1] as Int32Array, 4, 3);
      Atomics.add(longs[i & 1] as BigInt64Array, 5, 5n);
    }
    expect(Atomics.load(words[0] as Int32Array, 4)).toBe(3000);
    expect(Atomics.load(longs[1] as BigInt64Array, 5)).toBe(5000n);
  });

  test('a mapped range shows the bytes of its position in the file', (subject) => {
    const { mapper, host } = subject.platform;
    const whole = mappedBytes(create(subject));
    const page = host.pageSize;
    const start = mappedBytes(mapper.map(pathOf(subject), { access: 'read-write', length: 100 }));
    const middle = mappedBytes(mapper.map(pathOf(subject), { access: 'read-write', offset: page, length: page }));
    const rest = mappedBytes(mapper.map(pathOf(subject), { access: 'read-only', offset: 2 * page }));
    expect([start.length, middle.length, rest.length]).toEqual([100, page, 2 * page]);
    whole.set([1], 99);
    middle.set([2], 5);
    whole.set([3], 4 * page - 1);
    expect([start[99], whole[page + 5], rest[2 * page - 1]]).toEqual([1, 2, 3]);
  });

  test('a range can be mapped before the whole file', (subject) => {
    const { mapper, files, host } = subject.platform;
    files.write(pathOf(subject), pattern(3 * host.pageSize));
    const header = mapper.map(pathOf(subject), { access: 'read-only', length: host.pageSize });
    expect(mappedBytes(header)).toEqual(pattern(host.pageSize));
    header.unmap();
    const whole = mapper.map(pathOf(subject), { access: 'read-write' });
    expect([whole.memory.byteLength, whole.length]).toEqual([3 * host.pageSize, 3 * host.pageSize]);
    expect(mappedBytes(whole)).toEqual(pattern(3 * host.pageSize));
  });

  test('random writes through several mappings and the file are visible in all of them', (subject) => {
    const { mapper, files } = subject.platform;
    const length = fileLength(subject);
    const model = new Uint8Array(length);
    const mappings = [mappedBytes(create(subject))];
    mappings.push(mappedBytes(mapper.map(pathOf(subject), { access: 'read-write' })));
    const file = files.open(pathOf(subject), 'read-write');
    const random = new SeededRandom(20);
    for (let i = 0; i < 200; i++) {
      const source = random.fill(new Uint8Array(random.nextBetween(1, 300)));
      const position = random.nextInt(length - source.length + 1);
      const writer = random.pick([...mappings, undefined]);
      model.set(source, position);
      writer === undefined ? file.write(position, source, 0, source.length) : writer.set(source, position);
    }
    file.close();
    expect(mappings.every((bytes) => Buffer.compare(bytes, model) === 0)).toBe(true);
    expect(Buffer.compare(files.read(pathOf(subject)), model)).toBe(0);
  });
}

function rejections(make: MakeSubject): void {
  const test = withSubject(make);

  test('a range that is empty, unaligned or beyond the end is rejected with its offset and length', (subject) => {
    const { mapper, host, files } = subject.platform;
    files.write(pathOf(subject), pattern(2 * host.pageSize));
    const bad: Omit<MapOptions, 'access'>[] = [
      { length: 0 },
      { length: -1 },
      { length: 1.5 },
      { length: Number.NaN },
      { length: 2 * host.pageSize + 1 },
      { length: Number.MAX_SAFE_INTEGER },
      { offset: 2 * host.pageSize },
      { offset: host.pageSize, length: host.pageSize + 1 },
      { offset: 1, length: 1 },
      { offset: -host.pageSize, length: 10 },
      { offset: 64 * host.pageSize, length: 10 },
    ];
    for (const range of bad) {
      const map = (): unknown => mapper.map(pathOf(subject), { access: 'read-only', ...range });
      expect(thrownCode(map)).toBe('MAPPING');
      expect(map).toThrow(`fileLength=${2 * host.pageSize}`);
    }
  });

  test('an empty file is rejected', (subject) => {
    subject.platform.files.write(pathOf(subject), pattern(0));
    expect(thrownCode(() => subject.platform.mapper.map(pathOf(subject), { access: 'read-write' }))).toBe('MAPPING');
  });

  test('an error for a missing file or a directory names its path', (subject) => {
    const { mapper } = subject.platform;
    for (const path of [pathOf(subject), subject.directory]) {
      expect(thrownCode(() => mapper.map(path, { access: 'read-only' }))).toBe('FILE_ACCESS');
      expect(() => mapper.map(path, { access: 'read-only' })).toThrow(path);
    }
  });
}

function unmapping(make: MakeSubject): void {
  const test = withSubject(make);

  test('a file keeps its bytes after unmapping, can be unmapped twice, and can be mapped again', (subject) => {
    const { mapper, files } = subject.platform;
    const mapped = create(subject);
    mappedBytes(mapped)[3] = 77;
    mapped.sync();
    mapped.unmap();
    mapped.unmap();
    mapped.sync();
    expect(mapped.memory.byteLength).toBe(0);
    expect(files.read(pathOf(subject))[3]).toBe(77);
    expect(mappedBytes(mapper.map(pathOf(subject), { access: 'read-only' }))[3]).toBe(77);
  });

  test('discarded pages read as zeros in every mapping, where the platform has holes', (subject) => {
    const { mapper, host } = subject.platform;
    const page = host.pageSize;
    const mapped = mapper.create(pathOf(subject), 3 * page, { sparse: true });
    const other = mapper.map(pathOf(subject), { access: 'read-write' });
    mappedBytes(mapped).fill(7);
    expect(mapped.discard(2 * page, 2 * page)).toBe(false);
    const expected = mapped.discard(page, page) ? 0 : 7;
    const bytes = mappedBytes(other);
    expect([page - 1, page, 2 * page - 1, 2 * page].map((offset) => bytes[offset])).toEqual([7, expected, expected, 7]);
    other.unmap();
    mapped.unmap();
    expect(mapped.discard(0, page)).toBe(false);
  });

  test('reading or writing a stale view is harmless', (subject) => {
    const mapped = create(subject);
    const view = mappedBytes(mapped);
    const words = new Int32Array(mapped.memory);
    view.fill(1);
    mapped.unmap();
    view[5] = 9;
    expect([undefined, 9]).toContain(view[5]);
    expect([0, mapped.length]).toContain(view.length);
    // Calls on an empty view may throw, but must not crash the process.
    for (const call of [() => view.fill(2), () => view.slice(), () => Atomics.add(words, 1, 1), () => view.at(-1)]) {
      thrownCode(call);
    }
    expect([undefined, 2]).toContain(view[5]);
  });

  test('a mapping remains after its file is deleted, and is independent of a new file of that name', (subject) => {
    const { mapper, files } = subject.platform;
    const old = mappedBytes(create(subject));
    if (isOnWindows(subject)) {
      expect(thrownCode(() => files.deleteFile(pathOf(subject)))).toBe('EPERM');
      return;
    }
    files.deleteFile(pathOf(subject));
    const fresh = mappedBytes(create(subject));
    old[0] = 1;
    expect(fresh[0]).toBe(0);
    expect(mappedBytes(mapper.map(pathOf(subject), { access: 'read-only' }))[0]).toBe(0);
    expect(old[0]).toBe(1);
  });

  test('hundreds of mappings can be created and released', (subject) => {
    const { mapper } = subject.platform;
    create(subject).unmap();
    for (let i = 0; i < 300; i++) {
      const mapped = mapper.map(pathOf(subject), { access: 'read-write' });
      const view = mappedBytes(mapped);
      view[i] = i;
      mapped.unmap();
    }
    const check = mapper.map(pathOf(subject), { access: 'read-only' });
    expect([...mappedBytes(check).subarray(250, 260)]).toEqual([250, 251, 252, 253, 254, 255, 0, 1, 2, 3]);
  });
}
