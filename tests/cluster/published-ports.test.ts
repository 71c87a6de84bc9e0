// SPDX-License-Identifier: Apache-2.0
/**
 * The commands and clients of the container guide, with network namespaces for the containers and NAT rules for their
 * published ports. Docker itself does not run. Needs Linux, root, iproute2 and nft.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { namespacesProblem } from '../support/namespaces.ts';
import { describeUnless } from '../support/skips.ts';
import { until } from '../support/until.ts';
import { ComposeEngine, type Service } from './support/compose-engine.ts';

jest.setTimeout(240_000);

const guide = readFileSync(join(__dirname, '../../docs/guides/operating/containers.md'), 'utf8');
const NODES = ['node0', 'node1', 'node2'];
const NO_NFT = spawnSync('nft', ['--version']).status === 0 ? undefined : 'the test needs nft';

function programWith(text: string): string {
  const programs = Array.from(guide.matchAll(/^```js[^\n]*\n([^\0]*?)^```/gm), ([, program = '']) => program);
  return programs.find((program) => program.includes(text)) as string;
}

/** The guide's `docker run` of the archive. */
function archiveService(): Service {
  const words = guide.split('\n').find((line) => line.startsWith('docker run') && line.endsWith(' aeron-archive'));
  const valuesOf = (option: string) => words?.split(' ').filter((_, i, all) => all[i - 1] === option) ?? [];
  const [hostname = 'archive'] = valuesOf('--hostname');
  return {
    build: { target: 'archive' },
    command: [],
    shm_size: '1g',
    environment: {},
    hostname,
    ports: valuesOf('-p'),
  };
}

describeUnless(namespacesProblem() ?? NO_NFT)('a client outside the containers', () => {
  let engine: ComposeEngine;

  afterEach(() => engine.close());

  it('records in the archive, and is told what to set if it asks for answers at localhost', async () => {
    engine = new ComposeEngine({ archive: archiveService() });
    engine.attach('archive');
    engine.publishPorts();
    await engine.run('archive').untilPrinted(/Archive is ready/);
    const program = programWith('ArchiveClient.connect');
    const { code, stdout, stderr } = await engine.runOnHost('vault', program).ended;
    expect({ code, stdout, stderr }).toMatchObject({ code: 0, stdout: 'recording 0 is on the disk\n' });

    // The timeout outlasts the archive's own, as the default does.
    const naive = program
      .replace(/controlResponseChannel:.*/, "messageTimeoutNs: '8s',")
      .replaceAll('vault', 'localhost');
    expect((await engine.runOnHost('vault', naive).ended).stderr).toContain('control-mode=response|control=');
  });

  it('gets answers from the cluster, also from the next leader', async () => {
    engine = new ComposeEngine('compose.cluster.yaml');
    for (const name of NODES) {
      engine.attach(name);
    }
    engine.publishPorts();
    const nodes = NODES.map((name) => engine.run(name));
    const leaderOf = () => nodes.find(({ isRunning, output }) => isRunning && / leads/.test(output));
    const outputs = (): string => nodes.map(({ output }) => output).join('\n');
    await until(() => leaderOf() !== undefined, outputs, 120_000);
    const again = `
      const keepAlive = setInterval(() => {}, 1000);
      await new Promise((resolve) => client.once('leaderChanged', resolve));
      clearInterval(keepAlive);
      console.log((await client.request('again', (message) => message.text() === 'again')).text());`;
    const program = programWith('ClusterClient.connect').replace('await client.close', `${again}\n$&`);
    const client = engine.runOnHost('host', program);
    await client.untilPrinted(/the cluster has answered: hello/);
    await leaderOf()?.kill('SIGTERM');
    await client.untilPrinted(/again\n/);
    expect((await client.ended).code).toBe(0);
    expect(outputs()).not.toContain('WRONG_ADDRESS');
  });
});
