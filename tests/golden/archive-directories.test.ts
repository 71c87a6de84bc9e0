// SPDX-License-Identifier: Apache-2.0
/**
 * Directories that the Java archive has written (archive-directories.golden.json, which names its version and is
 * written by java/ArchiveDirectories.java), as our archive reads them, and the same files as it writes them.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { Catalog } from '@aeron/archive/storage/catalog';
import { recoverRecordings } from '@aeron/archive/storage/recovery';
import { StorageFixture } from '@aeron/archive/testing/storage-fixture';
import { RecordingState } from '@aeron/codecs/internal-archive';
import { AtomicBuffer, type Platform } from '@aeron/core/internal';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { goldenLines, goldenRow } from './golden-rows.ts';

const golden = JSON.parse(
  readFileSync(fileURLToPath(new URL('./archive-directories.golden.json', import.meta.url)), 'utf8'),
) as Readonly<Record<string, string>>;

const CATALOG_CAPACITY = 1024;
const TERM_LENGTH = 64 * 1024;
const NOW_MS = 1_700_000_000_000;

/** Writes the files of a golden directory. @returns where. */
function restore(platform: Platform, name: string): string {
  const directory = `/var/${name}`;
  platform.files.createDirectories(directory);
  for (const row of Object.keys(golden).filter((each) => each.startsWith(`${name}/`))) {
    platform.files.write(`/var/${row}`, goldenRow(golden, row).bytes);
  }
  return directory;
}

function openCatalog(platform: Platform, archiveDirectoryName: string): Catalog {
  const config = { archiveDirectoryName, catalogCapacity: CATALOG_CAPACITY, catalogFileSyncLevel: 0 };
  return new Catalog(config, platform);
}

/** Info that ArchiveDirectories.java gave to its recordings. */
function recording(sessionId: number, startPosition = 0) {
  const termId = 7 + Math.floor(startPosition / TERM_LENGTH);
  return {
    startTimestamp: NOW_MS,
    startPosition,
    initialTermId: 7,
    segmentFileLength: 2 * TERM_LENGTH,
    termBufferLength: TERM_LENGTH,
    mtuLength: 8192,
    sessionId,
    streamId: 1001,
    strippedChannel: `aeron:ipc?session-id=${sessionId}|alias=golden`,
    originalChannel:
      'aeron:ipc?alias=golden|mtu=8192|term-length=64k|init-term-id=7|' +
      `term-id=${termId}|term-offset=${startPosition % TERM_LENGTH}|session-id=${sessionId}`,
    sourceIdentity: 'aeron:ipc',
  };
}

describe('a catalog of Java Aeron', () => {
  it('is written byte for byte by the same changes', () => {
    const platform = new SimulatedWorld(1).platform('archive');
    const archiveDirectoryName = '/var/archive';
    platform.files.createDirectories(archiveDirectoryName);
    const catalog = openCatalog(platform, archiveDirectoryName);
    const stop = (recordingId: number, stopPosition: number) =>
      catalog.update(recordingId, { stopPosition, stopTimestamp: NOW_MS });
    catalog.add(recording(101));
    stop(0, 161_408);
    catalog.add(recording(102, 2 * TERM_LENGTH + 4096));
    stop(1, 282_368);
    for (const sessionId of [103, 104, 105]) {
      const { recordingId } = catalog.add(recording(sessionId));
      stop(recordingId, sessionId === 105 ? 0 : 5056);
    }
    catalog.update(0, { controlSessionId: 77, correlationId: 70, sessionId: 106, stopPosition: -1, stopTimestamp: -1 });
    stop(0, 166_464);
    catalog.update(3, { state: RecordingState.DELETED });
    catalog.update(2, { state: RecordingState.INVALID });
    catalog.add(recording(107));
    catalog.close();
    const own = new AtomicBuffer(platform.files.read(`${archiveDirectoryName}/archive.catalog`));
    const java = goldenRow(golden, 'killed/archive.catalog');
    expect(goldenLines(own)).toEqual(goldenLines(java));
    expect(own.capacity).toBe(java.capacity);
  });

  it('opens, and stays as it is when nothing changes', () => {
    const platform = new SimulatedWorld(1).platform('archive');
    const catalog = openCatalog(platform, restore(platform, 'closed'));
    expect(catalog.problems).toEqual([]);
    expect([...catalog.matching()].map(({ recordingId, stopPosition }) => [recordingId, stopPosition])).toEqual([
      [0, 166_464],
      [1, 282_368],
      [4, 0],
      [5, 146_240],
    ]);
    catalog.close();
    const own = new AtomicBuffer(platform.files.read('/var/closed/archive.catalog'));
    expect(goldenLines(own)).toEqual(goldenLines(goldenRow(golden, 'closed/archive.catalog')));
  });
});

it('a directory of a killed Java archive is recovered as Java Aeron recorded it', () => {
  const platform = new SimulatedWorld(1).platform('archive');
  const archiveDirectoryName = restore(platform, 'killed');
  const catalog = openCatalog(platform, archiveDirectoryName);
  const config = { archiveDirectoryName };
  expect(recoverRecordings(catalog, { ...platform, config })).toEqual([
    { recordingId: 5, oldStopPosition: -1, stopPosition: 146_240, loss: undefined },
  ]);
});

describe('segment files of Java Aeron', () => {
  const MESSAGE_LENGTH = 5000;

  /** Message n has the byte n + 1 in each 512. */
  function message(n: number): Uint8Array {
    return new Uint8Array(MESSAGE_LENGTH).map((_, index) => (index % 512 === 0 ? n + 1 : 0));
  }

  it.each([
    ['killed', undefined],
    ['checksums', 'CRC-32C'],
  ] as const)('are written byte for byte: %s', (name, recordChecksum) => {
    const platform = new SimulatedWorld(1).platform('archive');
    const fixture = new StorageFixture(platform, '/var/archive', { recordChecksum });
    const info = {
      segmentFileLength: 2 * TERM_LENGTH,
      termBufferLength: TERM_LENGTH,
      initialTermId: 7,
      streamId: 1001,
    };
    for (const [recordingId, startPosition, sessionId, messageCount] of [
      [0, 0, 101, 30],
      [1, 2 * TERM_LENGTH + 4096, 102, 28],
    ] as const) {
      const logFile = `/dev/shm/${sessionId}`;
      const stream = fixture.newStream({ logFile, sessionId, position: startPosition, mtuLength: 8192 });
      fixture.record(stream, { ...info, recordingId, startPosition });
      for (let n = 0; n < messageCount; n++) {
        stream.offerBytes(message(n));
        fixture.settle();
        stream.doDriverWork();
      }
    }
    for (const file of ['0-0.rec', '1-131072.rec', '1-262144.rec']) {
      const own = new AtomicBuffer(platform.files.read(`/var/archive/${file}`));
      expect(goldenLines(own)).toEqual(goldenLines(goldenRow(golden, `${name}/${file}`)));
    }
  });

  it('are replayed, with their checksums verified', () => {
    const platform = new SimulatedWorld(1).platform('archive');
    const fixture = new StorageFixture(platform, restore(platform, 'checksums'), { replayChecksum: 'CRC-32C' });
    const catalog = openCatalog(platform, fixture.archiveDirectory);
    const recordings = [...catalog.matching()];
    expect(recordings).toHaveLength(2);
    for (const each of recordings) {
      const { recordingId, startPosition, stopPosition } = each;
      const replaySessionId = BigInt(recordingId);
      const replay = fixture.replay(each, { replaySessionId, position: startPosition, limit: stopPosition });
      const payloads: string[] = [];
      for (let isNew = true; isNew;) {
        fixture.settle();
        const frames = replay.consume();
        payloads.push(...frames.filter(({ isPadding }) => !isPadding).map(({ payload }) => payload));
        isNew = frames.length > 0;
      }
      expect(payloads).toEqual(payloads.map((_, n) => Buffer.from(message(n)).toString('latin1')));
      expect(fixture.replayerReplies.at(-1)).toMatchObject({ position: stopPosition, isComplete: true });
    }
  });
});
