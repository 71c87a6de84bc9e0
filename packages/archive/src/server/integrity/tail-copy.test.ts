// SPDX-License-Identifier: Apache-2.0
/** The copy of a short commit (ADR 133) when the files of a recording disagree. */
import { listDamage } from '../../client/integrity.ts';
import { Catalog } from '../../storage/catalog.ts';
import { COMMIT_RECORDS_OFFSET } from '../../storage/commit-file.ts';
import { restoreCatalog } from '../../storage/restore-catalog.ts';
import { SegmentStore } from '../../storage/segment-store.ts';
import { SECTOR_LENGTH } from '../../storage/tail-copy.ts';
import { ARCHIVE_DIRECTORY, ArchiveStage } from '../../testing/archive-stage.ts';
import { ProtectedStage } from '../../testing/protected-stage.ts';

const FRAME_LENGTH = 64;
const TEXTS = ['first', 'second', 'third'];
const LAST_POSITION = (TEXTS.length - 1) * FRAME_LENGTH;

let stage: ArchiveStage;
let member: ProtectedStage;

beforeEach(async () => {
  stage = await ArchiveStage.open({ catalogCapacity: '4k', segmentFileLength: '64k' });
  member = new ProtectedStage(stage);
  await member.connect();
});

/** One commit for each text. @returns the files before the last one. */
async function commit(texts: readonly string[], resumedId?: number): Promise<Map<string, Uint8Array>> {
  const { publication } = await member.record(resumedId);
  let files = member.copyFiles();
  for (const text of texts) {
    await stage.until(() => publication.isConnected);
    files = member.copyFiles();
    await stage.settle(member.client.awaitRecorded(0, publication.offer(text)));
  }
  return files;
}

/** Does the first step of a start, which is on the disk when it returns. */
function withRestoredCatalog(change?: (catalog: Catalog) => void): void {
  const { files } = stage.platform();
  const config = { archiveDirectoryName: ARCHIVE_DIRECTORY, catalogCapacity: 4096, catalogFileSyncLevel: 1 };
  const catalog = new Catalog(config, { files, checksum: undefined });
  restoreCatalog(catalog, new SegmentStore(files, ARCHIVE_DIRECTORY), () => undefined);
  change?.(catalog);
  catalog.close();
}

describe('an older commit file does not bring back a truncated commit', () => {
  async function commitAndTruncate(): Promise<Uint8Array | undefined> {
    await commit(TEXTS);
    const commitFile = member.copyFiles().get('0.commit');
    await member.restart('stop');
    await stage.settle(member.client.truncateRecording(0, LAST_POSITION));
    await stage.advance(5);
    return commitFile;
  }

  it('if the next extension has the same correlation id, as it may after a restart of the driver', async () => {
    const commitFile = await commitAndTruncate();
    let correlationId: number | bigint = -1;
    await member.restart('stop', () =>
      withRestoredCatalog((catalog) => {
        correlationId = catalog.describe(0)?.correlationId ?? -1;
      }),
    );
    await commit([], 0);
    await stage.advance(20);
    await member.restart('lost', () => {
      withRestoredCatalog((catalog) => catalog.update(0, { correlationId }));
      member.plant('0.commit', commitFile);
    });
    expect(await member.read(0)).toEqual(TEXTS.slice(0, -1));
  });

  it('if the catalog is lost too', async () => {
    const commitFile = await commitAndTruncate();
    await member.restart('lost', () => {
      member.plant('0.commit', commitFile);
      member.plant('archive.catalog', undefined);
    });
    expect(await member.run(listDamage)).toMatchObject([{ intactPosition: LAST_POSITION, confirmedPosition: -1 }]);
  });
});

it('a power cut during the start does not turn an unfinished commit into damage', async () => {
  const older = await commit(TEXTS);
  const commitFile = member.copyFiles().get('0.commit');
  await member.restart('lost', () => {
    // The first power cut came in a change of the entry, which only the catalog has.
    withRestoredCatalog((catalog) => catalog.update(0, { startTimestamp: 1 }));
    member.plant('0.commit', commitFile);
    member.plant('0-0.rec', older.get('0-0.rec'));
    withRestoredCatalog();
  });
  expect(await member.run(listDamage)).toEqual([]);
  expect(await member.read(0)).toEqual(TEXTS);
});

it('a lost last commit is noticed if the first block of the commit file is zero', async () => {
  const older = await commit(TEXTS);
  await member.restart('lost', () => {
    member.plant('0.commit', member.copyFiles().get('0.commit')?.fill(0, 0, 4096));
    member.plant('0-0.rec', older.get('0-0.rec'));
  });
  expect(await member.run(listDamage)).toMatchObject([{ intactPosition: LAST_POSITION, confirmedPosition: -1 }]);
});

describe('a commit file from before ADR 133', () => {
  function removeSlots(): void {
    const commitFile = member.copyFiles().get('0.commit') as Uint8Array;
    member.plant(
      '0.commit',
      Buffer.concat([commitFile.subarray(0, SECTOR_LENGTH), commitFile.subarray(COMMIT_RECORDS_OFFSET)]),
    );
  }

  it('is no damage, and its recording can be extended', async () => {
    await commit(['before']);
    await member.restart('stop');
    await commit(['active'], 0);
    await member.restart('lost', removeSlots);
    expect(await member.run(listDamage)).toEqual([]);
    await commit(TEXTS, 0);
    await member.restart('lost');
    expect([await member.run(listDamage), await member.read(0)]).toEqual([[], ['before', 'active', ...TEXTS]]);
  });

  it('still protects its recording', async () => {
    await commit(TEXTS);
    await member.restart('stop');
    const older = member.copyFiles().get('0-0.rec');
    await stage.settle(member.client.truncateRecording(0, LAST_POSITION));
    await stage.advance(5);
    await commit(['other'], 0);
    await member.restart('stop', () => {
      removeSlots();
      member.plant('0-0.rec', older);
    });
    await expect(member.read(0)).rejects.toThrow('damaged frame');
  });
});
