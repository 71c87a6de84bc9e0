// SPDX-License-Identifier: Apache-2.0
/** The workloads of `--paired` without responses: one-way streams, recordings, and idle streams. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { RecordingDescriptor } from '@aeron/archive';
import { Aeron } from '@aeron/client';
import { Namespaces } from '../../../../tests/support/namespaces.ts';
import { freePort } from '../../../../tests/support/ports.ts';
import { type Contender, type DriverProperties, javaContender, ours } from '../../contenders/contender.ts';
import type { Command } from '../../contenders/program.ts';
import { namedValue } from '../../contenders/program.ts';
import type { Measures, Size, System } from '../../paired/workloads.ts';
import { text } from '../arguments.ts';
import type { JobEnvironment } from '../everyday/job-environment.ts';
import { freeEndpoint, startRecording } from '../everyday/our-jobs.ts';
import { lengthOf, sendSlice } from './messages.ts';
import type { RunSlice } from './requests.ts';

const REPLAYED_BYTES = 128 * 2 ** 20;

interface Path {
  readonly media: 'ipc' | 'udp';
  readonly copy?: boolean;
  /** Whether the ends are in two network namespaces, whose link has an MTU of 1,500 bytes. */
  readonly hasLink?: boolean;
  readonly properties?: DriverProperties;
}

export interface Host {
  readonly address: string;
  /** Runs a program on the host. */
  readonly command?: readonly string[];
}

const LOOPBACK: Host = { address: '127.0.0.1' };
const IDLE_STREAM_COUNT = 1000;
const IDLE_MESSAGE_LENGTH = 1024;

/** The sender's driver drops 1 % of its datagrams. */
export const LOSS: DriverProperties = {
  'aeron.SendChannelEndpoint.supplier': 'io.aeron.driver.ext.DebugSendChannelEndpointSupplier',
  'aeron.debug.send.data.loss.rate': 0.01,
  'aeron.debug.send.data.loss.seed': 20_261,
};

/** A writer and a reader in two processes. Over UDP, each has its own driver. */
export async function oneWay(environment: JobEnvironment, system: System, path: Path): Promise<RunSlice> {
  const { media, copy = true, hasLink = false, properties = {} } = path;
  const [near = LOOPBACK, far = LOOPBACK] = hasLink ? await openLink() : [];
  const port = await freePort();
  const startOn = (host: Host, command: Command) => environment.start(onHost(host, command));
  const nearDirectory = `${environment.memory}/near`;
  const farDirectory = media === 'udp' ? `${environment.memory}/far` : nearDirectory;
  if (system === 'nats') {
    environment.start({ command: 'nats-server', args: ['-a', far.address, '-p', `${port}`], endsBySignal: true });
  } else if (system === 'ours' || system === 'java') {
    startOn(near, contenderOf(system).driver(nearDirectory, properties));
    if (media === 'udp') {
      startOn(far, contenderOf(system).driver(farDirectory, {}));
    }
  }
  const channel = media === 'udp' ? `aeron:udp?endpoint=${far.address}:${port}` : 'aeron:ipc';
  const args = { system, host: far.address, port, channel, copy: `${copy}` };
  const startEnd = async (host: Host, role: string, directory: string) => {
    const end = startOn(host, { ...ours.program('paired-end', { ...args, role, directory }, {}), endsBySignal: true });
    await end.ask('start');
    return end;
  };
  const reader = await startEnd(far, 'reader', farDirectory);
  const writer = await startEnd(near, 'writer', nearDirectory);
  return (slice) =>
    timeTransfer(environment, async () => {
      const [sent] = await Promise.all([writer.ask(slice), reader.ask(slice)]);
      return { count: namedValue(sent, 'count'), bytes: namedValue(sent, 'bytes') };
    });
}

/** This process publishes over IPC, and a slice ends when the archive has recorded all of it. */
export async function record(environment: JobEnvironment): Promise<RunSlice> {
  const { client, publication, recording } = await startRecording(environment);
  const { recordingId } = recording;
  const { segmentFileLength } = (await client.recordings().next()).value as RecordingDescriptor;
  let startPosition = 0;
  return async (slice) => {
    const measures = await timeTransfer(environment, async () => {
      const sent = await sendSlice((message) => publication.offerAsync(message), slice);
      await client.awaitRecorded(recordingId, publication.position);
      return sent;
    });
    // Otherwise the kernel would write these pages to the disk during the slices of the other sides.
    const segmentStart = publication.position - (publication.position % segmentFileLength);
    if (segmentStart > startPosition) {
      startPosition = segmentStart;
      await client.purgeSegments(recordingId, startPosition);
    }
    return measures;
  };
}

/** Each slice reads one recording, which the first slice of its size has made. */
export async function replay(environment: JobEnvironment): Promise<RunSlice> {
  const { client } = await startRecording(environment);
  const recordingIds = new Map<Size, number>();
  const recordMessages = async (size: Size): Promise<number> => {
    const { publication, recording } = await client.addRecordedPublication('aeron:ipc', recordingIds.size + 1);
    for (let index = 0; publication.position < REPLAYED_BYTES; index++) {
      await publication.offerAsync(Buffer.alloc(lengthOf(size, index), 'aeron'));
    }
    await client.awaitRecorded(recording.recordingId, publication.position);
    publication.close();
    return recording.recordingId;
  };
  return async ({ size }) => {
    const recordingId = recordingIds.get(size) ?? (await recordMessages(size));
    recordingIds.set(size, recordingId);
    return timeTransfer(environment, async () => {
      const read = { count: 0, bytes: 0 };
      for await (const { data } of client.replay(recordingId)) {
        read.count++;
        read.bytes += data.length;
      }
      return read;
    });
  };
}

/** This process has both ends of each stream, which has carried one message. */
export async function idle(environment: JobEnvironment, system: System, media: Path['media']): Promise<RunSlice> {
  const aeronDirectoryName = environment.startDriver('driver', contenderOf(system));
  const aeron = environment.own(await Aeron.connect({ aeronDirectoryName }));
  const channel = media === 'udp' ? `aeron:udp?endpoint=${await freeEndpoint()}` : 'aeron:ipc';
  const open = async (streamId: number): Promise<void> => {
    const messages = (await aeron.addSubscription(channel, streamId)).messages();
    await (await aeron.addPublication(channel, streamId)).offerAsync(Buffer.alloc(IDLE_MESSAGE_LENGTH));
    await messages.next();
    void messages.next();
  };
  let streamCount = 0;
  const openSome = async (): Promise<void> => {
    while (streamCount < IDLE_STREAM_COUNT) {
      await open(++streamCount);
    }
  };
  await Promise.all(Array.from({ length: 50 }, openSome));
  return async ({ durationMs }) => {
    const { cpuMs, elapsedMs } = await environment.time(() => sleep(durationMs));
    return { cpuPercent: (100 * cpuMs) / elapsedMs, memoryMiB: environment.total('proportionalBytes') / 2 ** 20 };
  };
}

async function timeTransfer(
  environment: JobEnvironment,
  transfer: () => ReturnType<typeof sendSlice>,
): Promise<Measures> {
  const { result, cpuMs, elapsedMs } = await environment.time(transfer);
  return { megabytesPerSecond: result.bytes / elapsedMs / 1000, cpuUs: (1000 * cpuMs) / result.count };
}

async function openLink(): Promise<readonly Host[]> {
  const namespaces = Namespaces.open();
  process.once('exit', () => namespaces.close());
  await namespaces.untilRunning();
  return namespaces.hosts;
}

export function onHost({ command: [prefix, ...words] = [] }: Host, command: Command): Command {
  return prefix ? { ...command, command: prefix, args: [...words, command.command, ...command.args] } : command;
}

export function contenderOf(system: System): Contender {
  return system === 'java' ? (javaContender(JSON.parse(text('java'))) as Contender) : ours;
}
