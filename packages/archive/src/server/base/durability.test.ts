// SPDX-License-Identifier: Apache-2.0
import type { AgentOutbox } from '@aeron/core/internal';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import type { RecorderCommand } from '../../recorder/recorder-commands.ts';
import { Catalog } from '../../storage/catalog.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import { FAILED_SYNC_BOOT } from '../../storage/recovery-mark.ts';
import { SegmentStore } from '../../storage/segment-store.ts';
import { StorageFixture } from '../../testing/storage-fixture.ts';
import { TEST_TERM_LENGTH } from '../../testing/test-stream.ts';
import { Durability } from './durability.ts';

const DIRECTORY = '/var/archive';
const SEGMENT_LENGTH = TEST_TERM_LENGTH;
const FRAME_LENGTH = 1024;
const END = SEGMENT_LENGTH + 4 * FRAME_LENGTH;

/** Recording 0 has frames up to `END` in two segments, and nothing of it is durable. */
function start() {
  const world = new SimulatedWorld(1);
  const platform = world.platform('archive');
  const fixture = new StorageFixture(platform, DIRECTORY);
  const catalog = new Catalog(
    { archiveDirectoryName: DIRECTORY, catalogCapacity: 1024, catalogFileSyncLevel: 0 },
    platform,
  );
  const commands: RecorderCommand[] = [];
  const turns = { areFree: true };
  const store = new SegmentStore(platform.files, DIRECTORY);
  const recorder = {
    send: (command: RecorderCommand) => commands.push(command),
  } as unknown as AgentOutbox<RecorderCommand>;
  const restart = () =>
    new Durability({ catalog, recorder, store, sessions: { tryAcquireSyncPermit: () => turns.areFree } });
  const durability = restart();
  const recording = () => catalog.describe(0) as RecordingDescriptor;
  catalog.add({
    startTimestamp: 1,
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
  });
  catalog.setDurablePosition(0, 0);
  const stream = fixture.newStream({ logFile: '/dev/shm/log', sessionId: 101 });
  fixture.record(stream, recording());
  while (stream.position < END) {
    // The frame between the two short ones crosses a page.
    const length = stream.position === 3072 || stream.position === 4608 ? FRAME_LENGTH / 2 : FRAME_LENGTH;
    stream.offerBytes(new Uint8Array(length - 32).fill(1));
    fixture.settle();
    stream.doDriverWork();
  }
  const { disk } = world.host('archive');

  /** Retries a call in later duty cycles. @returns its last result. */
  const settled = <Result>(call: () => Result): Result => {
    for (let count = 0; count < 8; count++) {
      call();
      world.step(2e6);
    }
    return call();
  };
  return {
    catalog,
    commands,
    disk,
    durability,
    recording,
    restart,
    settled,
    store,
    turns,
    world,
    confirmed: (wanted = 0) => settled(() => durability.poll(recording(), wanted)),
    reply: (position: number, revision = 0) =>
      durability.onDurable({ type: 'recordingDurable', recordingId: 0, position, revision }),
    stopAt: (stopPosition: number) => catalog.updateWithoutSync(0, { stopPosition, stopTimestamp: 2 }),
    segments: () => store.list().get(0),
  };
}

it('asks the recorder only for a position that is not durable', () => {
  const { commands, durability, recording, reply } = start();
  reply(2048);
  durability.request(recording(), 2048);
  durability.request(recording(), 4096);
  expect(commands).toMatchObject([
    { type: 'syncRecording', recordingId: 0, durablePosition: 2048, position: 4096, revision: 0 },
  ]);
});

it('acknowledges a position only when the catalog entry is on the disk too, and never revokes it', () => {
  const { confirmed, durability, recording, reply, stopAt } = start();
  reply(2048);
  expect(durability.poll(recording(), END)).toBe(0);
  expect(confirmed(END)).toBe(2048);
  reply(1024);
  expect(confirmed()).toBe(2048);
  stopAt(END);
  reply(4096);
  expect(durability.poll(recording(), END)).toBe(2048);
  expect(confirmed()).toBe(4096);
});

it('does not let a sync from before a truncation acknowledge the data that is written afterwards', () => {
  const { catalog, confirmed, durability, recording, reply } = start();
  reply(4096);
  confirmed();
  catalog.setDurablePosition(0, 1024);
  durability.onTruncated(0);
  expect(durability.lastAckedPosition(recording())).toBe(0);
  reply(8192, 0);
  expect(confirmed()).toBe(1024);
  reply(2048, durability.describe(recording()).revision);
  expect([confirmed(), durability.revisionOf(0)]).toEqual([2048, 1]);
});

it('refuses to revoke an acknowledged position without a truncation', () => {
  const { catalog, confirmed, reply } = start();
  reply(2048);
  confirmed();
  catalog.setDurablePosition(0, 1024);
  expect(confirmed).toThrow('only a truncation may lower an acknowledged position');
});

it('acknowledges nothing more after a failed sync, even if another sync succeeds', () => {
  const { catalog, commands, confirmed, durability, recording, reply } = start();
  reply(2048);
  durability.onSyncFailed(0);
  durability.request(recording(), 4096);
  reply(4096);
  expect([commands, confirmed(2048)]).toEqual([[], 2048]);
  expect(() => confirmed(2049)).toThrow('disk sync failed');
  expect(catalog.recoveryMark(0)).toMatchObject({ durablePosition: 2048, boot: FAILED_SYNC_BOOT });
});

it('forgets a purged recording', () => {
  const { confirmed, durability, recording, reply } = start();
  durability.onTruncated(0);
  reply(2048, 1);
  confirmed();
  durability.onSyncFailed(0);
  durability.onPurged(0);
  const state = [
    durability.revisionOf(0),
    durability.lastAckedPosition(recording()),
    durability.pollExtendable(recording()),
  ];
  expect(state).toEqual([0, 0, true]);
});

describe('an extension', () => {
  /** A truncation that has changed only the catalog so far. */
  function truncated() {
    const fixture = start();
    fixture.reply(END);
    fixture.stopAt(2048);
    fixture.catalog.setDurablePosition(0, 2048);
    const firstDroppedWord = () => fixture.store.files.read(fixture.store.pathOf(0, 0)).slice(2048, 2052);
    return { ...fixture, hasOldFrames: () => firstDroppedWord().some((byte) => byte !== 0) };
  }

  it('of an untouched recording needs no sync', () => {
    const { durability, recording, stopAt, turns } = start();
    stopAt(END);
    turns.areFree = false;
    expect(durability.pollExtendable(recording())).toBe(true);
  });

  it('waits until a truncation is on the disk: first in the catalog, and then in the segments', () => {
    const { durability, hasOldFrames, recording, segments, settled, turns } = truncated();
    const isExtendable = () => durability.pollExtendable(recording());
    durability.onTruncated(0);
    expect([isExtendable(), hasOldFrames()]).toEqual([false, true]);
    turns.areFree = false;
    expect([settled(isExtendable), hasOldFrames()]).toEqual([false, true]);
    turns.areFree = true;
    expect([isExtendable(), hasOldFrames(), segments()]).toEqual([true, false, [0]]);
    turns.areFree = false;
    expect(isExtendable()).toBe(true);
  });

  it('after a restart clears what a truncation has left in the last segment, and deletes no file', () => {
    const { hasOldFrames, recording, restart, segments } = truncated();
    expect([restart().pollExtendable(recording()), hasOldFrames(), segments()]).toEqual([
      true,
      false,
      [0, SEGMENT_LENGTH],
    ]);
  });

  it('counts a failed sync of a truncation as one of the recording', () => {
    const { disk, recording, restart } = truncated();
    const durability = restart();
    disk.faults.failNext({ operation: 'sync' }, 'EIO');
    expect(() => durability.pollExtendable(recording())).toThrow('EIO');
    expect(() => durability.poll(recording(), END)).toThrow('disk sync failed');
  });

  it('after a failed sync first drops what lies beyond the stop position', () => {
    const { catalog, durability, hasOldFrames, recording, segments, settled } = truncated();
    durability.onSyncFailed(0);
    expect(durability.pollExtendable(recording())).toBe(false);
    expect([settled(() => durability.pollExtendable(recording())), hasOldFrames(), segments()]).toEqual([
      true,
      false,
      [0],
    ]);
    expect(catalog.recoveryMark(0)?.boot).not.toBe(FAILED_SYNC_BOOT);
  });
});

describe.each([true, false])('the unsynced end of a stopped recording, with a failed sync: %s', (hasFailed) => {
  function stopped() {
    const fixture = start();
    fixture.reply(2048);
    fixture.stopAt(END);
    if (hasFailed) {
      fixture.durability.onSyncFailed(0);
    }
    return { ...fixture, rewrite: () => fixture.durability.pollRewritten(fixture.recording()) };
  }

  it('is written again, one segment per iteration, and then survives a power failure', () => {
    const { catalog, confirmed, rewrite, store, turns, world } = stopped();
    const step = () => [rewrite(), catalog.durablePosition(0), catalog.recoveryMark(0)?.boot === FAILED_SYNC_BOOT];
    turns.areFree = false;
    expect(step()).toEqual([false, 2048, hasFailed]);
    turns.areFree = true;
    expect([step(), step()]).toEqual([
      [false, SEGMENT_LENGTH, hasFailed],
      [false, END, hasFailed],
    ]);
    turns.areFree = false;
    expect(step()).toEqual([!hasFailed, END, hasFailed]);
    turns.areFree = true;
    expect([step(), step(), confirmed(END + 1)]).toEqual([[!hasFailed, END, false], [true, END, false], END]);
    world.losePower('archive', 'lost');
    expect(
      world
        .platform('archive')
        .files.read(store.pathOf(0, SEGMENT_LENGTH))
        .at(4 * FRAME_LENGTH - 1),
    ).toBe(1);
  });

  it('is not durable if that write fails', () => {
    const { confirmed, disk, rewrite } = stopped();
    disk.faults.failNext({ operation: 'sync' }, 'EIO');
    expect(rewrite).toThrow('EIO');
    expect(() => confirmed(END)).toThrow('disk sync failed');
  });

  it('is rejected if it has lost a page', () => {
    const { catalog, rewrite, store } = stopped();
    store.open(0, 0, 'read-write').write(8192, new Uint8Array(4096), 0, 4096);
    expect(rewrite).toThrow('unsynced data was lost, so the recording must be truncated: recordingId=0 position=8192');
    expect(catalog.durablePosition(0)).toBe(2048);
  });

  it('is rejected if the recording is protected, and its frames lack the right checksum', () => {
    const { catalog, recording, rewrite } = stopped();
    const spans = [{ position: 0, minEpoch: 1, maxEpoch: 1 }];
    catalog.commitRecords.load({ generation: 1, descriptor: recording(), durablePosition: 2048, spans });
    expect(rewrite).toThrow('unsynced data was lost, so the recording must be truncated: recordingId=0 position=2048');
  });
});
