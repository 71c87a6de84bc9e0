// SPDX-License-Identifier: Apache-2.0
import { isAeronError } from '@aeron/core/internal';
import * as fc from 'fast-check';
import { ChannelUri } from './channel-uri.ts';
import {
  type ChannelUriOptions,
  ChannelUriStringBuilder,
  channelUri,
  parseParams,
  uriParameter,
} from './channel-uri-builder.ts';
import { URI_PARAMETER_KEYS, URI_PARAMETERS, type UriParameterKey } from './uri-parameters.ts';

/** A value of each parameter as an application has it, and as it is written. */
const EXAMPLES: { [K in UriParameterKey]: readonly [value: unknown, text: string] } = {
  tags: ['1,2', '1,2'],
  endpoint: ['localhost:9999', 'localhost:9999'],
  networkInterface: ['{eth0}:50', '{eth0}:50'],
  controlEndpoint: ['[::1]:40', '[::1]:40'],
  controlMode: ['dynamic', 'dynamic'],
  mtu: [8192, '8k'],
  termLength: [1048576, '1m'],
  initialTermId: [-5, '-5'],
  termId: [-4, '-4'],
  termOffset: [96, '96'],
  sessionId: ['tag:-77', 'tag:-77'],
  ttl: [255, '255'],
  reliable: [false, 'false'],
  linger: [5_000_000_000, '5s'],
  connectionTimeout: [2e9, '2s'],
  alias: ['name', 'name'],
  congestionControl: ['cubic', 'cubic'],
  flowControl: ['min,g:/2,t:5s', 'min,g:/2,t:5s'],
  groupTag: [-(2n ** 63n), '-9223372036854775808'],
  sparse: [true, 'true'],
  eos: [false, 'false'],
  tether: [false, 'false'],
  group: ['infer', 'infer'],
  rejoin: [true, 'true'],
  latest: [true, 'true'],
  placeholder: [true, 'true'],
  spiesSimulateConnection: [true, 'true'],
  socketSndbufLength: [1000, '1000'],
  socketTos: [184, '184'],
  socketRcvbufLength: [0, '0'],
  pathMtuDiscovery: [true, 'true'],
  receiverBacklogBytes: [4096, '4k'],
  receiverWindowLength: [131072, '128k'],
  mediaReceiveTimestampOffset: ['reserved', 'reserved'],
  channelReceiveTimestampOffset: [8, '8'],
  channelSendTimestampOffset: [-8, '-8'],
  responseEndpoint: ['host:1', 'host:1'],
  responseCorrelationId: ['prototype', 'prototype'],
  nakDelay: [100, '100ns'],
  untetheredWindowLimitTimeout: [1_500_000_000, '1500ms'],
  untetheredLingerTimeout: [0, '0ns'],
  untetheredRestingTimeout: [1000, '1us'],
  maxResend: [16, '16'],
  streamId: [-1001, '-1001'],
  publicationWindowLength: [65536, '64k'],
  transportSecurity: [false, 'false'],
  owner: ['client:shop', 'client:shop'],
  peerImages: [200, '200'],
  pathId: [77n, '77'],
  pathTo: ['a:9000', 'a:9000'],
  acceptsPaths: [true, 'true'],
  security: ['clients', 'clients'],
};

const ALL = Object.fromEntries(URI_PARAMETER_KEYS.map((key) => [key, EXAMPLES[key][0]])) as Partial<ChannelUriOptions>;

describe('channelUri', () => {
  it('contains all parameters in the order of the table', () => {
    const expected = URI_PARAMETER_KEYS.map((key) => `${URI_PARAMETERS[key].name}=${EXAMPLES[key][1]}`).join('|');
    expect(channelUri({ ...ALL, media: 'udp', prefix: 'aeron-spy' })).toBe(`aeron-spy:aeron:udp?${expected}`);
  });

  it('can be parsed to the same values', () => {
    expect(parseParams(ChannelUri.parse(channelUri({ ...ALL, media: 'udp' })))).toEqual(ALL);
  });

  it('accepts strings for sizes and durations, and numbers for 64-bit values', () => {
    expect(channelUri({ media: 'udp', termLength: '64K', linger: '1500us', groupTag: 9, sessionId: 'tag:9' })).toBe(
      'aeron:udp?term-length=64k|session-id=tag:9|linger=1500us|gtag=9',
    );
    expect(channelUri({ media: 'ipc', alias: undefined })).toBe('aeron:ipc');
  });

  it.each<[Partial<Record<string, unknown>>, string]>([
    [{ mtu: 0 }, 'invalid mtu=0, must be at least 64'],
    [{ mtu: 65536 }, 'invalid mtu=65536, must be at most 65504'],
    [{ mtu: 65 }, 'invalid mtu=65, must be a multiple of 32'],
    [{ termLength: 32768 }, 'invalid term-length=32768, must be at least 64k'],
    [{ termLength: '2g' }, 'invalid term-length=2g, must be at most 1g'],
    [{ termLength: 98304 }, 'invalid term-length=98304, must be a power of two'],
    [{ termLength: '64x' }, 'invalid term-length=64x, must be a size such as 64k'],
    [{ termOffset: 33, termId: 0, initialTermId: 0 }, 'invalid term-offset=33, must be a multiple of 32'],
    [{ termOffset: -32, termId: 0, initialTermId: 0 }, 'invalid term-offset=-32, must be at least 0'],
    [{ initialTermId: 2 ** 31, termId: 0, termOffset: 0 }, 'invalid init-term-id=2147483648, must be a 32-bit number'],
    [{ ttl: 256 }, 'invalid ttl=256, must be at most 255'],
    [{ ttl: 1.5 }, 'invalid ttl=1.5, must be a 32-bit number'],
    [{ controlMode: 'auto' }, 'invalid control-mode=auto, must be one of manual, dynamic, response'],
    [{ linger: -1 }, 'invalid linger=-1, must be a whole number of nanoseconds'],
    [{ linger: '5x' }, 'invalid linger=5x, must be a duration such as 5s'],
    [{ groupTag: 2n ** 63n }, 'invalid gtag=9223372036854775808, must be a 64-bit number'],
    [{ groupTag: 1.5 }, 'invalid gtag=1.5, must be an integer'],
    [{ alias: 'a|b' }, "invalid alias=a|b, must be a string without '|'"],
    [{ reliable: 'yes' }, 'invalid reliable=yes, must be a boolean'],
    [{ maxResend: 257 }, 'invalid max-resend=257, must be at most 256'],
    [
      { responseCorrelationId: -2 },
      "invalid response-correlation-id=-2, must be a number of at least -1 or 'prototype'",
    ],
    [{ sessionId: 'tag:x' }, 'invalid session-id=tag:x, must be a 64-bit number'],
    [{ socketRcvbufLength: 2 ** 31 }, 'invalid so-rcvbuf=2147483648, must be at most 2147483647'],
    [{ channelSendTimestampOffset: 'here' }, 'invalid channel-snd-ts-offset=here, must be a 32-bit number'],
    [{ colour: 'red' }, 'unknown option: colour='],
    [{ media: 'tcp' }, 'media must be udp or ipc: media=tcp'],
    [{ prefix: 'spy' }, 'prefix must be aeron-spy or empty: prefix=spy'],
    [{ termId: 4 }, 'complete set: init-term-id term-id term-offset'],
    [{ initialTermId: 5, termId: 4, termOffset: 0 }, 'term-id=4 must not be before init-term-id=5'],
    [
      { initialTermId: 5, termId: 5, termOffset: 131072, termLength: 65536 },
      'term-offset=131072 must not exceed term-length=65536',
    ],
  ])('rejects %p', (options, problem) => {
    const write = () => channelUri({ media: 'udp', ...options } as ChannelUriOptions);
    expect(write).toThrow(problem);
    expect(write).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT' }));
  });
});

describe('values of a channel URI', () => {
  it('are rejected with name, value and URI', () => {
    const uri = ChannelUri.parse('aeron:udp?endpoint=a:1|mtu=1500');
    expect(() => parseParams(uri)).toThrow(
      'invalid mtu=1500, must be a multiple of 32: channel=aeron:udp?endpoint=a:1|mtu=1500',
    );
    expect(uriParameter(uri, 'endpoint')).toBe('a:1');
    expect(uriParameter(uri, 'termLength')).toBeUndefined();
  });

  it('include booleans as in Java Aeron', () => {
    const read = (text: string) => parseParams(ChannelUri.parse(`aeron:udp?sparse=${text}|group=${text}`));
    expect(read('TRUE')).toEqual({ sparse: true, group: true });
    expect(read('yes')).toEqual({ sparse: false, group: false });
    expect(read('infer')).toEqual({ sparse: false, group: 'infer' });
  });

  it('are valid or result in INVALID_URI', async () => {
    const value = fc.oneof(
      fc.string(),
      fc.constantFrom('-1', '0', '1e9', '9'.repeat(30), 'tag:', 'infer', '64k', '5s', '-0', '+5'),
    );
    await fc.assert(
      fc.property(fc.constantFrom(...URI_PARAMETER_KEYS), value, (key, text) => {
        try {
          const uri = ChannelUri.parse(`aeron:udp?${URI_PARAMETERS[key].name}=${text}`);
          const builder = new ChannelUriStringBuilder(uri);
          expect(new ChannelUriStringBuilder(builder.build()).build()).toBe(builder.build());
        } catch (error) {
          if (!isAeronError(error, 'INVALID_URI')) {
            throw error;
          }
        }
      }),
      { numRuns: 3000 },
    );
  });

  it('have a documented row each, with unique names', () => {
    const rows = Object.values(URI_PARAMETERS);
    expect(new Set(rows.map(({ name }) => name)).size).toBe(rows.length);
    for (const { doc, sides } of rows) {
      expect(doc).toMatch(/\.$/);
      expect(sides).toMatch(/^[PSDC]+$/);
    }
  });
});

describe('ChannelUriStringBuilder', () => {
  it('has a method for every parameter that sets, returns, copies and removes it', () => {
    const full = ChannelUri.parse(channelUri({ ...ALL, media: 'udp' }));
    for (const key of URI_PARAMETER_KEYS) {
      const builder = new ChannelUriStringBuilder().media('udp');
      const method = (...given: unknown[]) => (builder[key] as (...args: unknown[]) => unknown)(...given);
      const text = `aeron:udp?${URI_PARAMETERS[key].name}=${EXAMPLES[key][1]}`;
      expect(method()).toBeUndefined();
      expect(method(EXAMPLES[key][0])).toBe(builder);
      expect(method()).toEqual(EXAMPLES[key][0]);
      expect(builder.build()).toBe(text);
      expect(method(null)).toBe(builder);
      expect(builder.build()).toBe('aeron:udp');
      expect(method(full)).toBe(builder);
      expect(String(builder)).toBe(text);
    }
  });

  it('can start with a URI and remove all of it', () => {
    const uri = channelUri({ ...ALL, media: 'udp', prefix: 'aeron-spy' });
    const builder = new ChannelUriStringBuilder(uri);
    expect(builder.build()).toBe(uri);
    expect([builder.media(), builder.prefix(), builder.isSessionIdTagged()]).toEqual(['udp', 'aeron-spy', true]);
    expect(builder.clear().media('ipc').build()).toBe('aeron:ipc');
    expect(() => new ChannelUriStringBuilder('aeron:udp?mtu=1')).toThrow(
      expect.objectContaining({ code: 'INVALID_URI' }),
    );
  });

  it('writes tags, tagged sessions and flow control', () => {
    const builder = () => new ChannelUriStringBuilder().media('udp');
    expect(builder().tags(1n, 2).build()).toBe('aeron:udp?tags=1,2');
    expect(builder().tags(1, null).build()).toBe('aeron:udp?tags=1');
    expect(() => builder().tags(null, 5)).toThrow('entityTag=5');
    expect(
      builder()
        .taggedSessionId(2n ** 40n)
        .build(),
    ).toBe('aeron:udp?session-id=tag:1099511627776');
    expect(builder().sessionId(5).isSessionIdTagged(true).build()).toBe('aeron:udp?session-id=tag:5');
    expect(builder().isSessionIdTagged(true).sessionId(5).build()).toBe('aeron:udp?session-id=tag:5');
    expect(builder().taggedSessionId(5).sessionId('6').build()).toBe('aeron:udp?session-id=6');
    expect(builder().taggedFlowControl(100, 2, '2s').build()).toBe('aeron:udp?fc=tagged,g:100/2,t:2s');
    expect(builder().taggedFlowControl(null, 2, null).build()).toBe('aeron:udp?fc=tagged,g:/2');
    expect(builder().taggedFlowControl(null, null, null).build()).toBe('aeron:udp?fc=tagged');
    expect(builder().minFlowControl(3, '5s').build()).toBe('aeron:udp?fc=min,g:/3,t:5s');
    expect(builder().minFlowControl(null, null).build()).toBe('aeron:udp?fc=min');
  });

  it('makes a publication start at a position', () => {
    expect(
      new ChannelUriStringBuilder()
        .media('ipc')
        .initialPosition(131072 + 64, 7, 65536)
        .build(),
    ).toBe('aeron:ipc?term-length=64k|init-term-id=7|term-id=9|term-offset=64');
    expect(() => new ChannelUriStringBuilder().initialPosition(31, 7, 65536)).toThrow('position=31');
    expect(() => new ChannelUriStringBuilder().initialPosition(32, 7, 65537)).toThrow('termLength=65537');
  });

  it('validates combinations of parameters', () => {
    const builder = () => new ChannelUriStringBuilder().media('udp');
    expect(() => new ChannelUriStringBuilder().validate()).toThrow('media=undefined');
    expect(() => builder().validate()).toThrow('UDP channels must have endpoint or control');
    expect(() => builder().endpoint('a:1').termId(4).validate()).toThrow('complete set');
    expect(builder().controlEndpoint('a:1').validate().build()).toBe('aeron:udp?control=a:1');
    expect(() => new ChannelUriStringBuilder().build()).toThrow('media=undefined');
  });
});
