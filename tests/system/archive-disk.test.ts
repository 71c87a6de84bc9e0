// SPDX-License-Identifier: Apache-2.0
/**
 * What operators do to the disk of an archive, on real file systems: it fills up, becomes read-only, or loses a file.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync, rmSync, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Archive, ArchiveClient, type ArchiveOptions } from '@aeron/archive';
import { ChannelUri } from '@aeron/client';
import { testLogger } from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';
import { describeUnless } from '../support/skips.ts';
import { MIB, onDisk, whyNoDisk } from '../support/small-disk.ts';
import { until } from '../support/until.ts';

const MESSAGE = 'x'.repeat(8000);
const MESSAGE_COUNT = 100;

const problem = whyNoDisk();
const whereMountable = describeUnless(problem);

/** A driver and an archive in this thread, with the directory of the archive on a small disk. */
async function open(disk: string, options: ArchiveOptions = {}) {
  const errors: string[] = [];
  const driver = await MediaDriver.launchEmbedded({ callingThread: 'cooperative' });
  const launch = (): Promise<Archive> =>
    Archive.launch({
      aeronDirectoryName: driver.aeronDirectoryName,
      archiveDirectoryName: join(disk, 'archive'),
      controlChannelEnabled: false,
      threadingMode: 'SHARED',
      callingThread: 'cooperative',
      segmentFileLength: '1m',
      lowStorageSpaceThreshold: '4m',
      logger: testLogger(),
      errorHandler: (error) => errors.push(error.message),
      ...options,
    });
  return { driver, launch, errors };
}

async function textsOf(client: ArchiveClient, recordingId: number): Promise<number> {
  let count = 0;
  for await (const message of client.replay(recordingId, { end: 'now' })) {
    expect(message.text()).toBe(`${count} ${MESSAGE}`);
    count++;
  }
  return count;
}

whereMountable('the disk of an archive', () => {
  it('fills up: that is reported before data is lost, and the archive continues once there is space', () =>
    onDisk(24 * MIB, async (disk) => {
      const { driver, launch, errors } = await open(disk);
      let archive = await launch();
      const options = { aeronDirectoryName: driver.aeronDirectoryName, errorHandler: () => undefined };
      const client = await ArchiveClient.connect(options);
      const { publication, recording } = await client.addRecordedPublication('aeron:ipc?term-length=64k', 1001);
      let count = 0;
      await until(() => {
        while (publication.offer(`${count} ${MESSAGE}`) > 0) {
          count++;
        }
        return errors.some((text) => text.includes('recording failed'));
      }, 'the disk is full');
      expect(errors[0]).toMatch(/almost full/);
      const recorded = await textsOf(client, recording.recordingId);
      expect(recorded).toBeGreaterThan(MESSAGE_COUNT);

      await archive.close(); // its error log has entries, and there is no space to save them
      writeFileSync(join(disk, 'ballast'), '');
      spawnSync('dd', ['if=/dev/zero', `of=${join(disk, 'ballast')}`, 'bs=4k']);
      const attempt = await launch().catch(() => undefined);
      await attempt?.close();
      rmSync(join(disk, 'ballast'));
      archive = await launch();
      expect(await textsOf(client, recording.recordingId)).toBe(recorded);
      await client.purgeRecording(recording.recordingId);
      await until(
        () => readdirSync(join(disk, 'archive')).every((name) => !name.endsWith('.rec')),
        'files are deleted',
      );
      const next = await client.addRecordedPublication('aeron:ipc?term-length=64k', 1001);
      await client.awaitRecorded(next.recording.recordingId, await next.publication.offerAsync('again'));
      await client.close();
      await archive.close();
      await driver.close();
    }));

  it('is read-only at first: the error names a file in it, and the archive starts as soon as it is writable @weekly', () =>
    onDisk(24 * MIB, async (disk) => {
      const { driver, launch } = await open(disk);
      const remount = (mode: 'ro' | 'rw') => expect(spawnSync('mount', ['-o', `remount,${mode}`, disk]).status).toBe(0);
      remount('ro');
      await expect(launch()).rejects.toThrow(disk);
      remount('rw');
      await (await launch()).close();
      await driver.close();
    }));

  it('loses the segment file that is being written: the archive reports it, and restores it', () =>
    onDisk(24 * MIB, async (disk) => {
      const { driver, launch, errors } = await open(disk);
      const archive = await launch();
      const client = await ArchiveClient.connect({ aeronDirectoryName: driver.aeronDirectoryName });
      const { publication, recording } = await client.addRecordedPublication('aeron:ipc?term-length=64k', 1001);
      const publish = async (first: number): Promise<void> => {
        for (let index = first; index < first + MESSAGE_COUNT / 2; index++) {
          await publication.offerAsync(`${index} ${MESSAGE}`);
        }
      };
      await publish(0);
      unlinkSync(join(disk, 'archive', '0-0.rec'));
      await until(() => errors.some((text) => text.includes('segment file was deleted')), 'the archive has noticed');
      await publish(MESSAGE_COUNT / 2);
      publication.close();
      await client.awaitRecorded(recording.recordingId, 1);
      await until(async () => (await client.getStopPosition(recording.recordingId)) > 0, 'the recording stopped');
      expect(await textsOf(client, recording.recordingId)).toBe(MESSAGE_COUNT);
      await client.close();
      await archive.close();
      await driver.close();
    }));

  it('holds segments and terms of 1 GiB, at positions beyond 2^40 @weekly', () =>
    // The files are sparse, but the archive would warn of a disk that can't hold its next segment.
    onDisk(2048 * MIB, async (disk) => {
      const TERM_LENGTH = 2 ** 30;
      const { driver, launch, errors } = await open(disk, { segmentFileLength: '1g', lowStorageSpaceThreshold: '0' });
      const archive = await launch();
      const client = await ArchiveClient.connect({ aeronDirectoryName: driver.aeronDirectoryName });
      const uri = ChannelUri.parse('aeron:ipc?sparse=true');
      uri.initialPosition(2 ** 41 + TERM_LENGTH - MIB / 2, 7, TERM_LENGTH);
      const { publication, recording } = await client.addRecordedPublication(uri.toString(), 1001);
      let position = 0;
      for (let index = 0; index < MESSAGE_COUNT; index++) {
        position = await publication.offerAsync(`${index} ${MESSAGE}`);
      }
      expect(position).toBeGreaterThan(2 ** 41 + TERM_LENGTH);
      await client.awaitRecorded(recording.recordingId, position);
      expect(await textsOf(client, recording.recordingId)).toBe(MESSAGE_COUNT);
      expect(errors).toEqual([]);
      await client.close();
      await archive.close();
      await driver.close();
    }));
});
