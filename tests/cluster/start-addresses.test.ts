// SPDX-License-Identifier: Apache-2.0
/** What programs say about wrong addresses, each in a network namespace of its own. Needs Linux, root and iproute2. */
import { namespacesProblem } from '../support/namespaces.ts';
import { describeUnless } from '../support/skips.ts';
import { ComposeEngine } from './support/compose-engine.ts';

jest.setTimeout(120_000);

const ECHO = 'node_modules/aeron-samples/dist/echo-service.js';
const membersAt = (...hosts: string[]): string =>
  hosts.map((host, id) => [id, ...[2, 3, 4, 5, 1].map((port) => `${host}:900${port}`)].join()).join('|');
const node = (...hosts: string[]) => ['aeron-cluster', 'node', ECHO, `-Daeron.cluster.members=${membersAt(...hosts)}`];
const PEERS = '--peers=localhost:9000,10.78.0.8:9000,10.78.0.9:9000';
const ON_LOOPBACK = /localhost is loopback, but other members are elsewhere/;

/** The receiver listens on all addresses, and the answers to 127.0.1.1 come from 127.0.0.1. */
const SENDS = `
  import { Aeron } from '@aeron/client';
  import { MediaDriver } from '@aeron/driver';
  delete process.env.AERON_DIR; // each driver needs a directory of its own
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

describeUnless(namespacesProblem())('a program with a wrong address', () => {
  let engine: ComposeEngine;

  beforeEach(() => {
    engine = new ComposeEngine({ a: { build: { target: 'cluster' }, command: [], shm_size: '1g', environment: {} } });
    engine.attach('a');
  });

  afterEach(() => engine.close());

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
  ])('says so at its start: %s', async (_, words, expected) => {
    await engine.run('a', words).untilPrinted(expected);
  });

  it('names the setting for a second address, and explains EINVAL', async () => {
    const child = engine.run('a', ['node', '--input-type=module', '--eval', SENDS]);
    await child.untilPrinted(/failed to send datagram.*\n/);
    expect(child.stdout.split('\n').slice(0, 4)).toEqual([
      'connected',
      expect.stringContaining('aeron.driver.connect=false'),
      expect.stringMatching(/EINVAL.*bound to a loopback address/),
      expect.stringMatching(/failed to send datagram.*EINVAL.*bound to a loopback address/),
    ]);
  });
});
