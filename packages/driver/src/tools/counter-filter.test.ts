// SPDX-License-Identifier: Apache-2.0
import { DRIVER_COUNTERS } from '@aeron/codecs/internal';
import { ToolHarness } from '../testing/tool-harness.ts';
import { parseStatArguments, parseWatch } from './aeron-stat.ts';
import { takeSnapshot } from './driver-snapshot.ts';
import { filterText, passesFilter } from './stat-text.ts';

async function labelsThatPass(...args: string[]): Promise<string[]> {
  const harness = new ToolHarness();
  const driver = harness.startDriver();
  const stream = { registrationId: 51, sessionId: -7, streamId: 1001, channel: 'aeron:ipc?alias=orders' };
  driver.addStream(DRIVER_COUNTERS.PUBLISHER_LIMIT, stream, 1);
  driver.addStream(DRIVER_COUNTERS.CUBIC_RTT, { ...stream, registrationId: 52 }, 1);
  driver.addStream(DRIVER_COUNTERS.SENDER_NAKS_RECEIVED, { ...stream, registrationId: 53 }, 1);
  driver.addChannel('aeron:udp?endpoint=a:1', 1);
  driver.addClient(9);
  const { counters } = await harness.run(takeSnapshot(harness.context()));
  const { filter } = parseStatArguments(args);
  return counters.filter((row) => passesFilter(filter, row)).map(({ label }) => label.split(/[: ]/)[0] ?? '');
}

describe('a filter of counters', () => {
  it.each([
    ['type=^1$', ['pub-lmt']],
    ['type=^1', ['pub-lmt', 'rcv-cc-cubic-rtt', 'snd-naks-received', 'client-heartbeat']],
    // A pattern does not apply to types without that field, as in Java Aeron.
    ['identity=^5[12]$', ['pub-lmt', 'rcv-cc-cubic-rtt', 'snd-naks-received', 'snd-channel', 'client-heartbeat']],
    ['identity=^44$', ['Status', 'snd-naks-received', 'snd-channel', 'client-heartbeat']],
  ])('%s', async (argument, expected) => {
    expect(await labelsThatPass(argument)).toEqual(expected);
  });

  it.each([
    ['session=-7', true],
    ['session=^7', false],
    ['stream=^1001$', true],
    ['stream=2', false],
    ['channel=alias=or', true],
    ['channel=^aeron:udp', false],
    ['identity=51', true],
    ['identity=52', false],
  ])('%s applies to a stream: %s', async (argument, passes) => {
    expect((await labelsThatPass('type=^1$', argument)).includes('pub-lmt')).toBe(passes);
  });

  it('of channels also applies to endpoints', async () => {
    expect(await labelsThatPass('type=^6$', 'channel=a:1')).toEqual(['snd-channel']);
    expect(await labelsThatPass('type=^6$', 'channel=a:2')).toEqual([]);
  });

  it('requires all of its patterns to match', async () => {
    expect(await labelsThatPass('type=^(1|10)$', 'identity=52', 'stream=1001')).toEqual(['rcv-cc-cubic-rtt']);
  });

  it('is shown in command-line syntax', () => {
    expect(filterText(parseStatArguments(['stream=^1001$', 'type=1']).filter)).toBe('type=1 stream=^1001$');
  });
});

describe('arguments', () => {
  it('are those of the Java tool', () => {
    expect(parseStatArguments(['delay=2', 'watch=false', 'channel=a=b'])).toEqual({
      updateIntervalMs: 2000,
      watch: false,
      filter: { channel: /a=b/ },
    });
    expect(parseStatArguments(['delay=250ms']).updateIntervalMs).toBe(250);
    expect(parseStatArguments([])).toEqual({ filter: {} });
  });

  it.each([
    ['nonsense', "Arguments must be in name=pattern format: Invalid 'nonsense'"],
    ['colour=red', "Unrecognised argument: 'colour=red'"],
    ['type=(', 'invalid regular expression: type=('],
    ['watch=maybe', 'expected true or false: watch=maybe'],
    [
      'delay=',
      'expected a number of seconds above 0, or a duration such as 500ms or 7d (ns, us, ms, s, m, h, d): delay=',
    ],
    [
      'delay=0',
      'expected a number of seconds above 0, or a duration such as 500ms or 7d (ns, us, ms, s, m, h, d): delay=0',
    ],
    [
      'delay=0.25',
      'expected a number of seconds above 0, or a duration such as 500ms or 7d (ns, us, ms, s, m, h, d): delay=0.25',
    ],
  ])('%s is rejected', (argument, message) => {
    expect(() => parseStatArguments([argument])).toThrow(
      expect.objectContaining({ code: 'INVALID_ARGUMENT', message }),
    );
  });

  it('are validated like the equivalent options', () => {
    expect([parseWatch('true'), parseStatArguments(['delay=500ms']).updateIntervalMs]).toEqual([true, 500]);
    expect(() => parseWatch('no')).toThrow('watch=no');
    expect(() => parseStatArguments(['delay=-1'])).toThrow('delay=-1');
  });
});
