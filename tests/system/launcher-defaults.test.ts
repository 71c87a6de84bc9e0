// SPDX-License-Identifier: Apache-2.0
/** A launcher may have defaults of its own. Each of them is a property, so the environment wins over it. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child } from '../support/child.ts';
import { freeAddress } from '../support/ports.ts';
import { environmentOf } from '../support/timeouts.ts';
import { until } from '../support/until.ts';
import { variants } from '../support/variants.ts';

const LIMIT_MS = 200_000;
const bin = (name: string, program: string): string =>
  join(__dirname, '../../packages', name, 'dist/bin', `${program}.js`);
const launch = join(__dirname, 'programs', 'launch.mjs');
const service = join(__dirname, '../cluster/programs/trial-service.mjs');
const KEEPS_DIRECTORY = { 'aeron.dir.delete.on.shutdown': 'false' };

jest.setTimeout(LIMIT_MS);

interface Place {
  readonly directory: string;
  readonly address: string;
}

/** The launcher, how to start it, and settings for which it has another default. The values are as it prints them. */
const LAUNCHERS: [string, (place: Place) => string[], Record<string, string>][] = [
  ['aeronmd', () => [bin('driver', 'aeronmd')], { 'aeron.file.access': 'group' }],
  [
    'aeron-archive',
    () => [bin('archive', 'aeron-archive'), '-Daeron.archive.control.channel.enabled=false'],
    { 'aeron.spies.simulate.connection': 'false' },
  ],
  ['MediaDriver.launchEmbedded', () => [launch, 'driver'], KEEPS_DIRECTORY],
  [
    'ArchivingMediaDriver.launchEmbedded',
    ({ address }) => [launch, 'archive', address],
    { ...KEEPS_DIRECTORY, 'aeron.archive.control.channel.enabled': 'true' },
  ],
  [
    'aeron-cluster dev, and the node that it starts',
    ({ address, directory }) => [
      bin('cluster', 'aeron-cluster'),
      'dev',
      service,
      '-n1',
      `-d${directory}`,
      `-p${address.split(':')[1]}`,
    ],
    {
      'aeron.cluster.snapshot.log.bytes': '7m',
      'aeron.cluster.retention.snapshots': '5',
      'aeron.term.buffer.length': '1m',
      'aeron.driver.dormant.park.period': '30ms',
    },
  ],
  [
    'serve',
    ({ address, directory }) => [launch, 'serve', address, directory],
    { 'aeron.cluster.snapshot.log.bytes': '7m', 'aeron.cluster.snapshot.interval': '100s' },
  ],
  [
    'connect',
    ({ address, directory }) => [launch, 'connect', address, directory],
    { ...KEEPS_DIRECTORY, 'aeron.cluster.egress.channel': 'aeron:udp?endpoint=localhost:0|alias=mine' },
  ],
];

const launchers = variants(LAUNCHERS, ([name]) => name === 'ArchivingMediaDriver.launchEmbedded');
it.each(launchers)('the environment wins over the defaults of %s', async (_, commandOf, settings) => {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-defaults-'));
  const [script = '', ...args] = commandOf({ directory, address: await freeAddress() });
  const places = script === launch ? {} : { 'aeron.dir': join(directory, 'driver') };
  const common = { 'aeron.print.configuration': 'true', 'aeron.archive.dir': join(directory, 'archive'), ...places };
  const child = new Child(script, args, { env: { ...process.env, ...environmentOf({ ...common, ...settings }) } });
  const valuesOf = (name: string): string[] =>
    Array.from(
      (child.stdout + child.stderr).matchAll(RegExp(`${name.replaceAll('.', '\\.')}=(.+)\n`, 'g')),
      ([, value]) => value as string,
    );
  try {
    await until(
      () =>
        !child.isRunning ||
        (Object.keys(settings).every((name) => valuesOf(name).length > 0) &&
          (script !== launch || child.stdout.includes('has returned'))),
      () => child.stdout + child.stderr,
      LIMIT_MS / 2,
    );
    const found = Object.keys(settings).map((name) => [name, [...new Set(valuesOf(name))].join()]);
    expect(Object.fromEntries(found)).toEqual(settings);
  } finally {
    child.signal('SIGTERM');
    await child.ended;
    rmSync(directory, { recursive: true, force: true });
  }
});
