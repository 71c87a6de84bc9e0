// SPDX-License-Identifier: Apache-2.0
import type { Task } from '@aeron/core/internal';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import * as fc from 'fast-check';
import { addRange, type ByteRange } from '../files/byte-ranges.ts';
import {
  EMPTY_FILE_PREFIX,
  FILE_BLOCK_HEADER_BYTES,
  type FilePrefix,
  FileWindow,
  hashOfName,
  writeHeader,
} from '../files/file-blocks.ts';
import { formatFileList, inspectFile, type ListedFile, parseFileList } from '../files/service-file-list.ts';
import { fetchFile, SourcePool } from './fetch-file.ts';
import type { FileSource } from './file-sources.ts';
import { repairBlocks } from './repair-blocks.ts';

const { clock, files } = new SimulatedWorld(1).platform('member');

function run<Result>(task: Task<Result>): Result {
  for (;;) {
    const step = task.next();
    if (step.done === true) {
      return step.value;
    }
  }
}

function build(payloads: readonly (string | Buffer)[], name = 'a', after = EMPTY_FILE_PREFIX) {
  let prefix = after;
  const ranges: ByteRange[] = [];
  const parts = payloads.flatMap((payload) => {
    const [header, bytes] = [new Uint8Array(FILE_BLOCK_HEADER_BYTES), Buffer.from(payload)];
    const checksum = writeHeader(new DataView(header.buffer), hashOfName(name), prefix, [bytes]);
    const length = prefix.length + FILE_BLOCK_HEADER_BYTES + bytes.length;
    ranges.push({ from: prefix.length, to: length });
    prefix = { length, checksum };
    return [header, bytes];
  });
  return { bytes: Buffer.concat(parts), ranges, file: { name, abandoned: [], ...prefix } as ListedFile };
}

function poolOf(copies: readonly Buffer[]): SourcePool {
  const sources = copies.map(
    (bytes, index): FileSource => ({
      label: `copy ${index}`,
      poll: () => true,
      *read({ position, length }) {
        yield 'READ_FILE';
        return bytes.subarray(position, position + length);
      },
      close: () => undefined,
    }),
  );
  return new SourcePool(clock, sources);
}

function flipped(bytes: Buffer, ...positions: number[]): Buffer {
  const copy = Buffer.from(bytes);
  for (const position of new Set(positions)) {
    (copy[position] as number) ^= 16;
  }
  return copy;
}

function holesOf(bytes: Buffer): string {
  const blocks = new FileWindow('a', 0, bytes).split(0, bytes.length);
  return blocks.flatMap(({ position, end, bytes }) => (bytes ? [] : `${position}-${end}`)).join();
}

function repair(file: ListedFile, local: Buffer, copies: readonly Buffer[], needsVerification = false) {
  files.createDirectories('/files');
  files.write('/files/a.dat', local);
  const target = { files, directory: '/files', serviceId: 0, file, needsVerification };
  // The simulated sync would need time, and comes after all writes.
  for (const step of repairBlocks(poolOf(copies), target, run(inspectFile(files, '/files', file)).corrupt)) {
    if (step === 'SYNC_FILES') {
      break;
    }
  }
  const left = run(inspectFile(files, '/files', file)).corrupt.map(({ from, to }) => ({ from, to }));
  return { left, bytes: Buffer.from(files.read('/files/a.dat')) };
}

it('any corrupt byte costs exactly its block, also if the payload imitates a block', () => {
  const imitation = (length: number) => build(['evil'], 'a', { length, checksum: 5 }).bytes;
  const { bytes, ranges } = build(['', imitation(32), 'text', imitation(88)]);
  for (const { from, to } of ranges) {
    for (let position = from; position < to; position++) {
      expect([position, holesOf(flipped(bytes, position))]).toEqual([position, `${from}-${to}`]);
    }
  }
});

it('intact blocks in the wrong position or the wrong file are corruption', () => {
  const { bytes } = build(['same', 'same', 'same']);
  bytes.copy(bytes, 20, 0, 20);
  expect([holesOf(bytes), holesOf(build(['same'], 'b').bytes)]).toEqual(['20-40', '0-20']);
});

it('exactly the blocks stay corrupt that no copy has intact', async () => {
  const lengths = fc.array(fc.constantFrom(0, 1, 9, 30, 30, 700, 5000, 524_260, 600_000), {
    minLength: 1,
    maxLength: 8,
  });
  const corruption = fc.record({
    flips: fc.array(fc.tuple(fc.nat(), fc.nat(40)), { maxLength: 4 }),
    cut: fc.option(fc.nat(), { freq: 2 }),
  });
  const property = fc.property(lengths, fc.array(corruption, { minLength: 1, maxLength: 4 }), (sizes, corruptions) => {
    const { bytes, file, ranges } = build(sizes.map((length, index) => Buffer.alloc(length, 65 + index)));
    const copies = corruptions.map(({ flips, cut }) => {
      const positions = flips.map(([index, offset]) => (ranges[index % ranges.length]?.from ?? 0) + offset);
      return flipped(bytes, ...positions).subarray(0, cut === null ? undefined : cut % bytes.length);
    });
    const has = (copy: Buffer, { from, to }: ByteRange) => copy.subarray(from, to).equals(bytes.subarray(from, to));
    const lost = ranges.filter((range) => !copies.some((copy) => has(copy, range)));
    const repaired = repair(file, copies[0] as Buffer, copies.slice(1));
    expect(repaired.left).toEqual(lost.reduce(addRange, []));
    expect(ranges.filter((range) => !has(repaired.bytes, range))).toEqual(lost);
  });
  await fc.assert(property, { numRuns: 60 });
});

describe.each(['TWO', 'a longer second block'])('another incarnation, which continues with "%s"', (second) => {
  const ours = build(['one', 'two', 'three', 'four', 'five']);
  const other = build(['one', second, 'three', 'four', 'five']);

  it('gives only the blocks that both have', () => {
    expect(repair(ours.file, flipped(ours.bytes, 17), [other.bytes], true).left).toEqual([]);
    for (const local of [flipped(ours.bytes, 36), flipped(ours.bytes, 56), ours.bytes.subarray(0, 19)]) {
      expect(repair(ours.file, local, [other.bytes], true).bytes).toEqual(local);
      expect(repair(ours.file, local, [build(['one', second]).bytes], true).bytes).toEqual(local);
      expect(repair(ours.file, local, [other.bytes, ours.bytes]).bytes).toEqual(ours.bytes);
    }
  });

  it('is replaced where a member has it', () => {
    for (const local of [other.bytes, build(['one', second]).bytes]) {
      expect(repair(ours.file, local, [ours.bytes]).bytes.subarray(0, ours.file.length)).toEqual(ours.bytes);
    }
  });

  it('is no prefix', () => {
    const isForeign = (prefix: FilePrefix) =>
      run(fetchFile(poolOf([ours.bytes]), { serviceId: 0, file: ours.file }, prefix, () => undefined)).isPrefixForeign;
    expect([isForeign(build(['one']).file), isForeign(build(['one', second]).file)]).toEqual([undefined, true]);
  });
});

it('a block range that is too large for the memory is repaired too', () => {
  const { bytes, file } = build(Array.from({ length: 50 }, (_, index) => Buffer.alloc(1024 ** 2, index)));
  expect(repair(file, Buffer.alloc(0), [bytes]).left).toEqual([]);
});

it('a fetch delivers zeros for what is abandoned or missing, and names only the missing', () => {
  const { bytes, file } = build(['1111', '2222', '3333', '4444']);
  const wanted = { serviceId: 0, file: { ...file, abandoned: [{ from: 20, to: 40 }] } };
  const parts: Uint8Array[] = [];
  const { missing } = run(
    fetchFile(poolOf([bytes.subarray(0, 70)]), wanted, EMPTY_FILE_PREFIX, (_, part) => parts.push(part)),
  );
  expect([missing, Buffer.concat(parts)]).toEqual([
    [{ from: 60, to: 80 }],
    Buffer.from(bytes).fill(0, 20, 40).fill(0, 60),
  ]);
});

it('a list keeps any number of abandoned ranges, and another version is rejected', () => {
  const abandoned = Array.from({ length: 900 }, (_, index) => ({ from: 100 * index, to: 100 * index + 50 }));
  const listed = [{ name: '1-2', length: 90_000, checksum: 7, abandoned }, build(['x']).file];
  const parsed: ListedFile[] = [];
  for (const entry of formatFileList(listed)) {
    expect(entry.length).toBeLessThan(4200);
    parseFileList(entry, parsed);
  }
  expect(parsed).toEqual(listed);
  expect(() => parseFileList('version=3\na 1 1', [])).toThrow('format=aeron-service-file version=3');
});
