// SPDX-License-Identifier: Apache-2.0
/**
 * Every place that takes a duration or a size takes the same strings (ADR 249). A row reports how a string was parsed
 * there.
 */

import { type AtomicBuffer, ChannelUri, channelUri } from '@aeron/client';
import { clientSettings } from '@aeron/client/low-level';
import { uriParameter } from '@aeron/codecs/internal';
import { duration, durationInMs, resolveSettings, settingsTable, size } from '@aeron/core/internal';
import { parseCommandLine } from '@aeron/core/internal-program';
import { defineService } from '@aeron/typed';
import { ArchiveProxy } from '../../../packages/archive/src/client/control/archive-proxy.ts';
import { replayFields, replicationFields } from '../../../packages/archive/src/client/control/replay-params.ts';
import { retentionFields } from '../../../packages/archive/src/client/control/retention.ts';
import { MessageWriter } from '../../../packages/cluster/src/protocol/message-writer.ts';
import { parseProperties } from '../../../packages/core/src/testing/parse-properties.ts';
import { parseFlowControl } from '../../../packages/driver/src/strategies/create-flow-control.ts';
import { parseStatArguments } from '../../../packages/driver/src/tools/aeron-stat.ts';
import { parseBoundedDurationMs, parseBoundedSize } from '../../../packages/thin-client/src/topics/topic-link.ts';
import { parsePosition } from '../../../packages/topics/src/tool/formatting.ts';
import { requestAny } from '../../support/requests.ts';
import { pay } from '../typed/bank.ts';
import { type CallFixture, IPC, openFixture } from './call-fixture.ts';

type Read = (text: string) => number | undefined;

const DURATIONS_MS = {
  '2000000000ns': 2000,
  '2000000us': 2000,
  '1500ms': 1500,
  '30s': 30e3,
  '15m': 9e5,
  '12H': 432e5,
  '7d': 6048e5,
};
const SIZES = { '131072': 131_072, '128k': 131_072, '8M': 2 ** 23, '1g': 2 ** 30 };
const MALFORMED = ['soon', '1.5s', '-1s', '7 d', '1h30m', '1w', '10gx'];

const table = settingsTable({
  delayNs: duration({ property: 'a.delay', doc: '' }),
  waitMs: durationInMs({ property: 'a.wait', doc: '' }),
  length: size({ property: 'a.length', doc: '' }),
});
const options = { delayNs: '--delay <duration>', waitMs: '--wait <ms>', length: '--length <size>' };

function sourcesOf(key: keyof typeof options, unit: number): Record<string, Read> {
  const { property = '' } = table.rows[key];
  const [flag] = options[key].split(' ');
  const commandLine = (...args: string[]) =>
    parseCommandLine({ name: 'a', description: '', settings: table, options }, args).resolve();
  const sources = {
    option: (text: string) => resolveSettings(table, { options: { [key]: text } }),
    environment: (text: string) =>
      resolveSettings(table, { environment: { [property.toUpperCase().replace('.', '_')]: text } }),
    'properties file': (text: string) =>
      resolveSettings(table, { properties: parseProperties(`${property}=${text}`, 'a') }),
    '-D': (text: string) => commandLine(`-D${property}=${text}`),
    'command line': (text: string) => commandLine(`${flag}=${text}`),
  };
  return Object.fromEntries(
    Object.entries(sources).map(([name, read]) => [
      `${key} by ${name}`,
      (text: string) => Number(read(text)[key]) / unit,
    ]),
  );
}

const limitsOf = (limits: object) => defineService({ version: 1, limits }).rules.limits;
const lingerMs = (channel: string): number => Number(uriParameter(ChannelUri.parse(channel), 'linger')) / 1e6;

const DURATION_READERS: Record<string, Read> = {
  ...sourcesOf('delayNs', 1e6),
  ...sourcesOf('waitMs', 1),
  'aeron.driver.timeout': (text) =>
    resolveSettings(clientSettings, { options: { driverTimeoutMs: text } }).driverTimeoutMs,
  'a channel': (text) => lingerMs(`aeron:ipc?linger=${text}`),
  channelUri: (text) => lingerMs(channelUri({ media: 'ipc', linger: text })),
  'flow control': (text) => Number(parseFlowControl(`min,t:${text}`).receiverTimeoutNs) / 1e6,
  applyRetention: (text) => Number(retentionFields({ maxAgeMs: text }).maxAgeMs),
  'the limits of a service': (text) => limitsOf({ eventMaxAgeMs: text }).eventMaxAgeMs,
  'topics and workers': (text) => parseBoundedDurationMs('maxAge', text, 1),
  'aeron-stat delay=': (text) => parseStatArguments([`delay=${text}`]).updateIntervalMs,
  'aeron-topics --from': (text) => (parsePosition(text) as { ageMs: number }).ageMs,
};

const SIZE_READERS: Record<string, Read> = {
  ...sourcesOf('length', 1),
  'a channel': (text) => uriParameter(ChannelUri.parse(`aeron:ipc?term-length=${text}`), 'termLength'),
  channelUri: (text) => uriParameter(ChannelUri.parse(channelUri({ media: 'ipc', termLength: text })), 'termLength'),
  applyRetention: (text) => Number(retentionFields({ maxBytes: text }).maxBytes),
  'a replay': (text) => Number(replayFields(0, IPC, 1, { fileIoMaxLength: text }).fileIoMaxLength),
  'a replication': (text) => replicationFields({ fileIoMaxLength: text }).fileIoMaxLength,
  'the limits of a service': (text) => limitsOf({ tableMemoryBytes: text }).tableMemoryBytes,
  topics: (text) => parseBoundedSize('maxBytes', text, 1),
};

describe.each([
  ['durations', DURATION_READERS, DURATIONS_MS],
  ['sizes', SIZE_READERS, SIZES],
])('%s', (_, readers, values) => {
  it.each(Object.entries(readers))('%s accepts every unit, and names a malformed string', (_name, read) => {
    expect(Object.keys(values).map(read)).toEqual(Object.values(values));
    for (const text of MALFORMED) {
      expect(() => read(text)).toThrow(text);
    }
  });
});

let fixture: CallFixture;
beforeAll(async () => {
  fixture = await openFixture();
});

describe('a call that waits', () => {
  const outstanding = (fixture: CallFixture) => ({
    requestChannel: IPC,
    requestStreamId: fixture.newStreamId(),
    responseStreamId: fixture.newStreamId(),
  });
  const alone = ({ aeron, newStreamId }: CallFixture) => aeron.addPublication(IPC, newStreamId());
  /** These get no response. */
  const CALLS: Record<string, (fixture: CallFixture, timeoutMs: string) => Promise<unknown>> = {
    offerAsync: async (fixture, timeoutMs) => (await alone(fixture)).offerAsync('x', { timeoutMs }),
    waitForSubscriber: async (fixture, timeoutMs) => (await alone(fixture)).waitForSubscriber({ timeoutMs }),
    waitForImage: async ({ aeron, newStreamId }, timeoutMs) =>
      (await aeron.addSubscription(IPC, newStreamId())).waitForImage({ timeoutMs }),
    flush: async (fixture, timeoutMs) => {
      const { publication } = await fixture.stream();
      while (publication.offer(new Uint8Array(1000)) > 0) {} // until the subscriber back pressures it
      publication.offerAsync('x').catch(() => undefined); // it only gives `flush` something to wait for
      return publication.flush({ timeoutMs });
    },
    request: async (fixture, timeoutMs) => {
      const channels = outstanding(fixture);
      await fixture.aeron.addResponder(channels, () => new Promise<never>(() => undefined), {
        sendTimeoutMs: timeoutMs,
      });
      return (await fixture.aeron.addRequester(channels, { timeoutMs })).request('x', { timeoutMs });
    },
    awaitRecorded: ({ archive, recordingId }, timeoutMs) => archive.awaitRecorded(recordingId, 1 << 20, { timeoutMs }),
    awaitDurable: ({ archive, recordingId }, timeoutMs) => archive.awaitDurable(recordingId, 1 << 20, { timeoutMs }),
    'ClusterClient.request': ({ cluster }, timeoutMs) => requestAny(cluster, 'x', { timeoutMs }),
    'ClusterClient.members': ({ cluster }, timeoutMs) => cluster.members({ timeoutMs }),
    'a typed command': ({ typed }, timeoutMs) =>
      (typed.transfer as (...args: unknown[]) => Promise<unknown>)(pay(1), { timeoutMs }),
    'a typed query': ({ typed }, timeoutMs) => typed.status({ timeoutMs }),
  };

  it.each(Object.entries(CALLS))(
    '%s ends after the time that a string specifies, and rejects a malformed one',
    async (_, call) => {
      const { clock } = fixture.aeron.platform;
      const outcomeOf = (text: string) => fixture.archiveFixture.settle(call(fixture, text).then(String, String));
      expect(await outcomeOf('soon')).toMatch(/a duration such as .*imeoutMs="?soon/);
      const startNs = clock.nanoTime();
      expect(await outcomeOf('300000us')).toMatch(/timeoutMs=300|offer timed out/);
      expect(Math.floor((clock.nanoTime() - startNs) / 1e8)).toBe(3);
    },
  );
});

describe('a channel that leaves this process has only the units that Java knows', () => {
  const given =
    'aeron:udp?control=localhost:7777|control-mode=dynamic|linger=1m|term-length=1m|alias=1d|fc=min,t:2h,g:/1';
  const sent =
    'aeron:udp?control=localhost:7777|control-mode=dynamic|linger=60s|term-length=1m|alias=1d|fc=min,t:7200s,g:/1';

  it('for a driver', async () => {
    const { aeron, archiveFixture: harness } = fixture;
    const { positionLimitId } = await harness.settle(aeron.addPublication(given, 5));
    expect(aeron.countersReader.getCounterLabel(positionLimitId)).toContain(sent);
  });

  it('for an archive', () => {
    let written = '';
    const offer = (buffer: AtomicBuffer): number => {
      written = Buffer.from(buffer.bytes).toString();
      return 1;
    };
    new ArchiveProxy({ offer } as never).offer('StopRecordingRequest', {
      correlationId: 1,
      streamId: 5,
      channel: given,
    });
    expect(written).toContain(sent);
  });

  it('for a cluster', () => {
    const writer = new MessageWriter();
    const fields = {
      correlationId: 1,
      responseStreamId: 5,
      responseChannel: given,
      encodedCredentials: new Uint8Array(),
    };
    writer.encode('HeartbeatRequest', fields);
    expect(Buffer.from(writer.buffer.bytes).toString()).toContain(sent);
  });
});
