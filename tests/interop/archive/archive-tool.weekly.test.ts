// SPDX-License-Identifier: Apache-2.0
// In CI, the same is proven by the unit test of archive-tool, and interop/archive/directories for Java Aeron's files.
/** archive-tool and the Java ArchiveTool on the same directory: what they print and what they change. */
import { cpSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { toOldCatalogFormat } from '../../../packages/archive/src/testing/old-catalog.ts';
import { freshDirectory } from '../support/driver-directories.ts';
import { ArchiveInteropFixture } from './support/archive-fixture.ts';
import { type ArchiveTool, javaTool, javaToolAlone, nodeTool, type ToolResult } from './support/archive-tools.ts';
import { localAddress } from './support/archive-users.ts';
import type { ArchiveKind } from './support/archives.ts';
import { recordStream, SEGMENT_OF_MESSAGES } from './support/recorded-stream.ts';

const SECONDS = 1000;
const LONG_ID = 0;
const SHORT_ID = 1;
/** The file of this recording ends in its first frame, in a copy of the directory. */
const CUT_ID = 2;
const MARK_FILE_VERSION_OFFSET = 8;
/** Our commands have one table of exit codes instead (docs/internals/testing.md#repository-checks). */
const JAVA_FAILURE = 255;
const CRC32 = 'org.agrona.checksum.Crc32';
const CRC32C = 'org.agrona.checksum.Crc32c';

/** Each starts a process. So what only shows another way to name a recording runs on one directory. */
const PRINTING: Readonly<Record<ArchiveKind, readonly string[]>> = {
  node: [
    'describe',
    'describe-all',
    `describe ${SHORT_ID}`,
    'dump',
    'dump 2',
    'pid',
    'count-entries',
    'max-entries',
    'max-entries 5',
    'verify',
    'verify -a',
    `verify ${LONG_ID}`,
  ],
  java: ['describe-all', 'dump', 'pid', 'verify -a'],
};

interface Outcome extends ToolResult {
  /** Content of the files after it, by name. */
  readonly files: Readonly<Record<string, string>>;
}

describe.each<ArchiveKind>(['node', 'java'])('on the directory of an archive of kind %s', (archiveKind) => {
  const setting = new ArchiveInteropFixture();
  const copies: string[] = [];
  let intact: string;
  let cut: string;

  beforeAll(async () => {
    const archive = await setting.archive(archiveKind);
    const user = await setting.user('node', localAddress(archive));
    const runs = [SEGMENT_OF_MESSAGES, { ...SEGMENT_OF_MESSAGES, count: 3 }, { ...SEGMENT_OF_MESSAGES, count: 5 }];
    for (const [index, run] of runs.entries()) {
      expect(await recordStream(user, 1000 + index, run)).toMatchObject({ recordingId: index });
    }
    await archive.close();
    intact = archive.archiveDirectory;
    cut = copyOf(intact);
    truncateSync(join(cut, `${CUT_ID}-0.rec`), 500);
  }, 60 * SECONDS);
  afterAll(async () => {
    for (const copy of copies) {
      rmSync(copy, { recursive: true, force: true });
    }
    await setting.close();
  }, 60 * SECONDS);

  /** Runs commands with a tool on a separate copy. */
  async function outcomeOf(tool: ArchiveTool, original: string, commands: readonly string[]): Promise<Outcome> {
    const directory = copyOf(original);
    let result: ToolResult = { status: null, lines: [] };
    for (const command of commands) {
      result = await tool(directory, command);
    }
    const lines = result.lines.map((line) => withoutVariables(line).replaceAll(directory, '<directory>'));
    return { ...result, lines, files: contentOf(directory) };
  }

  function copyOf(original: string): string {
    const copy = freshDirectory();
    cpSync(original, copy, { recursive: true });
    copies.push(copy);
    return copy;
  }

  it.each(PRINTING[archiveKind])('prints the same and changes the same: %s', async (command) => {
    const own = await outcomeOf(nodeTool, intact, [command]);
    expect(own).toEqual(await outcomeOf(javaTool, intact, [command]));
  });

  it('finds the same corruption', async () => {
    const own = await outcomeOf(nodeTool, cut, ['verify']);
    expect(own.lines.join()).toContain(`(recordingId=${CUT_ID}, file=<directory>/${CUT_ID}-0.rec) ERR`);
    const theirs = await outcomeOf(javaToolAlone, cut, ['verify']);
    // Java's tool makes the same change, but does not name it.
    const lines = own.lines.filter((line) => !line.includes('mark-valid'));
    // Ours words the problem differently if the recording has frame checksums.
    const comparable = (line: string) => (archiveKind === 'node' ? line.replace(/ ERR: .*/, ' ERR') : line);
    expect([{ ...own, lines: lines.map(comparable) }, theirs.status]).toEqual([
      { ...theirs, lines: theirs.lines.map(comparable), status: 1 },
      JAVA_FAILURE,
    ]);
  });

  it('rejects the same: an unknown command', async () => {
    const own = await outcomeOf(nodeTool, intact, ['no-such-command']);
    const theirs = await outcomeOf(javaToolAlone, intact, ['no-such-command']);
    expect([own.status, theirs.status, own.files]).toEqual([2, JAVA_FAILURE, theirs.files]);
  });

  it.each([
    [[`mark-invalid ${SHORT_ID}`]],
    [[`mark-invalid ${SHORT_ID}`, `mark-valid ${SHORT_ID}`]],
    [['compact']],
    [[`checksum ${CRC32}`]],
    [[`checksum ${CRC32C} -a`]],
    [[`checksum ${CRC32C} ${LONG_ID} -a`]],
  ])('leaves the same files: %j', async (commands) => {
    const own = await outcomeOf(nodeTool, intact, commands);
    const theirs = await outcomeOf(javaTool, intact, commands);
    expect([own.status, own.files]).toEqual([theirs.status, theirs.files]);
  });

  it('compacts the same recordings, although our catalog keeps an entry for the gap', async () => {
    const [own, theirs] = [copyOf(intact), copyOf(intact)];
    for (const command of [`mark-invalid ${SHORT_ID}`, 'compact']) {
      expect([(await nodeTool(own, command)).status, (await javaTool(theirs, command)).status]).toEqual([0, 0]);
    }
    // Java's tool removes that entry, so nothing else may differ afterwards.
    const compacted = await outcomeOf(javaTool, own, ['compact']);
    expect([compacted.status, compacted.files]).toEqual([0, contentOf(theirs)]);
    expect(Object.keys(contentOf(own))).toEqual(Object.keys(contentOf(theirs)));
  });

  it('converts an old directory in the same way', async () => {
    const old = copyOf(intact);
    const catalog = join(old, 'archive.catalog');
    writeFileSync(catalog, toOldCatalogFormat(readFileSync(catalog)));
    const markFile = join(old, 'archive-mark.dat');
    const mark = readFileSync(markFile);
    mark.writeInt32LE(2 << 16, MARK_FILE_VERSION_OFFSET);
    writeFileSync(markFile, mark);
    const own = await outcomeOf(nodeTool, old, ['migrate']);
    expect(own.lines).toContain('Migration step to 196608(Major 3 Minor 0 Patch 0)');
    const theirs = await outcomeOf(javaToolAlone, old, ['migrate']);
    expect([own.status, own.files]).toEqual([theirs.status, theirs.files]);
  });

  it.each([
    ['node', 'java', nodeTool, javaTool],
    ['java', 'node', javaTool, nodeTool],
  ] as const)('writes checksums with the tool of kind %s that the one of kind %s verifies', async (...sides) => {
    const [, , writer, reader] = sides;
    const directory = copyOf(intact);
    await writer(directory, `checksum ${CRC32C} -a`);
    const { status, lines } = await reader(directory, `verify -a -checksum ${CRC32C}`);
    expect([status, lines.filter((line) => line.endsWith(' OK'))]).toEqual([
      0,
      [0, 1, 2].map((id) => `(recordingId=${id}) OK`),
    ]);
  });
});

/** The time of day, and the schema's version, which is newer in ours. */
function withoutVariables(line: string): string {
  return line.replace(/^\d\d:\d\d:\d\d /, '').replace(/sbeSchemaVersion=\d+/g, 'sbeSchemaVersion=');
}

/** Our tool updates bytes 12 to 31 of each catalog entry that it changes. Java Aeron does not use them. */
function withoutRecoveryMarks(name: string, content: Buffer): Buffer {
  const headerLength = 32;
  let offset = headerLength;
  while (name.endsWith('.catalog') && offset + headerLength <= content.length && content.readInt32LE(offset) > 0) {
    content.fill(0, offset + 12, offset + headerLength);
    offset += headerLength + content.readInt32LE(offset);
  }
  return content;
}

/** Ours leaves a catalog as long as it was, for further recordings; Java Aeron's `compact` makes it shorter. */
function contentOf(directory: string): Record<string, string> {
  const names = readdirSync(directory).filter((name) => /\.(catalog|rec)$/.test(name));
  return Object.fromEntries(
    names.map((name) => [
      name,
      withoutRecoveryMarks(name, readFileSync(join(directory, name)))
        .toString('hex')
        .replace(/(00)+$/, ''),
    ]),
  );
}
