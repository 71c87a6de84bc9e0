// SPDX-License-Identifier: Apache-2.0

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { MarkFileHeaderFlyweight, RecordingState } from '@aeron/codecs/internal-archive';
import { AtomicBuffer, findCommand, formatBytes, MarkFileHeader } from '@aeron/core/internal';
import { SeededRandom, type SimulatedPlatform, SimulatedWorld } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../tests/support/seed.ts';
import { MARK_FILE_LAYOUT } from '../server/base/archive-mark-file.ts';
import { Catalog } from '../storage/catalog.ts';
import { ArchiveFixture } from '../testing/archive-fixture.ts';
import { RawArchiveClient } from '../testing/raw-archive-client.ts';
import { recordStream } from '../testing/recorded-streams.ts';
import { StorageFixture } from '../testing/storage-fixture.ts';
import { TEST_TERM_LENGTH } from '../testing/test-stream.ts';
import { type ArchiveToolOptions, COMMANDS } from './archive-tool.ts';
import type { ArchiveToolContext } from './tool-context.ts';

const DIRECTORY = '/var/archive';
const SEGMENT_LENGTH = TEST_TERM_LENGTH;
const CONFIG = { archiveDirectoryName: DIRECTORY, catalogCapacity: 1024, catalogFileSyncLevel: 0 };
const NO_OPTIONS: ArchiveToolOptions = { isComplete: false, checksum: undefined, isDryRun: false };
const RECORDING = {
  startTimestamp: 0,
  startPosition: 0,
  initialTermId: 7,
  segmentFileLength: SEGMENT_LENGTH,
  termBufferLength: TEST_TERM_LENGTH,
  mtuLength: 1408,
  sessionId: 101,
  streamId: 1001,
  strippedChannel: 'aeron:ipc',
  originalChannel: 'aeron:ipc',
  sourceIdentity: 'aeron:ipc',
};

let platform: SimulatedPlatform;
let output: string[];
let response: boolean;
let isForced: boolean;
let onQuestion: () => void;

beforeEach(() => {
  platform = new SimulatedWorld(1).platform('archive');
  output = [];
  response = true;
  onQuestion = () => undefined;
  isForced = false;
  platform.files.createDirectories(DIRECTORY);
  writeMarkFile(-1);
});

/** @param activityMs when its owner wrote its last heartbeat. */
function writeMarkFile(activityMs: number): void {
  const buffer = AtomicBuffer.allocate(16_384);
  const header = new MarkFileHeaderFlyweight().wrapAndApplyHeader(buffer, 0);
  header.headerLength = 8192;
  header.errorBufferLength = 8192;
  new MarkFileHeader(buffer, MARK_FILE_LAYOUT).putActive(activityMs);
  platform.files.write(`${DIRECTORY}/archive-mark.dat`, buffer.bytes);
}

/** Records about `length` bytes. @returns where the recording ends. */
function record(length: number, isStopped = true, firstLengths: number[] = []): number {
  const catalog = new Catalog(CONFIG, platform);
  const fixture = new StorageFixture(platform, DIRECTORY);
  const descriptor = catalog.add(RECORDING);
  const logFile = `/dev/shm/${descriptor.recordingId}`;
  const stream = fixture.newStream({ logFile, sessionId: 101 });
  fixture.record(stream, descriptor);
  for (const each of firstLengths) {
    stream.offer(each);
  }
  fixture.settle();
  while (stream.position < length) {
    stream.offerMany(2000, new SeededRandom(seedOf(1)));
    fixture.settle();
    stream.doDriverWork();
  }
  if (isStopped) {
    fixture.close();
    catalog.update(descriptor.recordingId, { stopPosition: stream.position, stopTimestamp: 1 });
  }
  catalog.close();
  return stream.position;
}

async function run(command: string, options: Partial<ArchiveToolOptions> = {}): Promise<unknown> {
  const [name = '', ...args] = command.split(' ');
  const call: ArchiveToolContext = {
    platform,
    directory: DIRECTORY,
    print: (line) => void output.push(...line.split('\n')),
    printProgress: (line) => void output.push(line),
    confirm: async () => {
      onQuestion();
      return response;
    },
    promptToContinue: async () => response,
    isForced,
  };
  return await findCommand(COMMANDS, name, args).run(call, args, { ...NO_OPTIONS, ...options });
}

/** State and stop position of a recording. */
function stateOf(recordingId: number) {
  const catalog = new Catalog(CONFIG, platform);
  const { state, stopPosition } = catalog.describe(recordingId) ?? {};
  catalog.close();
  return { state, stopPosition };
}

function corrupt(file: string, offset: number): void {
  const open = platform.files.open(`${DIRECTORY}/${file}`, 'read-write');
  open.write(offset, new Uint8Array([99]), 0, 1);
  open.close();
}

it('the reference page has each command', () => {
  const page = readFileSync('docs/reference/ARCHIVE.md', 'utf8');
  expect(Object.keys(COMMANDS).filter((name) => !new RegExp(`\`${name}[ \`]`).test(page))).toEqual([]);
});

it('list shows the state, the size and the age of each recording, also of an active one', async () => {
  const sizes = [record(10_000), record(10_000), record(100_000, false)].map(formatBytes);
  await run('mark-invalid 1');
  output = [];
  await run('list');
  const age = expect.stringMatching(/^[\d.]+ \w+ ago$/);
  expect(output.map((line) => line.split(/ {2,}/))).toEqual([
    ['ID', 'STREAM', 'STATE', 'SIZE', 'GAP BEFORE', 'STARTED', 'STOPPED', 'CHANNEL'],
    ['0', '1001', 'stopped', sizes[0], '-', age, age, 'aeron:ipc'],
    ['1', '1001', 'hidden', sizes[1], '-', age, age, 'aeron:ipc'],
    ['2', '1001', 'interrupted', sizes[2], sizes[1], age, '-', 'aeron:ipc'],
  ]);
  writeMarkFile(platform.clock.epochMs());
  await run('list');
  expect(output.at(-1)).toContain(`recording  ${sizes[2]}`);
});

it('list shows names if a recording has one', async () => {
  const catalog = new Catalog(CONFIG, platform);
  catalog.add({ ...RECORDING, originalChannel: 'aeron:ipc?alias=match-12' });
  catalog.add(RECORDING);
  catalog.close();
  await run('list');
  expect(output.map((line) => line.split(/ {2,}/)[1])).toEqual(['NAME', 'match-12', '-']);
});

it.each(['verify', 'checksum CRC-32'])('%s shows its progress if it takes long', async (command) => {
  record(10_000);
  let nowNs = 0;
  jest.spyOn(platform.clock, 'nanoTime').mockImplementation(() => (nowNs += 1e9));
  await run(command);
  expect(output[0]).toMatch(/^reading recordings: .* \(\d+%\)$/);
});

describe('verify', () => {
  it.each([
    ['no checksums', 'pid', 101],
    ['checksums of another kind', 'checksum CRC-32', 101],
    ['checksums only in its last segment', 'checksum CRC-32C', 101],
    ['checksums only since another session has extended it', 'checksum CRC-32C', 102],
  ])('does not hide a recording that has %s', async (_, command, sessionId) => {
    const stopPosition = record(SEGMENT_LENGTH + 10_000);
    new Catalog(CONFIG, platform).update(0, { sessionId });
    await run(command);
    expect(await run('verify', { checksum: 'CRC-32C', isComplete: true })).toBe(false);
    expect(output.at(-1)).toMatch(/NOT VERIFIED: .* has no checksums of the type given/);
    expect(stateOf(0)).toEqual({ state: RecordingState.VALID, stopPosition });
  });

  it('does not take an empty message as proof that the kind of checksum is right', async () => {
    const stopPosition = record(0, true, [0, 100]);
    await run('checksum CRC-32');
    expect(await run('verify', { checksum: 'CRC-32C', isComplete: true })).toBe(false);
    expect(stateOf(0)).toEqual({ state: RecordingState.VALID, stopPosition });
  });

  it('finds a changed description by its checksum', async () => {
    record(10_000);
    await run('checksum CRC-32C');
    new Catalog(CONFIG, platform).update(0, { stopTimestamp: 2 });
    expect(await run('verify', { checksum: 'CRC-32C' })).toBe(false);
    expect(output.at(-2)).toContain('invalid Catalog checksum');
  });

  it('accepts a recording that has checksums of its own', async () => {
    const fixture = await ArchiveFixture.open({ archiveDirectoryName: DIRECTORY });
    await recordStream(fixture, await RawArchiveClient.connect(fixture));
    await fixture.stopArchive();
    platform = fixture.platform();
    expect(await run('verify', { checksum: 'CRC-32' })).toBe(true);
  });

  it('finds a frame that does not belong there, and hides the recording until it is repaired', async () => {
    const end = record(3 * SEGMENT_LENGTH - 10_000);
    expect(await run('verify 0')).toBe(true);
    corrupt('0-65536.rec', 8);
    expect(await run('verify 0')).toBe(true); // only checks the last segment
    expect(await run('verify 0', { isComplete: true })).toBe(false);
    expect(output.at(-1)).toMatch(/hidden from clients.*archive-tool \/var\/archive mark-valid 0$/);
    expect(output.at(-2)).toContain('(recordingId=0, file=/var/archive/0-65536.rec) ERR: termOffset=99');
    expect(stateOf(0)).toEqual({ state: RecordingState.INVALID, stopPosition: end });
    expect(await run('verify 0')).toBe(true);
    expect(output.at(-2)).toContain('marked valid again');
    expect(stateOf(0).state).toBe(RecordingState.VALID);
  });

  it('finds a changed byte by the checksums that were added', async () => {
    record(10_000);
    await run('checksum CRC-32C');
    expect(await run('verify', { checksum: 'CRC-32C' })).toBe(true);
    corrupt('0-0.rec', 5000);
    expect(await run('verify', { checksum: 'CRC-32C' })).toBe(false);
    expect(output.at(-2)).toContain('checksum failed');
  });

  it('finds the end of a recording whose archive was killed, as describe does', async () => {
    const end = record(10_000, false);
    await run('describe 0');
    expect(output.at(-1)).toContain(`the archive is not running. It will have stopPosition=${end}`);
    await run('verify');
    expect(output.at(-2)).toContain(`stopPosition=${end} oldStopPosition=-1`);
    expect(stateOf(0).stopPosition).toBe(end);
  });
});

describe('under a running archive', () => {
  const commands = [
    'verify',
    'checksum CRC-32',
    'compact',
    'delete-orphaned-segments',
    'mark-invalid 0',
    'capacity 9999',
  ];

  it.each(commands)('%s changes nothing unless forced', async (command) => {
    record(10_000);
    writeMarkFile(platform.clock.epochMs());
    const contents = () =>
      platform.files.list(DIRECTORY).map((name) => {
        const content = platform.files.read(`${DIRECTORY}/${name}`);
        return `${name} ${createHash('sha1').update(content).digest('hex')}`;
      });
    const before = contents();
    await expect(run(command)).rejects.toMatchObject({ code: 'ACTIVE_MARK_FILE' });
    expect(contents()).toEqual(before);
    isForced = true;
    await run(command);
  });
});

describe('deleting', () => {
  it('needs confirmation', async () => {
    record(10_000);
    platform.files.write(`${DIRECTORY}/0-${10 * SEGMENT_LENGTH}.rec`, new Uint8Array(1));
    response = false;
    await run('delete-orphaned-segments');
    expect(platform.files.list(DIRECTORY)).toContain(`0-${10 * SEGMENT_LENGTH}.rec`);
    response = true;
    await run('delete-orphaned-segments 0');
    expect(platform.files.list(DIRECTORY)).toEqual(['0-0.rec', 'archive-mark.dat', 'archive.catalog']);
  });

  it.each([
    ['delete-orphaned-segments', 'done'],
    ['retain', 'the recordings changed concurrently'],
  ])('%s keeps what was recorded while it waited for confirmation', async (command, outcome) => {
    record(10_000);
    const name = `0-${SEGMENT_LENGTH}.rec`;
    onQuestion = () => {
      platform.files.write(`${DIRECTORY}/${name}`, new Uint8Array(1));
      new Catalog(CONFIG, platform).update(0, { stopPosition: SEGMENT_LENGTH + 64 });
    };
    expect(await run(command, { maxCount: 0 }).then(() => 'done', String)).toContain(outcome);
    expect(platform.files.list(DIRECTORY)).toContain(name);
  });

  it('compact removes recordings that are not valid, with their files, and still shows the gap', async () => {
    for (let count = 0; count < 4; count++) {
      record(10_000);
    }
    await run('mark-invalid 1');
    await run('mark-invalid 2');
    await run('compact');
    expect(output.at(-1)).toBe('Compaction result: deleted 2 records and reclaimed 192 bytes');
    expect(platform.files.list(DIRECTORY)).toEqual(['0-0.rec', '3-0.rec', 'archive-mark.dat', 'archive.catalog']);
    await run('compact');
    expect(output.at(-1)).toBe('Compaction result: deleted 0 records and reclaimed 0 bytes');
    await run('list');
    const [id, , , size, gap] = output.at(-1)?.split(/ {2,}/) ?? [];
    expect([id, gap]).toEqual(['3', size]);
  });

  it('retain respects its limits, and only reports in a dry run', async () => {
    record(3 * SEGMENT_LENGTH - 10_000);
    record(10_000);
    const limits = { maxBytes: 2.5 * SEGMENT_LENGTH };
    await run('retain', { ...limits, isDryRun: true });
    expect(output).toEqual([
      `(recordingId=0) to delete: data up to position ${SEGMENT_LENGTH}, ${SEGMENT_LENGTH} bytes`,
    ]);
    expect(platform.files.list(DIRECTORY)).toContain('0-0.rec');
    await run('retain', limits);
    expect(platform.files.list(DIRECTORY)).not.toContain('0-0.rec');
    expect(await run('verify', { isComplete: true })).toBe(true);
  });
});
