// SPDX-License-Identifier: Apache-2.0
/** Old code never replays log entries that were applied with a feature flag that it does not know. */
import type { ClusterClient, ClusteredService } from '@aeron/cluster';
import { type SimulatedCluster, type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { runTool } from './operator/machine.ts';

const ACCEPT = 'aeron.cluster.accept.snapshot.version';
const PATH = '/data/cluster/min-reader-version-0.dat';
const REJECTION =
  /the log requires a newer version.* minReaderVersion=0.0.2 appVersion=0.0.1 logPosition=\d+.* version 0.0.2 again/;

interface Tally extends ClusteredService {
  total: number;
  isOn: boolean;
}

/** `add` adds 1, or 10 while the feature flag is on. The response comes before the change, which is the harder case. */
function createTally(hasFlag: boolean): Tally {
  return {
    total: 0,
    isOn: false,
    async onStart(_, snapshot) {
      for await (const message of snapshot ?? []) {
        [this.total, this.isOn] = JSON.parse(message.text());
      }
    },
    onSessionMessage(session, _, buffer, offset, length) {
      const text = buffer.getUtf8(offset, length);
      this.total += text === 'add' ? (this.isOn ? 10 : 1) : 0;
      session?.send(String(this.total));
      this.isOn = hasFlag && (text === 'on' || (this.isOn && text !== 'off'));
    },
    onTakeSnapshot() {
      return [JSON.stringify([this.total, this.isOn])];
    },
  };
}

const older = { appVersion: '0.0.1', service: () => createTally(false) };
const newer = {
  appVersion: '0.0.2',
  service: (): Tally => ({
    ...createTally(true),
    minReaderVersion() {
      return this.isOn ? '0.0.2' : '0.0.1';
    },
  }),
};
const options = { ...newer, allowsNodeFailures: true, stepMs: 4 };
type Tallies = SimulatedCluster<Tally>;

async function send(client: ClusterClient, ...texts: string[]): Promise<number> {
  let response = '';
  for (const text of texts) {
    response = (await client.request(text, () => true, { timeoutMs: 30_000 })).text();
  }
  return Number(response);
}

function restartAll(cluster: Tallies, release: typeof older): void {
  for (const node of cluster.nodes.filter(({ isRunning }) => isRunning)) {
    node.losePower('lost');
  }
  for (const node of cluster.nodes) {
    cluster.deploy(node, release);
  }
}

const isRejected = ({ failure }: SimulatedNode): boolean => REJECTION.test(failure?.message ?? '');

async function expectNoService(cluster: Tallies): Promise<void> {
  await cluster.until(() => cluster.nodes.filter(isRejected).length > cluster.nodes.length / 2);
  await cluster.throughout(10_000, () => expect(cluster.leader?.id).toBeUndefined());
}

it.each([
  [1, ['on'], 1],
  [1, ['on', 'add', 'off'], 11],
  [3, ['on'], 1],
  [3, ['on', 'add'], 11],
])('%d members reject a rollback after %j and a power failure, and lose nothing', (nodes, texts, total) =>
  simulate({ ...options, nodes }, async (cluster) => {
    const client = await cluster.connect();
    await send(client, 'add');
    await cluster.snapshot();
    await send(client, ...texts);
    restartAll(cluster, older);
    await expectNoService(cluster);
    expect(cluster.nodes.find(isRejected)?.failure?.cause).toMatchObject({ code: 'CLUSTER_APP_VERSION' });
    restartAll(cluster, newer);
    await cluster.awaitLeader();
    expect(await send(await cluster.connect(), 'get')).toBe(total);
  }),
);

it('acknowledges the feature flag only when a majority would reject the rollback', () =>
  simulate(options, async (cluster) => {
    const client = await cluster.connect();
    await cluster.settle();
    const followers = cluster.nodes.filter((node) => node !== cluster.leader);
    for (const node of followers) {
      node.pause('service');
    }
    let isAcknowledged = false;
    const response = send(client, 'on').then(() => {
      isAcknowledged = true;
    });
    await cluster.throughout(3000, () => expect(isAcknowledged).toBe(false));
    followers[0]?.resume();
    await cluster.until(() => isAcknowledged, 1000);
    await response;
    restartAll(cluster, older);
    await expectNoService(cluster);
    restartAll(cluster, newer);
  }));

it('responds immediately after a failover and after a restart', () =>
  simulate(options, async (cluster) => {
    await send(await cluster.connect(), 'on');
    for (const fail of [() => cluster.leader?.kill(), () => restartAll(cluster, newer)]) {
      fail();
      await cluster.awaitLeader();
      const client = await cluster.connect();
      const startMs = cluster.nowMs;
      await send(client, 'add');
      expect(cluster.nowMs - startMs).toBeLessThan(1000);
    }
  }));

it('responds with a warning if the other members never compare their results', () => {
  const lines: string[] = [];
  return simulate({ ...options, log: (line) => void lines.push(line) }, async (cluster) => {
    const leader = await cluster.awaitLeader();
    for (const node of cluster.nodes.filter((each) => each !== leader)) {
      node.properties['aeron.cluster.service.divergence.check'] = 'false';
      cluster.deploy(node, newer);
      await cluster.settle();
    }
    expect(await send(await cluster.connect(), 'on', 'add')).toBe(10);
    expect(lines.filter((line) => line.includes('[WEAK_DURABILITY]'))).toHaveLength(1);
  });
});

it.each([
  ['was never on', ['add'], false, 1],
  ['is off again in the last snapshot', ['on', 'add', 'off'], true, 10],
])('the unchanged old build starts if the feature flag %s', (_, texts, takesSnapshot, total) =>
  simulate(options, async (cluster) => {
    const client = await cluster.connect();
    await send(client, ...texts);
    if (takesSnapshot) {
      await cluster.snapshot();
    }
    await send(client, 'add');
    restartAll(cluster, older);
    await cluster.awaitLeader();
    expect(await send(await cluster.connect(), 'get')).toBe(total + 1);
    expect(cluster.nodes.map(({ disk }) => disk.files().includes(PATH))).toEqual(Array(3).fill(takesSnapshot));
  }),
);

it('rejects the rollback if the feature flag was turned on again, unless the operator accepts that', () => {
  const lines: string[] = [];
  return simulate({ ...options, nodes: 1, log: (line) => void lines.push(line) }, async (cluster) => {
    const client = await cluster.connect();
    await send(client, 'on', 'off', 'add');
    await cluster.snapshot();
    await send(client, 'on');
    restartAll(cluster, older);
    await expectNoService(cluster);
    (cluster.nodes[0] as SimulatedNode).properties[ACCEPT] = '0.0.2';
    restartAll(cluster, older);
    await cluster.awaitLeader();
    expect(await send(await cluster.connect(), 'get')).toBe(1);
    expect(lines.filter((line) => line.includes('[SNAPSHOT_VERSION_OVERRIDDEN]'))).toHaveLength(1);
  });
});

it.each([
  ['off', ['on', 'add', 'off']],
  ['on', ['on', 'add']],
])('only the snapshot decides after a new log is seeded from it, with the feature flag %s', (flag, texts) =>
  simulate({ ...options, nodes: 1, checksDeterminism: false, observesServices: false }, async (cluster) => {
    const node = await cluster.awaitLeader();
    await send(await cluster.connect(), ...texts);
    await cluster.shutdown();
    expect(await runTool(cluster, 'node0', ['/data/cluster', 'reconfigure'])).toMatchObject({ isDone: true });
    restartAll(cluster, older);
    await cluster.until(() => node.isReady || !node.isRunning);
    if (flag === 'on') {
      expect(node.failure?.message).toContain('the snapshot requires a newer version');
      restartAll(cluster, newer);
    }
    expect(node.failure).toBeUndefined();
    expect(await send(await cluster.connect(), 'get')).toBe(10);
  }),
);

it('does not respond if the record cannot be written', () =>
  simulate({ ...options, nodes: 1 }, async (cluster) => {
    const node = await cluster.awaitLeader();
    const client = await cluster.connect();
    node.disk.failSyncs(1, PATH);
    await expect(client.request('on', () => true, { timeoutMs: 3000 })).rejects.toThrow();
    expect(node.failure?.message).toContain(PATH);
    await cluster.recover();
    await cluster.until(() => node.disk.files().includes(PATH));
  }));

it('does not start with a corrupt record, until that is deleted', () =>
  simulate({ ...options, nodes: 1 }, async (cluster) => {
    const node = await cluster.awaitLeader();
    await send(await cluster.connect(), 'on');
    node.kill();
    const text = Buffer.from(cluster.world.platform('node0').files.read(PATH)).toString();
    node.disk.flipBit(PATH, text.indexOf('"minReaderVersion":2') + '"minReaderVersion":'.length, 1);
    restartAll(cluster, older);
    await cluster.until(() => !node.isRunning);
    expect(node.failure?.message).toMatch(/is corrupt: path=.*min-reader-version-0.dat/);
    node.disk.delete(PATH);
    restartAll(cluster, newer);
    await cluster.until(() => node.disk.files().includes(PATH));
  }));

it("a declaration that throws counts as the member's own version, and does not stop the member", () => {
  const service = (): Tally => ({
    ...createTally(true),
    minReaderVersion() {
      if (this.isOn) {
        throw new Error('no version');
      }
      return '0.0.1';
    },
  });
  return simulate({ ...options, service, nodes: 1 }, async (cluster) => {
    expect(await send(await cluster.connect(), 'on', 'add', 'add', 'off')).toBe(20);
    expect(cluster.leader?.errors.filter(({ message }) => message.includes('no version'))).toHaveLength(1);
    restartAll(cluster, older);
    await expectNoService(cluster);
    restartAll(cluster, newer);
  });
});
