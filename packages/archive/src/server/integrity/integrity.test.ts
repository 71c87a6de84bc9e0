// SPDX-License-Identifier: Apache-2.0
/** An archive with default settings, whose client asks for protection as a cluster member does. */
import { listDamage, verifyRecording } from '../../client/integrity.ts';
import { ArchiveStage } from '../../testing/archive-stage.ts';
import { ProtectedStage } from '../../testing/protected-stage.ts';
import { publish } from '../../testing/recorded-streams.ts';
import type { ArchiveOptions } from '../archive-options.ts';

const FRAME_LENGTH = 64;
const TEXTS = ['first', 'second', 'third'];
const END = TEXTS.length * FRAME_LENGTH;

let stage: ArchiveStage;
let member: ProtectedStage;

async function open(options: ArchiveOptions = {}, asksForProtection = true): Promise<void> {
  stage = await ArchiveStage.open({ catalogCapacity: '4k', ...options });
  member = new ProtectedStage(stage, asksForProtection);
  await member.connect();
}

async function record(texts = TEXTS, resumedId?: number) {
  const { publication, recordingId } = await member.record(resumedId);
  await publish(stage, publication, texts);
  await stage.settle(member.client.awaitRecorded(recordingId, publication.position));
  return publication;
}

async function truncate(position: number): Promise<void> {
  await stage.settle(member.client.truncateRecording(0, position));
  await stage.advance(5);
}

function flip(name: string, offset: number, mask = 1): void {
  member.plant(
    name,
    member
      .copyFiles()
      .get(name)
      ?.map((byte, index) => (index === offset ? byte ^ mask : byte)),
  );
}

describe('group commit', () => {
  it('confirms nothing during a stalled sync, serves on, and then covers all with one more sync', async () => {
    await open();
    const publication = await record();
    stage.host.disk.faults.syncMs = 200;
    for (let count = 0; count < 50; count++) {
      publication.offer('more');
      await stage.tick();
    }
    expect(await stage.settle(member.client.getRecordingPosition(0))).toBe(END);
    // The running sync, one for all that came meanwhile, and that of the confirmation.
    await stage.settle(member.client.awaitRecorded(0, publication.position), 3 * 200 + 50);
    stage.host.disk.faults.syncMs = 1;
    await member.restart('lost');
    expect(await member.read(0)).toHaveLength(53);
    expect(await member.run(listDamage)).toEqual([]);
  });

  it('ends a recording at its durable position if a sync fails', async () => {
    await open();
    const publication = await record();
    stage.host.disk.faults.failNext({ operation: 'sync', pathIncludes: '.rec' }, 'EIO');
    await expect(stage.settle(member.client.awaitRecorded(0, publication.offer('lost')))).rejects.toThrow(
      `stopPosition=${END}`,
    );
    await record(['other'], 0);
    await member.restart('lost');
    expect(await member.read(0)).toEqual([...TEXTS, 'other']);
  });

  it('is off at an explicit level 0, which is named', async () => {
    const notice = jest.fn();
    await open({ fileSyncLevel: 0, notice });
    await record();
    expect(notice.mock.calls).toEqual([[expect.stringContaining('aeron.archive.file.sync.level=0')]]);
    await member.restart('lost');
    expect(await stage.settle(member.client.getStopPosition(0))).toBe(0);
    expect(await member.run(listDamage)).toEqual([]);
  });
});

describe('awaitDurable of a recording without protection', () => {
  it.each(['restart', 'extension'])('keeps its word after a failed sync and the next %s', async (next) => {
    await open({}, false);
    await record();
    stage.host.disk.faults.failedSyncDropsData = true;
    stage.host.disk.faults.failNext({ operation: 'sync', pathIncludes: '.rec' }, 'EIO');
    await expect(stage.settle(member.client.awaitDurable(0, END))).rejects.toThrow('a sync has failed');
    await (next === 'restart' ? member.restart('kill') : member.record(0));
    await stage.settle(member.client.awaitDurable(0, END), 100);
    await member.restart('lost');
    expect(await member.read(0)).toEqual(TEXTS);
  });

  it('does not confirm a position that holds other data after a crash', async () => {
    await open({}, false);
    const publication = await record();
    const first = member.client;
    await member.restart('kill');
    await truncate(FRAME_LENGTH); // as a power failure may
    await record(['other', 'data'], 0);
    await stage.until(
      () => first.session?.state === 'CONNECTED' && first.archiveId === member.client.archiveId,
      60_000,
    );
    await expect(stage.settle(first.awaitDurable(0, END))).rejects.toThrow('may hold other data');
    await expect(stage.settle(member.client.awaitDurable(0, END, { publication }))).rejects.toThrow(
      'may hold other data',
    );
    expect(await stage.settle(member.client.awaitDurable(0, END))).toBe(END);
  });
});

describe('damage', () => {
  it('of any byte of a frame is found', async () => {
    await open({ segmentFileLength: '64k' });
    await record();
    for (let offset = FRAME_LENGTH; offset < 2 * FRAME_LENGTH; offset++) {
      flip('0-0.rec', offset);
      const damage = await member.run((session) => verifyRecording(session, 0));
      expect({ offset, ...damage }).toMatchObject({ offset, intactPosition: FRAME_LENGTH, confirmedPosition: END });
      flip('0-0.rec', offset);
    }
  });

  it('ends a replay, and is reported until it is cut off', async () => {
    await open();
    await record();
    await member.restart('stop', () => flip('0-0.rec', FRAME_LENGTH + 33));
    const texts: string[] = [];
    await expect(member.read(0, texts)).rejects.toThrow('damaged frame');
    expect(texts.filter((text) => text !== 'first')).toEqual([]);
    await member.restart('kill');
    expect(await member.run(listDamage)).toMatchObject([{ recordingId: 0, intactPosition: FRAME_LENGTH }]);
    await truncate(FRAME_LENGTH);
    await record(['again'], 0);
    expect(await member.run(listDamage)).toEqual([]);
    expect(await member.read(0)).toEqual(['first', 'again']);
  });

  it('is found by the scrub, which also restores the catalog and the seal file', async () => {
    await open();
    await record();
    flip('0-0.rec', 40);
    member.plant('archive.catalog', undefined);
    member.plant('0.seal', undefined);
    await stage.advance(11_000, 50);
    expect(await member.run(listDamage)).toMatchObject([{ intactPosition: 0 }]);
    expect([...member.copyFiles().keys()]).toEqual(expect.arrayContaining(['archive.catalog', '0.seal']));
  });

  it('is an old copy of a segment with frames that were replaced since', async () => {
    await open();
    await record();
    await member.restart('stop');
    const old = member.copyFiles().get('0-0.rec');
    await truncate(FRAME_LENGTH);
    await record(['other', 'data'], 0);
    await member.restart('kill', () => member.plant('0-0.rec', old));
    expect(await member.run(listDamage)).toMatchObject([{ intactPosition: FRAME_LENGTH, confirmedPosition: END }]);
    await expect(member.record(0)).rejects.toThrow('cannot extend before it is truncated');
  });

  it('of the last commit before a power failure is not taken for a torn tail', async () => {
    await open();
    const publication = await record();
    await stage.settle(member.client.awaitRecorded(0, publication.offer('last')));
    await member.restart('lost', () => flip('0-0.rec', END + 33));
    expect(await member.run(listDamage)).toMatchObject([{ intactPosition: END, confirmedPosition: -1 }]);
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
