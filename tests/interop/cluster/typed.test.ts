// SPDX-License-Identifier: Apache-2.0
/** The ledger sample under a consensus module of the reference. */
import { join } from 'node:path';
import { connect } from '@aeron/cluster/typed';
import { v2 } from '../../../samples/src/ledger/ledger.ts';
import { until } from '../../support/until.ts';
import { ClusterStage, type StageNode } from './support/cluster-stage.ts';

const SOURCE = join(__dirname, '..', '..', '..', 'samples', 'src', 'ledger', 'ledger.ts');

let stage: ClusterStage | undefined;

afterEach(() => stage?.close());

it('a typed service runs under a Java module, where queries go through the log, and goes on under ours', async () => {
  const cluster = await ClusterStage.start(['reference module, our service'], {}, SOURCE);
  stage = cluster;
  const [node] = cluster.nodes as [StageNode];
  const open = () => connect(v2, { ingressEndpoints: cluster.ingressEndpoints, connectTimeoutMs: 120_000 });
  const pay = { from: 'ann', to: 'bob', amount: 100n };
  const position = (): number => cluster.counter(node, 'commitPosition') ?? 0;
  await cluster.level();
  {
    await using ledger = await open();
    await ledger.open({ account: 'ann', amount: 1000n });
    await ledger.open({ account: 'bob', amount: 0n });
    await ledger.transfer(pay, { idempotencyKey: 'first' });
    await expect(ledger.transfer({ ...pay, amount: 5000n })).rejects.toMatchObject({ code: 'NO_FUNDS' });
    await ledger.cluster.requestSnapshot({ timeoutMs: 60_000 });
    await until(() => cluster.counter(node, 'snapshotCount') === 1, 'a snapshot');
    await ledger.hold({ ...pay, id: 'short', ttlMs: 1 });
    const names: string[] = [];
    for await (const { name } of ledger.events({ from: { position: 0 } })) {
      names.push(name);
      if (name === 'expired') {
        break;
      }
    }
    expect(names).toEqual(['opened', 'opened', 'transferred', 'held', 'expired']);
    const before = position();
    expect(await ledger.balance('ann')).toEqual({ balance: 899n, held: 0n });
    expect(position()).toBeGreaterThan(before);
  }

  await cluster.stop(node);
  await cluster.startNode(node, 'ours');
  await cluster.level();
  await using ledger = await open();
  expect(await ledger.transfer(pay, { idempotencyKey: 'first' })).toEqual({ fee: 1n });
  expect(await ledger.balance('ann')).toEqual({ balance: 899n, held: 0n });
}, 600_000);

it('our leader puts queries into the log if its quorum needs a Java member', async () => {
  const kinds = ['ours', 'reference module, our service'] as const;
  const cluster = await ClusterStage.start(kinds, { 'aeron.cluster.appointed.leader.id': '0' }, SOURCE);
  stage = cluster;
  const leader = await cluster.level();
  await using ledger = await connect(v2, { ingressEndpoints: cluster.ingressEndpoints, connectTimeoutMs: 120_000 });
  await Promise.all(['ann', 'bob'].map((account) => ledger.open({ account, amount: 7n })));
  const before = cluster.counter(leader, 'commitPosition') as number;
  expect([leader.kind, await ledger.balance('bob')]).toEqual(['ours', { balance: 7n, held: 0n }]);
  expect(cluster.counter(leader, 'commitPosition')).toBeGreaterThan(before);
}, 600_000);
