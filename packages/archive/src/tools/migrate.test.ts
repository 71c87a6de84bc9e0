// SPDX-License-Identifier: Apache-2.0
import { composeVersion } from '@aeron/codecs/internal';
import { AtomicBuffer, encodeVersionedJson, FORMATS } from '@aeron/core/internal';
import { type SimulatedPlatform, SimulatedWorld } from '@aeron/core/internal-testing';
import { MARK_FILE_LAYOUT } from '../server/base/archive-mark-file.ts';
import { Catalog } from '../storage/catalog.ts';
import { ArchiveFixture } from '../testing/archive-fixture.ts';
import { toOldCatalogFormat } from '../testing/old-catalog.ts';
import { migrate } from './migrate.ts';

const HOST = 'archive-host';
const DIRECTORY = '/var/archive';
const CONFIG = { archiveDirectoryName: DIRECTORY, catalogCapacity: 1024, catalogFileSyncLevel: 0 };
const TERM = 64 * 1024;
const SEGMENT = 4 * TERM;
const MARK_FILE = `${DIRECTORY}/archive-mark.dat`;
/** Releases before 1.48 have no message header in front of the version. */
const OLD_VERSION_OFFSET = 0;

const recording = (startPosition: number) => ({
  startTimestamp: 0,
  startPosition,
  stopPosition: startPosition + 2 * SEGMENT,
  stopTimestamp: 1,
  initialTermId: 7,
  segmentFileLength: SEGMENT,
  termBufferLength: TERM,
  mtuLength: 1408,
  sessionId: 101,
  streamId: 1001,
  strippedChannel: 'aeron:ipc',
  originalChannel: 'aeron:ipc?alias=old',
  sourceIdentity: 'aeron:ipc',
});
const STARTS = [0, 5 * TERM + 128, SEGMENT];

let world: SimulatedWorld;
let platform: SimulatedPlatform;
let output: string[];

function openCatalog(): Catalog {
  return new Catalog(CONFIG, platform);
}

/** A directory of version 1 or 2, with files that hold their own recording and position. */
function writeDirectory(majorVersion: number, files: readonly (readonly [id: number, number: number])[]): void {
  world = new SimulatedWorld(1);
  platform = world.platform(HOST);
  output = [];
  platform.files.createDirectories(DIRECTORY);
  const catalog = openCatalog();
  for (const start of STARTS) {
    catalog.add(recording(start));
  }
  catalog.close();
  const old = toOldCatalogFormat(platform.files.read(`${DIRECTORY}/archive.catalog`));
  new AtomicBuffer(old).putInt32(0, composeVersion(majorVersion, 0, 0));
  platform.files.write(`${DIRECTORY}/archive.catalog`, old);
  const mark = AtomicBuffer.allocate(16_384);
  mark.putInt32(OLD_VERSION_OFFSET, composeVersion(majorVersion, 0, 0));
  platform.files.write(MARK_FILE, mark.bytes);
  for (const [id, number] of files) {
    platform.files.write(`${DIRECTORY}/${id}-${number}.rec`, new TextEncoder().encode(`${id}:${number}`));
  }
}

function run(isDryRun = false): Promise<void> {
  const confirm = async () => true;
  const print = (line: string) => void output.push(...line.split('\n'));
  return migrate(
    { platform, directory: DIRECTORY, print, confirm, promptToContinue: confirm, isForced: false },
    { isDryRun },
  );
}

const contentOf = (name: string): string => new TextDecoder().decode(platform.files.read(`${DIRECTORY}/${name}`));

it('converts the catalog of version 2, and every recording stays as it was', async () => {
  writeDirectory(2, []);
  expect(openCatalog).toThrow('incompatible catalog file version: 2.0.0');
  await run();
  const catalog = openCatalog();
  expect([...catalog.matching()]).toMatchObject(STARTS.map(recording));
  expect(catalog.nextRecordingId).toBe(STARTS.length);
  catalog.close();
  expect(output).toEqual([
    'MarkFile version=131072(Major 2 Minor 0 Patch 0)',
    'Catalog version=131072(Major 2 Minor 0 Patch 0)',
    'Latest version=196864(Major 3 Minor 1 Patch 0)',
    'Migration step to 196608(Major 3 Minor 0 Patch 0)',
  ]);
  output.length = 0;
  await run();
  expect(output).toHaveLength(3); // nothing left to do
});

it('an archive rejects an old directory, names migrate, and starts after it', async () => {
  writeDirectory(2, []);
  const fixture = new ArchiveFixture(world);
  const start = () => fixture.startArchive({ archiveDirectoryName: DIRECTORY });
  await fixture.startDriver();
  await expect(start()).rejects.toThrow('archive-tool <directory> migrate');
  await run();
  await start();
  await fixture.stopArchive();
});

it('renames the segment files of version 1, also if the disk fails at any call', async () => {
  const base = 5 * TERM;
  const files = [0, SEGMENT, 2 * SEGMENT].map((position) => [1, position] as const);
  const moved = [0, SEGMENT].map((position) => [2, position] as const);
  let hasFailed = true;
  for (let calls = 0; hasFailed; calls++) {
    writeDirectory(1, [...files, ...moved]);
    const { faults } = world.host(HOST).disk;
    faults.failNext({ pathIncludes: DIRECTORY, after: calls, count: Number.MAX_SAFE_INTEGER }, 'EIO');
    hasFailed = await run().then(
      () => false,
      () => true,
    );
    faults.clear();
    await run();
    const names = platform.files.list(DIRECTORY).filter((name) => name.endsWith('.rec'));
    expect([calls, Object.fromEntries(names.map((name) => [name, contentOf(name)]))]).toEqual([
      calls,
      {
        [`1-${base}.rec`]: '1:0',
        [`1-${base + SEGMENT}.rec`]: `1:${SEGMENT}`,
        [`1-${base + 2 * SEGMENT}.rec`]: `1:${2 * SEGMENT}`,
        [`2-${SEGMENT}.rec`]: '2:0',
        [`2-${2 * SEGMENT}.rec`]: `2:${SEGMENT}`,
      },
    ]);
    const catalog = openCatalog();
    expect(catalog.entries).toHaveLength(STARTS.length);
    catalog.close();
  }
});

it('rejects a directory that another tool has started to convert', async () => {
  writeDirectory(2, []);
  platform.files.write(`${DIRECTORY}/migration-131072-to-196608.dat`, new Uint8Array());
  await expect(run()).rejects.toThrow('another tool started this migration');
  expect(new AtomicBuffer(platform.files.read(MARK_FILE)).getInt32(OLD_VERSION_OFFSET)).not.toBe(0);
  expect(MARK_FILE_LAYOUT.version).not.toBe(OLD_VERSION_OFFSET);
});

it('prints the steps in a dry run, and changes nothing', async () => {
  writeDirectory(1, [[1, 0]]);
  const contents = () => platform.files.list(DIRECTORY).map((name) => [name, contentOf(name)]);
  const before = contents();
  await run(true);
  expect(output.filter((line) => line.startsWith('Migration step'))).toHaveLength(2);
  expect(contents()).toEqual(before);
});

it('rejects a journal that names other files than segments', async () => {
  writeDirectory(2, []);
  const journal = `${DIRECTORY}/migration-${composeVersion(2, 0, 0)}-to-${composeVersion(3, 0, 0)}.dat`;
  platform.files.write(journal, encodeVersionedJson(FORMATS.migration, [['archive.catalog', '../stolen']]));
  await expect(run()).rejects.toThrow('another tool started');
});
