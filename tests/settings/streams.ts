// SPDX-License-Identifier: Apache-2.0
/** Sends a stream with the drawn channel parameters over UDP and over IPC, records it, and replays it. */
import { equal } from 'node:assert/strict';
import { ArchiveClient } from '@aeron/archive';
import { Aeron, type Message } from '@aeron/client';
import type { Platform } from '@aeron/core/internal';
import { URI_PARAMETERS } from '../../packages/codecs/src/uri/uri-parameters.ts';
import type { Properties } from './row.ts';

const STREAM_ID = 1001;
const LENGTHS = [32, 100, 1376, 1377, 7000];
const MESSAGE_COUNT = 50;
/** Drivers may write their timestamps into these first bytes of a message. */
const TIMESTAMP_BYTES = 16;
const IPC_PARAMETERS = /term|tether|^(mtu|session-id|linger|alias|sparse|eos|stream-id|pub-wnd)$/;

/** A machine with a media driver and an archive. */
export interface StreamEnd {
  readonly host: string;
  /** A free UDP port. */
  readonly port: number;
  readonly options: { readonly properties: Properties; readonly platform?: Platform };
}

type Until = (condition: () => boolean) => Promise<unknown>;

export async function checkStreams(drawn: Properties, from: StreamEnd, to: StreamEnd, until: Until): Promise<void> {
  const endpoint = `endpoint=${to.host}:${to.port}`;
  const control = `control=${from.host}:${from.port}`;
  const mode = drawn['control-mode'];
  const sending = mode === undefined ? [endpoint] : [control, `control-mode=${mode}`];
  const receiving = mode === 'dynamic' ? [endpoint, control] : [endpoint];
  // With loss, an unreliable stream may skip messages, which this check can't tell from a fault.
  const reliable = Object.keys(drawn).some((name) => name.includes('.loss.')) ? { reliable: 'true' } : undefined;
  const given: Properties = { ...drawn, ...reliable };
  const channel = (media: string, side: RegExp, { host }: StreamEnd, own: readonly string[] = []): string => {
    const parameters = Object.values(URI_PARAMETERS)
      .filter(({ name, sides }) => name in given && name !== 'control-mode' && side.test(sides))
      .filter(({ name }) => media === 'udp' || IPC_PARAMETERS.test(name))
      .map(({ name }) => `${name}=${given[name]?.replace('{host}', host)}`);
    return `aeron:${media}?${[...own, ...parameters].join('|')}`.replace(/\?$/, '');
  };
  const udp = [channel('udp', /[PC]/, from, sending), channel('udp', /S/, to, receiving)] as const;
  await checkStream(drawn, [from, to], [...udp, mode === 'manual' ? `aeron:udp?${endpoint}` : undefined], until);
  await checkStream(drawn, [to, to], [channel('ipc', /P/, to), channel('ipc', /S/, to), undefined], until);
}

async function checkStream(
  drawn: Properties,
  [from, to]: readonly [StreamEnd, StreamEnd],
  [sending, receiving, destination]: readonly [string, string, string | undefined],
  until: Until,
): Promise<void> {
  const keepAliveIntervalNs = drawn['keepAliveIntervalNs'];
  await using receiver = await Aeron.connect({ ...to.options, keepAliveIntervalNs });
  const { properties } = from.options;
  await using archive = await ArchiveClient.connect({
    ...from.options,
    properties: {
      ...properties,
      'aeron.archive.control.stream.id': properties['aeron.archive.local.control.stream.id'] ?? '10',
    },
  });
  const subscription = await receiver.addSubscription(receiving, STREAM_ID);
  const { publication, recording } = await archive.addRecordedPublication(sending, STREAM_ID);
  if (destination !== undefined) {
    await publication.addDestination(destination);
  }
  const { recordingId } = recording;
  await until(() => subscription.isConnected && publication.isConnected);
  const send = async (): Promise<void> => {
    for (let index = 0; index < MESSAGE_COUNT; index++) {
      await publication.offerAsync(textOf(index));
    }
    await archive.awaitRecorded(recordingId, publication.position);
  };
  await Promise.all([send(), expectAll(subscription, receiving)]);
  // Retention may have deleted the beginning by now.
  if (!Object.keys(drawn).some((name) => name.startsWith('aeron.archive.retention.') && name.includes('.max.'))) {
    await expectAll(archive.replay(recordingId), `the replay of ${sending}`);
  }
}

function textOf(index: number): string {
  return ''.padEnd(LENGTHS[index % LENGTHS.length] as number, `${index} `);
}

async function expectAll(messages: AsyncIterable<Pick<Message, 'data'>>, source: string): Promise<void> {
  let index = 0;
  for await (const { data } of messages) {
    const text = Buffer.from(data.subarray(TIMESTAMP_BYTES)).toString();
    equal(text, textOf(index).slice(TIMESTAMP_BYTES), `message ${index} of ${source} is wrong`);
    if (++index === MESSAGE_COUNT) {
      break;
    }
  }
  equal(index, MESSAGE_COUNT, `${source} has ended after ${index} messages`);
}
