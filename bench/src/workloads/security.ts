// SPDX-License-Identifier: Apache-2.0
/**
 * UDP with transport security. The driver talks to itself, so it encrypts and decrypts each datagram. Java Aeron
 * runs without encryption.
 */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type DriverProperties, OURS } from '../contenders/contender.ts';
import { udpRate, udpRoundTrips } from './udp-measurements.ts';
import { namedValue, type Workload } from './workload.ts';

const GROUP = 'UDP with transport security; Java Aeron has none';
const NS_PER_US = 1_000;

export const security: readonly Workload[] = [
  {
    group: GROUP,
    metrics: [
      {
        id: 'secure.rate.1344',
        name: 'throughput, 1344 bytes',
        unit: 'k msg/s',
        isHigherBetter: true,
        targets: { '': { ratio: 1 } },
      },
    ],
    run: (fixture) =>
      withKeys(async (keys) => ({
        'secure.rate.1344': await udpRate(fixture, 1344, fixture.contender.name === OURS ? keys : {}),
      })),
  },
  {
    group: GROUP,
    isOursOnly: true,
    metrics: [
      { id: 'secure.ping.plain', name: 'round trip without keys, p50', unit: 'µs', isHigherBetter: false },
      { id: 'secure.ping.secure', name: 'round trip with keys, p50', unit: 'µs', isHigherBetter: false },
      {
        id: 'secure.ping.ratio',
        name: '  with keys by without',
        unit: '×',
        isHigherBetter: false,
        targets: { '': { atMost: 1.25 } },
      },
    ],
    run: (fixture) =>
      withKeys(async (keys) => {
        const plain = namedValue(await udpRoundTrips(fixture, 0, {}), 'p50') / NS_PER_US;
        const secure = namedValue(await udpRoundTrips(fixture, 0, keys), 'p50') / NS_PER_US;
        return { 'secure.ping.plain': plain, 'secure.ping.secure': secure, 'secure.ping.ratio': secure / plain };
      }),
  },
];

async function withKeys<T>(use: (properties: DriverProperties) => Promise<T>): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-bench-keys-'));
  const [key, peers] = [join(directory, 'own.key'), join(directory, 'peers.txt')];
  writeFileSync(key, `aeron-private-key:${randomBytes(32).toString('base64')}`, { mode: 0o600 });
  writeFileSync(peers, '', { mode: 0o600 });
  try {
    return await use({ 'aeron.security.key.file': key, 'aeron.security.peers.file': peers });
  } finally {
    rmSync(directory, { recursive: true });
  }
}
