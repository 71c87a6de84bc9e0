// SPDX-License-Identifier: Apache-2.0
/** What commands report about wrong addresses, each in its own network namespace. Needs Linux, root and iproute2. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child } from '../support/child.ts';
import { namespacesProblem } from '../support/namespaces.ts';
import { describeUnless } from '../support/skips.ts';

jest.setTimeout(120_000);

const root = join(__dirname, '..', '..');
/** The machine `a`, with its own /dev/shm and a link that leads nowhere. */
const ENTER = `mount -t tmpfs -o size=1g shm /dev/shm; mount --bind "$0" /etc/hosts
  ip link add eth0 type veth peer name hub; ip addr add 10.78.0.1/24 dev eth0
  for link in lo hub eth0; do ip link set $link up; done; exec "$@"`;
const ECHO = 'node_modules/aeron-samples/dist/echo-service.js';
const membersAt = (...hosts: string[]): string =>
  hosts.map((host, id) => [id, ...[2, 3, 4, 5, 1].map((port) => `${host}:900${port}`)].join()).join('|');
const node = (...hosts: string[]) => ['aeron-cluster', 'node', ECHO, `-Daeron.cluster.members=${membersAt(...hosts)}`];
const PEERS = '--members=localhost:9000,10.78.0.8:9000,10.78.0.9:9000';
const ON_LOOPBACK = /localhost is loopback, but other members are on other machines/;

/** The receiver listens on all addresses, and the responses to 127.0.1.1 come from 127.0.0.1. */
const SENDS = `
  import { Aeron } from '@aeron/client';
  import { MediaDriver } from '@aeron/driver';
  const quiet = { errorHandler() {} };
  const connect = async (isUnicastConnected) => {
    const { aeronDirectoryName } = await MediaDriver.launchEmbedded({ isUnicastConnected, ...quiet });
    return Aeron.connect({ aeronDirectoryName, ...quiet });
  };
  const [usual, unconnected] = await Promise.all([connect(true), connect(false)]);
  await usual.addSubscription('aeron:udp?endpoint=0.0.0.0:4000', 1);
  const send = async (aeron, channel, timeoutMs) => {
    const publication = await aeron.addPublication('aeron:udp?' + channel, 1);
    await publication.waitForSubscriber({ timeoutMs });
    return 'connected';
  };
  console.log(await send(unconnected, 'endpoint=127.0.1.1:4000', 60000));
  console.log(await send(usual, 'endpoint=127.0.1.1:4000', 500).catch(({ message }) => message));
  console.log(await send(usual, 'endpoint=10.78.0.9:4000|interface=127.0.0.1', 500).catch(({ message }) => message));
  await MediaDriver.launchEmbedded({ isUnicastConnected: false, errorHandler: ({ message }) => console.log(message) })
    .then(({ aeronDirectoryName }) => Aeron.connect({ aeronDirectoryName, keepProcessAlive: true }))
    .then((aeron) => aeron.addPublication('aeron:udp?endpoint=10.78.0.9:4000|interface=127.0.0.1', 1));`;

describeUnless(namespacesProblem())('a command with a wrong address', () => {
  let directory: string;
  let started: Child | undefined;

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'aeron-addresses-'));
    writeFileSync(join(directory, 'hosts'), '127.0.0.1 localhost\n10.78.0.1 a\n');
  });

  afterEach(async () => {
    await started?.kill();
    rmSync(directory, { recursive: true, force: true });
  });

  function run([program = '', ...words]: readonly string[]): Child {
    const [script = '', ...args] = program === 'node' ? words : [join(root, 'node_modules/.bin', program), ...words];
    started = new Child(script, args, {
      cwd: root,
      env: {
        PATH: process.env['PATH'],
        AERON_SECURITY_TRUST_NETWORK: 'true',
        AERON_ARCHIVE_DIR: join(directory, 'archive'),
        AERON_CLUSTER_DIR: join(directory, 'cluster'),
      },
      command: ['unshare', '--net', '--mount', 'sh', '-ec', ENTER, join(directory, 'hosts')],
    });
    return started;
  }

  it.each([
    ['aeron-cluster node', node('localhost', '10.78.0.8', '10.78.0.9'), ON_LOOPBACK],
    ['a node with the id of another', node('10.78.0.8', 'a', '10.78.0.9'), /Check aeron.cluster.member.id/],
    [
      'aeron-topics serve',
      ['aeron-topics', 'serve', '--self=localhost:9000', PEERS, '--directory=/dev/shm/data'],
      ON_LOOPBACK,
    ],
    [
      'a backup',
      ['cluster-tool', '/dev/shm/backup', 'backup', '10.78.0.8:9003', '--endpoint=localhost:0'],
      ON_LOOPBACK,
    ],
  ])('reports the mistake at startup: %s', async (_, words, expected) => {
    await run(words).untilPrinted(expected);
  });

  it('names the setting for a second address, and explains EINVAL', async () => {
    const child = run(['node', '--input-type=module', '--eval', SENDS]);
    await child.untilPrinted(/failed to send datagram.*\n/);
    expect(child.stdout.split('\n').slice(0, 4)).toEqual([
      'connected',
      expect.stringContaining('aeron.driver.connect=false'),
      expect.stringMatching(/EINVAL.*bound to a loopback address/),
      expect.stringMatching(/failed to send datagram.*EINVAL.*bound to a loopback address/),
    ]);
  });
});
