// SPDX-License-Identifier: Apache-2.0
/** A clustered service with new rules never applies old entries, and old code never loads a newer snapshot unasked. */
import { type SimulatedCluster, type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { count, createCounter, hasReported } from './counter-service.ts';

const VERSION = 'aeron.cluster.app.version';
// Java Aeron's number for 1.0.0 must work as well as the usual form.
const [OLD, NEW] = ['65536', '1.1.0'];
const options = { service: createCounter, properties: { [VERSION]: OLD }, allowsNodeFailures: true };

function startAs(version: string, node: SimulatedNode): void {
  node.properties[VERSION] = version;
  node.start();
}

it('a member rejects the log of another minor version, unless that is switched off', () =>
  simulate({ ...options, nodes: 1 }, async (cluster) => {
    const node = await cluster.awaitLeader();
    await count(await cluster.connect());
    await node.stop();
    startAs(NEW, node);
    await cluster.until(() => !node.isRunning);
    expect(node.failure?.message).toMatch(/rejects entries .* appVersion=1.1.0 logVersion=1.0.0 .* shutdown/);
    expect(node.service.count).toBe(0);

    node.properties[`${VERSION}.strict`] = 'false';
    await cluster.recover();
    expect([node.service.count, hasReported(node, 'is applying entries from a different version')]).toEqual([1, true]);
  }));

it('a rolling upgrade to another minor version stops at the first member, and one after a shutdown works', () =>
  simulate(options, async (cluster) => {
    const client = await cluster.connect();
    await count(client);
    const first = cluster.nodes.find(({ role }) => role === 'FOLLOWER') as (typeof cluster.nodes)[0];
    await first.stop();
    startAs(NEW, first);
    await cluster.until(() => hasReported(first, 'a different minor'));
    expect(await count(client)).toBe(2);
    expect([first.isReady, first.service.count]).toEqual([false, 0]);
    await first.stop();
    startAs(OLD, first);
    await cluster.settle();

    await cluster.shutdown();
    for (const node of cluster.nodes) {
      startAs(NEW, node);
    }
    await cluster.settle();
    expect(await count(await cluster.connect())).toBe(3);

    first.wipeDisk(); // it must start after the old entries
    await cluster.recover();
    expect([first.isRunning, first.service.count]).toEqual([true, 3]);
  }));

it('a minor upgrade needs no shutdown if the clients are gone before a snapshot, as under Kubernetes', () =>
  simulate({ ...options, stepMs: 4 }, async (cluster) => {
    const client = await cluster.connect();
    await count(client);
    await client.close();
    await cluster.until(() => [...(cluster.leader?.service.cluster?.sessions ?? [0])].length === 0);
    await cluster.snapshot();
    await cluster.leader?.stop();
    await cluster.awaitLeader(); // a term of the old version follows the snapshot
    for (const node of cluster.nodes) {
      cluster.deploy(node, { service: createCounter, appVersion: NEW });
    }
    await cluster.settle();
    expect(await count(await cluster.connect())).toBe(2);
  }));

describe('a snapshot of a newer version', () => {
  const newer = { service: createCounter, appVersion: '1.0.1', allowsNodeFailures: true, stepMs: 4 };
  const older = { service: createCounter, appVersion: '1.0.0' };
  const REJECTION = /requires a newer version.* snapshotVersion=1.0.1 minReaderVersion=1.0.1 appVersion=1.0.0/;
  const ACCEPT = 'aeron.cluster.accept.snapshot.version';
  const follower = ({ nodes }: Counters) => nodes.find(({ role }) => role === 'FOLLOWER') as Counters['nodes'][0];
  type Counters = SimulatedCluster<ReturnType<typeof createCounter>>;

  /** The ways in which a member gets a snapshot. */
  const MODES: Record<string, (cluster: Counters) => Counters['nodes'][0]> = {
    'from its own disk': follower,
    'as a copy after the loss of its disk': (cluster) => {
      const node = follower(cluster);
      node.wipeDisk();
      return node;
    },
    'as a new member': (cluster) => cluster.addNode(),
    'as a standby': (cluster) => cluster.addNode({ standby: true }),
  };

  it.each(Object.entries(MODES))(
    'is rejected by a member that gets it %s, unless the operator accepts it',
    (_, way) => {
      const properties = { 'aeron.cluster.authorisation.service.supplier': 'ALLOW_ALL' };
      const lines: string[] = [];
      return simulate({ ...newer, properties, log: (line) => void lines.push(line) }, async (cluster) => {
        await count(await cluster.connect());
        await cluster.snapshot();
        const node = way(cluster);
        cluster.deploy(node, older);
        await cluster.until(() => !node.isRunning);
        expect(node.failure?.message).toMatch(REJECTION);
        expect(node.service.cluster).toBeUndefined();

        const versions: (string | undefined)[] = [];
        const service = (): ReturnType<typeof createCounter> => ({
          ...createCounter(),
          onStart(own, snapshot) {
            versions.push(snapshot?.version);
            return createCounter().onStart?.call(this, own, snapshot);
          },
        });
        node.properties[ACCEPT] = '1.0.1';
        cluster.deploy(node, { ...older, service });
        await cluster.until(() => node.service.count === 1);
        expect(versions).toEqual(['1.0.1']);
        expect(lines.filter((line) => line.includes('[SNAPSHOT_VERSION_OVERRIDDEN]'))).toHaveLength(1);
      });
    },
  );

  it.each(Object.entries(MODES))(
    'is loaded by the unchanged older code that gets it %s, if its writer allows that',
    (_, way) => {
      const properties = { 'aeron.cluster.authorisation.service.supplier': 'ALLOW_ALL' };
      const service = () => ({ ...createCounter(), minReaderVersion: '1.0.0' });
      return simulate({ ...newer, service, properties }, async (cluster) => {
        await count(await cluster.connect());
        await cluster.snapshot();
        const node = way(cluster as Counters);
        (cluster as Counters).deploy(node, older);
        await cluster.until(() => node.service.count === 1);
      });
    },
  );

  it('has the minReaderVersion of the state that it holds', () => {
    const service = () => ({
      ...createCounter(),
      minReaderVersion(): string {
        return this.count > 1 ? '1.0.1' : '1.0.0';
      },
    });
    return simulate<ReturnType<typeof createCounter>>({ ...newer, service, nodes: 1 }, async (cluster) => {
      const node = await cluster.awaitLeader();
      for (const isReadable of [true, false]) {
        await count(await cluster.connect());
        await cluster.snapshot();
        cluster.deploy(node, older);
        await cluster.until(() => node.isReady || !node.isRunning);
        expect(node.failure?.message).toEqual(isReadable ? undefined : expect.stringMatching(REJECTION));
        cluster.deploy(node, { service, appVersion: '1.0.1' });
      }
    });
  });

  it('is rejected whatever a validator says, and also just beyond what is declared or accepted', () => {
    const module = () => ({ appVersionValidator: () => true });
    const service = () => ({ ...createCounter(), minReaderVersion: '1.0.1' });
    return simulate<ReturnType<typeof createCounter>>(
      { ...newer, service, appVersion: '1.0.2', module, nodes: 1 },
      async (cluster) => {
        const node = await cluster.awaitLeader();
        await cluster.snapshot();
        node.properties[ACCEPT] = '1.0.1';
        for (const [appVersion, minReaderVersion, rejection] of [
          ['1.0.0', undefined, 'snapshotVersion=1.0.2 minReaderVersion=1.0.1'],
          ['1.0.2', '1.0', 'invalid version: minReaderVersion=1.0'],
          ['1.0.2', () => '1.0.3', 'minReaderVersion=1.0.3 appVersion=1.0.2'],
        ] as const) {
          cluster.deploy(node, { appVersion, service: () => ({ ...createCounter(), minReaderVersion }) });
          await cluster.until(() => !node.isRunning);
          expect(node.failure?.message).toContain(rejection);
        }
      },
    );
  });

  it('is not needed to stop an older extension, because the log has a marker', () => {
    const module = () => ({ extension: { onIngressMessage: () => true, onLogMessage: () => undefined } });
    return simulate({ ...newer, service: [], module, nodes: 1 }, async (cluster) => {
      const node = await cluster.awaitLeader();
      await cluster.connect();
      cluster.deploy(node, { ...older, service: [] });
      await cluster.until(() => node.isReady || !node.isRunning);
      expect(node.failure?.message).toContain('the log requires a newer version');
    });
  });

  it.each(['declared', 'accepted'])('is rejected by an extension, unless it is %s as readable', (how) => {
    let minReaderVersion: string | undefined;
    let version: string | undefined;
    const module = () => ({
      extension: {
        minReaderVersion,
        onStart: (_: unknown, snapshot?: { readonly version: string }) => {
          version = snapshot?.version;
        },
        onIngressMessage: () => true,
        onLogMessage: () => undefined,
        onTakeSnapshot: () => [Buffer.from('state')],
      },
    });
    return simulate({ ...newer, service: [], module, nodes: 1 }, async (cluster) => {
      const node = await cluster.awaitLeader();
      await cluster.snapshot();
      cluster.deploy(node, { ...older, service: [] });
      await cluster.until(() => !node.isRunning);
      expect(node.failure?.message).toMatch(REJECTION);
      if (how === 'declared') {
        minReaderVersion = '1.0.0';
        cluster.deploy(node, { service: [], appVersion: '1.0.1' });
        await cluster.awaitLeader();
        await cluster.snapshot();
      } else {
        node.properties[ACCEPT] = '1.0.1';
      }
      version = undefined;
      cluster.deploy(node, { ...older, service: [] });
      await cluster.awaitLeader();
      expect(version).toBe('1.0.1');
    });
  });
});

describe('upgradeFrom', () => {
  const run = { upgradeFrom: { service: createCounter, appVersion: '1.0.0' }, message: () => 'one more' };
  const quick = { durationMs: 1, faults: [], stepMs: 4 };
  const inTwos = (): ReturnType<typeof createCounter> => ({
    ...createCounter(),
    onSessionMessage(session) {
      this.count += 2;
      session?.send(String(this.count));
    },
  });

  it('passes another snapshot format under a new patch version', async () => {
    const service = () => ({
      ...createCounter(),
      onTakeSnapshot() {
        return [`${this.count}.0`];
      },
    });
    const { trace } = await simulate({ ...run, ...quick, service, appVersion: '1.0.1' });
    expect(trace.filter((line) => line.endsWith('gets version 1.0.1'))).toHaveLength(3);
  });

  it('finds a changed rule under a new patch version', () =>
    expect(simulate({ ...run, ...quick, service: inTwos, appVersion: '1.0.1' })).rejects.toThrow(
      /^versions 1.0.0 and 1.0.1 of the service disagree: service 0 acts differently in onSessionMessage/,
    ));

  it('passes a changed rule under a new minor version, after a shutdown', async () => {
    const { trace } = await simulate({ ...run, ...quick, service: inTwos, appVersion: '1.1.0' });
    expect(trace.join()).toMatch(/a shutdown is requested.*node2 gets version 1.1.0/s);
  });

  it('names an invalid release', async () => {
    const options = { service: createCounter, upgradeFrom: { service: createCounter, appVersion: '1.256.0' } };
    await expect(simulate(options)).rejects.toThrow('upgradeFrom.appVersion=1.256.0');
    await expect(simulate({ ...options, upgradeFrom: { service: [] } })).rejects.toThrow('same number of services');
  });
});
