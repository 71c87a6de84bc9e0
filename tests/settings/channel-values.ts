// SPDX-License-Identifier: Apache-2.0
/** The values that the random runs draw for the parameters of channels, by their names in a URI. */
import { none, PLANNED, type Rows, scripted, simulated } from './row.ts';

/** The term id wraps around during the run. */
const POSITION = { 'term-length': '64k', 'init-term-id': '2147483640', 'term-id': '2147483647', 'term-offset': '1024' };
const UNTETHERED = { tether: 'false' };

export const CHANNEL_VALUES: Rows = {
  tags: scripted(['5001,5002', '9223372036854775807']),
  endpoint: PLANNED,
  interface: simulated(['{host}']),
  control: PLANNED,
  'control-mode': scripted(['manual', 'dynamic']),
  mtu: scripted([128, '8k']),
  'term-length': scripted(['64k', '2m']),
  'init-term-id': scripted([2147000000], POSITION),
  'term-id': scripted([-2147483648], POSITION),
  'term-offset': scripted([65504, 65536], POSITION),
  'session-id': scripted([-2147483648, 77]),
  ttl: scripted([8]),
  reliable: scripted([false]),
  linger: scripted([0, '1m']),
  alias: scripted(['drawn']),
  cc: scripted(['cubic']),
  fc: scripted(['max', 'min,g:/1,t:30s', 'tagged,g:7/1'], { 'control-mode': 'dynamic', gtag: '7' }),
  gtag: scripted(['-9223372036854775808']),
  sparse: scripted([false]),
  pmtud: scripted([false]),
  eos: scripted([false]),
  tether: scripted([false]),
  latest: none('The runs expect every message. tests/system/latest.test.ts covers it.'),
  group: scripted([true, false]),
  rejoin: scripted([false]),
  ssc: scripted([true]),
  'so-sndbuf': scripted(['64k']),
  'so-rcvbuf': scripted(['200k']),
  'rcv-wnd': scripted(['16k']),
  'rcv-backlog': scripted(['1m']),
  'media-rcv-ts-offset': none('Only the C driver supports it.'),
  'channel-rcv-ts-offset': scripted(['reserved', 0]),
  'channel-snd-ts-offset': scripted(['reserved', 8]),
  'response-endpoint': scripted(['localhost:1']),
  'response-correlation-id': none(
    'Its value is the id of a live image or subscription. The scenario udp has response channels.',
  ),
  'nak-delay': scripted(['1ms']),
  'untethered-window-limit-timeout': scripted(['30s'], UNTETHERED),
  'untethered-linger-timeout': scripted(['2s'], UNTETHERED),
  'untethered-resting-timeout': scripted(['2s'], UNTETHERED),
  'max-resend': scripted([1, 256]),
  'stream-id': scripted([1001]),
  'pub-wnd': scripted(['16k']),
  ats: scripted([false]),
  security: simulated(['clients', 'replicas'], {
    'aeron.security.key.file': '/keys/own.key',
    'aeron.security.peers.file': '/keys/peers.txt',
  }),
  owner: none('Its value is the identity of a live peer. Archive and cluster set it in every run.'),
  'peer-images': scripted([2]),
  'path-id': none('A cluster client chooses it; see aeron.cluster.reply.endpoints.'),
  'path-to': none('A cluster client chooses it; see aeron.cluster.reply.endpoints.'),
  'accepts-paths': none('A member sets it; see aeron.cluster.reply.endpoint.'),
};
