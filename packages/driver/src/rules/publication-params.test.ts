// SPDX-License-Identifier: Apache-2.0
import { ChannelUri } from '@aeron/codecs/internal';
import { isAeronError } from '@aeron/core/internal';
import * as fc from 'fast-check';
import {
  NO_ENTITY_TAG,
  NO_RESPONSE_CORRELATION_ID,
  PROTOTYPE_RESPONSE_CORRELATION_ID,
  type PublicationLookup,
  type PublicationSettings,
  publicationParams,
} from './publication-params.ts';

const KIB = 1024;
const SETTINGS: PublicationSettings = {
  ipcTermBufferLength: 64 * KIB,
  ipcMtuLength: 1408,
  ipcPublicationTermWindowLength: 0,
  publicationTermBufferLength: 1024 * KIB,
  mtuLength: 8192,
  publicationTermWindowLength: 4096,
  publicationLingerTimeoutNs: 5e9,
  maxResend: 16,
  termBufferSparseFile: true,
  peerSparseFile: true,
  spiesSimulateConnection: false,
  untetheredWindowLimitTimeoutNs: 5e9,
  untetheredLingerTimeoutNs: undefined,
  untetheredRestingTimeoutNs: 10e9,
};
const TAGGED = { sessionId: 77, params: { mtuLength: 4096, termLength: 128 * KIB }, channel: 'aeron:ipc?tags=1,9' };
const INFO: PublicationLookup = {
  streamId: 10,
  findByTag: (tag) => (tag === 9n ? TAGGED : undefined),
  findByTagInMedium: (tag) => (tag === 9n ? TAGGED : undefined),
};

function uri(parameters: Record<string, string>): ChannelUri {
  const built = ChannelUri.parse('aeron:ipc');
  for (const [name, text] of Object.entries(parameters)) {
    built.put(name, text);
  }
  return built;
}

const parse = (parameters: Record<string, string>, settings = SETTINGS) =>
  publicationParams(uri(parameters), settings, INFO);

describe('publicationParams', () => {
  it('uses the settings for parameters that are not in the URI', () => {
    expect(parse({})).toEqual({
      termLength: 64 * KIB,
      mtuLength: 1408,
      publicationWindowLength: 32 * KIB,
      sessionId: undefined,
      entityTag: NO_ENTITY_TAG,
      position: undefined,
      lingerTimeoutNs: 5e9,
      untethered: { windowLimitNs: 5e9, lingerNs: 5e9, restingNs: 10e9 },
      maxResend: 16,
      signalEos: true,
      isSparse: true,
      spiesSimulateConnection: false,
      isResponse: false,
      responseCorrelationId: NO_RESPONSE_CORRELATION_ID,
    });
  });

  it('reads all parameters from the URI', () => {
    expect(
      parse({
        'stream-id': '10',
        'session-id': '-7',
        tags: '1,42',
        'term-length': '128k',
        mtu: '8k',
        'pub-wnd': '16k',
        linger: '2s',
        eos: 'false',
        sparse: 'false',
        ssc: 'true',
        'untethered-window-limit-timeout': '1s',
        'untethered-linger-timeout': '2s',
        'untethered-resting-timeout': '3s',
        'max-resend': '256',
        'init-term-id': '-5',
        'term-id': '-3',
        'term-offset': '96',
        'control-mode': 'response',
        'response-correlation-id': '12',
      }),
    ).toEqual({
      termLength: 128 * KIB,
      mtuLength: 8 * KIB,
      publicationWindowLength: 16 * KIB,
      sessionId: -7,
      entityTag: 42n,
      position: { initialTermId: -5, termId: -3, termOffset: 96 },
      lingerTimeoutNs: 2e9,
      untethered: { windowLimitNs: 1e9, lingerNs: 2e9, restingNs: 3e9 },
      maxResend: 256,
      signalEos: false,
      isSparse: false,
      spiesSimulateConnection: true,
      isResponse: true,
      responseCorrelationId: 12,
    });
  });

  it('uses the window limit timeout of the URI as default of the linger timeout', () => {
    expect(parse({ 'untethered-window-limit-timeout': '7s' }).untethered.lingerNs).toBe(7e9);
  });

  it('copies session, MTU and term length of the publication that session-id=tag:N names', () => {
    const { sessionId, mtuLength, termLength } = parse({ 'session-id': 'tag:9' });
    expect({ sessionId, mtuLength, termLength }).toEqual({ sessionId: 77, mtuLength: 4096, termLength: 128 * KIB });
  });

  it('accepts the first and the last position of a term, and term ids that wrap', () => {
    const last = { 'init-term-id': '2147483647', 'term-id': '-2147483648', 'term-offset': '65536' };
    expect(parse(last).position).toEqual({ initialTermId: 2147483647, termId: -2147483648, termOffset: 65536 });
  });

  it('limits the window to half a term', () => {
    expect(parse({}, { ...SETTINGS, ipcPublicationTermWindowLength: 16 * KIB }).publicationWindowLength).toBe(16 * KIB);
    expect(parse({}, { ...SETTINGS, ipcPublicationTermWindowLength: 60 * KIB }).publicationWindowLength).toBe(32 * KIB);
  });

  it('accepts response-correlation-id=prototype', () => {
    expect(parse({ 'response-correlation-id': 'prototype' }).responseCorrelationId).toBe(
      PROTOTYPE_RESPONSE_CORRELATION_ID,
    );
  });

  const position = { 'init-term-id': '1', 'term-id': '1', 'term-offset': '0' };
  it.each<[string, Record<string, string>, string]>([
    ['a stream id that differs', { 'stream-id': '11' }, 'stream-id=11 does not match provided streamId=10'],
    ['a stream id that is not a number', { 'stream-id': 'x' }, 'invalid stream-id=x'],
    ['an entity tag that is not a number', { tags: '1,abc' }, 'invalid entity tag=abc, must be a 64-bit number'],
    ['an entity tag beyond 64 bits', { tags: '1,9223372036854775808' }, 'invalid entity tag=9223372036854775808'],
    ['the reserved entity tag', { tags: '1,-1' }, '-1 tag is reserved'],
    [
      'an entity tag in use',
      { tags: '1,9' },
      '9 entityTag already in use by another publication: existingChannel=aeron:ipc?tags=1,9',
    ],
    ['a session id that is not a number', { 'session-id': '1.5' }, 'invalid session-id=1.5'],
    ['a session id beyond 32 bits', { 'session-id': '2147483648' }, 'invalid session-id=2147483648'],
    [
      'a session tag that is not a number',
      { 'session-id': 'tag:x' },
      'invalid session-id=tag:x, must be a 64-bit number',
    ],
    ['an unknown session tag', { 'session-id': 'tag:8' }, 'no publication has the tag of session-id=tag:8'],
    [
      'a session tag that stands for none',
      { 'session-id': 'tag:-1' },
      'no publication has the tag of session-id=tag:-1',
    ],
    ['a term length that is too small', { 'term-length': '32k' }, 'invalid term-length=32k, must be at least 64k'],
    ['a term length that is too large', { 'term-length': '2g' }, 'invalid term-length=2g, must be at most 1g'],
    [
      'a term length that is no power of two',
      { 'term-length': '65537' },
      'invalid term-length=65537, must be a power of two',
    ],
    ['a malformed term length', { 'term-length': '64kb' }, 'invalid term-length=64kb'],
    [
      'a term length other than the tagged',
      { 'session-id': 'tag:9', 'term-length': '64k' },
      'does not match session-id',
    ],
    ['an MTU without room for data', { mtu: '32' }, 'invalid mtu=32, must be at least 64'],
    ['an MTU that is too large', { mtu: '65536' }, 'invalid mtu=65536, must be at most 65504'],
    ['an MTU that is not aligned', { mtu: '1000' }, 'invalid mtu=1000, must be a multiple of 32'],
    [
      'an MTU that differs from the tagged publication',
      { 'session-id': 'tag:9', mtu: '1408' },
      'mtu=1408 does not match session-id',
    ],
    [
      'an MTU above the maximum message length',
      { mtu: '9k' },
      'MTU greater than max message length for term length: mtu=9216',
    ],
    ['a window below the MTU', { 'pub-wnd': '1k' }, 'pub-wnd=1024 cannot be less than the mtu=1408'],
    ['a window over half a term', { 'pub-wnd': '33k' }, 'pub-wnd=33792 must not exceed half the term-length=65536'],
    ['a malformed linger', { linger: '5 s' }, 'invalid linger=5 s'],
    ['no resends', { 'max-resend': '0' }, 'invalid max-resend=0, must be at least 1'],
    ['too many resends', { 'max-resend': '257' }, 'invalid max-resend=257, must be at most 256'],
    [
      'an incomplete position',
      { 'term-id': '1', 'term-offset': '0' },
      'complete set: init-term-id term-id term-offset',
    ],
    [
      'an offset beyond the term',
      { ...position, 'term-offset': '65568' },
      'term-offset=65568 must not exceed term-length=65536',
    ],
    ['a negative offset', { ...position, 'term-offset': '-32' }, 'invalid term-offset=-32, must be at least 0'],
    [
      'an offset that is not aligned',
      { ...position, 'term-offset': '33' },
      'invalid term-offset=33, must be a multiple of 32',
    ],
    ['a term before the first', { ...position, 'term-id': '0' }, 'term-id=0 must not be before init-term-id=1'],
    ['a negative response id', { 'response-correlation-id': '-2' }, 'invalid response-correlation-id=-2'],
    ['a response id that is not a number', { 'response-correlation-id': 'p' }, 'invalid response-correlation-id=p'],
  ])('rejects %s', (_name, parameters, message) => {
    const attempt = () => parse(parameters);
    expect(attempt).toThrow(expect.objectContaining({ code: 'INVALID_URI' }));
    expect(attempt).toThrow(message);
    expect(attempt).toThrow('channel=aeron:ipc');
  });

  it('returns valid parameters or rejects the URI, for any string', async () => {
    const names = ['session-id', 'term-length', 'mtu', 'pub-wnd', 'linger', 'init-term-id', 'term-id', 'term-offset'];
    const text = fc.oneof(
      fc.integer().map(String),
      fc.constantFrom('64k', '1g', '128k', '4k', 'tag:9', '', '-1', '0', '32', '5s', '99999999999999999999'),
      fc.string({ maxLength: 6 }).filter((text) => !text.includes('|')),
    );
    const parameters = fc.dictionary(fc.constantFrom(...names), text);
    await fc.assert(
      fc.property(parameters, (given) => {
        let params: ReturnType<typeof parse>;
        try {
          params = parse(given);
        } catch (error) {
          expect(isAeronError(error, 'INVALID_URI')).toBe(true);
          return;
        }
        expect(Math.log2(params.termLength) % 1).toBe(0);
        expect(params.mtuLength).toBeLessThanOrEqual(params.termLength / 8);
        expect(params.publicationWindowLength).toBeLessThanOrEqual(params.termLength / 2);
        expect(params.publicationWindowLength).toBeGreaterThanOrEqual(params.mtuLength);
        expect(params.position?.termOffset ?? 0).toBeLessThanOrEqual(params.termLength);
      }),
      { numRuns: 3000 },
    );
  });
});
