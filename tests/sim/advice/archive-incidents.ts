// SPDX-License-Identifier: Apache-2.0
/** The incidents of an archive that belongs to no cluster. See `incidents.ts`. */
import { ArchiveClient } from '@aeron/archive';
import { ARCHIVE_DIRECTORY, type ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import { messagesFrom, publish, RECORDED_CHANNEL } from '@aeron/archive/testing/recorded-streams';
import type { ErrorHandler } from '@aeron/core';
import type { Cause } from './incidents.ts';

/** Injects a fault into a running archive. The clock of the incident starts when it returns. */
export type ArchiveIncident = (
  fixture: ArchiveFixture,
  onClientError: ErrorHandler,
) => Promise<Omit<Cause, 'reporters'>>;

const ALMOST_FULL = /disk is almost full/;
const LOW_DISK = {
  says: ALMOST_FULL,
  finding: /^The disk of archive \d+ has .* free/,
  isServing: true,
  warning: ALMOST_FULL,
};

export const ARCHIVE_INCIDENTS: Readonly<Record<string, ArchiveIncident>> = {
  async 'its process is killed'(fixture, onClientError) {
    await record(fixture, onClientError);
    fixture.killArchive();
    // A killed process logs nothing, so the log that counts is its client's.
    return { says: /archive is not running|lost the connection to the archive/, finding: /archive is not running/ };
  },
  async 'its disk is nearly full'(fixture) {
    await record(fixture);
    fillDisk(fixture, 100_000);
    return LOW_DISK;
  },
  async 'its disk fills up during a recording'(fixture) {
    const { keepPublishing } = await record(fixture);
    fillDisk(fixture, 0);
    keepPublishing();
    return LOW_DISK;
  },
  async 'its disk stalls'(fixture) {
    const { keepPublishing } = await record(fixture);
    fixture.host.disk.faults.syncMs = Number.POSITIVE_INFINITY;
    keepPublishing();
    return { says: /its disk is hung/ };
  },
  async 'its disk turns read-only'(fixture) {
    const { keepPublishing } = await record(fixture);
    fixture.host.disk.faults.readOnlyDirectory = ARCHIVE_DIRECTORY;
    keepPublishing();
    return { says: /EROFS/, isServing: true, warning: /EROFS/ };
  },
  async 'a recording is corrupt'(fixture) {
    const { client, recordingId } = await record(fixture);
    fixture.host.disk.file('write', `${ARCHIVE_DIRECTORY}/${recordingId}-0.rec`).flip(40, 1);
    const replay = async (): Promise<void> => {
      for await (const _ of client.replay(recordingId));
    };
    replay().catch(() => undefined);
    return { says: /corrupt.*recordingId=0|recording 0 is corrupt/, isServing: true };
  },
};

/** Records some messages. The recording stays active. */
async function record(fixture: ArchiveFixture, errorHandler: ErrorHandler = () => undefined) {
  const client = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect(), errorHandler }));
  const { publication, recording } = await fixture.settle(client.addRecordedPublication(RECORDED_CHANNEL, 1001));
  const { recordingId } = recording;
  await publish(fixture, publication, messagesFrom(0, 20));
  await fixture.settle(client.awaitRecorded(recordingId, publication.position));
  const keepPublishing = (): void =>
    fixture.invoke({ invoke: () => Number(publication.offer(new Uint8Array(8000)) > 0) });
  return { client, recordingId, keepPublishing };
}

function fillDisk({ host }: ArchiveFixture, freeBytes: number): void {
  const volume = host.disk.volumeOf(ARCHIVE_DIRECTORY);
  volume.capacity = volume.used + freeBytes;
}
