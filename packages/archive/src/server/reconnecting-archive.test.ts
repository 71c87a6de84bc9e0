// SPDX-License-Identifier: Apache-2.0
/** An archive that starts again after it has lost its media driver. */
import { SimulatedWorld, testLogger } from '@aeron/core/internal-testing';
import { ArchiveClient } from '../client/archive-client.ts';
import { AERON_DIRECTORY, ARCHIVE_DIRECTORY, ArchiveFixture } from '../testing/archive-fixture.ts';
import { Archive } from './archive.ts';
import type { ArchiveOptions } from './archive-options.ts';

async function open(options: ArchiveOptions = {}) {
  const fixture = new ArchiveFixture(new SimulatedWorld(1));
  await fixture.startDriver();
  const launching = Archive.launch({
    aeronDirectoryName: AERON_DIRECTORY,
    archiveDirectoryName: ARCHIVE_DIRECTORY,
    threadingMode: 'SHARED',
    callingThread: 'cooperative',
    trustNetwork: true,
    segmentFileLength: '256k',
    platform: fixture.platform(),
    environment: {},
    errorHandler: (error) => fixture.errors.push(error),
    logger: testLogger(),
    ...options,
  });
  const archive = await fixture.settle(launching);
  const stopDriver = async (): Promise<void> => {
    await fixture.settle(fixture.driver.close());
    await fixture.until(
      () => fixture.errors.some((error) => 'code' in error && error.code === 'TERMINATED'),
      30_000,
      20,
    );
    await fixture.advance(500, 20);
  };
  const connect = () =>
    fixture.settle(
      ArchiveClient.connect({ aeronDirectoryName: AERON_DIRECTORY, platform: fixture.platform(), errorHandler() {} }),
    );
  return { fixture, archive, stopDriver, connect };
}

it('keeps its recordings, although it has deleted those of an earlier run', async () => {
  const { fixture, stopDriver, connect } = await open({ deleteArchiveOnStart: true });
  const writer = await connect();
  const { publication } = await fixture.settle(writer.addRecordedPublication('aeron:ipc?term-length=64k', 1));
  await fixture.settle(writer.awaitDurable(0, publication.offer('kept')));
  await fixture.settle(writer.close());
  await stopDriver();
  await fixture.startDriver();
  const reader = await connect();
  expect(await fixture.settle(Array.fromAsync(reader.replay(0), (each) => each.text()))).toEqual(['kept']);
});

it('reports why it could not start again', async () => {
  const { fixture, archive, stopDriver } = await open();
  await stopDriver();
  fixture.failFilesAfter(0);
  await fixture.startDriver();
  const failure = await fixture.settle(archive.closed.catch((error: unknown) => error));
  expect(failure).toBeInstanceOf(Error);
  expect(fixture.errors).toContain(failure);
});
