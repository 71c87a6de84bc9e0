// SPDX-License-Identifier: Apache-2.0
import { ChannelUri, URI_PARAMETERS } from '@aeron/codecs/internal';
import { FROM_START, REPLAY_ALL_AND_FOLLOW, REPLAY_ALL_AND_STOP } from '../../client/control/replay-params.ts';
import { recordingKey } from '../../common/feed-channel.ts';
import { publicationChannel, strippedChannel, subscriptionChannel } from './channels.ts';
import { replayRange } from './replay-range.ts';

describe('channels of requests', () => {
  const values: Record<string, string> = {
    'control-mode': 'dynamic',
    security: 'off',
    mtu: '1408',
    'term-length': '65536',
    'term-offset': '32',
  };
  const flags = ['reliable', 'sparse', 'eos', 'tether', 'group', 'rejoin', 'ssc', 'ats', 'accepts-paths'];
  const position = ['init-term-id', 'term-id', 'term-offset'];

  it.each([
    ['P', publicationChannel, []],
    ['S', subscriptionChannel, position],
  ] as const)('keep every parameter of side %s, and unknown ones', (side, build, ofOtherSide) => {
    const names = Object.values(URI_PARAMETERS).flatMap(({ name, sides }) => (sides.includes(side) ? [name] : []));
    const dropped = [...names, 'future-parameter'].filter((name) => {
      const uri = ChannelUri.parse(`aeron:udp?${name}=${values[name] ?? (flags.includes(name) ? 'true' : '1')}`);
      return !ChannelUri.parse(build(uri, 'local:1', {})).containsKey(name);
    });
    expect(dropped).toEqual(ofOtherSide);
  });

  it.each(['owner=client:other', 'path-id=1', 'path-to=localhost:1', 'accepts-paths=true'])(
    'of a remote client are rejected with %s',
    (parameter) => {
      const uri = ChannelUri.parse(`aeron:udp?endpoint=localhost:1|${parameter}`);
      for (const build of [publicationChannel, subscriptionChannel]) {
        expect(() => build(uri, 'client:shop', {})).toThrow(
          expect.objectContaining({ errorCode: 'UNAUTHORISED_ACTION' }),
        );
      }
    },
  );

  it('keep the parameters that locate the stream, in the order and units of Java Aeron', () => {
    const channel =
      'aeron:udp?linger=5s|term-length=64k|mtu=1408|alias=orders|endpoint=localhost:8010|so-rcvbuf=131072|session-id=7|' +
      'init-term-id=1|term-id=2|term-offset=0|eos=false|rejoin=false|unknown=1';
    expect(strippedChannel(ChannelUri.parse(channel))).toBe(
      'aeron:udp?endpoint=localhost:8010|session-id=7|alias=orders|rejoin=false|so-rcvbuf=128k',
    );
  });

  it('get parameters of the archive', () => {
    const uri = ChannelUri.parse('aeron:udp?endpoint=localhost:0|control-mode=response');
    expect(strippedChannel(uri, { termLength: '64k', sparse: true, responseCorrelationId: 5 })).toBe(
      'aeron:udp?endpoint=localhost:0|control-mode=response|term-length=64k|sparse=true|response-correlation-id=5',
    );
  });

  it.each([
    ['aeron:udp?endpoint=localhost:8010|alias=a', 'aeron:udp?mtu=1408|endpoint=localhost:8010', true],
    ['aeron:ipc', 'aeron:ipc?alias=a|term-length=64k', true],
    ['aeron:ipc', 'aeron:ipc?session-id=5', false],
    ['aeron:udp?endpoint=localhost:8010', 'aeron:udp?endpoint=localhost:8011', false],
    ['aeron:udp?control=localhost:8010', 'aeron:udp?endpoint=localhost:8010', false],
  ])('name the same recording or not: %s %s', (one, other, isSame) => {
    const keyOf = (channel: string): string => recordingKey(10, ChannelUri.parse(channel));
    expect(keyOf(one) === keyOf(other)).toBe(isSame);
    expect(keyOf(one)).not.toBe(recordingKey(11, ChannelUri.parse(one)));
  });
});

describe('the range of a replay', () => {
  const START = 1024;
  const STOP = 4096;
  const LIVE = 8192;
  const NO_LIMIT = 2 ** 63;
  const stopped = { recordingId: 7, mtuLength: 1408, startPosition: START, stopPosition: STOP };
  const live = { recordingId: 7, mtuLength: 1408, startPosition: START, stopPosition: -1 };
  const empty = { recordingId: 7, mtuLength: 1408, startPosition: START, stopPosition: START };

  it.each([
    ['all of a stopped one', stopped, undefined, FROM_START, REPLAY_ALL_AND_FOLLOW, START, STOP],
    ['all of a stopped one, and stop', stopped, undefined, FROM_START, REPLAY_ALL_AND_STOP, START, STOP],
    ['a part', stopped, undefined, 2048, 512, 2048, 2560],
    ['more than there is', stopped, undefined, 2048, 2 ** 63, 2048, STOP],
    ['follow a live one', live, LIVE, 2048, REPLAY_ALL_AND_FOLLOW, 2048, NO_LIMIT],
    ['a live one up to now', live, LIVE, 2048, REPLAY_ALL_AND_STOP, 2048, LIVE],
    ['a live one beyond now', live, LIVE, 2048, 2 ** 20, 2048, 2048 + 2 ** 20],
    ['a live one from its end', live, LIVE, LIVE, REPLAY_ALL_AND_FOLLOW, LIVE, NO_LIMIT],
    ['an empty one', empty, undefined, FROM_START, REPLAY_ALL_AND_FOLLOW, START, START],
    ['nothing', stopped, undefined, FROM_START, 0, START, START],
  ])('is %s', (_name, recording, limitPosition, position, length, replayPosition, replayLimit) => {
    expect(replayRange(recording, { position, length }, limitPosition)).toEqual({ replayPosition, replayLimit });
  });

  it.each([
    ['before the start', stopped, undefined, 0, -1, 'INVALID_POSITION', 'start position=1024'],
    ['at the end of a stopped one', stopped, undefined, STOP, -1, 'INVALID_POSITION', 'limit position=4096'],
    ['behind a live one', live, LIVE, LIVE + 32, -1, 'INVALID_POSITION', 'limit position=8192'],
    ['above a bound that has not got so far', live, 512, FROM_START, -1, 'INVALID_POSITION', 'limit position=512'],
    ['inside of an aligned frame', stopped, undefined, 2000, -1, 'GENERIC', 'multiple of FRAME_ALIGNMENT (32)'],
    [
      'of nothing, to the end',
      empty,
      undefined,
      FROM_START,
      REPLAY_ALL_AND_STOP,
      'EMPTY_RECORDING',
      'length must be non-zero',
    ],
    [
      'of nothing yet, to the end',
      live,
      START,
      FROM_START,
      REPLAY_ALL_AND_STOP,
      'EMPTY_RECORDING',
      'length must be non-zero',
    ],
    ['of a negative length', stopped, undefined, FROM_START, -3, 'GENERIC', 'length=-3'],
  ])('is rejected %s', (_name, recording, limitPosition, position, length, errorCode, text) => {
    const act = (): unknown => replayRange(recording, { position, length }, limitPosition);
    expect(act).toThrow(expect.objectContaining({ errorCode }));
    expect(act).toThrow(text);
  });
});
