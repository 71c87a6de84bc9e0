// SPDX-License-Identifier: Apache-2.0
/** The rows of recordings. Their code is that of the guides to the archive. */
import { type EventEmitter, on } from 'node:events';
import { ArchiveClient, ArchiveDirectory } from '@aeron/archive';
import type { Message } from '@aeron/client';
import type { Main, Process, Stage } from './program.ts';
import type { Row, Setup } from './run-cell.ts';
import { ARCHIVE_DIRECTORY, archiveMain, controlChannelOf, driverOn, embedded } from './servers.ts';
import { publishing, STREAM_ID } from './stream-rows.ts';

const FEED = 'aeron:udp?endpoint=store:20310';
const CONTROL_STREAM_ID = 10;

/** @param hostName the archive's machine, unless it shares the client's driver. */
const withArchive =
  (hostName: string | undefined, main: (archive: ArchiveClient, process: Process) => Promise<unknown>): Main =>
  async (process) => {
    const remote = hostName !== undefined && { controlRequestChannel: controlChannelOf(hostName) };
    await using archive = await ArchiveClient.connect({ ...process.options, ...remote });
    await main(archive, process);
  };

const recording: Main = withArchive('store', async (archive, process) => {
  const { publication } = await archive.addRecordedPublication(FEED, STREAM_ID, { name: 'orders' });
  await process.sendAll(
    (text) => publication.offerAsync(text),
    () => publication.isClosed,
  );
});

const recovering = (hostName: string | undefined, channel: string): Main =>
  withArchive(hostName, async (archive, process) => {
    const options = { extendLatest: true, autoRecover: true } as const;
    const { publication, recording } = await archive.addRecordedPublication(channel, STREAM_ID, options);
    await process.sendAll(
      async (text) => archive.awaitDurable(recording.recordingId, await publication.offerAsync(text)),
      () => publication.isClosed,
    );
  });

const notWaiting: Main = withArchive(undefined, async (archive, process) => {
  const options = { name: 'numbers', waitForArchive: false, onGap: () => process.report('onGap') } as const;
  const { publication } = await archive.addRecordedPublication('aeron:ipc', STREAM_ID, options);
  await process.sendAll(
    (text) => publication.offerAsync(text),
    () => publication.isClosed,
  );
});

const requesting: Main = withArchive('store', async (archive, process) => {
  process.ready();
  await archive.startRecording(FEED, STREAM_ID, { signal: process.signal });
  await process.stopped;
});

const reading = (open: (archive: ArchiveClient, signal: AbortSignal) => AsyncIterable<Message>): Main =>
  withArchive('store', async (archive, process) => {
    const read = process.reader();
    for await (const message of open(archive, process.signal)) {
      if (message.skippedBytes > 0) {
        process.report('skippedBytes');
      }
      read(message.text());
    }
  });

/** It exits when the replication has ended, and its next run fetches the rest. */
const replicating: Main = withArchive(undefined, async (mirror, process) => {
  mirror.on('requestError', (error) => (mirror as EventEmitter).emit('error', error));
  const dstRecordingId = (await Array.fromAsync(mirror.recordings({ streamId: STREAM_ID }))).at(-1)?.recordingId;
  const signals = on(mirror, 'recordingSignal', { signal: process.signal });
  process.ready();
  await mirror.replicate(0, CONTROL_STREAM_ID, controlChannelOf('store'), { dstRecordingId });
  for await (const [{ signal }] of signals) {
    if (signal === 'REPLICATE_END') {
      process.report('REPLICATE_END');
      break;
    }
  }
});

/** Reads all recordings from the files, so that it depends on no process. */
const auditOf = (stage: Stage, hostName: string) => async (): Promise<string[]> => {
  const platform = stage.timeline.world.platform(hostName);
  const directory = ArchiveDirectory.open(ARCHIVE_DIRECTORY, { platform });
  const texts: string[] = [];
  for (const { recordingId } of directory.recordings()) {
    for await (const message of directory.replay(recordingId)) {
      if (message.skippedBytes > 0) {
        stage.oracle.report('skippedBytes');
      }
      texts.push(message.text());
    }
  }
  platform.exit();
  return texts;
};

/** The archive runs with its own driver on `store`, a publisher on `far`, and the application on `app`. */
const remote =
  (application: Main, { publisher = undefined as Main | undefined, isAudited = true, startsFirst = false } = {}) =>
  (stage: Stage): Setup => {
    const archive = stage.program('archive', 'store', embedded(archiveMain));
    const driver = driverOn(stage, 'app');
    const addItself = () => stage.program('application', 'app', application);
    const early = startsFirst ? addItself() : undefined;
    const other = publisher && { publisher: stage.program('publisher', 'far', embedded(publisher)) };
    const itself = early ?? addItself();
    const peers = { archive, ...other, 'its driver': driver, itself };
    return { peers, watched: [itself], ...(isAudited && { audit: auditOf(stage, 'store') }) };
  };

/** Driver, archive and application are three processes on `app`. */
function local(stage: Stage, application: Main) {
  const driver = driverOn(stage, 'app');
  const archive = stage.program('archive', 'app', archiveMain);
  return { driver, archive, program: stage.program('application', 'app', application), audit: auditOf(stage, 'app') };
}

export const RECORDING_ROWS = {
  recordedPublication: { delivery: 'stored', setUp: remote(recording) },
  recoveringPublication: { delivery: 'stored', isConfirmed: true, setUp: remote(recovering('store', FEED)) },
  unwaitedPublication: {
    delivery: 'stored',
    setUp(stage) {
      const { driver, archive, program, audit } = local(stage, notWaiting);
      return { peers: { archive, 'its driver': driver, itself: program }, watched: [program], audit };
    },
  },
  recordingRequest: {
    delivery: 'stored',
    setUp: remote(requesting, { publisher: publishing(FEED), startsFirst: true }),
  },
  archive: {
    delivery: 'stored',
    isConfirmed: true,
    setUp(stage) {
      const { driver, archive, audit } = local(stage, recovering(undefined, 'aeron:ipc'));
      return { peers: { 'its driver': driver, itself: archive }, watched: [archive], audit };
    },
  },
} satisfies Record<string, Row>;

export const REPLAY_ROWS = {
  endlessReplay: {
    delivery: 'stored',
    setUp: remote(
      reading((archive, signal) => archive.replay('orders', { end: 'never', signal })),
      { publisher: recording, isAudited: false },
    ),
  },
  consumer: {
    delivery: 'shared',
    setUp: remote(
      reading((archive, signal) => archive.consume('orders', { name: 'billing', signal })),
      { publisher: recording, isAudited: false },
    ),
  },
  replication: {
    delivery: 'stored',
    setUp(stage) {
      const source = stage.program('source', 'store', embedded(archiveMain));
      stage.program('publisher', 'far', embedded(recovering('store', FEED)));
      const { driver, archive, program, audit } = local(stage, replicating);
      const peers = { 'source archive': source, 'mirror archive': archive, 'its driver': driver, itself: program };
      return { peers, watched: [program], audit };
    },
  },
} satisfies Record<string, Row>;
