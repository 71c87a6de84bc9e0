// SPDX-License-Identifier: Apache-2.0
/** An archive with default settings, whose client asks for protection as a cluster member does. */

import { warningLogger } from '@aeron/core/internal-testing';
import { variants } from '../../../../../tests/support/variants.ts';
import { listCorruption, verifyRecording } from '../../client/recording/integrity.ts';
import { ArchiveFixture } from '../../testing/archive-fixture.ts';
import { ProtectedFixture } from '../../testing/protected-fixture.ts';
import { publish } from '../../testing/recorded-streams.ts';
import type { ArchiveOptions } from '../archive-options.ts';

const FRAME_LENGTH = 64;
const TEXTS = ['first', 'second', 'third'];
const END = TEXTS.length * FRAME_LENGTH;
/** After this time the sync marker of a commit is on the disk. */
const CONFIRMATION_MS = 120;
const SYNC_LEVELS: [string, ArchiveOptions][] = [
  ['by default', {}],
  ['at sync level 0', { fileSyncLevel: 0 }],
];

let fixture: ArchiveFixture;
let member: ProtectedFixture;

async function open(options: ArchiveOptions = {}, requestsProtection = true): Promise<void> {
  fixture = await ArchiveFixture.open({ catalogCapacity: '4k', ...options });
  member = new ProtectedFixture(fixture, requestsProtection);
  await member.connect();
}

async function record(texts = TEXTS, extendedId?: number) {
  const { publication, recordingId } = await member.record(extendedId);
  await publish(fixture, publication, texts);
  await fixture.settle(member.client.awaitRecorded(recordingId, publication.position));
  return publication;
}

async function truncate(position: number): Promise<void> {
  await fixture.settle(member.client.truncateRecording(0, position));
  await fixture.advance(5);
}

function flip(name: string, offset: number, mask = 1): void {
  member.replaceFile(
    name,
    member
      .copyFiles()
      .get(name)
      ?.map((byte, index) => (index === offset ? byte ^ mask : byte)),
  );
}

/** `startArchive` clears what `failNext` has planned. */
function failNextSegmentCall(wanted: string, code: string): void {
  const { faults } = fixture.host.disk;
  faults.onCall = (operation, path) => {
    if (operation === wanted && path.endsWith('0-0.rec')) {
      faults.onCall = undefined;
      throw Object.assign(new Error(`${code}: ${path}`), { code });
    }
  };
}

describe('group commit', () => {
  it('acknowledges nothing during a stalled sync, keeps serving, and then covers all with one more sync', async () => {
    await open();
    const publication = await record();
    fixture.host.disk.faults.syncMs = 200;
    for (let count = 0; count < 50; count++) {
      publication.offer('more');
      await fixture.tick();
    }
    expect(await fixture.settle(member.client.getRecordingPosition(0))).toBe(END);
    // The running sync, and one for all data that arrived during it.
    await fixture.settle(member.client.awaitRecorded(0, publication.position), 2 * 200 + 50);
    fixture.host.disk.faults.syncMs = 1;
    await member.restart('lost');
    expect(await member.read(0)).toHaveLength(53);
    expect(await member.run(listCorruption)).toEqual([]);
  });

  it('ends a recording at its durable position if a sync fails', async () => {
    await open();
    const publication = await record();
    fixture.host.disk.faults.failNext({ operation: 'sync', pathIncludes: '.rec' }, 'EIO');
    await expect(fixture.settle(member.client.awaitRecorded(0, publication.offer('lost')))).rejects.toThrow(
      `stopPosition=${END}`,
    );
    await record(['other'], 0);
    await member.restart('lost');
    expect(await member.read(0)).toEqual([...TEXTS, 'other']);
  });

  it('is off at an explicit level 0, which is named', async () => {
    const notice = jest.fn();
    await open({ fileSyncLevel: 0, logger: warningLogger(notice) });
    await record();
    expect(notice.mock.calls).toEqual([[expect.stringContaining('aeron.archive.file.sync.level=0')]]);
    await member.restart('lost');
    expect(await fixture.settle(member.client.getStopPosition(0))).toBe(0);
    expect(await member.run(listCorruption)).toEqual([]);
  });
});

describe('a commit', () => {
  /** @returns the paths that are synced from now on. */
  function watchSyncs(): string[] {
    const paths: string[] = [];
    fixture.host.disk.faults.onCall = (operation, path) => {
      if (operation === 'sync') {
        paths.push(path.slice(path.lastIndexOf('/') + 1));
      }
    };
    return paths;
  }

  it('takes one sync at any length, and one later sync stores the sync marker for many commits', async () => {
    await open();
    const publication = await record();
    await fixture.advance(CONFIRMATION_MS);
    const syncs = watchSyncs();
    const texts = ['short', 'x'.repeat(1000), 'x'.repeat(4000), 'short'];
    for (const text of texts) {
      await fixture.settle(member.client.awaitRecorded(0, publication.offer(text)));
    }
    expect(syncs.splice(0)).toEqual(texts.map(() => '0-0.rec'));
    await fixture.until(() => syncs.length > 0);
    await fixture.throughout(4 * CONFIRMATION_MS, () => expect(syncs).toEqual(['0.commit']));
  });

  it('is not acknowledged if its sync fails', async () => {
    await open();
    const publication = await record();
    fixture.host.disk.faults.failNext({ operation: 'sync', pathIncludes: '.rec' }, 'EIO');
    await expect(fixture.settle(member.client.awaitRecorded(0, publication.offer('lost')))).rejects.toThrow();
    await member.restart('lost');
    expect([await member.run(listCorruption), await member.read(0)]).toEqual([[], TEXTS]);
  });

  it.each(['is lost in a power cut', 'fails to sync'])('stays if its sync marker %s', async (fate) => {
    await open();
    const publication = await record();
    await fixture.settle(member.client.awaitRecorded(0, publication.offer('last')));
    if (fate === 'fails to sync') {
      fixture.host.disk.faults.failNext({ operation: 'sync', pathIncludes: '.commit' }, 'EIO');
      await fixture.advance(CONFIRMATION_MS);
    }
    await member.restart('lost');
    expect([await member.run(listCorruption), await member.read(0)]).toEqual([[], [...TEXTS, 'last']]);
  });

  it.each<[string, 'kill' | 'lost', number, boolean]>([
    ['at once after a kill', 'kill', 0, false],
    ['after a power cut, once its confirmation was synced', 'lost', CONFIRMATION_MS, false],
    ['if its confirmation is overwritten with zeros too', 'lost', CONFIRMATION_MS, true],
  ])('that the segment has lost is noticed %s', async (_, end, restMs, isZeroed) => {
    await open({ segmentFileLength: '64k' });
    const publication = await record();
    const older = member.copyFiles().get('0-0.rec');
    await fixture.settle(member.client.awaitRecorded(0, publication.offer('last')));
    await fixture.advance(restMs);
    await member.restart(end, () => {
      member.replaceFile('0-0.rec', older);
      if (isZeroed) {
        member.replaceFile('0.commit', member.copyFiles().get('0.commit')?.fill(0, 0, 4096));
      }
    });
    expect(await member.run(listCorruption)).toMatchObject([{ intactPosition: END }]);
  });

  it('that is the first of its segment is detected as lost if a power failure right after it removes the file', async () => {
    await open();
    await record(['first']);
    await member.restart('lost', () => member.replaceFile('0-0.rec', undefined));
    expect(await member.run(listCorruption)).toMatchObject([{ intactPosition: 0 }]);
  });

  it('whose archive is killed during its sync is synced by the next start', async () => {
    await open();
    const publication = await record();
    fixture.host.disk.faults.syncMs = 200;
    publication.offer('last');
    await fixture.advance(20);
    fixture.host.disk.faults.syncMs = 1;
    await member.restart('kill');
    await member.restart('lost');
    expect([await member.run(listCorruption), await member.read(0)]).toEqual([[], [...TEXTS, 'last']]);
  });
});

describe('a lack of file descriptors', () => {
  function rejectToOpen(ending: string): void {
    fixture.host.disk.faults.onCall = (operation, path) => {
      if (['open', 'create'].includes(operation) && path.endsWith(ending)) {
        throw Object.assign(new Error(`EMFILE: ${path}`), { code: 'EMFILE' });
      }
    };
  }

  it('is not reported as corruption by the scrub', async () => {
    const errorHandler = jest.fn();
    await open({ errorHandler });
    await record();
    await fixture.advance(CONFIRMATION_MS);
    rejectToOpen('0.commit');
    await fixture.settle(member.client.tryStopRecordingByIdentity(0));
    await fixture.advance(20);
    fixture.host.disk.faults.onCall = undefined;
    await fixture.advance(11_000, 50); // longer than the interval of the scrub
    expect(errorHandler.mock.calls.join()).not.toContain('corrupt');
  });

  it('fails the start, and hides no recording', async () => {
    await open();
    await record();
    await expect(member.restart('kill', () => rejectToOpen('0-0.rec'))).rejects.toThrow('EMFILE');
    fixture.host.disk.faults.onCall = undefined;
    await fixture.startArchive();
    await member.connect();
    expect([await member.run(listCorruption), await member.read(0)]).toEqual([[], TEXTS]);
  });
});

describe('awaitDurable of a recording without protection', () => {
  it.each(['restart', 'extension'])('keeps its guarantee after a failed sync and the next %s', async (next) => {
    await open({}, false);
    await record();
    fixture.host.disk.faults.failedSyncDropsData = true;
    fixture.host.disk.faults.failNext({ operation: 'sync', pathIncludes: '.rec' }, 'EIO');
    await expect(fixture.settle(member.client.awaitDurable(0, END))).rejects.toThrow('disk sync failed');
    await (next === 'restart' ? member.restart('kill') : member.record(0));
    await fixture.settle(member.client.awaitDurable(0, END), 100);
    await member.restart('lost');
    expect(await member.read(0)).toEqual(TEXTS);
  });

  it('does not acknowledge a position that holds other data after a crash', async () => {
    await open({}, false);
    const publication = await record();
    const first = member.client;
    await member.restart('kill');
    await truncate(FRAME_LENGTH); // as a power failure may
    await record(['other', 'data'], 0);
    await fixture.until(
      () => first.session?.state === 'CONNECTED' && first.archiveId === member.client.archiveId,
      60_000,
    );
    await expect(fixture.settle(first.awaitDurable(0, END))).rejects.toThrow(
      'may not be the one that this publication sent',
    );
    await expect(fixture.settle(member.client.awaitDurable(0, END, { publication }))).rejects.toThrow(
      'may not be the one that this publication sent',
    );
    expect(await fixture.settle(member.client.awaitDurable(0, END))).toBe(END);
  });

  it('does not acknowledge a position that another client has truncated and filled again during the wait', async () => {
    await open({}, false);
    await record();
    await member.connect();
    const unknownPeer = member.client;
    await member.connect();
    // The client pauses between two of its requests.
    const request = unknownPeer.request.bind(unknownPeer);
    let resume = (): void => undefined;
    const refilled = new Promise<void>((resolve) => {
      resume = resolve;
    });
    let requestCount = 0;
    jest.spyOn(unknownPeer, 'request').mockImplementation(async (name, ...rest) => {
      await ('isDurable' in rest[0] && rest[0].isDurable && ++requestCount === 2 && refilled);
      return request(name, ...rest);
    });
    fixture.host.disk.faults.syncMs = 1500; // longer than the archive holds a response
    const outcome = unknownPeer.awaitDurable(0, END).catch((error) => error.message);
    await fixture.until(() => requestCount === 2);
    fixture.host.disk.faults.syncMs = 0;
    await fixture.settle(member.client.tryStopRecordingByIdentity(0));
    await fixture.advance(1000);
    await truncate(FRAME_LENGTH);
    await record(['other', 'data'], 0);
    resume();
    expect(await fixture.settle(outcome)).toMatch('may have been deleted or replaced');
  });

  it('does not acknowledge a position of a closed publication that another client has truncated and filled again', async () => {
    await open({}, false);
    (await record()).close();
    const first = member.client;
    await member.connect();
    await fixture.advance(5);
    await fixture.settle(member.client.tryStopRecordingByIdentity(0));
    await fixture.advance(5);
    await truncate(FRAME_LENGTH);
    await record(['other', 'data'], 0);
    await expect(fixture.settle(first.awaitDurable(0, END))).rejects.toThrow(
      'may not be the one that this publication sent',
    );
  });
});

describe('corruption', () => {
  it('of any byte of a frame is found', async () => {
    await open({ segmentFileLength: '64k' });
    await record();
    for (let offset = FRAME_LENGTH; offset < 2 * FRAME_LENGTH; offset++) {
      flip('0-0.rec', offset);
      const corruption = await member.run((session) => verifyRecording(session, 0));
      expect({ offset, ...corruption }).toMatchObject({ offset, intactPosition: FRAME_LENGTH, ackedPosition: END });
      flip('0-0.rec', offset);
    }
  });

  it('ends a replay, and is reported until it is truncated', async () => {
    await open();
    await record();
    await member.restart('stop', () => flip('0-0.rec', FRAME_LENGTH + 33));
    const texts: string[] = [];
    await expect(member.read(0, texts)).rejects.toThrow('corrupt frame');
    expect(texts.filter((text) => text !== 'first')).toEqual([]);
    await member.restart('kill');
    expect(await member.run(listCorruption)).toMatchObject([{ recordingId: 0, intactPosition: FRAME_LENGTH }]);
    await truncate(FRAME_LENGTH);
    await record(['again'], 0);
    expect(await member.run(listCorruption)).toEqual([]);
    expect(await member.read(0)).toEqual(['first', 'again']);
  });

  it('is found by the scrub, which also restores the catalog and the commit file', async () => {
    await open();
    await record();
    flip('0-0.rec', 40);
    member.replaceFile('archive.catalog', undefined);
    member.replaceFile('0.commit', undefined);
    await fixture.advance(11_000, 50); // longer than the interval of the scrub
    expect(await member.run(listCorruption)).toMatchObject([{ intactPosition: 0 }]);
    expect([...member.copyFiles().keys()]).toEqual(expect.arrayContaining(['archive.catalog', '0.commit']));
  });

  it('is an old copy of a segment with frames that were replaced since', async () => {
    await open();
    await record();
    await member.restart('stop');
    const old = member.copyFiles().get('0-0.rec');
    await truncate(FRAME_LENGTH);
    await record(['other', 'data'], 0);
    await member.restart('kill', () => member.replaceFile('0-0.rec', old));
    expect(await member.run(listCorruption)).toMatchObject([{ intactPosition: FRAME_LENGTH, ackedPosition: END }]);
    await expect(member.record(0)).rejects.toThrow('cannot extend the recording until it is truncated');
  });

  it.each([
    ['lost', 'no error'],
    ['old', 'no error'],
    ['lost', 'EIO'],
    ['old', 'EMFILE'],
  ])('is such a copy after an earlier start has found the commit file %s, and met %s', async (fate, error) => {
    await open();
    await record();
    await member.restart('stop');
    const old = member.copyFiles();
    await truncate(FRAME_LENGTH);
    await record(['other', 'data'], 0);
    await member.restart('stop', () => {
      member.replaceFile('0.commit', fate === 'old' ? old.get('0.commit') : undefined);
      if (error !== 'no error') {
        failNextSegmentCall(error === 'EIO' ? 'read' : 'open', error);
      }
    });
    expect(await member.read(0)).toEqual(['first', 'other', 'data']);
    await member.restart('stop', () => member.replaceFile('0-0.rec', old.get('0-0.rec')));
    expect(await member.run((session) => verifyRecording(session, 0))).toMatchObject({ intactPosition: FRAME_LENGTH });
  });

  it('is such a copy after an old commit file has named an extension within a present frame', async () => {
    const longer = (text: string): string => text.padEnd(FRAME_LENGTH, '.');
    const replacedPosition = FRAME_LENGTH + 3 * 96;
    await open();
    await record();
    await member.restart('stop');
    await record(['more'], 0);
    await member.restart('stop');
    const oldCommitFile = member.copyFiles().get('0.commit');
    await truncate(FRAME_LENGTH);
    await record(['a', 'b', 'c', 'cut off'].map(longer), 0);
    await member.restart('stop');
    const oldSegment = member.copyFiles().get('0-0.rec');
    await truncate(replacedPosition);
    await record([longer('confirmed')], 0);
    await member.restart('stop', () => member.replaceFile('0.commit', oldCommitFile));
    await member.restart('stop', () => member.replaceFile('0-0.rec', oldSegment));
    expect(await member.run((session) => verifyRecording(session, 0))).toMatchObject({
      intactPosition: replacedPosition,
    });
  });

  it('of the last commit before a power failure is not mistaken for a torn tail', async () => {
    await open();
    const publication = await record();
    await fixture.settle(member.client.awaitRecorded(0, publication.offer('last')));
    await member.restart('lost', () => flip('0-0.rec', END + 33));
    expect(await member.run(listCorruption)).toMatchObject([{ intactPosition: END, ackedPosition: -1 }]);
  });

  it.each(SYNC_LEVELS)('of a stopped recording is not mistaken for a torn tail %s', async (_, options) => {
    await open(options);
    const publication = await record();
    const end = publication.offer('last');
    await fixture.settle(member.client.awaitRecorded(0, end));
    await fixture.settle(member.client.tryStopRecordingByIdentity(0));
    await fixture.advance(20);
    await fixture.settle(member.client.awaitDurable(0, end));
    const cut = member.copyFiles().get('0-0.rec')?.fill(0, END);
    await member.restart('lost', () => member.replaceFile('0-0.rec', cut));
    expect(await member.run((session) => verifyRecording(session, 0))).toMatchObject({ intactPosition: END });
  });

  const syncLevels = variants(SYNC_LEVELS, ([name]) => name === 'by default');

  it.each(syncLevels)('is not mistaken for a torn tail, whenever the recording stops %s', async (_, options) => {
    const syncMs = 5;
    for (let delayMs = 0; delayMs <= 3 * syncMs; delayMs++) {
      await open(options);
      const publication = await record();
      fixture.host.disk.faults.syncMs = syncMs;
      const end = publication.offer('last');
      await fixture.tick();
      const confirming = member.client.awaitDurable(0, end);
      for (let elapsedMs = 0; elapsedMs < delayMs; elapsedMs++) {
        await fixture.tick();
      }
      await fixture.settle(Promise.all([confirming, member.client.tryStopRecordingByIdentity(0)]));
      await fixture.advance(3 * syncMs); // the stop syncs the sync marker without delay
      const cut = member.copyFiles().get('0-0.rec')?.fill(0, END);
      await member.restart('lost', () => member.replaceFile('0-0.rec', cut));
      const corruption = await member.run((session) => verifyRecording(session, 0));
      expect({ delayMs, corruption }).toMatchObject({ delayMs, corruption: { intactPosition: END } });
    }
  });

  it.each(SYNC_LEVELS)('is reported if the last segment is missing %s', async (_, options) => {
    await open(options);
    const publication = await record();
    await fixture.settle(member.client.awaitDurable(0, END));
    await fixture.settle(member.client.awaitRecorded(0, publication.offer('not synced at level 0')));
    await member.restart('stop', () => member.replaceFile('0-0.rec', undefined));
    expect(await member.run(listCorruption)).toMatchObject([{ intactPosition: 0 }]);
  });

  it('is reported where it can be truncated, if a file has lost only the padding of that frame', async () => {
    await open();
    await record();
    const cut = (name: string): void =>
      member.replaceFile(
        name,
        member
          .copyFiles()
          .get(name)
          ?.slice(0, 2 * FRAME_LENGTH - 1),
      );
    await member.restart('stop', () => cut('0-0.rec'));
    const corruption = await member.run((session) => verifyRecording(session, 0));
    await truncate(corruption?.intactPosition ?? END);
    expect(await member.run(listCorruption)).toEqual([]);
  });

  it('of the versions in catalog and mark file does not prevent a start', async () => {
    await open();
    await record();
    await member.restart('stop', () => {
      flip('archive.catalog', 2);
      flip('archive-mark.dat', 10);
    });
    expect(await member.read(0)).toEqual(TEXTS);
  });
});
